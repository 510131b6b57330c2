import { pluralize } from "../common/text.ts";
import type { Problem } from "../../traces/problem.ts";
import type { Verdict } from "../common/verdict.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { LoadedDriver } from "./driverFile/loadDriver.ts";
import type { ReplayReport } from "./replayReport.ts";
import { IN_CFG } from "../../traces/specTerms.ts";

/**
 * The verdict rule of all replay modes. One failure is enough to diverge. To conform, a replay must have
 * tested something, and must have done everything that its mode promises.
 */
export const decideVerdict = (evidence: {
  readonly failures: number;
  readonly tested: number;
  readonly isComplete: boolean;
}): Verdict => {
  if (evidence.failures > 0) return "diverges";
  return evidence.tested > 0 && evidence.isComplete ? "conforms" : "inconclusive";
};

/** The statistics from which the verdict of an exhaustive replay is derived. */
export interface ReplayOutcome extends Pick<ReplayReport, "edges" | "edgesCovered" | "unobserved" | "seed"> {
  /** Whether the graph is complete. */
  readonly isWhole: boolean;
  /** The total number of disabled steps. `rate` is the fraction to test. */
  readonly pairs: number;
  readonly rate: number;
  readonly checked: number;
  /** The number of sampled disabled steps whose state was never reached. */
  readonly missed: number;
  readonly failed: boolean;
  /** Set if test paths ended at known deviations because the driver cannot load states. */
  readonly endsAtDeviations?: true;
  /** Set if there were differences that unreported choices of the implementation may explain. */
  readonly hasHiddenChoices?: true | undefined;
}

/**
 * Returns the verdict of a replay. Without failures, it is inconclusive if the graph is incomplete or has no
 * edges, or if some edges were never taken and the driver's `chooses` does not account for them. Testing a
 * sample of the disabled steps is enough, with a warning, but testing none is not.
 */
export const replayVerdict = (outcome: ReplayOutcome): Verdict => {
  const {
    edges,
    edgesCovered,
    unobserved,
    isWhole: isComplete,
    pairs,
    rate,
    missed,
    failed,
    endsAtDeviations,
  } = outcome;
  // Whether everything that was not reached lies behind choices that the driver declares in `chooses`.
  const isExplainedByChoices =
    !endsAtDeviations &&
    edgesCovered < edges &&
    unobserved.edges > 0 &&
    unobserved.chosen === unobserved.edges;
  const hasNegativeCoverage = pairs === 0 || (rate > 0 && (missed === 0 || isExplainedByChoices));
  const isCovered = edgesCovered === edges || isExplainedByChoices;
  return decideVerdict({
    failures: Number(failed),
    tested: edges,
    isComplete: isComplete && hasNegativeCoverage && isCovered && !outcome.hasHiddenChoices,
  });
};

/** Generates warnings about what the verdict does not cover. */
export function* replayWarnings(outcome: ReplayOutcome): Generator<Problem> {
  const {
    edges,
    edgesCovered,
    unobserved,
    isWhole: isComplete,
    rate,
    pairs,
    checked,
    seed,
    endsAtDeviations,
  } = outcome;
  if (edges === 0 && isComplete) yield NO_ENABLED_STEP;
  if (rate === 0)
    yield {
      code: "INC080",
      message: `none of the ${pairs} disabled actions were tested`,
      repair: "Omit --negative, or pass a rate such as 0.01.",
    };
  else if (rate !== 1)
    yield {
      code: "VAC020",
      message: `${checked} of ${pairs} disabled actions were tested (rate ${rate}, seed ${seed}); the verdict does not cover the rest`,
      repair: "Pass --negative all to test all of them.",
    };
  if (outcome.hasHiddenChoices) yield HIDDEN_CHOICES;
  if (unobserved.edges > 0) yield unobservedWarning(outcome);
  if (endsAtDeviations && edgesCovered !== edges) yield blockedByDeviations(edges - edgesCovered);
}

export const NO_ENABLED_STEP: Problem = {
  code: "INC083",
  message: "no step is enabled in any initial state of the model: nothing was tested",
  repair: `Raise the bounds ${IN_CFG}, or run tla-conformance graph to see why no action is enabled.`,
};

export const HIDDEN_CHOICES: Problem = {
  code: "INC096",
  message: "some steps could not be checked, because they depend on choices that the driver does not report",
  repair: "Make the driver report the variables in which the implementation makes its choices.",
};

const blockedByDeviations = (edges: number): Problem => ({
  code: "INC085",
  message: `${pluralize(edges, "edge")} not covered: they may be reachable only through steps with known deviations`,
  repair: "Implement `load` in the driver, which puts the system into any given state of the spec.",
});

const unobservedWarning = ({ unobserved, edgesCovered, ...graph }: ReplayOutcome): Problem => {
  const { edges, chosen, actions } = unobserved;
  const list = Object.entries(actions).map(([action, count]) => `${count} of ${action}`);
  const unreached = graph.edges - edgesCovered - edges;
  const message = `the implementation never took ${pluralize(edges, "edge")} (${list.join(", ")}): it always chose another outcome that the spec allows; ${pluralize(unreached, "edge")} beyond them could not be tested`;
  if (chosen === edges)
    return {
      code: "VAC021",
      message,
      repair: "No change is needed if the implementation is meant to make these choices itself.",
    };
  return {
    code: "INC081",
    message,
    repair:
      "Return every possible outcome from `outcomes`, or add the actions whose outcome the implementation picks to `chooses`.",
  };
};

/** Warns about the variables that a driver reports neither directly nor through a state function. */
export const uncomparedWarnings = (
  compared: readonly string[],
  { model }: Pick<LoadedSpec, "model">,
  { variablesOf }: Pick<LoadedDriver, "variablesOf">,
): readonly Problem[] => {
  const covered = new Set(compared.flatMap((name) => [name, ...(variablesOf?.(name) ?? [])]));
  const missing = model.variables.map(({ name }) => name).filter((name) => !covered.has(name));
  if (compared.length === 0 || missing.length === 0) return [];
  const [are, them] = [compared.length === 1 ? "is" : "are", missing.length === 1 ? "it" : "them"];
  const message = `only ${compared.join(", ")} ${are} compared: the driver does not report ${missing.join(", ")}, so the verdict does not cover ${them}`;
  return [
    {
      code: "VAC023",
      message,
      repair:
        "Add the missing variables to the state that the driver reports, as far as the implementation has them.",
      about: missing,
    },
  ];
};
