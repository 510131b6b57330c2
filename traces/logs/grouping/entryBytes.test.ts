import * as fc from "fast-check";
import { expect, test } from "vitest";
import { exactTimesOf, withExactTimes } from "../../ordering/exactTimes.ts";
import { decodeEntry, encodeEntry } from "./entryBytes.ts";
import type { LogEntry } from "../logEntry.ts";

const entryWith = (value: unknown): LogEntry => ({
  location: { line: 7 },
  event: { action: "A", args: { value } },
});

const roundTrip = (entry: LogEntry): LogEntry | undefined => {
  const bytes = encodeEntry(entry);
  return bytes && decodeEntry(bytes);
};

test("entries are restored exactly, however many were encoded after them", async () => {
  const value = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withSet: true,
    stringUnit: "binary",
  });
  const entries = (await fc.sample(value, { numRuns: 2000 })).map(entryWith);
  expect(entries.map(encodeEntry).map((bytes) => bytes && decodeEntry(bytes))).toEqual(entries);
});

test.for<readonly [string, unknown]>([
  ["special numbers", [-0, NaN, -Infinity, 2 ** 53, -(2n ** 70n)]],
  ["missing values", { a: undefined, b: null, c: [undefined] }],
  ["strings around the limits", ["", "\0", "\xff", "\u0100", "a\ud800", "x".repeat(239), "x".repeat(240)]],
  ["a string that is longer than the buffer", "é€".repeat(100_000)],
  ["a field named __proto__", JSON.parse('{"a": 1, "__proto__": {"b": 2}, "c": 3}')],
])("restores %s", ([, value]) => {
  expect(roundTrip(entryWith(value))).toStrictEqual(entryWith(value));
});

test.for<Partial<LogEntry>>([
  { printed: { ms: 1.5, resolution: 1, kind: "local" } },
  { printed: { ms: 1, resolution: 1, kind: "noYear", isWrapped: true } },
  { isRepeat: true },
  { printed: { ms: 1, resolution: 1, kind: "local", isWrapped: true, toArrival: 0 } },
  { printed: { ms: 1, resolution: 1, kind: "noDate", date: { kind: "local", shifts: [1, NaN, 2] } } },
  { isCut: true },
])("restores the facts %o", (facts) =>
  expect(roundTrip({ ...entryWith(1), ...facts })).toStrictEqual({ ...entryWith(1), ...facts }),
);

test("restores gaps, conditions and exact times", () => {
  const times = { at: "1798500000123456789", ended: null };
  const event = withExactTimes({ action: "A", at: 1.7985e18 }, times);
  const gap = { location: { line: 1, file: "a.log" }, gapReason: "lost", relevantIf: "plainText" } as const;
  expect(roundTrip(gap)).toStrictEqual(gap);
  expect(exactTimesOf(roundTrip({ location: { line: 1 }, event })?.event ?? {})).toEqual(times);
});

test("refuses what it cannot restore, and goes on with the next entry", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (const value of [cycle, () => 1, Symbol("s"), new URL("file:///a"), new Uint8Array(1)])
    expect(encodeEntry(entryWith(value))).toBeUndefined();
  expect(roundTrip(entryWith(1))).toEqual(entryWith(1));
});
