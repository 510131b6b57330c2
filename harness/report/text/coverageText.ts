import type { CoveredBranch, CoverageReport } from "../../check/coverage/coverageReport.ts";
import type { Problem } from "../../../traces/problem.ts";
import { untakenActionNames, type ProjectCoverage } from "../projectCoverage.ts";
import type { CoverageFilesReport, ProjectReport } from "../report.ts";
import { pluralize, formatTable } from "../../common/text.ts";
import {
  flattenLines,
  joinLines,
  formatErrors,
  formatListLine,
  formatSpecLocation,
  type Lines,
} from "../lines.ts";

/** Formats the text report of `tla-conformance coverage`. */
export const formatCoverageReport = (report: CoverageFilesReport, errors: readonly Problem[]): string =>
  joinLines(
    `${report.spec.module}: ${pluralize(report.checks, "check")}, ${pluralize(report.traces, "trace")}`,
    formatCoverage(report.coverage),
    formatErrors(errors),
  );

/**
 * Formats the coverage of a spec as a table of actions, followed by the untaken branches and their locations.
 */
export const formatCoverage = (coverage: CoverageReport): readonly string[] => {
  const { actions, actionsTaken, actionsTotal, branchesTaken, branchesTotal, unattributed, notes } = coverage;
  const silentCounts = actions.flatMap((entry) =>
    entry.silent === undefined ? [] : [`${entry.action} ${entry.silent}`],
  );
  const rows = actions.map(({ action, taken, branches }) => {
    const takenCount = branches.filter((branch) => branch.taken > 0).length;
    return [action, taken, `${takenCount} of ${branches.length}`];
  });
  const untakenBranches = actions.flatMap(({ action, branches }) =>
    branches.filter(({ taken }) => taken === 0).map((branch) => `    ${action}: ${formatBranch(branch)}`),
  );
  return flattenLines(
    `coverage: ${actionsTaken} of ${pluralize(actionsTotal, "action")}, ` +
      `${branchesTaken} of ${branchesTotal} ${branchesTotal === 1 ? "branch" : "branches"} taken`,
    formatTable([["action", "taken", "branches"], ...rows]).map((line) => `  ${line}`),
    formatListLine("  taken as silent steps", silentCounts),
    untakenBranches.length > 0 && ["  never taken:", ...untakenBranches],
    unattributed > 0 && `  ${pluralize(unattributed, "event")} could not be attributed to a single action`,
    notes.map((note) => `  ${note}`),
  );
};

/** Says how many actions a system's checks compared with its code, and names all others. */
export const summarizeProjectCoverage = (
  coverage: ProjectCoverage,
  { check, replays, simulations = [], regressions = [] }: ProjectReport,
): readonly [figure: string, details: string] => {
  const names = untakenActionNames(coverage).join(", ");
  const hasFailure = [...(check?.traces ?? []), ...replays, ...simulations, ...regressions].some(
    ({ verdict }) => verdict !== "conforms",
  );
  const { actionsTaken, actionsTotal, unattributed } = coverage;
  const figure = `${actionsTaken} of ${actionsTotal}`;
  if (names === "") return [figure, "every action was compared with the code"];
  if (hasFailure) return [figure, `not taken in a passing test: ${names}`];
  if (unattributed === 0) return [figure, `never compared with the code: ${names}`];
  return [
    figure,
    `not known to be compared with the code: ${names}; the action of ${pluralize(unattributed, "event")} is unknown`,
  ];
};

/** Formats a table of the checks that took each action, followed by the missing branches of the taken actions. */
export const formatProjectCoverage = ({
  actions,
  branchesTaken,
  branchesTotal,
  notes,
}: ProjectCoverage): readonly string[] => {
  const rows = actions.map(({ action, takenBy, branches }) => [
    action,
    `${branches.filter(({ taken }) => taken === true).length} of ${branches.length}`,
    takenBy.join(", ") || "nothing",
  ]);
  const listBranches = (title: string, state: false | null): Lines => {
    const lines = actions
      .filter(({ takenBy }) => takenBy.length > 0)
      .flatMap(({ action, branches }) =>
        branches
          .filter(({ taken }) => taken === state)
          .map((branch) => `    ${action}: ${formatBranch(branch)}`),
      );
    return lines.length > 0 && [`  ${title}:`, ...lines];
  };
  return flattenLines(
    `branches compared: ${branchesTaken} of ${branchesTotal}`,
    formatTable([["action", "branches", "taken by"], ...rows]).map((line) => `  ${line}`),
    listBranches("branches never taken", false),
    listBranches("branches not known to be taken", null),
    notes.map((note) => `  ${note}`),
  );
};

const formatBranch = ({
  at,
  calls,
  text,
  possible = 0,
}: Pick<CoveredBranch, "at" | "calls" | "text"> & { readonly possible?: number }): string => {
  const [call] = calls ?? [];
  const callSite = call === undefined ? "" : `, called at ${call.line}:${call.column}`;
  const candidateText = possible === 0 ? "" : `; ${pluralize(possible, "event")} could have taken it`;
  return `${text} (${formatSpecLocation(at)}${callSite})${candidateText}`;
};
