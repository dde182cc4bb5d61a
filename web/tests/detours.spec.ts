// Leaving the script: a presenter's detour, a restarted assignment, a dropped file and a second visit.

import { readFileSync } from "node:fs";
import { panel } from "./student";
import {
  click,
  downloaded,
  drop,
  expect,
  inRepository,
  keepScreenshot,
  LAPTOP,
  nextStop,
  paste,
  paused,
  prompt,
  run,
  shows,
  test,
} from "./support";

test.use({ viewport: LAPTOP });

test("Page Down returns from a detour to the stop that was left", async ({ page }) => {
  await page.goto("#scenario=demo-quorum-loss&present");
  await paused(page);
  await nextStop(page, 1);
  await nextStop(page, 2);
  const caption = await page.locator(".slide-caption").innerText();
  await click(page, "Console");
  await expect(prompt(page)).toBeFocused();
  await run(page, "wait 10s");
  await run(page, "kill w1");
  await expect(page.getByRole("button", { name: /PageDown/ })).toBeInViewport();
  await keepScreenshot(page, "detour");
  await page.keyboard.press("PageDown");
  await expect(page.locator(".slide")).toHaveAttribute("data-stop", "2");
  await expect(page.locator(".slide-caption")).toHaveText(caption);
  await nextStop(page, 3);
});

test("a question at a stop hides the ending, and Page Down returns to the slide", async ({ page }) => {
  await page.goto("#scenario=demo-quorum-loss&present");
  await paused(page);
  await nextStop(page, 1);
  await nextStop(page, 2);
  const track = page.getByRole("slider");
  const end = await track.getAttribute("aria-valuemax");
  const ways = [
    () => page.keyboard.type("docker node ls"),
    () => paste(page, "docker node ls"),
    async () => {
      await click(page, "Console");
      await page.keyboard.type("docker node ls");
    },
  ];
  for (const ask of ways) {
    await ask();
    await expect(prompt(page)).toHaveValue("docker node ls");
    await run(page, "");
    await shows(page, "MANAGER STATUS");
    await expect(track).toHaveAttribute("aria-valuemax", String(end));
    await expect(page.locator(".timeline-return")).toHaveCount(0);
    await expect(page.getByRole("button", { name: /PageDown/ })).toBeInViewport();
    await keepScreenshot(page, "question");
    await page.keyboard.type("half a line");
    await page.keyboard.press("PageDown");
    await expect(page.locator(".slide")).toHaveAttribute("data-stop", "2");
    await expect(prompt(page)).toHaveValue("");
  }
  await nextStop(page, 3);
});

test("an assignment keeps its credit through a restart, and is offered on the next visit", async ({ page }) => {
  const file = inRepository("tests/cases/classroom/no-rollback.yml");
  await page.goto("");
  await expect(page.locator(".hero-start")).toBeVisible();
  await drop(page, inRepository("examples/assignment/lessons"));
  await page.getByRole("link", { name: /Notes that survive/ }).click();
  await page.getByRole("textbox", { name: "Student id" }).fill("s1");
  await click(page, "Continue");
  await paused(page);
  await run(page, "next");
  await drop(page, file);
  await expect(page.getByText("no-rollback.yml")).toBeVisible();
  await expect(page.getByRole("button", { name: "Deploy it" })).toHaveCount(0);
  await run(page, "docker stack deploy -c no-rollback.yml notes; wait 1m");
  await expect(panel(page).locator(".lesson-trials")).toBeVisible();
  await click(page, "Restart step");
  await paused(page);
  const recording = await downloaded(page, () => click(page, "Download"));
  expect(readFileSync(recording, "utf8")).toContain("failure_action: pause");

  await page.goto("");
  await expect(page.locator("#resume")).toBeInViewport({ ratio: 1 });
  await keepScreenshot(page, "returning");
  await page.locator("#resume").click();
  await expect(panel(page)).toContainText("Deploy the notes");
});
