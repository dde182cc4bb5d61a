// Builds dist/manual with mdBook. Its pages keep their paths in the repository, so their links need no change.

import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, extname, join, relative, resolve } from "node:path";
import { buildSync } from "esbuild";

const CONTENTS = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "docs", "images"];
const LINK = /\[([^\]]+)\]\(([^):# ]+)(#[^) ]+)?\)/g;
/** A browser would download this file, so it gets a page. */
const SCENARIO_KEYS = "docs/reference/scenario.toml";
const SCENARIO_PAGE = "docs/reference/scenario.md";
/** Readers of the site have no source tree, so they get this folder as an archive. */
const EXAMPLE = "examples/library";

const read = (path: string): string => readFileSync(path, "utf8");

/** The Markdown files in a folder of `root` and below. */
function pagesIn(root: string, folder: string): string[] {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: "utf8" });
  return names
    .filter((name) => name.endsWith(".md"))
    .map((name) => join(folder, name))
    .sort();
}

/** A link to the source code becomes its path, because the site does not have the code. */
function withSiteLinks(root: string, page: string): string {
  return read(join(root, page)).replace(LINK, (link: string, label: string, target: string) => {
    const path = join(dirname(page), target);
    if (path === SCENARIO_KEYS) return link.replace(".toml)", ".md)");
    if (path === EXAMPLE) return link.replace(`${target})`, `${target}.tar.gz)`);
    if (path === "README.md") return link.replace(target, target.replace("README", "index"));
    if (existsSync(join(root, path))) return extname(path) ? link : label;
    // Code can look like a link.
    if (!existsSync(join("..", path))) return link;
    return label.includes(basename(path)) ? label : `${label} (\`${path}\`)`;
  });
}

/** These guides begin with a command of the binary, so the site first offers its own way to start. */
const STARTS: Record<string, [label: string, address: string]> = {
  "docs/getting-started.md": ["Open the sandbox", "#sandbox"],
  "docs/course.md": ["Open lesson 1", "#lesson=1"],
};

function withStart(page: string, text: string): string {
  const [label, address] = STARTS[page] ?? [];
  if (!label) return text;
  return text.replace("\n\n", `\n\n> [${label}](../../index.html${address}) to follow this page in your browser.\n\n`);
}

/** Leads from a page to the site's start page. */
function footer(page: string): string {
  return `\n\n---\n\n[Open the lab](${relative(join("manual", dirname(page)), "index.html")})\n`;
}

function packExample(root: string): void {
  mkdirSync(join(root, dirname(EXAMPLE)));
  execFileSync("tar", ["-czf", join(root, `${EXAMPLE}.tar.gz`), "-C", join("..", dirname(EXAMPLE)), basename(EXAMPLE)]);
}

function entry(root: string, page: string): string {
  const [, title] = read(join(root, page)).match(/^# (.+)/m) ?? [];
  return `- [${title ?? page}](${page})`;
}

/** The guides come in the groups of the README's last table, which a test keeps equal to those of `swarmlab docs`. */
function tableOfContents(root: string): string {
  const lines = ["# Summary", "[Overview](README.md)"];
  for (const [row, group] of read(join(root, "README.md")).matchAll(
    /^\| ([\w ]+) \| \[[^\]]+\]\(docs\/[\w-]+\.md\).*/gm,
  )) {
    lines.push(`# ${group}`, ...[...row.matchAll(LINK)].map(([link]) => `- ${link}`));
  }
  lines.push("- [Formats and details]()");
  lines.push(...pagesIn(root, "docs/reference").map((page) => `  ${entry(root, page)}`));
  lines.push("# Development", entry(root, "CHANGELOG.md"), entry(root, "CONTRIBUTING.md"));
  lines.push(...pagesIn(root, "docs/internals").map((page) => `  ${entry(root, page)}`));
  return lines.join("\n");
}

/** The names that `swarmlab docs` has for each page, with its path in the site. Of equal names, the last counts. */
function pageNames(root: string): [name: string, path: string][] {
  const deepestFirst = pagesIn(root, "docs").sort((a, b) => b.split("/").length - a.split("/").length);
  return deepestFirst.flatMap((page): [string, string][] => {
    const name = page.slice("docs/".length, -".md".length);
    const path = `manual/docs/${name}.html`;
    return [
      [name, path],
      [basename(name), path],
    ];
  });
}

/** Returns the names of the pages, with their paths in the site. */
export function buildManual(): [name: string, path: string][] {
  const book = mkdtempSync(join(tmpdir(), "swarmlab-manual-"));
  const root = join(book, "src");
  try {
    cpSync("book.toml", join(book, "book.toml"));
    cpSync("src/manual.css", join(book, "manual.css"));
    buildSync({ entryPoints: ["src/copyCommands.ts"], outfile: join(book, "copy-commands.js"), bundle: true });
    buildSync({ entryPoints: ["src/searchWhy.ts"], outfile: join(book, "search-why.js"), bundle: true });
    buildSync({ entryPoints: ["src/manualKeyboard.ts"], outfile: join(book, "keyboard.js"), bundle: true });
    for (const name of CONTENTS) cpSync(join("..", name), join(root, name), { recursive: true });
    writeFileSync(join(root, SCENARIO_PAGE), `# Scenario keys\n\n~~~toml\n${read(join(root, SCENARIO_KEYS))}~~~\n`);
    for (const page of pagesIn(root, ""))
      writeFileSync(join(root, page), withStart(page, withSiteLinks(root, page)) + footer(page));
    packExample(root);
    writeFileSync(join(root, "SUMMARY.md"), tableOfContents(root));
    execFileSync("mdbook", ["build", book, "--dest-dir", resolve("dist/manual")], { stdio: "inherit" });
    return pageNames(root);
  } finally {
    rmSync(book, { recursive: true });
  }
}
