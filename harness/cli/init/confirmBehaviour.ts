import { joinNames } from "../../common/text.ts";
import { classifyFormulas } from "../../spec/properties/properties.ts";
import {
  collectReachable,
  isConjunction,
  locationKey,
  makeCall,
  type Definition,
  type Expression,
  type SpecModel,
} from "../../spec/syntax/expression.ts";
import { printExpression } from "../../spec/syntax/printExpression.ts";
import { ifPrintable, rootScope } from "../../spec/syntax/scope.ts";
import { globalDefinition } from "../../spec/syntax/specModel.ts";
import { usageError } from "../session/command.ts";
import type { ModelFiles } from "./chooseSpec.ts";

/**
 * Checks a line such as `SPECIFICATION Spec`, which the text of a module suggested, against the parsed spec. Fails with
 * USE040 if the names mean something else, or if the spec defines another behaviour.
 */
export const confirmBehaviour = (line: string, model: SpecModel, { specFile, cfgFile }: ModelFiles): void => {
  const refuse = (reason: string): Error =>
    usageError(
      "USE040",
      `found no cfg file for ${specFile}, and cannot tell which definitions are the behaviour: ${reason}`,
      `Create ${cfgFile}, and name the behaviour in it with SPECIFICATION, or with INIT and NEXT.`,
    );
  const names = line.split(" ").filter((_, index) => index % 2 === 1);
  const chosen = names.map((name) => {
    const definition = globalDefinition(name, model);
    if (definition === undefined) throw refuse(`${name} is not an operator at the top level of the module`);
    if (definition.parameters.length > 0) throw refuse(`${name} has parameters`);
    if (names.length === 1 && !isBehaviour(definition, model))
      throw refuse(`${name} is not of the form Init /\\ [][Next]_vars`);
    return definition;
  });
  const rivals = findRivals(chosen, model).map(({ name }) => name);
  if (rivals.length > 0)
    throw refuse(`the candidates are ${joinNames([names.join(" with "), ...rivals.toSorted()])}`);
};

const findRivals = (chosen: readonly Definition[], model: SpecModel): readonly Definition[] => {
  const safety = safetyOf(chosen, model);
  const { symbols } = collectReachable(
    chosen.map((definition) => makeCall(definition)),
    model,
  );
  const used = new Set([...symbols].map((uid) => model.definitions.get(uid)?.name));
  // A module's own formula says which of its predicates and relations belong together.
  const isOwnFormula = chosen.every(
    ({ level, body }) => level === 3 && body.kind !== "substitution" && body.at.module === model.rootModule,
  );
  return [...model.exported.values(), ...model.local.values()].filter((definition) => {
    const { name, level, parameters } = definition;
    if (used.has(name) || name.includes("!")) return false;
    if (level === 3)
      return isBehaviour(definition, model) && (safety === null || safetyOf([definition], model) !== safety);
    return (
      !isOwnFormula && parameters.length === 0 && level > 0 && name.includes(level === 1 ? "Init" : "Next")
    );
  });
};

/** Returns whether a formula has a conjunct `[][A]_v` and an initial predicate, unlike an action property. */
const isBehaviour = ({ body }: Definition, model: SpecModel): boolean => {
  const parts = collectReachable([body], model, ({ level }) => level < 3).expressions.filter(
    (part) => part.kind === "apply",
  );
  const isStep = (part: Expression): boolean => part.kind === "apply" && part.operator.name === "$SquareAct";
  return (
    parts.some(({ operands }) => operands.some(isStep)) &&
    parts.some((part) => isConjunction(part) && part.operands.some(({ level }) => level <= 1))
  );
};

/** Returns a text that is equal for behaviours which differ only in fairness, or null if there is no such text. */
const safetyOf = (definitions: readonly Definition[], model: SpecModel): string | null =>
  ifPrintable(() => {
    if (definitions.some(({ parameters }) => parameters.length > 0)) return null;
    const formulas = definitions
      .filter(({ level }) => level !== 2)
      .map((formula) => [formula.name, makeCall(formula)] as const);
    const relations = definitions.filter(({ level }) => level === 2).map((relation) => makeCall(relation));
    const { initial, state, step, temporal } = classifyFormulas(formulas, model);
    return JSON.stringify([
      initial.map(({ text }) => text),
      state.map(({ text }) => text),
      [...relations, ...step.map(({ expression }) => expression)].map((next) =>
        printExpression(next, rootScope(model)),
      ),
      temporal.map(({ part }) => locationKey(part.expression.at)),
    ]);
  }, null);
