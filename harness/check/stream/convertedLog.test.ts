import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { FromLog, LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { readLog } from "../../../traces/logs/fixtures/readLog.ts";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Payload } from "./journal.ts";
import { hasTrace, type LogRun, type RunListener } from "./splitLog.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import { openSplitLog } from "./fixtures/splitLog.ts";

const spec = { ...EMPTY_SPEC, model: { rootModule: "Spec" } } as DeclaredSpec;

/** Shows in each event what it was told about the record's place. */
const fromLog: FromLog = (record, { line, isLast, earlier }) =>
  typeof record === "string"
    ? undefined
    : { ...(record as LogEvent), state: { line, isLast, earlier: earlier.length } };

const rarely = <Value>(value: fc.Arbitrary<Value>) =>
  fc.oneof({ weight: 9, arbitrary: fc.constant(undefined) }, value);
const small = fc.integer({ min: 1, max: 3 });

const event = fc.record({
  action: fc.oneof({ weight: 15, arbitrary: fc.constantFrom("A", "B") }, fc.constant("Init")),
  run: fc.constantFrom("x", "y", "z"),
  order: rarely(small),
  id: rarely(small),
  step: rarely(rarely(small)),
  lost: rarely(rarely(fc.constant(true))),
  constants: rarely(fc.constant({ N: 1 })),
});

const line = fc.oneof(
  { weight: 12, arbitrary: event.map((fields) => JSON.stringify(fields)) },
  fc.constantFrom("a banner", "", '{"action":"A","run":"x","needs":"start"}', '{"action":"A","run'),
);

const logFile = fc
  .tuple(event, fc.array(line, { maxLength: 5 }), fc.constantFrom("\n", ""))
  .map(([first, lines, ending]) => [JSON.stringify(first), ...lines].join("\n") + ending);

const describeEvents = (events: readonly LocatedEvent[], log: string) =>
  events.map(({ file = log, line: number, event: { action, state } }) => ({ file, number, action, state }));

/** Returns what a verdict depends on. */
const summarize = (traces: readonly Trace[], log: string) => {
  const merged = mergeTraces(traces);
  if (!merged.ok) return undefined;
  const { events, gap, order, header } = merged.value;
  const isSequence = order === undefined || isTotalOrder(order);
  return { events: describeEvents(events, log), hasGap: gap !== undefined, isSequence, header };
};

/** Reads the files in chunks of the given size, as a large log is read. */
const stream = async (files: readonly (readonly [string, string])[], log: string, chunkSize: number) => {
  let records: Payload[] = [];
  let runs = new Map<LogRun, { records: Payload[]; steps: LocatedEvent[] }>();
  const stateOf = (run: LogRun) => runs.get(run) ?? runs.set(run, { records: [], steps: [] }).get(run);
  const listener: RunListener = {
    record: (payload, run) => {
      records.push(payload);
      if (run !== undefined) stateOf(run)?.records.push(payload);
    },
    step: (run, located) => stateOf(run)?.steps.push(located),
    gap: stateOf,
    hold: stateOf,
  };
  const { sink, log: reader } = openSplitLog(
    log,
    { spec, fromLog: toConverter(fromLog), isLive: false },
    listener,
  );
  for (const [file, text] of files)
    for (let start = 0; start < text.length; start += chunkSize) {
      const lineOffset = start === 0 ? 0 : undefined;
      const chunk = { file, lineOffset, text: text.slice(start, start + chunkSize) };
      expect(await sink.push(chunk)).toEqual([]);
    }
  expect(await sink.end()).toEqual([]);
  while (!reader.isConfirmed()) {
    const journal = records;
    records = [];
    runs = new Map();
    expect([...reader.splitAgain(journal, listener)].flat()).toEqual([]);
  }
  return { reader, runs: [...runs].filter(([run]) => hasTrace(run)) };
};

test("a streamed log has the same runs as one that is read whole", async () => {
  const directory = directoryForTest();
  const log = path.join(directory, "app.log");
  const seen = { sequential: 0, held: 0 };
  const texts = fc.array(logFile, { minLength: 1, maxLength: 3 });
  const property = fc.property(texts, fc.integer({ min: 1, max: 200 }), async (contents, chunkSize) => {
    const nameOf = (age: number): string => (age === 0 ? log : `${log}.${age}`);
    const files = contents.map((text, index) => [nameOf(contents.length - 1 - index), text] as const);
    for (const [file, text] of files) writeFileSync(file, text);
    const names = files.map(([file]) => file);
    const whole = await readLog(names, { spec: "Spec", fromLog: toConverter(fromLog) });
    if (!whole.ok) return;
    const expected = groupBy(whole.value, ({ run }) => run);
    const { reader, runs } = await stream(files, log, chunkSize);
    expect(new Set(runs.map(([{ name }]) => name))).toEqual(new Set(expected.keys()));
    for (const [run, { records, steps }] of runs) {
      const summary = summarize(expected.get(run.name) ?? [], log);
      const built = reader.build(run, records);
      const traces = built.ok ? built.value : [];
      expect(summarize(traces, log)).toEqual(summary);
      seen[run.isHeld ? "held" : "sequential"] += 1;
      if (run.isHeld) continue;
      const located = steps.map((step) => reader.lines.locate(step));
      const events = describeEvents(located, log);
      expect({ events, hasGap: run.gap !== undefined, isSequence: true, header: run.header }).toEqual(
        summary,
      );
    }
  });
  await fc.assert(property, { numRuns: 150 });
  expect(Math.min(seen.sequential, seen.held)).toBeGreaterThan(20);
});

test.for<readonly [reason: string, fields: object]>([
  ["late", { late: 1 }],
  ["order", { order: 0 }],
  ["step", { step: 1 }],
  ["operations", { began: 1, ended: 2 }],
  ["causality", { sent: ["m"] }],
  ["needs", { needs: "missing" }],
  ["lateConstants", { constants: { N: 1 } }],
  ["restart", { action: "Init" }],
  ["invalid", { action: "" }],
])("a run is held with the reason %s", async ([reason, fields]) => {
  const reasons: string[] = [];
  const ignore = (): void => undefined;
  const hold: RunListener["hold"] = (_, why) => void reasons.push(why);
  const conversion = { spec, fromLog: toConverter((record: unknown) => record as object), isLive: false };
  const { sink } = openSplitLog("a.log", conversion, { record: ignore, step: ignore, gap: ignore, hold });
  const records = [
    { action: "A", order: 1 },
    { action: "A", order: 2, ...fields },
  ];
  const text = records.map((record) => `${JSON.stringify(record)}\n`).join("");
  await sink.push({ file: "a.log", lineOffset: 0, text });
  expect(await sink.end()).toEqual([]);
  expect(reasons).toEqual([reason]);
});

test.for<readonly [fields: object, held: readonly string[]]>([
  [{ late: 0 }, ["a: late", "b: late"]],
  [{}, []],
])(
  "a later record of another run has %j, which holds the runs with a gap if it has late",
  async ([fields, expected]) => {
    const calls: string[] = [];
    const ignore = (): void => undefined;
    const gap: RunListener["gap"] = ({ name }) => void calls.push(`${name}: gap`);
    const hold: RunListener["hold"] = ({ name }, why) => void calls.push(`${name}: ${why}`);
    const conversion = { spec, fromLog: toConverter((record: unknown) => record as object), isLive: false };
    const { sink } = openSplitLog("a.log", conversion, { record: ignore, step: ignore, gap, hold });
    const push = (records: readonly object[], lineOffset?: number) => {
      const text = records.map((record) => `${JSON.stringify(record)}\n`).join("");
      return sink.push({ file: "a.log", lineOffset, text });
    };
    const stepOf = (run: string): object => ({ run, action: "A" });
    await push([stepOf("a"), { run: "a", lost: true }, stepOf("b"), stepOf("c"), stepOf("c")], 0);
    expect(calls).toEqual(["a: gap"]);
    await push([{ ...stepOf("b"), ...fields }]);
    expect(await sink.end()).toEqual([]);
    expect(calls.slice(1)).toEqual(expected);
  },
);

test.for<readonly [reads: string, convert: FromLog, isDoubtful: boolean]>([
  ["isLast", (_, { isLast }) => ({ action: isLast ? "Crash" : "A" }), true],
  ["only the line", (_, { line: number }) => ({ action: "A", id: number }), false],
])("a growing log is rotated, and fromLog reads %s", async ([, convert, isDoubtful]) => {
  const ignore = (): void => undefined;
  const listener = { record: ignore, step: ignore, gap: ignore, hold: ignore };
  const { sink, log: reader } = openSplitLog(
    "a.log",
    { spec, fromLog: toConverter(convert), isLive: true },
    listener,
  );
  const text = { file: "a.log", lineOffset: 0, text: "{}\n" };
  await sink.push(text);
  await sink.flush();
  expect(reader.lossReason()).toBeUndefined();
  await sink.push(text);
  expect(reader.lossReason() !== undefined).toBe(isDoubtful);
});
