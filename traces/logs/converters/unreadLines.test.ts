import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { writeFiles } from "../../fixtures/writeFiles.ts";
import { failure, success } from "../../problem.ts";
import { readLog } from "../fixtures/readLog.ts";
import { statelessConverter } from "../fixtures/statelessConverter.ts";
import type { FromLog, FromRun } from "../logEvent.ts";
import { withFields } from "../partialValues.ts";
import { toConverter, type LogConverter } from "./converter.ts";
import { readRunLogs } from "./fromRun.ts";

type Fields = Record<string, unknown>;

const write = (lines: readonly string[]) => writeFiles({ "a.log": `${lines.join("\n")}\n` });

const errorsOf = (result: Awaited<ReturnType<typeof readLog | typeof readRunLogs>>) =>
  result.ok ? [] : result.problems.map(({ code, line }) => `${code}:${line}`);

const byFromLog = async (lines: readonly string[], fromLog: LogConverter) =>
  errorsOf(await readLog(write(lines), { spec: "S", fromLog }));

const byFromRun = async (lines: readonly string[], fromLog: LogConverter, fromRun: FromRun = (all) => all) =>
  errorsOf(await readRunLogs(write(lines), { spec: "S", fromLog, fromRun }));

const parse = (record: unknown): Fields =>
  typeof record === "string"
    ? { op: /\bop\W+(\w+)/.exec(record)?.[1], x: /\bx\W+(\d+)/.exec(record)?.[1] }
    : (record as Fields);

const LAYOUTS = [
  '{"op":"#","x":@} host=a',
  'app-1  | {"op":"#","x":@}',
  '[a] {"op":"#","x":@} (pod)',
  "op=# x=@",
];

/** The ways in which a step can hold a value. */
const VALUES: readonly ((x: unknown, log: string) => object)[] = [
  (x, log) => ({ args: { log, x } }),
  (x) => ({ state: { x } }),
  (x) => ({ before: { x: withFields({ x }) } }),
  (x) => ({ state: x === undefined ? undefined : { x } }),
  (x) => ({ args: { m: { terms: [x] } } }),
];

describe.each([
  ["fromLog", byFromLog],
  ["fromRun", byFromRun],
])("with %s", (_, read) => {
  test("a function for objects is refused at the first line of text, and one that parses it is not", () =>
    fc.assert(
      fc.property(
        fc.record({
          values: fc.array(fc.nat(2), { minLength: 1, maxLength: 3 }),
          layout: fc.constantFrom(...LAYOUTS),
          hold: fc.constantFrom(...VALUES),
          actions: fc.constantFrom(["A"], ["A", "B"]),
          startsWithJson: fc.boolean(),
          hasNode: fc.boolean(),
          hasStep: fc.boolean(),
        }),
        async ({ values, layout, hold, actions, startsWithJson, hasNode, hasStep }) => {
          const text = values.map((x) => layout.replace("#", "step").replace("@", String(x)));
          const lines = startsWithJson ? ['{"op":"start"}', ...text] : text;
          const converterFor = (toFields: (record: unknown) => Fields) =>
            statelessConverter((record, { file, line }) => {
              const { op, x } = toFields(record);
              const stepOf = (action: string) => ({
                action,
                ...hold(x, file),
                ...(hasNode && { node: file }),
                ...(hasStep && { step: `${action}${line}` }),
              });
              return op === "start" ? { action: "Start" } : actions.map(stepOf);
            });
          const forObjects = converterFor((record) => record as Fields);
          expect(await read(lines, forObjects)).toEqual([`CFG102:${startsWithJson ? 2 : 1}`]);
          expect(await read(lines, converterFor(parse))).toEqual([]);
        },
      ),
      { numRuns: 40 },
    ));

  test.each(LAYOUTS)(
    "a step that is read from %s may lack its values, however quiet the log is",
    async (layout) => {
      const tick = layout.replace("#", "Tick").replace("@", "null");
      const fromLog: FromLog = (line) => ({
        action: String(parse(line)["op"]),
        args: { x: parse(line)["x"] },
      });
      for (const length of [1, 2, 120])
        expect(await read(Array<string>(length).fill(tick), statelessConverter(fromLog))).toEqual([]);
    },
  );

  test.each([
    ["lines that give different events", ["tick", "tock"]],
    ["a single line", ["tick"]],
    ["JSON records", ['{"op":"tick"}', '{"op":"tick"}']],
  ])("a value may be undefined in all %s", async (_name, lines) => {
    const convert = (record: unknown) => ({
      action: (record as { op?: string }).op ?? String(record),
      args: { x: undefined },
    });
    expect(await read(lines, statelessConverter(convert))).toEqual([]);
  });

  test("the function itself gets only the line, and a counter does not hide the fault", async () => {
    const records: unknown[] = [];
    const create =
      (seen: unknown[]): FromLog =>
      (record) => ({ action: "A", args: { n: seen.push(record), x: (record as Fields)["x"] } });
    const fromLog = toConverter(create(records), { loadCopy: () => Promise.resolve(success(create([]))) });
    expect(await read(["x=1"], fromLog)).toEqual(["CFG102:1"]);
    expect(records).toEqual(["x=1"]);
  });

  test("a copy is needed only for an undefined value, and its failure is no pass", async () => {
    const loadCopy = vi.fn(() => Promise.resolve(failure({ code: "CFG070", message: "no copy" })));
    const fromLog = toConverter((line) => ({ action: "A", args: { x: parse(line)["x"] } }), { loadCopy });
    expect(await read(["x=1"], fromLog)).toEqual([]);
    expect(loadCopy).not.toHaveBeenCalled();
    expect(await read(["y=1"], { ...fromLog, undefinedValues: undefined })).toEqual(["CFG070:1"]);
  });
});

describe("the records for fromRun", () => {
  const xOf = (record: object) => (record as Fields)["x"];
  const toSteps: FromRun = (records) =>
    records.map((record) => ({ action: "A", args: { x: xOf(record) } }) as never);

  test.each<[string, FromLog]>([
    ["picked", (record) => ({ x: (record as Fields)["x"] }) as never],
    ["spread", (record) => ({ ...(record as Fields) })],
  ])("must not be %s from a string, even if no event cites its line", async (_, fromLog) => {
    expect(await byFromRun(['a | {"x":1}', 'a | {"x":2}'], statelessConverter(fromLog), toSteps)).toEqual([
      "CFG102:1",
    ]);
  });

  test("may come from a banner that gives no step", async () => {
    const fromLog = statelessConverter((record) => ({ ...(record as Fields) }), { maySkip: ["*"] });
    const fromRun: FromRun = (records) =>
      records
        .filter(xOf)
        .map((record) => ({ action: "A", args: { x: xOf(record) }, file: record.file, line: record.line }));
    expect(await byFromRun(["listening", '{"x":1}'], fromLog, fromRun)).toEqual([]);
  });
});
