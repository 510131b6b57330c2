import { isOperation } from "../../../traces/ordering/times.ts";
import type { RunEvent } from "./runEvents.ts";

// Heuristics for the order in which the search tries the candidate next events. They affect the cost of the
// search, never its result.

/**
 * An ordering heuristic, flattened into three keys per event:
 * 1. The priority. The search tries events with lower values first.
 * 2. The priority that applies while the event is the urgent event, that is, the candidate that comes first
 *    in the merged order. In a history, this is the operation that returns next. A detached operation is never
 *    urgent, and may have the key `FALLBACK` instead: it is then tried as soon as the urgent event is blocked.
 * 3. The horizon. An event is tried before the urgent event only if it returns by that time. An event with a
 *    negative horizon may always be tried first.
 */
export type Ordering = readonly number[];

export interface SearchHints {
  /** The heuristics, most promising first. */
  readonly orderings: readonly Ordering[];
  /**
   * For each event that introduces a value, the index of the first other event that uses the value. Negative
   * for all other events.
   */
  readonly firstUses: readonly number[];
}

/** Returns the ordering heuristics for a run. A totally ordered run needs none. */
export const computeSearchHints = (
  events: readonly RunEvent[],
  isReadOnly: (index: number) => boolean,
): SearchHints => {
  const isTotal = events.every(({ process, isDetached }) => process === 0 && !isDetached);
  if (isTotal) return { orderings: [], firstUses: [] };
  if (!events.some(({ steps }) => isOperation(steps[0].event)))
    return { orderings: logOrderings(events), firstUses: [] };
  const previous = events.map(latestPredecessor);
  const firstUses = findFirstUses(events, previous, isReadOnly);
  return { orderings: historyOrderings(events, previous, firstUses), firstUses };
};

const NO_HORIZON = 2 ** 31 - 1;
const FALLBACK = 2 ** 31 - 1;

const buildOrdering = (
  events: readonly RunEvent[],
  key: (index: number, event: RunEvent) => number,
  urgentKey = key,
  horizon: (index: number) => number = () => NO_HORIZON,
): Ordering => {
  const keys: number[] = [];
  events.forEach((event, index) => keys.push(key(index, event), urgentKey(index, event), horizon(index)));
  return keys;
};

const latestPredecessor = ({ predecessors }: RunEvent): number =>
  predecessors.reduce((latest, other) => Math.max(latest, other), -1);

const logOrderings = (events: readonly RunEvent[]): readonly Ordering[] => {
  const lengths: number[] = [];
  const positions = events.map(({ process }) => (lengths[process] = (lengths[process] ?? 0) + 1) - 1);
  const isReceive = ({ predecessors, process }: RunEvent): boolean =>
    predecessors.some((predecessor) => events[predecessor]?.process !== process);
  return [
    buildOrdering(events, (index) => index),
    // Assume that a message is received as soon as it has been sent.
    buildOrdering(events, (index, event) => (isReceive(event) ? -1 - latestPredecessor(event) : index)),
    // Assume that all processes run at the same speed.
    buildOrdering(events, (index, { process }) =>
      Math.floor((1e6 * (positions[index] ?? 0)) / (lengths[process] ?? 1)),
    ),
    // Assume that each process runs as far as it can before another continues, starting with the last
    // process.
    buildOrdering(events, (_, { process }) => -process),
  ];
};

type Key = (index: number) => number;

/** Keys for the operations of a history. Histories are merged in response order, so indexes serve as timestamps. */
class HistoryKeys {
  readonly maxTime: number;
  readonly #events: readonly RunEvent[];
  /** The latest predecessor of each event. */
  readonly #previous: readonly number[];
  readonly #firstUses: readonly number[];

  constructor(events: readonly RunEvent[], previous: readonly number[], firstUses: readonly number[]) {
    this.maxTime = 2 * events.length;
    this.#events = events;
    this.#previous = previous;
    this.#firstUses = firstUses;
  }

  readonly response: Key = (index) => 2 * index;
  readonly invocation: Key = (index) => 2 * (this.#previous[index] ?? -1) + 1;
  readonly last: Key = () => this.maxTime;
  /** Comes before all times and their negations. */
  readonly first: Key = (index) => this.response(index) - 2 * this.maxTime - 1;
  /** The urgent key of an operation that is otherwise `first`. */
  readonly firstOrFallback: Key = (index) =>
    this.#events[index]?.isDetached === true ? FALLBACK : this.first(index);

  /**
   * Returns the time at which an operation's value is first used. It falls back to `ifUnused` if the value is
   * never used, and to `ifNoValue` if the operation introduces no value.
   */
  byFirstUse(time: Key, ifUnused: Key = time, ifNoValue: Key = time): Key {
    return (index) => {
      const firstUse = this.#firstUses[index] ?? NO_VALUE;
      return firstUse >= 0 ? time(firstUse) : firstUse === UNUSED ? ifUnused(index) : ifNoValue(index);
    };
  }

  /** Returns the time just before the first use of any value that is introduced after an operation has returned. */
  beforeLaterUses(): Key {
    const earliest = this.#events.map(() => this.maxTime);
    for (const [index, firstUse] of this.#firstUses.entries()) {
      const previous = this.#previous[index] ?? -1;
      if (firstUse >= 0 && previous >= 0)
        earliest[previous] = Math.min(earliest[previous] ?? Infinity, this.response(firstUse));
    }
    for (let index = earliest.length - 2; index >= 0; index--)
      earliest[index] = Math.min(earliest[index] ?? Infinity, earliest[index + 1] ?? Infinity);
    return (index) => (earliest[index] ?? this.maxTime) - 1;
  }
}

const historyOrderings = (
  events: readonly RunEvent[],
  previous: readonly number[],
  firstUses: readonly number[],
): readonly Ordering[] => {
  const keys = new HistoryKeys(events, previous, firstUses);
  const { response, invocation, first, firstOrFallback, last, maxTime } = keys;
  const lifo = (time: Key, ifNoValue: Key): Key =>
    keys.byFirstUse(
      (firstUse) => -time(firstUse),
      () => -maxTime,
      ifNoValue,
    );
  return [
    // Try the urgent operation first, unless another operation's value is used strictly before the urgent
    // operation's value. In a register, an unused value is soon overwritten.
    buildOrdering(events, keys.byFirstUse(response), keys.byFirstUse(invocation)),
    // In a queue, a removal goes first as soon as it is enabled, however late it returns. An unused value either
    // stays in the queue, or an indeterminate operation removes it before the values that were added later.
    buildOrdering(
      events,
      keys.byFirstUse(response, last, first),
      keys.byFirstUse(invocation, keys.beforeLaterUses(), firstOrFallback),
    ),
    // For a stack, the rule is reversed: another operation goes first if its value is used strictly after the
    // urgent operation's value and it cannot wait until that value has been popped.
    buildOrdering(
      events,
      lifo(invocation, first),
      lifo(response, firstOrFallback),
      keys.byFirstUse(
        (firstUse) => previous[firstUse] ?? -1,
        last,
        () => -1,
      ),
    ),
    // For a set, assume that values are added in the order in which they are first observed.
    buildOrdering(events, keys.byFirstUse(response)),
    // In a priority queue, a value only blocks others, so it is added as late as possible, unless its removal has
    // been invoked.
    buildOrdering(events, keys.byFirstUse(invocation, last, first), (index) =>
      firstUses[index] === NO_VALUE ? firstOrFallback(index) : response(index),
    ),
    buildOrdering(events, response),
  ];
};

const [NO_VALUE, UNUSED] = [-1, -2];

/**
 * A value that occurs in more than this fraction of the writing operations, such as a key, is no evidence of
 * their order.
 */
const MAX_VALUE_FREQUENCY = 1 / 20;

const findFirstUses = (
  events: readonly RunEvent[],
  invocationTimes: readonly number[],
  isReadOnly: (index: number) => boolean,
): readonly number[] => {
  const actionOf = (index: number): string | undefined => events[index]?.steps[0].event.action;
  const values = groupEventsByValue(events).flatMap((users) => {
    const writers = users.filter((index) => !isReadOnly(index));
    if (writers.length === 0 || writers.length > Math.max(2, MAX_VALUE_FREQUENCY * events.length)) return [];
    return {
      users,
      writers: writers.toSorted(
        (left, right) => (invocationTimes[left] ?? 0) - (invocationTimes[right] ?? 0),
      ),
    };
  });
  // An action introduces values if it is usually the first to mention them. This is a vote because a slow
  // Take may be invoked before the corresponding Put.
  const votes = new Map<string | undefined, number>();
  for (const { writers } of values)
    for (const [position, index] of writers.entries())
      votes.set(actionOf(index), (votes.get(actionOf(index)) ?? 0) + (position === 0 ? 1 : -1));
  const firstUses = events.map(() => NO_VALUE);
  for (const { users, writers } of values) {
    const [first = 0] = writers;
    const source =
      (votes.get(actionOf(first)) ?? 0) > 0
        ? first
        : (writers.find((index) => (votes.get(actionOf(index)) ?? 0) > 0) ?? first);
    const firstUse =
      users.find((index) => index !== source && events[index]?.isIndeterminate === false) ?? UNUSED;
    const previousUse = firstUses[source] ?? NO_VALUE;
    if (previousUse < 0 || (firstUse >= 0 && firstUse < previousUse)) firstUses[source] = firstUse;
  }
  return firstUses;
};

/** Returns, for each scalar in the arguments, the indexes of the events that contain it. */
const groupEventsByValue = (events: readonly RunEvent[]): readonly (readonly number[])[] => {
  const users = new Map<unknown, number[]>();
  const collect = (value: unknown, index: number): void => {
    if (typeof value === "object" && value !== null) {
      for (const name in value) collect(value[name as keyof object], index);
      return;
    }
    const indexes = users.get(value);
    if (indexes === undefined) users.set(value, [index]);
    else if (indexes.at(-1) !== index) indexes.push(index);
  };
  for (const [index, { steps }] of events.entries())
    for (const { event } of steps) collect(event.args ?? {}, index);
  return [...users.values()];
};
