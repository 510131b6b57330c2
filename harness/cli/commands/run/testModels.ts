import { distinctProblems, type Problem } from "../../../../traces/problem.ts";
import { uncheckedPartProblems } from "../../../common/warnings.ts";
import type { Verdict } from "../../../common/verdict.ts";
import type { Project, ProjectModel } from "../../config/project.ts";
import type { Session } from "../../session/session.ts";
import type { Announce } from "./announce.ts";
import type { Bail } from "./bail.ts";
import type { ReplayedGraph } from "./coverageParts.ts";
import { inSubdirectory } from "./projectSession.ts";
import { buildModelGraphs, dependsOnDriver, replayModel } from "./replayModels.ts";
import { replayRegressions } from "./replayRegressions.ts";
import { simulateModel, type SimulatedModel } from "./simulateModel.ts";
import { untestedDriverWarnings } from "./untestedDriver.ts";
import { selectReplayModels, selectSimulatedModels, testsDriver, unitName } from "./workUnits.ts";

interface TestOptions {
  readonly isInShard: (unit: string) => boolean;
  readonly bail: Bail;
  readonly sessionFor: (stage: string) => Session;
  readonly announce: Announce;
}

interface Outcome {
  readonly replayed?: readonly { readonly report: { readonly verdict: Verdict } }[];
  readonly problems: readonly Problem[];
}

const hasFailed = ({ replayed = [], problems }: Outcome): boolean =>
  problems.length > 0 || replayed.some(({ report }) => report.verdict !== "conforms");

/** Runs the model-based tests of a system: its state graphs, its saved failures and its simulations. */
export const testModels = async (project: Project, models: readonly ProjectModel[], options: TestOptions) => {
  const { isInShard, bail, sessionFor } = options;
  const replays = await replayModels(project, models, options);
  const regressions = isInShard(unitName.task(project.name, "regressions"))
    ? await bail.check(project.name, () => replayRegressions(project, sessionFor("regressions")), hasFailed)
    : null;
  options.announce({ regressions: regressions?.replayed.map(({ report }) => report) });
  const simulations = await simulateModels(project, models, options);
  const problems = [replays, regressions, simulations].flatMap((result) => result?.problems ?? []);
  const hasNoGraph = replays.obstacle !== undefined || selectReplayModels(project, models).length === 0;
  const isUntested = project.driver !== null && hasNoGraph && !models.some(testsDriver);
  const warnings = isUntested ? untestedDriverWarnings(project, replays.obstacle) : [];
  problems.push(...uncheckedPartProblems(warnings, project.acknowledge));
  return {
    ...replays,
    warnings,
    regressions: regressions?.replayed,
    simulations,
    problems: distinctProblems(problems),
  };
};

/** Replays the state graphs of this shard, and returns all graphs under the driver's names. */
const replayModels = async (
  project: Project,
  models: readonly ProjectModel[],
  { isInShard, bail, sessionFor, announce }: TestOptions,
) => {
  const [{ name }, session] = [project, sessionFor("graph")];
  const isReported = (model: { readonly name: string }) => isInShard(unitName.replay(name, model.name));
  // Mutation testing needs every graph, including those that other shards replay.
  const selected = selectReplayModels(project, models).filter(
    (model) => isReported(model) || isInShard(unitName.task(name, "mutants")),
  );
  const built = await bail.check(name, () => buildModelGraphs(project, selected, session), hasFailed);
  const [graphs, problems] = [[...(built?.values ?? [])], [...(built?.problems ?? [])]];
  const replayed: ReplayedGraph[] = [];
  for (const [index, graph] of graphs.entries()) {
    if (!isReported(graph) && !dependsOnDriver(graph)) continue;
    const replay = async () => {
      const result = await replayModel(project, graph, session);
      return isReported(graph) || result.graph === undefined
        ? result
        : { ...result, replayed: [], problems: [] };
    };
    const result = await bail.check(name, replay, hasFailed);
    // A fallback is the only graph.
    if (result?.obstacle) return { graphs: [], replayed, problems, obstacle: result.obstacle };
    problems.push(...(result?.problems ?? []));
    announce({ replays: result?.replayed?.map(({ report }) => report), problems: result?.problems });
    if (result?.graph === undefined) break;
    graphs[index] = result.graph;
    replayed.push(...(result.replayed ?? []));
  }
  return { graphs, replayed, problems, obstacle: built?.obstacle };
};

/** Returns the simulations of this shard, and those that can tell a mutant from the unchanged implementation. */
const simulateModels = async (
  project: Project,
  models: readonly ProjectModel[],
  { isInShard, bail, sessionFor, announce }: TestOptions,
) => {
  const { name, driver } = project;
  const [reported, passed, problems]: [SimulatedModel[], SimulatedModel[], Problem[]] = [[], [], []];
  for (const [index, model] of selectSimulatedModels(models).entries()) {
    const isReported = isInShard(unitName.simulation(name, model.name));
    if (driver === null || !(isReported || isInShard(unitName.task(name, "mutants")))) continue;
    const session = inSubdirectory(sessionFor("simulation"), `${index + 1}-${model.name}`);
    const result = await bail.check(
      name,
      () => simulateModel({ ...project, driver }, model, bail.isEnabled, session),
      (outcome) =>
        isReported && hasFailed({ ...outcome, replayed: outcome.simulated && [outcome.simulated] }),
    );
    if (result?.simulated?.report.failuresTotal === 0) passed.push(result.simulated);
    if (result === null || !isReported) continue;
    if (result.simulated !== undefined) reported.push(result.simulated);
    announce({ simulations: result.simulated && [result.simulated.report], problems: result.problems });
    problems.push(...result.problems);
  }
  const hasFailures = problems.length > 0 || reported.some((simulation) => !passed.includes(simulation));
  return { reported, passed, hasFailures, problems };
};
