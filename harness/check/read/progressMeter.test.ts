import { expect, test } from "vitest";
import { BYTES, ProgressMeter } from "./progressMeter.ts";

const MIB = 2 ** 20;

/** Reads 20 MiB per second from a log of 4,000 MiB, and returns what is shown. */
const show = (times: readonly number[], { isTerminal = false, isShown = true }): readonly string[] => {
  const lines: string[] = [];
  const session = {
    progress: (text: string) => void lines.push(text),
    progressBar: isTerminal ? (part: number, text: string) => void lines.push(`${part} ${text}`) : undefined,
    counter: isShown ? { validated: 0, total: 1 } : undefined,
  };
  const meter = new ProgressMeter(session, BYTES, 4000 * MIB, 0);
  for (const time of times) meter.update((20 * MIB * time) / 1000, "a.log", time);
  return lines;
};

test("prints the amount, the rate and the time left every few seconds", () => {
  expect(show([1000, 5000, 6000, 150_000, 200_000], {})).toEqual([
    "100 of 4000 MiB, 20 MiB/s, 3 min left: a.log",
    "3000 of 4000 MiB, 20 MiB/s, 50 s left: a.log",
    "4000 of 4000 MiB: a.log",
  ]);
});

test("updates a bar more often", () => {
  expect(show([100, 200, 300], { isTerminal: true })).toEqual([
    "0.001 4.0 of 4000 MiB, 20 MiB/s, 3 min left: a.log",
  ]);
});

test("shows nothing for traces that are not the user's", () => {
  expect(show([5000], { isShown: false })).toEqual([]);
});
