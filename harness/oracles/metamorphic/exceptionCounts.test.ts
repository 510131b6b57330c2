import { expect, test } from "vitest";
import { ExceptionCounts } from "./fixtures/exceptionCounts.ts";

test("a relation fails only if its exceptions are frequent", () => {
  const counts = new ExceptionCounts();
  const comparisons = (exceptions: number) =>
    Array.from({ length: 100 }, (_, index) => ({ exception: index < exceptions ? "gap" : undefined }));
  counts.add("exact", comparisons(0));
  counts.add("rare", comparisons(13));
  counts.add("frequent", comparisons(0));
  counts.add("frequent", comparisons(24));
  expect(counts.describe("frequent")).toEqual(["frequent: 24 exceptions in 200 comparisons (24 gap)"]);
  expect(counts.describe("all")).toHaveLength(2);
});
