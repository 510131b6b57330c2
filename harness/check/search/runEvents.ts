import { copyWith } from "../../../traces/copyWith.ts";
import type { RunOrder } from "../../../traces/format/trace.ts";
import { groupSteps, type ExpandedStep, type Segment } from "../input/composition.ts";
import type { OrderedEvent } from "./segmentResult.ts";

/**
 * An event of a run, as represented in the search. Its steps are taken consecutively, with only silent steps
 * in between.
 */
export interface RunEvent {
  readonly steps: readonly [ExpandedStep, ...ExpandedStep[]];
  /** The index of the event's first step in the segment. */
  readonly offset: number;
  /** The number of the event's process. */
  readonly process: number;
  /**
   * The indexes of the event's immediate happens-before predecessors, including the previous event of its
   * process.
   */
  readonly predecessors: readonly number[];
  /**
   * Whether the event is an operation without a response. Such an operation takes either all of its steps or
   * none.
   */
  readonly isIndeterminate: boolean;
  /**
   * Whether the event is an indeterminate operation on which no other event depends. It may take effect at
   * any time after its invocation.
   */
  readonly isDetached: boolean;
}

/**
 * Groups the steps of a segment into events. Unless `allowDetached` is set, an indeterminate operation keeps
 * its position in its process.
 */
export const toRunEvents = (
  { events: steps, order }: Segment,
  allowDetached: boolean,
): readonly RunEvent[] => {
  const groups = groupSteps(steps);
  const { processes, predecessors: dependencies }: RunOrder = order ?? {
    processes: [[...groups.keys()]],
    predecessors: [],
  };
  const isDependedOn = new Uint8Array(groups.length);
  for (const direct of dependencies) for (const index of direct) isDependedOn[index] = 1;
  // An empty array that is filled out of order would become a hash table.
  const events = new Array<RunEvent>(groups.length);
  let process = 0;
  for (const processEvents of processes) {
    for (const [position, index] of processEvents.entries()) {
      const group = groups[index];
      if (group === undefined)
        throw new Error("the happens-before order refers to an event that is not in the run");
      const isIndeterminate = group.steps[0].indeterminate === true;
      const isLast = position === processEvents.length - 1 && isDependedOn[index] === 0;
      const previous = processEvents[position - 1];
      const crossProcessPredecessors = dependencies[index] ?? [];
      events[index] = {
        steps: group.steps,
        offset: group.offset,
        process,
        isIndeterminate,
        predecessors:
          previous === undefined ? crossProcessPredecessors : [previous, ...crossProcessPredecessors],
        isDetached: allowDetached && isIndeterminate && isLast,
      };
    }
    if (events[processEvents[0] ?? -1]?.isDetached === false) process += 1;
  }
  return events;
};

/**
 * Verifies, independently of the search, that an interleaving respects the happens-before relation. A
 * complete interleaving must also contain every event that is not detached.
 */
export const assertValidOrder = (
  events: readonly RunEvent[],
  order: readonly number[],
  isComplete: boolean,
): void => {
  const visited = new Uint8Array(events.length);
  const isVisited = (index: number): boolean => visited[index] === 1;
  for (const index of order) {
    if (isVisited(index) || events[index]?.predecessors.every(isVisited) !== true)
      throw new Error(`the search ordered event ${index + 1} twice or before one of its predecessors`);
    visited[index] = 1;
  }
  if (isComplete && events.some(({ isDetached }, index) => !isDetached && !isVisited(index)))
    throw new Error("the search omitted a required event");
};

/**
 * Extends a path to an order of all events: the matched events, then `next`, then the rest. Indeterminate
 * operations that are not on the path have no effect.
 */
export const completeOrder = (
  events: readonly RunEvent[],
  path: { readonly order: readonly number[]; readonly skipped: readonly number[] },
  next?: number,
): readonly OrderedEvent[] => {
  const skipped = new Set(path.skipped);
  const isListed = new Uint8Array(events.length);
  const order: OrderedEvent[] = [];
  const add = (index: number, isOnPath: boolean): void => {
    if (isListed[index] === 1) return;
    isListed[index] = 1;
    const isIndeterminate = events[index]?.isIndeterminate === true;
    order.push(isIndeterminate ? { index, tookEffect: isOnPath && !skipped.has(index) } : { index });
  };
  for (const index of path.order) add(index, true);
  if (next !== undefined) add(next, false);
  for (const index of events.keys()) add(index, false);
  return order;
};

/**
 * Returns the steps of the events in the given order. If the segment was only partially ordered, the events
 * are renumbered.
 */
export const stepsInOrder = (
  segment: Segment,
  events: readonly RunEvent[],
  order: readonly OrderedEvent[],
): readonly ExpandedStep[] => {
  if (segment.order === undefined && order.every(({ tookEffect }) => tookEffect === undefined))
    return segment.events;
  const firstSeq = events.reduce((min, { steps }) => Math.min(min, steps[0].event.seq), Infinity);
  const steps: ExpandedStep[] = [];
  order.forEach(({ index, tookEffect }, position) => {
    for (const step of events[index]?.steps ?? [])
      steps.push(
        decidedStep(step, segment.order === undefined ? step.event.seq : firstSeq + position, tookEffect),
      );
  });
  return steps;
};

const decidedStep = (original: ExpandedStep, seq: number, tookEffect: boolean | undefined): ExpandedStep => {
  const step = original.indeterminate ? { ...original, indeterminate: undefined } : original;
  if (tookEffect !== false) return copyWith(step, { event: copyWith(step.event, { seq }) });
  const optional = { maySkipAfterSilentSteps: true, isAlwaysSkipped: true };
  return {
    ...step,
    optional,
    silentRules: undefined,
    event: { ...step.event, seq, state: undefined, where: undefined },
  };
};
