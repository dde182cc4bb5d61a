// The console with pasted text and typing ahead, and the part of its output that stays in view.

import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { study } from "./student";
import {
  choose,
  click,
  downloaded,
  expect,
  keepScreenshot,
  openSandbox,
  paste,
  paused,
  prompt,
  run,
  screen,
  shows,
  test,
  type,
} from "./support";

const lastLine = (page: Page) => screen(page).locator("> div").last();

/** Opens a recording, and returns the last line that a command prints at its end. */
async function afterRecording(page: Page, path: string, command: string) {
  await page.goto("");
  await expect(page.locator("#saved")).toBeVisible();
  await choose(page, "saved.rec", readFileSync(path));
  await expect(prompt(page)).toBeFocused();
  await type(page, `echo "result: $(${command})"`);
  await expect(lastLine(page)).toHaveText(/^result: /);
  return (await lastLine(page).innerText()).replace("result: ", "");
}

async function runPasted(page: Page, ...lines: string[]) {
  await paste(page, lines.join("\n"));
  await run(page, "");
}

test("the tutorial works when each block is copied from the manual and pasted", async ({ page, context }) => {
  await openSandbox(page);
  for (let clicks = 0; clicks < 4; clicks++) await click(page, "Faster");
  const manual = await context.newPage();
  await manual.goto("manual/docs/getting-started.html");
  const blocks = await manual.locator("main pre", { has: manual.locator("code", { hasText: /^\$ / }) }).all();
  expect(blocks.length).toBeGreaterThan(8);
  const download = page.waitForEvent("download", { timeout: 0 });
  for (const block of blocks) {
    await manual.bringToFront();
    const text = await block.locator("code").innerText();
    await block.hover();
    await block.locator(".clip-button").click();
    await page.bringToFront();
    await page.keyboard.press("ControlOrMeta+v");
    await run(page, "");

    const commands = text.match(/(?<=^\$ ).*/gm) ?? [];
    const echoes = await page.locator(".console-command").allTextContents();
    expect(echoes.slice(-commands.length).map((echo) => echo.replace(/^.*?\$ /, ""))).toEqual(commands);
    // Times and IDs differ from the manual's, but these results must not.
    for (const result of text.match(/6\/6 +nginx:\S+|50 succeeded|does not have a leader|update paused/g) ?? []) {
      await shows(page, result);
    }
  }
  const recording = await (await download).path();
  // The last block undoes the rollback before it saves.
  expect(await afterRecording(page, recording, "docker service ls --format '{{.Image}}'")).toBe("nginx:1.27");
});

test("a pasted line sees the seek, the file or the shell of the line before it", async ({ page }) => {
  await openSandbox(page);
  await choose(page, "note.txt", "dropped\n");
  await expect(page.getByText("note.txt")).toBeVisible();
  await runPasted(page, "put note.txt as /tmp/a", "put note.txt as /tmp/b", "cat /tmp/a /tmp/b | wc -l");
  await expect(lastLine(page)).toHaveText("2");
  await runPasted(page, "docker run -it alpine sh", "rm -f /tmp/a", "exit", "cat /tmp/a");
  await expect(lastLine(page)).toHaveText("dropped");
  await runPasted(page, "wait 10s", "docker service create -d nginx", "seek 5s", "docker service ls -q | wc -l");
  await expect(lastLine(page)).toHaveText("0");
});

test("each save that is typed ahead downloads the lab as it is at its turn", async ({ page }) => {
  await openSandbox(page);
  await run(page, "docker service create -q --name web --replicas 6 nginx");
  await type(page, "docker service update -q --force --update-delay 1m web");
  await click(page, "Pause");
  const lines = ["docker service scale -d web=1", "save one.rec", "undo", "save six.rec"];
  for (const line of lines) await type(page, line);
  await expect(page.locator(".prompt-queued")).toHaveText(lines);

  const saved: Promise<string>[] = [];
  page.on("download", (download) => saved.push(download.path()));
  for (let clicks = 0; clicks < 5; clicks++) await click(page, "Faster");
  await click(page, "Play");
  await expect.poll(() => saved.length).toBe(2);
  const replicas = "docker service inspect web --format '{{.Spec.Mode.Replicated.Replicas}}'";
  const counts = [];
  for (const path of await Promise.all(saved)) counts.push(await afterRecording(page, path, replicas));
  expect(counts).toEqual(["1", "6"]);
});

test("a long queue leaves the prompt in view, and Ctrl-C and exit name what they drop", async ({ page }) => {
  await openSandbox(page);
  const lines = Array.from({ length: 60 }, (_, index) => `touch file-${index}`);
  await paste(page, ["wait 10h", ...lines].join("\n"));
  await type(page, "");
  await expect(page.locator(".prompt-queued").last()).toContainText("57");
  await expect(prompt(page)).toBeInViewport();
  await keepScreenshot(page, "queue");
  await page.keyboard.press("Control+c");
  await shows(page, "touch file-59");
  await run(page, "ls | grep -c file-");
  await expect(lastLine(page)).toHaveText("0");

  await paste(page, "exit\nsave late.rec");
  await type(page, "");
  await expect(page.getByRole("alert")).toContainText("save late.rec");
});

test("Ctrl-D ends only the innermost shell, and Ctrl-C only clears a line in it", async ({ page }) => {
  await openSandbox(page);
  await run(page, "ssh w1");
  await run(page, "docker run -it --hostname box alpine sh");
  await page.keyboard.type("half a line");
  for (const [key, host] of [
    ["c", "box"],
    ["d", "w1"],
    ["d", "m1"],
  ]) {
    await page.keyboard.press(`Control+${key}`);
    await paused(page);
    await run(page, "echo at-$(hostname)");
    await shows(page, `at-${host}`);
  }
});

test("indented text is pasted unchanged", async ({ page }) => {
  await openSandbox(page);
  // Chromium always keeps pasted spaces, but WebKit does so only in a field that does not collapse them.
  await expect(prompt(page)).toHaveCSS("white-space-collapse", "preserve");
  const stack = "services:\n  web:\n    image:  nginx\n";
  const path = await downloaded(page, () => runPasted(page, `  cat > a.yml <<EOF\n${stack}EOF`, "save a.yml as a.yml"));
  expect(readFileSync(path, "utf8")).toBe(stack);
});

test("a word that is copied from the output is pasted at the prompt, or into the editor", async ({ page }) => {
  await openSandbox(page);
  await run(page, "docker service create -d --name web nginx");
  const id = await lastLine(page).innerText();
  const copyAndPaste = async () => {
    await screen(page)
      .getByText(id)
      .dblclick({ position: { x: 10, y: 5 } });
    await page.keyboard.press("ControlOrMeta+c");
    await page.keyboard.press("ControlOrMeta+v");
  };
  await page.keyboard.type("docker service ps ");
  await copyAndPaste();
  await page.keyboard.type(" -q");
  await expect(prompt(page)).toHaveValue(`docker service ps ${id} -q`);

  await page.keyboard.press("Control+c");
  await run(page, "nano ids");
  await expect(page.locator(".cm-content")).toBeFocused();
  await copyAndPaste();
  await expect(page.locator(".cm-content")).toHaveText(id);
});

test("a completed step's evidence holds the view only until the next command", async ({ page }) => {
  await page.goto("#lesson=6&seed=1");
  await study(page, { steps: 2 });
  await expect(page.locator("[data-evidence]")).toBeInViewport();
  for (const line of ["why", "docker service ps web", "echo hello"]) {
    await run(page, line);
    await expect(page.locator(".console-command").last()).toContainText(line);
    await expect(page.locator(".console-command + div").last()).toBeInViewport();
  }
});
