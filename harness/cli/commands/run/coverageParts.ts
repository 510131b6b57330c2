import { createEmptyCoverage, sumCoverage } from "../../../check/coverage/coverage.ts";
import type { CoveredAction, CoveredBranch } from "../../../check/coverage/coverageReport.ts";
import type { FinalResult } from "../../../check/decide/decide.ts";
import { checkBranches } from "../../../replay/graph/checks/deadBranches.ts";
import type { StateGraph } from "../../../replay/graph/stateGraph.ts";
import { isPureModel } from "../../../replay/model/modelModule.ts";
import { modelPartsOf } from "../../../replay/model/numberedModel.ts";
import type { ReplayReport } from "../../../replay/replayReport.ts";
import { countOf, type Tally } from "../../../replay/simulation/statistics.ts";
import {
  branchKey,
  combineCoverage,
  type CoveragePart,
  type Technique,
} from "../../../report/projectCoverage.ts";
import { planCoverage } from "../../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { Session } from "../../session/session.ts";

// Converts the coverage of each kind of check to one form.

interface Evidence {
  readonly technique: Technique;
  readonly tookAction: (action: CoveredAction) => boolean;
  /** Returns null if the check cannot tell. */
  readonly tookBranch: (branch: CoveredBranch, action: CoveredAction) => boolean | null;
}

const listActions = (spec: LoadedSpec) => createEmptyCoverage(planCoverage(spec), spec);

const toPart = (
  spec: LoadedSpec,
  evidence?: Evidence,
  { actions, unattributed, notes } = listActions(spec),
): CoveragePart => ({
  spec: { file: spec.specFile, cfg: spec.cfgFile },
  unattributed,
  notes,
  actions: actions.map((action) => {
    const isTaken = evidence?.tookAction(action) === true;
    return {
      action: action.action,
      at: action.at,
      takenBy: isTaken ? [evidence.technique] : [],
      inferred: action.silent !== undefined,
      branches: action.branches.map((branch) => {
        const { at, calls, text, possible } = branch;
        const taken = isTaken && evidence.tookBranch(branch, action);
        return { at, calls, text, taken: taken === false && possible > 0 ? null : taken };
      }),
    };
  }),
});

/** Lists the actions of a spec, none of which is taken. */
export const emptyCoverage = (spec: LoadedSpec): CoveragePart => toPart(spec);

/** Counts the conforming traces. A negative trace says nothing about today's code, even where it matches. */
export const coverageOfTraces = (spec: LoadedSpec, { traces, totals }: FinalResult): CoveragePart => {
  const counts = [...traces, ...totals].flatMap(({ outcome: { report, coverage } }) =>
    report.verdict === "conforms" && report.expected === undefined ? (coverage ?? []) : [],
  );
  const evidence: Evidence = {
    technique: "traces",
    tookAction: ({ taken, silent = 0 }) => taken > silent,
    // The counts of branches include the silent steps.
    tookBranch: ({ taken }, { silent = 0 }) => taken > silent,
  };
  return toPart(spec, evidence, sumCoverage(listActions(spec), counts));
};

/** Counts the behaviours that a driver has executed. */
export const coverageOfBehaviours = (
  spec: LoadedSpec,
  { counts }: Tally,
  technique: Technique,
): CoveragePart => {
  const branches = createEmptyCoverage(modelPartsOf(spec).coverage, spec)
    .actions.flatMap(({ action, branches }) => branches.map((branch) => ({ action, key: branchKey(branch) })))
    .map((branch, index) => ({ ...branch, isTaken: countOf(counts.branches, index + 1) > 0 }));
  return toPart(spec, {
    technique,
    tookAction: ({ action }) => countOf(counts.taken, action) > 0,
    tookBranch: (branch, { action }) => {
      const same = branches.filter((other) => other.action === action && other.key === branchKey(branch));
      return same.length === 0 ? null : same.some(({ isTaken }) => isTaken);
    },
  });
};

export interface ReplayedGraph {
  readonly spec: LoadedSpec;
  readonly graph: StateGraph;
  readonly report: ReplayReport & { readonly name: string };
}

/**
 * Counts the replay of a graph. Edges do not store their branches, so TLC has to explore the model again, which is
 * skipped if the `earlier` parts leave nothing to add. The model's branches count only for an action of which the
 * implementation took every edge.
 */
export const coverageOfReplay = async (
  { spec, graph, report }: ReplayedGraph,
  earlier: readonly CoveragePart[],
  session: Session,
): Promise<CoveragePart> => {
  const evidence: Evidence = {
    technique: "replay",
    tookAction: ({ action }) => (report.actions[action]?.covered ?? 0) > 0,
    tookBranch: () => null,
  };
  const withoutBranches = toPart(spec, evidence);
  const mayAddBranches = combineCoverage([...earlier, withoutBranches])?.actions.some(
    ({ takenBy, branches }) => takenBy.includes("replay") && branches.some(({ taken }) => taken === null),
  );
  if (mayAddBranches !== true || report.verdict !== "conforms" || !isPureModel(spec)) return withoutBranches;
  const { verdict, dead, outside, notes } = await checkBranches(graph, spec, session);
  if (verdict !== "known") return { ...withoutBranches, notes };
  const untaken = new Set([...dead, ...outside].map((branch) => `${branch.action} ${branchKey(branch)}`));
  return toPart(spec, {
    ...evidence,
    tookBranch: (branch, { action }) =>
      !untaken.has(`${action} ${branchKey(branch)}`) &&
      (report.actions[action]?.covered === report.actions[action]?.edges || null),
  });
};
