import { readFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { globSync } from "tinyglobby";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../../traces/fixtures/thresholds.ts";
import type { TraceReport } from "../../../check/checkReport.ts";
import { packageFile } from "../../../common/files.ts";
import type { CheckOptions } from "./check.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";

const root = directoryForSuite();

const SPEC = String.raw`---- MODULE Till ----
EXTENDS Naturals
VARIABLE cash
Init == cash = 0
In == cash' = cash + 1
Out == cash > 0 /\ cash' = cash - 1
Next == In \/ Out
====`;

const check = (keys: string, logs: Readonly<Record<string, string>>, options?: CheckOptions) => {
  const config = `export default { spec: "Till.tla", cfg: "Till.cfg", ${keys} };`;
  const files = { "Till.tla": SPEC, "Till.cfg": "INIT Init NEXT Next", "conformance.config.mjs": config };
  return checkFiles(root, { ...files, ...logs }, Object.keys(logs), options);
};

const storedIn = (runDir: string): readonly string[] =>
  readFileSync(path.join(runDir, "verdicts.ndjson"), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as TraceReport)
    .map(({ doubt, verdict }) => doubt ?? verdict);

const ROWS = 'patterns: { in: "In", out: "Out", "{@node} in": "In" }, merge: false';
const LOGS = { "doubtful.log": "null in\n", "clear.log": "in\n", "wrong.log": "out\n" };

describe.each([
  ["read whole", {}],
  ["streamed", { smallLogRecords: 0 }],
])("logs that are %s", (_, thresholds) => {
  test("have their final verdicts stored, and only those are evidence", async () => {
    const { results, runDir, mustReach } = await withThresholds(thresholds, () =>
      check(`${ROWS}, mustReach: ["In"]`, LOGS),
    );
    expect(results.toSorted()).toEqual(["CFG126", "conforms", "diverges"]);
    expect(storedIn(runDir)).toEqual(results);
    expect(mustReach?.[0]?.reachedBy).toMatch(/clear\.log$/);
  });
});

test("only the selected run of a log is stored", async () => {
  const config =
    'export default { spec: "Till.tla", cfg: "Till.cfg", patterns: { "{@run} in": "In", "{@run} out": "Out" } };';
  const files = { "Till.tla": SPEC, "Till.cfg": "INIT Init NEXT Next", "conformance.config.mjs": config };
  const { runDir } = await checkFiles(root, { ...files, "jobs.log": "a in\nb out\n" }, ["jobs.log (a)"]);
  expect(storedIn(runDir)).toEqual(["conforms"]);
});

test("a run in doubt gets no witness", async () => {
  const witness = path.join(root, "witnesses");
  const { traces } = await check(ROWS, LOGS, { witness });
  const exported = traces.filter((trace) => trace.witness !== undefined);
  expect(exported.map(({ file }) => path.basename(file))).toEqual(["clear.log"]);
  expect(globSync("**/Witness.tla", { cwd: witness })).toHaveLength(1);
});

test(
  "live checking keeps a doubt about a line whose run has already diverged",
  { tags: "nightly" },
  async () => {
    const rows = 'patterns: { "job {@run} in": "In", "job {@run} out": "Out" }';
    const { directory: cwd } = await check(rows, { "first.log": "job a in\n" });
    const args = [packageFile("dist", "cli.js"), "check", "--follow", "--keep-going", "--json", "-"];
    const child = execa(process.execPath, args, { cwd, reject: false });
    child.stdin.write("job a out\n");
    for await (const line of child.iterable({ from: "stderr" }))
      if (line.includes("(a)") && child.stdin.writable) child.stdin.end("job a in\njob null in\n");
    const { traces } = JSON.parse((await child).stdout) as { traces: TraceReport[] };
    expect(traces.map(({ doubt, verdict }) => doubt ?? verdict)).toEqual(["CFG126", "CFG126"]);
  },
);
