// Labs and links that the site of release 993ca13 stored still open.

import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { click, expect, inRepository, openSandbox, paused, run, shows, test } from "./support";

const fixture = (name: string) => readFileSync(inRepository(`tests/compat/993ca13/web/${name}`), "utf8");

/** Opens the start page with the stored `localStorage`. */
async function restoreStorage(page: Page) {
  const stored: Record<string, string> = JSON.parse(fixture("storage.json")).localStorage;
  await page.goto("");
  await page.evaluate((entries) => {
    for (const [key, value] of entries) localStorage.setItem(key, value);
  }, Object.entries(stored));
  await page.reload();
}

async function expectSandboxState(page: Page) {
  await run(page, "docker service inspect kept --format 'kept={{.Spec.Mode.Replicated.Replicas}} replicas'");
  await shows(page, "kept=4 replicas");
  await run(page, "docker node ls --filter name=w1 --format '{{.Hostname}}={{.Status}}'");
  await shows(page, "w1=Down");
}

test("the stored labs are listed, and the sandbox opens with its state", async ({ page }) => {
  await restoreStorage(page);
  const labs = page.locator("#saved a");
  await expect(labs).toContainText(["Sandbox", "Services, tasks and containers"]);
  await labs.first().click();
  await click(page, "Pause");
  await paused(page);
  await expectSandboxState(page);
});

test("the stored lesson resumes", async ({ page }) => {
  await restoreStorage(page);
  await expect(page.locator("#lessons a").nth(2)).toContainText("In progress");
  await page.locator("#saved a").last().click();
  await paused(page);
  await expect(page.locator(".lesson-head")).toContainText("Lesson 3 · Step");
  await shows(page, "docker node ls");
});

test("a shared link opens with its state", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt").trim());
  await expectSandboxState(page);
});
