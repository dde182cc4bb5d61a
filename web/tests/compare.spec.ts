// Two policies side by side.

import type { Page } from "@playwright/test";
import { click, expect, expectNoViolations, keepScreenshot, openSandbox, paused, run, test } from "./support";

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

  await page.waitForFunction(() => history.state?.compared?.[0] === "policy spread");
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
