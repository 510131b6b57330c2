/**
 * Finds the obligations in the liveness properties of a cfg. In `\A x \in S : P(x) ~> Q(x)`, each `x` is an
 * instance. An instance becomes pending in a state in which its trigger `P(x)` holds, and is met in the first
 * state, possibly the same one, in which its goal `Q(x)` holds. A behaviour that stutters forever after the
 * trace satisfies the formula if and only if no instance is pending at the end of the trace.
 */
import { memoizeByIdentity } from "../../common/collections.ts";
import type { Deadline } from "./deadline.ts";
import {
  isConjunction,
  symbolsUsedBy,
  type BoundGroup,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import type { DeclaredSpec } from "../load/declarations.ts";
import { bindSymbols, printInPart } from "./monitors.ts";
import {
  decomposeFormula,
  isLiveness,
  levelOf,
  makeBuiltin,
  propertyFormulas,
  specificationFormulas,
  unfoldPart,
  withPolarity,
  wrapInFrames,
  type FormulaPart,
  type UncheckedPart,
} from "./properties.ts";
import { authored } from "../load/authoredSource.ts";

export interface Obligation {
  /** The name of the PROPERTY or the SPECIFICATION in the cfg. */
  readonly name: string;
  /** The whole property, for static analysis. */
  readonly expression: Expression;
  readonly goalExpression: Expression;
  /** The source text of the goal. */
  readonly goalSource: string;
  /** The names of the quantified symbols. An instance is a tuple of their values. */
  readonly parameters: readonly string[];
  /** A state function that gives the set of instances whose trigger holds. */
  readonly triggered: string;
  /** Returns a state predicate that holds if the goal of an instance holds. */
  readonly goal: (instance: string) => string;
  /** Whether the trigger applies in every state, or only in the first. */
  readonly isRecurring: boolean;
  /** Whether a met instance becomes pending again if its goal stops holding, as in `P ~> []Q`. */
  readonly isPersistent: boolean;
  /** Whether the last state alone determines the pending instances, as in `<>[]Q`. */
  readonly isMemoryless: boolean;
  readonly deadline: Deadline | undefined;
}

interface Obligations {
  readonly obligations: readonly Obligation[];
  /** The liveness conditions of other forms. */
  readonly unsupported: readonly UncheckedPart[];
}

export const obligationsOf = memoizeByIdentity((spec: DeclaredSpec): Obligations => {
  const formulas = [...propertyFormulas(spec.cfg, spec.model), ...enforcedSpecification(spec)];
  const parts = formulas.flatMap(([name, expression]) =>
    collect(
      { expression, frames: [], isPositive: true, always: false },
      { spec, name, expression, symbols: [], parameters: [], isConditional: false, enclose: (text) => text },
    ),
  );
  return {
    obligations: parts.filter((part) => "goal" in part),
    unsupported: parts.filter((part) => "at" in part),
  };
});

/** The last state of a complete run lasts forever, which the fairness of the SPECIFICATION may not allow. */
const enforcedSpecification = (spec: DeclaredSpec): ReturnType<typeof specificationFormulas> =>
  specificationFormulas(spec.cfg, spec.model).filter(([name]) => checksFairness(name, spec));

/** A deadline gives fairness no meaning. */
const checksFairness = (name: string, { declarations }: DeclaredSpec): boolean =>
  declarations.complete === true && !Object.hasOwn(declarations.deadlines ?? {}, name);

/** Returns whether the user's declarations make an unmet obligation a divergence. */
export const isEnforced = ({ deadline }: Obligation, { declarations }: DeclaredSpec): boolean =>
  deadline !== undefined || declarations.complete === true;

interface Context extends Pick<Obligation, "name" | "expression" | "parameters"> {
  readonly spec: DeclaredSpec;
  /** The generated names of `parameters`. */
  readonly symbols: readonly string[];
  /** Whether an enclosing condition or domain depends on the state. */
  readonly isConditional: boolean;
  /** Encloses a set of instances in the conditions and quantifiers around the subformula. */
  readonly enclose: (instances: string) => string;
  /** Set directly inside a quantifier over one symbol. */
  readonly binder?: Binder | undefined;
}

interface Binder {
  readonly uid: string;
  /** Like `enclose`, but enumerates the given set, and only tests its elements for membership in the domain. */
  readonly encloseWithin: (set: string, instances: string) => string;
}

type Collected = readonly (Obligation | UncheckedPart)[];

const collect = (originalPart: FormulaPart, context: Context): Collected => {
  const { model } = context.spec;
  const part = unfoldPart(originalPart, model);
  if (levelOf(part, model) <= 1) return [];
  return collectTemporal(part, context) ?? livenessIn(part, context);
};

const livenessIn = (originalPart: FormulaPart, context: Context): readonly UncheckedPart[] => {
  const { name, spec } = context;
  const part = unfoldPart(originalPart, spec.model);
  if (isLiveness(part, spec.model)) return [{ name, at: part.expression.at, isNegated: !part.isPositive }];
  const operands =
    part.expression.kind === "apply" && levelOf(part, spec.model) > 2 ? part.expression.operands : [];
  const parts =
    operands.length === 0
      ? []
      : (decomposeFormula(part)?.parts ?? operands.map((expression) => ({ ...part, expression })));
  return parts.flatMap((inner) => livenessIn(inner, context));
};

/** Returns null if the formula has an unsupported form. */
const collectTemporal = (part: FormulaPart, context: Context): Collected | null => {
  const decomposition = decomposeFormula(part);
  const [body] = decomposition?.parts ?? [];
  if (decomposition === null || body === undefined)
    return collectLeadsTo(part, context) ?? collectFairness(part, context) ?? collectBranches(part, context);
  const { connective, parts, bound } = decomposition;
  switch (connective) {
    case "and":
      return parts.flatMap((conjunct) => collect(conjunct, context));
    case "or":
      return collectImplication(parts, context);
    case "forall":
      return collectQuantified(bound, body, context);
    case "eventually":
      return collectGoal(body, context, false);
    case "always":
      if (!context.isConditional) return collect({ ...body, always: true }, context);
      return isLiveness(body, context.spec.model) ? collectGoal(body, context, true) : null;
    case "exists":
      return null;
  }
};

const collectLeadsTo = (part: FormulaPart, context: Context): Collected | null => {
  const { expression, isPositive } = part;
  if (expression.kind !== "apply" || !["~>", "\\leadsto"].includes(expression.operator.name)) return null;
  const [trigger, goal] = expression.operands;
  if (!trigger || !goal || !isPositive || context.isConditional) return null;
  const inner = withCondition(context, { ...part, expression: trigger });
  return inner && collectGoal({ ...part, expression: goal, always: true }, inner, false);
};

/** If a behaviour ends in stuttering, `WF_v(A)` and `SF_v(A)` both require `~ENABLED <<A>>_v` in the last state. */
const collectFairness = (part: FormulaPart, context: Context): Collected | null => {
  const { expression, isPositive } = part;
  if (expression.kind !== "apply" || !["$WF", "$SF"].includes(expression.operator.name)) return null;
  const [subscript, action] = expression.operands;
  if (!subscript || !action || !isPositive || !checksFairness(context.name, context.spec)) return null;
  const step = makeBuiltin("$AngleAct", [action, subscript], action);
  const enabled = { ...makeBuiltin("ENABLED", [step], action), level: 1 };
  const goal = collectGoal({ ...part, expression: enabled, isPositive: false }, context, true);
  const goalSource = `~ENABLED ${authored(context.spec, action.at).text.replaceAll(/\s+/g, " ")}`;
  return goal && goal.map((obligation) => ({ ...obligation, goalSource }));
};

const collectBranches = (part: FormulaPart, context: Context): Collected | null => {
  const { expression } = part;
  const [test, ...branches] =
    expression.kind === "apply" && expression.operator.name === "$IfThenElse" ? expression.operands : [];
  if (test === undefined) return null;
  return branches.flatMap((branch, index) => {
    const inner = withCondition(context, { ...part, expression: test, isPositive: index === 0 });
    return (inner ? collect : livenessIn)({ ...part, expression: branch }, inner ?? context);
  });
};

/** Treats a disjunction with one temporal operand as an implication. */
const collectImplication = (parts: readonly FormulaPart[], context: Context): Collected | null => {
  const consequent = parts.find((part) => levelOf(part, context.spec.model) > 1);
  let inner: Context | null = context;
  for (const part of parts)
    if (part !== consequent) inner &&= withCondition(inner, { ...part, isPositive: !part.isPositive });
  return inner && consequent ? collect(consequent, inner) : null;
};

const withCondition = (context: Context, condition: FormulaPart): Context | null => {
  const { spec, binder, enclose } = context;
  const level = levelOf(condition, spec.model);
  const text = level > 1 ? null : printInPart(withPolarity(condition), condition, spec.model);
  if (text === null) return null;
  const candidates = binder && candidatesIn(condition, binder, spec.model);
  const guard = (instances: string): string => `IF (${text}) THEN ${instances} ELSE {}`;
  return {
    ...context,
    binder: undefined,
    isConditional: context.isConditional || level > 0,
    enclose: (instances) =>
      candidates ? binder.encloseWithin(candidates, guard(instances)) : enclose(guard(instances)),
  };
};

/**
 * Returns the text of `S` if a trigger starts with `x \in S`, where `S` depends on the state. No other value of
 * `x` can trigger the obligation, so the domain of `x` may be infinite.
 */
const candidatesIn = (trigger: FormulaPart, binder: Binder, model: SpecModel): string | null => {
  const { expression, isPositive } = trigger;
  if (expression.kind !== "apply" || !isPositive) return null;
  const [first, set] = expression.operands;
  const isMembership = expression.operator.name === "\\in";
  if (first && isConjunction(expression))
    return candidatesIn({ ...trigger, expression: first }, binder, model);
  if (!isMembership || !set || first?.kind !== "apply" || first.operator.uid !== binder.uid) return null;
  const isIndependent = !symbolsUsedBy(set, model).has(binder.uid);
  return isIndependent && levelOf({ ...trigger, expression: set }, model) === 1
    ? printInPart(set, trigger, model)
    : null;
};

const collectQuantified = (
  bound: readonly BoundGroup[],
  body: FormulaPart,
  context: Context,
): Collected | null => {
  const {
    spec: { model },
    enclose,
  } = context;
  const binding = bindSymbols(bound, body, context.symbols.length, model);
  if (binding === null) return null;
  const { binders, symbols } = binding;
  const uids = bound.flatMap((group) => group.uids);
  const [[uid = ""], [symbol = ""]] = [uids, symbols];
  const encloseWithin: Binder["encloseWithin"] = (set, instances) =>
    enclose(`UNION {IF (${binders}) THEN ${instances} ELSE {} : ${symbol} \\in (${set})}`);
  return collect(binding.body, {
    ...context,
    symbols: [...context.symbols, ...symbols],
    parameters: [
      ...context.parameters,
      ...uids.map((boundUid) => model.parameters.get(boundUid)?.name ?? ""),
    ],
    isConditional:
      context.isConditional ||
      bound.some(({ domain }) => domain !== null && levelOf({ ...body, expression: domain }, model) > 0),
    enclose: (instances) => enclose(`UNION {${instances} : ${binders}}`),
    binder: uids.length === 1 ? { uid, encloseWithin } : undefined,
  });
};

/** Collects `<>part`. If the behaviour ends in stuttering, `<>[]Q` and `[]<>Q` both require Q in the last state. */
const collectGoal = (
  originalPart: FormulaPart,
  context: Context,
  isPersistent: boolean,
): Collected | null => {
  const { spec, name, expression, parameters, symbols, isConditional } = context;
  const part = unfoldPart(originalPart, spec.model);
  if (levelOf(part, spec.model) > 1) {
    const { connective, parts: [body] = [] } = decomposeFormula(part) ?? {};
    if (body === undefined || (connective !== "always" && connective !== "eventually")) return null;
    return collectGoal(body, context, isPersistent || connective === "always");
  }
  const text = printInPart(withPolarity(part), part, spec.model);
  if (text === null) return null;
  const source = authored(spec, part.expression.at).text.replaceAll(/\s+/g, " ");
  const isMemoryless = !isConditional && (part.always || isPersistent);
  const bindings = (instance: string): string =>
    symbols.map((symbol, index) => `\\E ${symbol} \\in {${instance}[${index + 1}]} : `).join("");
  return [
    {
      name,
      expression,
      parameters,
      isMemoryless,
      goalExpression: wrapInFrames(withPolarity(part), part.frames, spec.model),
      goalSource: part.isPositive ? source : (spec.modules.notation?.negate(source) ?? `~(${source})`),
      triggered: context.enclose(`{<<${symbols.join(", ")}>>}`),
      goal: (instance) => `${bindings(instance)}(${text})`,
      isRecurring: part.always || isMemoryless,
      isPersistent: isPersistent && !isMemoryless,
      deadline: Object.entries(spec.declarations.deadlines ?? {}).find(([key]) => key === name)?.[1],
    },
  ];
};
