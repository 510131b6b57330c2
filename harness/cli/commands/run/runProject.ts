import { readFile } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../../../traces/problem.ts";
import { addActionArguments } from "../../../debug/counterexampleSteps.ts";
import type { ProjectReport } from "../../../report/report.ts";
import { checkModels } from "../../../spec/model/checkModels.ts";
import type { ModelReport } from "../../../spec/model/modelReport.ts";
import type { Project, ProjectModel } from "../../config/project.ts";
import { openSpec } from "../../session/openProject.ts";
import type { Session } from "../../session/session.ts";
import { hasCurrentTypes } from "../types.ts";
import { inSubdirectory, isAborted, type RunSettings } from "./projectSession.ts";
import { describeRecording } from "./recordRuns.ts";
import { buildModelGraphs, replayGraphs } from "./replayModels.ts";
import { replayRegressions } from "./replayRegressions.ts";
import type { RunProgress } from "./runProgress.ts";
import { NO_MUTANTS, testMutants } from "./testMutants.ts";
import { NOT_VALIDATED, validateProject, type ProjectValidation } from "./validateProject.ts";
import {
  hasRunsToValidate,
  listSteps,
  selectModels,
  selectReplayModels,
  unitName,
  type ProjectTask,
  type Step,
} from "./workUnits.ts";

interface ProjectOptions extends RunSettings {
  /** Returns whether a unit of work belongs to this shard. */
  readonly isInShard: (unit: string) => boolean;
  readonly progress: RunProgress;
}

interface ProjectResult extends Pick<ProjectValidation, "traceOf"> {
  readonly report: ProjectReport;
  /** The errors that prevented a check from running. */
  readonly problems: readonly Problem[];
}

/** Runs every check that the config file declares for one system. */
export const runProject = async (
  project: Project,
  options: ProjectOptions,
  runSession: Session,
): Promise<ProjectResult> => {
  const { isInShard, progress, ...settings } = options;
  const { begin, sessionFor } = trackProgress(project, options, runSession);
  const hasTask = (task: ProjectTask): boolean => isInShard(unitName.task(project.name, task));
  const hasReplay = ({ name }: { readonly name: string }) => isInShard(unitName.replay(project.name, name));
  const models = selectModels(project, settings.all);
  begin("model checking");
  const shardModels = models.filter(({ name }) => isInShard(unitName.model(project.name, name)));
  const model = await checkAndExplainModels(shardModels, sessionFor("model"));
  begin("model-based testing");
  // Mutation testing needs every graph, including those that other shards replay.
  const built = await buildModelGraphs(
    project,
    selectReplayModels(project, models).filter((candidate) => hasReplay(candidate) || hasTask("mutants")),
    sessionFor("graph"),
  );
  const { graphs, ...replays } = await replayGraphs(project, built.values, hasReplay, sessionFor("graph"));
  const regressions = hasTask("regressions")
    ? await replayRegressions(project, sessionFor("regressions"))
    : null;
  begin("trace validation");
  const recorderProgress = (text: string): void => progress.message(project.name, text);
  const validation = hasTask("traces")
    ? await validateProject(project, { ...settings, recorderProgress }, sessionFor("check"))
    : NOT_VALIDATED;
  const { spec, check, badTraces, mistakes, witnesses, failures } = validation;
  begin("mutation testing");
  const { problems: mutantProblems, ...mutationResults } = hasTask("mutants")
    ? await testMutants(project, { ...settings, graphs, spec, session: sessionFor("mutants") })
    : NO_MUTANTS;
  const typeProblems = hasTask("types") ? await checkGeneratedTypes(project, sessionFor("types")) : [];
  return {
    report: {
      name: project.name,
      description: project.description,
      model,
      check,
      mustReach: validation.mustReach ?? listUnreached(project, hasTask("traces")),
      failures,
      recording: describeRecording(project, validation.recording, check?.traces ?? []),
      replays: replays.reports,
      replay: replays.reports[0] ?? null,
      regressions: regressions?.reports,
      selfTest: { badTraces, mistakes, ...mutationResults, ...(witnesses && { witnesses }) },
      notDeclared: listUnsetKeys(project),
      leftOut: project.models.length - models.length,
    },
    traceOf: validation.traceOf,
    problems: [
      ...model.errors,
      ...typeProblems,
      ...[built, replays, regressions, validation].flatMap((result) => result?.problems ?? []),
      ...mutantProblems,
    ],
  };
};

/** Model-checks, and adds the action arguments to the counterexamples that the report shows. */
const checkAndExplainModels = async (
  requests: readonly ProjectModel[],
  session: Session,
): Promise<ModelReport> => {
  const report = await checkModels(requests, session);
  const models = await Promise.all(
    report.models.map(async (model, index) =>
      model.verdict === "conforms" || isAborted(session)
        ? model
        : addActionArguments(model, requests[index] ?? {}, session),
    ),
  );
  return { ...report, ...models[0], verdict: report.verdict, models };
};

/** Returns a function that announces a system's steps, and the sessions whose messages are their details. */
const trackProgress = (project: Project, { all, isInShard, progress }: ProjectOptions, session: Session) => {
  const steps = listSteps(project, all, isInShard);
  const detail = (text: string): void => progress.detail(project.name, text);
  return {
    begin: (step: Step): void => {
      if (steps.includes(step) && !isAborted(session)) progress.beginStep(project.name, step);
    },
    sessionFor: (stage: string): Session => ({
      ...inSubdirectory(session, path.join(project.name, stage)),
      progress: detail,
      progressBar: session.progressBar && ((_, text) => detail(text)),
    }),
  };
};

/** Returns the requirements of a system whose runs were not validated, unless another shard validates them. */
const listUnreached = (project: Project, isInShard: boolean): ProjectReport["mustReach"] =>
  isInShard || !hasRunsToValidate(project)
    ? project.declarations.mustReach?.map((name) => ({ name, reachedBy: null }))
    : undefined;

const listUnsetKeys = ({ traces, record, driver, mutants }: Project): ProjectReport["notDeclared"] => [
  ...(traces.length === 0 ? (["traces"] as const) : []),
  ...(record === null ? (["record"] as const) : []),
  ...(driver === null ? (["driver"] as const) : []),
  ...(Object.keys(mutants).length === 0 ? (["mutants"] as const) : []),
];

/** Reports CFG075 if the file that the `types` command generated no longer matches the spec. */
const checkGeneratedTypes = async (project: Project, session: Session): Promise<readonly Problem[]> => {
  const { types } = project;
  if (types === null || isAborted(session)) return [];
  const spec = await openSpec(project, session);
  // A spec that cannot be loaded has already been reported.
  if (!spec.ok || hasCurrentTypes(await readFile(types, "utf8").catch(() => ""), spec.value, types))
    return [];
  const command = `npx tla-conformance types --project ${project.name}`;
  const file = path.relative(process.cwd(), types);
  return [
    { code: "CFG075", file, message: "the generated types are out of date", repair: `Run ${command}.` },
  ];
};
