import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { parseLogfmt } from "./logfmt.ts";
import { LogReader } from "./logReader.ts";
import { SKIPPED_STEP } from "./readerWarnings.ts";
import { readLog } from "./readLog.ts";
import { toConverter, type LogConverter } from "./converters/converter.ts";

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
  const fromLog = toConverter((record) => convert(record as never) as never, declared);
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
    [undefined, { isAssumedInOrder: true }],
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
  ])("is refused with maySkip, and otherwise gets a warning: %j", async (log) => {
    expect(await problemsOf(log, keyed, { maySkip: [] })).toEqual(["CFG073:2"]);
    expect(await problemsOf(log, keyed)).toEqual(["CFG100:2"]);
  });

  test("is noticed after a skipped record with the key", async () => {
    const log = [{ key: "a", op: "A" }, { key: "a" }, { op: "B" }];
    expect(await problemsOf(log, keyed, { maySkip: ["*"] })).toEqual(["CFG073:3"]);
  });

  test("gets a warning if the converter leaves out the field", async () => {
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

describe("the parts of a text", () => {
  const split = (text: string): unknown =>
    text.split(";").flatMap((op) => (op === "?" ? [] : { action: op }));

  test("get a warning with maySkip, because they cannot be counted", async () => {
    expect(await problemsOf(["A", "B;C"], split, { maySkip: [] })).toEqual(["CFG101:2"]);
    expect(await problemsOf([{ log: "A;?;B" }], ({ log }) => split(log), { maySkip: [] })).toEqual([
      "CFG101:1",
    ]);
    expect(await problemsOf(["A;?;B"], split)).toEqual([]);
  });

  test("unlike those of a list", async () =>
    expect(
      await problemsOf([{ ops: [{ action: "A" }, { action: "B" }] }], ({ ops }) => ops, { maySkip: [] }),
    ).toEqual([]));
});

describe("an action with only undefined values", () => {
  const ACTIONS: Readonly<Record<string, string>> = { grant: "Grant", expire: "Expire", end: "Expire" };
  const step = (action: unknown, now: unknown): unknown => ({ action, state: { now } });
  const words = (line: string): unknown => step(line.split(" ")[0], /\d+/.exec(line)?.[0]);
  const row = ([op, now]: readonly unknown[]): unknown => step(ACTIONS[String(op)], now);
  const logfmt = (line: string): unknown => row(Object.values(parseLogfmt(line)));
  const constant = (line: string): unknown => step("Grant", /\d+/.exec(line)?.[0]);
  const withDefault = (line: string): unknown =>
    step(line.startsWith("grant") ? "Grant" : "Expire", /\d+/.exec(line)?.[0]);

  test.for<
    readonly [string, readonly unknown[], (record: never) => unknown, steps: number[], skipped?: number]
  >([
    ["last line", ["Grant 0", "Expire"], words, [1], 2],
    ["first line", ["Expire", "Grant 0"], words, [2], 1],
    ["logfmt", ["op=grant now=0", "op=expire"], logfmt, [1], 2],
    // The cell "expire" is tried as a row, with the unknown name "e" and the time "x".
    ["rows", [["grant", 0], ["expire"]], row, [1, 2], 2],
    ["another name", ["op=grant now=0", "op=end"], logfmt, [1], 2],
    ["another name, and a rejected line", ["op=grant now=0", "op=end", "bye"], logfmt, [1, 2]],
    ["the first word of a banner", ["Starting up", "Grant 0", "Expire 9"], words, [2, 3], 1],
    ["a constant action", ["Grant service", "Grant 0"], constant, [2], 1],
    ["a default action", ["grant 0", "at Lease.expire", "expire 9"], withDefault, [1, 3], 2],
    ["a banner in JSON", ["Grant service", { now: 0 }], ({ now }) => step("Grant", now), [2], 1],
  ])("is a step or gets a warning: %s", async ([, lines, convert, steps, skipped]) => {
    const traces = await read(lines, convert);
    expect(traces.ok && traces.value[0]?.events.map(({ line }) => line)).toEqual(steps);
    expect(await problemsOf(lines, convert)).toEqual(skipped === undefined ? [] : [`CFG102:${skipped}`]);
  });

  test("is an error if maySkip does not allow the skipped line", async () => {
    const lines = ["Grant 0", "Expire"];
    expect(await read(lines, words, { maySkip: [] })).toMatchObject({ ok: false, problems: [{ line: 2 }] });
    expect(await read(lines, words, { maySkip: ["Expire"] })).toMatchObject({ ok: true });
  });

  test("is named as the cause if the log has no other step", async () =>
    expect(await read(["Expire"], words)).toMatchObject({
      problems: [{ code: "CFG074", repair: SKIPPED_STEP.repair }],
    }));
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
  writeFileSync(file, "start\ntook k1");
  const traces = await readLog(file, {
    spec: "S",
    fromLog: toConverter((line) => ({ ...(event as object), ...(line === "start" && { state: { x: 1 } }) })),
  });
  expect(traces.ok && traces.value[0]?.cutLines).toEqual(cutLines);
});

test.for<readonly [number, boolean]>([
  [1, true],
  [2, false],
])("whether a record that is lost after the times 2 and %i may be late is %s", async ([at, isLate]) => {
  const lines = [2, at].map((time) => JSON.stringify({ action: "A", at: time }));
  const withGap = await read([...lines, { lost: true }], same, { lateEvents: false });
  expect(withGap.ok && withGap.value[0]?.records?.warnings?.[0]?.code).toBe(isLate ? "CFG132" : undefined);
  writeFileSync(file, [...lines, "noise"].join("\n"));
  const cut = await readLog(file, {
    spec: "S",
    fromLog: toConverter((record) => (record === "noise" ? null : record) as never),
  });
  expect(cut.ok && cut.value[0]?.records?.warnings?.[0]?.code).toBe(isLate ? "CFG128" : undefined);
});

test("a log with the newest line first is doubted before it ends", async () => {
  const reader = new LogReader({ file, fromLog: toConverter(same as never) });
  const text = [6, 6, 5, 5].map((at) => `{"action":"A","run":${at},"at":${at}}\n`).join("");
  await reader.push({ file, lineOffset: 0, text });
  await reader.flush();
  expect(reader.counter.warnings).toMatchObject([{ code: "CFG128" }]);
});
