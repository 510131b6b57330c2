import { expect, test } from "vitest";
import type { LogEvent } from "../logs/logEvent.ts";
import { buildTraces } from "../logs/grouping/logRuns.ts";
import { mergeTraces } from "./merge.ts";

const merge = (events: readonly LogEvent[]) => {
  const entries = events.map((event, index) => ({
    location: { line: index + 1 },
    event: { action: "A", ...event },
  }));
  const traces = buildTraces(entries, { file: "log", spec: "S", ids: new Set() });
  return traces.ok ? mergeTraces(traces.value) : traces;
};

test("many late events need few processes, and are merged in line order", () => {
  const events = Array.from({ length: 600 }, (_, index) => ({ late: index % 3 === 0 ? 5 : 0 }));
  expect(merge(events)).toMatchObject({
    value: { order: { processes: { length: 3 } }, events: events.map((_, index) => ({ line: index + 1 })) },
  });
});

test("events with the same sort key stay unordered", () => {
  expect(merge([{ order: 3, late: 1 }, { order: 2 }, { order: 2 }, { order: 1 }])).toMatchObject({
    value: { order: { processes: [[0, 1], [2], [3]], predecessors: [[], [], [0], [0]] } },
  });
});

test.each<[string, readonly LogEvent[]]>([
  ["no timestamp", [{ late: { ms: 1 } }]],
  ["an operation", [{ late: 1, began: 1, ended: 2 }]],
  ["more than 1000", Array.from({ length: 1001 }, () => ({ late: 2000 }))],
])("late is rejected: %s", (text, events) => {
  const result = merge(events);
  expect(!result.ok && result.problems[0]?.message).toContain(text);
});

test("the records of a step keep their where, silent and late", () => {
  const rule = (action: string) => ({ action, times: [0, 1] as const });
  const result = merge([
    { step: 1, where: { P: { a: 1 } }, silent: [rule("B")] },
    { step: 1, where: { Q: {} }, silent: [rule("B"), rule("C")], late: 2 },
  ]);
  const event = { where: { P: { a: 1 }, Q: {} }, silent: [rule("B"), rule("C")], late: 2 };
  expect(result).toMatchObject({ value: { events: [{ event }] } });
});
