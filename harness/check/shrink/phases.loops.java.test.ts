import { expect, test, describe } from "vitest";
import { withTempDir, createTestSession } from "../fixtures/validate.ts";
import { fill, note, makeTrace, turn } from "../mutate/fixtures/traces.ts";
import { loadValve } from "../mutate/fixtures/valve.ts";
import type { Divergence } from "../checkReport.ts";
import { createCostMeter } from "../decide/validationResult.ts";
import { loopCandidates } from "./phases.ts";

const DIVERGENCE: Divergence = {
  line: 7,
  event: 6,
  action: null,
  args: {},
  frontier: [],
  frontierStates: 1,
  why: [],
  enabled: [],
  summary: "",
};

describe("loopCandidates", () => {
  test("removes all cycles that return to the same states, and else one, longest first", async () => {
    const events = [
      turn(true),
      turn(false),
      turn(true),
      fill(2, 2),
      note("a", ["a"]),
      note("a", ["a"]),
      fill(3, 12),
    ];
    const candidates = await withTempDir(async (directory) =>
      loopCandidates({ trace: makeTrace(events), divergence: DIVERGENCE }, await loadValve(directory), {
        ...createTestSession(directory),
        total: createCostMeter(),
      }),
    );
    expect(candidates.map((candidate) => candidate.events.map(({ seq }) => seq))).toEqual([
      [3, 4, 5, 7],
      [3, 4, 5, 6, 7],
      [1, 4, 5, 6, 7],
      [1, 2, 3, 4, 5, 7],
    ]);
  });
});
