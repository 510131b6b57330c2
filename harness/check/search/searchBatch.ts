import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { Stop } from "../../evaluator/answer.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { formatEvaluationError } from "../../spec/generate/runModule.ts";
import { outOfMemoryText, outOfTimeText } from "../../tlc/outcome.ts";
import type { Segment } from "../convert/composition.ts";
import { runSearch, type SearchSession } from "./runSearch.ts";
import { toSegmentResult, unfinishedOutput, type SearchOutput } from "./searchOutput.ts";
import type { BatchResult, InconclusiveReason, SegmentResult } from "./segmentResult.ts";
import { slowChoiceAdvice } from "./slowChoice.ts";
import { NEVER_STALLS, type StallPolicy } from "./stallTimer.ts";
import { toStoppedResult } from "./stoppedResult.ts";

/** In a batch, a stalled segment is deferred until the others are done. Each further one gets twice the time. */
const deferralPolicy = (deferredCount: number): StallPolicy => ({
  timeoutMs: 3000 * 2 ** deferredCount,
  latestMs: Infinity,
});

/**
 * The stalled search of a single segment restarts with the optimizing compiler. That can only pay if the search
 * goes on for several times as long as it has run, so it happens in the first fifth of the time limit, or never.
 */
const restartPolicy = ({ isLong = false, timeoutSeconds = Infinity }: SearchSession): StallPolicy =>
  isLong ? NEVER_STALLS : { timeoutMs: 30_000, latestMs: (timeoutSeconds * 1000) / 5 };

/** Each refused event costs another request, so the rest of the batch is not searched after this many. */
const MAX_REFUSALS = 30;

/**
 * Searches all segments of a batch in one request. A segment that needs too much time or memory ends that request
 * and is deferred, and the remaining segments get another one.
 */
export const searchBatch = async (
  segments: readonly Segment[],
  spec: DeclaredSpec,
  session: SearchSession,
): Promise<BatchResult> => {
  const results = new Map<Segment, SegmentResult>();
  const deferred: Segment[] = [];
  const problems: Problem[] = [];
  const isBatch = segments.length > 1;
  const startTime = performance.now();
  let pending = segments;
  let tlcRuns = 0;
  let currentSession = session;
  for (let attempt = 1; pending.length > 0; attempt += 1) {
    const runDir = path.join(session.runDir, `search-${attempt}`);
    const stallPolicy = isBatch ? deferralPolicy(deferred.length) : restartPolicy(currentSession);
    const search = await runSearch(pending, spec, { ...currentSession, runDir }, stallPolicy);
    const { outputs, progress, isStalled, assumptionError } = search;
    tlcRuns += search.tlcRuns;
    if (search.stop?.cause === "input") {
      problems.push(...search.stop.problems);
      if (search.stop.isRefusal !== true || problems.length >= MAX_REFUSALS) break;
      // The other segments are searched again without the refused one.
      pending = pending.toSpliced(outputs.length, 1);
      continue;
    }
    const elapsed = performance.now() - startTime;
    const limitOutput = outputs.find(({ end }) => end === "OutOfTime" || end === "OutOfMemoryError");
    const stop = limitOutput ? limitReason(limitOutput, elapsed, search, session) : stopReason(search.stop);
    const isLimit = isStalled || stop.cause === "timeout" || stop.cause === "memory";
    const limitIndex = limitOutput?.run ?? (isLimit ? progress?.run : undefined);
    const advice =
      search.timeoutAdvice ?? (search.slowChoice && slowChoiceAdvice(search.slowChoice, spec, session));
    for (const [index, searchedRun] of search.runs.entries()) {
      const output = outputs[index];
      const { segment } = searchedRun;
      if (output !== undefined && output !== limitOutput) {
        results.set(
          segment,
          withAssumptionError(toSegmentResult(output, searchedRun, spec), assumptionError),
        );
        continue;
      }
      if (index !== limitIndex && (isStalled || index > (limitIndex ?? Infinity))) continue;
      const hasStarted = index === (limitOutput ?? progress)?.run;
      const lastOutput = output ?? unfinishedOutput(index, hasStarted ? progress : undefined);
      const result = furthestAttempt(
        toStoppedResult(lastOutput, hasStarted ? search.point : undefined, searchedRun, spec),
      );
      if (index === limitIndex && isBatch) deferred.push(segment);
      else if (output !== undefined || !isStalled) results.set(segment, withStop(result, stop, advice));
      if (!results.has(segment)) abandonedAttempts.set(segment, result);
    }
    if (isStalled && !isBatch) currentSession = forLongSearch(currentSession, elapsed);
    pending = pending.filter((segment) => !results.has(segment) && !deferred.includes(segment));
  }
  const orderedResults = segments.flatMap((segment) => results.get(segment) ?? []);
  return { results: orderedResults, deferred, runs: tlcRuns, problems };
};

/** The searches that were stopped in order to be repeated. The repetition may be interrupted before it gets as far. */
const abandonedAttempts = new WeakMap<Segment, SegmentResult>();

const furthestAttempt = (latest: SegmentResult): SegmentResult => {
  const earlier = abandonedAttempts.get(latest.input);
  if (earlier === undefined || latest.matched > earlier.matched) return latest;
  return latest.matched === earlier.matched && latest.alternatives !== undefined ? latest : earlier;
};

/** TLC continues after an ASSUME that it cannot evaluate. That error has a location, and comes first. */
const withAssumptionError = (result: SegmentResult, error: EvaluationError | undefined): SegmentResult =>
  error !== undefined &&
  result.outcome === "unknown" &&
  result.doubt?.cause === "evaluation" &&
  result.evaluationError === undefined
    ? { ...result, doubt: stopReason({ cause: "evaluation", error }) }
    : result;

/** Returns the session for restarting a stalled search as a long one, with the time that remains. */
const forLongSearch = (session: SearchSession, elapsedMs: number): SearchSession => ({
  ...session,
  isLong: true,
  timeoutSeconds: session.timeoutSeconds && Math.max(1, session.timeoutSeconds - elapsedMs / 1000),
});

const limitReason = (
  { end }: SearchOutput,
  elapsed: number,
  {
    timeoutLocation,
    memoryLocation,
  }: Readonly<Record<"timeoutLocation" | "memoryLocation", string | undefined>>,
  { memoryMiB }: SearchSession,
): InconclusiveReason =>
  end === "OutOfTime"
    ? { cause: "timeout", reason: outOfTimeText(elapsed, timeoutLocation) }
    : { cause: "memory", reason: outOfMemoryText(elapsed, `-Xmx${memoryMiB}m`, memoryLocation) };

/** Returns the reason why the search has no result for some segment. */
const stopReason = (stop: Exclude<Stop, { cause: "input" }> | undefined): InconclusiveReason => {
  if (stop === undefined) return { cause: "tool-failure", reason: "TLC ended without a result" };
  if (stop.cause !== "evaluation") return stop;
  const reason = `TLC cannot compute the initial states: ${formatEvaluationError(stop.error)}`;
  return { cause: "evaluation", reason };
};

/** Adds why the search was stopped and, for a limit, the advice that the multipliers of `stuck` do not give. */
const withStop = (
  result: SegmentResult,
  { cause, reason }: InconclusiveReason,
  slowAdvice?: string,
): SegmentResult => {
  if (cause !== "timeout" && cause !== "memory") return { ...result, doubt: { cause, reason } };
  const hasMultipliers = (result.stuck?.multipliers.length ?? 0) > 0;
  const advice =
    slowAdvice ?? (cause === "timeout" && !hasMultipliers ? "set a longer --timeout" : undefined);
  return {
    ...result,
    doubt: { cause, reason: advice === undefined ? reason : `${reason}; ${advice}` },
    // An explanation would evaluate the slow choice or property again.
    ...(slowAdvice !== undefined && { alternatives: undefined }),
  };
};
