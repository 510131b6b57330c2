import path from "node:path";
import {
  isInside,
  packageRoot,
  pathDirectories,
  realPath,
  tryOrNull,
  type Environment,
} from "../../common/files.ts";
import { quoteCommand, userShell } from "../../common/text.ts";

/** Describes how tla-conformance is installed. */
export interface Installation {
  readonly env: Environment;
  readonly platform: NodeJS.Platform;
  /** The path of the standalone executable or of the wheel's script, or null if the tool was installed with npm. */
  readonly executable: string | null;
  /** The directory that contains the Python package, if the tool was installed as a wheel. */
  readonly sitePackages?: string;
}

export const currentInstallation = (): Installation => {
  const { env, platform } = process;
  if (process.getBuiltinModule("node:sea").isSea()) return { env, platform, executable: process.execPath };
  // The wheel's launcher sets this variable. Another copy of the tool, started by a recorder, may inherit it.
  const script = env["TLA_CONFORMANCE_SCRIPT"];
  return script !== undefined && path.basename(path.dirname(packageRoot())) === "tla_conformance"
    ? { env, platform, executable: script, sitePackages: path.resolve(packageRoot(), "../..") }
    : { env, platform, executable: null };
};

/**
 * Rewrites `npx tla-conformance` in a text to the command for this installation, because the standalone
 * executable and the wheel have no npx, and their projects no package.json for Quint. The text may be JSON.
 */
export const adaptToInstallation = (
  text: string,
  installation: Installation = currentInstallation(),
): string => {
  if (installation.executable === null) return text;
  const words = commandWords(installation, installation.executable);
  const quoted = quoteCommand(words, userShell(installation.platform, installation.env));
  const needsJsonEscapes = quoted !== words.join(" ") && tryOrNull((): unknown => JSON.parse(text)) !== null;
  const command = needsJsonEscapes ? JSON.stringify(quoted).slice(1, -1) : quoted;
  return text
    .replaceAll("npx tla-conformance", () => command)
    .replaceAll("npm install --save-dev @informalsystems/", "npm install --global @informalsystems/");
};

const commandWords = (installation: Installation, file: string): readonly string[] => {
  const { env, sitePackages } = installation;
  // `uv run` has put the project's environment in the PATH, but the user's shell may not have it there.
  const environment = env["UV_RUN_RECURSION_DEPTH"] === undefined ? undefined : env["VIRTUAL_ENV"];
  return sitePackages !== undefined && environment !== undefined && isInside(environment, file)
    ? ["uv", "run", "tla-conformance"]
    : [executableName(installation, file).replaceAll("\\", "/")];
};

/**
 * Returns the shortest way to invoke the executable, because the result is written to files that are shared
 * with other people.
 */
export const executableName = ({ env }: Installation, file: string): string => {
  const directory = realPath(path.dirname(file));
  if (pathDirectories(env).some((entry) => realPath(entry) === directory)) return path.basename(file, ".exe");
  return pathInProject(file) ?? file;
};

/** Returns a path such as `./bin/tool`, or null if the file is outside the current directory. */
export const pathInProject = (file: string): string | null => {
  const projectDirectory = realPath(process.cwd());
  const realFile = path.join(realPath(path.dirname(file)), path.basename(file));
  return isInside(projectDirectory, realFile)
    ? `./${path.relative(projectDirectory, realFile).split(path.sep).join("/")}`
    : null;
};
