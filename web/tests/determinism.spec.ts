// WebAssembly has 32-bit pointers and its own code generator, and must still produce the same events.

import { expect, native, SCENARIOS, scenarioRunner, test } from "./support";

// The site is a release build without assertions, so this also finds a fingerprint that depends on the build profile.
for (const seed of [undefined, "1", "2", "3"]) {
  test(`every shipped scenario has the native fingerprint with ${seed ? `seed ${seed}` : "its own seed"}`, async ({
    page,
  }) => {
    const runScenario = await scenarioRunner(page);
    expect(SCENARIOS).toContain("lose-quorum");
    // The lecture's steps name the winners of its elections, so it has no other seed.
    for (const name of SCENARIOS.filter((name) => !seed || name !== "demo-raft")) {
      const expected = native("run", name, ...(seed ? ["--seed", seed] : []))
        .trimEnd()
        .split("\n")
        .at(-1);
      expect.soft(`fingerprint ${(await runScenario(name, seed)).fingerprint}`, name).toBe(expected);
    }
  });
}
