import { expect, test } from "vitest";
import type { LoggedValue } from "../../../traces/format/itf.ts";
import { formatLoggedValue } from "./valueDisplay.ts";
import { fromTla } from "./valueFromText.ts";

test.each<[LoggedValue, string]>([
  [{ "#at": [["to", { "#noneOf": ["s1", "x"] }]] }, '[to |-> not s1 or "x", ...]'],
  [[{ log: { "#size": 2 } }], "<<[log |-> 2 elements]>>"],
  [{ "#added": [1], "#removed": [] }, "(added 1) (removed nothing)"],
  [fromTla("[to |-> s1, acks |-> {2, 1}]"), "[acks |-> {1, 2}, to |-> s1]"],
])("formats %j", (logged, text) => {
  expect(formatLoggedValue(logged, new Set(["s1"]))).toBe(text);
});
