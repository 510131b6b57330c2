import { countUnlisted } from "../failureOrder.ts";
import { groupItems } from "../../common/collections.ts";
import type { ReplayFailure } from "../../replay/replayReport.ts";
import type { BehaviourEnd } from "../../replay/simulation/behaviour.ts";
import {
  wasCutShort,
  type SimulateReport,
  type SimulationReplayReport,
  type SimulationSummary,
} from "../../replay/simulation/simulationReport.ts";
import { MAX_EXACT_STATES } from "../../replay/simulation/statistics.ts";
import { formatSeconds, formatTable, pluralize } from "../../common/text.ts";
import { warningLines } from "../../common/warningText.ts";
import { flattenLines, formatErrors, formatListLine, joinLines, type Lines } from "../lines.ts";
import {
  formatDeviations,
  formatExcused,
  formatExemptions,
  formatFailures,
  formatReplayFailure,
} from "./replayText.ts";
import { moduleFileName } from "../../common/notation.ts";
import { displaying } from "../display.ts";
import { shownPathOf } from "../failedStep.ts";

/** Formats the text report of `tla-conformance graph --simulate`. */
export const formatSimulationReport = displaying(
  ({ verdict, simulated: simulation, errors, warnings, durationMs }: SimulateReport): string =>
    joinLines(
      `${verdict}: ${formatSimulationStats(simulation)}, ${formatSeconds(durationMs)}`,
      formatTable([
        ["action", "taken", "enabled in states"],
        ...Object.entries(simulation.actions).map(([name, { taken, possible }]) => [name, taken, possible]),
      ]),
      formatSampledChoices(simulation),
      formatSimulationFindings(simulation),
      warningLines(warnings),
      formatErrors(errors),
    ),
);

/**
 * Formats simulation statistics, such as
 * `40 random behaviours of at most 100 steps (seed 1), 2125 steps in total, 1980 distinct states`.
 */
const formatSimulationStats = ({ behaviours, depth, seed, steps, distinct }: SimulationSummary): string =>
  `${pluralize(behaviours, "random behaviour")} of at most ${pluralize(depth, "step")} (seed ${seed}), ` +
  `${pluralize(steps, "step")} in total, ${distinct < MAX_EXACT_STATES ? "" : "about "}${pluralize(distinct, "distinct state")}`;

const END_TEXTS: Readonly<Record<BehaviourEnd, string>> = {
  complete: "reached the full depth",
  terminal: "ended with no step enabled",
  sampling: "ended where no sampled value enabled a step",
  constraint: "ended at the CONSTRAINT",
  error: "ended at an evaluation error",
  deviation: "ended at a known deviation",
  failure: "failed",
  stopped: "unfinished",
};

const formatDepths = ({ shortest, median, longest, ends }: SimulationSummary): string => {
  const reasons = Object.entries(END_TEXTS).flatMap(([end, text]) =>
    ends[end] === undefined ? [] : `${ends[end]} ${text}`,
  );
  return `depth: shortest ${shortest}, median ${median}, longest ${longest}; ${reasons.join(", ")}`;
};

/** Lists each sampled choice once, with all actions that make it. */
const formatSampledChoices = ({ sampled }: SimulationSummary, remark = ""): Lines =>
  flattenLines(
    sampled.length > 0 && `sampled choices (only some values were tried${remark}):`,
    groupItems(sampled, ({ module, line, column, symbol }) => [module, line, column, symbol].join()).map(
      (same) => {
        const [{ module, line, symbol, set }] = same;
        const actions = same.map(({ action }) => action ?? "the initial state").join(", ");
        return `  ${moduleFileName(module)}:${line} in ${actions}: ${symbol} from ${set}`;
      },
    ),
  );

const MAX_LISTED_BRANCHES = 10;

/** Lists the branches that were never taken, except those of actions that are listed as a whole. */
const formatUntakenBranches = ({ untakenBranches, actions }: SimulationSummary): Lines => {
  const branches = untakenBranches.filter(({ action }) => actions[action]?.taken !== 0);
  return flattenLines(
    branches.length > 0 && "branches never taken:",
    branches
      .slice(0, MAX_LISTED_BRANCHES)
      .map(({ action, label, module, line }) => `  ${moduleFileName(module)}:${line} in ${action}: ${label}`),
    branches.length > MAX_LISTED_BRANCHES &&
      `  and ${branches.length - MAX_LISTED_BRANCHES} more (use --json for all)`,
  );
};

/**
 * Formats the findings of a simulation. Claims that random behaviours cannot prove are marked as evidence.
 */
const formatSimulationFindings = (simulation: SimulationSummary): Lines => {
  const {
    labels,
    labelsTaken,
    branches,
    untakenBranches,
    neverTaken,
    neverPossible: neverEnabled,
    behaviours,
    steps,
    laws: properties,
  } = simulation;
  const states = pluralize(behaviours + steps, "state");
  const satisfiedProperties = properties.filter(({ first }) => first === null).map(({ name }) => name);
  if (behaviours === 0) return [];
  return flattenLines(
    formatDepths(simulation),
    `taken: ${labelsTaken} of ${pluralize(labels, "action instance")}, ${branches - untakenBranches.length} of ${branches} branches`,
    formatListLine("enabled but never taken", neverTaken),
    formatListLine("never taken, and never found enabled", neverEnabled),
    formatListLine("never taken, because no sampled value enabled them", simulation.neverSampled),
    formatUntakenBranches(simulation),
    formatListLine(`held in all ${states} (evidence, not proof)`, satisfiedProperties),
    properties.flatMap(formatViolation),
  );
};

const formatViolation = ({ name, broken: violationCount, first }: SimulationSummary["laws"][number]) =>
  first === null
    ? []
    : `${name} was violated in ${pluralize(violationCount, "state")}, first in behaviour ${first.behaviour} after ${pluralize(first.step, "step")}`;

/** Formats the text report of `tla-conformance replay --simulate`. */
export const formatSimulatedReplayReport = displaying((report: SimulationReplayReport): string => {
  const { verdict, simulated: simulation, negative, failures, warnings, errors } = report;
  const omittedCount = countUnlisted(report);
  const qualifier = verdict === "conforms" && wasCutShort(simulation) ? " in short behaviours only" : "";
  return joinLines(
    `${verdict}${qualifier}: ${report.edgesCovered} of ${pluralize(report.steps, "step")} matched; ${formatSimulationStats(simulation)}, ${formatSeconds(report.durationMs)}`,
    formatListLine("compared", report.compared),
    `negative tests: ${negative.checked} run (sampling rate ${negative.rate})${formatExcused(negative)}`,
    formatExemptions(negative),
    formatDeviations(report, "step"),
    formatSampledChoices(simulation, ", and no negative tests where they are made"),
    failures.length === 0 && formatSimulationFindings(simulation),
    formatFailures(failures, formatAbbreviatedFailure),
    omittedCount > 0 && `and ${pluralize(omittedCount, "more failure")} of other kinds`,
    warningLines(warnings),
    formatErrors(errors),
  );
});

/** The number of final steps shown for every failure after the first. The JSON report has the full paths. */
const ABBREVIATED_STEPS = 3;

/** Formats a failure of a random behaviour, abbreviating the path of every failure after the first. */
const formatAbbreviatedFailure = (failure: ReplayFailure, index: number): readonly string[] => {
  const [heading = "", ...lines] = formatReplayFailure(failure);
  const omittedSteps = index === 0 ? 0 : Math.max(0, shownPathOf(failure).length - ABBREVIATED_STEPS);
  return omittedSteps === 0
    ? [heading, ...lines]
    : [
        heading,
        `  ... ${pluralize(omittedSteps, "step")} omitted (use --json for the full path)`,
        ...lines.slice(omittedSteps),
      ];
};
