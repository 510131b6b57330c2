import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import type { Trace } from "../format/trace.ts";
import type { Result } from "../problem.ts";
import { readRunLogs } from "./converters/fromRun.ts";
import type { FromLog, FromRun } from "./logEvent.ts";
import { toConverter, type LogConverter } from "./converters/converter.ts";
import { LogReader } from "./logReader.ts";
import { readLog } from "./fixtures/readLog.ts";
import { RecordCounter } from "./recordCounts.ts";
import { kindOf, matchesKind, messageOf } from "./recordKinds.ts";

const directory = directoryForSuite();

const write = (name: string, text: string): string => {
  const file = path.join(directory, name);
  writeFileSync(file, text);
  return file;
};

const logOf = (...messages: readonly string[]): string =>
  messages.map((msg) => `${JSON.stringify({ msg })}\n`).join("");

const ACTIONS: Readonly<Record<string, string>> = { taken: "Acquire", returned: "Release" };

const converter = (maySkip: LogConverter["maySkip"] = ["*"]): LogConverter => {
  const fromLog: FromLog = (record, { line }) => {
    const { msg = "", run } = record as { readonly msg?: string; readonly run?: string };
    return msg === "start" ? { run } : { id: line, action: ACTIONS[msg], args: { c: "c1" } };
  };
  return toConverter(fromLog, { maySkip });
};

const read = (text: string, fromLog = converter()) =>
  readLog(write("a.log", text), { spec: "Lock", fromLog });

/** Summarizes the counts of each trace, or else the problems. */
const summarize = (traces: Result<readonly Trace[]>) =>
  traces.ok
    ? traces.value.flatMap(({ records }) =>
        records === undefined
          ? []
          : [
              `${records.mapped} of ${records.read}`,
              ...records.skippedKinds.map(({ count, kind }) => `${count} ${kind}`),
            ].join(", "),
      )
    : traces.problems.map(({ code, line, count = 1 }) => `${code} at ${line}, ${count} times`);

describe("record counts", () => {
  const log = logOf("taken", "tick", "gave back 17", "gave back 4", "returned");

  it("names the most frequent skipped kind first, with its first line", async () => {
    const traces = await read(log);
    expect(summarize(traces)).toEqual(["2 of 5, 2 gave back *, 1 tick"]);
    expect(traces).toMatchObject({
      value: [{ records: { skipped: 3, skippedKinds: [{ line: 3 }, { line: 2 }] } }],
    });
  });

  it("counts the elements of an array", async () => {
    expect(summarize(await read('[{"msg":"taken"},{"msg":"tick"},{"msg":"tick"}]'))).toEqual([
      "1 of 3, 2 tick",
    ]);
  });

  it("counts each record of a log with several runs once", async () => {
    const start = (run: string): string => `{"msg":"start","run":"${run}"}\n`;
    const parts = [logOf("boot"), start("a"), logOf("taken"), start("b"), logOf("taken", "tick")];
    const traces = await read([...parts, start("empty"), logOf("renamed")].join(""));
    expect(summarize(traces)).toEqual(["3 of 5, 1 boot, 1 renamed", "2 of 3, 1 tick"]);
  });

  it("counts a rotated file that has no event", async () => {
    const files = [write("r.log.1", logOf("tick")), write("r.log", logOf("taken"))];
    const readFiles = (fromLog: LogConverter) => readLog(files, { spec: "Lock", fromLog });
    expect(summarize(await readFiles(converter()))).toEqual(["1 of 2, 1 tick"]);
    expect(await readFiles(converter([]))).toMatchObject({ problems: [{ code: "CFG095", file: files[0] }] });
  });

  it("counts a record that fromLog keeps and fromRun drops as skipped", async () => {
    const fromRun: FromRun = (records) =>
      records.map((record) => ({
        file: record.file,
        line: record.line,
        action: ACTIONS[String(Reflect.get(record, "msg"))],
      }));
    const readRun = async (maySkip = ["*"]) => {
      const fromLog: FromLog = (record) => messageOf(record) !== "tick" && (record as object);
      const converters = { spec: "Lock", fromLog: toConverter(fromLog, { maySkip }), fromRun };
      const run = await readRunLogs([write("a.log", log)], converters);
      return summarize(run.ok ? { ok: true, value: run.value.traces } : run);
    };
    expect(await readRun()).toEqual(["2 of 5, 2 gave back *, 1 tick"]);
    expect(await readRun(["tick"])).toEqual(["CFG095 at 3, 2 times"]);
  });

  it("adds up the batches of a growing log, and reports each error once", async () => {
    const fromLog = converter(["tick"]);
    const reader = new LogReader({ file: "a.log", fromLog });
    const readLines = async (text: string) => {
      await reader.push({ file: "a.log", text });
      await reader.flush();
      return reader.problems().map(({ code, line }) => `${code} at ${line}`);
    };
    expect(await readLines(logOf("taken", "tick"))).toEqual([]);
    expect(await readLines(logOf("renamed"))).toEqual(["CFG095 at 3"]);
    expect(await readLines(logOf("returned"))).toEqual([]);
    expect(reader.counter.of(undefined)).toMatchObject({ read: 4, mapped: 2, skipped: 2 });
  });

  it("finds a frequent kind after many rare ones", () => {
    const counter = new RecordCounter();
    const word = (index: number): string =>
      String(index).replaceAll(/\d/g, (digit) => "ghijklmnop".charAt(Number(digit)));
    for (let line = 1; line <= 5000; line += 1)
      counter.skip(
        { record: line > 3000 && line % 10 === 0 ? "tick" : { event: word(line) } },
        { file: "a.log", line },
      );
    expect(counter.of(undefined)?.skippedKinds).toHaveLength(10);
    expect(counter.of(undefined)?.skippedKinds[0]).toMatchObject({ kind: "tick", count: 200 });
  });

  it.each<[LogConverter["maySkip"], readonly string[]]>([
    [[], ["CFG095 at 2, 3 times"]],
    [["tick", "gave back"], ["CFG095 at 3, 2 times"]],
    [["tick", "gave *"], ["2 of 5, 2 gave *, 1 tick"]],
    [(record) => messageOf(record) !== "tick", ["CFG095 at 2, 1 times"]],
    [() => Promise.resolve(false), ["CFG073 at 2, 3 times"]],
  ])("rejects the skipped records that maySkip does not allow: %s", async (maySkip, expected) => {
    expect(summarize(await read(log, converter(maySkip)))).toEqual(expected);
  });

  it("rejects every skipped record without maySkip", async () => {
    expect(summarize(await read(log, { ...converter(), maySkip: undefined }))).toEqual([
      "CFG095 at 2, 3 times",
    ]);
  });

  it("still accepts the list of fields as the kind of a record whose message has another name", async () => {
    const log = `${logOf("taken")}{"@t":1,"@mt":"tick"}\n`;
    expect(summarize(await read(log, converter(["{@t, @mt}"])))).toEqual(["1 of 2, 1 tick"]);
  });

  it("leaves a truncated record to be a gap", async () => {
    const traces = await read(`${logOf("taken")}{"msg":"retu\n`, converter([]));
    expect(traces).toMatchObject({ value: [{ gap: { line: 2 }, records: { skipped: 0 } }] });
  });

  it("escapes control characters in an error", async () => {
    const traces = await read(logOf("taken", "\u001b]0;title\u0007\n::error::"), converter([]));
    expect(traces.ok || traces.problems[0]?.repair).toContain(String.raw`"\u001b]*;title\u0007 ::error::"`);
  });
});

describe("kinds", () => {
  it.each<[unknown, string]>([
    [{ level: 30, msg: "statistics", type: "log" }, "statistics"],
    [{ type: "Phase1a" }, "Phase1a"],
    [{ event: { name: "Ready" }, msg: "trace" }, "Ready"],
    [{ fields: { message: "retry 3 of 10" } }, "retry * of *"],
    [{ log: '{"msg":"tick"}\n', stream: "stdout" }, "tick"],
    [{ "@t": 1, "@mt": "{name} warmed", name: "cache" }, "{name} warmed"],
    [{ EventId: 0, Message: "cache warmed" }, "cache warmed"],
    [{ short_message: "tick", level: 6 }, "tick"],
    [{ severity: "INFO", jsonPayload: { message: "tick" } }, "tick"],
    [{ body: { stringValue: "tick" } }, "tick"],
    [{ cpu: 1, memory: 2 }, "{cpu, memory}"],
    ['[pod/lock-0] {"message":"tick"}', "tick"],
    ['time=12:00:01 level=INFO msg="lock taken" client=c1', "lock taken"],
    ["2026-12-20T10:00:00.120Z INFO c12 connected from 10.0.0.7:4100", "* INFO c* connected from *"],
    ["request 3f2b8c1e-abcd-4c1d-9e2f-0a1b2c3d4e5f done", "request * done"],
    [`long ${"line ".repeat(500)}`, `long ${"line ".repeat(23).trim()}*`],
    [
      "[20DEC2026_10:00:00.120] (4100) WARN elector.cpp:88 lost the quorum",
      "* WARN elector.cpp:* lost the quorum",
    ],
  ])("gives %j a kind that matches it", (record, kind) => {
    expect(kindOf(messageOf(record))).toBe(kind);
    expect(matchesKind(messageOf(record), kind)).toBe(true);
  });

  it("matches whole messages, and treats only * as special", () => {
    expect(["tick", "t.ck.", "tick*cks", "*x*"].filter((pattern) => matchesKind("ticks", pattern))).toEqual(
      [],
    );
  });
});
