import { distinctItems } from "../../common/collections.ts";
import { matchesState } from "../compare.ts";
import type { SpecState, SystemResponse } from "../driver.ts";
import { atEdge, edgesFrom, stepNumber, type StateGraph } from "../graph/stateGraph.ts";
import type { DifferenceReason } from "../replayReport.ts";
import type { TestPath } from "../testPath.ts";
import { edgeViolations, violationReasons } from "../violations.ts";
import type { ConcurrentPath } from "./concurrentPath.ts";
import { permutations, type createSuccessorFunction } from "./linearizations.ts";
import type { CompletedOutcome } from "./race.ts";

/** A sequential path whose last step violates a property. */
export interface ViolatingPath {
  readonly path: TestPath;
  readonly reasons: readonly DifferenceReason[];
}

/** An explanation of some responses. Its edges end at the first violation. */
interface Execution {
  readonly state: number;
  readonly edges: readonly number[];
  readonly reasons: readonly DifferenceReason[];
}

/** Returns a linearization of a run up to a violated property, unless the run may have one without a violation. */
export const findViolatingPath = (
  graph: StateGraph,
  successors: ReturnType<typeof createSuccessorFunction>,
  { start, edges: prefix, steps }: ConcurrentPath,
  { prefixResponses, before, responses, observed }: CompletedOutcome,
): ViolatingPath | undefined => {
  if (graph.violations === undefined) return undefined;
  /** The executions with a step whose target is unknown. */
  const unfinished: Execution[] = [];
  const extend = (execution: Execution, step: number, state: number): Execution => {
    const outgoing = [...edgesFrom(graph, execution.state)].filter(
      (edge) => atEdge(graph.to, edge) === state,
    );
    const edge = outgoing.find((candidate) => stepNumber(graph, candidate) === step) ?? outgoing[0];
    return execution.reasons.length > 0 || edge === undefined || state === execution.state
      ? { ...execution, state }
      : { state, edges: [...execution.edges, edge], reasons: edgeViolations(graph, edge) };
  };
  const advance = (from: readonly Execution[], step = -1, response?: SystemResponse): readonly Execution[] =>
    distinctItems(
      from.flatMap((execution) => {
        const targets = response === undefined ? null : successors(execution.state, step, response);
        if (targets === null) unfinished.push(execution);
        return (targets ?? []).map((state) => extend(execution, step, state));
      }),
      ({ state, reasons }) => `${state} ${reasons.length}`,
    );
  const endingIn = (executions: readonly Execution[], projection: SpecState): readonly Execution[] =>
    executions.filter(({ state }) => matchesState(graph.stateOf(state), projection));

  const initial = { state: start, edges: [], reasons: violationReasons(graph.violations.initially(start)) };
  const afterPrefix = prefix.reduce<readonly Execution[]>(
    (from, edge, index) => advance(from, stepNumber(graph, edge), prefixResponses[index]),
    [initial],
  );
  const started = endingIn(afterPrefix, before);
  const finished = permutations(steps.length).flatMap((order) =>
    endingIn(
      order.reduce((from, index) => advance(from, steps[index], responses[index]), started),
      observed,
    ),
  );
  const executions = [...finished, ...unfinished];
  const [first] = executions;
  return first !== undefined && executions.every(({ reasons }) => reasons.length > 0)
    ? { path: { start, edges: first.edges, disabledStep: null }, reasons: first.reasons }
    : undefined;
};
