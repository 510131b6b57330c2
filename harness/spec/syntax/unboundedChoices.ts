import type { Expression, SpecModel } from "./expression.ts";

/** A definition such as `None == CHOOSE v : v \notin S`, which TLC cannot evaluate. */
export interface UnboundedChoice {
  readonly name: string;
  readonly at: Expression["at"];
  /** The entry of a cfg that makes it a model value. */
  readonly assignment: string;
  /** Whether it only asks for a value outside a set, which is what a model value is. */
  readonly isFreshValue: boolean;
}

export const findUnboundedChoices = (model: SpecModel): readonly UnboundedChoice[] =>
  [...model.definitions.values()].flatMap(({ name, uid, parameters, level, body }) => {
    if (parameters.length > 0 || level > 0 || body.kind !== "apply") return [];
    const {
      at,
      operator,
      operands: [condition],
    } = body;
    if (operator.name !== "$UnboundedChoose" || !model.visibleByModule.get(at.module)?.includes(uid))
      return [];
    const isInRoot = (model.exported.get(name) ?? model.local.get(name))?.uid === uid;
    const assignment = `${name} = ${isInRoot ? "" : `[${at.module}]`}${name}`;
    return {
      name,
      at,
      assignment,
      isFreshValue: condition?.kind === "apply" && condition.operator.name === "\\notin",
    };
  });
