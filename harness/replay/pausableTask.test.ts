import { setTimeout } from "node:timers/promises";
import { expect, it } from "vitest";
import { ReplayAborted } from "./driver.ts";
import { runInSlices, type PausableTask } from "./pausableTask.ts";

it("runInSlices lets other work run, and takes at most one step after that work has aborted the task", async () => {
  const controller = new AbortController();
  let steps = 0;
  function* infinite(): PausableTask<never> {
    for (; ; steps += 1) yield;
  }
  const running = runInSlices(infinite(), controller.signal);
  while (steps === 0) await setTimeout(1);
  const stepsAtAbort = steps;
  controller.abort();
  await expect(running).rejects.toThrow(ReplayAborted);
  expect(steps).toBeLessThanOrEqual(stepsAtAbort + 1);
});
