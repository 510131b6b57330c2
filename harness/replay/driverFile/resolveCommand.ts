import { findPython, pythonInPath } from "../../../languages/python/interpreter.ts";
import type { DriverOptions } from "./loadDriver.ts";
import type { SpawnOptions } from "./spawnGuarded.ts";
import { withShortPaths } from "../../tlc/asciiPaths.ts";

// A config file is shared between machines, so the parts of a driver command that depend on the machine are
// resolved when the driver starts.

type Resolution = { readonly command: readonly string[] } | { readonly error: string };

/** A run opens its driver once per model and mutant, but builds it only once. */
const builds = new WeakMap<SpawnOptions, Promise<Resolution>>();

/** Returns the command that starts a driver on this machine. Expands `{python}` and `{java}`. */
export const resolveCommand = async (
  driver: SpawnOptions,
  { progress, signal }: DriverOptions,
  { env, platform }: Pick<NodeJS.Process, "env" | "platform"> = process,
): Promise<Resolution> => {
  const [program = "", ...args] = driver.command;
  if (program === "{python}") return { command: [findPython(driver.directory, env, platform), ...args] };
  if (program === "python3" && platform === "win32")
    return { command: [pythonInPath(env, platform), ...args] };
  if (program === "java") return { command: [program, ...withLocalClassPath(args, platform)] };
  if (program !== "{java}") return { command: driver.command };
  const { buildDriver } = await import("../../../languages/java/buildDriver.ts");
  if (!builds.has(driver)) progress?.("compiling the driver");
  const build = builds.get(driver) ?? buildDriver(driver.directory, signal);
  builds.set(driver, build);
  const result = await build;
  return "error" in result
    ? result
    : { command: [...result.command.map((word) => withShortPaths(word)), ...args] };
};

/** Converts the separators of a class path: `;` on Windows, where `C:` is a drive, and `:` elsewhere. */
const withLocalClassPath = (args: readonly string[], platform: NodeJS.Platform): readonly string[] => {
  const option = args.findIndex((arg) => ["-cp", "-classpath", "--class-path"].includes(arg));
  const classPath = args[option + 1];
  if (option < 0 || classPath === undefined) return args;
  const converted =
    platform === "win32"
      ? classPath.replace(/(?<!(?:^|[:;])[a-z]):|:(?![\\/])/gi, ";")
      : classPath.replaceAll(";", ":");
  return args.with(option + 1, converted);
};
