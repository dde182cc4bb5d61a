// Two policies side by side.

import type { Page } from "@playwright/test";
import {
  click,
  downloaded,
  expect,
  expectNoViolations,
  keepScreenshot,
  LAPTOP,
  native,
  openSandbox,
  paused,
  run,
  test,
} from "./support";

const side = (page: Page, name: string) => page.getByRole("region", { name: new RegExp(`^${name}: `) });

async function pick(page: Page, name: string, line: string) {
  await page.getByLabel(`Policy of ${name}`, { exact: true }).selectOption(line);
  await paused(page);
}

test("spread and binpack lose different numbers of tasks to the same fault", async ({ page }) => {
  await openSandbox(page, "#policies");
  await pick(page, "A", "policy spread");
  await pick(page, "B", "policy binpack");
  await expect(page.locator(".comparison h2")).toHaveText([/^A: spread/, /^B: binpack/]);
  await keepScreenshot(page, "before");

  // The node that binpack has filled most.
  const labels = await side(page, "B")
    .getByRole("button", { name: /, reserved: / })
    .evaluateAll((hosts) => hosts.map((host) => host.querySelector("title")?.textContent ?? ""));
  const tasks = (label: string) => Number(/(\d+) tasks?$/.exec(label)?.[1]);
  const [node] = labels.sort((a, b) => tasks(b) - tasks(a))[0]?.split(",") ?? [];
  const host = (name: string) => side(page, name).getByRole("button", { name: new RegExp(`^${node},`) });
  const reserved = (name: string) =>
    host(name).locator(".reserved-cpu .meter-value").getAttribute("width").then(Number);
  expect(await reserved("B")).toBeGreaterThan(await reserved("A"));
  await host("B").click({ position: { x: 10, y: 10 } });
  // `why` would explain the lab as it was typed, which neither side shows.
  await expect(page.locator(".menu-explain")).toHaveCount(0);
  await page.locator(`button[value="kill ${node}"]`).click();
  for (const name of ["A", "B"]) await expect(host(name)).toHaveAccessibleName(/Powered off/);
  await keepScreenshot(page, "killed");

  await paused(page);
  await run(page, "wait 1m");
  const lost = page.getByRole("row", { name: /^Max tasks lost per node/ });
  await expect(lost).toBeInViewport({ ratio: 1 });
  const [spread = 0, binpack = 0] = (await lost.getByRole("cell").allInnerTexts()).map(Number);
  expect(spread).toBeGreaterThan(0);
  expect(binpack).toBeGreaterThan(spread);
  await keepScreenshot(page, "recovered");
  await expectNoViolations(page);

  await paused(page);
  await page.reload();
  await expect(page.locator(".comparison h2")).toHaveText([/^A: spread/, /^B: binpack/]);
});

test("a score can be edited, an invalid one changes nothing, and Compare closes the comparison", async ({ page }) => {
  await openSandbox(page);
  await click(page, "Compare");
  await pick(page, "B", "policy roomy = node.cpu - node.cpu_reserved");
  const line = page.getByRole("textbox", { name: "Policy of B, as a command" });
  await line.fill("policy mine = node.nothing");
  await line.press("Enter");
  await expect(page.getByRole("alert")).toContainText("nothing");
  await expect(side(page, "B")).toHaveAccessibleName(/roomy/);
  await line.fill("policy mine = node.cpu_reserved");
  await click(page, "Rerun");
  await expect(side(page, "B")).toHaveAccessibleName(/mine/);
  await click(page, "Compare");
  await expect(page.locator(".comparison, .metrics")).toHaveCount(0);
});

const rowsOf = (text: string) => (text.match(/.*→.*/g) ?? []).map((row) => row.trim().split(/ {2,}/));

/** Runs the seeds, and compares their summary with that of the command that the dialog shows. */
async function expectNativeSummary(page: Page, file?: () => Promise<string>) {
  await click(page, "Run 30 seeds");
  const summary = await page.locator(".seeds-summary").innerText({ timeout: 120_000 });
  const words = (await page.locator(".seeds-command").innerText()).match(/'[^']*'|\S+/g) ?? [];
  const [, , scenario = "", ...flags] = words.map((word) => word.replaceAll("'", ""));
  const report = native("compare", (await file?.()) ?? scenario, ...flags);
  expect(rowsOf(summary).length).toBeGreaterThan(0);
  // The report's second column names the policy.
  expect(rowsOf(summary)).toEqual(rowsOf(report).map((cells) => cells.toSpliced(1, 1)));
}

test("a question stays in the diagram, with the memory in use and the result of 30 seeds", async ({ page }) => {
  await page.setViewportSize(LAPTOP);
  await openSandbox(page, "#policies");
  for (const name of await page.locator(".questions a").allInnerTexts()) {
    await page.getByRole("link", { name }).click();
    await expect(page.locator(".about b")).toContainText("?");
    await expect(page.locator(".comparison h2")).toHaveCount(2);
  }
  await page.goto("#scenario=unequal-hosts&at=22s");
  await paused(page);
  await expect(page.locator(".comparison h2")).toHaveText(["A: swarm", "B: most-free (not Swarm)"]);
  const small = side(page, "A").getByRole("button", { name: /^small,/ });
  await expect(small).toHaveAccessibleName(/memory 0%, memory in use: 58%/);
  await expect(small.locator(".reserved-used")).toContainText("58%");
  await keepScreenshot(page, "question");
  await expectNativeSummary(page);
  await keepScreenshot(page, "seeds");
  await expectNoViolations(page);
  await click(page, "Close");
  await page.reload();
  await expect(page.locator(".about b")).toContainText("?");
});

test("a typed lab runs with 30 seeds, which can be cancelled", async ({ page }) => {
  await openSandbox(page, "#policies");
  await click(page, "Run 30 seeds");
  await expect(page.getByRole("dialog")).toBeVisible();
  await page.keyboard.press("Escape");
  await paused(page);
  await expectNativeSummary(page, () => downloaded(page, () => page.getByRole("button", { name: /\.rec$/ }).click()));
});

test("the file of 30 seeds is named as confidential if it has a password", async ({ page }) => {
  await openSandbox(page, "#policies");
  await run(page, "docker login -u ci -p DUMMY_typed");
  await click(page, "Run 30 seeds");
  await page.locator(".seeds-summary").waitFor({ timeout: 120_000 });
  await downloaded(page, () => page.getByRole("button", { name: /\.rec$/ }).click());
  await expect(page.locator(".notice", { hasText: "downloaded recording" })).toContainText("docker login");
  await keepScreenshot(page, "confidential");
});
