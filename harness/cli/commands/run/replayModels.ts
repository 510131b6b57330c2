import path from "node:path";
import { partitionResults, type Problem } from "../../../../traces/problem.ts";
import { openDriver } from "../../../replay/driverFile/commandDriver.ts";
import { driverSpecInfo } from "../../../replay/driverFile/loadDriver.ts";
import { buildGraph, type BuiltGraph } from "../../../replay/graph/graph.ts";
import { unfinishedProblem } from "../../../replay/model/stopProblems.ts";
import type { ProjectReport } from "../../../report/report.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { mapConcurrently } from "../../../tlc/job.ts";
import { applyAcknowledgements } from "../../../warnings.ts";
import type { Project } from "../../config/project.ts";
import { catchProblems, commandError, failOn, orFail } from "../../session/command.ts";
import { openSpec } from "../../session/openProject.ts";
import { createGraphRequest, type Session } from "../../session/session.ts";
import { specForDriver, type DriverNaming } from "../../session/specForDriver.ts";
import { testDriver, type Attempt } from "../../session/testDriver.ts";
import { walkStepsFromEnvironment } from "../../../replay/random/walkSteps.ts";
import { replayBuiltGraph } from "../replay/replay.ts";
import { commandForProject, inSubdirectory, isAborted, runExclusively } from "./projectSession.ts";
import type { ReplayModel } from "./workUnits.ts";
import { modelFlags } from "../../session/quintOptions.ts";

/** The state graph of a named model. */
export interface ModelGraph extends DriverNaming {
  readonly name: string;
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
    const naming = await specForDriver(loadedSpec, project);
    return { name, ...naming, builtGraph: await buildCompleteGraph(naming.spec, modelSession) };
  };
  return partitionResults(
    await mapConcurrently(models, session.jobs, (model) => catchProblems(() => build(model))),
  );
};

const buildCompleteGraph = async (spec: LoadedSpec, session: Session): Promise<BuiltGraph> => {
  const builtGraph = orFail(await buildGraph(spec, session, createGraphRequest(spec, session)));
  // An incomplete graph cannot show that an action is disabled.
  failOn(...builtGraph.problems);
  return builtGraph;
};

/**
 * Replays the state graphs of this shard against the system's driver, and returns all graphs under the driver's
 * names. A graph whose names are a guess is replayed in any shard, because wrong names would kill every mutant. So is
 * that of a Quint spec, whose labels depend on the driver's `chooses`.
 */
export const replayGraphs = async (
  project: Project,
  givenGraphs: readonly ModelGraph[],
  isInShard: (graph: ModelGraph) => boolean,
  session: Session,
) => {
  const { driver: reference } = project;
  const graphs = [...givenGraphs];
  const reports: ProjectReport["replays"][number][] = [];
  const problems: Problem[] = [];
  for (const [index, graph] of givenGraphs.entries()) {
    if (reference === null || isAborted(session)) break;
    const dependsOnDriver =
      graph.guess !== undefined ||
      (graph.spec.modules.quint !== undefined && Object.keys(project.mutants).length > 0);
    if (!isInShard(graph) && !dependsOnDriver) continue;
    const { name } = graph;
    session.progress(`replaying ${name}`);
    const walkSteps = walkStepsFromEnvironment(process.env);
    if (!walkSteps.ok) return { reports, problems: [...problems, ...walkSteps.problems], graphs };
    const open = (spec: LoadedSpec) => openDriver(reference, driverSpecInfo(spec), session);
    const commandFor = (testPath: string | null): string =>
      commandForProject("replay", project, {
        ...modelFlags(graph.spec, (file) => path.relative(process.cwd(), file)),
        "--path": testPath ?? undefined,
      });
    const options = {
      commandFor,
      walkSteps: walkSteps.value,
      progress: session.progress,
      signal: session.signal,
    };
    const run = async (attempt: Attempt) => {
      const { spec } = attempt;
      const builtGraph =
        spec === graph.spec ? graph.builtGraph : await buildCompleteGraph(spec, attempt.session);
      attempt.whenDecided(({ isReported }) => isReported && (graphs[index] = { name, spec, builtGraph }));
      return replayBuiltGraph(builtGraph, attempt, options);
    };
    // Starting a driver can take minutes, during which other systems may be tested.
    const opened = await open(graph.spec);
    const { result, errors, warnings } = await runExclusively(() =>
      testDriver(graph, inSubdirectory(session, name), {
        open: async (spec) => (spec === graph.spec ? opened : open(spec)),
        run,
        outcomesOf: (report) => [report],
      }),
    );
    if (!opened.ok && !result.ok) {
      if (!isAborted(session)) problems.push(...result.problems);
      break;
    }
    if (!isInShard(graph)) continue;
    problems.push(...errors, ...(result.ok ? (result.value.errors ?? []) : result.problems));
    if (!result.ok) continue;
    const allWarnings = applyAcknowledgements([...result.value.warnings, ...warnings], project.acknowledge);
    reports.push({ ...result.value, warnings: allWarnings, name });
  }
  return { reports, problems, graphs };
};
