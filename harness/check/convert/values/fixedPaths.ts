import {
  isConjunction,
  symbolsUsedBy,
  type Application,
  type Expression,
  type SpecModel,
} from "../../../spec/syntax/expression.ts";
import { literalOf } from "./loggedAtoms.ts";
import type { Literal } from "./valueClass.ts";

/** The fields and tuple components that lead to a part of a value. */
export type Path = readonly Literal[];

/** Returns the parts of `x` that `CHOOSE x \in S : P` fixes with a conjunct such as `x.id = id`. */
export const fixedPaths = (
  { bound: [group], operands: [body] }: Application,
  model: SpecModel,
): readonly Path[] => {
  const uid = group?.tuple === false ? group.uids[0] : undefined;
  const pathOf = (part?: Expression): Path | undefined => {
    if (part?.kind !== "apply") return undefined;
    if (part.operator.uid === uid) return [];
    const [container, key] = part.operands;
    const path = ["$RcdSelect", "$FcnApply"].includes(part.operator.name) ? pathOf(container) : undefined;
    if (key?.kind === "string") return path && [...path, key.text];
    return key?.kind === "number" ? path && [...path, literalOf({ "#bigint": key.text })] : undefined;
  };
  const pathsIn = (part?: Expression): readonly Path[] => {
    if (part?.kind !== "apply") return [];
    if (isConjunction(part)) return part.operands.flatMap(pathsIn);
    const sides = part.operands.filter((side) => symbolsUsedBy(side, model).has(uid ?? ""));
    const path = part.operator.name === "=" && sides.length === 1 ? pathOf(sides[0]) : undefined;
    return path ? [path] : [];
  };
  return pathsIn(body);
};
