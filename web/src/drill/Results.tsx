// What each kind of disruption did to each service.

import type { Grid } from "../generated";

export function Results({ grid: { columns, rows, notes } }: { grid: Grid }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it
    <section class="drill-results" lang="en" aria-labelledby="results" tabIndex={0}>
      <table>
        <tr>
          <th id="results" scope="col">
            Worst case
          </th>
          {columns.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
        {rows.map(([name, cells]) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cells.map(({ tone, lines }, index) => (
              <td key={index} data-tone={tone}>
                {lines.map((line) => (
                  <div key={line}>{line}</div>
                ))}
              </td>
            ))}
          </tr>
        ))}
      </table>
      {notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </section>
  );
}
