// The editor behind `nano`, `vi` and `edit`.

import { useRef, useState } from "preact/hooks";
import { useAnnouncement } from "../announcer";
import type { EditorView } from "../generated";
import { t } from "../messages";
import { download } from "../transfer";
import { Button } from "../ui/Button";
import { CodeEditor } from "../ui/CodeEditor";
import type { Code } from "../ui/code";
import { Dialog, Submit } from "../ui/Dialogs";
import { Icon } from "../ui/Icon";
import type { Lab } from "./lab";

export function Editor({ lab, view }: { lab: Lab; view: EditorView }) {
  const code = useRef<Code | undefined>(undefined);
  const [asking, setAsking] = useState(false);
  const error = typeof view.check === "object" ? view.check.failed : undefined;
  const problem = error?.line ? t("editor_error_at", { line: error.line, message: error.message }) : error?.message;
  useAnnouncement(view.check === "passed" ? t("editor_passed") : (problem ?? ""));
  useAnnouncement(view.message ?? "");

  const save = (close: boolean) => code.current && lab.send({ save: { text: code.current.text, close } });
  const downloadText = (): void =>
    download(lab.simulator, view.path.replace(/.*\//, ""), code.current?.text ?? view.text);
  // The texts differ until the simulator has answered, or if it refuses the text as too large.
  const exit = () => (view.modified || code.current?.text !== view.text ? setAsking(true) : lab.send("closeEditor"));
  const onAnswer = (answer: string) => {
    setAsking(false);
    if (answer === "editor_save_close") save(true);
    if (answer === "editor_discard") lab.send("closeEditor");
  };

  return (
    <section class="editor" aria-label={t("editor")}>
      <div class="editor-bar">
        <h2 translate={false}>{view.path}</h2>
        <small>{view.modified && t("editor_modified")}</small>
        <Button class="quiet compact" icon="download" label={t("editor_download")} onClick={downloadText} />
        <Button label={t("editor_save")} onClick={() => save(false)} />
        <Button class="primary" label={t("editor_save_close")} onClick={() => save(true)} />
        <Button class="quiet compact" icon="close" label={t("editor_close")} onClick={exit} />
      </div>
      <CodeEditor
        text={view.text}
        label={view.path}
        yaml={view.yaml}
        error={error}
        onReady={(ready) => {
          code.current = ready;
          ready.goTo(view.line);
        }}
        onChange={(edit) => lab.send({ edit })}
        onSave={() => save(false)}
        onExit={exit}
      />
      <div class="editor-status">
        <div>
          {error && (
            <button type="button" class="editor-error" onClick={() => code.current?.goTo(error.line ?? 1)}>
              <Icon name="alert" />
              {problem}
            </button>
          )}
          {view.check === "passed" && (
            <span class="editor-passed">
              <Icon name="check" />
              {t("editor_passed")}
            </span>
          )}
          <span>{view.message}</span>
        </div>
        <small>{t("editor_keys")}</small>
      </div>
      {asking && (
        <Dialog title={t("editor_ask", { path: view.path })} onClose={onAnswer}>
          <div class="buttons">
            <Submit value="editor_save_close" primary />
            <Submit value="editor_discard" />
            <Submit value="cancel" />
          </div>
        </Dialog>
      )}
    </section>
  );
}
