import { describe, expect, test, vi } from "vitest";
import { writeFiles } from "../fixtures/writeFiles.ts";
import type { Trace } from "../format/trace.ts";
import { fromHistory } from "../histories/fromHistory.ts";
import type { Result } from "../problem.ts";
import { toConverter, type LogConverter } from "./converters/converter.ts";
import { EventsWithDoubts, type Convert } from "./converters/convertResult.ts";
import { readRunLogs } from "./converters/fromRun.ts";
import type { FromLog, FromRun, LogEvent } from "./logEvent.ts";
import { parseLogfmt } from "./logfmt.ts";
import { parsePatternTable } from "./patterns/patternTable.ts";
import { readLog } from "./fixtures/readLog.ts";

/** Lists the errors, or else the warnings. */
const warningsOf = (traces: Result<readonly Trace[]>): readonly string[] =>
  (traces.ok ? traces.value.flatMap(({ records }) => records?.warnings ?? []) : traces.problems).map(
    ({ code, line }) => `${code}:${line}`,
  );

const write = (lines: readonly string[]): readonly string[] =>
  writeFiles({ "a.log": `${lines.join("\n")}\n` });

const converterOf = (convert: Convert | LogConverter): LogConverter =>
  typeof convert === "function" ? { convert, keepsEarlier: true, maySkip: ["*"] } : convert;

const byFromLog = async (
  lines: readonly string[],
  convert: Convert | LogConverter,
): Promise<readonly string[]> =>
  warningsOf(await readLog(write(lines), { spec: "S", fromLog: converterOf(convert) }));

const byFromRun = async (
  lines: readonly string[],
  convert: Convert | LogConverter,
  fromRun: FromRun = (records) => records,
): Promise<readonly string[]> => {
  const run = await readRunLogs(write(lines), {
    spec: "S",
    fromLog: converterOf(convert),
    fromRun,
  });
  return warningsOf(run.ok ? { ok: true, value: run.value.traces } : run);
};

describe.each([
  ["fromLog", byFromLog],
  ["fromRun", byFromRun],
])("with %s", (_, read) => {
  test("a converter's doubt is reported once for each subject", async () => {
    const convert: Convert = (line) =>
      line === "sure"
        ? { action: "A" }
        : new EventsWithDoubts({ action: "A" }, [
            { code: "CFG126", about: String(line), describe: () => ({ message: String(line) }) },
          ]);
    expect(await read(["sure", "a", "a", "b"], convert)).toEqual(["CFG126:2", "CFG126:4"]);
  });

  const LINES = ["n=1 id=a id=a", "n=2 id=a id=b s.t=1", "n=3 s.t=1 s.t=2"];

  test.each<[string, (fields: ReturnType<typeof parseLogfmt>) => LogEvent["args"], readonly string[]]>([
    ["is nothing if it is not read", ({ n }) => ({ n }), []],
    ["is a doubt if it is read", ({ n, id }) => ({ n, id }), ["CFG125:2"]],
    ["is a doubt in a nested object", ({ n, s }) => ({ n, s }), ["CFG125:3"]],
    ["is nothing once it is replaced", (fields) => ({ id: Object.assign(fields, { id: 1 })["id"] }), []],
  ])("a repeated key %s", async (_name, argsOf, expected) => {
    for (const printed of [false, true]) {
      const found = await read(LINES, (line) => ({
        action: "A",
        args: argsOf(parseLogfmt(line, { printed })),
      }));
      // `fromRun` reads the nested object, and no line is known then.
      expect(found.map((entry) => entry.replace(":1", ":3"))).toEqual(expected);
    }
  });

  test("a repeated key is noticed by another copy of the package", async () => {
    vi.resetModules();
    const copy = await import("./logfmt.ts");
    expect(copy.parseLogfmt).not.toBe(parseLogfmt);
    expect(await read(LINES, (line) => ({ action: String(copy.parseLogfmt(line)["id"]) }))).toEqual([
      "CFG125:2",
    ]);
  });

  const state = { x: 1 };

  test.each<[string, readonly (LogEvent | readonly LogEvent[])[], readonly string[]]>([
    ["an undefined action", [{ action: undefined, state }], ["CFG102:2"]],
    ["an undefined action in a batch", [[{ action: "A" }, { action: undefined, state }]], ["CFG102:2"]],
    [
      "a step that gets no action",
      [
        { step: 1, action: undefined, state },
        { step: 1, state },
      ],
      ["CFG102:2"],
    ],
    ["an omitted action", [{ state }], []],
    [
      "a skipped record",
      [
        { action: undefined, args: {}, state },
        { action: undefined, state: {} },
      ],
      [],
    ],
    ["an assertion", [{ action: undefined, before: state }], []],
    [
      "a step with a later action",
      [
        { step: 1, action: undefined, state },
        { step: 1, action: "A" },
      ],
      [],
    ],
    [
      "a step with an earlier action",
      [
        { step: 1, action: "A" },
        { step: 1, action: undefined, state },
      ],
      [],
    ],
  ])("%s", async (_name, later, expected) => {
    const events = [[{ run: "r" }, { action: "A" }], ...later];
    const lines = events.map(() => "line");
    expect(await read(lines, (_line, { line }) => events[line - 1])).toEqual(expected);
  });
});

test("an undefined action is no error if the record has only the logged variables", async () => {
  const convert: Convert = (record) => ({ action: undefined, state: { x: (record as { x: number }).x } });
  expect(await byFromLog(['{"x":1}', '{"x":2}'], convert)).toEqual([]);
  expect(await byFromLog(['{"x":1}', '{"x":2,"msg":"reminder sent"}'], convert)).toEqual(["CFG102:2"]);
  const withUnknownStatus: Convert = () => ({ action: undefined, state: { x: 1, status: undefined } });
  expect(await byFromLog(['{"x":1,"status":"CANCELLED"}'], withUnknownStatus)).toEqual(["CFG102:1"]);
});

test("fromRun reads a repeated key that fromLog has passed on", async () => {
  const reading = (key: string): Promise<readonly string[]> =>
    byFromRun(["n=1 id=a id=b"], parseLogfmt as FromLog, (records) =>
      records.map((record) => ({ file: record.file, line: 1, action: `A${Reflect.get(record, key)}` })),
    );
  expect([await reading("n"), await reading("id")]).toEqual([[], ["CFG125:1"]]);
});

test("outside a conversion, a repeated key is plain data", () => {
  expect(Object.getOwnPropertyDescriptor(parseLogfmt("id=a id=b"), "id")).toMatchObject({ value: "b" });
});

test.each([
  ["with a response", ["0 :invoke :write 1", "0 :ok :write 1"]],
  ["without a response", ["0 :invoke :write 1"]],
])("the handler of an operation %s finds no action", async (_, lines) => {
  const read = async (event: LogEvent): Promise<readonly string[]> =>
    warningsOf(
      await readLog(write(lines), { spec: "S", fromLog: toConverter(fromHistory({ write: () => event })) }),
    );
  expect(await read({ action: undefined, state: { x: 1 } })).toEqual([expect.stringMatching(/^CFG102/)]);
  expect(await read({ state: { x: 1 } })).toEqual([]);
});

test.each<[string, unknown, boolean]>([
  ["booked{s=id}", "msg=booked id=s1 id=p2", true],
  ["booked{s=id}", 'id=p2 msg="booked" id=s1', true],
  ["booked{s=id}", { log: 'msg="booked" id=s1 id=p2' }, true],
  ["booked{s=seat}", 'msg="booked" seat.row=1 seat.row=2', true],
  ["booked id={s}*", "INFO booked id=s1 by=ann id=p2", true],
  ['booked id="{s}"*', 'booked id="s1" id="p2"', true],
  ["booked{s=id}", "msg=booked id=s1 id=s1", false],
  ["booked{s=id}", 'msg="booked" id=s1 pay.id=p2 n=1 n=2', false],
  ["booked{s=id}", 'msg="booked" id=s1 note="old id=s0"', false],
  ["booked*{s=id}", { id: "s1", msg: "booked id=a id=b" }, false],
  ["booked{_=id}", "msg=booked id=s1 id=p2", false],
  ["booked id={_}*", "booked id=s1 id=p2", false],
  ["booked id={s} id={_}", "booked id=s1 id=p2", false],
  ["moved id={s}*", "moved id=s1 to id=s2", false],
])("the row %s reads a repeated key of %j: %s", (pattern, record, expected) => {
  const table = parsePatternTable({ [pattern]: "A" });
  if (typeof table === "string") throw new Error(table);
  expect(table.find(record)?.index).toBe(0);
  expect(table.findDoubts(record).some(({ code }) => code === "CFG125")).toBe(expected);
});
