// Project folders: what the page copies, and what its links, downloads and storage reveal. Every secret is a dummy.

import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { gunzipSync } from "node:zlib";
import {
  choose,
  click,
  downloaded,
  drop,
  expect,
  inRepository,
  keepScreenshot,
  openSandbox,
  run,
  shareLink,
  shows,
  test,
  type,
} from "./support";

/** The example project, as it looks after someone has worked on it. */
function project() {
  const folder = test.info().outputPath("library");
  cpSync(inRepository("examples/library"), folder, { recursive: true });
  const files: Record<string, string | Buffer> = {
    ".gitignore": ".env*\n",
    ".git/info/exclude": "Diary.TXT\n",
    ".git/config": "[core]\n\tignorecase = true\n[remote]\n\turl = DUMMY_remote\n",
    "diary.txt": "DUMMY_excluded",
    "deploy.sh": ". ./.env\n",
    ".env": "A=DUMMY_needed\n",
    ".env.production": "A=DUMMY_ignored\n",
    ".ssh/id_ed25519": "DUMMY_key",
    "api/.gitignore": "local/\n",
    "api/local/a.txt": "DUMMY_nested",
    "venv/pyvenv.cfg": "DUMMY_environment",
    "lab.rec": "# A recording of swarmlab\nDUMMY_recording",
    "docker-compose.yml": "services: {}\n",
    "photo.png": Buffer.alloc(2 << 20),
  };
  for (let number = 0; number < 1100; number++) files[`node_modules/${number}.js`] = "DUMMY_module";
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(`${folder}/${path}`), { recursive: true });
    writeFileSync(`${folder}/${path}`, content);
  }
  return folder;
}

const dummies = (text: string) => [...new Set(text.match(/DUMMY_[a-z]+/g))];

for (const way of ["dropped", "chosen"]) {
  test(`a ${way} project opens, and only what it reads leaves the page`, async ({ page }) => {
    await openSandbox(page);
    await (way === "dropped" ? drop(page, project()) : page.locator("#folder").setInputFiles(project()));
    await expect(page.locator("#notices")).toContainText("library/photo.png");
    await run(
      page,
      "docker stack deploy -d -c library/stack.yml s; cd library; bash deploy.sh; cp .env.production /tmp",
    );
    await shows(page, "Creating service s_api");
    await shows(page, "the project reads these");
    await expect(page.locator(".notice", { hasText: /photo\.png|in the home folder on every host/ })).toHaveCount(0);

    const recording = readFileSync(await downloaded(page, () => click(page, "Download")), "utf8");
    await expect(page.locator(".notice", { hasText: "downloaded recording" }).locator("pre")).toHaveText(
      "library/.env",
    );
    expect(recording.length).toBeLessThan(100_000);
    await keepScreenshot(page, "project");
    const link = await shareLink(page, { isConfidential: true });
    await expect(page.locator(".warning").first()).toHaveText(/confidential: \W?library\/\.env\W?$/);
    const linked = gunzipSync(Buffer.from(link.match(/recording=([\w-]+)/)?.[1] ?? "", "base64url")).toString();
    const stored = await page.evaluate(() => Object.values(localStorage).join("\n"));
    for (const text of [recording, linked, stored]) expect(dummies(text)).toEqual(["DUMMY_needed"]);
  });
}

test("an ignored file that was not read has only its name after a reload", async ({ page }) => {
  await openSandbox(page);
  await drop(page, project());
  await expect(page.locator("#notices")).toContainText("library/photo.png");
  await run(page, "wc -c library/.env");
  await shows(page, "15 library/.env");
  await page.reload();
  await shows(page, "15 library/.env");
  await type(page, "cat library/.env library/.env.production");
  await shows(page, "A=DUMMY_needed");
  await shows(page, "its content is not in the recording");
});

test("the drill takes a whole project, and a stack file in UTF-16", async ({ page }) => {
  await page.goto("#drill");
  await expect(page.locator("#drill-file")).toBeVisible();
  await drop(page, project());
  await expect(page.locator("#drill-file")).toHaveText("library/stack.yml");
  await choose(page, "wide.yml", Buffer.from("\ufeffservices:\n  wide:\n    image: nginx\n", "utf16le"));
  await expect(page.locator(".cm-content")).toContainText("wide:");
});

test("a folder with a scenario and its stack file opens as the scenario", async ({ page }, info) => {
  for (const name of ["stack.toml", "compose"]) {
    cpSync(inRepository(`scenarios/${name}`), info.outputPath("folder", name), { recursive: true });
  }
  await page.goto("");
  await drop(page, info.outputPath("folder"));
  await expect(page).toHaveTitle(/stack\.toml/);
});

test("the link to a project recording of 0.4.0 names its confidential files", async ({ page }) => {
  const old = readFileSync(inRepository("tests/compat/f999f1b/shell/project.rec"), "utf8");
  await page.goto("");
  await choose(page, "old.rec", old.replace("swarmlab folder\n", "$&5 .ssh/id_ed25519\nDUMMY"));
  await expect(page).toHaveTitle(/old\.rec/);
  await shareLink(page, { isConfidential: true });
  await expect(page.locator(".warning").first()).toHaveText(/confidential: \W?\/vagrant\/\.ssh\/id_ed25519/);
});
