import { expect, test } from "vitest";
import { RunProgress } from "./runProgress.ts";

const createProgress = ({ isTerminal = false, verbose = false } = {}) => {
  const lines: string[] = [];
  const display = {
    progress: (text: string): void => void lines.push(text),
    progressBar: isTerminal
      ? (fraction: number, text: string): void => void lines.push(`${fraction} ${text}`)
      : undefined,
  };
  return { lines, progress: new RunProgress(display, 2, verbose) };
};

const runTwoSteps = (progress: RunProgress): void => {
  progress.beginStep("shop", "model checking", 0);
  progress.detail("shop", "model checking Shop.cfg", 1);
  progress.beginStep("bank", "trace validation", 2);
  progress.detail("bank", "recording traces", 3);
};

test("prints one line for each system, and the steps and details only if it is verbose", () => {
  const quiet = createProgress();
  runTwoSteps(quiet.progress);
  quiet.progress.beginStep("shop", "trace validation", 4);
  expect(quiet.lines).toEqual(["shop: started", "bank: started"]);
  const verbose = createProgress({ verbose: true });
  runTwoSteps(verbose.progress);
  expect(verbose.lines).toHaveLength(4);
});

test("shows everything next to the bar on a terminal, except for a message that must stay", () => {
  const { lines, progress } = createProgress({ isTerminal: true });
  runTwoSteps(progress);
  progress.detail("bank", "copy this\n");
  expect(lines).toEqual([
    "0 shop: model checking",
    "0 shop: model checking Shop.cfg",
    "0.5 bank: trace validation",
    "0.5 bank: recording traces",
    "bank: copy this\n",
  ]);
});

test("prints a detail or a step after a long silence, and always prints a message", () => {
  const { lines, progress } = createProgress();
  progress.beginStep("shop", "trace validation", 0);
  for (const seconds of [10, 61, 70, 122]) progress.detail("shop", `after ${seconds} s`, seconds * 1000);
  progress.message("shop", "from the recorder", 122_001);
  progress.beginStep("shop", "mutation testing", 183_000);
  expect(lines.slice(1)).toEqual([
    "shop: after 61 s",
    "shop: after 122 s",
    "shop: from the recorder",
    "shop: mutation testing (step 2 of 2)",
  ]);
});
