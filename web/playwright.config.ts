// The tests use an installed Chromium: `chromium` on the PATH, or the program that CHROMIUM names.

import { execFileSync } from "node:child_process";
import { defineConfig } from "@playwright/test";

const executablePath = execFileSync("which", [process.env.CHROMIUM ?? "chromium"], { encoding: "utf8" }).trim();

export default defineConfig({
  testDir: "tests",
  forbidOnly: true,
  workers: 1,
  reporter: "list",
  // Tests wait for states. These limits only end a test that hangs.
  timeout: 240_000,
  expect: { timeout: 30_000 },
  use: {
    viewport: { width: 1366, height: 650 },
    locale: "en-GB",
    actionTimeout: 30_000,
    screenshot: "only-on-failure",
    launchOptions: { executablePath, args: ["--disable-gpu"] },
  },
  projects: [
    { name: "tests", testMatch: "*.spec.ts" },
    { name: "bench", testMatch: "*.bench.ts" },
  ],
});
