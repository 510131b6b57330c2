import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { isLate } from "../../../traces/ordering/lateEvents.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { falseAssumptionProblem, toEvaluationError, formatEvaluationError } from "../../spec/runModule.ts";
import { toOneLineMessage, outOfMemoryText, outOfTimeText, type TlcOutcome } from "../../tlc/outcome.ts";
import type { InconclusiveCause } from "../checkReport.ts";
import type { Segment } from "../input/composition.ts";
import { runSearch, type SearchSession } from "./runSearch.ts";
import { toSegmentResult, unfinishedOutput, type SearchOutput } from "./searchOutput.ts";
import type { BatchResult, SegmentResult } from "./segmentResult.ts";

/**
 * The time without progress after which a segment is deferred until the others are done. It doubles with each
 * deferred segment.
 */
const STALL_TIMEOUT_MS = 3000;

/**
 * Returns the stall timeout for a batch of one segment. After ten seconds without progress, its search
 * restarts with the optimizing compiler, provided that enough time remains.
 */
const singleSegmentStallTimeout = ({ isLong = false, timeoutSeconds = Infinity }: SearchSession): number =>
  isLong || timeoutSeconds < 120 ? Infinity : 10_000;

/**
 * Searches all segments of a batch in one TLC run. A segment that needs too much time or memory ends that TLC
 * run and is deferred. TLC is then restarted for the remaining segments.
 */
export const searchBatch = async (
  segments: readonly Segment[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<BatchResult> => {
  const results = new Map<Segment, SegmentResult>();
  const deferred: Segment[] = [];
  const isBatch = segments.length > 1;
  const startTime = performance.now();
  let [pending, tlcRuns, currentSession] = [segments, 0, session];
  while (pending.length > 0) {
    tlcRuns += 1;
    const runDir = path.join(session.runDir, `search-${tlcRuns}`);
    const stallTimeoutMs = isBatch
      ? STALL_TIMEOUT_MS * 2 ** deferred.length
      : singleSegmentStallTimeout(currentSession);
    const search = await runSearch(pending, spec, { ...currentSession, runDir }, stallTimeoutMs);
    const { outputs, outcome, progress, isStalled } = search;
    // TLC may have rejected the actions that are instrumented for coverage. Retry without them, since the
    // verdicts do not depend on them.
    if (outcome.kind === "inputError" && currentSession.coverage !== undefined) {
      currentSession = { ...currentSession, coverage: undefined };
      continue;
    }
    const problems = inputProblems(outcome, spec);
    if (problems.length > 0) return { results: [...results.values()], deferred, runs: tlcRuns, problems };
    const elapsed = performance.now() - startTime;
    const limitOutput = outputs.find(({ end }) => end === "OutOfTime" || end === "OutOfMemoryError");
    const stop =
      limitOutput === undefined
        ? exitReason(outcome, elapsed, spec)
        : limitReason(limitOutput, elapsed, session);
    const isLimit = isStalled || stop.cause === "timeout" || stop.cause === "memory";
    const limitIndex = limitOutput?.run ?? (isLimit ? progress?.run : undefined);
    const failedResults: SegmentResult[] = [];
    for (const [index, searchedRun] of search.runs.entries()) {
      const output = outputs[index];
      if (index === limitIndex && isBatch) deferred.push(searchedRun.segment);
      else if (output === undefined && (isStalled || (limitIndex !== undefined && index > limitIndex)))
        continue;
      else {
        const result = toSegmentResult(
          output ?? unfinishedOutput(index, index === progress?.run ? progress : undefined),
          searchedRun,
          spec,
        );
        if (result.evaluationError !== undefined) failedResults.push(result);
        const isStopped =
          output === undefined || output === limitOutput || followsFailedAssumption(result, stop);
        results.set(searchedRun.segment, isStopped ? withStopReason(result, stop) : result);
      }
    }
    if (learnTypeClashes(failedResults, results, session))
      for (const { input } of failedResults) results.delete(input);
    if (isStalled && !isBatch) currentSession = forLongSearch(currentSession, elapsed);
    pending = pending.filter((segment) => !results.has(segment) && !deferred.includes(segment));
  }
  const orderedResults = segments.flatMap((segment) => results.get(segment) ?? []);
  return { results: orderedResults, deferred, runs: tlcRuns, problems: [] };
};

/** TLC continues after an ASSUME that it cannot evaluate. That error has a location, and comes first. */
const followsFailedAssumption = ({ cause, evaluationError }: SegmentResult, stop: StopReason): boolean =>
  stop.cause === "evaluation" && cause === "evaluation" && evaluationError === undefined;

/** Returns the session for restarting a stalled search as a long one, with the time that remains. */
const forLongSearch = (session: SearchSession, elapsedMs: number): SearchSession => ({
  ...session,
  isLong: true,
  timeoutSeconds: session.timeoutSeconds && Math.max(1, session.timeoutSeconds - elapsedMs / 1000),
});

/** Returns the problems that the user must fix before anything can be validated. */
const inputProblems = (outcome: TlcOutcome, { specFile }: LoadedSpec): readonly Problem[] => {
  if (outcome.kind === "inputError") return outcome.problems;
  const isFalseAssumption = outcome.kind === "violated" && outcome.violationKind === "assumption";
  return isFalseAssumption ? [falseAssumptionProblem(outcome.message, specFile)] : [];
};

/**
 * Updates the suspect types after evaluation errors, which may stem from comparing values of different types.
 * Returns whether more values now use type-safe comparisons.
 */
const learnTypeClashes = (
  failedResults: readonly SegmentResult[],
  results: ReadonlyMap<Segment, SegmentResult>,
  { clashes }: SearchSession,
): boolean => {
  if (failedResults.length === 0) return false;
  const matched = new Map([...results.values()].map((result) => [result.trace, Math.max(0, result.matched)]));
  return clashes.learn(
    failedResults.flatMap(
      ({ trace, evaluationError }) => trace.events[(evaluationError?.event ?? 0) - 1]?.event ?? [],
    ),
    matched,
  );
};

interface StopReason {
  readonly cause: InconclusiveCause;
  readonly reason: string;
}

const limitReason = ({ end }: SearchOutput, elapsed: number, { memoryMiB }: SearchSession): StopReason =>
  end === "OutOfTime"
    ? { cause: "timeout", reason: outOfTimeText(elapsed) }
    : { cause: "memory", reason: outOfMemoryText(elapsed, `-Xmx${memoryMiB}m`) };

const CAUSES = {
  timeout: "timeout",
  outOfMemory: "memory",
  aborted: "interrupted",
  killed: "tool-failure",
  unknown: "tool-failure",
} as const;

/** Returns the reason why TLC exited before the search had a result for every segment. */
const exitReason = (outcome: TlcOutcome, elapsed: number, spec: LoadedSpec): StopReason => {
  if (outcome.kind === "stopped" && outcome.stopCause === "timeout")
    return { cause: "timeout", reason: outOfTimeText(elapsed) };
  if (outcome.kind === "stopped") return { cause: CAUSES[outcome.stopCause], reason: outcome.message };
  if (outcome.kind === "evaluation" && outcome.message.includes("Conf_RunSearch"))
    return { cause: "tool-failure", reason: `the search failed: ${toOneLineMessage(outcome.message)}` };
  if (outcome.kind === "evaluation")
    return {
      cause: "evaluation",
      reason: `TLC cannot compute the initial states: ${formatEvaluationError(toEvaluationError(outcome, spec))}`,
    };
  const reason =
    outcome.kind === "violated"
      ? `TLC stopped at a violated ${outcome.violationKind}: ${outcome.message}`
      : "TLC ended without a result";
  return { cause: "tool-failure", reason };
};

const withStopReason = (result: SegmentResult, { cause, reason }: StopReason): SegmentResult => {
  const { input, slowSearchWarning } = result;
  if (cause !== "timeout" && cause !== "memory") return { ...result, cause, reason };
  if (slowSearchWarning !== undefined)
    return {
      ...result,
      cause,
      reason: `${reason}; ${slowSearchWarning.message}. ${slowSearchWarning.repair ?? ""}`.trim(),
    };
  if ((input.order?.processes.length ?? 1) < 2) return { ...result, cause, reason };
  const timeoutAdvice = cause === "timeout" ? ", or set a longer --timeout" : "";
  return {
    ...result,
    cause,
    reason: `not all interleavings were explored (${reason}): ${orderingAdvice(input)}${timeoutAdvice}`,
  };
};

const orderingAdvice = ({ events }: Segment): string => {
  if (hasOperations(events)) return "record fewer concurrent operations";
  return events.some(({ event }) => isLate(event))
    ? "use a smaller bound for late, or log the values that each late step reads"
    : "log message ids, vector clocks or timestamps";
};
