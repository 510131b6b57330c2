import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { type DeclaredSpec, NO_DECLARATIONS } from "../../../spec/load/declarations.ts";
import { int, seq, string } from "../../../spec/values/value.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { rankLikelyCauses } from "./corrections.ts";
import type { Edit } from "./variant.ts";
import type { Correction } from "./correctionRun.ts";

const occurrence = (name: string, parameters: readonly string[]) => ({
  name,
  args: parameters.map((parameter) => ({ parameter, text: "", constant: true })),
});
/** A partial spec with only the fields that `rankLikelyCauses` reads. */
const spec = {
  model: { variables: [{ name: "n" }, { name: "who" }] },
  modelValues: new Set<string>(),
  shape: { occurrences: [occurrence("Take", ["id"]), occurrence("Put", ["item"]), occurrence("Clear", [])] },
  declarations: NO_DECLARATIONS,
} as unknown as DeclaredSpec;

const event = (action: string, args: TraceEvent["args"], n: number): TraceEvent => ({
  seq: 0,
  action,
  state: { n },
  ...(args && { args }),
});
const EVENTS = [
  event("Put", { item: "red" }, 1),
  event("Take", { id: 1 }, 2),
  event("Take", { id: 1 }, 2),
  event("Clear", undefined, 4),
  event("Put", { item: "red" }, 5),
].map((draft, index) => ({ line: index + 2, event: { ...draft, seq: index + 1 } }));

const rejectedAt = (matched: number): SegmentResult =>
  ({
    trace: { file: "t", header: { format: "tla-trace", version: 1, spec: "S" }, events: EVENTS },
    matched,
    outcome: "rejected",
    branches: [],
    blockingProperties: [],
  }) as unknown as SegmentResult;

const completeCorrection = (edit: Edit, recordedValue = seq([])): Correction => ({
  edit,
  reachedIndex: EVENTS.length,
  isComplete: true,
  recordedValue,
});
const step = (number: number, ...args: readonly ReturnType<typeof string | typeof int>[]) =>
  seq([int(number), seq(args)]);
const causeTexts = (corrections: readonly Correction[], matched = 2) =>
  rankLikelyCauses(rejectedAt(matched), corrections, spec).map(
    ({ kind, event: eventNumber, text }) => `${kind} ${eventNumber}: ${text}`,
  );

describe("rankLikelyCauses", () => {
  test("ranks specific causes before those that could explain almost any divergence", () => {
    const corrections = [
      completeCorrection({ kind: "insert", at: 2 }, step(3)),
      completeCorrection({ kind: "action", at: 2 }, step(3)),
      completeCorrection({ kind: "argument", at: 2 }, step(1, int(2))),
      completeCorrection({ kind: "value", at: 2 }, seq([int(7), int(0)])),
      completeCorrection({ kind: "move", at: 2, to: 5 }),
      completeCorrection({ kind: "move", at: 3, to: 2 }),
      completeCorrection({ kind: "drop", at: 2 }),
    ];
    expect(causeTexts(corrections)).toEqual([
      "extra 3: event 3 is a duplicate of event 2 (line 3)",
      "late 4: event 4 is swapped with event 3 (line 4)",
      "early 3: event 3 comes too early: it would match after event 5 (line 6)",
      "value 3: event 3 has a wrong value: n = 2 instead of 7",
      "argument 3: event 3 has the wrong arguments: it should be Take(id = 2)",
      "action 3: event 3 could also be another action: Clear",
      "missing 3: an event is missing before event 3: Clear",
    ]);
  });

  test("ranks an extra event last unless it is a duplicate", () => {
    const texts = causeTexts(
      [completeCorrection({ kind: "drop", at: 3 }), completeCorrection({ kind: "insert", at: 3 }, step(3))],
      3,
    );
    expect(texts).toEqual([
      "missing 4: an event is missing before event 4: Clear",
      "extra 4: event 4 should not be in the trace",
    ]);
  });

  test("ranks the best cause of each kind before the second best of any kind", () => {
    const drops = [0, 1, 3].map((at) => completeCorrection({ kind: "drop", at }));
    expect(causeTexts([...drops, completeCorrection({ kind: "insert", at: 3 }, step(3))], 3)).toEqual([
      "missing 4: an event is missing before event 4: Clear",
      "extra 4: event 4 should not be in the trace",
      "extra 2: event 2 should not be in the trace",
      "extra 1: event 1 should not be in the trace",
    ]);
  });

  test("keeps the corrections that match to the end, or else those that match furthest", () => {
    const partial: Correction = {
      ...completeCorrection({ kind: "drop", at: 0 }),
      reachedIndex: 4,
      isComplete: false,
    };
    const shorterPartial: Correction = {
      ...completeCorrection({ kind: "drop", at: 1 }),
      reachedIndex: 3,
      isComplete: false,
    };
    expect(causeTexts([partial, shorterPartial], 0)).toEqual(["extra 1: event 1 should not be in the trace"]);
    expect(rankLikelyCauses(rejectedAt(0), [partial], spec)[0]).toMatchObject({ rest: 3, whole: false });
    expect(causeTexts([partial, completeCorrection({ kind: "drop", at: 3 })], 0)).toEqual([
      "extra 4: event 4 should not be in the trace",
    ]);
    expect(causeTexts([])).toEqual([]);
  });

  test("ranks a wrong value in an event without an action last if several leaves differ", () => {
    const events = [{ seq: 1, state: { n: 1, who: 2 } }].map((entry) => ({ line: 2, event: entry }));
    const result = rejectedAt(0);
    const withoutAction = { ...result, trace: { ...result.trace, events } };
    const kinds = (...values: readonly number[]) =>
      rankLikelyCauses(
        withoutAction,
        [
          completeCorrection({ kind: "value", at: 0 }, seq(values.map(int))),
          completeCorrection({ kind: "drop", at: 0 }),
        ],
        spec,
      ).map(({ kind }) => kind);
    expect(kinds(1, 3)).toEqual(["value"]);
    expect(kinds(4, 3)).toEqual(["extra", "value"]);
  });

  test("does not blame the whole event if one of its fields explains the divergence", () => {
    const causes = (fieldCorrections: readonly Correction[], fields: Partial<TraceEvent> = {}) => {
      const last = { line: 6, event: { seq: 5, action: "Take", args: { id: 1 }, ...fields } };
      const result = rejectedAt(4);
      const corrections = [
        completeCorrection({ kind: "drop", at: 4 }),
        completeCorrection({ kind: "action", at: 4 }, step(3)),
        ...fieldCorrections,
      ];
      const trace = { ...result.trace, events: EVENTS.with(4, last) };
      return rankLikelyCauses({ ...result, trace }, corrections, spec).map(({ text }) => text);
    };
    expect(causes([])).toEqual([
      "event 5 has the wrong action: it should be Clear",
      "event 5 should not be in the trace",
    ]);
    expect(causes([completeCorrection({ kind: "argument", at: 4 }, step(1, int(2)))])).toEqual([
      "event 5 has the wrong arguments: it should be Take(id = 2)",
    ]);
    expect(causes([completeCorrection({ kind: "predicate", at: 4 })], { where: { Left: { k: 2 } } })).toEqual(
      ["event 5 has a wrong `where` predicate: Left(k = 2)"],
    );
    // The other action leads to exactly the logged state.
    const state = { n: 2, Empty: true };
    expect(causes([completeCorrection({ kind: "value", at: 4 }, seq([int(2), int(0)]))], { state })).toEqual([
      "event 5 has a wrong value of Empty",
      "event 5 could also be another action: Clear",
    ]);
  });

  test("blames an earlier event next to a wrong field only if later events confirm that", () => {
    const kindsAt = (matched: number) => {
      const argument = completeCorrection({ kind: "argument", at: matched }, step(1, int(2)));
      const corrections = [argument, completeCorrection({ kind: "drop", at: 0 })];
      return rankLikelyCauses(rejectedAt(matched), corrections, spec).map(({ kind }) => kind);
    };
    expect(kindsAt(1)).toEqual(["argument", "extra"]);
    expect(kindsAt(4)).toEqual(["argument"]);
  });

  test("does not call an event extra if its arguments could not be tried", () => {
    const explanation = { divergence: { incomplete: [{ what: "enabled" }] } };
    const result = { ...rejectedAt(1), explanation } as unknown as SegmentResult;
    expect(rankLikelyCauses(result, [completeCorrection({ kind: "drop", at: 1 })], spec)).toMatchObject([
      { kind: "extra", text: "event 2 has a wrong argument, or should not be in the trace" },
    ]);
  });

  test("locates the events of a merged run in their files", () => {
    const result = rejectedAt(3);
    const events = EVENTS.map((located, index) => ({ ...located, file: index < 3 ? "a.log" : "b.log" }));
    const swap = completeCorrection({ kind: "move", at: 3, to: 2 });
    expect(rankLikelyCauses({ ...result, trace: { ...result.trace, events } }, [swap], spec)).toMatchObject([
      { file: "b.log", line: 5, text: "event 4 is swapped with event 3 (a.log:4)" },
    ]);
  });

  test("lists an edit that ends in several states once, with the closest values", () => {
    const values = [seq([int(7), int(0)]), seq([int(2), int(0)]), seq([int(8), int(0)])];
    const texts = causeTexts([
      ...values.map((state) => completeCorrection({ kind: "value", at: 2 }, state)),
      completeCorrection({ kind: "drop", at: 2 }),
      completeCorrection({ kind: "drop", at: 2 }),
    ]);
    expect(texts).toEqual([
      "extra 3: event 3 is a duplicate of event 2 (line 3)",
      "value 3: event 3 has a wrong value: n = 2 instead of 7",
    ]);
  });

  test("groups the alternatives for one position, and lists other positions where all of them match", () => {
    const corrections = [
      ...[2, 1, 0].map((at) => completeCorrection({ kind: "insert", at }, step(3))),
      ...[2, 0].map((at) => completeCorrection({ kind: "insert", at }, step(1, int(4)))),
      ...[5, 6, 7].map((id) => completeCorrection({ kind: "insert", at: 2 }, step(1, int(id)))),
    ];
    expect(rankLikelyCauses(rejectedAt(2), corrections.slice(0, 5), spec)).toEqual([
      {
        kind: "missing",
        event: 3,
        line: 4,
        action: "Clear",
        args: {},
        others: [{ action: "Take", args: { id: 4 } }],
        events: [1],
        rest: 2,
        whole: true,
        text: "an event is missing before event 3 (or before line 2): Clear or Take(id = 4)",
      },
    ]);
    expect(causeTexts(corrections)).toEqual([
      "missing 3: an event is missing before event 3: Clear or Take(id = 4) or Take(id = 5) or 2 more",
    ]);
  });

  test("reports the shortest move, and does not suggest the arguments that the event already has", () => {
    const moves = [0, 1, 2].map((to) => completeCorrection({ kind: "move", at: 3, to }));
    expect(causeTexts(moves, 3)).toEqual(["late 4: event 4 is swapped with event 3 (line 4)"]);
    expect(causeTexts(moves.slice(0, 2), 3)).toEqual([
      "late 4: event 4 comes too late: it would match before event 2 (line 3)",
    ]);
    expect(causeTexts([completeCorrection({ kind: "argument", at: 1 }, step(1, int(1)))])).toEqual([]);
  });
});
