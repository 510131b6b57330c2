import { expect, test } from "vitest";
import { CUT_LINE } from "../../traces/ordering/readingDoubts.ts";
import { describeDoubt } from "./doubts.ts";

test("a doubt has its fix, and gives the acknowledgement once", () => {
  const text = describeDoubt(CUT_LINE);
  expect(text).toMatch(/Remove the line/);
  expect(text.match(/"TRC019"/g)).toHaveLength(1);
});
