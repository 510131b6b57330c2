/** Returns the index of the transition that `Take#2` means. Paths of older versions also number the repetitions of one. */
export const indexOfOrdinal = (ordinal: number, transitions: number): number =>
  transitions === 1 ? Math.min(ordinal - 1, 0) : ordinal - 1;
