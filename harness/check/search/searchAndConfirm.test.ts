import { expect, test } from "vitest";
import { confirmWithoutUncertainEvents } from "./searchAndConfirm.ts";
import type { SegmentResult } from "./segmentResult.ts";

test("an unmet obligation is withdrawn if a lost event may explain it and the confirmation times out", () => {
  const input = { order: {}, events: [{ missingPredecessor: "a line is lost" }, {}] };
  const rejected = { input, outcome: "rejected", unmet: { by: "deadline", obligations: [] } };
  const doubt = { cause: "timeout", reason: "timed out" };
  const combined = confirmWithoutUncertainEvents(rejected as unknown as SegmentResult)?.combine({
    outcome: "unknown",
    doubt,
  } as SegmentResult);
  expect(combined).toEqual({ input, outcome: "unknown", doubt });
});
