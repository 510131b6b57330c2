import { isOperation } from "../../../traces/times.ts";
import type { RunEvent } from "./runEvents.ts";

// Heuristics for the order in which the search tries the events that can be next. They change its cost, never its result.

/**
 * Three keys for each event. The search tries events with a low first key first. The second key counts while the event is the urgent one: of
 * those that can be next, the first in the merged order. In a history, that is the operation that returns next. The third key
 * is a horizon: an event goes before the urgent one only if it returns by then. One with a negative horizon always may.
 */
export type Ordering = readonly number[];

export interface Hints {
  /** The most promising one comes first. */
  readonly orderings: readonly Ordering[];
  /** For each event that introduces a value, the index of the first other event with that value. Otherwise negative. */
  readonly firstUses: readonly number[];
}

export const hintsFor = (events: readonly RunEvent[], isReadOnly: (index: number) => boolean): Hints => {
  const isTotal = events.every(({ process, isDetached }) => process === 0 && !isDetached);
  if (isTotal) return { orderings: [], firstUses: [] };
  if (!events.some(({ steps }) => isOperation(steps[0].event)))
    return { orderings: ofLogs(events), firstUses: [] };
  const firstUses = firstUsesIn(events, isReadOnly);
  return { orderings: ofHistory(events, firstUses), firstUses };
};

const NO_HORIZON = 2 ** 31 - 1;

const ordering = (
  events: readonly RunEvent[],
  key: (index: number, event: RunEvent) => number,
  urgentKey = key,
  horizon: (index: number) => number = () => NO_HORIZON,
): Ordering => {
  const keys: number[] = [];
  for (const [index, event] of events.entries())
    keys.push(key(index, event), urgentKey(index, event), horizon(index));
  return keys;
};

const latestPredecessor = (event: RunEvent | undefined): number =>
  Math.max(-1, ...(event?.predecessors ?? []));

const ofLogs = (events: readonly RunEvent[]): readonly Ordering[] => {
  const lengths: number[] = [];
  const positions = events.map(({ process }) => (lengths[process] = (lengths[process] ?? 0) + 1) - 1);
  const isReceive = ({ predecessors, process }: RunEvent): boolean =>
    predecessors.some((other) => events[other]?.process !== process);
  return [
    ordering(events, (index) => index),
    // A message is received as soon as it has been sent.
    ordering(events, (index, event) => (isReceive(event) ? -1 - latestPredecessor(event) : index)),
    // All processes are equally fast.
    ordering(events, (index, { process }) =>
      Math.floor((1e6 * (positions[index] ?? 0)) / (lengths[process] ?? 1)),
    ),
    // Each process does all that it can before another one continues, the last one first.
    ordering(events, (_, { process }) => -process),
  ];
};

/** Histories are merged in the order of the responses, so indexes serve as times. */
const ofHistory = (events: readonly RunEvent[], firstUses: readonly number[]): readonly Ordering[] => {
  const response = (index: number): number => 2 * index;
  const invocation = (index: number): number => 2 * latestPredecessor(events[index]) + 1;
  const never = 2 * events.length;
  /** The time of the first use of an operation's value; `unused` if there is none; `other` if it introduces no value. */
  const use =
    (time: (index: number) => number, unused = time, other = time) =>
    (index: number): number => {
      const user = firstUses[index] ?? NO_VALUE;
      return user >= 0 ? time(user) : user === UNUSED ? unused(index) : other(index);
    };
  const lifo = (time: (index: number) => number) =>
    use(
      (user) => -time(user),
      () => -never,
      () => -never - 1,
    );
  return [
    // The urgent operation is first, unless another one's value is used entirely before its value. In a register, an unused
    // value is soon overwritten. In a queue, it comes after all that are used.
    ordering(events, use(response), use(invocation)),
    ordering(
      events,
      use(response, () => never),
      use(invocation, () => never - 1),
    ),
    // A stack: the same, but for a value that is used entirely after its value, and cannot wait until that is gone.
    ordering(
      events,
      lifo(invocation),
      lifo(response),
      use(
        (user) => latestPredecessor(events[user]),
        () => never,
        () => -1,
      ),
    ),
    // A set: values are added in the order in which they are first seen.
    ordering(events, use(response)),
    ordering(events, response),
  ];
};

const [NO_VALUE, UNUSED] = [-1, -2];

/** A value in more than this share of the writing operations, such as a key, says nothing about their order. */
const RARE = 1 / 20;

const firstUsesIn = (
  events: readonly RunEvent[],
  isReadOnly: (index: number) => boolean,
): readonly number[] => {
  const invoked = events.map(latestPredecessor);
  const actionOf = (index: number): string | undefined => events[index]?.steps[0].event.action;
  const values = usersOfValues(events).flatMap((users) => {
    const writers = users.filter((index) => !isReadOnly(index));
    if (writers.length === 0 || writers.length > Math.max(2, RARE * events.length)) return [];
    return {
      users,
      writers: writers.toSorted((left, right) => (invoked[left] ?? 0) - (invoked[right] ?? 0)),
    };
  });
  // An action introduces values if it is usually the first to have them. A slow Take may be invoked before its Put.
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
    const use = users.find((index) => index !== source && events[index]?.isIndeterminate === false) ?? UNUSED;
    const known = firstUses[source] ?? NO_VALUE;
    if (known < 0 || (use >= 0 && use < known)) firstUses[source] = use;
  }
  return firstUses;
};

/** For each scalar in the arguments, the events that have it. */
const usersOfValues = (events: readonly RunEvent[]): readonly (readonly number[])[] => {
  const users = new Map<unknown, number[]>();
  const collect = (value: unknown, index: number): void => {
    if (typeof value === "object" && value !== null) {
      for (const part of Object.values(value)) collect(part, index);
      return;
    }
    const known = users.get(value);
    if (known === undefined) users.set(value, [index]);
    else if (known.at(-1) !== index) known.push(index);
  };
  for (const [index, { steps }] of events.entries())
    for (const { event } of steps) collect(event.args ?? {}, index);
  return [...users.values()];
};
