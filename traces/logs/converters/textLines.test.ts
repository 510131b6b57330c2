import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { writeFiles } from "../../fixtures/writeFiles.ts";
import { success } from "../../problem.ts";
import { readLog } from "../fixtures/readLog.ts";
import { statelessConverter } from "../fixtures/statelessConverter.ts";
import type { FromLog, FromRun } from "../logEvent.ts";
import { atKey, withFields } from "../partialValues.ts";
import { LogReader } from "../logReader.ts";
import { parseLogfmt } from "../logfmt.ts";
import type { LogConverter } from "./converter.ts";
import { readRunLogs } from "./fromRun.ts";

type Fields = Record<string, unknown>;

const write = (lines: readonly string[]) => writeFiles({ "a.log": `${lines.join("\n")}\n` });

const problemsOf = (result: Awaited<ReturnType<typeof readLog>>) =>
  (result.ok ? result.value.flatMap(({ records }) => records?.warnings ?? []) : result.problems).map(
    ({ code, line }) => `${code}:${line}`,
  );

const byFromLog = async (lines: readonly string[], fromLog: LogConverter) =>
  problemsOf(await readLog(write(lines), { spec: "S", fromLog }));

const byFromRun = async (
  lines: readonly string[],
  fromLog: LogConverter,
  fromRun: FromRun = (all) => all,
) => {
  const result = await readRunLogs(write(lines), { spec: "S", fromLog, fromRun });
  return problemsOf(result.ok ? success(result.value.traces) : result);
};

const parse = (record: unknown): Fields =>
  typeof record === "string"
    ? { op: /\bop\W+(\w+)/.exec(record)?.[1], x: /\bx\W+(\d+)/.exec(record)?.[1] }
    : (record as Fields);

const OBJECT_LAYOUTS = [
  '{"op":"#","x":@} host=a',
  'app-1  | {"op":"#","x":@}',
  '[a] {"op":"#","x":@} (pod)',
  String.raw`level=info msg="{\"op\":\"#\",\"x\":@}"`,
  "level=info {'op': '#', 'x': @}",
  "level=info { op: '#', x: @ }",
];
const LAYOUTS = [...OBJECT_LAYOUTS, "op=# x=@"];

/** The ways in which a step can hold a value that may be undefined. */
const VALUES: readonly ((x: unknown, log: string) => object)[] = [
  (x, log) => ({ args: { log, x } }),
  (x) => ({ state: { x } }),
  (x) => ({ state: x === undefined ? undefined : { x } }),
  (x, log) => ({ args: { log }, state: x === undefined ? undefined : { x } }),
  (x) => ({ before: { x: withFields({ x, to: "a" }) } }),
  (x) => ({ args: { m: new Set([withFields({ x, to: "a" })]) } }),
  (x) => ({ state: atKey("a", { x }) }),
  (x) => ({ state: atKey("a", { m: withFields({ x, to: "a" }) }) }),
];

/** The steps of a program, and of a function that omits the keys of missing fields. */
const EMPTY_VALUES: typeof VALUES = [
  (x) => ({ args: { ...(x !== undefined && { x }) } }),
  (x) => ({ args: {}, state: x === undefined ? {} : { x } }),
  (x) => ({ state: x === undefined ? null : { x } }),
];

/** What may precede the lines in question. Each gives the step `Start`. */
const STARTS = [[], ['{"op":"start"}'], ["op=start"]];

/** The ways in which a function for objects may look at a line of text without getting its fields. */
const LOOKS: readonly ((record: unknown) => unknown)[] = [
  () => true,
  (record) => String(record).includes("x"),
  (record) => (record as Fields)["at"],
  (record) => parseLogfmt((record as Fields)["msg"]),
  (record) => !String(record).includes("{") || parseLogfmt(record),
];

describe.each([
  ["fromLog", byFromLog],
  ["fromRun", byFromRun],
])("with %s", (_, read) => {
  test("a function for objects is refused at the first line of text, and one that reads the text is not", () =>
    fc.assert(
      fc.property(
        fc.oneof(
          fc.tuple(fc.constantFrom(...LAYOUTS), fc.constantFrom(...VALUES)),
          fc.tuple(fc.constantFrom(...OBJECT_LAYOUTS), fc.constantFrom(...EMPTY_VALUES)),
        ),
        fc.record({
          values: fc.array(fc.nat(2), { minLength: 1, maxLength: 3 }),
          actions: fc.constantFrom(["A"], ["A", "B"]),
          start: fc.constantFrom(...STARTS),
          look: fc.constantFrom(...LOOKS),
          hasNode: fc.boolean(),
          hasStep: fc.boolean(),
        }),
        async ([layout, hold], { values, actions, start, look, hasNode, hasStep }) => {
          const lines = [...start, ...values.map((x) => layout.replace("#", "step").replace("@", String(x)))];
          const converterFor = (toFields: (record: unknown) => Fields) =>
            statelessConverter((record, { file, line }) => {
              if (parse(record)["op"] === "start") return { action: "Start" };
              const stepOf = (action: string) => ({
                action,
                ...hold(toFields(record)["x"], file),
                ...(hasNode && { node: file }),
                ...(hasStep && { step: `${action}${line}` }),
              });
              return look(record) ? actions.map(stepOf) : null;
            });
          const forObjects = converterFor((record) => record as Fields);
          expect((await read(lines, forObjects))[0]).toBe(`CFG102:${start.length + 1}`);
          expect(await read(lines, converterFor(parse))).toEqual([]);
        },
      ),
      { numRuns: 150 },
    ));

  test("parseLogfmt allows an undefined value only in the line that it has parsed", async () => {
    const fromLog = statelessConverter((line) => ({
      action: "Tick",
      args: { x: (String(line).startsWith("op") ? parseLogfmt(line) : (line as Fields))["x"] as unknown },
    }));
    expect(await read(["op=tick", 'op=tick peers={"a", "b"}'], fromLog)).toEqual([]);
    expect(await read(["op=tick", "x=1"], fromLog)).toEqual(["CFG102:2"]);
  });

  test.each([
    ["an absent key", 'a | {"op":"tick"}', { action: "A" }],
    ["an empty state next to an argument", 'a | {"x":1}', { action: "A", args: { x: 1 }, state: {} }],
    ["empty arguments, if the line has no object", "tick", { action: "A", args: {} }],
    ["an undefined field that is no value", "tick", { action: "A", late: undefined }],
    ["an undefined value, if the record is JSON", '{"op":"tick"}', { action: "A", args: { x: undefined } }],
  ])("a step may have %s", async (_name, line, event) =>
    expect(
      await read(
        [line],
        statelessConverter(() => event as never),
      ),
    ).toEqual([]),
  );

  test("a skipped line with JSON gets the advice to parse it", async () => {
    const files = write(['{"x":1}', 'a | {"x":2}']);
    const fromLog = statelessConverter((record) => ((record as Fields)["x"] ? { action: "A" } : null));
    const result = await (read === byFromLog
      ? readLog(files, { spec: "S", fromLog })
      : readRunLogs(files, { spec: "S", fromLog, fromRun: (all) => all }));
    expect(result).toMatchObject({
      problems: [{ code: "CFG095", repair: expect.stringContaining("parseExactJson") as unknown }],
    });
  });
});

test.each([
  ["its line of text", ["r1 x=1"], [{ run: "r1", lost: true }], []],
  ["a later event", ['{"x":1}', "{}"], [{ run: "r1", lost: true }], []],
  ["an earlier event", ["{}", '{"x":1}'], [], ["TRC079:1"]],
])("a reader that keeps going lets no run pass after it has refused %s", async (_, lines, gaps, doubts) => {
  const fromLog = statelessConverter((record) => ({
    run: "r1",
    action: "A",
    args: { x: (record as Fields)["x"] },
  }));
  const reader = new LogReader({ file: "a.log", fromLog, keepsGoing: true });
  const text = Buffer.from(`${lines.join("\n")}\n`);
  const batches = [await reader.push({ file: "a.log", lineOffset: 0, text }), await reader.end()];
  const entries = batches.flatMap((batch) => (batch.ok ? batch.value.entries : []));
  expect(reader.problems()).toMatchObject([{ code: "CFG102" }]);
  expect(entries.filter(({ gapReason }) => gapReason).map(({ event }) => event)).toEqual(gaps);
  expect(reader.counter.warnings.map(({ code, line }) => `${code}:${line}`)).toEqual(doubts);
});

describe("the records for fromRun", () => {
  const xOf = (record: object) => (((record as Fields)["inner"] ?? record) as Fields)["x"];
  const toSteps =
    (cites: boolean, unlogged?: Fields): FromRun =>
    (records) =>
      records.map(
        (record) =>
          ({
            action: "A",
            args: { x: xOf(record), ...unlogged },
            ...(cites && { file: record.file, line: record.line }),
          }) as never,
      );

  test.each<[string, FromLog]>([
    ["picked", (record) => ({ x: (record as Fields)["x"], at: (record as Fields)["at"] }) as never],
    ["spread", (record) => ({ ...(record as Fields) })],
    ["wrapped", (inner) => ({ inner }) as never],
  ])("must not be %s from a string, whether or not an event cites its line", async (_, fromLog) => {
    for (const line of ['a | {"x":1}', "x=1"])
      for (const cites of [false, true])
        expect(await byFromRun([line], statelessConverter(fromLog), toSteps(cites))).toEqual(["CFG102:1"]);
  });

  test.each<[boolean, Fields, string[]]>([
    [false, {}, []],
    [true, { y: undefined }, []],
    [false, { y: undefined }, ["CFG102:1"]],
  ])(
    "may come from a banner, unless a step may stem from it (cites: %s, %o)",
    async (cites, unlogged, codes) => {
      const fromLog = statelessConverter((record) => ({ ...(record as Fields) }), { maySkip: ["*"] });
      const fromRun: FromRun = (records) => toSteps(cites, unlogged)(records.filter(xOf));
      expect(await byFromRun(["listening", '{"x":1}'], fromLog, fromRun)).toEqual(codes);
    },
  );
});
