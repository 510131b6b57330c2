import { failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import { createModelDriveRequest } from "../../../replay/driveRequest.ts";
import { driveAndStop } from "../../../replay/driverFile/loadDriver.ts";
import { writePathFile } from "../../../replay/simulation/pathFile.ts";
import { replaySimulation } from "../../../replay/simulation/replaySimulation.ts";
import { withSimulator, type SimulationRequest } from "../../../replay/simulation/simulate.ts";
import { simulationReplayReport } from "../../../replay/simulation/simulationReport.ts";
import type { CoveragePart } from "../../../report/projectCoverage.ts";
import type { NamedSimulation } from "../../../report/report.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { applyAcknowledgements } from "../../../common/warnings.ts";
import type { ProjectModel } from "../../config/project.ts";
import { openSpec } from "../../session/openSpec.ts";
import type { Session } from "../../session/session.ts";
import { specForDriver } from "../../session/specForDriver.ts";
import { openSpecDriver, type DrivenProject, type DriverUnderTest } from "../../session/testDriver.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import { createSimulationRequest, simulateDriver } from "../replay/simulate.ts";
import { coverageOfBehaviours } from "./coverageParts.ts";
import { commandForProject, isAborted, replayCommand, testDriverExclusively } from "./projectSession.ts";

/** A simulation that has run, with the spec under the driver's names. */
export interface SimulatedModel {
  readonly spec: LoadedSpec;
  readonly request: SimulationRequest;
  readonly report: NamedSimulation;
  readonly coverage: CoveragePart;
}

/** Tests a system's driver with the random behaviours that a model asks for. */
export const simulateModel = async (
  project: DrivenProject,
  model: ProjectModel,
  endsAtFailure: boolean,
  session: Session,
): Promise<{ readonly simulated?: SimulatedModel; readonly problems: readonly Problem[] }> => {
  if (isAborted(session)) return { problems: [] };
  const { name } = model;
  session.progress(`simulating ${name}`);
  const loaded = await openSpec(project, model, session);
  if (!loaded.ok) return loaded;
  const named = specForDriver(loaded.value, project);
  if (!named.ok) return named;
  const request = createSimulationRequest(model, session);
  const run = async (subject: DriverUnderTest): Promise<SimulatedModel> => {
    const { spec } = subject;
    const result = await simulateDriver({ ...subject, session }, request, {
      endsAtFailure,
      acknowledge: project.acknowledge,
      // `run` does not change the project, so the path does not become a regression test.
      save: async (saved) => {
        const file = await writePathFile(session.runDir, saved, spec);
        return { file, command: commandForProject("replay", project, { "--path": file }) };
      },
      commandFor: (flags) => replayCommand(project, spec, flags),
    });
    const report = {
      ...simulationReplayReport(await addReplaySides(result, { spec, session, project })),
      name,
    };
    return { spec, request, report, coverage: coverageOfBehaviours(spec, result.tally, "simulation") };
  };
  const { result, errors, warnings } = await testDriverExclusively(project, named.value, session, run);
  if (!result.ok) return { problems: [...errors, ...result.problems] };
  const { report } = result.value;
  const allWarnings = [...report.warnings, ...applyAcknowledgements(warnings, project.acknowledge)];
  return {
    simulated: { ...result.value, report: { ...report, warnings: allWarnings } },
    problems: [...errors, ...report.errors],
  };
};

/** Returns the number of the first behaviour that a mutant fails, if any, and whether it reached an initial state. */
export const simulateMutant = async (
  project: DrivenProject,
  mutant: string,
  { spec, request }: SimulatedModel,
  session: Session,
): Promise<{ readonly result: Result<number | undefined>; readonly hasStarted: boolean }> => {
  let hasStarted = false;
  const opened = await openSpecDriver(project, spec, session, mutant);
  if (!opened.ok) return { result: opened, hasStarted };
  const simulate = () =>
    withSimulator(spec, session, request, (generator) =>
      opened.value.use(createModelDriveRequest(spec), async (driver) => {
        const { start } = await generator.walk({ number: 1, length: 0 });
        driver.project(driver.initial(start.values));
        hasStarted = true;
        return replaySimulation(generator, driver, { ...request, endsAtFailure: true }, session);
      }),
    );
  const driven = await driveAndStop(opened.value, simulate);
  const outcome = driven.ok ? driven.value : driven;
  if (!outcome.ok) return { result: outcome, hasStarted };
  const { findings, replayed } = outcome.value;
  const [finding] = findings.failures.values();
  const problems = finding === undefined ? replayed.problems.concat(replayed.endReason ?? []) : [];
  return { result: problems.length > 0 ? failure(...problems) : success(finding?.number), hasStarted };
};
