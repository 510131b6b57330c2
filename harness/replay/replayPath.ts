import { withoutFurtherChoices } from "./furtherChoices.ts";
import { actionText, labelOf, atEdge, requestedStep, type StateGraph } from "./graph/stateGraph.ts";
import { leavesOfValue } from "../spec/values/value.ts";
import type { ReplayEngine } from "./checkStep.ts";
import { comparedPart, withUnreportedKeys } from "./compare.ts";
import type { Deviation, SpecState } from "./driver.ts";
import { mainResult } from "./hiddenChoices.ts";
import {
  describeFailure,
  formatValues,
  pathText,
  type PathLeaf,
  type PathReport,
  type PathStep,
} from "./pathText.ts";
import { decideVerdict } from "./replayVerdict.ts";
import { lateFailureReasons } from "./reproduce.ts";
import { isInconclusive, outcomesOf, runPath, type CheckedStep } from "./runPath.ts";
import { alongPath, failedPathOf, lengthOf, type TestPath } from "./testPath.ts";

/** Replays one path and reports the spec's and the implementation's values after every step. */
export const replayPath = <World>(
  engine: ReplayEngine<World>,
  path: TestPath,
  onStep?: (step: CheckedStep<World>) => void,
): PathReport => {
  const { graph } = engine;
  const started = performance.now();
  const source = alongPath(path);
  const checked = [...runPath(engine, path.start, source, { continuesAfterFailure: true })];
  for (const step of checked) onStep?.(step);
  // A failure after the last response is attributed to the last step.
  const last = checked.pop();
  if (last !== undefined)
    checked.push({ ...last, reasons: [...last.reasons, ...lateFailureReasons(engine)] });
  const failed = checked.find(({ reasons }) => reasons.length > 0);
  const failedPath = failed && failedPathOf(graph, failed);
  const failures = failedPath ? [{ ...describeFailure(failedPath, failedPath), seed: 1, command: null }] : [];
  const left = 1 + lengthOf(path) - checked.length;
  const isComplete = left === 0 && !checked.some(isInconclusive);
  return {
    command: "replay",
    verdict: decideVerdict({ failures: failures.length, tested: checked.length, isComplete }),
    failures,
    failuresTotal: failures.length,
    warnings: [],
    path: pathText(graph, path),
    steps: checked.map((step) => toPathStep(engine, step)),
    performedStep: failed && describePerformed(engine, failed),
    left,
    durationMs: Math.round(performance.now() - started),
  };
};

const describePerformed = <World>(
  { graph, driver }: ReplayEngine<World>,
  step: CheckedStep<World>,
): PathReport["performedStep"] => {
  const stateOf = (world: World) =>
    formatValues(withUnreportedKeys(driver.project(world), expectedState(graph, step)));
  if (step.kind === "initial") return { action: "initial state", state: stateOf(step.from.world) };
  const { request, results } = step.exchange;
  const [result, ...others] = results.filter(({ kind }) => kind !== "refused");
  if (result?.kind !== "taken" || others.length > 0) return undefined;
  const args = Object.entries(result.args).filter(([name]) => request.own?.includes(name) !== true);
  return { action: result.action, args: formatValues(args), state: stateOf(result.world) };
};

/** For a disabled step, the spec's values are those of the state in which it is disabled. */
const expectedState = <World>(graph: StateGraph, { from, edge }: CheckedStep<World>): SpecState =>
  edge === null ? from.before : graph.stateOf(atEdge(graph.to, edge));

const toPathStep = <World>({ graph, driver }: ReplayEngine<World>, step: CheckedStep<World>): PathStep => {
  const { from, edge, disabledStep, reasons } = step;
  const results = step.kind === "initial" ? [] : step.exchange.results;
  const result = mainResult(results);
  const [excuse = null] = outcomesOf(step).flatMap((outcome) => {
    if (outcome.kind === "excused") return [formatDeviation(outcome.deviation)];
    return outcome.kind === "exempt" ? [outcome.reason] : [];
  });
  const expected = expectedState(graph, step);
  const disabled = disabledStep === null ? null : labelOf(graph, disabledStep);
  const label = edge === null ? disabled : requestedStep(graph, edge);
  return {
    label: label && actionText({ ...label, args: withoutFurtherChoices(label.args) }),
    outcome: outcomeOf(step),
    why: reasons,
    excuse,
    // A failed implementation has no state to report.
    leaves: results.some(({ kind }) => kind === "failed")
      ? []
      : pairLeaves(expected, driver.project(result.kind === "taken" ? result.world : from.world), graph),
  };
};

const outcomeOf = <World>(step: CheckedStep<World>): PathStep["outcome"] => {
  if (step.reasons.length > 0) return "different";
  if (isInconclusive(step)) return "unobserved";
  if (step.kind === "edge" && step.outcome.kind === "excused") return "excused";
  return step.kind === "disabled" && step.outcomes.length > 0 ? "allowed" : "same";
};

/** Formats a deviation. A driver process supplies a single string as both ID and reason. */
const formatDeviation = ({ id, reason }: Deviation): string => (id === reason ? id : `${id}: ${reason}`);

const pairLeaves = (model: SpecState, actual: SpecState, { printer }: StateGraph): readonly PathLeaf[] => {
  const leafTexts = (state: SpecState): ReadonlyMap<string, string> => {
    const isVariant = (path: string): boolean => printer?.isVariant({ path }) === true;
    const leaves = [...state].flatMap(([name, value]) => leavesOfValue(name, value, isVariant));
    return new Map(leaves.map(({ path, text }) => [path, text]));
  };
  const [left, right] = [leafTexts(comparedPart(model, actual)), leafTexts(actual)];
  return [...new Set([...left.keys(), ...right.keys()])].map((path) => ({
    path,
    model: left.get(path) ?? null,
    implementation: right.get(path) ?? null,
  }));
};
