// The report of a drill. Its findings are in English in every language, as on the command line.

import type { DrillResult, FindingView } from "../generated";
import { t } from "../messages";
import { Button } from "../ui/Button";
import { Icon } from "../ui/Icon";
import { Prose } from "../ui/Prose";
import { Results } from "./Results";

interface Actions {
  onLine(line: number): void;
  onShow(finding: FindingView): void;
}

interface Props extends Actions {
  result: DrillResult;
  /** Missing once the file has been edited, because the fixed text would discard those edits. */
  onFix?(text: string, steps: string[]): void;
  onDownloadFixed(text: string, steps: string[]): void;
  onDownload(name: string, text: string): void;
  /** The commands that the fixes which are already in the file need. */
  steps: string[];
}

export function ReportView({
  result: { report, json, patch },
  steps,
  onFix,
  onDownloadFixed,
  onDownload,
  ...actions
}: Props) {
  const { fixed } = report;
  const prerequisites = [...new Set([...steps, ...report.prerequisites])];
  const tone = !report.passed ? "failure" : report.groups.length || report.meaning ? "hint" : "success";
  return (
    <>
      <div class={`callout ${tone}`} role="status" lang="en">
        <h2 id="verdict">
          <Icon name={tone === "success" ? "check" : "alert"} />
          {report.verdict}
        </h2>
        {report.meaning && <p>{report.meaning}</p>}
      </div>
      <Results grid={report.grid} />
      <div class="drill-caveats" lang="en">
        {[report.scope, ...report.caveats].map((text) => (
          <p key={text}>
            <Prose text={text} />
          </p>
        ))}
      </div>
      <div class="buttons">
        {fixed && onFix && <Button icon="check" label={t("drill_apply")} onClick={() => onFix(fixed, prerequisites)} />}
        {fixed && (
          <Button icon="download" label={t("drill_fixed")} onClick={() => onDownloadFixed(fixed, prerequisites)} />
        )}
        {patch && <Button icon="download" label={t("drill_patch")} onClick={() => onDownload("drill.patch", patch)} />}
        <Button icon="download" label={t("drill_json")} onClick={() => onDownload("drill.json", json)} />
      </div>
      {prerequisites.length > 0 && (
        <div class="prerequisites">
          <p>{t("drill_prerequisites")}</p>
          <pre>{prerequisites.join("\n")}</pre>
        </div>
      )}
      {patch && <p lang="en">{report.effects.join(" ")}</p>}
      {report.groups.map(({ id, level, impact, summary, parts }) => (
        <article key={id} class="finding-group">
          <h3>
            <span class={`finding-level level-${level}`}>{t(`drill_${level}`)}</span>
            <span lang="en">{summary}</span>
            <code>{id}</code>
            <span class="tag-quiet">{t(`drill_impact_${impact}`)}</span>
          </h3>
          {parts
            .flatMap((part) => part.findings)
            .map((finding, index) => (
              <FindingCard key={index} finding={finding} {...actions} />
            ))}
        </article>
      ))}
      {report.revealed && <p lang="en">{report.revealed}</p>}
      <List title={t("drill_ignored")} items={report.ignored.map((it) => `${it.message} (${it.id}): ${it.reason}`)} />
      {report.tables.length > 0 && (
        <details>
          <summary>{t("drill_measurements")}</summary>
          {report.tables.map(([title, rows]) => (
            <table key={title} lang="en">
              <caption>{title}</caption>
              {rows.map((row, index) => (
                <tr key={index}>
                  {row.map((cell, column) => (index ? <td key={column}>{cell}</td> : <th key={column}>{cell}</th>))}
                </tr>
              ))}
            </table>
          ))}
        </details>
      )}
      <List title={t("drill_assumptions")} items={report.assumptions} />
    </>
  );
}

function FindingCard({ finding, onLine, onShow }: { finding: FindingView } & Actions) {
  const label = finding.verified ? "drill_fix_verified" : finding.yaml ? "drill_fix_unverified" : "drill_advice";
  return (
    <div class="finding">
      <p lang="en">
        <Prose text={finding.message} />
      </p>
      <p class="finding-fix">
        <strong class={finding.verified ? "verified" : undefined}>{t(label)}</strong>{" "}
        <span lang="en">
          <Prose text={finding.fix} />
        </span>
      </p>
      {!finding.yaml &&
        finding.rejected.map(({ fix, reason }, index) => <p key={index}>{t("drill_tried", { fix, reason })}</p>)}
      {finding.manual && <p class="warning">{t("drill_manual", { reason: finding.manual })}</p>}
      {finding.yaml && <pre>{finding.yaml.trimEnd()}</pre>}
      <div class="buttons">
        {finding.experiment && <Button icon="play" label={t("drill_show")} onClick={() => onShow(finding)} />}
        <Button class="quiet" label={`${finding.file}:${finding.line}`} onClick={() => onLine(finding.line)} />
      </div>
    </div>
  );
}

function List({ title, items }: { title: string; items: string[] }) {
  if (!items.length) return null;
  return (
    <details>
      <summary>
        {title} ({items.length})
      </summary>
      <ul lang="en">
        {items.map((text) => (
          <li key={text}>
            <Prose text={text} />
          </li>
        ))}
      </ul>
    </details>
  );
}
