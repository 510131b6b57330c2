import path from "node:path";
import { describeFailedSource } from "../../../traces/histories/failedOperations.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { Divergence } from "../checkReport.ts";
import type { Segment } from "../input/composition.ts";
import type { ProbeDepth } from "../module/probeModule.ts";
import type { Explanation, SegmentResult } from "../search/segmentResult.ts";
import { parseStatesWithinLimit } from "../search/states.ts";
import { explainDivergence, hasComputedSuccessors, mismatchDistance } from "./divergence.ts";
import { withLimitingConstants } from "./limitingConstants.ts";
import { runProbe, type ProbeSession, type ProbeFindings } from "./probeRun.ts";
import { findLikelyCauses } from "./corrections/corrections.ts";
import { describeTlcFailure, type TlcFailure } from "./corrections/tlcFailure.ts";
import { toWaitingEvent } from "../search/waitingEvent.ts";

export interface Explanations {
  readonly explained: readonly SegmentResult[];
  /** The number of TLC runs. */
  readonly runs: number;
}

export interface ExplainSession extends ProbeSession {
  /**
   * Whether to search for possible causes by trying corrections, which costs an extra TLC run. Defaults to
   * true.
   */
  readonly includeLikelyCauses?: boolean;
  /** How detailed the explanation of each trace should be. Defaults to `all`. */
  readonly reasons?: ExplanationDetail;
}

/**
 * The level of detail of an explanation. `eventOnly` omits the other enabled actions, `none` also omits the
 * guards, and `conforms` skips the explanation entirely.
 */
export type ExplanationDetail = "all" | "eventOnly" | "none" | "conforms";

const DEPTHS: Readonly<Record<ExplanationDetail, ProbeDepth>> = {
  all: 0,
  eventOnly: 1,
  none: 2,
  conforms: 2,
};

/** Returns the probe depth for the first attempt. */
const initialDepth = ({ reasons = "all" }: ExplainSession): ProbeDepth => DEPTHS[reasons];

/** A request to explain one unmatched trace, with the findings so far. */
interface ExplainRequest {
  readonly result: SegmentResult;
  depth: ProbeDepth;
  /** Absent for a trace without a valid initial state, which is never probed. */
  findings?: ProbeFindings;
  /** Whether the last TLC run for this request finished. */
  isFinished: boolean;
  /** Why the request was reduced, or why its last TLC run did not finish. */
  tlcFailure?: TlcFailure;
}

const createRequest = (result: SegmentResult, depth: ProbeDepth): ExplainRequest => ({
  result,
  depth,
  isFinished: false,
});

/**
 * Explains why traces failed to match. One TLC run computes, for all traces, the steps that are enabled at
 * the unmatched event and the guards that rule that event out. If TLC cannot evaluate this for a trace, the
 * next TLC run requests less detail for it.
 *
 * When several processes are blocked, the event that comes closest to matching is the most likely error, so
 * the returned result has that event next.
 */
export const explainTraces = async (
  unmatchedResults: readonly SegmentResult[],
  spec: LoadedSpec,
  session: ExplainSession,
): Promise<Explanations> => {
  const depth = initialDepth(session);
  const groups = unmatchedResults.map((result) => [
    createRequest(result, depth),
    ...(depth === 0 ? (result.alternatives ?? []) : []).map((alternative) =>
      createRequest(alternative(), DEPTHS.eventOnly),
    ),
  ]);
  let runs = await runProbes(groups.flat(), spec, session);
  const rankedGroups = groups.map((group) =>
    group
      .map((request) => ({
        request,
        reasons: group.length > 1 ? (buildExplanation(request, spec, session).divergence?.why ?? []) : [],
      }))
      .toSorted((left, right) => mismatchDistance(left.reasons) - mismatchDistance(right.reasons)),
  );
  const closestRequests = rankedGroups.flatMap(([first], index) => {
    if (first === undefined) return [];
    return first.request.result === unmatchedResults[index]
      ? first.request
      : createRequest(first.request.result, depth);
  });
  const newRequests = closestRequests.filter((request, index) => request !== groups[index]?.[0]);
  runs += await runProbes(newRequests, spec, { ...session, runDir: path.join(session.runDir, "nearest") });
  const explained = closestRequests.map((request, index): SegmentResult => {
    const blockedEvents = (rankedGroups[index] ?? [])
      .slice(1)
      .flatMap(({ request: { result: otherResult }, reasons }) => {
        const step = otherResult.trace.events[otherResult.matched];
        return step === undefined ? [] : [toWaitingEvent(step, { reasons }, spec)];
      });
    const waiting = depth === 0 ? [...blockedEvents, ...(unmatchedResults[index]?.waitingEvents ?? [])] : [];
    return { ...request.result, explanation: { ...buildExplanation(request, spec, session), waiting } };
  });
  if (session.includeLikelyCauses === false) return { explained, runs };
  const withCauses = await addLikelyCauses(
    explained,
    closestRequests.map((request) => request.depth > depth),
    spec,
    session,
  );
  return { explained: withCauses.explained, runs: runs + withCauses.runs };
};

const addLikelyCauses = async (
  results: readonly SegmentResult[],
  enumerationFailedFlags: readonly boolean[],
  spec: LoadedSpec,
  session: ExplainSession,
) => {
  const suffixes = results.map((result, index) => {
    const divergence = result.explanation?.divergence ?? null;
    // For an initial state, the expected values are a sufficient explanation.
    if (divergence === null || divergence.initial === true) return undefined;
    return { result: trimToSuffix(result), enumerationFailed: enumerationFailedFlags[index] === true };
  });
  const { outcomes, runs } = await findLikelyCauses(
    suffixes.filter((suffix) => suffix !== undefined),
    spec,
    session,
  );
  const explained = results.map((result, index): SegmentResult => {
    const [suffix, explanation] = [suffixes[index], result.explanation];
    const outcome = suffix && outcomes.get(suffix.result.trace);
    if (outcome === undefined || explanation?.divergence == null) return result;
    const { likelyCauses, tlcFailure } = outcome;
    const isComplete = explanation.isComplete && tlcFailure?.isTransient !== true;
    return {
      ...result,
      explanation: {
        ...explanation,
        divergence: { ...explanation.divergence, looksLike: withFailedSource(likelyCauses, result) },
        isComplete,
        likelyCauseFailure: tlcFailure?.reason,
      },
    };
  });
  return { explained, runs };
};

/** If an operation observed what only a failed operation wrote, that replaces the suggestion to remove it. */
const withFailedSource = (
  causes: Divergence["looksLike"],
  { trace, matched }: SegmentResult,
): Divergence["looksLike"] => {
  const step = trace.events[matched];
  const text = step && describeFailedSource(step);
  if (step === undefined || text === undefined) return causes;
  return [
    { kind: "missing", event: step.event.seq, line: step.line, text, rest: 0, whole: false },
    ...(causes ?? []).filter(({ kind }) => kind !== "extra"),
  ];
};

/** Returns the suffix of a long trace that is relevant to the unmatched step. */
const trimToSuffix = (result: SegmentResult): SegmentResult => {
  const { trace, matched, frontier } = result;
  // Searching a trace with a large frontier again would take as long as the first search, so start from the
  // sampled frontier states instead.
  const checkpoint =
    frontier && frontier.count > frontier.states.length
      ? { matched, states: frontier.states }
      : result.prefixStates;
  const start = checkpoint && parseStatesWithinLimit(checkpoint.states);
  if (checkpoint === undefined || start == null) return result;
  return {
    ...result,
    trace: { ...trace, start, events: trace.events.slice(checkpoint.matched) },
    matched: matched - checkpoint.matched,
  };
};

const buildExplanation = (
  { result, findings, depth, isFinished, tlcFailure }: ExplainRequest,
  spec: LoadedSpec,
  session: ExplainSession,
): Explanation => {
  if (findings === undefined) return { divergence: null, boundReached: false, isComplete: true };
  const evaluationError = depth > initialDepth(session) ? result.reason : undefined;
  const extent = {
    depth,
    finished: isFinished,
    reason: tlcFailure?.reason ?? evaluationError ?? "this analysis was skipped",
  };
  const [stateCount, examinedCount] = [result.frontier?.count ?? 0, findings.frontier.length];
  // If TLC could not evaluate the step, the trace is refuted only if every frontier state was examined.
  const explained =
    result.outcome === "evaluationFailed" && examinedCount < stateCount
      ? null
      : explainDivergence(result, spec, findings, extent);
  const divergence = explained && withLimitingConstants(explained, result, spec);
  return {
    divergence:
      divergence && isFinished && examinedCount < stateCount
        ? markAsSampled(divergence, stateCount, examinedCount)
        : divergence,
    boundReached: findings.boundReached,
    // After a timeout the explanation is not final, because more time could change it.
    isComplete: hasComputedSuccessors(extent) && tlcFailure?.isTransient !== true,
  };
};

const markAsSampled = (divergence: Divergence, stateCount: number, examinedCount: number): Divergence => {
  const incomplete = [...(divergence.incomplete ?? [])];
  incomplete.push({ what: "states", reason: `there are ${stateCount}; ${examinedCount} were examined` });
  if (!incomplete.some(({ what: part }) => part === "enabled"))
    incomplete.push({ what: "enabled", reason: "only some of the matching states were examined" });
  return { ...divergence, incomplete };
};

/** The maximum number of probe runs. Each costs a TLC startup, or at worst its whole time limit. */
const MAX_RUNS = 8;

const runProbes = async (
  requests: readonly ExplainRequest[],
  spec: LoadedSpec,
  session: ExplainSession,
): Promise<number> => {
  let runs = 0;
  let pending: readonly ExplainRequest[] = requests.filter(({ result }) => result.matched >= 0);
  const failedRequests = new Set<ExplainRequest>();
  while (pending.length > 0 && runs < MAX_RUNS) {
    runs += 1;
    const runDir = path.join(session.runDir, `explain-${runs}`);
    const depths = pending.map(({ depth }) => depth);
    // Enumerating the other actions is optional and may never terminate, so it gets a shorter time limit.
    const limit = Math.min(session.timeoutSeconds ?? Infinity, ENUMERATION_TIMEOUT_SECONDS);
    const timeoutSeconds = depths.includes(0) ? limit : session.timeoutSeconds;
    const traces = pending.map(({ result }) => createProbeSegment(result));
    const run = await runProbe(traces, spec, { session: { ...session, runDir, timeoutSeconds }, depths });
    for (const [index, request] of pending.entries()) {
      request.findings = run.findings[index];
      request.isFinished = run.outcome.kind === "finished";
    }
    if (run.outcome.kind === "finished") return runs;
    const tlcFailure = describeTlcFailure(run.outcome);
    // If only a few traces fail, reduce the detail for those alone. If many fail or TLC times out, reduce it
    // for all. TLC prints no progress before the unmatched events, so the trace that caused a timeout may be
    // unknown.
    const failedRequest = pending[run.stoppedAt?.index ?? (run.outcome.kind === "stopped" ? 0 : -1)];
    if (failedRequest !== undefined) failedRequests.add(failedRequest);
    const reduceAll = run.outcome.kind === "stopped" || failedRequests.size > MAX_ISOLATED_FAILURES;
    const retries = reduceDetail(pending, failedRequest, reduceAll);
    const isLastAttempt = retries.length === 0 || runs === MAX_RUNS;
    for (const [index, request] of pending.entries())
      if (isLastAttempt || !retries.includes(request) || request.depth !== depths[index])
        request.tlcFailure = tlcFailure;
    pending = retries;
  }
  return runs;
};

/**
 * Returns a segment that ends with the unmatched step and starts from the frontier states. If those states
 * cannot be parsed, the segment starts earlier so that TLC recomputes them.
 */
const createProbeSegment = (result: SegmentResult): Segment => {
  const start = result.matched > 0 ? parseStatesWithinLimit(result.frontier?.states ?? []) : null;
  const { trace, matched } = start === null ? trimToSuffix(result) : result;
  const events = trace.events.slice(start === null ? 0 : matched, matched + 1);
  return { ...trace, events, start: start ?? trace.start };
};

/** The number of traces that may fail individually before the detail is reduced for the whole batch. */
const MAX_ISOLATED_FAILURES = 3;

/** The time limit for a TLC run that enumerates the other actions. */
const ENUMERATION_TIMEOUT_SECONDS = 60;

/**
 * Reduces the detail for the failed request, or for all requests if `reduceAll` is set, and returns the
 * requests to retry. If it is unknown which request failed, a retry would not help.
 */
const reduceDetail = (
  pending: readonly ExplainRequest[],
  failedRequest: ExplainRequest | undefined,
  reduceAll: boolean,
): readonly ExplainRequest[] => {
  if (failedRequest === undefined) return [];
  if (failedRequest.depth === 3) return pending.filter((request) => request !== failedRequest);
  const nextDepth = NEXT_DEPTH[failedRequest.depth];
  failedRequest.depth = nextDepth;
  if (reduceAll && nextDepth < 3)
    for (const request of pending) if (request.depth < nextDepth) request.depth = nextDepth;
  return pending;
};

const NEXT_DEPTH = { 0: 1, 1: 2, 2: 3 } as const;
