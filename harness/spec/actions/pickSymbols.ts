import { memoizeByIdentity } from "../../common/collections.ts";
import { conditionalBranches, type ConditionalBranch } from "./actionContext.ts";
import {
  collectReachable,
  innerExpression,
  isConjunction,
  isDisjunction,
  subexpressionsOf,
  type Application,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";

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

/** Returns the symbols of all quantifiers with a primed variable, whether or not they can be unfolded. */
export const picksIn = (action: Expression, model: SpecModel): readonly PickSymbol[] =>
  collectReachable([action], model, ({ level }) => level < 2).expressions.flatMap((part) =>
    symbolsBoundBy(part, model),
  );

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

const quantifiersIn = memoizeByIdentity((model: SpecModel) => {
  const callStack = new Set<string>();
  const visit = memoizeByIdentity((expression: Expression): Quantifiers => {
    const formula = innerExpression(expression);
    if (formula.kind !== "apply") return anyOf([]);
    const own = { symbols: symbolsBoundBy(formula, model), clashes: new Set<string>() };
    if (own.symbols.length > 0 || isConjunction(formula)) return allOf([own, ...formula.operands.map(visit)]);
    const arms = alternativesOf(formula);
    if (arms !== null)
      return anyOf(arms.map(({ test, body }) => allOf([test ?? [], body].flat().map(visit))));
    const callee =
      formula.operator.kind === "defined" ? model.definitions.get(formula.operator.uid) : undefined;
    if (callee === undefined || callee.recursive || callStack.has(callee.uid))
      return { ...own, symbols: picksIn(formula, model).map((symbol) => ({ ...symbol, owner: null })) };
    callStack.add(callee.uid);
    const { symbols, clashes } = visit(callee.body);
    callStack.delete(callee.uid);
    return { symbols: symbols.map((symbol) => ({ owner: callee.body, ...symbol })), clashes };
  });
  return visit;
});

/** Returns the names of the symbols that a formula only tests. */
export const testedNamesIn = (formula: Expression, model: SpecModel): readonly string[] =>
  quantifiersIn(model)(formula).symbols.flatMap(({ name, isTest }) => (isTest ? name : []));

/** Returns those of the selected symbols that a step of a formula may bind. */
export const selectedIn = (
  formula: Expression,
  selected: readonly PickSymbol[],
  model: SpecModel,
): readonly PickSymbol[] =>
  quantifiersIn(model)(formula).symbols.filter(({ uid }) => hasSymbol(selected, uid));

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
  model: SpecModel,
): readonly PickSymbol[] => {
  const { symbols, clashes } = quantifiersIn(model)(body);
  const takesPrecedence = ({ isTest, owner = body }: PickSymbol, other: PickSymbol): boolean =>
    isTest === other.isTest
      ? owner !== null &&
        selectedIn(owner, [other], model).length > 0 &&
        !uidsBoundIn(owner, model).includes(other.uid)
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
  model: SpecModel,
): readonly PickSymbol[] => {
  const { symbols, clashes } = quantifiersIn(model)(body);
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
