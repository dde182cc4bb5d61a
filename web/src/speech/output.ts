// Finds what commands have added to the console, which also drops old lines, redraws progress and reprints its history.

import type { OutputLine } from "../generated";

const textOf = ([text]: OutputLine): string => text;
export const isCommand = ([, , prompt]: OutputLine): boolean => prompt !== null;

/** The number of lines at the start of `after` that continue `before` from `offset`. */
function matchLength(before: OutputLine[], offset: number, after: OutputLine[]): number {
  const length = after.findIndex(([text], index) => {
    const old = before[offset + index]?.[0];
    // A full scrollback drops a wrapped line row by row.
    return index === 0 && text ? !old?.endsWith(text) : old !== text;
  });
  return length < 0 ? after.length : length;
}

/** The last command with its output, or all lines if none of them is a command. */
const lastAnswer = (lines: OutputLine[]): OutputLine[] => lines.slice(Math.max(lines.findLastIndex(isCommand), 0));

/** The lines of `after` that are news to someone who has read `before`. */
export function addedLines(before: OutputLine[], after: OutputLine[]): OutputLine[] {
  const lengths = before.map((_, offset) => matchLength(before, offset, after));
  const kept = Math.max(0, ...lengths);
  const replaced = before.slice(Math.max(lengths.indexOf(kept), 0) + kept);
  // `undo`, `seek` and a new width print earlier commands again.
  const isReprinted = before.length > 0 && (kept === 0 || replaced.some(isCommand));
  const added = isReprinted ? lastAnswer(after.slice(kept)) : after.slice(kept);
  const known = new Set(replaced.map(textOf));
  const newCommand = added.findIndex((line) => isCommand(line) && !known.has(textOf(line)));
  return added.filter(([text], index) => (newCommand >= 0 && index >= newCommand) || !known.has(text));
}

/** The answer to a line that the shell has run, also if the console looks as it did before. */
export function answerTo(line: string, before: OutputLine[], after: OutputLine[]): OutputLine[] {
  const command = after.findLast(isCommand);
  // The console was cleared, or the answer is longer than the scrollback.
  if (!command) return after;
  const added = addedLines(before, after);
  const isEchoed = textOf(command).endsWith(line.trim());
  return !added.length && isEchoed ? lastAnswer(after) : added;
}

/** A command is named only if there are several, or by `silent` if it has no output. Commas separate a table's cells. */
export function spokenOutput(lines: OutputLine[], silent: (command: string) => string): string[] {
  const filled = lines.filter(([text, , prompt]) => text.trim() !== (prompt ?? "").trim());
  const spoken = filled.map(([text, isTable, prompt]) => {
    const content = text.slice(prompt?.length).trim();
    return content.replace(/\s{2,}/g, isTable ? ", " : " ");
  });
  if (filled.findLastIndex(isCommand) !== 0) return spoken;
  return spoken.length > 1 ? spoken.slice(1) : spoken.map(silent);
}
