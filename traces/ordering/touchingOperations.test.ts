import { expect, test } from "vitest";
import type { TraceEvent } from "../format/traceTypes.ts";
import { findTouchingOperations } from "./touchingOperations.ts";

type Times = Omit<TraceEvent, "seq">;

const call = (began: number, ended?: number, node = "a"): Times => ({ node, began, ...(ended && { ended }) });

// prettier-ignore
test.each<[string, readonly Times[], string]>([
  ["operations that touch", [call(2, 5), call(1, 2), call(6, 7)], "1,0"],
  ["operations of two nodes", [call(1, 2), call(2, 5, "b")], ""],
  ["operations without a node", [{ began: 1, ended: 2 }, { began: 2, ended: 3 }], ""],
  ["operations without a duration", [call(2, 3), call(2, 2), call(2, 2), call(1, 2)], "3,1 1,2 2,0"],
  ["a node with overlapping operations", [call(1, 2), call(2, 5), call(4, 6)], ""],
  ["an indeterminate operation", [call(1, 2), call(2), call(3, 4), call(4, 5)], "0,1 2,3"],
  ["a step next to operations", [call(1, 2), { node: "a", at: 2 }, { node: "a", at: 2 }, call(2, 3)], "0,1 2,3"],
])("finds the pairs among %s", (_, events, expected) => {
  const located = events.map((event, index) => ({ line: index + 1, event: { seq: index + 1, ...event } }));
  expect(findTouchingOperations(located).join(" ")).toBe(expected);
});
