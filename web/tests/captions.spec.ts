// The captions of the lab that opens under traffic.

import {
  click,
  expect,
  expectNoViolations,
  keepScreenshot,
  openSandbox,
  paused,
  prompt,
  run,
  shows,
  test,
} from "./support";

/** For each button in turn: what its caption says at first, the wait, and what it says then. */
const STEPS: [string, string, string][] = [
  ["Watch the managers", "wait 30s", "replaced its replicas on other nodes: 6 of 6"],
  ["w1", "wait 5s", '"exit 255" tasks are the old replicas'],
  ['"docker service ls" failed', "wait 1s", "requests still succeed"],
  ["Watch", "wait 90s", "the swarm accepts changes"],
  ["wrong image", "wait 40s", "All requests are failing"],
  ["rolling web back", "wait 40s", "6 of 6 replicas of web run nginx:1.25"],
];

test("each Break and Repair is captioned, and no caption moves what is below it", async ({ page }) => {
  await openSandbox(page, "#traffic");
  await expect(page.locator(".timeline-speed")).toHaveText("2×");
  const caption = page.locator(".story-caption");
  await expect(caption).toContainText("Break something");
  // The console itself does move, when the timeline gains its chart of latency.
  const height = () => page.locator(".suggestions").evaluate((section) => section.clientHeight);
  const firstHeight = await height();
  for (const [index, [before, wait, after]] of STEPS.entries()) {
    await page.locator(".suggestion").nth(index).click();
    await paused(page);
    await expect(caption).toContainText(before);
    await prompt(page).focus();
    await run(page, wait);
    await expect(caption).toContainText(after);
    await expect(caption).toBeInViewport({ ratio: 1 });
    await expect(prompt(page)).toBeInViewport();
    expect(await height()).toBe(firstHeight);
    await keepScreenshot(page, `caption-${index}`);
  }
  await shows(page, "The swarm does not have a leader");
  await expectNoViolations(page);

  await page.reload();
  await click(page, "Pause");
  await expect(caption).toContainText("The rollback has restored the previous version");
});
