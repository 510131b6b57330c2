import type { ReplayEngine } from "../checkStep.ts";
import { breadthFirstSearch } from "../graph/stateGraph.ts";
import { findPassingInIsolation } from "../reproduce.ts";
import { SHRINK_SECONDS } from "../shrinker.ts";
import { shrinkInGraph } from "../shrinkInGraph.ts";
import { failedPathOf, type Finding } from "../testPath.ts";

/** A walk accepts every outcome that the spec allows, even if the driver does not declare it in `chooses`. */
export const mayDivert = (): boolean => true;

/**
 * Shrinks a failing walk, after which the driver may be unusable. Only one failure is reported, so any shorter
 * failure may replace the original one.
 */
export const shrinkWalk = <World>(engine: ReplayEngine<World>, finding: Finding, maxSteps: number) => {
  const deadline = performance.now() + 1000 * SHRINK_SECONDS;
  const { shortest, shrinks } = shrinkInGraph(engine, failedPathOf(engine.graph, finding), {
    searchTree: breadthFirstSearch(engine.graph),
    accepts: () => true,
    isStopped: (steps) => steps >= maxSteps || performance.now() > deadline,
    includesRandom: true,
    mayDivert,
  });
  return { shortest, shrinks, passesAlone: findPassingInIsolation(engine, [shortest.path]).size > 0 };
};
