// Background traffic, the charts, the speed, and a lab at rest.

import { readFileSync, writeFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { create, part, slider } from "./pictures";
import {
  click,
  downloaded,
  expect,
  expectNoViolations,
  keepScreenshot,
  native,
  openSandbox,
  PHONE,
  paused,
  run,
  shows,
  test,
  type,
} from "./support";

const reading = (page: Page, chart: string) => page.locator(`.reading-${chart} b`);

test("requests fail after a broken update, recover after a rollback, and replay natively", async ({ page }, info) => {
  await openSandbox(page);
  await keepScreenshot(page, "empty");
  await click(page, "Create a service");
  await paused(page);
  const traffic = page.getByRole("switch", { name: "Traffic to web" });
  await traffic.click();
  await expect(traffic).toBeChecked();
  await paused(page);
  await run(page, "wait 10s");
  await expect(reading(page, "failures")).toHaveText("0%");
  await expect(reading(page, "replicas")).toHaveText("5/5");
  await expect(reading(page, "latency")).toHaveCount(0);

  await run(page, "docker service update --image redis:7 web");
  await expect(reading(page, "failures")).toHaveText("100%");
  await keepScreenshot(page, "failing");
  await run(page, "docker service rollback web");
  await expect(reading(page, "failures")).toHaveText("0%");
  await keepScreenshot(page, "recovered");
  await expectNoViolations(page);
  await traffic.click();
  await paused(page);
  await run(page, "wait 5s");
  await expect(traffic).not.toBeChecked();
  await expect(reading(page, "failures")).toHaveText("–");

  // The native program rejects a recording whose replay has another fingerprint.
  const recording = await downloaded(page, () => click(page, "Download"));
  expect(native("shot", recording, "--keys", "4")).toContain("load stop");
  const altered = info.outputPath("altered.rec");
  writeFileSync(altered, readFileSync(recording, "utf8").replace("rate=10/s", "rate=11/s"));
  expect(() => native("shot", altered)).toThrow();

  await slider(page).press("Home");
  await expect(reading(page, "replicas")).toHaveText(/^(–|0\/\d)$/);
});

test("the start page opens a swarm under traffic, with three things to break", async ({ page }) => {
  await page.goto("");
  await page.locator("#lessons").waitFor();
  await keepScreenshot(page, "start");
  await page.getByRole("link", { name: "Break a swarm under traffic" }).click();
  await click(page, "Pause");
  await paused(page);
  await expect(page.getByRole("switch")).toBeChecked();
  await expect(reading(page, "failures")).toHaveText("0%");
  await expect(page.getByRole("button", { name: /^Break / })).toHaveCount(3);
  await click(page, "Break kill w1");
  await paused(page);
  await run(page, "wait 1500ms");
  await expect(page.locator(".span-waiting")).toBeVisible();
  await expect(reading(page, "failures")).not.toHaveText("0%");
  await keepScreenshot(page, "waiting");
  await run(page, "wait 4500ms");
  await expect(part(page, /^Requests.* failed/)).toBeVisible();
  await expect(reading(page, "failures")).toHaveText(/^[1-9]\d%$/);
  await keepScreenshot(page, "broken");
  await expectNoViolations(page);
  await click(page, "Repair boot w1");
  await paused(page);
  await run(page, "wait 40s");
  await expect(reading(page, "failures")).toHaveText("0%");
  await expect(page.locator(".span-waiting")).toHaveCount(0);
  await click(page, "Legend");
  await keepScreenshot(page, "legend");
  await expectNoViolations(page);
  await page.reload();
  await shows(page, "boot w1");
  await expect(page.getByRole("button", { name: /^(Break|Repair) / })).toHaveCount(6);
});

test("a lane appears when it has something to show, and in a lesson on request", async ({ page }) => {
  await openSandbox(page);
  await run(page, "image shop cpu=100ms; docker service create --name shop --limit-cpu 1 -p 80:80 shop");
  await expect(page.locator(".span-leader, .chart-latency")).toHaveCount(0);
  await run(page, "load http://m1/ rate=5/s for=5s");
  await expect(reading(page, "latency")).toHaveText(/\d ms/);
  await run(page, "load http://m1:81/ rate=5/s for=5s");
  await expect(reading(page, "latency")).toHaveText("–");

  await page.goto("#lesson=6&seed=1");
  await click(page, "Start");
  await expect(slider(page)).toHaveCount(0);
  await click(page, "Timeline");
  await expect(slider(page)).toBeVisible();
  await expect(page.locator(".span-leader")).toHaveCount(0);
});

test("a count that Docker has wrong follows the actual one", async ({ page }) => {
  await openSandbox(page, "#traffic");
  await run(page, "kill w1; wait 40s");
  await expect(part(page, /^web 6 running, Docker reports 8\/6/)).toBeVisible();
});

test("the speed that is shown is in use, and a chosen one applies to commands", async ({ page }) => {
  await openSandbox(page);
  const speed = page.locator(".timeline-speed");
  await expect(speed).toHaveText("1×");
  await type(page, "wait 20h");
  await expect(speed).toHaveText("10×");
  await click(page, "Interrupt (Ctrl-C)");
  await paused(page);
  await click(page, "Slower");
  await type(page, "wait 20h");
  await expect(page.getByRole("button", { name: "Interrupt" })).toBeVisible();
  await expect(speed).toHaveText("0.3×");
});

for (const address of ["#traffic", "#policies"]) {
  test(`a paused lab schedules nothing: ${address}`, async ({ page }) => {
    // With no timer, frame, worker request or animation outstanding, only the user can wake the page.
    await page.addInitScript(() => {
      const outstanding = new Set<string>();
      const track = (start: string, cancel: string, repeats = false) => {
        const [schedule, unschedule] = [Reflect.get(window, start), Reflect.get(window, cancel)];
        Reflect.set(window, start, (callback: (...all: unknown[]) => void, delay?: number) => {
          const id = schedule((...all: unknown[]) => {
            if (!repeats) outstanding.delete(`${start} ${id}`);
            callback(...all);
          }, delay);
          outstanding.add(`${start} ${id}`);
          return id;
        });
        Reflect.set(window, cancel, (id: number) => outstanding.delete(`${start} ${id}`) && unschedule(id));
      };
      track("setTimeout", "clearTimeout");
      track("setInterval", "clearInterval", true);
      track("requestAnimationFrame", "cancelAnimationFrame");
      let requests = 0;
      const onAnswer = ({ data }: MessageEvent) => "downloaded" in data || requests--;
      const post = Worker.prototype.postMessage;
      Worker.prototype.postMessage = function (message: unknown) {
        requests++;
        this.addEventListener("message", onAnswer);
        post.call(this, message);
      };
      Reflect.set(window, "scheduled", () => [
        ...outstanding,
        ...Array(requests).fill("worker"),
        ...document.getAnimations().flatMap((it) => (it.playState === "running" ? ["animation"] : [])),
      ]);
    });
    const scheduled = () => page.evaluate((): string[] => Reflect.get(window, "scheduled")());
    await page.goto(address);
    await page.getByRole("button", { name: "Pause" }).waitFor();
    expect(await scheduled()).not.toEqual([]);
    await click(page, "Pause");
    await expect.poll(scheduled).toEqual([]);
  });
}

test("the console marks only typed commands, and repeats an error that it clips", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openSandbox(page);
  await run(page, "echo 'm1 5s$ x'");
  await expect(page.locator(".console-command")).toHaveCount(1);
  await run(
    page,
    `${create("web", 1, "--constraint node.labels.disk==ssd")}; wait 2s; docker service ps --no-trunc web`,
  );
  await expect(page.locator(".console-error")).toContainText("no suitable node");
  await expect(page.locator(".console-error")).toBeInViewport({ ratio: 1 });
});

test("on a phone, progress stays on one line, and a lesson shows its hosts above the prompt", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await openSandbox(page);
  await run(page, "docker service create --name web --replicas 3 nginx");
  await shows(page, "converged");
  await expect(page.locator(".console-output")).not.toContainText("Waiting");
  await keepScreenshot(page, "sandbox");
  await page.goto("#lesson=1&seed=1");
  await click(page, "Start");
  await paused(page);
  await keepScreenshot(page, "lesson");
  await expect(page.locator(".host-standalone .host-state").first()).toHaveText(/swarm/);
  await expect(page.locator(".host-standalone").first()).toBeInViewport({ ratio: 0.9999 });
  await expect(page.locator("#prompt")).toBeInViewport();
});

test("a wide table keeps its text, and its rows wrap before the same column", async ({ page }) => {
  await openSandbox(page);
  await run(page, "docker run -d --name one nginx; docker run -d --name two -p 80:80 nginx; docker stop one; wait 1m");
  await run(page, "clear; docker ps --all");
  const rows = page.locator(".table-row");
  await expect(rows).toHaveCount(3);
  const printed = await rows.allTextContents();
  expect(new Set(printed.map((row) => row.search(/(NAMES|one|two) *$/))).size).toBe(1);
  const names = await rows.evaluateAll((rows) =>
    rows.map((row) => {
      const name = row.querySelector("span:last-of-type")?.getBoundingClientRect() ?? new DOMRect();
      return { x: Math.round(name.x), y: Math.round(name.y - row.getBoundingClientRect().y) };
    }),
  );
  expect(names[0]?.y).toBeGreaterThan(0);
  expect(names).toEqual(Array(3).fill(names[0]));
});
