// The presenting mode.

import { AxeBuilder } from "@axe-core/playwright";
import { part } from "./pictures";
import { click, expect, paused, screen, test } from "./support";

test.use({ viewport: { width: 1920, height: 1080 } });

test("a scenario is presented with captions in large type", async ({ page }) => {
  await page.goto("#scenario=lose-quorum&at=31s");
  await click(page, "Present");
  const caption = page.locator(".present-caption");
  await expect(caption).toContainText("two of three managers lose power");
  await expect.poll(async () => (await page.locator(".host-name").first().boundingBox())?.height).toBeGreaterThan(28);
  await expect(screen(page)).toBeHidden();
  await page.keyboard.press("PageDown");
  await expect(caption).not.toContainText("lose power");

  await part(page, /^Quorum lost/).click();
  await page.getByRole("button", { name: /why quorum/ }).click();
  await expect(screen(page)).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(page.locator(".present")).toHaveCount(0);
  await expect(part(page, /^Quorum lost/)).toBeVisible();
});

test("the audience's votes answer a prediction", async ({ page }) => {
  await page.goto("#lesson=9&seed=1");
  await click(page, "Present");
  const votes = page.getByRole("region", { name: "Votes" });
  const command = page.locator(".lesson-commands .next");
  await expect(async () => {
    await paused(page);
    if (await command.isVisible()) await command.click();
    else if (!(await votes.isVisible())) await page.keyboard.press("PageDown");
    await paused(page);
    expect(await votes.isVisible()).toBe(true);
  }).toPass({ intervals: [0] });

  const answer = votes.getByRole("button", { name: "Answer with the most votes" });
  await expect(answer).toBeDisabled();
  await click(page, "Add a vote for a");
  await paused(page);
  await votes.getByRole("spinbutton", { name: "Votes for b" }).pressSequentially("12");
  await expect(votes).toContainText("13 votes");
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze();
    expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
  }
  const question = await votes.locator("h2").innerText();
  await answer.click();
  await expect(page.getByRole("heading", { name: question })).toHaveCount(0);
  const recording = await page.evaluate(() => Object.values(localStorage).join());
  expect(recording).toContain("answer the-page until-asked");
});
