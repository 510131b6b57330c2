import { linkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { writeFiles as writeFilesTo } from "../../../traces/fixtures/writeFiles.ts";
import { fromHistory } from "../../../traces/histories/fromHistory.ts";
import type { FromLog, LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  checkRotatedLogs,
  liveMergeWarnings,
  similarNameWarnings,
  requireOneLog,
  unreadRotationWarnings,
} from "./logFiles.ts";
import { findRuns } from "../assemble/mergedRuns.ts";
import { readLogRuns, splitSettings } from "../fixtures/testSpec.ts";

let directory = "";
beforeEach(() => {
  directory = directoryForTest();
});

const writeFiles = (contentsByName: Readonly<Record<string, string>>): readonly string[] =>
  writeFilesTo(contentsByName, directory);

const passThrough: FromLog = (record) =>
  typeof record === "string" ? { action: record } : (record as LogEvent);

const readDirectory = async (fromLog = passThrough) => {
  const runs = await findRuns([directory]);
  const spec = {
    ...EMPTY_SPEC,
    model: { rootModule: "Count" },
    ...splitSettings({ fromLog: toConverter(fromLog, { maySkip: ["{}"] }) }),
  };
  const { traces, problems } = await readLogRuns(runs.ok ? runs.value : [], spec as unknown as DeclaredSpec);
  const actions = traces.map(({ events }) => events.map(({ event }) => event.action).join(""));
  return { traces, actions, codes: problems.map(({ code }) => code) };
};

it("refuses several logs without merge, but not a log next to traces", async () => {
  const header = '{"format":"tla-trace","version":1,"spec":"Count"}\n';
  const files = writeFiles({ "a.ndjson": header, "b.ndjson": header, "app.log": "B\n", "app.log.1": "A\n" });
  expect(await requireOneLog(files)).toMatchObject({ code: "CFG133", files: files.slice(2) });
  expect(await requireOneLog(files.slice(0, 3))).toBeNull();
});

it("checks the files of each rotated log, except for the traces of the recorder", async () => {
  const logs = writeFiles({ "a.log.2": "A\n", "a.log": "C\n", "b.log": "A\n" });
  expect(await checkRotatedLogs(logs)).toMatchObject({ errors: [{ code: "TRC065", file: logs[1] }] });
  expect(await checkRotatedLogs(["c-1.log", "c-3.log", "c.log"])).toMatchObject({
    errors: [],
    warnings: [{ file: "c-1.log" }],
  });
  const header = '{"format":"tla-trace","producer":{"name":"tla-conformance/record"}}\n';
  const traces = writeFiles({ "a.ndjson.2": header, "a.ndjson": header });
  expect(await checkRotatedLogs(traces)).toEqual({ errors: [], warnings: [] });
});

it("doubts similar names, whether or not one of them is the bare name", async () => {
  const files = writeFiles({ "a.log": "", "a.log.1": "", "a.log.old": "", "b.1.log": "", "b.2.log": "" });
  expect((await similarNameWarnings(files)).map(({ file }) => file)).toEqual([files[2], files[4]]);
});

it.each([
  ["overlap", ["10 30", "20 40"], 0],
  ["take ten turns", ["10 12 14 16 18 20 30", "11 13 15 17 19"], 0],
  ["take nine turns", ["10 12 14 16 18", "11 13 15 17 19 30"], 1],
  ["start with a banner", ["10 20 30", "10 31 32"], 1],
  ["follow each other", ["10 20", "20 40"], 1],
  ["overlap only by a late line", ["10 20 30", "29 31"], 1],
  ["include two that follow each other", ["10 50", "10 20", "30 50"], 1],
  ["have a single time", ["10 10", "10 10"], 1],
])("tells nodes from parts of a log if numbered files %s", async (_, logs, warningCount) => {
  const toText = (seconds: string): string => seconds.replaceAll(/(\d+) ?/g, "2030-05-01 10:00:$1 step\n");
  const files = writeFiles(Object.fromEntries(logs.map((log, index) => [`${index + 1}.log`, toText(log)])));
  expect(await similarNameWarnings(files)).toHaveLength(warningCount);
});

it("warns about earlier rotated files that were not passed", async () => {
  const [log = "", rotated = "", olderRotated = ""] = writeFiles({
    "a.log": "C",
    "a.log.1": "B",
    "a.log.2.gz": "A",
  });
  expect(await unreadRotationWarnings([log, rotated])).toMatchObject([
    { file: log, message: "earlier files of this log are not read: a.log.2.gz" },
  ]);
  expect(await unreadRotationWarnings([log, rotated, olderRotated])).toEqual([]);
  expect(await unreadRotationWarnings([rotated])).toEqual([]);
});

it("does not report another name of the current file as unread", async () => {
  const [log = ""] = writeFiles({ "a.log": "A" });
  linkSync(log, path.join(directory, "a-20261221.log"));
  expect(await unreadRotationWarnings([log])).toEqual([]);
});

it("finds the rotated files in a directory, and reads each one once", async () => {
  writeFiles({ "a.log": "D\n", "a.log-20261221": "C\n", "a.log.1": "B\n", "a.log.1.gz": "B\n" });
  writeFiles({ "a.log.2.gz": "A\n", "notes.txt.1": "X\n", "b.jsonl.1": '{"format":"tla-trace"}\n' });
  expect(await readDirectory()).toMatchObject({ actions: ["ABCD"], codes: [] });
});

it("accepts files without events, unless the whole log has none", async () => {
  writeFiles({ "a.log": "", "a.1.log": "{}\n" });
  expect((await readDirectory()).codes).toEqual(["CFG074"]);
  writeFiles({ "a.3.log": "A\n", "a.2.log": "B\n" });
  const { traces, actions } = await readDirectory();
  expect(actions).toEqual(["AB"]);
  expect(traces[0]?.order?.processes).toEqual([[0, 1]]);
});

it("keeps a pending operation when the latest file is empty", async () => {
  writeFiles({ "h.log": "", "h.log.1": '{"process":1,"type":"invoke","f":"write","value":1}\n' });
  expect((await readDirectory(fromHistory({ write: () => ({ action: "W" }) }))).actions).toEqual(["W"]);
});

it("continues a run, with its constants and ids, in the next file", async () => {
  writeFiles({
    "a.log.1": '{"run":"r1","action":"A"}\n{"run":"r2","constants":{"N":2}}\n{"action":"B","id":1}\n',
    "a.log": '{"action":"C","id":2,"needs":1}\n',
  });
  const { traces, ...result } = await readDirectory();
  expect(result).toEqual({ actions: ["A", "BC"], codes: [] });
  expect(traces[1]?.gap).toBeUndefined();
});

it("warns when a merged run omits the trace of an earlier incarnation", async () => {
  const files = ["a.ndjson.1", "a.ndjson"].map((name) => path.join(directory, name));
  for (const file of files) writeFileSync(file, '{"format":"tla-trace","version":1,"spec":"Spec"}\n');
  expect(await unreadRotationWarnings(files.slice(1))).toEqual([]);
  expect(await unreadRotationWarnings(files.slice(1), true)).toMatchObject([{ code: "TRC065" }]);
});

it("warns when live checking reads several runs as one", () => {
  const files = ["a.log.1", "a.log", "b.log"].map((name) => path.join(directory, name));
  for (const file of files) writeFileSync(file, "line\n");
  expect(liveMergeWarnings(files, undefined)).toMatchObject([{ code: "TRC065", file: files[1] }]);
  expect(liveMergeWarnings(files, true)).toEqual([]);
  expect(liveMergeWarnings(files.slice(1), undefined)).toEqual([]);
  expect(liveMergeWarnings(files.slice(1), false)).toHaveLength(1);
});
