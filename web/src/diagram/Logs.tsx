// The same entries of each manager's Raft log.

import type { RaftLogs } from "../generated";
import { t } from "../messages";
import "./logs.css";

export function Logs({ logs: { indexes, managers } }: { logs: RaftLogs }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <section class="raft-logs" aria-label={t("logs")} tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th scope="col">{t("logs")}</th>
            {indexes.map((index) => (
              <th key={index} scope="col">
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
                entries.map((entry, column) => <Entry key={indexes[column]} entry={entry} />)
              ) : (
                <td class="log-end" colSpan={indexes.length}>
                  {t("log_ends_earlier", { index: String(end) })}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Entry({ entry }: { entry: [number, boolean] | null }) {
  if (!entry) return <td />;
  const [term, isCommitted] = entry;
  if (!isCommitted) return <td class="entry-uncommitted">{t("log_uncommitted", { term })}</td>;
  return <td class="entry-committed">{term ? t("log_term", { term }) : t("log_snapshot")}</td>;
}
