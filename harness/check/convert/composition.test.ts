import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { CompositionStep } from "../../spec/load/declarations.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import { composedArguments, countCompleteEvents, withoutRepetitions, expandTrace } from "./composition.ts";

const COMPOSE = new Map<string, readonly CompositionStep[]>([
  ["Renamed", [{ action: "One", args: { i: "who" } }]],
  [
    "Pair",
    [
      { action: "One", args: { i: "i" } },
      { action: "Two", args: { i: "j", k: "k" } },
    ],
  ],
  ["Three", ["One", "Two", "Three"].map((action) => ({ action, args: {} }))],
  [
    "Often",
    [
      { action: "One", args: {} },
      { action: "Two", args: {}, times: [1, 3] },
    ],
  ],
  ["Perhaps", [{ action: "Two", args: {}, times: [0, 2] }]],
]);
const SPEC = { ...EMPTY_SPEC, declarations: { silent: [], compose: COMPOSE } };

const traceOf = (events: readonly Omit<TraceEvent, "seq">[]): Trace => ({
  file: "run.ndjson",
  header: { format: "tla-trace", version: 1, spec: "Spec" },
  events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
});

describe("composed events", () => {
  test("expand into steps with mapped arguments, and the last step has the state", () => {
    const original = traceOf([
      { action: "Renamed", args: { who: "a", other: 1 } },
      { action: "Pair", args: { i: "a", j: "b" }, state: { x: 1 }, node: "n" },
      { action: "One", args: { i: "c" } },
      { state: { x: 2 } },
    ]);
    const { events } = expandTrace(original, SPEC);
    expect(events.map(({ event: { action, args, state }, line }) => ({ action, args, state, line }))).toEqual(
      [
        { action: "One", args: { i: "a" }, state: undefined, line: 2 },
        { action: "One", args: { i: "a" }, state: undefined, line: 3 },
        { action: "Two", args: { i: "b" }, state: { x: 1 }, line: 3 },
        { action: "One", args: { i: "c" }, state: undefined, line: 4 },
        { action: undefined, args: undefined, state: { x: 2 }, line: 5 },
      ],
    );
    expect(events[2]).toMatchObject({
      event: { seq: 2, node: "n" },
      part: { event: "Pair", step: 2, of: 2 },
    });
  });

  test("expand into one step per possible repetition, with the required steps last and the state on the final step", () => {
    const original = traceOf([
      { action: "Often", state: { x: 1 } },
      { action: "Perhaps", state: { x: 2 } },
    ]);
    const { events } = expandTrace(original, SPEC);
    expect(events.map(({ event: { action, state }, optional }) => [action, state, optional])).toEqual([
      ["One", undefined, undefined],
      ["Two", undefined, { maySkipAfterSilentSteps: false }],
      ["Two", undefined, { maySkipAfterSilentSteps: false }],
      ["Two", { x: 1 }, undefined],
      ["Two", undefined, { maySkipAfterSilentSteps: true }],
      ["Two", { x: 2 }, { maySkipAfterSilentSteps: false }],
    ]);
    expect(withoutRepetitions(events).map(({ event: { action, state } }) => [action, state])).toEqual([
      ["One", undefined],
      ["Two", { x: 1 }],
      ["Two", { x: 2 }],
    ]);
  });

  test("are not confused with inherited object properties", () => {
    const original = traceOf([{ action: "constructor" }, { action: "__proto__" }]);
    expect(expandTrace(original, SPEC).events).toEqual(original.events);
  });

  test("accept every argument that one of their steps uses", () => {
    expect(composedArguments("Pair", { compose: COMPOSE })).toEqual(["i", "j", "k"]);
    expect(composedArguments("One", { compose: COMPOSE })).toBeUndefined();
  });

  const eventArbitrary = fc
    .constantFrom("One", "Renamed", "Pair", "Three", "Often", "Perhaps")
    .map((action) => ({ action, args: {} }));

  test("are each counted exactly once, at their last step, so that every step maps back to its event", async () => {
    await fc.assert(
      fc.property(fc.array(eventArbitrary, { maxLength: 30 }), (events) => {
        const original = traceOf(events);
        const { events: steps } = expandTrace(original, SPEC);
        const counts = Array.from({ length: steps.length + 1 }, (_, count) =>
          countCompleteEvents(steps.slice(0, count)),
        );
        expect(counts[0]).toBe(0);
        expect(counts.at(-1)).toBe(events.length);
        for (const [index, step] of steps.entries()) {
          const completedBefore = counts[index] ?? -1;
          expect([completedBefore, completedBefore + 1]).toContain(counts[index + 1]);
          // A step belongs to the first event that is not yet complete.
          expect(step.event.seq).toBe(completedBefore + 1);
          expect(step.line).toBe(original.events[completedBefore]?.line);
        }
      }),
    );
  });
});
