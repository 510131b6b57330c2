import { expect, test } from "vitest";
import { createStatsCollector } from "./traceStats.ts";

test("counts a variable in before as logged, and an empty change as no variation", () => {
  const { addLoggedEvent, stats } = createStatsCollector();
  addLoggedEvent(
    { line: 2, event: { seq: 1, action: "A", before: { x: 0 }, state: { y: { "#added": [] } } } },
    undefined,
  );
  expect(stats()).toMatchObject({ events: 1, variables: { x: { events: 1 }, y: { varies: false } } });
});
