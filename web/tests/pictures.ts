// Scenes and locators for the tests of the diagram.

import type { Page } from "@playwright/test";
import { choose, expect, paused } from "./support";

export const part = (page: Page, name: string | RegExp) => page.locator(".diagram").getByRole("button", { name });
export const slider = (page: Page) => page.getByRole("slider");

/** Opens a scenario that runs each command at its second, and shows the moment `at`, a multiple of 10 s. */
export async function openCluster(
  page: Page,
  managers: number,
  workers: number,
  steps: [number, string][],
  at: number,
) {
  const tables = steps.map(([second, run]) => `[[step]]\nat = "${second}s"\non = "m1"\nrun = "${run}"\n`);
  const cluster = `[cluster]\nmanagers = ${managers}\nworkers = ${workers}\n`;
  await page.goto("");
  await choose(
    page,
    "scene.toml",
    `format = 1\nname = "scene"\nties = "natural"\nduration = "${at + 30}s"\n${cluster}${tables.join("")}`,
  );
  await slider(page).focus();
  for (let second = 0; second < at; second += 10) await page.keyboard.press("PageUp");
  await expect(slider(page)).toHaveAttribute("aria-valuenow", String(at));
  await paused(page);
  await slider(page).blur();
}

export const create = (name: string, replicas: number, options = "") =>
  `docker service create -d --name ${name} --replicas ${replicas} ${options} nginx:1.25`;

const APP: [number, string][] = [
  [0, create("web", 6, "-p 8080:80")],
  [1, "docker service create -d --name cache --replicas 3 redis:7"],
  [20, "load http://w1:8080/ rate=10/s for=70s"],
];

export const SCENES = {
  "quorum loss": (page: Page) => openCluster(page, 3, 3, [...APP, [30, "kill m2; kill m3"]], 60),
  partition: (page: Page) => openCluster(page, 3, 3, [...APP, [35, "partition m1 w3 | m2 m3 w1 w2"]], 40),
  "rolling update": (page: Page) =>
    openCluster(page, 3, 3, [...APP, [21, "docker service update -d --image nginx:1.26 web"]], 40),
};

/** 20 nodes, 100 tasks and 200 requests a second. */
export const openBusyCluster = (page: Page) =>
  openCluster(
    page,
    3,
    17,
    [
      [0, create("web", 60, "-p 8080:80")],
      [1, create("api", 40)],
      [18, "load http://w1,w2,w3:8080/ rate=200/s for=30s"],
    ],
    20,
  );
