// @module-tag nightly
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../files.ts";
import type { CheckReport } from "../checkReport.ts";
import { toolchain } from "../fixtures/validate.ts";

const root = directoryForSuite();

const SPEC = String.raw`---- MODULE Net ----
VARIABLES x, y
Init == x = 0 /\ y = 0
Send(m) == x' = m /\ y' = y
Post(m) == x' = m /\ y' = y
Take == \E m \in {1, 2} : y' = m /\ x' = x
Twice == (\E m \in {1} : x' = m) /\ (\E m \in {2} : y' = m)
Next == Take \/ Twice \/ \E m \in {1, 2, 3} : Send(m) \/ Post(m)
====`;

const compose = {
  Implicit: ["Send", "Take"],
  Passed: ["Post", { action: "Take", args: { m: "m" } }],
  Withheld: ["Post", { action: "Take", args: {} }],
};

test.runIf(toolchain.ok).each([
  [undefined, "conforms"],
  [2027, "inconclusive"],
])("an argument that leaves a choice of its name open is a doubt (edition %s)", (edition, doubted) => {
  const verdicts = {
    Implicit: doubted,
    "Twice | Post": doubted,
    Passed: "diverges",
    Withheld: "conforms",
    "Take | Post": "conforms",
  };
  const traces = Object.keys(verdicts).map(
    (action, index) => [`${index}.ndjson`, JSON.stringify({ action, args: { m: 3 } })] as const,
  );
  const files = {
    ...Object.fromEntries(traces),
    "Net.tla": SPEC,
    "Net.cfg": "INIT Init\nNEXT Next",
    "conformance.config.json": JSON.stringify({ edition, spec: "Net.tla", cfg: "Net.cfg", compose }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), `${text}\n`);
  const command = [
    packageFile("dist", "cli.js"),
    "check",
    ...traces.map(([name]) => name),
    "--json",
    "--no-advice",
    "--memory",
    "512",
  ];
  const report = JSON.parse(
    spawnSync(process.execPath, command, { cwd: root, encoding: "utf8" }).stdout,
  ) as CheckReport;
  expect(report.traces.map(({ verdict }) => verdict)).toEqual(Object.values(verdicts));
  expect(report.warnings.filter(({ code }) => code === "TRC076").flatMap(({ about }) => about)).toEqual([
    "Twice.m",
    "Take.m",
  ]);
});
