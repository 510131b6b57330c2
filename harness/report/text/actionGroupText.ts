import { isRegularFile } from "../../common/files.ts";
import { joinNames, pluralize, truncateText } from "../../common/text.ts";
import { countFailures, groupByAction, rankOfCase, type ActionGroup } from "../cases/actionGroups.ts";
import type { Case } from "../cases/case.ts";
import { toComparisonCases } from "../cases/cases.ts";
import { crashSiteOf } from "../failedStep.ts";
import { countUnlisted, sortByRank } from "../failureOrder.ts";
import { flattenLines } from "../lines.ts";
import type { ProjectReport } from "../report.ts";
import { formatReplayFailure } from "./replayText.ts";
import { formatFirstLines } from "./sidesText.ts";

type ProjectGroup = ActionGroup & { readonly project: string };

/** A bug in shared code fails in many actions, so further groups are explained only within this number of lines. */
const MAX_EXPLAINED_LINES = 22;

/** The number of other groups that have a line of their own. */
const MAX_LISTED = 4;

/** Formats the failed tests and diverging traces of `run`, shortest first. */
export const formatActionGroups = (projects: readonly ProjectReport[]): readonly string[] => {
  const groups = sortByRank(projects.flatMap(groupsOf), ({ cases }) => rankOfCase(cases[0]));
  const [lines, others]: [string[], ProjectGroup[]] = [[], []];
  for (const [index, group] of groups.entries()) {
    const isRepeated = groups.slice(0, index).some((earlier) => haveSameCode(earlier, group));
    const explanation = formatGroup(group);
    if (index > 0 && (isRepeated || lines.length + explanation.length > MAX_EXPLAINED_LINES))
      others.push(group);
    else lines.push(...(index === 0 ? [] : [""]), ...explanation);
  }
  const unlisted = others.slice(MAX_LISTED);
  const ungrouped = projects
    .flatMap(({ replays, simulations = [] }) => [...replays, ...simulations])
    .reduce((sum, report) => sum + countUnlisted(report), 0);
  return flattenLines(
    lines,
    others.length + ungrouped > 0 && ["", "Other failures, which may have the same cause (see --verbose):"],
    others.slice(0, MAX_LISTED).map(formatListedGroup),
    unlisted.length > 0 &&
      `  ${countFailures(unlisted.flatMap(({ cases }) => cases))} in ${joinNames([...new Set(unlisted.map(({ name }) => name))])}`,
    ungrouped > 0 && `  ${pluralize(ungrouped, "failed test")} with longer paths`,
  );
};

const groupsOf = (project: ProjectReport): readonly ProjectGroup[] => {
  const check = project.check?.verdict === "diverges" ? project.check : null;
  return groupByAction(toComparisonCases({ ...project, check })).map((group) => ({
    ...group,
    project: project.name,
  }));
};

/** One function may implement several actions, also of several systems, and one line may throw in several handlers. */
const haveSameCode = (left: ActionGroup, right: ActionGroup): boolean =>
  codeLocationsOf(left).some((location) => codeLocationsOf(right).includes(location));

const codeLocationsOf = ({ cases: [{ sides, subject }] }: ActionGroup): readonly string[] =>
  [sides?.code?.[0], subject?.kind === "replay" ? crashSiteOf(subject.failure) : undefined]
    .filter((location) => location !== undefined)
    .map(({ file, line }) => `${file}:${line}`);

const formatGroup = ({ project, name, cases }: ProjectGroup): readonly string[] => {
  const [{ subject, details, sides }] = cases;
  const isAlone = cases.length === 1 && (subject?.kind !== "replay" || subject.failure.count === 1);
  return flattenLines(
    `${project}: ${countFailures(cases)} in ${name}${isAlone ? "" : ", of which this is the shortest"}`,
    subject?.kind === "replay" ? formatReplayFailure({ ...subject.failure, count: 1 }) : details,
    formatDebugCommand(cases[0]),
    sides?.code?.length === 0 &&
      /^\w+$/.test(sides.action ?? "") &&
      `  to see the line of code here, add the comment "tla: ${sides.action}" to the function that implements it`,
  );
};

/** `debug` takes the options of `replay --path`, or a run that is one whole file. */
const formatDebugCommand = ({ subject }: Case): string | undefined => {
  if (subject?.kind === "replay") {
    const { command } = subject.failure;
    return command?.includes(" --path ") ? `    debug: ${command.replace(" replay ", " debug ")}` : undefined;
  }
  if (subject?.kind !== "trace" || subject.command === null) return undefined;
  const { file, files } = subject.trace;
  return files === undefined && isRegularFile(file)
    ? `  debug: ${subject.command.replace(/ check(.*?) --verbose/, " debug$1")}`
    : `  show the states: ${subject.command}`;
};

/** The line starts with a location, so that the problem matchers of editors find it. */
const formatListedGroup = ({ project, name, cases }: ProjectGroup): string => {
  const [{ sides, location }] = cases;
  const place = sides?.code?.[0] ?? location;
  const prefix = place?.line === undefined ? "" : `${place.file}:${place.line}: `;
  return `  ${prefix}${countFailures(cases)} in ${name} (${project})`;
};

const MAX_MESSAGE_LENGTH = 120;

/** Formats a failure and its sides as one line. */
export const formatBriefly = ({ message, sides }: Case): string =>
  [truncateText(message.replaceAll(/\s+/g, " "), MAX_MESSAGE_LENGTH), ...formatFirstLines(sides)].join("; ");
