import type { Problem } from "../../traces/problem.ts";
import { outcomeOfProblem } from "../verdict.ts";
import { GivenUp } from "./driver.ts";
import { DriverError, driverProblem, PromiseError } from "./driverFile/driverContext.ts";

/** Why a replay ends early. What it has found until then is reported, too; an error before that is thrown again. */
export const endingOf = (error: unknown, hasFound: boolean): Problem => {
  if (error instanceof GivenUp) return driverProblem(error);
  // A driver that turns out to be asynchronous begins again.
  if (hasFound && error instanceof DriverError && !(error instanceof PromiseError)) return error.problem;
  throw error;
};

/** Where a report has the reason: a mistake in the driver is an error, anything else a warning. */
export const endedIn = (ended: Problem | undefined) => {
  const problems = ended === undefined ? [] : [ended];
  const isError = problems.some((problem) => outcomeOfProblem(problem) === "input");
  return isError ? { warnings: [], errors: problems } : { warnings: problems, errors: [] };
};
