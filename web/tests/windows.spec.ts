// The cluster and the evidence are in view in the windows of laptops and phones.
// A sample runs by default. With SWARMLAB_TEST_ALL=1, every lesson and presentation does.

import { readdirSync } from "node:fs";
import type { Page } from "@playwright/test";
import { PRESENTATIONS } from "../src/present/presentations";
import { press, study } from "./student";
import {
  click,
  drop,
  expect,
  inRepository,
  keepScreenshot,
  LAPTOP,
  nextStop,
  openSandbox,
  PHONE,
  paused,
  run,
  SMALL_LAPTOP,
  test,
} from "./support";

const IS_FULL = process.env.SWARMLAB_TEST_ALL === "1";
const LESSONS = readdirSync(inRepository("lessons")).flatMap((name) => name.match(/^\d+/)?.map(Number) ?? []);

/** The output that a step or a stop points at. */
const EVIDENCE = "[data-evidence], .slide-caption, .slide-terminal > *";

/** Runs in the page. Lists the elements whose box or text is clipped, or lies under another pane. */
function findCutOff(selector: string): string[] {
  return [...document.querySelectorAll(selector)].flatMap((element) => {
    const content = document.createRange();
    content.selectNodeContents(element);
    const box = element.getBoundingClientRect();
    // Spaces at the end of a wrapped line hang over the edge, so only words are measured.
    const boxes = [box];
    const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      for (const word of texts.currentNode.textContent?.matchAll(/\S+/g) ?? []) {
        content.setStart(texts.currentNode, word.index);
        content.setEnd(texts.currentNode, word.index + word[0].length);
        boxes.push(...content.getClientRects());
      }
    }
    const frames = [new DOMRect(0, 0, innerWidth, innerHeight)];
    for (let outer: Element | null = element; outer; outer = outer.parentElement) {
      if (getComputedStyle(outer).overflow !== "visible") frames.push(outer.getBoundingClientRect());
    }
    const isClipped = frames.some(({ left, top, right, bottom }) =>
      boxes.some((it) => it.left < left - 1 || it.top < top - 1 || it.right > right + 1 || it.bottom > bottom + 1),
    );
    const onTop = document.elementFromPoint(box.left + box.width / 2, box.top + box.height / 2);
    const isCovered = onTop?.closest("section") !== element.closest("section");
    const name = (element.closest(".host") ?? element).textContent.slice(0, 50);
    return isClipped || isCovered ? [`cut off: ${name}`] : [];
  });
}

/** Runs in the page. Lists the texts that are drawn smaller than 11 px, and the tasks and bars that have no text. */
function findUnreadable(): string[] {
  const found: string[] = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode.textContent?.trim();
    const element = texts.currentNode.parentElement;
    if (!text || !element?.getClientRects().length) continue;
    const scale = element instanceof SVGGraphicsElement ? (element.getScreenCTM()?.a ?? 1) : 1;
    const size = Number.parseFloat(getComputedStyle(element).fontSize) * scale;
    if (size < 10.99) found.push(`${size} px: ${text}`);
  }
  for (const shape of document.querySelectorAll(".task, .reserved")) {
    if (!shape.querySelector("text")) found.push(`no label: ${shape.textContent || "a bar"}`);
  }
  return found;
}

/** A new size reaches the simulator, the console and the diagram in turn. */
async function settle(page: Page) {
  for (let round = 0; round < 2; round++) {
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    await paused(page);
  }
}

async function checkWindow(page: Page, moment: string) {
  await settle(page);
  expect(await page.locator(".host-frame").count()).toBeGreaterThan(0);
  const cutOff = await page.evaluate(findCutOff, `.host-frame, .raft-logs, .overlays, ${EVIDENCE}`);
  const unreadable = await page.evaluate(findUnreadable);
  expect.soft([...cutOff, ...unreadable], `${moment} at width ${page.viewportSize()?.width}`).toEqual([]);
}

/** Leaves the window at the smaller size. */
async function checkLaptops(page: Page, moment: string) {
  for (const size of [LAPTOP, SMALL_LAPTOP]) {
    await page.setViewportSize(size);
    await checkWindow(page, moment);
  }
}

async function checkPhone(page: Page, moment: string, evidence = EVIDENCE) {
  await page.setViewportSize(PHONE);
  await settle(page);
  expect.soft(await page.evaluate(findCutOff, evidence), `${moment} on a phone`).toEqual([]);
}

/** Plays a lesson to its end, and calls `check` in each phase of each step. */
async function walk(page: Page, address: string, check: (moment: string, isDone: boolean) => Promise<void>) {
  let steps = 0;
  let evidence = 0;
  await page.goto(address);
  await study(page, {
    async onPhase(phase) {
      await check(`step ${steps + 1}, ${phase},`, phase === "done");
      if (phase !== "done") return;
      steps++;
      evidence += await page.locator("[data-evidence]").count();
    },
  });
  await expect(page.locator(".lesson progress")).toHaveAttribute("max", String(steps));
  expect(evidence).toBeGreaterThan(0);
}

test.use({ reducedMotion: "reduce" });

for (const [language, lessons] of Object.entries(IS_FULL ? { en: LESSONS, ru: [1, 9, 11, 12] } : { ru: [9] })) {
  for (const lesson of lessons) {
    test(`every step of lesson ${lesson} is in view, in ${language}`, async ({ page }) => {
      await walk(page, `#lesson=${lesson}&seed=1&lang=${language}`, async (moment, isDone) => {
        if (!isDone) return checkWindow(page, moment);
        await checkPhone(page, moment);
        await checkLaptops(page, moment);
      });
    });
  }
}

// Resizing alone would miss what depends on the width of the output, on touch, or on where the student has scrolled.
test.describe("on a phone", () => {
  test.use({ viewport: PHONE, hasTouch: true, isMobile: true });

  test("the task stays in view when the keyboard opens", async ({ page }) => {
    await page.goto("#lesson=1&seed=1");
    await press(page, page.locator(".lesson-actions .primary"));
    await page.locator(".timeline").scrollIntoViewIfNeeded();
    await page.locator("#prompt").tap();
    await page.setViewportSize({ ...PHONE, height: 360 });
    await expect(page.locator(".lesson-commands .next")).toBeInViewport({ ratio: 0.95 });
    await expect(page.locator("#prompt")).toBeInViewport({ ratio: 0.95 });
  });

  test("the evidence of lesson 6 is in view, with the text that points at it", async ({ page }) => {
    await walk(page, "#lesson=6&seed=1", async (moment, isDone) => {
      if (isDone) await checkPhone(page, moment, `${EVIDENCE}, .lesson-body > .success:first-child`);
    });
  });
});

const SHORT_WINDOWS = {
  "a laptop at 150 % zoom": { viewport: { width: 910, height: 430 } },
  "a phone with its keyboard open": { viewport: { width: 390, height: 360 }, hasTouch: true, isMobile: true },
};
const ANSWER = ".console-output > :last-child";

for (const [name, device] of Object.entries(SHORT_WINDOWS)) {
  test.describe(`on ${name}`, () => {
    test.use(device);

    async function expectInView(page: Page, selectors: string[], moment: string) {
      await settle(page);
      await keepScreenshot(page, moment);
      for (const selector of [...selectors, "#prompt"]) {
        await expect(page.locator(selector), `${selector}, ${moment}`).toBeInViewport({ ratio: 0.95 });
      }
    }

    test("the task, the answer and the prompt are in view together, above the diagram", async ({ page }) => {
      await page.goto("#lesson=1&seed=1");
      await press(page, page.locator(".lesson-actions .primary"));
      await page.locator("#prompt").focus();
      await page.locator(".timeline").scrollIntoViewIfNeeded();
      await page.keyboard.type(await page.locator(".lesson-commands .next").innerText());
      await expectInView(page, [".lesson-body > p", ".lesson-commands .next"], "typed");
      await run(page, "");
      await expectInView(page, [".lesson-body > .success", ".lesson-actions .primary", "[data-evidence]"], "answered");

      await page.locator(".diagram-canvas").scrollIntoViewIfNeeded();
      expect(await page.evaluate(findCutOff, ".host-frame")).toEqual([]);
    });

    test("a lesson can be finished", async ({ page }) => {
      await page.goto("#lesson=1&seed=1&lang=ru");
      await study(page, { onPhase: () => expect(page.locator(".lesson-body > :first-child")).toBeVisible() });
      await expect(page.locator(".lesson")).toHaveAttribute("data-phase", "over");
    });

    test("the suggested faults, the answer and the prompt are in view together", async ({ page }) => {
      await openSandbox(page, "#traffic");
      await page.locator("#prompt").focus();
      await run(page, "docker service ls");
      await expectInView(page, [".suggestion-fault >> nth=0", ANSWER], "traffic");
    });
  });
}

for (const language of IS_FULL ? ["en", "ru"] : ["ru"]) {
  for (const name of IS_FULL ? PRESENTATIONS : ["partition"]) {
    test(`every stop of the presentation ${name} is in view, in ${language}`, async ({ page }) => {
      // A window cannot be resized in full screen.
      await page.addInitScript(() => Reflect.deleteProperty(Element.prototype, "requestFullscreen"));
      await page.goto(`#scenario=demo-${name}&present&lang=${language}`);
      const total = Number((await page.locator(".slide nav").innerText()).split("/")[1]);
      expect(total).toBeGreaterThan(4);
      for (let stop = 1; stop <= total; stop++) {
        await nextStop(page, stop);
        await checkLaptops(page, `stop ${stop}`);
        await checkPhone(page, `stop ${stop}`);
        await page.setViewportSize(LAPTOP);
      }
    });
  }
}

const LABS = {
  "#sandbox": ["docker service create --name web --replicas 5 -p 8080:80 nginx", "docker service ps web"],
  "#machines": ["docker swarm init", "on h2; docker swarm init"],
  "#traffic": ["docker service update -d --image nginx:1.26 web; wait 10s", "partition m3 | m1 m2 w1 w2 w3; wait 20s"],
};

for (const [address, commands] of Object.entries(LABS)) {
  test(`the cluster of ${address} has most of the window's height`, async ({ page }) => {
    await openSandbox(page, address);
    for (const command of commands) {
      await run(page, command);
      await checkLaptops(page, command);
      expect((await page.locator(".diagram-canvas").boundingBox())?.height).toBeGreaterThan(SMALL_LAPTOP.height / 2);
      await checkPhone(page, command, ".console-output > :nth-last-child(1 of .console-command)");
    }
  });
}

test("both clusters of #policies are in view after a fault", async ({ page }) => {
  await openSandbox(page, "#policies");
  await checkLaptops(page, "the start");
  await press(page, page.locator(".suggestion-fault"));
  await run(page, "wait 40s");
  await expect(page.locator(".host-off")).toHaveCount(2);
  await checkLaptops(page, "after the fault");
});

test("the replay of a drill's finding shows its hosts and tasks", async ({ page }) => {
  await page.goto("#drill");
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
  await drop(page, inRepository("examples/library"));
  await click(page, "Run the drill");
  await page.getByRole("button", { name: "Watch it happen" }).first().click({ timeout: 200_000 });
  await click(page, "Pause");
  await checkLaptops(page, "the start");
  for (const seconds of [10, 20]) {
    await page.getByRole("slider").press("PageUp");
    await checkLaptops(page, `after ${seconds} s`);
    expect(await page.locator(".task").count()).toBeGreaterThan(3);
  }
});
