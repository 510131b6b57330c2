import type { ReplayFailure, ReplayReport, DifferenceReason } from "../../replay/replayReport.ts";
import { formatLeafValues } from "../../replay/checkStep.ts";
import type { LeafDifference } from "../../spec/values/value.ts";
import { escapeLine, hangingLines, pluralize, formatSeconds } from "../../common/text.ts";
import { warningLines } from "../../common/warningText.ts";
import { flattenLines, joinLines, formatErrors } from "../lines.ts";
import { formatEncodingHints } from "../encodingHints.ts";
import type { ParallelReport } from "../../replay/parallel/parallelReport.ts";
import { displaying } from "../display.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import { countUnlisted, groupNameOf, rankOf, groupByRank } from "../failureOrder.ts";
import { formatSides } from "./sidesText.ts";
import { formatStepNumber, shownPathOf } from "../failedStep.ts";

/** Formats the text report of `tla-conformance replay`. */
export const formatReplayReport = displaying((report: ReplayReport): string => {
  const { negative, walks, suite, outside: outOfBoundsCount, fromState: stateDependentActions } = report;
  const omittedCount = countUnlisted(report);
  return joinLines(
    formatHeadline(report),
    `negative tests: ${formatNegativeTests(negative)}${formatFailedNegativeTests(report)}${formatExcused(negative)}`,
    formatUntested(report),
    outOfBoundsCount !== undefined &&
      `not tested: ${pluralize(outOfBoundsCount, "step")} outside the bounds of the model (CONSTRAINT); raise the bounds to test them`,
    stateDependentActions !== undefined &&
      `not tested: ${stateDependentActions.join(", ")} with values that do not occur in the state, such as a message that no longer exists`,
    formatExemptions(negative),
    negative.ignored > 0 && `  ${negative.ignored} accepted without effect, as declared`,
    formatDeviations(report, "transition"),
    walks &&
      `random walks: ${walks.count} with ${pluralize(walks.steps, "step")} in total (seed ${walks.seed})${walks.failed ? ", 1 failed" : ""}`,
    suite && `suite: ${suite.files.join(", ")} (${suite.bytes} bytes)`,
    formatErrors(report.errors ?? []),
    report.further !== undefined && `to explore further with random testing: ${report.further}`,
    warningLines(report.warnings),
    formatFailures(report.failures),
    omittedCount > 0 && `and ${pluralize(omittedCount, "more failure")} of other kinds`,
  );
});

/** Formats the shortest failure of each action, and counts the others. */
export const formatFailures = (
  failures: readonly ReplayFailure[],
  format: (failure: ReplayFailure, index: number) => readonly string[] = formatReplayFailure,
): readonly string[] =>
  groupByRank(failures, {
    name: (failure) => groupNameOf(failure, failures),
    rank: rankOf,
    count: ({ count }) => count,
  }).flatMap(([example, ...others], index) => {
    const count = others.reduce((sum, failure) => sum + failure.count, 0);
    return flattenLines(
      format(example, index),
      count > 0 &&
        `and ${pluralize(count, "more failure")} in ${groupNameOf(example, failures)} (see --json)`,
    );
  });

const formatHeadline = (report: ReplayReport): string => {
  const { verdict, states, edges, edgesCovered, tests, steps, failuresTotal } = report;
  const transitions = `${edgesCovered} of ${edges} transitions (${states} states)`;
  const size = `${pluralize(tests, "test")} with ${pluralize(steps, "step")} in total`;
  return failuresTotal === 0
    ? `${verdict}: ${transitions} covered by ${size}`
    : `${verdict}: ${pluralize(failuresTotal, "failure")}; ${transitions} passed in ${size}`;
};

const formatFailedNegativeTests = ({ failuresTotal, negative: { failed } }: ReplayReport): string =>
  failuresTotal === 0 || failed === undefined ? "" : `, ${failed} failed`;

export const formatExcused = ({ excused }: { readonly excused: number }): string =>
  excused === 0 ? "" : `, ${excused} excused by known deviations`;

export const formatExemptions = ({ exempt }: Pick<ReplayReport["negative"], "exempt">): readonly string[] =>
  Object.entries(exempt).map(([reason, count]) => `  ${count} accepted but exempt: ${reason}`);

export const formatDeviations = (
  { deviations }: Pick<ReplayReport, "deviations">,
  noun: string,
): readonly string[] =>
  deviations.map(
    ({ id, reason, edges, pairs: negativeTestCount }) =>
      `known deviation ${id}: excuses ${pluralize(edges, noun)} and ${pluralize(negativeTestCount, "negative test")}${id === reason ? "" : ` (${reason})`}`,
  );

/**
 * Reports how much was left untested because of a divergence, so that the user does not assume that the rest
 * is correct.
 */
const formatUntested = ({
  verdict,
  edges,
  edgesCovered,
  negative,
  shard,
}: ReplayReport): readonly string[] => {
  const untestedCount = negative.pairs - negative.checked;
  // Other shards test the rest.
  if (shard !== undefined) return [];
  if (verdict !== "diverges" || negative.rate < 1 || untestedCount === 0) return [];
  const summary = `${pluralize(edges - edgesCovered, "transition")} not covered, ${pluralize(untestedCount, "negative test")} not run`;
  return [`  ${summary}: states beyond a divergence can only be tested if the driver implements load`];
};

/** Formats how many negative tests were run, with the sampling rate if they were sampled. */
const formatNegativeTests = ({
  checked,
  pairs: negativeTestCount,
  rate,
  seed,
}: ReplayReport["negative"]): string =>
  rate === 1
    ? `${checked} of ${negativeTestCount} run`
    : `${formatThousands(checked)} of ${formatThousands(negativeTestCount)} run (sampling rate ${rate}, seed ${seed})`;

/** Formats a number with thousands separators, as in 61,234,567. */
const formatThousands = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ",");

/** Formats one failure, using the shortest path if there is one. */
export const formatReplayFailure = (failure: ReplayFailure): readonly string[] => {
  const { initial, why: reasons, count, command } = failure;
  const start = initial === undefined ? "" : `, starting in initial state ${initial}`;
  const path = shownPathOf(failure);
  return flattenLines(
    `difference from the spec${path.length === 0 ? "" : ` at step ${path.length}`}${start}:`,
    path.map((label, index) => `  ${index + 1}. ${label}`),
    formatReasons(reasons, failure),
    failure.passesAlone === true &&
      "    not reproduced by these steps alone: the failure is nondeterministic, or depends on state from earlier steps that `start` does not reset",
    count > 1 && `    and ${pluralize(count - 1, "similar failure")}`,
    command !== null && `    reproduce: ${command}`,
  );
};

/** Formats the reasons for a difference. The first one follows the location of `failure`, if it has one. */
export const formatReasons = (
  reasons: readonly DifferenceReason[],
  failure?: ReplayFailure,
): readonly string[] =>
  reasons
    .flatMap((reason, index) =>
      `  ${escapeLine((index === 0 ? formatLocationPrefix(failure) : undefined) ?? "  ")}${formatReplayReason(reason)}`.split(
        "\n",
      ),
    )
    .concat(formatEncodingHints(reasons, "driverHint"), formatSides(failure?.sides, [failure?.location]));

/** Formats `FILE:LINE:COLUMN: step N: `. The problem matchers of editors depend on this form. */
const formatLocationPrefix = (failure: ReplayFailure | undefined): string | undefined => {
  if (failure?.location === undefined) return undefined;
  const { file, line, column } = failure.location;
  return `${toDisplayPath(file)}:${line}:${column}: ${formatStepNumber(shownPathOf(failure).length)}: `;
};

/** Formats one reason for a failure. */
export const formatReplayReason = (reason: DifferenceReason): string => {
  if (reason.kind === "state") return escapeLine(formatLeafDifference(reason));
  const isRejection = reason.kind === "refused" && reason.acted === undefined;
  // The implementation's output may span several lines.
  return hangingLines(`${isRejection ? "the implementation rejects the step: " : ""}${reason.reason}`).join(
    "\n",
  );
};

/** Formats a differing leaf. For large sets, the missing and extra elements come first. */
const formatLeafDifference = (leaf: LeafDifference): string => {
  const { path, sets } = leaf;
  const values = formatLeafValues(leaf);
  if (sets === undefined) return `${path}: ${values}`;
  const setDifferences = flattenLines(
    sets.missing.length > 0 && `is missing ${sets.missing.join(", ")}`,
    sets.surplus.length > 0 && `also has ${sets.surplus.join(", ")}`,
  );
  return `${path}: the implementation ${setDifferences.join(" and ")}; ${values}`;
};

/** Formats the text report of `tla-conformance replay --parallel`. */
export const formatParallelReport = displaying((report: ParallelReport): string => {
  const { verdict, parallel, failures, failuresTotal } = report;
  const { groups, runs, open: uncheckedRuns, seed } = parallel;
  const result =
    failuresTotal === 0
      ? `no divergence in ${pluralize(runs, "run")}`
      : `${failuresTotal} of ${pluralize(runs, "run")} diverged`;
  return joinLines(
    `${verdict}${verdict === "conforms" ? " in the runs tested" : ""}: ${result}; ${pluralize(groups, "group")} of concurrent steps, ${formatSeconds(report.durationMs)} (seed ${seed})`,
    verdict === "conforms" &&
      "Races depend on timing and may not show up in a short test. Use --timeout SECONDS to test for longer.",
    uncheckedRuns > 0 &&
      `${pluralize(uncheckedRuns, "run")} could not be checked after leaving the bounds of the graph or reaching a known deviation`,
    failures.flatMap(formatReplayFailure),
    warningLines(report.warnings),
    formatErrors(report.errors ?? []),
  );
});
