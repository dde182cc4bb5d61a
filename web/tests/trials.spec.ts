// The failed trials of lesson 21.

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { panel } from "./student";
import {
  click,
  drop,
  expect,
  expectNoViolations,
  inRepository,
  keepScreenshot,
  LAPTOP,
  PROGRAM,
  paused,
  run,
  shows,
  test,
} from "./support";

test("failed trials come into view, and a click opens one", async ({ page }, info) => {
  mkdirSync(info.outputDir, { recursive: true });
  const recording = info.outputPath("s1.rec");
  execFileSync(PROGRAM, ["learn", "21", "--student", "s1", "--record", recording], {
    input: readFileSync(inRepository("tests/cases/trials/21-start.txt")),
    env: { XDG_DATA_HOME: info.outputDir, XDG_STATE_HOME: info.outputDir },
  });
  await page.setViewportSize(LAPTOP);
  await page.goto("");
  await expect(page.locator(".hero-start")).toBeVisible();
  await drop(page, recording);
  await paused(page);
  await page.locator("#prompt").fill("nano shop.yml");
  await page.keyboard.press("Enter");
  await expect(page.locator(".editor")).toBeVisible();
  await panel(page).getByText("cat example.yml").click();
  await expect(page.locator(".transcript").getByText("healthcheck:")).toBeInViewport();
  await keepScreenshot(page, "example-beside-editor");
  await click(page, "Save and close");
  await expect(page.locator("#prompt")).toBeFocused();
  const secret = "s|PASSWORD: tiger|PASSWORD_FILE: /run/secrets/pw\\n    secrets: [pw]|";
  await run(page, `sed -i '${secret}' shop.yml; echo 'secrets: { pw: { file: pw.txt } }' >> shop.yml`);
  await run(page, "docker stack deploy -c shop.yml shop; wait 1m");
  const first = panel(page).locator(".lesson-trials .callout").first();
  await expect(first).toBeInViewport({ ratio: 1 });
  await keepScreenshot(page, "failed-trials");
  await expectNoViolations(page);
  await page.locator(".lesson-body").evaluate((body) => body.scrollTo(0, body.scrollHeight));
  await run(page, "goal");
  await expect(first).toBeInViewport({ ratio: 1 });

  const time = await page.locator(".timeline-clock").innerText();
  await click(page, "Open trial 3");
  await shows(page, /kill w\d; wait 5m/);
  await run(page, "why");
  await shows(page, /shop_db/);
  await keepScreenshot(page, "open-trial");
  const slider = page.getByRole("slider");
  await slider.press("Home");
  await expect(slider).toHaveAttribute("aria-valuenow", String(await slider.getAttribute("aria-valuemin")));
  await click(page, "Back to your lab");
  await expect(first).toBeInViewport();
  await expect(page.locator(".timeline-clock")).toHaveText(time);

  await click(page, "Open trial 3");
  await click(page, "Compare");
  await expect(panel(page)).toHaveAttribute("data-phase", "task");
});
