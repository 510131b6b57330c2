import type { ReplayEngine } from "./checkStep.ts";
import { ReplayAborted, type ReplayDriver } from "./driver.ts";
import { DriverError, PromiseError } from "./driverFile/driverContext.ts";
import type { DifferenceReason } from "./replayReport.ts";
import { runPath } from "./runPath.ts";
import { alongPath, lengthOf, type TestPath } from "./testPath.ts";

/**
 * Replays a path and returns the reasons why its last step fails, or an empty array if it passes. Returns
 * null if an earlier step fails or the driver has become unusable, which does not invalidate earlier
 * findings. For a path without steps, the initial state is checked.
 */
export const reproduceFailure = <World>(
  engine: ReplayEngine<World>,
  path: TestPath,
): readonly DifferenceReason[] | null =>
  nullIfDriverFails(() => {
    let position = 0;
    for (const { reasons } of runPath(engine, path.start, alongPath(path))) {
      if (position === lengthOf(path)) return reasons;
      position += 1;
    }
    return null;
  });

/**
 * Replays a path in a new process, as the printed command will. A late failure is attributed to the last
 * step.
 */
export const reproduceInNewProcess = <World>(
  engine: ReplayEngine<World>,
  path: TestPath,
): readonly DifferenceReason[] | null => {
  engine.driver.restart?.();
  const reasons = reproduceFailure(engine, path);
  return reasons?.length === 0 ? nullIfDriverFails(() => lateFailureReasons(engine)) : reasons;
};

/** The time after which no more new processes are started, since starting one can be slow. */
export const RESTART_BUDGET_MS = 3000;

/** Returns the paths whose last step passes in a new process. The driver may be unusable afterward. */
export const findPassingInIsolation = <World>(
  { graph, driver }: ReplayEngine<World>,
  paths: readonly TestPath[],
): ReadonlySet<TestPath> => {
  const deadline = performance.now() + RESTART_BUDGET_MS;
  const findPassing = <AnyWorld>(freshDriver: ReplayDriver<AnyWorld>): readonly TestPath[] =>
    paths.filter(
      (path, index) =>
        (index === 0 || performance.now() < deadline) &&
        reproduceInNewProcess({ graph, driver: freshDriver }, path)?.length === 0,
    );
  return new Set(paths.length === 0 ? [] : (driver.withCopy?.(findPassing) ?? findPassing(driver)));
};

/** Returns the reason for a failure that occurred after the last response, if any. */
export const lateFailureReasons = <World>({ driver }: ReplayEngine<World>): readonly DifferenceReason[] => {
  const failure = driver.lateFailure?.() ?? null;
  return failure === null ? [] : [{ kind: "failed", reason: `the implementation ${failure}` }];
};

/** Runs a path after a failure has been found, which is still reported if the driver has become unusable. */
export const nullIfDriverFails = <T>(run: () => T): T | null => {
  try {
    return run();
  } catch (error) {
    const isAsynchronous = error instanceof PromiseError;
    if (error instanceof ReplayAborted || (error instanceof DriverError && !isAsynchronous)) return null;
    throw error;
  }
};
