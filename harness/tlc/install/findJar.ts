import type { Result } from "../../../traces/problem.ts";
import { ignoredFileMessages } from "../../common/searchUpwards.ts";
import { openJarAt, type Jar } from "../jar.ts";
import { findLockFile, LOCK_FILE_NAME, openLockedJar } from "./lockFile.ts";
import { findRelease, type JarCache } from "./releases.ts";

/**
 * Locates TLC. It uses the first of these that is given: the command-line option, the project's lock file,
 * TLA2TOOLS_JAR and the pinned releases. An unusable choice is an error, and never falls back to the next.
 */
export const findJar = async (
  { tla2tools, projectDirectory }: { readonly tla2tools?: string; readonly projectDirectory?: string },
  cache: JarCache,
): Promise<Result<Jar>> => {
  if (tla2tools !== undefined) return openJarAt(tla2tools, "option");
  const fromEnvironment = cache.env["TLA2TOOLS_JAR"] ?? "";
  if (projectDirectory !== undefined)
    for (const message of ignoredFileMessages(projectDirectory, [LOCK_FILE_NAME]))
      cache.progress(`${message}\n`);
  const lockFile = projectDirectory === undefined ? undefined : findLockFile(projectDirectory);
  if (lockFile === undefined)
    return fromEnvironment === "" ? findRelease(cache) : openJarAt(fromEnvironment, "environment");
  if (fromEnvironment !== "") cache.progress(`TLA2TOOLS_JAR is ignored, because ${lockFile} pins TLC`);
  return openLockedJar(lockFile, cache);
};
