import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import { EventTable } from "../../../traces/table/eventTable.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import { createBatcher, type Batch, type BatchLimits } from "./batching.ts";

const traceOf = (name: string, length: number, limit: number): Trace => ({
  file: name,
  header: { format: "tla-trace", version: 1, spec: "Ticks", constants: { Limit: limit } },
  events: Array.from({ length }, (_, index) => ({
    line: index + 2,
    event: { seq: index + 1, action: "Up", state: { n: index * limit } },
  })),
});

const sourceOf = (trace: Trace): TraceSource => ({
  file: trace.file,
  header: trace.header,
  events: trace.events.length,
  bytes: trace.events.length * 100,
  stats: createStatsCollector().stats(),
  table: EventTable.of(trace.events),
});

// oxlint-disable-next-line typescript/require-await -- all sources are available synchronously
async function* toAsyncIterable(sources: readonly TraceSource[]): AsyncGenerator<TraceSource> {
  yield* sources;
}

const withStateOffset = ({ line, event }: Trace["events"][number], n: number): Trace["events"][number] => ({
  line,
  event: { ...event, state: { n: n + event.seq } },
});

const linesByFile = (batches: readonly Batch[]): ReadonlyMap<string, readonly number[]> => {
  const linesOfFile = new Map<string, number[]>();
  for (const segment of batches.flatMap((batch) => [...batch.keys()])) {
    const previousLines = linesOfFile.get(segment.file) ?? [];
    linesOfFile.set(segment.file, [...previousLines, ...segment.events.map(({ line }) => line)]);
  }
  return linesOfFile;
};

/**
 * Takes all batches. Each segment after the first starts in a state that holds the length of the previous
 * segment.
 */
const takeAll = async (sources: readonly TraceSource[], limits: BatchLimits) => {
  const batcher = createBatcher(toAsyncIterable(sources), { ...EMPTY_SPEC, modelValues: new Set() }, limits);
  const batches: Batch[] = [];
  for (let batch = await batcher.take(); batch !== null; batch = await batcher.take()) {
    batches.push(batch);
    for (const [segment, trace] of batch)
      if (segment.hasNextSegment === true)
        batcher.resume(trace, [[{ kind: "int", value: segment.events.length }]]);
  }
  return { batches };
};

const limitsOf = (overrides: Partial<BatchLimits>): BatchLimits => ({
  maxBytes: 1_000_000,
  maxSteps: 1_000,
  bytesPerJob: 1_000_000,
  ...overrides,
});

describe("createBatcher", () => {
  const traceShapesArbitrary = fc.array(
    fc.record({ length: fc.integer({ min: 1, max: 12 }), limit: fc.integer({ min: 1, max: 3 }) }),
    {
      maxLength: 12,
    },
  );
  const limitsArbitrary = fc.record({
    maxBytes: fc.integer({ min: 1, max: 900 }),
    maxSteps: fc.integer({ min: 1, max: 9 }),
    bytesPerJob: fc.integer({ min: 1, max: 3_000 }),
  });

  test("emits every event of every trace once and in order, for any limits", async () => {
    await fc.assert(
      fc.property(traceShapesArbitrary, limitsArbitrary, async (shapes, limits) => {
        const traces = shapes.map(({ length, limit }, index) => traceOf(`t${index}`, length, limit));
        const { batches } = await takeAll(traces.map(sourceOf), limits);
        const linesOfFile = linesByFile(batches);
        for (const trace of traces)
          expect(linesOfFile.get(trace.file)).toEqual(trace.events.map(({ line }) => line));
        for (const batch of batches) {
          const segments = [...batch.keys()];
          expect(new Set(segments.map(({ header }) => header.constants?.["Limit"])).size).toBe(1);
          for (const segment of segments) {
            expect(segment.events.length).toBeGreaterThan(0);
            expect(segment.events.length).toBeLessThanOrEqual(limits.maxSteps);
          }
        }
      }),
    );
  });

  test("puts all traces into one batch if the limits allow it", async () => {
    const { batches } = await takeAll(
      ["a", "b", "c"].map((name) => sourceOf(traceOf(name, 5, 1))),
      limitsOf({}),
    );
    expect(batches.map(({ size }) => size)).toEqual([3]);
  });

  test("closes a batch when it reaches its share of the input", async () => {
    const sources = ["a", "b", "c", "d"].map((name) => sourceOf(traceOf(name, 5, 1)));
    const { batches } = await takeAll(sources, limitsOf({ bytesPerJob: 1_000 }));
    expect(batches.map(({ size }) => size)).toEqual([2, 2]);
  });

  test("starts each segment in the end state of the previous segment", async () => {
    const { batches } = await takeAll([sourceOf(traceOf("a", 5, 1))], limitsOf({ maxSteps: 2 }));
    const segments = batches.flatMap((batch) => [...batch.keys()]);
    expect(segments.map(({ hasNextSegment, start }) => ({ more: hasNextSegment, start }))).toEqual([
      { more: true, start: undefined },
      { more: true, start: [[{ kind: "int", value: 2 }]] },
      { more: undefined, start: [[{ kind: "int", value: 2 }]] },
    ]);
  });

  test("defers all events that do not fit in the batch, including events that were already read", async () => {
    const baseTrace = traceOf("b", 6, 1);
    const offsetTrace = {
      ...baseTrace,
      events: baseTrace.events.map((event) => withStateOffset(event, 100)),
    };
    const batcher = createBatcher(
      toAsyncIterable([sourceOf(traceOf("a", 6, 1)), sourceOf(offsetTrace)]),
      { ...EMPTY_SPEC, modelValues: new Set() },
      limitsOf({ maxSteps: 3, maxBytes: 550 }),
    );
    const batches: Batch[] = [];
    for (let batch = await batcher.take(); batch !== null; batch = await batcher.take()) {
      batches.push(batch);
      // The next segment of the first trace starts in such a large state that even fewer events fit in its
      // batch.
      for (const [segment, trace] of batch)
        if (segment.hasNextSegment === true)
          batcher.resume(trace, [[{ kind: "string", value: "x".repeat(150) }]]);
    }
    expect(linesByFile(batches).get("b")).toEqual([2, 3, 4, 5, 6, 7]);
  });
});
