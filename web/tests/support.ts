// Fixtures and helpers. Every test has its own server, and fails on console errors and requests outside the site.

import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { AxeBuilder } from "@axe-core/playwright";
import { test as base, expect, type Locator, type Page } from "@playwright/test";
import { serve } from "../scripts/server.ts";

export { expect };

export const test = base.extend<{ server: Awaited<ReturnType<typeof serve>> }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern
  server: async ({}, use) => {
    const server = await serve();
    await use(server);
    server.stop();
  },
  baseURL: ({ server }, use) => use(server.url),
  context: async ({ context, server }, use) => {
    const problems: string[] = [];
    context.on("console", (message) => message.type() === "error" && problems.push(message.text()));
    context.on("weberror", (error) => problems.push(String(error.error())));
    context.on("request", (request) => request.url().startsWith(server.url) || problems.push(request.url()));
    await use(context);
    expect(problems).toEqual([]);
  },
});

/** What browsers leave of a screen of 1366x768, 1280x720, 1920x1080 and 390x844 pixels. */
export const LAPTOP = { width: 1366, height: 650 };
export const SMALL_LAPTOP = { width: 1280, height: 600 };
export const DESKTOP = { width: 1920, height: 950 };
export const PHONE = { width: 390, height: 664 };

export const inRepository = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));

export const SCENARIOS = readdirSync(inRepository("scenarios")).flatMap((name) => name.match(/.*(?=\.toml$)/) ?? []);

export const PROGRAM = process.env.SWARMLAB ?? inRepository("target/release/swarmlab");

/** Runs the native program, which must succeed. */
export const native = (...args: string[]) => execFileSync(PROGRAM, args, { encoding: "utf8" });

/** A recording's row in the native program's grades. */
export function gradeOf(recording: string) {
  const graded = spawnSync(PROGRAM, ["grade", "--personal", "--timeout", "200", recording], { encoding: "utf8" });
  const [head, row] = graded.stdout.split("\n");
  const grade = Object.fromEntries(head?.split(",").map((name, column) => [name, row?.split(",")[column]]) ?? []);
  expect(graded.status, graded.stderr).toBe(grade.state === "passed" ? 0 : 1);
  return grade;
}

export const fixture = (name: string, release = "993ca13") =>
  readFileSync(inRepository(`tests/compat/${release}/web/${name}`), "utf8");

/** Opens the start page with the stored `localStorage`. */
export async function restoreStorage(page: Page, release?: string) {
  const stored: Record<string, string> = JSON.parse(fixture("storage.json", release)).localStorage;
  await page.goto("");
  await page.evaluate((entries) => {
    for (const [key, value] of entries) localStorage.setItem(key, value);
  }, Object.entries(stored));
  await page.reload();
}

/** The console's output, or the whole screen in terminal mode. */
export const screen = (page: Page) => page.locator(".console-output, .xterm-rows");
export const prompt = (page: Page) => page.locator("#prompt");
export const shows = (page: Page, text: string | RegExp) => expect(screen(page)).toContainText(text);
export const click = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();

/** Answers the question for the student's id. */
export async function continueAs(page: Page, student: string) {
  await expect(page.getByRole("textbox", { name: "Student id" })).toHaveValue("");
  await page.keyboard.insertText(student);
  await click(page, "Continue");
}

/** Types an id on a start page that has a student's saved work. */
export async function identify(page: Page, student: string) {
  await click(page, "Continue with your student id");
  await continueAs(page, student);
  await expect(page.getByRole("button", { name: "Continue with your student id" })).toHaveCount(0);
}

/** Clicks a button of the toolbar, which is in a menu on a narrow screen. */
export async function tool(page: Page, name: string) {
  if (await page.getByRole("button", { name: "Menu" }).isVisible()) await click(page, "Menu");
  await click(page, name);
}

/** Waits until all input is handled and time has stopped. */
export const paused = (page: Page) => page.waitForFunction(() => document.querySelector("#lab[data-state=paused]"));

export async function type(page: Page, line: string) {
  if (line) await page.keyboard.insertText(line);
  await page.keyboard.press("Enter");
}

/** Pastes text from the real clipboard. */
export async function paste(page: Page, text: string) {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.evaluate((text) => navigator.clipboard.writeText(text), text);
  await page.keyboard.press("ControlOrMeta+v");
}

/** Presses a key for each character. Unlike `keyboard.type`, it also does so for a tab. */
export async function keys(page: Page, text: string) {
  for (const part of text.split(/(\t)/)) await (part === "\t" ? page.keyboard.press("Tab") : page.keyboard.type(part));
}

/** Runs a line to its end. The lab must be paused. */
export async function run(page: Page, line: string) {
  await type(page, line);
  await paused(page);
}

export async function openSandbox(page: Page, address = "#sandbox") {
  await page.goto(address);
  await click(page, "Pause");
  await paused(page);
}

/** Skips to the next stop of a presentation. */
export async function nextStop(page: Page, stop: number) {
  await page.keyboard.press("PageDown");
  // A second key skips the animation. The page presses it between two ticks, because during a round trip
  // the lab could become busy again, or reach the stop, which the key would then pass.
  await page.locator("#lab").evaluate(async (lab) => {
    while (lab.getAttribute("data-state") === "busy") {
      await new Promise((changed) => new MutationObserver(changed).observe(lab, { attributeFilter: ["data-state"] }));
    }
    if (lab.getAttribute("data-state") === "running") dispatchEvent(new KeyboardEvent("keydown", { key: "PageDown" }));
  });
  await expect(page.locator(".slide")).toHaveAttribute("data-stop", String(stop));
  await paused(page);
}

/** axe-core finds nothing on the page, in either theme. */
export async function expectNoViolations(page: Page) {
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await expect(page.locator("html")).toHaveAttribute("data-theme", colorScheme);
    const rules = { "label-content-name-mismatch": { enabled: true } };
    const { violations } = await new AxeBuilder({ page }).options({ rules }).setLegacyMode().analyze();
    expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
  }
}

/** Keeps a screenshot among the test's results, for a person to look at. */
export const keepScreenshot = (page: Page, name: string) =>
  page.screenshot({ path: test.info().outputPath(`${name}.png`), animations: "disabled" });

export async function shareLink(page: Page, { isConfidential = false } = {}) {
  await click(page, "Share");
  if (isConfidential) await click(page, "Create the link anyway");
  return page.getByRole("textbox", { name: "Link" }).inputValue();
}

/** Returns the path of the file that `action` downloads. */
export async function downloaded(page: Page, action: () => Promise<void>) {
  const [download] = await Promise.all([page.waitForEvent("download"), action()]);
  const path = test.info().outputPath(download.suggestedFilename());
  await download.saveAs(path);
  return path;
}

/** Drops real files or folders on the page. */
export async function drop(page: Page, ...files: string[]) {
  const session = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"] as const) {
    await session.send("Input.dispatchDragEvent", {
      type,
      x: 300,
      y: 300,
      data: { items: [], files, dragOperationsMask: 1 },
    });
  }
}

export const choose = (page: Page, name: string, content: string | Buffer) =>
  page.locator("#files").setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(content) });

/** Returns a function that runs a built-in scenario in a worker of the site. */
export async function scenarioRunner(page: Page) {
  const assets = readdirSync(inRepository("web/dist")).find((name) => name.startsWith("assets"));
  // The site's own page may not start a worker from a string.
  const body = `<link rel="icon" href="${assets}/icon.svg">`;
  await page.route("**/blank", (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto("blank");
  const worker = await page.evaluateHandle((url) => new Worker(url), `${assets}/simulator.js`);
  return (name: string, seed?: string) =>
    worker.evaluate(
      async (worker, fingerprint) => {
        const start = performance.now();
        worker.postMessage({ fingerprint });
        const { data } = await new Promise<MessageEvent>((resolve) => {
          worker.onmessage = (event) => "downloaded" in event.data || resolve(event);
        });
        return { fingerprint: data.Ok ?? data.Err.detail, milliseconds: performance.now() - start };
      },
      { name, seed },
    );
}

/** Replaces an editor's text. `fill` selects through the DOM, which CodeMirror undoes if it redraws meanwhile. */
export async function replaceText(editor: Locator, text: string) {
  await editor.press("Control+a");
  await editor.page().keyboard.insertText(text);
}
