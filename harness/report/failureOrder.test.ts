import { expect, it } from "vitest";
import { groupByRank } from "./failureOrder.ts";

it("orders groups by their shortest failure, and then by their number of failures", () => {
  const failures = [
    { action: "Long", steps: 3, count: 99 },
    { action: "Rare", steps: 2, count: 3 },
    { action: "Common", steps: 5, count: 2 },
    { action: "Common", steps: 2, count: 2 },
  ];
  const groups = groupByRank(failures, {
    name: ({ action }) => action,
    rank: ({ steps }) => [0, steps, 0],
    count: ({ count }) => count,
  });
  expect(groups.map(([{ action, steps }]) => `${action} ${steps}`)).toEqual(["Common 2", "Rare 2", "Long 3"]);
});
