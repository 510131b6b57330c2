import { expect, test } from "vitest";
import { hidesWrongValue } from "./runCase.ts";

test.each([
  ["conforms", undefined, true],
  ["conforms", "state.node", true],
  ["conforms", "state.nodes.role", true],
  ["conforms", "term", true],
  ["conforms", "state.nodes.term", false],
  ["conforms", "state.nodes[].term", false],
  ["conforms", "state.nodes", false],
  ["diverges", undefined, false],
])("a sample that %s with %s left out hides a wrong state.nodes.term: %s", (verdict, field, isHidden) => {
  const fromWrong = { verdict, leftOut: [{ field }] };
  expect(hidesWrongValue({ fromWrong, wrongField: "state.nodes.term" })).toBe(isHidden);
});
