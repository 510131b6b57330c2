import { isOperation } from "../../../traces/ordering/times.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import { createLoggedValueReader, type EncodedValue, type ValueReader } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  readEvaluationFailure,
  formatEvaluationError,
  type EvaluationFailure,
} from "../../spec/generate/runModule.ts";
import type { SearchReport, BlockedEvent } from "../checkReport.ts";
import { toWaitingEvent } from "./waitingEvent.ts";
import { groupSteps, type Segment } from "../convert/composition.ts";
import { initialStatesFailure, unknownInitialStateReason } from "../matcher/initialValues.ts";
import { parseStep } from "./stepLabels.ts";
import { toSilentCycle, planSilentSteps } from "../matcher/silentSteps.ts";
import { withObligations, type ObligationOutput } from "./obligationOutput.ts";
import {
  assertValidOrder,
  completeOrder,
  stepsInOrder,
  withStepsInOrder,
  type RunEvents,
} from "./runEvents.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";
import type { AnomalyOutput, MergedOutput } from "./mergedRefutation.ts";
import type { SegmentResult } from "./segmentResult.ts";
import type { FurthestPointUpdate } from "./furthestPoint.ts";
import type { SlowChoice } from "./slowChoice.ts";
import { slowSearchWarning, type StateCounts } from "./slowSearch.ts";
import { elementsOf, lazyStates, listedStates } from "./states.ts";
import { buildWitnessSteps } from "./witness.ts";

/**
 * The JSON that Result.java prints for a run. Events are identified by index, and states and labels by their
 * index in `values`.
 */
export interface SearchOutput {
  readonly run: number;
  readonly values: readonly EncodedValue[];
  /**
   * How the search ended. `failure` means that it ran to completion but TLC could not evaluate some step. The
   * last two values are resource limits.
   */
  readonly end: "witness" | "exhausted" | "failure" | "OutOfTime" | "OutOfMemoryError";
  /** Whether the default bound on silent steps hid any state. */
  readonly isBounded?: boolean;
  readonly hasPostponed?: true;
  readonly needsEarlySteps?: true;
  readonly moves: number;
  /** The duration of the search, rounded down. */
  readonly seconds?: number;
  readonly reductions?: SearchReport["reductions"];

  /** The events of the witness, or of the longest matching path. Absent if there is no initial state. */
  readonly order?: readonly number[];
  /** The indeterminate operations in `order` that had no effect. */
  readonly skipped?: readonly number[];
  /**
   * The silent steps on the path. Each has the number of preceding events, the step of the next event that it
   * precedes, its label, and how often it is taken in a row.
   */
  readonly silent?: readonly (readonly [events: number, step: number, label: number, times: number])[];
  /** The events on the path that name no action and can be stuttering steps. */
  readonly stuttering?: readonly number[];
  /**
   * The cycles of silent actions, each with the event before which it was found and the numbers of its action
   * occurrences.
   */
  readonly cycles?: readonly (readonly [event: number, actions: readonly number[]])[];
  readonly nameOrder?: SegmentResult["nameOrder"];
  /** The number of states visited per event, for the slow-search warning. */
  readonly width?: StateCounts;
  /** The branches of each step on the path, if coverage is measured. */
  readonly branches?: SegmentResult["branches"];

  /**
   * The next three fields describe a witness: all final states if the trace continues, whether every step can
   * be a stuttering step, and the states on the path.
   */
  readonly ends?: readonly number[];
  readonly isIdle?: boolean;
  readonly states?: readonly number[];

  /** The indexes of the properties that ruled out any step or initial state. */
  readonly violated?: readonly number[];
  /** The candidate next events after the path, none of which is enabled. */
  readonly blocked?: readonly BlockedEventOutput[];
  /** The states after a prefix of the path. */
  readonly earlier?: { readonly events: number; readonly states: readonly number[] };
  /**
   * The event after the path at which obligations are unmet or, if every interleaving must match, a candidate
   * next event that is not enabled.
   */
  readonly mismatch?: number;
  readonly failure?: SearchFailure;
  /** Present if the cfg has obligations and the events match. */
  readonly obligations?: ObligationOutput;
  readonly anomaly?: AnomalyOutput;
  readonly merged?: MergedOutput;
  readonly partition?: SegmentResult["partition"];
  /** Whether the logged start is an initial state of the spec. */
  readonly isStartInitial?: boolean;
}

/** Asks why a history was refuted, instead of whether it matches. */
export interface AnomalyRequest {
  /** The events of the longest linearization, and then the blocked operation. */
  readonly path: readonly number[];
  readonly shrinks: boolean;
  /** Whether the segment is only one partition of the history. */
  readonly isPartition: boolean;
}

interface BlockedEventOutput {
  readonly event: number;
  /** The first step of the event that is not enabled. */
  readonly step: number;
  /** False if an independent partition of the run was rejected and the event is not in that partition. */
  readonly isSuspect: boolean;
  readonly violated: readonly number[];
  readonly count: number;
  /** Whether the states allow no silent step, because the earlier steps of the event were skipped. */
  readonly isDirect: boolean;
  readonly hasSilentSteps: boolean;
  readonly states: readonly number[];
  readonly hasOmittedChoices: boolean;
}

interface SearchFailure extends EvaluationFailure {
  /** The event that could not be evaluated. Absent if the error occurred in the initial states. */
  readonly event?: number;
  readonly step?: number;
}

export interface SearchedRun {
  readonly segment: Segment;
  readonly events: RunEvents;
  readonly mode: SearchReport["mode"];
  /** Whether to search for an interleaving that does not match, instead of one that does. */
  readonly isEveryOrder: boolean;
  readonly anomaly?: AnomalyRequest | undefined;
}

/** The progress message that the search prints when it starts a run, and periodically afterward. */
export interface SearchProgress extends FurthestPointUpdate {
  readonly run: number;
  readonly matched: number;
  readonly moves: number;
  /** How often any search of the run, or of a part of it, has matched more than it had before. */
  readonly advances: number;
  readonly slowChoice?: SlowChoice;
}

/** Returns the output for a run whose search was killed or never started. */
export const unfinishedOutput = (run: number, progress: SearchProgress | undefined): SearchOutput => ({
  run,
  end: "OutOfTime",
  moves: progress?.moves ?? 0,
  values: [],
});

export const valueReaderOf: (output: SearchOutput) => ValueReader = memoizeByIdentity(
  ({ values }: SearchOutput) => createLoggedValueReader(values),
);

/**
 * Converts the output of the search to a result. If a resource limit was reached, the caller adds the cause.
 */
export const toSegmentResult = (
  output: SearchOutput,
  run: SearchedRun,
  spec: DeclaredSpec,
): SegmentResult => {
  const result = toMatchResult(output, run, spec);
  return output.obligations === undefined
    ? result
    : withObligations(result, output.obligations, valueReaderOf(output), spec);
};

const toMatchResult = (output: SearchOutput, run: SearchedRun, spec: DeclaredSpec): SegmentResult => {
  const { end, order, failure, mismatch } = output;
  assertValidOrder(run.events, order ?? [], end === "witness");
  // Prefer an event that only a property rules out, and then the event that was due earliest.
  const [primary, ...otherBlocked] = (output.blocked ?? [])
    .filter(
      ({ isSuspect }, _, candidates) => isSuspect || candidates.every((candidate) => !candidate.isSuspect),
    )
    .toSorted(
      (left, right) =>
        Math.sign(right.violated.length) - Math.sign(left.violated.length) || left.event - right.event,
    );
  const resultAt = (blocked: BlockedEventOutput | undefined): SegmentResult => ({
    ...pathResult(output, run, spec, blocked ?? { event: mismatch, step: 0 }),
    blockingProperties: propertyNames(
      (order === undefined ? output.violated : blocked?.violated) ?? [],
      spec,
    ),
    violated: propertyNames(output.violated ?? [], spec),
    ...(blocked && { frontier: { ...blocked, states: lazyStates(blocked.states, valueReaderOf(output)) } }),
  });
  const { merged } = output;
  if (merged !== undefined && end === "exhausted") {
    const result = merged.isReached
      ? resultAt(output.blocked?.find(({ event }) => event === merged.event))
      : unreachedResult(output, merged.event, run, spec);
    return { ...result, outcome: "rejected", merged: { ...merged, valueAt: valueReaderOf(output) } };
  }
  const result = resultAt(primary);
  if (failure !== undefined) return withFailure(result, failure, spec);
  if (end === "witness") return withWitness(result, output, spec);
  if (end !== "exhausted") return result;
  if (output.obligations?.unmet !== undefined) return { ...result, outcome: "rejected" };
  if (mismatch !== undefined) return { ...result, outcome: "rejected", hasMismatchingInterleaving: true };
  const reason = unknownInitialStateReason(result.trace, result.matched, spec);
  if (reason !== undefined) return { ...result, doubt: { cause: "open-initial-state", reason } };
  const alternatives = otherBlocked.slice(0, MAX_ALTERNATIVES).map((candidate) => (): SegmentResult => ({
    ...resultAt(candidate),
    outcome: "rejected",
  }));
  const isUnpartitioned = output.reductions?.includes("partitioning") !== true;
  return {
    ...result,
    outcome: "rejected",
    alternatives,
    partition: output.partition,
    waitingEvents: isUnpartitioned ? findWaitingEvents(output, run, spec) : [],
  };
};

/** Returns the result that blames an event which does not follow the path, or which is on the path. */
const unreachedResult = (
  output: SearchOutput,
  event: number,
  run: SearchedRun,
  spec: DeclaredSpec,
): SegmentResult => {
  const { order = [], branches } = output;
  const position = order.indexOf(event);
  const prefix = position < 0 ? order : order.slice(0, position);
  const shortened = {
    ...output,
    order: prefix,
    earlier: undefined,
    branches: position < 0 ? branches : undefined,
  };
  return { ...pathResult(shortened, run, spec, { event, step: 0 }), blockingProperties: [] };
};

/** The maximum number of other blocked events for which TLC computes an explanation. */
const MAX_ALTERNATIVES = 50;

const propertyNames = (indexes: readonly number[], spec: LoadedSpec): readonly string[] => [
  ...new Set(indexes.flatMap((index) => checkedProperties(spec)[index]?.name ?? [])),
];

/** Matches the names that can be written in a cfg without escaping. */
const PLAIN_NAME = /^[ !#-[\]-_a-~]{1,1000}$/;

/** Returns the result for the matched path, with `next` as the event that follows it. */
export const pathResult = (
  output: SearchOutput,
  { segment, events, mode }: SearchedRun,
  spec: DeclaredSpec,
  next: { readonly event: number | undefined; readonly step: number; readonly isDirect?: boolean },
): Omit<SegmentResult, "blockingProperties"> => {
  const {
    order: path = [],
    skipped = [],
    cycles = [],
    earlier: prefixStates,
    width: stateCounts,
    branches,
  } = output;
  const valueAt = valueReaderOf(output);
  const order = completeOrder(events, { order: path, skipped }, next.event);
  const steps = stepsInOrder(segment, events, order);
  /** For each position in the order, the index of that event's first step in `trace`. */
  const offsets = [0];
  for (const { index } of order) offsets.push((offsets.at(-1) ?? 0) + events.stepCountOf(index));
  const stepCount = (count: number): number => offsets[count] ?? 0;
  const plan = planSilentSteps(spec);
  const matched = output.end === "witness" ? steps.length : stepCount(path.length) + next.step;
  const direct = next.isDirect === true ? steps[matched] : undefined;
  const trace = withStepsInOrder(
    segment,
    direct ? steps.with(matched, { ...direct, followsStateCheck: true }) : steps,
  );
  // A first event without an action may log the initial state, which is not a step.
  const initialEvent = segment.start === undefined ? path[0] : undefined;
  return {
    input: segment,
    trace,
    order,
    outcome: "unknown",
    hitSilentBound: output.isBounded === true,
    hasPostponed: output.hasPostponed,
    needsEarlySteps: output.needsEarlySteps,
    isStartInitial: output.isStartInitial,
    canAllStutter: false,
    finalStates: [],
    matched: output.order === undefined ? -1 : matched,
    search: { mode, moves: output.moves, reductions: output.reductions ?? [] },
    searchSeconds: output.seconds,
    silent: silentStepsOf(output, stepCount, spec),
    cycles: cycles.map(([event, actions]) =>
      toSilentCycle(stepCount(order.findIndex(({ index }) => index === event)) + 1, actions, plan),
    ),
    stuttering: (output.stuttering ?? []).filter((event) => event !== initialEvent).length,
    ...(branches && { branches }),
    ...(output.nameOrder && { nameOrder: output.nameOrder.filter((name) => PLAIN_NAME.test(name)) }),
    ...(prefixStates && {
      prefixStates: {
        matched: stepCount(prefixStates.events),
        states: lazyStates(prefixStates.states, valueAt),
      },
    }),
    ...(stateCounts && { slowSearchWarning: slowSearchWarning(stateCounts, valueAt, trace, spec) }),
  };
};

/** `stepCount` returns the number of steps of the first events of the path. */
const silentStepsOf = (
  output: SearchOutput,
  stepCount: (events: number) => number,
  spec: DeclaredSpec,
): SegmentResult["silent"] => {
  const occurrences = labelledOccurrences(spec);
  return (output.silent ?? []).flatMap(([count, step, label, times]) => {
    const parsedStep = parseStep(valueReaderOf(output)(label), occurrences);
    return parsedStep === null
      ? []
      : [{ before: stepCount(count) + step + 1, ...parsedStep, ...(times > 1 && { times }) }];
  });
};

const STATE_TOO_LARGE =
  "this trace is validated in segments, and the state at a segment boundary contains a set that is too large to carry over";

const withWitness = (result: SegmentResult, output: SearchOutput, spec: LoadedSpec): SegmentResult => {
  const { ends = [], isIdle: canAllStutter, states } = output;
  const decode = (indexes: readonly number[]): ReturnType<typeof listedStates> =>
    listedStates(indexes.map((index) => elementsOf(valueReaderOf(output)(index))));
  const finalStates = decode(ends);
  if (finalStates === null)
    return { ...result, doubt: { cause: "state-too-large", reason: STATE_TOO_LARGE } };
  const witness = states && buildWitnessSteps(result, decode(states) ?? [], spec);
  return {
    ...result,
    outcome: "accepted",
    finalStates,
    canAllStutter: canAllStutter === true,
    ...(witness && { witness }),
  };
};

const withFailure = (result: SegmentResult, failure: SearchFailure, spec: LoadedSpec): SegmentResult => {
  const evaluationError = readEvaluationFailure(failure, spec);
  if (failure.event === undefined)
    return {
      ...result,
      doubt: { cause: "evaluation", reason: initialStatesFailure(evaluationError, result.input, spec) },
    };
  const position = result.order.findIndex(({ index }) => index === failure.event);
  const event = (groupSteps(result.trace.events)[position]?.offset ?? 0) + (failure.step ?? 0) + 1;
  const lacksResult =
    evaluationError.kind === "open-choice" && result.order[position]?.tookEffect !== undefined;
  const hint = lacksResult
    ? ". If it is the result of this indeterminate operation, name an action that has no such parameter"
    : "";
  return {
    ...result,
    doubt: { cause: "evaluation", reason: formatEvaluationError(evaluationError) + hint },
    evaluationError: { ...evaluationError, event },
  };
};

/** Returns the next event of each process that is waiting for another process. */
export const findWaitingEvents = (
  {
    order = [],
    blocked = [],
  }: Pick<SearchOutput, "order"> & { readonly blocked?: readonly Pick<BlockedEventOutput, "event">[] },
  { segment, events }: SearchedRun,
  spec: LoadedSpec,
): readonly BlockedEvent[] => {
  if (segment.order === undefined) return [];
  const matchedEvents = new Set(order);
  const candidates = new Set(blocked.map(({ event }) => event));
  const heads = segment.order.processes.flatMap(
    (processEvents) => processEvents.find((index) => !matchedEvents.has(index)) ?? [],
  );
  return heads
    .toSorted((left, right) => left - right)
    .flatMap((index) => {
      const step = events.firstStep(index);
      const pending = events.predecessorsOf(index).filter((predecessor) => !matchedEvents.has(predecessor));
      if (pending[0] === undefined || events.isIndeterminate(index)) return [];
      // An operation that is invoked much later is unrelated to the mismatch.
      const isLate = isOperation(step.event) && !pending.every((predecessor) => candidates.has(predecessor));
      return isLate
        ? []
        : [toWaitingEvent(step, { reasons: [], blocker: events.firstStep(pending[0]) }, spec)];
    });
};
