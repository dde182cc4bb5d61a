// The layout of an open lab.

import { useEffect } from "preact/hooks";
import type { Lab } from "../lab";
import { t } from "../messages";
import { Dialog, Submit } from "../ui/Dialogs";
import { Console } from "./Console";
import { Editor } from "./Editor";
import { keepFocusInPrompt } from "./focus";
import { Lesson } from "./Lesson";
import { DiagramSlot, PresentSlot } from "./slots";
import { Terminal } from "./Terminal";

export function LabPage({ lab }: { lab: Lab }) {
  useEffect(keepFocusInPrompt, []);
  return (
    <main id="lab" data-state={lab.state}>
      {lab.mode.value === "terminal" ? <Terminal lab={lab} /> : <Workspace lab={lab} />}
    </main>
  );
}

function Workspace({ lab }: { lab: Lab }) {
  const editor = lab.editor.value;
  const lesson = <Lesson lab={lab} />;
  const input = editor ? <Editor key={editor.id} lab={lab} view={editor} /> : <Console lab={lab} />;
  return (
    <>
      {lab.presenting.value ? (
        <PresentSlot lab={lab}>
          {lesson}
          {input}
        </PresentSlot>
      ) : (
        <div class="workspace">
          {lesson}
          <div class="stage">
            <DiagramSlot lab={lab} />
          </div>
          {input}
        </div>
      )}
      <ForkDialog lab={lab} />
    </>
  );
}

function ForkDialog({ lab }: { lab: Lab }) {
  const line = lab.prompt.value?.fork;
  if (!line) return null;
  return (
    <Dialog title={t("fork_title")} onClose={(answer) => lab.send({ fork: answer === "fork_confirm" })}>
      <p>{t("fork_about")}</p>
      <pre>{line}</pre>
      <div class="buttons">
        <Submit value="fork_confirm" primary />
        <Submit value="cancel" />
      </div>
    </Dialog>
  );
}
