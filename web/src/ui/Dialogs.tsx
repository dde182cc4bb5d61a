// The modal dialogs. Each is open for as long as it is rendered.

import type { ComponentChildren, JSX } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { StudentQuestion } from "../app";
import { t } from "../messages";
import { report } from "../notices";
import type { SharedLink } from "../share";
import { copy } from "../transfer";
import { Button } from "./Button";

interface Props {
  title: string;
  /** Receives the value of the submit button, which is empty for Esc. */
  onClose(value: string): void;
  children: ComponentChildren;
}

export function Dialog({ title, onClose, children }: Props) {
  const [dialog, id] = [useRef<HTMLDialogElement>(null), useId()];
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={(event) => onClose(event.currentTarget.returnValue)}>
      <form method="dialog">
        <h2 id={id}>{title}</h2>
        {children}
      </form>
    </dialog>
  );
}

export const Submit = ({ value, primary }: { value: string; primary?: boolean }) => (
  <button type="submit" class={primary ? "button primary" : "button"} value={value}>
    {t(value)}
  </button>
);

/** The field starts empty, so that Enter alone never chooses an id. */
export function StudentDialog({ owner, answer }: StudentQuestion) {
  const field = useRef<HTMLInputElement>(null);
  const answers: Record<string, () => string | undefined> = {
    continue: () => field.current?.value.trim(),
    student_skip: () => "",
  };
  return (
    <Dialog title={t("student_id")} onClose={(button) => answer(answers[button]?.())}>
      <p>{owner ? t("student_owner_about", { id: owner }) : t("student_about")}</p>
      <input
        ref={field}
        aria-label={t("student_id")}
        maxLength={64}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
      />
      <div class="buttons">
        <Submit value="continue" primary />
        <Submit value="student_skip" />
      </div>
    </Dialog>
  );
}

export function ShareDialog({ link, onClose }: { link: SharedLink; onClose(): void }) {
  const [url, setUrl] = useState(link.url);
  const create = (): Promise<void> =>
    link.create().then(setUrl, (error) => {
      report(error);
      onClose();
    });
  return (
    <Dialog title={t("share_title")} onClose={onClose}>
      <p>{t("share_about")}</p>
      {link.warnings.map((text) => (
        <p key={text} class="warning">
          {text}
        </p>
      ))}
      {url ? (
        <CreatedLink url={url} />
      ) : (
        <div class="buttons">
          <Submit value="cancel" primary />
          <Button label={t("share_create")} onClick={create} />
        </div>
      )}
    </Dialog>
  );
}

function CreatedLink({ url }: { url: string }): JSX.Element {
  const [status, setStatus] = useState("share_length");
  const field = useRef<HTMLInputElement>(null);
  // The button that had the focus may just have been replaced.
  useLayoutEffect(() => field.current?.focus(), []);
  return (
    <>
      <input
        ref={field}
        aria-label={t("share_link")}
        value={url}
        readOnly
        onFocus={(event) => event.currentTarget.select()}
      />
      <div class="buttons">
        <Button
          class="primary"
          label={t("share_copy")}
          onClick={async () => setStatus((await copy(url)) ? "copied" : "copy_failed")}
        />
        <Submit value="close" />
        <small aria-live="polite">{t(status, { count: url.length })}</small>
      </div>
    </>
  );
}
