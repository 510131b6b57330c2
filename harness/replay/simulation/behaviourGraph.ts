import { indexGraph, type GraphLabel, type StateGraph } from "../graph/stateGraph.ts";
import { createActionLocator } from "../model/actionLocations.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import type { TestPath } from "../testPath.ts";
import { unacceptedViolations } from "../violations.ts";
import { statesOf, type Behaviour, type Step } from "./behaviour.ts";
import { outgoingFor } from "./sampledChoices.ts";

/**
 * Presents a behaviour as a graph, so that its steps are checked like those of any other replay. State n is
 * the state after n steps, and edge n leaves it. The other known transitions are further edges.
 */
export const behaviourGraph = (
  behaviour: Behaviour,
  { labels: modelLabels, spec }: Pick<NumberedModel, "labels" | "spec">,
) => {
  const { start, transitions } = behaviour;
  const labels = [...modelLabels];
  const edges = [
    ...transitions.map((transition, from) => ({ from, transition })),
    ...statesOf(behaviour).flatMap((state, from) => {
      const taken = transitions[from];
      return (taken ? outgoingFor(state, taken.step.requested) : state.outgoing)
        .filter((transition) => transition !== taken)
        .map((transition) => ({ from, transition }));
    }),
  ];
  const steps = edges.map(({ transition }) => transition.step);
  const chosenSteps: GraphLabel[] = [];
  const chosenNumbers = new Map<string, number>();
  /** Returns the number of a step for `labelOf`. */
  const numberOf = ({ key, label, named }: Step): number => {
    if (named.chosen === undefined) return label;
    const number = chosenNumbers.get(key) ?? labels.length + chosenSteps.push(named) - 1;
    chosenNumbers.set(key, number);
    return number;
  };
  const graph: StateGraph = indexGraph({
    states: edges.length + 1,
    initial: [0],
    labels,
    beyond: 0,
    from: Int32Array.from(edges, ({ from }) => from),
    to: Int32Array.from(edges, (_, edge) => edge + 1),
    label: Int32Array.from(steps, ({ label }) => label),
    chosenSteps: {
      steps: chosenSteps,
      byEdge: Int32Array.from(steps, (step) => Math.max(-1, numberOf(step) - labels.length)),
    },
    askedSteps: { steps: steps.map(({ requested }) => requested), byEdge: Int32Array.from(steps.keys()) },
    cutLabels: () => [],
    isBehaviour: true,
    violations: unacceptedViolations(
      { initially: () => start.violated, byEdge: (edge) => edges[edge]?.transition.violated ?? [] },
      spec,
    ),
    stateOf: (state) => (edges[state - 1]?.transition.target ?? start).values,
  });
  return { graph, numberOf, transitionOf: (edge: number) => edges[edge]?.transition };
};

/** Returns a graph and the path through it that takes a whole behaviour, and then perhaps a disabled step. */
export const behaviourPath = (
  behaviour: Behaviour,
  disabledStep: Step | undefined,
  { labels, spec }: Pick<NumberedModel, "labels" | "spec">,
): { readonly graph: StateGraph; readonly path: TestPath } => {
  const { graph, numberOf } = behaviourGraph(behaviour, { labels, spec });
  const edges = [...behaviour.transitions.keys()];
  return {
    graph: { ...graph, locate: createActionLocator(spec) },
    path: { start: 0, edges, disabledStep: disabledStep === undefined ? null : numberOf(disabledStep) },
  };
};
