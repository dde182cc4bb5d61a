// The same entries of each manager's Raft log, as cells that show their term, and the content of one entry.

import type { NamedEntry, RaftLogs } from "../generated";
import type { Lab } from "../lab/lab";
import { t } from "../messages";
import { RaftSteps } from "./RaftSteps";
import "./logs.css";

/** The number of `term-N` classes. */
const TERM_COLOURS = 5;

export function Logs({ lab, logs: { indexes, managers, named, commentary } }: { lab: Lab; logs: RaftLogs }) {
  return (
    <section class="raft-logs" aria-label={t("logs")}>
      <table>
        <thead>
          <tr>
            <th scope="col">{t("logs")}</th>
            {indexes.map((index) => (
              <th key={index} scope="col" class={index === named?.index ? "log-named" : undefined}>
                {index}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {managers.map(({ name, entries, end }, row) => (
            <tr key={row}>
              <th scope="row">{name}</th>
              {end === null ? (
                entries.map((entry, column) => <td key={indexes[column]}>{entry && <Entry entry={entry} />}</td>)
              ) : (
                <td class="log-end" colSpan={indexes.length}>
                  {t("log_ends_earlier", { index: String(end) })}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
      <div class="raft-notes">
        {named && <Named entry={named} total={managers.length} />}
        <RaftSteps lab={lab} commentary={commentary} />
      </div>
    </section>
  );
}

function Entry({ entry: [term, isCommitted] }: { entry: [number, boolean] }) {
  const label = t(!term ? "log_snapshot" : isCommitted ? "log_term" : "log_uncommitted", { term });
  const colour = term ? `term-${term % TERM_COLOURS}` : "";
  return (
    <span class={`entry entry-${isCommitted ? "committed" : "uncommitted"} ${colour}`} role="img" title={label}>
      {term || "·"}
    </span>
  );
}

function Named({ entry, total }: { entry: NamedEntry; total: number }) {
  const { index, term, content, committed, holders, needed } = entry;
  return (
    <div class={`log-note term-${term % TERM_COLOURS} log-note-${committed ? "committed" : "uncommitted"}`}>
      <p>
        {t("log_entry", { index: String(index), term })} <b>{content}</b>
      </p>
      <p>{t(committed ? "log_entry_committed" : "log_entry_uncommitted", { holders, total, needed })}</p>
    </div>
  );
}
