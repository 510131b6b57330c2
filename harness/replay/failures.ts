import type { Deviation } from "./driver.ts";
import { breadthFirstSearch, shortestPath, type SearchTree } from "./graph/stateGraph.ts";
import {
  labelOfFinding,
  createFailureSignature,
  type FailureGroup,
  type FailureGroups,
  type FailureSignature,
  type FindingRank,
} from "./failureGroups.ts";
import type { ReplayEngine } from "./checkStep.ts";
import { describeFailure, labelsAlong, pathText } from "./pathText.ts";
import {
  RESTART_BUDGET_MS,
  findPassingInIsolation,
  reproduceInNewProcess,
  reproduceFailure,
} from "./reproduce.ts";
import type { ReplayFailure, DifferenceReason } from "./replayReport.ts";
import { shrinkInGraph } from "./shrinkInGraph.ts";
import { failedPathOf, pathAlong, type FailedPath, type Finding, type TestPath } from "./testPath.ts";

/** The number of failure groups that are reported in full. The rest are only counted. */
export const MAX_FAILURES = 20;

/** Options for reproducing failures and for printing the commands that reproduce them. */
interface ReproductionOptions {
  readonly seed: number;
  /** Returns the command that replays a path (see `pathText`), or the whole replay if the path is null. */
  readonly commandFor: (path: string | null) => string | null;
  /** The deadline for finding shorter paths, in terms of `performance.now()`. */
  readonly deadline: number;
  /** Whether the replay is sharded across machines. */
  readonly isSharded: boolean;
}

interface Context<World> extends ReproductionOptions {
  readonly engine: ReplayEngine<World>;
  readonly searchTree: SearchTree;
  readonly signature: FailureSignature;
  /** Whether to replay each path in a new process, as the printed command will. */
  readonly usesNewProcess: boolean;
  /** The path on which each failure was reproduced. */
  readonly reproducedOn: Map<ReplayFailure, TestPath>;
}

/**
 * A group of similar failures in a JSON-serializable form, from which a report can be built without the
 * driver.
 */
export interface ReportedGroup extends Omit<FailureGroup, "nearest"> {
  /** Whether the failures are disabled steps that were not rejected. */
  readonly isForbidden: boolean;
  readonly nearest: readonly FailureExample[];
  /**
   * The nearest failure on its original path after shrinking, or null if a shortest path reproduces a
   * failure.
   */
  readonly shortened: ReplayFailure | null;
}

interface FailureExample extends FindingRank {
  /** The steps of a shortest path to the failure. */
  readonly straight: readonly string[];
  /** The failure as reproduced on that path, or null if it was not reproduced. */
  readonly shown: ReplayFailure | null;
}

/**
 * Converts failure groups to their reported form, nearest first, and reproduces each failure on a shortest
 * path. Only the groups that fit in the report are reproduced. In a sharded replay, the combined report may
 * need further groups.
 */
export const reproduceFailures = <World>(
  engine: ReplayEngine<World>,
  groups: FailureGroups,
  options: ReproductionOptions,
): readonly ReportedGroup[] => {
  const sortedGroups = groups.all();
  if (sortedGroups.length === 0) return [];
  const { graph } = engine;
  const [searchTree, signature] = [breadthFirstSearch(graph), createFailureSignature(graph.labels)];
  const context = {
    engine,
    ...options,
    searchTree,
    signature,
    reproducedOn: new Map<ReplayFailure, TestPath>(),
  };
  const maxDistance = sortedGroups[MAX_FAILURES - 1]?.nearest[0]?.distance ?? Infinity;
  const restartDeadline = options.deadline === Infinity ? performance.now() + RESTART_BUDGET_MS : 0;
  const reportedGroups = sortedGroups.map((group, rank) => {
    // Groups at the same distance may be ordered differently once the shards are combined.
    const isReported = options.isSharded
      ? (group.nearest[0]?.distance ?? 0) <= maxDistance
      : rank < MAX_FAILURES;
    return reproduceGroup(
      { ...context, usesNewProcess: performance.now() < restartDeadline },
      group,
      isReported,
    );
  });
  const hasCommands = options.commandFor(null) !== null;
  return hasCommands && restartDeadline > 0 && engine.driver.withCopy !== undefined
    ? confirmInCopy(context, reportedGroups)
    : reportedGroups;
};

/** Confirms the failures in a fresh copy of an in-process driver, whose module state may have caused them. */
const confirmInCopy = <World>(
  { engine, reproducedOn, commandFor }: Omit<Context<World>, "usesNewProcess">,
  reportedGroups: readonly ReportedGroup[],
): readonly ReportedGroup[] => {
  const passing = findPassingInIsolation(engine, [...reproducedOn.values()]);
  const confirm = (failure: ReplayFailure | null): ReplayFailure | null => {
    const path = failure === null ? undefined : reproducedOn.get(failure);
    if (failure === null || path === undefined || !passing.has(path)) return failure;
    return { ...failure, passesAlone: true, command: commandFor(null) };
  };
  return reportedGroups.map((group) => ({
    ...group,
    nearest: group.nearest.map((example) => ({ ...example, shown: confirm(example.shown) })),
    shortened: confirm(group.shortened),
  }));
};

/**
 * Picks the failure that represents a group: the nearest one that a shortest path reproduces, or else the
 * nearest.
 */
export const representativeFailure = ({ count, nearest, shortened }: ReportedGroup): ReplayFailure => {
  const first = nearest.find(({ shown: reproduction }) => reproduction !== null) ?? nearest[0];
  const failure = first?.shown ?? shortened;
  if (failure === null) throw new Error("a failure group has no failures");
  const others = nearest.filter((example) => example !== first).map(({ straight }) => straight);
  return { ...failure, count, examples: [...failure.examples, ...others] };
};

/**
 * Returns whether random walks should follow a cover with these failures. If no failure occurs again on its own
 * path, the cause may be a rejected step, which only the path of a walk includes.
 */
export const needsWalks = (groups: readonly ReportedGroup[]): boolean =>
  groups
    .slice(0, MAX_FAILURES)
    .every(({ shortened }) => shortened?.passesAlone && shortened.shortest === null);

/**
 * Creates the failure for a known deviation that never occurs. It must be removed, or it could hide a real
 * bug.
 */
export const unusedDeviation = (
  { id, where }: Pick<Deviation, "id" | "where">,
  seed: number,
  command: string | null,
): ReplayFailure => ({
  path: [],
  step: 0,
  shortest: null,
  counterexample: [],
  count: 1,
  examples: [],
  seed,
  command,
  why: [{ kind: "deviation", id, reason: `the known deviation ${id} (${where}) no longer occurs` }],
});

const reproduceGroup = <World>(
  context: Context<World>,
  { nearest: findings, ...counts }: FailureGroup,
  isReported: boolean,
): ReportedGroup => {
  const { engine, isSharded } = context;
  const { graph } = engine;
  let isReproduced = false;
  const nearest = findings.map(({ finding, ...rank }): FailureExample => {
    const { state, edge, disabledStep } = finding;
    const edges = [...shortestPath(graph, context.searchTree, state), ...(edge === null ? [] : [edge])];
    const path: TestPath = { ...pathAlong(graph, edges, state), disabledStep };
    const reproduction =
      isSharded || (isReported && !isReproduced) ? tryReproduce(context, finding, path) : null;
    isReproduced ||= reproduction !== null;
    return {
      ...rank,
      straight: labelsAlong(graph, path),
      shown: reproduction && toFailure(context, finding, reproduction),
    };
  });
  const [first] = findings;
  if (first === undefined) throw new Error("a failure group has no failures");
  // Another shard may have nearer failures that displace all but the first of these.
  const needsShrinking = (isSharded ? nearest.slice(0, 1) : nearest).every(
    ({ shown: reproduction }) => reproduction === null,
  );
  return {
    ...counts,
    isForbidden: first.finding.disabledStep !== null,
    nearest,
    shortened: isReported && needsShrinking ? reproduceOriginal(context, first.finding) : null,
  };
};

/**
 * Reproduces and shrinks a failure on its original path, for use when no shortest path reproduces it. If the
 * original path passes too, only the whole replay can reproduce the failure.
 */
const reproduceOriginal = <World>(context: Context<World>, finding: Finding): ReplayFailure => {
  const { graph, path } = failedPathOf(context.engine.graph, finding);
  const reasons = replayForReasons(context, path);
  if (reasons?.length === 0)
    return { ...toFailure(context, finding, null), passesAlone: true, command: context.commandFor(null) };
  const reproduction = isSameFailure(context, finding, reasons)
    ? shrink(context, finding, { graph, path, reasons })
    : null;
  return toFailure(context, finding, reproduction);
};

/**
 * Builds the report entry for a single failure. `reproduction` is null if not even the original path
 * reproduced it.
 */
const toFailure = <World>(
  { engine, seed, commandFor, reproducedOn }: Context<World>,
  finding: Finding,
  reproduction: FailedPath | null,
): ReplayFailure => {
  const original = failedPathOf(engine.graph, finding);
  const command = commandFor(pathText(engine.graph, (reproduction ?? original).path));
  const failure = { ...describeFailure(original, reproduction), seed, command };
  if (reproduction !== null) reproducedOn.set(failure, reproduction.path);
  return failure;
};

/** The maximum number of steps spent on shrinking one path. */
const MAX_SHRINK_STEPS = 50_000;

/** Shrinks the path of a failure for as long as the same failure occurs. */
const shrink = <World>(context: Context<World>, finding: Finding, original: FailedPath): FailedPath => {
  const { engine, searchTree, signature, deadline } = context;
  const signatureOf = (step: Finding): string => signature(labelOfFinding(engine.graph, step), step.reasons);
  const { shortest } = shrinkInGraph(engine, original, {
    searchTree,
    accepts: (candidate) => signatureOf(candidate) === signatureOf(finding),
    isStopped: (steps) => steps >= MAX_SHRINK_STEPS || performance.now() > deadline,
    includesRandom: false,
  });
  if (shortest === original || !context.usesNewProcess || engine.driver.restart === undefined)
    return shortest;
  return tryReproduce(context, finding, shortest.path) ?? original;
};

/** Replays a path, and returns null unless it ends with the same failure as the finding. */
const tryReproduce = <World>(
  context: Context<World>,
  finding: Finding,
  path: TestPath,
): FailedPath | null => {
  const reasons = replayForReasons(context, path);
  return isSameFailure(context, finding, reasons) ? { graph: context.engine.graph, path, reasons } : null;
};

const replayForReasons = <World>({ engine, deadline, usesNewProcess }: Context<World>, path: TestPath) => {
  if (performance.now() > deadline) return null;
  return usesNewProcess ? reproduceInNewProcess(engine, path) : reproduceFailure(engine, path);
};

const isSameFailure = <World>(
  { engine, signature }: Context<World>,
  finding: Finding,
  reasons: readonly DifferenceReason[] | null,
): reasons is readonly DifferenceReason[] => {
  const label = labelOfFinding(engine.graph, finding);
  return (
    reasons !== null && reasons.length > 0 && signature(label, reasons) === signature(label, finding.reasons)
  );
};
