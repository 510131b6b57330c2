import { isInfiniteSet } from "../syntax/infiniteSets.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import type { Cfg } from "../load/cfg.ts";
import {
  makeApplication,
  bindArguments,
  makeCall,
  collectReachable,
  symbolsUsedBy,
  type Application,
  type BoundGroup,
  type Definition,
  type Expression,
  type InstanceSubstitution,
  type Let,
  type SpecModel,
  type Substitution,
} from "../syntax/expression.ts";
import { printExpression } from "../syntax/printExpression.ts";
import { ifPrintable, rootScope } from "../syntax/scope.ts";
import { globalDefinition } from "../syntax/specModel.ts";

/**
 * A condition that the cfg requires, with its name in the cfg and its text for a module that extends the
 * spec.
 */
export interface Property {
  readonly name: string;
  readonly text: string;
  /**
   * The condition as an expression. For `[A]_v` this is only the action `A`, unless the formula is
   * quantified.
   */
  readonly expression: Expression;
  /** The subscript `v` of `[A]_v`, unless the formula is quantified. */
  readonly subscript?: Expression;
}

/** A part of a property that is not checked on finite traces. */
export interface UncheckedPart {
  readonly name: string;
  /** The location of the part in the spec. */
  readonly at: SourceRange;
  /** Whether the part is the negation of the formula at that location. */
  readonly isNegated: boolean;
}

/** The conditions that the cfg requires of every behaviour. */
export interface Properties {
  /** The conditions on the first state only. */
  readonly initial: readonly Property[];
  readonly state: readonly Property[];
  readonly step: readonly Property[];
  /**
   * The liveness parts. Any finite behaviour can be extended to satisfy them, so a trace cannot violate them.
   */
  readonly liveness: readonly UncheckedPart[];
  /** All other parts, such as `[](P => []Q)`. `monitors.ts` translates them. */
  readonly temporal: readonly { readonly name: string; readonly part: FormulaPart }[];
}

/**
 * Returns the invariants and properties of a cfg. The conjuncts `P`, `[]P` and `[][A]_v` of a property become
 * conditions, even if they are nested in definitions, instances, LET, `\A x \in S` or negations. A complete
 * specification is a conjunction of such parts. The restrictions of the SPECIFICATION count as a property.
 */
export const propertiesOf = (cfg: Cfg, model: SpecModel): Properties => {
  const invariants = lookUp(cfg.invariants, model).map((definition) => ({
    name: definition.name,
    text: printExpression(makeCall(definition), rootScope(model)),
    expression: definition.body,
  }));
  const parts = classifyFormulas(propertyFormulas(cfg, model), model);
  const { state, temporal } = restrictionsOf(cfg, model);
  return {
    ...parts,
    state: [...invariants, ...parts.state, ...state],
    temporal: [...parts.temporal, ...temporal],
  };
};

/** Returns the conjuncts of the SPECIFICATION other than `Init`, `[][Next]_v` and liveness. */
export const restrictionsOf = (
  cfg: Pick<Cfg, "specification">,
  model: SpecModel,
): Pick<Properties, "state" | "temporal" | "liveness"> =>
  classifyFormulas(specificationFormulas(cfg, model), model);

/** Returns the name and the formula of the SPECIFICATION, if the cfg has one. */
export const specificationFormulas = (
  { specification }: Pick<Cfg, "specification">,
  model: SpecModel,
): readonly (readonly [string, Expression])[] =>
  lookUp(specification === null ? [] : [specification], model).map((definition) => [
    definition.name,
    makeCall(definition),
  ]);

const lookUp = (names: readonly string[], model: SpecModel): readonly Definition[] =>
  names.flatMap((name) => globalDefinition(name, model) ?? []);

/** Returns the name and the formula of each PROPERTY. */
export const propertyFormulas = (cfg: Cfg, model: SpecModel): readonly (readonly [string, Expression])[] =>
  lookUp(cfg.properties, model).map(({ name, body }) => [name, withInstancePrefix(body, name)]);

/** Splits named temporal formulas into parts and classifies each part. */
export const classifyFormulas = (
  formulas: readonly (readonly [string, Expression])[],
  model: SpecModel,
): Properties => {
  const properties: MutableProperties = { initial: [], state: [], step: [], liveness: [], temporal: [] };
  const classify = (name: string, requiredPart: FormulaPart): void => {
    const part = unfoldPart(requiredPart, model);
    const { at } = part.expression;
    if (isLiveness(part, model))
      return void properties.liveness.push({ name, at, isNegated: !part.isPositive });
    const parts = levelOf(part, model) <= 1 ? null : splitConjuncts(part, model);
    if (parts !== null) {
      for (const inner of parts) classify(name, inner);
      return;
    }
    const condition = conditionOf(part, model);
    if (condition === null) return void properties.temporal.push({ name, part });
    const { kind, ...property } = condition;
    properties[kind].push({ name, ...property });
  };
  for (const [name, expression] of formulas)
    classify(name, { expression, frames: [], isPositive: true, always: false });
  return properties;
};

/**
 * Sets the instance prefix on the body of `Inst!Op`, so that the names inside it resolve to that instance.
 */
const withInstancePrefix = (body: Expression, name: string): Expression => {
  const prefix = /^(.*!)/.exec(name)?.[1];
  return body.kind === "substitution" && prefix !== undefined ? { ...body, prefix } : body;
};

type MutableProperties = { -readonly [Kind in keyof Properties]: Properties[Kind][number][] };

/**
 * A construct that encloses a part of a formula and applies to it. Lists of frames are ordered outermost
 * first.
 */
export type Frame =
  /** The substitutions of an INSTANCE, or of an operator's parameters by its arguments. */
  | InstanceSubstitution
  | Let
  | { readonly kind: "forall"; readonly bound: readonly BoundGroup[] }
  /** The part is only required to hold if this constant condition is false. */
  | { readonly kind: "unless"; readonly condition: Expression };

interface FramedExpression {
  readonly expression: Expression;
  readonly frames: readonly Frame[];
}

/** A subformula of a property, with its enclosing frames and its polarity. */
export interface FormulaPart extends FramedExpression {
  /** The polarity: true if the subformula must hold, and false if its negation must. */
  readonly isPositive: boolean;
  /** Whether the requirement applies in every state, or only in the first. */
  readonly always: boolean;
}

/** Splits a part into conjuncts that must each hold independently. Returns null if it cannot be split. */
const splitConjuncts = (part: FormulaPart, model: SpecModel): readonly FormulaPart[] | null => {
  const decomposition = decomposeFormula(part);
  if (decomposition === null) return null;
  const { connective, parts, bound } = decomposition;
  if (connective === "and") return parts;
  if (connective === "always") return parts.map((inner) => ({ ...inner, always: true }));
  if (connective === "forall" && isEnumerable(bound, part, model))
    return parts.map((inner) => withFrames(inner, { kind: "forall", bound }));
  const [nonConstant, ...otherNonConstants] =
    connective === "or" ? parts.filter((inner) => levelOf(inner, model) > 0) : [];
  if (nonConstant === undefined || otherNonConstants.length > 0) return null;
  const conditions = parts.filter((inner) => inner !== nonConstant).map(withPolarity);
  return [
    withFrames(nonConstant, ...conditions.map((condition) => ({ kind: "unless", condition }) as const)),
  ];
};

export const withFrames = (part: FormulaPart, ...frames: readonly Frame[]): FormulaPart => ({
  ...part,
  frames: [...part.frames, ...frames],
});

/**
 * Converts a part into a condition on the first state, on every state or on every step. Returns null for any
 * other form.
 */
const conditionOf = (
  part: FormulaPart,
  model: SpecModel,
): (Omit<Property, "name"> & { readonly kind: "initial" | "state" | "step" }) | null => {
  const { expression, frames, always } = part;
  const printInFrames = (inner: Expression) => {
    const framed = wrapInFrames(inner, frames, model);
    const text = ifPrintable(() => printExpression(framed, rootScope(model)), null);
    return text === null ? null : { text, expression: framed };
  };
  if (levelOf(part, model) <= 1) {
    const condition = printInFrames(withPolarity(part));
    return condition && { kind: always ? "state" : "initial", ...condition };
  }
  const step = always ? matchBoxAction(part) : null;
  if (step === null) return null;
  const { action: stepAction, subscript } = step;
  if (frames.some(isGuard)) {
    // The subscript may depend on the bound symbols, so the stuttering alternative must be inside the
    // quantifier.
    const stuttering = makeBuiltin("UNCHANGED", [subscript], expression);
    const condition = printInFrames(makeBuiltin("\\lor", [stepAction, stuttering], expression));
    return condition && { kind: "step", ...condition };
  }
  const [condition, subscriptCondition] = [printInFrames(stepAction), printInFrames(subscript)];
  if (condition === null || subscriptCondition === null) return null;
  const text = `(${condition.text}) \\/ UNCHANGED (${subscriptCondition.text})`;
  return { kind: "step", text, expression: condition.expression, subscript: subscriptCondition.expression };
};

/** Returns `A` and `v` of `[A]_v`, treating `~ <<A>>_v` as `[~ A]_v`. Returns null for any other form. */
export const matchBoxAction = (
  part: FormulaPart,
): Readonly<{ action: Expression; subscript: Expression }> | null => {
  const { expression, isPositive } = part;
  if (expression.kind !== "apply" || expression.operator.name !== (isPositive ? "$SquareAct" : "$AngleAct"))
    return null;
  const [action, subscript] = expression.operands;
  return action && subscript ? { action: withPolarity({ ...part, expression: action }), subscript } : null;
};

/** Returns whether a frame can make the part inside it vacuously true. */
const isGuard = ({ kind }: Frame): boolean => kind === "forall" || kind === "unless";

/**
 * Expands definitions, parameters, LETs and instances until it reaches a temporal or action operator. State
 * predicates keep their names, which makes reports shorter.
 */
export const unfoldPart = (part: FormulaPart, model: SpecModel): FormulaPart => {
  const { expression, frames, isPositive } = part;
  const unfoldInside = (body: Expression, ...frames: readonly Frame[]): FormulaPart =>
    unfoldPart(withFrames({ ...part, expression: body }, ...frames), model);
  const argument = expression.kind === "apply" ? resolveArgument(expression, frames, model) : undefined;
  if (argument !== undefined) return unfoldPart({ ...part, ...argument }, model);
  if (levelOf(part, model) <= 1) return part;
  if (expression.kind === "substitution" || expression.kind === "let")
    return unfoldInside(expression.body, expression);
  if (expression.kind !== "apply") return part;
  const { operator, operands } = expression;
  const [first] = operands;
  if (operator.name === "\\lnot" && first !== undefined)
    return unfoldPart({ ...part, expression: first, isPositive: !isPositive }, model);
  // $Nop is a reference to a subexpression, such as `Spec!2`.
  if (operator.name === "$Nop" && first !== undefined) return unfoldInside(first);
  const definition = operator.kind === "defined" ? model.definitions.get(operator.uid) : undefined;
  if (definition === undefined || definition.recursive || definition.body.kind === "opaque") return part;
  const body = withInstancePrefix(definition.body, definition.name);
  if (definition.parameters.length === 0) return unfoldInside(body);
  const substitutions = bindArguments(definition.parameters, operands);
  return unfoldInside(body, { kind: "substitution", substitutions, body, at: body.at, level: body.level });
};

/**
 * Resolves a parameter, or a declared symbol of an instantiated module, to its argument in the caller's
 * scope. Returns undefined if that would drop a guard: in `When(C, F) == C => F`, `F` need not hold by
 * itself.
 */
const resolveArgument = (
  call: Application,
  frames: readonly Frame[],
  model: SpecModel,
): FramedExpression | undefined => {
  const values = frames.map(
    (frame) => substitutionsOf(frame).find(({ uid }) => uid === call.operator.uid)?.value,
  );
  const index = values.findLastIndex((value) => value !== undefined);
  const value = values[index];
  const [outer, inner] = [frames.slice(0, index), frames.slice(index)];
  if (value === undefined || inner.some(isGuard)) return undefined;
  if (value.kind !== "operator") return { expression: value, frames: outer };
  const level = levelOf({ expression: call, frames }, model);
  if (level <= 1) return undefined;
  // The symbol is an operator that was passed as an argument. Its operands are wrapped in their own scope.
  const operands = call.operands.map((operand) => wrapInFrames(operand, inner, model));
  return { expression: { ...call, operator: value.operator, operands, level }, frames: outer };
};

const substitutionsOf = (frame: Frame): readonly Substitution[] =>
  frame.kind === "substitution" ? frame.substitutions : [];

/**
 * Returns the actual level of an expression in its frames. SANY assigns level 0 to a parameter whatever its
 * argument is, and does not know that the cfg may override a constant with a state function. `ENABLED A` has
 * level 1 for every A.
 */
export const levelOf = ({ expression, frames }: FramedExpression, model: SpecModel): number => {
  if (expression.level > 0 && frames.every((frame) => substitutionsOf(frame).length === 0))
    return expression.level;
  const { expressions, symbols } = collectReachable([expression], model, (inner) =>
    isCallOf(inner, "ENABLED"),
  );
  const argumentLevels = frames.flatMap((frame, index) =>
    substitutionsOf(frame).flatMap(({ uid, value }) =>
      symbols.has(uid) ? levelOf({ expression: value, frames: frames.slice(0, index) }, model) : [],
    ),
  );
  const hidesState = (inner: Expression): boolean => {
    if (inner.kind !== "apply") return false;
    const definition = model.definitions.get(inner.operator.uid);
    // The definition in a standard module may ignore an operand that its Java code reads, as that of ToJson does.
    const operands = definition?.body.kind === "opaque" ? inner.operands : [];
    return [definition, ...operands].some((part) => (part?.level ?? 0) > inner.level);
  };
  return Math.max(expression.level, expressions.some(hidesState) ? 1 : 0, ...argumentLevels);
};

const isCallOf = (expression: Expression, name: string): boolean =>
  expression.kind === "apply" && expression.operator.name === name;

/**
 * Returns whether the domains of a quantifier are constant and not obviously infinite. TLC has the same
 * restriction for properties.
 */
export const isEnumerable = (
  bound: readonly BoundGroup[],
  { frames }: FormulaPart,
  model: SpecModel,
): boolean =>
  bound.every(
    ({ domain }) =>
      domain !== null &&
      levelOf({ expression: domain, frames }, model) === 0 &&
      !isInfiniteSet(domain, model),
  );

type Connective = "and" | "or" | "always" | "eventually" | "forall" | "exists";

/**
 * The connective of each operator, and the connective of its negation. For example, `~ (A => []B)` is
 * `A /\ <> ~ B`.
 */
const CONNECTIVES: Readonly<Record<string, readonly [Connective, Connective]>> = {
  $ConjList: ["and", "or"],
  "\\land": ["and", "or"],
  $DisjList: ["or", "and"],
  "\\lor": ["or", "and"],
  "=>": ["or", "and"],
  $BoundedForall: ["forall", "exists"],
  $BoundedExists: ["exists", "forall"],
  $UnboundedForall: ["forall", "exists"],
  $UnboundedExists: ["exists", "forall"],
  "[]": ["always", "eventually"],
  "<>": ["eventually", "always"],
};

/**
 * Splits a formula into its connective and operands, pushing negation inward. `bound` has the bounds if the
 * connective is a quantifier.
 */
export const decomposeFormula = (part: FormulaPart) => {
  const { expression, isPositive } = part;
  if (expression.kind !== "apply") return null;
  const { operator, operands, bound } = expression;
  const connective = CONNECTIVES[operator.name]?.[isPositive ? 0 : 1];
  if (connective === undefined) return null;
  const isAntecedent = (index: number): boolean => operator.name === "=>" && index === 0;
  const parts = operands.map((operand, index) => ({
    ...part,
    expression: operand,
    isPositive: isPositive !== isAntecedent(index),
  }));
  return { connective, parts, bound };
};

/**
 * Returns whether a formula is a liveness property, meaning that every finite behaviour can be extended to
 * satisfy it.
 */
export const isLiveness = (part: FormulaPart, model: SpecModel): boolean => {
  const inner = unfoldPart(part, model);
  if (levelOf(inner, model) <= 1 || inner.expression.kind !== "apply") return false;
  if (LIVENESS_OPERATORS.has(inner.expression.operator.name)) return true;
  const decomposition = decomposeFormula(inner);
  if (decomposition === null) return false;
  if (decomposition.connective === "or")
    return decomposition.parts.some((operand) => isLiveness(operand, model));
  return (
    decomposition.connective === "eventually" ||
    decomposition.parts.every((operand) => isLiveness(operand, model))
  );
};

/** The operators that form liveness properties, whether or not they are negated. */
const LIVENESS_OPERATORS = new Set(["~>", "\\leadsto", "$WF", "$SF"]);

export const withPolarity = ({ expression, isPositive }: FormulaPart): Expression =>
  isPositive ? expression : makeBuiltin("\\lnot", [expression], expression);

export const makeBuiltin = (name: string, operands: readonly Expression[], origin: Expression): Application =>
  makeApplication({ kind: "builtin", uid: name, name }, origin, operands);

/** Wraps a subformula in its frames, which yields an expression that is valid in the root module. */
export const wrapInFrames = (inner: Expression, frames: readonly Frame[], model: SpecModel): Expression =>
  frames.reduceRight<Expression>((body, frame, index) => {
    if (frame.kind === "forall")
      return { ...makeBuiltin("$BoundedForall", [body], body), bound: frame.bound };
    if (frame.kind === "unless") return makeBuiltin("\\lor", [frame.condition, body], body);
    const level = levelOf({ expression: body, frames: frames.slice(0, index + 1) }, model);
    const usedSymbols = symbolsUsedBy(body, model);
    if (frame.kind === "let") {
      const definitions = frame.definitions.filter((uid) => usedSymbols.has(uid));
      return definitions.length === 0 ? body : { ...frame, definitions, body, level };
    }
    // A named INSTANCE is recognized by its complete list of substitutions, so none of them may be dropped.
    if (frame.prefix !== undefined) return { ...frame, body, level };
    const substitutions = frame.substitutions.filter(({ uid }) => usedSymbols.has(uid));
    return substitutions.length === 0 ? body : { ...frame, substitutions, body, level };
  }, inner);
