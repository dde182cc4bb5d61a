// The page shows what a step is about.

import {
  expect,
  expectNoViolations,
  keepScreenshot,
  nextStop,
  openSandbox,
  PHONE,
  paused,
  prompt,
  run,
  SMALL_LAPTOP,
  test,
} from "./support";

test.use({ viewport: PHONE });

test("a slide is a transcript, and shows the uncommitted entry of a partitioned leader", async ({ page }) => {
  await page.goto("");
  await page.locator('#presentations a[href*="partition"]').click();
  await paused(page);
  await expect(page.locator(".slide-caption")).toBeVisible();
  await keepScreenshot(page, "0");
  for (const [index, uncommitted] of [0, 0, 1, 1, 0, 0].entries()) {
    await nextStop(page, index + 1);
    await expect(page.locator(".entry-uncommitted")).toHaveCount(uncommitted);
    const clipped = await page
      .locator(".diagram-canvas, .raft-logs, .reading")
      .evaluateAll((boxes) =>
        boxes
          .filter((box) => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1)
          .map((box) => box.className),
      );
    expect(clipped).toEqual([]);
    await keepScreenshot(page, String(index + 1));
  }
  await expect(page.locator(".slide-terminal")).toContainText(/\$ docker service ls.*6\/6.*\$ load/);
  await expect(page.locator(".raft-logs tbody tr")).toHaveCount(3);
  await expectNoViolations(page);
});

test("a lesson on scheduling draws the reservations", async ({ page }) => {
  await page.setViewportSize(SMALL_LAPTOP);
  await page.goto("#lesson=19&seed=1");
  await page.locator(".lesson-actions .primary").click();
  await expect(page.locator(".reserved-cpu")).toHaveCount(5);
  await keepScreenshot(page, "reservations");
});

for (const viewport of [SMALL_LAPTOP, PHONE]) {
  test(`the first step shows the container ID at the end of its output, at width ${viewport.width}`, async ({
    page,
  }) => {
    await page.setViewportSize(viewport);
    await page.goto("#lesson=1&seed=1");
    await page.locator(".lesson-actions .primary").click();
    await page.locator(".lesson-commands .next").click();
    await expect(page.locator(".lesson")).toHaveAttribute("data-phase", "done");
    const evidence = page.locator("[data-evidence]");
    await expect(evidence).toHaveText(/^[0-9a-f]{64}$/);
    await expect(evidence).toBeInViewport({ ratio: 0.99 });
    await keepScreenshot(page, "evidence");
  });
}

test("a phone shows what to break on its first screen", async ({ page }) => {
  await page.goto("#traffic");
  await expect(page.locator(".suggestion-fault").last()).toBeInViewport();
  await expect(page.locator(".host-name").last()).toBeInViewport();
  await keepScreenshot(page, "traffic");
});

test("the lesson on spreading marks the host that runs a busy loop", async ({ page }) => {
  await page.setViewportSize(SMALL_LAPTOP);
  await page.goto("#lesson=5&seed=1");
  await page.locator(".lesson-actions .primary").click();
  await expect(page.locator(".host:has(.note) .host-name")).toHaveText(["w3"]);
  await expect(page.locator(".note")).toContainText("sums");
  await keepScreenshot(page, "busy");
});

test("on a small laptop, the console has ten lines beside the whole cluster and its charts", async ({ page }) => {
  await page.setViewportSize(SMALL_LAPTOP);
  await openSandbox(page, "#traffic");
  await run(page, "docker service update -d --image redis:7 web; wait 10s; seq 9");
  const lines = page.locator(".console-output > div");
  await expect(lines.last()).toHaveText("9");
  await lines.last().scrollIntoViewIfNeeded();
  for (const line of (await lines.all()).slice(-10)) await expect(line).toBeInViewport({ ratio: 0.9 });
  for (const host of await page.locator(".host-frame").all()) await expect(host).toBeInViewport({ ratio: 0.99 });
});

for (const viewport of [SMALL_LAPTOP, PHONE]) {
  test(`the policy lab is labelled at width ${viewport.width}, and its fault costs binpack more`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await openSandbox(page, "#policies");
    await keepScreenshot(page, "before");
    await expect(page.locator(".task text")).toHaveText(Array(22).fill(/^(web|api|cache)/));
    await expect(page.locator(".reserved")).toHaveText(Array(16).fill(/^(CPU|MEM)\d+%$/));
    await expect(page.locator(".suggestion-fault")).toBeInViewport();
    await expect(page.getByRole("button", { name: "Play", exact: true })).toBeInViewport({ ratio: 1 });
    await page.locator(".suggestion-fault").click();
    await paused(page);
    await prompt(page).focus();
    await run(page, "wait 4s");
    await keepScreenshot(page, "after");
    const lost = page.getByRole("row", { name: /^Max tasks lost per node/ }).getByRole("cell");
    const [swarm = 0, binpack = 0] = (await lost.allInnerTexts()).map(Number);
    expect(swarm).toBeGreaterThan(0);
    expect(binpack).toBeGreaterThan(swarm);
    await page.locator(".suggestion-repair").click();
    await expect(page.locator(".host-off")).toHaveCount(0);
  });
}
