// axe-core's rules, forced colours, and the Content Security Policy.

import { AxeBuilder } from "@axe-core/playwright";
import type { Locator } from "@playwright/test";
import { press, study } from "./student";
import {
  click,
  expect,
  expectNoViolations,
  keepScreenshot,
  keys,
  openSandbox,
  PHONE,
  paused,
  run,
  test,
} from "./support";

const WCAG_AA = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"];
/** A shape must fill this much of its box, and a state must change this much of its control. */
const SHAPE_SHARE = 0.15;
const STATE_SHARE = 0.02;

/** Runs in the page. The share of pixels in which two PNG images differ clearly, and not only by antialiasing. */
async function changedShare(images: number[][]): Promise<number> {
  const pixels: Uint8ClampedArray[] = [];
  for (const bytes of images) {
    const image = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
    const canvas = new OffscreenCanvas(image.width, image.height).getContext("2d");
    canvas?.drawImage(image, 0, 0);
    if (canvas) pixels.push(canvas.getImageData(0, 0, image.width, image.height).data);
  }
  const [before = [], after = []] = pixels;
  const changed = new Set<number>();
  before.forEach((value, index) => {
    if (Math.abs(value - (after[index] ?? 0)) > 80) changed.add(Math.floor(index / 4));
  });
  return changed.size / (before.length / 4);
}

/** How much of the element's box looks different after `toggle`, which undoes itself when it is applied again. */
async function effectOf(element: Locator, toggle: (element: HTMLElement) => void): Promise<number> {
  const page = element.page();
  const clip = (await element.boundingBox()) ?? undefined;
  const before = await page.screenshot({ clip });
  await element.evaluate(toggle);
  const after = await page.screenshot({ clip });
  await element.evaluate(toggle);
  return page.evaluate(changedShare, [[...before], [...after]]);
}

function toggleVisibility(element: HTMLElement): void {
  element.style.visibility = element.style.visibility ? "" : "hidden";
}

function toggleState(element: HTMLElement): void {
  const name = element.hasAttribute("aria-checked") ? "aria-checked" : "aria-pressed";
  element.setAttribute(name, String(element.getAttribute(name) !== "true"));
}

function toggleProgress(element: HTMLElement): void {
  element.setAttribute("value", String(-Number(element.getAttribute("value"))));
}

for (const colorScheme of ["light", "dark"] as const) {
  test.describe(`in a ${colorScheme} contrast theme`, () => {
    test.beforeEach(({ page }) => page.emulateMedia({ forcedColors: "active", reducedMotion: "reduce", colorScheme }));

    test("an outage, an update, the cursor and a switch are drawn", async ({ page }) => {
      await openSandbox(page, "#traffic");
      await run(page, "kill w1; wait 30s; docker service update -d --image nginx:1.26 web; wait 10s");
      await keepScreenshot(page, "traffic");
      const failed = await page
        .locator(".span-requests")
        .evaluateAll((bars) => bars.map((bar) => Number(bar.style.getPropertyValue("--failed"))));
      const highestBar = `.span-requests >> nth=${failed.indexOf(Math.max(...failed))}`;
      for (const shape of [highestBar, ".span-update", ".timeline-cursor", ".swatch", ".rollout > i"]) {
        expect.soft(await effectOf(page.locator(shape), toggleVisibility), shape).toBeGreaterThan(SHAPE_SHARE);
      }
      for (const control of [page.getByRole("switch"), page.getByRole("button", { name: "Diagram", exact: true })]) {
        expect.soft(await effectOf(control, toggleState), String(control)).toBeGreaterThan(STATE_SHARE);
      }
    });

    test("a lesson's progress and the chosen answer are drawn", async ({ page }) => {
      await page.goto("#lesson=1&seed=1");
      await study(page, { steps: 2 });
      await press(page, page.locator(".lesson-actions .primary"));
      const answer = page.locator(".lesson-options button").first();
      await press(page, answer);
      await page.mouse.move(0, 0);
      await keepScreenshot(page, "lesson");
      expect.soft(await effectOf(answer, toggleState)).toBeGreaterThan(STATE_SHARE);
      expect.soft(await effectOf(page.locator(".lesson progress"), toggleProgress)).toBeGreaterThan(STATE_SHARE);
    });
  });

  test(`a page of the manual meets WCAG AA in the ${colorScheme} theme`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    for (const name of ["browser", "getting-started"]) {
      await page.goto(`manual/docs/${name}.html`);
      await keepScreenshot(page, name);
      const { violations } = await new AxeBuilder({ page }).withTags(WCAG_AA).analyze();
      expect
        .soft(violations.map(({ id, nodes }) => [id, nodes.length, nodes[0]?.html, nodes[0]?.failureSummary]))
        .toEqual([]);
    }
  });
}

test("axe-core finds nothing in either theme", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto("");
  await page.locator("#lessons").waitFor();
  await expectNoViolations(page);

  await page.goto("#lesson=9&seed=1");
  await click(page, "Start");
  await click(page, "Hint");
  await run(page, "docker node ls");
  await keys(page, "docker s\t");
  await page.getByRole("listbox").waitFor();
  await expectNoViolations(page);
  await page.keyboard.press("Control+c");
  await run(page, "nano stack.yml");
  await page.getByRole("textbox", { name: "stack.yml" }).fill("services: # none\n  web: 'x'\n");
  await page.locator(".cm-error-message").waitFor();
  await expectNoViolations(page);
  await click(page, "Save and close");
  await paused(page);
  await page.setViewportSize(PHONE);
  await click(page, "Menu");
  await expectNoViolations(page);

  await page.goto("#drill");
  await click(page, "Use an example");
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
  await click(page, "Run the drill");
  await page.getByText("Measurements").click();
  await expectNoViolations(page);
});

test("the page refuses to turn a string into markup or a script", async ({ browser, server }) => {
  // A page of its own, because the browser logs each refusal as an error.
  const page = await browser.newPage();
  await page.goto(server.url);
  await expect(page.evaluate(() => document.body.insertAdjacentHTML("beforeend", "<b></b>"))).rejects.toThrow(
    "Trusted",
  );
  await expect(page.addScriptTag({ content: "0" })).rejects.toThrow();
  await page.close();
});
