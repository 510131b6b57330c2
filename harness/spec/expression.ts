import type { SourceRange } from "../tlc/messages.ts";

/** What an operator application applies; `uid` is SANY's number of the symbol. */
export interface OperatorRef {
  readonly kind: "builtin" | "defined" | "declared" | "parameter";
  readonly uid: string;
  readonly name: string;
}

/** Symbols bound by a quantifier or comprehension: `x, y \in domain`, or `<<x, y>> \in domain` for a tuple. */
export interface BoundGroup {
  readonly uids: readonly string[];
  readonly tuple: boolean;
  readonly domain: Expression | null;
}

/** What a parameter or a declared symbol stands for. */
export interface Substitution {
  readonly uid: string;
  readonly value: Expression;
}

/** Level: 0 constant, 1 state, 2 action, 3 temporal. */
interface Node {
  readonly at: SourceRange;
  readonly level: number;
}

/** A semantic expression tree: SANY's, without the parts that the harness does not use. */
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
  /** An operator passed as an argument: its name, or a LAMBDA by its definition. */
  | (Node & { readonly kind: "operator"; readonly operator: OperatorRef })
  /** The body of an instanced definition with what INSTANCE substitutes for declared symbols. */
  | (Node & {
      readonly kind: "substitution";
      readonly substitutions: readonly Substitution[];
      /** `Inst!`, if the instance is known. */
      readonly prefix?: string;
      readonly body: Expression;
    })
  /** Something the harness does not analyse (a standard module's body, a proof step). */
  | (Node & { readonly kind: "opaque"; readonly what: string });

export type Application = Extract<Expression, { kind: "apply" }>;
export type Let = Extract<Expression, { kind: "let" }>;
export type Instanced = Extract<Expression, { kind: "substitution" }>;

/** The expression inside the substitutions of an INSTANCE, which are listed outermost first. */
export const unwrap = (expression: Expression) => {
  const around: Instanced[] = [];
  let core = expression;
  while (core.kind === "substitution") {
    around.push(core);
    core = core.body;
  }
  return { around, core };
};

/** Where something begins, as a key. */
export const placeText = ({ module, line, column }: SourceRange): string => `${module}:${line}:${column}`;

/** A conjunction, as a list or infix. */
export const isConjunction = ({ operator }: Application): boolean =>
  operator.name === "$ConjList" || operator.name === "\\land";

/** A disjunction, as a list or infix. */
export const isDisjunction = ({ operator }: Application): boolean =>
  operator.name === "$DisjList" || operator.name === "\\lor";

/** A parameter of an operator or a bound symbol; arity above 0 is an operator parameter. */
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

/** What the parameters of a definition stand for in a call; those without an operand are left out. */
export const argumentsOf = (
  parameters: readonly Parameter[],
  operands: readonly (Expression | null)[],
): readonly Substitution[] =>
  parameters.flatMap(({ uid }, index) => {
    const value = operands[index];
    return value == null ? [] : [{ uid, value }];
  });

export const application = (
  operator: OperatorRef,
  { at, level }: Node,
  operands: readonly Expression[] = [],
): Application => ({ kind: "apply", operator, operands, bound: [], at, level });

/** The application of a definition by name. */
export const callOf = (definition: Definition, operands?: readonly Expression[]): Application => {
  const { uid, name } = definition;
  return application({ kind: "defined", uid, name }, definition, operands);
};

/** A declared CONSTANT or VARIABLE. */
export interface Declaration extends Parameter {
  readonly kind: "constant" | "variable";
  readonly at: SourceRange;
}

/** SANY's view of a spec: everything visible from its root module. */
export interface SpecModel {
  readonly rootModule: string;
  readonly modules: readonly string[];
  readonly constants: readonly Declaration[];
  readonly variables: readonly Declaration[];
  /** By SANY's number; includes definitions inside LET. */
  readonly definitions: ReadonlyMap<string, Definition>;
  /** Global definitions by name (`Inst!Op` for instances) that are visible to a module that extends the spec. */
  readonly named: ReadonlyMap<string, Definition>;
  /** Global definitions that only the root module sees: LOCAL ones. */
  readonly local: ReadonlyMap<string, Definition>;
  /** By module: SANY's numbers of the definitions that it sees, its own and others. */
  readonly seen: ReadonlyMap<string, readonly string[]>;
  /** Bound symbols and parameters by SANY's number. */
  readonly parameters: ReadonlyMap<string, Parameter>;
  /** Operators that always hold according to a THEOREM: `THEOREM Spec => []Inv`. */
  readonly theorems: readonly string[];
  /** SANY's warnings about PlusCal algorithms that differ from their translation. */
  readonly stale?: readonly string[];
}

/** The direct parts of an expression, in the order of the text. */
export const partsOf = (expression: Expression): readonly Expression[] => {
  if (expression.kind === "apply")
    return [...expression.bound.flatMap(({ domain }) => domain ?? []), ...expression.operands];
  if (expression.kind === "substitution")
    return [...expression.substitutions.map(({ value }) => value), expression.body];
  return expression.kind === "let" ? [expression.body] : [];
};

/** The fields among the operands of a record, or of a set of records. */
export const fieldsOf = (pairs: readonly Expression[]): readonly (readonly [string, Expression])[] =>
  pairs
    .map(partsOf)
    .flatMap(([name, value]) => (name?.kind === "string" && value ? [[name.text, value]] : []));

/** SANY's numbers of what an expression itself applies, passes on or defines, without its parts. */
const ownSymbols = (expression: Expression): readonly string[] => {
  if (expression.kind === "let") return expression.definitions;
  return "operator" in expression ? [expression.operator.uid] : [];
};

/**
 * Everything that expressions consist of and use, directly or indirectly: each definition once. It does not look into
 * a part that is left out.
 */
export const reachOf = (
  roots: readonly Expression[],
  { definitions }: SpecModel,
  isLeftOut?: (part: Expression) => boolean,
) => {
  const expressions: Expression[] = [];
  /** By SANY's number. */
  const symbols = new Set<string>();
  const visit = (expression: Expression): void => {
    if (isLeftOut?.(expression) === true) return;
    expressions.push(expression);
    partsOf(expression).forEach(visit);
    for (const uid of ownSymbols(expression)) {
      const definition = symbols.has(uid) ? undefined : definitions.get(uid);
      symbols.add(uid);
      if (definition !== undefined) visit(definition.body);
    }
  };
  roots.forEach(visit);
  return { expressions, symbols };
};

/** All symbols that an expression uses, directly or indirectly. */
export const usedIn = (expression: Expression, model: SpecModel): ReadonlySet<string> =>
  reachOf([expression], model).symbols;
