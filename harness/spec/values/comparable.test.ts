import { describe, expect, test } from "vitest";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { isRepresentable } from "./comparable.ts";
import { fromItf } from "./value.ts";

const RANKS = new Map(["type", "data", "a", "b"].map((name, rank) => [name, rank]));

const set = (...items: readonly ItfValue[]): ItfValue => ({ "#set": items });

/** The trace validation tests check some of these values with TLC. */
describe("isRepresentable accepts a value that TLC can construct", () => {
  test.each<ItfValue>([
    ...[set(1, "Nil", 2), [1, "a"], { a: 1, b: "x" }, set([1], ["a", 2]), set(set(1), set("a", "b"))],
    set({ type: "req", data: 1 }, { type: "resp", data: "ok" }),
    set([1, "no"], [2, 3]),
    {
      "#map": [
        [[1, "a"], 1],
        [[2, 3], "x"],
      ],
    },
  ])("%j", (value) => {
    expect(isRepresentable(fromItf(value, new Set(["Nil"])), RANKS)).toBe(true);
  });
});

describe("isRepresentable rejects a value whose elements TLC may be unable to compare", () => {
  test.each<ItfValue>([
    ...[set(1, "a"), set([1], ["1"]), [set(true, 1)], set({ a: 1 }, { a: "1" }), set(set(1), set("a"))],
    set({ type: "req", data: 1 }, { type: "req", data: "ok" }),
    // The order in which TLC compares these two fields is unknown.
    set({ kind: "req", value: 1 }, { kind: "resp", value: "ok" }),
    set("a_1", "b_1"),
    {
      "#map": [
        [1, 1],
        ["a", 1],
      ],
    },
  ])("%j", (value) => {
    expect(isRepresentable(fromItf(value, new Set(["a_1", "b_1"])), RANKS)).toBe(false);
  });
});
