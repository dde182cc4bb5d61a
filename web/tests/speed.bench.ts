// Prints the page's timings. Run it on an idle machine with `npm run bench`.

import { native, openSandbox, prompt, run, SCENARIOS, scenarioRunner, test } from "./support";

async function median(measure: () => Promise<number> | number) {
  const samples = [];
  while (samples.length < 5) samples.push(await measure());
  return samples.sort((a, b) => a - b)[2] ?? Number.NaN;
}

function nativeTime(...args: string[]) {
  const start = performance.now();
  native(...args);
  return performance.now() - start;
}

test("time to the prompt", async ({ browser, server }) => {
  for (const link of ["#sandbox", "#lesson=9&seed=9"]) {
    const milliseconds = await median(async () => {
      // A new context has an empty cache.
      const page = await browser.newPage();
      // Chromium spends over a second of CPU time on the interface of a new window.
      await page.waitForTimeout(3000);
      await page.goto(server.url + link);
      const ready = await page.waitForFunction(
        () => document.querySelector(".prompt-label")?.textContent?.includes("$") && performance.now(),
      );
      return Number(await ready.jsonValue().finally(() => page.close()));
    });
    console.log(`${link}: ${milliseconds.toFixed(0)} ms`);
  }
});

test("simulation time", async ({ page }) => {
  const runScenario = await scenarioRunner(page);
  const runAll = async (names: string[]) => {
    let total = 0;
    for (const name of names) total += (await runScenario(name)).milliseconds;
    return total;
  };
  const workloads = { "All scenarios": SCENARIOS, "The longest scenario": ["encrypted-key-rotation-missed"] };
  for (const [label, names] of Object.entries(workloads)) {
    // The first run includes compilation.
    const first = await runAll(names);
    const browser = await median(() => runAll(names));
    const program = await median(() => nativeTime("run", ...names));
    const times = `${browser.toFixed(0)} ms (first run ${first.toFixed(0)} ms), natively ${program.toFixed(0)} ms`;
    console.log(`${label}: ${times}, ratio ${(browser / program).toFixed(2)}`);
  }
});

test("an answer of why", async ({ page }) => {
  await openSandbox(page);
  await prompt(page).focus();
  await run(page, "docker service create -q --name forum -p 9000:80 --replicas 3 nginx");
  for (const change of ["--label-add team=web", "--health-cmd false --health-interval 2s", "--publish-rm 80"]) {
    await run(page, `docker service update -d ${change} forum; wait 30s; curl -s m1:9000`);
    const milliseconds = await median(async () => {
      const start = performance.now();
      await run(page, "why");
      return performance.now() - start;
    });
    console.log(`why after ${change}: ${milliseconds.toFixed(0)} ms`);
  }
});
