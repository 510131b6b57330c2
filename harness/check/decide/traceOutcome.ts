import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { isIndeterminate } from "../../../traces/ordering/times.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { ActionCount, CheckReport, SilentReport, TraceReport } from "../checkReport.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import type { TraceStats } from "../assemble/traceStats.ts";
import { findLostModelValues } from "../convert/values/lostModelValues.ts";
import { countSilentSteps, locateCycles, type LocatedCycle } from "../matcher/silentSteps.ts";
import { unnumberedStepsOf } from "../search/runEvents.ts";
import type { SegmentResult, SwappedOperations, InconclusiveReason } from "../search/segmentResult.ts";
import { createTraceCoverage, type CoverageCounts } from "../coverage/coverage.ts";
import { takesStep, UNNAMED } from "./takenSteps.ts";
import { classifyFinding, NO_SEARCH, type Finding } from "./traceVerdict.ts";
import {
  reasonFromGaps,
  reasonFromImpureSpec,
  reasonFromInitChains,
  reasonFromLostEvents,
  reasonFromMapping,
  describeUntriedCall,
  reasonFromUntriedCall,
  reasonFromUnsubscripted,
  reasonFromUntypedList,
  withTypeHint,
} from "./inconclusiveReasons.ts";
import { toEventLevelResult, type EventLevelResult } from "./eventLevelResult.ts";
import type { RunNames } from "../read/run.ts";
import type { Problem } from "../../../traces/problem.ts";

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
  /** Set if the trace may only conform because events of one node have equal times, or none (VAC017). */
  readonly swapped?: SwappedOperations;
  /** The guesses on which the verdict of this run rests. */
  readonly doubts?: readonly Problem[];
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
export interface ValidatedTrace extends RunNames {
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
export type TraceSummary = Omit<TraceSource, "bytes" | "table">;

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
  spec: DeclaredSpec,
  plan?: CoveragePlan,
): TraceAccumulator => {
  const [actions, certainSteps] = [new Map<string, ActionCount>(), new Map<string, number>()];
  const coverage = plan && createTraceCoverage(plan);
  const cycles: LocatedCycle[] = [];
  let matched = 0;
  let stuttering = 0;
  let silentSteps = 0;
  let canAllStutter = true;
  let hitSilentBound = false;
  let hasPostponed = false;
  let silent: SilentReport | undefined;
  let search: SearchSummary | undefined;
  let lastSegment: LastSegment | undefined;
  const add: TraceAccumulator["add"] = (result) => {
    countSteps(result, { actions, certainSteps }, coverage);
    silentSteps += countSilentSteps(result.silent);
    cycles.push(...locateCycles(result));
    hitSilentBound ||= result.hitSilentBound || (hasPostponed && result.needsEarlySteps === true);
    hasPostponed ||= result.hasPostponed === true;
    const eventResult = toEventLevelResult({ ...result, hitSilentBound }, spec);
    const hasUnknownPast = lastSegment === undefined && result.input.start !== undefined;
    const untriedCall = lastSegment?.untriedCall ?? describeUntriedCall(result.input, hasUnknownPast, spec);
    lastSegment = { result: withEarlierCaveats(result, lastSegment?.result), eventResult, untriedCall };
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
    const details = toLoggedValues(source, {
      facts: source.stats,
      idle: canAllStutter,
      ...(lastSegment.result.isStartInitial === true && { isStartInitial: true as const }),
      expected: source.header.expect !== undefined,
      actions: Object.fromEntries(actions),
      silentSteps,
      circles: cycles,
      ...(coverage && { coverage: coverage.counts() }),
      ...(likelyCauseFailure !== undefined && { untried: likelyCauseFailure }),
      ...(violatedProperties.length > 0 && { violated: violatedProperties }),
    });
    const totals = { matched, stuttering, silent, search, certainSteps };
    const { swapped } = lastSegment.result;
    return {
      report: buildTraceReport(source, lastSegment, totals, spec),
      ...details,
      ...(swapped && { swapped }),
    };
  };
  return { add, matched: () => matched, outcome };
};

/** An obligation that could not be checked in one segment remains unchecked for the whole trace. */
const withEarlierCaveats = (result: SegmentResult, earlier: SegmentResult | undefined): SegmentResult => ({
  ...result,
  isStartInitial: (earlier ?? result).isStartInitial,
  doubt: result.outcome === "accepted" ? (earlier?.doubt ?? result.doubt) : result.doubt,
  swapped: earlier?.swapped ?? result.swapped,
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

interface StepCounts {
  readonly actions: Map<string, { -readonly [Counter in keyof ActionCount]: ActionCount[Counter] }>;
  /** The counts without the operations that may have had no effect. */
  readonly certainSteps: Map<string, number>;
}

/** Adds the steps of a segment's matched prefix to the counts per action and to the branch coverage. */
const countSteps = (
  result: SegmentResult,
  { actions, certainSteps }: StepCounts,
  coverage: ReturnType<typeof createTraceCoverage> | undefined,
): void => {
  const increment = (name: string, counter: keyof ActionCount, times = 1): void => {
    let counts = actions.get(name);
    if (counts === undefined) actions.set(name, (counts = { matched: 0 }));
    counts[counter] = (counts[counter] ?? 0) + times;
  };
  const prefix = unnumberedStepsOf(result.trace).slice(0, Math.max(0, result.matched));
  for (const { event, optional, checkedEvent } of prefix) {
    if (checkedEvent !== undefined) continue;
    const name = event.action ?? UNNAMED;
    increment(name, optional === undefined ? "matched" : "optional");
    if (!isIndeterminate(event) && optional?.isAlwaysSkipped !== true)
      certainSteps.set(name, (certainSteps.get(name) ?? 0) + 1);
  }
  for (const { action, times } of result.silent) increment(action, "silent", times);
  if (coverage === undefined) return;
  // An operation without effect takes no branch, and the path through merged logs ends with a complete event.
  const steps = prefix.filter(({ optional }) => optional?.isAlwaysSkipped !== true).length;
  const stepsOnPath = result.branches?.filter((step) => step.silent !== true).length;
  coverage.add({ matched: stepsOnPath ?? steps, branches: result.branches ?? [] });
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
  /** Describes a call that was not tried in this or an earlier segment. */
  readonly untriedCall: string | undefined;
}

interface Totals extends Pick<TraceReport, "matched" | "silent">, Pick<StepCounts, "certainSteps"> {
  readonly stuttering: number;
  readonly search: SearchSummary;
}

/** Puts the logged values in place of those that `values` in the config file gave to TLC. */
const toLoggedValues = <Part>({ mapping }: TraceSummary, part: Part): Part =>
  mapping?.restore?.(part) ?? part;

/** Returns why the witness or the refutation may prove nothing, or why there is neither. */
const listReasons = (
  source: TraceSummary,
  { result, eventResult, untriedCall }: LastSegment,
  spec: DeclaredSpec,
): Finding["reasons"] => {
  const { divergence, doubt: ofSilentBound } = eventResult;
  const ofSearch = result.doubt && withTypeHint(result.doubt, result, spec);
  const doubts =
    divergence === null
      ? [result.outcome === "accepted" ? reasonFromGaps(source) : undefined, ofSearch]
      : [
          ofSearch,
          ofSilentBound,
          reasonFromLostEvents(divergence, result, source.file),
          reasonFromImpureSpec(spec),
          reasonFromInitChains(divergence, result),
          reasonFromUntriedCall(divergence, untriedCall),
          reasonFromUnsubscripted(divergence, result, spec),
          reasonFromUntypedList(divergence, result, source, spec),
        ];
  if (doubts.some(Boolean) || result.outcome === "unknown") return toLoggedValues(source, doubts);
  // This needs an analysis of the spec, so it comes last. Its reason already has the logged values.
  return [reasonFromMapping(divergence, source)];
};

const buildTraceReport = (
  source: TraceSummary,
  lastSegment: LastSegment,
  { matched, stuttering, silent, search, certainSteps }: Totals,
  spec: DeclaredSpec,
): TraceOutcome["report"] => {
  const {
    header: { expect },
    events,
    gap,
    midRunStart,
  } = source;
  const { result, eventResult } = lastSegment;
  const { verdict, ...decided } = classifyFinding({
    hasWitness: result.outcome === "accepted",
    divergence: toLoggedValues(source, eventResult.divergence ?? undefined),
    reasons: listReasons(source, lastSegment, spec),
    search,
  });
  const { waiting = [] } = result.explanation ?? {};
  return {
    verdict,
    events: events + (gap?.skipped ?? 0) + (midRunStart?.gap.skipped ?? 0),
    matched,
    ...decided,
    ...source.stats.responses,
    ...(verdict === "conforms" && !takesStep(certainSteps, stuttering, spec) && { stepless: true }),
    ...(verdict === "conforms" && result.dependsOnOrder && { dependsOnOrder: true }),
    ...toLoggedValues(source, {
      ...(silent && { silent }),
      ...(stuttering > 0 && { stuttering }),
      ...(verdict === "diverges" && waiting.length > 0 && { waiting }),
      ...(verdict === "inconclusive" && result.stuck && { stuck: result.stuck }),
      ...reportPending(result),
      ...(verdict === "inconclusive" && locateEvaluationError(result, spec)),
      ...(expect && {
        expected: {
          line: expect.line,
          mistake: expect.mistake,
          met: expect.line === decided.divergence?.line,
        },
      }),
    }),
  };
};

const locateEvaluationError = (
  { evaluationError, trace }: SegmentResult,
  spec: DeclaredSpec,
): Pick<TraceReport, "fault"> => {
  const traceEvent = trace.events[(evaluationError?.event ?? 0) - 1];
  if (evaluationError === undefined || traceEvent === undefined) return {};
  const { line, file, event } = traceEvent;
  const { seq, action = null, args = {} } = event;
  const kind = evaluationError.kind ?? (findLostModelValues(trace, spec) && "lost-model-values");
  return {
    fault: {
      ...evaluationError,
      ...(kind && { kind }),
      line,
      ...(file !== undefined && { file }),
      event: seq,
      action,
      args,
    },
  };
};

/** Withdraws what the search has found for a run. The reason follows "all events match the spec, but", or the place of the mismatch. */
export const toInconclusive = (
  file: string,
  outcome: TraceOutcome,
  doubt: InconclusiveReason & Pick<TraceReport, "doubt">,
): TraceOutcome => {
  const { divergence, expected, search = NO_SEARCH, ...report } = outcome.report;
  const finding = divergence
    ? `${divergence.file ?? file}:${divergence.line} does not match the spec`
    : "all events match the spec";
  const decided = classifyFinding({
    hasWitness: report.verdict === "conforms",
    divergence,
    reasons: [{ ...doubt, reason: `${finding}, but ${doubt.reason}` }],
    search,
  });
  const unmet = expected && { expected: { ...expected, met: false } };
  return { ...outcome, causeKey: undefined, report: { ...report, ...NO_VERDICT, ...decided, ...unmet } };
};

/** Removes the details that only a conclusive verdict has. */
const NO_VERDICT = {
  waiting: undefined,
  broken: undefined,
  findings: undefined,
  dependsOnOrder: undefined,
};

export const addDoubt = (outcome: TraceOutcome, doubt: Problem): TraceOutcome => ({
  ...outcome,
  doubts: [...(outcome.doubts ?? []), doubt],
});
