// Plays a lesson with the mouse, in any language. It follows what the panel offers, not the text of a lesson.

import { readdirSync, readFileSync } from "node:fs";
import type { Locator, Page } from "@playwright/test";
import { expect, inRepository, paused } from "./support";

export const panel = (page: Page) => page.locator(".lesson");
const phase = (page: Page) => panel(page).getAttribute("data-phase");

export async function press(page: Page, control: Locator) {
  await control.click();
  await paused(page);
}

/** The button whose label is the message `id`. */
async function button(page: Page, id: string) {
  const folder = inRepository(`web/locales/${await page.locator("html").getAttribute("lang")}`);
  const messages = readdirSync(folder).map((name) => readFileSync(`${folder}/${name}`, "utf8"));
  const name = new RegExp(`^${id} = (.*)$`, "m").exec(messages.join("\n"))?.[1] ?? id;
  return page.getByRole("button", { name, exact: true });
}

/** Opens the solution, and the hints that come before it. */
async function askForCommands(page: Page) {
  const commands = await button(page, "action_commands");
  if (await commands.isVisible()) return press(page, commands);
  const hint = (await button(page, "action_hint")).or(await button(page, "action_answer"));
  while (await hint.isVisible()) await press(page, hint);
  await press(page, await button(page, "action_solution"));
}

/** Clicks the suggested commands. If they are not enough, or there are none, clicks those of the solution. */
async function work(page: Page) {
  const next = page.locator(".lesson-commands .next");
  const wait = await button(page, "action_wait");
  for (let clicks = 0; clicks < 20 && (await next.isVisible()); clicks++) await press(page, next);
  if ((await phase(page)) === "task") await press(page, wait);
  if ((await phase(page)) !== "task" || (await next.isVisible())) return;
  await askForCommands(page);
  for (const command of await page.locator(".callout .lesson-commands button").all()) {
    if ((await phase(page)) === "task") await press(page, command);
  }
}

interface Plan {
  /** Stops when this many steps are done. */
  steps?: number;
  /** Called before each action, with the phase of the step. */
  onPhase?(phase: string): Promise<void>;
}

export async function study(page: Page, { steps = Number.POSITIVE_INFINITY, onPhase }: Plan = {}) {
  await paused(page);
  const faster = await button(page, "faster");
  await faster.click();
  await faster.click();
  for (let turns = 0; turns < 100; turns++) {
    const current = (await phase(page)) ?? "";
    expect(current).not.toBe("failed");
    expect(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth)).toBe(true);
    await onPhase?.(current);
    if (current === "over" || Number(await panel(page).locator("progress").getAttribute("value")) >= steps) return;
    if (current === "task") {
      await work(page);
    } else if (current === "question") {
      await press(page, page.locator(".lesson-options button").first());
      await press(page, await button(page, "confidence_2"));
    } else {
      await press(page, page.locator(".lesson-actions .primary"));
    }
  }
  throw new Error("the lesson does not end");
}
