import { failure, type Problem, type Result } from "../../../traces/problem.ts";
import { driverProblem } from "../../replay/driverFile/driverContext.ts";
import { driveWith, type LoadedDriver } from "../../replay/driverFile/loadDriver.ts";
import { withOpenPicks } from "../../replay/model/instances.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { catchProblems } from "./command.ts";

/** A started driver, and the spec with the arguments that it chooses itself left open. */
export interface DriverUnderTest {
  readonly spec: LoadedSpec;
  readonly driver: LoadedDriver;
}

export interface TestedDriver<R> {
  readonly result: Result<R>;
  /** The errors and warnings of stopping the driver. */
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** Runs a test, and stops the driver. The problems and driver errors of the test become a failure. */
export const testDriver = async <R>(
  spec: LoadedSpec,
  opened: Result<LoadedDriver>,
  run: (subject: DriverUnderTest) => Promise<R>,
): Promise<TestedDriver<R>> => {
  if (!opened.ok) return { result: opened, errors: [], warnings: [] };
  const driver = opened.value;
  const test = () => run({ spec: withOpenPicks(spec, driver.chooses ?? []), driver });
  const errors: Problem[] = [];
  const result = await catchProblems(() => driveWith(driver, test))
    .catch((error: unknown) => failure(driverProblem(error)))
    .finally(() => driver.stop().catch((error: unknown) => errors.push(driverProblem(error))));
  return { result, errors, warnings: driver.warnings ?? [] };
};
