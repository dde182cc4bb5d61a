// The editor behind `nano`.

import {
  click,
  downloaded,
  expect,
  keys,
  native,
  openSandbox,
  paused,
  prompt,
  replaceText,
  run,
  shows,
  test,
} from "./support";

test("a stack file is written, corrected and deployed, and replays natively", async ({ page }) => {
  await openSandbox(page);
  await run(page, "nano stack.yml");
  const text = page.getByRole("textbox", { name: "stack.yml" });
  await expect(text).toBeFocused();
  await keys(page, "services:\n\tshop:\n\timag: nginx");
  await expect(page.locator(".cm-error-line")).toHaveText("imag: nginx");
  await expect(page.locator(".cm-error-message")).toContainText("imag is not allowed");
  await replaceText(text, "services:\n  shop:\n    image: nginx\n");
  await expect(page.locator(".cm-error-line")).toHaveCount(0);
  await page.keyboard.press("Control+x");
  await page.getByRole("dialog").getByRole("button", { name: "Save and close" }).click();
  await expect(prompt(page)).toBeFocused();
  await paused(page);

  await run(page, "edit stack.yml");
  await replaceText(text, "discarded");
  await click(page, "Close the editor");
  await click(page, "Discard");
  await expect(prompt(page)).toBeFocused();
  await paused(page);
  await run(page, "docker stack deploy -c stack.yml app");
  await shows(page, "Creating service app_shop");
  expect(native("shot", await downloaded(page, () => click(page, "Download")))).toContain("app_shop");
});

test("unsaved text is not left behind without a warning", async ({ page }) => {
  const asked: string[] = [];
  page.on("dialog", (dialog) => asked.push(dialog.type()) && dialog.dismiss());
  await openSandbox(page);
  await run(page, "nano a.yml");
  const text = page.getByRole("textbox", { name: "a.yml" });
  await replaceText(text, "typed");
  await paused(page);
  await page.evaluate(() => location.reload());
  await expect.poll(() => asked).toEqual(["beforeunload"]);
  await page.getByRole("link", { name: "swarmlab" }).click();
  await expect.poll(() => asked).toEqual(["beforeunload", "confirm"]);
  await expect(text).toHaveText("typed");

  await click(page, "Save");
  await paused(page);
  await page.reload();
  await shows(page, "The editor of `nano a.yml` was open");
  await click(page, "Pause");
  await run(page, "echo [$(cat a.yml)]");
  await shows(page, "[typed]");
  expect(asked).toHaveLength(2);
});
