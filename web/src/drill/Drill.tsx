// The drill page: a stack file on one side, and its report on the other.

import { useEffect, useRef } from "preact/hooks";
import type { App } from "../app";
import { t } from "../messages";
import { Problem } from "../protocol";
import { download } from "../transfer";
import { Button } from "../ui/Button";
import { CodeEditor } from "../ui/CodeEditor";
import type { Code } from "../ui/code";
import { Icon } from "../ui/Icon";
import { Linked } from "../ui/Linked";
import { Prose } from "../ui/Prose";
import type { DrillJob } from "./job";
import { ReportView } from "./Report";
import { forEditor } from "./text";

const EXAMPLE = `services:
  web:
    image: nginx:1.27
    ports:
      - "8080:80"
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: example
    volumes:
      - data:/var/lib/postgresql/data

volumes:
  data:
`;

export function Drill({ app }: { app: App }) {
  const job = app.drill;
  const code = useRef<Code | undefined>(undefined);
  const [source, outcome, running] = [job.source.value, job.outcome.value, job.running.value];
  const result = outcome?.result;
  const isCurrent = outcome?.input === job.input;
  const error = (isCurrent && result instanceof Problem && result.source) || undefined;
  useEffect(() => code.current?.replace(forEditor(job.text.value)), [source]);

  return (
    <main id="drill">
      <div class="drill-intro">
        <h1>{t("card_drill")}</h1>
        <p>{t("drill_about")}</p>
      </div>
      <section class="drill-input" aria-labelledby="drill-file">
        <div class="editor">
          <div class="editor-bar">
            <h2 id="drill-file">{source.path}</h2>
            <small />
            {!job.text.value && (
              <Button label={t("drill_example")} onClick={() => job.setStack("stack.yml", EXAMPLE)} />
            )}
            {job.replaced.value.length > 0 && (
              <Button class="quiet compact" icon="restart" label={t("drill_restore")} onClick={() => job.restore()} />
            )}
            {job.text.value && (
              <Button
                class="quiet compact"
                icon="download"
                label={t("drill_download")}
                onClick={() => job.download(source.path, job.text.value, job.steps)}
              />
            )}
            {running ? (
              <Button icon="stop" label={t("cancel")} onClick={() => job.simulator.stop()} />
            ) : (
              <Button
                class="primary"
                icon="play"
                label={t("drill_run")}
                disabled={!job.text.value.trim()}
                onClick={() => job.run()}
              />
            )}
          </div>
          <CodeEditor
            text={forEditor(job.text.value)}
            label={t("drill_file")}
            placeholder={t("drill_placeholder")}
            yaml
            error={error}
            onReady={(ready) => (code.current = ready)}
            onChange={(text) => job.edit(text)}
          />
        </div>
        <Options job={job} />
      </section>
      <section class="drill-output" aria-label={t("drill_report")}>
        {job.hasDotEnv && !job.variables.value.trim() && (
          <p class="warning">
            <Prose text={t("drill_dot_env")} />
          </p>
        )}
        {running && <Progress job={job} />}
        {!running && !result && <Introduction />}
        {result instanceof Problem ? (
          <div class="notice" role="alert">
            <p>{t(result.id)}</p>
            {result.detail && (
              <pre>
                <Linked text={result.detail} />
              </pre>
            )}
          </div>
        ) : (
          outcome &&
          result && (
            <>
              {!isCurrent && <p class="warning">{t("drill_outdated", { path: outcome.path })}</p>}
              <ReportView
                result={result}
                steps={outcome.steps}
                onFix={isCurrent ? (text, steps) => job.applyFixes(text, steps) : undefined}
                onDownloadFixed={(text, steps) => job.download(outcome.path, text, steps)}
                onDownload={(name, text) => download(job.simulator, name, text)}
                onLine={(line) => code.current?.goTo(line)}
                onShow={(finding) => app.run(() => app.showFinding(result, finding))}
              />
            </>
          )
        )}
      </section>
    </main>
  );
}

const Options = ({ job }: { job: DrillJob }) => (
  <details class="drill-options">
    <summary>
      {t("drill_options")}
      {Object.keys(job.files.value).length > 0 && (
        <small>{t("drill_other_files", { files: Object.keys(job.files.value).join(", ") })}</small>
      )}
    </summary>
    <label>
      {t("drill_variables")}
      <textarea
        rows={3}
        placeholder="TAG=1.27"
        spellcheck={false}
        autocapitalize="off"
        value={job.variables.value}
        onInput={(event) => (job.variables.value = event.currentTarget.value)}
      />
    </label>
    {(["managers", "workers", "standIns"] as const).map((name) => (
      <label key={name}>
        {t(`drill_${name}`)}
        <input
          inputMode={name === "standIns" ? "text" : "numeric"}
          placeholder={t(name === "standIns" ? "drill_no_stand_ins" : "drill_automatic")}
          spellcheck={false}
          autocapitalize="off"
          value={job[name].value}
          onInput={(event) => (job[name].value = event.currentTarget.value)}
        />
      </label>
    ))}
    <label>
      {t("drill_seeds")}
      <select value={job.seeds.value} onChange={(event) => (job.seeds.value = Number(event.currentTarget.value))}>
        {[1, 3, 10].map((count) => (
          <option key={count}>{count}</option>
        ))}
      </select>
    </label>
  </details>
);

const Introduction = () => (
  <div class="drill-empty">
    <Icon name="drill" />
    <h2>{t("drill_experiments")}</h2>
    <ul>
      {["nodes", "quorum", "updates", "fixes"].map((name) => (
        <li key={name}>{t(`drill_tries_${name}`)}</li>
      ))}
    </ul>
  </div>
);

function Progress({ job }: { job: DrillJob }) {
  const progress = job.simulator.progress.value;
  const stage = !progress ? "drill_preparing" : progress.verifying ? "drill_verifying" : "drill_running";
  return (
    <div class="drill-empty">
      <h2 id="drill-stage" aria-live="polite">
        {t(stage)}
      </h2>
      <progress
        key={stage}
        aria-labelledby="drill-stage"
        {...(progress && { value: progress.done, max: progress.total })}
      />
      <small>{progress && t("drill_runs", { done: progress.done, total: progress.total })}</small>
    </div>
  );
}
