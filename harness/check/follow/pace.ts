import type { Exploring } from "../module/printed.ts";

/** A trace that follows its log takes about one state per event; from this many on the search spreads out. */
const STATES_AN_EVENT = 5;
/** Less TLC time than this is not worth a start of Java. */
const WORTH_MILLISECONDS = 1000;
/** TLC explores thousands of states per second: after this long it is stuck in a single step. */
const SILENT_MILLISECONDS = 5000;

/**
 * Records how much of a TLC run each trace takes, to find those that hold up the others. No trace counts as hard before
 * TLC has searched for this many milliseconds.
 */
export const createPace = (patience: number) => {
  const taken = new Map<number, { states: number; furthest: number }>();
  let [first, last, latest, total] = [Infinity, -Infinity, -1, 0];
  /**
   * TLC explores a state of a trace (by its number, from 0), and `position` is the next event. If TLC only reports the
   * first state of an event, `found` is the number of states found so far; the new ones belong to the trace reported
   * before.
   */
  const note = ({ trace, position, found }: Omit<Exploring, "kind">, now: number): void => {
    const one = taken.get(trace) ?? { states: 0, furthest: 1 };
    taken.set(trace, one);
    one.furthest = Math.max(one.furthest, position);
    const before = taken.get(latest);
    // The initial states of all traces come first.
    if (found === undefined || before === undefined) one.states += 1;
    else before.states += found - total;
    total = found ?? total + 1;
    first = Math.min(first, now);
    [last, latest] = [now, trace];
  };
  /** Traces that take far more states, or time, than there are events; `now` is in milliseconds, with any origin. */
  const hard = (now: number): readonly number[] => {
    const time = now - first;
    if (time < patience) return [];
    if (now - last > Math.max(patience, SILENT_MILLISECONDS)) return [latest];
    const isHard = ({ states, furthest }: { readonly states: number; readonly furthest: number }): boolean =>
      states > furthest * STATES_AN_EVENT && (time * states) / total > WORTH_MILLISECONDS;
    return [...taken].flatMap(([trace, one]) => (isHard(one) ? [trace] : []));
  };
  return { note, hard };
};
