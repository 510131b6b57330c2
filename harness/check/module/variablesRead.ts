import path from "node:path";
import { once } from "../../distinct.ts";
import { callOf, partsOf, type Definition, type Expression } from "../../spec/expression.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { ownName } from "../../spec/scope.ts";
import { globalDefinition, originOf } from "../../spec/specModel.ts";
import { PURE_MODULES } from "../../tlc/knownOutputs.ts";

/**
 * A superset of the variables on which a state or action formula depends, primed or not, in the order of the spec. If
 * the formula uses anything whose meaning is not visible here, these are all variables.
 */
export const variablesRead = (expression: Expression, spec: LoadedSpec): readonly string[] => {
  const { symbols, free, isOpaque, isImpure: isUnstable } = dependenciesOf([expression], spec);
  const isUnknown = isOpaque || isUnstable || free.length > 0;
  return spec.model.variables.filter(({ uid }) => isUnknown || symbols.has(uid)).map(({ name }) => name);
};

/**
 * Whether Init, Next, an invariant or a property may depend on more than the state: on TLC's registers, randomness, the
 * time, files or unknown Java code. Evaluating such a spec twice may give two results, so a search must neither cache
 * its steps nor skip any. Printing does not count, because it changes no result.
 */
export const isImpure = once((spec: LoadedSpec): boolean => {
  const { behaviour, cfg, model } = spec;
  const properties = [...cfg.invariants, ...cfg.properties].flatMap(
    (name) => globalDefinition(name, model) ?? [],
  );
  const roots = [...behaviour.initial, behaviour.next, ...properties.map((property) => callOf(property))];
  return dependenciesOf(roots, spec).isImpure;
});

/** What the evaluation of some expressions may use, directly or indirectly. */
export interface Dependencies {
  /** The variables, constants, parameters and definitions that occur, by SANY's number. */
  readonly symbols: ReadonlySet<string>;
  /** Those of the symbols that get their meaning from the context: parameters, and declarations of instanced modules. */
  readonly free: readonly string[];
  /** Whether a prime, UNCHANGED or another operator that refers to the next state occurs. */
  readonly usesNextState: boolean;
  /** Whether something occurs whose text is not available, and which may depend on more than its operands. */
  readonly isOpaque: boolean;
  readonly isImpure: boolean;
}

/** SANY's names of the built-in operators that refer to later states. */
const NEXT_STATE_OPERATORS: ReadonlySet<string> = new Set([
  ...["'", "UNCHANGED", "ENABLED", "\\cdot", "$SquareAct", "$AngleAct"],
  ...["[]", "<>", "~>", "-+->", "$WF", "$SF", "$TemporalExists", "$TemporalForall"],
]);

/**
 * Follows definitions, the overrides of the cfg and the substitutions of instances. Scopes are ignored: a symbol stands
 * for everything that is substituted for it anywhere, and also for itself. That can only make the result larger.
 */
export const dependenciesOf = (roots: readonly Expression[], spec: LoadedSpec): Dependencies => {
  const { definitions, variables, constants } = spec.model;
  const symbols = new Set<string>();
  const bound = new Set([...variables, ...constants].map(({ uid }) => uid));
  /** The substitutions for symbols that have not occurred so far. */
  const waiting = new Map<string, readonly Expression[]>();
  const flags = { usesNextState: false, isOpaque: false, isImpure: hasUnknownClasses(spec) };
  const pending = [...roots];
  const use = (uid: string): void => {
    if (symbols.has(uid)) return;
    symbols.add(uid);
    pending.push(...(waiting.get(uid) ?? []));
    const definition = definitions.get(uid);
    if (definition === undefined) return;
    for (const symbol of [definition, ...definition.parameters]) bound.add(symbol.uid);
    flags.isImpure ||= isImpureOperator(definition, spec);
    // The bodies of the standard modules are not available. A constant operator depends only on its operands.
    if (definition.body.kind === "opaque" && isConstantBody(definition.body.what))
      flags.isOpaque ||= definition.level > 0;
    else pending.push(definition.body);
    pending.push(...overridesOf(definition, spec));
  };
  for (let expression = pending.pop(); expression !== undefined; expression = pending.pop()) {
    if (expression.kind === "opaque") flags.isOpaque ||= expression.what !== "OTHER";
    if (expression.kind === "substitution") {
      pending.push(expression.body);
      for (const { uid, value } of expression.substitutions) {
        bound.add(uid);
        if (symbols.has(uid)) pending.push(value);
        else waiting.set(uid, [...(waiting.get(uid) ?? []), value]);
      }
    } else for (const part of partsOf(expression)) pending.push(part);
    if (expression.kind === "apply")
      for (const uid of expression.bound.flatMap(({ uids }) => uids)) bound.add(uid);
    if (expression.kind !== "apply" && expression.kind !== "operator") continue;
    const { kind, name, uid } = expression.operator;
    if (kind === "builtin") flags.usesNextState ||= NEXT_STATE_OPERATORS.has(name);
    else use(uid);
  }
  return { ...flags, symbols, free: [...symbols].filter((uid) => !bound.has(uid)) };
};

const isConstantBody = (what: string): boolean =>
  what === "of a standard module" || what === "a value of the configuration";

/**
 * What the cfg may put in the place of a definition. The model contains the overrides that certainly apply. But TLC also
 * applies `Op <- [Module]Other` to the copies of Op that an INSTANCE makes, so every override of the same name counts.
 */
const overridesOf = (definition: Definition, { cfg, model }: LoadedSpec): readonly Expression[] =>
  cfg.constants
    .filter(({ kind, name }) => kind === "operator" && ownName(name) === ownName(definition.name))
    .flatMap(({ text }) => globalDefinition(text, model) ?? [])
    .map((other) => callOf(other));

const IMPURE_TLC_OPERATORS: ReadonlySet<string> = new Set(["TLCGet", "TLCSet", "RandomElement", "JavaTime"]);

/** Modules for which TLC may have Java code with effects, even if the user has a copy of their text. */
const IMPURE_MODULES: ReadonlySet<string> = new Set(["Randomization", "TLCExt", "Json", "IOUtils", "CSV"]);

/** The operators of these modules that only compute a value. */
const PURE_OPERATORS: ReadonlySet<string> = new Set([
  "ToJson",
  "ToJsonArray",
  "ToJsonObject",
  "AssertEq",
  "atoi",
]);

/** Whether an operator itself, apart from what its body uses, may depend on more than its operands and the state. */
const isImpureOperator = (definition: Definition, { modules }: LoadedSpec): boolean => {
  const [module, name] = [originOf(definition), ownName(definition.name)];
  // After an override by the cfg, the body is an application of the other operator.
  if (module === "TLC") return IMPURE_TLC_OPERATORS.has(name) && definition.body.kind === "opaque";
  if (IMPURE_MODULES.has(module)) return !PURE_OPERATORS.has(name);
  // A module that is not among the user's files comes with TLC's jar.
  return !PURE_MODULES.has(module) && !modules.byName.has(module) && !module.startsWith("--");
};

/**
 * A Java class of a library can replace any definition of any module, and can do anything. Only the classes of the
 * CommunityModules are known: they replace the definitions of their own modules.
 */
const hasUnknownClasses = ({ modules }: LoadedSpec): boolean =>
  modules.classPath.some((library) => !/^CommunityModules.*\.jar$/iu.test(path.basename(library)));
