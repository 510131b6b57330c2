import pLimit from "p-limit";
import { partitionResults, type Problem } from "../../../../traces/problem.ts";
import { isSplitRelationWarning } from "../../../replay/driverFile/splitRelations.ts";
import { buildGraph, type BuiltGraph } from "../../../replay/graph/graph.ts";
import { unfinishedProblem } from "../../../replay/model/stopProblems.ts";
import type { DifferenceReason } from "../../../replay/replayReport.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { applyAcknowledgements } from "../../../common/warnings.ts";
import type { Project } from "../../config/project.ts";
import { catchProblems, commandError, failOn, orFail } from "../../session/command.ts";
import { openSpec } from "../../session/openSpec.ts";
import { createGraphRequest, type Session } from "../../session/session.ts";
import { specForDriver } from "../../session/specForDriver.ts";
import type { DriverUnderTest } from "../../session/testDriver.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import { walkStepsFromEnvironment } from "../../../replay/random/walkSteps.ts";
import { replayBuiltGraph } from "../replay/replay.ts";
import type { ReplayedGraph } from "./coverageParts.ts";
import { inSubdirectory, isAborted, replayCommand, testDriverExclusively } from "./projectSession.ts";
import type { ReplayModel } from "./workUnits.ts";

/** The state graph of a named model. */
export interface ModelGraph extends Pick<ReplayModel, "isFallback"> {
  readonly spec: LoadedSpec;
  readonly name: string;
  readonly builtGraph: BuiltGraph;
}

/** A fallback may be unbounded, and nobody has asked to wait for it. */
const FALLBACK_LIMITS = { maxStates: 20_000, seconds: 60 };

/** Builds the state graphs that replays and mutation testing use. The problem of a fallback is only an `obstacle`. */
export const buildModelGraphs = async (
  project: Project,
  models: readonly ReplayModel[],
  session: Session,
) => {
  const build = async ({ name, isFallback, ...source }: ReplayModel): Promise<ModelGraph> => {
    const modelSession = { ...inSubdirectory(session, name), jobs: 1 };
    if (isAborted(session))
      throw commandError(unfinishedProblem("the run was stopped", modelSession.runDir, "Run it again."));
    session.progress(`building the state graph of ${name}`);
    const loadedSpec = orFail(await openSpec(project, source, modelSession));
    const spec = orFail(specForDriver(loadedSpec, project));
    const timeoutSeconds = Math.min(session.timeoutSeconds ?? Infinity, FALLBACK_LIMITS.seconds);
    const builtGraph = isFallback
      ? await buildCompleteGraph(spec, { ...modelSession, timeoutSeconds }, FALLBACK_LIMITS)
      : await buildCompleteGraph(spec, modelSession);
    return { name, spec, builtGraph, ...(isFallback && { isFallback }) };
  };
  const { values, problems } = partitionResults(
    await pLimit(session.jobs).map(models, (model) => catchProblems(() => build(model))),
  );
  const isOptional = models.every(({ isFallback }) => isFallback) && !isAborted(session);
  return isOptional ? { values, problems: [], obstacle: problems[0] } : { values, problems };
};

const buildCompleteGraph = async (
  spec: LoadedSpec,
  session: Session,
  limits?: { readonly maxStates: number },
): Promise<BuiltGraph> => {
  const builtGraph = orFail(await buildGraph(spec, session, createGraphRequest(spec, session, limits)));
  // An incomplete graph cannot show that an action is disabled.
  failOn(...builtGraph.problems);
  return builtGraph;
};

/**
 * Returns whether mutation testing must replay a graph that belongs to another shard. The labels of a Quint spec depend
 * on the driver's `chooses`, and the driver may not support a fallback at all.
 */
export const dependsOnDriver = ({ spec, isFallback }: ModelGraph): boolean =>
  isFallback === true || spec.modules.quint !== undefined;

interface GraphReplay {
  /** The graph for the driver's `chooses`, or undefined if the test could not start, so that no other graph can. */
  readonly graph?: ModelGraph;
  readonly replayed?: readonly ReplayedGraph[];
  readonly problems: readonly Problem[];
  /** Why the driver could not be compared with a fallback. */
  readonly obstacle?: Pick<Problem, "message">;
}

/** Replays a state graph against the system's driver. Nobody has asked for a fallback, so only a mismatch fails it. */
export const replayModel = async (
  project: Project,
  given: ModelGraph,
  session: Session,
): Promise<GraphReplay> => {
  const result = await replayGraph(project, given, session);
  if (!given.isFallback || isAborted(session)) return result;
  const [replayed] = result.replayed ?? [];
  const reasons = replayed?.report.failures.flatMap(({ why }) => why) ?? [];
  const hasPassed = replayed?.report.verdict === "conforms" && result.problems.length === 0;
  const lacksActions = replayed?.report.warnings.some(isSplitRelationWarning) === true;
  if (hasPassed || lacksActions || reasons.some(isMismatch)) return result;
  const [reason = "the test did not finish"] = reasons.flatMap((why) => ("reason" in why ? why.reason : []));
  const [message = ""] = (result.problems[0]?.message ?? reason).split("\n");
  return { problems: [], obstacle: { message } };
};

/** A crash may mean that the driver lacks a server or does not know this cfg, and a deviation may need another cfg. */
const isMismatch = (why: DifferenceReason): boolean =>
  why.kind === "forbidden" ? !why.failed : why.kind !== "failed" && why.kind !== "deviation";

const replayGraph = async (project: Project, given: ModelGraph, session: Session): Promise<GraphReplay> => {
  const { driver: reference } = project;
  const { name } = given;
  if (reference === null || isAborted(session)) return { problems: [] };
  session.progress(`replaying ${name}`);
  const walkSteps = walkStepsFromEnvironment(process.env);
  if (!walkSteps.ok) return walkSteps;
  const commandFor = (testPath: string | null): string =>
    replayCommand(project, given.spec, { "--path": testPath ?? undefined });
  const options = {
    commandFor,
    walkSteps: walkSteps.value,
    progress: session.progress,
    signal: session.signal,
    sharesThread: session.sharesThread,
  };
  let graph = given;
  const modelSession = inSubdirectory(session, name);
  const run = async (subject: DriverUnderTest) => {
    const { spec } = subject;
    if (spec !== graph.spec)
      graph = { ...given, spec, builtGraph: await buildCompleteGraph(spec, modelSession) };
    const report = await replayBuiltGraph(graph.builtGraph, subject, options);
    return addReplaySides(report, { spec, session: modelSession, project });
  };
  const { result, errors, warnings, wasOpened } = await testDriverExclusively(
    { ...project, driver: reference },
    given.spec,
    modelSession,
    run,
  );
  if (!wasOpened && !result.ok) return { problems: isAborted(session) ? [] : result.problems };
  if (!result.ok) return { graph, problems: [...errors, ...result.problems] };
  const allWarnings = applyAcknowledgements([...result.value.warnings, ...warnings], project.acknowledge);
  const report = { ...result.value, warnings: allWarnings, name };
  return {
    graph,
    replayed: [{ spec: graph.spec, graph: graph.builtGraph.graph, report }],
    problems: [...errors, ...(report.errors ?? [])],
  };
};
