import { addAt, intAt } from "./intTables.ts";
import { createValueDecoder, type StoredValues } from "./valueStore.ts";
import type { ViolationTable } from "./violationTable.ts";
import type { Printer } from "../../common/notation.ts";
import type { DefinitionLocation } from "../replayReport.ts";
import { type TlaValue, canonicalText } from "../../spec/values/value.ts";

/** The label of an edge: an action of the spec and its known arguments. */
export interface GraphLabel {
  readonly action: string;
  /** The arguments by parameter name. */
  readonly args: Readonly<Record<string, TlaValue>>;
  /** The label as text, such as `RequestVote(i = S1, j = S2)`. Labels are equal if their texts are equal. */
  readonly text: string;
  /**
   * The state-dependent parameters, whose values the spec picks from the state, as in
   * `\E m \in msgs : Receive(m)`. A graph's labels have no arguments for them, but its steps do.
   */
  readonly chosen?: readonly string[];
  /**
   * The action's internal choices: names bound inside its own definition, as in
   * `Receive(i) == \E m \in msgs : ...`. They are not part of a step's name, and only `requestedStep`
   * includes their values.
   */
  readonly own?: readonly string[];
}

/** A table of the steps that have more arguments than their labels. */
export interface StepTable {
  /** The distinct steps, each with all of its arguments. */
  readonly steps: readonly GraphLabel[];
  /** For each edge, its index in `steps`, or -1 if its label already has all arguments. */
  readonly byEdge: Int32Array;
}

/**
 * The reachable states of a model and the steps between them. States, edges and labels are identified by
 * number. Self-loops are included, and parallel edges if their steps differ. `from`, `to` and `label` are indexed by edge.
 */
export interface StateGraph {
  readonly states: number;
  readonly edges: number;
  readonly initial: readonly number[];
  readonly labels: readonly GraphLabel[];
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly label: Int32Array;
  /** The steps with state-dependent arguments. Absent if there are none. */
  readonly chosenSteps?: StepTable;
  /**
   * The requested steps, as the driver receives them, including internal choices. Absent if no action has
   * any. The key is part of the graph cache format.
   */
  readonly askedSteps?: StepTable;
  /** The edges out of state n are `outEdges[outStart[n]]` up to, but excluding, `outEdges[outStart[n + 1]]`. */
  readonly outStart: Int32Array;
  readonly outEdges: Int32Array;
  /**
   * The number of states that TLC reached but did not explore, because they are outside the model's
   * constraint.
   */
  readonly beyond: number;
  /**
   * Returns the cut labels of a state: those of enabled steps that leave the constraint and so are not edges.
   */
  readonly cutLabels: (state: number) => readonly number[];
  /** Builds a state on demand. Equal values of a variable are usually the same object. */
  readonly stateOf: (state: number) => ReadonlyMap<string, TlaValue>;
  /** Returns whether a state's successors are unknown. Absent in a complete graph. */
  readonly isUnexplored?: (state: number) => boolean;
  /** Set if the graph is one behaviour, and lacks the successors of the states next to it. */
  readonly isBehaviour?: true;
  /** Set for a translated spec, whose test paths are written in the author's notation. */
  readonly printer?: Printer | undefined;
  /** Absent for a graph that was read without its spec. */
  readonly locate?: ActionLocator | undefined;
  /** Absent if no property is violated, and for a graph that was read without its spec. */
  readonly violations?: ViolationLookup | undefined;
}

/** Returns the names of the cfg's properties that are violated. */
export interface ViolationLookup {
  readonly initially: (state: number) => readonly string[];
  /** Includes the invariants that are false in the target. */
  readonly byEdge: (edge: number) => readonly string[];
}

/** Returns where an action is defined. Null stands for the initial predicate. */
export type ActionLocator = (action: string | null) => DefinitionLocation | undefined;

/** A graph without its index. */
type GraphParts = Omit<StateGraph, "edges" | "outStart" | "outEdges">;

/** Adds the index of outgoing edges; edges of one state keep their order. */
export const indexGraph = (parts: GraphParts): StateGraph => {
  const { starts, order } = countingSort(parts.from, parts.states);
  return { ...parts, edges: parts.from.length, outStart: starts, outEdges: order };
};

/** A graph in a serializable form, in which each state is a row of stored values. */
export interface TableGraph extends Omit<
  GraphParts,
  "initial" | "cutLabels" | "stateOf" | "isUnexplored" | "violations"
> {
  readonly violations?: ViolationTable;
  readonly initial: Int32Array;
  readonly values: StoredValues;
  /** For each variable, in the order of `stateOf`, its value in each state. */
  readonly columns: ReadonlyMap<string, Int32Array>;
  /** The cut labels of state n are `cuts[cutStart[n]]` up to, but excluding, `cuts[cutStart[n + 1]]`, in order. */
  readonly cutStart: Int32Array;
  readonly cuts: Int32Array;
  /** For each state, 1 if its successors are unknown. Null for a complete graph. */
  readonly unexplored: Int32Array | null;
}

export const graphFromTable = (table: TableGraph): StateGraph => {
  const { values, columns, cutStart, cuts, unexplored, violations, ...parts } = table;
  const valueOf = createValueDecoder(values);
  return indexGraph({
    ...parts,
    initial: [...table.initial],
    cutLabels: (state) => [...cuts.subarray(intAt(cutStart, state), intAt(cutStart, state + 1))],
    stateOf: (state) => {
      const values = new Map<string, TlaValue>();
      columns.forEach((column, name) => values.set(name, valueOf(intAt(column, state))));
      return values;
    },
    isUnexplored: unexplored === null ? undefined : (state) => unexplored[state] === 1,
    violations: violations && {
      initially: (state) => violations.names[intAt(violations.initially, state)] ?? [],
      byEdge: (edge) => violations.names[atEdge(violations.byEdge, edge)] ?? [],
    },
  });
};

/**
 * Performs a stable counting sort. Returns the sorted indices of `keys` and the start of each key's range.
 */
export const countingSort = (keys: Int32Array, count: number) => {
  const starts = new Int32Array(count + 1);
  for (const key of keys) addAt(starts, key + 1, 1);
  for (let key = 0; key < count; key += 1) addAt(starts, key + 1, intAt(starts, key));
  const next = starts.slice();
  const order = new Int32Array(keys.length);
  for (const [index, key] of keys.entries()) {
    order[intAt(next, key)] = index;
    addAt(next, key, 1);
  }
  return { starts, order };
};

/** Returns whether the successors of a state are known. */
export const isExplored = ({ isUnexplored }: StateGraph, state: number): boolean =>
  isUnexplored?.(state) !== true;

/** Returns the outgoing edges of a state, in order. */
export const edgesFrom = ({ outStart, outEdges }: StateGraph, state: number): Int32Array =>
  outEdges.subarray(outStart[state] ?? 0, outStart[state + 1] ?? 0);

/**
 * Returns an edge's entry in a per-edge array such as `from`, `to` or `label`. Throws if there is no such
 * edge.
 */
export const atEdge = (column: Int32Array, edge: number): number => {
  const entry = column[edge];
  if (entry === undefined) throw new Error(`the graph has no edge ${edge}`);
  return entry;
};

type LabelTables = Pick<StateGraph, "labels" | "chosenSteps">;

/**
 * Returns a label by number. Numbers after the graph's labels denote the steps with state-dependent
 * arguments.
 */
export const labelOf = ({ labels, chosenSteps }: LabelTables, number: number): GraphLabel => {
  const label = labels[number] ?? chosenSteps?.steps[number - labels.length];
  if (label === undefined) throw new Error(`the graph has no label ${number}`);
  return label;
};

/** Returns all labels and steps, indexed as for `labelOf`. */
export const allSteps = ({ labels, chosenSteps }: LabelTables): readonly GraphLabel[] =>
  chosenSteps === undefined ? labels : [...labels, ...chosenSteps.steps];

/** Returns the number of an edge's step, as used by `labelOf`. */
export const stepNumber = ({ labels, label, chosenSteps }: StateGraph, edge: number): number => {
  const step = chosenSteps === undefined ? -1 : atEdge(chosenSteps.byEdge, edge);
  return step < 0 ? atEdge(label, edge) : labels.length + step;
};

/** Returns the step of an edge, including its state-dependent arguments. */
export const stepOf = (graph: StateGraph, edge: number): GraphLabel =>
  labelOf(graph, stepNumber(graph, edge));

/** Returns the step of an edge as the driver receives it, including the action's internal choices. */
export const requestedStep = (graph: StateGraph, edge: number): GraphLabel =>
  graph.askedSteps?.steps[atEdge(graph.askedSteps.byEdge, edge)] ?? stepOf(graph, edge);

/** Returns the internal choices of an edge's action, if any. */
export const internalChoiceArgs = (graph: StateGraph, edge: number): GraphLabel["args"] => {
  const { args, own: internalChoices = [] } = requestedStep(graph, edge);
  return Object.fromEntries(Object.entries(args).filter(([name]) => internalChoices.includes(name)));
};

/** Returns the actions that label at least one edge. */
export const takenActions = ({ labels, label }: StateGraph): ReadonlySet<string> =>
  new Set([...new Set(label)].flatMap((number) => labels[number]?.action ?? []));

/** Creates a label and computes its text. */
export const createLabel = (
  action: string,
  args: Readonly<Record<string, TlaValue>>,
  chosen: readonly string[] = [],
  internalChoices: readonly string[] = [],
): GraphLabel => ({
  action,
  args,
  text: actionText({ action, args }),
  ...(chosen.length > 0 && { chosen }),
  ...(internalChoices.length > 0 && { own: internalChoices }),
});

/** Pairs names with values, omitting the names that have no value. */
export const zipNames = (
  names: readonly string[],
  values: readonly TlaValue[],
): readonly (readonly [string, TlaValue])[] =>
  names.flatMap((name, index) => {
    const value = values[index];
    return value === undefined ? [] : [[name, value] as const];
  });

/** Returns the label of a step by removing its state-dependent arguments. */
export const withoutChosenArgs = ({ action, args, chosen = [] }: GraphLabel): GraphLabel =>
  createLabel(action, omitArgs(args, chosen), chosen);

const omitArgs = (args: GraphLabel["args"], names: readonly string[]): GraphLabel["args"] =>
  Object.fromEntries(Object.entries(args).filter(([name]) => !names.includes(name)));

const withoutInternalChoices = ({
  action,
  args,
  chosen,
  own: internalChoices = [],
}: GraphLabel): GraphLabel => createLabel(action, omitArgs(args, internalChoices), chosen);

/**
 * Builds the step tables and the final edge labels. `byEdge` holds an index in `steps`, or -1, for each edge.
 *
 * A spec may take the same arguments from the state in one disjunct and from constants in another. An
 * implementation cannot distinguish these steps, so both get the constant label.
 */
export const stepTables = (
  steps: readonly GraphLabel[],
  byEdge: Int32Array,
  { labels, label }: Pick<StateGraph, "labels" | "label">,
): Pick<StateGraph, "chosenSteps" | "askedSteps" | "label"> => {
  const constantLabels = new Map(
    labels.flatMap(({ text, chosen }, number) => (chosen ? [] : [[text, number]])),
  );
  const constantEquivalents = steps.map((step) => constantLabels.get(withoutInternalChoices(step).text));
  const dependentSteps = steps.map((step, index) =>
    constantEquivalents[index] === undefined ? step.chosen && withoutInternalChoices(step) : undefined,
  );
  return {
    label: label.map((number, edge) => constantEquivalents[atEdge(byEdge, edge)] ?? number),
    chosenSteps: optionalStepTable(dependentSteps, byEdge),
    askedSteps: requestedStepTable(steps, byEdge),
  };
};

/** Builds the table of the steps that have internal choices. */
export const requestedStepTable = (steps: readonly GraphLabel[], byEdge: Int32Array): StepTable | undefined =>
  optionalStepTable(
    steps.map((step) => step.own && step),
    byEdge,
  );

const optionalStepTable = (
  steps: readonly (GraphLabel | undefined)[],
  byEdge: Int32Array,
): StepTable | undefined =>
  steps.every((step) => step === undefined) ? undefined : distinctSteps(steps, byEdge);

/**
 * Deduplicates steps and sorts them by text, so that their numbers depend only on the model. `indices` holds
 * an index in `steps`, or -1, for each edge.
 */
export const distinctSteps = (steps: readonly (GraphLabel | undefined)[], indices: Int32Array): StepTable => {
  const distinct = sortedLabels(steps.filter((step) => step !== undefined));
  const numbers = new Map(distinct.map(({ text }, number) => [text, number]));
  const newIndices = steps.map((step) => step && numbers.get(step.text));
  return { steps: distinct, byEdge: indices.map((number) => newIndices[number] ?? -1) };
};

/** Returns the distinct labels, sorted by text. */
const sortedLabels = (labels: readonly GraphLabel[]): readonly GraphLabel[] => {
  const byText = new Map(labels.map((label) => [label.text, label]));
  return [...byText.keys()].sort().flatMap((text) => byText.get(text) ?? []);
};

/** Formats an action with its arguments, as in `RequestVote(i = S1, j = S2)`. */
export const actionText = ({ action, args }: Pick<GraphLabel, "action" | "args">): string => {
  const bindings = Object.entries(args).map(([name, value]) => `${name} = ${canonicalText(value)}`);
  return bindings.length === 0 ? action : `${action}(${bindings.join(", ")})`;
};

type SearchableGraph = Pick<StateGraph, "states" | "initial" | "to" | "outStart" | "outEdges">;

/** The result of a breadth-first search from the initial states. */
export interface SearchTree {
  /** For each state, 1 if it is reachable from an initial state. */
  readonly reached: Int32Array;
  /** For each state, the last edge of a shortest path to it, or -1 for initial and unreachable states. */
  readonly parentEdge: Int32Array;
  /** For each state, the length of a shortest path to it; 0 for unreachable states. */
  readonly depth: Int32Array;
  /** The reachable states, nearest first. */
  readonly order: Int32Array;
}

export const breadthFirstSearch = (graph: SearchableGraph): SearchTree => {
  const reached = new Int32Array(graph.states);
  const parentEdge = new Int32Array(graph.states).fill(-1);
  const depth = new Int32Array(graph.states);
  const order = new Int32Array(graph.states);
  let count = 0;
  const visit = (state: number): void => {
    reached[state] = 1;
    order[count] = state;
    count += 1;
  };
  for (const state of graph.initial) if (intAt(reached, state) === 0) visit(state);
  for (let head = 0; head < count; head += 1) {
    const state = intAt(order, head);
    const end = intAt(graph.outStart, state + 1);
    for (let index = intAt(graph.outStart, state); index < end; index += 1) {
      const edge = intAt(graph.outEdges, index);
      const target = intAt(graph.to, edge);
      if (intAt(reached, target) === 1) continue;
      parentEdge[target] = edge;
      depth[target] = intAt(depth, state) + 1;
      visit(target);
    }
  }
  return { reached, parentEdge, depth, order: order.subarray(0, count) };
};

/** Returns the edges of a shortest path from an initial state to a reachable state. */
export const shortestPath = (
  graph: StateGraph,
  { parentEdge }: Pick<SearchTree, "parentEdge">,
  state: number,
): readonly number[] => {
  const path: number[] = [];
  for (let edge = intAt(parentEdge, state); edge >= 0; edge = intAt(parentEdge, atEdge(graph.from, edge)))
    path.push(edge);
  return path.reverse();
};

/** Limits on how much of a graph to explore. A graph that exceeds them is truncated. */
export interface GraphLimits {
  readonly states: number;
  /** The maximum number of steps from an initial state. */
  readonly depth: number;
}

export const NO_LIMITS: GraphLimits = { states: Infinity, depth: Infinity };
