import { memoizeByIdentity } from "../../common/collections.ts";
import { collectReachable, type Expression, type SpecModel } from "./expression.ts";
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

/** Returns whether TLC may be unable to enumerate the domain of a quantifier. Null is that of an unbounded one. */
export const mayBeInfinite = (domain: Expression | null, model: SpecModel): boolean =>
  domain === null || mentionsInfiniteSet(model)(domain);

const mentionsInfiniteSet = memoizeByIdentity((model: SpecModel) =>
  memoizeByIdentity((set: Expression): boolean =>
    collectReachable([set], model).expressions.some((part) => isInfiniteSet(part, model)),
  ),
);

/** Returns whether an action may choose from an infinite set, by a quantifier or as in `x' \in Nat`. */
export const hasInfiniteChoice = (action: Expression, model: SpecModel): boolean =>
  collectReachable([action], model, ({ level }) => level < 2).expressions.some(
    (part) =>
      part.kind === "apply" &&
      [
        ...part.bound.map(({ domain }) => domain),
        ...(part.operator.name === "\\in" ? part.operands.slice(1) : []),
      ].some((domain) => mayBeInfinite(domain, model)),
  );
