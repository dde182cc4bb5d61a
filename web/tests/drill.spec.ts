// The drill page.

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Page } from "@playwright/test";
import type { FindingView } from "../src/generated";
import {
  choose,
  click,
  downloaded,
  drop,
  expect,
  inRepository,
  keepScreenshot,
  native,
  paused,
  replaceText,
  test,
} from "./support";

// biome-ignore lint/suspicious/noTemplateCurlyInString: Compose has the same syntax
const STACK = 'services:\n  web:\n    image: "nginx:${TAG:?}"\n    ports: ["8080:80"]\n';

async function paste(page: Page, text: string) {
  await replaceText(page.getByRole("textbox", { name: "Stack file" }), text);
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
}

test("a pasted stack gets the native findings, and a finding opens its run", async ({ page }, info) => {
  await page.goto("");
  await page.getByText("Test your stack file").click();
  await paste(page, STACK);
  await click(page, "Run the drill");
  await expect(page.getByRole("alert")).toContainText("TAG");
  await page.getByLabel("Environment variables").fill("TAG=1.27");
  await click(page, "Run the drill");

  const file = info.outputPath("stack.yml");
  writeFileSync(file, STACK.replace(/\$.*\}/, "1.27"));
  const essentials = (json: string) => {
    const { passed, runs, services, findings } = JSON.parse(json);
    return { passed, runs, services, findings: findings.map((it: object) => ({ ...it, file: "", command: "" })) };
  };
  const expected = essentials(native("drill", file, "--seeds", "1..1", "--jobs", "1", "--json", "-"));
  const report = await downloaded(page, () => click(page, "Download as JSON"));
  expect(essentials(readFileSync(report, "utf8"))).toEqual(expected);
  expect(expected.findings).not.toEqual([]);
  await expect(page.locator(".finding")).toHaveCount(expected.findings.length);
  await expect(page.locator(".drill-results td").last()).toHaveAttribute("data-tone", "bad");
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain("nginx");

  await page.getByRole("button", { name: "Watch it happen" }).first().click();
  await click(page, "Pause");
  await paused(page);
  await expect(page.locator(".stage")).toContainText("web");
  await page.getByRole("slider").press("End");
  const shown = expected.findings.filter((it: FindingView) => it.experiment).map((it: FindingView) => it.message);
  expect(shown.join().replaceAll("`", "")).toContain(await page.locator(".about-finding span").innerText());
  await page.goBack();
  await expect(page.locator("#verdict")).toBeVisible();
  await replaceText(page.getByRole("textbox", { name: "Stack file" }), `${STACK}    user: nobody\n`);
  await expect(page.getByText("The input has changed")).toBeVisible();
});

test("an error is shown on its line, and a drill can be cancelled", async ({ page }) => {
  await page.goto("#drill");
  await paste(page, "services:\n  web:\n    <b>: nginx\n");
  await click(page, "Run the drill");
  // Docker's message names the service.
  await expect(page.locator(".cm-error-line")).toHaveText("web:");
  await expect(page.locator(".cm-error-message")).toContainText("<b> is not allowed");

  await drop(page, inRepository("benches/cases/drill-10.yml"));
  await expect(page.locator("#drill-file")).toHaveText("drill-10.yml");
  await page.getByLabel("Seeds per experiment").selectOption("10");
  await click(page, "Run the drill");
  await expect(page.getByText(/\d+ of \d+ runs/)).toBeVisible();
  await click(page, "Cancel");
  await expect(page.getByRole("alert")).toContainText("cancelled");
  await expect(page.locator("#verdict")).toHaveCount(0);
});

test("the report names fields instead of flags, and its fixes can be applied", async ({ page }) => {
  await page.goto("#drill");
  await click(page, "Use an example");
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
  await click(page, "Run the drill");
  const report = page.getByRole("region", { name: "Report" });
  await expect(report).toContainText("managers and workers under Options");
  await expect(report).not.toContainText("--cluster");
  await keepScreenshot(page, "report");
  const before = await page.locator(".finding-group").count();
  await click(page, "Apply the fixes and run again");
  await expect(page.getByRole("textbox", { name: "Stack file" })).toContainText("deploy:");
  await expect(page.locator("#verdict")).toBeVisible();
  expect(await page.locator(".finding-group").count()).toBeLessThan(before);

  await page.getByLabel("Managers").fill("1");
  await page.getByLabel("Workers").fill("none");
  await click(page, "Run the drill");
  await expect(page.getByRole("alert")).toContainText("whole number");
  await page.getByLabel("Workers").fill("0");
  await click(page, "Run the drill");
  const json = await downloaded(page, () => click(page, "Download as JSON"));
  expect(JSON.parse(readFileSync(json, "utf8")).nodes).toHaveLength(1);

  await page.getByLabel("Stand-ins").fill("missing");
  await click(page, "Run the drill");
  await expect(page.getByRole("alert")).toContainText("Stand-ins: the stack has no service `missing`");
  await replaceText(page.getByRole("textbox", { name: "Stack file" }), "services:\n  web:\n    image: a: b\n");
  await click(page, "Run the drill");
  await expect(page.locator(".cm-error-line")).toHaveText("image: a: b");
});

const WEB = 'services:\n  web:\n    image: nginx:1.27\n    ports: ["8080:80"]\n';

function write(name: string, text: string): string {
  const path = test.info().outputPath(name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function openWithOneSeed(page: Page): Promise<void> {
  await page.goto("#drill");
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
}

test("a stack's text keeps its own name, in a report and after an undo", async ({ page }) => {
  await openWithOneSeed(page);
  const editor = page.getByRole("textbox", { name: "Stack file" });
  await choose(page, "stack.yml", WEB);
  await click(page, "Run the drill");
  await page.locator("#verdict").waitFor();
  await choose(page, "other.yml", WEB.replace("web:", "other:"));
  await expect(editor).toContainText("other:");
  await expect(page.locator(".drill-output .warning")).toContainText("stack.yml");
  await keepScreenshot(page, "outdated");
  const fixed = await downloaded(page, () => click(page, "Download the fixed file"));
  expect([basename(fixed), readFileSync(fixed, "utf8").includes("  web:")]).toEqual(["stack.yml", true]);
  await editor.press("Control+z");
  await expect(page.locator("#drill-file")).toHaveText("stack.yml");
  await editor.press("Control+y");
  await expect(page.locator("#drill-file")).toHaveText("other.yml");
});

for (const form of ["files", "a folder"]) {
  test(`env files that came as ${form} stay when the edited stack is dropped alone`, async ({ page }) => {
    await openWithOneSeed(page);
    const stack = `${WEB}    env_file: [web.env, config/more.env]\n`;
    const files = [
      write("shop/stack.yml", stack),
      write("shop/web.env", "A=1\n"),
      write("shop/config/more.env", "B=2\n"),
    ];
    await drop(page, ...(form === "files" ? files : [test.info().outputPath("shop")]));
    await expect(page.locator(".drill-options summary")).toContainText("web.env");
    await choose(page, "stack.yml", `${stack}# edited\n`);
    await expect(page.locator(".cm-content")).toContainText("# edited");
    await click(page, "Run the drill");
    await expect(page.locator("#verdict")).toBeVisible();
  });
}

for (const [form, mark] of [
  ["CRLF", ""],
  ["CRLF and a byte order mark", "\ufeff"],
]) {
  test(`the patch and the fixed file of a stack with ${form} match its bytes`, async ({ page }) => {
    await openWithOneSeed(page);
    const file = write("project/stack.yml", mark + WEB.replaceAll("\n", "\r\n"));
    await drop(page, file);
    await click(page, "Run the drill");
    const patch = await downloaded(page, () => click(page, "Download the fixes as a patch"));
    const fixed = readFileSync(await downloaded(page, () => click(page, "Download the fixed file")), "utf8");
    execFileSync("git", ["init", "--quiet"], { cwd: dirname(file) });
    execFileSync("git", ["apply", "--whitespace=nowarn", patch], { cwd: dirname(file) });
    expect(fixed).toBe(readFileSync(file, "utf8"));
    expect(fixed).not.toMatch(/[^\r]\n/);

    await replaceText(page.getByRole("textbox", { name: "Stack file" }), "# one\n# two\n");
    const edited = await downloaded(page, () => click(page, "Download this file"));
    expect(readFileSync(edited, "utf8")).toBe(`${mark}# one\r\n# two\r\n`);
  });
}
