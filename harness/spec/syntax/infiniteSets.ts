import type { Expression, SpecModel } from "./expression.ts";
import { isStandardModule } from "./specModel.ts";

const INFINITE_SETS: ReadonlySet<string> = new Set(["STRING", "Nat", "Int", "Real", "Seq"]);

/**
 * Returns whether an expression is one of the standard infinite sets, directly or through definitions and the
 * overrides of the cfg.
 */
export const isInfiniteSet = (
  set: Expression,
  model: SpecModel,
  visited: readonly string[] = [],
): boolean => {
  if (set.kind !== "apply" || visited.includes(set.operator.uid)) return false;
  const { kind, name, uid } = set.operator;
  const body = model.definitions.get(uid)?.body;
  if (kind === "builtin" || (body?.kind === "opaque" && isStandardModule(body.at.module)))
    return INFINITE_SETS.has(name);
  return body !== undefined && isInfiniteSet(body, model, [...visited, uid]);
};
