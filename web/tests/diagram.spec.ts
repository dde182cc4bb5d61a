// The diagram, its menus and the timeline.

import type { Page } from "@playwright/test";
import { create, openBusyCluster, openCluster, part, SCENES, slider } from "./pictures";
import {
  click,
  DESKTOP,
  downloaded,
  expect,
  expectNoViolations,
  LAPTOP,
  native,
  openSandbox,
  PHONE,
  paused,
  run,
  shows,
  test,
} from "./support";

const menu = (page: Page) => page.getByRole("dialog");

async function chooseEntry(page: Page, subject: RegExp, command: string) {
  await part(page, subject).click({ position: { x: 10, y: 10 } });
  await menu(page).locator(`button[value="${command}"]`).click();
  await shows(page, command);
  await paused(page);
}

async function openService(page: Page) {
  await openSandbox(page);
  await run(page, `${create("web", 6, "-p 80:80")}; wait 15s`);
}

/** Fails if a host or task is outside the drawing, if two of them overlap, or if the page scrolls sideways. */
async function expectTidy(page: Page) {
  const problems = await page.evaluate(() => {
    const canvas = document.querySelector(".diagram-canvas > svg")?.getBoundingClientRect() ?? new DOMRect();
    const found = document.documentElement.scrollWidth > innerWidth ? ["the page scrolls sideways"] : [];
    for (const selector of [".host-frame", ".task > rect"]) {
      const boxes = [...document.querySelectorAll(selector)].map((shape) => shape.getBoundingClientRect());
      boxes.forEach((a, index) => {
        const overlaps = (b: DOMRect) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
        const isInside =
          a.left >= canvas.left && a.right <= canvas.right && a.top >= canvas.top && a.bottom <= canvas.bottom;
        if (!isInside || boxes.slice(index + 1).some(overlaps)) found.push(`${selector} ${index}`);
      });
    }
    return found;
  });
  expect(problems).toEqual([]);
}

test("a fault from a menu is an ordinary command, and shows reported and actual state", async ({ page }) => {
  await openService(page);
  await chooseEntry(page, /^w1,/, "kill w1");
  await expect(page.locator("#prompt")).toBeFocused();
  await expect(part(page, /^w1, Powered off, Reported Ready/)).toBeVisible();
  await expect(part(page, /on w1, Reported running, but stopped/)).toBeVisible();
  await chooseEntry(page, /^w1,/, "why w1");
  await chooseEntry(page, /^w1,/, "boot w1");
  await run(page, "wait 30s");
  await expect(part(page, /^w1, Worker/)).toBeVisible();
  await chooseEntry(page, /^web\.1 on/, "crash web.1 exit 1");
  const recording = await downloaded(page, () => click(page, "Download"));
  expect(native("shot", recording)).toContain("crash web.1");
});

test("the keyboard reaches every part of the diagram, and cuts a link", async ({ page }) => {
  await openService(page);
  await page.locator(".diagram-canvas").focus();
  const visited = new Set<string | null>();
  const count = await page.locator(".diagram-canvas [role=button]").count();
  for (let step = 0; step < count; step++) {
    await page.keyboard.press("PageDown");
    visited.add(await page.locator(":focus").getAttribute("data-subject"));
  }
  expect(visited.size).toBe(count);

  await part(page, /^m1,/).focus();
  for (const [key, name] of Object.entries({ ArrowRight: /^m2,/, ArrowDown: /^web\.\d on m2/ })) {
    await page.keyboard.press(key);
    await expect(part(page, name)).toBeFocused();
  }
  await part(page, /m1 to m2: heartbeat/).focus();
  await page.keyboard.press("Enter");
  await expect(menu(page)).toContainText("m1 and m2");
  await page.keyboard.press("Escape");
  await expect(menu(page)).toHaveCount(0);
  await expect(part(page, /m1 to m2/)).toBeFocused();
  await page.keyboard.press(" ");
  await expect(menu(page)).toBeVisible();
  for (const key of ["ArrowDown", "ArrowDown", "Enter"]) await page.keyboard.press(key);
  await shows(page, "link m1 m2 down");
  await expect(part(page, /m1 to m2: messages are lost/)).toBeVisible();
});

test("the timeline scrubs by mouse and keyboard, and returns to the present", async ({ page }) => {
  await openService(page);
  await run(page, "kill m1; wait 40s");
  const [before, after] = [part(page, /^m1, Leader/), part(page, /^m1, Powered off/)];
  const box = await slider(page).boundingBox();
  if (!box) throw new Error("the timeline is hidden");
  await page.mouse.move(box.x + box.width * 0.7, box.y + box.height - 5);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width * 0.1, box.y - 60, { steps: 8 });
  await page.mouse.up();
  await expect(before).toBeVisible();
  await expect(page.locator("#prompt")).toBeFocused();

  await page.locator(".marker-fault").click();
  await expect(after).toBeVisible();
  await slider(page).press("ArrowLeft");
  await expect(before).toBeVisible();
  await click(page, "Next event");
  await paused(page);
  await click(page, "Return to the present");
  await expect(after).toBeVisible();
  await expect(page.locator(".timeline-return")).toHaveCount(0);
  await expect(page.locator(".span-leader")).toHaveText(["m1", /m[23]/]);
});

const EVIDENCE = {
  "quorum loss": [/^Control plane: no quorum/, /^m2, Powered off/, /^web\.\d on w1, Running/],
  partition: [/^m1, Leader/, /m1 to m2: messages are lost/, /^Requests fail here/],
  "rolling update": [/Running, new version 1\.26/, /Running, old version 1\.25/, /Updating to 1\.26/],
};

for (const name of Object.keys(SCENES) as (keyof typeof SCENES)[]) {
  test(`${name} is visible and accessible at every size, in both themes`, async ({ page }) => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    await SCENES[name](page);
    for (const size of [PHONE, { width: LAPTOP.width / 2, height: LAPTOP.height / 2 }, DESKTOP, LAPTOP]) {
      await page.setViewportSize(size);
      await expect(() => expectTidy(page)).toPass();
      for (const text of EVIDENCE[name]) await expect(part(page, text).first()).toBeVisible();
    }
    await part(page, /^w1,/).click({ position: { x: 10, y: 10 } });
    await expect(menu(page)).toBeVisible();
    await expectNoViolations(page);
    await page.keyboard.press("Escape");
    await expectNoViolations(page);
  });
}

test("requests and heartbeats move, unless the user prefers reduced motion", async ({ page }) => {
  await openBusyCluster(page);
  await expect(page.locator(".task")).toHaveCount(100);
  await expectTidy(page);
  await page.emulateMedia({ reducedMotion: "reduce" });
  await click(page, "Play");
  await page.waitForFunction(() => Number(document.querySelector("[role=slider]")?.ariaValueNow) >= 22);
  expect(await page.locator(".particle").count()).toBe(0);
  await expect(page.locator(".route-inner")).toHaveAttribute("d", /L/);
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.locator(".particle-served").first().waitFor({ state: "attached" });
  await page.locator(".particle-heartbeat").first().waitFor({ state: "attached" });
});

test("a large cluster is a grid of hosts", async ({ page }) => {
  await openCluster(
    page,
    3,
    77,
    [
      [0, create("web", 80)],
      [9, "kill w70"],
    ],
    10,
  );
  await expect(page.locator(".host")).toHaveCount(80);
  await expect(page.locator(".task")).toHaveCount(0);
  await expect(part(page, /^w70, Powered off.*1 task/)).toBeVisible();
  await expectTidy(page);
});

test("each swarm has its own outline, mesh, banner and leader lane", async ({ page }) => {
  await openSandbox(page, "#machines");
  await run(page, `docker swarm init; ${create("web", 2, "-p 80:80")}`);
  await run(page, `on h2; docker swarm init; ${create("api", 1, "-p 81:80")}; wait 20s`);
  await expect(page.locator(".outline")).toHaveText(["Swarm of h1", "Swarm of h2", "Not in a swarm"]);
  await expect(page.locator(".mesh")).toHaveText([/:80$/, /:81$/]);
  await expect(page.locator(".diagram-status")).toHaveCount(2);
  await expect(page.locator(".lane:has(.span-leader)")).toHaveText(["h1", "h2"]);
  await expect(part(page, /^web\.\d on h1, Running/)).toHaveCount(2);
  await expectNoViolations(page);
  for (const size of [LAPTOP, PHONE]) {
    await page.setViewportSize(size);
    await expect(() => expectTidy(page)).toPass();
  }
});

test("failures, an overload and a volume that was left behind are visible", async ({ page }) => {
  const steps: [number, string][] = [
    [0, create("db", 1, "--constraint node.role==worker --mount source=data,target=/data")],
    [1, "docker service create -d --name loop swarmlab/exits-at-once"],
    [2, "image shop cpu=100ms; docker service create -d --name shop --limit-cpu 1 -p 80:80 shop"],
    [3, create("stuck", 1, "--constraint node.labels.a==b")],
    [10, "docker node update --availability drain w1"],
    [30, "load http://m1/ rate=30/s for=30s"],
  ];
  await openCluster(page, 3, 3, steps, 50);
  for (const name of [
    /^loop\.1 on \w+, Failed, exit 1/,
    /^stuck .*scheduling constraints not satisfied/,
    /^shop\.1 on .*CPU 100% of its limit/,
    /^w1, .*volume data: left behind/,
    /^Requests since 0:3\d/,
  ]) {
    await expect(part(page, name)).toBeVisible();
  }
  await expect(page.locator(".meter-full")).toHaveCount(1);
  await expect(page.locator(".marker-fault")).toHaveCount(0);
  await expectTidy(page);
  await expectNoViolations(page);
  await part(page, /^Services: /).click();
  await expect(menu(page)).toContainText("loop");
});

test("the diagram is in Russian", async ({ page }) => {
  await page.goto("#scenario=lose-quorum&at=1m&lang=ru");
  await expect(part(page, /^m2, Выключен/)).toBeVisible();
  await part(page, /^m2,/).click();
  await expect(menu(page).getByRole("button", { name: /Включить.*boot m2/ })).toBeVisible();
});
