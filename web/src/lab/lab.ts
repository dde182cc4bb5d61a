// An open lab: drives its clock, publishes its state as signals and saves it.

import { batch, signal } from "@preact/signals";
import { announce, silence } from "../announcer";
import type {
  EditorView,
  Frame,
  Input,
  OpenedLab,
  OpenedLesson,
  OutputLine,
  Panel,
  Picture,
  Position,
  PresentationView,
  PromptView,
  Saved,
  ScrollAnchor,
  Update,
} from "../generated";
import type { Link } from "../link";
import { t } from "../messages";
import { dismiss, notify, report } from "../notices";
import { checkPersistence, requestPersistence } from "../persistence";
import { Problem } from "../protocol";
import type { Mode } from "../settings";
import type { Simulator } from "../simulator";
import { Narrator, spokenDraft } from "../speech/narrator";
import { addToHistory, applyWrites, isStored, storeItems } from "../storage";
import { downloadSubmission } from "../submission";
import { copy, download, downloadRecording } from "../transfer";

const FRAME_MS = 50;
/** A longer gap, as in a background tab, is not made up for. */
const MAX_TICK_MS = 200;
const CHECKPOINT_MS = 1000;
/** A line that is answered sooner is not shown as sent, which would only flicker. */
const SLOW_ANSWER_MS = 150;
/** They cover the cluster, so the next command dismisses them. */
const UPLOAD_NOTICES = ["upload_notes", "uploaded", "uploaded_stack"];
/** The inputs with which the simulator may change the prompt's line. */
const LINE_EDITS = ["press", "type", "paste", "insert", "complete", "forward", "back"];
/** The inputs that are the user's own work, although they add nothing to the command history. */
const OTHER_WORK = ["lesson", "upload", "save"];
/** The keys with which the terminal UI fills in the prompt. */
const RECALL_KEYS = ["tab", "shift-tab", "up", "down", "ctrl-r"];

const isOneOf = (input: Input, names: string[]) =>
  names.some((name) => (typeof input === "string" ? name === input : name in input));

/** The key that an input presses, at the prompt or in terminal mode. */
function keyOf(input: Input): string | undefined {
  if (typeof input === "string") return undefined;
  if ("press" in input) return input.press;
  return "key" in input ? input.key : undefined;
}

/** The line that an input enters, if the prompt holds `draft`. */
function enteredLine(input: Input, draft: string | undefined): string | undefined {
  if (typeof input === "string") return undefined;
  if ("run" in input) return input.run;
  if ("lesson" in input) return input.lesson;
  return keyOf(input) === "enter" ? draft : undefined;
}

/** The text that Enter would send. With a chosen completion, it would insert that instead. */
const sendableDraft = (prompt?: PromptView): string | undefined =>
  prompt?.menu?.chosen == null ? prompt?.draft.join("") : undefined;

/** Kept in `history.state`, so that each tab reloads its own lab while the address stays a link that others can open. */
export interface TabState extends Position {
  lab?: string;
  /** Whose attempt it is, even before it has been saved. */
  student?: string;
  /** The policies that an attempt compares, because its recording holds only the student's inputs. */
  compared?: string[];
}

export interface Origin {
  title: string;
  /** The link to a built-in scenario, as long as the lab is unchanged. */
  link?: Link;
}

export class Lab {
  readonly lesson: OpenedLesson | null;
  /** The built-in scenario with whose run it begins. */
  readonly scenario: string | null;
  /** The id of the saved lab, once there is one. */
  id: string | undefined;
  private readonly historyKey: string;

  readonly mode = signal<Mode>("diagram");
  readonly presenting = signal(false);
  /** "busy" while the simulator has unanswered input. */
  readonly state = signal<"busy" | "running" | "paused">("busy");
  readonly running = signal(false);
  readonly speed = signal(1);
  readonly title = signal("");
  readonly isStored = signal(true);

  readonly output = signal<OutputLine[]>([]);
  readonly anchor = signal<ScrollAnchor>("end");
  readonly presentation = signal<PresentationView>({ showsSlide: false, showsConsole: true, offersReturn: false });
  readonly prompt = signal<PromptView | undefined>(undefined);
  readonly lessonView = signal<Panel | null>(null);
  /** Null during an incident, which shows only what Docker reports. */
  readonly picture = signal<Picture | null>(null);
  readonly editor = signal<EditorView | null>(null);
  /** Set when the simulator, not the user, has changed the prompt's line. */
  readonly draft = signal<PromptView["draft"] | undefined>(undefined);
  /** Inputs in flight that change the prompt's line. Until they are answered, the text field is out of date. */
  pendingEdits = 0;
  /** A line whose answer is slow to come. `isTyped` tells whether it came from the prompt's field. */
  readonly sent = signal<{ line: string; isTyped: boolean } | undefined>(undefined);

  /** The terminal mode's screen, and its lesson text for screen readers. */
  readonly frame = signal<Frame | undefined>(undefined);
  readonly lessonText = signal("");

  /** False while the simulator may hold another lab. */
  active = true;
  /** The editor holds text that a reload would lose. */
  hasUnsavedText = false;
  /** The address under which the lab is shown. */
  address = location.href;
  private tab: TabState | null = null;
  /** The inputs that the simulator has yet to answer, oldest first. */
  private readonly pending: Input[] = [];
  private readonly narrator = new Narrator();
  private sentTimer?: number;
  /** A lab may also be saved while the user only watches it. */
  private hasOwnWork = false;
  /** Zero while the lab is paused, so that a pause is not made up for, whereas a slow frame is. */
  private lastTick = 0;
  private tickTimer?: number;
  private checkpointTimer?: number;

  constructor(
    readonly simulator: Simulator,
    readonly origin: Origin,
    opened: OpenedLab,
    private readonly onQuit: (notRun: string[], nextLesson?: string | null) => void,
  ) {
    this.lesson = opened.lesson;
    this.scenario = opened.scenario;
    this.id = opened.saved ?? undefined;
    this.historyKey = opened.history;
  }

  /** For event handlers: sends input, and reports a failure to the user. */
  readonly send = (input: Input) => void this.apply(input).catch(report);

  /** An answer that another tab has shown also counts as help in this one. */
  readOtherTabs() {
    if (this.lesson && !this.pending.length) this.send({ conflict: { items: storeItems(), retry: false } });
  }

  async setMode(mode: Mode) {
    await this.apply({ graphical: mode === "diagram" });
    this.mode.value = mode;
  }

  async apply(input: Input): Promise<void> {
    if (!this.active) return;
    const edits = Number(isOneOf(input, LINE_EDITS));
    this.pending.push(input);
    this.sentTimer ??= window.setTimeout(() => this.showSent(), SLOW_ANSWER_MS);
    this.pendingEdits += edits;
    this.state.value = "busy";
    const update = await this.simulator.call("input", input).finally(() => {
      this.pending.shift();
      this.pendingEdits -= edits;
      clearTimeout(this.sentTimer);
      this.sentTimer = this.pending.length ? window.setTimeout(() => this.showSent(), SLOW_ANSWER_MS) : undefined;
      if (enteredLine(input, "") !== undefined) this.sent.value = undefined;
    });
    this.origin.title = update.title ?? this.origin.title;
    this.hasUnsavedText = update.unsavedText;
    if (update.history.length || isOneOf(input, OTHER_WORK)) this.hasOwnWork = true;
    if (update.history.length) addToHistory(this.historyKey, update.history);
    if (update.history.length || update.saved.isWork) UPLOAD_NOTICES.forEach(dismiss);
    for (const [name, text] of update.downloads) download(this.simulator, name, text);
    const stored = this.store(update.saved);
    if (!this.active) return stored;
    for (const name of update.submissions) this.download(name).catch(report);
    if (update.quit) {
      await stored;
      this.active = false;
      return this.onQuit(update.notRun, update.next ? this.lesson?.next : null);
    }
    const line = enteredLine(input, sendableDraft(this.prompt.value));
    batch(() => this.show(update));
    this.narrate(input, line);
    if (edits && !this.pendingEdits && this.prompt.value) this.draft.value = [...this.prompt.value.draft];
    if (update.running) this.scheduleTick();
    else this.lastTick = 0;
    this.checkpointTimer ??= window.setTimeout(() => this.checkpoint().catch(report), CHECKPOINT_MS);
    await stored;
    // A presenter may reload at once. A drag of the cursor would replace the tab's state too often for that.
    const { stop, presenting } = update.saved.position;
    if (stop !== this.tab?.stop || presenting !== this.tab?.presenting) await this.checkpoint();
    if (update.copied && !(await copy(update.copied))) notify(new Problem("copy_failed", update.copied));
  }

  /** Reruns sides A and B with these `policy` commands. An empty line is the lab as typed. */
  async compare(lines: string[]) {
    for (const [side, line] of lines.entries()) await this.apply({ compare: [side, line] });
  }

  /** Ends the lab's input and its announcements. */
  close() {
    this.active = false;
    this.narrator.stop();
    silence();
  }

  snapshot() {
    return this.simulator.call("snapshot", null);
  }

  /** Downloads the recording, which for an attempt is the file to hand in. */
  async download(name: string | null = null) {
    // Both requests are sent at once, before the simulator can be given another lab.
    const [{ recording }, submission] = await Promise.all([
      this.snapshot(),
      this.simulator.call("handIn", { items: storeItems(), name }),
    ]);
    const student = this.lesson?.isGraded ? this.lesson.student : undefined;
    const run = () => downloadRecording(this.simulator, recording, this.lesson?.id, student);
    if (!submission) return run();
    downloadSubmission(
      this.simulator,
      submission,
      submission.isOtherVersion ? [{ message: "download_version", run, isOptional: true }] : [],
    );
  }

  /** Asks before the user leaves text in the editor behind. If they decline, the address returns to this lab. */
  confirmLeaving() {
    if (!this.active || !this.hasUnsavedText || confirm(t("editor_leave"))) return true;
    if (location.href !== this.address) history.pushState(this.tab, "", this.address);
    return false;
  }

  private async store({ writes, isWork, lab, split, position }: Saved) {
    if (!writes.length) return;
    if (!applyWrites(writes)) return this.apply({ conflict: { items: storeItems(), retry: isWork } });
    if (this.hasOwnWork && !this.presenting.value) requestPersistence();
    else checkPersistence();
    // The file that it names may no longer be the best.
    if (isWork) dismiss("submission");
    if (split) notify(new Problem("other_tab"), "status");
    this.id = lab ?? undefined;
    this.origin.link = undefined;
    this.remember(position);
    const stored = lab === null || isStored(lab);
    if (stored === this.isStored.value) return;
    this.isStored.value = stored;
    await this.apply({ saveWarning: stored ? null : t("unsaved_warning") });
  }

  /** Makes a reload of this tab return to this lab. */
  private remember(position: Position) {
    const compared = this.lesson ? this.picture.value?.comparison?.sides.map((side) => side.line) : undefined;
    this.tab = { lab: this.id, student: this.lesson?.student, ...position, compared };
    // Browsers limit how often the state may be replaced.
    if (this.active && JSON.stringify(this.tab) !== JSON.stringify(history.state)) history.replaceState(this.tab, "");
  }

  /** Stores what changes without a command: the time and the position. Only watching a lab never makes a copy of it. */
  async checkpoint() {
    clearTimeout(this.checkpointTimer);
    this.checkpointTimer = undefined;
    if (!this.active) return;
    const saved = await this.simulator.call("checkpoint", null);
    await this.store(saved);
    this.remember(saved.position);
  }

  private scheduleTick() {
    const start = performance.now();
    this.tickTimer ??= window.setTimeout(
      () => {
        this.tickTimer = undefined;
        // Ticks must not pile up ahead of Ctrl-C.
        if (this.pending.length) return this.scheduleTick();
        const now = performance.now();
        const elapsed = now - (this.lastTick || start);
        this.lastTick = now;
        // At the speed of commands, 10 ms is one slice of the simulation, so they end at the same time on any machine.
        this.send({ tick: Math.min(Math.round(elapsed / 10) * 10, MAX_TICK_MS) });
      },
      FRAME_MS - Math.min(start - this.lastTick, FRAME_MS),
    );
  }

  private showSent() {
    this.sentTimer = undefined;
    let draft = sendableDraft(this.prompt.value);
    for (const input of this.pending) {
      if (typeof input === "object" && "draft" in input) draft = input.draft.join("");
      const line = enteredLine(input, draft);
      if (line === undefined) continue;
      this.sent.value = { line, isTyped: isOneOf(input, ["press"]) };
      return;
    }
  }

  private narrate(input: Input, line: string | undefined) {
    const prompt = this.prompt.value;
    // After an open quote, Enter only begins another row of the prompt.
    const isUnfinished = keyOf(input) === "enter" && prompt?.draft.join("") !== "";
    const lesson = this.lessonText.value || this.lessonView.value;
    const state = { output: this.output.value, prompt, lesson, running: this.running.value };
    this.narrator.update(state, isUnfinished ? undefined : line);
    if (prompt && this.fillsPromptUnnoticed(keyOf(input) ?? "")) announce(spokenDraft(prompt));
  }

  private fillsPromptUnnoticed(key: string): boolean {
    // A screen reader reads the page's field after an arrow key, and the chosen item of its menu.
    if (this.mode.value === "diagram") return key === "tab" && this.prompt.value?.menu?.chosen == null;
    // Without a cursor, the keys act on a view.
    return RECALL_KEYS.includes(key) && Boolean(this.frame.value?.cursor);
  }

  private show({ screen, panes, running, speed, lessonText }: Update) {
    if (screen) this.frame.value = screen;
    if (panes?.output) this.output.value = panes.output;
    if (panes?.anchor) this.anchor.value = panes.anchor;
    if (panes?.presentation) this.presentation.value = panes.presentation;
    if (panes?.prompt) this.prompt.value = panes.prompt;
    if (panes?.lesson !== undefined) this.lessonView.value = panes.lesson;
    if (panes?.picture !== undefined) this.picture.value = panes.picture;
    if (panes?.editor !== undefined) this.editor.value = panes.editor;
    if (!this.pending.length) this.state.value = running ? "running" : "paused";
    this.lessonText.value = lessonText ?? "";
    this.running.value = running;
    this.speed.value = speed;
    this.title.value = this.origin.title;
  }
}
