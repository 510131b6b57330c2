// @module-tag nightly
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import type { CheckReport } from "../checkReport.ts";

const root = directoryForSuite();

/** Validates one trace for each event, or list of events. */
const check = (spec: string, config: object, runs: readonly object[]) => {
  const traces = runs.map((run, index) => {
    const lines = [run].flat().map((event) => JSON.stringify(event));
    return [`${index}.ndjson`, lines.join("\n")] as const;
  });
  const files = {
    ...Object.fromEntries(traces),
    "Net.tla": spec,
    "Net.cfg": "INIT Init\nNEXT Next",
    "conformance.config.json": JSON.stringify({ spec: "Net.tla", cfg: "Net.cfg", ...config }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), `${text}\n`);
  const options = ["--json", "--no-advice", "--memory", "512"];
  const command = [packageFile("dist", "cli.js"), "check", ...traces.map(([name]) => name), ...options];
  const report = JSON.parse(
    spawnSync(process.execPath, command, { cwd: root, encoding: "utf8" }).stdout,
  ) as CheckReport;
  return {
    verdicts: report.traces.map(({ verdict }) => verdict),
    doubted: [...report.errors, ...report.warnings]
      .filter(({ code }) => code === "TRC076")
      .flatMap(({ about }) => about),
  };
};

const SPEC = String.raw`---- MODULE Net ----
VARIABLES x, y
Init == x = 0 /\ y = 0
Send(m) == x' = m /\ y' = y
Post(m) == x' = m /\ y' = y
Take == \E m \in {1, 2} : y' = m /\ x' = x
Twice == (\E m \in {1} : x' = m) /\ (\E m \in {2} : y' = m)
Next == Take \/ Twice \/ \E m \in {1, 2, 3} : Send(m) \/ Post(m)
====`;

const SETTINGS = [
  ["", [], "inconclusive"],
  [", with an acknowledgement", [{ code: "TRC076", reason: "Known." }], "conforms"],
] as const;

const compose = {
  Implicit: ["Send", "Take"],
  Passed: ["Post", { action: "Take", args: { m: "m" } }],
  Withheld: ["Post", { action: "Take", args: {} }],
};

test.each(SETTINGS)(
  "an argument that leaves a choice of its name open is a doubt%s",
  (_, acknowledge, doubted) => {
    const verdicts = {
      Implicit: doubted,
      "Twice | Post": doubted,
      Send: "conforms",
      Passed: "diverges",
      Withheld: "conforms",
      "Take | Post": "conforms",
    };
    const events = Object.keys(verdicts).map((action) => ({ action, args: { m: 3 } }));
    expect(check(SPEC, { acknowledge, compose }, events)).toEqual({
      verdicts: Object.values(verdicts),
      doubted: ["Twice.m", "Take.m"],
    });
  },
);

const TESTS = String.raw`---- MODULE Net ----
VARIABLE x
Init == x = 0
Has(k) == \E m \in {1, 2, 3} : m = k
Inline == x = 0 /\ \/ (\E m \in {1, 3} : m = 1) /\ (\E m \in {2, 3} : m = 2) /\ x' = 9
                   \/ \E m \in {1, 2, 3} : x' = m
Called == IF Has(1) /\ Has(2) THEN x' = 9 ELSE \E m \in {1, 2, 3} : x' = m
Blocked == x = 0 /\ \/ Has(1) /\ Has(4) /\ x' = 9
                    \/ \E m \in {1, 2, 3} : x' = m
Next == Inline \/ Called \/ Blocked
====`;

test.each(SETTINGS)(
  "a choice that a branch tests twice must pass one of the tests%s",
  (_, acknowledge, doubted) => {
    const events = ["Inline", "Called", "Blocked"].flatMap((action) =>
      [1, 2, 3].map((m) => ({ action, args: { m }, state: { x: 9 } })),
    );
    const passing = [doubted, doubted, "diverges"];
    expect(check(TESTS, { acknowledge }, events).verdicts).toEqual([
      ...passing,
      ...passing,
      "diverges",
      "diverges",
      "diverges",
    ]);
  },
);

const KINDS = String.raw`---- MODULE Net ----
VARIABLES bag, names
Init == bag = {[id |-> 1]} /\ names = {"a"}
Deliver == \E m \in bag : bag' = bag \ {m} /\ names' = names
Take == \E m \in names : names' = names \ {m} /\ bag' = bag
Nack(m) == FALSE /\ UNCHANGED <<bag, names>>
Crash(m) == UNCHANGED <<bag, names>>
Next == Deliver \/ Take \/ (\E m \in {"a", "b"} : Nack(m)) \/ \E m \in {"n1", "n2"} : Crash(m)
====`;

test.each(SETTINGS)(
  "a parameter leaves an unrelated choice of another alternative open%s",
  (_, acknowledge, doubted) => {
    const EMPTY = { "#set": [] };
    const runs = [
      { action: "Nack | Deliver", args: { m: "b" } },
      { action: "Take | Crash", args: { m: "n1" }, state: { names: EMPTY } },
      { action: "Nack | Take", args: { m: "b" } },
      { action: "Deliver", args: { m: "b" } },
      [
        { action: "Crash", args: { m: "n1" } },
        { action: "Take", args: { m: "a" } },
      ],
    ];
    expect(check(KINDS, { acknowledge }, runs)).toEqual({
      verdicts: [doubted, doubted, "diverges", "diverges", "conforms"],
      doubted: ["Deliver.m", "Take.m"],
    });
  },
);
