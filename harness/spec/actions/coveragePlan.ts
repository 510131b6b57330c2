import type { SourceRange } from "../../tlc/messages.ts";
import { leafOccurrences } from "./actionContext.ts";
import { branchesOf, splitAction, type Branch, type Formula } from "./actionStructure.ts";
import { unwrapSubstitutions, type Definition } from "../syntax/expression.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { memoizeByIdentity } from "../../common/collections.ts";

/** The actions and branches of a spec, numbered independently of any trace. */
export interface CoveragePlan {
  readonly actions: readonly PlannedAction[];
  /** Notes on constructs that count as a single branch although they may have several, with the reason. */
  readonly notes: readonly string[];
}

export interface PlannedAction {
  readonly name: string;
  readonly definition: Definition;
  /** The location of the action's definition. */
  readonly at: SourceRange;
  readonly body: Formula;
  /** The number of the action's first branch. Branches are numbered consecutively from 1, across all actions. */
  readonly firstBranch: number;
  /** An action without choices has one branch, which is its body. */
  readonly branches: readonly Branch[];
}

/**
 * Enumerates the branches of every action of Next. Operators that only combine named actions do not count as
 * actions. The search, the report and each group of runs in a large log share the plan of a spec.
 */
export const planCoverage: (spec: LoadedSpec) => CoveragePlan = memoizeByIdentity((spec: LoadedSpec) => {
  const actions: PlannedAction[] = [];
  const notes: string[] = [];
  const overridden = overriddenOperators(spec);
  let firstBranch = 1;
  for (const definition of leafActions(spec)) {
    const { body, notes: actionNotes } = splitAction(definition, spec.model, overridden);
    const at = definitionRange(definition);
    const arms = branchesOf(body);
    const branches = arms.length === 0 ? [{ at, callSites: [], formula: body }] : arms;
    actions.push({ name: definition.name, definition, at, body, firstBranch, branches });
    notes.push(...actionNotes);
    firstBranch += branches.length;
  }
  return { actions, notes };
});

/** Returns the number that is recorded for a stuttering step. It differs from every branch number. */
export const stutteringBranch = ({ actions }: Pick<CoveragePlan, "actions">): number =>
  actions.reduce((sum, { branches }) => sum + branches.length, 1);

/**
 * Returns the source location of a definition. SANY locates an instantiated definition at its INSTANCE
 * statement, so this returns the location of its body in the defining module.
 */
const definitionRange = ({ at, body }: Definition): SourceRange =>
  body.kind === "substitution" ? unwrapSubstitutions(body).inner.at : at;

/** Returns the distinct leaf actions of Next. */
export const leafActions = (spec: Pick<LoadedSpec, "shape">): readonly Definition[] => [
  ...new Map(
    leafOccurrences(spec).map(({ name, definition, outline }) => [
      outline === undefined ? name : definition.uid,
      definition,
    ]),
  ).values(),
];

/** Returns the names of the operators that the cfg overrides. TLC evaluates their replacements instead. */
const overriddenOperators = ({ cfg }: Pick<LoadedSpec, "cfg">): ReadonlySet<string> =>
  new Set(cfg.constants.filter(({ kind }) => kind === "operator").map(({ name }) => name));
