// @module-tag nightly
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

const root = directoryForSuite();

test.for([
  ["None = None", "logs.cfg", /CONSTANT None.*/, "", "add this line to the cfg: CONSTANT None = None"],
  ["start", "conformance.config.mjs", /start: .*/, "", "0 of 5 events matched"],
  ["silent", "conformance.config.mjs", /silent: .*/, "", "length[i] < length[from]"],
  ["late", "conformance.config.mjs", /late: \{.*?\}/, "", "from = leader"],
  ["the override", "logs.cfg", /CONSTANT CanCommit.*/, "", "CanCommit(n)"],
  ["TraceNext", "logs.cfg", /TraceNext/, "Next", "Resign"],
] as const)(
  "the example of docs/upstream-specs.md needs %s",
  async ([, name, pattern, replacement, symptom]) => {
    const cwd = mkdtempSync(path.join(root, "upstream-"));
    cpSync(packageFile("docs", "example", "upstream"), cwd, { recursive: true });
    const file = path.join(cwd, name);
    writeFileSync(file, readFileSync(file, "utf8").replace(pattern, replacement));
    const { failed, all } = await execaNode(packageFile("dist", "cli.js"), ["check", "good"], {
      cwd,
      all: true,
      reject: false,
    });
    expect([failed, all]).toEqual([true, expect.stringContaining(symptom)]);
  },
);

test.each([
  String.raw`(Inc \/ \E n \in 1..2 : Add(n)) /\ Remember`,
  "\n /\\ x < 9\n /\\ Step\n /\\ last' = x",
  String.raw`(Inc /\ Remember) \/ (\E n \in 1..2 : Add(n) /\ Remember)`,
  String.raw`(Step /\ last' = x) \/ Idle`,
])("TraceNext keeps the actions and conjuncts of Next == %j", async (next) => {
  const cwd = mkdtempSync(path.join(root, "history-"));
  const write = (file: string, text: string): void => writeFileSync(path.join(cwd, file), text);
  write(
    "H.tla",
    String.raw`---- MODULE H ----
EXTENDS Naturals
VARIABLES x, last
Init == x = 0 /\ last = 0
Inc == x' = x + 1
Add(n) == x' = x + 2 * n
Step == Inc \/ \E n \in 1..2 : Add(n)
Remember == last' = x
Idle == x' = x /\ last' = 0
Next == ${next}
====`,
  );
  write("H.cfg", "INIT Init NEXT TraceNext");
  const definitions = "Reset == x' = 0 /\\ UNCHANGED last\nTraceNext == Next \\/ Reset";
  write("conformance.config.json", JSON.stringify({ spec: "H.tla", cfg: "H.cfg", definitions }));
  const additions = [
    [1, 3, 1],
    [1, 3, 0],
    [1, 2, 1],
    [3, 7, 1],
  ];
  const files = additions.map(([n, x, last], index) => {
    const events = [
      { action: "Inc" },
      { action: "Add", args: { n }, state: { x, last } },
      { action: "Reset" },
      { action: "Next", state: { x: 1 } },
    ];
    write(`${index}.ndjson`, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
    return `${index}.ndjson`;
  });
  const { stdout } = await execaNode(packageFile("dist", "cli.js"), ["check", "--json", ...files], {
    cwd,
    reject: false,
  });
  expect(JSON.parse(stdout)).toMatchObject({
    errors: [],
    traces: ["conforms", "diverges", "diverges", "diverges"].map((verdict) => ({ verdict })),
  });
});
