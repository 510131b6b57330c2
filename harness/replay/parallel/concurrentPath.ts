import { success, type Result } from "../../../traces/problem.ts";
import { allSteps, labelOf, shortestPath, type SearchTree, type StateGraph } from "../graph/stateGraph.ts";
import {
  STEP_SEPARATOR,
  pathText,
  normalizeLabel,
  parsePath,
  spellStep,
  stepSpellings,
  invalidPath,
} from "../pathText.ts";
import { pathAlong, type Path } from "../testPath.ts";
import type { ConcurrentGroup } from "./linearizations.ts";

/** A group of concurrent steps, and the path to the state in which they start. */
export interface ConcurrentPath extends Path {
  /** The steps, numbered as for `labelOf`. */
  readonly steps: readonly number[];
}

/** Larger groups have too many interleavings and find nothing that three steps do not. */
const MAX_GROUP_SIZE = 3;

const GROUP_SEPARATOR = " | ";

/** Formats concurrent steps, as in `Put(item = a) | Take`. */
export const formatGroup = (graph: StateGraph, steps: readonly number[]): string =>
  steps.map((step) => labelOf(graph, step).text).join(GROUP_SEPARATOR);

/** Prefixes a group with a shortest path to its state. */
export const withShortestPrefix = (
  graph: StateGraph,
  searchTree: SearchTree,
  { state, steps }: ConcurrentGroup,
): ConcurrentPath => ({
  ...pathAlong(graph, shortestPath(graph, searchTree, state), state),
  steps,
});

/**
 * Formats a path in the syntax that `--path` accepts with `--parallel`, as in `Open > Put(item = a) | Take`.
 */
export const formatConcurrentPath = (graph: StateGraph, { steps, ...prefix }: ConcurrentPath): string => {
  const text = pathText(graph, { ...prefix, disabledStep: null });
  const group = steps.map((step) => spellStep(graph, labelOf(graph, step).text)).join(GROUP_SEPARATOR);
  return [...(text === "init 1" ? [] : [text]), group].join(STEP_SEPARATOR);
};

/** Parses the output of `formatConcurrentPath`. Problems: USE042. */
export const parseConcurrentPath = (graph: StateGraph, text: string): Result<ConcurrentPath> => {
  const texts = allSteps(graph).map((step) => step.text);
  const bySpelling = stepSpellings(graph);
  const parseGroup = (group: string): readonly number[] | null => {
    const label = bySpelling.get(group) ?? bySpelling.get(normalizeLabel(group));
    if (label !== undefined) return [texts.indexOf(label)];
    // A label's strings may contain any characters, so labels are looked up rather than parsed.
    for (
      let index = group.indexOf(GROUP_SEPARATOR);
      index >= 0;
      index = group.indexOf(GROUP_SEPARATOR, index + 1)
    ) {
      const [first, others] = [
        parseGroup(group.slice(0, index)),
        parseGroup(group.slice(index + GROUP_SEPARATOR.length)),
      ];
      if (first !== null && others !== null) return [...first, ...others];
    }
    return null;
  };
  const trimmed = text.trim();
  for (let end = trimmed.length; end >= 0;) {
    const separatorIndex = end === 0 ? -1 : trimmed.lastIndexOf(STEP_SEPARATOR, end - 1);
    const steps = parseGroup(trimmed.slice(separatorIndex < 0 ? 0 : separatorIndex + STEP_SEPARATOR.length));
    if (steps !== null && steps.length > 1 && steps.length <= MAX_GROUP_SIZE) {
      const prefix = parsePath(graph, trimmed.slice(0, Math.max(0, separatorIndex)));
      if (!prefix.ok) return prefix;
      const { start, edges, disabledStep } = prefix.value;
      return disabledStep === null
        ? success({ start, edges, steps })
        : invalidPath("the path before the concurrent steps contains a step that is not enabled", EXAMPLE);
    }
    end = separatorIndex;
  }
  return invalidPath(
    `with --parallel, the path must end with two or three concurrent steps of the model: ${trimmed.slice(-80)}`,
    EXAMPLE,
  );
};

const EXAMPLE = 'Example: --path "Open > Put(item = a) | Take".';
