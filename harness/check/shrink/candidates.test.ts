import { describe, expect, test } from "vitest";
import type { Divergence, DivergenceReason } from "../checkReport.ts";
import { findObjection, pathPattern, hasSameReason } from "./candidates.ts";

const divergenceWith = (reason: DivergenceReason, action: string | null = "Go"): Divergence => ({
  line: 2,
  event: 1,
  action,
  args: {},
  frontier: [],
  frontierStates: 1,
  why: [reason],
  enabled: [],
  summary: "",
});
const guard = (line: number, conjunct = "open"): DivergenceReason => ({
  kind: "guard",
  action: "Go",
  args: {},
  conjunct,
  values: {},
  at: { module: "Valve", line, column: 13 },
});
const state = (path: string): DivergenceReason => ({ kind: "state", path, expected: "1", logged: "2" });

const property = (name: string): DivergenceReason => ({ kind: "law", name });
const disabled = (message: string): DivergenceReason => ({ kind: "disabled", action: "Go", message });

describe("hasSameReason", () => {
  test.each<[string, readonly [DivergenceReason, DivergenceReason], boolean]>([
    ["matches the same conjunct", [guard(9), guard(9)], true],
    ["distinguishes different conjuncts", [guard(9), guard(10)], false],
    ["distinguishes a condition from its negation", [guard(9), guard(9, "~open")], false],
    ["matches different entries of the same function", [state("term[S1]"), state("term[S2]")], true],
    ["distinguishes different fields", [state("box[S1].term"), state("box[S1].vote")], false],
    ["matches the same property", [property("Small"), property("Small")], true],
    ["distinguishes different properties", [property("Small"), property("Big")], false],
    ["distinguishes different kinds of reason", [property("Small"), guard(9)], false],
    ["matches disabled actions regardless of the message", [disabled("a"), disabled("b")], true],
  ])("%s", (_, [left, right], expected) => {
    expect(hasSameReason(divergenceWith(left), divergenceWith(right))).toBe(expected);
  });

  test("distinguishes different actions", () => {
    expect(hasSameReason(divergenceWith(guard(9)), divergenceWith(guard(9), "Stop"))).toBe(false);
    expect(hasSameReason(divergenceWith(state("x"), null), divergenceWith(state("x"), null))).toBe(true);
  });
});

test.each([
  ["term[S1]", "term[]"],
  ["messages[<<S1, S2>>][1].mterm", "messages[][].mterm"],
  ['box["a]["].x', "box[].x"],
  ["f[(1 :> [a |-> 2])].y", "f[].y"],
])("pathPattern(%s)", (path, pattern) => {
  expect(pathPattern(path)).toBe(pattern);
});

test("a candidate with too many states is ambiguous, and one whose states were not counted is undecided", () => {
  const target = divergenceWith(guard(3));
  const changes: readonly Partial<Divergence>[] = [
    { frontierStates: 8 },
    { frontierStates: 9 },
    { frontierStates: 9, action: "Stop" },
    { incomplete: [{ what: "states", reason: "they were ruled out without being listed" }] },
  ];
  expect(changes.map((change) => findObjection({ ...target, ...change }, target))).toEqual([
    null,
    "ambiguous",
    "notReproduced",
    "unknown",
  ]);
});
