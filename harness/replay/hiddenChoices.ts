import { isCompleteProjection, isSameAction, matchesPerformed, matchesState } from "./compare.ts";
import type { ReplayDriver, SpecAction, SpecState, StepResult } from "./driver.ts";
import {
  atEdge,
  edgesFrom,
  isExplored,
  labelOf,
  requestedStep,
  type StateGraph,
} from "./graph/stateGraph.ts";

// If the implementation chooses an outcome in variables that its driver does not report, it may be in another
// state than the one that the test expects. A replay therefore keeps all states that agree with the responses so
// far. A response is a difference only if none of these states allows it.

/** A step that was requested, and all its possible results. */
export interface Exchange<World> {
  readonly request: SpecAction;
  readonly results: readonly StepResult<World>[];
}

/** A state of the spec, with at least the transitions that a request concerns. */
export interface Source<T> {
  readonly values: SpecState;
  readonly transitions: readonly T[];
  readonly stepOf: (transition: T) => SpecAction;
  readonly targetOf: (transition: T) => SpecState;
}

/** Returns whether the implementation picks the outcome of an action. */
export const isOpenAction = <World>({ outcomes, chooses }: ReplayDriver<World>, action: string): boolean =>
  outcomes !== undefined || chooses?.has(action) === true;

/** Returns the result with which a test continues: the first step that was taken, or else a rejection. */
export const mainResult = <World>(results: readonly StepResult<World>[]): StepResult<World> =>
  results.find(({ kind }) => kind === "taken") ?? { kind: "refused", reason: "" };

/**
 * Returns the transitions of a state that explain the main result of an exchange, where null means that the state
 * stays. Returns none unless the state allows all results, and "unknown" if the driver exempts the step.
 */
export const explainExchange = <World, T>(
  driver: ReplayDriver<World>,
  { values, transitions, stepOf, targetOf }: Source<T>,
  { request, results }: Exchange<World>,
): readonly (T | null)[] | "unknown" => {
  const { action, args, chosen = [], own = [] } = request;
  const select = (omitted: readonly string[]): readonly T[] => {
    const step = {
      action,
      args: Object.fromEntries(Object.entries(args).filter(([name]) => !omitted.includes(name))),
    };
    return transitions.filter((transition) => isSameAction(stepOf(transition), step));
  };
  if (
    results.some((result) => result.kind === "failed" || (result.kind === "taken" && result.falseRejection))
  )
    return [];
  const isDisabled = select(own).length === 0;
  const taken = results.filter((result) => result.kind === "taken");
  if (taken.length === 0) return isDisabled ? [null] : [];
  if (isDisabled && typeof driver.exempt?.(action, args, values) === "string") return "unknown";
  const explanations = taken.map((result) => {
    const actual = driver.project(result.world);
    const isRequested = isSameAction(request, result);
    const candidates = isRequested
      ? select([...own, ...chosen])
      : transitions.filter((transition) => matchesPerformed(stepOf(transition), result));
    const mayIgnore = !isRequested || chosen.length > 0 || driver.ignores?.(action, args) === true;
    return [
      ...candidates.filter((transition) => matchesState(targetOf(transition), actual)),
      ...(isDisabled && mayIgnore && matchesState(values, actual) ? [null] : []),
    ];
  });
  return explanations.every(({ length }) => length > 0) ? (explanations[0] ?? []) : [];
};

/** The other states of a graph in which the implementation may be. They are unknown beyond the graph. */
export type Alternatives = readonly number[] | "unknown";

interface Engine<World> {
  readonly graph: StateGraph;
  readonly driver: ReplayDriver<World>;
}

/** Returns the states to which an exchange may lead from some states of a graph. */
const statesAfter = <World>(
  { graph, driver }: Engine<World>,
  states: Alternatives,
  exchange: Exchange<World>,
): Alternatives => {
  if (states === "unknown") return states;
  const targets = new Set<number>();
  for (const state of states) {
    const mayLeave = graph
      .cutLabels(state)
      .some((label) => isSameAction(exchange.request, labelOf(graph, label)));
    if (mayLeave || !isExplored(graph, state)) return "unknown";
    const source: Source<number> = {
      values: graph.stateOf(state),
      transitions: [...edgesFrom(graph, state)],
      stepOf: (edge) => requestedStep(graph, edge),
      targetOf: (edge) => graph.stateOf(atEdge(graph.to, edge)),
    };
    const edges = explainExchange(driver, source, exchange);
    if (edges === "unknown") return edges;
    for (const edge of edges) targets.add(edge === null ? state : atEdge(graph.to, edge));
  }
  return [...targets];
};

/** Returns whether an alternative state may allow an exchange. A crash is never allowed. */
export const isAllowedInAlternative = <World>(
  engine: Engine<World>,
  alternatives: Alternatives | undefined,
  exchange: Exchange<World>,
): boolean => {
  if (alternatives === undefined || exchange.results.some(({ kind }) => kind === "failed")) return false;
  const targets = statesAfter(engine, alternatives, exchange);
  return targets === "unknown" || targets.length > 0;
};

/**
 * Returns the alternatives to the target of an edge that the implementation appears to have taken, if any.
 * `isDiverted` means that another edge was requested, which shows a choice even if the driver declares none.
 */
export const alternativesAfter = <World>(
  engine: Engine<World>,
  alternatives: Alternatives | undefined,
  { edge, isDiverted }: { readonly edge: number; readonly isDiverted: boolean },
  exchange: Exchange<World>,
): Alternatives | undefined => {
  const { graph, driver } = engine;
  const mayHaveChosen = isDiverted || isOpenAction(driver, exchange.request.action);
  if (graph.isBehaviour || (alternatives === undefined && !mayHaveChosen)) return undefined;
  const [source, target] = [atEdge(graph.from, edge), atEdge(graph.to, edge)];
  const result = mainResult(exchange.results);
  if (result.kind !== "taken" || isCompleteProjection(graph.stateOf(target), driver.project(result.world)))
    return undefined;
  const sources = alternatives === "unknown" ? alternatives : [source, ...(alternatives ?? [])];
  const targets = statesAfter(engine, sources, exchange);
  const others = targets === "unknown" ? targets : targets.filter((state) => state !== target);
  return others.length > 0 ? others : undefined;
};
