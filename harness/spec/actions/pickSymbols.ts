import { memoizeByIdentity } from "../../common/collections.ts";
import { conditionalBranches, type ConditionalBranch } from "./actionContext.ts";
import { actionArgumentsIn, actionArgumentsUsedBy, takesSymbol } from "./actionArguments.ts";
import {
  bindArguments,
  collectReachable,
  innerExpression,
  isConjunction,
  isDisjunction,
  subexpressionsOf,
  type Application,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import type { Scope } from "../syntax/scope.ts";

// Decides which quantifier the name of a pick denotes. The manual calls a pick a choice (docs/reference/specs.md).
// Traces, drivers, graph files and explanations all use this decision, through branchPicks.ts.

/** A symbol that an existential quantifier binds. */
export interface PickSymbol {
  readonly uid: string;
  readonly name: string;
  /** Whether the quantifier contains no primed variable. */
  readonly isTest: boolean;
  /** The body of the called operator that contains the quantifier. Null inside a formula that cannot be unfolded. */
  readonly owner?: Expression | null;
}

interface Quantifiers {
  readonly symbols: readonly PickSymbol[];
  /** The pairs of symbols with the same name that one step may bind, in both orders. */
  readonly clashes: ReadonlySet<string>;
}

const pairKey = (left: PickSymbol, right: PickSymbol): string => `${left.uid} ${right.uid}`;

export const symbolsBoundBy = (formula: Expression, model: SpecModel): readonly PickSymbol[] =>
  formula.kind === "apply" && formula.operator.name === "$BoundedExists"
    ? formula.bound
        .flatMap(({ uids }) => uids)
        .map((uid) => ({ uid, name: model.parameters.get(uid)?.name ?? uid, isTest: formula.level < 2 }))
    : [];

const ownPicksIn = memoizeByIdentity((model: SpecModel) =>
  memoizeByIdentity((action: Expression): readonly PickSymbol[] =>
    collectReachable([action], model, ({ level }) => level < 2).expressions.flatMap((part) =>
      symbolsBoundBy(part, model),
    ),
  ),
);

/** Returns the symbols of all quantifiers with a primed variable, whether or not they can be unfolded. */
export const picksIn = (action: Expression, scope: Scope): readonly PickSymbol[] => [
  ...ownPicksIn(scope.model)(action),
  ...actionArgumentsUsedBy(action, scope).flatMap((argument) => picksIn(argument.expression, argument.scope)),
];

/** Returns the arms of a disjunction, an IF or a CASE, or null for any other formula. */
export const alternativesOf = (formula: Application): readonly ConditionalBranch[] | null =>
  isDisjunction(formula)
    ? formula.operands.map((body) => ({ test: null, body }))
    : conditionalBranches(formula);

const anyOf = (parts: readonly Quantifiers[]): Quantifiers => ({
  symbols: [
    ...new Map(parts.flatMap(({ symbols }) => symbols).map((symbol) => [symbol.uid, symbol])).values(),
  ],
  clashes: new Set(parts.flatMap(({ clashes }) => [...clashes])),
});

const allOf = (parts: readonly Quantifiers[]): Quantifiers => {
  const clashes = parts.flatMap(({ symbols }, index) =>
    symbols.flatMap((symbol) =>
      parts
        .toSpliced(index, 1)
        .flatMap((part) => part.symbols.filter(({ name }) => name === symbol.name))
        .map((other) => pairKey(symbol, other)),
    ),
  );
  return anyOf([...parts, { symbols: [], clashes: new Set(clashes) }]);
};

/** The quantifiers of the actions that a wrapper has received, by the UID of its parameter. */
type Arguments = ReadonlyMap<string, Quantifiers>;

const NO_ARGUMENTS: Arguments = new Map();

const createVisitor = memoizeByIdentity((model: SpecModel) => {
  const callStack = new Set<Expression>();
  const visitWith = memoizeByIdentity((args: Arguments) => {
    const argumentsUsedBy = (expression: Expression): readonly Quantifiers[] =>
      [...args].flatMap(([uid, argument]) => (takesSymbol(expression, uid, model) ? argument : []));
    const visitCall = (call: Expression, { parameters, body }: Definition): Quantifiers => {
      const passed = bindArguments(parameters, call.kind === "apply" ? call.operands : []).flatMap(
        ({ uid, value }) =>
          value.level >= 2 || argumentsUsedBy(value).length > 0 ? [[uid, visit(value)] as const] : [],
      );
      const inner = passed.length === 0 ? args : new Map([...args, ...passed]);
      callStack.add(call);
      const { symbols, clashes } = visitWith(inner)(body);
      callStack.delete(call);
      // An argument belongs to the operator in which it is written.
      const written = [...inner.values()].flatMap((argument) => argument.symbols);
      const withOwner = (symbol: PickSymbol): PickSymbol =>
        hasSymbol(written, symbol.uid) ? symbol : { owner: body, ...symbol };
      return { symbols: symbols.map(withOwner), clashes };
    };
    const visit: (expression: Expression) => Quantifiers = memoizeByIdentity((expression: Expression) => {
      const formula = innerExpression(expression);
      if (!("operator" in formula)) return anyOf([]);
      const own = { symbols: symbolsBoundBy(formula, model), clashes: new Set<string>() };
      if (formula.kind === "apply") {
        if (own.symbols.length > 0 || isConjunction(formula))
          return allOf([own, ...formula.operands.map(visit)]);
        const arms = alternativesOf(formula);
        if (arms !== null)
          return anyOf(arms.map(({ test, body }) => allOf([test ?? [], body].flat().map(visit))));
      }
      const { kind, uid } = formula.operator;
      const callee = kind === "defined" ? model.definitions.get(uid) : undefined;
      if (callee !== undefined && !callee.recursive && !callStack.has(formula))
        return visitCall(formula, callee);
      const hidden = [
        ...ownPicksIn(model)(formula),
        ...argumentsUsedBy(formula).flatMap(({ symbols }) => symbols),
      ];
      return (
        (kind === "parameter" ? args.get(uid) : undefined) ?? {
          ...own,
          symbols: hidden.map((symbol) => ({ ...symbol, owner: null })),
        }
      );
    });
    return visit;
  });
  return visitWith;
});

const argumentsIn: (scope: Scope) => Arguments = memoizeByIdentity((scope: Scope) => {
  const entries = [...actionArgumentsIn(scope)].map(
    ([uid, argument]) => [uid, quantifiersIn(argument.expression, argument.scope)] as const,
  );
  return entries.length === 0 ? NO_ARGUMENTS : new Map(entries);
});

const quantifiersIn = (formula: Expression, scope: Scope): Quantifiers =>
  createVisitor(scope.model)(argumentsIn(scope))(formula);

/** Returns the names of the symbols that a formula only tests. */
export const testedNamesIn = (formula: Expression, scope: Scope): readonly string[] =>
  quantifiersIn(formula, scope).symbols.flatMap(({ name, isTest }) => (isTest ? name : []));

/** Returns those of the selected symbols that a step of a formula may bind. */
export const selectedIn = (
  formula: Expression,
  selected: readonly PickSymbol[],
  scope: Scope,
): readonly PickSymbol[] =>
  quantifiersIn(formula, scope).symbols.filter(({ uid }) => hasSymbol(selected, uid));

export const hasSymbol = (symbols: readonly PickSymbol[], uid: string): boolean =>
  symbols.some((symbol) => symbol.uid === uid);

/**
 * Returns the symbols that names denote in the body of a TLA+ action. No step binds two of them with the same name:
 * a quantifier with a primed variable takes precedence over a test, and an operator over the operators that it calls.
 * A test is only a guard, unless another branch picks a value with its name.
 */
export const selectPickSymbols = (
  body: Expression,
  parameters: readonly string[],
  scope: Scope,
): readonly PickSymbol[] => {
  const { symbols, clashes } = quantifiersIn(body, scope);
  const takesPrecedence = ({ isTest, owner = body }: PickSymbol, other: PickSymbol): boolean =>
    isTest === other.isTest
      ? owner !== null &&
        selectedIn(owner, [other], scope).length > 0 &&
        !uidsBoundIn(owner, scope.model).includes(other.uid)
      : other.isTest;
  const candidates = symbols.filter(
    (symbol) =>
      !parameters.includes(symbol.name) &&
      symbols.every((other) => !clashes.has(pairKey(symbol, other)) || takesPrecedence(symbol, other)),
  );
  return candidates.filter(({ name }) => candidates.some((other) => other.name === name && !other.isTest));
};

/**
 * Returns the tests that have the name of a selected symbol, and are not selected only because their branch has several.
 * A logged value may mean any one of them.
 */
export const rivalTestsOf = (
  body: Expression,
  selected: readonly PickSymbol[],
  scope: Scope,
): readonly PickSymbol[] => {
  const { symbols, clashes } = quantifiersIn(body, scope);
  const isOpenTest = ({ isTest, uid }: PickSymbol): boolean => isTest && !hasSymbol(selected, uid);
  return symbols.filter(
    (symbol) =>
      isOpenTest(symbol) &&
      selected.some(({ name }) => name === symbol.name) &&
      symbols.every((other) => isOpenTest(other) || !clashes.has(pairKey(symbol, other))),
  );
};

/** Returns the symbols that an expression binds, without following calls. */
export const uidsBoundIn = (expression: Expression, model: SpecModel): readonly string[] => {
  const groups = expression.kind === "apply" ? expression.bound : [];
  const definitions = expression.kind === "let" ? expression.definitions : [];
  const parts = [
    ...subexpressionsOf(expression),
    ...definitions.flatMap((uid) => model.definitions.get(uid)?.body ?? []),
  ];
  return [...groups.flatMap(({ uids }) => uids), ...parts.flatMap((part) => uidsBoundIn(part, model))];
};
