// axe-core's rules, and the Content Security Policy.

import { click, expect, expectNoViolations, keys, PHONE, paused, run, test } from "./support";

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
