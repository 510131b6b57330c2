import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import type { Trace } from "../format/trace.ts";
import type { Result } from "../problem.ts";
import { readRunLogs } from "./converters/fromRun.ts";
import type { FromRun } from "./logEvent.ts";
import type { LogConverter } from "./converters/converter.ts";
import { LogReader } from "./logReader.ts";
import { readLog } from "./fixtures/readLog.ts";
import { RecordCounter } from "./recordCounts.ts";
import { statelessConverter } from "./fixtures/statelessConverter.ts";

const directory = directoryForSuite();

type Converter = (record: never) => unknown;
type MaySkip = LogConverter["maySkip"];

const converterOf = (convert: Converter, maySkip: MaySkip = ["*"]) =>
  statelessConverter((record) => convert(record as never) as never, { maySkip });

const toLines = (records: readonly unknown[]): string =>
  records.map((record) => `${typeof record === "string" ? record : JSON.stringify(record)}\n`).join("");

const write = (records: readonly unknown[], name = "a.log"): string => {
  const file = path.join(directory, name);
  writeFileSync(file, toLines(records));
  return file;
};

/** Lists the actions of each run and the kinds of skipped records, or else the problems. */
const summarize = (traces: Result<readonly Trace[]>): string =>
  (traces.ok
    ? traces.value.map(({ run, events, records }) =>
        [
          ...(run === undefined ? [] : [`${run}:`]),
          ...events.map(({ event }) => event.action),
          ...(records?.skippedKinds ?? []).map(({ kind, count }) => `(${count} ${kind})`),
        ].join(" "),
      )
    : traces.problems.map(({ code, line }) => `${code} at ${line}`)
  ).join(", ");

const read = async (records: readonly unknown[], convert: Converter, maySkip?: MaySkip) =>
  summarize(await readLog(write(records), { spec: "S", fromLog: converterOf(convert, maySkip) }));

const ACTIONS: Readonly<Record<string, string>> = { a: "A", b: "B" };
const asIs: Converter = (record) => record;

describe("a part of a batch that gives no event", () => {
  type Span = { readonly name: string };
  type Batch = { readonly scopes: readonly { readonly spans: readonly Span[] }[] };
  const batch = (...names: readonly string[]): Batch => ({
    scopes: names.map((name) => ({ spans: [{ name }] })),
  });
  const spansOf = ({ scopes }: Batch) => scopes.flatMap(({ spans }) => spans);
  const mapSpans = (convert: (span: Span) => unknown) => (record: Batch) => spansOf(record).map(convert);
  const orNothing = mapSpans(({ name }) => ACTIONS[name] && { action: ACTIONS[name] });

  test.each<readonly [string, Converter]>([
    ["no action", mapSpans(({ name }) => ({ action: ACTIONS[name], args: {} }))],
    ["only an id", mapSpans(({ name }) => (name in ACTIONS ? { action: ACTIONS[name] } : { id: name }))],
    ["undefined", orNothing],
    ["false", mapSpans(({ name }) => name in ACTIONS && { action: ACTIONS[name] })],
    ["an empty array", mapSpans(({ name }) => (name in ACTIONS ? { action: ACTIONS[name] } : []))],
  ])("is skipped under its own kind if its result is %s", async (_, convert) => {
    const log = [batch("a", "tick", "b")];
    expect(await read(log, convert)).toBe("A B (1 tick)");
    expect(await read(log, convert, [])).toBe("CFG095 at 1");
    expect(await read(log, convert, ["tick"])).toBe("A B (1 tick)");
  });

  test("is noticed if it also names the run of the next parts", async () => {
    const convert = mapSpans(({ name }) => ({ action: ACTIONS[name], ...(name === "c" && { run: "x" }) }));
    expect(await read([batch("c", "a")], convert, [])).toBe("CFG095 at 1");
  });

  test("is noticed next to a part that gives both the name of a run and a step", async () => {
    const convert = (record: Batch) => [{ run: "x" }, ...orNothing(record)];
    expect(await read([batch("a", "b")], convert, [])).toBe("x: A B");
    expect(await read([batch("a", "tick", "b")], convert, [])).toBe("CFG095 at 1");
    const filtered = (record: Batch) => convert(record).filter(Boolean);
    expect(await read([batch("a", "tick", "b")], filtered, [])).toBe("CFG095 at 1");
  });

  test("is not assumed for the rest of a step, in a batch that goes on with another run", async () => {
    const results: Readonly<Record<string, unknown>> = {
      a: [{ run: "x" }, { step: 1, action: "A" }],
      rest: { step: 1, action: undefined, state: { n: 1 } },
      b: [{ run: "y" }, { action: "B" }],
    };
    const convert = (record: Batch) => spansOf(record).flatMap(({ name }) => results[name]);
    expect(await read([batch("a"), batch("rest", "b")], convert, [])).toBe("x: A, y: B");
  });

  test("is noticed if fromLog filters the parts", async () => {
    const filtered = (record: Batch) => orNothing(record).filter(Boolean);
    expect(await read([batch("a", "tick")], filtered, ["tick"])).toBe("CFG095 at 1");
    expect(await read([batch("a", "tick"), batch("tick")], filtered)).toBe("A (1 {scopes}) (1 tick)");
  });

  test("is noticed if a list inside a part is as long as the filtered results", async () => {
    const log = [{ items: [{ msg: "tick", ids: [1] }, { msg: "start" }] }, { action: "B" }];
    const convert = (record: object) => ("items" in record ? [{ run: "x" }] : { run: "x", ...record });
    expect(await read(log, convert, ["start"])).toBe("CFG095 at 1");
  });

  test("is allowed by the kind of its record, or by a function that sees it as the only part", async () => {
    const isTick = (record: unknown) => spansOf(record as Batch).every(({ name }) => name === "tick");
    expect(await read([batch("a", "tick")], orNothing, ["{scopes}"])).toBe("A (1 tick)");
    expect(await read([batch("a", "tick")], orNothing, isTick)).toBe("A (1 tick)");
    expect(await read([batch("a", "tick", "c")], orNothing, isTick)).toBe("CFG095 at 1");
  });

  test.each<readonly [string, unknown, Converter]>([
    [
      "a string field",
      { log: JSON.stringify(batch("a", "c")) },
      ({ log }: { log: string }) => orNothing(JSON.parse(log) as Batch),
    ],
    [
      "a list of names",
      { msg: "steps", steps: ["a", "c"] },
      ({ steps }: { steps: string[] }) => orNothing(batch(...steps)),
    ],
    ["a line of text", "a;c", (line: string) => line.split(";").map((name) => ({ action: ACTIONS[name] }))],
    [
      "an array",
      [{ k: "a" }, { k: "c" }],
      (list: { k: string }[]) => list.flatMap(({ k }) => (k in ACTIONS ? { action: "A" } : [])),
    ],
  ])("is found in %s", async (_, record, convert) => {
    expect(await read([record], convert, [])).toBe("CFG095 at 1");
  });

  test.each<readonly [string, unknown, unknown]>([
    ["an optional second event", { msg: "a" }, [{ action: "A" }, undefined]],
    ["an id next to the event", { msg: "a" }, [{ id: 1 }, { action: "A" }]],
    ["one event for a message with a list", { msg: "a", ops: [{ op: "r" }, { op: "w" }] }, [{ action: "A" }]],
    ["one event that is not in an array", { ops: [{ op: "r" }, { op: "w" }] }, { action: "A" }],
  ])("is not assumed for %s", async (_, record, result) => {
    expect(await read([record], () => result, [])).toBe("A");
  });
});

describe("a record that gives only the name of a run", () => {
  const [startX, startY, stepX, stepY] = [
    { run: "x" },
    { run: "y" },
    { run: "x", action: "A" },
    { run: "y", action: "A" },
  ];
  test.each<readonly [string, readonly unknown[], string]>([
    [
      "starts the run of the events below it",
      [startX, { action: "A" }, startY, { action: "B" }],
      "x: A, y: B",
    ],
    ["starts a run whose events name it too", [startX, startY, stepX, stepY], "x: A, y: A"],
    [
      "is skipped if no event follows the name in its result",
      [[startX, null], { action: "A" }],
      "CFG095 at 1",
    ],
    ["is skipped if an empty event follows the name", [[startX, {}], { action: "A" }], "CFG095 at 1"],
    ["is skipped if the run has begun", [stepX, stepY, startX], "CFG095 at 3"],
    ["is skipped if an earlier run begins with a step", [stepX, startY, stepY], "CFG095 at 2"],
    ["is skipped if a later run begins with a step", [startY, stepY, stepX], "CFG095 at 1"],
  ])("%s", async (_, records, expected) => {
    expect(await read(records, asIs, [])).toBe(expected);
  });
});

describe("an event without a run", () => {
  const step = (run: string | null | undefined, fields = {}) => ({ run, action: "A", ...fields });
  test.each<readonly [string, readonly unknown[], string]>([
    [
      "continues a run that is named once",
      [{ run: "x" }, step(null), step(null), { run: "y" }, step(undefined), step(null)],
      "x: A A, y: A A",
    ],
    [
      "may precede a last record that repeats the start record",
      [{ run: "x" }, step(null), step("x")],
      "x: A A",
    ],
    [
      "may follow the event of its record that names the run",
      [[step("x"), { action: "B" }], step("x")],
      "x: A B A",
    ],
    ["is refused after a name was repeated", [step("x"), step("y"), step("y"), step(null)], "CFG073 at 4"],
    [
      "is refused before a name is repeated",
      [step("x"), step(undefined), step("y"), step("x")],
      "CFG100 at 2",
    ],
    ["is refused at the start of a keyed log", [step(undefined), step("x"), step("x")], "CFG073 at 1"],
    [
      "is refused between interleaved runs",
      [{ run: "x" }, { run: "y" }, step("x"), step(null)],
      "CFG073 at 4",
    ],
    [
      "is refused as the response of an operation",
      [step("x"), step("x", { step: 1, began: 1 }), { step: 1, ended: 2 }],
      "CFG073 at 3",
    ],
    ["is refused if it has constants for no run", [{ constants: { N: 1 } }, step("x")], "CFG073 at 1"],
  ])("%s", async (_, records, expected) => {
    const convert = (record: { events?: unknown }) => record.events ?? record;
    const log = records.map((record) => (Array.isArray(record) ? { msg: "two", events: record } : record));
    expect(await read(log, convert)).toBe(expected);
  });

  test("is refused if no record has the key", async () => {
    const convert = ({ key }: { key?: string }) => ({ run: key, action: "A" });
    expect(await read([{ id: "x" }, { id: "y" }], convert, [])).toBe("CFG073 at 1");
  });
});

describe("the records of a step", () => {
  const [invocation, response] = [
    { step: 1, action: "A", began: 1 },
    { step: "1", args: { v: 1 }, ended: 2 },
  ];
  test.each<readonly [string, readonly unknown[], string]>([
    ["are mapped if the first has the action", [invocation, response], "A"],
    ["are skipped if they add nothing", [invocation, { step: 1, args: {} }], "CFG095 at 2"],
    ["are mapped if the last has the action", [response, invocation], "A"],
    ["are skipped if none has an action", [{ action: "B" }, { step: 1, began: 1 }, response], "CFG095 at 2"],
    [
      "are skipped if they have arguments and a state",
      [{ action: "B" }, { step: 1, state: { x: 1 } }, response],
      "CFG095 at 2",
    ],
  ])("%s", async (_, records, expected) => {
    expect(await read(records, asIs, [])).toBe(expected);
  });
});

describe("with fromRun", () => {
  const readRun = async (records: readonly unknown[], convert: Converter, fromRun: Converter) => {
    const converters = { spec: "S", fromLog: converterOf(convert, []), fromRun: fromRun as FromRun };
    const run = await readRunLogs([write(records)], converters);
    return summarize(run.ok ? { ok: true, value: run.value.traces } : run);
  };
  type Kept = { readonly file: string; readonly line: number; readonly name: string };
  const toEvents = (kept: readonly Kept[]) =>
    kept.map(({ file, line, name }) => ({ file, line, action: ACTIONS[name] }));
  const spans = ({ spans: list }: { spans: unknown[] }) => list;

  test("each part of a batch needs an event", async () => {
    expect(await readRun([{ spans: [{ name: "a" }, { name: "b" }] }], spans, toEvents)).toBe("A B");
    expect(await readRun([{ spans: [{ name: "a" }, { name: "c" }] }], spans, toEvents)).toBe("CFG095 at 1");
  });

  test("the elements of an array on one line are records", async () => {
    const convert = ({ name }: Kept) => name && { name };
    expect(await readRun([[{ name: "a" }, { name: "b" }]], convert, toEvents)).toBe("A B");
    expect(await readRun([[{ name: "a" }, { name: "c" }]], convert, toEvents)).toBe("CFG095 at 1");
  });

  test("events without lines cannot hide a skipped record", async () => {
    const withoutLines = (kept: readonly Kept[]) => kept.map(({ name }) => ({ action: ACTIONS[name] }));
    expect(await readRun([{ name: "a" }, { name: "b" }], asIs, withoutLines)).toBe("A B");
    expect(await readRun([{ name: "a" }, { name: "c" }], asIs, withoutLines)).toBe("CFG095 at undefined");
  });

  test("an event needs its key", async () => {
    const records = [{ run: "x", action: "A" }, { run: "x", action: "A" }, { action: "B" }];
    expect(await readRun(records, asIs, asIs)).toBe("CFG073 at 3");
  });

  test("a field that a record has twice is refused only if it is used", async () => {
    expect(await readRun(['{"name":"a","n":1,"n":2}'], asIs, toEvents)).toBe("A");
    expect(await readRun(['{"name":"a","name":"b"}'], asIs, toEvents)).toBe("CFG073 at undefined");
  });
});

test("a reader that keeps going counts each error, and gives the run that it names a gap", async () => {
  const convert = ({ key, name }: { key?: string; name: string }) => ({
    run: key,
    action: ACTIONS[name.trim()],
  });
  const reader = new LogReader({ file: "a.log", fromLog: converterOf(convert, []), keepsGoing: true });
  const records = [
    { key: "x", name: "a" },
    { key: "x", name: "c" },
    { key: "x", name: "a" },
    { name: "a" },
    {},
    { key: "y", name: "b" },
  ];
  const batches = [await reader.push({ file: "a.log", text: toLines(records) }), await reader.end()];
  const entries = batches.flatMap((batch) => (batch.ok ? batch.value.entries : []));
  expect(entries.map(({ event, gapReason }) => `${event?.run} ${gapReason ? "gap" : event?.action}`)).toEqual(
    ["x A", "x gap", "x undefined", "x A", "y B"],
  );
  expect(reader.problems().map(({ code, line }) => `${code} at ${line}`)).toEqual([
    "CFG073 at 4",
    "CFG073 at 5",
    "CFG095 at 2",
  ]);
  expect(reader.counter.of("x")).toMatchObject({ read: 5, mapped: 2, skipped: 1, invalid: 2 });
  expect(reader.counter.of("x")?.warnings).toMatchObject([{ code: "TRC079", line: 4 }]);
});

test("a record without an outcome is a failure of the tool", () => {
  const counter = new RecordCounter();
  counter.open({ file: "a.log", line: 1 });
  expect(() => counter.checkTotals()).toThrow("do not add up");
});
