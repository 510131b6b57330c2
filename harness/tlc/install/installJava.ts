import { existsSync, readdirSync } from "node:fs";
import { mkdtemp, rename, rm } from "node:fs/promises";
import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { cacheDirectory, makeDirectory, type Environment } from "../../common/files.ts";
import { errorToString } from "../../common/text.ts";
import { removeTemporary } from "../removeTemporary.ts";

/** The Java version that `installJava` downloads, which is a long-term support release. */
export const JRE_VERSION_TO_INSTALL = 25;

const jreDirectory = (cache: string): string => path.join(cache, "java");

/**
 * Returns the possible paths of the JRE that is installed in this tool's cache. On macOS it is under
 * Contents/Home.
 */
export const installedJavaPaths = (cache: string, executable: string): readonly string[] => {
  const directory = jreDirectory(cache);
  if (!existsSync(directory)) return [];
  return readdirSync(directory).flatMap((name) =>
    ["", "Contents/Home"].map((home) => path.join(directory, name, home, "bin", executable)),
  );
};

/**
 * Downloads a JRE (Eclipse Temurin) into this tool's cache, verifies its checksum and returns its directory.
 * Fails with JAV005. Alpine uses a different C library and needs its own build.
 */
export const installJava = async (
  env: Environment,
  isAlpine = existsSync("/etc/alpine-release"),
): Promise<Result<string>> => {
  const cache = cacheDirectory(env);
  try {
    await makeDirectory(cache);
    const scratch = await mkdtemp(path.join(cache, "java-part-"));
    try {
      const { default: njre } = await import("njre");
      // njre creates a directory `jre` next to this path.
      const unpackedDirectory = await njre.install(JRE_VERSION_TO_INSTALL, {
        type: "jre",
        os: isAlpine ? "alpine-linux" : undefined,
        installPath: path.join(scratch, "here"),
      });
      await rm(jreDirectory(cache), { recursive: true, force: true });
      await rename(unpackedDirectory, jreDirectory(cache));
      return success(jreDirectory(cache));
    } finally {
      await removeTemporary(scratch);
    }
  } catch (error) {
    return failure({
      code: "JAV005",
      message: `Java could not be installed: ${errorToString(error).replace("[njre] ", "")}`,
      repair: "Try again, or install Java 25 or newer yourself; a JRE is enough.",
    });
  }
};
