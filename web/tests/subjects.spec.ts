// The page shows what a step is about.

import { expect, expectNoViolations, keepScreenshot, paused, test } from "./support";

test.use({ viewport: { width: 390, height: 844 } });

test("a slide is a transcript, and shows the uncommitted entry of a partitioned leader", async ({ page }) => {
  await page.goto("");
  await page.locator('#presentations a[href*="partition"]').click();
  await paused(page);
  await expect(page.locator(".slide-caption")).toBeVisible();
  await keepScreenshot(page, "0");
  for (const [index, uncommitted] of [0, 0, 1, 1, 0, 0].entries()) {
    await page.keyboard.press("PageDown");
    const state = await page.locator("#lab:not([data-state=busy])").getAttribute("data-state");
    if (state === "running") await page.keyboard.press("PageDown");
    await expect(page.locator(".slide")).toHaveAttribute("data-stop", String(index + 1));
    await paused(page);
    await expect(page.locator(".entry-uncommitted")).toHaveCount(uncommitted);
    await keepScreenshot(page, String(index + 1));
  }
  await expect(page.locator(".slide-terminal")).toContainText(/\$ docker service ls.*6\/6.*\$ load/);
  await expect(page.locator(".raft-logs tbody tr")).toHaveCount(3);
  await expectNoViolations(page);
});

test("a lesson on scheduling draws the reservations", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.goto("#lesson=19&seed=1");
  await page.locator(".lesson-actions .primary").click();
  await expect(page.locator(".reserved-cpu")).toHaveCount(5);
  await keepScreenshot(page, "reservations");
});

test("a phone shows what to break on its first screen", async ({ page }) => {
  await page.goto("#traffic");
  await expect(page.locator(".suggestion-fault").last()).toBeInViewport();
  await expect(page.locator(".host-name").last()).toBeInViewport();
  await keepScreenshot(page, "traffic");
});
