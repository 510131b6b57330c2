import type { TlcOutcome } from "../../tlc/outcome.ts";
import type { TlcStatistics } from "../../tlc/statistics.ts";
import type { Verdict } from "../../common/verdict.ts";
import type { ExplorationResult } from "./exploreDistributed.ts";

/** The expected result of model checking. By default, every invariant and property must hold. */
export interface ModelExpectation {
  /** The name of the invariant or property that must be violated, if any. */
  readonly violates?: string;
  /**
   * The actions that the counterexample must contain. A violation that is reached without them does not
   * count.
   */
  readonly through?: readonly string[];
  /** Requires the counterexample to be a lasso, which returns to an earlier state. */
  readonly lasso?: true;
  /**
   * The expected statistics. The optional depth is a lower bound: with several workers the search is not
   * strictly breadth-first, so on a loaded machine TLC may report a greater depth.
   */
  readonly figures?: { readonly generated: number; readonly distinct: number; readonly depth?: number };
}

/** TLC's state counts. A count is null if TLC does not track it or stopped before reporting it. */
type StateCounts = Pick<TlcStatistics, "generated" | "distinct" | "depth">;

interface ModelVerdict {
  /** Null if the model could not be checked. */
  readonly verdict: Verdict | null;
  readonly reason?: string;
  readonly outdated?: true;
}

const divergesVerdict = (reason: string): ModelVerdict => ({ verdict: "diverges", reason });

/** Compares the result of model checking with the expected result. */
export const compareWithExpectation = (
  expected: ModelExpectation,
  {
    outcome,
    statistics,
    wasStopped,
  }: Pick<ExplorationResult, "outcome" | "wasStopped"> & { readonly statistics: StateCounts },
): ModelVerdict => {
  if (outcome.kind === "inputError") return { verdict: null };
  if (outcome.kind === "finished") return compareCompletedRun(expected, statistics);
  if (outcome.kind !== "violated") return { verdict: "inconclusive", reason: outcome.message };
  if (wasStopped && expected.violates === outcome.name)
    return {
      verdict: "inconclusive",
      reason: `TLC was stopped while printing the counterexample to ${outcome.name}`,
    };
  return compareViolation(expected, outcome);
};

const DEADLOCK_ADVICE =
  ". If the model may end in a state without a step, add CHECK_DEADLOCK FALSE to its cfg";

const compareViolation = (
  { violates, through: requiredActions = [], lasso }: ModelExpectation,
  { name, states, lassoTo, printFailure }: Extract<TlcOutcome, { kind: "violated" }>,
): ModelVerdict => {
  const finding = name === "deadlock" ? "the spec deadlocks" : `${name} is violated`;
  const failure =
    printFailure === undefined ? "" : `. TLC could not print the counterexample: ${printFailure}`;
  if (violates !== name) {
    const expected = violates === undefined ? "" : `, but a violation of ${violates} was expected`;
    return divergesVerdict(`${finding}${expected}${failure}${name === "deadlock" ? DEADLOCK_ADVICE : ""}`);
  }
  if (printFailure !== undefined) return { verdict: "inconclusive", reason: `${finding}${failure}` };
  const missing = requiredActions.filter(
    (requiredAction) => !states.some(({ action }) => action === requiredAction),
  );
  if (missing.length > 0)
    return divergesVerdict(
      `${name} is violated as expected, but the counterexample does not contain ${missing.join(", ")}`,
    );
  if (lasso === true && typeof lassoTo !== "number")
    return divergesVerdict(`${name} is violated as expected, but the counterexample does not end in a loop`);
  return { verdict: "conforms" };
};

const compareCompletedRun = (
  { violates, figures: expectedCounts }: ModelExpectation,
  counts: StateCounts,
): ModelVerdict => {
  if (violates !== undefined) return divergesVerdict(`${violates} holds, but a violation was expected`);
  if (expectedCounts === undefined) return { verdict: "conforms" };
  const { generated, distinct, depth } = expectedCounts;
  const isSame = (counts.generated ?? generated) === generated && counts.distinct === distinct;
  if (isSame && (counts.depth ?? Infinity) >= (depth ?? 0)) return { verdict: "conforms" };
  const minDepthText = depth === undefined ? "" : `, depth at least ${depth}`;
  const reason = `expected ${generated} generated, ${distinct} distinct${minDepthText}. No property is violated; if the spec was changed on purpose, update the model's outdated \`figures\` in the config file, or in the file from which it imports them`;
  return { ...divergesVerdict(reason), outdated: true };
};
