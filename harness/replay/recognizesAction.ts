import { canonicalText } from "../spec/value.ts";
import { possibleResults } from "./checkStep.ts";
import type { ReplayDriver, SpecStep, StepResult } from "./driver.ts";
import { DriverError, PromiseError } from "./driverFile/driverContext.ts";
import { atEdge, breadthFirstSearch, requestedStep, stepOf, type StateGraph } from "./graph/stateGraph.ts";

/** The letters that misspell a name. They survive conversions such as that to snake case. */
const MISSPELLING = "zqx";

/**
 * Returns whether a driver has code for an action: whether its response changes if the name is misspelled.
 * The response is never compared with the spec, so a wrong implementation of the action counts too. The graph
 * may be incomplete.
 */
export const recognizesAction = <World>(
  graph: StateGraph,
  driver: ReplayDriver<World>,
  action: string,
): boolean => {
  const steps = stepsEndingIn(graph, action);
  const [first, last] = [steps[0], steps.at(-1)];
  if (first === undefined || last === undefined) return false;
  const responseTo = (name: string, after: SpecStep["after"]): string => {
    let world = driver.initial(first.before);
    try {
      for (const step of steps.slice(0, -1)) {
        const result = driver.perform(world, step);
        if (result.kind === "taken") ({ world } = result);
      }
      const results = possibleResults(driver, world, { ...last, action: name, after });
      return results.map((result) => describeResult(driver, result)).join("\n");
    } catch (error) {
      // A `switch` without a default returns nothing for an unknown action, which is a driver error.
      if (error instanceof DriverError && !(error instanceof PromiseError)) return stablePart(error.message);
      throw error;
    }
  };
  const misspelled = action.replace(/.$/, `${MISSPELLING}$&`);
  const response = responseTo(action, last.after);
  if (response !== responseTo(misspelled, last.after)) return true;
  // Each failure costs a restart.
  if (last.after === undefined || response.startsWith("failed:")) return false;
  // A default case that copies the expected state looks like an implementation, unless that state is withheld.
  return responseTo(action, undefined) !== responseTo(misspelled, undefined);
};

/** Returns a shortest path that ends in an action, or else the action as a disabled step in an initial state. */
const stepsEndingIn = (graph: StateGraph, action: string): readonly SpecStep[] => {
  const { parentEdge, depth } = breadthFirstSearch(graph);
  const depthOf = (edge: number): number => depth[atEdge(graph.from, edge)] ?? 0;
  const [nearest = -1] = [...graph.label.keys()]
    .filter((edge) => stepOf(graph, edge).action === action)
    .sort((left, right) => depthOf(left) - depthOf(right));
  const steps: SpecStep[] = [];
  for (let edge = nearest; edge >= 0; edge = parentEdge[atEdge(graph.from, edge)] ?? -1)
    steps.unshift({
      ...requestedStep(graph, edge),
      before: graph.stateOf(atEdge(graph.from, edge)),
      after: graph.stateOf(atEdge(graph.to, edge)),
    });
  const [label, start] = [graph.labels.find((candidate) => candidate.action === action), graph.initial[0]];
  if (steps.length > 0 || label === undefined || start === undefined) return steps;
  return [{ ...label, before: graph.stateOf(start) }];
};

const describeResult = <World>(driver: ReplayDriver<World>, result: StepResult<World>): string =>
  result.kind === "taken"
    ? [...driver.project(result.world)]
        .map(([name, value]) => `${name} = ${canonicalText(value)}`)
        .sort()
        .join()
    : `${result.kind}: ${stablePart(result.reason)}`;

/** Removes the misspelling from a message, and whatever varies between calls: output, addresses and times. */
const stablePart = (message: string): string =>
  message.replace(new RegExp(`\\n.*|${MISSPELLING}|0x[\\da-f]+|\\d+`, "gis"), "");
