import { asLines, asText, errorLines, type Lines, placeText } from "./lines.ts";
import type { GraphReport } from "../replay/graph/graph.ts";
import { counted, listed, seconds, table, warningLine } from "../text.ts";
import type {
  BranchesReport,
  ChecksReport,
  ComponentsReport,
  DeadBranch,
  FoundStates,
  NearestState,
  NeverTaken,
} from "../replay/graph/checks/checksReport.ts";

/** `tla-conformance graph` for people. */
export const graphText = (report: GraphReport): string => {
  const { states, edges, initial, cover, actions, warnings, durationMs } = report;
  return asText(
    `${states} states, ${edges} edges, ${initial} initial, ${seconds(durationMs)}`,
    `every edge is covered by ${counted(cover.tests, "test")} of ${counted(cover.steps, "step")}`,
    table([["action", "edges"], ...Object.entries(actions)]),
    report.checks && checksLines(report.checks),
    warnings.map(warningLine),
    errorLines(report.errors),
  );
};

/** How many names of a list are shown. */
const MAX_NAMES = 5;

/** The checks of a graph for people: what is notable; all of it is in the JSON. */
export const checksLines = (checks: ChecksReport): readonly string[] => {
  const { deadActions, deadLabels, branches, deadEnds, components } = checks;
  const never = (what: string, dead: readonly NeverTaken[]): Lines => {
    const names = dead.map(
      ({ name, enabled }) => name + (enabled === "outside" ? " (only out of the constraint)" : ""),
    );
    return names.length > 0 && `${what}: ${listed(names, MAX_NAMES)}`;
  };
  const unknown =
    `the steps of ${counted(checks.unexplored, "state")} are not known, ` +
    'so all that "never" or "nowhere" says is inconclusive';
  const lines = asLines(
    never("actions never taken", deadActions),
    deadActions.flatMap(({ name }) => reasonLines(name, branches)),
    never("taken, but not with these arguments", deadLabels),
    branchLines(branches, new Set(deadActions.map(({ name }) => name))),
    foundLine("without any step", deadEnds.stuck),
    foundLine("with only steps that change nothing", deadEnds.loopsOnly),
    foundLine("whose steps all lead out of the constraint", deadEnds.leaving),
    componentLines(components),
  );
  return [
    checks.conclusive ? "checks:" : `checks, of a part only: ${unknown}`,
    ...lines.map((line) => `  ${line}`),
  ];
};

/** How many reasons are shown for an action that is never taken. */
const MAX_REASONS = 3;

const reasonLines = (action: string, { verdict, dead }: BranchesReport): readonly string[] => {
  if (verdict !== "known") return [];
  const reasons = new Set(dead.filter((branch) => branch.action === action).map(reasonText));
  return [...reasons].slice(0, MAX_REASONS).map((reason) => `  ${action}: ${reason}`);
};

const branchLines = (branches: BranchesReport, deadActions: ReadonlySet<string>): readonly string[] => {
  const { verdict, taken, total, dead, outside } = branches;
  const notes = branches.notes.map((note) => `  ${note}`);
  if (verdict === "skipped") return [];
  if (verdict === "inconclusive") return [`branches: inconclusive, ${taken} are taken`, ...notes];
  return [
    `branches: ${taken} of ${total} taken`,
    ...dead
      .filter(({ action }) => !deadActions.has(action))
      .flatMap((branch) => [`  never ${branchText(branch)}`, `    ${reasonText(branch)}`]),
    ...outside.map((branch) => `  ${branchText(branch)}: only out of the constraint`),
    ...notes,
  ];
};

const branchText = ({ action, text, at }: Pick<DeadBranch, "action" | "text" | "at">): string =>
  `${action}: ${text} (${placeText(at)})`;

const reasonText = ({ blocked, held }: DeadBranch): string => {
  if (blocked === null)
    return held.length === 0
      ? "at which conjunct it fails is not known"
      : "all of it holds; what stands beside the action in Next forbids it";
  const { kind, conjunct, at, tried, again } = blocked;
  const often = `tried ${timesText(tried)}`;
  const where = `${conjunct} (${placeText(at)})`;
  if (kind === "entry")
    return tried === 0 ? "the action is never tried" : `its condition never holds, ${often}`;
  if (kind === "choice") return `there is never a value to choose: ${where}, ${often}`;
  if (kind === "step" && again.length > 0)
    return `its conditions hold, ${timesText(tried)}, but never ${where}${againText(again)}`;
  return tried === 0 ? `${where} is never asked` : `${where} never holds, ${often}`;
};

/** Counters are reported at powers of two. */
const timesText = (times: number): string => (times === 1 ? "1 time" : `${times} times or more`);

const againText = (again: NonNullable<DeadBranch["blocked"]>["again"]): string =>
  again
    .map(({ variable, conjunct, at }) => `, for ${variable}' is given by ${conjunct} (${placeText(at)})`)
    .join("");

const foundLine = (what: string, { states, nearest }: FoundStates): Lines =>
  states > 0 &&
  `${counted(states, "state")} ${what}${nearest === null ? "" : `; the nearest is ${stateText(nearest)}`}`;

/** How many steps of a path are shown. */
const MAX_STEPS = 6;

const stateText = ({ state, path }: NearestState): string => {
  if (path.length === 0) return `state ${state}, an initial one`;
  const shown = `${path.length > MAX_STEPS ? "... " : ""}${path.slice(-MAX_STEPS).join(", ")}`;
  return `state ${state}, ${counted(path.length, "step")} away: ${shown}`;
};

const componentLines = ({ count, largest, closed, returning }: ComponentsReport): readonly string[] => [
  `${counted(count, "strongly connected component")}, the largest of ${counted(largest, "state")}; ` +
    `${closed.components} without a way out, of ${counted(closed.states, "state")} in all`,
  returning.all
    ? "from every state there is a way back to an initial one"
    : `from ${counted(returning.states, "state")} there is a way back to an initial one`,
];
