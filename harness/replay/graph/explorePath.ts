import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import type { Evaluator } from "../../evaluator/evaluator.ts";
import { encodeSpecValue } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isSameAction } from "../compare.ts";
import type { SpecState } from "../driver.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { problemsOfStop } from "../model/stopProblems.ts";
import { withModel, type ModelSession } from "../model/withModel.ts";
import { mayNameUnknownStep, readStart, readStep } from "../pathText.ts";
import { graphOfSpec } from "./graph.ts";
import { GraphBuilder } from "./graphBuilder.ts";
import type { GraphPart } from "./graphPart.ts";
import { noStatesProblem } from "./graphProblems.ts";
import { atEdge, edgesFrom, isExplored, labelOf, stepOf, type StateGraph } from "./stateGraph.ts";

// A typed path needs only the initial states, and the edges of the states that it visits. GraphBuilder sorts both by
// their content, so `init 2` and `Take#2` mean the same here as in the whole graph. The behaviours of a simulation
// cannot be used instead, because they sample their choices, and so have no such numbers.

export interface PathRequest {
  /** The path in the syntax of `parsePath`. */
  readonly text: string;
  /** Returns whether the implementation picks the outcome of an action, given the model's first initial state. */
  readonly findOpenActions: (initial: SpecState) => (action: string) => boolean;
}

export interface PathGraph {
  readonly graph: StateGraph;
  /** Whether the graph also has the edges of all states to which hidden choices may lead (hiddenChoices.ts). */
  readonly hasAlternatives: boolean;
}

/** Alternative states can multiply with each step, so they are followed only for about this many edges. */
const MAX_ALTERNATIVE_EDGES = 50_000;

/**
 * Explores a pure model along a path, up to its first invalid step. Returns null if only the whole graph can tell what
 * a step means.
 */
export const explorePath = (
  spec: LoadedSpec,
  session: ModelSession,
  request: PathRequest,
): Promise<Result<PathGraph | null>> => {
  const runDir = path.join(session.runDir, "path");
  return withModel(spec, { ...session, runDir }, async (model, evaluator) => {
    const expand = createExpander(model, evaluator, runDir);
    const initial = await expand([], "init");
    if (!initial.ok) return initial;
    const [first] = initial.value.initial;
    if (first === undefined) return failure(noStatesProblem(spec));
    const start = readStart(initial.value, request.text);
    if (!start.ok) return start;
    const isOpen = request.findOpenActions(initial.value.stateOf(first));
    return followSteps(expand, encodeState(initial.value, start.value.state), start.value.steps, isOpen);
  });
};

const followSteps = async (
  expand: Expander,
  start: string,
  steps: string,
  isOpen: (action: string) => boolean,
): Promise<Result<PathGraph | null>> => {
  const visited = new Set<string>();
  /** The state of the path, and then its alternatives. */
  let states = [start];
  let budget = MAX_ALTERNATIVE_EDGES;
  let rest = steps;
  let isUnknown = false;
  while (rest !== "") {
    const expanded = await expand(states, "first");
    if (!expanded.ok) {
      if (states.length === 1) return expanded;
      // The path may well avoid the state that TLC cannot evaluate.
      [states, budget] = [states.slice(0, 1), -1];
      continue;
    }
    for (const state of states) visited.add(state);
    const graph = expanded.value;
    const step = readStep(graph, graph.initial[0] ?? 0, rest);
    isUnknown = mayNameUnknownStep(graph, rest, step);
    if (isUnknown || step === null || step.remaining === "" || (step.edge === undefined) !== step.isMarked)
      break;
    const { edge, remaining } = step;
    rest = remaining;
    if (edge === undefined) continue;
    const others = states.length > 1 || isOpen(stepOf(graph, edge).action) ? otherOutcomes(graph, edge) : [];
    budget -= (others.length * graph.edges) / states.length;
    states = [atEdge(graph.to, edge), ...(budget < 0 ? [] : others)].map((state) =>
      encodeState(graph, state),
    );
  }
  const graph = await expand([...visited], "init");
  if (!graph.ok) return graph;
  if (isUnknown && !isKnownLastStep(graph.value, rest)) return success(null);
  return success({ graph: graph.value, hasAlternatives: budget >= 0 });
};

/** A disabled step is often enabled earlier on the path, such as the receipt of a message that is now gone. */
const isKnownLastStep = (graph: StateGraph, text: string): boolean => {
  const step = readStep(graph, 0, text);
  return step?.remaining === "" && !mayNameUnknownStep(graph, text, step);
};

/** Returns the other states to which the request for an edge may lead from any explored state. */
const otherOutcomes = (graph: StateGraph, edge: number): readonly number[] => {
  const label = labelOf(graph, atEdge(graph.label, edge));
  const outcomes = new Set<number>();
  for (let state = 0; state < graph.states; state += 1) {
    if (!isExplored(graph, state)) continue;
    const edges = edgesFrom(graph, state).filter((other) => isSameAction(label, stepOf(graph, other)));
    for (const other of edges) outcomes.add(atEdge(graph.to, other));
    // The implementation may ignore a disabled step.
    if (edges.every((other) => stepOf(graph, other) !== stepOf(graph, edge))) outcomes.add(state);
  }
  outcomes.delete(atEdge(graph.to, edge));
  return [...outcomes];
};

const encodeState = ({ stateOf }: StateGraph, state: number): string =>
  Array.from(stateOf(state).values(), encodeSpecValue).join(" ");

/** Returns the graph in which only these states are explored. It starts in the first of them, or where Init does. */
type Expander = (states: readonly string[], start: "first" | "init") => Promise<Result<StateGraph>>;

const createExpander =
  (model: NumberedModel, evaluator: Evaluator, runDir: string): Expander =>
  async (states, start) => {
    const builder = new GraphBuilder(model);
    const onPart = (part: unknown): void => builder.add(part as GraphPart);
    const fields = { states, usesInit: start === "init" };
    const answer = await evaluator.request("expand", fields, { onPart, isTransient: true });
    return answer.ok
      ? success(graphOfSpec(builder.finish(), model.spec))
      : failure(...problemsOfStop(answer.stop, model.spec, runDir));
  };
