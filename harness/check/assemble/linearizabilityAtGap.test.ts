import { expect, test } from "vitest";
import { groupBy } from "../../../traces/groupBy.ts";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { isLinearizable, randomHistory, type Operation } from "../fixtures/histories.ts";

/** Returns the trace that a recorder writes for the operations if its file becomes full at time `until`. */
const recordedTrace = (file: string, operations: readonly Operation[], until: number): Trace => {
  const lines = operations
    .flatMap(({ ended, ...invocation }, index) => {
      const id = `call ${index}`;
      return [{ ...invocation, id }, ...(ended === undefined ? [] : [{ ...invocation, id, ended }])];
    })
    .map((event) => ({ event, time: "ended" in event ? event.ended : event.began }))
    .filter(({ time }) => time < until)
    .toSorted((left, right) => left.time - right.time);
  return {
    file,
    header: { format: "tla-trace", version: 1, spec: "Objects" },
    events: lines.map(({ event }, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
    ...(until < Infinity && { gap: { line: lines.length + 2, reason: "the file is full", skipped: 0 } }),
  };
};

test.for([1, 2, 3])(
  "a linearizable history in %i files is still linearizable when a gap in one file truncates it",
  (fileCount) => {
    let completedCount = 0;
    for (let seed = 0; seed < 400; seed += 2) {
      const history = randomHistory("queue", seed);
      const operationsByFile = [
        ...groupBy(history, ({ node }) => Number(node.charAt(1)) % fileCount).values(),
      ];
      const traces = operationsByFile.map((operations, index) =>
        recordedTrace(`${"abc".charAt(index)}.ndjson`, operations, index === 0 ? 20 + (seed % 97) : Infinity),
      );
      const merged = mergeTraces(traces, 0);
      if (!merged.ok) throw new Error(JSON.stringify(merged.problems));
      const operations = merged.value.events.map(
        ({ event, isOptional }) => ({ ...event, ...(isOptional && { ended: undefined }) }) as Operation,
      );
      expect(merged.value.gap).toBeDefined();
      expect(isLinearizable("queue", operations), `seed ${seed}`).toBe(true);
      completedCount += operations.filter(({ ended }) => ended !== undefined).length;
    }
    expect(completedCount).toBeGreaterThan(500);
  },
);
