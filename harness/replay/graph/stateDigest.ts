import { hash, createHash } from "node:crypto";
import { memoizeByIdentity } from "../../common/collections.ts";
import { canonicalText, type TlaValue } from "../../spec/values/value.ts";
import type { StateGraph } from "./stateGraph.ts";

/**
 * Returns the hexadecimal digest of each state: the first half of the SHA-256 of its text, which has one line
 * such as `x = 1` per variable in name order. Equal states have equal digests in any graph, regardless of
 * numbering.
 */
export const stateDigests = (graph: StateGraph): readonly string[] => {
  // States share most of their values.
  const textOf = memoizeByIdentity((value: TlaValue) => canonicalText(value));
  return Array.from({ length: graph.states }, (_, state) => {
    const values = graph.stateOf(state);
    let text = "";
    for (const name of sortedVariables(values)) {
      const value = values.get(name);
      if (value !== undefined) text += `${name} = ${textOf(value)}\n`;
    }
    return hash("sha256", text).slice(0, 32);
  });
};

/** Returns a state's variables sorted by name, which is the order that digests and suites use. */
export const sortedVariables = (state: ReadonlyMap<string, TlaValue>): readonly string[] =>
  [...state.keys()].sort(compareTexts);

/** Compares strings independently of the locale. */
export const compareTexts = (left: string, right: string): number =>
  left < right ? -1 : left > right ? 1 : 0;

/**
 * Returns a digest that is equal for graphs with the same states, labels and edges. This relies on states
 * being numbered by their values.
 */
export const graphDigest = (graph: StateGraph): string => {
  const { states, initial, labels, from, to, label, isUnexplored } = graph;
  const hash = createHash("sha256");
  hash.update(JSON.stringify([states, initial, labels.map(({ text }) => text)]));
  for (const numbers of [from, to, label]) hash.update(numbers);
  for (let state = 0; isUnexplored !== undefined && state < states; state += 1)
    if (isUnexplored(state)) hash.update(` ${state}`);
  return hash.digest("hex");
};
