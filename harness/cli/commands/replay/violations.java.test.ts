import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { ReplayFailure } from "../../../replay/replayReport.ts";
import { callCommand } from "../../fixtures/callCommand.ts";

const root = directoryForSuite();

const SPEC = `---- MODULE Tank ----
EXTENDS Integers
VARIABLE level
Init == level = 0
Fill == \\E by \\in {1, 2} : level + by <= 4 /\\ level' = level + by
Drain == level > 0 /\\ level' = level - 1
Next == Fill \\/ Drain
NoOverflow == level <= 3
NotEmpty == level > 0
NotThree == level # 3
Slowly == [][level' <= level + 1]_level
StartsFull == level = 4 /\\ [][Next]_level
====`;

/** The implementation itself decides by how much it fills the tank. */
const driverText = (by: number): string => `let level;
export default {
  kind: "stateful",
  chooses: ["Fill"],
  start: async () => { level = 0; },
  project: () => ({ level }),
  perform: async ({ action }) => {
    await null;
    const next = action === "Drain" ? level - 1 : Math.min(4, level + ${by});
    if (next < 0 || next === level) return "refused";
    level = next;
    return true;
  },
};`;

const createTank = (cfg: string, config: object = {}, by = 2) => {
  const directory = mkdtempSync(path.join(root, "tank-"));
  const files = {
    "Tank.tla": SPEC,
    "Tank.cfg": `INIT Init NEXT Next ${cfg}`,
    "driver.mjs": driverText(by),
    "conformance.config.json": JSON.stringify({
      spec: "Tank.tla",
      cfg: "Tank.cfg",
      driver: "driver.mjs",
      ...config,
    }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  return async (...args: readonly string[]) => {
    const { status, stdout } = await callCommand([...args, "--json"], directory);
    const { failures = [] } = JSON.parse(stdout) as { readonly failures?: readonly ReplayFailure[] };
    const violated = failures.flatMap(({ why }) =>
      why.map((reason) => ("name" in reason ? reason.name : reason.kind)),
    );
    return { status, violated, failures };
  };
};

const NIGHTLY = { tags: "nightly" };
const SIMULATE = ["replay", "--simulate", "5", "--depth", "30"];

test("a violated invariant fails the test of a graph and a simulation, and their commands repeat it", async () => {
  const call = createTank("INVARIANT NoOverflow");
  for (const args of [["replay"], SIMULATE]) {
    const { status, violated, failures } = await call(...args);
    expect([status, violated, failures[0]?.shortest?.length]).toEqual([1, ["NoOverflow"], 2]);
    const [, steps = ""] = /--path '?([^']+)/.exec(failures[0]?.command ?? "") ?? [];
    expect(await call("replay", "--path", steps)).toMatchObject({ status: 1, violated: ["NoOverflow"] });
  }
});

const MODES = [["replay"], SIMULATE, ["replay", "--parallel", "--timeout", "2"]];

test.each([
  ["INVARIANT", "NoOverflow"],
  ["INVARIANT", "NotEmpty"],
  ["PROPERTY", "Slowly"],
  ["PROPERTY", "StartsFull"],
])("%s %s fails in every mode, unless the config file declares it", NIGHTLY, async (keyword, name) => {
  const cfg = `${keyword} ${name}`;
  const undeclared = createTank(cfg);
  const expected = createTank(cfg, { models: { "Tank.cfg": { violates: name } } });
  const accepted = createTank(cfg, { acknowledge: [{ code: "CFG110", about: [name], reason: "Known." }] });
  for (const args of MODES) {
    expect(await undeclared(...args), args.join(" ")).toMatchObject({ status: 1, violated: [name] });
    for (const call of [expected, accepted])
      expect(await call(...args), args.join(" ")).toMatchObject({ status: 0 });
  }
});

test("a violation that the implementation avoids does not fail its test", NIGHTLY, async () => {
  const call = createTank("PROPERTY Slowly", {}, 1);
  for (const args of MODES) expect(await call(...args), args.join(" ")).toMatchObject({ status: 0 });
});

test("an expected violation does not excuse another one", NIGHTLY, async () => {
  const call = createTank("INVARIANT NoOverflow NotThree", {
    models: { "Tank.cfg": { violates: "NoOverflow" } },
  });
  expect(await call("replay")).toMatchObject({ status: 1, violated: ["NotThree"] });
});

test("`run` and the shards of a simulation fail", NIGHTLY, async () => {
  const call = createTank("INVARIANT NoOverflow", { models: { "Tank.cfg": { simulate: 5, depth: 30 } } });
  expect((await call("run")).status).toBe(1);
  for (const shard of ["1", "2"])
    await call(...SIMULATE, "--shard", `${shard}/2`, "--reporter", `blob=${shard}.blob`);
  expect(await call("merge-shards", "1.blob", "2.blob")).toMatchObject({
    status: 1,
    violated: ["NoOverflow"],
  });
});
