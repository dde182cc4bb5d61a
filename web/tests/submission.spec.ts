// Every way of handing in gives the best version, and no saved work vanishes without a word.
// The labs of f45fd38 have a pass of lesson 5 with 53 points, and a later branch with 12.

import { basename } from "node:path";
import type { Page } from "@playwright/test";
import {
  click,
  downloaded,
  expect,
  expectNoViolations,
  gradeOf,
  identify,
  keepScreenshot,
  openSandbox,
  PHONE,
  paused,
  restoreStorage,
  run,
  SMALL_LAPTOP,
  screen,
  shows,
  test,
  tool,
  type,
} from "./support";

const PREFIX = "swarmlab:/swarmlab/:";
const PASS = "c6osu907n1k1";
const BRANCH = "c6osu907n1k2";
const BEST = { student: "s1", state: "passed", points: "53" };

const notices = (page: Page) => page.locator("#notices");
const attempt = (page: Page) => page.locator("#saved li:not(.damaged)", { hasText: "Scheduling and scaling" });
const home = (page: Page) => page.getByRole("link", { name: "swarmlab" }).click();
const download = (page: Page) => downloaded(page, () => tool(page, "Download"));
const downloadRow = (page: Page) =>
  downloaded(page, () => attempt(page).getByRole("button", { name: "Download" }).click());

async function open(page: Page, address: string) {
  await page.goto(address);
  await paused(page);
}

/** Replaces a stored lab, and returns its old value. */
async function edit(page: Page, id: string, change: (text: string) => string) {
  const key = `${PREFIX}lab:${id}`;
  const old = await page.evaluate((key) => localStorage.getItem(key) ?? "", key);
  await page.evaluate(({ key, value }) => localStorage.setItem(key, value), { key, value: change(old) });
  return old;
}

const withFields = (fields: object) => (text: string) => JSON.stringify({ ...JSON.parse(text), ...fields });

test.describe("with a pass and a worse branch", () => {
  test.use({ viewport: SMALL_LAPTOP });
  test.beforeEach(async ({ page }) => {
    await restoreStorage(page, "f45fd38");
    await identify(page, "s1");
  });

  test("Download, save and the start page all hand in the pass", async ({ page }) => {
    await open(page, `#lab=${PASS}`);
    await run(page, "seek 70s");
    await run(page, "echo again > notes.txt");
    await click(page, "Start a branch");
    await shows(page, "echo again");
    await paused(page);
    await page.reload();
    await paused(page);
    const file = await download(page);
    expect(basename(file)).toBe("s1-spread-scale.rec");
    expect(gradeOf(file)).toMatchObject(BEST);
    await expect(notices(page)).toContainText("53 of 58");
    await keepScreenshot(page, "downloaded");

    const version = await downloaded(page, () => click(page, "Also download the open version"));
    expect(version).not.toBe(file);
    expect(gradeOf(version)).toMatchObject({ state: "open", points: "12" });
    const saved = await downloaded(page, () => type(page, "save s1.rec"));
    expect(basename(saved)).toBe("s1.rec");
    expect(gradeOf(saved)).toMatchObject(BEST);
    await paused(page);
    await expect(notices(page)).toContainText(/s1\.rec.*53 of 58/);
    await run(page, "echo later");
    await expect(notices(page)).not.toContainText("53 of 58");
    await home(page);
    expect(gradeOf(await downloadRow(page))).toMatchObject(BEST);
  });

  test("a branch cannot start in the lesson's setup", async ({ page }) => {
    await open(page, `#lab=${PASS}`);
    await run(page, "seek 20s");
    for (const line of ["kill w1", "fork"]) {
      await run(page, line);
      await expect(page.getByRole("dialog")).toHaveCount(0);
      await expect(page.locator(".timeline-past")).toBeVisible();
    }
    await expect(page.locator(".console")).toContainText("before the lesson");
    await keepScreenshot(page, "refused");
    expect(gradeOf(await download(page))).toMatchObject(BEST);
    await home(page);
    await expect(page.locator("#saved li")).toHaveCount(2);
  });

  test("a replay decides what is best, whatever score is stored", async ({ page }) => {
    await edit(page, PASS, withFields({ score: undefined, format: undefined }));
    await edit(page, BRANCH, withFields({ score: { passed: true, points: 58, most: 58 } }));
    await page.reload();
    expect(gradeOf(await downloadRow(page))).toMatchObject(BEST);
    await open(page, `#lab=${BRANCH}`);
    expect(gradeOf(await download(page))).toMatchObject(BEST);
  });

  test("progress follows from the attempts, and another student gets neither it nor the pass", async ({ page }) => {
    await page.evaluate((key) => localStorage.removeItem(key), `${PREFIX}progress:spread-scale:s1`);
    await page.reload();
    const badge = page.locator("#lessons .tile-badge").nth(4);
    await expect(badge).toHaveClass(/assisted/);
    await click(page, "Student: s1");
    await page.getByRole("textbox", { name: "Student id" }).fill("s2");
    await click(page, "Continue");
    await expect(badge).toHaveClass(/new/);
    await badge.click();
    await click(page, "Start");
    await paused(page);
    expect(gradeOf(await download(page))).toMatchObject({ student: "s2", points: "0" });
    await home(page);
    await expect(attempt(page)).toHaveCount(1);
    await expect(page.locator(".other-student")).toContainText("s1");
  });

  test("the versions of an attempt share a row, and each can be opened or deleted", async ({ page }) => {
    await open(page, `#lab=${BRANCH}`);
    for (const number of [1, 2, 3]) {
      await run(page, `echo change-${number} > a`);
      await run(page, "undo");
    }
    await home(page);
    await expect(attempt(page).getByRole("link")).toHaveText([/Passed · 53 of 58/]);
    await attempt(page).locator("summary").click();
    const stored = () => page.evaluate(() => Object.keys(localStorage).filter((key) => key.includes(":lab:")).length);
    const count = await stored();
    expect(count).toBeGreaterThanOrEqual(6);
    await expect(page.locator("#saved").getByRole("link")).toHaveCount(count);
    await expectNoViolations(page);
    await page.setViewportSize(PHONE);
    await attempt(page).scrollIntoViewIfNeeded();
    await keepScreenshot(page, "versions");
    await attempt(page).getByRole("link").nth(2).click();
    await shows(page, "change-3");
    await expect(screen(page)).not.toContainText("change-2");
    await keepScreenshot(page, "version");

    await page.goBack();
    page.on("dialog", (dialog) => dialog.accept());
    await attempt(page).locator("summary").click();
    await attempt(page).getByRole("button", { name: "Delete" }).last().click();
    await expect(page.locator("#saved a")).toHaveCount(count - 1);
    await attempt(page).getByRole("button", { name: "Delete" }).first().click();
    await expect(attempt(page)).toHaveCount(0);
    expect(await stored()).toBe(1);
  });

  const DAMAGE = {
    value: (text: string) => text.slice(0, 9000),
    recording: (text: string) => withFields({ recording: JSON.parse(text).recording.slice(0, 9000) })(text),
  };
  for (const [part, damage] of Object.entries(DAMAGE)) {
    test(`a pass with a truncated ${part} is named and kept`, async ({ page }) => {
      const intact = await edit(page, PASS, damage);
      await page.reload();
      await expect(page.locator("#saved .damaged")).toContainText(PASS);
      await attempt(page).scrollIntoViewIfNeeded();
      await keepScreenshot(page, "damaged");
      await open(page, "#lesson=5");
      await expect(page.locator(".shell")).toContainText(PASS);
      await run(page, "echo more > a");
      expect(gradeOf(await download(page))).toMatchObject({ state: "open" });
      await expect(notices(page)).toContainText(PASS);

      expect(await edit(page, PASS, () => intact)).toBe(damage(intact));
      expect(gradeOf(await download(page))).toMatchObject(BEST);
    });
  }
});

test.describe("without the simulator", () => {
  test.use({ serviceWorkers: "block" });

  test("saved work can still be downloaded", async ({ page, context }) => {
    await context.route("**/*.wasm.bin", (route) => route.fulfill({ body: "" }));
    await restoreStorage(page, "f45fd38");
    await identify(page, "s1");
    const button = page.locator("#saved li", { hasText: "Passed" }).getByRole("button", { name: "Download" });
    expect(gradeOf(await downloaded(page, () => button.click()))).toMatchObject(BEST);
  });
});

for (const answer of ["granted", "refused", "unavailable"]) {
  test(`the first save asks for persistent storage, which is ${answer}`, async ({ page }) => {
    await page.addInitScript((answer) => {
      const persist = async () => {
        sessionStorage.requests = Number(sessionStorage.requests ?? 0) + 1;
        return answer === "granted";
      };
      const value = answer === "unavailable" ? undefined : { persist, persisted: async () => false };
      Object.defineProperty(navigator, "storage", { value });
    }, answer);
    const requests = () => page.evaluate(() => Number(sessionStorage.requests ?? 0));
    const warnings = answer === "granted" ? 0 : 1;
    await openSandbox(page);
    expect(await requests()).toBe(0);
    await run(page, "echo one");
    await run(page, "echo two");
    expect(await requests()).toBe(answer === "unavailable" ? 0 : 1);
    await expect(page.getByRole("button", { name: /may delete.*Download/ })).toHaveCount(warnings);
    await home(page);
    await expect(page.locator("#saved")).toBeVisible();
    await expect(page.getByText(/may delete.*Download/)).toHaveCount(warnings);
  });
}

test("watching and presenting never ask for persistent storage", async ({ page }) => {
  await page.addInitScript(() => {
    navigator.storage.persist = async () => {
      sessionStorage.hasAsked = true;
      return false;
    };
  });
  const hasAsked = () => page.evaluate(() => "hasAsked" in sessionStorage);
  const warning = page.getByRole("button", { name: /may delete.*Download/ });
  await openSandbox(page, "#traffic");
  await expect(warning).toBeVisible();
  await page.reload();
  await expect(warning).toBeVisible();
  await home(page);
  await expect(page.locator("#saved")).toBeVisible();

  await page.goto("#scenario=demo-quorum-loss&present");
  await expect(page.locator(".slide")).toBeVisible();
  await page.keyboard.type("kill w1\n");
  await page.waitForFunction(() =>
    Object.values(localStorage).some((item) => /fingerprint.*kill w1|kill w1.*fingerprint/s.test(item)),
  );
  await paused(page);
  expect(await hasAsked()).toBe(false);

  await click(page, "Stop presenting");
  await run(page, "kill w2");
  await expect.poll(hasAsked).toBe(true);
});
