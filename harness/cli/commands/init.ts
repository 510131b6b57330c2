import { existsSync } from "node:fs";
import path from "node:path";
import { javascript } from "../../../languages/javascript/language.ts";
import { addScript, readPackageJson } from "../../../languages/javascript/packages.ts";
import { python } from "../../../languages/python/language.ts";
import type { DriverProgram, Scaffold } from "../../../languages/language.ts";
import type { Problem, Result } from "../../../traces/problem.ts";
import { problemLines } from "../../common/text.ts";
import { suiteSources } from "../../replay/emit/writeSuite.ts";
import { buildGraph } from "../../replay/graph/graph.ts";
import { graphWarnings } from "../../replay/graph/graphProblems.ts";
import { parseSpec, type LoadedSpec } from "../../spec/load/loadSpec.ts";
import { parametersOf } from "../../spec/actions/actionContext.ts";
import { leavesForDrivers, withActionNames } from "../../spec/actions/actionNames.ts";
import { findConfig, type Project } from "../config/project.ts";
import {
  catchProblems,
  defineCommand,
  failOn,
  INTERRUPTED,
  isInterrupted,
  orFail,
} from "../session/command.ts";
import { parseLibraries, selectProject, selectProjects } from "../session/openProject.ts";
import type { CommandContext, CommandResult } from "../session/options.ts";
import { agentFiles } from "../init/agentFiles.ts";
import { createEditorTask, editorTaskFile, type SpecSources } from "../init/editorTask.ts";
import { ignoreNodeModules } from "../init/gitIgnore.ts";
import { currentInstallation } from "../session/installation.ts";
import {
  findWheelSteps,
  isToolDeclared,
  renderProjectFiles,
  type NewFile,
  type NewProject,
  type ProjectModel,
} from "../init/projectFiles.ts";
import { propose, PROPOSED_CONFIG_FILE, type ProposalReport } from "../propose/init/proposal.ts";
import { detectLanguage } from "../init/detectProject.ts";
import { emitGraph } from "./replay/emit.ts";
import { DEFAULT_OUT_DIR, removeRunDir } from "../session/runDirectory.ts";
import { createGraphRequest, openSession, type Session } from "../session/session.ts";
import { NEW_FILE } from "../session/outputKinds.ts";
import { writeText, readReportText } from "../session/userFiles.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { parseQuintOptions, requireQuintSpec } from "../session/quintOptions.ts";
import { chooseQuintModel, describeQuintChoices, openWithMainModule } from "../init/quintChoices.ts";
import { chooseSpec, describeOtherCfgs, type SpecChoice } from "../init/chooseSpec.ts";
import { confirmBehaviour } from "../init/confirmBehaviour.ts";
import { describeNewCfg, renderCfg, writeDraftCfg } from "../init/newCfg.ts";
import { findDriverObstacle } from "../init/driverObstacle.ts";
import { toRelativePath, type InitOptions, type SpecPaths } from "../init/initCommand.ts";

/**
 * Runs `tla-conformance init`, which writes the files that a project needs without overwriting existing ones.
 */
export const init = defineCommand("init", async (options: InitOptions, context: CommandContext) => {
  if (wantsOnlyTools(options)) {
    const { advice, ...files } = await writeToolFiles(options, () => selectProjects({}));
    return toInitResult(files, [], advice);
  }
  const config = findOwnConfig();
  const existing = await readExistingProject(config);
  const choice = await chooseFiles(options, existing);
  failOn(requireQuintSpec(choice.specFile, options));
  // `--language` asks for a driver.
  if (options.language !== undefined) failOn(findObstacle(choice, options));
  const hasNewOutDir = options.outDir === undefined && !existsSync(DEFAULT_OUT_DIR);
  const session = await openSession("init", options, context);
  const newCfgs = await writeNewCfg(choice, session);
  const { spec, specFiles } = await openChosenSpec(choice, (paths) => openWithMainModule(paths, session));
  // The choices go into the config file, and an existing one is kept.
  const choices =
    isQuintFile(spec.specFile) && config === null
      ? await chooseQuintModel(spec, specFiles, MAX_STATES, session)
      : null;
  const model: ProjectModel = {
    spec,
    specFile: toRelativePath(specFiles.specFile),
    cfgFile: toRelativePath(specFiles.cfgFile),
    libraries: specFiles.libraries.map((library) => toRelativePath(library)),
    otherModels: choice.otherModels,
    hasOpenConstants: newCfgs.length > 0 && spec.model.constants.length > 0,
    ...choices,
  };
  if (await isInterrupted(context.signal)) failOn(INTERRUPTED);
  const start = { model, config, existing };
  const setup = await (options.log === undefined
    ? setUpProject(start, findObstacle(specFiles, options), options, session)
    : setUpLog(start, options.log, context.signal));
  // Remove the run directory, because its mere presence can keep pip from installing the project.
  if (setup.needsRunDir !== true) await removeRunDir(session.runDir, hasNewOutDir);
  // A new config file may import the package, which need not be installed yet.
  const tools = await writeToolFiles(options, async () =>
    config === null ? [specFiles] : selectProjects({}),
  );
  const nextSteps = [
    ...setup.installSteps,
    ...newCfgs.map((file) => describeNewCfg(file, spec.model)),
    ...(choices === null ? [] : describeQuintChoices(spec, choices)),
    ...setup.nextSteps,
    ...(config === null && setup.proposal === undefined ? [EXISTING_LOGS_STEP] : []),
    ...(config === null ? describeOtherCfgs(choice) : []),
    ...(options.vscode === true ? tools.advice : [EDITOR_STEP]),
  ];
  return toInitResult(
    { written: [...newCfgs, ...setup.written, ...tools.written], kept: [...setup.kept, ...tools.kept] },
    [...spec.modules.warnings, ...setup.warnings],
    [...setup.lines, "", "Next:", ...nextSteps],
    setup.proposal,
  );
});

const EXISTING_LOGS_STEP =
  "  npx tla-conformance init --log FILE      uses an existing log instead (docs/existing-logs.md)";

interface Start {
  readonly model: ProjectModel;
  /** The config file in the current directory, and its content. */
  readonly config: string | null;
  readonly existing: Project | null;
}

/** What `init` has written, and what it tells the user. */
interface Setup {
  readonly written: readonly string[];
  readonly kept: readonly string[];
  readonly warnings: readonly Problem[];
  /** Set if a warning may name a file in the run directory. */
  readonly needsRunDir?: boolean;
  readonly lines: readonly string[];
  readonly installSteps: readonly string[];
  readonly nextSteps: readonly string[];
  readonly proposal?: ProposalReport;
}

/** Writes only a config file, because validating a log needs no driver or recorder. */
const setUpLog = async (
  { model, config, existing }: Start,
  log: string,
  signal?: AbortSignal,
): Promise<Setup> => {
  const existingConfig = config === null ? undefined : { file: config, project: existing };
  const { report, lines, nextSteps } = await propose(log, model, existingConfig, signal);
  const file = config === null ? PROPOSED_CONFIG_FILE : path.basename(config);
  return {
    ...(await writeMissingFiles([{ file, text: report.config }])),
    warnings: [],
    lines: ["", ...lines],
    installSteps: [],
    nextSteps: [...nextSteps, WORKFLOW_STEP],
    proposal: report,
  };
};

const setUpProject = async (
  { model, config, existing }: Start,
  obstacle: Problem | null,
  options: InitOptions,
  session: Session,
): Promise<Setup> => {
  const { spec } = model;
  const { language } = chooseLanguage(options);
  const sources = (await suiteSources(spec, process.cwd())).map(({ file }) => toRelativePath(file));
  const scaffold = obstacle === null ? language.scaffold(readPackageJson(), sources) : NO_DRIVER;
  const project: NewProject = {
    ...model,
    spec: config === null ? specForNewDriver(spec) : specForExistingProject(spec, existing),
    language,
    scaffold,
    wheel: findWheelSteps(scaffold.program),
  };
  const files = renderProjectFiles(project, config);
  const { written, kept, warnings } = await writeProject(project, files, spec, session);
  return {
    written,
    kept,
    warnings: [...warnings, ...describeObstacle(obstacle)],
    needsRunDir: warnings.length > 0,
    lines: [],
    installSteps: project.wheel?.advice ?? (isToolDeclared() ? [] : INSTALL_STEPS),
    nextSteps: [
      ...(existing?.converters.fromLog === undefined ? [LOG_STEP] : []),
      ...formatNextSteps(project, existing),
    ],
  };
};

const LOG_STEP =
  "  npx tla-conformance init --log FILE      proposes patterns for a log that your program already writes";
const WORKFLOW_STEP = "  npx tla-conformance init                 adds a CI workflow and a driver";

const NO_DRIVER: Scaffold = {
  files: {},
  nextSteps: [
    "  npx tla-conformance                      checks the model",
    "  npx tla-conformance check FILE           validates a trace, which needs no driver (see traces/README.md)",
  ],
};

const chooseLanguage = (options: InitOptions) => {
  const detectedLanguage = detectLanguage(options.language, readPackageJson());
  const defaultLanguage = currentInstallation().sitePackages === undefined ? javascript : python;
  return { detectedLanguage, defaultLanguage, language: detectedLanguage ?? defaultLanguage };
};

const findObstacle = (paths: SpecPaths, options: InitOptions): Problem | null => {
  const { detectedLanguage, defaultLanguage } = chooseLanguage(options);
  return findDriverObstacle(detectedLanguage, defaultLanguage, paths, options);
};

const describeObstacle = (obstacle: Problem | null): readonly Problem[] =>
  obstacle === null ? [] : [{ ...obstacle, message: `no driver was written: ${obstacle.message}` }];

/** Returns null if there is no config file, if it cannot be loaded, or if it has several systems. */
const readExistingProject = async (config: string | null): Promise<Project | null> => {
  const project = config === null ? null : await catchProblems(() => selectProject({ config }));
  return project?.ok === true ? project.value : null;
};

/** The options take precedence over the config file, and the config file over a search. */
const chooseFiles = async (
  options: InitOptions,
  existing: Project | null,
): Promise<SpecChoice & SpecPaths> => {
  const configured = (options.spec ?? options.cfg) === undefined ? existing : null;
  return {
    ...(configured === null
      ? await chooseSpec(options)
      : { specFile: toRelativePath(configured.specFile), cfgFile: toRelativePath(configured.cfgFile) }),
    quint: parseQuintOptions(options) ?? configured?.quint,
    libraries: parseLibraries(options) ?? configured?.libraries ?? [],
  };
};

/** Writes the cfg if the spec has none, and returns the written files. A spec that cannot be loaded gets none. */
const writeNewCfg = async (choice: SpecChoice & SpecPaths, session: Session): Promise<readonly string[]> => {
  const { newCfgBehaviour: behaviour, cfgFile } = choice;
  if (behaviour === undefined) return [];
  const draft = { ...choice, cfgFile: await writeDraftCfg(behaviour, session.runDir) };
  const { spec: model, specFiles } = await openChosenSpec(draft, (files) =>
    parseSpec({ ...files, ...session }),
  );
  confirmBehaviour(behaviour, model, choice);
  orFail(await openWithMainModule(specFiles, session));
  failOn(await writeText(cfgFile, renderCfg(behaviour, model), NEW_FILE));
  return [cfgFile];
};

/** Adds libraries only if the spec needs them, because they may have copies of modules that come with TLC. */
const openChosenSpec = async <Spec>(
  { specFile, cfgFile, quint, libraries, importDirectories = [] }: SpecChoice & SpecPaths,
  open: (files: SpecPaths) => Promise<Result<Spec>>,
): Promise<{ readonly spec: Spec; readonly specFiles: SpecPaths }> => {
  const specFiles = { specFile, cfgFile, quint, libraries };
  const spec = await open(specFiles);
  return spec.ok || importDirectories.length === 0
    ? { spec: orFail(spec), specFiles }
    : openChosenSpec({ ...specFiles, libraries: [...new Set([...libraries, ...importDirectories])] }, open);
};

/** Writes the missing files and a driver program's graph, and adds to the project's own files. */
const writeProject = async (
  project: NewProject,
  files: readonly NewFile[],
  spec: LoadedSpec,
  session: Session,
) => {
  const { scaffold } = project;
  const { written, kept } = await writeMissingFiles(files);
  const warnings: Problem[] = [];
  if (scaffold.program !== undefined) {
    const file = graphFile(spec, scaffold.program);
    if (existsSync(file)) kept.push(file);
    else if (project.hasOpenConstants !== true) {
      warnings.push(...(await writeSmallGraph(file, project, session)));
      if (warnings.length === 0) written.push(file);
    }
  } else if (scaffold !== NO_DRIVER && (await addScript()))
    written.push('package.json: added the "conformance" script');
  if (await ignoreNodeModules(".")) written.push(".gitignore: added node_modules");
  return { written, kept, warnings };
};

/** The editor's task needs a config file, and a log needs a converter, so the project is then set up too. */
const wantsOnlyTools = ({ agents, vscode, log }: InitOptions): boolean =>
  log === undefined && (vscode === true ? findConfig(process.cwd()) !== null : agents === true);

/** Writes the files for coding agents and for the editor, if the options ask for them. */
const writeToolFiles = async (
  { agents, vscode }: InitOptions,
  listSystems: () => Promise<readonly SpecSources[]>,
) => {
  const task = vscode === true ? createEditorTask(await listSystems()) : null;
  const taskFile = task && editorTaskFile(task);
  const files = await writeMissingFiles([
    ...(agents === true ? agentFiles() : []),
    ...(taskFile ? [taskFile] : []),
  ]);
  // The file may have comments and other tasks, so it is never edited.
  const advice =
    taskFile === null || readReportText(taskFile.file) === taskFile.text
      ? []
      : ["", `To use the task, add it to "tasks" in ${taskFile.file}:`, "", JSON.stringify(task, null, 2)];
  return { ...files, advice };
};

const EDITOR_STEP = "  npx tla-conformance init --vscode        adds a task that shows failures in VS Code";

/** Returns the config file in the current directory, if there is one. */
const findOwnConfig = (): string | null => {
  const config = findConfig(process.cwd());
  return config !== null && path.dirname(config) === process.cwd() ? config : null;
};

const specForExistingProject = (spec: LoadedSpec, project: Project | null): LoadedSpec =>
  project === null ? spec : withActionNames(spec, project.actionNames ?? "inner");

/**
 * Chooses the naming for the driver skeleton and the graph file. It is outer, unless the driver would receive
 * arguments that the generated types lack.
 */
const specForNewDriver = (spec: LoadedSpec): LoadedSpec => {
  const outer = withActionNames(spec, "outer");
  const isTyped = leavesForDrivers(outer).every(
    ({ name, args }) => args.length <= parametersOf(name, spec).length,
  );
  return isTyped ? outer : { ...spec, actionNames: "inner" };
};

const INSTALL_STEPS = [
  '  Install tla-conformance as a dev dependency: see "Install and run" in its README.',
  "    The workflow never installs the tool by name. It fails until tla-conformance is a dependency in a package.json, in this directory or a parent in the same git repository.",
];

const toInitResult = (
  { written, kept }: Awaited<ReturnType<typeof writeMissingFiles>>,
  warnings: readonly Problem[],
  advice: readonly string[],
  proposal?: ProposalReport,
): CommandResult => ({
  json: {
    command: "init",
    written,
    kept,
    errors: [],
    warnings,
    ...(proposal && { proposal }),
  },
  text: [
    ...written.map((file) => `wrote  ${file}`),
    ...kept.map((file) => `kept   ${file} (already exists)`),
    ...warnings.flatMap((problem) => problemLines("warning", problem)),
    ...advice,
  ].join("\n"),
  exitCode: 0,
});

/** Writes the files that do not exist yet, and returns which files were written and which were kept. */
const writeMissingFiles = async (files: readonly NewFile[]) => {
  const [written, kept]: [string[], string[]] = [[], []];
  for (const { file, text } of files) {
    if (existsSync(file)) kept.push(file);
    else {
      failOn(await writeText(file, text, NEW_FILE));
      written.push(file);
    }
  }
  return { written, kept };
};

const formatNextSteps = (
  { spec, cfgFile, scaffold, hasOpenConstants }: NewProject,
  existing: Project | null,
): readonly string[] => {
  const { program, nextSteps = [] } = scaffold;
  if (program === undefined) return nextSteps;
  const graph = graphFile(spec, program);
  const graphSteps =
    hasOpenConstants === true
      ? [`  npx tla-conformance graph --out ${graph}    # once ${cfgFile} has small constants`]
      : formatSmallModelSteps(cfgFile, graph);
  return [
    ...(existing?.driver === null
      ? [
          `  Add this key to the config file: "driver": ${JSON.stringify({ command: program.command })}`,
          "    If the workflow does not run the driver's test, delete the workflow and run init again.",
        ]
      : []),
    ...(existsSync(graph) ? [] : graphSteps),
    ...(program.hints ?? []).map((line) => `  ${line}`),
    `  ${program.testCommand}    # fails at first, and reports what is missing`,
    `  Implement the driver in ${program.driverFile} until the test passes.`,
    "  npx tla-conformance    # model-checks the spec and tests your program against it",
  ];
};

const formatSmallModelSteps = (cfgFile: string, graph: string): readonly string[] => {
  const [create, flags] = isQuintFile(cfgFile)
    ? ["Add a module `small` that instantiates the spec", "--main small"]
    : [`Copy ${cfgFile} to Small.cfg`, "--cfg Small.cfg"];
  return [
    `  ${create}, reduce its constants until the model has at most ${MAX_STATES} states, and run:`,
    `  npx tla-conformance graph ${flags} --out ${graph}`,
  ];
};

/** Returns the path at which the generated test expects the state graph. */
const graphFile = ({ model }: LoadedSpec, { graphDirectory = "conformance" }: DriverProgram): string =>
  `${graphDirectory}/${model.rootModule}.graph.json`;

const MAX_STATES = 20_000;

/**
 * Writes the state graph that the generated test needs. If the model is too large, returns problems, and the
 * user has to reduce it first.
 */
const writeSmallGraph = async (
  file: string,
  { spec, libraries }: NewProject,
  session: Session,
): Promise<readonly Problem[]> => {
  const limits = { maxStates: MAX_STATES, timeout: "60" };
  const buildResult = await buildGraph(spec, session, createGraphRequest(spec, session, limits));
  if (!buildResult.ok) return buildResult.problems;
  const { graph, problems } = buildResult.value;
  if (problems.length > 0) return [...problems, ...graphWarnings(spec)];
  const project = { name: spec.model.rootModule, file: null, libraries };
  const emitResult = await emitGraph(file, { spec, graph, project });
  return emitResult.ok ? [] : emitResult.problems;
};
