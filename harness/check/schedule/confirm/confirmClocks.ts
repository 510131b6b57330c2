import path from "node:path";
import { TRACE_CODES, traceProblem } from "../../../../traces/format/codes.ts";
import { withEventObjects, type ListedTrace } from "../../../../traces/table/eventTable.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { TraceReport } from "../../checkReport.ts";
import { assumesFileClocks, withNodeClocks } from "../../assemble/nodeClocks.ts";
import { addDoubt, toInconclusive } from "../../decide/traceOutcome.ts";
import { searchAgain, type Confirmation, type Search } from "./confirmation.ts";
import type { RunFinding } from "../validateSources.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { MeteredSession } from "../session.ts";

/**
 * If the nodes of a file may have separate clocks, the run has more orders
 * than were searched. A verdict about all orders therefore needs a second search: a divergence, or a pass with
 * `--every-order`. That search never turns a divergence into a pass.
 */
export const confirmClocks = (search: Search, spec: DeclaredSpec, session: MeteredSession): Confirmation => {
  const aboutAllOrders = session.everyOrder === true ? "conforms" : "diverges";
  const unconfirmed = new Map<ListedTrace, RunFinding>();
  const review: Confirmation["review"] = (decided) => {
    const { trace, outcome } = decided;
    if (!trace || outcome.report.verdict !== aboutAllOrders || !assumesFileClocks(trace)) return decided;
    unconfirmed.set(trace, decided);
    return undefined;
  };
  const finish: Confirmation["finish"] = async () => {
    const { results, errors } = await searchAgain([...unconfirmed.keys()], {
      search,
      spec,
      session: { ...session, runDir: path.join(session.runDir, "node-clocks") },
      vary: withNodeClocks,
    });
    const confirmed = [...unconfirmed].map(([trace, decided]) => {
      const second = results.get(trace);
      const isConfirmed = second?.outcome.report.verdict === aboutAllOrders;
      if (aboutAllOrders === "conforms") return isConfirmed ? decided : withSharedClockDoubt(decided);
      // The first mismatch may be one that the skew explains.
      if (!isConfirmed) return withoutRefutation(decided, second?.outcome.report);
      const { trace: variant = trace, outcome, order } = second;
      return { ...decided, trace: variant, logged: withEventObjects(variant), outcome, order };
    });
    return { confirmed, errors };
  };
  return { review, finish };
};

const SHARED_CLOCK: Problem = {
  ...traceProblem(
    "TRC081",
    {},
    "every order matches, but only nodes with one clock for each file were tried",
  ),
};

const withSharedClockDoubt = ({ outcome, ...decided }: RunFinding): RunFinding => ({
  ...decided,
  outcome: addDoubt(outcome, SHARED_CLOCK),
});

const withoutRefutation = (
  decided: RunFinding,
  second: Pick<TraceReport, "verdict" | "reason"> | undefined,
): RunFinding => {
  const otherwise =
    second?.verdict === "conforms"
      ? "conforms"
      : `is undecided (${second?.reason ?? "the search did not end"})`;
  const finding = `that assumes that the nodes of a file share a clock: the run ${otherwise} if their clocks differ by skew`;
  const reason = `${finding}. ${TRACE_CODES.TRC080.repair} ${TRACE_CODES.TRC081.repair.slice(0, -1)}`;
  return {
    ...decided,
    outcome: toInconclusive(decided.file, decided.outcome, { cause: "clock-skew", reason }),
  };
};
