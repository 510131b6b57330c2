import { memoizeByIdentity } from "../../common/collections.ts";
import { digestOf } from "../../tlc/cache/store.ts";
import { collectReachable, uidsOf, type Expression, type SpecModel } from "./expression.ts";
import { UnprintableError, type Scope } from "./scope.ts";

// In an instantiated module, ENABLED binds the primed variables of that module before anything is substituted for them
// (Specifying Systems, section 17.8). Printing the substitutes in their place means the same only if the INSTANCE
// merely renames variables. Otherwise they become parameters of a definition around ENABLED, whose names tell
// Conf_EnabledInInstance.java to treat them as such variables.

const VARIABLE_PREFIX = "Conf_variable";

/** Prints an expression in parentheses, or an operator that is passed as an argument. */
type Print = (expression: Expression, scope: Scope) => string;

/** What `withParameters` has found. */
interface Uses {
  /** The text of the substitute for each variable, by the name of its parameter. */
  readonly variables: Map<string, string>;
  /** The texts of the arguments whose expressions are not known, and which may contain such a substitute. */
  readonly opaque: string[];
}

export const printEnabled = (action: Expression, scope: Scope, print: Print): string => {
  const uses: Uses = { variables: new Map(), opaque: [] };
  if (scope.substituted.size > 0) withParameters(action, scope, uses, () => "");
  const [names, substitutes] = [[...uses.variables.keys()].join(", "), [...uses.variables.values()]];
  if (areDifferentVariables(substitutes, scope.model)) return `(ENABLED ${print(action, scope)})`;
  if (uses.opaque.length > 0)
    throw new UnprintableError(`ENABLED in an instance, with ${uses.opaque.join(", ")}`);
  const operator = `Conf_enabled_${digestOf(names, action.at).slice(0, 12)}`;
  const text = print(action, withParameters(action, scope, uses, print));
  return `(LET ${operator}(${names}) == ENABLED ${text} IN ${operator}(${substitutes.join(", ")}))`;
};

/** Returns a scope in which the substituted variables that an expression uses are parameters, also in its arguments. */
const withParameters = (expression: Expression, scope: Scope, uses: Uses, print: Print): Scope => {
  const { expressions, symbols } = collectReachable([expression], scope.model);
  const texts = new Map(scope.texts);
  for (const uid of symbols) {
    const [text, argument] = [scope.texts.get(uid), scope.expressions?.get(uid)];
    if (text === undefined) continue;
    if (expressions.some((part) => isVariable(part, uid))) {
      const name = `${VARIABLE_PREFIX}_${digestOf(uid, text).slice(0, 12)}`;
      uses.variables.set(name, text);
      texts.set(uid, name);
    } else if (argument !== undefined) {
      texts.set(
        uid,
        print(argument.expression, withParameters(argument.expression, argument.scope, uses, print)),
      );
    } else if (scope.model.definitions.has(uid)) {
      // A definition of an enclosing LET is printed again.
      texts.delete(uid);
    } else if (operatorParameters(scope.model).has(uid)) uses.opaque.push(text);
  }
  return { ...scope, texts };
};

const isVariable = (expression: Expression, uid: string): boolean =>
  expression.kind === "apply" &&
  expression.operator.uid === uid &&
  expression.operator.kind === "declared" &&
  expression.level > 0;

const operatorParameters = memoizeByIdentity(
  ({ definitions }: SpecModel): ReadonlySet<string> =>
    new Set(definitions.values().flatMap(({ parameters }) => uidsOf(parameters))),
);

const areDifferentVariables = (texts: readonly string[], { variables }: SpecModel): boolean => {
  const names = new Set(texts.map((text) => text.replaceAll(/^\(+|\)+$/g, "")));
  return names.size === texts.length && names.isSubsetOf(new Set(variables.map(({ name }) => name)));
};
