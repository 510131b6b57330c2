import type { ActionOccurrence } from "../spec/actions/actionContext.ts";
import type { Formula } from "../spec/actions/actionStructure.ts";
import { leafActions, stutteringBranch, type CoveragePlan } from "../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";

// BranchObserver.java finds the branches of a step on TLC's stack of formulas. The module only marks where each action
// begins, and the structure of the actions is sent as data.

/** The conjunct that marks a stuttering step. */
export const STUTTERING_MARK = "Conf_Action(0, TRUE)";

/** Returns a function that marks the call of a leaf action with the number that the action has in a coverage plan. */
export const createActionMarker = (spec: Pick<LoadedSpec, "shape">) => {
  const numbers = new Map(leafActions(spec).map(({ uid }, index) => [uid, index + 1]));
  return (occurrence: ActionOccurrence): ActionOccurrence => {
    const number = occurrence.leaf ? numbers.get(occurrence.definition.uid) : undefined;
    return number === undefined
      ? occurrence
      : { ...occurrence, call: `Conf_Action(${number}, ${occurrence.call})` };
  };
};

/** Returns the formulas of all actions in preorder, which is how the evaluator numbers them. */
export const formulasOf = ({ actions }: CoveragePlan): readonly Formula[] => {
  const withParts = (formula: Formula): readonly Formula[] => [formula, ...formula.parts.flatMap(withParts)];
  return actions.flatMap(({ body }) => withParts(body));
};

const KINDS: readonly Formula["kind"][] = ["atom", "conjunction", "choice", "exists"];

/**
 * Encodes the branch of a stuttering step and then, for each formula, its kind, its branch or 0, and the number of its
 * parts. The list is empty without a plan.
 */
export const encodePlan = (plan: CoveragePlan | undefined): readonly number[] => {
  if (plan === undefined) return [];
  const branches = plan.actions.flatMap((action) => action.branches);
  const numbers = new Map(branches.map(({ formula }, index) => [formula, index + 1]));
  const encode = (formula: Formula) => [
    KINDS.indexOf(formula.kind),
    numbers.get(formula) ?? 0,
    formula.parts.length,
  ];
  return [stutteringBranch(plan), ...formulasOf(plan).flatMap(encode)];
};
