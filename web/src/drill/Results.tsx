// What each kind of disruption did to each service.

import type { Grid } from "../generated";

function transposed({ columns, rows }: Grid): Grid {
  return {
    columns: rows.map(([name]) => name),
    rows: columns.map((name, index) => [name, rows.flatMap(([, cells]) => cells[index] ?? [])]),
  };
}

export function Results({ grid }: { grid: Grid }) {
  // The report is narrow, so the longer side runs down.
  const { columns, rows } = grid.rows.length < grid.columns.length ? transposed(grid) : grid;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it
    <section class="drill-results" lang="en" aria-labelledby="results" tabIndex={0}>
      <table>
        <caption id="results">Worst result for each service if...</caption>
        <tr>
          <td />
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
                {lines.join("; ")}
              </td>
            ))}
          </tr>
        ))}
      </table>
    </section>
  );
}
