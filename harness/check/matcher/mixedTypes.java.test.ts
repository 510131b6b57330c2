import { expect, test } from "vitest";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { validateFixture, type Event } from "../fixtures/validate.ts";

const set = (...items: readonly ItfValue[]): ItfValue => ({ "#set": items });
const map = (...entries: readonly (readonly [ItfValue, ItfValue])[]): ItfValue => ({ "#map": entries });

/** The values of AllTypes.tla, in order. */
const VALUES: readonly ItfValue[] = [
  ...["Nil", 1, -1, "1", true, "TRUE", ""],
  ...[[], [1], ["1"], [""], [[]]],
  ...[set(), set(1), set("1"), set(""), set([]), set(1, 2, 3), set(1, 3), set(set()), set([1, "no"], [2, 3])],
  ...[{ type: 1 }, { type: "1" }, { type: "" }, { type: [] }, { data: 1 }],
  set({ type: "req", data: 1 }, { type: "resp", data: "ok" }),
  ...[map([3, 1]), map([3, "1"]), { a: 1, b: 2 }, map([[1, "a"], 1], [[2, 3], ""])],
];

const DISALLOWED: readonly ItfValue[] = [
  set(1, "1"),
  [1, 1],
  { type: true },
  set({ type: 1 }),
  "x",
  7,
  map([3, 2]),
];

/** The spec compares each logged variable with values of all types, because the events do not log `i`. */
const eventsWith = (value: ItfValue, other = value): readonly Event[] => [
  { action: "Pass", args: { value } },
  { action: "Set", state: { whole: value, count: 5 } },
  { action: "Set", state: { whole: value, part: { at: other, other: 0 }, count: 5 } },
];

const CONFORMING: readonly Event[] = [
  ...VALUES.flatMap((value) => eventsWith(value)),
  // A stuttering step may change a variable outside the subscript, even if Next cannot compare it with its value.
  { state: { count: 0, spare: "other" } },
];

const DIVERGING: readonly Event[] = [
  ...DISALLOWED.flatMap((value) => eventsWith(value)),
  ...eventsWith(1, "1").slice(2),
  { action: "Pass", state: { whole: "0", part: 0, count: [] } },
  { action: "Set", state: { whole: "1", count: -1 } },
];

test("a value of any type matches exactly if the spec allows that value", async () => {
  const traces = [...CONFORMING, ...DIVERGING].map((event) => ({
    name: JSON.stringify(event),
    events: [event],
  }));
  const { report, reportFor } = await validateFixture(traces, "AllTypes", {
    includeLikelyCauses: false,
    reasons: "none",
  });
  const wrong = traces.filter(
    ({ name }, index) => reportFor(name).verdict !== (index < CONFORMING.length ? "conforms" : "diverges"),
  );
  expect(wrong.map(({ name }) => [name, reportFor(name).verdict, reportFor(name).reason])).toEqual([]);
  expect(report.tlc.runs).toBe(1);
});
