import { type EdgeCover, atEdge, edgesFrom } from "./graph/stateGraph.ts";
import type { Deviation, SystemRequest } from "./driver.ts";
import { takeEdge, type TakenEdge } from "./edge.ts";
import {
  commonPrefixLength,
  disabledStepRequests,
  predictRequests,
  edgeRequest,
  type ReplayPosition,
} from "./predictRequests.ts";
import {
  checkInitialState,
  loadPoint,
  type EdgeOutcome,
  type ReplayEngine,
  type ReplayPoint,
} from "./checkStep.ts";
import { runToCompletion, type PausableTask } from "./pausableTask.ts";
import { pathAlong, incrementCount, type ReplayObserver, type Path, type Visit } from "./testPath.ts";

/** The result of running the test paths. */
export type CoverResult = ReturnType<typeof summarize>;

/**
 * The status of an edge, which only ever increases. MISSED means that no test path that contains it got that
 * far.
 */
const [UNTRIED, MISSED, UNOBSERVED, COVERED, UNDECIDED, FAILED] = [0, 1, 2, 3, 4, 5];

const STATUS_BY_OUTCOME = {
  unobserved: UNOBSERVED,
  same: COVERED,
  excused: COVERED,
  undecided: UNDECIDED,
  different: FAILED,
};

interface CoverRun<World> extends ReplayEngine<World> {
  readonly tests: readonly Int32Array[];
  readonly observer: ReplayObserver<World>;
  /** The status of each edge. */
  readonly statuses: Uint8Array;
  /** For each edge, 1 + the index of the deviation that excuses it, or 0. */
  readonly deviationNumbers: Uint8Array;
  /**
   * For each state, 1 + the index of the first test path to reach it; -1 if unvisited, and 0 for an initial
   * state.
   */
  readonly firstVisits: Int32Array;
  /** For each state, the number of edges of that test path that lead to it. */
  readonly visitDepths: Int32Array;
  /** For each state that was first reached after the test paths had run, the edge that led to it. */
  readonly parentEdges: Map<number, number>;
  /** The worlds of the initial states that match the spec. */
  readonly initialWorlds: Map<number, World>;
  performed: number;
}

/**
 * Runs every test path and compares the states after each step. After a difference, the spec's state is
 * loaded if the driver supports that; otherwise the path ends, and its remaining edges are retried at the
 * end. Worlds are immutable, so a common prefix of two paths runs only once.
 */
export const runTestPaths = <World>(
  engine: ReplayEngine<World>,
  cover: Pick<EdgeCover, "tests">,
  observer: ReplayObserver<World>,
): CoverResult => runToCompletion(runTestPathsTask(engine, cover, observer));

/** Runs the test paths like `runTestPaths`, but yields after each step. */
export function* runTestPathsTask<World>(
  engine: ReplayEngine<World>,
  { tests }: Pick<EdgeCover, "tests">,
  observer: ReplayObserver<World>,
): PausableTask<CoverResult> {
  const { graph } = engine;
  const run: CoverRun<World> = {
    ...engine,
    tests: tests.toSorted(compareTests),
    observer,
    statuses: new Uint8Array(graph.edges),
    deviationNumbers: new Uint8Array(graph.edges),
    parentEdges: new Map(),
    initialWorlds: new Map(),
    firstVisits: new Int32Array(graph.states).fill(-1),
    visitDepths: new Int32Array(graph.states),
    performed: 0,
  };
  prefetch(run, () => ({ testIndex: -1, trail: NONE, isStuck: false, isAtTrailEnd: false }));
  try {
    for (const state of graph.initial) {
      visitInitialState(run, state);
      yield;
    }
    yield* runAllPaths(run);
    yield* testMissedEdges(run);
  } catch (error) {
    if (observer.onError === undefined) throw error;
    observer.onError(error);
  }
  return summarize(run);
}

const summarize = <World>({
  firstVisits,
  statuses,
  deviationNumbers,
  driver,
  initialWorlds,
  performed,
}: CoverRun<World>) => {
  const excused = new Map<Deviation, number>();
  const unobserved: number[] = [];
  let covered = 0;
  for (const [edge, status] of statuses.entries()) {
    if (status === COVERED) covered += 1;
    if (status === UNOBSERVED) unobserved.push(edge);
    const deviation = driver.deviations[(deviationNumbers[edge] ?? 0) - 1];
    if (deviation !== undefined) incrementCount(excused, deviation);
  }
  return {
    /** Returns whether a state was reached with the implementation matching the spec. */
    isVisited: (state: number) => (firstVisits[state] ?? -1) >= 0,
    /** Returns whether an edge was tested and always matched the spec or a known deviation. */
    isCovered: (edge: number) => statuses[edge] === COVERED,
    covered,
    /**
     * The edges that were requested but never taken, because the implementation chose other allowed outcomes.
     */
    unobserved,
    /** The number of edges with a difference that an unreported choice may explain. */
    undecided: statuses.filter((status) => status === UNDECIDED).length,
    /** The number of edges that each deviation excuses. */
    excused,
    /** The number of steps requested. A common prefix of several test paths counts once. */
    performed,
    /** The variables that were compared after every step. */
    compared: [...initialWorlds.values()].slice(0, 1).flatMap((world) => [...driver.project(world).keys()]),
  };
};

const visitInitialState = <World>(run: CoverRun<World>, state: number): void => {
  const { graph, driver } = run;
  const before = graph.stateOf(state);
  const world = driver.initial(before);
  const reasons = checkInitialState(driver, world, before);
  const path = (): Path => ({ start: state, edges: [] });
  if (reasons.length > 0) run.observer.onFinding({ state, edge: null, disabledStep: null, path, reasons });
  const point = reasons.length === 0 ? { world, before } : loadPoint(driver, before);
  if (point === null) return;
  run.initialWorlds.set(state, point.world);
  run.firstVisits[state] = 0;
  run.observer.onVisit({ state, ...point, path });
};

/**
 * Returns the starting point of a test path, or null if the path is empty or its initial state did not match.
 */
const startingPoint = <World>(
  { graph, initialWorlds }: CoverRun<World>,
  test: Int32Array,
): ReplayPoint<World> | null => {
  const state = graph.from[test[0] ?? -1] ?? -1;
  const world = initialWorlds.get(state);
  return world === undefined ? null : { world, before: graph.stateOf(state) };
};

/** Orders test paths lexicographically, so that those with a common prefix are adjacent. */
const compareTests = (left: Int32Array, right: Int32Array): number => {
  const common = commonPrefixLength(left, right);
  return common < Math.min(left.length, right.length)
    ? atEdge(left, common) - atEdge(right, common)
    : left.length - right.length;
};

const NONE = new Int32Array(0);

/** Announces the predicted requests from the given position onward to the driver. */
const prefetch = <World>(
  { driver, graph, tests, firstVisits, observer }: CoverRun<World>,
  position: () => Pick<ReplayPosition, "testIndex" | "trail" | "isStuck" | "isAtTrailEnd">,
): void =>
  driver.prefetch?.(() =>
    predictRequests(graph, {
      ...position(),
      tests,
      isVisited: (state) => firstVisits[state] !== -1,
      forEachDisabled: observer.predictDisabled(),
    }),
  );

/**
 * The point after each step of a test path that has run. Null marks a step after which it could not continue.
 */
type Trail<World> = (ReplayPoint<World> | null)[];

function* runAllPaths<World>(run: CoverRun<World>): PausableTask<void> {
  const trail: Trail<World> = [];
  let previous: Int32Array = NONE;
  for (const [testIndex, test] of run.tests.entries()) {
    if (test.length === 0) continue;
    const [previousTrail, isStuck] = [previous.subarray(0, trail.length), trail.at(-1) === null];
    prefetch(run, () => ({ testIndex, trail: previousTrail, isStuck, isAtTrailEnd: false }));
    trail.length = commonPrefixLength(previous, test, trail.length);
    previous = test;
    yield* runPath(run, testIndex, test, trail);
  }
}

/** Runs the rest of a test path, starting at the end of its trail. */
function* runPath<World>(
  run: CoverRun<World>,
  testIndex: number,
  test: Int32Array,
  trail: Trail<World>,
): PausableTask<void> {
  const { graph, firstVisits, visitDepths, observer } = run;
  let point = trail.length === 0 ? startingPoint(run, test) : (trail.at(-1) ?? null);
  while (point !== null && trail.length < test.length) {
    const steps = trail.length + 1;
    const edge = test[steps - 1] ?? -1;
    const state = atEdge(graph.to, edge);
    prefetch(run, () => ({
      testIndex,
      trail: test.subarray(0, steps - 1),
      isStuck: false,
      isAtTrailEnd: true,
    }));
    const path = (): Path => pathAlong(graph, [...test.subarray(0, steps)], state);
    point = testEdge(run, point, edge, path);
    trail.push(point);
    yield;
    if (point === null || firstVisits[state] !== -1) continue;
    firstVisits[state] = testIndex + 1;
    visitDepths[state] = steps;
    observer.onVisit({ state, ...point, path });
  }
}

/** Tests an edge and returns the point after it, or null if the test path cannot continue. */
const testEdge = <World>(run: CoverRun<World>, point: ReplayPoint<World>, edge: number, path: () => Path) => {
  const { outcome, next } = takeEdge(run, point, edge);
  run.performed += 1;
  recordOutcome(run, edge, outcome, path);
  return next();
};

const recordOutcome = <World>(
  run: CoverRun<World>,
  edge: number,
  outcome: EdgeOutcome<World>,
  path: () => Path,
): void => {
  const { graph, driver, statuses, deviationNumbers, observer } = run;
  if (outcome.kind === "different" && statuses[edge] !== FAILED)
    observer.onFinding({
      state: atEdge(graph.from, edge),
      edge,
      disabledStep: null,
      path,
      reasons: outcome.reasons,
    });
  statuses[edge] = Math.max(statuses[edge] ?? UNTRIED, STATUS_BY_OUTCOME[outcome.kind]);
  if (outcome.kind === "excused" && deviationNumbers[edge] === 0)
    deviationNumbers[edge] = 1 + driver.deviations.indexOf(outcome.deviation);
};

/**
 * Tests the edges that were missed because a difference ended their test path. It starts from the states that
 * other paths reached, and continues through any new states. Worlds are not retained, so each test path is
 * rerun once.
 */
function* testMissedEdges<World>(run: CoverRun<World>): PausableTask<void> {
  const { graph, tests, initialWorlds, statuses } = run;
  for (const test of tests) for (const edge of test) if (statuses[edge] === UNTRIED) statuses[edge] = MISSED;
  if (!statuses.includes(MISSED)) return;
  for (const [state, world] of initialWorlds)
    yield* testMissedFrom(run, { state, world, before: graph.stateOf(state) });
  const ends = rerunLengths(run);
  for (const [testIndex, test] of tests.entries())
    yield* rerunPath(run, testIndex, test.subarray(0, ends[testIndex]));
}

/**
 * Returns how far to rerun each test path: up to the last state that it reached first and that has missed
 * edges.
 */
const rerunLengths = <World>({
  graph,
  tests,
  statuses,
  firstVisits,
  visitDepths,
}: CoverRun<World>): Int32Array => {
  const ends = new Int32Array(tests.length);
  for (const [edge, status] of statuses.entries()) {
    const state = atEdge(graph.from, edge);
    const test = (firstVisits[state] ?? 0) - 1;
    if (status === MISSED && test >= 0) ends[test] = Math.max(ends[test] ?? 0, visitDepths[state] ?? 0);
  }
  return ends;
};

/** Reruns a test path, and tests the missed edges of every state that it reached first. */
function* rerunPath<World>(run: CoverRun<World>, testIndex: number, test: Int32Array): PausableTask<void> {
  const { graph, firstVisits, visitDepths } = run;
  let point = startingPoint(run, test);
  for (const [index, edge] of test.entries()) {
    if (point === null) return;
    const { outcome, next }: TakenEdge<World> = takeEdge(run, point, edge);
    const path = (): Path => pathAlong(graph, [...test.subarray(0, index + 1)], atEdge(graph.to, edge));
    // The step may have passed the first time.
    if (outcome.kind === "different") recordOutcome(run, edge, outcome, path);
    point = next();
    yield;
    const state = atEdge(graph.to, edge);
    if (point !== null && firstVisits[state] === testIndex + 1 && visitDepths[state] === index + 1)
      yield* testMissedFrom(run, { state, ...point });
  }
}

/** A state to continue from. */
type ResumePoint<World> = Omit<Visit<World>, "path">;

/** The number of states whose requests are predicted together. */
const PREFETCH_STATES = 64;

/** Tests the missed edges of a state, and of each new state that they lead to. */
function* testMissedFrom<World>(run: CoverRun<World>, origin: ResumePoint<World>): PausableTask<void> {
  const { graph, driver, firstVisits, parentEdges, observer } = run;
  const queue = [origin];
  while (queue.length > 0) {
    const batch = queue.splice(-PREFETCH_STATES).reverse();
    for (const [index, point] of batch.entries())
      for (const edge of missedEdges(run, point.state)) {
        driver.prefetch?.(() => predictMissedRequests(run, batch.slice(index)));
        const path = (): Path => pathThrough(run, edge);
        const nextPoint = testEdge(run, point, edge, path);
        yield;
        const state = atEdge(graph.to, edge);
        if (nextPoint === null || firstVisits[state] !== -1) continue;
        firstVisits[state] = 0;
        parentEdges.set(state, edge);
        observer.onVisit({ state, ...nextPoint, path });
        queue.push({ state, ...nextPoint });
      }
  }
}

/** Generates the outgoing edges of a state that have yet to be tested. */
function* missedEdges<World>({ graph, statuses }: CoverRun<World>, state: number): Generator<number> {
  for (const edge of edgesFrom(graph, state)) if (statuses[edge] === MISSED) yield edge;
}

/** Predicts the requests for the missed edges of these states. Each edge needs a restart and a full path. */
function* predictMissedRequests<World>(
  run: CoverRun<World>,
  points: readonly ResumePoint<World>[],
): Generator<SystemRequest> {
  const { graph, firstVisits, observer } = run;
  const forEachDisabled = observer.predictDisabled();
  for (const { state } of points)
    for (const edge of missedEdges(run, state)) {
      const { start, edges } = pathThrough(run, edge);
      yield { start: graph.stateOf(start) };
      for (const step of edges) yield edgeRequest(graph, step);
      const target = atEdge(graph.to, edge);
      if (firstVisits[target] === -1) yield* disabledStepRequests(graph, target, forEachDisabled);
    }
}

/** Returns the path on which an edge's source state was first reached, followed by the edge. */
const pathThrough = <World>(
  { graph, tests, firstVisits, visitDepths, parentEdges }: CoverRun<World>,
  last: number,
): Path => {
  const backwards: number[] = [];
  let state = -1;
  for (let edge: number | undefined = last; edge !== undefined; edge = parentEdges.get(state)) {
    backwards.push(edge);
    state = atEdge(graph.from, edge);
  }
  const test = tests[(firstVisits[state] ?? 0) - 1]?.subarray(0, visitDepths[state]) ?? [];
  return pathAlong(graph, [...test, ...backwards.reverse()], state);
};
