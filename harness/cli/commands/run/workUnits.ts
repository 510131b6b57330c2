import { isDeepStrictEqual } from "node:util";
import type { WorkItem } from "../../../common/shard.ts";
import { isModelChecked, type Project, type ProjectModel } from "../../config/project.ts";
import type { RunSettings } from "./projectSession.ts";
import { listRegressionFiles } from "./replayRegressions.ts";
import { modelName } from "../../../spec/load/loadModel.ts";

/** The work for one system that is not done for each model. */
export type ProjectTask = "traces" | "mutants" | "regressions";

/** Names the units of work that can be assigned to a shard. Shard results store these names. */
export const unitName = {
  model: (project: string, model: string) => `${project}: model ${model}`,
  replay: (project: string, model: string) => `${project}: replay ${model}`,
  simulation: (project: string, model: string) => `${project}: simulation ${model}`,
  task: (project: string, task: ProjectTask) => `${project}: ${task}`,
};

/**
 * Lists all units of work in report order, each with its estimated duration in seconds. Recording and
 * validating traces is a single unit, because another machine might record different traces.
 */
export const listWorkUnits = (
  projects: readonly Project[],
  { all, mutation }: Pick<RunSettings, "all" | "mutation">,
): readonly WorkItem[] => {
  const units = projects.flatMap((project) => {
    const { name, mutants } = project;
    const models = selectModels(project, all);
    const taskUnit = (task: ProjectTask, size: number): WorkItem => ({
      name: unitName.task(name, task),
      size,
    });
    return [
      ...models
        .filter(isModelChecked)
        .map((model) => ({ name: unitName.model(name, model.name), size: estimateSeconds(model) })),
      ...selectReplayModels(project, models).map((model) => ({
        name: unitName.replay(name, model.name),
        size: 30,
      })),
      ...selectSimulatedModels(models).map((model) => ({
        name: unitName.simulation(name, model.name),
        size: 30,
      })),
      ...(hasRunsToValidate(project) ? [taskUnit("traces", 30)] : []),
      ...(!mutation || Object.keys(mutants).length === 0 ? [] : [taskUnit("mutants", 30)]),
      ...(listRegressionFiles(project).length === 0 ? [] : [taskUnit("regressions", 5)]),
    ];
  });
  // Cfg files in different directories can have the same name. They then form one unit.
  return [...new Map(units.map((unit) => [unit.name, unit])).values()];
};

/** The steps that `run` announces for a system. */
const STEPS = ["model checking", "model-based testing", "trace validation", "mutation testing"] as const;

export type Step = (typeof STEPS)[number];

/** Lists the steps for which a shard has work on a system. */
export const listSteps = (
  project: Project,
  all: boolean,
  isInShard: (unit: string) => boolean,
): readonly Step[] => {
  const models = selectModels(project, all);
  const hasTask = (task: ProjectTask): boolean => isInShard(unitName.task(project.name, task));
  const hasWork: Readonly<Record<Step, boolean>> = {
    "model checking": models.some(({ name }) => isInShard(unitName.model(project.name, name))),
    "model-based testing":
      hasTask("regressions") ||
      models.some(({ name }) => isInShard(unitName.simulation(project.name, name))) ||
      selectReplayModels(project, models).some(({ name }) => isInShard(unitName.replay(project.name, name))),
    "trace validation": hasTask("traces"),
    "mutation testing": hasTask("mutants"),
  };
  return STEPS.filter((step) => hasWork[step]);
};

export const hasRunsToValidate = ({ traces, record, mustReject = [] }: Project): boolean =>
  traces.length + mustReject.length > 0 || record !== null;

/** Returns the models to check. Slow models are included only with `--all`. */
export const selectModels = ({ models }: Project, all: boolean): readonly ProjectModel[] =>
  models.filter(({ slow }) => all || !slow);

export const selectSimulatedModels = (models: readonly ProjectModel[]): readonly ProjectModel[] =>
  models.filter(({ simulate }) => simulate !== undefined);

export const testsDriver = ({ replay, simulate }: ProjectModel): boolean => replay || simulate !== undefined;

export interface ReplayModel extends Pick<
  ProjectModel,
  "name" | "specFile" | "cfgFile" | "quint" | "libraries"
> {
  /** Set if the model is replayed only because slow models are skipped. Its graph may be too large to build. */
  readonly isFallback?: true;
}

/**
 * Returns the models whose state graphs are replayed: the selected ones that are marked `replay`, or else the system's
 * own cfg. A skipped model does not take that test away, unless it says that this very test is slow.
 */
export const selectReplayModels = (
  project: Project,
  models: readonly ProjectModel[],
): readonly ReplayModel[] => {
  const { specFile, cfgFile, quint, libraries, driver } = project;
  if (driver === null) return [];
  const own = { name: modelName(project), specFile, cfgFile, quint, libraries };
  if (replaysOwnCfg(project, project.models)) return [own];
  const isMarked = project.models.some((model) => model.replay && hasOwnCfg(project, model));
  return !isMarked && replaysOwnCfg(project, models)
    ? [{ ...own, isFallback: true }]
    : models.filter(({ replay }) => replay);
};

/** If a system is simulated, its cfg may be unbounded, so it is replayed only if it is also model-checked to its end. */
const replaysOwnCfg = (project: Project, models: readonly ProjectModel[]): boolean => {
  const isBounded = (model: ProjectModel): boolean =>
    isModelChecked(model) && (model.violates ?? model.maxSteps) === undefined && hasOwnCfg(project, model);
  const mayBeUnbounded = selectSimulatedModels(models).length > 0 && !models.some(isBounded);
  return !mayBeUnbounded && !models.some(({ replay }) => replay);
};

const hasOwnCfg = ({ cfgFile, quint }: Project, model: ProjectModel): boolean =>
  model.cfgFile === cfgFile && isDeepStrictEqual({ ...model.quint }, { ...quint });

/** Estimates the time for model checking: one JVM start, plus a few thousand states per second. */
const estimateSeconds = ({ figures, slow }: ProjectModel): number =>
  3 + (figures?.distinct ?? (slow ? 500_000 : 10_000)) / 5000;
