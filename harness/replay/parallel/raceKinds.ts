import { setImmediate } from "node:timers/promises";
import { MAX_FAILURES } from "../failures.ts";
import { isExplored, labelOf, type SearchTree, type StateGraph } from "../graph/stateGraph.ts";
import { lastState } from "../testPath.ts";
import { withShortestPrefix, type ConcurrentPath } from "./concurrentPath.ts";
import { permutations, enabledSteps } from "./linearizations.ts";
import {
  reproducesSequentially,
  rejectionAt,
  type createGroupRunner,
  type RaceEngine,
  type RaceViolation,
} from "./groupRunner.ts";

/** A group of similar failures: the same concurrent actions, with the same ones rejected. */
export interface RaceKind {
  readonly signature: string;
  readonly actions: readonly string[];
  /** The number of runs that failed in this way. */
  readonly failed: number;
  /** The failure with the fewest concurrent steps and the shortest prefix. */
  readonly example: RaceViolation;
  /**
   * How often the example was repeated and how often it failed, or null if there was no time to repeat it.
   */
  readonly repeated: { readonly runs: number; readonly failed: number } | null;
  /** A sequential order that produces the same failure, or null if the failure needs concurrency. */
  readonly sequentialOrder: readonly number[] | null;
}

/** Adds a violation to its kind. `kinds` is keyed by signature. */
export const addKind = (kinds: Map<string, RaceKind>, graph: StateGraph, violation: RaceViolation): void => {
  const kind = createKind(graph, violation);
  const existing = kinds.get(kind.signature);
  const example =
    existing === undefined || compareSizes(violation, existing.example) < 0 ? violation : existing.example;
  kinds.set(kind.signature, { ...kind, example, failed: violation.runs + (existing?.failed ?? 0) });
};

const createKind = (graph: StateGraph, example: RaceViolation): RaceKind => {
  const { group } = example;
  const actions = group.steps.map((step) => labelOf(graph, step).action);
  const stepResults = actions.map((action, index) =>
    rejectionAt(example, index) === null ? action : `${action} refused`,
  );
  const signature = JSON.stringify([stepResults.toSorted(), crashSignature(example)]);
  return {
    signature,
    actions,
    failed: 0,
    example,
    repeated: null,
    sequentialOrder: actions.length === 1 ? [0] : null,
  };
};

/** Returns the crash message with its numbers masked, or null if the system did not crash. */
const crashSignature = ({ outcome }: RaceViolation): string | null =>
  outcome.kind === "crashed" ? outcome.reason.replace(/\d+/g, "#") : null;

/**
 * Returns whether `kind` only adds steps to a known failing group. A single step subsumes only the same
 * crash.
 */
const subsumes = (existing: RaceKind, kind: RaceKind): boolean =>
  existing.actions.length < kind.actions.length &&
  isSubMultiset(existing.actions, kind.actions) &&
  (existing.actions.length > 1 || crashSignature(existing.example) === crashSignature(kind.example));

const compareSizes = ({ group: left }: RaceViolation, { group: right }: RaceViolation): number =>
  left.steps.length - right.steps.length || left.edges.length - right.edges.length;

export interface MinimizeOptions {
  readonly runGroup: ReturnType<typeof createGroupRunner>;
  readonly searchTree: SearchTree;
  readonly signal?: AbortSignal | undefined;
  /** The number of runs if a single group was requested. That group is neither shrunk nor repeated. */
  readonly fixedGroupRuns: number | null;
  /** Returns whether the driver has become unusable. `onError` receives the error that makes it so. */
  readonly isEnded: () => boolean;
  readonly onError: (error: unknown) => void;
}

/** The time budgets for all kinds together, for trying a smaller group, and for repeating a failed group. */
const [TOTAL_BUDGET_MS, SHRINK_BUDGET_MS, REPEAT_BUDGET_MS] = [5000, 250, 1500];
const BATCH_MS = 30;
const MAX_SHALLOWER_STATES = 6;

/**
 * Shrinks the example of each kind of failure, smallest first, and checks whether it also fails sequentially.
 * Kinds that turn out to be equivalent are merged.
 */
export const minimizeRaceKinds = async (
  engine: RaceEngine,
  kinds: readonly RaceKind[],
  options: MinimizeOptions,
): Promise<readonly RaceKind[]> => {
  const { graph, deviations } = engine;
  const { signal, fixedGroupRuns, isEnded, onError } = options;
  const deadline = performance.now() + TOTAL_BUDGET_MS;
  const results: RaceKind[] = [];
  const isStopped = (): boolean => signal?.aborted === true || isEnded() || results.length >= MAX_FAILURES;
  const shouldStop = (): boolean => isStopped() || performance.now() > deadline;
  const shrink = createShrink(graph, options, shouldStop);
  /**
   * Merges a kind into an equivalent one that has already been processed, and returns whether there was one.
   */
  const tryMerge = (kind: RaceKind): boolean => {
    const index = results.findIndex(
      (candidate) => candidate.signature === kind.signature || subsumes(candidate, kind),
    );
    const existing = results[index];
    if (existing !== undefined) results[index] = { ...existing, failed: existing.failed + kind.failed };
    return existing !== undefined;
  };
  const add = (kind: RaceKind): void => {
    if (!tryMerge(kind)) results.push(kind);
  };
  const minimize = async (kind: RaceKind): Promise<void> => {
    const isCrash = crashSignature(kind.example) !== null;
    // This check runs even after the deadline, because a sequential crash must not be reported as a race.
    const sequentialCrash = isCrash && !isStopped() ? trySequentialOrders(engine, kind.example).crash : null;
    if (sequentialCrash !== null || shouldStop()) {
      add(sequentialCrash === null ? kind : { ...createKind(graph, sequentialCrash), failed: kind.failed });
      return;
    }
    const { violation, repeated }: RepeatResult =
      fixedGroupRuns === null
        ? await shrink(kind.example.group)
        : { violation: null, repeated: { runs: fixedGroupRuns, failed: kind.failed } };
    // A different failure mode is a separate kind.
    const isSame = violation !== null && isCrash === (crashSignature(violation) !== null);
    if (violation !== null && !isSame && !isCrash)
      add({ ...createKind(graph, violation), failed: violation.runs });
    const shrunk = { ...createKind(graph, isSame ? violation : kind.example), failed: kind.failed, repeated };
    if (tryMerge(shrunk)) return;
    const { sequentialOrder, crash } =
      isCrash && !isSame ? NOT_SEQUENTIAL : trySequentialOrders(engine, shrunk.example);
    if (crash !== null) add({ ...createKind(graph, crash), failed: isCrash ? kind.failed : 1 });
    if (isCrash ? crash === null : sequentialOrder === null || deviations.length === 0)
      add({ ...shrunk, sequentialOrder });
  };
  for (const kind of kinds.toSorted((left, right) => compareSizes(left.example, right.example))) {
    if (kind.sequentialOrder !== null) add(kind);
    else if (!tryMerge(kind))
      await minimize(kind).catch((error: unknown) => {
        onError(error);
        add(kind);
      });
  }
  return results;
};

const NOT_SEQUENTIAL = { sequentialOrder: null, crash: null };

/**
 * Runs the steps sequentially in each order. Returns the order that reproduces the failure, or the step that
 * crashes.
 */
const trySequentialOrders = (engine: RaceEngine, violation: RaceViolation) => {
  for (const order of permutations(violation.group.steps.length)) {
    const result = reproducesSequentially(engine, violation, order);
    if (result === true) return { sequentialOrder: order, crash: null };
    if (result !== false) return { sequentialOrder: null, crash: result };
  }
  return NOT_SEQUENTIAL;
};

/**
 * Creates a function that finds the smallest failing variant of a group, or else repeats the group itself.
 */
const createShrink = (
  graph: StateGraph,
  { runGroup, searchTree }: MinimizeOptions,
  shouldStop: () => boolean,
) => {
  /** Runs a group until it fails or the time is up. */
  const repeat = async (group: ConcurrentPath, milliseconds: number): Promise<RepeatResult> => {
    const deadline = performance.now() + milliseconds;
    let runs = 0;
    do {
      const result = runGroup(group, BATCH_MS);
      runs += result.runs;
      const [violation] = result.violations;
      const failed = result.violations.reduce((sum, entry) => sum + entry.runs, 0);
      if (violation !== undefined) return { violation, repeated: { runs, failed } };
      await setImmediate();
    } while (performance.now() < deadline && !shouldStop());
    return { violation: null, repeated: { runs, failed: 0 } };
  };
  const shrinkGroup = async (group: ConcurrentPath): Promise<RepeatResult | null> => {
    for (const smaller of smallerGroups(graph, searchTree, group)) {
      if (shouldStop()) return null;
      const result = await repeat(smaller, SHRINK_BUDGET_MS);
      if (result.violation !== null) return (await shrinkGroup(smaller)) ?? result;
    }
    return null;
  };
  return async (group: ConcurrentPath): Promise<RepeatResult> =>
    (await shrinkGroup(group)) ?? repeat(group, REPEAT_BUDGET_MS);
};

interface RepeatResult extends Pick<RaceKind, "repeated"> {
  /** The violation, or null if no run failed. */
  readonly violation: RaceViolation | null;
}

/** Returns whether `actions` is a sub-multiset of `others`. */
const isSubMultiset = (actions: readonly string[], others: readonly string[]): boolean =>
  actions.every((action) => countOf(actions, action) <= countOf(others, action));

const countOf = (actions: readonly string[], action: string): number =>
  actions.filter((name) => name === action).length;

/**
 * Returns the shrink candidates: the group without one of its three steps, and the group in shallower states.
 */
const smallerGroups = (
  graph: StateGraph,
  searchTree: SearchTree,
  { steps, ...prefix }: ConcurrentPath,
): readonly ConcurrentPath[] => {
  const fewer =
    steps.length > 2 ? steps.map((_, index) => ({ ...prefix, steps: steps.toSpliced(index, 1) })) : [];
  const enabledKey = enabledSignature(graph, lastState(graph, prefix), steps);
  const shallower: ConcurrentPath[] = [];
  for (const state of searchTree.order) {
    if ((searchTree.depth[state] ?? 0) >= prefix.edges.length || shallower.length === MAX_SHALLOWER_STATES)
      break;
    if (isExplored(graph, state) && enabledSignature(graph, state, steps) === enabledKey)
      shallower.push(withShortestPrefix(graph, searchTree, { state, steps }));
  }
  return [...fewer, ...shallower];
};

/** Returns a key that identifies which of the steps are enabled in a state. */
const enabledSignature = (graph: StateGraph, state: number, steps: readonly number[]): string => {
  const enabled = enabledSteps(graph, state);
  return steps.map((step) => enabled.includes(step)).join(" ");
};
