// From the start page to a lab.

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test as base } from "@playwright/test";
import { serve } from "../scripts/server";
import {
  click,
  drop,
  expect,
  inRepository,
  keepScreenshot,
  openSandbox,
  paused,
  prompt,
  run,
  shows,
  test,
} from "./support";

base("a click during the download shows its progress, and then the lab", async ({ page }) => {
  const site = await serve();
  let finish = () => {};
  const released = new Promise<void>((resolve) => (finish = resolve));
  const slow = createServer(async (request, response) => {
    // The site may stop while the page still loads a file in the background.
    const original = await fetch(new URL(request.url ?? "", site.url)).catch(() => undefined);
    const body = await original?.arrayBuffer().catch(() => undefined);
    if (!original || !body) return void response.destroy();
    const content = Buffer.from(body);
    const half = Math.ceil(content.length / 2);
    response.writeHead(original.status, { "content-type": original.headers.get("content-type") ?? "" });
    response.write(content.subarray(0, half));
    if (request.url?.endsWith(".wasm.bin")) await released;
    response.end(content.subarray(half));
  });
  await new Promise<void>((resolve) => slow.listen(0, "127.0.0.1", resolve));
  try {
    await page.goto(`http://127.0.0.1:${(slow.address() as AddressInfo).port}/swarmlab/`);
    await expect(page.getByRole("progressbar")).toHaveJSProperty("value", 50);
    await page.locator(".hero-start").click();
    await expect(page.locator("#home")).toHaveCount(0);
    await expect(page.getByRole("progressbar")).toHaveJSProperty("value", 50);
    await keepScreenshot(page, "loading");
    await page.goBack();
    await page.locator(".hero-start").click();
    finish();
    await expect(prompt(page)).toBeVisible();
    await expect(page.getByRole("progressbar")).toHaveCount(0);
  } finally {
    await page.context().close();
    slow.close().closeAllConnections();
    site.stop();
  }
});

test("the example project runs on hosts that the user names, and survives a reload", async ({ page }) => {
  await page.goto("");
  const hosts = page.getByRole("textbox", { name: /^Hosts/ });
  const example = await hosts.inputValue();
  await hosts.fill("one=10.0.0.1,two=10.0.0.1");
  await click(page, "Start these hosts");
  await expect(page.getByRole("alert")).toContainText("one and two");
  await expect(hosts).toBeFocused();
  await hosts.fill(example);
  await keepScreenshot(page, "form");
  await click(page, "Start these hosts");
  await click(page, "Pause");
  await paused(page);

  await drop(page, inRepository("examples/library"));
  await click(page, "Share at /vagrant");
  await shows(page, "share /vagrant");
  await paused(page);
  await prompt(page).focus();
  for (const line of [
    "bash scripts/provision.sh",
    "docker service create -q --name registry -p 5000:5000 --constraint node.role==manager registry:2",
    "docker build -q -t 127.0.0.1:5000/library-api:1.0 api; docker push -q 127.0.0.1:5000/library-api:1.0",
    "docker stack deploy -c stack.yml library; wait 1m",
  ]) {
    await run(page, line);
  }
  await page.reload();
  await prompt(page).fill("curl -si http://192.168.56.12/ | head -1");
  await prompt(page).press("Enter");
  await shows(page, "HTTP/1.1 200 OK");
});

test("sharing a project again asks before it replaces edited files", async ({ page }) => {
  await openSandbox(page);
  await drop(page, inRepository("examples/library"));
  await click(page, "Share at /vagrant");
  await shows(page, "share /vagrant");
  await paused(page);
  await prompt(page).focus();
  await run(page, "echo '# edited' >> nginx.conf");
  for (const [answer, edits] of [
    ["dismiss", 1],
    ["accept", 0],
  ] as const) {
    await run(page, "clear");
    await drop(page, inRepository("examples/library"));
    await Promise.all([
      page.waitForEvent("dialog").then((dialog) => dialog[answer]()),
      click(page, "Share at /vagrant"),
    ]);
    if (answer === "accept") await shows(page, "share /vagrant");
    await paused(page);
    await prompt(page).focus();
    await run(page, "echo edits=$(grep -c edited /vagrant/nginx.conf)");
    await shows(page, `edits=${edits}`);
  }
});
