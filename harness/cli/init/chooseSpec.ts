import { existsSync } from "node:fs";
import path from "node:path";
import { groupItems } from "../../common/collections.ts";
import { isInside } from "../../common/files.ts";
import { readCfg } from "../../spec/load/loadSpec.ts";
import { findQuintImports } from "../../spec/load/quintImports.ts";
import { isToolboxModel } from "../../spec/load/toolbox.ts";
import { joinNames } from "../../common/text.ts";
import { orFail, usageError } from "../session/command.ts";
import { parseLibraries } from "../session/openProject.ts";
import { parseQuintOptions } from "../session/quintOptions.ts";
import { readReportText } from "../session/userFiles.ts";
import {
  findFiles,
  findModels,
  isNamedAfter,
  isSameSpec,
  siblingCfg,
  type FoundModel,
} from "./findModels.ts";
import { formatChoices, initCommand, toRelativePath, type InitOptions } from "./initCommand.ts";
import { outlineModules, type ModuleOutline } from "./moduleOutline.ts";

// Chooses the spec and the cfg that `init` sets up, or asks the user to choose.

export interface ModelFiles {
  readonly specFile: string;
  readonly cfgFile: string;
}

export interface SpecChoice extends ModelFiles {
  /** The other directories that have modules which the spec imports. */
  readonly importDirectories?: readonly string[];
  /** If the cfg does not exist yet, its line that names the behaviour. */
  readonly newCfgBehaviour?: string;
  /** The other cfgs of this spec. */
  readonly otherModels?: readonly ModelFiles[];
  /** The cfgs of other specs, and those that cannot be listed in `models`. */
  readonly unusedCfgs?: readonly string[];
}

/** Problems: USE040, and those of a `--cfg` that cannot be read. */
export const chooseSpec = async (options: InitOptions): Promise<SpecChoice> => {
  const { spec, cfg } = options;
  if (spec !== undefined) return chooseCfg(spec, options);
  if (cfg !== undefined) {
    orFail(await readCfg(cfg));
    return chooseModule(cfg, options);
  }
  const { modules, models } = search(options);
  const choice = chooseBoth(models, USUAL_DEPTH, options) ?? chooseBoth(models, MAX_DEPTH, options);
  return choice ?? chooseWithoutCfg(modules, options);
};

/** Deeper specs are often test data, so they count only if there is no other. */
const [USUAL_DEPTH, MAX_DEPTH] = [4, 8];

const search = ({ spec, cfg }: InitOptions) => {
  const given = [spec, cfg].flatMap((file) => (file === undefined ? [] : [path.resolve(file)]));
  const outside = given.filter((file) => !isInside(process.cwd(), file)).map((file) => path.dirname(file));
  const find = (extension: "tla" | "cfg"): readonly string[] => [
    ...new Set([
      ...findFiles(extension, ".", MAX_DEPTH),
      ...outside.flatMap((directory) => findFiles(extension, directory, 2)),
      ...given
        .map((file) => file.replace(/\.(?:tla|cfg)$/, `.${extension}`))
        .filter((file) => file.endsWith(extension) && existsSync(file)),
    ]),
  ];
  const modules = outlineModules(find("tla"));
  const cfgFiles = new Set([
    // A search does not return symbolic links.
    ...modules.map(({ file }) => siblingCfg(file)).filter((file) => existsSync(file)),
    ...modules.flatMap(({ file, hasEmbeddedCfg }) => (hasEmbeddedCfg ? [file] : [])),
    ...find("cfg"),
  ]);
  return { modules, models: findModels(modules, [...cfgFiles]) };
};

/**
 * Takes the only module with a cfg of its name next to it, or else the only Quint root, or else the only module with a
 * cfg elsewhere. Vendored specs, hand-written trace specs and Toolbox models count only if there is no other. The
 * Toolbox's `.launch` files are not read.
 */
const chooseBoth = (
  models: readonly FoundModel[],
  depth: number,
  options: InitOptions,
): SpecChoice | undefined => {
  const files = new Set(findFiles("tla", ".", depth));
  const withinDepth = models.filter(({ module }) => files.has(module.file));
  const candidates = prefer(preferMatching(withinDepth), ({ module }) => isOwnSpec(module));
  const conventional = prefer(candidates.filter(hasSiblingCfg), ({ module }) => !isToolboxModel(module.file));
  const [first] = conventional;
  if (first !== undefined && conventional.length === 1) return toChoice(first, models);
  const quintSpecs = findQuintRoots(depth).map((file) => ({ specFile: file, cfgFile: file }));
  if (first === undefined && quintSpecs.length === 1) return quintSpecs[0];
  const defaults = defaultModels(prefer(candidates, ({ module }) => !isToolboxModel(module.file)));
  const choices = [...defaults.map((model) => toChoice(model, models)), ...quintSpecs];
  return requireAtMostOne(choices, options);
};

const chooseCfg = (spec: string, options: InitOptions): SpecChoice => {
  const given = { specFile: spec, cfgFile: options.cfg ?? siblingCfg(spec) };
  if (!spec.endsWith(".tla")) return given;
  const { modules, models } = search(options);
  const module = modules.find(({ file }) => file === path.resolve(spec));
  if (module === undefined) return given;
  if (options.cfg !== undefined || existsSync(given.cfgFile))
    return { ...toChoice({ module, cfgFile: path.resolve(given.cfgFile) }, models), ...given };
  const related = preferMatching(models.filter((model) => isSameSpec(model.module, module)));
  const own = defaultModels(related.filter((model) => model.module === module));
  const choice = requireAtMostOne(
    own.map((model) => toChoice(model, models)),
    options,
  );
  if (choice !== undefined) return choice;
  if (related.length === 0) return chooseWithoutCfg([module], options);
  throw choiceError(
    `${spec} has no cfg, but a module with the same variables has`,
    related.map(toFiles),
    options,
  );
};

const chooseModule = (cfg: string, options: InitOptions): SpecChoice => {
  const { modules, models } = search(options);
  const cfgFile = path.resolve(cfg);
  const owners = findModels(modules, [cfgFile]).map(({ module }) => module);
  const specs = owners.length > 0 ? owners : withoutHelpers(modules);
  const choice = requireAtMostOne(
    specs.map((module) => toChoice({ module, cfgFile }, models)),
    options,
  );
  if (choice !== undefined) return choice;
  throw usageError("USE040", `found no TLA+ module for ${cfg}`, "Pass the module with --spec.");
};

/** Returns the items that pass the test, or all of them if none does. */
const prefer = <T>(items: readonly T[], isPreferred: (item: T) => boolean): readonly T[] =>
  items.some(isPreferred) ? items.filter(isPreferred) : items;

const isCopy = ({ file }: ModuleOutline): boolean =>
  /(?:^|\/)(?:target|vendor|third[_-]party|site-packages)\//.test(toRelativePath(file));

const isOwnSpec = (module: ModuleOutline): boolean => !isCopy(module) && !module.isTraceSpec;

/** If no cfg matches its module, loading the spec will report why. */
const preferMatching = (models: readonly FoundModel[]): readonly FoundModel[] =>
  prefer(models, ({ match }) => match !== "none");

const hasSiblingCfg = ({ module, cfgFile }: FoundModel): boolean => cfgFile === siblingCfg(module.file);

/** Returns for each module the cfg that is named after it, or else all its cfgs. */
const defaultModels = (models: readonly FoundModel[]): readonly FoundModel[] =>
  groupItems(models, ({ module }) => module).flatMap((group) =>
    prefer(prefer(group, hasSiblingCfg), ({ cfgFile, module }) => isNamedAfter(cfgFile, module.file)),
  );

/** Returns the Quint files that no other one imports. */
const findQuintRoots = (depth: number): readonly string[] => {
  const files = findFiles("qnt", ".", depth);
  const imported = new Set(files.flatMap((file) => findQuintImports(file, readReportText)));
  return files.filter((file) => !imported.has(file)).map((file) => toRelativePath(file));
};

const withoutHelpers = (modules: readonly ModuleOutline[]): readonly ModuleOutline[] => {
  const withVariables = prefer(modules, ({ stateModules }) => stateModules.length > 0);
  return prefer(prefer(withVariables, isOwnSpec), (module) => suggestBehaviour(module) !== undefined);
};

/** Returns the line of a cfg that names the behaviour, if the module has the usual names. */
const findBehaviour = ({ definitions }: ModuleOutline): string | undefined => {
  if (definitions.has("Spec")) return "SPECIFICATION Spec";
  return definitions.has("Init") && definitions.has("Next") ? "INIT Init NEXT Next" : undefined;
};

/** Also accepts names that end like the usual ones. That is a guess, so it is never written to a file. */
const suggestBehaviour = ({ definitions }: ModuleOutline): string | undefined => {
  const [spec, init, next] = ["Spec", "Init", "Next"].map((usual) =>
    definitions.has(usual) ? usual : [...definitions].find((name) => name.endsWith(usual)),
  );
  return spec === undefined ? init && next && `INIT ${init} NEXT ${next}` : `SPECIFICATION ${spec}`;
};

type Model = Pick<FoundModel, "module" | "cfgFile">;

const toFiles = ({ module, cfgFile }: Model): ModelFiles => ({
  specFile: toRelativePath(module.file),
  cfgFile: toRelativePath(cfgFile),
});

const toChoice = (chosen: Model, models: readonly FoundModel[]): SpecChoice => {
  const { libraries } = chosen.module;
  const others = models.filter(({ cfgFile, module }) => cfgFile !== chosen.cfgFile && !isCopy(module));
  const related = others.filter(
    ({ module, match }) =>
      match === "certain" &&
      isSameSpec(module, chosen.module) &&
      module.isTraceSpec === chosen.module.isTraceSpec &&
      module.libraries.every((library) => libraries.includes(library)),
  );
  // Reports and run directories identify a model by the name of its cfg.
  const listed = groupItems([chosen, ...related], ({ cfgFile }) => path.basename(cfgFile)).map(
    ([first]) => first,
  );
  return {
    ...toFiles(chosen),
    importDirectories: libraries,
    otherModels: listed.slice(1).map(toFiles),
    unusedCfgs: [
      ...new Set(
        others.filter((model) => !listed.includes(model)).map(({ cfgFile }) => toRelativePath(cfgFile)),
      ),
    ],
  };
};

const requireAtMostOne = (choices: readonly SpecChoice[], options: InitOptions): SpecChoice | undefined => {
  if (choices.length <= 1) return choices[0];
  const specs = [...new Set(choices.map(({ specFile }) => specFile))];
  const message =
    specs.length > 1
      ? `found several specs: ${joinNames(specs, 3)}`
      : `found several cfgs for ${joinNames(specs)}; traces and drivers are checked against one of them`;
  throw choiceError(message, choices, options);
};

const choiceError = (message: string, choices: readonly SpecChoice[], options: InitOptions) => {
  const given = { quint: parseQuintOptions(options), libraries: parseLibraries(options) ?? [] };
  const commands = choices.map((files) => initCommand({ ...files, ...given }, options));
  return usageError("USE040", message, formatChoices(commands.length > 1 ? "Choose one" : "Run", commands));
};

const chooseWithoutCfg = (modules: readonly ModuleOutline[], options: InitOptions): SpecChoice => {
  const specs = withoutHelpers(modules);
  const choices = specs.flatMap((module) => {
    const [newCfgBehaviour, cfgFile] = [findBehaviour(module), newCfgFile(module)];
    return newCfgBehaviour === undefined || existsSync(cfgFile)
      ? []
      : { ...toChoice({ module, cfgFile }, []), newCfgBehaviour };
  });
  const choice = requireAtMostOne(choices, options);
  if (choice === undefined) throw missingCfgError(specs);
  // The usual names do not show that a spec is meant rather than one with other names.
  const chosen = specs.find(({ file }) => toRelativePath(file) === choice.specFile);
  const others = prefer(modules, isOwnSpec)
    .filter(({ stateModules, definitions }) => stateModules.length > 0 && definitions.size > 0)
    .filter((module) => module !== chosen && chosen?.imports.includes(module.file) !== true)
    .map((module) => ({ ...choice, ...toFiles({ module, cfgFile: newCfgFile(module) }) }));
  return requireAtMostOne([choice, ...others], options) ?? choice;
};

/** A new cfg is next to its module, unless the module is vendored or in another checkout. */
const newCfgFile = (module: ModuleOutline): string => {
  const directories = toRelativePath(module.file).split("/").slice(0, -1);
  const isForeign =
    !isInside(process.cwd(), module.file) ||
    isCopy(module) ||
    directories.some((_, index) => existsSync(path.join(...directories.slice(0, index + 1), ".git")));
  return siblingCfg(isForeign ? path.resolve(path.basename(module.file)) : module.file);
};

const missingCfgError = (specs: readonly ModuleOutline[]) => {
  const [first] = specs;
  if (first === undefined) {
    const advice =
      "Add a TLA+ module and its cfg file, or a Quint file, to this directory, or pass them with --spec and --cfg.";
    return usageError("USE040", "no spec found in this directory", advice);
  }
  const { constants } = first;
  const behaviour = suggestBehaviour(first) ?? "SPECIFICATION Spec";
  const values = constants.length === 0 ? "" : `, and CONSTANTS with values for ${joinNames(constants)}`;
  return usageError(
    "USE040",
    `found no cfg file for ${joinNames(specs.map((spec) => toRelativePath(spec.file)))}${findBehaviour(first) === undefined ? ", and cannot tell which definitions are the behaviour" : ""}`,
    `Create ${specs.length > 1 ? "one, such as " : ""}${toRelativePath(newCfgFile(first))} (for example with the line ${behaviour}${values}), or choose other files with --spec and --cfg.`,
  );
};

/** Returns the lines of advice on the cfgs that were not chosen. */
export const describeOtherCfgs = ({ otherModels = [], unusedCfgs = [] }: SpecChoice): readonly string[] => [
  ...(otherModels.length === 0
    ? []
    : [
        `  npx tla-conformance model --all          also checks ${joinNames(
          otherModels.map(({ cfgFile }) => cfgFile),
          3,
        )}`,
        '    The config file marks them as slow, because they were not tried. Remove "slow" from a quick one, and add "violates" to one that must fail.',
      ]),
  ...(unusedCfgs.length === 0
    ? []
    : [
        `  These cfgs are not in the config file (see "models" and "projects" in docs/reference/config.md): ${joinNames(unusedCfgs, 3)}`,
      ]),
];
