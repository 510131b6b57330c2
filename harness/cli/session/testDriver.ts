import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { openDriver } from "../../replay/driverFile/commandDriver.ts";
import { driverProblem } from "../../replay/driverFile/driverContext.ts";
import { driverSpecInfo, driveWith, type LoadedDriver } from "../../replay/driverFile/loadDriver.ts";
import { watchSplitRelations } from "../../replay/driverFile/splitRelations.ts";
import { withOpenPicks } from "../../replay/model/instances.ts";
import { openStateFunctions } from "../../replay/stateFunctions/stateFunctions.ts";
import { splitActionsOf } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DriverReference, Project } from "../config/project.ts";
import { catchProblems } from "./command.ts";
import { stateFunctionSources } from "./openSpec.ts";
import type { Session } from "./session.ts";

export type DrivenProject = Project & { readonly driver: DriverReference };

/** Starts a system's driver for one of its models. */
export const openSpecDriver = async (
  project: DrivenProject,
  spec: LoadedSpec,
  session: Session,
  mutant?: string,
): Promise<Result<LoadedDriver>> => {
  const stateFunctions = openStateFunctions(spec, stateFunctionSources(project, spec), session);
  const splitRelations = splitActionsOf(spec);
  const opened = await openDriver(
    project.driver,
    { ...driverSpecInfo(spec), splitRelations, stateFunctions },
    { ...session, mutant },
  );
  if (!opened.ok) return opened;
  const stop = (): Promise<void> => opened.value.stop().finally(stateFunctions.close);
  const { expectStates, variablesOf } = stateFunctions;
  const { onVerdict, warnings } = watchSplitRelations(splitRelations);
  const use: LoadedDriver["use"] = (request, test) =>
    opened.value.use(request, (driver) => test({ ...driver, expectStates, onVerdict }));
  return success({
    ...opened.value,
    use,
    stop,
    variablesOf,
    get warnings() {
      return [...(opened.value.warnings ?? []), ...(mutant === undefined ? warnings() : [])];
    },
  });
};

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
