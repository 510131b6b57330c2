import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isExplored, type GraphLimits, type StateGraph, type TableGraph } from "./stateGraph.ts";

/** Creates the problem for a model without states, against which every check would pass vacuously. */
export const noStatesProblem = ({ specFile, behaviour }: LoadedSpec): Problem => ({
  code: "SPC056",
  file: specFile,
  message: `no state satisfies both the initial predicate, ${behaviour.init.slice(0, 80)}, and the constraints: there is nothing to explore`,
  repair:
    "Look for a conjunct that is never true with these constants, or a constraint that no initial state satisfies.",
});

/**
 * Warns about the parts of the cfg that are ignored, which can make the graph larger than in a normal TLC
 * run.
 */
export const graphWarnings = ({ cfg, warnings }: LoadedSpec): readonly Problem[] => {
  const ignored: Problem[] = [];
  for (const [section, name] of Object.entries({ SYMMETRY: cfg.symmetry, VIEW: cfg.view })) {
    if (name === null) continue;
    ignored.push({
      code: "CFG050",
      file: cfg.file,
      message: `${section} ${name} is ignored: each node of the state graph must be a single state, not an equivalence class`,
      ...(section === "VIEW" && {
        repair:
          "If the model is finite only because of the VIEW, add a CONSTRAINT that bounds the variables it hides.",
      }),
    });
  }
  return [...warnings, ...ignored];
};

/** Counts the states whose successors are unknown. */
export const countUnexplored = (graph: StateGraph): number => {
  let count = 0;
  for (let state = 0; state < graph.states; state += 1) if (!isExplored(graph, state)) count += 1;
  return count;
};

/** Describes the part of a graph that TLC had explored when it was stopped. */
export const interruptedProblem = (table: TableGraph, problem: Problem): Problem => ({
  ...problem,
  message: `${problem.message}; the graph is incomplete: ${formatExplored(table)}`,
});

/** Creates the problem for an interrupt during the computation of the test paths. */
export const uncoveredProblem = ({ states, edges }: StateGraph): Problem => ({
  code: "INC050",
  message: `stopped on request while computing the test paths for ${states} states and ${edges} edges`,
  repair: "Run the command again and let it finish.",
});

/** Creates the problem for a graph that was truncated at a limit. */
export const truncatedProblem = (table: TableGraph, limits: GraphLimits): Problem => ({
  code: "INC051",
  message: `the graph was truncated at a limit (${limitText(limits)}): ${formatExplored(table)}; their successors are unknown`,
  repair:
    "Raise --max-states or --max-depth, use smaller constants, or explore further at random with --simulate.",
});

const limitText = ({ states, depth }: GraphLimits): string =>
  [
    ...(states === Infinity ? [] : [`--max-states ${states}`]),
    ...(depth === Infinity ? [] : [`--max-depth ${depth}`]),
  ].join(", ");

const formatExplored = ({ states, unexplored }: TableGraph): string => {
  const unexploredCount = unexplored?.reduce((sum, flag) => sum + flag, 0) ?? 0;
  return `${states - unexploredCount} states explored, ${unexploredCount} found but not explored`;
};
