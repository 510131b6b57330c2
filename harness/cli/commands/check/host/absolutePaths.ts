import { existsSync } from "node:fs";
import path from "node:path";
import { parseLibraries } from "../../../session/openProject.ts";
import type { TestOptions } from "./testTrace.ts";

const PATH_OPTIONS = ["spec", "config", "outDir", "tla2tools", "lcov", "witness"] as const;

/** Resolves the paths in options against a test's directory, which need not be the current directory. */
export const withAbsolutePaths = (options: TestOptions, directory: string): TestOptions => {
  const resolve = (file: string): string => path.resolve(directory, file);
  const { cfg, paths, reporter } = options;
  // A bare name refers to a cfg next to the spec.
  const isCfgPath =
    cfg !== undefined &&
    (!/^[\w-]+(?:\.cfg)?$/.test(cfg) || (cfg.endsWith(".cfg") && existsSync(resolve(cfg))));
  return {
    ...options,
    ...Object.fromEntries(PATH_OPTIONS.map((name) => [name, options[name] && resolve(options[name])])),
    cfg: isCfgPath ? resolve(cfg) : cfg,
    library: parseLibraries(options)?.map(resolve),
    paths: paths?.map(resolve),
    reporter: reporter?.map(({ name, file }) => ({ name, file: file && resolve(file) })),
  };
};
