import { memoizeByIdentity } from "../../common/collections.ts";
import type { SourceRange } from "../../tlc/messages.ts";

/** A reference to an operator. `uid` is the unique ID (UID) that SANY assigns to the symbol. */
export interface OperatorRef {
  readonly kind: "builtin" | "defined" | "declared" | "parameter";
  readonly uid: string;
  readonly name: string;
}

/**
 * The symbols that a quantifier or comprehension binds: `x, y \in domain`, or `<<x, y>> \in domain` for a
 * tuple.
 */
export interface BoundGroup {
  readonly uids: readonly string[];
  readonly tuple: boolean;
  readonly domain: Expression | null;
}

/** The expression that is substituted for a parameter or a declared symbol. */
export interface Substitution {
  readonly uid: string;
  readonly value: Expression;
}

/**
 * The source location and level of a node. The levels are 0 (constant), 1 (state), 2 (action) and 3
 * (temporal).
 */
interface Node {
  readonly at: SourceRange;
  readonly level: number;
}

/** A node of SANY's semantic tree, reduced to the parts that the harness uses. */
export type Expression =
  | (Node & {
      readonly kind: "apply";
      readonly operator: OperatorRef;
      readonly operands: readonly Expression[];
      readonly bound: readonly BoundGroup[];
    })
  | (Node & { readonly kind: "number"; readonly text: string })
  | (Node & { readonly kind: "string"; readonly text: string })
  | (Node & { readonly kind: "let"; readonly definitions: readonly string[]; readonly body: Expression })
  | (Node & { readonly kind: "at" })
  /** An operator that is passed as an argument. A LAMBDA is referenced through its definition. */
  | (Node & { readonly kind: "operator"; readonly operator: OperatorRef })
  /** The body of an instantiated definition, with the INSTANCE's substitutions for declared symbols. */
  | (Node & {
      readonly kind: "substitution";
      readonly substitutions: readonly Substitution[];
      /** The prefix `Inst!`, if the instance is known. */
      readonly prefix?: string;
      readonly body: Expression;
    })
  /** A node that the harness does not analyze, such as a definition in a standard module or a proof step. */
  | (Node & {
      readonly kind: "opaque";
      /** For messages only. */
      readonly description: string;
      /** Set for the body of a standard operator, a value from the cfg, and the guard of the OTHER arm of a CASE. */
      readonly origin?: "standard" | "cfg" | "otherArm";
    });

export const isOtherGuard = (expression: Expression): boolean =>
  expression.kind === "opaque" && expression.origin === "otherArm";

export type Application = Extract<Expression, { kind: "apply" }>;
export type Let = Extract<Expression, { kind: "let" }>;
export type InstanceSubstitution = Extract<Expression, { kind: "substitution" }>;

/**
 * Strips the INSTANCE substitutions from an expression. Returns the substitutions, outermost first, and the
 * expression inside.
 */
export const unwrapSubstitutions = (expression: Expression) => {
  const wrappers: InstanceSubstitution[] = [];
  let inner = expression;
  while (inner.kind === "substitution") {
    wrappers.push(inner);
    inner = inner.body;
  }
  return { wrappers, inner };
};

/**
 * Returns the expression inside any LETs and INSTANCE substitutions, without resolving its symbols. An analysis that
 * must know what they stand for uses terms.ts, and code that prints TLA+ uses `substitutionScope`.
 */
export const innerExpression = (expression: Expression): Expression =>
  expression.kind === "let" || expression.kind === "substitution"
    ? innerExpression(expression.body)
    : expression;

/** Returns the start of a source range as a string, for use as a key. */
export const locationKey = ({
  module,
  line,
  column,
}: Pick<SourceRange, "module" | "line" | "column">): string => `${module}:${line}:${column}`;

/** Returns whether an application is a conjunction, either bulleted or infix. */
export const isConjunction = ({ operator }: Application): boolean =>
  operator.name === "$ConjList" || operator.name === "\\land";

/** Takes nested conjunctions apart, without following definitions. Any other formula is its own only conjunct. */
export const flatConjuncts = (formula: Expression): readonly Expression[] =>
  formula.kind === "apply" && isConjunction(formula) ? formula.operands.flatMap(flatConjuncts) : [formula];

/** Returns whether an application is a disjunction, either bulleted or infix. */
export const isDisjunction = ({ operator }: Application): boolean =>
  operator.name === "$DisjList" || operator.name === "\\lor";

/** A parameter of an operator, or a bound symbol. A parameter with an arity above 0 is itself an operator. */
export interface Parameter {
  readonly uid: string;
  readonly name: string;
  readonly arity: number;
}

export const uidsOf = (symbols: readonly Parameter[]): readonly string[] => symbols.map(({ uid }) => uid);

export interface Definition extends Node {
  readonly uid: string;
  readonly name: string;
  readonly parameters: readonly Parameter[];
  readonly body: Expression;
  readonly recursive: boolean;
}

/**
 * Pairs the parameters of a definition with the operands of a call, omitting parameters that have no operand.
 */
export const bindArguments = (
  parameters: readonly Parameter[],
  operands: readonly (Expression | null)[],
): readonly Substitution[] =>
  parameters.flatMap(({ uid }, index) => {
    const value = operands[index];
    return value == null ? [] : [{ uid, value }];
  });

export const makeApplication = (
  operator: OperatorRef,
  { at, level }: Node,
  operands: readonly Expression[] = [],
): Application => ({ kind: "apply", operator, operands, bound: [], at, level });

/** Builds an application of a definition. */
export const makeCall = (definition: Definition, operands?: readonly Expression[]): Application => {
  const { uid, name } = definition;
  return makeApplication({ kind: "defined", uid, name }, definition, operands);
};

/** A declared CONSTANT or VARIABLE. */
export interface Declaration extends Parameter {
  readonly kind: "constant" | "variable";
  readonly at: SourceRange;
}

/**
 * The semantic model of a spec, as parsed by SANY. It contains everything that is visible from the root
 * module.
 */
export interface SpecModel {
  readonly rootModule: string;
  readonly modules: readonly string[];
  readonly constants: readonly Declaration[];
  readonly variables: readonly Declaration[];
  /** All definitions by UID, including those inside LET. */
  readonly definitions: ReadonlyMap<string, Definition>;
  /**
   * The global definitions that are visible to a module that extends the spec, by name (`Inst!Op` for
   * instances).
   */
  readonly exported: ReadonlyMap<string, Definition>;
  /** The LOCAL definitions of the root module, by name. */
  readonly local: ReadonlyMap<string, Definition>;
  /** For each module, the UIDs of the definitions that are visible in it, including imported ones. */
  readonly visibleByModule: ReadonlyMap<string, readonly string[]>;
  /** The bound symbols and parameters, by UID. */
  readonly parameters: ReadonlyMap<string, Parameter>;
  /** The operators that a theorem declares to be invariants, as in `THEOREM Spec => []Inv`. */
  readonly theoremInvariants: readonly string[];
  /** The formulas of the ASSUME statements. */
  readonly assumptions?: readonly Expression[];
  /** SANY's warnings about PlusCal translations that are out of date. */
  readonly staleTranslationWarnings?: readonly string[];
}

/** Returns the direct subexpressions of an expression, in source order. */
export const subexpressionsOf = (expression: Expression): readonly Expression[] => {
  if (expression.kind === "apply")
    return expression.bound.length === 0
      ? expression.operands
      : [...expression.bound.flatMap(({ domain }) => domain ?? []), ...expression.operands];
  if (expression.kind === "substitution")
    return [...expression.substitutions.map(({ value }) => value), expression.body];
  return expression.kind === "let" ? [expression.body] : [];
};

/**
 * Converts the operands of a record constructor or a set of records into pairs of a field name and an
 * expression.
 */
export const fieldsOf = (pairs: readonly Expression[]): readonly (readonly [string, Expression])[] =>
  pairs
    .map(subexpressionsOf)
    .flatMap(([name, value]) => (name?.kind === "string" && value ? [[name.text, value]] : []));

/**
 * Returns the UIDs of the symbols that a node itself applies, passes or defines, excluding its
 * subexpressions.
 */
const directSymbols = (expression: Expression): readonly string[] => {
  if (expression.kind === "let") return expression.definitions;
  return "operator" in expression ? [expression.operator.uid] : [];
};

/**
 * Collects all subexpressions and symbols that are reachable from the roots, visiting each definition once.
 * It does not descend into subexpressions for which `shouldSkip` returns true.
 */
export const collectReachable = (
  roots: readonly Expression[],
  { definitions }: SpecModel,
  shouldSkip?: (part: Expression) => boolean,
) => {
  const expressions: Expression[] = [];
  /** The UIDs of the symbols visited so far. */
  const symbols = new Set<string>();
  const visit = (expression: Expression): void => {
    if (shouldSkip?.(expression) === true) return;
    expressions.push(expression);
    subexpressionsOf(expression).forEach(visit);
    for (const uid of directSymbols(expression)) {
      const definition = symbols.has(uid) ? undefined : definitions.get(uid);
      symbols.add(uid);
      if (definition !== undefined) visit(definition.body);
    }
  };
  roots.forEach(visit);
  return { expressions, symbols };
};

/** Returns the UIDs of all symbols that an expression uses, directly or indirectly. */
export const symbolsUsedBy = (expression: Expression, model: SpecModel): ReadonlySet<string> =>
  symbolsByExpression(model)(expression);

const symbolsByExpression = memoizeByIdentity((model: SpecModel) =>
  memoizeByIdentity((expression: Expression) => collectReachable([expression], model).symbols),
);
