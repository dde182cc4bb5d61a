// The lab's one live region. A screen reader speaks the changes of several regions, or of several elements, in any order.

import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";

/** Browsers report changes to a screen reader in batches, so a message that is replaced sooner could be lost. */
const HOLD_MS = 400;

const message = signal({ id: 0, text: "" });
const waiting: string[] = [];
let isScheduled = false;

/** Has a screen reader speak `text` once, after everything that was announced before it. */
export function announce(text: string): void {
  if (!text.trim()) return;
  waiting.push(text);
  if (!isScheduled) setTimeout(publish);
  isScheduled = true;
}

function publish(): void {
  isScheduled = waiting.length > 0;
  if (!isScheduled) return;
  setTimeout(publish, HOLD_MS);
  // A modal dialog hides the rest of the page from screen readers.
  if (document.querySelector("dialog[open]")) return;
  message.value = { id: message.peek().id + 1, text: waiting.splice(0).join("\n") };
}

/** Drops what has not been spoken, and empties the region. */
export function silence(): void {
  waiting.length = 0;
  message.value = { id: message.peek().id + 1, text: "" };
}

/** Announces `text` whenever it changes, but not when the component appears. */
export function useAnnouncement(text: string): void {
  const last = useRef(text);
  useEffect(() => {
    if (text !== last.current) announce(text);
    last.current = text;
  }, [text]);
}

export function Announcer() {
  const { id, text } = message.value;
  return (
    <div id="announcer" class="hidden-text" aria-live="polite" aria-atomic="true">
      {/* A new element is spoken even if its text is the same as before. */}
      {text && <p key={id}>{text}</p>}
    </div>
  );
}
