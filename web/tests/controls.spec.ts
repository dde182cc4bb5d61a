// The start page's cards, the keyboard and the toolbar.

import { readdirSync, readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { study } from "./student";
import {
  choose,
  click,
  expect,
  inRepository,
  keepScreenshot,
  keys,
  openSandbox,
  paused,
  prompt,
  run,
  screen,
  shows,
  test,
  type,
} from "./support";

test("the start page opens the demonstrations", async ({ page }) => {
  await page.goto("");
  await page.getByText("Watch quorum loss").click();
  await expect(page.locator(".slide-caption")).toContainText("Two of three managers fail");
  await page.goto("#scenario=lose-quorum&at=20s&view=2&play");
  await expect(page.locator(".stage")).toContainText(/quorum lost/i);
  await page.goto("#");
  await page.getByText("Compare policies").click();
  await expect(page.locator(".comparison")).toContainText("binpack");
  await page.goto("#policies&view=5");
  await shows(page, "api");
  await page.keyboard.press("=");
  await shows(page, "policy binpack");
});

test("Russian can be typed, and chosen in the middle of a lesson", async ({ page }) => {
  await page.goto("#lesson=9&seed=1");
  await paused(page);
  await page.keyboard.type("echo при''вет, мирр");
  await page.keyboard.press("Backspace");
  await run(page, "!");
  await shows(page, "привет, мир!");
  await page.getByLabel("Language").selectOption("ru");
  await expect(page.locator(".workspace")).toContainText(/Урок 9.*кворум.*привет, мир!/s);
  await page.reload();
  await expect(page.locator(".workspace")).toContainText(/Урок 9.*кворум.*привет, мир!/s);
  await expect(page.getByRole("button", { name: "Поделиться" })).toBeVisible();
});

test("the page's messages are all translated", () => {
  for (const name of readdirSync(inRepository("web/locales/en"))) {
    const text = (code: string) => readFileSync(inRepository(`web/locales/${code}/${name}`), "utf8");
    const ids = (code: string) => new Set(text(code).match(/^\w+|\$\w+/gm));
    expect(ids("ru"), name).toEqual(ids("en"));
  }
});

test("Ctrl-C interrupts a long wait", async ({ page }) => {
  await openSandbox(page);
  await type(page, "wait 20h");
  await expect(page.getByRole("button", { name: "Interrupt" })).toBeVisible();
  await page.keyboard.press("Control+c");
  await paused(page);
  await run(page, "echo status=$?");
  await shows(page, "status=130");
});

test("Stop ends a scenario that takes long to load", async ({ page }) => {
  await page.goto("");
  await page.locator("#offline").waitFor();
  // Heartbeats on lossy links are not skipped.
  await choose(
    page,
    "long.toml",
    'format = 1\nname = "long"\nduration = "240h"\n[cluster]\nmanagers = 7\nworkers = 500\nnetwork.loss = "1%"',
  );
  await click(page, "Stop");
  await expect(page.getByRole("alert")).toContainText("stopped");
  await openSandbox(page);
});

test("a slow line looks sent, and Stop returns to the lesson's step", async ({ page, context }) => {
  // The worker never answers this line, however fast the machine is.
  await context.addInitScript(() => Reflect.deleteProperty(Navigator.prototype, "serviceWorker"));
  await context.route("**/simulator.js", async (route) => {
    const hang = `addEventListener("message", ({ data }) => {
      if (data.input?.draft) self.line = data.input.draft[0];
      while (data.input?.press === "enter" && self.line === "slow");
    });`;
    const response = await route.fetch();
    await route.fulfill({ response, body: hang + (await response.text()) });
  });
  await page.goto("#lesson=1&seed=1");
  await study(page, { steps: 1 });
  await click(page, "Continue");
  await run(page, "echo kept");
  await type(page, "slow");
  await expect(page.locator(".prompt-sent")).toHaveText(/\$ slow$/);
  await expect(prompt(page)).toHaveValue("");
  await keepScreenshot(page, "sent");

  await click(page, "Stop");
  await expect(page.getByRole("status")).toContainText("stopped");
  await expect(page.locator(".lesson-head")).toContainText("Step 2 of");
  await shows(page, "kept");
  await run(page, "open http://h1:8010");
  await expect(page.locator(".lesson")).toHaveAttribute("data-phase", "done");
});

test("the prompt completes, recalls and keeps up with fast typing", async ({ page }) => {
  await openSandbox(page);
  await keys(page, "docker nod\tls -q | wc -l\necho second\ndocker s\t");
  await page.getByRole("option", { name: "swarm Manage" }).click();
  await expect(prompt(page)).toHaveValue("docker swarm ");
  await shows(page, /docker node ls -q \| wc -l6.*second/);
  await page.keyboard.press("Control+u");
  await page.keyboard.press("ArrowUp");
  await expect(prompt(page)).toHaveValue("echo second");
  await page.keyboard.press("F6");
  await expect(page.getByRole("link", { name: "swarmlab" })).toBeFocused();
});

test("long output is shown from its start, and a change of the past asks first", async ({ page }) => {
  await openSandbox(page);
  await run(page, "docker node inspect m1");
  await expect(page.locator(".console-command")).toBeInViewport();
  await run(page, "mark before; wait 5s");
  await run(page, "seek before");
  await run(page, "kill w1");
  await click(page, "Start a branch");
  await expect(page.locator(".console-command").last()).toHaveText(/\ds\$ kill w1/);
  await expect(prompt(page)).toBeFocused();
});

async function openTerminal(page: Page) {
  await openSandbox(page);
  await click(page, "Terminal");
  await shows(page, "Cluster");
}

test("in terminal mode, text can be copied and pasted", async ({ page }) => {
  await openTerminal(page);
  await run(page, "echo copy''me");
  await screen(page)
    .getByText("copyme")
    .dblclick({ position: { x: 10, y: 5 }, force: true });
  await page.keyboard.press("Control+c");
  await page.keyboard.type("echo pasted-");
  await page.keyboard.press("Control+v");
  await shows(page, "pasted-copyme");
});

test("terminal mode has a speed, a font size and a screen reader mode, and is remembered", async ({ page }) => {
  await openTerminal(page);
  await click(page, "Faster");
  await expect(page.locator("#speed")).toHaveText("3×");
  const rows = () => screen(page).locator("> div").count();
  const before = await rows();
  await click(page, "Larger font");
  await expect.poll(rows).toBeLessThan(before);
  await click(page, "Screen reader mode");
  await expect(page.locator(".xterm-accessibility-tree")).toContainText("Cluster");
  await page.keyboard.press("F6");
  await expect(page.getByRole("link", { name: "swarmlab" })).toBeFocused();
  await click(page, "Dark theme");
  await page.reload();
  await shows(page, "Cluster");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
});
