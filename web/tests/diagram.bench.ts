// Prints the diagram's frame rate. Run it on an idle machine with `npm run bench`.

import { openBusyCluster, slider } from "./pictures";
import { click, expect, test } from "./support";

const SECONDS = 10;

test("frame rate with 20 nodes, 100 tasks and 200 requests a second", async ({ page }) => {
  await openBusyCluster(page);
  await expect(page.locator(".task-running")).toHaveCount(100);
  await click(page, "Play");
  // The browser optimises the code meanwhile.
  await page.waitForTimeout(3000);
  const start = Number(await slider(page).getAttribute("aria-valuenow"));
  const { gaps, particles } = await page.evaluate(async (seconds) => {
    const frame = () => new Promise<number>(requestAnimationFrame);
    const gaps: number[] = [];
    let particles = 0;
    const first = await frame();
    for (let last = first; last - first < seconds * 1000;) {
      const now = await frame();
      gaps.push(now - last);
      particles += document.querySelectorAll(".particle").length;
      last = now;
    }
    return { gaps, particles: particles / gaps.length };
  }, SECONDS);
  const simulated = Number(await slider(page).getAttribute("aria-valuenow")) - start;
  const slow = gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length * 0.99)];
  console.log(
    `${(gaps.length / SECONDS).toFixed(1)} frames a second, 99% within ${slow?.toFixed(0)} ms; ` +
      `${particles.toFixed(0)} moving dots, ${simulated} s simulated in ${SECONDS} s`,
  );
});
