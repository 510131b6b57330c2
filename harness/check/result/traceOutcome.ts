import { isUnsuccessfulHistory } from "../../../traces/histories/failedOperations.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type {
  ActionCount,
  InconclusiveCause,
  CheckReport,
  SearchReport,
  SilentReport,
  TraceReport,
  Divergence,
} from "../checkReport.ts";
import { createTraceCoverage, type CoverageCounts } from "./coverage.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import {
  locateCycles,
  type LocatedCycle,
  buildSilentReport,
  applySilentBound,
  planSilentStepsOf,
  withRequiredSteps,
} from "../module/silentSteps.ts";
import { invocationLineOf } from "../../../traces/histories/operations.ts";
import { createUnexplainedDivergence } from "../explain/divergence.ts";
import { explainUnmetObligations } from "../explain/unmetObligations.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import type { TraceSource } from "../input/traceSource.ts";
import type { TraceStats } from "../input/traceStats.ts";
import { countCompleteEvents, isStateAssertion, type ExpandedStep } from "../input/composition.ts";
import { isRejectedValue, withClientAdvice } from "../../../traces/recorder/rejectedValue.ts";

/**
 * The result of validating one trace, including its contribution to the totals. It does not depend on the
 * file name. Serialized as JSON.
 */
export interface TraceOutcome {
  readonly report: Omit<TraceReport, "file">;
  /** Statistics about the trace's events, for the vacuity analysis. */
  readonly facts: TraceStats;
  /** Whether every event can be matched by a stuttering step. */
  readonly idle: boolean;
  /** Why the possible cause of the divergence could not be determined (INC070). */
  readonly untried?: string;
  /**
   * For a trace that does not match, the properties that ruled out some step. Without them, more of the trace
   * might match.
   */
  readonly violated?: readonly string[];
  /** Set if the logged start is an initial state of the spec, so that nothing is assumed. */
  readonly isStartInitial?: true;
  /** Set in the cache if the file has no header. A config file with `fromLog` reads such a file as a log. */
  readonly isHeaderless?: true;
  /** Whether this is a negative trace, whose header expects a divergence. */
  readonly expected: boolean;
  /** The action counts for the matched prefix. */
  readonly actions: CheckReport["actions"];
  /** The number of silent steps. The report may list fewer. */
  readonly silentSteps: number;
  /** The cycles of silent steps. */
  readonly circles: readonly LocatedCycle[];
  /** Present if coverage was requested. */
  readonly coverage?: CoverageCounts;
  /** Set if the run was grouped by its cause before the report was explained further, or abridged. */
  readonly causeKey?: string;
}

/** A trace, or a run with several logs, and its outcome. */
export interface ValidatedTrace {
  readonly file: string;
  readonly outcome: TraceOutcome;
  /** If the logs have several runs, a number that orders them, and that is the same in all shards. */
  readonly position?: number | undefined;
}

/** Adds up action counts. The result is sorted by action name. */
export const sumActions = (parts: readonly CheckReport["actions"][]): CheckReport["actions"] => {
  const counts = new Map<string, ActionCount>();
  for (const actions of parts)
    for (const [name, { matched, optional = 0, silent = 0 }] of Object.entries(actions)) {
      const previous = counts.get(name) ?? { matched: 0 };
      counts.set(name, {
        matched: previous.matched + matched,
        ...((previous.optional ?? optional) > 0 && { optional: (previous.optional ?? 0) + optional }),
        ...((previous.silent ?? silent) > 0 && { silent: (previous.silent ?? 0) + silent }),
      });
    }
  return Object.fromEntries([...counts].toSorted(([left], [right]) => (left < right ? -1 : 1)));
};

/** A cache of verdicts from earlier checks (harness/tlc/cache). Only conclusive verdicts are cached. */
export interface VerdictStore {
  /**
   * Returns the cached outcome for the current content of a trace file, or undefined if the file must be
   * validated.
   */
  readonly find: (file: string) => Promise<TraceOutcome | undefined>;
  /** Caches the outcome for files with this SHA-256 digest. */
  readonly save: (digest: string, outcome: TraceOutcome) => void;
}

/** Accumulates the results of one trace's segments, in order. */
export interface TraceAccumulator {
  readonly add: (result: SegmentResult) => void;
  /** Returns the number of events matched so far. */
  readonly matched: () => number;
  /**
   * Returns the outcome. Call it after the last segment, or after the first segment that was not accepted.
   */
  readonly outcome: () => TraceOutcome;
}

/** The information about a trace that is available without running TLC. */
export type TraceSummary = Omit<TraceSource, "bytes" | "read">;

type SearchSummary = SegmentResult["search"];

const mergeSearchSummaries = (
  total: SearchSummary | undefined,
  { mode, reductions, moves }: SearchSummary,
): SearchSummary => ({
  mode,
  reductions: [...new Set([...(total?.reductions ?? []), ...reductions])],
  moves: (total?.moves ?? 0) + moves,
});

export const createTraceAccumulator = (
  source: TraceSummary,
  spec: LoadedSpec,
  plan?: CoveragePlan,
): TraceAccumulator => {
  const actions = new Map<string, ActionCount>();
  const coverage = plan && createTraceCoverage(plan);
  const cycles: LocatedCycle[] = [];
  let matched = 0;
  let stuttering = 0;
  let silentSteps = 0;
  let canAllStutter = true;
  let hitSilentBound = false;
  let silent: SilentReport | undefined;
  let search: SearchSummary | undefined;
  let lastSegment: LastSegment | undefined;
  const add: TraceAccumulator["add"] = (result) => {
    countSteps(result, actions, coverage);
    silentSteps += result.silent.length;
    cycles.push(...locateCycles(result));
    hitSilentBound ||= result.hitSilentBound;
    const { missingPredecessor = result.missingEvent } =
      result.trace.events[Math.max(0, result.matched)] ?? {};
    const eventResult = downgradeIfInconclusive(
      toEventLevelResult({ ...result, hitSilentBound }, spec),
      { file: source.file, missingPredecessor },
      spec,
    );
    lastSegment = { result: withEarlierCaveats(result, lastSegment?.result), eventResult };
    matched += eventResult.matched;
    stuttering += result.stuttering;
    search = mergeSearchSummaries(search, result.search);
    canAllStutter &&= result.canAllStutter;
    silent = mergeSilentReports(silent, eventResult.silent);
  };
  const outcome: TraceAccumulator["outcome"] = () => {
    if (lastSegment === undefined || search === undefined)
      throw new Error("cannot compute the outcome of a trace without segments");
    const { violated: violatedProperties = [] } = lastSegment.result;
    const { likelyCauseFailure } = lastSegment.result.explanation ?? {};
    return {
      report: buildTraceReport(source, lastSegment, { matched, stuttering, silent, search }),
      facts: source.stats,
      idle: canAllStutter,
      ...(lastSegment.result.isStartInitial === true && { isStartInitial: true }),
      expected: source.header.expect !== undefined,
      actions: Object.fromEntries(actions),
      silentSteps,
      circles: cycles,
      ...(coverage && { coverage: coverage.counts() }),
      ...(likelyCauseFailure !== undefined && { untried: likelyCauseFailure }),
      ...(violatedProperties.length > 0 && { violated: violatedProperties }),
    };
  };
  return { add, matched: () => matched, outcome };
};

/** An obligation that could not be checked in one segment remains unchecked for the whole trace. */
const withEarlierCaveats = (result: SegmentResult, earlier: SegmentResult | undefined): SegmentResult => ({
  ...result,
  isStartInitial: (earlier ?? result).isStartInitial,
  unverified: earlier?.unverified ?? result.unverified,
  untracked: [...new Set([...(earlier?.untracked ?? []), ...(result.untracked ?? [])])],
});

const reportPending = ({
  input: { order },
  pending,
  untracked = [],
}: SegmentResult): Pick<TraceReport, "pending"> => {
  if (pending === undefined || pending.length + untracked.length === 0) return {};
  const hasOtherOrders = order !== undefined && !isTotalOrder(order);
  return { pending: { obligations: pending, hasOtherOrders, ...(untracked.length > 0 && { untracked }) } };
};

/** Adds the steps of a segment's matched prefix to the counts per action and to the branch coverage. */
const countSteps = (
  result: SegmentResult,
  actions: Map<string, ActionCount>,
  coverage: ReturnType<typeof createTraceCoverage> | undefined,
): void => {
  const increment = (name: string, counter: keyof ActionCount): void => {
    const counts = actions.get(name) ?? { matched: 0 };
    actions.set(name, { ...counts, [counter]: (counts[counter] ?? 0) + 1 });
  };
  const prefix = result.trace.events.slice(0, Math.max(0, result.matched));
  for (const { event, optional, checkedEvent } of prefix)
    if (checkedEvent === undefined)
      increment(event.action ?? "(none)", optional === undefined ? "matched" : "optional");
  for (const { action } of result.silent) increment(action, "silent");
  // An operation without effect takes no branch, and the path through merged logs ends with a complete event.
  const steps = prefix.filter(({ optional }) => optional?.isAlwaysSkipped !== true).length;
  const stepsOnPath = result.branches?.filter((step) => step.silent !== true).length;
  coverage?.add({ matched: stepsOnPath ?? steps, branches: result.branches ?? [] });
};

/**
 * Turns a divergence into an inconclusive result if it proves nothing. If the spec depends on randomness,
 * time or TLC's search state, the trace might match on another attempt. If events are missing or may be out
 * of order, the real run might have matched.
 */
const downgradeIfInconclusive = (
  eventResult: EventLevelResult,
  {
    missingPredecessor,
    file: runName,
  }: { readonly file: string; readonly missingPredecessor: string | undefined },
  { warnings }: LoadedSpec,
): EventLevelResult => {
  const { divergence } = eventResult;
  const explanation = missingPredecessor ?? warnings.find(({ code }) => code === "SPC022")?.message;
  if (divergence === null || explanation === undefined) return eventResult;
  const { file = runName, line, summary } = divergence;
  const reason =
    missingPredecessor === undefined ? explanation : `${file}:${line}: ${summary}; however, ${explanation}`;
  return {
    ...eventResult,
    divergence: null,
    reason,
    cause: missingPredecessor === undefined ? "impure-spec" : "gap",
  };
};

const mergeSilentReports = (previous?: SilentReport, next?: SilentReport): SilentReport | undefined =>
  previous === undefined || next === undefined
    ? (next ?? previous)
    : {
        steps: previous.steps + next.steps,
        boundReached: next.boundReached,
        taken: [...previous.taken, ...next.taken],
      };

interface LastSegment {
  readonly result: SegmentResult;
  readonly eventResult: EventLevelResult;
}

interface Totals extends Pick<TraceReport, "matched" | "silent"> {
  readonly stuttering: number;
  readonly search: Omit<SearchReport, "decidedBy">;
}

const DECIDED_BY = { conforms: "witness", diverges: "refutation", inconclusive: null } as const;

const buildTraceReport = (
  { header: { expect }, events, gap, midRunStart }: TraceSummary,
  { result, eventResult }: LastSegment,
  { matched, stuttering, silent, search }: Totals,
): TraceOutcome["report"] => {
  const { divergence } = eventResult;
  const isAccepted = result.outcome === "accepted";
  const verdict =
    isAccepted && !gap && !midRunStart && !result.unverified
      ? "conforms"
      : divergence === null
        ? "inconclusive"
        : "diverges";
  const gapReason = withClientAdvice(describeGaps({ gap, midRunStart }));
  const { cause, reason }: Pick<TraceReport, "cause" | "reason"> = isAccepted
    ? gapReason === null
      ? (result.unverified ?? {})
      : { cause: "gap", reason: gapReason }
    : eventResult.cause === undefined
      ? result
      : eventResult;
  const { waiting: blockedEvents = [] } = result.explanation ?? {};
  return {
    verdict,
    events: events + (gap?.skipped ?? 0) + (midRunStart?.gap.skipped ?? 0),
    matched,
    ...(silent && { silent }),
    ...(stuttering > 0 && { stuttering }),
    ...(divergence === null
      ? {}
      : { divergence, ...(blockedEvents.length > 0 && { waiting: blockedEvents }) }),
    ...reportPending(result),
    ...(eventResult.mismatch && { mismatch: eventResult.mismatch }),
    search: { ...search, decidedBy: DECIDED_BY[verdict] },
    ...(verdict === "inconclusive" ? { cause, reason, ...locateEvaluationError(result) } : {}),
    ...(expect && {
      expected: { line: expect.line, mistake: expect.mistake, met: expect.line === divergence?.line },
    }),
  };
};

/** Describes the gaps in a log whose other events all match. */
const describeGaps = ({ gap, midRunStart }: Pick<TraceSource, "gap" | "midRunStart">): string | null => {
  if (gap !== undefined && isUnsuccessfulHistory({ gap })) return gap.reason;
  if (midRunStart === undefined && gap !== undefined && isRejectedValue(gap.reason))
    return `the recorder could not write a value at ${formatGapLocation(gap)}, and all events before it match: ${gap.reason}`;
  if (midRunStart === undefined)
    return gap
      ? `the log has a gap at ${formatGapLocation(gap)}, and all events before the gap match: ${gap.reason}`
      : null;
  const end = gap === undefined ? "" : ` up to the gap at ${formatGapLocation(gap)} (${gap.reason})`;
  return `the log starts mid-run (line ${midRunStart.gap.line}: ${midRunStart.gap.reason}); all events match from the state at line ${midRunStart.line}${end}`;
};

const formatGapLocation = ({ file, line }: NonNullable<TraceSource["gap"]>): string =>
  file === undefined ? `line ${line}` : `${file}:${line}`;

const locateEvaluationError = ({ evaluationError, trace }: SegmentResult): Pick<TraceReport, "fault"> => {
  const traceEvent = trace.events[(evaluationError?.event ?? 0) - 1];
  if (evaluationError === undefined || traceEvent === undefined) return {};
  const { line, file, event } = traceEvent;
  const { seq, action = null, args = {} } = event;
  return {
    fault: { ...evaluationError, line, ...(file !== undefined && { file }), event: seq, action, args },
  };
};

/** The result for a segment in terms of logged events rather than spec steps. */
interface EventLevelResult extends Pick<TraceReport, "mismatch" | "matched" | "silent"> {
  readonly divergence: Divergence | null;
  /** Why the mismatch is inconclusive. */
  readonly cause?: InconclusiveCause;
  readonly reason?: string;
}

/**
 * Converts a segment result from spec steps to logged events. TLC matches the individual steps of composed
 * events and the silent steps between them. In the converted result, an event counts once, when its last step
 * has matched, and a divergence identifies the file and the step. A mismatch is inconclusive if the bound on
 * silent steps excluded further states.
 */
export const toEventLevelResult = (result: SegmentResult, spec: LoadedSpec): EventLevelResult => {
  const { trace, matched, outcome, silent, cycles, hitSilentBound, explanation } = result;
  // The search determines the verdict, so a failed explanation does not change it.
  const divergence =
    (result.unmet && explainUnmetObligations(result, result.unmet, spec)) ??
    explanation?.divergence ??
    (outcome === "rejected" ? createUnexplainedDivergence(result) : null);
  const plan = planSilentStepsOf([trace], spec);
  // Only the explanation looks beyond a bound that the user specified.
  const boundReached = plan?.isExplicit === true ? explanation?.boundReached === true : hitSilentBound;
  // An event that the search left for after a gap has not been matched.
  const isLeftOut = ({ isOptional, optional }: ExpandedStep): boolean =>
    outcome === "accepted" && isOptional === true && optional?.isAlwaysSkipped === true;
  const counts = {
    matched: countCompleteEvents(
      trace.events.slice(0, Math.max(0, matched)).filter((step) => !isLeftOut(step)),
    ),
    ...(plan && {
      silent: buildSilentReport({ trace, silent, cycles }, divergence !== null && boundReached),
    }),
  };
  // There is no such event if the trace has no valid initial state.
  const step = trace.events[matched];
  const { file, part, checkedEvent, silentRules } = step ?? {};
  const invoked = step && invocationLineOf(step);
  const locatedDivergence = divergence && {
    ...divergence,
    ...(file !== undefined && { file }),
    ...(invoked !== undefined && { invoked }),
    ...(part && { part }),
    ...(step && isStateAssertion(step) && { assertion: true as const }),
    ...(checkedEvent && { action: checkedEvent.action ?? null, args: checkedEvent.args ?? {} }),
  };
  if (locatedDivergence === null || plan === undefined) return { ...counts, divergence: locatedDivergence };
  const boundedResult = applySilentBound(withRequiredSteps(locatedDivergence, silentRules), {
    plan,
    boundReached,
  });
  return "reason" in boundedResult
    ? { ...counts, divergence: null, cause: "silent-bound", mismatch: locatedDivergence, ...boundedResult }
    : { ...counts, ...boundedResult };
};
