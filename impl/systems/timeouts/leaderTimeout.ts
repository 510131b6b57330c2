/** A follower that waits for a day never times out. */
const MAX_SILENCE_MS = 86_400_000;

/**
 * Checks that a follower times out exactly when its leader has been silent for `expectedMs`. Otherwise it returns the
 * actual timeout, in the words that follow "the leader timeout".
 */
export const checkLeaderTimeout = (
  timesOutAfter: (silenceMs: number) => boolean,
  expectedMs: number,
): string | undefined => {
  if (!timesOutAfter(expectedMs - 1) && timesOutAfter(expectedMs)) return undefined;
  if (!timesOutAfter(MAX_SILENCE_MS)) return `never expires, expected ${expectedMs} ms`;
  let [tooShort, enough] = [-1, MAX_SILENCE_MS];
  while (enough - tooShort > 1) {
    const middle = Math.floor((tooShort + enough) / 2);
    if (timesOutAfter(middle)) enough = middle;
    else tooShort = middle;
  }
  return `is ${enough} ms, expected ${expectedMs} ms`;
};
