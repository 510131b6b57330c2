import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import {
  log,
  MISMATCH,
  namesOf,
  pairsOf,
  print,
  readingsOf,
  readRun,
  START,
} from "./fixtures/printedRuns.ts";
import { ReadingWatch } from "./readingWatch.ts";
import { secondReadingsOf } from "./secondReadings.ts";
import { stepRangeOf } from "./times.ts";

describe("generated runs", () => {
  const SKEW = 100;
  /** The steps of an execution in their true order, and how three logs print them. */
  const executions = fc.record({
    steps: fc.array(fc.record({ log: fc.nat(2), wait: fc.oneof(fc.nat(50), fc.nat(2500)) }), {
      minLength: 2,
      maxLength: 10,
    }),
    offsets: fc.array(fc.nat(SKEW), { minLength: 3, maxLength: 3 }),
    resolution: fc.constantFrom(1, 1000),
    readsTime: fc.boolean(),
    skew: fc.constantFrom(undefined, SKEW),
    moved: fc.tuple(fc.nat(9), fc.nat(9)),
  });
  const toRun = async ({
    steps,
    offsets,
    resolution,
    readsTime,
    skew,
    moved: [from, distance],
  }: typeof executions extends fc.Arbitrary<infer Value> ? Value : never) => {
    let now = 0;
    const lines = steps.map(({ log: index, wait }, step) => {
      const time = print((now += wait) + (offsets[index] ?? 0), resolution);
      const at = Date.parse(time);
      return {
        index,
        at,
        name: `s${step}`,
        text: `${time} | s${step} ${JSON.stringify(readsTime ? { at } : {})}`,
      };
    });
    const byLog = [0, 1, 2]
      .map((index) => lines.filter((line) => line.index === index))
      .filter(({ length }) => length > 0);
    const [first = []] = byLog;
    const [late, overtaking] = [first[from], first[from + distance]];
    // A delay counts only if the times show it. With one line in each second, the log could also be reversed.
    if (late && overtaking && late.at < overtaking.at && from > 0)
      first.splice(from + distance, 0, ...first.splice(from, 1));
    return {
      lines,
      run: await readRun(
        byLog.map((own) => log(...own.map(({ text }) => text))),
        skew,
      ),
    };
  };

  test("the true order is allowed by the relation that a refutation rests on", async () => {
    let second = 0;
    await fc.assert(
      fc.property(executions, async (execution) => {
        const { run } = await toRun(execution);
        const [reading] = readingsOf(run, "diverges", execution.skew);
        second += Number(reading !== undefined);
        const isWrong = (pair: string): boolean => Number(/\d+/.exec(pair)) > Number(/\d+$/.exec(pair));
        expect(pairsOf(reading ? reading.trace : run).filter(isWrong)).toEqual([]);
      }),
      { numRuns: 400 },
    );
    expect(second).toBeGreaterThan(8);
  });

  test("a witness either has every order that the times prove, or is tested by a relation that has them", async () => {
    await fc.assert(
      fc.property(executions, async (execution) => {
        const { lines, run } = await toRun(execution);
        const { resolution, skew = 0 } = execution;
        const [reading] = readingsOf(run, "conforms", execution.skew);
        const proved = lines.flatMap((first) =>
          lines.flatMap((next) =>
            first.at + resolution + (first.index === next.index ? 0 : skew) <= next.at
              ? `${first.name}<${next.name}`
              : [],
          ),
        );
        const pairs = pairsOf(reading ? reading.trace : { ...run, order: undefined });
        expect(proved.filter((pair) => !pairs.includes(pair))).toEqual([]);
      }),
      { numRuns: 400 },
    );
  });

  test("a run that is not in memory has a doubt whenever it has a second reading", async () => {
    await fc.assert(
      fc.property(executions, fc.boolean(), async (execution, hasDeadlines) => {
        const { run } = await toRun({
          ...execution,
          steps: execution.steps.map((step) => ({ ...step, log: 0 })),
        });
        const watch = new ReadingWatch({ skew: execution.skew, hasDeadlines });
        for (const located of run.events) watch.add(located);
        expect(watch.doubts().length).toBe(readingsOf(run, "conforms", execution.skew, hasDeadlines).length);
        expect(watch.hasDoubts).toBe(watch.doubts(MISMATCH).length > 0);
        expect(watch.doubts(MISMATCH).length > 0).toBe(
          readingsOf(run, "diverges", execution.skew, hasDeadlines).length > 0,
        );
      }),
      { numRuns: 300 },
    );
  });
});

describe("generated logs of three nodes", () => {
  const SKEW = 100;
  const scenes = fc.record({
    steps: fc.array(fc.record({ node: fc.nat(2), wait: fc.oneof(fc.nat(50), fc.nat(1500)) }), {
      minLength: 3,
      maxLength: 6,
    }),
    clocks: fc.array(fc.record({ offset: fc.nat(SKEW), lag: fc.nat(2000) }), { minLength: 3, maxLength: 3 }),
    resolution: fc.constantFrom(1, 1000),
  });
  /** Returns the lines in the order in which a collector receives them. */
  const linesOf = ({
    steps,
    clocks,
    resolution,
  }: typeof scenes extends fc.Arbitrary<infer Scene> ? Scene : never) => {
    let now = 0;
    const lines = steps.map(({ node, wait }, step) => {
      const { offset = 0, lag = 0 } = clocks[node] ?? {};
      const time = print((now += wait + 1) + offset, resolution);
      const fields = { at: Date.parse(time), node: `n${node}` };
      return { ...fields, step, arrival: now + lag, text: `${time} | s${step} ${JSON.stringify(fields)}` };
    });
    return lines.toSorted((left, right) => left.arrival - right.arrival);
  };
  type Line = ReturnType<typeof linesOf>[number];
  const textOf = (lines: readonly Line[]): string => log(...lines.map(({ text }) => text));
  const permutations = (lines: readonly Line[]): Line[][] =>
    lines.length === 0
      ? [[]]
      : lines.flatMap((line, index) =>
          permutations(lines.toSpliced(index, 1)).map((rest) => [line, ...rest]),
        );
  const pairsIn = (lines: readonly Line[]) =>
    lines.flatMap((first, index) => lines.slice(index + 1).map((next) => [first, next] as const));

  /** Whether each step can be given a true time that its clock prints as logged, for some error of up to the skew. */
  const isPossible = (order: readonly Line[], resolution: number): boolean => {
    let now = -Infinity;
    return (
      order.every(({ at }) => (now = Math.max(now, at)) < at + resolution + SKEW) &&
      pairsIn(order).every(([first, next]) => first.node !== next.node || first.step < next.step)
    );
  };

  test("a refutation covers exactly the orders that an exhaustive search finds possible", async () => {
    const counts = new Set<number>();
    await fc.assert(
      fc.property(scenes, async (scene) => {
        const lines = linesOf(scene);
        const run = await readRun([textOf(lines)], SKEW);
        const readings = readingsOf(run, "diverges", SKEW);
        counts.add(readings.length);
        const pairs = new Set(pairsOf((readings.at(-1) ?? { trace: run }).trace));
        const isSearched = (order: readonly Line[]) =>
          pairsIn(order).every(([first, next]) => !pairs.has(`s${next.step}<s${first.step}`));
        expect(
          permutations(lines).find((order) => isSearched(order) !== isPossible(order, scene.resolution)),
        ).toBeUndefined();
      }),
    );
    expect(counts).toEqual(new Set([0, 1]));
  });

  test("a witness gets a second reading exactly if an exhaustive search finds it impossible", () =>
    fc.assert(
      fc.property(scenes, async (scene) => {
        const lines = linesOf(scene);
        const byNode = [...groupBy(lines, ({ node }) => node).values()];
        const run = await readRun(
          byNode.map((own) => textOf(own).replaceAll(/\{.*/g, "")),
          SKEW,
        );
        for (const order of permutations(lines).filter((other) => isPossible(other, Infinity))) {
          const witness = order.map(({ step }) => namesOf(run).indexOf(`s${step}`));
          const readings = secondReadingsOf(run, { witness }, { skew: SKEW, hasDeadlines: false });
          expect(readings.length === 0).toBe(isPossible(order, scene.resolution));
        }
      }),
    ));

  test("a refutation of a log that is out of order, and perhaps cut, assumes nothing false", () =>
    fc.assert(
      fc.property(scenes, fc.nat(5), fc.boolean(), async (scene, middle, isCut) => {
        const written = linesOf(scene);
        const lines =
          middle === 0 ? written.toReversed() : [...written.slice(middle), ...written.slice(0, middle)];
        fc.pre(pairsIn(lines).some(([first, next]) => first.node === next.node && next.at < first.at));
        const run = await readRun([isCut ? textOf(lines).trimEnd() : textOf(lines)], SKEW);
        const { trace } = readingsOf(run, "diverges", SKEW).at(-1) ?? { trace: run };
        if (isCut && trace === undefined) return;
        expect(pairsOf(trace).filter((pair) => pair.slice(0, 2) > pair.slice(3))).toEqual([]);
        const required = namesOf({
          ...run,
          events: trace?.events.filter(({ isOptional }) => !isOptional) ?? [],
        });
        expect(required.filter((name) => isCut && name >= `s${lines.at(-1)?.step}`)).toEqual([]);
      }),
      { numRuns: 300 },
    ));
});

test.for<readonly [string, readonly string[], string?, (readonly string[])?]>([
  ["rising times", ['| a {"at":1}', '| b {"at":1}', '| c {"at":2}']],
  [
    "the newest line first",
    ["10:00:03 | c", "10:00:02 | b", "10:00:01 | a"],
    "CFG128:2",
    ["a<b", "a<c", "b<c"],
  ],
  ["a delay within late", ['| a {"at":9}', '| b {"at":5,"late":{"ms":4}}']],
  ["a delay beyond late", ['| a {"at":9}', '| b {"at":4,"late":0}'], "CFG128:2", ["b<a"]],
  ["a late line", ['| a {"at":1}', '| b {"at":3}', '| c {"at":2,"late":1}']],
  ["times of two kinds", ["2026-05-04T10:00:01Z | a", "I0504 10:00:02.000 | b", "2026-05-04T10:00:03Z | c"]],
  [
    "a late line whose time of arrival is read",
    [
      `${print(20, 1)} stdout F ${print(20, 1)} | b {"at":${START + 20}}`,
      `${print(30, 1)} stdout F ${print(10, 1)} | a {"at":${START + 30}}`,
    ],
    "CFG128:2",
    ["a<b"],
  ],
  [
    "no 29 February, and only some times read",
    [
      `I0301 00:00:02.000 | c {"at":${Date.UTC(2026, 2, 1, 0, 0, 2)}}`,
      "I0301 00:00:01.000 | b",
      `I0228 23:59:59.000 | a {"at":${Date.UTC(2026, 1, 28, 23, 59, 59)}}`,
    ],
    "CFG128:2",
    ["a<b", "a<c", "b<c"],
  ],
  ["a sort key", ['10:00:02 | a {"order":1}', '10:00:01 | b {"order":2}']],
  ["a later record that is needed", ['| b {"id":2,"needs":1}', '| a {"id":1}'], "CFG128:2", ["a<b"]],
  ["an earlier record that is needed", ['| a {"id":1}', '| b {"id":2,"needs":1}']],
])("a log with %s", async ([, lines, doubt, pairs]) => {
  const run = await readRun([log(...lines)]);
  for (const verdict of ["conforms", "diverges"] as const) {
    const readings = secondReadingsOf(run, verdict === "conforms" ? { witness: [] } : MISMATCH, {
      skew: undefined,
      hasDeadlines: false,
    });
    expect(
      readings.map((reading) => [`${reading.doubt.code}:${reading.doubt.line}`, pairsOf(reading.trace)]),
    ).toEqual(doubt ? [[doubt, pairs]] : []);
  }
});

test.for<readonly [readonly string[], readonly string[]]>([
  [["10:00:02 | c", "10:00:01 | a", "10:00:02 | b"], ["a<b"]],
  [
    ["10:00:01 | a", "10:00:01 | b", "10:00:00 | z", "10:00:02 | c"],
    ["a<c", "b<c", "z<c"],
  ],
  [
    ["10:00:02 | c", "10:00:01 | b", "10:00:01 | a"],
    ["a<c", "b<c"],
  ],
])("a refutation does not order equal times in %j", async ([lines, pairs]) => {
  const [reading] = readingsOf(await readRun([log(...lines)]), "diverges");
  expect(pairsOf(reading?.trace)).toEqual(pairs);
});

test("a run that is not in memory notices a late line, whichever times are read, and in any zone", () =>
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.nat(9), fc.boolean()), { minLength: 1, maxLength: 3 }),
      fc.constantFrom(0, -3_600_000),
      async (lines, zone) => {
        const texts = lines.map(
          ([ms, isRead]) => `${print(ms, 1)} | a ${isRead ? `{"at":${START + ms + zone}}` : ""}`,
        );
        const watch = new ReadingWatch({ skew: undefined, hasDeadlines: false });
        for (const located of (await readRun([log(...texts)])).events) watch.add(located);
        expect(watch.fall !== undefined).toBe(lines.some(([ms], index) => ms < (lines[index - 1]?.[0] ?? 0)));
      },
    ),
  ));

test("the lines of a second logger are compared among themselves", async () => {
  const first = [1, 2, 3].map((ms) => `${print(ms, 1)} | x`);
  const run = await readRun([log(...first, "I0504 12:00:02.000 | b", "I0504 12:00:01.000 | a")]);
  expect(readingsOf(run, "diverges")).toMatchObject([{ doubt: { code: "CFG128", line: 5 } }]);
});

test("a message keeps its order, whatever the times are", async () => {
  const run = await readRun([
    log('10:00:05 | a {"sent":["m"]}', "10:09:00 | c"),
    log('10:00:00 | b {"received":"m"}', "10:01:00 | d"),
  ]);
  const [reading] = readingsOf(run, "conforms");
  expect([reading?.doubt.code, pairsOf(reading?.trace)]).toEqual([
    "TRC071",
    ["a<b", "a<c", "a<d", "b<c", "b<d", "d<c"],
  ]);
});

test("an event has no time if its record gives the time only to another event", async () => {
  const line = (ms: number, name: string, isRead = true): string =>
    `${print(ms, 1)} | ${name} ${JSON.stringify(isRead ? { at: START + ms } : {})}`;
  const codesOf = async (...lines: readonly string[]) => {
    const run = await readRun([log(line(1, "a"), ...lines), log(line(5, "b"))], 0);
    const witness = ["a", "crash", "b", "restart"].map((name) => namesOf(run).indexOf(name));
    return secondReadingsOf(run, { witness }, { skew: 0, hasDeadlines: false }).map(
      ({ doubt }) => doubt.code,
    );
  };
  expect(await codesOf(line(9, "restart"))).toEqual([]);
  expect(await codesOf(line(9, "restart", false))).toEqual(["VAC015"]);
});

test("a line after a gap may precede the lines above it that have later times", async () => {
  const run = await readRun([log("10:00:01 | a", "10:00:05 | b", '| lost {"lost":true}', "10:00:03 | c")]);
  expect(run.events.map(({ missingPredecessor }) => missingPredecessor !== undefined)).toEqual([false, true]);
});

test("whole seconds are a range, also if the converter counts them from another start", async () => {
  const run = await readRun([log('10:00:01 | a {"at":250}', '10:00:03 | b {"at":2250}')]);
  const [reading] = readingsOf(run, "diverges", undefined, true);
  expect(reading?.trace?.events.map(({ event }) => Math.floor(stepRangeOf(event).latest))).toEqual([
    1249, 3249,
  ]);
});

test("a run is read again without a block of lines that is repeated, and keeps its order", async () => {
  const block = [`${print(1, 1)} | a`, `${print(2, 1)} | b`];
  const run = await readRun([log(...block, ...block, `${print(3, 1)} | c`)]);
  const [reading] = readingsOf(run, "diverges");
  expect(reading?.doubt).toMatchObject({ code: "CFG128", line: 3 });
  expect(pairsOf(reading?.trace)).toEqual(["a<b", "a<c", "b<c"]);
});

test.each([
  [7, []],
  [6, ["b<a"]],
])("the whole number %i is a range next to 7.5 in another log", async (at, pairs) => {
  expect(pairsOf(await readRun([log('| a {"at":7.5}'), log(`| b {"at":${at}}`)], 0))).toEqual(pairs);
});

test("operations that end at whole seconds are read again as overlapping", async () => {
  const operation = (name: string, began: number, ended: number): string =>
    `| ${name} ${JSON.stringify({ began: START + began, ended: START + ended })}`;
  const run = await readRun([log(operation("a", -800, 0), operation("b", 400, 1000))]);
  const [reading] = readingsOf(run, "diverges");
  expect([pairsOf(run), reading?.doubt.code, pairsOf(reading?.trace)]).toEqual([["a<b"], "VAC015", []]);
});

describe("a last line without a newline", () => {
  const cutLinesAt = (run: Trace, seq: number, isAtStep = true) =>
    secondReadingsOf(run, { seq, isAtStep }, { skew: 0, hasDeadlines: false });

  test("concerns only a mismatch at that line, or at the end of the run", async () => {
    const run = await readRun(["| a\n| b"]);
    expect([cutLinesAt(run, 1), readingsOf(run, "conforms")]).toEqual([[], []]);
    for (const readings of [cutLinesAt(run, 2), cutLinesAt(run, 1, false)])
      expect(readings).toMatchObject([{ doubt: { code: "TRC019", file: "a.log", line: 2 } }]);
  });

  test("may precede the lines above it, if these are from several nodes", async () => {
    const run = await readRun([`${log('| a {"at":1,"node":"x"}', '| b {"at":9,"node":"y"}')}noise`], 0);
    expect(cutLinesAt(run, 1)).toMatchObject([{ doubt: { code: "TRC019" }, trace: undefined }]);
  });

  test.for<readonly [string, string, number]>([
    ["| b", "ba", 1],
    ["| b", "ab", 0],
    ['| b {"node":"y"}', "ba", 0],
  ])("such as %s gives the witness %s %i doubts", async ([cut, names, count]) => {
    const run = await readRun([log('| a {"node":"x"}'), cut]);
    const witness = names.split("").map((name) => namesOf(run).indexOf(name));
    expect(secondReadingsOf(run, { witness }, { skew: 0, hasDeadlines: false })).toHaveLength(count);
  });

  test.for(['| c {"at":5}', "noise"])(
    "leaves the events of other logs optional unless they precede %s",
    async (cut) => {
      const run = await readRun(
        [`| b {"at":2}\n${cut}`, log('| a {"at":1}', '| x {"at":2}', '| y {"at":5}')],
        0,
      );
      const second = cutLinesAt(run, 1)[0]?.trace;
      const required = second?.events.filter(({ isOptional }) => !isOptional) ?? [];
      expect(namesOf({ ...run, events: required }).toSorted()).toEqual(
        cut === "noise" ? ["a", "b"] : ["a", "b", "x"],
      );
      expect(second?.gap).toMatchObject({ file: "a.log", line: 2 });
    },
  );
});
