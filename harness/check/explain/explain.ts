import { describeFailedSource } from "../../../traces/histories/failedOperations.ts";
import type { Stop } from "../../evaluator/answer.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { itemAt } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { canonicalText } from "../../spec/values/value.ts";
import type { Divergence, IncompletePart } from "../checkReport.ts";
import { completeVocabulary } from "../matcher/vocabulary.ts";
import type { Explanation, SegmentResult } from "../search/segmentResult.ts";
import { listedStates, takeStates } from "../search/states.ts";
import { listSteps } from "../search/steps.ts";
import type { TraceSession } from "../search/traceEvaluator.ts";
import { toWaitingEvent } from "../search/waitingEvent.ts";
import { rankBlockedEvents } from "./blockedEventRank.ts";
import { findLikelyCauses } from "./corrections/corrections.ts";
import { describeStop } from "./tlcFailure.ts";
import { createUnexplainedDivergence, explainDivergence } from "./divergence.ts";
import { addEarlierReasons, type WithEarlierReasons } from "./earlierReasons.ts";
import { noFindings, type Findings } from "./evidence.ts";
import { withLimitingConstants } from "./limitingConstants.ts";
import { describeOmissions } from "./readFindings.ts";
import { findSilentObstacles, silentRulesBefore } from "./silent/silentObstacles.ts";
import { eventSegment, whyNot } from "./whyNot.ts";

export interface Explanations {
  readonly explained: readonly SegmentResult[];
  /** The number of TLC runs. */
  readonly runs: number;
}

export interface ExplainSession extends TraceSession {
  /** Whether to search for possible causes by trying corrections and other orders. Defaults to true. */
  readonly includeLikelyCauses?: boolean;
  /** How detailed the explanation of each trace should be. Defaults to `all`. */
  readonly reasons?: ExplanationDetail;
}

/**
 * The level of detail of an explanation. `eventOnly` omits the other enabled actions, `none` also omits the
 * guards, and `conforms` skips the explanation entirely.
 */
export type ExplanationDetail = "all" | "eventOnly" | "none" | "conforms";

/** An unmatched event, with the findings so far. */
interface Examined {
  readonly result: SegmentResult;
  /** Absent for a trace without a valid initial state. */
  readonly findings: Findings | undefined;
  /** Why a request about the event has no answer. */
  readonly stop?: Stop | undefined;
}

/**
 * Explains why traces failed to match: what rules out the unmatched event, and which steps are enabled instead. All
 * traces must have the same constants.
 *
 * When several processes are blocked, the returned result has the event next that is most likely the cause.
 */
export const explainTraces = (
  unmatchedResults: readonly SegmentResult[],
  spec: DeclaredSpec,
  session: ExplainSession,
): Promise<Explanations> =>
  withEvaluatorPool(session, (pooled) => explainWithPool(unmatchedResults, spec, pooled));

const explainWithPool = async (
  unmatchedResults: readonly SegmentResult[],
  spec: DeclaredSpec,
  session: ExplainSession,
): Promise<Explanations> => {
  const isDetailed = (session.reasons ?? "all") === "all";
  const groups = unmatchedResults.map((result) => [
    result,
    ...(isDetailed ? (result.alternatives ?? []) : []).map((alternative) => alternative()),
  ]);
  const events = await examineEvents(groups.flat(), spec, session);
  const rankedGroups = groups.map((group) =>
    rankBlockedEvents(
      events.examined.splice(0, group.length).map((event) => ({
        event,
        result: event.result,
        reasons: group.length > 1 ? (buildExplanation(event, spec, false).divergence?.why ?? []) : [],
      })),
    ),
  );
  // With more time, an event that was not examined might have come closest.
  const closestEvents = rankedGroups.flatMap((group) =>
    group
      .slice(0, 1)
      .map(({ event }) => ({ ...event, stop: group.find(({ event }) => event.stop)?.event.stop })),
  );
  const closest = isDetailed
    ? await addEnabledSteps(closestEvents, spec, session)
    : { examined: closestEvents.map((event) => withOmission(event, "enabled", SKIPPED)), runs: 0 };
  const explained = closest.examined.map((event, index): SegmentResult => {
    const blockedEvents = (rankedGroups[index] ?? []).slice(1).flatMap(({ result, reasons }) => {
      const step = result.trace.events[result.matched];
      return step === undefined ? [] : [toWaitingEvent(step, { reasons }, spec)];
    });
    const waiting = isDetailed ? [...blockedEvents, ...(unmatchedResults[index]?.waitingEvents ?? [])] : [];
    return {
      ...event.result,
      explanation: { ...buildExplanation(event, spec, session.reasons !== "none"), waiting },
    };
  });
  const triesEarlier = isDetailed && session.includeLikelyCauses !== false;
  const withEarlier = triesEarlier
    ? await addEarlierReasons(explained, spec, session, (trials, trialSession) =>
        explainWithPool(trials, spec, { ...trialSession, reasons: "eventOnly", includeLikelyCauses: false }),
      )
    : { explained, earlierOrders: [], runs: 0 };
  const withObstacles = isDetailed
    ? await addSilentObstacles(withEarlier, closest.examined, spec, session)
    : withEarlier;
  const runs = events.runs + closest.runs + withObstacles.runs;
  if (session.includeLikelyCauses === false) return { explained: withObstacles.explained, runs };
  const reachedLimits = closest.examined.map(
    ({ stop }) => stop?.cause === "timeout" || stop?.cause === "memory",
  );
  const withCauses = await addLikelyCauses(withObstacles, reachedLimits, spec, session);
  return { explained: withCauses.explained, runs: runs + withCauses.runs };
};

const NOT_REACHED = "the history was refuted without finding an order of the operations before this one";
const NOT_ALL_ORDERS = "the history was refuted without trying every order";
const NOT_ALL_STATES = "they were ruled out without being listed";
const SKIPPED = "this analysis was skipped";

/** Returns why the search may not have visited all states that match the events before the mismatch. */
const unlistedStatesReason = ({ merged, search }: SegmentResult): string | undefined => {
  if (merged !== undefined) return NOT_ALL_ORDERS;
  return search.reductions.includes("projection") ? NOT_ALL_STATES : undefined;
};

/** Returns the number of successors to examine for each event: 6,000 for up to 50 events, and fewer for more. */
const successorLimit = (eventCount: number): number =>
  Math.max(500, Math.min(6_000, Math.floor(300_000 / eventCount)));

const examineEvents = async (
  results: readonly SegmentResult[],
  spec: DeclaredSpec,
  session: ExplainSession,
) => {
  const { reasons = "all" } = session;
  const wantsParts = reasons === "all" || reasons === "eventOnly";
  const asked = results.filter(({ matched, merged }) => matched >= 0 && merged?.isReached !== false);
  const limit = successorLimit(asked.length);
  const answer =
    asked.length === 0 ? undefined : await whyNot({ results: asked, wantsParts, limit }, spec, session);
  const answers = new Map(asked.map((result, index) => [result, answer?.findings[index]]));
  const examined = results.map((result): Examined => {
    if (result.merged?.isReached === false) return { result, findings: noFindings(NOT_REACHED) };
    const found = { result, findings: answers.get(result) };
    const event = withOmission(found, "states", unlistedStatesReason(result));
    if (answers.has(result) && event.findings === undefined && answer?.stop !== undefined)
      return { result, findings: noFindings(describeStop(answer.stop).reason), stop: answer.stop };
    return wantsParts ? event : withOmission(event, "guards", SKIPPED);
  });
  return { examined, runs: answer?.runs ?? 0 };
};

/** Listing the other actions is optional and may never end, so it has a shorter time limit. */
const ENABLED_STEPS_SECONDS = 60;

const addEnabledSteps = async (events: readonly Examined[], spec: DeclaredSpec, session: ExplainSession) => {
  const asked = events.filter(({ findings }) => findings !== undefined && findings.states.length > 0);
  const header = asked[0]?.result.trace.header;
  if (header === undefined) return { examined: events, runs: 0 };
  const queries = asked.map(({ result, findings }) => ({
    states: findings?.states ?? [],
    isSummary: true,
    hasOmittedChoices: result.frontier?.hasOmittedChoices,
  }));
  const timeoutSeconds = Math.min(session.timeoutSeconds ?? Infinity, ENABLED_STEPS_SECONDS);
  const limit = successorLimit(asked.length);
  // The steps have the picks that the events log.
  const vocabulary = completeVocabulary(
    asked.map(({ result }) => eventSegment(result)),
    spec,
    session.vocabulary,
  );
  const answer = await listSteps({ header, queries, limit }, spec, {
    ...session,
    timeoutSeconds,
    vocabulary,
  });
  const indexes = new Map(asked.map((event, index) => [event, index]));
  const examined = events.map((event): Examined => {
    const index = indexes.get(event);
    if (index === undefined || event.findings === undefined) return event;
    if (!answer.ok)
      return { ...withOmission(event, "enabled", describeStop(answer.stop).reason), stop: answer.stop };
    const list = itemAt(answer.value, index);
    const reason = describeOmissions(list, "there are too many to list");
    return withOmission(
      { ...event, findings: { ...event.findings, enabled: list.steps } },
      "enabled",
      reason,
    );
  });
  return { examined, runs: answer.runs };
};

const withOmission = (event: Examined, what: IncompletePart["what"], reason: string | undefined): Examined =>
  event.findings === undefined || reason === undefined
    ? event
    : {
        ...event,
        findings: { ...event.findings, incomplete: [...event.findings.incomplete, { what, reason }] },
      };

/** The hints need an analysis of the values in the whole spec, so they are only added if they may be shown. */
const buildExplanation = (
  { result, findings, stop }: Examined,
  spec: DeclaredSpec,
  hasHints: boolean,
): Explanation => {
  if (findings === undefined) return { divergence: null, boundReached: false, isComplete: true };
  const divergence = withMerging(explainDivergence(result, spec, findings), result);
  return {
    divergence: divergence && hasHints ? withLimitingConstants(divergence, result, spec) : divergence,
    boundReached: findings.boundReached,
    isComplete: stop === undefined && !findings.hasFailed,
  };
};

/** The obstacles are those in the order whose reasons the report gives first. */
const addSilentObstacles = async (
  { explained: results, earlierOrders, runs }: WithEarlierReasons,
  examined: readonly Examined[],
  spec: DeclaredSpec,
  session: ExplainSession,
): Promise<WithEarlierReasons> => {
  const reordered = earlierOrders
    .filter((order) => order !== undefined)
    .filter((order) => silentRulesBefore(order, spec).length > 0);
  const earlier = await examineEvents(reordered, spec, { ...session, reasons: "none" });
  const events = results.map((result, index) => {
    const order = earlierOrders[index] ?? result;
    const { findings } = earlier.examined[reordered.indexOf(order)] ?? itemAt(examined, index);
    return { result: order, states: findings?.states ?? [] };
  });
  const found = await findSilentObstacles(events, spec, session);
  const explained = results.map((result, index): SegmentResult => {
    const [silentObstacles = [], { explanation }] = [found.obstacles[index], result];
    if (explanation === undefined) return result;
    // The state may match, so that only the required steps are missing.
    const divergence =
      silentObstacles.length === 0
        ? explanation.divergence
        : { ...(explanation.divergence ?? createUnexplainedDivergence(result)), silentObstacles };
    const isComplete = explanation.isComplete && found.isComplete;
    return { ...result, explanation: { ...explanation, divergence, isComplete } };
  });
  return { explained, earlierOrders, runs: runs + earlier.runs + found.runs };
};

const withMerging = (divergence: Divergence | null, { merged }: SegmentResult): Divergence | null => {
  if (divergence === null || merged === undefined) return divergence;
  const { isReached, valueAt } = merged;
  return {
    ...divergence,
    merged: { values: merged.values.map((index) => canonicalText(valueAt(index))), isReached },
    // The states at the end of the path differ only in the order of values that do not matter.
    why: divergence.why.slice(0, isReached ? 1 : 0),
    ...(!isReached && { summary: "no valid order of the history includes this operation" }),
  };
};

const addLikelyCauses = async (
  { explained: results, earlierOrders }: WithEarlierReasons,
  enumerationFailedFlags: readonly boolean[],
  spec: DeclaredSpec,
  session: ExplainSession,
) => {
  const suffixes = results.map((result, index) => {
    const divergence = result.explanation?.divergence ?? null;
    // For an initial state, the expected values are a sufficient explanation.
    if (divergence === null || divergence.initial === true || result.merged !== undefined) return undefined;
    return {
      result: trimToSuffix(earlierOrders[index] ?? result),
      enumerationFailed: enumerationFailedFlags[index] === true,
    };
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
    const { likelyCauses, tlcFailure, isTransient } = outcome;
    const isComplete = explanation.isComplete && !isTransient;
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
    { kind: "missing", event: step.event.seq, line: step.line, file: step.file, text, rest: 0, whole: false },
    ...(causes ?? []).filter(({ kind }) => kind !== "extra"),
  ];
};

/** The maximum total length of the states from which corrections are tried. */
const MAX_START_CHARACTERS = 200_000;

/** Returns the suffix of a long trace that is relevant to the unmatched step. */
const trimToSuffix = (result: SegmentResult): SegmentResult => {
  const { trace, matched, frontier } = result;
  // Searching a trace with a large frontier again would take as long as the first search, so start from the
  // sampled frontier states instead.
  const checkpoint =
    frontier && frontier.count > frontier.states.length
      ? { matched, states: frontier.states }
      : result.prefixStates;
  const start = checkpoint && listedStates(takeStates(checkpoint.states, MAX_START_CHARACTERS));
  if (checkpoint === undefined || start == null || start.length === 0) return result;
  return {
    ...result,
    trace: { ...trace, start, events: trace.events.slice(checkpoint.matched) },
    matched: matched - checkpoint.matched,
  };
};
