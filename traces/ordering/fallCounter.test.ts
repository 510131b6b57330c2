import { expect, test } from "vitest";
import { FallCounter } from "./fallCounter.ts";

/** Each step is the name of its run, followed by its time. A capital letter is also the name of its node. */
const count = (steps: string, hasSkew = false) => {
  const counter = new FallCounter(hasSkew);
  const falls = steps.split(" ").map(([run = "", time]) => {
    const event = { action: "A", run, at: Number(time), ...(run < "a" && { node: run }) };
    return counter.count({ location: { line: 1 }, event }).fallsAbove ?? 0;
  });
  return { falls: falls.join(""), isReversed: counter.hidesReversedRuns };
};

test("counts the falls of all runs, and with skew those of each node", () => {
  expect(count("a5 b6 b4 a5").falls).toBe("0011");
  expect(count("A5 B6 A5 B4").falls).toBe("0012");
  expect(count("A5 B6 A5 B4", true).falls).toBe("0001");
});

test.for<readonly [string, boolean]>([
  ["a6 a6 b5 b5", true],
  ["a6 a6 a5 a5", false],
  ["a7 a6 b5 b4", false],
  ["a8 a8 b7 b6 b5 b4 b3 b9", true],
  ["a8 a8 b7 b6 b5 b4 b9", false],
])("whether %s may hide a reversed run is %s", ([steps, expected]) => {
  expect(count(steps).isReversed).toBe(expected);
});

test("a log is behind until its time has passed the peak", () => {
  const counter = new FallCounter();
  const isBehind = (at: number): boolean => {
    counter.count({ location: { line: 1 }, event: { action: "A", at } });
    return counter.isBehind;
  };
  expect([5, 5, 4, 5, 6].map(isBehind)).toEqual([false, false, true, true, false]);
});

test("steps whose time is only printed do not hide a fall among the others", () => {
  const counter = new FallCounter();
  for (const [index, ms] of [5, 1, 4, 2].entries()) {
    const time =
      index % 2 === 0
        ? { event: { action: "A", at: ms } }
        : { printed: { ms, resolution: 1, kind: "zoned" } as const };
    counter.count({ location: { line: 1 }, event: { action: "B" }, ...time });
  }
  expect(counter.isBehind).toBe(true);
});
