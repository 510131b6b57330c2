import { branchLabels } from "../../spec/actions/branchLabels.ts";
import { stutteringBranch, type CoveragePlan, type PlannedAction } from "../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import type { BranchLocation, CoveredAction, CoveredBranch, CoverageReport } from "./coverageReport.ts";
import { countSilentSteps } from "../matcher/silentSteps.ts";
import type { EventBranches } from "../search/segmentResult.ts";
import { authoredRange } from "../../spec/load/authoredSource.ts";

/** A validated segment: the number of matched events, and the branches of either all of them or none. */
interface CoveredTrace {
  readonly matched: number;
  readonly branches: readonly EventBranches[];
}

/**
 * One trace's contribution to coverage. Branches and actions are identified by their numbers in the plan.
 * Serialized as JSON.
 */
export interface CoverageCounts {
  /** The number of matched events and silent steps, excluding stuttering steps. */
  readonly steps: number;
  /** Whether the branches of some matched steps are unknown, for example because TLC was stopped. */
  readonly refused: boolean;
  /** For each branch, the number of steps that took it. */
  readonly taken: readonly (readonly [branch: number, times: number])[];
  /** For each branch, the number of steps that could have taken it. */
  readonly possible: readonly (readonly [branch: number, times: number])[];
  /** For each action, the number of steps attributed to it. */
  readonly owners: readonly (readonly [action: number, times: number])[];
  /** For each action, the number of silent steps attributed to it. */
  readonly silentOwners: readonly (readonly [action: number, times: number])[];
}

/** Creates a counter for the branches that one trace takes, segment by segment. */
export const createTraceCoverage = (plan: CoveragePlan) => {
  const [taken, possible, actionCounts, silentActionCounts] = [
    newCounts(),
    newCounts(),
    newCounts(),
    newCounts(),
  ];
  let steps = 0;
  let lacksBranches = false;
  const stutterBranch = stutteringBranch(plan);
  const add = ({ matched, branches }: CoveredTrace): void => {
    const silentSteps = branches.filter((event) => event.silent === true);
    const changingSteps = branches.filter(({ taken: [first] }) => first !== stutterBranch);
    steps += matched + countSilentSteps(silentSteps) - (branches.length - changingSteps.length);
    lacksBranches ||= branches.length - silentSteps.length < matched;
    for (const event of changingSteps) {
      event.taken.forEach((branch) => increment(taken, branch, event.times));
      event.possible.forEach((branch) => increment(possible, branch, event.times));
      const [first] = event.taken;
      if (first !== undefined) increment(actionCounts, findActionIndex(first, plan), event.times);
      if (first !== undefined && event.silent === true)
        increment(silentActionCounts, findActionIndex(first, plan), event.times);
    }
  };
  const counts = (): CoverageCounts => ({
    steps,
    refused: lacksBranches,
    taken: [...taken],
    possible: [...possible],
    owners: [...actionCounts],
    silentOwners: [...silentActionCounts],
  });
  return { add, counts };
};

export const addCoverageCounts = (left: CoverageCounts, right: CoverageCounts): CoverageCounts => {
  const add = (kind: "taken" | "possible" | "owners" | "silentOwners"): CoverageCounts["taken"] => {
    const counts = new Map(left[kind]);
    for (const [number, times] of right[kind]) increment(counts, number, times);
    return [...counts];
  };
  return {
    steps: left.steps + right.steps,
    refused: left.refused || right.refused,
    taken: add("taken"),
    possible: add("possible"),
    owners: add("owners"),
    silentOwners: add("silentOwners"),
  };
};

/** Returns a report that lists every action and branch of the plan, in order, with counts of zero. */
export const createEmptyCoverage = (plan: CoveragePlan, spec: LoadedSpec): CoverageReport => {
  const actions = plan.actions.map((action): CoveredAction => ({
    action: action.name,
    at: toBranchLocation(action.at, spec),
    endLine: authoredRange(spec, action.at).endLine,
    taken: 0,
    branches: createEmptyBranches(action, spec),
  }));
  return { ...computeCoverageTotals(actions), unattributed: 0, notes: plan.notes };
};

/** Adds the counts of traces to an empty coverage report. The order of the traces does not matter. */
export const sumCoverage = (
  emptyReport: CoverageReport,
  traces: readonly CoverageCounts[],
): CoverageReport => {
  const sumCounts = (kind: "taken" | "possible" | "owners" | "silentOwners"): Counts => {
    const counts = newCounts();
    for (const trace of traces) for (const [number, times] of trace[kind]) increment(counts, number, times);
    return counts;
  };
  const [taken, possible] = [sumCounts("taken"), sumCounts("possible")];
  const [actionCounts, silentActionCounts] = [sumCounts("owners"), sumCounts("silentOwners")];
  // Branches are numbered from 1, across all actions.
  let branch = 0;
  const withCounts = (coveredBranch: CoveredBranch): CoveredBranch => {
    branch += 1;
    return { ...coveredBranch, taken: taken.get(branch) ?? 0, possible: possible.get(branch) ?? 0 };
  };
  const actions = emptyReport.actions.map((action, index): CoveredAction => ({
    ...action,
    taken: actionCounts.get(index) ?? 0,
    ...(silentActionCounts.has(index) && { silent: silentActionCounts.get(index) }),
    branches: action.branches.map(withCounts),
  }));
  const steps = traces.reduce((sum, trace) => sum + trace.steps, 0);
  const unattributed = steps - actions.reduce((sum, action) => sum + action.taken, 0);
  const uncoveredCount = traces.filter((trace) => trace.refused).length;
  const extraNotes =
    uncoveredCount === 0
      ? []
      : [`${uncoveredCount} of the traces could only be validated with coverage turned off`];
  return { ...computeCoverageTotals(actions), unattributed, notes: [...emptyReport.notes, ...extraNotes] };
};

type Counts = Map<number, number>;

const newCounts = (): Counts => new Map();

const increment = (counts: Counts, number: number, times = 1): void => {
  counts.set(number, (counts.get(number) ?? 0) + times);
};

/** Returns the actions together with the totals of covered actions and branches. */
export const computeCoverageTotals = (
  actions: readonly CoveredAction[],
): Omit<CoverageReport, "unattributed" | "notes"> => {
  const branches = actions.flatMap((action) => action.branches);
  return {
    actions,
    actionsTaken: actions.filter((action) => action.taken > 0).length,
    actionsTotal: actions.length,
    branchesTaken: branches.filter((branch) => branch.taken > 0).length,
    branchesTotal: branches.length,
  };
};

/**
 * Returns the index of the action that contains a branch. All branches of one step belong to the same action.
 */
const findActionIndex = (branch: number, { actions }: CoveragePlan): number =>
  actions.findIndex(({ firstBranch, branches }) => branch < firstBranch + branches.length);

const createEmptyBranches = (
  { branches, definition }: PlannedAction,
  spec: LoadedSpec,
): readonly CoveredBranch[] => {
  const texts = branchLabels(branches, { ...spec, definition });
  return branches.map(({ at, callSites }, index) => ({
    at: toBranchLocation(at, spec),
    endLine: authoredRange(spec, at).endLine,
    ...(callSites.length === 0 ? {} : { calls: callSites.map((call) => toBranchLocation(call, spec)) }),
    text: texts[index] ?? "",
    taken: 0,
    possible: 0,
  }));
};

export const toBranchLocation = (range: SourceRange, spec: LoadedSpec): BranchLocation => {
  const { module, line, column } = authoredRange(spec, range);
  return { module, line, column };
};
