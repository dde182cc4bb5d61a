// Keeps the keyboard at the prompt, whatever the user clicks.

import { isTouchScreen } from "../settings";

/** Elements that use the keyboard themselves. */
const FIELDS = "textarea, input, select, dialog, [contenteditable], [role=menu], [role=dialog]";
const CONTROLS = "a, button, summary, [role=button], [role=slider]";

/** Focuses the prompt, or the terminal or editor that takes its place. */
export function focusPrompt() {
  document.querySelector<HTMLElement>("#lab :is(textarea, .cm-content)")?.focus({ preventScroll: true });
}

/** Listens until the returned function is called. */
export function keepFocusInPrompt() {
  const listeners = new AbortController();
  const options = { signal: listeners.signal };
  const isIn = ({ target }: Event, selector: string) => target instanceof Element && target.closest(selector) !== null;

  const onMouseDown = (event: MouseEvent) => isIn(event, "button, [role=button]") && event.preventDefault();
  const onClick = (event: MouseEvent) => {
    // A click by keyboard has no count. It leaves the focus on the control, unless the control has disappeared.
    if (event.detail && !isIn(event, FIELDS) && getSelection()?.isCollapsed && !isTouchScreen()) {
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
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || isIn(event, FIELDS)) return;
    const isText = event.key.length === 1 && !(event.key === " " && isIn(event, CONTROLS));
    if (isText || (event.key === "Enter" && event.target === document.body)) focusPrompt();
  };
  addEventListener("mousedown", onMouseDown, options);
  addEventListener("click", onClick, options);
  addEventListener("keydown", onKeyDown, options);
  addEventListener("change", (event) => isIn(event, ".toolbar") && !isTouchScreen() && focusPrompt(), options);
  return () => listeners.abort();
}
