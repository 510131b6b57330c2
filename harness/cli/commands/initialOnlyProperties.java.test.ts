import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { quickSample } from "../../../traces/fixtures/nightly.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Problem } from "../../../traces/problem.ts";
import { SHARED_MEMORY_MIB } from "../../tlc/fixtures/installedToolchain.ts";
import { callCommand } from "../fixtures/callCommand.ts";

const root = directoryForSuite();

const FILES = {
  "Counter.tla": String.raw`---- MODULE Counter ----
EXTENDS Naturals
VARIABLE n
IsSmall == n < 2
Spec == n = 0 /\ [][n' = n + 1]_n
====`,
  "Seats.tla": String.raw`---- MODULE Seats ----
EXTENDS Naturals
VARIABLE sold
Init == sold = 0
Sell == sold < 3 /\ sold' = sold + 1
Next == Sell
Abstract == INSTANCE Counter WITH n <- sold
Few == sold < 2
Bounded == sold < 9
Each == \A limit \in {1, 2} : Few /\ sold < limit
Instantiated == Abstract!IsSmall
Mixed == Few /\ []Bounded
Always == []Bounded
Constant == 1 < 2
Refinement == Abstract!Spec
====`,
  "run.ndjson": [1, 2].map((sold) => `${JSON.stringify({ action: "Sell", state: { sold } })}\n`).join(""),
};

const runWith = async (properties: string, config: object, ...args: readonly string[]) => {
  const files = {
    ...FILES,
    "Seats.cfg": `INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANT Bounded\nPROPERTIES ${properties}`,
    "conformance.config.json": JSON.stringify({ spec: "Seats.tla", cfg: "Seats.cfg", ...config }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), text);
  const { status, stdout } = await callCommand(
    [...args, "--json", "--memory", String(SHARED_MEMORY_MIB)],
    root,
  );
  const { errors, warnings = [] } = JSON.parse(stdout) as {
    readonly errors: readonly Problem[];
    readonly warnings?: readonly Problem[];
  };
  const named = [...errors, ...warnings].flatMap(({ code, about = [] }) => (code === "CFG041" ? about : []));
  return { status, named };
};

const CHECK = ["check", "run.ndjson"];

describe("a state predicate under PROPERTY", { timeout: 120_000 }, () => {
  const ALL = "Few Each Instantiated Mixed Always Constant Refinement Bounded";

  test.each(quickSample([[CHECK], [["model"]], [["run"]]]))("is named by %j", async (args) => {
    const { status, named } = await runWith(ALL, {}, ...args);
    // A refused check has no warnings, such as the hint about Mixed.
    expect([status, named.filter((name) => name !== "Mixed")]).toEqual([65, ["Few", "Each", "Instantiated"]]);
  });

  test("is named once by a run that also validates traces", { tags: "nightly" }, async () => {
    const result = await runWith("Few", { traces: ["run.ndjson"] }, "run", "--no-mutation");
    expect(result).toEqual({ status: 65, named: ["Few"] });
  });

  test.each([[CHECK], [["model"]], [["run"]]])(
    "is accepted by %j if it may be meant for the first state",
    { tags: "nightly" },
    async (args) => {
      const acknowledge = [{ code: "CFG041", about: ["Few"], reason: "Only the start matters." }];
      expect((await runWith("Few", { acknowledge }, ...args)).status).toBe(0);
      expect(await runWith("Mixed Refinement", {}, ...args)).toEqual({ status: 0, named: ["Mixed"] });
    },
  );
});
