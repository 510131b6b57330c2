import { expect, test } from "vitest";
import { FurthestPoint } from "./furthestPoint.ts";

test("a new path replaces the end of the previous one and its sample, but keeps the counts", () => {
  const point = new FurthestPoint();
  expect(point.path()).toBeUndefined();
  const counts = { states: 5, multipliers: [] };
  point.update({
    path: { removed: 0, added: [1, 2], next: [0] },
    sample: { values: [], blocked: [] },
    counts,
  });
  point.update({});
  expect(point.sample).toBeDefined();
  point.update({ path: { removed: 1, added: [~0, 3], next: [2] } });
  expect(point.path()).toEqual({ order: [1, 0, 3], skipped: [0] });
  expect(point).toMatchObject({ next: [2], sample: undefined, counts });
});
