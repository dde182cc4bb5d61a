// Keeps the keyboard at the prompt, whatever the user clicks.

import { isTouchScreen } from "../settings";
import type { Lab } from "./lab";

/** Elements that use the keyboard themselves. */
const FIELDS = "textarea, input, select, dialog, [contenteditable], [role=menu], [role=dialog]";
const CONTROLS = "a, button, summary, [role=button], [role=slider]";

/** The window in which `short.css` puts the task and the console on the first screen. */
const SHORT_WINDOW = "(max-height: 480px)";

const isIn = ({ target }: Event, selector: string) => target instanceof Element && target.closest(selector) !== null;

/** Whether the key or the paste is aimed at an element that uses it. */
export const isInField = (event: Event) => isIn(event, FIELDS);

/** Focuses the prompt, or the terminal or editor that takes its place. */
export function focusPrompt() {
  document.querySelector<HTMLElement>("#lab :is(textarea, .cm-content)")?.focus({ preventScroll: true });
}

/** A browser scrolls only the prompt into view, when its user types or a phone's keyboard opens. */
function showTaskAndPrompt() {
  const prompt = document.querySelector(".workspace #prompt:focus");
  if (!prompt || !matchMedia(SHORT_WINDOW).matches) return;
  const isOnFirstScreen = prompt.getBoundingClientRect().top + scrollY < innerHeight;
  if (isOnFirstScreen) scrollTo(0, 0);
}

/** Listens until the returned function is called. */
export function keepFocusInPrompt(lab: Lab) {
  const listeners = new AbortController();
  const options = { signal: listeners.signal };

  const onMouseDown = (event: MouseEvent) => isIn(event, "button, [role=button]") && event.preventDefault();
  const onClick = (event: MouseEvent) => {
    // A click by keyboard has no count. It leaves the focus on the control, unless the control has disappeared.
    if (event.detail && !isInField(event) && getSelection()?.isCollapsed && !isTouchScreen()) {
      if (!document.activeElement?.closest(FIELDS)) focusPrompt();
    }
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "F6") {
      // The prompt needs Tab, so keyboard users need another way out.
      event.preventDefault();
      if (isIn(event, ".toolbar")) focusPrompt();
      else document.querySelector<HTMLElement>(".brand")?.focus();
    }
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || isInField(event)) return;
    const isText = event.key.length === 1 && !(event.key === " " && isIn(event, CONTROLS));
    if (isText || (event.key === "Enter" && event.target === document.body)) focusPrompt();
  };
  const onPaste = (event: ClipboardEvent) => {
    const paste = event.clipboardData?.getData("text/plain");
    if (!paste || isInField(event)) return;
    focusPrompt();
    // The editor holds its own text, and the browser pastes into it now that it has the focus.
    if (document.activeElement?.matches(".cm-content")) return;
    event.preventDefault();
    lab.send({ paste });
  };
  addEventListener("mousedown", onMouseDown, options);
  addEventListener("click", onClick, options);
  addEventListener("keydown", onKeyDown, options);
  addEventListener("paste", onPaste, options);
  for (const type of ["input", "resize"])
    addEventListener(type, () => requestAnimationFrame(showTaskAndPrompt), options);
  addEventListener("change", (event) => isIn(event, ".toolbar") && !isTouchScreen() && focusPrompt(), options);
  return () => listeners.abort();
}
