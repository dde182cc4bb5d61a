// A student's way from the start page to a grade.

import type { Page } from "@playwright/test";
import { panel, press, study } from "./student";
import {
  click,
  continueAs,
  downloaded,
  expect,
  gradeOf,
  keepScreenshot,
  LAPTOP,
  PHONE,
  paused,
  prompt,
  run,
  screen,
  shows,
  test,
  tool,
} from "./support";

const act = (page: Page, name: string) => press(page, panel(page).getByRole("button", { name, exact: true }));

async function enrol(page: Page, student: string) {
  await page.getByRole("textbox", { name: "Student id" }).fill(student);
  await click(page, "Continue");
}

/** Downloads the recording, and returns its row of the native program's grades. */
async function grade(page: Page, download = () => tool(page, "Download")) {
  return gradeOf(await downloaded(page, download));
}

test("lesson 9 is finished by mouse, survives a reload, and passes natively", async ({ page }) => {
  await page.goto("");
  const tile = page.locator("#lessons a").nth(8);
  await tile.click();
  await enrol(page, "иванова17");
  await study(page, { steps: 3 });
  const heading = await page.locator(".lesson-head").innerText();
  await page.reload();
  await expect(page.locator(".lesson-head")).toHaveText(heading, { useInnerText: true });
  await page.getByRole("link", { name: "swarmlab" }).click();
  await expect(tile).toContainText("In progress");
  await page.getByText("Take the course").click();
  await study(page);
  expect(await grade(page)).toMatchObject({ student: "иванова17", lesson: "lost-quorum", state: "passed" });
  await expect(panel(page).getByRole("link")).toHaveAttribute("href", /^https:\/\/docs\.docker\.com\/\S+\/$/);

  await click(page, "Next lesson");
  await expect(page).toHaveURL(/#lesson=rolling-update$/);
  await expect(panel(page)).toHaveAttribute("data-phase", "intro");
  await page.getByRole("link", { name: "swarmlab" }).click();
  await expect(tile).toContainText("Completed");
});

test("a finished lesson survives a branch, a forgotten tab and a restart", async ({ page, context }) => {
  await page.goto("#lesson=1");
  await enrol(page, "s1");
  await study(page, { steps: 1 });
  const forgotten = await context.newPage();
  await forgotten.goto("#lesson=1");
  await continueAs(forgotten, "s1");
  await paused(forgotten);
  await study(page);
  const finished = await grade(page, () => click(page, "Download the file to hand in"));
  expect(finished).toMatchObject({ student: "s1", state: "passed" });

  await keepScreenshot(page, "finished");
  expect(await grade(forgotten)).toEqual(finished);
  await run(forgotten, "echo forgotten");
  await expect(forgotten.locator("#notices")).toContainText("another tab");
  await run(page, "seek 30s");
  await run(page, "docker service scale web=5");
  await click(page, "Start a branch");
  await shows(page, "docker service scale web=5");
  await paused(page);
  await page.reload();
  await paused(page);
  await expect(page.locator(".lesson-head")).toContainText("Step");
  page.on("dialog", (dialog) => dialog.accept());
  await click(page, "Restart the lesson");
  await act(page, "Start");

  await page.getByRole("link", { name: "swarmlab" }).click();
  await expect(page.locator("#saved a")).toHaveCount(4);
  const passed = page.locator("#saved li", { hasText: "Passed" });
  expect(await grade(page, () => passed.getByRole("button", { name: "Download" }).click())).toEqual(finished);
  await passed.getByRole("link").click();
  await expect(panel(page)).toHaveAttribute("data-phase", "over");
});

test("a solution that is shown in one tab marks the challenge in the other", async ({ page, context }) => {
  await page.goto("#lesson=1");
  await enrol(page, "s1");
  await study(page, { steps: 6 });
  await page.locator(".lesson-actions .primary").click();
  await paused(page);
  const other = await context.newPage();
  await other.goto("#lesson=1");
  await continueAs(other, "s1");
  await study(other);
  await page.evaluate(() => dispatchEvent(new Event("focus")));
  await run(page, "docker service create --name shop --replicas 2 --publish 8020:80 nginx:1.25");
  await study(page);
  await expect(panel(page)).toContainText("solved unaided: 0 of 1");
});

test.describe("on a phone", () => {
  test.use({ viewport: PHONE, hasTouch: true, isMobile: true });

  test("lesson 1 is finished, and passes natively", async ({ page }) => {
    await page.goto("#lesson=1");
    await enrol(page, "s1");
    await expect(page.locator(".lesson-body p").first()).toBeInViewport();
    await expect(prompt(page)).toBeInViewport();
    await study(page);
    expect(await grade(page)).toMatchObject({ student: "s1", state: "passed" });
  });
});

test("at 200 % zoom, a lesson opens with its text above the prompt", async ({ page }) => {
  await page.setViewportSize({ width: LAPTOP.width / 2, height: LAPTOP.height / 2 });
  await page.goto("#lesson=6&seed=1");
  await expect(page.locator(".lesson-body p").first()).toBeInViewport();
  await paused(page);
  await run(page, "echo $((1234 * 2))");
  await expect(screen(page).getByText("2468")).toBeInViewport();
});

test("typing reaches the prompt after any click, and the past offers a way back", async ({ page }) => {
  await page.goto("#lesson=9&seed=1");
  await act(page, "Start");
  await page.locator(".lesson-body p").first().dblclick();
  await page.keyboard.type("docker service ls");
  await expect(prompt(page)).toHaveValue("docker service ls");
  await act(page, "Hint");
  await expect(prompt(page)).toBeFocused();
  await run(page, "");
  await shows(page, "REPLICAS");

  await run(page, "mark before; wait 5s");
  await run(page, "seek before");
  await act(page, "Return to the present");
  await expect(page.locator(".callout.hint")).toHaveCount(1);
  await click(page, "Terminal");
  await expect(page.locator("#lesson-text")).toContainText(/\w/);
});

test("an incident hides the cluster until it is submitted, and passes natively", async ({ page }) => {
  const open = async (student: string) => {
    await page.goto("");
    await page.locator("#incidents a").first().click();
    if (student) await enrol(page, student);
    await paused(page);
  };
  // The same student gets the same incident again, so giving up reveals the repair for a second attempt.
  await open("s7");
  await expect(page.locator(".stage")).toBeEmpty();
  await run(page, "why m1");
  await shows(page, "not available");
  await act(page, "Submit");
  await act(page, "Submit");
  await expect(page.locator(".stage")).not.toBeEmpty();
  await expect(panel(page).locator('a[href^="#lesson="]')).toHaveCount(1);
  await expect(panel(page)).not.toContainText("swarmlab learn");
  const repair = (await panel(page).locator("pre").last().innerText()).split("\n");
  const cause = /Root cause (\d+\.\d+)/.exec(await panel(page).innerText())?.[1];

  await open("");
  for (const line of repair) await run(page, line);
  await act(page, "Check the service");
  await expect(page.locator(".lesson-goals .met")).toHaveCount(1);
  const group = page.locator(".lesson-groups details", { has: page.getByText(`${cause}`, { exact: true }) });
  await group.locator("summary").click();
  await press(page, group.getByText(`${cause}`, { exact: true }));
  await act(page, "Submit");
  await expect(page.locator(".callout.success")).toBeVisible();
  await page.reload();
  await expect(page.locator(".callout.success")).toBeVisible();
  expect(await grade(page)).toMatchObject({ student: "s7", lesson: "incident-1", state: "passed" });
  await expect(page.locator("#notices")).toContainText(/: passed, \d+ of/);
});

test("a faded step shows its commands on request", async ({ page }) => {
  await page.goto("#lesson=5&seed=1");
  await act(page, "Start");
  await press(page, page.locator(".lesson-options button").first());
  await act(page, "Fairly sure");
  const commands = page.locator(".lesson-commands button");
  await expect(commands).toHaveCount(0);
  await act(page, "Show the commands");
  await expect(commands).toHaveCount(2);
  await expect(commands.last()).toBeInViewport({ ratio: 1 });
});
