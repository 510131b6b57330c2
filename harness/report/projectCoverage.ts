import type { SpecFiles } from "../check/checkReport.ts";
import type {
  BranchLocation,
  CoverageReport,
  CoveredAction,
  CoveredBranch,
} from "../check/coverage/coverageReport.ts";
import { groupItems } from "../common/collections.ts";

/** The checks that compare code with a spec, in report order. */
const TECHNIQUES = ["traces", "replay", "simulation", "regressions"] as const;

export type Technique = (typeof TECHNIQUES)[number];

/** The actions and branches that the checks of one system have compared with its code. */
export interface ProjectCoverage extends Omit<CoverageReport, "actions"> {
  readonly spec: SpecFiles;
  readonly actions: readonly ComparedAction[];
}

export interface ComparedAction extends Pick<CoveredAction, "action" | "at"> {
  readonly takenBy: readonly Technique[];
  /** Whether trace validation inferred silent steps of the action. The code did not report them, so they do not count. */
  readonly inferred: boolean;
  readonly branches: readonly ComparedBranch[];
}

export interface ComparedBranch extends Pick<CoveredBranch, "at" | "calls" | "text"> {
  /** Null if a check may have taken the branch, but cannot tell. */
  readonly taken: boolean | null;
}

/** What one check or one shard has compared. */
export type CoveragePart = Pick<ProjectCoverage, "spec" | "actions" | "unattributed" | "notes">;

/**
 * Returns the union of the parts, or undefined if there are none. Models may differ in their actions, and in how a
 * cfg's replacements split an action. The first part that has an action determines its branches.
 */
export const combineCoverage = (parts: readonly CoveragePart[]): ProjectCoverage | undefined => {
  const [first] = parts;
  if (first === undefined) return undefined;
  const actions = groupItems(
    parts.flatMap((part) => part.actions),
    actionKey,
  ).map(combineAction);
  const branches = actions.flatMap((action) => action.branches);
  return {
    spec: first.spec,
    actions,
    actionsTaken: actions.filter(({ takenBy }) => takenBy.length > 0).length,
    actionsTotal: actions.length,
    branchesTaken: branches.filter(({ taken }) => taken === true).length,
    branchesTotal: branches.length,
    unattributed: parts.reduce((sum, part) => sum + part.unattributed, 0),
    notes: [...new Set(parts.flatMap(({ notes }) => notes))].sort(),
  };
};

const combineAction = (versions: readonly [ComparedAction, ...ComparedAction[]]): ComparedAction => {
  const [first] = versions;
  const taken = versions.filter(({ takenBy }) => takenBy.length > 0);
  const candidates = versions.filter((version) => taken.includes(version) || isUncertain(version));
  const isTaken = (branch: ComparedBranch): boolean | null => {
    if (first.branches.length === 1 && taken.length > 0) return true;
    const key = branchKey(branch);
    const answers = candidates.map(
      ({ branches }) => branches.find((other) => branchKey(other) === key)?.taken,
    );
    return answers.includes(true) || (answers.every((answer) => answer === false) ? false : null);
  };
  return {
    ...first,
    takenBy: TECHNIQUES.filter((technique) => taken.some(({ takenBy }) => takenBy.includes(technique))),
    inferred: versions.some(({ inferred }) => inferred),
    branches: first.branches.map((branch) => ({ ...branch, taken: isTaken(branch) })),
  };
};

const isUncertain = ({ branches }: ComparedAction): boolean => branches.some(({ taken }) => taken === null);

const locationKey = ({ module, line, column }: BranchLocation): string => `${module}:${line}:${column}`;

export const actionKey = ({ action, at }: ComparedAction): string => `${action} ${locationKey(at)}`;

/** Identifies a branch within its action. */
export const branchKey = ({ at, calls = [] }: Pick<CoveredBranch, "at" | "calls">): string =>
  [...calls, at].map(locationKey).join(" ");

/** Lists the actions that no check took, as reports name them. */
export const untakenActionNames = ({ actions }: ProjectCoverage): readonly string[] =>
  actions
    .filter(({ takenBy }) => takenBy.length === 0)
    .map(
      (entry) =>
        entry.action + (entry.inferred ? " (only silent)" : isUncertain(entry) ? " (uncertain)" : ""),
    );
