import { groupBy } from "../../../traces/groupBy.ts";

/** The maximum number of pairs of equal items, which is quadratic for lists with few distinct items. */
const MAX_PAIRS = 200_000;

/** A common subsequence, linked from its last item. `index` is that item's position in the second list. */
interface Chain {
  readonly item: string;
  readonly index: number;
  readonly previous: Chain | undefined;
}

/**
 * Returns a longest common subsequence of two lists (Hunt and Szymanski's algorithm), or null if that would
 * take too long.
 */
export const findCommonSubsequence = (
  left: readonly string[],
  right: readonly string[],
): readonly string[] | null => {
  // The indexes descend, so that an item cannot extend a chain that it already ends.
  const indexes = groupBy([...right.keys()].reverse(), (index) => right[index]);
  if (left.reduce((sum, item) => sum + (indexes.get(item)?.length ?? 0), 0) > MAX_PAIRS) return null;
  /** For each length, the chain that ends earliest. */
  const chains: Chain[] = [];
  for (const item of left)
    for (const index of indexes.get(item) ?? []) {
      const length = countEndingBefore(chains, index);
      chains[length] = { item, index, previous: chains[length - 1] };
    }
  const items: string[] = [];
  for (let chain = chains.at(-1); chain !== undefined; chain = chain.previous) items.push(chain.item);
  return items.reverse();
};

const countEndingBefore = (chains: readonly Chain[], index: number): number => {
  let low = 0;
  let high = chains.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((chains[middle]?.index ?? index) < index) low = middle + 1;
    else high = middle;
  }
  return low;
};
