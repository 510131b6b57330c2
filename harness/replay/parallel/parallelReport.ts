import type { Problem } from "../../../traces/problem.ts";
import { groupItems } from "../../common/collections.ts";
import { canonicalText, type LeafDifference } from "../../spec/values/value.ts";
import { pluralize } from "../../common/text.ts";
import type { SpecFiles } from "../../check/checkReport.ts";
import { comparedPart, projectionDifferences } from "../compare.ts";
import { labelOf, type StateGraph } from "../graph/stateGraph.ts";
import type { SpecState } from "../driver.ts";
import { describeFailure, labelsAlong, pathText, statesAlong } from "../pathText.ts";
import type { ReplayFailure, ReplayReport, ReplayResult } from "../replayReport.ts";
import { decideVerdict } from "../replayVerdict.ts";
import type { TestPath } from "../testPath.ts";
import type { RaceSearchResult } from "./findRaces.ts";
import { formatGroup, formatConcurrentPath } from "./concurrentPath.ts";
import type { RaceKind } from "./raceKinds.ts";
import { sortByDistance, allLinearizations } from "./linearizations.ts";
import { rejectionAt, toSequentialPath, type PropertyRuns, type RaceViolation } from "./groupRunner.ts";
import { IN_CFG } from "../../../traces/specTerms.ts";

/**
 * The JSON document of `tla-conformance replay --parallel`. Keys shared with ReplayReport have the same
 * meaning.
 */
export interface ParallelReport extends ReplayResult, Pick<ReplayReport, "states" | "edges"> {
  readonly spec: SpecFiles;
  readonly parallel: Pick<RaceSearchResult, "groups" | "runs" | "open" | "astray"> & {
    readonly seed: number;
    /** Whether the search was interrupted. */
    readonly isAborted: boolean;
  };
  readonly failures: readonly ParallelFailure[];
  /** The variables that were compared. */
  readonly compared: readonly string[];
}

/** A failure whose `path` ends with the concurrent steps, joined by `|`. */
interface ParallelFailure extends ReplayFailure {
  /** The concurrent steps and their results. */
  readonly together: readonly {
    readonly step: string;
    /** The reason for rejecting the step, or null if it was taken or its result is unknown. */
    readonly refused: string | null;
  }[];
  /** The implementation's final state in TLA+ syntax, or null if it crashed or violated a property. */
  readonly shown: Readonly<Record<string, string>> | null;
  /** The spec's result for each order of the steps, closest first. */
  readonly orders: readonly {
    readonly steps: readonly string[];
    /** The steps that are disabled at their position in this order. */
    readonly refused: readonly string[];
    readonly state: Readonly<Record<string, string>>;
  }[];
  /** How often the group was repeated and how often it failed, or null if there was no time to repeat it. */
  readonly repeated: RaceKind["repeated"];
  /** Whether the failure also occurs when the steps run sequentially. */
  readonly isInTurn: boolean;
}

/** The commands that reproduce a failure. */
interface ParallelCommands {
  /** Returns the command that runs the steps concurrently until they fail. */
  readonly concurrent: (path: string) => string;
  /** Returns the command that runs the steps sequentially. */
  readonly sequential: (path: string) => string;
  /** The command that repeats the whole search. */
  readonly wholeSearch: string;
}

interface ReportContext extends Pick<ParallelReport, "spec" | "warnings" | "durationMs"> {
  readonly seed: number;
  readonly commands: ParallelCommands;
  /** Takes paths that failed sequentially, and returns those that pass in a new process. */
  readonly findPassing: (paths: readonly TestPath[]) => ReadonlySet<TestPath>;
}

/**
 * Builds the report. Finding no failure does not prove that there is no race, as the text report points out.
 */
export const parallelReport = (
  graph: StateGraph,
  races: RaceSearchResult,
  { seed, commands, findPassing, warnings, ...rest }: ReportContext,
): ParallelReport => {
  const { groups, runs, open, astray, kinds, isAborted, compared, errors } = races;
  const problems = inconclusiveProblems(races);
  const paths = kinds.map(
    ({ example, sequentialOrder }) => sequentialOrder && toSequentialPath(graph, example, sequentialOrder),
  );
  const passed = findPassing(isAborted || errors.length > 0 ? [] : paths.filter((path) => path !== null));
  const raceFailures = kinds.map((kind, index): ParallelFailure => {
    const [failure, path = null] = [toFailure(graph, kind, seed, commands), paths[index]];
    return path !== null && passed.has(path)
      ? { ...failure, passesAlone: true, command: commands.wholeSearch }
      : failure;
  });
  const failures = [
    ...raceFailures,
    ...races.propertyRuns.map((runs) => toPropertyFailure(graph, runs, seed, commands)),
  ];
  return {
    command: "replay",
    verdict: decideVerdict({ failures: failures.length, tested: runs, isComplete: problems.length === 0 }),
    states: graph.states,
    edges: graph.edges,
    parallel: { groups, runs, open, astray, seed, isAborted },
    failures,
    failuresTotal: failures.reduce((sum, { count }) => sum + count, 0),
    compared,
    warnings: [...problems, ...warnings],
    ...(errors.length > 0 && { errors }),
    ...rest,
  };
};

/** Returns the problems that rule out the verdict "conforms". */
const inconclusiveProblems = ({ runs, open, astray, isAborted }: RaceSearchResult): readonly Problem[] => {
  const problems: Problem[] = [];
  if (runs - open - astray === 0)
    problems.push({
      code: "INC093",
      message: "no run of concurrent steps could be checked against the state graph",
      repair: `Raise the bounds ${IN_CFG} so that the model's states have enabled steps.`,
    });
  if (astray > 0)
    problems.push({
      code: "INC094",
      message: `${pluralize(astray, "run")} did not reach the starting state of the concurrent steps: the implementation diverged before it`,
      repair: "Run replay without --parallel first to find the differences in sequential execution.",
    });
  if (isAborted)
    problems.push({
      code: "INC092",
      message: `stopped on request after ${pluralize(runs, "run")}`,
      repair: "Let the search run until its time limit, which --timeout sets.",
    });
  return problems;
};

const toFailure = (
  graph: StateGraph,
  kind: RaceKind,
  seed: number,
  commands: ParallelCommands,
): ParallelFailure => {
  const { example, repeated, failed, sequentialOrder } = kind;
  const { group, outcome } = example;
  const prefix: TestPath = { ...group, disabledStep: null };
  const groupLabel = formatGroup(graph, group.steps);
  const path = [...labelsAlong(graph, prefix), groupLabel];
  const steps = group.steps.map((step, index) => ({
    step: labelOf(graph, step).text,
    refused: rejectionAt(example, index),
  }));
  const orders = comparedOrders(graph, example);
  const isSequential = sequentialOrder !== null;
  return {
    path,
    step: path.length,
    why: explainFailure(kind, steps, orders).map((reason) => ({ kind: "outcome", reason })),
    // No single step is to blame, so the first one stands for the group.
    location: graph.locate?.(labelOf(graph, group.steps[0] ?? -1).action),
    shortest: path,
    counterexample: [...statesAlong(graph, prefix), { action: groupLabel, state: {} }],
    count: failed,
    examples: [path],
    seed,
    command: isSequential
      ? commands.sequential(pathText(graph, toSequentialPath(graph, example, sequentialOrder)))
      : commands.concurrent(formatConcurrentPath(graph, group)),
    together: steps,
    shown: outcome.kind === "crashed" ? null : stateTexts(outcome.observed),
    orders: orders.map(({ steps: names, refused, state }) => ({ steps: names, refused, state })),
    repeated,
    isInTurn: isSequential,
  };
};

/** The path of this failure is a linearization, so it has no concurrent steps. */
const toPropertyFailure = (
  graph: StateGraph,
  { path, reasons, group, runs }: PropertyRuns,
  seed: number,
  commands: ParallelCommands,
): ParallelFailure => ({
  ...describeFailure({ graph, path, reasons }, { graph, path, reasons }),
  count: runs,
  seed,
  command: commands.concurrent(formatConcurrentPath(graph, group)),
  together: [],
  shown: null,
  orders: [],
  repeated: null,
  isInTurn: false,
});

type Order = ParallelFailure["orders"][number];

/** An order of the steps, and the differences between its final state and the observed state. */
interface ComparedOrder extends Order {
  readonly leaves: readonly LeafDifference[];
}

/** Returns the spec's result for each order of a group, closest to the observed state first. */
const comparedOrders = (
  graph: StateGraph,
  { group, state: from, outcome }: RaceViolation,
): readonly ComparedOrder[] => {
  const names = (indices: readonly number[]): readonly string[] =>
    indices.map((index) => labelOf(graph, group.steps[index] ?? -1).text);
  const possible = allLinearizations(graph, { state: from, steps: group.steps });
  const sorted = outcome.kind === "crashed" ? possible : sortByDistance(graph, possible, outcome);
  const orders = sorted.map(({ order, refused, state }): ComparedOrder => {
    const end = graph.stateOf(state);
    const observed = outcome.kind === "crashed" ? end : outcome.observed;
    return {
      steps: names(order),
      refused: names(refused),
      state: stateTexts(comparedPart(end, observed)),
      leaves: projectionDifferences(end, observed),
    };
  });
  // Orders with the same result are reported only once.
  const groups = groupItems(orders, ({ refused, state }) => JSON.stringify([refused.toSorted(), state]));
  return groups.map(([first]) => first);
};

const explainFailure = (
  { example: { outcome }, repeated, sequentialOrder }: RaceKind,
  steps: ParallelFailure["together"],
  orders: readonly ComparedOrder[],
): readonly string[] => {
  const context =
    sequentialOrder !== null
      ? `not a race: the last ${steps.length === 1 ? "step fails on its own" : "steps also fail when run sequentially"}`
      : `the last steps ran concurrently${repeated === null ? "" : ` (${formatFrequency(repeated)})`}`;
  if (outcome.kind === "crashed") return [`${context}: ${outcome.reason}`];
  const refused = steps.flatMap(({ step, refused: reason }) =>
    reason === null ? [] : [`${step} was rejected (${reason})`],
  );
  const leaves = new Map(orders.flatMap((order) => order.leaves.map(({ path, logged }) => [path, logged])));
  const observedText = leaves.size === 0 ? "" : `, and the implementation has ${fieldsText(leaves)}`;
  return [
    `${context}, and no linearization explains the result`,
    `${refused.length === 0 ? "no step was rejected" : refused.join(", ")}${observedText}`,
    ...orders.map((order) => formatOrder(order, steps)),
  ];
};

const formatFrequency = ({ runs, failed }: NonNullable<ParallelFailure["repeated"]>): string =>
  failed === 0
    ? `not reproduced in ${pluralize(runs, "run")}`
    : `failed in ${failed} of ${pluralize(runs, "run")}`;

/** Formats an order, as in `Take, then Bring: the spec expects parcels = 1`. */
const formatOrder = (
  { steps, refused, leaves }: ComparedOrder,
  results: ParallelFailure["together"],
): string => {
  const state = leaves.map(({ path, expected }) => [path, expected] as const);
  const expectedText = state.length === 0 ? "the same state" : fieldsText(state);
  const actualRejections = results.flatMap(({ step, refused: reason }) => (reason === null ? [] : [step]));
  const isSame = actualRejections.toSorted().join("\n") === refused.toSorted().join("\n");
  const rejectionText = refused.length === 0 ? "rejects no step" : `rejects ${refused.join(" and ")}`;
  return `${steps.join(", then ")}: the spec expects ${expectedText}${isSame ? "" : `, and ${rejectionText}`}`;
};

const stateTexts = (state: SpecState): Readonly<Record<string, string>> =>
  Object.fromEntries([...state].map(([name, value]) => [name, canonicalText(value)]));

const fieldsText = (fields: Iterable<readonly [string, string]>): string =>
  [...fields].map(([name, text]) => `${name} = ${text}`).join(", ");
