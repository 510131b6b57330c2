import type { RunEvents } from "./runEvents.ts";

// A hint for the ordering heuristics of Orderings.java. It affects the cost of the search, never its result.

/** The operation introduces no value, or no other operation uses its value. */
const [NO_VALUE, UNUSED] = [-1, -2];

/**
 * A value that occurs in more than this fraction of the writing operations, such as a key, is no evidence of
 * their order.
 */
const MAX_VALUE_FREQUENCY = 1 / 20;

/**
 * Returns, for each operation of a history that introduces a value, the index of the first other operation that uses
 * the value. The items for all other operations are negative.
 */
export const findFirstUses = (events: RunEvents, isReadOnly: (index: number) => boolean): Int32Array => {
  const { values, users, valueCount } = listMentions(events);
  const writerCounts = new Int32Array(valueCount);
  const forEachMention = (visit: (value: number, index: number) => void): void => {
    for (let mention = 0; mention < values.length; mention++)
      visit(values[mention] ?? 0, users[mention] ?? 0);
  };
  forEachMention((value, index) => {
    if (!isReadOnly(index)) writerCounts[value] = (writerCounts[value] ?? 0) + 1;
  });
  const maxWriters = Math.max(2, MAX_VALUE_FREQUENCY * events.length);
  const isWriter = (value: number, index: number): boolean =>
    !isReadOnly(index) && (writerCounts[value] ?? 0) <= maxWriters;
  const invocations = new Int32Array(events.length).map((_, index) => events.latestPredecessor(index));
  const isInvokedBefore = (index: number, other: number): boolean =>
    other < 0 || (invocations[index] ?? 0) < (invocations[other] ?? 0);
  const sources = new Int32Array(valueCount).fill(-1);
  forEachMention((value, index) => {
    if (isWriter(value, index) && isInvokedBefore(index, sources[value] ?? -1)) sources[value] = index;
  });

  // An action introduces values if it is usually the first to mention them. This is a vote because a slow
  // Take may be invoked before the corresponding Put.
  const votes = new Map<string | undefined, number>();
  const actionOf = (index: number): string | undefined => events.firstStep(index).event.action;
  const votesOf = (index: number): number => votes.get(actionOf(index)) ?? 0;
  forEachMention((value, index) => {
    if (isWriter(value, index))
      votes.set(actionOf(index), votesOf(index) + (sources[value] === index ? 1 : -1));
  });
  forEachMention((value, index) => {
    const source = sources[value] ?? -1;
    if (source === index || !isWriter(value, index) || votesOf(index) <= 0) return;
    if (votesOf(source) <= 0 || isInvokedBefore(index, source)) sources[value] = index;
  });

  const firstUses = new Int32Array(events.length).fill(NO_VALUE);
  for (const source of sources) if (source >= 0) firstUses[source] = UNUSED;
  forEachMention((value, index) => {
    const source = sources[value] ?? -1;
    if (source >= 0 && source !== index && firstUses[source] === UNUSED && !events.isIndeterminate(index))
      firstUses[source] = index;
  });
  return firstUses;
};

/** Numbers the scalars in the arguments, and lists each pair of a scalar and an event that has it, by event. */
const listMentions = (events: RunEvents) => {
  const numbers = new Map<unknown, number>();
  const latestUsers: number[] = [];
  const values: number[] = [];
  const users: number[] = [];
  const collect = (value: unknown, index: number): void => {
    if (typeof value === "object" && value !== null) {
      for (const name in value) collect(value[name as keyof object], index);
      return;
    }
    let number = numbers.get(value);
    if (number === undefined) numbers.set(value, (number = numbers.size));
    if (latestUsers[number] === index) return;
    latestUsers[number] = index;
    values.push(number);
    users.push(index);
  };
  for (let index = 0; index < events.length; index++)
    for (let offset = events.offsetOf(index); offset < events.offsetOf(index + 1); offset++) {
      const { args } = events.stepAt(offset).event;
      if (args !== undefined) collect(args, index);
    }
  return { values, users, valueCount: numbers.size };
};
