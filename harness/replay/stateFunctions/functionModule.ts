import { failure, success, type Result } from "../../../traces/problem.ts";
import { impurityProblem } from "../../check/convert/checkOperators.ts";
import { suggestName } from "../../common/text.ts";
import type { EvaluatorModule } from "../../evaluator/module.ts";
import { findOperator, stateMembersOf, type Member } from "../../spec/actions/specSignature.ts";
import { createModelValueNames } from "../../spec/generate/moduleText.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { makeCall } from "../../spec/syntax/expression.ts";
import {
  applicationText,
  loggableOperators,
  operatorParameters,
} from "../../spec/syntax/loggableOperators.ts";
import { variablesRead } from "../../spec/syntax/variablesRead.ts";

/** A definition of the spec that a driver may report like a variable. */
export interface StateFunction {
  /** The name in the TLA+ module. */
  readonly name: string;
  readonly parameters: readonly string[];
  /** A superset of the variables on which its value depends. */
  readonly variables: readonly string[];
  /** Its type, for a Quint spec. */
  readonly member: Member | undefined;
}

/** Looks up a name that a driver has reported, and that is not a variable. Fails with DRV004. */
export const findStateFunction = (reported: string, spec: LoadedSpec): Result<StateFunction> => {
  const { model, modules } = spec;
  const refuse = (reason: string, repair: string | undefined): Result<never> =>
    failure({ code: "DRV004", message: `project returned ${reported}, which ${reason}`, repair });
  const member = findOperator(stateMembersOf(spec), reported, spec);
  const name = member?.name ?? reported;
  const functions = new Map(
    [...loggableOperators(model)].filter(
      ([key, { level }]) => level <= 1 && modules.notation?.printer.name(key) !== null,
    ),
  );
  const definition = functions.get(name);
  if (definition === undefined)
    return refuse(
      "is not a variable or state function of the spec",
      model.exported.has(name) || model.local.has(name)
        ? "Report a definition that is not LOCAL, has no primes, and takes only values as arguments."
        : suggestName(reported, [...model.variables.map((variable) => variable.name), ...functions.keys()]),
    );
  const impurity = impurityProblem(name, spec);
  if (impurity !== null) return refuse(`cannot be compared: ${impurity.message}`, impurity.repair);
  const variables = variablesRead(makeCall(definition), spec);
  return success({ name, parameters: operatorParameters(name, model), variables, member });
};

export const definitionFor = (index: number): string => `Conf_Function${index}`;

/** Returns a module that applies each of the functions to the operands that a request gives. */
export const createFunctionModule = (names: readonly string[], { model }: LoadedSpec): EvaluatorModule => ({
  name: "Conf_Functions",
  names: createModelValueNames(),
  lines: names.map(
    (name, index) => `${definitionFor(index)} == ${applicationText(name, "Conf_given", model)}`,
  ),
  init: "FALSE",
  properties: [],
  isPure: true,
  countsLevels: false,
});
