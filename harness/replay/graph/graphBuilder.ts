import { createNumbering } from "../../common/collections.ts";
import { createValueReader, itemAt } from "../../evaluator/values.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import { areListed, stepBindings, type LabeledDisjunct } from "../model/instances.ts";
import type { GraphPart } from "./graphPart.ts";
import { createIntList, intAt, maxEntry, type IntList } from "./intTables.ts";
import {
  countingSort,
  createLabel,
  distinctSteps,
  stepTables,
  type GraphLabel,
  type StepTable,
  type TableGraph,
} from "./stateGraph.ts";
import { compareValues, createValueStore, type StoredValues } from "./valueStore.ts";
import { createViolationCollector } from "./violationTable.ts";

export interface GraphModel {
  readonly properties: readonly { readonly name: string }[];
  readonly variables: readonly string[];
  readonly disjuncts: readonly Pick<LabeledDisjunct, "label" | "parameters" | "instances">[];
}

interface Edges<List> {
  readonly from: List;
  readonly to: List;
  readonly label: List;
  /** The number of the step if it may have more arguments than its label, and -1 otherwise. */
  readonly step: List;
}

/**
 * Collects the parts of a state graph. The result is numbered by its content, so a complete graph does not
 * depend on the order in which it was explored.
 */
export class GraphBuilder {
  /** The number of states on the longest shortest path. */
  depth = 0;

  readonly #model: GraphModel;
  /** All labels, including those of steps that never occur. */
  readonly #labels = createNumbering<GraphLabel>(({ text }) => text);
  readonly #steps = createNumbering<GraphLabel>(({ text }) => text);
  readonly #store = createValueStore();
  /** For each variable, its value in each state. */
  readonly #columns: readonly Column[];
  /** For each explored state, 1 if it is outside the constraint. */
  readonly #isOutside = createIntList();
  readonly #edges: Edges<IntList> = {
    from: createIntList(),
    to: createIntList(),
    label: createIntList(),
    step: createIntList(),
  };
  readonly #initial = createIntList();
  readonly #violations;
  #found = 0;

  constructor(model: GraphModel) {
    this.#model = model;
    this.#violations = createViolationCollector(model.properties);
    for (const { instances } of model.disjuncts) instances.forEach(this.#labels.number);
    this.#columns = model.variables.map((name) => [name, createIntList()]);
  }

  get counts(): { readonly found: number; readonly explored: number; readonly edges: number } {
    return { found: this.#found, explored: this.#isOutside.length(), edges: this.#edges.from.length() };
  }

  add(part: GraphPart): void {
    this.#violations.add(part, this.counts);
    const valueAt = createValueReader(part.values);
    const intern = this.#store.createInterner();
    for (const row of part.found) {
      this.#columns.forEach(([, column], variable) =>
        column.push(intern(valueAt(itemAt(row, variable + 1)))),
      );
      if (row[0] === 0) this.#initial.push(this.#found);
      this.#found += 1;
      this.depth = row[0] + 1;
    }
    const argumentAt = createValueReader(part.arguments);
    const steps = part.steps.map(([disjunct, ...args]) => this.#readStep(disjunct, args.map(argumentAt)));
    for (const edges of part.explored) {
      for (let index = 0; edges !== null && index < edges.length; index += 2) {
        const { label, step } = itemAt(steps, itemAt(edges, index));
        const to = itemAt(edges, index + 1);
        this.#edges.from.push(this.#isOutside.length());
        this.#edges.to.push(to);
        this.#edges.label.push(label);
        this.#edges.step.push(to < 0 || step === undefined ? -1 : this.#steps.number(step) - 1);
      }
      this.#isOutside.push(edges === null ? 1 : 0);
    }
  }

  /** Builds the table. States outside the constraint are removed, and the steps to them are recorded as cut. */
  finish(): TableGraph {
    const { found, explored } = this.counts;
    const values = this.#store.values();
    const retained = range(found).filter((state) => this.#isOutside.at(state) === 0);
    const order = sortStates(values, this.#columns, retained);
    const numbers = new Int32Array(found).fill(-1);
    for (const [number, state] of order.entries()) numbers[state] = number;
    const renumber = (states: IntList): Int32Array => states.toArray().map((state) => numbers[state] ?? -1);
    const { steps: labels, byEdge: label } = distinctSteps(this.#labels.items, this.#edges.label.toArray());
    const { steps, byEdge: step } = distinctSteps(this.#steps.items, this.#edges.step.toArray());
    const edges = { from: renumber(this.#edges.from), to: renumber(this.#edges.to), label, step };
    const inside = selectEdges(edges, (to) => to >= 0);
    const leaving = selectEdges(edges, (to) => to < 0);
    const transitions = distinctTransitions({
      from: inside.from,
      to: inside.to,
      ...stepTables(steps, inside.step, { labels, label: inside.label }),
    });
    const violations = this.#violations.finish(order, transitions);
    return {
      states: order.length,
      labels,
      beyond: found - order.length,
      initial: renumber(this.#initial)
        .filter((number) => number >= 0)
        .sort(),
      ...transitions,
      ...(violations && { violations }),
      ...cutTable(leaving, order.length),
      unexplored: explored < found ? order.map((state) => (state >= explored ? 1 : 0)) : null,
      values,
      columns: new Map(this.#columns.map(([name, column]) => [name, order.map(column.at)])),
    };
  }

  /** Returns the number of a step's label, and the step itself if it may have more arguments. */
  #readStep(
    disjunct: number,
    args: readonly TlaValue[],
  ): { readonly label: number; readonly step: GraphLabel | undefined } {
    const { label: template, parameters } = itemAt(this.#model.disjuncts, disjunct);
    const { action, chosen = [], own = [] } = template;
    const open = [...chosen, ...own];
    const bindings = stepBindings(parameters, args);
    const constant = bindings.filter(([name]) => !open.includes(name));
    const create = (values: typeof bindings): GraphLabel =>
      createLabel(action, Object.fromEntries(values), chosen, own);
    return {
      label: this.#labels.number(create(constant)) - 1,
      step:
        open.length === 0
          ? undefined
          : create(areListed(bindings.map(([, value]) => value)) ? [...constant, ...bindings] : constant),
    };
  }
}

type Column = readonly [variable: string, values: IntList];

const range = (count: number): Int32Array => new Int32Array(count).map((_, number) => number);

type Transitions = Pick<TableGraph, "from" | "to" | "label" | "chosenSteps" | "askedSteps">;

/**
 * Sorts the edges by source, label, target and step, and keeps one of those that agree in all of these. The
 * implementation receives the same request for them, and must reach the same state, so they are one test. TLC repeats
 * a step for each disjunct of Next that allows it, and for each value of a quantifier that no driver receives.
 */
const distinctTransitions = ({ from, to, label, chosenSteps, askedSteps }: Transitions): Transitions => {
  const stepKeys = [chosenSteps, askedSteps].flatMap((table) => table?.byEdge.map((step) => step + 1) ?? []);
  const order = distinctOrderBy([from, label, to, ...stepKeys], from.length);
  const select = (table: StepTable | undefined): StepTable | undefined =>
    table && { ...table, byEdge: permute(table.byEdge, order) };
  return {
    from: permute(from, order),
    to: permute(to, order),
    label: permute(label, order),
    chosenSteps: select(chosenSteps),
    askedSteps: select(askedSteps),
  };
};

/** Builds the table of cut labels, sorted by state and without duplicates. */
const cutTable = (
  { from, label }: Edges<Int32Array>,
  states: number,
): Pick<TableGraph, "cutStart" | "cuts"> => {
  const order = distinctOrderBy([from, label], from.length);
  return { cutStart: countingSort(permute(from, order), states).starts, cuts: permute(label, order) };
};

/** Sorts states by their values, comparing the variables in name order. */
const sortStates = (stored: StoredValues, columns: readonly Column[], states: Int32Array): Int32Array => {
  const byName = columns.toSorted(([left], [right]) => (left < right ? -1 : 1));
  const keys = byName.map(([, column]) => {
    const values = states.map(column.at);
    const distinct = Int32Array.from(new Set(values)).sort((left, right) =>
      compareValues(stored, left, right),
    );
    const ranks = new Map(Array.from(distinct, (value, rank) => [value, rank]));
    return values.map((value) => ranks.get(value) ?? 0);
  });
  return permute(states, orderBy(keys, states.length));
};

const selectEdges = (edges: Edges<Int32Array>, hasTarget: (to: number) => boolean): Edges<Int32Array> =>
  permuteEdges(
    edges,
    range(edges.to.length).filter((edge) => hasTarget(intAt(edges.to, edge))),
  );

const permuteEdges = (
  { from, to, label, step }: Edges<Int32Array>,
  order: Int32Array,
): Edges<Int32Array> => ({
  from: permute(from, order),
  to: permute(to, order),
  label: permute(label, order),
  step: permute(step, order),
});

/**
 * Returns the indices below `count`, sorted lexicographically by the keys. This is a radix sort, last key
 * first.
 */
const orderBy = (keys: readonly Int32Array[], count: number): Int32Array =>
  keys.reduceRight(
    (order, key) => permute(order, countingSort(permute(key, order), maxEntry(key) + 1).order),
    range(count),
  );

/** Like `orderBy`, but keeps only the first of the indices at which all keys are equal. */
const distinctOrderBy = (keys: readonly Int32Array[], count: number): Int32Array =>
  orderBy(keys, count).filter(
    (index, position, order) =>
      position === 0 || keys.some((key) => intAt(key, index) !== intAt(key, intAt(order, position - 1))),
  );

/** Returns the values at the given indices. */
const permute = (values: Int32Array, order: Int32Array): Int32Array =>
  order.map((index) => intAt(values, index));
