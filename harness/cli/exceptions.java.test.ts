import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execaNode } from "execa";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import type { Thresholds } from "../../traces/thresholds.ts";
import { packageFile, tryOrNull } from "../common/files.ts";
import { buildWithFaults, type Stage } from "./fixtures/faultyBuild.ts";

// An exception in any stage ends the command and its JVMs, while other traces are under way.

const TRACES = ["a.ndjson", "b.ndjson", "c.ndjson"];
const LOGS = ["a.log", "b.log"];

/** Each stage, with the call that throws and the input. */
const STAGES: readonly (Stage & { readonly call: number; readonly paths: readonly string[] })[] = [
  { file: "harness/check/matcher/tables.ts", name: "buildTables", call: 4, paths: TRACES },
  { file: "traces/format/exactLine.ts", name: "parseLineWithNumerals", call: 1500, paths: TRACES },
  { file: "harness/check/assemble/traceSource.ts", name: "openFileSource", call: 3, paths: TRACES },
  { file: "harness/check/convert/composition.ts", name: "expandEvent", call: 1000, paths: TRACES },
  { file: "harness/check/search/searchInput.ts", name: "searchFields", call: 4, paths: TRACES },
  { file: "harness/evaluator/connection.ts", name: "Connection.request", call: 4, paths: TRACES },
  { file: "harness/check/search/searchOutput.ts", name: "toSegmentResult", call: 4, paths: TRACES },
  { file: "harness/check/explain/explain.ts", name: "explainTraces", call: 1, paths: TRACES },
  { file: "harness/check/decide/traceVerdict.ts", name: "classifyFinding", call: 1, paths: TRACES },
  { file: "harness/check/decide/decide.ts", name: "decide", call: 1, paths: TRACES },
  { file: "traces/logs/logRecords.ts", name: "RecordParser.push", call: 12, paths: LOGS },
  { file: "traces/logs/grouping/runSplitter.ts", name: "RunSplitter.push", call: 3, paths: LOGS },
  { file: "harness/check/stream/journal.ts", name: "Journal.append", call: 500, paths: LOGS },
  { file: "harness/check/monitor/monitor.ts", name: "Monitor.advance", call: 2, paths: LOGS },
  { file: "harness/check/stream/journal.ts", name: "Journal.readChain", call: 1, paths: LOGS },
  { file: "traces/ordering/merge.ts", name: "mergeTraces", call: 2, paths: LOGS },
];

/** With these, the inputs are long: each trace has its own JVM and several segments, and the logs are streamed. */
const THRESHOLDS: Partial<Thresholds> = {
  tableMemoryBytes: 0,
  minBatchBytes: 1,
  segmentEvents: 100,
  smallLogRecords: 50,
  sliceBytes: 2000,
};

const SPEC = `---- MODULE Count ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Add(n) == n = x + 1 /\\ x' = n
Next == \\E n \\in Nat : Add(n)
====
`;

const jsonLines = (records: readonly object[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join("");

/** Lists the processes that have inherited a variable. */
const processesWith = (marker: string): readonly string[] =>
  readdirSync("/proc").filter((id) =>
    tryOrNull(() => readFileSync(`/proc/${id}/environ`, "latin1"))?.includes(marker),
  );

describe.skipIf(process.platform !== "linux")("an exception", () => {
  const directory = directoryForSuite();
  let build = "";

  beforeAll(async () => {
    mkdirSync(packageFile("runs"), { recursive: true });
    build = mkdtempSync(packageFile("runs", "faults-"));
    await buildWithFaults(STAGES, path.join(build, "cli.js"));
    const write = (name: string, text: string): void => writeFileSync(path.join(directory, name), text);
    write("Count.tla", SPEC);
    write("Count.cfg", "INIT Init\nNEXT Next\n");
    write(
      "conformance.config.mjs",
      'export default { spec: "Count.tla", cfg: "Count.cfg", merge: false, fromLog: (r) => r };',
    );
    // The first trace diverges early, and so does every run of a log at its end.
    const events = (wrong: number) =>
      Array.from({ length: 600 }, (_, n) => ({ action: "Add", args: { n: n === wrong ? 0 : n + 1 } }));
    const header = { format: "tla-trace", version: 1, spec: "Count" };
    for (const [index, name] of TRACES.entries())
      write(name, jsonLines([header, ...events(index === 0 ? 150 : -1)]));
    for (const name of LOGS)
      write(name, jsonLines(events(599).flatMap((event) => ["r1", "r2"].map((run) => ({ run, ...event })))));
  });

  afterAll(() => rmSync(build, { recursive: true, force: true }));

  const expectEnd = async (
    { name, call, paths }: (typeof STAGES)[number],
    isLibrary: boolean,
  ): Promise<void> => {
    const marker = crypto.randomUUID();
    const options = { paths, jobs: "2", cache: false, memory: "512" };
    const { exitCode, stderr, timedOut } = await execaNode(
      path.join(build, "cli.js"),
      ["check", ...paths, "--jobs", "2", "--no-cache", "--memory", "512"],
      {
        cwd: directory,
        env: {
          FAULT: `${name} ${call}`,
          THRESHOLDS: JSON.stringify(THRESHOLDS),
          MARKER: marker,
          ...(isLibrary && { AS_LIBRARY: JSON.stringify(options) }),
        },
        timeout: 60_000,
        reject: false,
      },
    );
    expect(stderr).toContain(`injected into ${name}`);
    expect({ timedOut, exitCode }).toEqual({ timedOut: false, exitCode: isLibrary ? 0 : 70 });
    await vi.waitFor(() => expect(processesWith(marker)).toEqual([]), 5000);
  };

  test.for(STAGES.slice(0, 1))("in $name ends the command", (stage) => expectEnd(stage, false));

  test.for(STAGES.slice(1))("in $name ends the command", { tags: "nightly" }, (stage) =>
    expectEnd(stage, false),
  );

  test.for(STAGES)("in $name leaves nothing running in a library", { tags: "nightly" }, (stage) =>
    expectEnd(stage, true),
  );
});
