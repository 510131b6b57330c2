import { createNumbering } from "../../common/collections.ts";
import { itemAt } from "../../evaluator/values.ts";
import type { GraphPart } from "./graphPart.ts";
import { intAt } from "./intTables.ts";

/** The properties of the cfg that a graph violates. */
export interface ViolationTable {
  /** The distinct lists of names. The first one is empty. */
  readonly names: readonly (readonly string[])[];
  /** For each state, the index of the list that a behaviour violates by starting there. */
  readonly initially: Int32Array;
  /** For each edge, the index of the list that the step or its target violates. */
  readonly byEdge: Int32Array;
}

/** Collects the violations in the parts of a graph, under the numbers that TLC gives to the states. */
export const createViolationCollector = (properties: readonly { readonly name: string }[]) => {
  const invariants = new Map<number, readonly number[]>();
  const initial = new Map<number, readonly number[]>();
  const steps = new Map<string, readonly number[]>();

  /** `before` counts the states of the earlier parts. */
  const add = (part: GraphPart, before: { readonly found: number; readonly explored: number }): void => {
    for (const [index, always, initially] of part.violatingStates ?? []) {
      invariants.set(before.found + index, always);
      if (initially.length > 0) initial.set(before.found + index, initially);
    }
    for (const [index, target, violated] of part.violatingSteps ?? [])
      steps.set(`${before.explored + index} ${target}`, violated);
  };

  /** `order` has TLC's number for each state of the finished graph. Returns undefined if nothing is violated. */
  const finish = (
    order: Int32Array,
    edges: { readonly from: Int32Array; readonly to: Int32Array },
  ): ViolationTable | undefined => {
    if (invariants.size + steps.size === 0) return undefined;
    const lists = createNumbering<readonly string[]>(String);
    const indexOf = (...violated: readonly (readonly number[] | undefined)[]): number => {
      const names = violated.flatMap((numbers = []) =>
        numbers.map((number) => itemAt(properties, number).name),
      );
      return lists.number([...new Set(names)]) - 1;
    };
    indexOf();
    const initially = order.map((state) => indexOf(invariants.get(state), initial.get(state)));
    const byEdge = edges.to.map((to, edge) => {
      const [source, target] = [intAt(order, intAt(edges.from, edge)), intAt(order, to)];
      return indexOf(invariants.get(target), steps.get(`${source} ${target}`));
    });
    return { names: lists.items, initially, byEdge };
  };
  return { add, finish };
};
