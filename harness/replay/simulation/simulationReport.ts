import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { distinctItems, groupItems } from "../../common/collections.ts";
import { formatShard } from "../../common/shard.ts";
import { pluralize } from "../../common/text.ts";
import type { Verdict } from "../../common/verdict.ts";
import { applyAcknowledgements, type Acknowledgement } from "../../common/warnings.ts";
import { classifyEarlyEnd } from "../earlyEnd.ts";
import type { GraphReport } from "../graph/graph.ts";
import type { ReplayReport } from "../replayReport.ts";
import { decideVerdict } from "../replayVerdict.ts";
import type { ReplayedSimulation } from "./replaySimulation.ts";
import type { ReportedFindings, SimulationFailure } from "./reportFindings.ts";
import { undecidedWarning } from "./sampledChoices.ts";
import type { Simulation } from "./simulate.ts";
import {
  combineTallies,
  countOf,
  sumCounts,
  summarizeTally,
  totalOf,
  type SimulationStats,
} from "./statistics.ts";
import { IN_CFG, IN_CONSTRAINT } from "../../../traces/specTerms.ts";

export interface SimulationSummary extends SimulationStats {
  /** The number of behaviours requested, or with a time budget, the number that ran. */
  readonly asked: number;
  /** The time budget. */
  readonly seconds?: number;
  readonly depth: number;
  readonly seed: number;
}

/** The JSON document of `tla-conformance graph --simulate`. */
export interface SimulateReport extends Pick<
  GraphReport,
  "command" | "tlc" | "spec" | "runDir" | "durationMs" | "errors" | "warnings"
> {
  /** `diverges` if an invariant or action property of the cfg was violated. */
  readonly verdict: Verdict;
  readonly simulated: SimulationSummary;
}

/**
 * The JSON document of `tla-conformance replay --simulate`. Here `states` counts distinct states, `edges`
 * counts steps, and `tests` counts behaviours. `failuresTotal` counts failed behaviours.
 */
export interface SimulationReplayReport extends Omit<ReplayReport, "actions" | "unobserved" | "performed"> {
  readonly simulated: SimulationSummary;
  /** For each action, how often the implementation chose another allowed outcome than the requested one. */
  readonly unobserved: Readonly<Record<string, number>>;
  readonly failures: readonly SimulationFailure[];
  readonly errors: readonly Problem[];
  readonly runDir: string;
}

/** Everything that a report is built from. Shards store it in their blobs. */
export type SimulationResult = ReplayedSimulation &
  ReportedFindings &
  Pick<SimulationReplayReport, "spec" | "runDir" | "durationMs" | "warnings"> & {
    readonly acknowledge: readonly Acknowledgement[];
  };

/** The fraction of the behaviours that counts as nearly all. */
const NEARLY_ALL = 0.9;

export const wasCutShort = ({ cutShort, behaviours }: SimulationStats): boolean =>
  cutShort > 0 && cutShort >= NEARLY_ALL * behaviours;

/** Summarizes a simulation. Errors rule out the verdict "conforms". */
const summarize = ({ tally, request, problems }: Simulation) => {
  const stats = summarizeTally(tally);
  const { behaviours: asked = stats.behaviours, seconds, depth, seed } = request;
  const simulated: SimulationSummary = { ...stats, asked, seconds, depth, seed };
  const isEmpty = stats.steps === 0 && problems.length === 0 && stats.ends["failure"] === undefined;
  return {
    simulated,
    errors: isEmpty ? [{ ...NO_STEPS, ...samplingAdvice(stats) }] : problems,
    warnings: wasCutShort(stats) ? [{ ...cutShortWarning(simulated), ...samplingAdvice(stats) }] : [],
  };
};

/** Replaces the advice about behaviours that end early, if most of them end for lack of a suitable sample. */
const samplingAdvice = ({ ends, behaviours }: SimulationStats): Pick<Problem, "repair"> | undefined =>
  2 * countOf(ends, "sampling") > behaviours
    ? { repair: "No sampled value enabled a step. Choose from sets in which more values satisfy the guards." }
    : undefined;

const NO_STEPS: Problem = {
  code: "INC090",
  message: "no behaviour has a step",
  repair: `Raise the bounds ${IN_CFG} so that some action is enabled, or simulate for longer.`,
};

const cutShortWarning = ({ cutShort, behaviours, median, depth }: SimulationSummary): Problem => ({
  code: "VAC091",
  message: `${cutShort} of ${pluralize(behaviours, "behaviour")} were cut short: the median has ${median} of ${pluralize(depth, "step")}`,
  repair: `Raise the bounds ${IN_CONSTRAINT}, or lower --depth if the model is not meant to go deeper.`,
});

export const simulateReport = (
  simulation: Simulation,
  run: Pick<SimulateReport, "tlc" | "spec" | "runDir" | "durationMs">,
): SimulateReport => {
  const summary = summarize(simulation);
  const { laws, steps } = summary.simulated;
  const failures = laws.filter(({ broken }) => broken > 0).length;
  return {
    command: "graph",
    verdict: decideVerdict({ failures, tested: steps, isComplete: summary.errors.length === 0 }),
    ...summary,
    ...run,
  };
};

export const simulationReplayReport = (result: SimulationResult): SimulationReplayReport => {
  const {
    counts,
    request: { seed, shard },
    compared,
    spec,
    runDir,
    durationMs,
  } = result;
  const { simulated, ...summary } = summarize(result);
  const { steps, distinct, behaviours, ends } = simulated;
  const earlyEnd = classifyEarlyEnd(result.endReason);
  const gaps = [...earlyEnd.warnings, ...untestedParts(result, simulated)];
  const errors = [...earlyEnd.errors, ...summary.errors];
  const failuresTotal = countOf(ends, "failure");
  const total = (key: string): number => countOf(counts.totals, key);
  return {
    command: "replay",
    ...(shard && shard.of > 1 && { shard: formatShard(shard) }),
    verdict: decideVerdict({
      failures: failuresTotal,
      tested: steps,
      isComplete: gaps.length + errors.length === 0,
    }),
    states: distinct,
    edges: steps,
    edgesCovered: steps - total("failedSteps"),
    tests: behaviours,
    steps,
    negative: {
      pairs: total("pairs"),
      checked: total("checked"),
      ignored: total("ignored"),
      rate: result.negativeRate,
      seed,
      exempt: counts.exempt,
      excused: totalOf(counts.excusedNegative),
    },
    unobserved: counts.unobserved,
    deviations: result.deviations.map((deviation) => ({
      ...deviation,
      edges: countOf(counts.excusedSteps, deviation.id),
      pairs: countOf(counts.excusedNegative, deviation.id),
    })),
    failures: result.failures.toSorted(byLength),
    failuresTotal,
    failureKinds: result.failures.length,
    warnings: applyAcknowledgements([...gaps, ...summary.warnings, ...result.warnings], result.acknowledge),
    errors,
    simulated,
    compared,
    seed,
    spec,
    runDir,
    durationMs,
  };
};

const byLength = (left: SimulationFailure, right: SimulationFailure): number =>
  (left.shortest ?? left.path).length - (right.shortest ?? right.path).length ||
  left.behaviour - right.behaviour;

/** Generates the warnings that make a simulation inconclusive. */
function* untestedParts({ counts, chooses }: SimulationResult, stats: SimulationStats): Generator<Problem> {
  const untaken = [...stats.neverTaken, ...stats.neverPossible, ...stats.neverSampled];
  if (wasCutShort(stats) && untaken.length > 0)
    yield {
      code: "INC095",
      message: `nearly all behaviours were cut short, and none took ${untaken.join(", ")}`,
      repair: `Raise the bounds ${IN_CONSTRAINT} until the behaviours reach these actions.`,
      ...samplingAdvice(stats),
    };
  const blocked = countOf(stats.ends, "deviation");
  if (blocked > 0)
    yield {
      code: "INC085",
      message: `${pluralize(blocked, "behaviour")} ended at a known deviation`,
      repair: "Implement `load` in the driver, which puts the system into any given state of the spec.",
    };
  if (countOf(counts.totals, "undecided") > 0) yield undecidedWarning(stats.sampled);
  const undeclared = Object.keys(counts.unobserved).filter((action) => !chooses.includes(action));
  if (undeclared.length > 0)
    yield {
      code: "INC091",
      message: `the implementation lacks outcomes that the spec allows for ${undeclared.join(", ")}`,
      repair: "If the implementation makes these choices itself, add the actions to the driver's `chooses`.",
    };
}

/** Combines the results of two shards. */
export const combineSimulations = (left: SimulationResult, right: SimulationResult): SimulationResult => ({
  ...left,
  request: { ...left.request, shard: undefined },
  tally: combineTallies(left.tally, right.tally),
  counts: sumCounts(left.counts, right.counts),
  problems: distinctProblems([...left.problems, ...right.problems]),
  warnings: distinctProblems([...left.warnings, ...right.warnings]),
  endReason: left.endReason ?? right.endReason,
  deviations: distinctItems([...left.deviations, ...right.deviations], ({ id }) => id),
  failures: groupItems([...left.failures, ...right.failures].sort(byLength), ({ kind }) => kind).map(
    (similar) => ({
      ...similar[0],
      count: similar.reduce((sum, { count }) => sum + count, 0),
    }),
  ),
  durationMs: Math.max(left.durationMs, right.durationMs),
});
