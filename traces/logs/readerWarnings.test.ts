import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { LogReader } from "./logReader.ts";
import { readLog } from "./fixtures/readLog.ts";
import type { LogConverter } from "./converters/converter.ts";
import { parseLogfmt } from "./logfmt.ts";
import { atKey, withFields } from "./partialValues.ts";
import { statelessConverter } from "./fixtures/statelessConverter.ts";

const file = path.join(directoryForSuite(), "app.log");

type Declared = Pick<LogConverter, "maySkip" | "lateEvents">;

const read = async (
  lines: readonly unknown[],
  convert: (record: never) => unknown,
  declared: Declared = {},
) => {
  writeFileSync(
    file,
    lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""),
  );
  const fromLog = statelessConverter((record) => convert(record as never) as never, declared);
  return readLog(file, { spec: "S", fromLog });
};

/** Returns the codes of the errors, or else those of the warnings, each with its line. */
const problemsOf = async (...args: Parameters<typeof read>): Promise<readonly string[]> => {
  const traces = await read(...args);
  const problems = traces.ok
    ? traces.value.flatMap(({ records }) => records?.warnings ?? [])
    : traces.problems;
  return problems.map(({ code, line }) => `${code}:${line}`);
};

const same = (record: unknown): unknown => record;

describe("late", () => {
  const lines = [{ action: "A" }, { action: "B", late: 1 }, { action: "C", late: 0 }];

  test("gets one warning unless it is declared", async () => {
    expect(await problemsOf(lines, same)).toEqual(["CFG099:2"]);
    expect(await problemsOf(lines, same, { lateEvents: true })).toEqual([]);
  });

  test.each([
    [undefined, {}],
    [false, {}],
    [true, { unread: ["late"] }],
  ])("with lateEvents: %s, a gap has %o", async (lateEvents, fields) => {
    const traces = await read([{ action: "A" }, { lost: true }], same, { lateEvents });
    const { line: _, reason: __, skipped: ___, ...others } = (traces.ok && traces.value[0]?.gap) || {};
    expect(others).toEqual(fields);
  });
});

describe("a step without a key, after a step with one", () => {
  type Line = Readonly<{ key?: string | null; op?: string }>;
  const keyed = ({ key, op }: Line): unknown => ({ run: key, action: op });
  const lines = [{ key: "a", op: "A" }, { op: "B" }, { key: "b", op: "A" }];

  test.each([
    [lines],
    [
      [
        { key: "a", op: "A" },
        { key: null, op: "B" },
      ],
    ],
  ])("is refused: %j", async (log) => {
    expect(await problemsOf(log, keyed)).toEqual(["CFG073:2"]);
  });

  test("is noticed after a skipped record with the key", async () => {
    const log = [{ key: "a", op: "A" }, { key: "a" }, { op: "B" }];
    expect(await problemsOf(log, keyed, { maySkip: ["*"] })).toEqual(["CFG073:3"]);
  });

  test("is refused if the converter leaves out the field", async () => {
    const convert = ({ key, op }: Line): unknown => ({ ...(key && { run: key }), action: op });
    expect(await problemsOf(lines, convert, { maySkip: [] })).toEqual(["CFG100:2"]);
  });

  test.each<readonly [string, (line: Line) => unknown]>([
    ["an event of its own", ({ key, op }) => (key ? [{ run: key }, { action: op }] : { action: op })],
    ["Init", ({ key, op }) => ({ run: key, action: key ? "Init" : op, state: { x: 1 } })],
  ])("is accepted if %s starts each run", async (_, convert) =>
    expect(await problemsOf(lines, convert, { maySkip: [] })).toEqual([]),
  );
});

describe("an undefined value", () => {
  const paid = (record: Readonly<Record<string, unknown>>): unknown => ({
    action: record["op"] ?? "Pay",
    args: { n: record["n"] },
    state: { balance: record["balance"] },
    at: record["at"],
    node: record["node"],
  });
  const whole = { n: 1, balance: 2, at: 3, node: "a" };

  test.each(Object.keys(whole))(
    "is refused where %s is missing, before or after an event that has it",
    async (key) => {
      const lacking = { ...whole, [key]: undefined };
      expect(await problemsOf([whole, lacking, whole], paid)).toEqual(["CFG102:2"]);
      expect(await problemsOf([lacking, whole], paid)).toEqual(["CFG102:1"]);
      expect(await problemsOf([lacking, lacking, { ...whole, op: "Other" }], paid)).toEqual([]);
    },
  );

  test.each<readonly [string, (n: unknown) => object]>([
    ["atKey", (n) => ({ state: atKey("a", { balance: n }) })],
    ["withFields", (n) => ({ args: { m: withFields({ from: "a", n }) } })],
  ])("is refused inside %s", async (_, fields) => {
    const convert = ({ n }: { readonly n?: number }): unknown => ({ action: "Pay", ...fields(n) });
    expect(await problemsOf([{ n: 1 }, {}], convert)).toEqual(["CFG102:2"]);
    expect(await problemsOf([{}, {}], convert)).toEqual([]);
  });

  test("is refused in a banner, for which a function for objects returns an action", async () =>
    expect(await problemsOf(["Pay service", { n: 1 }], ({ n }) => ({ action: "Pay", args: { n } }))).toEqual([
      "CFG102:1",
    ]));

  test("differs from an absent key, and from the result of an operation without a response", async () => {
    expect(
      await problemsOf(
        [
          { action: "A", args: { n: 1 } },
          { action: "A", args: {} },
        ],
        same,
      ),
    ).toEqual([]);
    const operation = ({ n, began, ended }: Readonly<Record<string, number>>) => ({
      action: "A",
      args: { n },
      began,
      ended,
    });
    expect(await problemsOf([{ n: 1, began: 1, ended: 2 }, { began: 3 }], operation)).toEqual([]);
    expect(
      await problemsOf(
        [
          { n: 1, began: 1, ended: 2 },
          { began: 3, ended: 4 },
        ],
        operation,
      ),
    ).toEqual(["CFG102:2"]);
  });
});

describe("an empty list on a line", () => {
  test("is a record", async () => {
    const traces = await read([[1], [], [[]], [[], []]], (x) => ({ state: { x } }), { maySkip: [] });
    expect(traces.ok && traces.value[0]?.events.map(({ event }) => event.state?.["x"])).toEqual([
      [1],
      [],
      [[]],
      [[], []],
    ]);
  });

  test("that gives no event is skipped, unless the other lines are lists of records", async () => {
    const nonEmpty = (x: readonly unknown[]): unknown => x.length > 0 && { state: { x } };
    expect(await problemsOf([[1], []], nonEmpty, { maySkip: [] })).toEqual(["CFG095:2"]);
    const step = ({ action }: { readonly action?: string }): unknown => ({ action });
    expect(await problemsOf([[], [{ action: "A" }], []], step, { maySkip: [] })).toEqual([]);
  });
});

describe("different keys are different runs", () => {
  const countRuns = async (keys: readonly unknown[]): Promise<unknown> => {
    const traces = await read([{ n: 0 }, { n: 1 }], ({ n }) => ({ run: keys[n], action: "A" }));
    return traces.ok
      ? traces.value.filter(({ records }) => records?.mapped === 1).length
      : traces.problems[0]?.code;
  };

  test.each([
    [[new Date(1000), new Date(1001)]],
    [
      [
        ["a,b", "c"],
        ["a", "b,c"],
      ],
    ],
    [
      [
        [["a", "b"], "c"],
        ["a", ["b", "c"]],
      ],
    ],
    [[[new Date(1000)], [new Date(1001)]]],
    [[Buffer.from([0xfe]), Buffer.from([0xff])]],
  ])("%o", async (keys) => expect(await countRuns(keys)).toBe(2));

  test.each([
    [[[{ a: 1 }], [{ a: 2 }]]],
    [[new Date(NaN), new Date(NaN)]],
    [[Symbol("a"), Symbol("a")]],
    [[[2 ** 60], [2 ** 60]]],
  ])("or are refused: %o", async (keys) => expect(await countRuns(keys)).toBe("CFG073"));
});

test.for([
  [{ action: "A" }, undefined],
  [{ action: "A", state: { x: undefined } }, [{ file, line: 2 }]],
  [{ action: "A", run: "k1" }, [{ file, line: 2 }]],
])("a cut last line with the event %j may be a step of other runs: %j", async ([event, cutLines]) => {
  writeFileSync(file, "start\ntook=k1");
  const traces = await readLog(file, {
    spec: "S",
    fromLog: statelessConverter((line) =>
      parseLogfmt(line)["took"] ? (event as object) : { ...(event as object), action: "B", state: { x: 1 } },
    ),
  });
  expect(traces.ok && traces.value[0]?.cutLines).toEqual(cutLines);
});

test.for<readonly [number, boolean]>([
  [1, true],
  [2, false],
])("whether a record that is lost after the times 2 and %i may be late is %s", async ([at, isLate]) => {
  const lines = [2, at].map((time) => JSON.stringify({ action: "A", at: time }));
  const withGap = await read([...lines, { lost: true }], same, { lateEvents: false });
  expect(withGap.ok && withGap.value[0]?.records?.warnings?.[0]?.code).toBe(isLate ? "CFG128" : undefined);
  writeFileSync(file, [...lines, "noise"].join("\n"));
  const cut = await readLog(file, {
    spec: "S",
    fromLog: statelessConverter((record) => (record === "noise" ? null : record) as never, {
      maySkip: ["noise"],
    }),
  });
  expect(cut.ok && cut.value[0]?.records?.warnings?.[0]?.code).toBe(isLate ? "CFG128" : undefined);
});

test("a log with the newest line first is doubted before it ends", async () => {
  const reader = new LogReader({ file, fromLog: statelessConverter(same as never) });
  const text = [6, 6, 5, 5].map((at) => `{"action":"A","run":${at},"at":${at}}\n`).join("");
  await reader.push({ file, lineOffset: 0, text });
  await reader.flush();
  expect(reader.counter.warnings).toMatchObject([{ code: "CFG128" }]);
});
