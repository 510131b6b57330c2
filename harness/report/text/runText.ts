import { isDeepStrictEqual } from "node:util";
import type { Problem } from "../../../traces/problem.ts";
import { formatSeconds, pluralize } from "../../common/text.ts";
import { isOnlyCounted } from "../../common/warnings.ts";
import { warningLines } from "../../common/warningText.ts";
import { displaying, originalOf } from "../display.ts";
import { flattenLines, formatErrors } from "../lines.ts";
import type { ProjectReport, RunReport } from "../report.ts";
import { formatPassedTimelines } from "../runTimelines.ts";
import { buildSummary } from "../summary/buildSummary.ts";
import { isOutdatedRun } from "../summary/checkOutcomes.ts";
import { describeUncheckedCode } from "../uncheckedCode.ts";
import { formatRunDetails } from "./runDetailsText.ts";
import { formatRunErrors } from "./runErrorText.ts";
import { formatRunFailures } from "./runFailureText.ts";
import { formatSummaryNotes, formatSummaryRows, formatSummarySpecs } from "./summaryText.ts";

/** Formats the text report of `run`: first the failures and warnings, then a row for each system, and last the verdict. */
export const formatRunReport = displaying((report: RunReport, verbose: boolean): string => {
  const { targets: projects, errors, since = [] } = report;
  const summary = buildSummary(report);
  const paragraphs = [
    formatPassedTimelines(projects, verbose),
    formatRunFailures(projects, verbose),
    verbose ? formatErrors(errors) : formatRunErrors(errors, projects.some(hasDivergence)),
    ...(verbose ? formatRunDetails(report).map((paragraph) => [paragraph]) : []),
    formatWarnings(report, verbose),
    formatSummarySpecs(summary),
    formatSummaryRows(summary),
    since,
    flattenLines(
      formatSummaryNotes(summary),
      (verbose || hasToolchainFailure(report)) && toolchainLine(report),
      verdictLine(report, verbose),
    ),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
});

const hasDivergence = ({ check, replays, simulations = [], regressions = [] }: ProjectReport): boolean =>
  [check, ...replays, ...simulations, ...regressions].some((result) => result?.verdict === "diverges");

/** Formats the warnings. If there are several systems, each warning is listed under the name of its system. */
const formatWarnings = ({ targets, drift, warnings }: RunReport, verbose: boolean): readonly string[] => {
  const format = (problems: readonly Problem[]): readonly string[] =>
    warningLines(
      problems.filter((warning) => verbose || !isOnlyCounted(warning)),
      verbose,
    );
  const driftWarnings = drift?.warnings ?? [];
  // Compare by value, because a report that was combined from shards has been through JSON.
  const listed = new Set(
    [...targets.flatMap(projectWarnings), ...driftWarnings].map((warning) =>
      JSON.stringify(originalOf(warning)),
    ),
  );
  return [
    ...targets.flatMap((project) => {
      // A bug cuts runs short, so they seem vacuous until it is fixed.
      const isDeferred = (warning: Problem): boolean =>
        !verbose &&
        (hasDivergence(project) || project.failures.length > 0 || project.hasErrors === true) &&
        /^VAC00[2-5]$/.test(warning.code) &&
        !isOnlyCounted(warning);
      const all = projectWarnings(project);
      const { length } = all.filter(isDeferred);
      const lines = flattenLines(
        format(all.filter((warning) => !isDeferred(warning))),
        length > 0 && `${pluralize(length, "warning")} about what the traces did not cover (see --verbose)`,
      );
      return targets.length === 1 || lines.length === 0 ? lines : [`${project.name}:`, ...lines].join("\n  ");
    }),
    ...format([...driftWarnings, ...warnings.filter((warning) => !listed.has(JSON.stringify(warning)))]),
  ];
};

/** Returns the warnings of a system's recording, trace validation, replays and simulations, and of its properties. */
export const projectWarnings = ({
  model,
  recording,
  check,
  replays,
  simulations = [],
  warnings,
}: ProjectReport): readonly Problem[] => [
  ...model.warnings.filter((warning) => warning.code === "CFG041" && !isListedIn(check, warning)),
  ...[recording, check, ...replays, ...simulations, { warnings }].flatMap((report) => report?.warnings ?? []),
];

/** Traces and a model may have the same cfg. */
const isListedIn = (check: ProjectReport["check"], { code, file, line, about }: Problem): boolean =>
  (check?.warnings ?? []).some((other) =>
    isDeepStrictEqual([other.code, other.file, other.line, other.about], [code, file, line, about]),
  );

const verdictLine = (report: RunReport, verbose: boolean): string => {
  const { verdict, shard, durationMs, seed, runDir, errors, warnings } = report;
  const result = verdict ?? (shard === undefined ? "nothing could be checked" : "nothing to do");
  const { length } = warnings.filter(isOnlyCounted);
  const caveats = flattenLines(
    verdict !== null && describeUncheckedCode(report),
    errors.length > 0 && `${pluralize(errors.length, "error")}, shown above`,
    report.mutation === false && "mutation testing was skipped",
  );
  const hidden = length === 0 ? "" : ` and ${pluralize(length, "acknowledged warning")}`;
  const showsHint = !verbose && (caveats.length === 0 || (length > 0 && verdict === "conforms"));
  return flattenLines(
    `${isOutdatedRun(report) ? "outdated" : result} in ${formatSeconds(durationMs)} (seed ${seed}, ${runDir})`,
    caveats,
    showsHint && `--verbose adds details${hidden}`,
  ).join("; ");
};

const hasToolchainFailure = ({ doctor }: RunReport): boolean =>
  doctor.some(({ state }) => state === "failure");

const toolchainLine = (report: RunReport): string => {
  const version = (name: string): string =>
    report.doctor.find((check) => check.name === name)?.found ?? "unknown";
  const hint = hasToolchainFailure(report) ? "; a toolchain check FAILED, see the doctor command" : "";
  return `Java ${version("java").replace(/ \(.*$/, "")}, TLC ${version("tlc")}${hint}`;
};
