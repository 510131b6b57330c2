import { canonicalText, partsOf, type TlaValue } from "../spec/value.ts";
import {
  edgesFrom,
  labelOf,
  stepNumber,
  type GraphLabel,
  type StateGraph,
  withoutChosen,
} from "./graph/stateGraph.ts";

/**
 * The steps that may be requested in a state although the spec does not have them there: every other label. A step with
 * chosen arguments is requested with all of them, and only where the state holds their values: nobody can receive a
 * message that was never sent.
 */
export const createForbiddenSteps = (graph: StateGraph) => {
  const { labels, chosenSteps } = graph;
  const isWhole = labels.map(({ chosen }) => chosen === undefined);
  const whole = [...labels.keys()].filter((label) => isWhole[label]);
  const steps = chosenSteps?.steps ?? [];
  const labelNumbers = new Map(labels.map(({ text }, label) => [text, label]));
  const labelNumberOf = steps.map((step) => labelNumbers.get(withoutChosen(step).text) ?? -1);
  // Which arguments a step outside the model has chosen is not known: it may be any whole label that agrees with it.
  const mayBe = labels.map(({ text, chosen }, label) => {
    const agrees = (other: number): boolean =>
      withoutChosen({ ...labelOf(graph, other), chosen }).text === text;
    return chosen === undefined ? [label] : [label, ...whole.filter(agrees)];
  });
  const heldSteps = createHeldSteps(steps);
  // By step: the last state in which the spec has it.
  const stamps = new Int32Array(labels.length + steps.length);
  let stamp = 0;
  const isForbidden = (step: number): boolean => stamps[step] !== stamp;
  /** Returns how many of the whole labels the spec has there. */
  const mark = (state: number): number => {
    stamp += 1;
    let count = 0;
    const note = (step: number): void => {
      if (isForbidden(step) && isWhole[step] === true) count += 1;
      stamps[step] = stamp;
    };
    for (const edge of edgesFrom(graph, state)) note(stepNumber(graph, edge));
    for (const label of graph.cutLabels(state)) for (const step of mayBe[label] ?? NONE) note(step);
    return count;
  };
  /** A label with chosen arguments is only marked where one of its steps leaves the model. */
  const held = (state: number): readonly number[] =>
    steps.length === 0
      ? NONE
      : heldSteps(graph.stateOf(state)).flatMap((step) =>
          isForbidden(labels.length + step) && isForbidden(labelNumberOf[step] ?? -1)
            ? [labels.length + step]
            : [],
        );
  return {
    count: (state: number): number => whole.length - mark(state) + held(state).length,
    /** In order, by the numbers of `labelOf`. */
    each: (state: number, use: (step: number) => void): void => {
      mark(state);
      for (const label of whole) if (isForbidden(label)) use(label);
      for (const step of held(state)) use(step);
    },
  };
};

const NONE: readonly number[] = [];

/** Finds the steps whose chosen arguments are all somewhere in a state: as a variable, or as a part of one. */
const createHeldSteps = (steps: readonly GraphLabel[]) => {
  const wanted = steps.map(({ args, chosen = [] }) =>
    chosen.flatMap((name) => (args[name] === undefined ? [] : [canonicalText(args[name])])),
  );
  const texts = new Set(wanted.flat());
  /** The wanted values in a value; equal parts of a graph's states are mostly the same objects. */
  const known = new WeakMap<TlaValue, ReadonlySet<string>>();
  const valuesIn = (value: TlaValue): ReadonlySet<string> => {
    const before = known.get(value);
    if (before !== undefined) return before;
    const own = canonicalText(value);
    const held = new Set(partsOf(value).flatMap((part) => [...valuesIn(part)]));
    if (texts.has(own)) held.add(own);
    known.set(value, held);
    return held;
  };
  return (state: ReadonlyMap<string, TlaValue>): readonly number[] => {
    const held = new Set([...state.values()].flatMap((value) => [...valuesIn(value)]));
    return wanted.flatMap((values, step) => (values.every((value) => held.has(value)) ? [step] : []));
  };
};
