import { memoizeByIdentity } from "../../common/collections.ts";
import { conditionalBranches } from "../actions/actionContext.ts";
import { innerExpression, type Definition, type Expression, type SpecModel } from "./expression.ts";
import { parametersOfInstance } from "./printExpression.ts";
import { definingModule, isStandardModule } from "./specModel.ts";

/** Returns the user's operators that can be applied to logged values as `Name(value, ...)`, by name. */
export const loggableOperators = memoizeByIdentity(
  (model: SpecModel): ReadonlyMap<string, Definition> =>
    new Map(
      [...model.exported].filter(
        ([name, definition]) =>
          /^\w+(?:!\w+)*$/.test(name) &&
          !isStandardModule(definingModule(definition)) &&
          definition.parameters.every(({ arity }) => arity === 0) &&
          parametersOfInstance(definition, model).length === 0,
      ),
    ),
);

/** Returns the parameter names of an operator. A variable has none. */
export const operatorParameters = (name: string, model: SpecModel): readonly string[] =>
  model.exported.get(name)?.parameters.map((parameter) => parameter.name) ?? [];

/** Returns the TLA+ that applies an operator to the components of the tuple `operands`. */
export const applicationText = (name: string, operands: string, model: SpecModel): string => {
  const texts = operatorParameters(name, model).map((_, index) => `${operands}[${index + 1}]`);
  return texts.length === 0 ? name : `${name}(${texts.join(", ")})`;
};

const NON_BOOLEAN_OPERATORS: ReadonlySet<string> = new Set([
  ..."+ - -. * % ^ .. \\div \\o \\union \\intersect \\ :> @@ DOMAIN SUBSET UNION".split(" "),
  ..."Len Cardinality Append Tail SubSeq SelectSeq $SetEnumerate $SubsetOf $SetOfAll $Tuple".split(" "),
  ..."$RcdConstructor $FcnConstructor $Except $SetOfRcds $SetOfFcns $CartesianProd".split(" "),
]);

/** Returns whether the form of an expression shows that it has a value other than TRUE and FALSE. */
export const isNonBoolean = (
  formula: Expression,
  model: SpecModel,
  visited = new Set<Expression>(),
): boolean => {
  const expression = innerExpression(formula);
  if (visited.has(expression)) return false;
  visited.add(expression);
  const test = (part: Expression): boolean => isNonBoolean(part, model, visited);
  if (expression.kind !== "apply") return expression.kind === "number" || expression.kind === "string";
  const { operator, operands } = expression;
  if (operator.name === "'") return operands.some(test);
  const body = model.definitions.get(operator.uid)?.body;
  if (body !== undefined && body.kind !== "opaque") return test(body);
  return (
    conditionalBranches(expression)?.some((branch) => test(branch.body)) ??
    NON_BOOLEAN_OPERATORS.has(operator.name)
  );
};
