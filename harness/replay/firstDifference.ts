import type { EdgeCover, StateGraph } from "./graph/stateGraph.ts";
import type { ReplayDriver } from "./driver.ts";
import { labelOfFinding } from "./failureGroups.ts";
import { NegativeTester } from "./negativeTests.ts";
import { runTestPaths } from "./runTestPaths.ts";
import { createSample } from "./sample.ts";
import type { Finding } from "./testPath.ts";

/**
 * Replays a graph until the implementation differs from the spec, and returns the step, or null if there is
 * no difference. `step` is null for a difference in an initial state. `includeNegative` also tests disabled
 * steps, which takes many times as long.
 */
export const firstDifference = <World>(
  { graph, cover }: { readonly graph: StateGraph; readonly cover: EdgeCover },
  driver: ReplayDriver<World>,
  includeNegative: boolean,
): { readonly step: string | null } | null => {
  const engine = { graph, driver };
  let first: Finding | undefined;
  const onFinding = (finding: Finding): never => {
    first = finding;
    throw new Error("the replay stops at the first difference");
  };
  const sample = includeNegative ? createSample(graph, undefined, 1) : { rate: 0, includes: () => false };
  const negativeTester = new NegativeTester(engine, sample, onFinding);
  try {
    runTestPaths(engine, cover, {
      onVisit: (point) => negativeTester.testState(point),
      onFinding,
      predictDisabled: () => negativeTester.predict(),
    });
    return null;
  } catch (error) {
    if (first === undefined) throw error;
    return { step: labelOfFinding(graph, first)?.text ?? null };
  }
};
