import path from "node:path";
import { isOperation } from "../../../traces/ordering/times.ts";
import { itemAt } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  countCompleteEvents,
  groupSteps,
  isSingleProcess,
  type ExpandedStep,
  type Segment,
} from "../convert/composition.ts";
import { RunEvents } from "../search/runEvents.ts";
import { searchBatch } from "../search/searchBatch.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import type { TraceSession } from "../search/traceEvaluator.ts";
import { toWaitingEvent } from "../search/waitingEvent.ts";

// The longest matching order takes every event that it can, including those that may have happened after the unmatched
// event. One of them, such as a crash, may falsify the action's first condition, and so hide the condition that was
// false all along. A trial postpones the last of these concurrent events, and explains the unmatched event again.
//
// Each trial is an order that the logs allow: it keeps a prefix of the longest order, and everything that happens
// before the unmatched event. Its reasons are therefore true, even if the bisection misses a better trial.

/** The limits for one run. A trial searches the run from its start, so a long run gets fewer trials. */
const MAX_TRIALS = 12;
const MAX_SEARCHED_STEPS = 50_000;
/** The time limit for all runs together. */
const TIMEOUT_SECONDS = 20;

interface Explained {
  readonly explained: readonly SegmentResult[];
  /** The number of TLC runs. */
  readonly runs: number;
}

export interface WithEarlierReasons extends Explained {
  /** For each result with `earlier`, the whole run in that order. Corrections are tried in it. */
  readonly earlierOrders: readonly (SegmentResult | undefined)[];
}

/**
 * Adds `earlier` to the divergences whose event comes closer to matching before some events of other processes, and
 * takes their summary from there.
 */
export const addEarlierReasons = async (
  results: readonly SegmentResult[],
  spec: DeclaredSpec,
  session: TraceSession,
  explain: (rejected: readonly SegmentResult[], session: TraceSession) => Promise<Explained>,
): Promise<WithEarlierReasons> => {
  const bisections = new Map(results.filter(mayHideReason).map((result) => [result, new Bisection(result)]));
  const deadline = performance.now() + 1000 * Math.min(session.timeoutSeconds ?? Infinity, TIMEOUT_SECONDS);
  let runs = 0;
  for (let round = 1; performance.now() < deadline; round += 1) {
    const open = [...bisections.values()].filter(({ isDone }) => !isDone);
    if (open.length === 0) break;
    const trials = new Map(open.map((bisection) => [bisection.nextTrial(), bisection]));
    const trialSession = {
      ...session,
      coverage: undefined,
      progress: () => undefined,
      runDir: path.join(session.runDir, `earlier-${round}`),
      timeoutSeconds: Math.ceil((deadline - performance.now()) / 1000),
    };
    const searched = await searchBatch([...trials.keys()], spec, trialSession);
    const rejected = await explain(searched.results.filter(isRejectedAtLastEvent), trialSession);
    runs += searched.runs + rejected.runs;
    if (searched.results.filter(({ doubt }) => doubt?.cause !== "timeout").length < trials.size) break;
    const byTrial = new Map(rejected.explained.map((result) => [result.input, result]));
    for (const [trial, bisection] of trials) bisection.record(byTrial.get(trial));
  }
  return {
    explained: results.map((result) => withEarlier(result, bisections.get(result), spec)),
    earlierOrders: results.map((result) => {
      const best = bisections.get(result)?.best;
      return best && withRemainingEvents(best, result);
    }),
    runs,
  };
};

/** The anomaly of a history already says how the operation fails after the operations that matter. */
const mayHideReason = (result: SegmentResult): boolean =>
  result.outcome === "rejected" &&
  !isSingleProcess(result.input) &&
  !result.hitSilentBound &&
  result.hasMismatchingInterleaving !== true &&
  result.explanation?.isComplete === true &&
  result.explanation.divergence !== null &&
  result.explanation.divergence.initial !== true &&
  (conditionsHeld(result) < Infinity || result.trace.events[result.matched]?.hasNextStep === true) &&
  !result.input.events.some(({ event, checkedEvent = event }) => isOperation(checkedEvent));

const isRejectedAtLastEvent = ({ outcome, hitSilentBound, unmet, trace, matched }: SegmentResult): boolean =>
  outcome === "rejected" &&
  !hitSilentBound &&
  unmet === undefined &&
  matched >= 0 &&
  countCompleteEvents(trace.events.slice(matched)) === 1;

/** Returns how many conditions of the unmatched step hold: -1 without an instance, and Infinity if it is enabled. */
const conditionsHeld = ({ explanation, trace, matched }: SegmentResult): number => {
  const reason = explanation?.divergence?.why[0];
  if (reason?.kind === "state" || reason?.kind === "law") return Infinity;
  if (reason?.kind !== "guard") return -1;
  const isPredicate = reason.action !== trace.events[matched]?.event.action;
  return isPredicate ? Infinity : (reason.held ?? 0);
};

const stepsLeftInEvent = ({ trace, matched }: SegmentResult): number =>
  trace.events.slice(matched).findIndex(({ hasNextStep }) => hasNextStep !== true);

const isCloser = (result: SegmentResult, other: SegmentResult): boolean =>
  stepsLeftInEvent(result) === stepsLeftInEvent(other)
    ? conditionsHeld(result) > conditionsHeld(other)
    : stepsLeftInEvent(result) < stepsLeftInEvent(other);

/** Returns the positions of the matched events that need not precede the event at a position, last first. */
const concurrentPositions = ({ input, order }: SegmentResult, position: number): readonly number[] => {
  const past = new RunEvents(input, false).ancestorsOf(itemAt(order, position).index);
  return order
    .slice(0, position)
    .flatMap(({ index }, earlier) => (past.has(index) ? [] : earlier))
    .toReversed();
};

interface Trial {
  /** The number of postponed events. */
  readonly count: number;
  /** Absent if the unmatched event matches, or is not reached. */
  readonly result?: SegmentResult;
}

/** The trial in which the event has come closest. */
interface CloserOrder {
  readonly result: SegmentResult;
  /** The first event that the trial postpones, and its position in the longest order. */
  readonly postponed: ExpandedStep;
  readonly position: number;
}

/** Finds the fewest postponed events that make a difference. If the event then comes closer, it continues from there. */
class Bisection {
  readonly #trace: Segment;
  /** The matched events, and then the unmatched event. */
  readonly #events: ReturnType<typeof groupSteps>;
  readonly #concurrent: readonly number[];
  #trialsLeft: number;
  #closest: Required<Trial>;
  /** Postponing `low` events brings the event no closer. With `high`, it comes closer, or the trial ends elsewhere. */
  #low = 0;
  #high: Trial | undefined;

  constructor(result: SegmentResult) {
    const { trace, matched } = result;
    this.#trace = trace;
    this.#events = groupSteps(trace.events).filter(({ offset }) => offset <= matched);
    this.#concurrent = concurrentPositions(result, this.#events.length - 1);
    this.#trialsLeft = Math.min(MAX_TRIALS, Math.floor(MAX_SEARCHED_STEPS / (matched + 1)));
    this.#closest = { count: 0, result };
  }

  get isDone(): boolean {
    return this.#trialsLeft === 0 || this.#nextCount() === this.#low;
  }

  get best(): CloserOrder | undefined {
    const { count, result } = this.#high?.result === undefined ? this.#closest : this.#high;
    if (count === 0 || result === undefined) return undefined;
    const position = itemAt(this.#concurrent, count - 1);
    return { result, postponed: itemAt(this.#events, position).steps[0], position };
  }

  nextTrial(): Segment {
    const postponed = new Set(this.#concurrent.slice(0, this.#nextCount()));
    const events = this.#events.flatMap(({ steps }, position) => (postponed.has(position) ? [] : steps));
    return { ...this.#trace, events, hasNextSegment: false, isComplete: false, endTime: undefined };
  }

  /** Takes the result of `nextTrial`, or undefined unless that trial is rejected at the unmatched event. */
  record(result: SegmentResult | undefined): void {
    const count = this.#nextCount();
    this.#trialsLeft -= 1;
    if (result?.explanation?.divergence == null) this.#high = { count };
    else if (isCloser(result, this.#closest.result)) this.#high = { count, result };
    else this.#low = count;
    if (this.#high?.result === undefined || this.#high.count > this.#low + 1) return;
    this.#closest = { count: this.#high.count, result: this.#high.result };
    this.#low = this.#high.count;
    this.#high = undefined;
  }

  #nextCount(): number {
    return this.#high === undefined
      ? Math.min(2 * this.#low + 1, this.#concurrent.length)
      : Math.floor((this.#low + this.#high.count) / 2);
  }
}

const withEarlier = (
  result: SegmentResult,
  bisection: Bisection | undefined,
  spec: LoadedSpec,
): SegmentResult => {
  const { explanation } = result;
  if (bisection === undefined || explanation?.divergence == null) return result;
  const { best, isDone: isComplete } = bisection;
  const closer = best?.result.explanation?.divergence;
  if (best === undefined || closer == null) return { ...result, explanation: { ...explanation, isComplete } };
  const { why, ...precedes } = toWaitingEvent(best.postponed, { reasons: closer.why }, spec);
  const divergence = { ...explanation.divergence, earlier: { precedes, why }, summary: closer.summary };
  return { ...result, explanation: { ...explanation, divergence, isComplete } };
};

/**
 * Continues a trial with the other events of the run, in the order of the input. The event that hides the reason comes
 * as late as the logs allow, because it would also disable the events that confirm a correction.
 */
const withRemainingEvents = (
  { result: trial, position: hiding }: CloserOrder,
  { input, trace, order, explanation }: SegmentResult,
): SegmentResult => {
  const future = new Set([itemAt(order, hiding).index]);
  const events = new RunEvents(input, false);
  for (let index = 0; index < events.length; index++)
    if (events.predecessorsOf(index).some((predecessor) => future.has(predecessor))) future.add(index);
  const taken = new Set(trial.trace.events.map(({ event }) => event.seq));
  const remaining = groupSteps(trace.events)
    .map(({ steps }, position) => ({ steps, index: itemAt(order, position).index }))
    .filter(({ steps: [first] }) => !taken.has(first.event.seq))
    .toSorted(
      (left, right) =>
        Number(future.has(left.index)) - Number(future.has(right.index)) || left.index - right.index,
    )
    .flatMap(({ steps }) => steps);
  return { ...trial, trace: { ...trace, events: [...trial.trace.events, ...remaining] }, explanation };
};
