import type { RunOrder } from "../../../traces/format/trace.ts";
import type { ExpandedStep, Segment } from "../convert/composition.ts";
import type { OrderedEvent } from "./segmentResult.ts";

/** The steps of an event. They are taken consecutively, with only silent steps in between. */
export type EventSteps = readonly [ExpandedStep, ...ExpandedStep[]];

const NO_EVENTS: readonly number[] = [];

/** The events of a segment and their happens-before relation. An event is an index, and has no object of its own. */
export class RunEvents {
  readonly length: number;
  /** The number of processes that must run to completion. */
  readonly processCount: number;

  readonly #steps: readonly ExpandedStep[];
  readonly #dependencies: RunOrder["predecessors"];
  /** The index of each event's first step, and then the number of steps. Absent if each event is one step. */
  readonly #offsets: readonly number[] | undefined;
  /** For each event, its process and its predecessor in that process, or -1. Absent for a single trace. */
  readonly #processes: Int32Array | undefined;
  readonly #previous: Int32Array | undefined;
  /** Absent if no event is detached. */
  readonly #detached: Uint8Array | undefined;

  /** Unless `allowDetached` is set, an indeterminate operation keeps its position in its process. */
  constructor({ events: steps, order }: Segment, allowDetached: boolean) {
    this.#steps = steps;
    this.#dependencies = order?.predecessors ?? [];
    this.#offsets = steps.some(({ hasNextStep }) => hasNextStep) ? offsetsOfEvents(steps) : undefined;
    this.length = this.#offsets === undefined ? steps.length : this.#offsets.length - 1;
    const lastEvents = order?.processes.map((sequence) => sequence.at(-1) ?? -1) ?? [this.length - 1];
    const optional = allowDetached
      ? lastEvents.filter((index) => index >= 0 && this.isIndeterminate(index))
      : [];
    this.#detached =
      optional.length === 0 ? undefined : markIndependent(optional, this.#dependencies, this.length);
    this.processCount = Number(this.length > optional.length);
    if (order === undefined) return;
    this.processCount = 0;
    this.#processes = new Int32Array(this.length);
    this.#previous = new Int32Array(this.length);
    for (const sequence of order.processes) {
      let previous = -1;
      for (const index of sequence) {
        if (index >= this.length)
          throw new Error("the happens-before order refers to an event that is not in the run");
        this.#processes[index] = this.processCount;
        this.#previous[index] = previous;
        previous = index;
      }
      if (sequence[0] !== undefined && !this.isDetached(sequence[0])) this.processCount += 1;
    }
  }

  /** Returns the index of an event's first step in the segment. For `length`, it returns the number of steps. */
  offsetOf(index: number): number {
    return this.#offsets?.[index] ?? index;
  }

  stepCountOf(index: number): number {
    return this.offsetOf(index + 1) - this.offsetOf(index);
  }

  stepAt(offset: number): ExpandedStep {
    const step = this.#steps[offset];
    if (step === undefined) throw new Error("the search refers to an event that is not in the run");
    return step;
  }

  firstStep(index: number): ExpandedStep {
    return this.stepAt(index < this.length ? this.offsetOf(index) : -1);
  }

  stepsOf(index: number): EventSteps {
    return [this.firstStep(index), ...this.#steps.slice(this.offsetOf(index) + 1, this.offsetOf(index + 1))];
  }

  processOf(index: number): number {
    return this.#processes?.[index] ?? 0;
  }

  /** Returns the previous event of the same process, or -1. */
  previousOf(index: number): number {
    return this.#previous?.[index] ?? index - 1;
  }

  /** Returns the immediate happens-before predecessors in other processes. */
  dependenciesOf(index: number): readonly number[] {
    return this.#dependencies[index] ?? NO_EVENTS;
  }

  /** Returns all immediate happens-before predecessors, starting with that of the same process. */
  predecessorsOf(index: number): readonly number[] {
    const previous = this.previousOf(index);
    return previous < 0 ? this.dependenciesOf(index) : [previous, ...this.dependenciesOf(index)];
  }

  /** Returns the highest index of a predecessor, or -1. */
  latestPredecessor(index: number): number {
    let latest = this.previousOf(index);
    for (const other of this.dependenciesOf(index)) latest = Math.max(latest, other);
    return latest;
  }

  /** Returns whether an event is an operation without a response, which takes either all of its steps or none. */
  isIndeterminate(index: number): boolean {
    return this.firstStep(index).indeterminate === true;
  }

  /**
   * Returns whether an event is an indeterminate operation on which no other event depends. It may take effect at any
   * time after its invocation.
   */
  isDetached(index: number): boolean {
    return this.#detached?.[index] === 1;
  }

  /** Returns the events that happen before an event. */
  ancestorsOf(index: number): ReadonlySet<number> {
    const ancestors = new Set(this.predecessorsOf(index));
    // The set grows during iteration.
    for (const ancestor of ancestors)
      for (const earlier of this.predecessorsOf(ancestor)) ancestors.add(earlier);
    return ancestors;
  }
}

/** Marks those of some events on which no event of another process depends. */
const markIndependent = (
  indexes: readonly number[],
  dependencies: RunOrder["predecessors"],
  length: number,
): Uint8Array => {
  const marks = new Uint8Array(length);
  for (const index of indexes) marks[index] = 1;
  for (const direct of dependencies) for (const index of direct) marks[index] = 0;
  return marks;
};

const offsetsOfEvents = (steps: readonly ExpandedStep[]): readonly number[] => {
  const offsets = [0];
  for (let end = 1; end <= steps.length; end++)
    if (end === steps.length || steps[end - 1]?.hasNextStep !== true) offsets.push(end);
  return offsets;
};

/**
 * Verifies, independently of the search, that an interleaving respects the happens-before relation. A
 * complete interleaving must also contain every event that is not detached.
 */
export const assertValidOrder = (events: RunEvents, order: readonly number[], isComplete: boolean): void => {
  const visited = new Uint8Array(events.length);
  const isVisited = (index: number): boolean => visited[index] === 1;
  for (const index of order) {
    const previous = events.previousOf(index);
    const isReady = (previous < 0 || isVisited(previous)) && events.dependenciesOf(index).every(isVisited);
    if (visited[index] !== 0 || !isReady)
      throw new Error(`the search ordered event ${index + 1} twice or before one of its predecessors`);
    visited[index] = 1;
  }
  if (isComplete && visited.some((isSet, index) => isSet === 0 && !events.isDetached(index)))
    throw new Error("the search omitted a required event");
};

/**
 * Extends a path to an order of all events: the matched events, then `next`, then the rest. Indeterminate
 * operations that are not on the path have no effect.
 */
export const completeOrder = (
  events: RunEvents,
  path: { readonly order: readonly number[]; readonly skipped: readonly number[] },
  next?: number,
): readonly OrderedEvent[] => {
  const skipped = new Set(path.skipped);
  const isListed = new Uint8Array(events.length);
  const order: OrderedEvent[] = [];
  const add = (index: number, isOnPath: boolean): void => {
    if (isListed[index] === 1) return;
    isListed[index] = 1;
    order.push(
      events.isIndeterminate(index) ? { index, tookEffect: isOnPath && !skipped.has(index) } : { index },
    );
  };
  for (const index of path.order) add(index, true);
  if (next !== undefined) add(next, false);
  for (let index = 0; index < events.length; index++) add(index, false);
  return order;
};

/** Returns the steps of the events in the given order. They keep their numbers. */
export const stepsInOrder = (
  segment: Segment,
  events: RunEvents,
  order: readonly OrderedEvent[],
): readonly ExpandedStep[] => {
  if (segment.order === undefined && order.every(({ tookEffect }) => tookEffect === undefined))
    return segment.events;
  const steps: ExpandedStep[] = [];
  for (const { index, tookEffect } of order)
    for (let offset = events.offsetOf(index); offset < events.offsetOf(index + 1); offset++)
      steps.push(decidedStep(events.stepAt(offset), tookEffect));
  return steps;
};

const decidedStep = (original: ExpandedStep, tookEffect: boolean | undefined): ExpandedStep => {
  const step = original.indeterminate ? { ...original, indeterminate: undefined } : original;
  if (tookEffect !== false) return step;
  const optional = { maySkipAfterSilentSteps: true, isAlwaysSkipped: true };
  return {
    ...step,
    optional,
    silentRules: undefined,
    event: { ...step.event, state: undefined, where: undefined },
  };
};

/** This is no field of the segment, because a copy with other events must not inherit it. */
const unnumbered = new WeakMap<Segment, readonly ExpandedStep[]>();

/**
 * Returns a segment whose steps are in one order. If it was only partially ordered, its events are renumbered on their
 * first use, because that copies all of them, and most runs that conform are only counted.
 */
export const withStepsInOrder = (segment: Segment, steps: readonly ExpandedStep[]): Segment => {
  if (segment.order === undefined) return { ...segment, events: steps };
  let numbered: readonly ExpandedStep[] | undefined;
  const ordered = {
    ...segment,
    order: undefined,
    get events() {
      return (numbered ??= renumber(steps));
    },
  };
  unnumbered.set(ordered, steps);
  return ordered;
};

/** Returns the steps of a segment, to a caller that does not look at their `seq`. */
export const unnumberedStepsOf = (segment: Segment): readonly ExpandedStep[] =>
  unnumbered.get(segment) ?? segment.events;

const renumber = (steps: readonly ExpandedStep[]): readonly ExpandedStep[] => {
  let next = steps.reduce((least, { event }) => Math.min(least, event.seq), Infinity);
  return steps.map((step) => {
    const seq = step.hasNextStep === true ? next : next++;
    return seq === step.event.seq ? step : { ...step, event: { ...step.event, seq } };
  });
};
