import {
  isCompleteValue,
  isPartialFunction,
  type ItfValue,
  type LoggedValue,
} from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { memoize, memoizeByIdentity } from "../../common/collections.ts";
import { isRepresentable } from "../../spec/values/comparable.ts";
import { collectReachable } from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isNonBoolean, loggableOperators, operatorParameters } from "../../spec/syntax/loggableOperators.ts";
import { definitionEffect } from "../../spec/syntax/specModel.ts";
import { fromItf } from "../../spec/values/value.ts";
import { suggestName } from "../../common/text.ts";
import { hasFraction } from "./values/loggedAtoms.ts";
import { IN_CFG } from "../../../traces/specTerms.ts";

/** Checks the predicates of an event, and the operators that it logs like variables or functions. */
export const checkOperators = (
  { where, state, before }: TraceEvent,
  spec: LoadedSpec,
): readonly Problem[] => {
  const problems: Problem[] = [];
  for (const name in where) problems.push(...checkPredicate(name, where[name] ?? {}, spec));
  for (const values of [before, state])
    for (const name in values)
      if (spec.model.exported.has(name))
        problems.push(...checkLoggedOperator(name, values[name] ?? {}, spec));
  return problems;
};

export const operatorProblem = (message: string, repair: string): Problem => ({
  code: "TRC072",
  message,
  repair,
});

const checkPredicate = (
  name: string,
  args: Readonly<Record<string, ItfValue>>,
  spec: LoadedSpec,
): readonly Problem[] => {
  const problem = factsOf(spec).predicateProblem(name);
  if (problem !== null) return [problem];
  const parameters = operatorParameters(name, spec.model);
  const extra = Object.keys(args).find((argument) => !parameters.includes(argument));
  if (extra !== undefined) {
    const repair = parameters.length > 0 ? suggestName(extra, parameters) : `Write ${name}: {}.`;
    return [operatorProblem(`the predicate ${name} has no parameter ${extra}`, repair)];
  }
  const missing = parameters.filter((parameter) => !Object.hasOwn(args, parameter));
  if (missing.length === 0) return checkOperands(name, Object.values(args), spec);
  const repair = "Log every argument, or define a predicate with fewer parameters.";
  return [operatorProblem(`the predicate ${name} lacks a value for ${missing.join(", ")}`, repair)];
};

const checkLoggedOperator = (name: string, logged: LoggedValue, spec: LoadedSpec): readonly Problem[] => {
  const problem = factsOf(spec).loggedProblem(name);
  if (problem !== null) return [problem];
  const parameters = operatorParameters(name, spec.model);
  if (parameters.length === 0) return [];
  const isPoint = (point: ItfValue): boolean => {
    const components: unknown = typeof point === "object" && "#tup" in point ? point["#tup"] : point;
    return parameters.length === 1 || (Array.isArray(components) && components.length === parameters.length);
  };
  const points = isPartialFunction(logged) ? logged["#at"].map(([point]) => point) : undefined;
  if (points?.every(isPoint) === true) return checkOperands(name, [{ "#set": points }], spec);
  const list = parameters.join(", ");
  const repair = `Write {"#at": [[${parameters.length === 1 ? list : `[${list}]`}, value]]}.`;
  return [operatorProblem(`${name}(${list}) must be logged with a value for each parameter`, repair)];
};

/** Operands are passed to TLC as values, not matched as patterns. Fractions are checked after `values` applies. */
const checkOperands = (name: string, operands: readonly ItfValue[], spec: LoadedSpec): readonly Problem[] => {
  const { ranks, modelValues } = factsOf(spec);
  const isValue = (operand: ItfValue): boolean =>
    isCompleteValue(operand) &&
    (hasFraction(operand) || isRepresentable(fromItf(operand, modelValues), ranks));
  if (operands.every(isValue)) return [];
  const repair = "Log complete values, and give the elements of a set and the keys of a function one type.";
  return [operatorProblem(`TLC cannot represent the arguments of ${name}`, repair)];
};

const factsOf = memoizeByIdentity((spec: LoadedSpec) => ({
  ranks: new Map(spec.order.map((name, rank) => [name, rank])),
  // The copy has no ambiguous names: as an operand, the name of a model value always means the model value.
  modelValues: new Set(spec.modelValues),
  predicateProblem: memoize((name: string) => predicateProblem(name, spec), String),
  loggedProblem: memoize((name: string) => loggedProblem(name, spec), String),
}));

const predicateProblem = (name: string, spec: LoadedSpec): Problem | null => {
  const { model } = spec;
  const definition = loggableOperators(model).get(name);
  if (definition === undefined)
    return model.exported.has(name) || model.local.has(name)
      ? operatorProblem(
          `${name} cannot be applied to logged values`,
          "Define a named operator that is not LOCAL and whose parameters are values.",
        )
      : operatorProblem(
          `where names ${JSON.stringify(name)}, which is not an operator of ${model.rootModule} or of definitions in the config file`,
          suggestName(name, [...loggableOperators(model).keys()]),
        );
  if (definition.level > 2)
    return operatorProblem(
      `${name} is a temporal formula, not a predicate on one step`,
      `List it under PROPERTY ${IN_CFG}.`,
    );
  if (isNonBoolean(definition.body, model))
    return operatorProblem(
      `${name} is not a predicate: its value is not TRUE or FALSE`,
      "Log its value in state, or define a predicate that compares it with an argument.",
    );
  return accessProblem(name, spec) ?? impurityProblem(name, spec);
};

const loggedProblem = (name: string, spec: LoadedSpec): Problem | null =>
  accessProblem(name, spec) ??
  (operatorParameters(name, spec.model).length > 0 ? impurityProblem(name, spec) : null);

/** A trace is data, so it must not choose a file or a command. EventGuard.java refuses the indirect calls. */
const accessProblem = (name: string, { model }: LoadedSpec): Problem | null =>
  ["io", "process"].includes(definitionEffect(model.exported.get(name)) ?? "") ? ioProblem(name, name) : null;

export const ioProblem = (name: string, operator: string): Problem =>
  operatorProblem(
    `an event cannot name ${name}: it would evaluate ${operator}, which can access files, processes or the environment`,
    `Call ${operator} with constant arguments in a definition of the spec, and use that definition.`,
  );

/** The search caches and reorders steps, which requires that an operator always gives the same result. */
export const impurityProblem = (name: string, { model }: LoadedSpec): Problem | null => {
  const roots = [model.exported.get(name)?.body ?? []].flat();
  const impure = collectReachable(roots, model)
    .expressions.flatMap((part) => ("operator" in part && model.definitions.get(part.operator.uid)) || [])
    .find((used) =>
      ["randomness", "time", "registers", "process"].includes(definitionEffect(used) ?? ""),
    )?.name;
  return impure === undefined
    ? null
    : operatorProblem(
        `${name} uses ${impure}, so it depends on more than the step`,
        "Use only constants, variables and arguments.",
      );
};
