import { containsUnlistedSet, type ValueReader } from "../../evaluator/values.ts";
import { stateText, type TlaValue } from "../../spec/values/value.ts";

/** The values of the variables, followed by the states of the monitors for temporal properties. */
export type State = readonly TlaValue[];

/** A state in an answer. Most are never needed, so each is decoded on demand. */
export type LazyState = () => State;

export const elementsOf = (value: TlaValue | undefined): readonly TlaValue[] =>
  value?.kind === "seq" ? value.elements : [];

export const lazyStates = (indexes: readonly number[], valueAt: ValueReader): readonly LazyState[] =>
  indexes.map((index) => () => elementsOf(valueAt(index)));

/** Returns the states, or null if one contains a set that is too large to list, such as `1..1000000`. */
export const listedStates = (states: readonly State[]): readonly State[] | null =>
  states.some((state) => state.some(containsUnlistedSet)) ? null : states;

/** Decodes the first state, and as many more as the limit on the length of their text allows. */
export const takeStates = (states: readonly LazyState[], maxCharacters: number): readonly State[] => {
  const taken: State[] = [];
  let length = 0;
  for (const decode of states) {
    const state = decode();
    length += stateText(state).length;
    if (length > maxCharacters && taken.length > 0) break;
    taken.push(state);
  }
  return taken;
};
