import { readFile, stat } from "node:fs/promises";
import path from "node:path";
import { replaceFile } from "../../common/files.ts";
import { findCompanions, MAX_JAR_BYTES } from "../jar.ts";
import type { TlcJob } from "../job.ts";
import { isClassFile, parseClassFile } from "../patches/classFile.ts";
import { applyPatches } from "../patches/patches.ts";
import { bundledJarPath } from "../program.ts";
import { readZip, writeZip } from "../zip.ts";
import { jsonPatch } from "./integerPatches.ts";

/** Matches the class of the module Json, in any package, and our filter for it. */
const JSON_CLASS = /(?:^|\/)(?:Conf_Big)?Json\.class$/;

const readJsonClasses = async (library: string): Promise<readonly Buffer[]> => {
  if ((await stat(library)).isDirectory()) {
    const tinyglobby = await import("tinyglobby");
    const files = await tinyglobby.glob("**/Json.class", {
      cwd: library,
      absolute: true,
      ignore: "**/node_modules/**",
    });
    return Promise.all(files.map((file) => readFile(file)));
  }
  const classes: Buffer[] = [];
  for (const jar of [library, ...(await findCompanions(library)).map((companion) => companion.path)]) {
    const entries = await readZip(jar, { filter: (name) => JSON_CLASS.test(name), maxBytes: MAX_JAR_BYTES });
    classes.push(...(entries?.values() ?? []));
  }
  return classes;
};

/**
 * Returns the class path of a job's libraries. If one has the module Json, a jar with a patched copy of its class
 * precedes them. That jar is written to the run directory, or to `scratch` if a class path cannot contain its name.
 */
export const patchLibraries = async (
  { classPath = [], runDir }: Pick<TlcJob, "classPath" | "runDir">,
  scratch: string,
): Promise<readonly string[]> => {
  if (classPath.length === 0) return classPath;
  const files = (await Promise.all([bundledJarPath(), ...classPath].map(readJsonClasses))).flat();
  // As on the class path, the first class of a name takes precedence.
  const classes = new Map(
    files
      .filter(isClassFile)
      .map(parseClassFile)
      .toReversed()
      .map((file) => [file.name, file]),
  );
  const patched = applyPatches([...classes.keys()].map(jsonPatch), classes).classes;
  if (patched.length === 0) return classPath;
  const directory = [path.resolve(runDir), scratch].find((name) => !name.includes(path.delimiter));
  if (directory === undefined) throw new Error(`a class path cannot contain ${scratch}`);
  const jar = path.join(directory, "patched-libraries.jar");
  await replaceFile(jar, writeZip(new Map(patched.map(({ name, bytes }) => [`${name}.class`, bytes]))));
  return [jar, ...classPath];
};
