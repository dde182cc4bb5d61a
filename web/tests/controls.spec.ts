// The start page's cards, the keyboard and the toolbar.

import { readdirSync, readFileSync } from "node:fs";
import { choose, click, expect, inRepository, openSandbox, paused, run, screen, shows, test, type } from "./support";

test("the start page opens the demonstrations", async ({ page }) => {
  await page.goto("");
  await page.getByText("Watch quorum loss").click();
  await shows(page, /quorum lost/i);
  await page.goBack();
  await page.getByText("Compare policies").click();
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
  await shows(page, /Кластер.*кворум.*привет, мир!/);
  await page.reload();
  await shows(page, /Кластер.*кворум.*привет, мир!/);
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
  await expect(page.locator("#play")).toHaveText("Pause");
  await page.keyboard.press("Control+c");
  await paused(page);
  await run(page, "echo status=$?");
  await shows(page, "status=130");
});

test("Stop ends a scenario that takes long to load", async ({ page }) => {
  await page.goto("");
  await page.locator("#offline").waitFor();
  await choose(
    page,
    "long.toml",
    'format = 1\nname = "long"\nduration = "240h"\n[cluster]\nmanagers = 7\nworkers = 500',
  );
  await click(page, "Stop");
  await expect(page.getByRole("alert")).toContainText("stopped");
  await openSandbox(page);
});

test("text can be copied and pasted", async ({ page }) => {
  await openSandbox(page);
  await run(page, "echo copy''me");
  await screen(page)
    .getByText("copyme")
    .dblclick({ position: { x: 10, y: 5 }, force: true });
  await page.keyboard.press("Control+c");
  await page.keyboard.type("echo pasted-");
  await page.keyboard.press("Control+v");
  await shows(page, "pasted-copyme");
});

test("the toolbar sets the speed, the font size and screen reader mode", async ({ page }) => {
  await openSandbox(page);
  await click(page, "Faster");
  await expect(page.locator("#speed")).toHaveText("3×");
  const rows = () => screen(page).locator("> div").count();
  const before = await rows();
  await click(page, "Larger font");
  await expect.poll(rows).toBeLessThan(before);
  await click(page, "Screen reader mode");
  await expect(page.locator(".xterm-accessibility-tree")).toContainText("Cluster");
  await page.keyboard.press("F6");
  await expect(page.locator("#play")).toBeFocused();
});
