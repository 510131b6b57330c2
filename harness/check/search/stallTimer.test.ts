import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { NEVER_STALLS, StallTimer, type StallPolicy } from "./stallTimer.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Reports progress once a second for 100 seconds, and returns the second in which the search is stopped. */
const stopTime = (
  policy: StallPolicy,
  progressAt: (second: number) => readonly [run: number, advances: number],
): number | undefined => {
  const onStall = vi.fn<() => void>();
  const timer = new StallTimer(policy, onStall);
  for (let second = 0; second < 100; second++) {
    if (onStall.mock.calls.length > 0) return second;
    const [run, advances] = progressAt(second);
    timer.update({ run, advances, matched: 0, moves: 1000 * second });
    vi.advanceTimersByTime(1000);
  }
  return undefined;
};

const POLICY: StallPolicy = { timeoutMs: 3000, latestMs: 60_000 };

test("a search that only makes moves is stopped", () => {
  expect(stopTime(POLICY, () => [0, 0])).toBe(3);
  expect(stopTime(NEVER_STALLS, () => [0, 0])).toBeUndefined();
});

test("progress counts even if the whole run has matched nothing more", () =>
  expect(stopTime(POLICY, (second) => [0, second])).toBeUndefined());

test("the more work a search would lose, the longer it may stall", () =>
  expect(stopTime(POLICY, (second) => [0, Math.min(second, 10)])).toBe(30));

test("the work on earlier runs is not lost, and does not count", () =>
  expect(stopTime(POLICY, (second) => (second < 10 ? [0, second] : [1, 0]))).toBe(13));

test("a search is not stopped if too little time remains to repeat it", () =>
  expect(stopTime(POLICY, (second) => [0, Math.min(second, 21)])).toBeUndefined());

test("after this thread was blocked, the waiting progress is read first", () => {
  const timer = new StallTimer(POLICY, () => undefined);
  timer.update({ run: 0, advances: 0, matched: 0, moves: 0 });
  const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 9000);
  vi.advanceTimersToNextTimer();
  expect(timer.isStalled).toBe(false);
  vi.advanceTimersToNextTimer();
  expect(timer.isStalled).toBe(true);
  clock.mockRestore();
});
