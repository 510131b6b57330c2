import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { failure, success, type Result } from "../../traces/problem.ts";
import { packageRoot, pathDirectories, realPath, tryOrNull, type Environment } from "../common/files.ts";

export interface QuintPackage {
  readonly directory: string;
  readonly version: string;
}

const PACKAGE = "@informalsystems/quint";

/**
 * We use Quint's private modules, so package.json excludes later versions. It allows earlier ones, because npm would
 * otherwise refuse to install this package in a project that has an older Quint and checks only TLA+ specs.
 */
const SUPPORTED_MINOR_VERSION = 35;

const INSTALL_ADVICE = `Run npm install --save-dev ${PACKAGE}@0.${SUPPORTED_MINOR_VERSION}`;

/** Returns a negative number for an older version than the supported one, and a positive number for a newer one. */
const compareToSupported = ({ version }: QuintPackage): number => {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major > 0 ? 1 : minor - SUPPORTED_MINOR_VERSION;
};

/** Returns the directories from which Quint is resolved: the project, this package, and a global `quint` command. */
export const quintSearchPath = (specFile: string, env: Environment): readonly string[] => [
  process.cwd(),
  path.dirname(path.resolve(specFile)),
  packageRoot(),
  ...pathDirectories(env).map((directory) => path.dirname(realPath(path.join(directory, "quint")))),
];

/** Finds the user's installation of Quint's npm package. Problems: SPC092. */
export const findQuint = (specFile: string, searchPath: readonly string[]): Result<QuintPackage> => {
  const problem = { code: "SPC092", file: specFile, repair: INSTALL_ADVICE };
  for (const directory of searchPath) {
    const quint = tryOrNull(() => resolveFrom(directory));
    if (quint === null) continue;
    if (compareToSupported(quint) >= 0) return success(quint);
    const message = `Quint 0.${SUPPORTED_MINOR_VERSION} is required, but ${quint.directory} has version ${quint.version}`;
    return failure({ ...problem, message });
  }
  return failure({
    ...problem,
    message: `a Quint spec needs the package ${PACKAGE}, which is not installed`,
  });
};

/** A newer Quint is used if it works. If it fails without being stopped, adds its version as a possible cause (SPC092). */
export const withVersionProblem = <T>(result: Result<T>, quint: QuintPackage): Result<T> =>
  result.ok || compareToSupported(quint) <= 0 || result.problems.some(({ code }) => code.startsWith("INC"))
    ? result
    : failure(...result.problems, {
        code: "SPC092",
        message: `the cause may be that ${quint.directory} has version ${quint.version}, but only Quint 0.${SUPPORTED_MINOR_VERSION} is supported`,
        repair: INSTALL_ADVICE,
      });

const resolveFrom = (directory: string): QuintPackage => {
  const manifest = createRequire(path.resolve(directory, "index.js")).resolve(`${PACKAGE}/package.json`);
  const { version } = JSON.parse(readFileSync(manifest, "utf8")) as Pick<QuintPackage, "version">;
  return { directory: path.dirname(manifest), version };
};
