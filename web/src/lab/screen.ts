// The terminal emulator: draws the lab's frames, and reports keys, clicks and its size.

import { FitAddon } from "@xterm/addon-fit";
import { Unicode11Addon } from "@xterm/addon-unicode11";
import { type ILink, Terminal } from "@xterm/xterm";
import type { Frame, Input } from "../generated";
import { references } from "../manual";
import { decodeInput } from "./keys";

const FONT = '"Lab Mono", monospace';
const THEMES = {
  dark: {
    background: "#0c121d",
    foreground: "#dbe4f3",
    cursor: "#5fd7e5",
    selectionBackground: "#33507c",
    brightBlack: "#4d6186",
    brightBlue: "#72b0ff",
    red: "#ff8590",
    green: "#63dba1",
    yellow: "#f5c866",
    blue: "#72b0ff",
    magenta: "#cd9dff",
    cyan: "#5fd7e5",
  },
  light: {
    background: "#f4f6fa",
    foreground: "#152033",
    cursor: "#1259c3",
    selectionBackground: "#bcd3f5",
    brightBlack: "#93a2bb",
    brightBlue: "#1259c3",
    red: "#b81f33",
    green: "#0b6e40",
    yellow: "#835400",
    blue: "#1259c3",
    magenta: "#7337c4",
    cyan: "#06687a",
  },
};
/** Wheel movement that counts as one key. */
const WHEEL_STEP = 100;

const clamp = (value: number, low: number, high: number) => Math.min(high, Math.max(low, value));

/** Dims the box-drawing characters that have no colour, so that text stands out from the frames around it. */
function softenBorders(row: string) {
  const soften = (run: string) => (/^0(;2)?m/.test(run) ? run.replace(/[─-╬]+/g, "\x1b[90m$&\x1b[39m") : run);
  return row.split("\x1b[").map(soften).join("\x1b[");
}

export class Screen {
  private readonly terminal = new Terminal({
    fontFamily: FONT,
    scrollback: 0,
    allowProposedApi: true,
    wordSeparator: " ()[]{},'\"`│║",
    drawBoldTextInBrightColors: false,
    altClickMovesCursor: false,
  });
  private readonly fitter = new FitAddon();
  private readonly observer = new ResizeObserver(() => this.fit());
  private chosenFontSize = 0;
  private shown?: Frame;
  private wheel = 0;

  /** xterm.js measures the font once, so it must have loaded before a screen is created. */
  static loadFonts = () =>
    Promise.allSettled(["400", "700"].map((weight) => document.fonts.load(`${weight} 1em ${FONT}`)));

  constructor(
    private readonly container: HTMLElement,
    private readonly send: (input: Input) => void,
  ) {
    this.terminal.loadAddon(this.fitter);
    // The lab counts an emoji as two columns, and the default tables as one.
    this.terminal.loadAddon(new Unicode11Addon());
    this.terminal.unicode.activeVersion = "11";
    this.terminal.onData((data) => {
      const input = decodeInput(data);
      if (input) send(input);
    });
    this.terminal.registerLinkProvider({ provideLinks: (row, provide) => provide(this.manualLinks(row)) });
    this.terminal.attachCustomKeyEventHandler((event) => this.isForLab(event));
    this.container.addEventListener("click", (event) => this.click(event));
    this.container.addEventListener("wheel", (event) => this.scroll(event), { capture: true, passive: true });
    this.terminal.open(container);
    // Turns line wrapping off and bracketed paste on.
    this.terminal.write("\x1b[?7l\x1b[?2004h");
    this.terminal.focus();
    this.observer.observe(container);
  }

  dispose() {
    this.observer.disconnect();
    this.terminal.dispose();
  }

  /** With a font size of 0, the size follows the window. */
  configure(theme: keyof typeof THEMES, fontSize: number, screenReader: boolean) {
    this.terminal.options.theme = THEMES[theme];
    this.terminal.options.screenReaderMode = screenReader;
    // The mode makes the rows readable. Its live region would speak every redrawn row, with its frames.
    this.container.querySelector(".live-region")?.remove();
    this.chosenFontSize = fontSize;
    this.fit();
  }

  /** The links to the manual in a row. Rows and columns count from 1. */
  private manualLinks(y: number): ILink[] {
    const rows = [y - 2, y - 1, y].map(
      (index) => this.terminal.buffer.active.getLine(index)?.translateToString() ?? "",
    );
    const [, links = []] = references(rows);
    return links.map(({ start, end, href }) => ({
      text: href,
      range: { start: { x: start + 1, y }, end: { x: end, y } },
      activate: () => open(href, "_blank", "noopener"),
    }));
  }

  /** Requests a whole frame at the current size. */
  private fit() {
    if (!this.container.clientWidth) return;
    this.terminal.options.fontSize = this.fontSize();
    this.fitter.fit();
    this.shown = undefined;
    this.send({ resize: [this.terminal.cols, this.terminal.rows] });
  }

  draw(frame: Frame) {
    // The frame predates a resize, and another one follows.
    if (frame.rows.length !== this.terminal.rows) return;
    const rows = frame.rows.map((row, y) => (row === this.shown?.rows[y] ? "" : `\x1b[${y + 1}H${softenBorders(row)}`));
    const cursor = frame.cursor ? `\x1b[${frame.cursor[1] + 1};${frame.cursor[0] + 1}H\x1b[?25h` : "\x1b[?25l";
    this.terminal.write(rows.join("") + cursor);
    this.shown = frame;
  }

  /** Unless the user has chosen a size, aims at 100 columns and 40 rows. */
  fontSize() {
    const fitting = Math.floor(Math.min(this.container.clientWidth / 60, this.container.clientHeight / 46));
    return clamp(this.chosenFontSize || clamp(fitting, 13, 18), 8, 40);
  }

  /** Leaves copy, paste, zoom and the function keys to the browser. */
  private isForLab(event: KeyboardEvent) {
    if (/^F\d+$/.test(event.key)) return event.key === "F1";
    if (!event.ctrlKey || event.altKey) return true;
    if (event.code === "KeyC" && this.terminal.hasSelection()) {
      // The next Ctrl-C interrupts again.
      setTimeout(() => this.terminal.clearSelection());
      return false;
    }
    return !["KeyV", "Minus", "Equal", "Digit0"].includes(event.code);
  }

  /** Mouse reporting stays off, so that dragging selects text. */
  private click({ clientX, clientY }: MouseEvent) {
    const box = this.container.querySelector(".xterm-screen")?.getBoundingClientRect();
    if (!box || this.terminal.hasSelection()) return;
    const cell = (share: number, count: number) => clamp(Math.floor(share * count), 0, count - 1);
    const { cols, rows } = this.terminal;
    this.send({ click: [cell((clientX - box.x) / box.width, cols), cell((clientY - box.y) / box.height, rows)] });
    this.terminal.focus();
  }

  private scroll(event: WheelEvent) {
    event.stopPropagation();
    this.wheel += event.ctrlKey ? 0 : event.deltaY;
    if (Math.abs(this.wheel) < WHEEL_STEP) return;
    // At the prompt, the arrow keys would recall commands.
    this.send({ key: (this.shown?.cursor ? "page" : "") + (this.wheel < 0 ? "up" : "down") });
    this.wheel = 0;
  }
}
