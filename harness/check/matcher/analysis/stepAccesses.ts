import { memoizeByIdentity } from "../../../common/collections.ts";
import type { Application } from "../../../spec/syntax/expression.ts";
import { flattenTuple, asFunctionConstructor } from "./fixedDomain.ts";
import {
  boundValueOf,
  asBranching,
  conjunctsOf,
  constantKey,
  enterBinder,
  isTerm,
  abstractValueOf,
  abstractTuple,
  lookUp,
  refineBoundValue,
  operandsOf,
  operatorOf,
  resolveCalls,
  resolveTerm,
  asSelection,
  unfold,
  AnalysisError,
  variableOf,
  type BinderGroup,
  type AbstractValue,
  type Term,
} from "../../../spec/syntax/terms.ts";

// Determines which parts of the state an action reads and writes.
//
// A variable consists of cells. A function has one cell for each possible key, which holds either the value
// at that key or the fact that the key is outside the domain. A set has one cell for each possible element,
// which holds whether the element is a member.
//
// The analysis treats an action as a logical formula and does not depend on which conjunct TLC evaluates as
// an assignment. It looks for the conjuncts `x' = e` and `UNCHANGED x`, descending only through conjunctions,
// disjunctions, IF, CASE and existential quantifiers. If every case of the action contains such a conjunct
// for x, then x changes only in the cells in which e may differ from x. Otherwise the step writes all of x.
// An unrecognized assignment is therefore never missed: its variable has no recognized assignment and counts
// as fully written.
//
// Everything else is a condition that reads the cells it mentions, including primed expressions. The next
// value of a cell is determined by its current value and by the step's own assignment, whose operands count
// as reads. Reading x'[i] therefore adds no dependency beyond reading x[i].

export interface Access {
  readonly variable: string;
  /** Selects the cells whose key or element matches this abstract value. Null selects the whole variable. */
  readonly part: AbstractValue;
  /**
   * The kind of access:
   * - `read`: the step may depend on the cells.
   * - `write`: the step may depend on the cells and change them arbitrarily.
   * - `add`: the step may add the element to a set, or a number to a counter. It does not otherwise depend on
   *   the cell through this access.
   */
  readonly mode: "read" | "write" | "add";
  /**
   * For an addition to a counter that is guarded by a limit, a key that identifies the comparison, the limit
   * and the increment.
   */
  readonly limit?: string;
}

export interface AccessCollector {
  readonly accesses: Access[];
  /**
   * The terms that have already been read. A parameter has the same meaning at every use, so one visit is
   * enough.
   */
  readonly visited: Set<Term>;
  /** The variables that are assigned twice in one conjunction. */
  readonly assignedTwice: Set<string>;
  readonly variables: readonly string[];
  readonly hasFixedDomain: (variable: string, domain: string) => boolean;
}

/**
 * Returns the accesses of the conjunction of the formulas, together with those already collected. Throws
 * `AnalysisError` if a formula cannot be analyzed.
 */
export const collectStepAccesses = (
  formulas: readonly Term[],
  collector: AccessCollector,
): readonly Access[] => {
  const { always } = visitConjunction(formulas, collector);
  const { accesses, assignedTwice, variables } = collector;
  return [
    ...accesses,
    // A second assignment acts as a test. For example, `s' = s \cup {e} /\ UNCHANGED s` tests whether e is in
    // s. Both assignments preserve all other cells, so the test depends only on the cells that one of them
    // changes.
    ...accesses.flatMap(({ variable, part, mode }): Access[] =>
      mode === "add" && assignedTwice.has(variable) ? [{ variable, part, mode: "write" }] : [],
    ),
    ...variables.flatMap((variable): Access[] =>
      always.includes(variable) ? [] : [{ variable, part: null, mode: "write" }],
    ),
  ];
};

/**
 * The variables that have a recognized assignment in every case of a formula, and those that have one in at
 * least one case.
 */
interface AssignedVariables {
  readonly always: readonly string[];
  readonly sometimes: readonly string[];
}

const alwaysAssigned = (variables: readonly string[]): AssignedVariables => ({
  always: variables,
  sometimes: variables,
});

const visitConjunction = (formulas: readonly Term[], collector: AccessCollector): AssignedVariables => {
  const conjuncts = new Set(formulas.flatMap(conjunctsOf));
  const results: AssignedVariables[] = [];
  for (const conjunct of conjuncts) {
    const counter = asBoundedIncrement(conjunct, conjuncts);
    if (counter === undefined) continue;
    conjuncts.delete(conjunct);
    conjuncts.delete(counter.guard);
    collector.accesses.push(counter.access);
    results.push(alwaysAssigned([counter.access.variable]));
  }
  for (const conjunct of conjuncts) results.push(visitConjunct(conjunct, collector));
  const sometimes = new Set<string>();
  for (const variable of results.flatMap((result) => [...new Set(result.sometimes)]))
    (sometimes.has(variable) ? collector.assignedTwice : sometimes).add(variable);
  return { always: results.flatMap(({ always }) => always), sometimes: [...sometimes] };
};

const visitConjunct = (conjunct: Term, collector: AccessCollector): AssignedVariables => {
  const operator = operatorOf(conjunct);
  if (operator === "FALSE") return { always: collector.variables, sometimes: [] };
  if (operator === "$BoundedExists") return visitConjunction(enterExists(conjunct, collector), collector);
  if (operator === "UNCHANGED") {
    const components = operandsOf(conjunct).flatMap(flattenTuple);
    const variables = components.map(variableOf);
    for (const [index, component] of components.entries())
      if (variables[index] === undefined) recordRead(component, collector);
    return alwaysAssigned(variables.filter((variable) => variable !== undefined));
  }
  const branching = asBranching(conjunct);
  if (branching !== undefined) {
    for (const test of branching.tests) recordRead(test, collector);
    const results = branching.branches.map((branch) => visitConjunction([branch], collector));
    const sets = results.map(({ always }) => new Set(always));
    return {
      always: collector.variables.filter((variable) => sets.every((set) => set.has(variable))),
      sometimes: results.flatMap(({ sometimes }) => sometimes),
    };
  }
  const assignment = asAssignment(conjunct);
  if (assignment === undefined) recordRead(conjunct, collector);
  else recordWrite(assignment.variable, assignment.value, collector);
  return alwaysAssigned(assignment === undefined ? [] : [assignment.variable]);
};

/** Matches a conjunct of the form `x' = value`. */
export const asAssignment = (conjunct: Term): { variable: string; value: Term } | undefined => {
  const [left, value] = operandsOf(conjunct, "=");
  const [primedOperand] = left === undefined ? [] : operandsOf(resolveTerm(left), "'");
  const variable = primedOperand && variableOf(primedOperand);
  return variable === undefined || value === undefined ? undefined : { variable, value };
};

/** Matches `key :> image @@ base`. */
export const asInsertion = (term: Term): { key: Term; image: Term; base: Term } | undefined => {
  const [entry, base] = operandsOf(term, "@@");
  const [key, image] = entry === undefined ? [] : operandsOf(resolveTerm(entry), ":>");
  return key && image && base && { key, image, base };
};

/** Matches `IF Assert(FALSE, message) THEN ... ELSE ...`, which has no value. Quint's runtime errors have this form. */
export const isFailure = (term: Term): boolean => {
  const [test] = operandsOf(term, "$IfThenElse");
  const [condition] = test === undefined ? [] : operandsOf(resolveTerm(test), "Assert");
  return condition !== undefined && operatorOf(resolveTerm(condition)) === "FALSE";
};

const COMPARISONS = ["<", "\\leq", ">", "\\geq"];

/**
 * Recognizes `x[k] < Limit /\ x' = [x EXCEPT ![k] = @ + 1]`, the usual way to bound a model. Together, the
 * two conjuncts apply a fixed partial function to one cell, and a function commutes with itself. The guard
 * therefore does not have to count as a read between steps with the same comparison, limit and increment. Any
 * other pair of additions conflicts.
 */
const asBoundedIncrement = (
  conjunct: Term,
  conjuncts: Iterable<Term>,
): { access: Access; guard: Term } | undefined => {
  const { variable, value } = asAssignment(conjunct) ?? {};
  const [base, update, ...otherUpdates] =
    value === undefined ? [] : operandsOf(resolveTerm(value), "$Except");
  if (!variable || !base || !update || otherUpdates.length > 0 || variableOf(base) !== variable)
    return undefined;
  const { key, increment } = parseUpdate(update);
  if (increment === undefined) return undefined;
  for (const guard of conjuncts) {
    const [count, bound] = operandsOf(guard, ...COMPARISONS);
    const [counter, guardKey] = (count && asSelection(resolveTerm(count))) ?? [];
    if (!bound || !counter || !guardKey || variableOf(counter) !== variable || !isSameKey(key, guardKey))
      continue;
    const boundKey = constantKey(bound);
    if (boundKey === undefined) continue;
    const limit = `${operatorOf(guard) ?? ""} ${boundKey}, ${increment}`;
    return { access: { variable, part: abstractValueOf(key), mode: "add", limit }, guard };
  }
  return undefined;
};

/** Returns whether two terms provably have the same state-independent value. */
const isSameKey = (left: Term, right: Term): boolean => {
  const identity = boundValueOf(left) ?? constantKey(left);
  return identity !== undefined && identity === (boundValueOf(right) ?? constantKey(right));
};

/** Destructures one `![key]... = value` clause of an EXCEPT. For `![key] = @ + 1`, `increment` is "+ 1". */
const parseUpdate = (update: Term) => {
  const [path, value] = operandsOf(update);
  const [key, ...nestedKeys] = path === undefined ? [] : operandsOf(path);
  if (key === undefined || value === undefined) throw new AnalysisError();
  const [old, amount] = operandsOf(value, "+", "-").map(({ expression }) => expression);
  const isIncrement = nestedKeys.length === 0 && old?.kind === "at" && amount?.kind === "number";
  const increment = isIncrement ? `${operatorOf(value) ?? ""} ${amount.text}` : undefined;
  return { key, increment, operands: [key, ...nestedKeys, value] };
};

/**
 * Records writes to the cells in which `value` may differ from the variable's current value, and the reads of
 * `value`.
 */
const recordWrite = (variable: string, value: Term, collector: AccessCollector): void => {
  const term = resolveCalls(value);
  if (variableOf(term) === variable || isFailure(term)) return;
  const insertion = asInsertion(term);
  const operator = operatorOf(term);
  const [base, ...otherOperands] = operandsOf(term);
  const branching = operator === "$IfThenElse" || operator === "$Case" ? asBranching(term) : undefined;
  const [enumeration] = operator === "\\union" || operator === "\\" ? otherOperands.map(resolveTerm) : [];
  if (branching !== undefined) {
    for (const test of branching.tests) recordRead(test, collector);
    for (const branch of branching.branches) recordWrite(variable, branch, collector);
  } else if (base !== undefined && operator === "$Except") {
    recordWrite(variable, base, collector);
    for (const { key, increment, operands } of otherOperands.map(parseUpdate)) {
      collector.accesses.push({
        variable,
        part: abstractValueOf(key),
        mode: increment === undefined ? "write" : "add",
      });
      for (const operand of operands) recordRead(operand, collector);
    }
  } else if (insertion !== undefined) {
    recordWrite(variable, insertion.base, collector);
    collector.accesses.push({ variable, part: abstractValueOf(insertion.key), mode: "write" });
    recordRead(insertion.key, collector);
    recordRead(insertion.image, collector);
  } else if (base !== undefined && enumeration !== undefined && operatorOf(enumeration) === "$SetEnumerate") {
    recordWrite(variable, base, collector);
    for (const element of operandsOf(enumeration)) {
      collector.accesses.push({
        variable,
        part: abstractValueOf(element),
        mode: operator === "\\" ? "write" : "add",
      });
      recordRead(element, collector);
    }
  } else if (!recordConditionalWrite(variable, term, collector)) {
    collector.accesses.push({ variable, part: null, mode: "write" });
    recordRead(term, collector);
  }
};

/**
 * Recognizes `[p \in S |-> IF p.id = i THEN e ELSE f[p]]` and records its accesses. This function differs
 * from f only at the keys that can satisfy the condition, provided that S is the variable's domain. If S were
 * smaller, the constructor would remove the other cells. Returns false if the term does not have this form.
 */
const recordConditionalWrite = (variable: string, term: Term, collector: AccessCollector): boolean => {
  // The ELSE branch needs a separate bound value, because the facts derived from the condition do not hold
  // there.
  const [thenConstructor, elseConstructor] = [asFunctionConstructor(term), asFunctionConstructor(term)];
  if (thenConstructor === undefined || elseConstructor === undefined) return false;
  const [condition, thenValue] = operandsOf(thenConstructor.body, "$IfThenElse");
  const [, , elseValue] = operandsOf(elseConstructor.body, "$IfThenElse");
  const [oldFunction, key] = (elseValue && asSelection(resolveTerm(elseValue))) ?? [];
  if (!condition || !thenValue || !oldFunction || !key || boundValueOf(key) !== elseConstructor.argument)
    return false;
  const domain = constantKey(thenConstructor.domain);
  const isSameDomain =
    domain === undefined
      ? operandsOf(resolveTerm(thenConstructor.domain), "DOMAIN").some(
          (operand) => variableOf(operand) === variable,
        )
      : collector.hasFixedDomain(variable, domain);
  if (!isSameDomain) return false;
  refineBoundValue(thenConstructor.argument, [condition]);
  recordWrite(variable, oldFunction, collector);
  collector.accesses.push({ variable, part: thenConstructor.argument.abstractValue, mode: "write" });
  recordRead(condition, collector);
  recordRead(thenValue, collector);
  return true;
};

/** Records reads of the cells on which an expression depends, in the current or the next state. */
const recordRead = (term: Term, collector: AccessCollector): void => {
  if (collector.visited.has(term)) return;
  collector.visited.add(term);
  const unfolded = unfold(term);
  const { expression } = term;
  if (unfolded !== undefined) recordRead(unfolded, collector);
  else if (expression.kind === "apply") readApplication(term, collector);
  else if (expression.kind === "operator" || expression.kind === "opaque")
    readAllUsedVariables(term, collector);
  // Literals read nothing. `@` is part of the base of its EXCEPT, whose access is recorded there.
};

const readApplication = (term: Term, collector: AccessCollector): void => {
  const { expression, scope } = term;
  if (expression.kind !== "apply") return;
  const operator = operatorOf(term);
  // The intermediate state of an action composition is neither the current state nor the next state.
  if (operator === "\\cdot") throw new AnalysisError();
  const selection = asSelection(term);
  const [element, set] = operandsOf(term, "\\in", "\\notin");
  if (selection !== undefined) {
    readAt(selection[0], abstractValueOf(selection[1]), collector);
    recordRead(selection[1], collector);
  } else if (element !== undefined && set !== undefined) {
    readMembers(set, abstractValueOf(element), collector);
    recordRead(element, collector);
  } else if (operator === "$BoundedExists") {
    for (const part of enterExists(term, collector)) recordRead(part, collector);
  } else if (expression.bound.length > 0) {
    const { groups, body } = enterBinder(term);
    for (const part of [...groups.flatMap(({ domain }) => domain ?? []), ...body])
      recordRead(part, collector);
  } else {
    if (expression.operator.kind !== "builtin")
      readAllUsedVariables({ expression: withoutOperands(expression), scope }, collector);
    for (const operand of operandsOf(term)) recordRead(operand, collector);
  }
};

const withoutOperands = memoizeByIdentity((expression: Application): Application => ({
  ...expression,
  operands: [],
}));

/**
 * Records a read of every variable that the expression may use. This handles variables, and operators that
 * are not unfolded.
 */
const readAllUsedVariables = ({ expression, scope }: Term, collector: AccessCollector): void => {
  const { dependencies, variables } = scope.analysis.facts;
  const { symbols, freeSymbols, isOpaque } = dependencies(expression);
  if (isOpaque || freeSymbols.some((uid) => lookUp(scope, uid) === undefined)) throw new AnalysisError();
  for (const uid of symbols) {
    const [binding, variable] = [lookUp(scope, uid), variables.get(uid)];
    if (isTerm(binding)) recordRead(binding, collector);
    if (variable !== undefined) collector.accesses.push({ variable, part: null, mode: "read" });
  }
};

/** Records a read of a function at the keys that match `part`. */
const readAt = (base: Term, part: AbstractValue, collector: AccessCollector): void => {
  const term = resolveTerm(base);
  const variable = variableOf(term);
  const [innerBase, ...updates] = operandsOf(term, "$Except", "'");
  if (variable !== undefined) collector.accesses.push({ variable, part, mode: "read" });
  else if (innerBase === undefined) recordRead(base, collector);
  else {
    // An update matters only if it is at a matching key, in which case its `@` is the cell that is read here.
    readAt(innerBase, part, collector);
    for (const update of updates) recordRead(update, collector);
  }
};

/**
 * Records a membership test, for the values that match `part`, on a set such as `messages` or `DOMAIN store`.
 */
const readMembers = (set: Term, part: AbstractValue, collector: AccessCollector): void => {
  const [collection = set] = operandsOf(resolveTerm(set), "DOMAIN");
  const variable = variableOf(collection);
  if (variable === undefined) recordRead(set, collector);
  else collector.accesses.push({ variable, part, mode: "read" });
};

/** Records reads of the domains of an existential quantifier, and returns its body. */
const enterExists = (term: Term, collector: AccessCollector): readonly Term[] => {
  const { groups, body } = enterBinder(term);
  readDomains(groups, body, collector);
  return body;
};

/**
 * Records reads of an existential quantifier's domains. The quantifier depends only on the elements for which
 * its body can be true.
 */
export const readDomains = (
  groups: readonly BinderGroup[],
  body: readonly Term[],
  collector: AccessCollector,
): void => {
  for (const value of groups.flatMap(({ values }) => values)) refineBoundValue(value, body);
  for (const { values, isTuple, domain } of groups) {
    const parts = values.map(({ abstractValue }) => abstractValue);
    if (domain !== null)
      for (const part of isTuple ? [abstractTuple(parts)] : parts) readMembers(domain, part, collector);
  }
};
