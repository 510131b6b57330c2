import type { ActionOccurrence } from "../spec/actions/actionContext.ts";
import { callScope } from "../spec/actions/enterFormula.ts";
import { resolveActionArgument } from "../spec/actions/actionArguments.ts";
import {
  alternativesOf,
  hasSymbol,
  selectedIn,
  symbolsBoundBy,
  type PickSymbol,
} from "../spec/actions/pickSymbols.ts";
import {
  isConjunction,
  isDisjunction,
  type Application,
  type Expression,
} from "../spec/syntax/expression.ts";
import {
  printBound,
  printDefinitions,
  printExpression,
  resolveCall,
  substitutionScope,
} from "../spec/syntax/printExpression.ts";
import { ifPrintable, scopedName, UnprintableError, type Scope } from "../spec/syntax/scope.ts";
import type { TlaValue } from "../spec/values/value.ts";

// Finds the picks of each step. A copy of the action tells PickLog.java each value as TLC binds it, and each alternative
// erases the picks that only the others make. TLC evaluates depth first, so at the end of a step the log has exactly
// its picks. The copy has the structure of the action, and therefore the same successors and branches, in the same order.

const NO_PICK = "Conf_none";
export const NO_PICK_TEXT = `"${NO_PICK}"`;

/** PickLog.java overrides these. */
export const PICK_LOG_LINES = ["Conf_SetPick(Conf_name, Conf_value) == TRUE", "Conf_GetPick(Conf_name) == 0"];

/** The prefix keeps the name from becoming one of the strings of the spec. */
const keyText = (name: string): string => `"Conf_pick_${name}"`;

/** Returns the TLA+ for the value of a pick, which must be evaluated after the action. */
export const pickText = (name: string): string => `Conf_GetPick(${keyText(name)})`;

/** Returns whether the value of `pickText` means that the step has made the pick. */
export const isPicked = (value: TlaValue): boolean => value.kind !== "string" || value.value !== NO_PICK;

interface Options {
  readonly symbols: readonly PickSymbol[];
  /** Whether to take a step for each value that satisfies a condition. TLC takes only one. */
  readonly listsAllValues?: boolean;
  /** Wraps the text of a formula on the way to the symbols, or directly inside their quantifiers. */
  readonly wrap?: (text: string, formula: Expression) => string;
}

/** Returns an action that logs the values of some of its symbols, or undefined if its body cannot be printed. */
export const withPickLog = (action: ActionOccurrence, options: Options): ActionOccurrence | undefined => {
  const { remainder } = action;
  return (
    remainder &&
    ifPrintable(
      () => ({ ...action, call: print(remainder.body, remainder.context.scope, options) }),
      undefined,
    )
  );
};

const print = (formula: Expression, scope: Scope, options: Options): string => {
  const hasPicks = selectedIn(formula, options.symbols, scope).length > 0;
  const text = hasPicks ? printUnfolded(formula, scope, options) : printExpression(formula, scope);
  return options.wrap?.(text, formula) ?? text;
};

const printUnfolded = (formula: Expression, scope: Scope, options: Options): string => {
  if (formula.kind === "substitution") return print(formula.body, substitutionScope(formula, scope), options);
  if (formula.kind === "let") {
    const definitions = printDefinitions(formula.definitions, scope);
    return `(LET ${definitions.text} IN ${print(formula.body, definitions.scope, options)})`;
  }
  if (formula.kind !== "apply") return printExpression(formula, scope);
  const printOperands = (inner: Scope): string =>
    `(${formula.operands.map((operand) => print(operand, inner, options)).join(" /\\ ")})`;
  if (isConjunction(formula)) return printOperands(scope);
  const bound = symbolsBoundBy(formula, scope.model);
  if (bound.length === 0)
    return printAlternatives(formula, scope, options) ?? printCall(formula, scope, options);
  const binders = printBound(formula.bound, scope);
  const body = bound
    .filter(({ uid }) => hasSymbol(options.symbols, uid))
    .reduce(
      (text, { uid, name }) => setPick(name, scopedName(scope, uid), text),
      printOperands(binders.scope),
    );
  return `(\\E ${binders.text} : ${body})`;
};

/** BranchObserver.java looks through this conjunction. */
const setPick = (name: string, value: string, formula: string): string =>
  `(Conf_SetPick(${keyText(name)}, ${value}) /\\ ${formula})`;

const printAlternatives = (formula: Application, scope: Scope, options: Options): string | undefined => {
  const namesIn = (part: Expression | null): readonly string[] =>
    part === null ? [] : selectedIn(part, options.symbols, scope).map(({ name }) => name);
  const arms = alternativesOf(formula)?.map(({ test, body }) => {
    const own = [test, body].flatMap(namesIn);
    const others = [...new Set(namesIn(formula))].filter((name) => !own.includes(name));
    const testText = test && print(test, scope, options);
    const repeatsTest = options.listsAllValues === true && namesIn(test).length > 0;
    const bodyText = `(${[...(repeatsTest ? [testText] : []), print(body, scope, options)].join(" /\\ ")})`;
    return {
      test: testText,
      body: others.reduce((text, name) => setPick(name, NO_PICK_TEXT, text), bodyText),
    };
  });
  if (arms === undefined) return undefined;
  if (isDisjunction(formula)) return `(${arms.map(({ body }) => body).join(" \\/ ")})`;
  return formula.operator.name === "$Case"
    ? `(CASE ${arms.map(({ test, body }) => `${test ?? "OTHER"} -> ${body}`).join(" [] ")})`
    : `(${arms.map(({ test, body }) => (test === null ? body : `IF ${test} THEN ${body}`)).join(" ELSE ")})`;
};

const printCall = (formula: Application, scope: Scope, options: Options): string => {
  const argument = resolveActionArgument(formula, scope);
  if (argument !== undefined)
    return print(argument.expression, { ...argument.scope, suffix: scope.suffix }, options);
  const call = resolveCall(formula, scope);
  if (call === undefined || call.definition.recursive) throw new UnprintableError(formula.operator.name);
  const { definition, argumentTexts } = call;
  // The suffix keeps the symbols of this copy apart from those of other copies in its arguments.
  const inner = { ...callScope(call, formula, scope), suffix: `${scope.suffix}_c` };
  const text = print(definition.body, inner, options);
  // TLC evaluates a constant once, as a value, so its quantifiers do not multiply the successors.
  const isConstant = formula.level === 0 && argumentTexts.length === 0 && !scope.texts.has(definition.uid);
  return isConstant && options.listsAllValues !== true ? `(${text} = TRUE)` : text;
};
