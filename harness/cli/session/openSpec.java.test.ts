import { readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { SHARED_MEMORY_MIB } from "../../tlc/fixtures/installedToolchain.ts";
import { callCommand } from "../fixtures/callCommand.ts";

const root = directoryForSuite();

const driver = (top: number): string => `export default {
  initial: () => 0,
  project: (level) => ({ level }),
  perform: (level) => (level < ${top} ? { world: level + 1 } : "full"),
};`;

const FILES = {
  "Tank.tla": String.raw`---- MODULE Tank ----
EXTENDS Naturals
VARIABLE level
Top == 9
Init == level = 0
Fill == level < Top /\ level' = level + 1
Next == Fill
====`,
  "Other.tla": "---- MODULE Other ----\nEXTENDS Tank\nSmall == 2\n====",
  "Defined.cfg": "INIT Init NEXT Next CONSTANT Top <- Small CHECK_DEADLOCK FALSE",
  "Plain.cfg": "INIT Init NEXT Next CONSTANT Top = 2 CHECK_DEADLOCK FALSE",
  "Assigning.cfg": "INIT Init NEXT Next CONSTANTS Top = 2 Logged = 1 CHECK_DEADLOCK FALSE",
  "Violated.cfg": "INIT Init NEXT Next INVARIANT IsLow",
  "right.mjs": driver(2),
  "wrong.mjs": driver(1),
};

const runWith = (config: object, ...args: readonly string[]) => {
  const base = { spec: "Tank.tla", cfg: "Defined.cfg", definitions: "Small == 2", driver: "right.mjs" };
  for (const [name, text] of Object.entries(FILES)) writeFileSync(path.join(root, name), text);
  writeFileSync(path.join(root, "conformance.config.json"), JSON.stringify({ ...base, ...config }));
  return callCommand([...args, "--memory", String(SHARED_MEMORY_MIB), "--jobs", "1"], root);
};

const expectExit = async (code: number, config: object, ...args: readonly string[]): Promise<string> => {
  const { status, stdout } = await runWith(config, ...args);
  expect(status, stdout).toBe(code);
  return stdout;
};

describe("the definitions of a config file", { timeout: 120_000 }, () => {
  test(
    "apply to the model checking, the graph and the saved failures of a cfg that names them",
    { tags: "slow" },
    async () => {
      await expectExit(1, { driver: "wrong.mjs" }, "replay", "--simulate", "3");
      expect(readdirSync(path.join(root, "regressions"))).toHaveLength(1);
      expect(await expectExit(0, {}, "run", "--no-mutation")).toContain("1 regression test");
    },
  );

  test("apply to a simulated model, and to a counterexample", { tags: "nightly" }, async () => {
    await expectExit(0, { models: { "Defined.cfg": { simulate: 3 } } }, "run", "--no-mutation");
    const config = { cfg: "Violated.cfg", definitions: "IsLow == level < 2" };
    expect(await expectExit(1, config, "model")).toContain("IsLow");
    expect(await expectExit(1, config, "model", "--distributed")).toContain("IsLow");
  });

  test("apply to a cfg that only assigns their constant", { tags: "nightly" }, async () => {
    await expectExit(
      0,
      { cfg: "Assigning.cfg", definitions: "CONSTANT Logged" },
      "graph",
      "--strict",
      "--no-branches",
    );
  });

  test("do not apply to a model that could not be loaded with them", { tags: "nightly" }, async () => {
    const config = {
      definitions: "CONSTANT Logged\nSmall == 2",
      models: { "Plain.cfg": { replay: true }, "Defined.cfg": { spec: "Other.tla", replay: true } },
    };
    rmSync(path.join(root, "regressions"), { recursive: true, force: true });
    await expectExit(0, config, "run", "--no-mutation");
    await expectExit(0, config, "replay");
  });
});
