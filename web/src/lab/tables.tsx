// Docker's tables in a console that is narrower than they are. All rows of a table wrap before the same column.

import { Fragment } from "preact";

/** The offsets of a column's first character and of the one after its last. */
export type Column = [start: number, end: number];

/** Columns are separated by at least two spaces in every row. */
function columnsOf(rows: string[]): Column[] {
  const profile: string[] = [];
  for (const row of rows) {
    for (let index = 0; index < row.length; index++) {
      if (profile[index] !== "x") profile[index] = row[index] === " " ? " " : "x";
    }
  }
  return [...profile.join("").matchAll(/^ *x( ?x)*|x( ?x)*/g)].map((run) => [run.index, run.index + run[0].length]);
}

/** For each line, the columns of its table, if it belongs to one. */
export function tableColumns(lines: [text: string, isTable: boolean, ...unknown[]][]): (Column[] | undefined)[] {
  const result: (Column[] | undefined)[] = [];
  while (result.length < lines.length) {
    const start = result.length;
    let end = start;
    while (lines[end]?.[1]) end++;
    const columns = columnsOf(lines.slice(start, end).map(([text]) => text));
    for (let row = start; row < end; row++) result.push(columns);
    if (end === start) result.push(undefined);
  }
  return result;
}

/** The text of the row stays as it was printed, so it can be copied. */
export function Cells({ row, columns }: { row: string; columns?: Column[] }) {
  if (!columns) return row;
  const used = columns.filter(([start]) => start < row.trimEnd().length);
  return used.map(([start, end], index) => (
    <Fragment key={start}>
      <span style={{ minWidth: `min(${end - start}ch, 100%)` }}>{row.slice(start, end)}</span>
      {row.slice(end, used[index + 1]?.[0])}
    </Fragment>
  ));
}
