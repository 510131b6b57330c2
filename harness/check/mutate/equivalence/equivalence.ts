import path from "node:path";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { constantsKey, type Mutant } from "../mutant.ts";
import type { TraceSession } from "../../search/traceEvaluator.ts";
import {
  computeSemantics,
  type TraceSemantics,
  type SemanticsByTrace,
  type SemanticsTask,
  type TransitionRelation,
} from "./semantics.ts";

/**
 * The reason why a surviving mutant is equivalent to its original:
 * - `prefix`: the mutant is a prefix of the original, and a prefix of a behaviour is a behaviour.
 * - `same`: both traces allow exactly the same sequences of states.
 * - `stutter`: the added or deleted event is a stuttering step.
 * - `commuting`: only the state between the two swapped events differs.
 * - `meeting`: at the splice point, every possible state of the first trace is also a possible state of the
 *   second.
 */
export type Equivalence = "prefix" | "same" | "stutter" | "commuting" | "meeting";

/**
 * The result of comparing a survivor with its original. `different` means that all states of both traces are
 * known and no equivalence holds. `unknown` means that they are not (see `computeSemantics`).
 */
export type Comparison = Equivalence | "different" | "unknown";

/** A mutant that passed validation, with its decoded trace. */
export interface Survivor {
  readonly mutant: Mutant;
  readonly trace: Trace;
}

/** Determines which survivors are equivalent to their originals, by comparing the states that both allow. */
export const compareWithOriginals = async (
  survivors: readonly Survivor[],
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<{ readonly comparisons: ReadonlyMap<Mutant, Comparison>; readonly runs: number }> => {
  const comparisons = new Map<Mutant, Comparison>();
  let runs = 0;
  // The states are computed in line order, which is only one of the orders that a merge allows.
  const comparable = survivors.filter(
    ({ mutant }) =>
      mutant.operator === "truncate" ||
      (mutant.original.order ?? mutant.edit.suffix?.trace.order) === undefined,
  );
  for (const batch of splitIntoBatches(comparable)) {
    const runDir = path.join(session.runDir, `part-${comparisons.size + 1}`);
    const exploration = await computeSemantics(createTasks(batch), spec, { ...session, runDir });
    runs += exploration.runs;
    for (const survivor of batch)
      comparisons.set(survivor.mutant, compare(survivor, exploration.semanticsByTrace));
  }
  return { comparisons, runs };
};

/** The maximum number of events in one request, not counting the original traces. */
const MAX_BATCH_EVENTS = 60_000;

/** Splits survivors into batches with equal constants and a bounded size. */
const splitIntoBatches = (survivors: readonly Survivor[]): readonly (readonly Survivor[])[] => {
  const batches: { readonly constants: string; events: number; readonly members: Survivor[] }[] = [];
  for (const survivor of survivors) {
    const constants = constantsKey(survivor.mutant.original);
    const { length } = survivor.trace.events;
    let batch = batches.findLast((candidate) => candidate.constants === constants);
    if (batch === undefined || batch.events + length > MAX_BATCH_EVENTS) {
      batch = { constants, events: 0, members: [] };
      batches.push(batch);
    }
    batch.events += length;
    batch.members.push(survivor);
  }
  return batches.map(({ members }) => members);
};

/**
 * The maximum number of states and transitions per trace. A trace that is more ambiguous than this would
 * take longer to compare than all the others together.
 */
const MAX_SEMANTICS_SIZE = 5_000;

/**
 * Lists the traces to explore. Originals are listed from the start. Mutants are listed only from the first
 * difference, because they equal their originals before it.
 */
const createTasks = (survivors: readonly Survivor[]): readonly SemanticsTask[] => {
  const tasks = new Map<Trace, SemanticsTask>();
  const add = (trace: Trace, from: number) => tasks.set(trace, { trace, from, limit: MAX_SEMANTICS_SIZE });
  for (const { mutant, trace } of survivors) {
    const { before, suffix } = mutant.edit;
    if (mutant.operator === "truncate") continue;
    add(mutant.original, 0);
    if (suffix === undefined) add(trace, before);
    else add(suffix.trace, 0);
  }
  return [...tasks.values()];
};

const compare = ({ mutant, trace }: Survivor, semanticsByTrace: SemanticsByTrace): Comparison => {
  const { before, removed, added, suffix } = mutant.edit;
  if (mutant.operator === "truncate") return "prefix";
  const originalSemantics = semanticsByTrace.get(mutant.original);
  const otherSemantics = semanticsByTrace.get(suffix?.trace ?? trace);
  if (originalSemantics === undefined || otherSemantics === undefined) return "unknown";
  if (suffix !== undefined)
    return isSubset(
      statesAfterPrefix(originalSemantics, before),
      statesAfterPrefix(otherSemantics, suffix.from),
    )
      ? "meeting"
      : "different";
  const mutantSemantics: TraceSemantics = {
    initial: before === 0 ? otherSemantics.initial : originalSemantics.initial,
    steps: [...originalSemantics.steps.slice(0, before), ...otherSemantics.steps],
  };
  const window = { before, removed, added: added().length };
  if (!hasSameSemantics(originalSemantics, mutantSemantics, window)) return "different";
  return mutant.operator === "swap" ? "commuting" : removed === window.added ? "same" : "stutter";
};

/**
 * The region in which two traces differ. After the first `before` events, one trace has `removed` events
 * where the other has `added` events.
 */
interface EditWindow {
  readonly before: number;
  readonly removed: number;
  readonly added: number;
}

/**
 * Returns whether two fully matched traces allow the same sequences of states, ignoring the states inside the
 * window. An empty window counts as a stuttering step.
 */
export const hasSameSemantics = (
  left: TraceSemantics,
  right: TraceSemantics,
  { before, removed, added }: EditWindow,
): boolean => {
  const leftCollapsed = collapseWindow(pruneDeadEnds(left), before, removed);
  const rightCollapsed = collapseWindow(pruneDeadEnds(right), before, added);
  return (
    isSameSet(leftCollapsed.initial, rightCollapsed.initial) &&
    leftCollapsed.steps.length === rightCollapsed.steps.length &&
    leftCollapsed.steps.every((step, index) => isSameStep(step, rightCollapsed.steps[index]))
  );
};

/** Removes the states from which the trace cannot be completed. */
const pruneDeadEnds = ({ initial, steps }: TraceSemantics): TraceSemantics => {
  const prunedSteps: TransitionRelation[] = [];
  for (const step of steps.toReversed()) {
    const next = prunedSteps.at(-1);
    const transitions = [...step].map(([from, to]) => [from, next ? intersect(to, next) : to] as const);
    prunedSteps.push(new Map(transitions.filter(([, to]) => to.size > 0)));
  }
  const first = prunedSteps.at(-1);
  return { initial: first ? intersect(initial, first) : initial, steps: prunedSteps.reverse() };
};

const intersect = (
  states: ReadonlySet<number>,
  filter: Pick<ReadonlySet<number>, "has">,
): ReadonlySet<number> => new Set([...states].filter((state) => filter.has(state)));

/** Composes all events of a window into a single step. */
const collapseWindow = (semantics: TraceSemantics, before: number, size: number): TraceSemantics => {
  const window = semantics.steps.slice(before, before + size);
  const successors = (state: number): ReadonlySet<number> => {
    let reached: readonly number[] = [state];
    for (const step of window) reached = [...new Set(reached.flatMap((from) => [...(step.get(from) ?? [])]))];
    return new Set(reached);
  };
  const step = new Map([...statesAfterPrefix(semantics, before)].map((state) => [state, successors(state)]));
  return { ...semantics, steps: semantics.steps.toSpliced(before, size, step) };
};

/** Returns the possible states after the given number of events. */
export const statesAfterPrefix = (
  { initial, steps }: TraceSemantics,
  eventCount: number,
): ReadonlySet<number> =>
  eventCount === 0
    ? initial
    : new Set([...(steps[eventCount - 1]?.values() ?? [])].flatMap((after) => [...after]));

const isSameStep = (left: TransitionRelation, right: TransitionRelation | undefined): boolean =>
  left.size === right?.size && [...left].every(([from, to]) => isSameSet(to, right.get(from)));

const isSameSet = (left: ReadonlySet<number>, right: ReadonlySet<number> | undefined): boolean =>
  left.size === right?.size && isSubset(left, right);

const isSubset = (subset: ReadonlySet<number>, superset: ReadonlySet<number>): boolean =>
  [...subset].every((state) => superset.has(state));
