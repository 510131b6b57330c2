import {
  allSteps,
  edgesFrom,
  labelOf,
  stepNumber,
  takenActions,
  type StateGraph,
} from "./graph/stateGraph.ts";
import { leafOccurrences } from "../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { SpecState } from "./driver.ts";

/** Describes the model that a driver is about to be tested against. */
export interface DriveRequest {
  /** The actions that occur in the model. A deviation that needs any other action cannot occur. */
  readonly actions: ReadonlySet<string>;
  /**
   * Computes the actions for which one step can have several successor states. Absent if there is no graph.
   */
  readonly branchingActions?: () => ReadonlySet<string>;
  /** An initial state of the model, if known, from which a driver can infer the size of the model. */
  readonly initial?: SpecState;
}

/** Creates the request for a model whose state graph is known. */
export const createDriveRequest = (graph: StateGraph): DriveRequest => {
  const [first] = graph.initial;
  return {
    actions: takenActions(graph),
    branchingActions: () => findBranchingActions(graph),
    initial: first === undefined ? undefined : graph.stateOf(first),
  };
};

/** Creates the request for a model without a state graph. */
export const createModelDriveRequest = (spec: LoadedSpec): DriveRequest => ({
  actions: new Set(leafOccurrences(spec).map(({ name }) => name)),
});

const findBranchingActions = (graph: StateGraph): ReadonlySet<string> => {
  const actions = new Set<string>();
  const lastSource = new Int32Array(allSteps(graph).length).fill(-1);
  for (let state = 0; state < graph.states; state += 1)
    for (const edge of edgesFrom(graph, state)) {
      const step = stepNumber(graph, edge);
      if (lastSource[step] === state) actions.add(labelOf(graph, step).action);
      lastSource[step] = state;
    }
  return actions;
};
