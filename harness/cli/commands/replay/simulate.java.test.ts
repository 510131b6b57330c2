import { existsSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { encodeBlob } from "../../session/blob.ts";
import { graph } from "../graph.ts";
import { merge } from "../merge.ts";
import { context, createVault } from "./fixtures/vault.ts";

const NIGHTLY = { tags: "nightly" };

describe("replay --simulate", () => {
  test("shrinks a failure to the shortest path, and saves a file that repeats it", async () => {
    const vault = createVault(["overflows"]);
    const { json, exitCode } = await vault.simulate({ simulate: "1h" });
    const [failure] = json.failures;
    expect([exitCode, json.failuresTotal]).toEqual([1, 1]);
    expect(failure?.path.length).toBeGreaterThan(9);
    expect(failure?.shortest).toHaveLength(6);
    const repeated = await vault.repeat(failure?.command);
    expect(repeated.json).toMatchObject({
      verdict: "diverges",
      failures: [{ path: failure?.shortest, why: failure?.why }],
    });
  });

  test.each([
    [["ignores the lock"], "forbidden", 7],
    [["crashes"], "failed", 6],
    [["overcharges"], "state", 7],
    [["chooses", "overcharges"], "outcome", 7],
    [["chooses", "overflows"], "state", 6],
  ])(
    "finds, shrinks and repeats the failure of an implementation that %s",
    NIGHTLY,
    async (traits, kind, length) => {
      const vault = createVault(traits);
      const [failure] = (await vault.simulate()).json.failures;
      expect(failure?.why[0]?.kind).toBe(kind);
      expect(failure?.shortest).toHaveLength(length);
      expect((await vault.repeat(failure?.command)).json.failures[0]?.why[0]?.kind).toBe(kind);
      vault.setTraits(traits.slice(0, -1));
      expect((await vault.repeat(failure?.command)).json.verdict).toBe("conforms");
    },
  );

  test.each([[[]], [["chooses"]]])(
    "says how deep a pass went, and what it missed (%j)",
    NIGHTLY,
    async (traits) => {
      const { json, text } = await createVault(traits).simulate({ simulate: 4, depth: 700 });
      expect(json).toMatchObject({ verdict: "conforms", steps: 2800, simulated: { ends: { complete: 4 } } });
      expect(json.negative.checked).toBeGreaterThan(0);
      expect(text).toContain("depth: shortest 700, median 700, longest 700; 4 reached the full depth");
      expect(text).toContain("branches never taken:\n  Vault.tla:23 in Toggle: locked' = FALSE");
    },
  );

  test.each([
    ["sent <= 1 /\\ balance = 0", /^inconclusive: .*INC095.*none took Book, Charge/s, 2],
    ["sent <= 2", /^conforms in short behaviours only: .*VAC091/s, 0],
  ])(
    "gives no plain pass if the constraint %s cuts the walks short",
    NIGHTLY,
    async (bound, expected, code) => {
      const vault = createVault([], "CONSTRAINT Few ACTION_CONSTRAINT Once");
      vault.edit("Vault.tla", /Few == .*/, `Few == ${bound}\nOnce == locked => locked'`);
      const { text, exitCode } = await vault.simulate();
      expect(text).toMatch(expected);
      expect(exitCode).toBe(code);
    },
  );

  test.each([
    [
      "an action cannot be evaluated",
      "sent >= 0",
      "1 % sent >= 0",
      /Vault.tla:23.* in Toggle cannot be evaluated/,
    ],
    ["the constraint cannot be evaluated", "<= 3", "<= 3 % sent", /in Few cannot be evaluated/],
    ["there is no initial state", "<= 3", "< 0", /no initial state/],
    ["there is no step", "<= 3", "= 0 /\\ ~locked", /no behaviour has a step/],
  ])("is inconclusive if %s", NIGHTLY, async (_, from, to, expected) => {
    const vault = createVault([]);
    vault.edit("Vault.tla", from, to);
    const { text, exitCode } = await vault.simulate();
    expect(text).toMatch(expected);
    expect(exitCode).toBe(2);
  });

  test("passes at the end of a time budget, but not after a timeout or an interrupt", NIGHTLY, async () => {
    const vault = createVault([]);
    expect((await vault.simulate({ simulate: "2s" })).json).toMatchObject({
      verdict: "conforms",
      simulated: { seconds: 2 },
    });
    expect((await vault.simulate({ simulate: 1e9, timeout: "1" })).text).toMatch(/^inconclusive.*timed out/s);
    const stop = new AbortController();
    const progress = (text: string) => text.startsWith("simulation:") && stop.abort();
    const { text } = await vault.simulate({ simulate: "1h" }, { signal: stop.signal, progress });
    expect(text).toMatch(/^inconclusive: [1-9].*stopped on request/s);
  });

  test("saves no regression test for a failure that depends on earlier behaviours", NIGHTLY, async () => {
    const vault = createVault(["wears out"]);
    const [failure] = (await vault.simulate()).json.failures;
    expect(failure).toMatchObject({ passesAlone: true, shortest: null });
    expect(failure?.command).toContain(`--simulate ${failure?.behaviour} `);
    expect(existsSync(vault.file("regressions"))).toBe(false);
  });

  test("gives the same result in merged shards", NIGHTLY, async () => {
    const vault = createVault(["overflows"], "CONSTRAINT Few INVARIANT Poor");
    const { simulated, negative, failuresTotal, failures } = (await vault.simulate()).json;
    for (const index of [1, 2, 3]) {
      const result = await vault.simulate({ shard: { index, of: 3 } });
      expect(result.json.tests).toBe(10);
      writeFileSync(
        vault.file(`${index}.blob`),
        await encodeBlob(result, () => null, { traceOf: () => Promise.resolve(null) }),
      );
    }
    const { json } = await merge([vault.file(".")], {});
    expect(json).toMatchObject({
      verdict: "diverges",
      simulated,
      negative,
      failuresTotal,
      failures: [{ count: failures[0]?.count }],
    });
  });

  test("reports a violated invariant with a short counterexample", NIGHTLY, async () => {
    const vault = createVault([], "CONSTRAINT Few INVARIANT Poor");
    const [failure] = (await vault.simulate()).json.failures;
    expect([failure?.why, failure?.shortest?.length]).toMatchObject([
      [{ kind: "property", name: "Poor" }],
      6,
    ]);
    expect((await graph({ ...vault.options, simulate: 30 }, context)).text).toMatch(
      /^diverges.*Poor was violated/s,
    );
  });
});
