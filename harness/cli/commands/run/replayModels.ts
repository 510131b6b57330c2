import path from "node:path";
import { partitionResults, type Problem } from "../../../../traces/problem.ts";
import { openDriver } from "../../../replay/driverFile/commandDriver.ts";
import { driverProblem } from "../../../replay/driverFile/driverContext.ts";
import { driveAndStop, driverSpecInfo } from "../../../replay/driverFile/loadDriver.ts";
import { buildGraph, type BuiltGraph } from "../../../replay/graph/graph.ts";
import { unfinishedProblem } from "../../../replay/graph/tlcStage.ts";
import type { ProjectReport } from "../../../report/report.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { mapConcurrently, type TlcSession } from "../../../tlc/job.ts";
import { withDefaultSignalHandling } from "../../../tlc/shutdown.ts";
import { applyAcknowledgements } from "../../../warnings.ts";
import type { Project } from "../../config/project.ts";
import { catchProblems, commandError, failOn, orFail } from "../../session/command.ts";
import { openSpec } from "../../session/openProject.ts";
import { createGraphRequest, type Session } from "../../session/session.ts";
import { specForDriver } from "../../session/specForDriver.ts";
import { replayBuiltGraph } from "../replay/replay.ts";
import { commandForProject, inSubdirectory, isAborted, runExclusively } from "./projectSession.ts";
import type { ReplayModel } from "./workUnits.ts";

/** The state graph of a named model. */
export interface ModelGraph {
  readonly name: string;
  readonly spec: LoadedSpec;
  readonly builtGraph: BuiltGraph;
}

/** Builds the state graphs that replays and mutation testing use. */
export const buildModelGraphs = async (
  project: Project,
  models: readonly ReplayModel[],
  session: Session,
) => {
  const build = async ({ name, ...source }: ReplayModel): Promise<ModelGraph> => {
    const modelSession = { ...inSubdirectory(session, name), jobs: 1 };
    if (isAborted(session))
      throw commandError(unfinishedProblem("the run was stopped", modelSession.runDir, "Run it again."));
    session.progress(`building the state graph of ${name}`);
    const loadedSpec = orFail(await openSpec(source, modelSession));
    const spec = await specForDriver(loadedSpec, project, modelSession);
    const builtGraph = orFail(await buildGraph(spec, modelSession, createGraphRequest(spec, modelSession)));
    // An incomplete graph cannot show that an action is disabled.
    failOn(...builtGraph.problems);
    return { name, spec, builtGraph };
  };
  return partitionResults(
    await mapConcurrently(models, session.jobs, (model) => catchProblems(() => build(model))),
  );
};

/** Replays each state graph against the system's driver. */
export const replayGraphs = async (project: Project, graphs: readonly ModelGraph[], session: TlcSession) => {
  const reports: ProjectReport["replays"][number][] = [];
  const problems: Problem[] = [];
  for (const { name, spec, builtGraph } of graphs) {
    if (project.driver === null || isAborted(session)) break;
    session.progress(`replaying ${name}`);
    const loaded = await openDriver(project.driver, driverSpecInfo(spec), session);
    if (!loaded.ok) {
      if (!isAborted(session)) problems.push(...loaded.problems);
      break;
    }
    const driver = loaded.value;
    const commandFor = (testPath: string | null): string =>
      commandForProject("replay", project, {
        "--cfg": path.relative(process.cwd(), spec.cfgFile),
        "--path": testPath ?? undefined,
      });
    const options = { commandFor, progress: session.progress, signal: session.signal };
    // Keep the result of the replay even if the driver fails to stop.
    const stop = () => driver.stop().catch((error: unknown) => void problems.push(driverProblem(error)));
    const result = await runExclusively(() =>
      driveAndStop({ ...driver, stop }, () =>
        withDefaultSignalHandling(() => replayBuiltGraph(builtGraph, { spec, driver }, options)),
      ),
    );
    if (!result.ok) {
      problems.push(...result.problems);
      continue;
    }
    const report = result.value;
    problems.push(...(report.errors ?? []));
    const warnings = applyAcknowledgements(
      [...report.warnings, ...(driver.warnings ?? [])],
      project.acknowledge,
    );
    reports.push({ ...report, warnings, name });
  }
  return { reports, problems };
};
