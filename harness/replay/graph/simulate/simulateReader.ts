import { PRINT_TAG } from "../../../check/module/printed.ts";
import type { TlaValue } from "../../../spec/value.ts";
import { readTlaValue } from "../../../spec/valueParser.ts";
import { named } from "../stateGraph.ts";

/** A behaviour that TLC generated, from an initial state on. */
export interface SimulatedBehaviour {
  /** From 1, in TLC's order. */
  readonly number: number;
  /** The initial state and the one after each step; without values when the run does not print them. */
  readonly states: readonly ReadonlyMap<string, TlaValue>[];
  /** By step (from 0): the action instance (from 0) that TLC chose. */
  readonly chosen: readonly number[];
  /** By step: the arguments that its instance leaves open, if the run prints values. */
  readonly args: readonly (readonly TlaValue[])[];
  /** By state: the possible instances, one per successor; null where TLC stopped before it printed them. */
  readonly possible: readonly (readonly number[] | null)[];
  /** By state: the indices of the invariants that do not hold there. */
  readonly broken: readonly (readonly number[])[];
}

/** A behaviour that still grows. */
type Draft = { readonly [Key in keyof SimulatedBehaviour]: Growing<SimulatedBehaviour[Key]> };
type Growing<Field> = Field extends readonly (infer Entry)[] ? Entry[] : Field;

/** Reads what the generated module prints; emits each behaviour when the next one begins. */
export const createSimulateReader = (
  variables: readonly string[],
  use: (behaviour: SimulatedBehaviour) => void,
) => {
  let draft: Draft | null = null;
  let count = 0;
  let unreadable: string | null = null;
  const end = (): void => {
    if (draft !== null) use(draft);
    draft = null;
  };
  const push = (text: string): void => {
    if (unreadable !== null) return;
    const [tag, instance, possible, invariants, values, args] = elementsOf(readTlaValue(text));
    if (tag?.kind !== "string" || tag.value !== PRINT_TAG || instance?.kind !== "int") {
      unreadable = text;
      return;
    }
    // The possible steps of a state are known only once TLC has left it.
    if (draft !== null) draft.possible[draft.possible.length - 1] = instancesIn(possible);
    // TLC numbers instances from 1; 0 is an initial state.
    if (instance.value === 0) {
      end();
      count += 1;
      draft = { number: count, states: [], chosen: [], args: [], possible: [], broken: [] };
    }
    if (draft === null) throw new Error("TLC printed a step before an initial state");
    if (instance.value > 0) {
      draft.chosen.push(instance.value - 1);
      draft.args.push(elementsOf(args));
    }
    draft.states.push(new Map(named(variables, elementsOf(values))));
    draft.possible.push(null);
    draft.broken.push(brokenIn(invariants));
  };
  return {
    push,
    /** Emits the last one, which may be incomplete. */
    end,
    /** The first text that the module did not print, or that holds an unreadable value. */
    unreadable: (): string | null => unreadable,
  };
};

const instancesIn = (numbers: TlaValue | undefined): readonly number[] =>
  elementsOf(numbers).flatMap((number) => (number.kind === "int" ? [number.value - 1] : []));

const brokenIn = (invariants: TlaValue | undefined): readonly number[] =>
  elementsOf(invariants).flatMap((held, index) => (held.kind === "bool" && !held.value ? [index] : []));

const elementsOf = (value: TlaValue | null | undefined): readonly TlaValue[] =>
  value?.kind === "seq" ? value.elements : [];
