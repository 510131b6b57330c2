/**
 * Builds monitors for the safety part of temporal properties such as `[](P => []Q)`, using formula
 * progression.
 *
 * A property is first converted to negation normal form. Subformulas that no finite trace can violate (`<>`,
 * `~>`, `WF`, `SF`) and subformulas that cannot be translated are replaced by TRUE. All remaining operators
 * are monotone, so the property implies the result. A monitor therefore reports a violation only if no
 * continuation of the trace satisfies the property.
 *
 * The value of a monitor represents what the rest of the behaviour must satisfy:
 *
 * - An obligation `<<n, v1, ...>>` is the n-th `[]` subformula, with values for the enclosing bound symbols.
 * - A DNF is a set of alternatives, each of which is a set of obligations: `{}` is FALSE and `{{}}` is TRUE.
 *   No alternative is a superset of another. All quantifiers range over finite constant sets, so there are
 *   finitely many DNFs.
 * - The value is a set of DNFs that must all hold, or `{}` once one of them is FALSE. Keeping the outermost
 *   conjuncts separate makes the size of `\A p \in S : []P(p) \/ []Q(p)` linear rather than exponential.
 *
 * A stuttering step leaves the value unchanged, because an alternative with the obligation `[]F` already
 * includes what `F` requires in the current state.
 */
import { groupItems } from "../../common/collections.ts";
import type { Cfg } from "../load/cfg.ts";
import {
  isOtherGuard,
  subexpressionsOf as operandsOf,
  type BoundGroup,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { printExpression } from "../syntax/printExpression.ts";
import {
  withPolarity,
  withFrames,
  makeBuiltin,
  isEnumerable,
  isLiveness,
  levelOf,
  decomposeFormula,
  propertiesOf,
  restrictionsOf,
  matchBoxAction,
  unfoldPart,
  wrapInFrames,
  type Frame,
  type FormulaPart,
  type UncheckedPart,
} from "./properties.ts";
import { ifPrintable, rootScope } from "../syntax/scope.ts";

/**
 * A monitor that checks a property along a behaviour. Its value is `{}` from the first state that violates
 * the property.
 */
export interface Monitor {
  /** The name of the PROPERTY in the cfg. */
  readonly name: string;
  /**
   * An expression that uses everything the monitor reads. It is for static analysis only, and TLC cannot
   * evaluate it.
   */
  readonly expression: Expression;
  /**
   * The definitions to add to a root module that extends the spec. Their names start with `Conf_` and are
   * unique across monitors.
   */
  readonly definitions: readonly string[];
  /** A state function that gives the value in the first state of a behaviour. */
  readonly start: string;
  /**
   * A state function that gives the value in a state with an unknown history. It requires only what every
   * history would require.
   */
  readonly resume: string;
  /**
   * Returns an action-level expression for the value after a step, given the text of the value before the
   * step.
   */
  readonly next: (value: string) => string;
}

/**
 * Returns a monitor for each property whose safety part is not fully covered by the conditions of
 * `propertiesOf`.
 */
export const monitorsOf = (cfg: Cfg, model: SpecModel): readonly Monitor[] =>
  translateProperties(cfg, model)
    .filter(({ formula }) => formula !== TRUE)
    .map(({ name, expression, formula }, index) => ({
      name,
      expression,
      ...writeMonitor(formula, `Conf_Monitor${index + 1}_`),
    }));

/** The parts of properties that neither a condition of `propertiesOf` nor a monitor checks. */
export interface UncheckedParts {
  readonly liveness: readonly UncheckedPart[];
  /** The parts that a finite trace could violate but that cannot be translated. */
  readonly unsupported: readonly UncheckedPart[];
}

export const uncheckedPartsOf = (cfg: Cfg, model: SpecModel): UncheckedParts => {
  const translations = translateProperties({ ...cfg, specification: null }, model);
  return {
    liveness: [...propertiesOf(cfg, model).liveness, ...translations.flatMap(({ liveness }) => liveness)],
    unsupported: translations.flatMap(({ unsupported }) => unsupported),
  };
};

/** Returns whether the SPECIFICATION needs a monitor, and its parts that a monitor cannot check. */
export const translateRestrictions = (
  cfg: Cfg,
  model: SpecModel,
): UncheckedParts & { readonly needsMonitor: boolean } => {
  const [translation] = translateProperties({ ...cfg, invariants: [], properties: [] }, model);
  return {
    liveness: [...restrictionsOf(cfg, model).liveness, ...(translation?.liveness ?? [])],
    unsupported: translation?.unsupported ?? [],
    needsMonitor: (translation?.formula ?? TRUE) !== TRUE,
  };
};

/**
 * A safety formula in negation normal form. Its TLA+ text may use the symbols that enclosing quantifiers
 * bind.
 */
type Formula =
  | { readonly kind: "predicate"; readonly text: string; readonly isConstant: boolean }
  | { readonly kind: "and" | "or"; readonly operands: readonly Formula[] }
  | { readonly kind: "forall" | "exists"; readonly binders: string; readonly body: Formula }
  | Obligation;

/** A subformula `[]body` or `[][A]_v`, with the bound symbols that are in scope. */
type Obligation =
  | { readonly kind: "always"; readonly symbols: readonly string[]; readonly body: Formula }
  | { readonly kind: "step"; readonly symbols: readonly string[]; readonly action: string };

const TRUE: Formula = { kind: "predicate", text: "TRUE", isConstant: true };

const makeJunction = (kind: "and" | "or", allOperands: readonly Formula[]): Formula => {
  const operands = allOperands.filter((operand) => operand !== TRUE);
  const [first] = operands;
  if (first === undefined || (kind === "or" && operands.length < allOperands.length)) return TRUE;
  return operands.length === 1 ? first : { kind, operands };
};

const makeQuantifier = (kind: "forall" | "exists", binders: string, body: Formula): Formula =>
  body === TRUE ? TRUE : { kind, binders, body };

interface Translation extends UncheckedParts {
  readonly name: string;
  readonly expression: Expression;
  readonly formula: Formula;
}

interface Context {
  readonly model: SpecModel;
  /** The generated names of the bound symbols in scope, outermost first. */
  readonly symbols: readonly string[];
  /** Records a part as unchecked, and returns TRUE. */
  readonly skip: (reason: keyof UncheckedParts, part: FormulaPart) => Formula;
}

const translateProperties = (cfg: Cfg, model: SpecModel): readonly Translation[] =>
  groupItems(propertiesOf(cfg, model).temporal, ({ name }) => name).map((entries) => {
    const [{ name, part: first }] = entries;
    const unchecked: Record<keyof UncheckedParts, UncheckedPart[]> = { liveness: [], unsupported: [] };
    const skip: Context["skip"] = (reason, { expression: { at }, isPositive }) => {
      unchecked[reason].push({ name, at, isNegated: !isPositive });
      return TRUE;
    };
    const formulas = entries.map(({ part }) =>
      translateFramed({ ...part, frames: [] }, part.frames, { model, symbols: [], skip }),
    );
    const sources = entries.map(({ part }) => wrapInFrames(part.expression, part.frames, model));
    const expression = makeBuiltin("$ConjList", sources, first.expression);
    return { name, expression, formula: makeJunction("and", formulas), ...unchecked };
  });

/**
 * Translates a part together with the quantifiers and conditions that `propertiesOf` moved into its frames.
 */
const translateFramed = (
  part: FormulaPart,
  [frame, ...rest]: readonly Frame[],
  context: Context,
): Formula => {
  if (frame === undefined) return part.always ? translateAlways(part, context) : translate(part, context);
  const translateRest = (inner: FormulaPart, innerContext: Context): Formula =>
    translateFramed(inner, rest, innerContext);
  if (frame.kind === "forall")
    return translateQuantifier({ kind: "forall", bound: frame.bound }, part, context, translateRest);
  if (frame.kind !== "unless") return translateRest(withFrames(part, frame), context);
  const condition = translate({ ...part, expression: frame.condition, isPositive: true }, context);
  return makeJunction("or", [condition, translateRest(part, context)]);
};

const translate = (originalPart: FormulaPart, context: Context): Formula => {
  const { model, skip } = context;
  const part = unfoldPart(originalPart, model);
  const level = levelOf(part, model);
  if (level <= 1) {
    const text = printInPart(withPolarity(part), part, model);
    return text === null ? skip("unsupported", part) : { kind: "predicate", text, isConstant: level === 0 };
  }
  if (isLiveness(part, model)) return skip("liveness", part);
  const decomposition = decomposeFormula(part);
  const [body] = decomposition?.parts ?? [];
  if (decomposition === null || body === undefined)
    return translateConditional(part, context) ?? skip("unsupported", part);
  const { connective, parts, bound } = decomposition;
  if (connective === "and" || connective === "or")
    return makeJunction(
      connective,
      parts.map((operand) => translate(operand, context)),
    );
  if (connective === "always") return translateAlways(body, context);
  return connective !== "eventually" && isEnumerable(bound, part, model)
    ? translateQuantifier({ kind: connective, bound }, body, context, translate)
    : skip("unsupported", part);
};

/** Translates `[]part`. */
const translateAlways = (originalPart: FormulaPart, context: Context): Formula => {
  const { model, symbols, skip } = context;
  const part = unfoldPart(originalPart, model);
  const step = matchBoxAction(part);
  if (step === null) {
    const body = translate(part, context);
    return body === TRUE ? TRUE : { kind: "always", symbols, body };
  }
  const stuttering = makeBuiltin("UNCHANGED", [step.subscript], part.expression);
  const action = printInPart(makeBuiltin("\\lor", [stuttering, step.action], part.expression), part, model);
  return action === null ? skip("unsupported", part) : { kind: "step", symbols, action };
};

const translateQuantifier = (
  { kind, bound }: Readonly<{ kind: "forall" | "exists"; bound: readonly BoundGroup[] }>,
  body: FormulaPart,
  context: Context,
  translateBody: (body: FormulaPart, context: Context) => Formula,
): Formula => {
  const binding = bindSymbols(bound, body, context.symbols.length, context.model);
  if (binding === null) return context.skip("unsupported", body);
  const symbols = [...context.symbols, ...binding.symbols];
  return makeQuantifier(kind, binding.binders, translateBody(binding.body, { ...context, symbols }));
};

/**
 * Gives the symbols of a quantifier generated names. They are named by depth, because a quantifier can be nested
 * in itself through an operator argument. Returns null if a domain cannot be printed.
 */
export const bindSymbols = (
  bound: readonly BoundGroup[],
  body: FormulaPart,
  depth: number,
  model: SpecModel,
): Readonly<{ binders: string; symbols: readonly string[]; body: FormulaPart }> | null => {
  const uids = bound.flatMap((group) => group.uids);
  const nameOf = (uid: string): string => `Conf_bound${depth + uids.indexOf(uid) + 1}`;
  const groups = bound.map(({ uids: groupUids, tuple, domain }) => {
    const names = groupUids.map(nameOf).join(", ");
    const set = domain && printInPart(domain, body, model);
    return set === null ? null : `${tuple ? `<<${names}>>` : names} \\in ${set}`;
  });
  if (groups.includes(null)) return null;
  const { expression } = body;
  const { at, level } = expression;
  // A built-in operator without operands is printed as its name.
  const substitutions = uids.map((uid) => ({
    uid,
    value: makeBuiltin(nameOf(uid), [], { ...expression, level: 0 }),
  }));
  const inner = withFrames(body, { kind: "substitution", substitutions, body: expression, at, level });
  return { binders: groups.join(", "), symbols: uids.map(nameOf), body: inner };
};

/** Translates IF, CASE and `<=>`. Returns null for any other operator. */
const translateConditional = (part: FormulaPart, context: Context): Formula | null => {
  const { expression } = part;
  if (expression.kind !== "apply") return null;
  const branch = (inner: Expression, isPositive = part.isPositive): Formula =>
    translate({ ...part, expression: inner, isPositive }, context);
  const ifThenElse = (guard: Expression, thenFormula: Formula, elseFormula: Formula): Formula =>
    thenFormula === TRUE &&
    elseFormula === TRUE &&
    levelOf({ ...part, expression: guard }, context.model) <= 1
      ? TRUE
      : makeJunction("or", [
          makeJunction("and", [branch(guard, true), thenFormula]),
          makeJunction("and", [branch(guard, false), elseFormula]),
        ]);
  const { operator, operands } = expression;
  const [first, second, third] = operands;
  if (operator.name === "$IfThenElse" && first && second && third)
    return ifThenElse(first, branch(second), branch(third));
  if ((operator.name === "\\equiv" || operator.name === "<=>") && first && second)
    return ifThenElse(first, branch(second), branch(second, !part.isPositive));
  if (operator.name !== "$Case") return null;
  // As in TLC, the first arm with a true guard applies.
  return operands.map(operandsOf).reduceRight<Formula>((otherwise, [guard, value]) => {
    if (guard === undefined || value === undefined) return context.skip("unsupported", part);
    const isOther = isOtherGuard(guard);
    return isOther ? branch(value) : ifThenElse(guard, branch(value), otherwise);
  }, TRUE);
};

/** Prints an expression in the scope of a part. Returns null if it cannot be expressed in the root module. */
export const printInPart = (
  expression: Expression,
  { frames }: FormulaPart,
  model: SpecModel,
): string | null =>
  ifPrintable(() => printExpression(wrapInFrames(expression, frames, model), rootScope(model)), null);

/** Weakens a formula that holds in the first state to one that holds from every later state on. */
const weakenForResume = (formula: Formula): Formula => {
  if (formula.kind === "predicate") return formula.isConstant ? formula : TRUE;
  if ("operands" in formula) return makeJunction(formula.kind, formula.operands.map(weakenForResume));
  return "binders" in formula
    ? makeQuantifier(formula.kind, formula.binders, weakenForResume(formula.body))
    : formula;
};

/**
 * Lists the obligations of a formula, innermost first, because the definitions of outer obligations use the
 * inner ones.
 */
const collectObligations = (formula: Formula): readonly Obligation[] => {
  if (formula.kind === "predicate") return [];
  if (formula.kind === "step") return [formula];
  if ("operands" in formula) return formula.operands.flatMap(collectObligations);
  return [...collectObligations(formula.body), ...(formula.kind === "always" ? [formula] : [])];
};

const writeMonitor = (root: Formula, prefix: string): Omit<Monitor, "name" | "expression"> => {
  const obligations = collectObligations(root);
  const numberOf = (obligation: Obligation): number => obligations.indexOf(obligation) + 1;
  const call = (obligation: Obligation, values = obligation.symbols): string =>
    `${prefix}${numberOf(obligation)}${values.length === 0 ? "" : `(${values.join(", ")})`}`;
  const pending = (obligation: Obligation): string =>
    `{{<<${[numberOf(obligation), ...obligation.symbols].join(", ")}>>}}`;
  const combine = (kind: Formula["kind"], set: string): string =>
    `${prefix}${kind === "and" || kind === "forall" ? "And" : "Or"}(${set})`;

  /** Returns the DNF that remains of a formula after progressing it through the current state. */
  const dnf = (formula: Formula): string => {
    if (formula.kind === "predicate") return `(IF ${formula.text} THEN {{}} ELSE {})`;
    if ("symbols" in formula) return formula.kind === "step" ? pending(formula) : call(formula);
    if ("binders" in formula) return combine(formula.kind, `{${dnf(formula.body)} : ${formula.binders}}`);
    // Predicates are evaluated first, because the other operands may be undefined when a predicate determines
    // the result.
    const guards = formula.operands.filter((operand) => operand.kind === "predicate");
    const temporalOperands = formula.operands.filter(({ kind }) => kind !== "predicate").map(dnf);
    return guards.reduceRight(
      (rest, { text }) =>
        formula.kind === "and" ? `(IF ${text} THEN ${rest} ELSE {})` : `(IF ${text} THEN {{}} ELSE ${rest})`,
      (temporalOperands.length === 1 ? temporalOperands[0] : undefined) ??
        combine(formula.kind, `{${temporalOperands.join(", ")}}`),
    );
  };
  const conjuncts = (formula: Formula): string => {
    if (formula.kind === "and") return `(UNION {${formula.operands.map(conjuncts).join(", ")}})`;
    if (formula.kind === "forall") return `(UNION {${conjuncts(formula.body)} : ${formula.binders}})`;
    return `{${dnf(formula)}}`;
  };
  const define = (obligation: Obligation): string =>
    obligation.kind === "step"
      ? `${call(obligation)} == IF ${obligation.action} THEN ${pending(obligation)} ELSE {}`
      : `${call(obligation)} == ${prefix}And({${pending(obligation)}, ${dnf(obligation.body)}})`;
  const arms = obligations.map((obligation) => {
    const values = obligation.symbols.map((_, index) => `Conf_obligation[${index + 2}]`);
    const prime = obligation.kind === "always" ? "'" : "";
    return `Conf_obligation[1] = ${numberOf(obligation)} -> ${call(obligation, values)}${prime}`;
  });
  const progressed = `CASE ${[...arms, "OTHER -> {{}}"].join(" [] ")}`;
  return {
    definitions: [
      ...dnfOperators(prefix),
      ...obligations.map(define),
      `${prefix}Start == ${prefix}Value(${conjuncts(root)} \\cup {{{}}})`,
      `${prefix}Resume == ${prefix}Value(${conjuncts(weakenForResume(root))} \\cup {{{}}})`,
      `${prefix}Next(Conf_before) == ${prefix}Value({${prefix}Or({${prefix}And({(${progressed})`,
      "  : Conf_obligation \\in Conf_alternative}) : Conf_alternative \\in Conf_dnf}) : Conf_dnf \\in Conf_before})",
    ],
    start: `${prefix}Start`,
    resume: `${prefix}Resume`,
    next: (value) => `${prefix}Next(${value})`,
  };
};

/**
 * Returns the definitions of `Or` and `And`, which combine a set of DNFs, and of `Value`, which turns such a
 * set into a monitor value. The idiom `UNION {... : x \in {e}}` makes TLC evaluate `e` exactly once. `And`
 * recurses only over the DNFs that have several alternatives.
 */
const dnfOperators = (prefix: string): readonly string[] =>
  String.raw`@Or($dnfs) ==
  UNION {{$a \in $all : \A $b \in $all : $b \subseteq $a => $b = $a} : $all \in {UNION $dnfs}}
RECURSIVE @Product(_, _)
@Product($dnf, $dnfs) ==
  IF $dnfs = {} THEN $dnf
  ELSE UNION {UNION {@Product($product, $rest)
                       : $product \in {@Or({{$a \cup $b : $a \in $dnf, $b \in $factor}})}, $rest \in {$dnfs \ {$factor}}}
                : $factor \in {CHOOSE $any \in $dnfs : TRUE}}
@And($dnfs) ==
  UNION {IF {} \in $all THEN {}
         ELSE UNION {@Product({UNION UNION ($all \ $several)}, $several)
                       : $several \in {{$dnf \in $all : \E $a, $b \in $dnf : $a # $b}}}
           : $all \in {$dnfs}}
@Value($dnfs) == UNION {IF {} \in $all THEN {} ELSE $all : $all \in {$dnfs}}`
    .replaceAll(/[@$]/g, prefix)
    .split("\n");
