import { setImmediate } from "node:timers/promises";
import type { Problem } from "../../../traces/problem.ts";
import { createRandom } from "../../check/mutate/generateMutants.ts";
import { throttleProgress } from "../../common/throttleProgress.ts";
import { pluralize } from "../../common/text.ts";
import { classifyEarlyEnd, earlyEndProblem } from "../earlyEnd.ts";
import { breadthFirstSearch } from "../graph/stateGraph.ts";
import { createGroupGenerator } from "./groupGenerator.ts";
import { withShortestPrefix, type ConcurrentPath } from "./concurrentPath.ts";
import { addKind, minimizeRaceKinds, type RaceKind, type MinimizeOptions } from "./raceKinds.ts";
import { createGroupRunner, type PropertyRuns, type RaceEngine } from "./groupRunner.ts";

export interface RaceOptions {
  readonly seed: number;
  readonly seconds: number;
  readonly signal?: AbortSignal | undefined;
  readonly progress?: (text: string) => void;
  /** A single group to repeat until it fails, instead of random groups. */
  readonly fixedGroup?: ConcurrentPath | undefined;
}

/** The result of testing concurrent steps. */
export interface RaceSearchResult {
  /** The number of distinct groups of steps, counting each starting state separately. */
  readonly groups: number;
  readonly runs: number;
  /** The number of runs that are inconclusive because a step left the explored graph. */
  readonly open: number;
  /**
   * The number of runs that did not reach the group's starting state. If the driver declares deviations, such
   * runs count as `open` instead.
   */
  readonly astray: number;
  /** Whether any steps actually ran concurrently. */
  readonly canOverlap: boolean;
  /** The variables that the driver reported. */
  readonly compared: readonly string[];
  readonly kinds: readonly RaceKind[];
  /** For each violated property, the shortest path, and the number of all such runs. */
  readonly propertyRuns: readonly PropertyRuns[];
  readonly isAborted: boolean;
  /** The driver error that ended the search after a failure had been found. */
  readonly errors: readonly Problem[];
}

/**
 * The target number of runs per batch, and the bounds on a batch's duration. Ctrl-C is handled between
 * batches.
 */
const [BATCH_RUNS, MIN_BATCH_MS, MAX_BATCH_MS] = [20, 5, 50];

/** If no steps have overlapped after this many groups, the driver is assumed to be sequential. */
const MAX_SEQUENTIAL_GROUPS = 30;

/**
 * Runs random groups of concurrent steps until the time limit, and checks that each result is linearizable.
 */
export const findRaces = async (engine: RaceEngine, options: RaceOptions): Promise<RaceSearchResult> => {
  const { graph } = engine;
  const { seed, seconds, signal, progress, fixedGroup } = options;
  const searchTree = breadthFirstSearch(graph);
  const nextGroup = createGroupGenerator(graph, searchTree, createRandom(`parallel/${seed}`));
  const runGroup = createGroupRunner(engine);
  const kinds = new Map<string, RaceKind>();
  const byProperty = new Map<string, PropertyRuns>();
  const groups = new Set<string>();
  const counts = { runs: 0, open: 0, astray: 0 };
  let canOverlap = false;
  let batchMs = MIN_BATCH_MS;
  let compared: readonly string[] = [];
  const report = throttleProgress(progress ?? (() => undefined));
  const deadline = performance.now() + seconds * 1000;
  let endReason: Problem | undefined;
  const onError = (error: unknown): void =>
    void (endReason = earlyEndProblem(error, kinds.size + byProperty.size > 0));
  const shouldStop = (): boolean =>
    signal?.aborted === true ||
    performance.now() >= deadline ||
    (fixedGroup !== undefined && kinds.size + byProperty.size > 0) ||
    (!canOverlap && counts.runs > 0 && groups.size >= MAX_SEQUENTIAL_GROUPS);
  const run = (group: ConcurrentPath): void => {
    const startedAt = performance.now();
    const { violations, propertyRuns, ...result } = runGroup(group, batchMs);
    const msPerRun = (performance.now() - startedAt) / result.runs;
    batchMs = Math.min(MAX_BATCH_MS, Math.max(MIN_BATCH_MS, BATCH_RUNS * msPerRun));
    groups.add(`${group.start} ${group.edges.join(" ")} ${group.steps.join(" ")}`);
    counts.runs += result.runs;
    counts.open += result.open;
    counts[engine.deviations.length > 0 ? "open" : "astray"] += result.astray;
    canOverlap ||= result.canOverlap;
    if (result.compared.length > 0) ({ compared } = result);
    for (const violation of violations) addKind(kinds, graph, violation);
    for (const runs of propertyRuns) addPropertyRuns(byProperty, runs);
    report(
      () =>
        `parallel: ${pluralize(groups.size, "group")} of concurrent steps, ${pluralize(counts.runs, "run")}, ${pluralize(kinds.size + byProperty.size, "kind")} of failure so far`,
    );
  };
  while (endReason === undefined && !shouldStop()) {
    const group = fixedGroup ?? nextGroup();
    if (group === null) break;
    try {
      run("state" in group ? withShortestPrefix(graph, searchTree, group) : group);
    } catch (error) {
      onError(error);
    }
    await setImmediate();
  }
  const isAborted = signal?.aborted === true || classifyEarlyEnd(endReason).warnings.length > 0;
  const fixedGroupRuns = fixedGroup === undefined ? null : counts.runs;
  const isEnded = (): boolean => endReason !== undefined;
  const minimizeOptions: MinimizeOptions = { runGroup, searchTree, signal, fixedGroupRuns, onError, isEnded };
  const minimized = await minimizeRaceKinds(engine, [...kinds.values()], minimizeOptions);
  const { errors } = classifyEarlyEnd(endReason);
  const failures = { kinds: minimized, propertyRuns: [...byProperty.values()] };
  return { ...counts, groups: groups.size, canOverlap, compared, ...failures, isAborted, errors };
};

const addPropertyRuns = (byProperty: Map<string, PropertyRuns>, added: PropertyRuns): void => {
  const key = JSON.stringify(added.reasons);
  const known = byProperty.get(key);
  const shortest = known !== undefined && known.path.edges.length <= added.path.edges.length ? known : added;
  byProperty.set(key, { ...shortest, runs: added.runs + (known?.runs ?? 0) });
};
