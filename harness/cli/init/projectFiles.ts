import { readFileSync } from "node:fs";
import path from "node:path";
import { MIN_JAVA_VERSION } from "../../tlc/java.ts";
import { toCodegenModel } from "../../../languages/codegen.ts";
import { freeName, isForeign, MENTIONS_TOOL } from "../../../languages/freeName.ts";
import {
  dependsOnTool,
  detectPackageManager,
  readPackageJson,
} from "../../../languages/javascript/packages.ts";
import type { Language, DriverProgram, Scaffold, StringRecord } from "../../../languages/language.ts";
import { packageFile } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { actionsOfSpec, specNames } from "../../spec/types/specNames.ts";
import { quoteCommand } from "../../common/text.ts";
import type { ModelFiles } from "./chooseSpec.ts";
import { locateInRepository } from "./detectProject.ts";
import type { QuintChoices } from "./quintChoices.ts";
import { wheelSteps, type WheelSteps } from "./wheelSteps.ts";
import { adaptToInstallation, currentInstallation } from "../session/installation.ts";
import { generateSpecTypes } from "../commands/types.ts";
import { isQuintFile } from "../../quint/origin.ts";

/** A file for `init` to write. Its path is relative to the project directory. */
export interface NewFile {
  readonly file: string;
  readonly text: string;
}

/** The spec and the models of the project that `init` sets up. Paths are relative to the project directory. */
export interface ProjectModel extends QuintChoices {
  readonly spec: LoadedSpec;
  readonly specFile: string;
  readonly cfgFile: string;
  readonly libraries: readonly string[];
  /** Set if the cfg is new, and TLC cannot run until the user has completed it. */
  readonly hasOpenConstants?: boolean;
  /** The other cfgs of the spec. */
  readonly otherModels?: readonly ModelFiles[] | undefined;
}

/** A project that gets a driver and a workflow. */
export interface NewProject extends ProjectModel {
  readonly language: Language;
  readonly scaffold: Scaffold;
  /** The result of `findWheelSteps`. */
  readonly wheel: WheelSteps | undefined;
}

const DEFAULT_CONFIG_FILE = "conformance.config.json";

const isConfigFile = ({ file }: NewFile): boolean => file.startsWith("conformance.config.");

/** Returns the config keys that select the spec. */
const specKeys = (project: ProjectModel): object => ({
  spec: project.specFile,
  ...modelKeys(project),
  ...(project.libraries.length > 0 && { libraries: project.libraries }),
});

/** Lists the other cfgs as slow, because one that is huge or meant to fail must not break the first `run`. */
const otherModelKeys = ({ specFile, cfgFile, otherModels = [] }: ProjectModel): object => {
  const entries = otherModels.map(
    (model) =>
      [model.cfgFile, { ...(model.specFile !== specFile && { spec: model.specFile }), slow: true }] as const,
  );
  return entries.length === 0 ? {} : { models: { [cfgFile]: "holds", ...Object.fromEntries(entries) } };
};

/** Formats config keys as lines of JavaScript, with a line for each model. */
const formatKeys = (keys: object): readonly string[] =>
  Object.entries(keys).flatMap(([key, value]) => {
    if (key !== "models") return value === undefined ? [] : [`  ${key}: ${JSON.stringify(value)},`];
    const models = Object.entries(value as object).map(
      (entry) => `    ${entry.map((part) => JSON.stringify(part)).join(": ")},`,
    );
    return ["  models: {", ...models, "  },"];
  });

/** Returns the config of a project whose driver is a program, or that has no driver. */
const programConfig = (project: NewProject): object => ({
  ...specKeys(project),
  ...otherModelKeys(project),
  driver: project.scaffold.program && { command: project.scaffold.program.command },
  actionNames: project.spec.actionNames,
});

/** Returns the keys for the spec and its models as lines of JavaScript. */
export const formatModelKeys = (project: ProjectModel): readonly string[] =>
  formatKeys({ ...specKeys(project), ...otherModelKeys(project) });

/**
 * Returns all files that `init` writes, except for the state graph. If there is a config file, the new one gets its
 * name and is not written, because it could take precedence.
 */
export const renderProjectFiles = (project: NewProject, existing: string | null): readonly NewFile[] => {
  const { program } = project.scaffold;
  const languageFiles = renderLanguageFiles(project);
  const usualFiles = [
    ...languageFiles,
    ...(languageFiles.some(isConfigFile)
      ? []
      : [{ file: DEFAULT_CONFIG_FILE, text: `${JSON.stringify(programConfig(project), null, 2)}\n` }]),
  ];
  const files = usualFiles.map((file) =>
    existing !== null && isConfigFile(file) ? { ...file, file: path.basename(existing) } : file,
  );
  const { root, pathInRepository } = locateInRepository(process.cwd());
  const name = ["conformance", ...pathInRepository.split("/").filter((part) => part !== "")].join("-");
  const workflowFile = (stem: string): string => `${root}.github/workflows/${stem}.yml`;
  return [
    ...files,
    {
      file: workflowFile(
        freeName(name, `tla-${name}`, (stem) => isForeign(workflowFile(stem), MENTIONS_TOOL)),
      ),
      text: renderWorkflow(".", {
        program,
        pathInRepository,
        config: files.find(isConfigFile)?.file,
        wheel: project.wheel,
      }),
    },
  ];
};

/** Returns the config keys that define the model. */
const modelKeys = ({ spec: { quint }, specFile, cfgFile, maxSteps, invariants }: ProjectModel): object =>
  isQuintFile(specFile)
    ? {
        ...(quint && { quint }),
        ...(invariants && { quint: { ...quint, invariants } }),
        ...(maxSteps !== undefined && { models: { bounded: { maxSteps } } }),
      }
    : { cfg: cfgFile };

const renderLanguageFiles = (project: NewProject): readonly NewFile[] => {
  const { spec, specFile, libraries, language, scaffold } = project;
  const { rootModule } = spec.model;
  const values = {
    spec: rootModule,
    Spec: rootModule.charAt(0).toUpperCase() + rootModule.slice(1),
    libraries: libraries.length === 0 ? "" : `\n  libraries: ${JSON.stringify(libraries)},`,
    actionNames: spec.actionNames === undefined ? "" : `\n  actionNames: "${spec.actionNames}",`,
    specFile: escapeString(specFile),
    specName: path.basename(specFile),
    model: formatKeys({ ...modelKeys(project), ...otherModelKeys(project) })
      .map((line) => `\n${line}`)
      .join(""),
    variables: spec.model.variables.map(({ name }) => name).join(", "),
    types: generateSpecTypes(spec, null, language).trimEnd(),
    ...scaffold.values,
  };
  const actions = [...actionsOfSpec(spec)].map(([name, parameters], index) => ({
    action: name,
    call: parameters.length === 0 ? name : `${name}(${parameters.join(", ")})`,
    ...scaffold.actionValues?.({ name, parameters, isFirst: index === 0 }),
  }));
  const valueNotes = formatValueNotes(project);
  return Object.entries(scaffold.files).map(([file, source]) => {
    const text = readFileSync(packageFile("languages", language.name, source), "utf8");
    if (!source.startsWith("_init/")) return { file, text };
    const template = text.replace(/^.*\{\{valueNote\}\}.*\n/m, (line) =>
      valueNotes.map((valueNote) => substituteValues(line, { valueNote })).join(""),
    );
    return { file, text: adaptToInstallation(renderTemplate(template, values, actions)) };
  });
};

/** A native test does not know the types of a Quint spec, so it cannot expand the short forms of values. */
const formatValueNotes = ({ spec, specFile, language }: NewProject): readonly string[] => {
  const { name, formatVariant } = language;
  if (!isQuintFile(specFile) || formatVariant === undefined) return [];
  const { variants } = toCodegenModel(specNames(spec));
  const examples = [
    variants.find(({ payload }) => payload === null),
    variants.find(({ payload }) => payload !== null),
  ]
    .filter((variant) => variant !== undefined)
    .map(({ tag, payload }) =>
      payload === null ? `${tag} is ${formatVariant(tag, null)}` : `${tag}(x) is ${formatVariant(tag, "x")}`,
    );
  return [
    "Unlike `replay`, the test accepts no short forms, such as a list for a set.",
    ...examples,
    ...(examples.length === 0
      ? []
      : [`To generate constructors: npx tla-conformance types --language ${name}`]),
  ];
};

const escapeString = (text: string): string => JSON.stringify(text).slice(1, -1);

/**
 * Substitutes values for the `{{name}}` placeholders in a template. Lines with a placeholder from `items` are
 * repeated for each item.
 */
const renderTemplate = (template: string, values: StringRecord, items: readonly StringRecord[]): string => {
  const itemKeys = Object.keys(items[0] ?? {}).join("|");
  const itemLines = new RegExp(`(?:^.*\\{\\{(?:${itemKeys})\\}\\}.*\\n)+`, "gm");
  return substituteValues(
    template.replace(itemLines, (block) => items.map((item) => substituteValues(block, item)).join("")),
    values,
  );
};

const substituteValues = (text: string, values: StringRecord): string =>
  text.replace(/\{\{(\w+)\}\}/g, (placeholder, name: string) => values[name] ?? placeholder);

/**
 * Renders the GitHub Actions workflow. The workflow saves the cache in a separate step, because
 * `actions/cache` saves nothing when a check fails. The cache key includes the attempt number, so that a
 * rerun gets a new key. Baselines have a separate cache that pull requests never save, because they would
 * otherwise restore their own instead of that of the base.
 */
export const renderWorkflow = (
  directory: string,
  { program, pathInRepository = "", config = DEFAULT_CONFIG_FILE, wheel }: WorkflowOptions = {},
): string => {
  const directories = listAncestors(directory, pathInRepository);
  const level = Math.max(0, directories.findIndex(dependsOnTool));
  const names = pathInRepository.split("/").slice(0, -1);
  const [packagePath, projectPath] = [
    names.slice(0, names.length - level),
    names.slice(names.length - level),
  ];
  const { install, run } = detectPackageManager(directories.slice(level));
  // Set the directory explicitly, because package managers differ in where they run a command of a parent
  // package.
  const workingDirectory =
    level === 0 ? "" : `\n        working-directory: ${JSON.stringify(packagePath.join("/") || ".")}`;
  const options = level === 0 ? [] : ["--config", [...projectPath, config].join("/")];
  const hasOwnPackages =
    (level > 0 || wheel !== undefined) && program === undefined && readPackageJson(directory) !== null;
  const steps = [
    ...(program?.workflowStep === undefined ? [] : [program.workflowStep]),
    // The tests may use the wheel's pytest plugin. Its source is quoted, because a path may look like YAML.
    ...(wheel?.install === undefined ? [] : [`run: ${JSON.stringify(wheel.install)}`]),
    ...(program === undefined ? [] : [`run: ${program.workflowTestCommand ?? program.testCommand}`]),
    ...(hasOwnPackages ? [`run: ${detectPackageManager(directories).install}`] : []),
    ...(wheel === undefined
      ? [
          `run: ${install}${workingDirectory}`,
          `run: ${run} ${quoteCommand(["tla-conformance", ...options], "posix")}${workingDirectory}`,
        ]
      : [`run: ${wheel.run}`]),
  ];
  const template = readFileSync(packageFile("languages", "workflow.yml"), "utf8");
  const defaults = `\n    defaults:\n      run: { working-directory: ${JSON.stringify(pathInRepository.slice(0, -1))} }`;
  // The default working directory applies only to `run` steps, so this path is relative to the repository
  // root.
  const reports = [...packagePath, "runs/*/report.html"].join("/");
  const values =
    pathInRepository === ""
      ? { pathInRepository, defaults: "", reports }
      : { pathInRepository, defaults, reports: JSON.stringify(reports) };
  const items = steps.map((step) => ({ step }));
  // A cache key can be saved only once, so each project of a repository and each job of a matrix has its own.
  const scope = `${pathInRepository.replace(/[^\w.-]/g, "_")}\${{ runner.os }}-\${{ strategy.job-index }}`;
  const forBuild = program?.javaVersion ?? MIN_JAVA_VERSION;
  // The last version becomes the default, and the tool finds the other one further down the PATH.
  const javaVersion = JSON.stringify(
    forBuild < MIN_JAVA_VERSION ? `${MIN_JAVA_VERSION}\n${forBuild}` : forBuild,
  );
  return renderTemplate(template, { ...values, scope, javaVersion }, items);
};

/** The project that a workflow checks. */
interface WorkflowOptions {
  readonly program?: DriverProgram | undefined;
  /** The path of the project directory within its repository. See `locateInRepository`. */
  readonly pathInRepository?: string;
  /** The name of the config file. */
  readonly config?: string | undefined;
  /** Without these, the workflow installs the tool as an npm dependency. */
  readonly wheel?: WheelSteps | undefined;
}

/** Returns a directory and its parents up to the root of the repository. */
const listAncestors = (directory: string, pathInRepository: string): readonly string[] =>
  pathInRepository.split("/").map((_, level) => path.join(directory, "../".repeat(level)));

/**
 * Returns whether a package.json declares tla-conformance, so that the workflow for the current directory can
 * install it.
 */
export const isToolDeclared = (): boolean =>
  listAncestors(".", locateInRepository(process.cwd()).pathInRepository).some(dependsOnTool);

/** Returns the workflow's steps for the wheel, if that is the running tool and no package.json declares another. */
export const findWheelSteps = (program: DriverProgram | undefined): WheelSteps | undefined => {
  const { sitePackages } = currentInstallation();
  return sitePackages === undefined || isToolDeclared()
    ? undefined
    : wheelSteps(sitePackages, program?.pythonInstaller);
};
