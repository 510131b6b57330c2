import { memoizeByIdentity, memoize } from "../../common/collections.ts";
import {
  bindArguments,
  isConjunction,
  type Definition,
  type Expression,
  type Substitution,
} from "./expression.ts";
import { findOverriddenDefinitions, type LoadedSpec } from "../load/loadSpec.ts";
import { unqualifiedName } from "./scope.ts";
import { definingModule } from "./specModel.ts";
import { dependenciesOf } from "./variablesRead.ts";

// A term is an expression together with the bindings of its symbols, as used by the footprint analysis. Every
// function in this file either rewrites a term to an equal term or reports that the result is unknown.

/**
 * What is known about a value in every state: the text of a scalar, some entries of a tuple, record or
 * function, or nothing (null). Different texts imply different values, but equal texts imply nothing. For
 * example, 1 and "1" have the same text, as do a string and a model value of the same name, which a log does
 * not distinguish.
 */
export type AbstractValue = string | ReadonlyMap<string, AbstractValue> | null;

export interface Term {
  readonly expression: Expression;
  readonly scope: Scope;
}

/**
 * A bound symbol, or a constant argument of an action. Its value is the same in the current and the next
 * state. Each visit of a quantifier creates a new object, so two nested uses of one definition cannot be
 * confused.
 */
export interface BoundValue {
  abstractValue: AbstractValue;
}

export interface Scope {
  /** The bindings, keyed by SANY id. */
  readonly symbols: ReadonlyMap<string, Term | BoundValue>;
  readonly outer?: Scope;
  readonly depth: number;
  readonly analysis: Analysis;
}

/** The state of the analysis of one step. */
export interface Analysis {
  readonly facts: SpecFacts;
  /** The number of scopes created so far. */
  scopeCount: number;
  /** The scalars that have selected a part of an abstract value. The analysis only copies all other scalars. */
  readonly selectors: Set<string>;
}

/** Thrown when the analysis encounters a construct that it cannot interpret, or exceeds one of its limits. */
export class AnalysisError extends Error {}

/**
 * The maximum number of scopes per step. Unfolding definitions that use their parameters several times can
 * take exponential work.
 */
const MAX_SCOPES = 100_000;
/**
 * The maximum nesting of scopes. Overrides can make a definition recursive without a RECURSIVE declaration.
 */
const MAX_DEPTH = 200;

export type SpecFacts = ReturnType<typeof createSpecFacts>;

/** Returns the information about a spec that the analyses of all its steps share. */
export const createSpecFacts = (spec: LoadedSpec) => {
  const { cfg, model, modules } = spec;
  /**
   * Returns whether TLC may evaluate something other than the definition's body in the model. The model
   * includes the overrides that certainly apply to a definition, but an override that merely has the same
   * name may also apply.
   */
  const mayBeOverridden = memoize(
    ({ uid, name }: Definition): boolean =>
      !model.constants.some((constant) => constant.uid === uid) &&
      cfg.constants.some(
        (constant) =>
          unqualifiedName(constant.name) === unqualifiedName(name) &&
          !findOverriddenDefinitions(constant, model).some((target) => target.uid === uid),
      ),
    ({ uid }) => uid,
  );
  /**
   * Returns whether Java may override a definition. In a module from a jar, the body may be a placeholder for
   * a Java implementation.
   */
  const mayHaveJavaCode = (definition: Definition): boolean =>
    modules.byName.get(definingModule(definition))?.file.includes(".jar") ?? true;
  const hasOwnBody = (definition: Definition): boolean =>
    definition.body.kind !== "opaque" &&
    !definition.recursive &&
    !mayBeOverridden(definition) &&
    !mayHaveJavaCode(definition);
  return {
    spec,
    /** The variable names, keyed by SANY id. */
    variables: new Map(model.variables.map(({ uid, name }) => [uid, name])),
    dependencies: memoizeByIdentity((expression: Expression) => dependenciesOf([expression], spec)),
    mayBeOverridden,
    /** Returns whether TLC evaluates the body of a definition, and that body is not recursive. */
    hasOwnBody,
    canUnfold: memoizeByIdentity(
      (definition: Definition): boolean =>
        definition.parameters.every(({ arity }) => arity === 0) && hasOwnBody(definition),
    ),
  };
};

export const emptyScope = (facts: SpecFacts): Scope => ({
  symbols: new Map(),
  depth: 0,
  analysis: { facts, scopeCount: 0, selectors: new Set() },
});

export const extendScope = (outer: Scope, symbols: Iterable<readonly [string, Term | BoundValue]>): Scope => {
  const { analysis, depth } = outer;
  analysis.scopeCount += 1;
  if (analysis.scopeCount > MAX_SCOPES || depth > MAX_DEPTH) throw new AnalysisError();
  return { symbols: new Map(symbols), outer, depth: depth + 1, analysis };
};

export const lookUp = (scope: Scope | undefined, uid: string): Term | BoundValue | undefined =>
  scope && (scope.symbols.get(uid) ?? lookUp(scope.outer, uid));

export const isTerm = (binding: Term | BoundValue | undefined): binding is Term =>
  binding !== undefined && "expression" in binding;

const substitute = (body: Expression, substitutions: readonly Substitution[], scope: Scope): Term => ({
  expression: body,
  scope: extendScope(
    scope,
    substitutions.map(({ uid, value }) => [uid, { expression: value, scope }]),
  ),
});

/**
 * Expands a parameter, definition, LET or instance by one level. Returns undefined if the term cannot be
 * unfolded.
 */
export const unfold = ({ expression, scope }: Term): Term | undefined => {
  if (expression.kind === "let") return { expression: expression.body, scope };
  if (expression.kind === "substitution") return substitute(expression.body, expression.substitutions, scope);
  if (expression.kind !== "apply" || expression.operator.kind === "builtin") return undefined;
  const { operator, operands } = expression;
  const binding = lookUp(scope, operator.uid);
  if (binding !== undefined) return isTerm(binding) && operands.length === 0 ? binding : undefined;
  // A trace header can assign a constant a different value than the override in the cfg.
  if (operator.kind === "declared" && operands.length === 0) return undefined;
  const { spec, canUnfold } = scope.analysis.facts;
  const definition = spec.model.definitions.get(operator.uid);
  return definition?.parameters.length === operands.length && canUnfold(definition)
    ? substitute(definition.body, bindArguments(definition.parameters, operands), scope)
    : undefined;
};

/**
 * Unfolds a term as far as possible. The functions below expect resolved terms unless documented otherwise.
 */
export const resolveTerm = (term: Term): Term => {
  const unfolded = unfold(term);
  return unfolded === undefined ? term : resolveTerm(unfolded);
};

/** Like `resolveTerm`, but also unfolds an operator that has operator arguments, or that is one. */
export const resolveCalls = (value: Term): Term => {
  const term = resolveTerm(value);
  const { expression, scope } = term;
  if (expression.kind !== "apply" || expression.operands.length === 0) return term;
  const binding = lookUp(scope, expression.operator.uid) ?? term;
  if (!isTerm(binding) || !("operator" in binding.expression)) return term;
  const { kind, uid } = binding.expression.operator;
  const { spec, hasOwnBody } = scope.analysis.facts;
  const definition = kind === "defined" ? spec.model.definitions.get(uid) : undefined;
  if (definition?.parameters.length !== expression.operands.length || !hasOwnBody(definition)) return term;
  const args = bindArguments(definition.parameters, expression.operands).map(
    ({ uid: parameter, value: operand }) => [parameter, { expression: operand, scope }] as const,
  );
  return resolveCalls({ expression: definition.body, scope: extendScope(binding.scope, args) });
};

/**
 * Returns the name of the operator that a term applies, if the operator is built in, or comes from a standard
 * module and is not overridden. Returns undefined for a user-defined `+` or `<`.
 */
export const operatorOf = ({ expression, scope }: Term): string | undefined => {
  if (expression.kind !== "apply") return undefined;
  const { kind, name, uid } = expression.operator;
  if (kind === "builtin") return name;
  const { spec, mayBeOverridden } = scope.analysis.facts;
  const definition = kind === "defined" ? spec.model.definitions.get(uid) : undefined;
  const isStandard = definition?.body.kind === "opaque" && definition.body.origin === "standard";
  return isStandard && definition.level === 0 && !mayBeOverridden(definition)
    ? unqualifiedName(name)
    : undefined;
};

/**
 * Returns the unresolved operands of a term that applies one of `operators`, or any operator if none are
 * given. Returns an empty list for other terms.
 */
export const operandsOf = (term: Term, ...operators: readonly string[]): readonly Term[] => {
  const { expression, scope } = term;
  return expression.kind === "apply" && (operators.length === 0 || operators.includes(operatorOf(term) ?? ""))
    ? expression.operands.map((operand) => ({ expression: operand, scope }))
    : [];
};

/** Destructures `f[x]` or `r.field` into the function and the key. */
export const asSelection = (term: Term): readonly [base: Term, key: Term] | undefined => {
  const [base, key, ...extraOperands] = operandsOf(term, "$FcnApply", "$RcdSelect");
  return base && key && extraOperands.length === 0 ? [base, key] : undefined;
};

/**
 * Returns the variable that a term equals, also through an alias such as `Table == store`. The term may be
 * unresolved.
 */
export const variableOf = (term: Term): string | undefined => {
  const { expression, scope } = resolveTerm(term);
  return expression.kind === "apply"
    ? scope.analysis.facts.variables.get(expression.operator.uid)
    : undefined;
};

/** Returns the bound value that a term equals. The term may be unresolved. */
export const boundValueOf = (term: Term): BoundValue | undefined => {
  const { expression, scope } = resolveTerm(term);
  const binding = expression.kind === "apply" ? lookUp(scope, expression.operator.uid) : undefined;
  return isTerm(binding) ? undefined : binding;
};

/**
 * Returns the resolved conjuncts of a formula, flattening nested conjunctions and definitions. The formula
 * may be unresolved.
 */
export const conjunctsOf = (formula: Term): readonly Term[] => {
  const term = resolveTerm(formula);
  const { expression } = term;
  return expression.kind === "apply" && isConjunction(expression)
    ? operandsOf(term).flatMap(conjunctsOf)
    : [term];
};

/**
 * Returns the body of a quantifier, comprehension or function constructor, with fresh bound values for its
 * symbols.
 */
export const enterBinder = ({ expression, scope }: Term) => {
  const { bound = [], operands = [] } = expression.kind === "apply" ? expression : {};
  const groups = bound.map(({ uids, tuple, domain }) => ({
    symbols: uids.map((uid): readonly [string, BoundValue] => [uid, { abstractValue: null }]),
    isTuple: tuple,
    domain: domain && { expression: domain, scope },
  }));
  const innerScope = extendScope(
    scope,
    groups.flatMap(({ symbols }) => symbols),
  );
  return {
    groups: groups.map(({ symbols, ...group }): BinderGroup => ({
      ...group,
      values: symbols.map(([, value]) => value),
    })),
    body: operands.map((operand): Term => ({ expression: operand, scope: innerScope })),
  };
};

/** A group of bound symbols: `x, y \in domain` or `<<x, y>> \in domain`. */
export interface BinderGroup {
  readonly values: readonly BoundValue[];
  readonly isTuple: boolean;
  readonly domain: Term | null;
}

/**
 * Returns the conditions and branches of a disjunction, IF or CASE. If the term is true, then one of the
 * branches is true.
 */
export const asBranching = (
  term: Term,
): { tests: readonly Term[]; branches: readonly Term[] } | undefined => {
  const operator = operatorOf(term);
  const operands = operandsOf(term);
  if (operator === "\\lor" || operator === "$DisjList") return { tests: [], branches: operands };
  if (operator === "$IfThenElse") return { tests: operands.slice(0, 1), branches: operands.slice(1) };
  if (operator !== "$Case") return undefined;
  const arms = operands.map((arm) => operandsOf(arm));
  return { tests: arms.flatMap((arm) => arm.slice(0, 1)), branches: arms.flatMap((arm) => arm.slice(1)) };
};

export const abstractTuple = (parts: readonly AbstractValue[]): AbstractValue =>
  new Map(parts.map((part, index) => [String(index + 1), part]));

/**
 * Returns the abstract value of a term, based on the logged arguments and the spec's text. The term may be
 * unresolved.
 */
export const abstractValueOf = (value: Term): AbstractValue => {
  const term = resolveTerm(value);
  const { expression } = term;
  if (expression.kind === "number") return /^(?:0|[1-9]\d*)$/u.test(expression.text) ? expression.text : null;
  // The meaning of other characters depends on the JVM's encoding.
  if (expression.kind === "string") return /^[ -~]*$/u.test(expression.text) ? expression.text : null;
  const operator = operatorOf(term);
  if (operator === "$Tuple") return abstractTuple(operandsOf(term).map(abstractValueOf));
  if (operator === "$RcdConstructor") {
    const pairs = operandsOf(term).map((pair) => operandsOf(pair).map(abstractValueOf));
    return new Map(
      pairs.flatMap(([name, field = null]) => (typeof name === "string" ? [[name, field]] : [])),
    );
  }
  const selection = asSelection(term);
  if (selection === undefined) return boundValueOf(term)?.abstractValue ?? null;
  const [base, key] = selection.map(abstractValueOf);
  if (base === null || typeof base !== "object" || typeof key !== "string") return null;
  term.scope.analysis.selectors.add(key);
  return base.get(key) ?? null;
};

/**
 * Refines a bound value using the conjuncts `m = e` and `m.field = e` of the formulas. For any other value
 * the formulas are false in all states, so this is sound only if the caller needs just the values for which
 * they are true.
 */
export const refineBoundValue = (value: BoundValue, formulas: readonly Term[]): void => {
  const equate = (side: Term, otherSide: Term): void => {
    if (boundValueOf(side) === value) value.abstractValue ??= abstractValueOf(otherSide);
    const [base, key] = asSelection(resolveTerm(side)) ?? [];
    if (!base || !key || boundValueOf(base) !== value || typeof value.abstractValue === "string") return;
    const [name, field] = [abstractValueOf(key), abstractValueOf(otherSide)];
    if (typeof name !== "string" || field === null) return;
    side.scope.analysis.selectors.add(name);
    value.abstractValue = new Map([[name, field], ...(value.abstractValue ?? [])]);
  };
  for (const [left, right] of formulas.flatMap(conjunctsOf).map((conjunct) => operandsOf(conjunct, "="))) {
    if (left === undefined || right === undefined) continue;
    equate(left, right);
    equate(right, left);
  }
};

/**
 * Returns a key that identifies the value of a constant term, which may be unresolved. Terms with equal keys
 * have equal values in every state and for every event of a run. Returns undefined if the term depends on the
 * state or on a bound value.
 */
export const constantKey = (value: Term): string | undefined => {
  const term = resolveTerm(value);
  const { expression, scope } = term;
  if (expression.kind === "number") return expression.text;
  if (expression.kind === "string") return JSON.stringify(expression.text);
  if (expression.kind !== "apply") return undefined;
  const applicationKey = (name: string, parts: readonly (string | undefined)[]): string | undefined =>
    parts.includes(undefined) ? undefined : `${name}(${parts.join(", ")})`;
  const operator = operatorOf(term);
  if (operator !== undefined && expression.bound.length === 0)
    return applicationKey(operator, operandsOf(term).map(constantKey));
  // The same source text with the same bindings has the same value.
  const { variables, dependencies } = scope.analysis.facts;
  const { symbols, freeSymbols, isOpaque } = dependencies(expression);
  if (isOpaque || freeSymbols.some((uid) => lookUp(scope, uid) === undefined)) return undefined;
  const bindings = [...symbols].flatMap((uid) => {
    const binding = lookUp(scope, uid);
    if (binding === undefined) return variables.has(uid) ? [undefined] : [];
    const text = isTerm(binding) ? constantKey(binding) : undefined;
    return [text && `${uid} = ${text}`];
  });
  const isName = expression.operands.length + expression.bound.length === 0;
  return applicationKey(isName ? `#${expression.operator.uid}` : JSON.stringify(expression.at), bindings);
};
