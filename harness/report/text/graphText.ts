import { flattenLines, joinLines, formatErrors, type Lines, formatSpecLocation } from "../lines.ts";
import type { GraphReport } from "../../replay/graph/graph.ts";
import { pluralize, joinNames, formatSeconds, formatTable } from "../../common/text.ts";
import { warningLines } from "../../common/warningText.ts";
import type {
  BranchesReport,
  ChecksReport,
  ComponentsReport,
  DeadBranch,
  StateSummary,
  NearestState,
  UntakenAction,
} from "../../replay/graph/checks/checksReport.ts";
import { displaying } from "../display.ts";

/** Formats the text report of `tla-conformance graph`. */
export const formatGraphReport = displaying((report: GraphReport): string => {
  const { states, edges, initial, cover, actions, warnings, durationMs } = report;
  return joinLines(
    `${states} states, ${edges} edges, ${initial} initial, ${formatSeconds(durationMs)}`,
    `${pluralize(cover.tests, "test")} with ${pluralize(cover.steps, "step")} in total cover${cover.tests === 1 ? "s" : ""} every edge`,
    formatTable([["action", "edges"], ...Object.entries(actions)]),
    report.checks && formatGraphChecks(report.checks),
    warningLines(warnings),
    formatErrors(report.errors),
  );
});

/** The maximum number of names shown per list. */
const MAX_NAMES = 5;

/** Formats the notable results of the graph checks. The JSON report has the complete results. */
export const formatGraphChecks = (checks: ChecksReport): readonly string[] => {
  const { deadActions, deadLabels, branches, deadEnds, components } = checks;
  const formatNeverTaken = (label: string, dead: readonly UntakenAction[]): Lines => {
    const names = dead.map(
      ({ name, enabled }) =>
        name + (enabled === "outside" ? " (only in steps that leave the state constraint)" : ""),
    );
    return names.length > 0 && `${label}: ${joinNames(names, MAX_NAMES)}`;
  };
  const partialNote =
    `the successors of ${pluralize(checks.unexplored, "state")} are unknown, ` +
    'so findings of the form "never" are inconclusive';
  const lines = flattenLines(
    formatNeverTaken("actions never taken", deadActions),
    deadActions.flatMap(({ name }) => formatDeadActionReasons(name, branches)),
    formatNeverTaken("never taken with these arguments", deadLabels),
    formatBranches(branches, new Set(deadActions.map(({ name }) => name))),
    formatStateSummary("with no enabled action", deadEnds.stuck),
    formatStateSummary("with only self-loops", deadEnds.loopsOnly),
    formatStateSummary("from which every step leaves the state constraint", deadEnds.leaving),
    formatComponents(components),
  );
  return [
    checks.conclusive ? "checks:" : `checks (partial graph): ${partialNote}`,
    ...lines.map((line) => `  ${line}`),
  ];
};

/** The maximum number of reasons shown for an action that is never taken. */
const MAX_REASONS = 3;

const formatDeadActionReasons = (action: string, { verdict, dead }: BranchesReport): readonly string[] => {
  if (verdict !== "known") return [];
  const reasons = new Set(dead.filter((branch) => branch.action === action).map(formatDeadBranchReason));
  return [...reasons].slice(0, MAX_REASONS).map((reason) => `  ${action}: ${reason}`);
};

const formatBranches = (branches: BranchesReport, deadActions: ReadonlySet<string>): readonly string[] => {
  const { verdict, taken, total, dead, outside } = branches;
  const notes = branches.notes.map((note) => `  ${note}`);
  if (verdict === "skipped") return [];
  if (verdict === "inconclusive") return [`branches: inconclusive, ${taken} taken`, ...notes];
  return [
    `branches: ${taken} of ${total} taken`,
    ...dead
      .filter(({ action }) => !deadActions.has(action))
      .flatMap((branch) => [
        `  never taken: ${formatBranch(branch)}`,
        `    ${formatDeadBranchReason(branch)}`,
      ]),
    ...outside.map(
      (branch) => `  ${formatBranch(branch)}: taken only in steps that leave the state constraint`,
    ),
    ...notes,
  ];
};

const formatBranch = ({ action, text, at }: Pick<DeadBranch, "action" | "text" | "at">): string =>
  `${action}: ${text} (${formatSpecLocation(at)})`;

const formatDeadBranchReason = ({ blocked: blockingConjunct, held: trueConjuncts }: DeadBranch): string => {
  if (blockingConjunct === null)
    return trueConjuncts.length === 0
      ? "could not determine which conjunct is false"
      : "all of its conjuncts hold, but another conjunct in Next disables the action";
  const { kind, conjunct, at, tried: evaluationCount, again: conflicts } = blockingConjunct;
  const countText = `evaluated ${formatTimes(evaluationCount)}`;
  const conjunctText = `${conjunct} (${formatSpecLocation(at)})`;
  if (kind === "entry")
    return evaluationCount === 0
      ? "the action is never evaluated"
      : `its condition is never true, ${countText}`;
  if (kind === "choice") return `the set to choose from is always empty: ${conjunctText}, ${countText}`;
  if (kind === "step" && conflicts.length > 0)
    return `its guards hold ${formatTimes(evaluationCount)}, but ${conjunctText} is never true${formatConflicts(conflicts)}`;
  return evaluationCount === 0
    ? `${conjunctText} is never evaluated`
    : `${conjunctText} is never true, ${countText}`;
};

/** Formats a count as a lower bound, because counters are only reported at powers of two. */
const formatTimes = (times: number): string => (times === 1 ? "once" : `at least ${times} times`);

const formatConflicts = (conflicts: NonNullable<DeadBranch["blocked"]>["again"]): string =>
  conflicts
    .map(
      ({ variable, conjunct, at }) =>
        `; ${variable}' is already determined by ${conjunct} (${formatSpecLocation(at)})`,
    )
    .join("");

const formatStateSummary = (label: string, { states, nearest }: StateSummary): Lines =>
  states > 0 &&
  `${pluralize(states, "state")} ${label}${nearest === null ? "" : `; the nearest is ${formatNearestState(nearest)}`}`;

/** The maximum number of steps shown per path. */
const MAX_STEPS = 6;

const formatNearestState = ({ state, path }: NearestState): string => {
  if (path.length === 0) return `state ${state}, an initial state`;
  const pathText = `${path.length > MAX_STEPS ? "... " : ""}${path.slice(-MAX_STEPS).join(", ")}`;
  return `state ${state}, reached in ${pluralize(path.length, "step")}: ${pathText}`;
};

const formatComponents = ({
  count,
  largest,
  closed: terminal,
  returning: reachingInitial,
}: ComponentsReport): readonly string[] => [
  `${pluralize(count, "strongly connected component")}, the largest with ${pluralize(largest, "state")}; ` +
    `${terminal.components} terminal, with ${pluralize(terminal.states, "state")} in total`,
  reachingInitial.all
    ? "an initial state is reachable from every state"
    : `an initial state is reachable from ${pluralize(reachingInitial.states, "state")}`,
];
