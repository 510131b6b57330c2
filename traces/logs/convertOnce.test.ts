import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { toConverter } from "./converters/converter.ts";
import { DeferredResult } from "./converters/deferredResults.ts";
import { readRunLogs } from "./converters/fromRun.ts";
import type { FromLog, ReturnedEvent } from "./logEvent.ts";
import { readLog } from "./fixtures/readLog.ts";
import { success } from "../problem.ts";
import { ArrayLines } from "./arrayLines.ts";
import { parseLogRecords } from "./logRecords.ts";
import { statelessConverter } from "./fixtures/statelessConverter.ts";

const directory = directoryForSuite();

/** Some text of a log, and its records as the manual defines them. */
interface Piece {
  readonly text: string;
  readonly records: readonly unknown[];
}

const SCALAR = fc.oneof(fc.nat(9), fc.constantFrom("a", "b, c", "]", null));
const OBJECT = fc.dictionary(fc.constantFrom("a", "b"), fc.oneof(SCALAR, fc.array(SCALAR)), {
  noNullPrototype: true,
});
const OBJECTS = fc.array(OBJECT, { minLength: 1, maxLength: 3 });

const asJson = (value: unknown): Piece => ({ text: JSON.stringify(value), records: [value] });
const asText = (text: string): Piece => ({ text, records: [text] });

const PIECE: fc.Arbitrary<Piece> = fc.oneof(
  fc.oneof(SCALAR, OBJECT, fc.array(fc.oneof(SCALAR, fc.array(OBJECT)), { minLength: 1 })).map(asJson),
  fc.constant({ text: "[]", records: [] }),
  fc.tuple(SCALAR, OBJECT).map(asJson),
  OBJECTS.map((records) => ({ text: JSON.stringify(records), records })),
  OBJECT.map((record) => ({ text: JSON.stringify(record, null, 1), records: [record] })),
  fc.tuple(OBJECTS, fc.constantFrom("", " ", "\u001e")).map(([records, separator]) => ({
    text: records.map((record) => separator + JSON.stringify(record)).join(""),
    records,
  })),
  fc
    .tuple(fc.constantFrom("", "at "), OBJECT, fc.constantFrom(" done", "done"))
    .map(([before, object, after]) => asText(before + JSON.stringify(object) + after)),
);

test("fromLog gets each record once and in order, whatever it does with the record", () =>
  fc.assert(
    fc.property(
      fc.record({
        pieces: fc.array(PIECE, { minLength: 1, maxLength: 5 }),
        reactions: fc.array(fc.constantFrom("step", "skip", "skip", "throw", "stepIfLast")),
        hasFromRun: fc.boolean(),
        isDeferred: fc.boolean(),
      }),
      async ({ pieces, reactions, hasFromRun, isDeferred }) => {
        const file = path.join(directory, "a.log");
        writeFileSync(file, pieces.map(({ text }) => `${text}\n`).join(""));
        const calls: unknown[] = [];
        let hasThrown = false;
        const convert: FromLog = (record, { isLast }) => {
          calls.push({ record, isLast });
          const reaction = reactions[calls.length - 1] ?? "skip";
          const react = (): ReturnType<FromLog> => {
            hasThrown ||= reaction === "throw";
            if (reaction === "throw") throw new Error("unexpected record");
            return (reaction === "step" || (reaction === "stepIfLast" && isLast)) && { action: "A" };
          };
          if (isDeferred) throw new DeferredResult(Promise.resolve(react));
          return react();
        };
        const options = { spec: "Spec", fromLog: toConverter(convert, { maySkip: () => true }) };
        await (hasFromRun ? readRunLogs([file], { ...options, fromRun: () => [] }) : readLog(file, options));
        const expected = pieces
          .flatMap(({ records }) => records)
          .map((record, index, all) => ({ record, isLast: !hasFromRun && index === all.length - 1 }));
        expect(calls).toEqual((hasThrown as boolean) ? expected.slice(0, calls.length) : expected);
      },
    ),
    { numRuns: 300 },
  ));

type Form = "object" | "text" | "objects" | "texts" | "rows" | "empty";

const formOf = (value: unknown): Form => {
  if (!Array.isArray(value)) return typeof value === "string" ? "text" : "object";
  if (value.length === 0) return "empty";
  return Array.isArray(value[0]) ? "rows" : typeof value[0] === "string" ? "texts" : "objects";
};

const TEXTS = fc.array(fc.constantFrom("a", "b"), { minLength: 1, maxLength: 2 });
const LINE = fc.oneof(OBJECT, OBJECTS, TEXTS, fc.array(TEXTS, { maxLength: 2 }));

test("fromLog gets an array or its elements, whichever it makes steps of, and never both", () =>
  fc.assert(
    fc.property(
      fc.array(LINE, { minLength: 1, maxLength: 4 }),
      fc.subarray<Form>(["object", "text", "objects", "texts", "rows", "empty"]),
      async (lines, understood) => {
        const file = path.join(directory, "b.log");
        writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
        const isStep = (record: unknown): boolean => understood.includes(formOf(record));
        const calls: unknown[] = [];
        const copy: FromLog = (record) => isStep(record) && { action: "A" };
        const convert: FromLog = (record, place) => (calls.push([record, place.isLast]), copy(record, place));
        const loadCopy = () => Promise.resolve(success(copy));
        await readLog(file, { spec: "Spec", fromLog: toConverter(convert, { maySkip: ["*"], loadCopy }) });
        let hasLists = false;
        const records = lines.flatMap((line: unknown): readonly unknown[] => {
          if (!Array.isArray(line) || isStep(line)) return [line];
          const isList = line.length === 0 ? hasLists : formOf(line) === "objects" || line.some(isStep);
          hasLists ||= isList;
          return isList ? line : [line];
        });
        expect(calls).toEqual(records.map((record, index) => [record, index === records.length - 1]));
      },
    ),
    { numRuns: 200 },
  ));

test("a function whose state decides about an array gets the steps that it would make of it", () =>
  fc.assert(
    fc.property(
      fc.record({
        lines: fc.array(fc.oneof(OBJECT, OBJECTS, TEXTS), { minLength: 1, maxLength: 6 }),
        understood: fc.array(fc.subarray<Form>(["object", "text", "objects", "texts"]), { minLength: 2 }),
        keepsStateInEarlier: fc.boolean(),
        partLength: fc.integer({ min: 1, max: 6 }),
      }),
      async ({ lines, understood, keepsStateInEarlier, partLength }) => {
        // The forms that give steps change with each object.
        const isStep = (record: unknown, earlier: readonly unknown[]): boolean => {
          const objects = earlier.filter((value) => formOf(value) === "object").length;
          return understood[objects % understood.length]?.includes(formOf(record)) === true;
        };
        const seen: unknown[] = [];
        const copy: FromLog = (record, { earlier }) => {
          const result = isStep(record, keepsStateInEarlier ? earlier : seen) && { action: "A" };
          seen.push(record);
          return result;
        };
        const arrays = new ArrayLines(statelessConverter(copy), "c.log");
        const actual: unknown[] = [];
        for (let start = 0; start < lines.length; start += partLength) {
          const part = lines.slice(start, start + partLength).map((line) => `${JSON.stringify(line)}\n`);
          const records = await arrays.toRecords(parseLogRecords(part.join("")), "c.log");
          actual.push(...(records.ok ? records.value.map(({ value }) => value) : records.problems));
        }
        const expected: unknown[] = [];
        for (const line of lines) {
          const isList =
            Array.isArray(line) &&
            !isStep(line, expected) &&
            (formOf(line) === "objects" || isStep(line[0], expected));
          expected.push(...(isList ? line : [line]));
        }
        expect(actual).toEqual(expected);
      },
    ),
    { numRuns: 300 },
  ));

interface Item {
  readonly msg?: string;
  readonly n?: number;
}

type ItemConverter = (item: Item) => ReturnedEvent | null;

/** Each returns a function for one item, with a state of its own. */
const ITEM_CONVERTERS = {
  sessions: () => {
    let session = 0;
    return ({ msg, n = 0 }) => {
      if (msg === "session") session += n;
      if (msg === "step") return { action: "A", args: { session } };
      return msg === "dropped" ? { lost: true } : msg === "boot" ? { run: n } : null;
    };
  },
  "default state":
    () =>
    ({ msg, n }) =>
      msg === "tick" ? null : { state: { n: n ?? 0 } },
  "default action":
    () =>
    ({ msg, ...rest }) =>
      msg === "tick" ? null : { action: msg ?? "Other", args: { n: rest.n ?? 0 } },
} satisfies Record<string, () => ItemConverter>;

/** The ways to write `fromLog` with a function for one item. */
const STYLES = {
  elements: (one) => (record) => one(record as Item),
  "elements in a list": (one) => (record) => [one(record as Item)],
  "elements, ignoring arrays": (one) => (record) => (Array.isArray(record) ? null : one(record as Item)),
  arrays: (one) => (record) => (record as Item[]).map(one),
  "cloned arrays": (one) => (record) => structuredClone(record as Item[]).map(one),
  "arrays, ignoring objects": (one) => (record) => (Array.isArray(record) ? record.map(one) : null),
  "filtered arrays": (one) => (record) => (Array.isArray(record) ? record.map(one).filter(Boolean) : null),
  both: (one) => (record) => (Array.isArray(record) ? record.map(one) : one(record as Item)),
} satisfies Record<string, (one: ItemConverter) => (record: unknown) => unknown>;

const ITEM = fc.record({
  msg: fc.constantFrom("step", "session", "tick", "dropped", "boot"),
  n: fc.integer({ min: 1, max: 9 }),
});

const keysOf = <Key extends string>(object: Record<Key, unknown>): fc.Arbitrary<Key> =>
  fc.constantFrom(...(Object.keys(object) as Key[]));

/** Returns the results of a function for the records that it gets of these lines. */
const resultsFor = async (lines: readonly unknown[], create: () => FromLog, isForRun = false) => {
  const arrays = new ArrayLines(statelessConverter(create()), "e.log", isForRun);
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const records = await arrays.toRecords(parseLogRecords(text), "e.log");
  const fromLog = create();
  const place = { file: "e.log", line: 1, earlier: [], isLast: false };
  return records.ok && records.value.flatMap(({ value }) => fromLog(value, place)).filter(Boolean);
};

test("each item of an array is converted once, however the function is written", () =>
  fc.assert(
    fc.property(
      fc.record({
        lines: fc.array(fc.array(ITEM, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 4 }),
        converter: keysOf(ITEM_CONVERTERS),
        style: keysOf(STYLES),
        isProgram: fc.boolean(),
        isForRun: fc.boolean(),
      }),
      async ({ lines, converter, style, isProgram, isForRun }) => {
        // Nothing shows that a program has taken an array for an object whose fields are missing.
        fc.pre(!isProgram || converter === "sessions");
        const create = (): FromLog => {
          const fromLog = STYLES[style](ITEM_CONVERTERS[converter]()) as FromLog;
          return isProgram ? (record, place) => fromLog(JSON.parse(JSON.stringify(record)), place) : fromLog;
        };
        const expected = lines.flat().map<ReturnedEvent | null>(ITEM_CONVERTERS[converter]()).filter(Boolean);
        expect(await resultsFor(lines, create, isForRun)).toEqual(expected);
      },
    ),
    { numRuns: 600 },
  ));

test.each<readonly [string, (record: never) => unknown, unknown]>([
  ["its length", (record: Item & Item[]) => ({ action: record.msg ?? `B${record.length}` }), "B2"],
  ["its type", (record: Item) => ({ action: record.msg ?? (Array.isArray(record) ? "B" : "C") }), "B"],
  ["its value", (record: Item) => ({ action: record.msg ?? "B", args: { record } }), "B"],
])("a function that looks for a field still takes an array by %s", async (_, fromLog, action) => {
  expect(
    await resultsFor([[{ msg: "A" }, { msg: "A" }]], () => (record) => fromLog(record as never) as never),
  ).toMatchObject([{ action }]);
});

test("an array is not divided if the copy cannot get the records before it", async () => {
  const arrays = new ArrayLines(
    statelessConverter(() => null),
    "d.log",
  );
  await arrays.toRecords(parseLogRecords("text\n".repeat(100_001)), "d.log");
  expect(await arrays.toRecords(parseLogRecords("[1]\n"), "d.log")).toMatchObject({
    value: [{ value: [1] }],
  });
  expect(await arrays.toRecords(parseLogRecords('[{"a":1}]\n'), "d.log")).toMatchObject({
    problems: [{ code: "CFG073", file: "d.log", line: 1 }],
  });
});
