// What the page stores, downloads and links to after a drop of files with passwords. Every password is a dummy.

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import type { Page } from "@playwright/test";
import { click, downloaded, drop, expect, paused, run, shareLink, shows, test } from "./support";

const STACK = `services:
  cache:
    image: redis:7
    command: redis-server --requirepass DUMMY_command
  db:
    image: mysql:8
    env_file: db.env
    environment: { MYSQL_ROOT_PASSWORD: DUMMY_repeated, BACKUP: "s3://app:DUMMY_url@backup/db" }
    healthcheck: { test: "mysqladmin ping -pDUMMY_repeated" }
    volumes: ["data:/var/lib/mysql"]
    secrets: [signing]
secrets: { signing: { file: signing.txt } }
volumes: { data: {} }
`;

/** The paths of a stack file and of the files that it needs. */
function files(stack: string) {
  const folder = test.info().outputPath("project");
  mkdirSync(folder);
  const contents = { "stack.yml": stack, "db.env": "MYSQL_PASSWORD=DUMMY_env\n", "signing.txt": "DUMMY_secret\n" };
  return Object.entries(contents).map(([name, content]) => {
    writeFileSync(`${folder}/${name}`, content);
    return `${folder}/${name}`;
  });
}

/** The passwords in a text, or in the Base64 within it. */
function dummies(text: string) {
  const decoded = (text.match(/[A-Za-z0-9+/]{12,}/g) ?? []).map((part) => Buffer.from(part, "base64").toString());
  return [...new Set([text, ...decoded].join("\n").match(/DUMMY_[a-z]+/g))].sort();
}

const stored = (page: Page) => page.evaluate(() => JSON.stringify([localStorage, sessionStorage, history.state]));
const linked = (link: string) =>
  gunzipSync(Buffer.from(link.match(/recording=([\w-]+)/)?.[1] ?? "", "base64url")).toString();
const download = async (page: Page, button: string) =>
  readFileSync(await downloaded(page, () => click(page, button)), "utf8");

test("a drill of dropped files stores, downloads and shares no password", async ({ page }) => {
  await page.goto("");
  await drop(page, ...files(STACK));
  await click(page, "Test it in a drill");
  await page.getByText("Options").click();
  await page.getByLabel("Seeds per experiment").selectOption("1");
  await click(page, "Run the drill");
  const watch = page.getByRole("button", { name: "Watch it happen" }).first();
  await watch.waitFor({ timeout: 200_000 });
  expect(await stored(page)).not.toContain("mysql");
  const report = await download(page, "Download as JSON");

  await watch.click();
  await click(page, "Pause");
  await paused(page);
  const recording = await download(page, "Download");
  expect(recording).toContain("--requirepass");
  const link = linked(await shareLink(page));
  for (const text of [report, recording, link, await stored(page)]) expect(dummies(text)).toEqual([]);
});

test("a lab keeps a dropped password only once it is read, and asks before it makes a link", async ({ page }) => {
  await page.goto("");
  await drop(
    page,
    ...files("services: { db: { image: nginx, env_file: db.env } }\nsecrets: { s: { file: signing.txt } }"),
  );
  await click(page, "Copy to a sandbox");
  await click(page, "Pause");
  await run(page, "ls -l db.env signing.txt");
  const unread = [await download(page, "Download"), linked(await shareLink(page)), await stored(page)];
  expect(unread.flatMap(dummies)).toEqual([]);
  await click(page, "Close");

  await run(page, "cat db.env; docker login -u ci -p DUMMY_typed");
  await shows(page, "Login Succeeded");
  await click(page, "Share");
  await expect(page.locator(".warning").first()).toContainText(/db\.env.*docker login/);
  await expect(page.getByRole("textbox", { name: "Link" })).toHaveCount(0);
  await click(page, "Create the link anyway");
  const link = await page.getByRole("textbox", { name: "Link" }).inputValue();
  expect(dummies(linked(link))).toEqual(["DUMMY_env", "DUMMY_typed"]);
});
