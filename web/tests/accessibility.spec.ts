// axe-core's rules, and the Content Security Policy.

import { AxeBuilder } from "@axe-core/playwright";
import type { Page } from "@playwright/test";
import { click, expect, keys, paused, run, test } from "./support";

/** Checks the page as it is, in both themes. */
async function check(page: Page, state: string) {
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    await expect(page.locator("html")).toHaveAttribute("data-theme", colorScheme);
    const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze();
    const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
    const found = serious.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => [id, html, failureSummary]),
    );
    expect.soft(found, `${state}, ${colorScheme}`).toEqual([]);
  }
}

test("axe-core finds nothing serious in either theme", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto("");
  await page.locator("#lessons").waitFor();
  await check(page, "start page");

  await page.goto("#lesson=9&seed=1");
  await click(page, "Start");
  await click(page, "Hint");
  await run(page, "docker node ls");
  await keys(page, "docker s\t");
  await page.getByRole("listbox").waitFor();
  await check(page, "lesson");
  await page.keyboard.press("Control+c");
  await run(page, "nano stack.yml");
  await page.getByRole("textbox", { name: "stack.yml" }).fill("services: # none\n  web: 'x'\n");
  await page.locator(".cm-error-message").waitFor();
  await check(page, "editor");
  await click(page, "Save and close");
  await paused(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await click(page, "Menu");
  await check(page, "phone");

  await page.goto("#drill");
  await click(page, "Use an example");
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
  await click(page, "Run the drill");
  await page.getByText("Measurements").click();
  await check(page, "drill");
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
