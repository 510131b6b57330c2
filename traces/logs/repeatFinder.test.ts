import { expect, test } from "vitest";
import type { LogRecord } from "./logRecords.ts";
import { RepeatFinder } from "./repeatFinder.ts";

const recordOf = (text: string, resolution = 1): LogRecord => ({
  line: 1,
  text,
  value: text,
  printed: { ms: 0, resolution, kind: "zoned" },
});

test("finds the recent lines again, and forgets old ones", () => {
  const finder = new RepeatFinder();
  const isRepeat = (number: number): boolean => finder.add(recordOf(`step ${number}`, 0.001), [{}]) === true;
  expect(Array.from({ length: 120_000 }, (_, number) => number).filter(isRepeat)).toEqual([]);
  expect([0, 70_001, 119_999].map(isRepeat)).toEqual([false, true, true]);
});

test.each([
  [0.001, {}, true],
  [1, {}, "perhaps"],
  [1000, {}, undefined],
  [1000, { id: 7 }, true],
])("with a last digit of %i ms and the event %j, a copy is a repeat: %s", (resolution, event, expected) => {
  const finder = new RepeatFinder();
  const add = () => finder.add(recordOf("step", resolution), [event]);
  expect([add(), add()]).toEqual([undefined, expected]);
});

test("ignores the time at which a shipper delivered a line, but not its node", () => {
  const finder = new RepeatFinder();
  const add = (time: number, node: string) => {
    const value = { time, message: "10:00:00.123 step" };
    const printed = { ms: 0, resolution: 0.001, kind: "zoned", isWrapped: true } as const;
    return finder.add({ line: 1, text: JSON.stringify(value), value, printed }, [{ node }]);
  };
  expect([add(1, "a"), add(2, "b"), add(3, "a")]).toEqual([undefined, undefined, true]);
});

test.each([
  ["a loop", ["0 in", "0 out", "0 in", "0 out"], []],
  ["a line that is sent again at once", ["0 in", "0 in", "0 out"], [1]],
  ["a batch that is sent again", ["0 in", "1 out", "0 in", "1 out", "2 in"], [2, 3]],
])("with milliseconds, %s has these copies: %j", (_, lines, copies) => {
  const finder = new RepeatFinder();
  const isCopy = (text: string) =>
    finder.add({ ...recordOf(text), printed: { ms: Number(text[0]), resolution: 1, kind: "zoned" } }, [{}]);
  expect(lines.flatMap((text, index) => (isCopy(text) ? index : []))).toEqual(copies);
});
