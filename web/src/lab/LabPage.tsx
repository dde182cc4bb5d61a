// The layout of an open lab.

import { useEffect } from "preact/hooks";
import { Metrics } from "../compare/Metrics";
import { SeedsDialog } from "../compare/Seeds";
import { t } from "../messages";
import { Present } from "../present/Present";
import { Dialog, Submit } from "../ui/Dialogs";
import { Console, Transcript } from "./Console";
import { Editor } from "./Editor";
import { keepFocusInPrompt } from "./focus";
import { Lesson } from "./Lesson";
import type { Lab } from "./lab";
import { Stage } from "./Stage";
import { Suggestions } from "./Suggestions";
import { Terminal } from "./Terminal";

export function LabPage({ lab }: { lab: Lab }) {
  useEffect(() => keepFocusInPrompt(lab), [lab]);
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
        <Present lab={lab}>
          {lesson}
          {input}
          <Metrics lab={lab} />
        </Present>
      ) : (
        <div class="workspace">
          {lesson}
          <Suggestions lab={lab} />
          <Stage lab={lab} />
          {input}
          {editor && <Transcript lab={lab} />}
          <Metrics lab={lab} />
        </div>
      )}
      <ForkDialog lab={lab} />
      <SeedsDialog lab={lab} />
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
