// The prompt. The browser edits the text; completion, the history and Enter belong to the simulator's line editor.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { PromptView } from "../generated";
import { t } from "../messages";
import { isTouchScreen } from "../settings";
import { Button } from "../ui/Button";
import type { Lab } from "./lab";

/** A long pasted script must leave room for its output. */
const QUEUE_ROWS = 4;

/** The line editor's name for a key, unless the browser should handle it. */
function keyName(event: KeyboardEvent, field: HTMLTextAreaElement, view: PromptView) {
  if (event.isComposing || event.altKey || event.metaKey) return undefined;
  if (event.ctrlKey) {
    // By position, so that the keys work in any layout.
    const letter = /^Key([CDEKRU])$/.exec(event.code)?.[1]?.toLowerCase();
    const copies = letter === "c" && (field.selectionStart !== field.selectionEnd || !getSelection()?.isCollapsed);
    return letter && !copies && !event.shiftKey ? `ctrl-${letter}` : undefined;
  }
  if (event.shiftKey) return event.key === "Tab" && view.menu ? "shift-tab" : undefined;
  const names: Record<string, string | false> = {
    Enter: "enter",
    Tab: "tab",
    ArrowUp: "up",
    ArrowDown: "down",
    Escape: view.menu !== null && "esc",
    ArrowRight: view.suggestion !== null && field.selectionStart === field.value.length && "right",
  };
  return names[event.key] || undefined;
}

/** `children` are further buttons. */
export function Prompt({ lab, children }: { lab: Lab; children: ComponentChildren }) {
  const field = useRef<HTMLTextAreaElement>(null);
  const [text, setText] = useState("");
  const view = lab.prompt.value;
  const sent = lab.sent.value;

  useLayoutEffect(() => {
    lab.draft.value = lab.prompt.peek()?.draft;
    if (!isTouchScreen()) field.current?.focus({ preventScroll: true });
    return lab.draft.subscribe((draft) => {
      if (!draft || !field.current) return;
      field.current.value = draft.join("");
      field.current.setSelectionRange(draft[0].length, draft[0].length);
      setText(draft.join(""));
    });
  }, [lab]);
  // The simulator's answer restores the text if it does not take the line.
  useLayoutEffect(() => {
    if (!sent?.isTyped || !field.current) return;
    field.current.value = "";
    setText("");
  }, [sent]);
  if (!view) return null;
  const isWorking = view.busy || sent !== undefined;

  const sendDraft = () => {
    if (!field.current) return;
    const { value, selectionStart } = field.current;
    const draft: PromptView["draft"] = [value.slice(0, selectionStart), value.slice(selectionStart)];
    setText(value);
    lab.send({ draft });
  };
  const press = (key: string) => {
    if (!lab.pendingEdits) sendDraft();
    lab.send({ press: key });
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const key = field.current && keyName(event, field.current, view);
    const pages = { PageUp: -1, PageDown: 1 }[event.key];
    const log = field.current?.closest(".console")?.querySelector(".console-output");
    if (key) press(key);
    else if (pages) log?.scrollBy(0, pages * log.clientHeight * 0.8);
    else return;
    event.preventDefault();
  };
  // While the field is out of date, typing is applied to the simulator's line instead.
  const onBeforeInput = (event: InputEvent) => {
    const isEnter = event.inputType === "insertLineBreak";
    if (!isEnter && !(lab.pendingEdits && event.cancelable)) return;
    event.preventDefault();
    if (isEnter) press("enter");
    else if (event.inputType === "deleteContentBackward") press("backspace");
    else if (event.data) lab.send({ type: event.data });
  };

  return (
    <div class="prompt">
      {view.menu && <Completions menu={view.menu} onChoose={(index) => lab.send({ complete: index })} />}
      {sent?.line && (
        <div class="prompt-sent">
          <span>{view.label}</span>
          {sent.line}
        </div>
      )}
      <Queue commands={view.queued} />
      <div class="prompt-status">{view.status}</div>
      <div class="prompt-line">
        <label for="prompt" class={isWorking ? "prompt-label busy" : "prompt-label"}>
          {!sent && view.label}
        </label>
        <div class="prompt-field">
          {/* Gives the field its height, and shows the suggestion behind it. */}
          <div aria-hidden="true">
            <span>{text}</span>
            {text === view.draft[0] && view.suggestion}{" "}
          </div>
          <textarea
            id="prompt"
            ref={field}
            rows={1}
            aria-label={t("prompt")}
            aria-describedby="prompt-help"
            aria-activedescendant={view.menu?.chosen == null ? undefined : `completion-${view.menu.chosen}`}
            placeholder={t(view.busy ? "prompt_busy" : sent ? "busy" : "prompt_placeholder")}
            autocomplete="off"
            autocapitalize="off"
            // In lowercase, this sets a boolean property, for which "off" is true.
            autoCorrect="off"
            spellcheck={false}
            enterkeyhint="send"
            onInput={sendDraft}
            onKeyDown={onKeyDown}
            onBeforeInput={onBeforeInput}
          />
        </div>
        {view.busy && <Button icon="stop" label={t("prompt_interrupt")} onClick={() => press("ctrl-c")} />}
        <Button
          class={text ? "primary compact" : "quiet compact"}
          icon="enter"
          label={t("prompt_run")}
          onClick={() => press("enter")}
        />
        {children}
      </div>
      <div class="touch-keys">
        {Object.entries({ tab: "Tab", up: "↑", down: "↓" }).map(([key, label]) => (
          <Button key={key} label={label} onClick={() => press(key)} />
        ))}
      </div>
      <p id="prompt-help" hidden>
        {t("prompt_help")}
      </p>
    </div>
  );
}

function Queue({ commands }: { commands: string[] }) {
  const rows = commands.slice(0, QUEUE_ROWS);
  if (commands.length > QUEUE_ROWS) {
    rows.pop();
    rows.push(t("prompt_more_queued", { count: commands.length - rows.length }));
  }
  return rows.map((row, index) => (
    <div key={index} class="prompt-queued">
      {row}
    </div>
  ));
}

function Completions({ menu, onChoose }: { menu: NonNullable<PromptView["menu"]>; onChoose(index: number): void }) {
  useLayoutEffect(
    () => document.getElementById(`completion-${menu.chosen}`)?.scrollIntoView({ block: "nearest" }),
    [menu.chosen],
  );
  return (
    <div class="completions" role="listbox" aria-label={t("completions")} tabIndex={0}>
      {menu.items.map(([word, description], index) => (
        <button
          key={word}
          id={`completion-${index}`}
          type="button"
          role="option"
          tabIndex={-1}
          aria-selected={index === menu.chosen}
          onClick={() => onChoose(index)}
        >
          <b>{word}</b>
          <span>{description}</span>
        </button>
      ))}
    </div>
  );
}
