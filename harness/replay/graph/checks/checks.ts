import type { Problem } from "../../../../traces/problem.ts";
import { formatFraction } from "../../../check/decide/vacuity.ts";
import type { EvaluatorSession } from "../../../evaluator/pool.ts";
import { leafOccurrences } from "../../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { canonicalText } from "../../../spec/values/value.ts";
import { joinNames } from "../../../common/text.ts";
import { countUnexplored } from "../graphProblems.ts";
import { addAt, intAt, maxEntry } from "../intTables.ts";
import {
  edgesFrom,
  isExplored,
  labelOf,
  breadthFirstSearch,
  shortestPath,
  countingSort,
  stepOf,
  type SearchTree,
  type StateGraph,
} from "../stateGraph.ts";
import { checkBranches } from "./deadBranches.ts";
import type {
  BranchesReport,
  ChecksReport,
  ComponentsReport,
  DeadBranch,
  DeadEnds,
  StateSummary,
  NearestState,
} from "./checksReport.ts";
import { IN_CFG } from "../../../../traces/specTerms.ts";

/** The checks that need only the graph. */
type StateChecks = Omit<ChecksReport, "branches">;

/**
 * Analyzes a state graph for actions that are never taken, dead ends and strongly connected components. The
 * graph does not record the branches of actions, so checking them explores the model again.
 */
export const checkGraph = async (
  graph: StateGraph,
  spec: LoadedSpec,
  { session, branches }: { readonly session: EvaluatorSession; readonly branches: boolean },
): Promise<ChecksReport> => {
  const names = leafOccurrences(spec).map(({ name }) => name);
  const stateChecks = checkStates(graph, names);
  if (!branches) return { ...stateChecks, branches: BRANCHES_SKIPPED };
  if (!stateChecks.conclusive) {
    const notes = ["part of the graph is unexplored"];
    return { ...stateChecks, branches: { ...BRANCHES_SKIPPED, verdict: "inconclusive", notes } };
  }
  session.progress("graph: checking branch coverage");
  return { ...stateChecks, branches: await checkBranches(graph, spec, session) };
};

/** The report when branches are not requested. */
const BRANCHES_SKIPPED: BranchesReport = {
  verdict: "skipped",
  total: 0,
  taken: 0,
  dead: [],
  outside: [],
  notes: [],
};

/** Runs the checks that need only the graph. `actions` names all actions of Next. */
export const checkStates = (graph: StateGraph, actions: readonly string[]): StateChecks => {
  const unexplored = countUnexplored(graph);
  const searchTree = breadthFirstSearch(graph);
  return {
    conclusive: unexplored === 0,
    unexplored,
    ...findNeverTaken(graph, actions),
    deadEnds: findDeadEnds(graph, searchTree),
    components: componentsReport(graph, searchTree),
  };
};

/** Finds the actions and labels that no edge takes. Steps that leave the constraint are not edges. */
const findNeverTaken = (
  graph: StateGraph,
  actions: readonly string[],
): Pick<StateChecks, "deadActions" | "deadLabels"> => {
  const actionsOf = (labels: ReadonlySet<number>): ReadonlySet<string> =>
    new Set(Array.from(labels, (label) => labelOf(graph, label).action));
  const taken = new Set(graph.label);
  const takenActions = actionsOf(taken);
  const dead = [...graph.labels.keys()].filter((label) => !taken.has(label));
  const outside = dead.length === 0 ? new Set<number>() : cutLabels(graph);
  const outsideActions = actionsOf(outside);
  return {
    deadActions: [...new Set(actions)]
      .filter((name) => !takenActions.has(name))
      .map((name) => ({ name, enabled: outsideActions.has(name) ? "outside" : "never" })),
    // Labels are listed only if their action is taken with other arguments.
    deadLabels: dead
      .filter((label) => takenActions.has(labelOf(graph, label).action))
      .map((label) => ({
        name: labelOf(graph, label).text,
        enabled: outside.has(label) ? "outside" : "never",
      })),
  };
};

const cutLabels = (graph: StateGraph): ReadonlySet<number> => {
  const labels = new Set<number>();
  for (let state = 0; state < graph.states; state += 1)
    for (const label of graph.cutLabels(state)) labels.add(label);
  return labels;
};

/** Finds the explored states that have no edge to another state. */
const findDeadEnds = (graph: StateGraph, searchTree: SearchTree): DeadEnds => {
  const ends: Record<keyof DeadEnds, number[]> = { stuck: [], loopsOnly: [], leaving: [] };
  for (const state of searchTree.order) {
    const edges = edgesFrom(graph, state);
    if (!isExplored(graph, state) || edges.some((edge) => intAt(graph.to, edge) !== state)) continue;
    if (graph.cutLabels(state).length > 0) ends.leaving.push(state);
    else ends[edges.length === 0 ? "stuck" : "loopsOnly"].push(state);
  }
  const summarize = (states: readonly number[]): StateSummary => ({
    states: states.length,
    nearest: describeState(graph, searchTree, states[0]),
  });
  return {
    stuck: summarize(ends.stuck),
    loopsOnly: summarize(ends.loopsOnly),
    leaving: summarize(ends.leaving),
  };
};

/** Summarizes the strongly connected components. */
const componentsReport = (graph: StateGraph, searchTree: SearchTree): ComponentsReport => {
  const components = findComponents(graph);
  const canReturn = findReturningStates(graph);
  const firstWithoutReturn = searchTree.order.find((state) => canReturn[state] === 0);
  const returning = canReturn.reduce((sum, flag) => sum + flag, 0);
  return {
    count: components.count,
    largest: maxEntry(components.sizes),
    sizes: sizeHistogram(components.sizes),
    closed: closedReport(graph, searchTree, components),
    returning: {
      states: returning,
      all: returning === graph.states,
      nearestWithout: describeState(graph, searchTree, firstWithoutReturn),
    },
  };
};

/** Summarizes the closed components. A component with an unexplored state does not count as closed. */
const closedReport = (
  graph: StateGraph,
  searchTree: SearchTree,
  { componentOf, sizes, isClosed: hasNoExit }: Components,
): ComponentsReport["closed"] => {
  const isClosed = hasNoExit.slice();
  const leaving = new Set<number>();
  for (const [state, component] of componentOf.entries()) {
    if (hasNoExit[component] === 0) continue;
    if (!isExplored(graph, state)) isClosed[component] = 0;
    if (graph.cutLabels(state).length > 0) leaving.add(component);
  }
  const first = searchTree.order.find((state) => isClosed[intAt(componentOf, state)] === 1);
  const closedSizes = sizes.filter((_, component) => isClosed[component] === 1);
  return {
    components: closedSizes.length,
    states: closedSizes.reduce((sum, size) => sum + size, 0),
    largest: maxEntry(closedSizes),
    leaving: [...leaving].filter((component) => isClosed[component] === 1).length,
    nearest: describeState(graph, searchTree, first),
  };
};

const sizeHistogram = (sizes: Int32Array): ComponentsReport["sizes"] => {
  const counts = new Map<number, number>();
  for (const size of sizes) counts.set(size, (counts.get(size) ?? 0) + 1);
  return [...counts]
    .sort(([left], [right]) => right - left)
    .map(([size, components]) => ({ size, components }));
};

/** Returns an array with 1 for each state from which an initial state is reachable. */
const findReturningStates = ({ states, initial, from, to }: StateGraph): Int32Array => {
  const { starts, order } = countingSort(to, states);
  return breadthFirstSearch({ states, initial, to: from, outStart: starts, outEdges: order }).reached;
};

/** Describes a state and a shortest path to it, or returns null if there is no state. */
const describeState = (
  graph: StateGraph,
  searchTree: SearchTree,
  state: number | undefined,
): NearestState | null => {
  if (state === undefined) return null;
  const path = shortestPath(graph, searchTree, state).map((edge) => stepOf(graph, edge).text);
  const values = [...graph.stateOf(state)].map(([name, value]) => [name, canonicalText(value)] as const);
  return { state, path, values: Object.fromEntries(values) };
};

/** The strongly connected components of a graph. */
interface Components {
  readonly count: number;
  /** The component of each state. Edges lead only to components with the same or a smaller number. */
  readonly componentOf: Int32Array;
  /** The size of each component. */
  readonly sizes: Int32Array;
  /** For each component, 1 if no edge leaves it. */
  readonly isClosed: Uint8Array;
}

/** Computes the strongly connected components with an iterative version of Tarjan's algorithm. */
export const findComponents = ({ states, edges, from, to, outStart, outEdges }: StateGraph): Components => {
  const componentOf = new Int32Array(states).fill(-1);
  /** The discovery index of each state, from 1. */
  const order = new Int32Array(states);
  /**
   * The low link of each state: the smallest discovery index known to be reachable in an unfinished
   * component.
   */
  const low = new Int32Array(states);
  const next = outStart.slice(0, states);
  // The depth-first path to the current state, and the stack of states whose components are unfinished.
  const [path, stack]: [number[], number[]] = [[], []];
  const sizes: number[] = [];
  let seen = 0;
  const enter = (state: number): void => {
    seen += 1;
    order[state] = seen;
    low[state] = seen;
    path.push(state);
    stack.push(state);
  };
  const lowerLink = (state: number, discoveryIndex: number): void => {
    low[state] = Math.min(intAt(low, state), discoveryIndex);
  };
  const leave = (state: number): void => {
    path.pop();
    const parent = path.at(-1);
    if (parent !== undefined) lowerLink(parent, intAt(low, state));
    if (intAt(low, state) < intAt(order, state)) return;
    // The state is the root of a component, which consists of the states above it on the stack.
    const members = stack.splice(stack.lastIndexOf(state));
    for (const member of members) componentOf[member] = sizes.length;
    sizes.push(members.length);
  };
  for (let start = 0; start < states; start += 1) {
    if (intAt(order, start) === 0) enter(start);
    for (let state = path.at(-1); state !== undefined; state = path.at(-1)) {
      const index = intAt(next, state);
      addAt(next, state, 1);
      const target = intAt(to, intAt(outEdges, index));
      if (index >= intAt(outStart, state + 1)) leave(state);
      else if (intAt(order, target) === 0) enter(target);
      else if (intAt(componentOf, target) < 0) lowerLink(state, intAt(order, target));
    }
  }
  const closed = new Uint8Array(sizes.length).fill(1);
  for (let edge = 0; edge < edges; edge += 1)
    if (intAt(componentOf, intAt(to, edge)) !== intAt(componentOf, intAt(from, edge)))
      closed[intAt(componentOf, intAt(from, edge))] = 0;
  return { count: sizes.length, componentOf, sizes: Int32Array.from(sizes), isClosed: closed };
};

/**
 * Returns one warning for each kind of dead action or branch, or none for an incomplete graph. `actions` is
 * the total number of actions.
 */
export const checksWarnings = (
  { conclusive, deadActions, branches }: ChecksReport,
  actions: number,
): readonly Problem[] => {
  if (!conclusive) return [];
  const names = deadActions.map(({ name }) => name);
  const dead =
    branches.verdict === "known" ? branches.dead.filter(({ action }) => !names.includes(action)) : [];
  const warnings: Problem[] = [];
  if (names.length > 0)
    warnings.push({
      code: "VAC030",
      message: `${formatFraction(names.length, actions, "action")} of the spec ${names.length === 1 ? "is" : "are"} never taken: ${joinNames(names)}`,
      repair: `Raise the bounds ${IN_CFG} that disable these actions, or find out why they are never enabled.`,
    });
  const warn = (
    code: string,
    although: string,
    repair: string,
    deadBranches: readonly DeadBranch[],
  ): void => {
    if (deadBranches.length === 0) return;
    const are = deadBranches.length === 1 ? "is" : "are";
    const message = `${deadBranches.length} of ${branches.total} branches ${are} never taken, although ${although}: ${joinNames(deadBranches.map(branchText))}`;
    warnings.push({ code, message, repair });
  };
  warn(
    "VAC031",
    "other branches of the same action are",
    "Check which condition of each branch is never true; it may become true with larger constants.",
    dead.filter((branch) => !hasConflictingAssignments(branch)),
  );
  warn(
    "VAC032",
    "all guards hold in some state",
    "Assign only one next value to the variable.",
    dead.filter(hasConflictingAssignments),
  );
  return warnings;
};

/**
 * Returns whether a branch is dead because it assigns a variable twice, although its guards hold in some
 * state.
 */
const hasConflictingAssignments = ({ blocked }: DeadBranch): boolean =>
  blocked !== null && blocked.kind === "step" && blocked.tried > 0 && blocked.again.length > 0;

const branchText = (branch: DeadBranch): string => {
  const { action, at: location, blocked } = branch;
  const variable = hasConflictingAssignments(branch) ? blocked?.again[0]?.variable : undefined;
  const conflict = variable === undefined ? "" : `, whose constraints on ${variable}' contradict each other`;
  return `${action} at ${location.line}:${location.column}${conflict}`;
};
