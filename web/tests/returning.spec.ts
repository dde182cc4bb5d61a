// Work survives a reload, a restarted step, an edited lesson and a republished site.

import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { panel } from "./student";
import {
  click,
  downloaded,
  drop,
  expect,
  inRepository,
  keepScreenshot,
  openSandbox,
  PROGRAM,
  paused,
  prompt,
  replaceText,
  run,
  shows,
  test,
} from "./support";

const read = (path: string): string => readFileSync(path, "utf8");
const replaceIn = (path: string, old: string, text: string): void =>
  writeFileSync(path, read(path).replaceAll(old, text));
const course = (): string => test.info().outputPath("lessons");

/** Pipes `input` to the native program, in the test's own folder. Returns the path of the recording. */
function record(command: string, input: string): string {
  const path = test.info().outputPath("work.rec");
  const cwd = test.info().outputDir;
  execFileSync(PROGRAM, [...command.split(" "), "--record", path], { input, cwd, env: { HOME: cwd } });
  return path;
}

/** Passes the only lesson of a small course. */
function recordPass(): string {
  cpSync(inRepository("tests/compat/d94f01a/custom/lessons"), course(), { recursive: true });
  return record("learn own-scale --student s1", "\na\n2\ndocker service scale web=3\n\n");
}

async function openWithCourse(page: Page, recording: string): Promise<void> {
  await page.goto("");
  await drop(page, course());
  await expect(page.getByRole("button", { name: "Use the built-in course" })).toBeVisible();
  await drop(page, recording);
  await paused(page);
}

test("the prompt continues after `exit` and after a reload", async ({ page }) => {
  await page.goto("");
  await drop(page, record("shell", "on w1; cd /etc; export TAG=1.26\nexit\n"));
  for (const day of ["second", "third"]) {
    await click(page, "Pause");
    await run(page, `echo ${day} $(hostname) $PWD $TAG`);
    await shows(page, `${day} w1 /etc 1.26`);
    await page.reload();
  }
});

test("Restart step loses neither unsaved nor saved text", async ({ page }) => {
  await page.goto("");
  await drop(page, record("learn 21 --student s1", "\n"));
  await paused(page);
  await run(page, "nano shop.yml");
  const text = page.getByRole("textbox", { name: "shop.yml" });
  await replaceText(text, "my work");
  await click(page, "Restart step");
  await paused(page);
  await expect(text).toHaveText("my work");
  await keepScreenshot(page, "editor-stays");
  expect(read(await downloaded(page, () => click(page, "Download this file")))).toBe("my work");
  await click(page, "Save and close");
  await expect(prompt(page)).toBeFocused();

  await click(page, "Restart step");
  await expect(panel(page).locator(".callout")).toContainText("shop.yml");
  await keepScreenshot(page, "reverted");
  await click(page, "Recover files");
  await paused(page);
  await prompt(page).focus();
  expect(read(await downloaded(page, () => run(page, "save shop.yml as mine.yml"))).trim()).toBe("my work");
});

test("the download is the primary button of a graded lesson", async ({ page }) => {
  await openWithCourse(page, recordPass());
  await expect(page.locator(".lesson-actions .primary")).toHaveText([/Download/]);
});

test("after a lesson is edited, Download gives the whole attempt", async ({ page }) => {
  const original = recordPass();
  const lesson = readdirSync(course()).find((name) => name.endsWith("own-scale"));
  replaceIn(`${course()}/${lesson}/lesson.toml`, "--replicas 2", "--replicas 4");
  await openWithCourse(page, original);
  await run(page, "docker service ls");
  await page.reload();
  await paused(page);
  expect(read(await downloaded(page, () => click(page, "Download")))).toBe(read(original));
});

test("a returning student gets the republished site, which then works offline", async ({ page, context, server }) => {
  await page.goto("");
  await expect(page.getByText("Available offline")).toBeVisible();
  const takeover = await page.evaluateHandle(async () => {
    const { serviceWorker } = navigator;
    const change = () =>
      new Promise<void>((resolve) => serviceWorker.addEventListener("controllerchange", () => resolve()));
    if (!serviceWorker.controller) await change();
    return { done: change() };
  });
  const site = test.info().outputPath("site");
  cpSync(inRepository("web/dist"), site, { recursive: true });
  const assets = readdirSync(site).find((name) => name.startsWith("assets-")) ?? "";
  renameSync(`${site}/${assets}`, `${site}/assets-new`);
  for (const name of ["index.html", "offline.js"]) replaceIn(`${site}/${name}`, assets, "assets-new");
  server.publish(site);

  const returning = await context.newPage();
  await returning.goto("");
  await expect(returning.locator("script[src^=assets-new]")).toHaveCount(1);
  await takeover.evaluate(({ done }) => done);
  server.stop();
  const offline = await context.newPage();
  await openSandbox(offline);
  await expect(offline.locator("script[src^=assets-new]")).toHaveCount(1);

  // The old tab loads its editor only now.
  await openSandbox(page);
  await run(page, "nano a.yml");
  await expect(page.getByRole("textbox", { name: "a.yml" })).toBeFocused();
});
