import { expect, test } from "vitest";
import { canonicalText } from "../../spec/values/value.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import type { Divergence, DivergenceReason } from "../checkReport.ts";
import { applyChange, focusOnEntry, focusOnReason } from "./lastEvent.ts";

test.for([
  ["7", "7", "1", "1"],
  ["7", "9", "1", "3"],
  ["7", "0", "1", "0"],
  ["TRUE", "FALSE", "TRUE", "FALSE"],
  ["{1, 2}", "{2, 3}", "{1, 4}", "{3, 4}"],
  ["<<1>>", "<<1, 2>>", "<<5>>", "<<5, 2>>"],
  ["<<1>>", "<<2, 1>>", "<<5>>", "<<2, 5>>"],
  ["<<1, 2>>", "<<2>>", "<<5, 6>>", "<<6>>"],
  ["<<1, 2>>", "<<1>>", "<<5, 6>>", "<<5>>"],
  ["<<1, 2>>", "<<9>>", "<<5, 6>>", "<<9>>"],
  ["[a |-> 1, b |-> 5]", "[a |-> 2, b |-> 5]", "[a |-> 7, b |-> 0]", "[a |-> 8, b |-> 0]"],
  ["[a |-> 1]", "[b |-> 1]", "[a |-> 7, c |-> 0]", "[b |-> 1, c |-> 0]"],
] as const)("the change from %s to %s makes %s into %s", ([before, after, base, expected]) => {
  const result = applyChange(parseTlaValue(before), parseTlaValue(after), parseTlaValue(base));
  expect(canonicalText(result)).toBe(expected);
});

const EVENT = { seq: 9, at: 5, action: "Crash", args: { n: "b" }, state: { acked: { a: 4, b: 0 }, term: 3 } };
const STEP = { seq: 9, action: "Crash", args: { n: "b" } };

const divergenceWith = (reason: DivergenceReason): Divergence => ({
  line: 10,
  event: 9,
  action: "Crash",
  args: {},
  frontier: [],
  frontierStates: 1,
  enabled: [],
  why: [reason],
  summary: "",
});

test("the last event keeps only the variable and the entry that are wrong", () => {
  const divergence = divergenceWith({ kind: "state", path: "acked.b", expected: "4", logged: "0" });
  const focused = { ...STEP, state: { acked: EVENT.state.acked } };
  expect(focusOnReason(EVENT, divergence)).toEqual(focused);
  expect(focusOnEntry(focused, divergence, new Set()).state).toEqual({ acked: { "#at": [["b", 0]] } });
});

test("the last event keeps no state for a violated property", () => {
  expect(focusOnReason(EVENT, divergenceWith({ kind: "law", name: "Safe" }))).toEqual(STEP);
});
