import type { SourceRange } from "../../tlc/messages.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { freshName } from "../syntax/scope.ts";

/**
 * A generated module has copies of the quantifiers around an action. For a symbol of such a copy, this returns its name
 * in the spec and the location of its set.
 */
export const originalChoice = (
  symbol: string,
  { shape, model }: LoadedSpec,
): { readonly symbol: string; readonly at: SourceRange } | undefined => {
  for (const { group } of shape.occurrences.flatMap(({ binders }) => binders)) {
    const uid = group.uids.find((candidate) => freshName(candidate) === symbol);
    if (uid !== undefined && group.domain !== null)
      return { symbol: model.parameters.get(uid)?.name ?? freshName(uid), at: group.domain.at };
  }
  return undefined;
};
