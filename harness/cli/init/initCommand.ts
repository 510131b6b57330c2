import path from "node:path";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import { flagWords, quoteCommand } from "../../common/text.ts";
import type { CommonOptions } from "../session/options.ts";
import { modelFlags } from "../session/quintOptions.ts";

// Formats the `init` commands that `init` itself suggests.

export interface InitOptions extends CommonOptions {
  readonly language?: string;
  readonly agents?: boolean;
  readonly vscode?: boolean;
  readonly log?: string;
}

export type SpecPaths = Pick<SpecFiles, "specFile" | "cfgFile" | "quint"> & {
  readonly libraries: readonly string[];
};

/** Returns a path from a directory, with forward slashes. */
export const toRelativePath = (file: string, directory = "."): string =>
  path.relative(directory, file).split(path.sep).join("/") || ".";

/** Returns the shell command that sets up a spec in a directory. */
export const initCommand = (
  files: SpecPaths & { readonly newCfgBehaviour?: string },
  { language, log, agents, vscode }: InitOptions,
  directory = ".",
): string => {
  const relativePath = (file: string): string => toRelativePath(file, directory);
  const command = quoteCommand([
    ...["npx", "tla-conformance", "init", "--spec", relativePath(files.specFile)],
    ...(files.newCfgBehaviour === undefined ? flagWords(modelFlags(files, relativePath)) : []),
    ...files.libraries.flatMap((library) => ["--library", relativePath(library)]),
    ...(language === undefined ? [] : ["--language", language]),
    ...(log === undefined ? [] : ["--log", relativePath(log)]),
    ...(agents === true ? ["--agents"] : []),
    ...(vscode === true ? ["--vscode"] : []),
  ]);
  return directory === "." ? command : `${quoteCommand(["cd", directory])} && ${command}`;
};

const MAX_CHOICES = 20;

/** Formats alternative commands as the advice of a problem. */
export const formatChoices = (heading: string, commands: readonly string[]): string =>
  [
    `${heading}:`,
    ...commands.slice(0, MAX_CHOICES),
    ...(commands.length > MAX_CHOICES ? [`and ${commands.length - MAX_CHOICES} more`] : []),
  ].join(commands.length === 1 ? " " : "\n      ");
