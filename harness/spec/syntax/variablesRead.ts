import path from "node:path";
import { memoizeByIdentity } from "../../common/collections.ts";
import { restrictionExpressions } from "../actions/behaviour.ts";
import { isOtherGuard, makeCall, subexpressionsOf, type Definition, type Expression } from "./expression.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { unqualifiedName } from "./scope.ts";
import { globalDefinition, definingModule, definitionEffect } from "./specModel.ts";

/**
 * Returns a superset of the variables, primed or unprimed, on which a state or action formula depends, in the
 * spec's order. If the formula uses anything that cannot be analyzed, returns all variables.
 */
export const variablesRead = (expression: Expression, spec: LoadedSpec): readonly string[] => {
  const { symbols, freeSymbols, isOpaque, isImpure: hasImpureOperator } = dependenciesOf([expression], spec);
  const isUnknown = isOpaque || hasImpureOperator || freeSymbols.length > 0;
  return spec.model.variables.filter(({ uid }) => isUnknown || symbols.has(uid)).map(({ name }) => name);
};

/**
 * Returns whether Init, Next, an invariant or a property may depend on more than the state: TLC's registers,
 * randomness, the time, files or unknown Java code. Evaluating such a spec twice may give different results,
 * so a search must neither cache nor skip its steps. Printing does not count, because it affects no result.
 */
export const isImpure = memoizeByIdentity((spec: LoadedSpec): boolean => {
  const { behaviour, cfg, model } = spec;
  const properties = [...cfg.invariants, ...cfg.properties].flatMap(
    (name) => globalDefinition(name, model) ?? [],
  );
  const roots = [
    ...behaviour.initConjuncts,
    behaviour.next,
    ...restrictionExpressions(spec),
    ...properties.map((property) => makeCall(property)),
  ];
  return dependenciesOf(roots, spec).isImpure;
});

/** Everything that the evaluation of a set of expressions may use, directly or indirectly. */
export interface Dependencies {
  /** The SANY ids of the variables, constants, parameters and definitions that occur. */
  readonly symbols: ReadonlySet<string>;
  /** The symbols that are bound by the context: parameters, and declarations of instantiated modules. */
  readonly freeSymbols: readonly string[];
  /** Whether a prime, UNCHANGED or another operator that refers to the next state occurs. */
  readonly usesNextState: boolean;
  /** Whether an operator occurs whose source is unavailable and that may depend on more than its operands. */
  readonly isOpaque: boolean;
  readonly isImpure: boolean;
}

/** SANY's names for the built-in operators that refer to later states. */
const NEXT_STATE_OPERATORS: ReadonlySet<string> = new Set([
  ...["'", "UNCHANGED", "ENABLED", "\\cdot", "$SquareAct", "$AngleAct"],
  ...["[]", "<>", "~>", "-+->", "$WF", "$SF", "$TemporalExists", "$TemporalForall"],
]);

/**
 * Computes the transitive dependencies of expressions through definitions, cfg overrides and instance
 * substitutions. Scopes are ignored: a symbol represents itself and everything that is substituted for it
 * anywhere. This can only over-approximate the result.
 */
export const dependenciesOf = (roots: readonly Expression[], spec: LoadedSpec): Dependencies => {
  const { definitions, variables, constants } = spec.model;
  const symbols = new Set<string>();
  const boundIds = new Set([...variables, ...constants].map(({ uid }) => uid));
  /** The substitutions for symbols that have not been encountered yet. */
  const deferredSubstitutions = new Map<string, readonly Expression[]>();
  const flags = { usesNextState: false, isOpaque: false, isImpure: hasUnknownClasses(spec) };
  const pending = [...roots];
  const visitSymbol = (uid: string): void => {
    if (symbols.has(uid)) return;
    symbols.add(uid);
    pending.push(...(deferredSubstitutions.get(uid) ?? []));
    const definition = definitions.get(uid);
    if (definition === undefined) return;
    for (const symbol of [definition, ...definition.parameters]) boundIds.add(symbol.uid);
    flags.isImpure ||= isImpureOperator(definition, spec);
    // The bodies of operators in the standard modules are unavailable, but a constant operator depends only
    // on its operands.
    if (isConstantBody(definition.body)) flags.isOpaque ||= definition.level > 0;
    else pending.push(definition.body);
    pending.push(...overridesOf(definition, spec));
  };
  for (let expression = pending.pop(); expression !== undefined; expression = pending.pop()) {
    if (expression.kind === "opaque") flags.isOpaque ||= !isOtherGuard(expression);
    if (expression.kind === "substitution") {
      pending.push(expression.body);
      for (const { uid, value } of expression.substitutions) {
        boundIds.add(uid);
        if (symbols.has(uid)) pending.push(value);
        else deferredSubstitutions.set(uid, [...(deferredSubstitutions.get(uid) ?? []), value]);
      }
    } else for (const part of subexpressionsOf(expression)) pending.push(part);
    if (expression.kind === "apply")
      for (const uid of expression.bound.flatMap(({ uids }) => uids)) boundIds.add(uid);
    if (expression.kind !== "apply" && expression.kind !== "operator") continue;
    const { kind, name, uid } = expression.operator;
    if (kind === "builtin") flags.usesNextState ||= NEXT_STATE_OPERATORS.has(name);
    else visitSymbol(uid);
  }
  return { ...flags, symbols, freeSymbols: [...symbols].filter((uid) => !boundIds.has(uid)) };
};

const isConstantBody = (body: Expression): boolean =>
  body.kind === "opaque" && (body.origin === "standard" || body.origin === "cfg");

/**
 * Returns the expressions with which the cfg may override a definition. The model includes the overrides that
 * certainly apply. However, TLC also applies `Op <- [Module]Other` to the copies of Op that an INSTANCE
 * creates, so every override with the same name counts.
 */
const overridesOf = (definition: Definition, { cfg, model }: LoadedSpec): readonly Expression[] =>
  cfg.constants
    .filter(
      ({ kind, name }) => kind === "operator" && unqualifiedName(name) === unqualifiedName(definition.name),
    )
    .flatMap(({ text }) => globalDefinition(text, model) ?? [])
    .map((replacement) => makeCall(replacement));

/**
 * Returns whether an operator itself, not counting what its body uses, may depend on more than its operands
 * and the state.
 */
export const isImpureOperator = (
  definition: Definition,
  { modules }: Pick<LoadedSpec, "modules">,
): boolean => {
  const [module, effect = "unverified"] = [definingModule(definition), definitionEffect(definition)];
  // If the cfg overrides the operator, its body is an application of the replacement.
  if (module === "TLC" && definition.body.kind !== "opaque") return false;
  // A module that is not among the user's files comes from TLC's jar.
  return effect === "unverified"
    ? !modules.byName.has(module) && !module.startsWith("--")
    : effect !== "none";
};

/**
 * Returns whether the class path may contain unknown overrides. A Java class in a library can override any
 * definition of any module with arbitrary code. Only the CommunityModules classes are known to override just
 * the definitions of their own modules.
 */
const hasUnknownClasses = ({ modules }: LoadedSpec): boolean =>
  modules.classPath.some((library) => !/^CommunityModules.*\.jar$/iu.test(path.basename(library)));
