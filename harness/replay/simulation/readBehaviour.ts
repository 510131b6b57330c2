import { memoize } from "../../common/collections.ts";
import { createValueReader, itemAt, type EncodedValue } from "../../evaluator/values.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../../spec/generate/runModule.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import type { SpecState } from "../driver.ts";
import type {
  Behaviour,
  BehaviourEnd,
  BehaviourState,
  SampledChoice,
  Step,
  Transition,
} from "./behaviour.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { choiceReaderOf, type EncodedChoice } from "./sampledChoices.ts";

/** The JSON that BehaviourWriter.java writes. Values are referred to by their index in `values`. */
export interface EncodedBehaviour {
  readonly values: readonly EncodedValue[];
  readonly start: EncodedState;
  /** For each state of the behaviour: the violated properties, the transitions that were not taken, and the sampled choices. */
  readonly states: readonly (readonly [
    violated: number[],
    isExpanded: boolean,
    others: EncodedTransition[],
    sampled: EncodedChoice[],
  ])[];
  readonly steps: readonly EncodedTransition[];
  readonly progress: readonly number[];
  readonly end: BehaviourEnd;
  readonly failure: EvaluationFailure | null;
}

type EncodedStep = readonly [disjunct: number, ...args: number[]];

type EncodedState = readonly [values: readonly number[], fingerprint: number, samples?: readonly number[]];

type EncodedTransition = readonly [
  step: EncodedStep,
  target: EncodedState,
  branches: readonly number[],
  isOutside: boolean,
  violated: readonly number[],
];

/** A state whose values are decoded on demand. Those of most untaken transitions are never needed. */
class LazyState implements BehaviourState {
  violated: readonly string[] = [];
  outgoing: readonly Transition[] = [];
  isExpanded = false;
  sampled: readonly SampledChoice[] = [];
  readonly fingerprint: number;
  readonly samples: readonly TlaValue[] | undefined;
  readonly #decode: () => SpecState;
  #values?: SpecState;

  constructor(fingerprint: number, samples: readonly TlaValue[] | undefined, decode: () => SpecState) {
    this.samples = samples;
    this.fingerprint = fingerprint;
    this.#decode = decode;
  }

  get values(): SpecState {
    return (this.#values ??= this.#decode());
  }
}

/** Decodes an answer to `walk` or `follow`. */
export const readBehaviour = (response: EncodedBehaviour, model: NumberedModel): Behaviour => {
  const { spec, variables, properties } = model;
  const namesOf = (indexes: readonly number[]): readonly string[] => [
    ...new Set(indexes.map((index) => itemAt(properties, index).name)),
  ];
  const valueAt = createValueReader(response.values);
  const readStep = memoize(
    ([disjunct, ...args]: EncodedStep): Step => model.createStep(disjunct, args.map(valueAt)),
    String,
  );
  const readState = ([values, fingerprint, samples]: EncodedState): LazyState =>
    new LazyState(
      fingerprint,
      samples?.map(valueAt),
      () => new Map(values.map((value, index) => [itemAt(variables, index), valueAt(value)])),
    );
  const readTransition = (
    [step, target, branches, isOutside, violated]: EncodedTransition,
    position: number,
  ) => ({
    step: readStep(step),
    target: readState(target),
    branches,
    isOutside,
    violated: namesOf(violated),
    progress: response.progress[position],
  });
  const [start, transitions] = [readState(response.start), response.steps.map(readTransition)];
  for (const [position, [violated, isExpanded, others, sampled]] of response.states.entries()) {
    const state = transitions[position - 1]?.target ?? start;
    state.violated = namesOf(violated);
    state.isExpanded = isExpanded;
    if (sampled.length > 0) state.sampled = sampled.map(choiceReaderOf(model));
    state.outgoing = others
      .map((other) => readTransition(other, position))
      .concat(transitions[position] ?? []);
  }
  const error = response.failure === null ? undefined : readEvaluationFailure(response.failure, spec);
  return { start, transitions, end: response.end, error };
};
