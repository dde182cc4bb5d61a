// What a screen reader is given to speak.

import type { Page } from "@playwright/test";
import type { OutputLine } from "../src/generated";
import { addedLines } from "../src/speech/output";
import { click, DESKTOP, expect, keys, nextStop, openSandbox, paused, run, test, type } from "./support";

const LIVE_REGIONS = "[aria-live], [role=log], [role=status], [role=alert], output";

declare const spoken: string[];

test.beforeEach(({ page }) =>
  page.addInitScript(() => {
    const messages: string[] = [];
    Object.assign(window, { spoken: messages });
    new MutationObserver((changes) => {
      for (const { target, addedNodes } of changes) {
        if (target !== document.getElementById("announcer")) continue;
        for (const node of addedNodes) messages.push(...(node.textContent?.split("\n") ?? []));
      }
    }).observe(document, { childList: true, subtree: true });
  }),
);

/** Waits for a sentence, and returns the lines that were announced since the last call. */
async function heard(page: Page, last: string | RegExp): Promise<string[]> {
  await expect.poll(() => page.evaluate(() => spoken.join("\n"))).toMatch(last);
  return page.evaluate(() => spoken.splice(0));
}

async function answer(page: Page, line: string, last: string | RegExp): Promise<string[]> {
  // In its screen reader mode, xterm.js takes only key presses.
  await keys(page, `${line}\n`);
  await paused(page);
  return heard(page, last);
}

async function chooseMode(page: Page, mode: string): Promise<void> {
  await click(page, mode);
  if (mode === "Terminal") {
    await page.locator(".xterm-rows").waitFor();
    await click(page, "Screen reader mode");
  }
  await expect(page.locator("#lab textarea")).toBeFocused();
  await paused(page);
}

async function expectOneLiveRegion(page: Page): Promise<void> {
  await expect(page.locator(LIVE_REGIONS)).toHaveId("announcer");
}

for (const mode of ["Diagram", "Terminal"]) {
  test(`each answer is spoken once and in order, also with a full scrollback, in ${mode} mode`, async ({ page }) => {
    await openSandbox(page);
    await chooseMode(page, mode);
    await answer(page, "echo start", /^start$/m);
    const table = await answer(page, "docker node ls", "w3");
    expect(table.map((row) => row.split(", ")[1])).toEqual(["HOSTNAME", "m1", "m2", "m3", "w1", "w2", "w3"]);

    for (const round of [1, 2]) {
      const numbers = await answer(page, "seq 500", "500");
      expect(numbers.length, `round ${round}`).toBeGreaterThan(390);
      expect(numbers).toEqual(numbers.map((_, index) => String(501 - numbers.length + index)));
    }
    for (const line of ["echo hello", "echo hello", "clear; echo hello", "clear; echo hello"]) {
      expect(await answer(page, line, "hello")).toEqual(["hello"]);
    }
    expect(await answer(page, "wait 5s", "wait")).toEqual(["Finished without output: wait 5s"]);
    await keys(page, "docker nod\t");
    expect(await heard(page, "node")).toEqual(["docker node "]);
    await expectOneLiveRegion(page);
  });

  test(`a lesson's new text follows the answer, in ${mode} mode`, async ({ page }) => {
    // The terminal UI's lesson then has no further pages for Enter to turn.
    await page.setViewportSize(DESKTOP);
    await page.goto("#lesson=1&seed=1");
    await chooseMode(page, mode);
    await heard(page, "orchestrator");
    await answer(page, "", "docker run -d");
    await answer(page, "docker run -d --name web --publish 8010:80 nginx:1.25", "container ID");
    await answer(page, "", "open http");
    const done = (await answer(page, "open http://h1:8010", "responded")).join("\n");
    expect(done).toMatch(/^nginx from .*The nginx container on h1 responded/s);
    expect(done.match(/nginx from/g)).toHaveLength(1);
    const question = await answer(page, "", "One of the swarm nodes");
    expect(question.join("\n")).toMatch(/Which host.*None.*One of the swarm nodes/s);
    await expectOneLiveRegion(page);
  });
}

test("a step is not repeated, unless the student asks for its goals", async ({ page }) => {
  await page.goto("#lesson=1&seed=1");
  await paused(page);
  const goals = (await answer(page, "", "To do")).filter((line) => line.startsWith("To do"));
  expect(await answer(page, "echo hello", "hello")).toEqual(["hello"]);
  expect(await answer(page, "goal", "To do")).toEqual(goals);
  const hint = await answer(page, "hint", "Hint 1");
  expect(hint).toEqual((await page.locator(".callout.hint").innerText()).split(/\n+/));
});

test("a command that waits for input is spoken, and undo or a new width does not repeat old answers", async ({
  page,
}) => {
  await openSandbox(page);
  await answer(page, "echo first", /^first$/m);
  await type(page, "docker run -it alpine sh");
  await heard(page, "/ #");
  await type(page, "echo $((6 * 7))");
  expect(await heard(page, "42")).toEqual(["/ # echo $((6 * 7))", "42"]);
  await answer(page, "exit", "exit");
  await answer(page, "touch file", "touch");
  const undone = await answer(page, "undo", "touch file");
  expect(undone.join("\n")).not.toMatch(/first|42/);
  await page.setViewportSize({ width: 1920, height: 950 });
  await paused(page);
  expect(await answer(page, "echo last", "last")).toEqual(["last"]);
});

test("a verdict and the caption of a presentation are spoken", async ({ page }) => {
  await openSandbox(page);
  await run(page, "kill m2; kill m3; wait 30s");
  await heard(page, await page.locator(".status-tag").nth(1).innerText());
  await page.goto("#scenario=demo-node-failure&present");
  await page.locator(".slide").waitFor();
  await nextStop(page, 1);
  await heard(page, await page.locator(".slide-caption").innerText());
  await expectOneLiveRegion(page);
});

test("the diagram has a role in which screen readers pass on the arrow keys", async ({ page }) => {
  await openSandbox(page);
  await page.getByRole("toolbar").press("ArrowDown");
  await expect(page.getByRole("toolbar").locator(":focus")).toHaveAccessibleName(/\w/);
});

test("of redrawn progress, only the changed lines are new", () => {
  const lines = (...texts: string[]) =>
    texts.map((text): OutputLine => [text, false, text[0] === "$" ? "$ " : null, null, false]);
  const before = lines("old", "$ create", "id", "1/2: starting", "2/2: running");
  const after = lines("$ create", "id", "1/2: running", "2/2: running", "$ again", "2/2: running");
  expect(addedLines(before, after)).toEqual(lines("1/2: running", "$ again", "2/2: running"));
});
