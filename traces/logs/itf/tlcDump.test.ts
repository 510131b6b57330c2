import { expect, test } from "vitest";
import { isTlcDumpStart } from "./tlcDump.ts";

const first = [1, { x: 0 }];
const counterexample = { action: [[first, { name: "Up" }, first]], state: [first] };

test.each([
  [{ counterexample, vars: ["x"] }, true],
  [{ vars: ["x"], counterexample }, true],
  [counterexample, true],
  [{ action: [], state: [first] }, true],
  [{ state: [first] }, true],
  [{ action: "Up", state: { x: [[1]] } }, false],
  [{ vars: ["x"], states: [{ x: 0 }] }, false],
])("%j is a dump of TLC: %s", (document, isDump) => {
  for (const indent of [0, 2]) expect(isTlcDumpStart(JSON.stringify(document, null, indent))).toBe(isDump);
});
