import { symbolsUsedBy, type Application, type Expression, type SpecModel } from "./expression.ts";

/** A definition such as `None == CHOOSE v : v \notin S`, which TLC cannot evaluate. */
export interface UnboundedChoice {
  readonly name: string;
  readonly at: Expression["at"];
  /** The entry of a cfg that makes it a model value. */
  readonly assignment: string;
  /** False if the root module has the definition only through an INSTANCE, or not at all. */
  readonly isInRoot: boolean;
  /** Whether it only asks for a value outside a set, which is what a model value is. */
  readonly isFreshValue: boolean;
}

export const findUnboundedChoices = (model: SpecModel): readonly UnboundedChoice[] =>
  [...model.definitions.values()].flatMap(({ name, uid, parameters, level, body }) => {
    if (parameters.length > 0 || level > 0 || body.kind !== "apply") return [];
    const { at, operator } = body;
    if (operator.name !== "$UnboundedChoose" || !model.visibleByModule.get(at.module)?.includes(uid))
      return [];
    const isInRoot = (model.exported.get(name) ?? model.local.get(name))?.uid === uid;
    const assignment = `${name} = ${isInRoot ? "" : `[${at.module}]`}${name}`;
    return { name, at, assignment, isInRoot, isFreshValue: asksForFreshValue(body, model) };
  });

/** Recognizes `CHOOSE v : v \notin S`, where `S` does not depend on `v`. */
const asksForFreshValue = ({ bound, operands: [condition] }: Application, model: SpecModel): boolean => {
  const [uid, ...others] = bound.flatMap(({ uids, tuple }) => (tuple ? [] : uids));
  if (others.length > 0 || condition?.kind !== "apply" || condition.operator.name !== "\\notin") return false;
  const [element, set] = condition.operands;
  return (
    element?.kind === "apply" &&
    element.operator.uid === uid &&
    set !== undefined &&
    !symbolsUsedBy(set, model).has(uid)
  );
};
