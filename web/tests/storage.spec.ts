// Work survives closed tabs, other tabs and a lost connection, or the page says that it does not.

import { click, downloaded, expect, native, openSandbox, paused, run, screen, shows, test, type } from "./support";

test("a lab survives a closed tab, and can be deleted", async ({ page, context }) => {
  await openSandbox(page);
  await run(page, "echo before-closing");
  await page.close();
  const later = await context.newPage();
  await later.goto("");
  await later.locator("#saved a").click();
  await shows(later, "before-closing");
  await later.goBack();
  later.on("dialog", (dialog) => dialog.accept());
  await click(later, "Delete");
  await expect(later.locator("#saved a")).toHaveCount(0);
});

test("two tabs on one lab both keep their work", async ({ page, context }) => {
  await openSandbox(page);
  await run(page, "echo in-common");
  const other = await context.newPage();
  await openSandbox(other, `#lab=${await page.evaluate(() => history.state.lab)}`);
  await run(other, "echo second-tab");
  await page.waitForFunction(() => JSON.stringify(localStorage).includes("second-tab"));
  await run(page, "echo first-tab");
  for (const [tab, own, foreign] of [
    [page, "first-tab", "second-tab"],
    [other, "second-tab", "first-tab"],
  ] as const) {
    await tab.reload();
    await shows(tab, new RegExp(`in-common.*${own}`));
    await expect(screen(tab)).not.toContainText(foreign);
  }
});

test("a lab closed during a command reopens at its prompt, and says so", async ({ page }) => {
  await page.goto("#lesson=3&seed=1");
  await click(page, "Start");
  await paused(page);
  await type(page, "docker service create --name stuck --constraint node.role==none nginx");
  await page.waitForFunction(() => JSON.stringify(localStorage).includes("stuck"));
  await page.reload();
  await shows(page, "has been interrupted");
  await run(page, "echo $((1234 * 2))");
  await shows(page, "2468");
});

test("a branch that does not fit in the storage leaves the stored lab whole", async ({ page }) => {
  await openSandbox(page);
  await run(page, `echo stored-${"x".repeat(300)} > a`);
  await page.evaluate(FAILURES.full);
  await run(page, "undo");
  await expect(page.getByText("Not saved", { exact: true })).toBeVisible();
  expect(await page.evaluate(() => JSON.stringify(Object.entries(localStorage)).includes("echo stored-"))).toBe(true);

  await page.evaluate(() => {
    for (const key of Object.keys(localStorage)) if (key.startsWith("filler")) localStorage.removeItem(key);
  });
  await run(page, "echo branch");
  await expect(page.getByText("Not saved", { exact: true })).toBeHidden();
  await page.goto("");
  await expect(page.locator("#saved a")).toContainText(["echo branch", "echo stored-"]);
});

const FAILURES = {
  full: () => {
    for (let size = 1 << 23; size; size >>= 1) {
      try {
        localStorage.setItem(`filler-${size}`, "x".repeat(size));
      } catch {
        // A smaller value may still fit.
      }
    }
  },
  disabled: () => {
    Object.defineProperty(window, "localStorage", {
      get() {
        throw new DOMException("Access is denied", "SecurityError");
      },
    });
  },
};

for (const [state, breakStorage] of Object.entries(FAILURES)) {
  test(`with ${state} storage, the page warns and the lab can be downloaded`, async ({ page }) => {
    await page.addInitScript(breakStorage);
    await openSandbox(page);
    await run(page, "echo only-in-memory");
    await expect(page.getByRole("alert")).toContainText(`storage is ${state}`);
    await expect(page.getByText("Not saved", { exact: true })).toBeVisible();
    expect(native("shot", await downloaded(page, () => click(page, "Download")))).toContain("only-in-memory");
  });
}

test("the site works offline after the first visit", async ({ page, context, server }) => {
  await page.goto("");
  await expect(page.getByText("Available offline")).toBeVisible();
  server.stop();
  const offline = await context.newPage();
  await openSandbox(offline, "index.html#sandbox");
  await run(offline, "docker node ls");
  await shows(offline, "MANAGER STATUS");
});
