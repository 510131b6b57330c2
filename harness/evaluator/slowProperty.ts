import { IN_CFG } from "../../traces/specTerms.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { makeCall, type Expression } from "../spec/syntax/expression.ts";
import { globalDefinition } from "../spec/syntax/specModel.ts";
import { dependenciesOf } from "../spec/syntax/variablesRead.ts";
import type { LoadingFormula } from "../tlc/loading.ts";
import type { CheckedProperty } from "./properties.ts";

/** Returns a property for which TLC evaluates a constant definition, unless the steps need that definition too. */
export const propertyNeeding = (
  { name }: LoadingFormula,
  properties: readonly CheckedProperty[],
  spec: LoadedSpec,
): string | undefined => {
  const { model, behaviour } = spec;
  const uses = (roots: readonly Expression[]): boolean =>
    dependenciesOf(roots, spec)
      .symbols.values()
      .some((uid) => model.definitions.get(uid)?.name === name);
  if (uses([...behaviour.initConjuncts, behaviour.next])) return undefined;
  return properties.find((property) => {
    const definition = globalDefinition(property.name, model);
    return definition !== undefined && uses([makeCall(definition)]);
  })?.name;
};

/** Describes a property that takes nearly all of the time, so that a longer time limit is the wrong remedy. */
export const slowPropertyAdvice = (name: string, { cfg }: LoadedSpec): string =>
  `the ${cfg.invariants.includes(name) ? "invariant" : "property"} ${name} takes nearly all of the time: rewrite it so that TLC need not list a large set, or do not name it ${IN_CFG}`;
