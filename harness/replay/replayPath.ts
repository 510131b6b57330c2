import { labelOf, type StateGraph } from "./graph/stateGraph.ts";
import { leavesOfValue } from "../spec/value.ts";
import { comparedPart, projectionDifferences } from "./compare.ts";
import type { ReplayDriver, SpecState, SpecStep } from "./driver.ts";
import { takeEdge, type TakenEdge } from "./edge.ts";
import { checkDisabledStep, type NegativeTest } from "./checkDisabledStep.ts";
import {
  loadPoint,
  possibleResults,
  leafToReason,
  type ReplayEngine,
  type ReplayPoint,
} from "./checkStep.ts";
import type { Exchange } from "./hiddenChoices.ts";
import {
  type PathLeaf,
  type PathReport,
  type PathStep,
  labelsAlong,
  pathText,
  statesAlong,
} from "./pathText.ts";
import type { ReplayFailure } from "./replayReport.ts";
import { decideVerdict } from "./replayVerdict.ts";
import { lateFailureReasons } from "./reproduce.ts";
import { lastState, type TestPath } from "./testPath.ts";

/** Receives the exchange of each edge, and that of a failed negative test. */
type ExchangeObserver<World> = (exchange: Exchange<World>) => void;

/** Replays one path and reports the spec's and the implementation's values after every step. */
export const replayPath = <World>(
  engine: ReplayEngine<World>,
  testPath: TestPath,
  onExchange?: ExchangeObserver<World>,
): PathReport => {
  const started = performance.now();
  const steps = [...replaySteps(engine, testPath, onExchange)];
  const [last, lateFailures] = [steps.at(-1), lateFailureReasons(engine)];
  if (last !== undefined && lateFailures.length > 0)
    steps.splice(-1, 1, { ...last, outcome: "different", why: [...last.why, ...lateFailures] });
  const expectedCount = 1 + testPath.edges.length + (testPath.disabledStep === null ? 0 : 1);
  const failures = firstFailure(engine.graph, testPath, steps);
  const isComplete = steps.length === expectedCount && steps.every(({ outcome }) => outcome !== "unobserved");
  return {
    command: "replay",
    verdict: decideVerdict({ failures: failures.length, tested: steps.length, isComplete }),
    failures,
    failuresTotal: failures.length,
    warnings: [],
    path: pathText(engine.graph, testPath),
    steps,
    left: expectedCount - steps.length,
    durationMs: Math.round(performance.now() - started),
  };
};

const firstFailure = (
  graph: StateGraph,
  testPath: TestPath,
  steps: readonly PathStep[],
): readonly ReplayFailure[] => {
  const step = steps.findIndex(({ outcome }) => outcome === "different");
  const why = steps[step]?.why;
  if (why === undefined) return [];
  const path = labelsAlong(graph, testPath).slice(0, step);
  const counterexample = statesAlong(graph, testPath).slice(0, step + 1);
  return [
    { path, step, why, shortest: path, counterexample, count: 1, examples: [path], seed: 1, command: null },
  ];
};

/** Generates the report for each step. Stops early if the replay cannot continue after a difference. */
function* replaySteps<World>(
  engine: ReplayEngine<World>,
  path: TestPath,
  onExchange?: ExchangeObserver<World>,
): Generator<PathStep> {
  const { graph, driver } = engine;
  const before = graph.stateOf(path.start);
  const world = driver.initial(before);
  const actual = driver.project(world);
  const reasons = projectionDifferences(before, actual).map(leafToReason);
  const outcome = reasons.length === 0 ? "same" : "different";
  yield { label: null, outcome, why: reasons, excuse: null, leaves: pairLeaves(before, actual) };
  let point: ReplayPoint<World> | null = reasons.length === 0 ? { world, before } : loadPoint(driver, before);
  for (const edge of path.edges) {
    if (point === null) return;
    const taken = takeEdge(engine, point, edge);
    onExchange?.(taken.exchange);
    yield toPathStep(driver, point.world, taken);
    point = taken.next();
  }
  if (path.disabledStep !== null && point !== null)
    yield testDisabledStep(
      engine,
      { ...point, state: lastState(graph, path), label: path.disabledStep },
      onExchange,
    );
}

const toPathStep = <World>(driver: ReplayDriver<World>, world: World, taken: TakenEdge<World>): PathStep => {
  const { step, outcome } = taken;
  const reasons = outcome.kind === "different" ? outcome.reasons : [];
  const getActual = (): SpecState =>
    driver.project(outcome.kind === "same" ? outcome.world : worldAfter(driver, world, step));
  return {
    label: step.text,
    outcome: outcome.kind === "undecided" ? "unobserved" : outcome.kind,
    why: reasons,
    excuse: outcome.kind === "excused" ? formatDeviation(outcome.deviation) : null,
    // A failed implementation has no state to report.
    leaves: reasons[0]?.kind === "failed" ? [] : pairLeaves(step.after, getActual()),
  };
};

/** Formats a deviation. A driver process supplies a single string as both ID and reason. */
const formatDeviation = ({ id, reason }: { readonly id: string; readonly reason: string }): string =>
  id === reason ? id : `${id}: ${reason}`;

/** Repeats a step to obtain the resulting world. Worlds are immutable, so this has no side effects. */
const worldAfter = <World>(driver: ReplayDriver<World>, world: World, step: SpecStep): World =>
  possibleResults(driver, world, step).find((performed) => performed.kind === "taken")?.world ?? world;

/**
 * Tests a disabled step. The spec's values in the report are those of the state in which the step is
 * disabled.
 */
const testDisabledStep = <World>(
  engine: ReplayEngine<World>,
  request: NegativeTest<World>,
  onFailure?: ExchangeObserver<World>,
): PathStep => {
  const { graph, driver } = engine;
  const { world, before, label } = request;
  const step = { ...labelOf(graph, label), before };
  const outcomes = checkDisabledStep(engine, request, onFailure);
  const reasons = outcomes.flatMap((outcome) => (outcome.kind === "forbidden" ? [outcome.why] : []));
  const hasFailed = reasons.some((reason) => reason.kind === "forbidden" && reason.failed === true);
  const isUndecided = outcomes.some(({ kind }) => kind === "undecided");
  const excuses = outcomes.flatMap((outcome) => {
    if (outcome.kind === "excused") return [formatDeviation(outcome.deviation)];
    return outcome.kind === "exempt" ? [outcome.reason] : [];
  });
  return {
    label: step.text,
    outcome:
      reasons.length > 0
        ? "different"
        : outcomes.length === 0
          ? "same"
          : isUndecided
            ? "unobserved"
            : "allowed",
    why: reasons,
    excuse: excuses[0] ?? null,
    leaves: hasFailed ? [] : pairLeaves(before, driver.project(worldAfter(driver, world, step))),
  };
};

const pairLeaves = (model: SpecState, actual: SpecState): readonly PathLeaf[] => {
  const [left, right] = [leafTexts(comparedPart(model, actual)), leafTexts(actual)];
  return [...new Set([...left.keys(), ...right.keys()])].map((path) => ({
    path,
    model: left.get(path) ?? null,
    implementation: right.get(path) ?? null,
  }));
};

const leafTexts = (state: SpecState): ReadonlyMap<string, string> => {
  const leaves = [...state].flatMap(([name, value]) => leavesOfValue(name, value));
  return new Map(leaves.map(({ path, text }) => [path, text]));
};
