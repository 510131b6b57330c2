import { memoize } from "../../collections.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../../spec/runModule.ts";
import { bool, fn, int, model as modelValue, seq, set, string, type TlaValue } from "../../spec/value.ts";
import type { SpecState } from "../driver.ts";
import { evaluationProblem } from "../graph/tlcStage.ts";
import type { Behaviour, BehaviourEnd, BehaviourState, Step, Transition } from "./behaviour.ts";
import { GeneratorError } from "./generatorConnection.ts";
import type { SimulationModel } from "./simulationModel.ts";

/** The JSON that BehaviourWriter.java writes. Values are referred to by their index in `values`. */
interface EncodedBehaviour {
  readonly values: readonly EncodedValue[];
  readonly start: EncodedState;
  /** For each state of the behaviour: the violated invariants, and the transitions that were not taken. */
  readonly states: readonly (readonly [
    violated: number[],
    isExpanded: boolean,
    others: EncodedTransition[],
  ])[];
  readonly steps: readonly EncodedTransition[];
  readonly progress: readonly number[];
  readonly end: BehaviourEnd;
  readonly failure: EvaluationFailure | false;
}

type EncodedValue =
  | number
  | boolean
  | string
  | readonly ["model", string]
  | readonly ["seq" | "set", readonly number[]]
  | readonly ["function", keys: readonly number[], images: readonly number[]];

type EncodedStep = readonly [disjunct: number, ...args: number[]];

type EncodedState = readonly [values: readonly number[], fingerprint: number];

type EncodedTransition = readonly [
  step: EncodedStep,
  target: EncodedState,
  branches: readonly number[],
  isOutside: boolean,
];

/** A state whose values are decoded on demand. Those of most untaken transitions are never needed. */
class LazyState implements BehaviourState {
  violated: readonly string[] = [];
  outgoing: readonly Transition[] = [];
  isExpanded = false;
  readonly fingerprint: number;
  readonly #decode: () => SpecState;
  #values?: SpecState;

  constructor(fingerprint: number, decode: () => SpecState) {
    this.fingerprint = fingerprint;
    this.#decode = decode;
  }

  get values(): SpecState {
    return (this.#values ??= this.#decode());
  }
}

/** Decodes a response of the generator. Throws GeneratorError if it has no behaviour. */
export const readBehaviour = (json: string, model: SimulationModel): Behaviour => {
  const { spec, variables, invariants } = model;
  const response = JSON.parse(json) as EncodedBehaviour | { readonly failure: EvaluationFailure };
  if (!("states" in response))
    throw new GeneratorError({
      ...evaluationProblem(readEvaluationFailure(response.failure, spec), spec),
      code: "INC090",
    });
  const valueAt = createValueReader(response.values);
  const readStep = memoize(
    ([disjunct, ...args]: EncodedStep): Step => model.createStep(disjunct, args.map(valueAt)),
    String,
  );
  const readState = ([values, fingerprint]: EncodedState): LazyState =>
    new LazyState(
      fingerprint,
      () => new Map(values.map((value, index) => [at(variables, index), valueAt(value)])),
    );
  const readTransition = ([step, target, branches, isOutside]: EncodedTransition, position: number) => ({
    step: readStep(step),
    target: readState(target),
    branches,
    isOutside,
    progress: response.progress[position],
  });
  const [start, transitions] = [readState(response.start), response.steps.map(readTransition)];
  for (const [position, [violated, isExpanded, others]] of response.states.entries()) {
    const state = transitions[position - 1]?.target ?? start;
    state.violated = violated.map((index) => at(invariants, index).name);
    state.isExpanded = isExpanded;
    state.outgoing = others
      .map((other) => readTransition(other, position))
      .concat(transitions[position] ?? []);
  }
  const error = response.failure === false ? undefined : readEvaluationFailure(response.failure, spec);
  return { start, transitions, end: response.end, error };
};

const createValueReader = (table: readonly EncodedValue[]): ((index: number) => TlaValue) => {
  const decoded = new Array<TlaValue | undefined>(table.length);
  const valueAt = (index: number): TlaValue => (decoded[index] ??= decode(at(table, index)));
  const decode = (entry: EncodedValue): TlaValue => {
    if (typeof entry === "number") return int(entry);
    if (typeof entry === "boolean") return bool(entry);
    if (typeof entry === "string") return string(entry);
    if (entry[0] === "model") return modelValue(entry[1]);
    if (entry[0] === "function")
      return fn(entry[1].map((key, index) => [valueAt(key), valueAt(at(entry[2], index))]));
    return (entry[0] === "set" ? set : seq)(entry[1].map(valueAt));
  };
  return valueAt;
};

const at = <Item>(items: readonly Item[], index: number): Item => {
  const item = items[index];
  if (item === undefined) throw new Error(`the generator's response refers to the unknown index ${index}`);
  return item;
};
