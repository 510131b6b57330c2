import { existsSync } from "node:fs";
import path from "node:path";
import { allOf, failure, success, type Result } from "../../../traces/problem.ts";
import { MAX_SILENT_STEPS } from "../../check/matcher/silentSteps.ts";
import type { Prefetcher } from "../../check/schedule/prefetch.ts";
import { NO_DECLARATIONS } from "../../spec/load/declarations.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { packageFile } from "../../common/files.ts";
import { allOrFail, catchProblems, commandError, usageError, orFail } from "./command.ts";
import { acknowledgeCodes } from "../../common/warnings.ts";
import { acknowledgedFacts } from "../config/acknowledgedFacts.ts";
import { findConfig, type Project } from "../config/project.ts";
import { parsePositiveInteger, usageProblem, type CommandContext, type CommonOptions } from "./options.ts";
import { openSpec, openSpecForTraces, type ModelFiles } from "./openSpec.ts";
import { openSession, parseLimits, type Session } from "./session.ts";
import { parseQuintOptions, requireQuintSpec, selectsModel } from "./quintOptions.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { modelName } from "../../spec/load/loadModel.ts";
import { quoteCommand } from "../../common/text.ts";
import type { ConvertibleSpec } from "../../check/convert/converters.ts";

interface OpenOptions<Input> {
  /**
   * Parses the command's own options and finds its files. It runs first, so that errors are reported before
   * anything starts.
   */
  readonly resolveInput?: (project: Project) => Input | Promise<Input>;
}

interface TraceOptions<Input> extends OpenOptions<Input> {
  /** Set if another command converts the logs of the system. */
  readonly convertsNoLogs?: boolean;
  /** Returns a reader that prefetches the input while SANY parses the spec. */
  readonly prefetch?: (input: Input) => Pick<Prefetcher, "start" | "stop"> | undefined;
}

interface ModelOptions<Input> extends OpenOptions<Input> {
  /** What the command needs the spec for: building a state graph, or only listing its names. */
  readonly purpose: "graph" | "names";
  /** The spec and cfg to use unless the command line selects a model. */
  readonly model?: ModelFiles;
}

interface StartedCommand<Input> {
  readonly project: Project;
  readonly input: Input;
  readonly session: Session;
}

export interface OpenedProject<Input> extends StartedCommand<Input>, ConvertibleSpec {}

export interface OpenedModel<Input> extends StartedCommand<Input> {
  readonly spec: LoadedSpec;
}

/**
 * Performs the common setup of a command that validates traces: selects the system, locates Java and TLC, and loads the
 * spec, usually from the cache.
 */
export const openProject = async <Input = undefined>(
  command: string,
  options: CommonOptions,
  context: CommandContext,
  { resolveInput, convertsNoLogs, prefetch }: TraceOptions<Input> = {},
): Promise<OpenedProject<Input>> => {
  const selected = await selectProject(options);
  const project = convertsNoLogs === true ? selected : await claimFunctions(selected, options);
  const input = await checkArguments(project, options, resolveInput);
  const session = await openSession(command, options, context);
  const reader = prefetch?.(input);
  const opened = await openSpecForTraces(project, { ...session, whileParsing: reader?.start });
  reader?.stop();
  return { project, input, session, ...orFail(opened) };
};

/** Like `openProject`, for a command that reads no traces. */
export const openModel = async <Input = undefined>(
  command: string,
  options: CommonOptions,
  context: CommandContext,
  { purpose, resolveInput, model }: ModelOptions<Input>,
): Promise<OpenedModel<Input>> => {
  const selected = await selectProject(options);
  const usesDefaultGraph = purpose === "graph" && !selectsModel(options);
  const replayModel = usesDefaultGraph ? selected.models.find(({ replay }) => replay) : undefined;
  const project = {
    ...selected,
    cfgFile: replayModel?.cfgFile ?? selected.cfgFile,
    ...(replayModel?.quint && filesOf(replayModel)),
    ...(usesDefaultGraph && model && filesOf(model)),
  };
  const input = await checkArguments(project, options, resolveInput);
  const session = await openSession(command, options, context);
  if (usesDefaultGraph && !isQuintFile(project.specFile))
    session.progress(`cfg: ${path.relative(process.cwd(), project.cfgFile)}`);
  const spec = await openSpec(project, purpose === "graph" ? project : purpose, session);
  return { project, input, session, spec: orFail(spec) };
};

/** Reports the problems of the limits and of the input together. */
const checkArguments = async <Input>(
  project: Project,
  options: CommonOptions,
  resolveInput: OpenOptions<Input>["resolveInput"],
): Promise<Input> =>
  allOrFail({
    limits: await catchProblems(() => parseLimits(options)),
    input: await catchProblems(() => resolveInput?.(project) as Input),
  }).input;

const filesOf = ({ specFile, cfgFile, quint }: ModelFiles): ModelFiles => ({ specFile, cfgFile, quint });

/** Returns the system that `--spec` or `--project` selects, or else the first system in the config file. */
export const selectProject = async (options: CommonOptions, read = readConfig): Promise<Project> => {
  const [project] = await selectProjects(options, read);
  if (project === undefined) throw new Error("expected the config file to have at least one system");
  return project;
};

/**
 * Returns a selected system with functions that nothing else calls. They may keep state, such as a running total, in
 * variables that the functions of other systems also use, so a system needs this before it converts its logs. The whole
 * system comes from one execution of the config file, because `record` may pass values to `fromLog`.
 */
export const claimFunctions = async (project: Project, options: CommonOptions): Promise<Project> => {
  if (project.hasLogFunctions !== true) return project;
  const { claimConfig } = await import("../config/readConfig.ts");
  const selection = options.spec === undefined && { config: project.declaredIn.file, project: project.name };
  return selectProject({ ...options, ...selection }, claimConfig);
};

/**
 * Returns the selected systems, or all systems in the config file if none is selected. The result is never
 * empty.
 */
export const selectProjects = async (
  options: CommonOptions,
  read = readConfig,
): Promise<readonly Project[]> => {
  const { spec } = options;
  const projects =
    spec === undefined
      ? await projectsFromConfig(options, read)
      : [await projectFromCommandLine(spec, options, read)];
  return orFail(allOf(projects.map((project) => withOptions(project, options))));
};

/**
 * Returns the names of the systems in a group if `--project` is their common prefix, such as `broker` for
 * `broker/election`. Otherwise returns an empty list.
 */
export const resolveGroup = async (options: CommonOptions): Promise<readonly string[]> => {
  if (options.project === undefined || options.spec !== undefined) return [];
  const projects = await catchProblems(() => projectsFromConfig(options));
  return projects.ok && projects.value.length > 1 ? projects.value.map(({ name }) => name) : [];
};

const projectsFromConfig = async (
  { config, project: projectName }: CommonOptions,
  read = readConfig,
): Promise<readonly Project[]> => {
  const bundledConfig = config === undefined ? findBundledConfig(projectName) : null;
  const file = config ?? findConfig(process.cwd()) ?? bundledConfig;
  if (file === null) throw missingConfigError();
  const { projects } = orFail(await read(file));
  const matches = projects.filter(({ name }) => projectName === undefined || name === projectName);
  if (matches.length === 0)
    matches.push(...projects.filter(({ name }) => name.startsWith(`${projectName ?? ""}/`)));
  if (matches.length > 0) return matches;
  if (bundledConfig !== null && bundledConfig !== file)
    return projectsFromConfig({ config: bundledConfig, project: projectName }, read);
  if (projects.length === 0) {
    const repair = "Add `spec` and `cfg` to the config file, or pass --spec and --cfg.";
    throw commandError({ code: "CFG060", file, message: "the config file does not specify a spec", repair });
  }
  const names = projects.map(({ name }) => name).join(", ");
  throw usageError("USE010", `there is no project ${projectName ?? ""} in ${file}`, `Projects: ${names}.`);
};

/**
 * Returns the bundled config file for a widely used system, as in `--project broker`, or null if there is
 * none.
 */
const findBundledConfig = (projectName = ""): string | null => {
  const [name = ""] = projectName.split("/");
  const file = packageFile("dist", "known", name, "conformance.config.js");
  return /^[\w-]+$/.test(name) && existsSync(file) ? file : null;
};

/**
 * Builds a project from `--spec` and `--cfg`. It has all other keys of a file that is passed with `--config`, and none of
 * any other config file: a part of one could drop the deadline that a log misses.
 */
const projectFromCommandLine = async (
  spec: string,
  { config, cfg = isQuintFile(spec) ? spec : undefined, project }: CommonOptions,
  read: typeof readConfig,
): Promise<Project> => {
  if (cfg === undefined)
    throw usageError("USE011", "--spec requires --cfg, the TLC cfg file for the spec", cfgFix(spec));
  if (project !== undefined)
    throw usageError(
      "USE025",
      "--project and --spec cannot be combined: --project selects a system from the config file",
    );
  const settings = config === undefined ? NO_SETTINGS : await settingsFor(spec, config, read);
  const quint = isQuintFile(spec) ? settings.quint : undefined;
  const source = { specFile: spec, cfgFile: cfg, libraries: settings.libraries, quint };
  return {
    ...settings,
    name: path.parse(spec).name,
    file: null,
    ...source,
    models: [
      {
        name: isQuintFile(spec) ? modelName(source) : path.parse(cfg).name,
        ...source,
        replay: true,
        slow: false,
      },
    ],
    types: null,
    regressions: null,
    slow: false,
    declaredIn: { file: config, silentOnCommandLine: false },
  };
};

type Settings = Omit<
  Project,
  "name" | "file" | "specFile" | "cfgFile" | "models" | "types" | "regressions" | "slow" | "declaredIn"
>;

const NO_SETTINGS: Settings = {
  libraries: [],
  traces: [],
  record: null,
  driver: null,
  mutants: {},
  witnesses: 0,
  acknowledge: [],
  declarations: NO_DECLARATIONS,
  converters: {},
};

const settingsFor = async (spec: string, config: string, read: typeof readConfig): Promise<Settings> => {
  const project = orFail(await read(config)).projectFor(spec);
  if (project !== undefined) return project;
  throw usageError(
    "USE025",
    `${config} has several systems, and not exactly one of them has the spec ${spec}`,
    "Select the system with --project in place of --spec.",
  );
};

/** Applies the command-line options, which override the config file or add to it. */
const withOptions = (project: Project, options: CommonOptions): Result<Project> => {
  const { cfg, silent, maxSilent, complete } = options;
  const silentLimit = parsePositiveInteger("--max-silent", maxSilent, 1, MAX_SILENT_STEPS);
  if (!silentLimit.ok) return silentLimit;
  const names = silent?.split(",").map((name) => name.trim());
  if (names?.includes("") === true)
    return failure(
      usageProblem("USE020", `--silent expects comma-separated action names, found "${silent ?? ""}"`),
    );
  const quint = parseQuintOptions(options);
  const quintProblem = requireQuintSpec(project.specFile, options);
  if (quintProblem !== null) return failure(quintProblem);
  // The libraries on the command line are searched first.
  const addLibraries = (libraries: readonly string[] = []) => [
    ...(parseLibraries(options) ?? []),
    ...libraries,
  ];
  const acknowledge = [...project.acknowledge, ...acknowledgeCodes(options.acknowledge)];
  return success({
    ...project,
    acknowledge,
    libraries: addLibraries(project.libraries),
    ...(quint && { quint: { ...project.quint, ...quint } }),
    models: project.models.map((model) => ({
      ...model,
      libraries: addLibraries(model.libraries),
      ...(quint && { quint: { ...model.quint, ...quint } }),
    })),
    cfgFile: cfg === undefined ? project.cfgFile : resolveCfgPath(cfg, project),
    declarations: {
      ...project.declarations,
      ...acknowledgedFacts(acknowledge),
      ...(complete !== undefined && { complete }),
      ...(names && { silent: names }),
      ...(maxSilent !== undefined && { maxSilent: silentLimit.value }),
    },
    declaredIn: { ...project.declaredIn, silentOnCommandLine: silent !== undefined },
  });
};

/** Returns the paths from `--library`, or undefined if the option is absent. */
export const parseLibraries = ({ library }: CommonOptions): readonly string[] | undefined =>
  library?.flatMap((text) => text.split(path.delimiter));

/** Resolves `--cfg`, which is either a path or the name of a cfg file next to the spec. */
const resolveCfgPath = (cfg: string, { specFile }: Project): string => {
  const name = /^([\w-]+)(\.cfg)?$/.exec(cfg);
  if (name === null || (name[2] !== undefined && existsSync(cfg))) return cfg;
  return path.join(path.dirname(specFile), `${name[1] ?? ""}.cfg`);
};

// The config reader is imported lazily, because loading it takes longer than a fully cached check.
const readConfig = async (file: string) => (await import("../config/readConfig.ts")).readConfig(file);

/**
 * Creates the error for a missing config file, with the smallest config that would work in this directory.
 */
const missingConfigError = (): Error =>
  usageError(
    "USE011",
    "no config file found in this directory or any parent",
    "Create one: npx tla-conformance init",
  );

const cfgFix = (spec: string): string => {
  const cfg = spec.replace(/(?:\.tla)?$/, ".cfg");
  return `Add ${quoteCommand(["--cfg", existsSync(cfg) ? cfg : "FILE"])}`;
};
