import type { EdgeCover } from "./graph/cover.ts";
import type { StateGraph } from "./graph/stateGraph.ts";
import type { ReplayDriver } from "./driver.ts";
import { labelOfFinding } from "./failureGroups.ts";
import { NegativeTester } from "./negativeTests.ts";
import type { PausableTask } from "./pausableTask.ts";
import { findFailingWalk } from "./random/walksAfterCover.ts";
import { runTestPathsTask } from "./runTestPaths.ts";
import { createSample } from "./sample.ts";
import type { Finding } from "./testPath.ts";

export interface DifferenceSearch {
  /** Whether to also test disabled steps, which takes many times as long. */
  readonly negativeTests?: boolean;
  /** If set, random walks follow, with this number of steps or the default. */
  readonly walks?: { readonly steps: number | undefined };
  /** The number of steps after which the replay gives up. */
  readonly maxSteps?: number;
}

/**
 * Replays a graph until the implementation differs from the spec, and returns the step, or null if it finds
 * no difference. `step` is null for a difference in an initial state.
 */
export function* firstDifference<World>(
  { graph, cover }: { readonly graph: StateGraph; readonly cover: EdgeCover },
  driver: ReplayDriver<World>,
  { negativeTests = false, walks, maxSteps = Infinity }: DifferenceSearch = {},
): PausableTask<{ readonly step: string | null; readonly isInWalk?: true } | null> {
  const engine = { graph, driver };
  let first: Finding | undefined;
  const onFinding = (finding: Finding): never => {
    first = finding;
    throw new Error("the replay stops at the first difference");
  };
  const sample = negativeTests
    ? createSample(graph, undefined, 1)
    : { pairs: 0, rate: 0, includes: () => false };
  const negativeTester = new NegativeTester(engine, sample, onFinding);
  try {
    const task = runTestPathsTask(engine, cover, {
      onVisit: (point) => negativeTester.testState(point),
      onFinding,
      predictDisabled: () => negativeTester.predict(),
    });
    let next = task.next();
    for (let steps = 1; steps < maxSteps && next.done !== true; steps += 1) {
      yield;
      next = task.next();
    }
    if (walks === undefined || next.done !== true) return null;
    const request = { ...walks, seed: 1, sample, isUncertain: next.value.isUncertain };
    const { finding } = yield* findFailingWalk(engine, request);
    return finding && { step: labelOfFinding(graph, finding)?.text ?? null, isInWalk: true };
  } catch (error) {
    if (first === undefined) throw error;
    return { step: labelOfFinding(graph, first)?.text ?? null };
  }
}
