import { encodeList } from "../../evaluator/fields.ts";
import { createValueReader, encodeSpecValue, type EncodedValue } from "../../evaluator/values.ts";

/**
 * A part of a state graph, as GraphWriter.java sends it. States are numbered across all parts, and are
 * explored in that order. The other indexes refer to the tables of the same part.
 */
export interface GraphPart {
  readonly values: readonly EncodedValue[];
  /** The next states that were found, with their number of steps from an initial state. */
  readonly found: readonly (readonly [depth: number, ...values: number[]])[];
  readonly arguments: readonly EncodedValue[];
  readonly steps: readonly (readonly [disjunct: number, ...args: number[]])[];
  /**
   * For the next states that were explored: the step and the target of each edge, alternately, or null for a
   * state outside the constraint. The target is -1 if the step violates the action constraint.
   */
  readonly explored: readonly (readonly number[] | null)[];
  /** For some indexes of `found`: the invariants that are false, and the properties of an initial state that are. */
  readonly violatingStates?: readonly (readonly [found: number, always: number[], initially: number[]])[];
  /** For some indexes of `explored` and one of their targets: the action properties that this step violates. */
  readonly violatingSteps?: readonly (readonly [explored: number, target: number, properties: number[]])[];
}

/**
 * Returns the line from which GraphWriter.java restores the states of a part. It needs their values, because
 * TLC's fingerprints may differ between two runs.
 */
export const encodeFoundStates = ({ values, found }: GraphPart): string => {
  const valueAt = createValueReader(values);
  const used = new Set(found.flatMap((row) => row.slice(1)));
  const table = Array.from(used, (index) => `${index} ${encodeSpecValue(valueAt(index))}`);
  const line = `${encodeList(table)} ${encodeList(found.map((row) => row.join(" ")))}`;
  // A line break can only occur outside strings.
  return `${line.replaceAll("\n", " ")}\n`;
};
