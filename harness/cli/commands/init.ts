import { existsSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { javascript } from "../../../languages/javascript/language.ts";
import { addScript, readPackageJson } from "../../../languages/javascript/packages.ts";
import { python } from "../../../languages/python/language.ts";
import type { Language, DriverProgram } from "../../../languages/language.ts";
import type { Problem } from "../../../traces/problem.ts";
import { flagWords, problemLines, quoteCommand } from "../../text.ts";
import { suiteSources } from "../../replay/emit/writeSuite.ts";
import { buildGraph } from "../../replay/graph/graph.ts";
import { graphWarnings } from "../../replay/graph/graphProblems.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isToolboxModel } from "../../spec/load/toolbox.ts";
import { leafOccurrences, parametersOf } from "../../spec/actions/actionContext.ts";
import { withActionNames } from "../../spec/actions/actionNames.ts";
import { findConfig } from "../config/project.ts";
import { catchProblems, defineCommand, failOn, usageError, orFail } from "../session/command.ts";
import { parseLibraries, selectProject, selectProjects } from "../session/openProject.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../session/options.ts";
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
} from "../init/projectFiles.ts";
import type { Proposal } from "../init/proposal/proposal.ts";
import { logSteps, proposalLines, proposeForProject } from "../init/logSetup.ts";
import { detectWrongDirectory, detectLanguage } from "../init/detectProject.ts";
import { emitGraph } from "./replay/emit.ts";
import { createGraphRequest, openSession, removeRunDir, type Session } from "../session/session.ts";
import { writeText, readReportText } from "../session/userFiles.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { findQuintImports } from "../../spec/load/quintImports.ts";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import { modelFlags, parseQuintOptions, requireQuintSpec } from "../session/quintOptions.ts";
import { chooseQuintModel, describeQuintChoices, openWithMainModule } from "../init/quintChoices.ts";

interface InitOptions extends CommonOptions {
  readonly language?: string;
  readonly agents?: boolean;
  readonly vscode?: boolean;
  readonly log?: string;
}

/**
 * Runs `tla-conformance init`, which writes the files that a project needs without overwriting existing ones.
 */
export const init = defineCommand("init", async (options: InitOptions, context: CommandContext) => {
  if (wantsOnlyTools(options)) {
    const { advice, ...files } = await writeToolFiles(options, () => selectProjects({}));
    return toInitResult(files, [], advice);
  }
  const specFiles = { ...chooseSpec(options), quint: parseQuintOptions(options) };
  failOn(requireQuintSpec(specFiles.specFile, options));
  const packageJson = readPackageJson();
  const detectedLanguage = detectLanguage(options.language, packageJson);
  requireImplementation(detectedLanguage, specFiles, options);
  const language =
    detectedLanguage ?? (currentInstallation().sitePackages === undefined ? javascript : python);
  const session = await openSession("init", options, context);
  const libraries = parseLibraries(options) ?? [];
  const spec = orFail(await openWithMainModule({ ...specFiles, libraries }, session));
  const config = findOwnConfig();
  // The choices go into the config file, and an existing one is kept.
  const choices =
    isQuintFile(spec.specFile) && config === null
      ? await chooseQuintModel(spec, { ...specFiles, libraries }, MAX_STATES, session)
      : null;
  const sources = await suiteSources(spec, process.cwd());
  const scaffold = language.scaffold(
    packageJson,
    sources.map(({ file }) => toRelativePath(file)),
  );
  const project: NewProject = {
    spec: await specForNewDriver(spec, config),
    specFile: toRelativePath(specFiles.specFile),
    cfgFile: toRelativePath(specFiles.cfgFile),
    libraries: libraries.map(toRelativePath),
    ...choices,
    language,
    scaffold,
    wheel: findWheelSteps(scaffold.program),
  };
  const proposal = await proposeForProject(project, config, { runDir: session.runDir, options, context });
  const files = renderProjectFiles(project, config, proposal?.report.config);
  const { written, kept, warnings } = await writeProject(project, files, spec, session);
  // Remove the run directory, because its mere presence can keep pip from installing the project.
  if (warnings.length === 0) await removeRunDir(session);
  const nextSteps = [
    ...(choices === null ? [] : describeQuintChoices(spec, choices)),
    ...(scaffold.program === undefined
      ? (scaffold.nextSteps ?? [])
      : formatNextSteps(project, scaffold.program)),
  ];
  const installSteps = project.wheel?.advice ?? (isToolDeclared() ? [] : INSTALL_STEPS);
  // A new config file may import the package, which need not be installed yet.
  const tools = await writeToolFiles(options, async () =>
    config === null ? [{ specFile: specFiles.specFile, libraries }] : selectProjects({}),
  );
  const editorSteps = options.vscode === true ? tools.advice : [EDITOR_STEP];
  const next = ["", "Next:", ...installSteps, ...logSteps(proposal), ...nextSteps, ...editorSteps];
  return toInitResult(
    { written: [...written, ...tools.written], kept: [...kept, ...tools.kept] },
    [...spec.modules.warnings, ...warnings],
    [...proposalLines(proposal, config), ...next],
    proposal,
  );
});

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
    else {
      warnings.push(...(await writeSmallGraph(file, project, session)));
      if (warnings.length === 0) written.push(file);
    }
  } else if (await addScript()) written.push('package.json: added the "conformance" script');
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

/**
 * Chooses the naming for the driver skeleton and the graph file. It is outer, unless the directory is already set
 * up with another naming, or the driver would receive arguments that the generated types lack.
 */
const specForNewDriver = async (spec: LoadedSpec, config: string | null): Promise<LoadedSpec> => {
  if (config !== null) {
    const project = await catchProblems(() => selectProject({ config }));
    return project.ok ? withActionNames(spec, project.value.actionNames ?? "inner") : spec;
  }
  const outer = withActionNames(spec, "outer");
  const isTyped = leafOccurrences(outer).every(
    ({ name, args }) => args.length <= parametersOf(name, spec).length,
  );
  return isTyped ? outer : spec;
};

/**
 * Aborts the command if no generated test could run in the current directory. `detectedLanguage` is the
 * result of `detectLanguage`.
 */
const requireImplementation = (
  detectedLanguage: Language | null,
  specFiles: SpecPaths,
  options: InitOptions,
): void => {
  const mismatch = detectWrongDirectory(detectedLanguage);
  const setupError = mismatch ?? detectedLanguage?.findSetupError?.() ?? null;
  if (setupError === null) return;
  const initCommandFor = (directory: string): string => {
    const relativePath = (file: string): string => toForwardSlashes(path.relative(directory, file));
    const args = [
      ...["npx", "tla-conformance", "init", "--spec", relativePath(specFiles.specFile)],
      ...flagWords(modelFlags(specFiles, relativePath)),
      ...(parseLibraries(options) ?? []).flatMap((library) => ["--library", relativePath(library)]),
      ...(options.language === undefined ? [] : ["--language", options.language]),
    ];
    return `${quoteCommand(["cd", directory])} && ${quoteCommand(args)}`;
  };
  const advice =
    "repair" in setupError
      ? setupError.repair
      : `Choose a package: ${initCommandFor(setupError.directories[0] ?? "PACKAGE")}`;
  throw usageError("USE043", setupError.message, advice);
};

const INSTALL_STEPS = [
  '  Install tla-conformance as a dev dependency: see "Install and run" in its README.',
  "    The workflow never installs the tool by name. It fails until tla-conformance is a dependency in a package.json, in this directory or a parent in the same git repository.",
];

const toInitResult = (
  { written, kept }: Awaited<ReturnType<typeof writeMissingFiles>>,
  warnings: readonly Problem[],
  advice: readonly string[],
  proposal?: Proposal,
): CommandResult => ({
  json: {
    command: "init",
    written,
    kept,
    errors: [],
    warnings,
    ...(proposal && { proposal: proposal.report }),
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
      failOn(await writeText(file, text, false));
      written.push(file);
    }
  }
  return { written, kept };
};

const formatNextSteps = ({ spec, cfgFile }: NewProject, program: DriverProgram): readonly string[] => [
  ...(existsSync(graphFile(spec, program)) ? [] : formatSmallModelSteps(cfgFile, graphFile(spec, program))),
  ...(program.hints ?? []).map((line) => `  ${line}`),
  `  ${program.testCommand}    # fails at first, and reports what is missing`,
  `  Implement the driver in ${program.driverFile} until the test passes.`,
  "  npx tla-conformance    # model-checks the spec and tests your program against it",
];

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

type SpecPaths = Pick<SpecFiles, "specFile" | "cfgFile" | "quint">;

const chooseSpec = ({ spec, cfg }: CommonOptions): SpecPaths => {
  if (spec !== undefined) return { specFile: spec, cfgFile: cfg ?? defaultCfgPath(spec) };
  const specs = findSpecs("tla");
  const models = specs.filter((file) => existsSync(defaultCfgPath(file)));
  const specsWithCfg = models.every(isToolboxModel) ? models : models.filter((file) => !isToolboxModel(file));
  if (specsWithCfg.length > 1) {
    const advice = "Choose one: tla-conformance init --spec FILE --cfg FILE.";
    throw usageError("USE040", `found several specs: ${specsWithCfg.join(", ")}`, advice);
  }
  const [onlySpec] = specsWithCfg;
  if (onlySpec !== undefined) return { specFile: onlySpec, cfgFile: defaultCfgPath(onlySpec) };
  const quintSpec = chooseQuintSpec();
  if (quintSpec !== undefined) return { specFile: quintSpec, cfgFile: quintSpec };
  const [first] = specs;
  if (first === undefined) {
    const advice =
      "Add a TLA+ module and its cfg file, or a Quint file, to this directory, or pass them with --spec and --cfg.";
    throw usageError("USE040", "no spec found in this directory", advice);
  }
  const advice = `Create ${defaultCfgPath(first)} (for example with the line SPECIFICATION Spec), or choose other files with --spec and --cfg.`;
  throw usageError("USE040", `${first} has no cfg file with the same name`, advice);
};

/** Returns the only Quint file that no other one imports, or undefined if there is no Quint file. */
const chooseQuintSpec = (): string | undefined => {
  const files = findSpecs("qnt");
  const imported = new Set(files.flatMap((file) => findQuintImports(file, readReportText)));
  const roots = files.filter((file) => !imported.has(path.resolve(file)));
  if (roots.length <= 1) return roots[0];
  throw usageError(
    "USE040",
    `found several specs: ${roots.join(", ")}`,
    "Choose one: tla-conformance init --spec FILE.",
  );
};

const defaultCfgPath = (specFile: string): string => specFile.replace(/\.tla$/, ".cfg");

const toForwardSlashes = (file: string): string => file.split(path.sep).join("/");

const toRelativePath = (file: string): string => toForwardSlashes(path.relative("", file));

const MAX_SEARCH_DEPTH = 4;
const MAX_SPECS = 200;
const IGNORED_GLOBS = ["node_modules", "dist", "build", "runs", "states"].map(
  (directory) => `**/${directory}/**`,
);

/** Finds the files with an extension in the project, up to a few directories deep, without the Toolbox's copies. */
const findSpecs = (extension: "tla" | "qnt"): readonly string[] =>
  globSync(`**/*.${extension}`, { deep: MAX_SEARCH_DEPTH, ignore: IGNORED_GLOBS, followSymbolicLinks: false })
    .filter((file) => !file.includes(".toolbox/") || isToolboxModel(file))
    .toSorted()
    .slice(0, MAX_SPECS);
