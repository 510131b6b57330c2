import type { ReplayEngine } from "./checkStep.ts";
import { changedVariables } from "./compare.ts";
import { createDisabledSteps } from "./disabledSteps.ts";
import type { DiversionRule } from "./edge.ts";
import {
  atEdge,
  edgesFrom,
  labelOf,
  shortestPath,
  stepNumber,
  stepOf,
  type SearchTree,
  type StateGraph,
} from "./graph/stateGraph.ts";
import { plannedMoves } from "./predictRequests.ts";
import { nullIfDriverFails } from "./reproduce.ts";
import { runPath } from "./runPath.ts";
import { createRandomFraction } from "./sample.ts";
import { Shrinker, type SeededEdit, type ShrinkableStep } from "./shrinker.ts";
import {
  failedPathOf,
  lastState,
  pathAlong,
  stepsAlong,
  type FailedPath,
  type Finding,
  type PathSource,
  type TestPath,
} from "./testPath.ts";

export interface GraphShrinkTask {
  readonly searchTree: SearchTree;
  /** Returns whether a failure can stand for the original one. */
  readonly accepts: (finding: Finding) => boolean;
  /** Receives the number of steps that have been run so far. */
  readonly isStopped: (steps: number) => boolean;
  readonly includesRandom: boolean;
  readonly mayDivert?: DiversionRule;
}

/** Shrinks a failing path through a state graph. `shrinks` counts the edits that made it shorter. */
export const shrinkInGraph = <World>(
  engine: ReplayEngine<World>,
  original: FailedPath,
  task: GraphShrinkTask,
): { readonly shortest: FailedPath; readonly shrinks: number } => {
  const { graph } = engine;
  const repair = createPathRepair(graph, task.searchTree);
  const shrinker = new Shrinker(stepsOf(graph, task.searchTree, original.path));
  const result = { shortest: original, shrinks: 0 };
  let stepsRun = 0;
  const findShorterFailure = ({ start, source }: RepairedPath): Finding | null => {
    let length = 0;
    for (const step of runPath(engine, start, source, task)) {
      stepsRun += 1;
      if (step.reasons.length > 0) return task.accepts(step) ? step : null;
      length += 1;
      if (length >= shrinker.steps.length) break;
    }
    return null;
  };
  /** Few failures depend on a rejected step, so the first edit removes all of them. */
  function* edits(): Generator<SeededEdit<GraphStep>> {
    const steps = shrinker.steps.filter(({ edge }, index, all) => edge !== null || index === all.length - 1);
    if (steps.length < shrinker.steps.length) yield { kept: 0, steps, tolerance: 0, seed: 0 };
    yield* shrinker.edits(task);
  }
  for (const edit of edits()) {
    if (task.isStopped(stepsRun)) break;
    const candidate = repair(result.shortest.path, shrinker.steps, edit);
    if (!shrinker.isNew(keyOf(graph, candidate))) continue;
    const finding = nullIfDriverFails(() => findShorterFailure(candidate));
    if (finding === null) continue;
    result.shortest = failedPathOf(graph, finding);
    result.shrinks += 1;
    shrinker.steps = stepsOf(graph, task.searchTree, result.shortest.path);
  }
  return result;
};

interface GraphStep extends ShrinkableStep {
  /** The step, numbered as for `labelOf`. */
  readonly number: number;
  /** The edge, or null for a negative test. */
  readonly edge: number | null;
}

const stepsOf = (graph: StateGraph, { depth }: SearchTree, path: TestPath): readonly GraphStep[] => {
  const createStep = (number: number, source: number, edge: number | null): GraphStep => {
    const target = edge === null ? source : atEdge(graph.to, edge);
    const changes = changedVariables(graph.stateOf(source), graph.stateOf(target));
    return { action: labelOf(graph, number).action, changes, source, distance: depth[source], number, edge };
  };
  return stepsAlong(graph, path).map((step) =>
    createStep(step.edge === null ? step.label : stepNumber(graph, step.edge), step.state, step.edge),
  );
};

interface RepairedPath {
  readonly start: number;
  readonly source: PathSource;
}

const keyOf = (graph: StateGraph, { start, source }: RepairedPath): string =>
  Array.from(
    plannedMoves(graph, source, { state: start, index: 0 }),
    ({ state, disabled = [], edge = `in ${state}` }) => [edge, ...disabled].join(" "),
  ).join();

/** Creates a function that applies an edit to a path. The steps that have become impossible are skipped. */
const createPathRepair = (graph: StateGraph, searchTree: SearchTree) => {
  const disabledSteps = createDisabledSteps(graph);
  return (path: TestPath, steps: readonly GraphStep[], edit: SeededEdit<GraphStep>): RepairedPath => {
    const random = createRandomFraction(edit.seed);
    const end = steps[edit.kept]?.source ?? lastState(graph, path);
    const shortcut = edit.takesShortestPath && pathAlong(graph, shortestPath(graph, searchTree, end), end);
    const { start } = shortcut || path;
    /** The wanted steps. Null stands for a random step. */
    const wanted = [
      ...(shortcut
        ? shortcut.edges.map((edge) => ({ number: stepNumber(graph, edge), edge }))
        : steps.slice(0, edit.kept)),
      ...Array.from({ length: edit.randomSteps ?? 0 }, () => null),
      ...edit.steps,
    ];
    const source: PathSource = (state, first) => {
      const outgoing = [...edgesFrom(graph, state)];
      const disabled: number[] = [];
      for (let index = first; index < wanted.length; index += 1) {
        const step = wanted[index];
        if (step?.edge === null && disabledSteps.at(state).includes(step.number)) {
          disabled.push(step.number);
          continue;
        }
        const choices = step ? closestEdges(graph, outgoing, step, edit.tolerance) : outgoing;
        const edge = choices[Math.floor(random(index, 0) * choices.length)];
        if (edge !== undefined) return { disabled, edge, nextIndex: index + 1 };
      }
      return { disabled };
    };
    return { start, source };
  };
};

/** Returns the edges that come closest to a step that was taken elsewhere. */
const closestEdges = (
  graph: StateGraph,
  outgoing: readonly number[],
  { number, edge: original }: Pick<GraphStep, "number" | "edge">,
  tolerance: number,
): readonly number[] => {
  const sameStep = outgoing.filter((edge) => stepNumber(graph, edge) === number);
  const preferences = [
    sameStep.filter((edge) => edge === original),
    sameStep.filter((edge) => original !== null && graph.to[edge] === graph.to[original]),
    sameStep,
    outgoing.filter((edge) => tolerance > 0 && stepOf(graph, edge).action === labelOf(graph, number).action),
  ];
  return preferences.find(({ length }) => length > 0) ?? [];
};
