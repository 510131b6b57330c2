import { freshName } from "../../spec/syntax/scope.ts";
import {
  isUsed,
  type ActionArgument,
  type ActionOccurrence,
  type Binder,
  type ArgumentConstraints,
} from "../../spec/actions/actionContext.ts";
import { printExpression } from "../../spec/syntax/printExpression.ts";
import { symbolicSetOf, symbolicText } from "../../spec/syntax/symbolicSet.ts";

/**
 * Returns the binders of an occurrence, in which Domain.java reduces each domain to the event's argument. Otherwise
 * TLC would try every element of `0..3600000`, and would fail on `Nat`.
 */
const bindersWithArguments = (
  occurrence: ActionOccurrence,
  parameters: readonly string[],
  isBound: (position: number | null) => boolean,
): readonly string[] =>
  rewriteBinders(occurrence, parameters, ({ set, operand, positions }) => {
    if (positions.every(isBound)) return null;
    if (positions.includes(null)) return set;
    const args = positions.map((position) => `Conf_a[${position ?? 0}]`);
    const [argument = ""] = args;
    if (args.length === 1)
      return `(IF Conf_Len(${argument}) = 0 THEN ${set} ELSE Conf_Matching(${operand}, ${argument}))`;
    const values = args.map((text) => `Conf_Values(${text})`);
    const areLogged = values.map((valueSet) => `${valueSet} # {}`).join(" /\\ ");
    return `(IF ${areLogged} THEN Conf_Members(${operand}, ${values.join(" \\X ")}) ELSE ${set})`;
  });

/**
 * Returns the constraints that make an occurrence match the event's arguments. A parameter that the event
 * does not log remains existentially quantified. An argument that is a name or a tuple of names is compared
 * first, which leaves few instances of the action. Any other argument, such as `m.term`, is compared last,
 * because it may only be defined where the action's guards hold. `parameters` is the order of the arguments in `Conf_a`.
 * The symbols for the positions in `bound` already have the logged values, so they are neither quantified nor compared.
 */
export const argumentConstraints = (
  occurrence: ActionOccurrence,
  parameters: readonly string[],
  bound: readonly number[] = [],
): ArgumentConstraints => {
  const isBound = (position: number | null): boolean => position !== null && bound.includes(position);
  const loggedArgs = occurrence.args.filter(
    ({ parameter }) => parameters.includes(parameter) && !isBound(parameters.indexOf(parameter) + 1),
  );
  const matchText = ({ parameter, text: value }: ActionArgument): string =>
    `Conf_Matches(${value}, Conf_a[${parameters.indexOf(parameter) + 1}])`;
  const isName = (argument: ActionArgument): boolean =>
    /^(\w+|<<\w+(, \w+)*>>)$/u.test(stripParentheses(argument));
  return {
    beforeAction: loggedArgs.filter(isName).map(matchText),
    afterAction: loggedArgs.filter((argument) => !isName(argument)).map(matchText),
    binders: bindersWithArguments(occurrence, parameters, isBound),
  };
};

const stripParentheses = ({ text }: ActionArgument): string => text.replace(/^\(+|\)+$/gu, "");

/** The set from which a binder chooses. */
interface Range {
  readonly set: string;
  readonly mayBeLarge: boolean;
  /** The same set, for an operator that need not list it. */
  readonly operand: string;
}

/** Returns undefined for a binder without a set. */
export const rangeOf = ({ group: { domain }, scope }: Binder): Range | undefined => {
  if (domain === null) return undefined;
  const set = printExpression(domain, scope);
  const mayBeLarge = symbolicSetOf(domain, scope) !== null;
  return { set, mayBeLarge, operand: mayBeLarge ? symbolicText(set) : set };
};

/** A pattern of a binder, `x` or `<<x, y>>`, and its domain. */
interface BoundPattern extends Range {
  /** The position in `Conf_a` of each symbol. It is null if events do not log the value. */
  readonly positions: readonly (number | null)[];
}

/**
 * Returns the binders of an occurrence. `domainText` provides the domain of each pattern that the step uses, or null to
 * omit the pattern.
 */
export const rewriteBinders = (
  occurrence: ActionOccurrence,
  parameters: readonly string[],
  domainText: (pattern: BoundPattern) => string | null,
): readonly string[] =>
  occurrence.binders.map((binder) => {
    const { group } = binder;
    const range = rangeOf(binder);
    if (range === undefined) return binder.text;
    const { set, mayBeLarge, operand } = range;
    const patterns = patternsOf(binder, occurrence.args, parameters).map(({ text, symbols }) => {
      const positions = group.tuple && symbols.length < 2 ? [null] : symbols.map(({ position }) => position);
      // In `\E t \in Nat : Tick(t) \/ Stop`, any element will do for Stop.
      const isIrrelevant = mayBeLarge && !isUsed(text, occurrence);
      const domain = isIrrelevant ? `Conf_Representatives(${operand})` : domainText({ ...range, positions });
      return { text, domain };
    });
    return patterns.every(({ domain }) => domain === set)
      ? binder.text
      : patterns.flatMap(({ text, domain }) => (domain === null ? [] : `${text} \\in ${domain}`)).join(", ");
  });

/** Returns the patterns of a binder, in order, each with its text in the generated module. */
export const patternsOf = (
  binder: Binder,
  args: readonly ActionArgument[],
  parameters: readonly string[],
): readonly { readonly text: string; readonly symbols: readonly BoundArgument[] }[] => {
  const symbols = boundArgumentsOf(binder, args, parameters);
  return binder.group.tuple
    ? [{ text: `<<${symbols.map(({ name }) => name).join(", ")}>>`, symbols }]
    : symbols.map((symbol) => ({ text: symbol.name, symbols: [symbol] }));
};

/** A symbol bound by an existential quantifier, and the action parameter for which it is passed. */
interface BoundArgument {
  readonly uid: string;
  readonly name: string;
  readonly parameter: string | null;
  /** The position of the parameter in `Conf_a`, starting at 1. */
  readonly position: number | null;
}

export const boundArgumentsOf = (
  { group, names }: Binder,
  args: readonly ActionArgument[],
  parameters: readonly string[],
): readonly BoundArgument[] =>
  group.uids.map((uid, index) => {
    const name = names[index] ?? freshName(uid);
    const arg = args.find((argument) => stripParentheses(argument) === name);
    const position = arg === undefined ? 0 : parameters.indexOf(arg.parameter) + 1;
    return { uid, name, parameter: arg?.parameter ?? null, position: position === 0 ? null : position };
  });
