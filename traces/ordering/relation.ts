import type { Problem } from "../problem.ts";
import type { Process, ProcessEvent } from "./processes.ts";

export interface NumberedEvents {
  /** The events of the first process, then those of the second, and so on. */
  readonly events: readonly ProcessEvent[];
  readonly firstIndexOf: (process: Process) => number;
}

/** An order between events, which are identified by their indexes in `NumberedEvents.events`. */
export interface Relation {
  /** Problems that make any order impossible: TRC054, TRC055, TRC061, TRC063, TRC064. */
  readonly problems: readonly Problem[];
  /** Of several predecessors in one process, only the last needs to be listed. */
  readonly predecessorsOf: (index: number) => readonly number[];
  /** Describes the predecessors of an event for a message, in the order of `predecessorsOf`. */
  readonly describePredecessors: (index: number) => readonly string[];
}

export const NO_PREDECESSORS: readonly number[] = [];

/** Creates a relation from a table of predecessors. `fill` sets the entries of the events that have any. */
export const tabulate = (
  events: readonly ProcessEvent[],
  fill: (table: (readonly number[])[]) => void,
  describe = ({ line }: ProcessEvent): string => `line ${line}`,
): Relation => {
  const table = events.map(() => NO_PREDECESSORS);
  fill(table);
  const predecessorsOf = (index: number): readonly number[] => table[index] ?? NO_PREDECESSORS;
  return {
    problems: [],
    predecessorsOf,
    describePredecessors: (index) =>
      predecessorsOf(index)
        .flatMap((predecessor) => events[predecessor] ?? [])
        .map(describe),
  };
};
