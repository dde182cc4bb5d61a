// Labs and links that the site of each release stored still open.

import type { Page } from "@playwright/test";
import { click, expect, fixture, identify, openSandbox, paused, restoreStorage, run, shows, test } from "./support";

async function expectSandboxState(page: Page, service = "kept") {
  await run(page, `docker service inspect ${service} --format 'kept={{.Spec.Mode.Replicated.Replicas}} replicas'`);
  await shows(page, "kept=4 replicas");
  await run(page, "docker node ls --filter name=w1 --format '{{.Hostname}}={{.Status}}'");
  await shows(page, "w1=Down");
}

test("the stored labs are listed, and the sandbox opens with its state", async ({ page }) => {
  await restoreStorage(page);
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toContainText(["Sandbox", "Services, tasks and containers"]);
  await labs.first().click();
  await click(page, "Pause");
  await paused(page);
  await expectSandboxState(page);
});

test("the stored lesson resumes", async ({ page }) => {
  await restoreStorage(page);
  await identify(page, "s1");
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

test("the three labs of dde44de are listed, and open with their state", async ({ page }) => {
  await restoreStorage(page, "dde44de");
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toContainText(["Sandbox", "Incident", "Recovering from quorum loss"]);

  await page.locator("#lessons a", { hasText: "In progress" }).click();
  await paused(page);
  await expect(page.locator(".lesson-head")).toContainText("Lesson 9 · Step 3");
  await expect(page.locator(".student")).toHaveText("s1");
  await expect(page.locator(".stage")).toContainText("no quorum");

  await page.goBack();
  await page.locator("#incidents a").first().click();
  await paused(page);
  await expect(page.locator(".stage")).toBeEmpty();
  await run(page, "docker service ls --format '{{.Name}}={{.Replicas}}'");
  await shows(page, "catalog=0/3");

  await page.goBack();
  await labs.filter({ hasText: "Sandbox" }).click();
  await click(page, "Pause");
  await paused(page);
  await run(page, "ls");
  await shows(page, "kept.yml");
  await expectSandboxState(page, "kept_web");
});

test("a shared link of dde44de opens with its state", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt", "dde44de").trim());
  await expectSandboxState(page, "kept_web");
});

async function expectRolledBackSwarm(page: Page) {
  await run(page, "docker service inspect web --format 'web={{.Spec.Mode.Replicated.Replicas}} replicas'");
  await shows(page, "web=6 replicas");
  await expect(page.getByRole("switch")).toBeChecked();
}

test("the three labs of f45fd38 are listed, and its swarm opens under traffic", async ({ page }) => {
  await restoreStorage(page, "f45fd38");
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toContainText([/Scheduling and scaling.*53 of 58/, "12 of 58", "A swarm under traffic"]);
  await labs.last().click();
  await click(page, "Pause");
  await paused(page);
  await expectRolledBackSwarm(page);
});

test("a shared link of f45fd38 opens with its state", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt", "f45fd38").trim());
  await expectRolledBackSwarm(page);
});

async function expectProject(page: Page) {
  await run(page, "echo copy=$(vagrant ssh node-a -c 'cat /tmp/one.txt') files=$(ls /vagrant/app)");
  await shows(page, "copy=copied files=Dockerfile app.bin");
}

test("the four labs of f999f1b are listed with its progress, and its project opens", async ({ page }) => {
  await restoreStorage(page, "f999f1b");
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toHaveCount(4);
  for (const score of ["76 of 76", "126 of 126", "34 of 126"]) {
    await expect(labs.filter({ hasText: score })).toHaveCount(1);
  }
  for (const lesson of [1, 6]) {
    await expect(page.locator("#lessons a").nth(lesson - 1)).toContainText("Completed");
  }
  await labs.filter({ hasText: "project.rec" }).click();
  await click(page, "Pause");
  await paused(page);
  await expectProject(page);
});

test("a shared link of f999f1b opens with its project", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt", "f999f1b").trim());
  await expectProject(page);
});

async function expectLostWorker(page: Page) {
  await run(page, "docker node ls --filter name=w3 --format '{{.Hostname}}={{.Status}}'");
  await shows(page, "w3=Down");
}

test("the four labs of 2db997a are listed, and its free lab opens", async ({ page }) => {
  await restoreStorage(page, "2db997a");
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toHaveCount(4);
  for (const score of ["76 of 76", "121 of 126", "44 of 76"]) {
    await expect(labs.filter({ hasText: score })).toHaveCount(1);
  }
  await labs.filter({ hasText: "Sandbox" }).click();
  await click(page, "Pause");
  await paused(page);
  await expectLostWorker(page);
});

test("a shared link of 2db997a opens with its state", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt", "2db997a").trim());
  await expectLostWorker(page);
});

async function expectLibrary(page: Page) {
  await run(page, "docker node ls --filter name=worker02 --format '{{.Hostname}}={{.Status}}'");
  await shows(page, "worker02=Down");
  await run(page, "ssh worker01 cat /vagrant/secrets/token.txt");
  await shows(page, "DUMMY_token");
}

test("the five labs of 2a8c478 are listed, and its project opens", async ({ page }) => {
  await restoreStorage(page, "2a8c478");
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toHaveCount(5);
  for (const score of ["71 of 76", "24 of 102", "76 of 76", "54 of 54"]) {
    await expect(labs.filter({ hasText: score })).toHaveCount(1);
  }
  await labs.filter({ hasNotText: /\d+ of \d+/ }).click();
  await click(page, "Pause");
  await paused(page);
  await expectLibrary(page);
});

test("a shared link of 2a8c478 opens with its project", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt", "2a8c478").trim());
  await expectLibrary(page);
});

async function expectContinuedPrompt(page: Page) {
  await run(page, 'echo "prompt $(hostname) $PWD $TAG, file $(cat /tmp/day2)"');
  await shows(page, "prompt w1 /etc 1.26, file w1 /etc 1.26");
}

test("the labs of 71a8730 are listed, and its continued lab keeps its prompt", async ({ page }) => {
  await restoreStorage(page, "71a8730");
  await identify(page, "s1");
  const labs = page.locator("#saved a");
  await expect(labs).toHaveCount(4);
  // An open attempt without points shows no score.
  for (const result of ["54 of 54", "34 of 54", /Notes that survive.*In progress$/]) {
    await expect(labs.filter({ hasText: result })).toHaveCount(1);
  }
  await labs.filter({ hasNotText: /\d+ of \d+|In progress/ }).click();
  await click(page, "Pause");
  await paused(page);
  await expectContinuedPrompt(page);
});

test("a shared link of 71a8730 opens at its prompt", async ({ page }) => {
  await openSandbox(page, fixture("link-fragment.txt", "71a8730").trim());
  await expectContinuedPrompt(page);
});
