import { existsSync } from "node:fs";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";

// For each run of a model, the TLA+ Toolbox generates `Spec.toolbox/Model_1/MC.tla` and copies the user's
// modules next to it. The copies are outdated as soon as the user edits the spec.

/** For a file in the directory of a Toolbox model, returns the directory of the modules that the user edits. */
export const toolboxOriginals = (file: string): string | undefined =>
  path.resolve(file, "../..").endsWith(".toolbox") ? path.join(file, "../../..") : undefined;

/** Returns whether a file is the root module of a Toolbox model. A snapshot of an earlier run does not count. */
export const isToolboxModel = (file: string): boolean =>
  toolboxOriginals(file) !== undefined &&
  path.basename(file) === "MC.tla" &&
  !/_SnapShot_\d+$/.test(path.resolve(file, ".."));

/**
 * Returns the directories in which the modules that a spec imports are looked up before any library. A Toolbox
 * model uses the originals, as its next run in the Toolbox would.
 */
export const moduleDirectories = (specFile: string): readonly string[] => {
  const originals = isToolboxModel(specFile) ? toolboxOriginals(specFile) : undefined;
  return originals === undefined ? [path.dirname(specFile)] : [originals, path.dirname(specFile)];
};

/** Returns the path of a module that belongs to the spec rather than to a library. The file may not exist. */
export const ownModuleFile = (specFile: string, module: string): string => {
  const sibling = path.join(path.dirname(specFile), `${module}.tla`);
  if (module === "MC") return sibling;
  const candidates = moduleDirectories(specFile).map((directory) => path.join(directory, `${module}.tla`));
  return candidates.find((file) => file === sibling || existsSync(file)) ?? sibling;
};

export const outdatedCopyProblem = (copy: string, original: string, isCopyUsed: boolean): Problem => ({
  code: "SPC065",
  file: copy,
  message: `the Toolbox's copy differs from ${original}; ${isCopyUsed ? "the copy" : "the original"} is used`,
  repair: isCopyUsed ? `Copy ${original} over this file.` : "Run the model in the Toolbox again.",
});
