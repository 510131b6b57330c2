import path from "node:path";
import { globSync } from "tinyglobby";
import { parseCfg, type Cfg } from "../../spec/load/cfg.ts";
import { isToolboxModel } from "../../spec/load/toolbox.ts";
import { withoutComments } from "../../tlc/comments.ts";
import { splitWords } from "../../common/words.ts";
import { readReportText } from "../session/userFiles.ts";
import type { ModuleOutline } from "./moduleOutline.ts";

// Finds the specs and cfgs in a repository, and the module that each cfg is for. Paths are absolute.

export interface FoundModel {
  readonly module: ModuleOutline;
  readonly cfgFile: string;
  /** `ambiguous`: the cfg matches other modules too. `none`: it matches no module, and this is one of the nearest. */
  readonly match: "certain" | "ambiguous" | "none";
}

const IGNORED_GLOBS = ["**/{node_modules,dist,build,runs,states}/**", "**/*_TTrace_*"];

/** Finds the files with an extension, without the Toolbox's copies and TLC's counterexamples. */
export const findFiles = (
  extension: "tla" | "qnt" | "cfg",
  directory: string,
  depth: number,
): readonly string[] =>
  globSync(`**/*.${extension}`, {
    cwd: directory,
    deep: depth,
    ignore: IGNORED_GLOBS,
    followSymbolicLinks: false,
  })
    .filter((file) => !file.includes(".toolbox/") || isToolboxModel(siblingModule(file)))
    .toSorted()
    .map((file) => path.resolve(directory, file));

export const siblingCfg = (specFile: string): string => specFile.replace(/\.tla$/, ".cfg");

const siblingModule = (cfgFile: string): string => cfgFile.replace(/\.cfg$/, ".tla");

/** Pairs each cfg with its module. Files of other tools, and cfgs that only evaluate assumptions, are left out. */
export const findModels = (
  modules: readonly ModuleOutline[],
  cfgFiles: readonly string[],
): readonly FoundModel[] =>
  cfgFiles.flatMap((cfgFile): readonly FoundModel[] => {
    const text = readReportText(cfgFile) ?? "";
    if (!/\b(?:SPECIFICATION|NEXT)\s+\w/.test(withoutComments(text))) return [];
    const owners = findOwners(cfgFile, text, modules);
    return owners.length === 0
      ? nearest(modules.filter(takesAnyCfg), cfgFile).map((module) => ({ module, cfgFile, match: "none" }))
      : owners.map((module) => ({ module, cfgFile, match: owners.length > 1 ? "ambiguous" : "certain" }));
  });

const takesAnyCfg = ({ file, stateModules }: ModuleOutline): boolean =>
  stateModules.length > 0 && !isToolboxModel(file);

const nearest = (modules: readonly ModuleOutline[], cfgFile: string): readonly ModuleOutline[] =>
  highest(modules, ({ file }) => sharedDepth(file, cfgFile));

const findOwners = (
  cfgFile: string,
  text: string,
  modules: readonly ModuleOutline[],
): readonly ModuleOutline[] => {
  const sibling = modules.find(({ file }) => file === siblingModule(cfgFile));
  if (sibling !== undefined) return [sibling];
  const cfg = parseCfg(cfgFile, text);
  const specs = modules.filter(takesAnyCfg);
  const matching = specs.filter((module) => cfg.ok && matchesCfg(module, cfg.value));
  const isNamesake = ({ file }: ModuleOutline): boolean => isNamedAfter(cfgFile, file);
  // Loading the spec will report what is wrong with the cfg.
  if (matching.length === 0) return nearest(specs.filter(isNamesake), cfgFile);
  const named = highest(matching, ({ file }) => mentionedLength(file, cfgFile));
  if (named.some(isNamesake)) return nearest(named.filter(isNamesake), cfgFile);
  const near = nearest(matching, cfgFile);
  const agreed = named.filter((module) => near.includes(module));
  const owners = agreed.length > 0 ? agreed : [...named, ...near];
  // A module of proofs matches every cfg of the spec that it extends.
  return owners.filter(
    (module) => !owners.some((base) => module.imports.includes(base.file) && isSameSpec(module, base)),
  );
};

/** The names that a cfg may substitute although no module of the repository defines them. */
const BUILT_INS: ReadonlySet<string> = new Set("TRUE FALSE BOOLEAN STRING Nat Int Seq".split(" "));

/** Returns whether the module has every definition that the cfg names, and the cfg assigns all its constants. */
const matchesCfg = ({ definitions, constants }: ModuleOutline, cfg: Cfg): boolean =>
  [
    ...cfg.positions.keys(),
    ...cfg.constants.flatMap(({ kind, text }) => (kind === "operator" && !BUILT_INS.has(text) ? [text] : [])),
  ].every((name) => definitions.has(name.replace(/!.*/, "")) || constants.includes(name)) &&
  constants.every((constant) => cfg.constants.some(({ name }) => name === constant));

/** Returns whether two modules have the same variables, as a spec and a module that sets its constants do. */
export const isSameSpec = (left: ModuleOutline, right: ModuleOutline): boolean =>
  left === right || (left.stateModules.length > 0 && left.stateModules.join() === right.stateModules.join());

/** Returns whether a cfg has the name of a module, apart from case, word breaks and `MC`. */
export const isNamedAfter = (cfgFile: string, specFile: string): boolean => {
  const [cfg, spec = ""] = [cfgFile, specFile].map((file) => splitWords(path.parse(file).name).join(""));
  return cfg === spec || cfg === `mc${spec}` || cfg === `${spec}mc`;
};

/** Returns the length of the module's name if the path from the module to the cfg contains its words, or else 0. */
const mentionedLength = (specFile: string, cfgFile: string): number => {
  const { dir, name } = path.parse(specFile);
  const words = splitWords(name);
  const pathWords = splitWords(path.relative(dir, cfgFile)).join(" ");
  return isNamedAfter(cfgFile, specFile) || new RegExp(`\\b${words.join(" ?")}\\b`).test(pathWords)
    ? name.length
    : 0;
};

/** Counts the directories that two paths start with. A module in the last of them is nearer than one below it. */
const sharedDepth = (specFile: string, cfgFile: string): number => {
  const [spec = [], cfg = []] = [specFile, cfgFile].map((file) => path.dirname(file).split(path.sep));
  const depth = spec.findIndex((name, index) => name !== cfg[index]);
  return depth === -1 ? spec.length + 0.5 : depth;
};

const highest = <T>(items: readonly T[], scoreOf: (item: T) => number): readonly T[] => {
  const best = Math.max(...items.map(scoreOf));
  return items.filter((item) => scoreOf(item) === best);
};
