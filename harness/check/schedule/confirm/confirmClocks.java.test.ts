import { writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../common/files.ts";
import type { CheckReport } from "../../checkReport.ts";
import { callCommand } from "../../../cli/fixtures/callCommand.ts";

const SPEC = `---- MODULE Cell ----
VARIABLE stored
Init == stored = 0
Write(v) == stored' = v
Read(v) == v = stored /\\ UNCHANGED stored
Next == \\E v \\in {0, 1} : Write(v) \\/ Read(v)
====
`;

type Logs = Readonly<Record<string, readonly object[]>>;

const execute = async (config: string, logs: Logs, command = "check --no-advice") => {
  const cwd = directoryForTest();
  const files = {
    "Cell.tla": SPEC,
    "Cell.cfg": "INIT Init NEXT Next",
    "conformance.config.mjs": `import { fromHistory } from "${pathToFileURL(packageFile("dist", "index.js")).href}";
      export default { spec: "Cell.tla", cfg: "Cell.cfg", skew: 50, ${config} };`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);
  for (const [name, lines] of Object.entries(logs))
    writeFileSync(path.join(cwd, name), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const args = [...command.split(" "), ...Object.keys(logs), "--json", "--acknowledge", "VAC016"];
  return JSON.parse((await callCommand(args, cwd)).stdout) as CheckReport;
};

const resultsOf = ({ traces, errors }: CheckReport): readonly string[] => [
  ...errors.map(({ message }) => message),
  ...traces.map(({ cause, verdict }) => cause ?? verdict),
];

const declaring = (...codes: readonly string[]): string =>
  `acknowledge: ${JSON.stringify(codes.map((code) => ({ code, reason: "It is known." })))}`;

const WRITE = { node: "a", action: "Write", args: { v: 1 }, began: 100, ended: 104 };
const STALE = { node: "b", action: "Read", args: { v: 0 } };
const readAt = (began: number): object => ({ ...STALE, began, ended: began + 3 });
const NEAR = [WRITE, readAt(154)];
const RECORDER = {
  format: "tla-trace",
  version: 1,
  spec: "Cell",
  producer: { name: "tla-conformance/record" },
};

/** Stale reads that separate clocks would explain. */
const EXPLAINED: Logs = {
  "near.ndjson": NEAR,
  "step.ndjson": [WRITE, { ...STALE, at: 107 }],
  "unnamed.ndjson": [WRITE, { ...readAt(107), node: undefined }],
  "paired.ndjson": NEAR.flatMap((event, index) => [
    { ...event, id: `op${index}`, ended: undefined },
    { ...event, id: `op${index}`, node: undefined },
  ]),
};

const WRONG: Logs = {
  "far.ndjson": [WRITE, readAt(155)],
  "own.ndjson": [WRITE, { ...readAt(107), node: "a" }, readAt(108)],
  "recorded.ndjson": [RECORDER, ...NEAR.map((event, index) => ({ seq: index + 1, ...event }))],
  "later.ndjson": [...NEAR, readAt(300)],
};

const expectResults = async (config: string, explained: string): Promise<CheckReport> => {
  const report = await execute(config, { ...EXPLAINED, ...WRONG });
  const results = Object.fromEntries(
    report.traces.map(({ file, cause, verdict }) => [file, cause ?? verdict]),
  );
  expect(report.errors).toEqual([]);
  for (const file of Object.keys(EXPLAINED)) expect(results[file], file).toBe(explained);
  for (const file of Object.keys(WRONG)) expect(results[file], file).toBe("diverges");
  return report;
};

test("a history in one file diverges only if no skew between its nodes explains it", async () => {
  const { traces } = await expectResults("", "clock-skew");
  expect(traces.find(({ file }) => file === "later.ndjson")?.divergence?.line).toBe(3);
});

test("no skew between its nodes explains a shrunk history", async () => {
  const report = await execute("", { "long.ndjson": [...NEAR, readAt(300)] }, "shrink");
  expect(report).toMatchObject({ verdict: "diverges", shrunk: { events: 2 } });
});

describe("the clocks of the nodes in one file", { tags: "nightly" }, () => {
  test.each([
    [declaring("TRC080"), "conforms"],
    [declaring("TRC081"), "diverges"],
    [declaring("TRC080", "TRC081"), "clock-skew"],
    [`...{ skew: 0 }, ${declaring("TRC080")}`, "diverges"],
  ])("with %s", async (config, result) => {
    await expectResults(config, result);
  });

  const FROM_LOG = "fromLog: (record) => record";
  test.each<readonly [string, string, Logs]>([
    ["fromRun", `${FROM_LOG}, fromRun: (records) => records`, { "run.jsonl": NEAR }],
    ["a rotated log", FROM_LOG, { "app.log.1": [WRITE], "app.log": [readAt(107)] }],
    [
      "a sorted log",
      "fromLog: (record) => ({ ...record, order: record.began })",
      { "sorted.log": NEAR.toReversed() },
    ],
    ["one of two logs", FROM_LOG, { "left.log": NEAR, "right.log": [{ ...readAt(1), node: "c" }] }],
  ])("are not guessed for %s", async (_, config, logs) => {
    const merged = `merge: true, ${config}`;
    expect(resultsOf(await execute(merged, logs))).toEqual(["clock-skew"]);
    expect(resultsOf(await execute(`${merged}, ${declaring("TRC080")}`, logs))).toEqual(["conforms"]);
  });

  test("are one clock in a Jepsen history, also after shrinking", async () => {
    const handlers = `{ write: () => (${JSON.stringify({ action: "Write", args: { v: 1 } })}), read: () => (${JSON.stringify(STALE)}) }`;
    const entries = ["write", "read"].flatMap((f, process) =>
      ["invoke", "ok"].map((type, index) => ({
        process,
        type,
        f,
        value: 1,
        time: (2 * process + index) * 1e6,
      })),
    );
    const config = `fromLog: fromHistory(${handlers}), ${declaring("TRC080")}`;
    const report = await execute(config, { "history.jsonl": entries }, "shrink");
    expect(report).toMatchObject({ verdict: "diverges", shrunk: { events: 2 } });
  });

  test("withhold a pass with --every-order", async () => {
    const freshAt = (time: number): readonly object[] =>
      [WRITE, { ...readAt(time), args: { v: 1 } }].map((event) => ({ ...event, run: `at ${time}` }));
    const logs = { "fresh.log": [154, 155].flatMap(freshAt) };
    const report = await execute(FROM_LOG, logs, "check --every-order");
    expect(report.errors).toMatchObject([{ code: "TRC081", file: "fresh.log (at 154)" }]);
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(["inconclusive", "conforms"]);
  });

  test("are named if a message contradicts one clock", async () => {
    const logs = {
      "message.log": [
        { ...readAt(107), sent: ["m"] },
        { ...WRITE, received: "m" },
      ],
    };
    expect((await execute(FROM_LOG, logs)).errors[0]?.repair).toContain("TRC080");
    expect(resultsOf(await execute(`${FROM_LOG}, ${declaring("TRC080")}`, logs))).toEqual(["conforms"]);
  });
});
