import { describe, expect, test } from "vitest";
import { NO_LOOKAHEAD } from "../fixtures/runs.ts";
import { validateFixture } from "../fixtures/validate.ts";

const claimTrace = (n: number, ...extraActions: readonly string[]) => ({
  name: `ticket-${n}-${extraActions.length}`,
  events: [
    ...["Draw", ...Array<string>(8).fill("Wait")].map((action) => ({ action })),
    { action: "Claim", args: { n } },
    ...extraActions.map((action) => ({ action })),
  ],
});

describe("a trace that matches many states", () => {
  test("conforms whichever state leads to the witness, with a warning about the many states", async () => {
    const traces = [1, 50, 6000].map((ticket) => claimTrace(ticket));
    const { report } = await validateFixture(traces, "Lottery", NO_LOOKAHEAD);
    expect(report.traces).toMatchObject(traces.map(() => ({ verdict: "conforms", matched: 10 })));
    // Each wrong ticket costs eight `Wait` steps and the claim.
    expect(report.traces.map(({ search }) => search?.moves)).toEqual([10, 451, 54_001]);
    expect(report.tlc.runs).toBe(1);
    expect(report.warnings.find(({ code }) => code === "INC071")?.message).toContain(
      "starting at event 1 (Draw), 6000 states match",
    );
  });

  test("diverges at the furthest event reached from any state, in a batch with a conforming trace", async () => {
    const traces = [claimTrace(1), claimTrace(5999, "Draw", "Draw")];
    const result = await validateFixture(traces, "Lottery", { reasons: "none", includeLikelyCauses: false });
    expect(traces.map(({ name }) => result.reportFor(name))).toMatchObject([
      { verdict: "conforms", matched: 10 },
      { verdict: "diverges", matched: 11 },
    ]);
  });
});
