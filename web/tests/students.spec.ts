// Students take turns at one browser. No input is saved under another id than the one on screen, or offered to another.

import { readdirSync, readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { panel, press } from "./student";
import {
  choose,
  click,
  continueAs,
  downloaded,
  expect,
  expectNoViolations,
  identify,
  inRepository,
  keepScreenshot,
  paused,
  prompt,
  run,
  screen,
  shareLink,
  test,
  tool,
} from "./support";

/** The third student has no id, and presses only Enter, Back, Forward and reload. */
const STUDENTS = ["s1", "s2"];
const MOVES = ["goBack", "goBack", "goForward", "reload"] as const;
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

const labsOf = async (page: Page, student: string): Promise<string[]> =>
  (await storedLabs(page)).filter((text) => text.includes(`lesson: student ${student}`)).sort();

/** Every stored value that has a student's attempt, progress or history. */
const workOfStudents = (page: Page): Promise<[string, string][]> =>
  page.evaluate(() =>
    Object.entries(localStorage)
      .filter(([key, value]) => /:progress:.*:s\d$|:history-/.test(key) || value.includes("lesson: student s"))
      .sort(),
  );

test("a new visit offers nothing of the last student's until their id is typed", async ({ page }) => {
  await useCourse(page);
  const first = await visit(page, "#lesson=1", "s1");
  await finish(first);
  await replacing(first, () => next(first).click());
  expect(await arrive(first, "")).toBe(false);
  await prompt(first).focus();
  await run(first, "echo by-s1");
  await first.close();

  await page.reload();
  await page.locator(".other-student summary", { hasText: "s1" }).click();
  await page.locator("#lessons").waitFor();
  await expect(page.locator("#resume, #lessons .done, #saved li, .other-student a")).toHaveCount(0);
  await expect(page.getByRole("button", { name: /Download|Delete/ })).toHaveCount(0);
  await expectNoViolations(page);
  await keepScreenshot(page, "folded");

  // Escape is no answer, and Enter alone gives no id.
  await page.goto("#lesson=2");
  await dialog(page).waitFor();
  await expectNoViolations(page);
  await page.keyboard.press("Escape");
  await page.locator("#lessons a").nth(1).click();
  await arrive(page, "");
  await expect(idOnScreen(page)).toHaveText("No student id");
  await expect(screen(page)).not.toContainText("by-s1");

  await home(page);
  await identify(page, "S1");
  await expect(page.locator("#new-id")).toContainText("S1");
  await page.locator(".other-student summary", { hasText: "s1" }).click();
  await keepScreenshot(page, "mistyped");
  await click(page, "Type your id");
  await continueAs(page, "s1");
  await expect(page.locator("#lessons .done")).toHaveCount(1);
  await page.locator("#resume").click();
  await expect(screen(page)).toContainText("by-s1");
});

test("Back and a reload ask for the id of the earlier student", async ({ page }) => {
  await useCourse(page);
  const tab = await visit(page, "#lesson=2", "s1");
  await prompt(tab).focus();
  await run(tab, "echo by-s1");
  const link = await shareLink(tab);
  await click(tab, "Close");
  const before = await labsOf(tab, "s1");
  for (const address of [undefined, link]) {
    if (address) await replacing(tab, () => tab.goto(address));
    await expect(idOnScreen(tab)).toHaveText("s1");
    await paused(tab);
    await idOnScreen(tab).click();
    await continueAs(tab, "s2");
    await expect(idOnScreen(tab)).toHaveText("s2");
    await tab.goBack();
    await dialog(tab).waitFor();
    await tab.reload();
    await expect(dialog(tab)).toContainText("s1");
    await keepScreenshot(tab, "asked");
    await continueAs(tab, "s2");
    if (address) await tab.locator("#lessons a").nth(1).click();
    await paused(tab);
    await prompt(tab).focus();
    await run(tab, "echo by-s2");
    await home(tab);
    await expect(tab.getByRole("button", { name: "Student: s2" })).toBeVisible();
    expect(await labsOf(tab, "s1")).toEqual(before);
    await tab.goto("#lesson=1");
    await paused(tab);
  }
});

test("a file brings its id, and a tab that is returned to forgets it", async ({ page }) => {
  await useCourse(page);
  const first = await visit(page, "#lesson=1", "s1");
  await finish(first);
  const file = await downloaded(first, () => tool(first, "Download"));
  await choose(page, "mine.rec", readFileSync(file));
  await paused(page);
  await replacing(page, () => next(page).click());
  expect(await arrive(page, "")).toBe(false);
  await expect(idOnScreen(page)).toHaveText("s1");

  await page.goto("about:blank");
  await page.goBack();
  expect(await arrive(page, "")).toBe(true);
  await expect(idOnScreen(page)).toHaveText("No student id");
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
    const draw = <Item>(items: readonly Item[]) => {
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
    /** Answers a question with Enter, and presses it in the lesson that opens. */
    const pressEnter = async (tab: Page): Promise<void> => {
      if (new URL(tab.url()).hash) {
        await arrive(tab, "");
        await expect(idOnScreen(tab)).toHaveText("No student id");
        await prompt(tab).press("Enter");
        await paused(tab);
      } else {
        await tab.locator("#lessons").waitFor();
        await expect(tab.locator("#saved")).not.toContainText(/· s\d/);
      }
      await expect(tab.locator(".shell")).not.toContainText("by-s");
    };
    /** Takes over a tab whose history is the last student's, and then opens a new one. */
    const takeTurnWithoutId = async (tab: Page): Promise<void> => {
      const address = tab.url();
      await idOnScreen(tab).click();
      await dialog(tab).waitFor();
      await replacing(tab, () => tab.keyboard.press("Enter"));
      await pressEnter(tab);
      const before = await workOfStudents(tab);
      for (const move of ["goBack", "reload", draw(MOVES), draw(MOVES), draw(MOVES)] as const) {
        const { canGoBack, canGoForward } = await tab.evaluate(() => ({
          canGoBack: navigation.canGoBack,
          canGoForward: navigation.canGoForward,
        }));
        if ((move === "goBack" && !canGoBack) || (move === "goForward" && !canGoForward)) continue;
        await test.step(`no id: ${move}`, async () => {
          const [old] = await tab.locator("#lab").elementHandles();
          await tab[move]();
          if (move !== "reload") await old?.waitForElementState("hidden");
          await pressEnter(tab);
        });
      }
      const other = await page.context().newPage();
      await other.goto(address);
      await pressEnter(other);
      expect(await workOfStudents(other)).toEqual(before);
      await other.close();
    };
    for (let turn = 0; turn < 6; turn++) {
      const student = STUDENTS[turn] ?? draw(STUDENTS);
      const tab = await page.context().newPage();
      tab.on("dialog", (confirmation) => confirmation.accept());
      await tab.goto("");
      await tab.locator("#lessons").waitFor();
      // The start page may offer the attempts that have no id.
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
      await takeTurnWithoutId(tab);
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
