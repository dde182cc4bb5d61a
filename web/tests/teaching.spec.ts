// The picture shows the idea of a step: an entry of the Raft log, an overlay network, or the result of a vote.

import type { Page } from "@playwright/test";
import { panel, study } from "./student";
import { click, expect, expectNoViolations, keepScreenshot, nextStop, paused, SMALL_LAPTOP, test } from "./support";

test.use({ viewport: SMALL_LAPTOP, reducedMotion: "reduce" });

const WHOLE = { ratio: 0.99 };

for (const [name, content] of [
  ["partition", /web.*9/],
  ["quorum-loss", /^node w\d ready$/],
] as const) {
  test(`the uncommitted entry of demo-${name} is named by its content`, async ({ page }) => {
    await page.goto(`#scenario=demo-${name}&present`);
    await paused(page);
    for (const stop of [1, 2, 3]) await nextStop(page, stop);
    await keepScreenshot(page, "entry");
    await expect(page.locator(".log-note-uncommitted b")).toHaveText(content);
    await expect(page.locator(".raft-logs")).toBeInViewport(WHOLE);
    await expect(page.locator(".entry-uncommitted")).toHaveText(["2"]);
    await expect(page.locator(".entry-uncommitted")).toHaveCSS("border-style", "dashed");
    await expectNoViolations(page);
  });
}

/** Plays a lesson. After each step, the hosts and the networks are in view, and that step's check passes. */
async function walk(page: Page, lesson: number, checks: Record<number, () => Promise<void>>) {
  const overlays = page.locator(".overlays");
  let step = 0;
  await page.goto(`#lesson=${lesson}&seed=1`);
  await study(page, {
    async onPhase(phase) {
      if (phase === "question") await expect(overlays).not.toContainText("VIP");
      if (phase !== "done") return;
      step++;
      await keepScreenshot(page, String(step));
      for (const box of await page.locator(".host-frame, .overlays > *").all()) {
        await expect.soft(box, `step ${step}`).toBeInViewport(WHOLE);
      }
      await checks[step]?.();
    },
  });
  expect(step).toBeGreaterThanOrEqual(Math.max(...Object.keys(checks).map(Number)));
}

const stops = (page: Page) => page.locator(".request-path li b");
const output = (page: Page) => page.locator(".console-output");

test("lesson 12 draws the overlay, the VIP that DNS returns, and a lookup that fails", async ({ page }) => {
  await walk(page, 12, {
    1: () => expect(page.locator(".overlay-name b")).toHaveText(["app-net"]),
    async 3() {
      const [vip] = (await page.locator(".overlay .overlay-service").innerText()).match(/\d+(\.\d+){3}/) ?? [];
      await expect(output(page)).toContainText(`Address: ${vip}`);
      await expect(page.locator(".overlay-container b")).toHaveText(["web.1", "web.2", "web.3"]);
    },
    async 6() {
      const task = (await stops(page).last().textContent()) ?? "";
      await expect(page.locator(".on-path b")).toHaveText(["web", task]);
      await expectNoViolations(page);
    },
    async 7() {
      await expect(page.locator(".request-path-failed li b")).toHaveText(["shop.1", "web"]);
      await expect(page.locator(".overlay-detached b")).toHaveText(["shop"]);
      await expectNoViolations(page);
    },
    8: () => expect(page.locator(".request-path, .overlay-detached")).toHaveCount(0),
  });
});

test("lesson 13 draws the path through the routing mesh to the task that answered", async ({ page }) => {
  async function checkPath() {
    const answers = [...(await output(page).innerText()).matchAll(/\((web\.\d) on/g)];
    await expect(stops(page)).toHaveText([/client/, /:8010$/, "ingress", answers.at(-1)?.[1] ?? "no answer"]);
  }
  await walk(page, 13, { 2: checkPath, 4: checkPath, 8: checkPath });
});

/** Presses the presenter's key until a condition holds. */
async function advanceUntil(page: Page, isReached: () => Promise<boolean>) {
  for (let presses = 0; presses < 20; presses++) {
    await paused(page);
    if (await isReached()) return;
    await expect(page.locator(".poll-correct")).toHaveCount(0);
    await page.keyboard.press("PageDown");
  }
  throw new Error("the lesson does not get there");
}

for (const [height, letter, verdict] of [
  [600, "a", "wrong"],
  [720, "c", "right"],
] as const) {
  test(`a ${verdict} vote marks the correct option when the step is done, at 1280x${height}`, async ({ page }) => {
    await page.setViewportSize({ width: 1280, height });
    await page.goto("#lesson=9&seed=1&present");
    await advanceUntil(page, () => page.locator(".votes").isVisible());
    const texts = await page.locator(".vote > p").allInnerTexts();
    await page.getByRole("spinbutton", { name: `Votes for ${letter}` }).fill("7");
    await click(page, "Add a vote for b");
    await paused(page);
    await keepScreenshot(page, "votes");
    await click(page, "Answer with the most votes");
    await expect(page.locator(".poll-open.poll-option > p")).toHaveText(texts);
    await keepScreenshot(page, "closed");

    await advanceUntil(page, async () => (await panel(page).getAttribute("data-phase")) === "done");
    await keepScreenshot(page, "result");
    await expect(page.locator(`.poll-${verdict} .poll-correct > p`)).toHaveText(texts.slice(2));
    for (const bar of await page.locator(".poll > *").all()) await expect(bar).toBeInViewport(WHOLE);
    const colour = (selector: string) => page.locator(selector).evaluate((it) => getComputedStyle(it).color);
    const isGreen = (await colour(".lesson-body > :first-child h3")) === (await colour(".poll-correct .sign"));
    expect(isGreen).toBe(verdict === "right");
    await expectNoViolations(page);
  });
}

test("a presented lesson has room for both its hosts and its networks", async ({ page }) => {
  await page.goto("#lesson=13&seed=1&present");
  await advanceUntil(page, () => page.locator(".votes").isVisible());
  await click(page, "Add a vote for a");
  await click(page, "Answer with the most votes");
  await advanceUntil(page, () => page.locator(".request-path").isVisible());
  for (const box of await page.locator(".host-frame, .overlays > *").all()) await expect(box).toBeInViewport(WHOLE);
});
