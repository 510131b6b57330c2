import { distinctItems, memoizeByIdentity } from "../../common/collections.ts";
import type { Assignment } from "../../common/failureSides.ts";
import { authoredRange } from "../load/authoredSource.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { locationKey, type Expression } from "../syntax/expression.ts";
import {
  AnalysisError,
  asBranching,
  createSpecFacts,
  emptyScope,
  enterBinder,
  operandsOf,
  operatorOf,
  resolveTerm,
  unfold,
  variableOf,
  type Term,
} from "../syntax/terms.ts";
import { variablesOfPaths } from "../values/value.ts";
import { occurrencesOf } from "./actionContext.ts";
import type { Formula } from "./actionStructure.ts";
import { planCoverage } from "./coveragePlan.ts";
import { differingFields, findValueOrigins, type DifferingLeaf } from "./valueOrigins.ts";

export interface AssigningStep {
  /** Null for the initial state. */
  readonly action: string | null;
  /** The numbers of the branches that the step takes, if they are known. */
  readonly branches?: readonly number[] | undefined;
  /** Where the values after the step are not the expected ones. */
  readonly differences: readonly DifferingLeaf[];
}

/** The number of origins that an assignment lists. */
const MAX_ORIGINS = 3;

/** Finds the assignment of each variable that differs. Omits a variable unless exactly one formula can have assigned it. */
export const findAssignments = (
  { action, branches = [], differences }: AssigningStep,
  spec: LoadedSpec,
): readonly Assignment[] => {
  const bodies = new Set(
    occurrencesOf(action ?? undefined, spec.shape).map(({ definition }) => definition.body),
  );
  const skipped = branches.length === 0 ? new Set<string>() : untakenArms(branches, spec);
  const fields = differingFields(differences);
  return variablesOfPaths(differences.map(({ path }) => path)).flatMap((variable) => {
    const search = { variable, isInitial: action === null, skipped, spec };
    const scope = emptyScope(factsOf(spec));
    const toTerm = (expression: Expression): Term => ({ expression, scope });
    try {
      const all =
        action === null
          ? inConjuncts(spec.behaviour.initConjuncts.map(toTerm), search)
          : [...bodies].flatMap((body) => inFormula(toTerm(body), search));
      const keys = new Set(all.map((found) => JSON.stringify([found?.at, found?.calls])));
      return keys.size === 1 && all[0] ? withOrigins(all[0], fields, search) : [];
    } catch (error) {
      if (error instanceof AnalysisError) return [];
      throw error;
    }
  });
};

/** Returns whether an action has an assignment that may change a variable. It is true if the action is not understood. */
export const mayChange = (action: string | undefined, variable: string, spec: LoadedSpec): boolean => {
  const search = { variable, isInitial: false, skipped: new Set<string>(), spec };
  const scope = emptyScope(factsOf(spec));
  try {
    return (
      action === undefined ||
      occurrencesOf(action, spec.shape)
        .flatMap(({ definition }) => inFormula({ expression: definition.body, scope }, search))
        .some((assignment) => assignment?.unchanged === false)
    );
  } catch (error) {
    if (error instanceof AnalysisError) return true;
    throw error;
  }
};

const withOrigins = (
  { value, ...assignment }: Found,
  fields: ReadonlySet<string>,
  search: Search,
): Assignment => {
  // A translation computes values with operators that the author has not written.
  if (value === undefined || search.spec.modules.notation !== undefined) return assignment;
  const origins = distinctItems(findValueOrigins(value, fields), ({ node }) => node)
    .slice(0, MAX_ORIGINS)
    .map(({ node, ...origin }) => ({ ...origin, at: positionOf(node, search) }));
  return origins.length === 0 ? assignment : { ...assignment, origins };
};

const factsOf = memoizeByIdentity(createSpecFacts);

const rangeKey = ({ at }: Expression): string => `${locationKey(at)}-${at.endLine}:${at.endColumn}`;

/** Returns the arms that a step passes by. An arm of an operator counts as taken if any call of it takes the arm. */
const untakenArms = (branches: readonly number[], spec: LoadedSpec): ReadonlySet<string> => {
  const { actions } = planCoverage(spec);
  const numbered = actions.flatMap((action) => action.branches);
  const leaves = new Set(branches.map((number) => numbered[number - 1]?.formula));
  const [taken, untaken] = [new Set<string>(), new Set<string>()];
  const visit = (formula: Formula): boolean => {
    const flags = formula.parts.map(visit);
    if (formula.kind === "choice" && flags.includes(true))
      for (const [index, { written }] of formula.parts.entries())
        (flags[index] ? taken : untaken).add(rangeKey(written));
    return leaves.has(formula) || flags.includes(true);
  };
  for (const { body } of actions) visit(body);
  return new Set([...untaken].filter((key) => !taken.has(key)));
};

interface Search {
  readonly variable: string;
  readonly isInitial: boolean;
  readonly skipped: ReadonlySet<string>;
  readonly spec: LoadedSpec;
}

/** An assignment, with its right side if it has one. */
type Found = Assignment & { readonly value: Term | undefined };

/** Has an element for each way through a formula, which is null if no assignment was found on that way. */
type Candidates = readonly (Found | null)[];

const inFormula = (term: Term, search: Search): Candidates => {
  const { expression } = term;
  const unfolded = unfold(term);
  if (unfolded !== undefined) {
    const inner = inFormula(unfolded, search);
    if (expression.kind !== "apply" || expression.operator.kind !== "defined" || search.isInitial)
      return inner;
    const call = { operator: expression.operator.name, at: positionOf(expression, search) };
    return inner.map((assignment) => assignment && { ...assignment, calls: [call, ...assignment.calls] });
  }
  const arms = asBranching(term)?.branches.filter((arm) => !search.skipped.has(rangeKey(arm.expression)));
  if (arms !== undefined) return arms.flatMap((arm) => inFormula(arm, search));
  const conjuncts = operandsOf(term, "$ConjList", "\\land");
  if (conjuncts.length > 0) return inConjuncts(conjuncts, search);
  if (operatorOf(term) === "$BoundedExists") return inConjuncts(enterBinder(term).body, search);
  return operatorOf(term) === "FALSE" ? [] : [asAssignment(term, search)];
};

/** As in TLC, the first conjunct assigns the variable, and later ones only test it. */
const inConjuncts = (conjuncts: readonly Term[], search: Search): Candidates => {
  const assignments: Found[] = [];
  for (const conjunct of conjuncts) {
    const candidates = inFormula(conjunct, search);
    assignments.push(...candidates.filter((candidate) => candidate !== null));
    if (!candidates.includes(null)) return assignments;
  }
  return [...assignments, null];
};

const asAssignment = (term: Term, search: Search): Found | null => {
  const { variable, isInitial } = search;
  const contains = (part: Term): boolean =>
    variableOf(part) === variable || operandsOf(resolveTerm(part), "$Tuple").some(contains);
  const [left, right] = operandsOf(term, "=", "\\in", "\\subseteq");
  const [target] = left === undefined || isInitial ? [left] : operandsOf(resolveTerm(left), "'");
  const isAssigned = target !== undefined && variableOf(target) === variable;
  if (!isAssigned && !operandsOf(term, "UNCHANGED").some(contains)) return null;
  const unchanged = right === undefined || (operatorOf(term) === "=" && variableOf(right) === variable);
  return {
    variable,
    at: positionOf(term.expression, search),
    unchanged,
    calls: [],
    value: unchanged ? undefined : right,
  };
};

const positionOf = ({ at }: Pick<Expression, "at">, { spec }: Search): Assignment["at"] => {
  const { module, line, column } = authoredRange(spec, at);
  return { module, line, column };
};
