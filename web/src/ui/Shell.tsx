// What surrounds every page: the toolbar, notices, dialogs and file input.

import { useEffect, useState } from "preact/hooks";
import { Announcer, announce } from "../announcer";
import type { App } from "../app";
import { Drill } from "../drill/Drill";
import { chosen, dropped } from "../files";
import { Home } from "../home/Home";
import { LabPage } from "../lab/LabPage";
import { t } from "../messages";
import { dismiss, notices } from "../notices";
import { Button } from "./Button";
import { ShareDialog, StudentDialog } from "./Dialogs";
import { Linked } from "./Linked";
import { Toolbar } from "./Toolbar";

const MAX_DETAIL_LENGTH = 4000;

export function Shell({ app }: { app: App }) {
  const [page, lab] = [app.page.value, app.lab];
  const [question, shared] = [app.studentQuestion.value, app.shared.value];
  const pick = ({ currentTarget: picker }: { currentTarget: HTMLInputElement }) => {
    if (!picker.files) return;
    const files = chosen(picker.files);
    // The same file can be chosen again after it has been edited.
    picker.value = "";
    app.run(() => app.import(files));
  };
  return (
    <div class="shell" data-page={lab ? "lab" : String(page)}>
      {!lab?.presenting.value && <Toolbar app={app} />}
      {page === "loading" && (
        <p class="loading">
          <Loading percent={app.simulator.downloaded.value} />
        </p>
      )}
      {page === "home" && <Home app={app} />}
      {page === "drill" && <Drill app={app} />}
      {lab && <LabPage key={lab} lab={lab} />}
      <Notices app={app} />
      <Announcer />
      <DropZone app={app} />
      <input id="files" type="file" multiple hidden onChange={pick} />
      <input id="folder" type="file" {...{ webkitdirectory: true }} hidden onChange={pick} />
      {question && <StudentDialog {...question} />}
      {shared && <ShareDialog link={shared} onClose={() => (app.shared.value = undefined)} />}
    </div>
  );
}

const Notices = ({ app }: { app: App }) => (
  <aside id="notices" aria-label={t("notices")}>
    {notices.value.map(({ id, detail, role, actions }) => (
      <div key={id} class="notice" role={role}>
        <p>{t(id)}</p>
        <Button class="quiet compact" icon="close" label={t("close")} onClick={() => dismiss(id)} />
        {detail && (
          <pre>
            <Linked text={detail.slice(0, MAX_DETAIL_LENGTH)} />
          </pre>
        )}
        {actions.length > 0 && (
          <div class="buttons">
            {actions.map(({ message, run, isOptional }, index) => (
              <Button
                key={message}
                class={index || isOptional ? "" : "primary"}
                label={t(message)}
                onClick={() => {
                  dismiss(id);
                  run();
                }}
              />
            ))}
          </div>
        )}
      </div>
    ))}
    {app.simulator.busy.value && <Busy app={app} />}
  </aside>
);

function Busy({ app }: { app: App }) {
  const percent = app.simulator.downloaded.value;
  useEffect(() => announce(percent === undefined ? t("busy") : ""), [percent]);
  if (percent === undefined) {
    return (
      <div class="notice">
        <p>{t("busy")}</p>
        <Button label={t("stop")} onClick={() => app.stop()} />
      </div>
    );
  }
  if (app.page.value === "loading") return null;
  return (
    <div class="notice">
      <Loading percent={percent} />
    </div>
  );
}

function Loading({ percent }: { percent?: number }) {
  if (percent === undefined) return t("loading");
  return (
    <label class="progress">
      {`${t("loading")} ${percent}%`}
      <progress value={percent} max={100} />
    </label>
  );
}

function DropZone({ app }: { app: App }) {
  const [visible, setVisible] = useState(false);
  useEffect(() => {
    const handle = (event: DragEvent) => {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      // The editor would paste the file's text.
      event.stopPropagation();
      setVisible(event.type !== "drop");
      if (event.type !== "drop") return;
      const files = dropped(event.dataTransfer);
      app.run(() => app.import(files));
    };
    for (const type of ["dragenter", "dragover", "drop"] as const) addEventListener(type, handle, true);
  }, [app]);
  return (
    <div class="drop" hidden={!visible} aria-hidden="true" onDragLeave={() => setVisible(false)}>
      {t("drop")}
    </div>
  );
}
