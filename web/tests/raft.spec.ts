// Stepping through Raft, in the lecture and in a sandbox.

import { click, expect, keepScreenshot, LAPTOP, nextStop, openSandbox, paused, run, test } from "./support";

test.use({ viewport: LAPTOP });

test("the lecture steps by key, and a question keeps the logs", async ({ page }) => {
  await page.goto("#scenario=demo-raft&present");
  await paused(page);
  await nextStop(page, 1);
  await nextStop(page, 2);
  const sentence = page.locator(".raft-steps p");
  await expect(sentence).toContainText("starts an election for term 3");
  await page.keyboard.press(".");
  await expect(sentence).toContainText("votes for m3");
  await expect(sentence).toBeInViewport();
  await keepScreenshot(page, "raft-step");
  await page.keyboard.press(",");
  await expect(sentence).toContainText("starts an election for term 3");
  await click(page, "Console");
  await run(page, "kill m2");
  await expect(page.locator(".raft-logs")).toBeVisible();
});

test("a sandbox shows the logs on request, and steps to the next candidate", async ({ page }) => {
  await openSandbox(page);
  await click(page, "Raft log");
  await run(page, "kill m1");
  await click(page, "Next step of Raft (.)");
  await expect(page.locator(".raft-steps p")).toContainText("starts an election");
  await keepScreenshot(page, "raft-sandbox");
  await click(page, "Raft log");
  await expect(page.locator(".raft-logs")).toHaveCount(0);
});
