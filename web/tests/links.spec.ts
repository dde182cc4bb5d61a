// Links to scenarios and shared labs.

import { randomBytes } from "node:crypto";
import { gzipSync } from "node:zlib";
import { choose, click, expect, openSandbox, run, shareLink, shows, test } from "./support";

const recordingLink = (content: string | Buffer) => `#recording=${gzipSync(content).toString("base64url")}`;

test("a link opens a scenario at a seed and time", async ({ page }) => {
  await page.goto("#scenario=lose-quorum&seed=18446744073709551615&at=1m&view=2");
  await expect(page.locator(".stage")).toContainText(/quorum lost/i);
  expect(await shareLink(page)).toMatch(/#scenario=lose-quorum&seed=18446744073709551615&at=1m(0s)?&view=2$/);
});

test("a shared link restores the lab, and warns about imported files", async ({ page, context }) => {
  await openSandbox(page);
  await run(page, "docker service create -d --name shared-web nginx");
  await shareLink(page);
  await expect(page.locator(".warning")).toHaveCount(0);
  await click(page, "Close");
  await choose(page, "password.txt", "swordfish");
  await expect(page.locator("#notices")).toContainText("on every host");
  await run(page, "wc -c password.txt");
  const link = await shareLink(page, { isConfidential: true });
  await expect(page.locator(".warning")).toContainText("password.txt");
  await page.close();

  const other = await context.newPage();
  await other.addInitScript(() => localStorage.clear());
  await openSandbox(other, link);
  await shows(other, "shared-web");
  await run(other, "cat password.txt");
  await shows(other, "swordfish");
});

test("a lab that is too large for a link says so", async ({ page }) => {
  await openSandbox(page);
  await choose(page, "noise.bin", randomBytes(300_000));
  await click(page, "Share");
  await expect(page.getByRole("alert")).toContainText("too large for a link");
});

test("a bad link gives a message and the start page", async ({ page }) => {
  const cases = {
    "#lesson=<b>99</b>": "<b>99</b>",
    "#lessons=9": "unknown parameter",
    "#lesson=9&sandbox": "damaged",
    "#scenario=nope": "no built-in scenario",
    "#scenario=kill-node&seed=-1": "whole number",
    "#scenario=kill-node&at=soon": "time in the link is invalid",
    "#scenario=kill-node&at=9h": "outside the run",
    "#sandbox&seed=1": "Only lessons and scenarios",
    "#sandbox&view=9": "damaged",
    "#lab=elsewhere": "not saved in this browser",
    "#recording=%%%": "damaged",
    [recordingLink("truncated").slice(0, -8)]: "damaged",
    [recordingLink("not a recording")]: "cannot be opened",
    [recordingLink(Buffer.alloc(65 << 20))]: "too large",
    [`#recording=${"A".repeat(300_000)}`]: "too large",
  };
  for (const [link, message] of Object.entries(cases)) {
    await page.goto(link);
    await expect(page.getByRole("alert")).toContainText(message);
    await expect(page.getByText("Take the course")).toBeVisible();
    await click(page, "Close");
  }
});
