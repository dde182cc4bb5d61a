// Students take turns at one browser. No input is saved under another id than the one on screen, or offered to another.

import { readdirSync, readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { panel, press } from "./student";
import {
  choose,
  click,
  downloaded,
  expect,
  expectNoViolations,
  inRepository,
  paused,
  prompt,
  run,
  screen,
  test,
  tool,
} from "./support";

const STUDENTS = ["s1", "s2", "s3"];
const SEEDS = process.env.SWARMLAB_TEST_ALL ? [1, 2, 3] : [1];

async function useCourse(page: Page) {
  const folder = inRepository("tests/cases/students/lessons");
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".toml"));
  const course = Object.fromEntries(names.map((name) => [name, readFileSync(`${folder}/${name}`, "utf8")]));
  await page.goto("");
  await page.evaluate(
    (json) => localStorage.setItem(`swarmlab:${location.pathname}:course`, json),
    JSON.stringify(course),
  );
  await page.reload();
}

const dialog = (page: Page) => page.getByRole("dialog");
const idOnScreen = (page: Page) => page.locator("button.student");
const phase = (page: Page) => panel(page).getAttribute("data-phase");
const next = (page: Page) => panel(page).getByRole("button", { name: "Next lesson" });

/** Waits for a lesson, and gives the id if the page asks first. Returns whether it did. */
async function arrive(page: Page, student: string) {
  await dialog(page).or(panel(page)).waitFor();
  const isAsked = await dialog(page).isVisible();
  if (isAsked) {
    await page.keyboard.type(student);
    await page.keyboard.press("Enter");
  }
  await paused(page);
  return isAsked;
}

/** Runs an action that opens another lab in place of the present one. */
async function replacing(page: Page, action: () => Promise<unknown>) {
  const old = await page.locator("#lab").elementHandle();
  await action();
  await old?.waitForElementState("hidden");
}

async function visit(page: Page, address: string, student: string) {
  const tab = await page.context().newPage();
  tab.on("dialog", (confirmation) => confirmation.accept());
  await tab.goto(address);
  expect(await arrive(tab, student)).toBe(true);
  return tab;
}

async function finish(page: Page) {
  for (let turns = 0; (await phase(page)) !== "over"; turns++) {
    expect(turns).toBeLessThan(5);
    const isTask = (await phase(page)) === "task";
    await press(page, page.locator(isTask ? ".lesson-commands button" : ".lesson-actions .primary").first());
  }
}

async function home(page: Page) {
  await page.evaluate(() => location.assign("#"));
  await page.locator("#lessons").waitFor();
}

const storedLabs = (page: Page) =>
  page.evaluate(() =>
    Object.entries(localStorage).flatMap(([key, json]) =>
      key.includes(":lab:") ? (JSON.parse(json).recording as string) : [],
    ),
  );

test("Next lesson follows the open attempt, and a new visit asks who is there", async ({ page }) => {
  await useCourse(page);
  const first = await visit(page, "#lesson=1", "s1");
  await finish(first);
  await expect(panel(first)).toContainText("10 of 10");
  await first.close();

  const second = await page.context().newPage();
  await second.goto("#lesson=2");
  await expect(dialog(second)).toContainText("s1");
  await expectNoViolations(second);
  await arrive(second, "s2");
  await prompt(second).focus();
  await run(second, "echo by-s2");
  await home(second);
  await expect(second.locator("#saved li")).toHaveCount(1);
  await expect(second.locator("#lessons .done")).toHaveCount(0);
  await second.locator(".other-student summary", { hasText: "s1" }).click();
  await expectNoViolations(second);
  second.once("dialog", (question) => {
    expect(question.message()).toContain("s1");
    return question.dismiss();
  });
  await second.locator(".other-student").getByRole("button", { name: "Delete" }).click();
  await second.locator(".other-student a").click();
  await paused(second);
  await expect(second.getByRole("alert")).toContainText("s1");
  await replacing(second, () => next(second).click());
  expect(await arrive(second, "")).toBe(false);
  await expect(idOnScreen(second)).toHaveText("s1");
  await expect(screen(second)).not.toContainText("by-s2");

  // Escape is no answer.
  await page.goto("#lesson=2");
  await dialog(page).waitFor();
  await page.keyboard.press("Escape");
  await page.locator("#lessons .done").click();
  await dialog(page).waitFor();
  await page.keyboard.press("Enter");
  await expect(idOnScreen(page)).toHaveText("s1");
  await expect(page.locator("#lab")).toContainText("finished this before");
});

test("a sandbox offers only the commands of the student who is there", async ({ page }) => {
  await useCourse(page);
  const recalled = async (student: string, typed: string) => {
    const tab = await visit(page, "#lesson=1", student);
    await replacing(tab, () => tab.goto("#sandbox"));
    await click(tab, "Pause");
    await prompt(tab).press("ArrowUp");
    await paused(tab);
    const text = await prompt(tab).inputValue();
    await prompt(tab).fill("");
    await run(tab, `echo ${typed}`);
    await tab.close();
    return text;
  };
  await recalled("s1", "first");
  expect(await recalled("s2", "second")).not.toContain("first");
  expect(await recalled("s1", "third")).toContain("first");
});

test("practice looks like practice, and Restart keeps its seed", async ({ page }) => {
  await useCourse(page);
  await (await visit(page, "#lesson=2", "s1")).close();
  const tab = await visit(page, "#lesson=1&seed=5", "s1");
  await finish(tab);
  await expect(panel(tab)).toContainText("practice");
  await expect(panel(tab).getByRole("button", { name: /hand in/ })).toHaveCount(0);
  expect(await downloaded(tab, () => click(tab, "Download the practice attempt"))).toMatch(/practice-one\.rec$/);
  await home(tab);
  await expect(tab.locator("#lessons .done")).toHaveCount(0);

  const seedOf = async () => {
    await prompt(tab).focus();
    await run(tab, "docker node ls");
    return readFileSync(await downloaded(tab, () => tool(tab, "Download")), "utf8").match(/^seed = .*/m)?.[0];
  };
  await tab.locator("#incidents .tile-extra").first().click();
  await paused(tab);
  const seed = await seedOf();
  await replacing(tab, () => tool(tab, "Restart the lesson"));
  await paused(tab);
  expect([await seedOf(), seed?.length]).toEqual([seed, expect.any(Number)]);
  await expect(idOnScreen(tab)).toContainText("practice");
  await home(tab);
  await expect(tab.locator("#incidents .started")).toHaveCount(0);
  await tab.locator("#incidents a").first().click();
  await paused(tab);
  expect(await seedOf()).not.toBe(seed);
  await home(tab);
  await expect(tab.locator("#incidents .started")).toHaveCount(1);
});

for (const seed of SEEDS) {
  test(`three students take turns, with seed ${seed}`, async ({ page }) => {
    test.setTimeout(600_000);
    let state = seed;
    const draw = <Item>(items: Item[]) => {
      state = (state * 48_271) % 0x7fff_ffff;
      return items[(state >> 4) % items.length] as Item;
    };
    await useCourse(page);
    const files = new Map<string, string>();
    let lines = 0;
    const check = async (tab: Page, student: string) => {
      await expect(idOnScreen(tab)).toHaveText(new RegExp(`^${student}`));
      const others = new RegExp(`by-(?!${student})`);
      await prompt(tab).focus();
      await tab.keyboard.insertText("echo by-");
      await paused(tab);
      await expect(tab.locator("#lab")).not.toContainText(new RegExp(`by-s(?!${student[1]})`));
      await prompt(tab).fill("");
      for (let presses = 0; presses < 3; presses++) {
        await tab.keyboard.press("ArrowUp");
        await paused(tab);
        expect(await prompt(tab).inputValue()).not.toMatch(others);
      }
      await prompt(tab).fill("");
      await run(tab, `echo by-${student}-${++lines}`);
    };
    const actions: Record<string, (tab: Page, student: string) => Promise<unknown>> = {
      link: (tab) =>
        replacing(tab, () =>
          home(tab).then(() =>
            tab
              .locator("#lessons a")
              .nth(draw([0, 1]))
              .click(),
          ),
        ),
      practice: (tab) =>
        replacing(tab, () => home(tab).then(() => tab.evaluate(() => location.assign("#lesson=1&seed=5")))),
      reload: (tab) => tab.reload(),
      restart: (tab) => replacing(tab, () => tool(tab, "Restart the lesson")),
      resume: async (tab) => {
        await home(tab);
        await tab.locator("#resume, #saved a").first().click();
      },
      next: async (tab) => {
        await finish(tab);
        if ((await panel(tab).locator("h2").innerText()) !== "Two") await replacing(tab, () => next(tab).click());
      },
      file: async (tab, student) => {
        const earlier = files.get(student);
        files.set(student, readFileSync(await downloaded(tab, () => tool(tab, "Download")), "utf8"));
        if (earlier) await replacing(tab, () => choose(tab, "earlier.rec", earlier));
      },
    };
    for (let turn = 0; turn < 6; turn++) {
      const student = STUDENTS[turn] ?? draw(STUDENTS);
      const tab = await page.context().newPage();
      tab.on("dialog", (confirmation) => confirmation.accept());
      await tab.goto("");
      await tab.locator("#lessons").waitFor();
      // The start page still shows the last student's work.
      const entry = tab.locator(draw(["#lessons a", "#resume, #lessons a", "#saved a, #lessons a"]));
      await entry.first().click();
      expect(await arrive(tab, student)).toBe(true);
      await check(tab, student);
      for (let step = 0; step < 4; step++) {
        const name = draw(Object.keys(actions));
        await test.step(`${student}: ${name}`, async () => {
          await actions[name]?.(tab, student);
          expect(await arrive(tab, student)).toBe(false);
          await check(tab, student);
        });
      }
      await tab.close();
    }
    const saved = new Set<string>();
    for (const recording of await storedLabs(page)) {
      const owner = recording.match(/note lesson: student (s\d)/)?.[1];
      for (const [line, student] of recording.matchAll(/by-(s\d)-\d+/g)) {
        expect(student).toBe(owner);
        saved.add(line);
      }
    }
    expect(saved.size).toBe(lines);
  });
}
