import { once } from "../../../common/collections.ts";
import type { SpecState } from "../../../replay/driver.ts";
import { createDriveRequest, createModelDriveRequest } from "../../../replay/driveRequest.ts";
import { explorePath, type PathGraph } from "../../../replay/graph/explorePath.ts";
import { openGraph } from "../../../replay/graph/graph.ts";
import { takenActions, type StateGraph } from "../../../replay/graph/stateGraph.ts";
import { isOpenAction } from "../../../replay/hiddenChoices.ts";
import { isPureModel } from "../../../replay/model/modelModule.ts";
import { parsePath, type PathReport } from "../../../replay/pathText.ts";
import { replayPath } from "../../../replay/replayPath.ts";
import { outcomesOf, type CheckedStep } from "../../../replay/runPath.ts";
import { formatPathReport } from "../../../report/text/pathText.ts";
import { translatedSpecKey } from "../../../spec/load/authoredSource.ts";
import { exitCode } from "../../../common/verdict.ts";
import { orFail } from "../../session/command.ts";
import type { CommandResult } from "../../session/options.ts";
import { createGraphRequest } from "../../session/session.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import type { ReplayJob } from "./replayJob.ts";

/** Runs `tla-conformance replay --path STEPS`. */
export const replayTypedPath = async (text: string, job: ReplayJob): Promise<CommandResult> => {
  const result = withdrawEmptyPass(await replaySteps(text, job));
  const report = { ...(await addReplaySides(result, job)), ...translatedSpecKey(job.spec) };
  return { json: report, text: formatPathReport(report), exitCode: exitCode([report.verdict], []) };
};

/** An empty path reproduces a failure in the initial state, but its pass says nothing about any action. */
const withdrawEmptyPass = (report: PathReport): PathReport =>
  report.verdict === "conforms" && report.steps.length === 1
    ? { ...report, verdict: "inconclusive" }
    : report;

/** Explores only the states on the path, unless the whole graph is cached or may give another result. */
const replaySteps = async (text: string, job: ReplayJob): Promise<PathReport> => {
  const { spec, session, options } = job;
  const { limits, cacheEntry: entry } = createGraphRequest(spec, session, options);
  const cacheEntry = entry && { ...entry, get: once(entry.get) };
  const getGraph = once(async () => orFail(await openGraph(spec, session, { limits, cacheEntry })).graph);
  const fallBack = async (reason: string): Promise<PathReport> => {
    session.progress(`the path needs the state graph, which --max-states can limit, because ${reason}\n`);
    return replayInGraph(text, await getGraph(), job);
  };
  if (!isPureModel(spec)) return fallBack("the model may depend on more than its state");
  // A truncated graph keeps unexplored states that violate the constraint, and its paths count the edges to them.
  const mayHaveMoreEdges =
    spec.cfg.constraints.length > 0 && (options.maxStates ?? options.maxDepth) !== undefined;
  if (mayHaveMoreEdges || (await cacheEntry?.get()) !== undefined) {
    const graph = await getGraph();
    if (graph.isUnexplored === undefined || parsePath(graph, text).ok) return replayInGraph(text, graph, job);
  }
  const findOpenActions = (initial: SpecState) =>
    job.driver.use(
      driveRequestFor(job, initial),
      (driver) => (action: string) => isOpenAction(driver, action),
    );
  const explored = orFail(await explorePath(spec, session, { text, findOpenActions }));
  if (explored === null)
    return fallBack("a step may be disabled, and has arguments that depend on the state");
  const { report, doubt } = replayInPart(text, explored, job);
  if (doubt === undefined) return report;
  session.progress(
    `checking the result in the state graph, which --max-states can limit, because ${doubt}\n`,
  );
  const graph = await getGraph();
  // The implementation may behave differently the second time, so a pass does not settle the doubt.
  const second = parsePath(graph, text).ok ? replayInGraph(text, graph, job) : undefined;
  return second?.verdict === "diverges" ? second : report;
};

const replayInGraph = (text: string, graph: StateGraph, job: ReplayJob): PathReport => {
  const path = orFail(parsePath(graph, text));
  return job.driver.use(createDriveRequest(graph), (driver) => replayPath({ graph, driver }, path));
};

/** Also returns why the whole graph might show a failure, if this part of it shows none. */
const replayInPart = (text: string, { graph, hasAlternatives }: PathGraph, job: ReplayJob) => {
  const path = orFail(parsePath(graph, text));
  const actions = takenActions(graph);
  const doubts: string[] = [];
  const onStep = (step: CheckedStep<unknown>): void => {
    for (const outcome of outcomesOf(step)) {
      const needs = outcome.kind === "excused" ? outcome.deviation.needs : undefined;
      if (needs !== undefined && !actions.has(needs))
        doubts.push(`a known deviation applies only if the model can take ${needs}`);
      if (outcome.kind === "undecided" && !hasAlternatives)
        doubts.push("the implementation has made too many hidden choices");
    }
  };
  const report = job.driver.use(driveRequestFor(job, graph.stateOf(graph.initial[0] ?? 0)), (driver) =>
    replayPath({ graph, driver }, path, onStep),
  );
  return { report, doubt: report.verdict === "diverges" ? undefined : doubts[0] };
};

const driveRequestFor = ({ spec }: ReplayJob, initial: SpecState) => ({
  ...createModelDriveRequest(spec),
  initial,
});
