import { expect, test } from "vitest";
import { RunProgress } from "./runProgress.ts";

const createProgress = ({ isTerminal = false, verbose = false, systemCount = 2 } = {}) => {
  const lines: string[] = [];
  const display = {
    progress: (text: string): void => void lines.push(text),
    progressBar: isTerminal
      ? (fraction: number, text: string): void => void lines.push(`${fraction} ${text}`)
      : undefined,
  };
  return { lines, progress: new RunProgress(display, { stepCount: 2, systemCount }, verbose) };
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

test("counts the systems that have finished each stage, unless there is only one", () => {
  const { lines, progress } = createProgress();
  progress.finish("bank", "checks");
  progress.finish("shop", "checks");
  progress.finish("bank", "self-tests");
  const single = createProgress({ systemCount: 1 });
  single.progress.finish("lamp", "checks");
  expect([...lines, ...single.lines]).toEqual([
    "bank: checks finished (1 of 2 projects)\n",
    "shop: checks finished (2 of 2 projects)\n",
    "bank: self-tests finished (1 of 2 projects)\n",
  ]);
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
