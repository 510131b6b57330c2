import path from "node:path";
import { failure, success } from "../../../../traces/problem.ts";
import { thresholds } from "../../../../traces/thresholds.ts";
import { toBranchLocation } from "../../../check/coverage/coverage.ts";
import { encodePlan, formulasOf } from "../../../evaluator/branches.ts";
import { encodeSpecValue } from "../../../evaluator/values.ts";
import type { Formula } from "../../../spec/actions/actionStructure.ts";
import { branchLabels } from "../../../spec/actions/branchLabels.ts";
import { planCoverage, type PlannedAction } from "../../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { isPureModel } from "../../model/modelModule.ts";
import { withModel, type ModelSession } from "../../model/withModel.ts";
import { problemsOfStop } from "../../model/stopProblems.ts";
import { atEdge, type StateGraph } from "../stateGraph.ts";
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
export const checkBranches = async (
  graph: StateGraph,
  spec: LoadedSpec,
  session: ModelSession,
): Promise<BranchesReport> => {
  const plan = planCoverage(spec);
  const branches = plan.actions.flatMap((action) => nameBranches(action, spec));
  const total = branches.length;
  const examine = (states: readonly string[], isLongRun = false) => {
    const runDir = path.join(session.runDir, states.length === 0 ? "branches" : "branches-of-sample");
    return withModel(spec, { ...session, runDir, isLongRun }, async (_model, evaluator) => {
      const answer = await evaluator.request<Census>("branches", {
        branchCount: total,
        coverage: encodePlan(plan),
        sample: states,
      });
      return answer.ok ? success(answer.value) : failure(...problemsOfStop(answer.stop, spec, runDir));
    });
  };
  // A branch that a sample of the graph takes is taken. Only the whole model can show that one is not.
  const sample = sampleStates(graph, spec);
  const sampled = sample.length === 0 ? undefined : await examine(sample);
  const isSettled = sampled?.ok === true && sampled.value.taken.length === total;
  const result = isSettled ? sampled : await examine([], graph.edges >= LONG_RUN_EDGES);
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

const SAMPLED_EDGES = 1000;

/** From this size on, the JVM's optimizing compiler pays off. */
const LONG_RUN_EDGES = 1_000_000;

/** Encodes the sources of some edges of each action, evenly spaced. The steps of an impure spec depend on the path. */
const sampleStates = (graph: StateGraph, spec: LoadedSpec): readonly string[] => {
  if (graph.states < thresholds.sampledGraphStates || !isPureModel(spec)) return [];
  const sourcesByAction = new Map<string, number[]>(graph.labels.map(({ action }) => [action, []]));
  const sourcesByLabel = graph.labels.map(({ action }) => sourcesByAction.get(action));
  graph.from.forEach((source, edge) => sourcesByLabel[atEdge(graph.label, edge)]?.push(source));
  const states = [...sourcesByAction.values()].flatMap((sources) => {
    const stride = Math.ceil((sources.length * sourcesByAction.size) / SAMPLED_EDGES);
    return sources.filter((_, index) => index % stride === 0);
  });
  return Array.from(new Set(states), (state) => {
    const values = graph.stateOf(state);
    return spec.model.variables
      .flatMap(({ name }) => values.get(name) ?? [])
      .map(encodeSpecValue)
      .join(" ");
  });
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
