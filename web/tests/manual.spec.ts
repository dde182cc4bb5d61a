// The site's manual, and the ways to it.

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Locator } from "@playwright/test";
import { downloaded, expect, inRepository, openSandbox, paused, run, screen, test, tool } from "./support";

const SITE = inRepository("web/dist");

const filesIn = (folder: string, ending: string) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(ending));

const titleOf = (name: string) => readFileSync(inRepository(`docs/${name}.md`), "utf8").match(/^# (.+)/)?.[1] ?? "";

async function follow(link: Locator) {
  const [opened] = await Promise.all([link.page().context().waitForEvent("page"), link.click()]);
  return opened;
}

test("the site has every page of the manual, and no broken link", () => {
  const pages = filesIn(SITE, ".html");
  for (const name of filesIn(inRepository("docs"), ".md")) {
    expect(pages).toContain(`manual/docs/${name.replace(/md$/, "html")}`);
  }
  const broken = [];
  for (const page of pages) {
    for (const [, link = ""] of readFileSync(`${SITE}/${page}`, "utf8").matchAll(/<[^<>]* (?:href|src)="([^"]*)"/g)) {
      const url = new URL(link, pathToFileURL(`${SITE}/${page}`));
      if (url.protocol !== "file:") continue;
      const path = fileURLToPath(url);
      const exists = path.startsWith(SITE) && existsSync(path);
      // The lab reads its own addresses.
      const anchor = path === `${SITE}/index.html` ? "" : url.hash && `id="${decodeURIComponent(url.hash.slice(1))}"`;
      if (!exists || !readFileSync(path, "utf8").includes(anchor)) broken.push(`${page}: ${link}`);
    }
  }
  expect(broken).toEqual([]);
});

test("the start page leads to the manual without downloading it, and the manual can be searched", async ({ page }) => {
  const requests: string[] = [];
  page.context().on("request", (request) => requests.push(request.url()));
  await page.goto("");
  await expect(page.locator("#offline")).toBeVisible();
  expect(requests.filter((url) => url.includes("/manual/"))).toEqual([]);
  for (const link of await page.locator("a[href^=manual]").all()) {
    const [path, anchor] = String(await link.getAttribute("href")).split("#");
    expect(readFileSync(`${SITE}/${path}`, "utf8")).toContain(anchor ? `id="${anchor}"` : "<main>");
  }

  const manual = await follow(page.getByRole("link", { name: "Manual" }));
  await manual.waitForLoadState();
  await expect(manual.locator("main h1")).toHaveText(titleOf("browser"));
  await manual.getByRole("button", { name: /search/i }).click();
  await manual.getByRole("searchbox").pressSequentially("why");
  await expect(manual.locator("a[href*='troubleshooting.html?highlight=why#why']")).toBeVisible();
  await manual.getByRole("searchbox").clear();
  await manual.getByRole("searchbox").pressSequentially("recover quorum loss");
  await manual.locator("a[href*='recovery.html?highlight']").first().click();
  await expect(manual.locator("main h1")).toHaveText(titleOf("recovery"));
  await manual.getByRole("link", { name: "Open the lab" }).click();
  await expect(manual.locator(".hero-start")).toBeVisible();
});

test("the tutorial leads to a sandbox, and its copy button copies only commands", async ({ page }) => {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto("manual/docs/getting-started.html");
  const block = page.locator("main pre").first();
  const lines = (await block.locator("code").innerText()).split("\n");
  await block.hover();
  await block.locator(".clip-button").click();
  const commands = lines.filter((line) => line.startsWith("$ ")).map((line) => line.slice(2));
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(commands.join("\n"));
  await page.getByRole("link", { name: "Open the sandbox" }).click();
  await expect(page.locator("#prompt")).toBeVisible();
});

test("the example project can be downloaded from the manual", async ({ page }) => {
  await page.goto("manual/docs/project.html");
  const archive = await downloaded(page, () => page.getByRole("link", { name: "examples/library" }).click());
  const stack = execFileSync("tar", ["-xzOf", archive, "library/stack.yml"]);
  expect(stack).toEqual(readFileSync(inRepository("examples/library/stack.yml")));
});

test("a message or a command that names a page links to it, at any width", async ({ page }) => {
  await openSandbox(page);
  await run(page, "swarmlab docs lab");
  const links = screen(page).getByRole("link");
  await expect((await follow(links)).locator("main h1")).toHaveText(titleOf("reference/lab"));
  for (let length = 1; length < 60; length += 6) {
    await page.locator("#prompt").focus();
    await run(page, `clear; docker run -d shop/${"a".repeat(length)}`);
    expect((await links.allInnerTexts()).join(" ")).toMatch(/^swarmlab\s+docs\s+images$/);
    for (const link of await links.all()) {
      await expect(link).toHaveAttribute("href", "manual/docs/reference/images.html");
    }
  }
});

test("the terminal UI links to the manual too", async ({ page }) => {
  await openSandbox(page);
  await run(page, "echo swarmlab $(echo docs) shell");
  await tool(page, "Terminal");
  await paused(page);
  const box = await screen(page).getByText("swarmlab docs shell").boundingBox();
  if (!box) throw new Error("the output is not shown");
  await page.mouse.move(box.x + 40, box.y + box.height / 2, { steps: 3 });
  const [manual] = await Promise.all([
    page.context().waitForEvent("page"),
    page.mouse.click(box.x + 40, box.y + box.height / 2),
  ]);
  await expect(manual.locator("main h1")).toHaveText(titleOf("reference/shell"));
});
