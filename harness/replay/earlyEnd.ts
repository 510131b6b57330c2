import type { Problem } from "../../traces/problem.ts";
import { outcomeOfProblem } from "../common/verdict.ts";
import { ReplayAborted } from "./driver.ts";
import { DriverError, driverProblem, PromiseError } from "./driverFile/driverContext.ts";

/**
 * Converts an error that ends a replay early to a problem, so that the failures found so far can still be
 * reported. A driver error is rethrown if no failure has been found yet.
 */
export const earlyEndProblem = (error: unknown, hasFailures: boolean): Problem => {
  if (error instanceof ReplayAborted) return driverProblem(error);
  // A PromiseError must propagate, so that the replay restarts with the driver in a worker thread.
  if (hasFailures && error instanceof DriverError && !(error instanceof PromiseError)) return error.problem;
  throw error;
};

/** Classifies the reason for an early end: a driver bug is an error, and anything else is a warning. */
export const classifyEarlyEnd = (reason: Problem | undefined) => {
  const problems = reason === undefined ? [] : [reason];
  const isError = problems.some((problem) => outcomeOfProblem(problem) === "input");
  return isError ? { warnings: [], errors: problems } : { warnings: problems, errors: [] };
};
