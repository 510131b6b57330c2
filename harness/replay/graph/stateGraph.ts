import { add, at } from "./intTables.ts";
import { createValueView, type StoredValues } from "./valueStore.ts";
import { type TlaValue, canonicalText } from "../../spec/value.ts";

/** The label of an edge: an action of the spec and its known arguments. */
export interface GraphLabel {
  readonly action: string;
  /** By parameter name. */
  readonly args: Readonly<Record<string, TlaValue>>;
  /** `RequestVote(i = S1, j = S2)`; labels with equal text are the same label. */
  readonly text: string;
  /**
   * Parameters whose values the spec takes from the state, as in `\E m \in msgs : Receive(m)`: a graph's labels have no
   * arguments for them, but its steps do.
   */
  readonly chosen?: readonly string[];
  /**
   * What the action chooses in its own definition, as in `Receive(i) == \E m \in msgs : ...`. This is no part of a step's
   * name: only `askedStep` has these arguments.
   */
  readonly own?: readonly string[];
}

/** Steps of a graph whose labels do not say everything. */
export interface ChosenSteps {
  /** Each with all of its arguments. */
  readonly steps: readonly GraphLabel[];
  /** By edge: its number among them; -1 where the label says everything. */
  readonly byEdge: Int32Array;
}

/**
 * The reachable states of a model. States, edges and labels are numbers; all edges are kept, parallel ones
 * and loops too. `from`, `to` and `label` are indexed by edge.
 */
export interface StateGraph {
  readonly states: number;
  readonly edges: number;
  readonly initial: readonly number[];
  readonly labels: readonly GraphLabel[];
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly label: Int32Array;
  /** Absent where the labels say everything. */
  readonly chosenSteps?: ChosenSteps;
  /** Steps with what their actions choose themselves; absent where they choose nothing. */
  readonly askedSteps?: ChosenSteps;
  /** The edges out of state n are `outEdges[outStart[n]]` up to, but excluding, `outEdges[outStart[n + 1]]`. */
  readonly outStart: Int32Array;
  readonly outEdges: Int32Array;
  /** States that TLC reached but did not explore: they are outside the model's constraint. */
  readonly beyond: number;
  /** Labels of steps that the model has but does not explore, because they leave its constraint. */
  readonly cutLabels: (state: number) => readonly number[];
  /** Made on demand; equal values of one variable are mostly the same object. */
  readonly stateOf: (state: number) => ReadonlyMap<string, TlaValue>;
  /** Whether the steps out of the state are unknown; absent in a complete graph. */
  readonly isUnexplored?: (state: number) => boolean;
}

/** A graph without its index. */
type GraphParts = Omit<StateGraph, "edges" | "outStart" | "outEdges">;

/** Adds the index of outgoing edges; edges of one state keep their order. */
export const indexGraph = (parts: GraphParts): StateGraph => {
  const { starts, order } = sortedBy(parts.from, parts.states);
  return { ...parts, edges: parts.from.length, outStart: starts, outEdges: order };
};

/** A graph as arrays, which can be saved: its states are rows of stored values. */
export interface TableGraph extends Omit<GraphParts, "initial" | "cutLabels" | "stateOf" | "isUnexplored"> {
  readonly initial: Int32Array;
  readonly values: StoredValues;
  /** By variable, in the order of `stateOf`; then by state. */
  readonly columns: ReadonlyMap<string, Int32Array>;
  /** The cut labels of state n are `cuts[cutStart[n]]` up to, but excluding, `cuts[cutStart[n + 1]]`, in order. */
  readonly cutStart: Int32Array;
  readonly cuts: Int32Array;
  /** By state: 1 where the steps are unknown; null when all are known. */
  readonly unexplored: Int32Array | null;
}

export const graphOfTable = (table: TableGraph): StateGraph => {
  const { values, columns, cutStart, cuts, unexplored, ...parts } = table;
  const valueOf = createValueView(values);
  return indexGraph({
    ...parts,
    initial: [...table.initial],
    cutLabels: (state) => [...cuts.subarray(at(cutStart, state), at(cutStart, state + 1))],
    stateOf: (state) => {
      const values = new Map<string, TlaValue>();
      columns.forEach((column, name) => values.set(name, valueOf(at(column, state))));
      return values;
    },
    isUnexplored: unexplored === null ? undefined : (state) => unexplored[state] === 1,
  });
};

/** Stable counting sort: the indices of `keys` by key, and where each key's range begins. */
export const sortedBy = (keys: Int32Array, count: number) => {
  const starts = new Int32Array(count + 1);
  for (const key of keys) add(starts, key + 1, 1);
  for (let key = 0; key < count; key += 1) add(starts, key + 1, at(starts, key));
  const next = starts.slice();
  const order = new Int32Array(keys.length);
  for (const [index, key] of keys.entries()) {
    order[at(next, key)] = index;
    add(next, key, 1);
  }
  return { starts, order };
};

/** The steps of a state that TLC did not explore are unknown. */
export const isExplored = ({ isUnexplored }: StateGraph, state: number): boolean =>
  isUnexplored?.(state) !== true;

/** The edges out of a state, in order. */
export const edgesFrom = ({ outStart, outEdges }: StateGraph, state: number): Int32Array =>
  outEdges.subarray(outStart[state] ?? 0, outStart[state + 1] ?? 0);

/** The end of an edge; a number outside the graph is a bug. */
export const endOf = (ends: Int32Array, edge: number): number => {
  const state = ends[edge];
  if (state === undefined) throw new Error(`the graph has no edge ${edge}`);
  return state;
};

type Labelled = Pick<StateGraph, "labels" | "chosenSteps">;

/** A label of the graph or, by the numbers after those, one of its chosen steps. */
export const labelOf = ({ labels, chosenSteps }: Labelled, number: number): GraphLabel => {
  const label = labels[number] ?? chosenSteps?.steps[number - labels.length];
  if (label === undefined) throw new Error(`the graph has no label ${number}`);
  return label;
};

/** Everything that `labelOf` gives, by its number. */
export const allSteps = ({ labels, chosenSteps }: Labelled): readonly GraphLabel[] =>
  chosenSteps === undefined ? labels : [...labels, ...chosenSteps.steps];

/** The number of an edge's step, as `labelOf` takes it. */
export const stepNumber = ({ labels, label, chosenSteps }: StateGraph, edge: number): number => {
  const step = chosenSteps === undefined ? -1 : endOf(chosenSteps.byEdge, edge);
  return step < 0 ? endOf(label, edge) : labels.length + step;
};

/** The step of an edge, with all of its arguments. */
export const stepOf = (graph: StateGraph, edge: number): GraphLabel =>
  labelOf(graph, stepNumber(graph, edge));

/** The step of an edge as an implementation is asked to take it. */
export const askedStep = (graph: StateGraph, edge: number): GraphLabel =>
  graph.askedSteps?.steps[endOf(graph.askedSteps.byEdge, edge)] ?? stepOf(graph, edge);

/** What the action of an edge chooses itself; empty where it chooses nothing. */
export const ownArgs = (graph: StateGraph, edge: number): GraphLabel["args"] => {
  const { args, own = [] } = askedStep(graph, edge);
  return Object.fromEntries(Object.entries(args).filter(([name]) => own.includes(name)));
};

/** The actions that some edge takes. */
export const takenActions = ({ labels, label }: StateGraph): ReadonlySet<string> =>
  new Set([...new Set(label)].flatMap((number) => labels[number]?.action ?? []));

/** A label and its text. */
export const graphLabel = (
  action: string,
  args: Readonly<Record<string, TlaValue>>,
  chosen: readonly string[] = [],
  own: readonly string[] = [],
): GraphLabel => ({
  action,
  args,
  text: actionText({ action, args }),
  ...(chosen.length > 0 && { chosen }),
  ...(own.length > 0 && { own }),
});

/** A step with the values that its label does not have, in the order of their names. */
export const withChosen = (
  { action, args, chosen = [], own = [] }: GraphLabel,
  values: readonly TlaValue[],
): GraphLabel =>
  graphLabel(action, { ...args, ...Object.fromEntries(named([...chosen, ...own], values)) }, chosen, own);

/** Names with their values, as far as there are any. */
export const named = (
  names: readonly string[],
  values: readonly TlaValue[],
): readonly (readonly [string, TlaValue])[] =>
  names.flatMap((name, index) => {
    const value = values[index];
    return value === undefined ? [] : [[name, value] as const];
  });

/** The label of such a step: the same without its chosen arguments. */
export const withoutChosen = ({ action, args, chosen = [] }: GraphLabel): GraphLabel =>
  graphLabel(action, without(args, chosen), chosen);

const without = (args: GraphLabel["args"], names: readonly string[]): GraphLabel["args"] =>
  Object.fromEntries(Object.entries(args).filter(([name]) => !names.includes(name)));

const withoutOwn = ({ action, args, chosen, own = [] }: GraphLabel): GraphLabel =>
  graphLabel(action, without(args, own), chosen);

/**
 * The steps of edges that say more than their labels, and the labels of the edges. `byEdge`: a place in `steps`, or -1.
 * A spec may take the same arguments from the state in one place, and from constants in another. An implementation
 * cannot tell these steps apart, so both get the label of the second.
 */
export const stepTables = (
  steps: readonly GraphLabel[],
  byEdge: Int32Array,
  { labels, label }: Pick<StateGraph, "labels" | "label">,
): Pick<StateGraph, "chosenSteps" | "askedSteps" | "label"> => {
  const whole = new Map(labels.flatMap(({ text, chosen }, number) => (chosen ? [] : [[text, number]])));
  const twins = steps.map((step) => whole.get(withoutOwn(step).text));
  const others = steps.map((step, place) =>
    twins[place] === undefined ? step.chosen && withoutOwn(step) : undefined,
  );
  return {
    label: label.map((number, edge) => twins[endOf(byEdge, edge)] ?? number),
    chosenSteps: tableOf(others, byEdge),
    askedSteps: askedTable(steps, byEdge),
  };
};

/** The steps in which an action chooses something itself. */
export const askedTable = (steps: readonly GraphLabel[], byEdge: Int32Array): ChosenSteps | undefined =>
  tableOf(
    steps.map((step) => step.own && step),
    byEdge,
  );

const tableOf = (some: readonly (GraphLabel | undefined)[], byEdge: Int32Array): ChosenSteps | undefined =>
  some.every((step) => step === undefined) ? undefined : distinctSteps(some, byEdge);

/** Equal steps once, by text: their numbers depend on the model alone. `found`: by edge, a place in `steps` or -1. */
export const distinctSteps = (steps: readonly (GraphLabel | undefined)[], found: Int32Array): ChosenSteps => {
  const distinct = sortedLabels(steps.filter((step) => step !== undefined));
  const numbers = new Map(distinct.map(({ text }, number) => [text, number]));
  const places = steps.map((step) => step && numbers.get(step.text));
  return { steps: distinct, byEdge: found.map((number) => places[number] ?? -1) };
};

/** Each label once, in the order of their texts. */
export const sortedLabels = (labels: readonly GraphLabel[]): readonly GraphLabel[] => {
  const byText = new Map(labels.map((label) => [label.text, label]));
  return [...byText.keys()].sort().flatMap((text) => byText.get(text) ?? []);
};

/** `RequestVote(i = S1, j = S2)` */
export const actionText = ({ action, args }: Pick<GraphLabel, "action" | "args">): string => {
  const given = Object.entries(args).map(([name, value]) => `${name} = ${canonicalText(value)}`);
  return given.length === 0 ? action : `${action}(${given.join(", ")})`;
};

type Searched = Pick<StateGraph, "states" | "initial" | "to" | "outStart" | "outEdges">;

/** The result of a breadth-first search from the initial states. */
export interface Reached {
  /** By state: 1 when some initial state leads there. */
  readonly reached: Int32Array;
  /** By state: the last edge of a shortest path to it, -1 for initial and unreachable states. */
  readonly by: Int32Array;
  /** By state: edges of a shortest path to it; 0 for unreachable states too. */
  readonly depth: Int32Array;
  /** The reachable states, nearest first. */
  readonly order: Int32Array;
}

export const searchGraph = (graph: Searched): Reached => {
  const reached = new Int32Array(graph.states);
  const by = new Int32Array(graph.states).fill(-1);
  const depth = new Int32Array(graph.states);
  const order = new Int32Array(graph.states);
  let count = 0;
  const reach = (state: number): void => {
    reached[state] = 1;
    order[count] = state;
    count += 1;
  };
  for (const state of graph.initial) if (at(reached, state) === 0) reach(state);
  for (let place = 0; place < count; place += 1) {
    const state = at(order, place);
    const end = at(graph.outStart, state + 1);
    for (let index = at(graph.outStart, state); index < end; index += 1) {
      const edge = at(graph.outEdges, index);
      const target = at(graph.to, edge);
      if (at(reached, target) === 1) continue;
      by[target] = edge;
      depth[target] = at(depth, state) + 1;
      reach(target);
    }
  }
  return { reached, by, depth, order: order.subarray(0, count) };
};

/** The edges of a shortest path from an initial state to a reachable one. */
export const shortestPath = (
  graph: StateGraph,
  { by }: Pick<Reached, "by">,
  state: number,
): readonly number[] => {
  const path: number[] = [];
  for (let edge = at(by, state); edge >= 0; edge = at(by, endOf(graph.from, edge))) path.push(edge);
  return path.reverse();
};

/** Tests that take every edge of a graph. */
export interface Cover {
  /** Edge numbers; each test is a path that begins in an initial state. */
  readonly tests: readonly Int32Array[];
  /** Total steps of all tests. */
  readonly steps: number;
}

/**
 * Tests that take every reachable edge, in few steps but not in the fewest. A test follows edges that no test has
 * taken. If its state has no such edge, it goes to the nearest state that has one, or ends if a new test gets there
 * sooner.
 */
export const coverGraph = (graph: StateGraph): Cover => {
  const reach = searchGraph(graph);
  // By state: the position of its first open edge, one that is not yet taken.
  const next = graph.outStart.slice(0, graph.states);
  const isOpen = (state: number): boolean => at(next, state) < at(graph.outStart, state + 1);
  let place = 0;
  const nearestToStart = (): number | undefined => {
    while (place < reach.order.length && !isOpen(at(reach.order, place))) place += 1;
    return reach.order[place];
  };
  const tests: Int32Array[] = [];
  for (let start = nearestToStart(); start !== undefined; start = nearestToStart()) {
    const test = [...shortestPath(graph, reach, start)];
    let here = start;
    while (isOpen(here)) {
      const edge = at(graph.outEdges, at(next, here));
      add(next, here, 1);
      test.push(edge);
      here = at(graph.to, edge);
      if (isOpen(here)) continue;
      const most = at(reach.depth, nearestToStart() ?? here);
      for (const step of pathToOpen(graph, isOpen, here, most)) {
        test.push(step);
        here = at(graph.to, step);
      }
    }
    tests.push(Int32Array.from(test));
  }
  return { tests, steps: tests.reduce((sum, { length }) => sum + length, 0) };
};

/** Maximum states per search. More would save no steps, and slow down large graphs. */
const MOST_STATES = 100;

/** A shortest path to an open state, with at most this many steps; empty if none is near. */
const pathToOpen = (
  graph: StateGraph,
  isOpen: (state: number) => boolean,
  from: number,
  most: number,
): readonly number[] => {
  // Iterating over a map includes entries added meanwhile: breadth first.
  const paths = new Map<number, readonly number[]>([[from, []]]);
  for (const [state, path] of paths) {
    if (path.length >= most || paths.size > MOST_STATES) return [];
    for (const edge of edgesFrom(graph, state)) {
      const target = at(graph.to, edge);
      if (isOpen(target)) return [...path, edge];
      if (!paths.has(target)) paths.set(target, [...path, edge]);
    }
  }
  return [];
};

/** How much of a graph to read; the rest is left out, and the graph is incomplete. */
export interface GraphLimits {
  readonly states: number;
  /** Steps from an initial state. */
  readonly depth: number;
}

export const NO_LIMITS: GraphLimits = { states: Infinity, depth: Infinity };
