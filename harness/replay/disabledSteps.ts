import { canonicalText, childValues, type TlaValue } from "../spec/values/value.ts";
import {
  edgesFrom,
  isExplored,
  labelOf,
  stepNumber,
  type GraphLabel,
  type StateGraph,
  withoutChosenArgs,
} from "./graph/stateGraph.ts";

/**
 * Enumerates the disabled steps to test in each state, which are all labels without an outgoing step. A step
 * with state-dependent arguments is tested only if the state contains their values, because, for example, a
 * message that was never sent cannot be received.
 */
export const createDisabledSteps = (graph: StateGraph) => {
  const { labels, chosenSteps } = graph;
  const isConstant = labels.map(({ chosen }) => chosen === undefined);
  const constantLabels = [...labels.keys()].filter((label) => isConstant[label]);
  const steps = chosenSteps?.steps ?? [];
  const labelNumbers = new Map(labels.map(({ text }, label) => [text, label]));
  const labelNumberOf = steps.map((step) => labelNumbers.get(withoutChosenArgs(step).text) ?? -1);
  // The state-dependent arguments of a step that leaves the constraint are unknown, so the step could be any
  // constant label that agrees with its other arguments.
  const possibleLabels = labels.map(({ text, chosen }, label) => {
    const agrees = (candidate: number): boolean =>
      withoutChosenArgs({ ...labelOf(graph, candidate), chosen }).text === text;
    return chosen === undefined ? [label] : [label, ...constantLabels.filter(agrees)];
  });
  const findAvailable = createAvailableStepFinder(steps);
  // For each step, the stamp of the last marked state in which it is enabled.
  const stamps = new Int32Array(labels.length + steps.length);
  let stamp = 0;
  const isDisabled = (step: number): boolean => stamps[step] !== stamp;
  /** Marks the steps that are enabled in a state, and returns how many of them are constant labels. */
  const markEnabled = (state: number): number => {
    stamp += 1;
    let count = 0;
    const markStep = (step: number): void => {
      if (isDisabled(step) && isConstant[step] === true) count += 1;
      stamps[step] = stamp;
    };
    for (const edge of edgesFrom(graph, state)) markStep(stepNumber(graph, edge));
    for (const label of graph.cutLabels(state))
      for (const step of possibleLabels[label] ?? NONE) markStep(step);
    return count;
  };
  /**
   * Returns the disabled steps with state-dependent arguments. Their label is marked only if one of its steps
   * leaves the constraint, in which case none of them is known to be disabled.
   */
  const disabledChosenSteps = (state: number): readonly number[] =>
    steps.length === 0
      ? NONE
      : findAvailable(graph.stateOf(state)).flatMap((step) =>
          isDisabled(labels.length + step) && isDisabled(labelNumberOf[step] ?? -1)
            ? [labels.length + step]
            : [],
        );
  return {
    count: (state: number): number =>
      constantLabels.length - markEnabled(state) + disabledChosenSteps(state).length,
    /** Returns the disabled steps of a state in order, numbered as for `labelOf`. An unexplored state has none. */
    at: (state: number): readonly number[] => {
      if (!isExplored(graph, state)) return NONE;
      markEnabled(state);
      return constantLabels.filter(isDisabled).concat(disabledChosenSteps(state));
    },
  };
};

const NONE: readonly number[] = [];

/**
 * Creates a function that finds the steps whose state-dependent arguments all occur in a state, at any depth.
 */
export const createAvailableStepFinder = (steps: readonly GraphLabel[]) => {
  const argumentTexts = steps.map(({ args, chosen = [] }) =>
    chosen.flatMap((name) => (args[name] === undefined ? [] : [canonicalText(args[name])])),
  );
  const uses = Map.groupBy(argumentTexts.flat(), (text) => text);
  // There may be as many steps as states. A state therefore examines only the steps whose rarest value it contains.
  const byRarity = (left: string, right: string): number =>
    (uses.get(left)?.length ?? 0) - (uses.get(right)?.length ?? 0);
  const stepsByValue = Map.groupBy(steps.keys(), (step) => argumentTexts[step]?.toSorted(byRarity)[0]);
  /** Caches the argument values that occur in each value. States mostly share the objects of equal parts. */
  const cache = new WeakMap<TlaValue, ReadonlySet<string>>();
  const valuesIn = (value: TlaValue): ReadonlySet<string> => {
    const cached = cache.get(value);
    if (cached !== undefined) return cached;
    const text = canonicalText(value);
    const present = new Set(childValues(value).flatMap((part) => [...valuesIn(part)]));
    if (uses.has(text)) present.add(text);
    cache.set(value, present);
    return present;
  };
  return (state: ReadonlyMap<string, TlaValue>): readonly number[] => {
    const present = new Set([...state.values()].flatMap((value) => [...valuesIn(value)]));
    return [undefined, ...present]
      .flatMap((value) => stepsByValue.get(value) ?? NONE)
      .filter((step) => argumentTexts[step]?.every((value) => present.has(value)))
      .sort((left, right) => left - right);
  };
};
