import path from "node:path";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isSingleProcess, type Segment } from "../convert/composition.ts";
import { mayOmitInitialStates } from "../matcher/initialValues.ts";
import { withoutFurtherStrings } from "../matcher/modelValuesAt.ts";
import { markOrderDependence } from "./orderDependence.ts";
import { RunEvents } from "./runEvents.ts";
import type { SearchSession } from "./runSearch.ts";
import { searchBatch } from "./searchBatch.ts";
import type { BatchResult, InconclusiveReason, SegmentResult } from "./segmentResult.ts";
import { findThreadOrderDoubt, THREAD_ORDER_CAUSES, type ThreadOrderCause } from "./threadOrder.ts";

/** Searches a batch of segments. Some results are only reported after a second search has confirmed them. */
export const searchAndConfirm = async (
  segments: readonly Segment[],
  spec: DeclaredSpec,
  session: SearchSession,
): Promise<BatchResult> => {
  const search = async (batch: readonly Segment[], current: SearchSession): Promise<BatchResult> =>
    confirm(await searchBatch(batch, spec, current), confirmOrder, (doubtful) =>
      searchBatch(doubtful, spec, { ...inSubdirectory(current, "confirm"), everyOrder: false }),
    );
  const decided = await confirm(
    await search(segments, session),
    (result) => confirmFromAllInitialStates(result, spec),
    (doubtful) => search(doubtful, inSubdirectory(session, "initial")),
  );
  if (session.everyOrder === true) return decided;
  const retried = await confirm(
    decided,
    (result) => retryWithModelValues(result, spec),
    (failed) => searchBatch(failed, withoutFurtherStrings(spec) ?? spec, inSubdirectory(session, "names")),
  );
  let confirmed = retried;
  for (const cause of THREAD_ORDER_CAUSES)
    confirmed = await confirm(
      confirmed,
      (result) => confirmThreadOrder(result, cause),
      (doubtful) => searchBatch(doubtful, spec, inSubdirectory(session, `threads-${cause}`)),
    );
  return session.triesOtherOrder === true ? markOrderDependence(confirmed, spec, session) : confirmed;
};

const inSubdirectory = (session: SearchSession, name: string): SearchSession => ({
  ...session,
  runDir: path.join(session.runDir, name),
});

const confirm = async (
  firstPass: BatchResult,
  confirmationOf: (result: SegmentResult) => Confirmation | undefined,
  search: (segments: readonly Segment[]) => Promise<BatchResult>,
): Promise<BatchResult> => {
  const confirmations = new Map(
    firstPass.results.flatMap((result) => {
      const confirmation = confirmationOf(result);
      return confirmation === undefined ? [] : [[result, confirmation] as const];
    }),
  );
  if (confirmations.size === 0) return firstPass;
  const secondPass = await search([...confirmations.values()].map(({ segment }) => segment));
  const resultsBySegment = new Map(secondPass.results.map((result) => [result.input, result]));
  const deferred = [...firstPass.deferred];
  const confirmedResults = firstPass.results.flatMap((result) => {
    const confirmation = confirmations.get(result);
    if (confirmation === undefined) return [result];
    const secondResult = resultsBySegment.get(confirmation.segment);
    if (secondResult !== undefined) return [confirmation.combine(secondResult)];
    if (secondPass.deferred.includes(confirmation.segment)) deferred.push(result.input);
    return [];
  });
  return {
    results: confirmedResults,
    deferred,
    runs: firstPass.runs + secondPass.runs,
    problems: [...firstPass.problems, ...secondPass.problems],
  };
};

interface Confirmation {
  readonly segment: Segment;
  readonly combine: (secondResult: SegmentResult) => SegmentResult;
}

/** Withdraws the outcome of a search that its confirmation did not support. */
const undecided = (result: SegmentResult, doubt: InconclusiveReason | undefined): SegmentResult => ({
  ...result,
  outcome: "unknown",
  unmet: undefined,
  doubt,
});

/** Returns the search that confirms a rejection if the first event may be a step from an omitted initial state. */
const confirmFromAllInitialStates = (result: SegmentResult, spec: DeclaredSpec): Confirmation | undefined => {
  const { input, outcome } = result;
  const [first] = input.events;
  if (outcome !== "rejected" || input.start !== undefined || !isSingleProcess(input)) return undefined;
  if (first === undefined || !mayOmitInitialStates(first.event, spec, result.matched > 0)) return undefined;
  const reason = `${input.file}:${first.line} may be an initial state, or a step from one of too many other initial states. Log the action of this event, or Init if it is the initial state`;
  return {
    segment: { ...input, needsAllInitialStates: true },
    combine: (second) =>
      second.outcome === "unknown" && second.matched <= 0 && second.doubt?.cause !== "interrupted"
        ? undecided(result, { cause: "open-initial-state", reason })
        : { ...second, input },
  };
};

/**
 * TLC may fail on a choice from STRING if a logged name may also be a string. A witness in which each such name is the
 * model value is still valid, but its end states are not all from which another segment may start.
 */
const retryWithModelValues = (result: SegmentResult, spec: DeclaredSpec): Confirmation | undefined => {
  const { input, outcome, doubt } = result;
  const hasFailed = outcome === "unknown" && doubt?.cause === "evaluation" && input.hasNextSegment !== true;
  return hasFailed && withoutFurtherStrings(spec) !== undefined
    ? { segment: input, combine: (second) => (second.outcome === "accepted" ? second : result) }
    : undefined;
};

/** Returns the search that shows whether a pass depends on swapping events of one node. It changes no verdict. */
const confirmThreadOrder = (result: SegmentResult, cause: ThreadOrderCause): Confirmation | undefined => {
  const doubt = result.swapped ? undefined : findThreadOrderDoubt(result, cause);
  if (doubt === undefined) return undefined;
  const { segment, swapped } = doubt;
  return {
    segment,
    combine: ({ outcome, hitSilentBound }) =>
      outcome === "accepted"
        ? result
        : { ...result, swapped: { ...swapped, isNeeded: outcome === "rejected" && !hitSilentBound } },
  };
};

const confirmOrder = (result: SegmentResult): Confirmation | undefined =>
  result.hasMismatchingInterleaving === true
    ? confirmInterleaving(result)
    : confirmWithoutUncertainEvents(result);

const UNDETERMINED_STATE: InconclusiveReason = {
  cause: "open-state",
  reason: "the logs do not determine the state, so not every interleaving could be checked",
};

/**
 * Returns the search that confirms a mismatching interleaving. The first search stops at one state in which
 * an event is not enabled, but the same interleaving may also lead to other states.
 */
const confirmInterleaving = ({ input, trace, order }: SegmentResult): Confirmation => {
  const events = new RunEvents(input, false);
  const orderedSteps = order.flatMap(({ index }, position) =>
    events.stepsOf(index).map((step) => ({ ...step, event: { ...step.event, seq: position + 1 } })),
  );
  return {
    segment: { ...trace, events: orderedSteps },
    combine: (second) => {
      const result: SegmentResult = {
        ...second,
        input,
        missingEvent: missingEventIn(input),
        search: { ...second.search, mode: "exhaustive" },
        order: second.order.map((event) => ({ ...event, index: order[event.index]?.index ?? 0 })),
      };
      // Obligations need to be met in only one interleaving, which may be another.
      return second.outcome === "accepted" || second.unmet !== undefined
        ? undecided(result, UNDETERMINED_STATE)
        : result;
    },
  };
};

/**
 * Returns the search that confirms a rejection when events were lost. An event that may have followed a lost
 * event cannot be blamed, so the run is rejected only if it is still rejected when such events are optional.
 */
export const confirmWithoutUncertainEvents = (result: SegmentResult): Confirmation | undefined => {
  const { input, outcome: firstOutcome } = result;
  const missingEvent = missingEventIn(input);
  if (firstOutcome !== "rejected" || input.order === undefined || missingEvent === undefined)
    return undefined;
  // No event can be blamed, so the mismatch is inconclusive anyway.
  if (input.events.every((step) => step.missingPredecessor !== undefined)) return undefined;
  const events = input.events.map((step) =>
    step.missingPredecessor === undefined ? step : { ...step, indeterminate: true as const },
  );
  return {
    segment: { ...input, events },
    combine: (second) => {
      if (second.outcome === "accepted") return { ...result, missingEvent };
      if (second.outcome === "unknown") return undecided(result, second.doubt);
      const blamed = withCertainEventNext(result) ?? { ...second, input, alternatives: [] };
      return { ...blamed, hitSilentBound: result.hitSilentBound || second.hitSilentBound };
    },
  };
};

const missingEventIn = ({ events }: Segment): string | undefined =>
  events.find((step) => step.missingPredecessor !== undefined)?.missingPredecessor;

/** Leaves only those blocked events to blame that no lost event can explain, if there are any. */
const withCertainEventNext = (result: SegmentResult): SegmentResult | undefined => {
  const [first, ...others] = [result, ...(result.alternatives ?? []).map((get) => get())].filter(
    ({ trace, matched }) => trace.events[matched]?.missingPredecessor === undefined,
  );
  return first && { ...result, ...first, alternatives: others.map((other) => () => other) };
};
