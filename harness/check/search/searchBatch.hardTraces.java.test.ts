// @module-tag nightly
import { expect, test } from "vitest";
import { NO_LOOKAHEAD } from "../fixtures/runs.ts";
import { validateFixture, type Event, type TestTrace } from "../fixtures/validate.ts";

/** Builds fully logged draws, optionally with extra cards in the last state. */
const loggedDraws = (length: number, extra: readonly number[] = []): readonly Event[] =>
  Array.from({ length }, (_, index) => {
    const cards = Array.from({ length: index + 1 }, (__, card) => card % 10);
    return { action: "Draw", state: { drawn: index === length - 1 ? [...cards, ...extra] : cards } };
  });

const TIMEOUT = 8;

test("easy traces get their verdicts long before a hard trace times out", async () => {
  const traces: readonly TestTrace[] = [
    // No path matches the last event, so the search must try all paths.
    { name: "hard", events: [...Array.from({ length: 20 }, () => ({ action: "Draw" })), ...loggedDraws(1)] },
    { name: "diverges", events: loggedDraws(4, [1]) },
    ...Array.from({ length: 25 }, (_, index) => ({ name: `easy ${index}`, events: loggedDraws(index + 1) })),
  ];
  const verdictTimes: number[] = [];
  const verdicts = {
    find: () => Promise.resolve(undefined),
    save: () => verdictTimes.push(performance.now()),
  };
  const { report, reportFor } = await validateFixture(traces, "Draws", {
    ...NO_LOOKAHEAD,
    timeoutSeconds: TIMEOUT,
    includeLikelyCauses: false,
    verdicts,
  });
  const endTime = performance.now();
  expect(reportFor("hard").verdict).toBe("inconclusive");
  expect(reportFor("hard").reason).toContain("did not finish in time");
  expect(reportFor("diverges")).toMatchObject({ verdict: "diverges", matched: 3 });
  expect(report.traces.filter(({ verdict }) => verdict === "conforms")).toHaveLength(25);
  expect(verdictTimes).toHaveLength(26);
  expect(endTime - Math.max(...verdictTimes)).toBeGreaterThan((TIMEOUT - 1) * 1000);
});
