import { hash, createHash } from "node:crypto";
import { once } from "../../distinct.ts";
import { canonicalText, type TlaValue } from "../../spec/value.ts";
import type { StateGraph } from "./stateGraph.ts";

/**
 * The digests of all states in hexadecimal: the first half of the SHA-256 of the state's text (`x = 1`, one line per
 * variable, in name order). Equal states have equal digests in any graph, whatever their numbers.
 */
export const stateDigests = (graph: StateGraph): readonly string[] => {
  // States share most of their values.
  const textOf = once((value: TlaValue) => canonicalText(value));
  return Array.from({ length: graph.states }, (_, state) => {
    const values = graph.stateOf(state);
    let text = "";
    for (const name of variablesOf(values)) {
      const value = values.get(name);
      if (value !== undefined) text += `${name} = ${textOf(value)}\n`;
    }
    return hash("sha256", text).slice(0, 32);
  });
};

/** Variables in the order that digests and suites use: by name. */
export const variablesOf = (state: ReadonlyMap<string, TlaValue>): readonly string[] =>
  [...state.keys()].sort(compareTexts);

/** A string order that is the same on every machine. */
export const compareTexts = (left: string, right: string): number =>
  left < right ? -1 : left > right ? 1 : 0;

/** Equal for graphs with the same states, labels and edges: states are numbered by their values. */
export const graphDigest = (graph: StateGraph): string => {
  const { states, initial, labels, from, to, label, isUnexplored } = graph;
  const hash = createHash("sha256");
  hash.update(JSON.stringify([states, initial, labels.map(({ text }) => text)]));
  for (const numbers of [from, to, label]) hash.update(numbers);
  for (let state = 0; isUnexplored !== undefined && state < states; state += 1)
    if (isUnexplored(state)) hash.update(` ${state}`);
  return hash.digest("hex");
};
