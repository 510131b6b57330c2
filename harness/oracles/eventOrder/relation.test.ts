import { expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { mayDependOnClockOwner } from "../../../traces/ordering/fileClocks.ts";
import { lineOrderOf } from "../../../traces/ordering/lineOrder.ts";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import type { EventPair } from "../../../traces/ordering/touchingOperations.ts";
import { findUntimedSteps } from "../../../traces/ordering/untimedSteps.ts";
import { readIntegerEnv, TEST_SEED } from "../differential/fixtures/seeds.ts";
import {
  COMBINATIONS,
  generateCollectedHistory,
  generateRun,
  generateSharedNodes,
  mayLackNodeSeq,
  SKEW,
} from "./fixtures/generateLogs.ts";
import { allowedOrders, permutationsOf, type Line } from "./fixtures/orderRules.ts";

const toTrace = (log: readonly Line[], index: number): Trace => ({
  file: `log${"abcd".charAt(index)}.ndjson`,
  header: { format: "tla-trace", version: 1, spec: "Count" },
  events: log.map(({ number, ...fields }, position) => ({
    line: position + 2,
    event: { seq: position + 1, action: String(number), ...fields },
  })),
});

const ordersOf = ({ events, order }: Trace, further: readonly EventPair[] = []): readonly string[] => {
  const pairs = [
    ...further,
    ...(order?.processes ?? []).flatMap((indexes) =>
      indexes.slice(1).map((later, at) => [indexes[at], later]),
    ),
    ...(order?.predecessors ?? []).flatMap((direct, later) => direct.map((earlier) => [earlier, later])),
  ];
  return permutationsOf([...events.keys()])
    .filter((indexes) =>
      pairs.every(([earlier = -1, later = -1]) => indexes.indexOf(earlier) < indexes.indexOf(later)),
    )
    .map((indexes) => indexes.map((index) => events[index]?.event.action).join(""))
    .sort();
};

const compare = (firstSeed: number, count: number): void => {
  const kinds = new Set<string>();
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1)
    for (const combination of COMBINATIONS) {
      const run = {
        ...generateRun(combination, seed),
        clockOwner: seed % 2 === 0 ? "node" : "file",
      } as const;
      const [allowed, traces] = [allowedOrders(run), run.logs.map(toTrace)];
      const label = `seed ${seed}: ${JSON.stringify(run)}`;
      const merged = mergeTraces(traces, run.skew, undefined, run);
      if (!merged.ok && merged.problems[0]?.code === "TRC063" && mayLackNodeSeq(run)) continue;
      expect(merged.ok ? ordersOf(merged.value) : [], label).toEqual(allowed);
      for (const trace of traces.length === 1 ? traces : []) {
        const kind = lineOrderOf(trace, run.skew);
        const lines = trace.events.map(({ event }) => event.action).join("");
        kinds.add(kind);
        if (kind !== "unknown") expect(allowed, label).toContain(lines);
        if (kind === "only") expect(allowed, label).toHaveLength(1);
      }
    }
  expect(kinds.size).toBe(3);
};

test("the merge and LineOrder allow the same orders as the rules of the manual", () => compare(1, 5));

test("with a clock for each node, one file allows the same orders as a file for each node", () => {
  const merge = (traces: readonly Trace[], clockOwner: "file" | "node"): readonly string[] => {
    const merged = mergeTraces(traces, SKEW, undefined, { clockOwner });
    return merged.ok ? ordersOf(merged.value) : [];
  };
  let dependentCount = 0;
  for (let seed = 1; seed <= 200; seed += 1) {
    const log = generateCollectedHistory(seed);
    const [trace, label] = [toTrace(log, 0), JSON.stringify(log)];
    const logs = [...groupBy(log, ({ node }) => node).values()];
    const allowed = allowedOrders({ logs, skew: SKEW });
    expect(merge([trace], "node"), label).toEqual(allowed);
    expect(merge(logs.map(toTrace), "file"), label).toEqual(allowed);
    expect(mayDependOnClockOwner(logs.map(toTrace), SKEW), label).toBe(false);
    if (lineOrderOf(trace, SKEW) === "only") expect(allowed, label).toHaveLength(1);
    const withOneClock = merge([trace], "file");
    expect(allowed, label).toEqual(expect.arrayContaining([...withOneClock]));
    if (withOneClock.length === allowed.length) continue;
    dependentCount += 1;
    expect(mayDependOnClockOwner([trace], SKEW), label).toBe(true);
  }
  expect(dependentCount).toBeGreaterThan(50);
});

test("a node has one clock in all files, whatever other nodes they have", () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const run = generateSharedNodes(seed);
    const merged = mergeTraces(run.logs.map(toTrace), run.skew);
    expect(merged.ok ? ordersOf(merged.value) : [], JSON.stringify(run)).toEqual(allowedOrders(run));
  }
});

test("an order of steps without a time is doubted if and only if a file for each node forbids it", () => {
  let doubtedCount = 0;
  for (let seed = 1; seed <= 60; seed += 1) {
    const log = generateCollectedHistory(seed).map((line) =>
      line.at === undefined ? line : { number: line.number, node: line.node ?? "" },
    );
    const logs = [...groupBy(log, ({ node }) => node).values()];
    const merged = mergeTraces([toTrace(log, 0)]);
    if (!merged.ok) throw new Error(JSON.stringify(merged));
    const [all, allowed] = [ordersOf(merged.value), allowedOrders({ logs, skew: undefined })];
    const undoubted = ordersOf(merged.value, findUntimedSteps(merged.value.events));
    expect(undoubted, JSON.stringify(log)).toEqual(all.filter((order) => allowed.includes(order)));
    doubtedCount += Number(undoubted.length < all.length);
  }
  expect(doubtedCount).toBeGreaterThan(5);
});

test("they do so with new seeds", { tags: ["nightly"], timeout: 600_000 }, () =>
  compare(readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED, 150),
);
