import type { SourceRange } from "../tlc/messages.ts";
import type { Cfg } from "./cfg.ts";
import {
  application,
  argumentsOf,
  callOf,
  reachOf,
  usedIn,
  type Application,
  type BoundGroup,
  type Expression,
  type Instanced,
  type Let,
  type SpecModel,
  type Substitution,
} from "./expression.ts";
import { printExpression } from "./printExpression.ts";
import { ifPrintable, rootScope } from "./scope.ts";
import { globalDefinition, isStandardModule } from "./specModel.ts";

/** A condition of the configuration, by its name there, as text for a module that extends the spec. */
export interface Property {
  readonly name: string;
  readonly text: string;
  /** The condition itself. Of `[A]_v` only the action, unless quantifiers stand before it. */
  readonly expression: Expression;
  /** `v` of `[A]_v`, unless quantifiers stand before it. */
  readonly subscript?: Expression;
}

/** A part of a property that finite traces are not checked against. */
export interface UncheckedPart {
  readonly name: string;
  /** Where it stands in the spec. */
  readonly at: SourceRange;
  /** Whether the part is the negation of what stands there. */
  readonly isNegated: boolean;
}

/** What the configuration requires of every behaviour. */
export interface Properties {
  /** Of the first state only. */
  readonly initial: readonly Property[];
  readonly state: readonly Property[];
  readonly step: readonly Property[];
  /** Liveness: whatever has happened, it can still come true. So the events of a trace cannot break it. */
  readonly live: readonly UncheckedPart[];
  /** Everything else, such as `[](P => []Q)`. `monitors.ts` translates these parts. */
  readonly temporal: readonly { readonly name: string; readonly part: Part }[];
}

/**
 * The invariants and properties of a configuration. Of a property, the parts `P`, `[]P` and `[][A]_v` become conditions,
 * also through names, instances, LET, `\A x \in S` and negation; a whole specification is a conjunction of them.
 */
export const propertiesOf = (cfg: Cfg, model: SpecModel): Properties => {
  const defined = (names: readonly string[]) => names.flatMap((name) => globalDefinition(name, model) ?? []);
  const invariants = defined(cfg.invariants).map((definition) => ({
    name: definition.name,
    text: printExpression(callOf(definition), rootScope(model)),
    expression: definition.body,
  }));
  const formulas = defined(cfg.properties).map(({ name, body }) => [name, asInstance(body, name)] as const);
  const parts = partsOfFormulas(formulas, model);
  return { ...parts, state: [...invariants, ...parts.state] };
};

/** What some specifications require, each under its name. */
export const partsOfFormulas = (
  formulas: readonly (readonly [string, Expression])[],
  model: SpecModel,
): Properties => {
  const found: Found = { initial: [], state: [], step: [], live: [], temporal: [] };
  const sort = (name: string, demanded: Part): void => {
    const part = unfolded(demanded, model);
    const { at } = part.expression;
    if (isLive(part, model)) return void found.live.push({ name, at, isNegated: !part.holds });
    const parts = levelOf(part, model) <= 1 ? null : demandedParts(part, model);
    if (parts !== null) {
      for (const inner of parts) sort(name, inner);
      return;
    }
    const condition = conditionOf(part, model);
    if (condition === null) return void found.temporal.push({ name, part });
    const { kind, ...property } = condition;
    found[kind].push({ name, ...property });
  };
  for (const [name, expression] of formulas)
    sort(name, { expression, around: [], holds: true, always: false });
  return found;
};

/** The names inside are those of the instance, `Inst!Op`. */
const asInstance = (body: Expression, name: string): Expression => {
  const prefix = /^(.*!)/.exec(name)?.[1];
  return body.kind === "substitution" && prefix !== undefined ? { ...body, prefix } : body;
};

type Found = { -readonly [Kind in keyof Properties]: Properties[Kind][number][] };

/** What stands around a part of a formula and applies to it; outermost first. */
export type Frame =
  /** Of an INSTANCE, or of the parameters of an operator by what it is applied to. */
  | Instanced
  | Let
  | { readonly kind: "forall"; readonly bound: readonly BoundGroup[] }
  /** The part must only hold if this constant condition does not. */
  | { readonly kind: "unless"; readonly condition: Expression };

interface Framed {
  readonly expression: Expression;
  readonly around: readonly Frame[];
}

export interface Part extends Framed {
  /** Whether it must hold, or its negation. */
  readonly holds: boolean;
  /** Whether it must do so always, or only at the start. */
  readonly always: boolean;
}

/** The parts that must all hold, each for itself; null if there are none. */
const demandedParts = (part: Part, model: SpecModel): readonly Part[] | null => {
  const split = partsOf(part);
  if (split === null) return null;
  const { join, parts, bound } = split;
  if (join === "and") return parts;
  if (join === "always") return parts.map((inner) => ({ ...inner, always: true }));
  if (join === "each" && isEnumerable(bound, part, model))
    return parts.map((inner) => below(inner, { kind: "forall", bound }));
  const [open, ...others] = join === "or" ? parts.filter((inner) => levelOf(inner, model) > 0) : [];
  if (open === undefined || others.length > 0) return null;
  const conditions = parts.filter((inner) => inner !== open).map(asWritten);
  return [below(open, ...conditions.map((condition) => ({ kind: "unless", condition }) as const))];
};

export const below = (part: Part, ...frames: readonly Frame[]): Part => ({
  ...part,
  around: [...part.around, ...frames],
});

/** A condition on the first state, on all states or on steps; null for anything else. */
const conditionOf = (
  part: Part,
  model: SpecModel,
): (Omit<Property, "name"> & { readonly kind: "initial" | "state" | "step" }) | null => {
  const { expression, around, always } = part;
  const written = (inner: Expression) => {
    const whole = wrapped(inner, around, model);
    const text = ifPrintable(() => printExpression(whole, rootScope(model)), null);
    return text === null ? null : { text, expression: whole };
  };
  if (levelOf(part, model) <= 1) {
    const condition = written(asWritten(part));
    return condition && { kind: always ? "state" : "initial", ...condition };
  }
  const step = always ? stepOf(part) : null;
  if (step === null) return null;
  const { action: own, subscript } = step;
  if (around.some(isGuard)) {
    // Each of several steps may be a stuttering one.
    const stutters = builtin("UNCHANGED", [subscript], expression);
    const condition = written(builtin("\\lor", [own, stutters], expression));
    return condition && { kind: "step", ...condition };
  }
  const [condition, unless] = [written(own), written(subscript)];
  if (condition === null || unless === null) return null;
  const text = `(${condition.text}) \\/ UNCHANGED (${unless.text})`;
  return { kind: "step", text, expression: condition.expression, subscript: unless.expression };
};

/** `A` and `v` of `[A]_v`. `~ <<A>>_v` is `[~ A]_v`. */
export const stepOf = (part: Part): Readonly<{ action: Expression; subscript: Expression }> | null => {
  const { expression, holds } = part;
  if (expression.kind !== "apply" || expression.operator.name !== (holds ? "$SquareAct" : "$AngleAct"))
    return null;
  const [action, subscript] = expression.operands;
  return action && subscript ? { action: asWritten({ ...part, expression: action }), subscript } : null;
};

/** Whether a frame can make the part inside it vacuous. */
const isGuard = ({ kind }: Frame): boolean => kind === "forall" || kind === "unless";

/**
 * The formula that names, arguments, LETs and instances stand for. Conditions on a state keep their names: reports are
 * shorter with them.
 */
export const unfolded = (part: Part, model: SpecModel): Part => {
  const { expression, around, holds } = part;
  const inside = (body: Expression, ...frames: readonly Frame[]): Part =>
    unfolded(below({ ...part, expression: body }, ...frames), model);
  const meaning = expression.kind === "apply" ? meaningOf(expression, around, model) : undefined;
  if (meaning !== undefined) return unfolded({ ...part, ...meaning }, model);
  if (levelOf(part, model) <= 1) return part;
  if (expression.kind === "substitution" || expression.kind === "let")
    return inside(expression.body, expression);
  if (expression.kind !== "apply") return part;
  const { operator, operands } = expression;
  const [first] = operands;
  if (operator.name === "\\lnot" && first !== undefined)
    return unfolded({ ...part, expression: first, holds: !holds }, model);
  // A reference to a subexpression: `Spec!2`.
  if (operator.name === "$Nop" && first !== undefined) return inside(first);
  const definition = operator.kind === "defined" ? model.definitions.get(operator.uid) : undefined;
  if (definition === undefined || definition.recursive || definition.body.kind === "opaque") return part;
  const body = asInstance(definition.body, definition.name);
  if (definition.parameters.length === 0) return inside(body);
  const substitutions = argumentsOf(definition.parameters, operands);
  return inside(body, { kind: "substitution", substitutions, body, at: body.at, level: body.level });
};

/**
 * What a parameter, or a declared symbol of an instanced module, stands for, in the scope where it was passed. Undefined
 * if that would lose a guard: `F` in `When(C, F) == C => F` need not hold by itself.
 */
const meaningOf = (call: Application, around: readonly Frame[], model: SpecModel): Framed | undefined => {
  const values = around.map((frame) => valuesIn(frame).find(({ uid }) => uid === call.operator.uid)?.value);
  const index = values.findLastIndex((value) => value !== undefined);
  const value = values[index];
  const [outer, inner] = [around.slice(0, index), around.slice(index)];
  if (value === undefined || inner.some(isGuard)) return undefined;
  if (value.kind !== "operator") return { expression: value, around: outer };
  const level = levelOf({ expression: call, around }, model);
  if (level <= 1) return undefined;
  // An operator that was passed as an argument. Its operands take their own scope with them.
  const operands = call.operands.map((operand) => wrapped(operand, inner, model));
  return { expression: { ...call, operator: value.operator, operands, level }, around: outer };
};

const valuesIn = (frame: Frame): readonly Substitution[] =>
  frame.kind === "substitution" ? frame.substitutions : [];

/**
 * SANY gives a parameter level 0, whatever is passed for it, and does not know that the cfg may replace a constant by a
 * state function. `ENABLED A` has level 1 for every A.
 */
export const levelOf = ({ expression, around }: Framed, model: SpecModel): number => {
  if (expression.level > 0 && around.every((frame) => valuesIn(frame).length === 0)) return expression.level;
  const { expressions, symbols } = reachOf([expression], model, (inner) => isCallOf(inner, "ENABLED"));
  const given = around.flatMap((frame, index) =>
    valuesIn(frame).flatMap(({ uid, value }) =>
      symbols.has(uid) ? levelOf({ expression: value, around: around.slice(0, index) }, model) : [],
    ),
  );
  const isReplaced = (inner: Expression): boolean =>
    inner.kind === "apply" && (model.definitions.get(inner.operator.uid)?.level ?? 0) > inner.level;
  return Math.max(expression.level, expressions.some(isReplaced) ? 1 : 0, ...given);
};

const isCallOf = (expression: Expression, name: string): boolean =>
  expression.kind === "apply" && expression.operator.name === name;

/** Whether the sets of a quantifier are constant, and not obviously infinite. TLC has the same limit for properties. */
export const isEnumerable = (bound: readonly BoundGroup[], { around }: Part, model: SpecModel): boolean =>
  bound.every(
    ({ domain }) =>
      domain !== null && levelOf({ expression: domain, around }, model) === 0 && !isInfinite(domain, model),
  );

const isInfinite = (set: Expression, model: SpecModel): boolean => {
  if (set.kind !== "apply" || !["STRING", "Nat", "Int", "Real", "Seq"].includes(set.operator.name))
    return false;
  const body = model.definitions.get(set.operator.uid)?.body;
  // The cfg may have replaced it by a finite set.
  return set.operator.kind === "builtin" || (body?.kind === "opaque" && isStandardModule(body.at.module));
};

type Join = "and" | "or" | "always" | "eventually" | "each" | "any";

/** How formulas are made of others, and how their negations are: `~ (A => []B)` is `A /\ <> ~ B`. */
const JOINS: Readonly<Record<string, readonly [Join, Join]>> = {
  $ConjList: ["and", "or"],
  "\\land": ["and", "or"],
  $DisjList: ["or", "and"],
  "\\lor": ["or", "and"],
  "=>": ["or", "and"],
  $BoundedForall: ["each", "any"],
  $BoundedExists: ["any", "each"],
  "[]": ["always", "eventually"],
  "<>": ["eventually", "always"],
};

/** The parts of a formula, with negations moved inwards. `bound`: by the quantifier that joins them. */
export const partsOf = (part: Part) => {
  const { expression, holds } = part;
  if (expression.kind !== "apply") return null;
  const { operator, operands, bound } = expression;
  const join = JOINS[operator.name]?.[holds ? 0 : 1];
  if (join === undefined) return null;
  const isDenied = (index: number): boolean => operator.name === "=>" && index === 0;
  const parts = operands.map((operand, index) => ({
    ...part,
    expression: operand,
    holds: holds !== isDenied(index),
  }));
  return { join, parts, bound };
};

/** Whether every finite behaviour can go on in a way that makes a formula true. */
export const isLive = (part: Part, model: SpecModel): boolean => {
  const inner = unfolded(part, model);
  if (levelOf(inner, model) <= 1 || inner.expression.kind !== "apply") return false;
  if (ALWAYS_LIVE.has(inner.expression.operator.name)) return true;
  const split = partsOf(inner);
  if (split === null) return false;
  if (split.join === "or") return split.parts.some((side) => isLive(side, model));
  return split.join === "eventually" || split.parts.every((side) => isLive(side, model));
};

/** Their negations are live, too. */
const ALWAYS_LIVE = new Set(["~>", "\\leadsto", "$WF", "$SF"]);

export const asWritten = ({ expression, holds }: Part): Expression =>
  holds ? expression : builtin("\\lnot", [expression], expression);

export const builtin = (name: string, operands: readonly Expression[], place: Expression): Application =>
  application({ kind: "builtin", uid: name, name }, place, operands);

/** A part of a formula with what stands around it, as an expression of the root module. */
export const wrapped = (inner: Expression, around: readonly Frame[], model: SpecModel): Expression =>
  around.reduceRight<Expression>((body, frame, index) => {
    if (frame.kind === "forall") return { ...builtin("$BoundedForall", [body], body), bound: frame.bound };
    if (frame.kind === "unless") return builtin("\\lor", [frame.condition, body], body);
    const level = levelOf({ expression: body, around: around.slice(0, index + 1) }, model);
    const used = usedIn(body, model);
    if (frame.kind === "let") {
      const definitions = frame.definitions.filter((uid) => used.has(uid));
      return definitions.length === 0 ? body : { ...frame, definitions, body, level };
    }
    // What belongs to a named INSTANCE is recognized by all of its substitutions.
    if (frame.prefix !== undefined) return { ...frame, body, level };
    const substitutions = frame.substitutions.filter(({ uid }) => used.has(uid));
    return substitutions.length === 0 ? body : { ...frame, substitutions, body, level };
  }, inner);
