import { existsSync } from "node:fs";
import path from "node:path";
import { pathDirectories } from "../../harness/common/files.ts";
import { filesInRepository } from "../repository.ts";

/**
 * Returns the Python of a project: that of the active virtual environment, else that of the nearest one in
 * `directory` or a parent, else the one in PATH.
 */
export const findPython = (directory: string, env = process.env, platform = process.platform): string => {
  const executable = platform === "win32" ? "Scripts/python.exe" : "bin/python";
  const environments = [
    ...(env["VIRTUAL_ENV"] === undefined ? [] : [env["VIRTUAL_ENV"]]),
    ...filesInRepository(directory, ENVIRONMENTS),
  ];
  return (
    environments
      .filter((environment) => existsSync(path.join(environment, "pyvenv.cfg")))
      .map((environment) => path.join(environment, executable))
      .find((file) => existsSync(file)) ?? pythonInPath(env, platform)
  );
};

const ENVIRONMENTS = [".venv", "venv", "env"];

/** Returns the command name of Python 3. WindowsApps has stubs for these names even without a Python. */
export const pythonInPath = (env = process.env, platform = process.platform): string => {
  const directories = pathDirectories(env).filter((directory) => !/WindowsApps[\\/]?$/.test(directory));
  const [names, suffix] =
    platform === "win32" ? [["python3", "python", "py"], ".exe"] : [["python3", "python"], ""];
  const isInstalled = (name: string): boolean =>
    directories.some((directory) => existsSync(path.join(directory, name + suffix)));
  return names.find(isInstalled) ?? "python3";
};
