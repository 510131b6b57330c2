import { bindArguments, fieldsOf, type Application, type Expression } from "./expression.ts";
import {
  bodyScope,
  printBound,
  printDefinitions,
  resolveCall,
  substitutionScope,
} from "./printExpression.ts";
import { bindExpressions, ifPrintable, unqualifiedName, type Scope } from "./scope.ts";

/** A set that is built from ranges, `Nat`, `SUBSET` or the like, so that it may be too large to list. */
export interface SymbolicSet {
  /** The expression that defines the set, after resolving all names. */
  readonly expression: Expression;
  readonly mayBeInfinite: boolean;
}

/**
 * Returns null for a set that is listed anyway, such as a variable. The result only says where it is worth asking
 * Domain.java about a set. `overriddenConstants` lists the constants whose actual values differ from those in the cfg.
 */
export const symbolicSetOf = (
  set: Expression,
  scope: Scope,
  overriddenConstants: ReadonlySet<string> = new Set(),
): SymbolicSet | null => ifPrintable(() => resolve(set, { scope, overriddenConstants, depth: 0 }), null);

/** Returns the TLA+ for a set as an operand of the operators that Domain.java implements. */
export const symbolicText = (set: string): string => `Conf_Symbolic(${set})`;

interface Context {
  readonly scope: Scope;
  readonly overriddenConstants: ReadonlySet<string>;
  readonly depth: number;
}

const MAX_DEPTH = 50;
const INFINITE_SETS: ReadonlySet<string> = new Set(["STRING", "Nat", "Int", "Seq"]);
const PRODUCTS: ReadonlySet<string> = new Set(["SUBSET", "$SetOfFcns", "$SetOfRcds", "$CartesianProd"]);

const resolve = (set: Expression, context: Context): SymbolicSet | null => {
  const { scope, depth } = context;
  const resolveIn = (part: Expression, inner: Scope): SymbolicSet | null =>
    resolve(part, { ...context, scope: inner, depth: depth + 1 });
  if (depth > MAX_DEPTH) return null;
  if (set.kind === "substitution") return resolveIn(set.body, substitutionScope(set, scope));
  if (set.kind === "let") return resolveIn(set.body, printDefinitions(set.definitions, scope).scope);
  if (set.kind !== "apply") return null;
  const { operator, operands } = set;
  if (operator.kind === "declared" && context.overriddenConstants.has(operator.name)) return null;
  const binding = scope.expressions?.get(operator.uid);
  if (binding !== undefined) return resolveIn(binding.expression, binding.scope);
  if (operator.kind === "builtin") {
    if (operator.name === "STRING") return { expression: set, mayBeInfinite: true };
    const parts = partsOf(set, scope).flatMap(([part, inner]) => resolveIn(part, inner) ?? []);
    if (parts.length === 0 && !PRODUCTS.has(operator.name)) return null;
    return { expression: set, mayBeInfinite: parts.some(({ mayBeInfinite }) => mayBeInfinite) };
  }
  const call = resolveCall(set, scope);
  if (call === undefined) return null;
  const { definition, argumentTexts } = call;
  if (definition.body.kind === "opaque") {
    // The cfg may have overridden a standard operator with a value.
    const isStandard = definition.body.origin === "standard";
    const name = unqualifiedName(definition.name);
    const mayBeInfinite = INFINITE_SETS.has(name);
    return isStandard && (mayBeInfinite || name === "..") ? { expression: set, mayBeInfinite } : null;
  }
  if (definition.recursive || definition.parameters.some(({ arity }) => arity > 0)) return null;
  const parameters = definition.parameters.slice(definition.parameters.length - operands.length);
  const inner = bodyScope(definition, argumentTexts, scope);
  return resolveIn(definition.body, bindExpressions(inner, bindArguments(parameters, operands), scope));
};

/** Returns the sets from which a built-in operator takes or constructs its elements, each with its scope. */
const partsOf = (
  { operator: { name }, operands, bound }: Application,
  scope: Scope,
): readonly (readonly [Expression, Scope])[] => {
  const inScope = (sets: readonly Expression[], inner = scope) => sets.map((set) => [set, inner] as const);
  const [first] = operands;
  if (name === "$SetOfRcds") return inScope(fieldsOf(operands).map(([, set]) => set));
  if (PRODUCTS.has(name) || ["\\union", "\\cup", "\\intersect", "\\cap"].includes(name))
    return inScope(operands);
  if (name === "\\") return inScope(operands.slice(0, 1));
  if (name === "$IfThenElse") return inScope(operands.slice(1));
  if (name === "$SubsetOf") return inScope(bound.flatMap(({ domain }) => domain ?? []));
  if (name !== "UNION" || first?.kind !== "apply") return [];
  if (first.operator.name === "$SetOfAll")
    return inScope(first.operands, printBound(first.bound, scope).scope);
  return first.operator.name === "$SetEnumerate" ? inScope(first.operands) : [];
};
