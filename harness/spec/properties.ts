import type { SourceRange } from "../tlc/messages.ts";
import type { Cfg } from "./cfg.ts";
import {
  application,
  argumentsOf,
  callOf,
  usedIn,
  type Application,
  type BoundGroup,
  type Expression,
  type Instanced,
  type Let,
  type OperatorRef,
  type SpecModel,
  type Substitution,
} from "./expression.ts";
import { printExpression } from "./printExpression.ts";
import { ifPrintable, rootScope } from "./scope.ts";
import { globalDefinition } from "./specModel.ts";

/** A condition of the configuration, by its name there, as text for a module that extends the spec. */
export interface Property {
  readonly name: string;
  readonly text: string;
  /** The condition itself. Of `[A]_v` only the action, unless quantifiers stand before it. */
  readonly expression: Expression;
  /** `v` of `[A]_v`, unless quantifiers stand before it. */
  readonly subscript?: Expression;
}

/** A part of a property that no condition on a state or a step can express. */
export interface OtherPart {
  readonly name: string;
  /** Where it stands in the spec. */
  readonly at: SourceRange;
}

/** What the configuration requires of every behaviour. */
export interface Properties {
  /** Of the first state only. */
  readonly initial: readonly Property[];
  readonly state: readonly Property[];
  readonly step: readonly Property[];
  /** Liveness: whatever has happened, it can still come true. So the events of a trace cannot break it. */
  readonly live: readonly OtherPart[];
  /** A trace may break these, and nobody would see it. */
  readonly unjudged: readonly OtherPart[];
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
  const found: Found = { initial: [], state: [], step: [], live: [], unjudged: [] };
  const sort = (name: string, demanded: Part): void => {
    const part = unfolded(demanded, model);
    const { at } = part.expression;
    if (isLive(part, model)) return void found.live.push({ name, at });
    const parts = levelOf(part, model) <= 1 ? null : demandedParts(part, model);
    if (parts !== null) {
      for (const inner of parts) sort(name, inner);
      return;
    }
    const condition = conditionOf(part, model);
    if (condition === null) return void found.unjudged.push({ name, at });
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
type Frame =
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

interface Part extends Framed {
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
  if (join === "each" && isConstant(bound, part, model))
    return parts.map((inner) => below(inner, { kind: "forall", bound }));
  const [open, ...others] = join === "or" ? parts.filter((inner) => levelOf(inner, model) > 0) : [];
  if (open === undefined || others.length > 0) return null;
  const conditions = parts.filter((inner) => inner !== open).map(asWritten);
  return [below(open, ...conditions.map((condition) => ({ kind: "unless", condition }) as const))];
};

const below = (part: Part, ...frames: readonly Frame[]): Part => ({
  ...part,
  around: [...part.around, ...frames],
});

/** A condition on the first state, on all states or on steps; null for anything else. */
const conditionOf = (
  part: Part,
  model: SpecModel,
): (Omit<Property, "name"> & { readonly kind: "initial" | "state" | "step" }) | null => {
  const { expression, around, holds, always } = part;
  const written = (inner: Expression) => {
    const whole = wrapped(inner, around, model);
    const text = ifPrintable(() => printExpression(whole, rootScope(model)), null);
    return text === null ? null : { text, expression: whole };
  };
  if (levelOf(part, model) <= 1) {
    const condition = written(asWritten(part));
    return condition && { kind: always ? "state" : "initial", ...condition };
  }
  // `~ <<A>>_v` is `[~ A]_v`.
  const isStep =
    expression.kind === "apply" && expression.operator.name === (holds ? "$SquareAct" : "$AngleAct");
  const [action, subscript] = isStep && always ? expression.operands : [];
  if (action === undefined || subscript === undefined) return null;
  const own = asWritten({ ...part, expression: action });
  if (around.some(({ kind }) => kind === "forall" || kind === "unless")) {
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

/**
 * The formula that names, arguments, LETs and instances stand for. Conditions on a state keep their names: reports are
 * shorter with them.
 */
const unfolded = (part: Part, model: SpecModel): Part => {
  const { expression, around, holds } = part;
  const inside = (body: Expression, ...frames: readonly Frame[]): Part =>
    unfolded(below({ ...part, expression: body }, ...frames), model);
  const meaning = expression.kind === "apply" ? meaningOf(expression.operator, around) : undefined;
  if (meaning !== undefined) return unfolded({ ...part, ...meaning }, model);
  if (levelOf(part, model) <= 1) return part;
  if (expression.kind === "substitution" || expression.kind === "let")
    return inside(expression.body, expression);
  if (expression.kind !== "apply") return part;
  const { operator, operands } = expression;
  const [first] = operands;
  if (operator.name === "\\lnot" && first !== undefined)
    return unfolded({ ...part, expression: first, holds: !holds }, model);
  const definition = operator.kind === "defined" ? model.definitions.get(operator.uid) : undefined;
  if (definition === undefined || definition.recursive || definition.body.kind === "opaque") return part;
  const body = asInstance(definition.body, definition.name);
  if (definition.parameters.length === 0) return inside(body);
  const substitutions = argumentsOf(definition.parameters, operands);
  return inside(body, { kind: "substitution", substitutions, body, at: body.at, level: body.level });
};

/** What a parameter, or a declared symbol of an instanced module, stands for, and where. */
const meaningOf = ({ uid }: OperatorRef, around: readonly Frame[]): Framed | undefined => {
  const values = around.map((frame) => valuesIn(frame).find((one) => one.uid === uid)?.value);
  const index = values.findLastIndex((value) => value !== undefined);
  const expression = values[index];
  return expression && expression.kind !== "operator"
    ? { expression, around: around.slice(0, index) }
    : undefined;
};

const valuesIn = (frame: Frame): readonly Substitution[] =>
  frame.kind === "substitution" ? frame.substitutions : [];

/** SANY gives a parameter level 0, whatever is passed for it. */
const levelOf = ({ expression, around }: Framed, model: SpecModel): number => {
  if (around.every((frame) => valuesIn(frame).length === 0)) return expression.level;
  const used = usedIn(expression, model);
  const given = around.flatMap((frame, index) =>
    valuesIn(frame).flatMap(({ uid, value }) =>
      used.has(uid) ? levelOf({ expression: value, around: around.slice(0, index) }, model) : [],
    ),
  );
  return Math.max(expression.level, ...given);
};

const isConstant = (bound: readonly BoundGroup[], { around }: Part, model: SpecModel): boolean =>
  bound.every(({ domain }) => domain !== null && levelOf({ expression: domain, around }, model) === 0);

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
const partsOf = (part: Part) => {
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
const isLive = (part: Part, model: SpecModel): boolean => {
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

const asWritten = ({ expression, holds }: Part): Expression =>
  holds ? expression : builtin("\\lnot", [expression], expression);

const builtin = (name: string, operands: readonly Expression[], place: Expression): Application =>
  application({ kind: "builtin", uid: name, name }, place, operands);

/** A part of a formula with what stands around it, as an expression of the root module. */
const wrapped = (inner: Expression, around: readonly Frame[], model: SpecModel): Expression =>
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
