// Takes the manual's screenshots of the built site and of HTML reports. See docs/internals/testing.md.

import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium, type Page } from "@playwright/test";
import config from "../playwright.config.ts";
import { click, inRepository, native, openSandbox, paused, run } from "../tests/support.ts";
import { serve } from "./server.ts";

/** The command whose report each picture shows, unless the arguments give another. */
const REPORTS = {
  report: ["sweep", "stale-backends", "--seeds", "1..30"],
  compare: ["compare", "workload-packing", "--policy", "swarm", "--policy", "binpack"],
};

/** The summary and the first two charts of a comparison. The other charts look alike. */
const TOP_OF_COMPARISON = { x: 0, y: 0, width: 1000, height: 964 };

/** The first example of docs/browser.md. */
async function showLab(page: Page) {
  const server = await serve();
  try {
    await openSandbox(page, `${server.url}#traffic`);
    await click(page, "Break kill w1");
    await paused(page);
    await run(page, "wait 40s");
    await run(page, "docker service ls");
    await page.mouse.move(0, 0);
  } finally {
    server.stop();
  }
}

/** The report that the native program writes for `command`. */
async function showReport(page: Page, command: string[]) {
  const folder = mkdtempSync(join(tmpdir(), "swarmlab-"));
  try {
    const path = join(folder, "report.html");
    try {
      native(...command, "--report", path);
    } catch (error) {
      // A run with a failed check still has a report.
      if (!existsSync(path)) throw error;
    }
    await page.setViewportSize({ width: 1000, height: 400 });
    await page.setContent(readFileSync(path, "utf8"));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const [subject, ...command] = process.argv.slice(2);
if (subject !== "browser" && subject !== "report" && subject !== "compare") {
  console.error("usage: npm run picture -- browser | (report | compare) [SUBCOMMAND ARGUMENT...]");
  process.exit(2);
}
// Greyscale antialiasing has fewer colours, which makes the file smaller.
const browser = await chromium.launch({ ...config.use?.launchOptions, args: ["--disable-gpu", "--disable-lcd-text"] });
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, locale: "en-GB" });
  if (subject === "browser") await showLab(page);
  else await showReport(page, command.length ? command : REPORTS[subject]);
  // The binary embeds docs/, so pictures are kept outside it.
  const path = `images/${subject}.png`;
  const area = subject === "compare" ? { clip: TOP_OF_COMPARISON } : {};
  await page.screenshot({ path: inRepository(path), fullPage: true, animations: "disabled", ...area });
  console.log(`Wrote ${path}`);
} finally {
  await browser.close();
}
