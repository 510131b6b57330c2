import type { EdgeCover } from "./graph/cover.ts";
import { atEdge, edgesFrom } from "./graph/stateGraph.ts";
import type { Deviation, SystemRequest } from "./driver.ts";
import { disabledRequests, edgeStep } from "./predictRequests.ts";
import type { ReplayEngine, ReplayPoint } from "./checkStep.ts";
import type { PausableTask } from "./pausableTask.ts";
import { runPath, startPath, type CheckedStep, type RunOptions } from "./runPath.ts";
import { alongPath, incrementCount, pathOfTrail, type Finding } from "./testPath.ts";
import { thresholds } from "../../traces/thresholds.ts";

/** Callbacks for the events of a replay. */
export interface ReplayObserver<World> {
  /** Called on the first visit to a state. */
  readonly onVisit: (point: ReplayPoint<World>) => void;
  /** Called at most once per initial state and edge. */
  readonly onFinding: (finding: Finding) => void;
  /** Returns a function that predicts the disabled steps that `onVisit` will test in a state. */
  readonly predictDisabled: () => (state: number) => readonly number[];
  /**
   * Receives an error that ends the replay early. It rethrows the error unless the results so far should be
   * reported.
   */
  readonly onError?: (error: unknown) => void;
}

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
  /** The points of the initial states that match the spec. */
  readonly initialPoints: Map<number, ReplayPoint<World>>;
  performed: number;
}

/**
 * Runs every test path and compares the states after each step. After a difference, the spec's state is
 * loaded if the driver supports that; otherwise the path ends, and its remaining edges are retried at the
 * end. Worlds are immutable, so a common prefix of two paths runs only once. It yields after each step.
 */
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
    initialPoints: new Map(),
    firstVisits: new Int32Array(graph.states).fill(-1),
    visitDepths: new Int32Array(graph.states),
    performed: 0,
  };
  engine.driver.prefetch?.(() => predictRequests(run, -1, 0));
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
  initialPoints,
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
    /** Returns whether the implementation chose another outcome than an edge, or may have done so. */
    isUncertain: (edge: number) => statuses[edge] === UNOBSERVED || statuses[edge] === UNDECIDED,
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
    compared: [...initialPoints.values()]
      .slice(0, 1)
      .flatMap(({ world }) => [...driver.project(world).keys()]),
  };
};

const visitInitialState = <World>(run: CoverRun<World>, state: number): void => {
  const step = startPath(run, state);
  if (step.reasons.length > 0) run.observer.onFinding(step);
  const point = step.next();
  if (point === null) return;
  run.initialPoints.set(state, point);
  run.firstVisits[state] = 0;
  run.observer.onVisit(point);
};

/** Returns the starting point of a test path, unless the path is empty or its initial state did not match. */
const startingPoint = <World>({ graph, initialPoints }: CoverRun<World>, test: Int32Array) =>
  initialPoints.get(graph.from[test[0] ?? -1] ?? -1);

/** Orders test paths lexicographically, so that those with a common prefix are adjacent. */
const compareTests = (left: Int32Array, right: Int32Array): number => {
  const common = commonPrefixLength(left, right);
  return common < Math.min(left.length, right.length)
    ? atEdge(left, common) - atEdge(right, common)
    : left.length - right.length;
};

const commonPrefixLength = (left: Int32Array, right: Int32Array): number => {
  const end = Math.min(left.length, right.length);
  let common = 0;
  while (common < end && left[common] === right[common]) common += 1;
  return common;
};

/**
 * Predicts the requests that a stateful system will receive from a step of a test path onward, assuming that it
 * conforms to the spec. With a test index of -1, the prediction begins with the initial states.
 */
function* predictRequests<World>(
  { graph, tests, firstVisits, observer }: CoverRun<World>,
  testIndex: number,
  depth: number,
): Generator<SystemRequest> {
  const disabledAt = observer.predictDisabled();
  const visited = new Set<number>();
  const visit = (state: number): readonly SystemRequest[] => {
    if (visited.has(state) || firstVisits[state] !== -1) return [];
    visited.add(state);
    return disabledRequests(graph, state, disabledAt(state));
  };
  for (const state of testIndex < 0 ? graph.initial : [])
    yield* [{ start: graph.stateOf(state) }, ...visit(state)];
  let previous = tests[testIndex]?.subarray(0, depth) ?? NONE;
  for (let index = Math.max(0, testIndex); index < tests.length; index += 1) {
    const test = tests[index] ?? NONE;
    const start = graph.from[test[0] ?? -1];
    if (start === undefined) continue;
    const canContinue =
      previous === NONE
        ? start === graph.initial.at(-1)
        : commonPrefixLength(previous, test) === previous.length;
    if (!canContinue) yield { start: graph.stateOf(start) };
    for (const edge of test.subarray(canContinue ? previous.length : 0))
      yield* [{ step: edgeStep(graph, edge) }, ...visit(atEdge(graph.to, edge))];
    previous = test;
  }
}

const NONE = new Int32Array(0);

const runEdges = <World>(
  run: CoverRun<World>,
  from: ReplayPoint<World> | null | undefined,
  edges: ArrayLike<number>,
  predict?: RunOptions["predict"],
): Iterable<CheckedStep<World>> =>
  from ? runPath(run, from, alongPath({ edges }), { continuesAfterFailure: true, predict }) : [];

function* runAllPaths<World>(run: CoverRun<World>): PausableTask<void> {
  const { firstVisits, visitDepths, observer } = run;
  /** The point after each step of the previous test path. Null marks a step after which it could not continue. */
  const points: (ReplayPoint<World> | null)[] = [];
  let previous: Int32Array = NONE;
  for (const [testIndex, test] of run.tests.entries()) {
    if (test.length === 0) continue;
    const shared = Math.min(points.length, commonPrefixLength(previous, test));
    points.length = shared;
    previous = test;
    const steps = runEdges(
      run,
      shared === 0 ? startingPoint(run, test) : points.at(-1),
      test.subarray(shared),
      (_, index) => predictRequests(run, testIndex, shared + index),
    );
    for (const step of steps) {
      run.performed += 1;
      const point = recordStep(run, step);
      points.push(point);
      yield;
      if (point === null || firstVisits[point.state] !== -1) continue;
      firstVisits[point.state] = testIndex + 1;
      visitDepths[point.state] = points.length;
      observer.onVisit(point);
    }
  }
}

/** Updates the status of an edge and returns the point after it, or null if the test path cannot continue. */
const recordStep = <World>(
  { driver, statuses, deviationNumbers, observer }: CoverRun<World>,
  step: CheckedStep<World>,
): ReplayPoint<World> | null => {
  if (step.kind !== "edge") return step.next();
  const { edge, outcome } = step;
  if (outcome.kind === "different" && statuses[edge] !== FAILED) observer.onFinding(step);
  statuses[edge] = Math.max(statuses[edge] ?? UNTRIED, STATUS_BY_OUTCOME[outcome.kind]);
  if (outcome.kind === "excused" && deviationNumbers[edge] === 0)
    deviationNumbers[edge] = 1 + driver.deviations.indexOf(outcome.deviation);
  return step.next();
};

/**
 * Tests the edges that were missed because a difference ended their test path. It starts from the states that
 * other paths reached, and continues through any new states. Worlds are not retained, so each test path is
 * rerun once.
 */
function* testMissedEdges<World>(run: CoverRun<World>): PausableTask<void> {
  const { tests, initialPoints, statuses } = run;
  for (const test of tests) for (const edge of test) if (statuses[edge] === UNTRIED) statuses[edge] = MISSED;
  if (!statuses.includes(MISSED)) return;
  for (const point of initialPoints.values()) yield* testMissedFrom(run, point);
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
  const { firstVisits, visitDepths } = run;
  let depth = 0;
  for (const step of runEdges(run, startingPoint(run, test), test)) {
    depth += 1;
    // The step may have passed the first time.
    const point = step.reasons.length > 0 ? recordStep(run, step) : step.next();
    yield;
    if (point !== null && firstVisits[point.state] === testIndex + 1 && visitDepths[point.state] === depth)
      yield* testMissedFrom(run, point);
  }
}

/** Tests the missed edges of a state, and of each new state that they lead to. */
function* testMissedFrom<World>(run: CoverRun<World>, origin: ReplayPoint<World>): PausableTask<void> {
  const { firstVisits, observer } = run;
  const queue = [origin];
  while (queue.length > 0) {
    const batch = queue.splice(-thresholds.prefetchStates).reverse();
    for (const [index, point] of batch.entries())
      for (const edge of missedEdges(run, point.state))
        for (const step of runEdges(run, point, [edge], () =>
          predictMissedRequests(run, batch.slice(index)),
        )) {
          run.performed += 1;
          const next = recordStep(run, step);
          yield;
          if (next === null || firstVisits[next.state] !== -1) continue;
          firstVisits[next.state] = 0;
          observer.onVisit(next);
          queue.push(next);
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
  points: readonly ReplayPoint<World>[],
): Generator<SystemRequest> {
  const { graph, firstVisits, observer } = run;
  const disabledAt = observer.predictDisabled();
  for (const { state, trail } of points)
    for (const edge of missedEdges(run, state)) {
      const { start, edges } = pathOfTrail({ previous: trail, edge });
      yield { start: graph.stateOf(start) };
      for (const taken of edges) yield { step: edgeStep(graph, taken) };
      const target = atEdge(graph.to, edge);
      if (firstVisits[target] === -1) yield* disabledRequests(graph, target, disabledAt(target));
    }
}
