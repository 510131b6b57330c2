import { setImmediate } from "node:timers/promises";
import { CORPUS } from "./corpus.ts";
import { drawDimensions } from "./dimensions.ts";
import type { Restart } from "./operator.ts";
import { simulateServers } from "./simulateServers.ts";

export interface FailedSchedule {
  readonly seed: number;
  readonly violation: string;
}

export interface MonitoredSchedules {
  readonly failed?: FailedSchedule;
  readonly restarts: readonly Restart[];
}

/**
 * Runs the monitored schedules of the corpus up to the first that fails. Several threads share the work through `next`,
 * the index of the next schedule. The smallest seed among their results is the same in every run.
 */
export const runMonitoredSchedules = async (
  next: Int32Array,
  signal?: AbortSignal,
): Promise<MonitoredSchedules> => {
  const restarts: Restart[] = [];
  for (;;) {
    await setImmediate(undefined, { signal });
    const seed = CORPUS.monitored[Atomics.add(next, 0, 1)];
    if (seed === undefined) return { restarts };
    const { cluster, operator } = await simulateServers(drawDimensions(seed));
    const [violation] = cluster.violations;
    if (violation !== undefined) return { failed: { seed, violation }, restarts };
    restarts.push(...operator.restarts);
  }
};

/**
 * Repeats the earliest of the failed schedules with `record`, which writes its trace and returns its failures. A fault
 * that depends on state outside the cluster may not recur, and is reported all the same.
 */
export const repeatEarliest = async (
  results: readonly (FailedSchedule | undefined)[],
  record: (seed: number) => Promise<readonly string[]>,
  report: (failure: string) => readonly string[],
): Promise<readonly string[]> => {
  const [first] = results
    .filter((result) => result !== undefined)
    .sort((left, right) => left.seed - right.seed);
  if (first === undefined) return [];
  const failures = await record(first.seed);
  return failures.length > 0
    ? failures
    : report(
        `seed ${first.seed}, which passed when it was repeated, so the code keeps state between runs: ${first.violation}`,
      );
};
