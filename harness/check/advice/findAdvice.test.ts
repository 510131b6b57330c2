import { describe, expect, it } from "vitest";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { ConfigChange } from "./configChanges.ts";
import { findAdvice, type Trial } from "./findAdvice.ts";

type Report = TraceOutcome["report"];

const CONFORMS: Report = { verdict: "conforms", events: 50, matched: 50 };
const divergesAfter = (matched: number): Report => ({ verdict: "diverges", events: 50, matched });

/** Finds advice among the actions A, B and C, of which a witness takes A and B if they are silent. */
const adviceWith = (reportOf: (change: ConfigChange) => Report | undefined) => {
  const actions = { A: { matched: 0, silent: 9 }, B: { matched: 0, silent: 1 } };
  const tryChange = (change: ConfigChange): Promise<Trial | undefined> => {
    const report = reportOf(change);
    return Promise.resolve(report && { change, report, actions });
  };
  return findAdvice(divergesAfter(10), { unlogged: ["A", "B", "C"], startFrom: undefined }, tryChange);
};

describe("findAdvice", () => {
  it("leaves out an action that the witness takes, but the run does not need", async () => {
    const advice = await adviceWith(({ silent }) => (silent.includes("A") ? CONFORMS : divergesAfter(10)));
    expect(advice?.change.silent).toEqual(["A"]);
  });

  it("reports no set of actions that it could not try", async () => {
    expect(await adviceWith(({ silent }) => (silent.length === 3 ? CONFORMS : undefined))).toBeUndefined();
  });

  it("reports progress without a pass only if it is substantial, and no accident of timing", async () => {
    expect(await adviceWith(() => divergesAfter(14))).toBeUndefined();
    expect((await adviceWith(() => divergesAfter(15)))?.report.matched).toBe(15);
    const stopped: Report = { verdict: "inconclusive", cause: "timeout", events: 50, matched: 40 };
    expect(await adviceWith(() => stopped)).toBeUndefined();
  });
});
