/** Specifies how candidates are tested, and how many at a time. */
interface MinimizeOptions<T> {
  /** Tests a batch of candidates. Returns whether each still has the property, or null if that is unknown. */
  readonly test: (candidates: readonly (readonly T[])[]) => Promise<readonly (boolean | null)[]>;
  /** The maximum total number of items in one batch. A batch always contains at least one candidate. */
  readonly maxItems: number;
  /**
   * Whether to remove only single items, and to combine ever more removals until that fails, because the cost of a
   * test may grow exponentially with the removed items.
   */
  readonly oneByOne: boolean;
  /** Called between tests. If it returns true, the current result is returned. */
  readonly shouldStop: () => boolean;
  /** Called with each smaller result. */
  readonly onReduced?: (items: readonly T[]) => void;
}

/**
 * Minimizes a list by delta debugging. Each round tries to remove contiguous chunks, largest first, and then
 * tries to combine the removals that succeed individually. The result is 1-minimal: removing any single item
 * loses the property. `isMinimal` is false if a test was skipped or inconclusive.
 */
export const minimize = async <T>(
  items: readonly T[],
  options: MinimizeOptions<T>,
): Promise<{ readonly items: readonly T[]; readonly isMinimal: boolean }> => {
  let current = items;
  let maxChunkSize = options.oneByOne ? 1 : items.length;
  for (;;) {
    const { successfulRemovals, isMinimal } = await findRemovals(current, maxChunkSize, options);
    if (successfulRemovals.length === 0) return { items: current, isMinimal };
    maxChunkSize = Math.max(...successfulRemovals.map(({ start, end }) => end - start));
    current = applyRemovals(current, await combineRemovals(current, successfulRemovals, options));
    options.onReduced?.(current);
  }
};

/** A half-open range of items to remove. */
export interface Removal {
  readonly start: number;
  readonly end: number;
}

/** Returns the first non-overlapping removals found that each succeed individually. */
const findRemovals = async <T>(
  items: readonly T[],
  maxChunkSize: number,
  { test, maxItems, shouldStop }: MinimizeOptions<T>,
): Promise<{ readonly successfulRemovals: readonly Removal[]; readonly isMinimal: boolean }> => {
  let isMinimal = true;
  const batchSize = Math.max(1, Math.floor(maxItems / Math.max(1, items.length)));
  const removals = chunkRemovals(items.length, maxChunkSize);
  for (let from = 0; from < removals.length; from += batchSize) {
    if (shouldStop()) return { successfulRemovals: [], isMinimal: false };
    const batch = removals.slice(from, from + batchSize);
    const verdicts = await test(batch.map((removal) => applyRemovals(items, [removal])));
    const successfulRemovals = batch.filter((_, index) => verdicts[index] === true);
    if (successfulRemovals.length > 0)
      return { successfulRemovals: selectDisjoint(successfulRemovals), isMinimal };
    isMinimal &&= !verdicts.includes(null);
  }
  return { successfulRemovals: [], isMinimal: isMinimal && !shouldStop() };
};

const chunkRemovals = (length: number, maxChunkSize: number): readonly Removal[] => {
  const removals: Removal[] = [];
  for (let size = Math.min(maxChunkSize, length); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let start = 0; start < length; start += size)
      removals.push({ start, end: Math.min(length, start + size) });
  return removals;
};

const selectDisjoint = (removals: readonly Removal[]): readonly Removal[] => {
  const selected: Removal[] = [];
  for (const removal of removals)
    if (selected.every(({ start, end }) => removal.end <= start || end <= removal.start))
      selected.push(removal);
  return selected;
};

/**
 * Returns the most removals that succeed together, out of all of them, the first half, and so on. The first removal is
 * known to succeed.
 */
const combineRemovals = async <T>(
  items: readonly T[],
  removals: readonly Removal[],
  { test, shouldStop, oneByOne }: MinimizeOptions<T>,
): Promise<readonly Removal[]> => {
  if (removals.length === 1) return removals;
  const choices: (readonly Removal[])[] = [];
  for (let count = removals.length; count > 1; count = count >> 1) choices.push(removals.slice(0, count));
  const rounds = oneByOne ? choices.toReversed().map((choice) => [choice]) : [choices];
  let combined: readonly Removal[] = removals.slice(0, 1);
  for (const round of rounds) {
    if (shouldStop()) break;
    const verdicts = await test(round.map((choice) => applyRemovals(items, choice)));
    const largestChoice = round.find((_, index) => verdicts[index] === true);
    if (largestChoice === undefined) break;
    combined = largestChoice;
  }
  return combined;
};

export const applyRemovals = <T>(items: readonly T[], removals: readonly Removal[]): readonly T[] => {
  const isRemoved = new Uint8Array(items.length);
  for (const { start, end } of removals) isRemoved.fill(1, start, end);
  return items.filter((_, index) => isRemoved[index] === 0);
};
