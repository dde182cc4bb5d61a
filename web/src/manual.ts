// The addresses of the site's manual, and the places where a message refers to it.

/** The path of each page in the site, by its name in `swarmlab docs`. */
declare const MANUAL_PAGES: [name: string, path: string][];

const PAGES = new Map(MANUAL_PAGES);
const CONTENTS = "manual/index.html";

/** A quoted command may be wrapped, and the terminal UI then has the borders of a pane between its words. */
const COMMAND = /swarmlab[\s│║]+docs(?:[\s│║]+([\w/-]+)(?=`)| ([\w/-]+))?/g;

/** A link on part of a line. */
export interface Reference {
  start: number;
  end: number;
  href: string;
}

/** An unknown name is searched for. */
export function manualPage(name = "browser"): string {
  return PAGES.get(name) ?? `${CONTENTS}?search=${encodeURIComponent(name)}`;
}

/** For each line, the parts that belong to a `swarmlab docs` command. */
export function references(lines: string[]): Reference[][] {
  const commands = [...lines.join("\n").matchAll(COMMAND)];
  let offset = 0;
  return lines.map((line) => {
    const parts = commands.map((command) => ({
      start: Math.max(command.index - offset, 0),
      end: Math.min(command.index + command[0].length - offset, line.length),
      href: manualPage(command[1] ?? command[2]),
    }));
    offset += line.length + 1;
    return parts.filter(({ start, end }) => start < end);
  });
}
