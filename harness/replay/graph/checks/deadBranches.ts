import path from "node:path";
import { failure, success } from "../../../../traces/problem.ts";
import { toBranchLocation } from "../../../check/result/coverage.ts";
import { encodePlan, formulasOf } from "../../../evaluator/branches.ts";
import type { Formula } from "../../../spec/actionStructure.ts";
import { branchLabels } from "../../../spec/branchLabels.ts";
import { planCoverage, type PlannedAction } from "../../../spec/coveragePlan.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { withModel, type ModelSession } from "../../model/withModel.ts";
import { problemsOfStop } from "../../model/stopProblems.ts";
import { findBlockingConjunct } from "./blockingConjunct.ts";
import type { BranchesReport, NamedBranch } from "./checksReport.ts";

/** The answer of BranchCensus.java. */
interface Census {
  /** The branches of all steps. */
  readonly enabled: readonly number[];
  /** The branches of the steps that satisfy the constraints. */
  readonly taken: readonly number[];
  /** The counts of each formula, in the order of `formulasOf`. `heldAfter` has the counts by earlier branch. */
  readonly formulas: readonly {
    readonly entered: number;
    readonly held: number;
    readonly heldAfter: Readonly<Record<number, number>>;
  }[];
}

/** Finds the branches that no step of the model takes, and the conjunct that blocks each. */
export const checkBranches = async (spec: LoadedSpec, session: ModelSession): Promise<BranchesReport> => {
  const plan = planCoverage(spec);
  const runDir = path.join(session.runDir, "branches");
  const branches = plan.actions.flatMap((action) => nameBranches(action, spec));
  const total = branches.length;
  const result = await withModel(spec, { ...session, runDir }, async (_model, evaluator) => {
    const answer = await evaluator.request<Census>("branches", `${total} ${encodePlan(plan)}`);
    return answer.ok ? success(answer.value) : failure(...problemsOfStop(answer.stop, spec, runDir));
  });
  if (!result.ok) {
    const notes = [...plan.notes, ...result.problems.map(({ message }) => message)];
    return { verdict: "inconclusive", total, taken: 0, dead: [], outside: [], notes };
  }
  const enabled = new Set(result.value.enabled);
  const taken = new Set(result.value.taken);
  const countsOf = new Map(formulasOf(plan).map((formula, index) => [formula, result.value.formulas[index]]));
  const dead = branches
    .filter(({ number }) => !enabled.has(number))
    .map(({ number, action, branch, named }) => {
      const counts = {
        entered: (formula: Formula) => roundDown(countsOf.get(formula)?.entered),
        held: (formula: Formula) => roundDown(countsOf.get(formula)?.held),
        heldAfterBranch: (formula: Formula) => roundDown(countsOf.get(formula)?.heldAfter[number]),
      };
      return { ...named, ...findBlockingConjunct(action.body, branch, counts, spec) };
    });
  const outside = branches.flatMap(({ number, named }) =>
    enabled.has(number) && !taken.has(number) ? [named] : [],
  );
  return { verdict: "known", total, taken: taken.size, dead, outside, notes: plan.notes };
};

/** Reports give counts as powers of two. */
const roundDown = (count = 0): number => (count === 0 ? 0 : 2 ** Math.floor(Math.log2(count)));

const nameBranches = (action: PlannedAction, spec: LoadedSpec) => {
  const texts = branchLabels(action.branches, { ...spec, definition: action.definition });
  return action.branches.map((branch, index) => {
    const named: NamedBranch = {
      action: action.name,
      at: toBranchLocation(branch.at, spec),
      ...(branch.callSites.length > 0 && {
        calls: branch.callSites.map((call) => toBranchLocation(call, spec)),
      }),
      text: texts[index] ?? "",
    };
    return { number: action.firstBranch + index, action, branch, named };
  });
};
