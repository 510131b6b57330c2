import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { HOUR } from "../logs/times/parseTime.ts";
import { log, namesOf, pairsOf, print, readingsOf, readRun, START } from "./fixtures/printedRuns.ts";
import { ReadingWatch } from "./readingWatch.ts";
import { stepRangeOf } from "./times.ts";

test("the nodes of a collector may enter the repeated hour in any order", async () => {
  const line = (time: string, name: string): string =>
    `2025-11-02 ${time} | ${name} ${JSON.stringify({ node: name, at: Date.parse(`2025-11-02T${time}Z`) })}`;
  const run = await readRun(
    [log("2025-11-02 01:59:58 noise", line("01:00:00", "b"), line("01:59:59", "a"))],
    0,
  );
  expect(pairsOf(run)).toEqual(["b<a"]);
  expect(readingsOf(run, "diverges", 0).map(({ trace }) => pairsOf(trace))).toContainEqual([]);
});

test.each([
  ["back", Date.UTC(2027, 9, 31, 3), -HOUR],
  ["forward", Date.UTC(2027, 2, 28, 2), HOUR],
])("if local clocks go %s, a reading allows the true order, whichever times are read", (_, change, jump) =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.record({ node: fc.nat(2), isRead: fc.boolean() }), {
        minLength: 4,
        maxLength: 12,
        size: "max",
      }),
      fc.nat(8),
      fc.constantFrom(1, 1000),
      async (steps, stepsBefore, resolution) => {
        const lines = steps.map(({ node, isRead }, index) => {
          const local = change + 100 * (index - stepsBefore) + (index < stepsBefore ? 0 : jump);
          const at = local - (local % resolution);
          const time = print(at - START, resolution).replace("Z", "");
          return { node, text: `${time} | ${index} ${JSON.stringify(isRead ? { at } : {})}` };
        });
        const logs = [...groupBy(lines, ({ node }) => node).values()];
        const texts = logs.map((own) => log(...own.map(({ text }) => text)));
        const run = await readRun(texts, 1000);
        const isTrue = (pair: string): boolean => Number(pair.split("<")[0]) < Number(pair.split("<")[1]);
        const inZones = readingsOf(run, "diverges", 1000).filter(({ doubt }) => doubt.code === "CFG129");
        const relations = (inZones.length === 0 ? [run] : inZones.map(({ trace }) => trace)).map(pairsOf);
        const byLines = pairsOf(await readRun(texts));
        // A reading that sees a fall in a log drops the order of its lines, and may reverse them.
        expect(relations.filter((pairs) => pairs.every(isTrue))).toContainEqual(
          expect.arrayContaining([...byLines]),
        );
      },
    ),
  ),
);

describe("the night when clocks go back", () => {
  const MINUTE = HOUR / 60;
  /** In Berlin, the local time goes from 03:00 to 02:00. */
  const CHANGE = Date.UTC(2027, 9, 31, 1);
  const localOf = (time: number): number => time + (time < CHANGE ? 2 : 1) * HOUR;
  const CONVERTERS = {
    none: () => undefined,
    asUtc: localOf,
    // Like Date.parse on a machine in Berlin.
    firstOccurrence: (time: number) => (time >= CHANGE && time < CHANGE + HOUR ? time - HOUR : time),
    exact: (time: number) => time,
  };
  const lineAt = (time: number, name: string, at: number | undefined): string =>
    `${print(localOf(time) - START, 1).replace("Z", "")} | ${name} ${JSON.stringify({ at })}`;
  const nights = fc.record({
    steps: fc.array(
      fc.record({
        node: fc.nat(2),
        wait: fc.constantFrom(1, 7, 20),
        isRead: fc.oneof(fc.constant(true), fc.boolean()),
      }),
      { minLength: 3, maxLength: 10, size: "max" },
    ),
    start: fc.integer({ min: -70, max: 50 }),
    converter: fc.constantFrom(...(Object.keys(CONVERTERS) as (keyof typeof CONVERTERS)[])),
    /** Whether each log has other lines around the change. */
    isBusy: fc.array(fc.boolean(), { minLength: 3, maxLength: 3 }),
  });
  type Night = typeof nights extends fc.Arbitrary<infer Value> ? Value : never;
  const linesOf = ({ steps, start, converter }: Night) => {
    let now = CHANGE + start * MINUTE + 123;
    return steps.map(({ node, wait, isRead }, index) => {
      const time = (now += wait * MINUTE);
      return {
        node,
        time,
        text: lineAt(time, `s${index}`, isRead ? CONVERTERS[converter](time) : undefined),
      };
    });
  };
  const textsOf = (night: Night): string[][] =>
    [...groupBy(linesOf(night), ({ node }) => node)].map(([node, own]) => {
      const others = (night.isBusy[node] ? [CHANGE - 1, CHANGE] : []).map((time) => ({
        time,
        text: lineAt(time, "", undefined),
      }));
      return [...own, ...others].toSorted((left, right) => left.time - right.time).map(({ text }) => text);
    });
  const isWrong = (pair: string): boolean => Number(/\d+/.exec(pair)) > Number(/\d+$/.exec(pair));

  test("a witness in a wrong order is tested by the true one, or is in doubt, if a step shows the change", async () => {
    const kinds = new Set<boolean>();
    await fc.assert(
      fc.asyncProperty(nights, fc.constantFrom(undefined, 50), async (night, skew) => {
        const run = await readRun(
          textsOf(night).map((lines) => log(...lines)),
          skew,
        );
        const pairs = pairsOf({ ...run, order: undefined });
        fc.pre(run.events.some(({ printed }) => printed?.setback) && pairs.some(isWrong));
        const traces = readingsOf(run, "conforms", skew).map(({ trace }) => trace);
        const watch = new ReadingWatch({ skew, hasDeadlines: false });
        for (const located of run.events) watch.add(located);
        expect(watch.doubts(undefined, true)).not.toEqual([]);
        kinds.add(traces.includes(undefined));
        if (traces.includes(undefined)) return;
        expect(traces.map(pairsOf)).toContainEqual(
          pairs.map((pair) => pair.split("<").sort().join("<")).sort(),
        );
      }),
    );
    expect(kinds).toEqual(new Set([true, false]));
  });

  test("a refutation has a reading that allows the true times, however they are converted", () =>
    fc.assert(
      fc.asyncProperty(nights, async (night) => {
        const steps = night.steps.map((step) => ({ ...step, isRead: true }));
        fc.pre(night.converter !== "none");
        const run = await readRun(
          textsOf({ ...night, steps }).map((lines) => log(...lines)),
          50,
        );
        const times = linesOf(night).map(({ time }) => time);
        const allowsTrueTimes = (trace: Trace): boolean => {
          const offsets = trace.events.map(({ event }, index) => {
            const time = times[Number(namesOf(trace)[index]?.slice(1))] ?? NaN;
            return [stepRangeOf(event).earliest - time, stepRangeOf(event).latest - time] as const;
          });
          return offsets.every(([least]) => offsets.every(([, most]) => least <= most));
        };
        const traces = [run, ...readingsOf(run, "diverges", 50, true).map(({ trace }) => trace)];
        expect(traces.some((trace) => trace === undefined || allowsTrueTimes(trace))).toBe(true);
      }),
    ));

  test.for(["none", "asUtc"] as const)(
    "a refutation of lines out of order is in doubt (%s)",
    async (converter) => {
      const lines = [2000, 1000, -1000, -2000].map((ms) =>
        lineAt(CHANGE + ms, "a", CONVERTERS[converter](CHANGE + ms)),
      );
      expect(readingsOf(await readRun([log(...lines)]), "diverges")).toMatchObject([
        { doubt: { code: "CFG128" } },
        { doubt: { code: "CFG129", line: 2 }, trace: undefined },
      ]);
    },
  );

  test("a deadline counts the hour that another log shows", async () => {
    const linesAt = (name: string, ...minutes: readonly number[]): string =>
      log(
        ...minutes.map((minute) => CHANGE + minute * MINUTE).map((time) => lineAt(time, name, localOf(time))),
      );
    const run = await readRun([linesAt("a", -65, 61), linesAt("b", -1, 1)], 50);
    const [{ doubt, trace } = {}, other] = readingsOf(run, "conforms", 50, true);
    const [first = NaN, second = NaN] = (trace?.events ?? []).flatMap(({ event }) =>
      event.args?.["name"] === "a" ? stepRangeOf(event).earliest : [],
    );
    expect([doubt?.code, (second - first) / MINUTE]).toEqual(["CFG129", 126]);
    expect(other?.doubt).toMatchObject({ code: "CFG128", repair: doubt?.repair });
  });
});

test("no clock is changed between logs without a year that begin around New Year", async () => {
  const midnight = Date.UTC(2027, 0);
  const run = await readRun(
    [
      log(`I1231 23:59:59.500 | a {"at":${midnight - 500}}`),
      log(`I0101 00:00:00.500 | b {"at":${midnight + 500}}`),
    ],
    0,
  );
  expect(readingsOf(run, "diverges", 0)).toEqual([]);
});

test.for<readonly [string, string, boolean]>([
  ["2026-03-29 01:59:58", "2026-03-29 03:00:00", true],
  ["2026-03-08 01:59:58", "2026-03-08 03:00:00", true],
  ["Mar 29 01:59:58", "Mar 29 03:00:00", true],
  ["2026-03-29 01:59:58Z", "2026-03-29 03:00:00Z", false],
  ["2026-03-18 01:59:58", "2026-03-18 03:00:00", false],
  ["2026-05-13 01:59:58", "2026-05-13 03:00:00", false],
])("whether only two seconds may lie between %s and %s is %s", async ([from, to, expected]) => {
  const atOf = (time: string): number => Date.parse(`${time.replace(/^Mar /, "2000-03-").replace("Z", "")}Z`);
  const run = await readRun([log(...[from, to].map((time) => `${time} | a {"at":${atOf(time)}}`))]);
  const distances = readingsOf(run, "diverges", undefined, true).map(({ trace }) => {
    const [first, second] = (trace?.events ?? []).map(({ event }) => stepRangeOf(event).earliest);
    return (second ?? NaN) - (first ?? NaN);
  });
  expect(distances.includes(2000)).toBe(expected);
});
