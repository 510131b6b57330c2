import { memoizeByIdentity } from "../common/collections.ts";
import type { Expression } from "../spec/syntax/expression.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { monitorsOf } from "../spec/properties/monitors.ts";
import { propertiesOf, type Property } from "../spec/properties/properties.ts";
import { variablesRead } from "../spec/syntax/variablesRead.ts";

/** A property of the cfg, or a part of one, in the form in which the evaluator checks it. */
export interface CheckedProperty {
  readonly name: string;
  readonly kind: "initial" | "state" | "step" | "monitor";
  /** A superset of the variables on which the property depends. */
  readonly variables: readonly string[];
  /** Returns the TLA+ lines that define the property under the given name. */
  readonly define: (name: string) => readonly string[];
}

export const checkedProperties = memoizeByIdentity((spec: LoadedSpec): readonly CheckedProperty[] => {
  const dependenciesOf = (expressions: readonly (Expression | undefined)[]): readonly string[] => [
    ...new Set(expressions.flatMap((expression) => (expression ? variablesRead(expression, spec) : []))),
  ];
  const conditions = (kind: CheckedProperty["kind"], properties: readonly Property[]) =>
    properties.map(({ name, text, expression, subscript }): CheckedProperty => ({
      name,
      kind,
      variables: dependenciesOf([expression, subscript]),
      define: (operatorName) => [`${operatorName} == IF (${text}) THEN TRUE ELSE FALSE`],
    }));
  const { initial, state, step } = propertiesOf(spec.cfg, spec.model);
  const monitors = monitorsOf(spec.cfg, spec.model).map(
    ({ name, expression, definitions, start, resume, next }): CheckedProperty => ({
      name,
      kind: "monitor",
      variables: dependenciesOf([expression]),
      define: (operatorName) => [
        ...definitions,
        `${operatorName} == ${next("Conf_given")}`,
        `${operatorName}Start == ${start}`,
        `${operatorName}Resume == ${resume}`,
      ],
    }),
  );
  return [
    ...conditions("initial", initial),
    ...conditions("step", step),
    ...conditions("state", state),
    ...monitors,
  ];
});
