import { expect, test } from "vitest";
import { UNSEEN_PARTS } from "../../traces/logs/readerWarnings.ts";
import { describeDoubt } from "./doubts.ts";

test("the doubt about a list of events advises compose, and gives the acknowledgement once", () => {
  const text = describeDoubt(UNSEEN_PARTS);
  expect(text).toMatch(/list its steps under compose/);
  expect(text.match(/"CFG101"/g)).toHaveLength(1);
});
