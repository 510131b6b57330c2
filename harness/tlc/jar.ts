import { realpath } from "node:fs/promises";
import path from "node:path";
import { failure, success, type Result } from "../../traces/problem.ts";
import { sha256OfFile } from "../common/files.ts";
import { readZip, zipEntries } from "./zip.ts";

interface JarFile {
  /** The absolute path. */
  readonly path: string;
  readonly sha256: string;
}

/** A jar that is known to contain TLC. */
export interface Jar extends JarFile {
  readonly source: "option" | "lock file" | "environment" | "package" | "cache" | "github" | "maven";
  /** The jars that the JVM loads with it because its manifest names them: the CommunityModules next to it. */
  readonly companions?: readonly JarFile[];
}

/** Returns a jar and its companions, in the order of the class path. */
export const jarFiles = (jar: Jar): readonly JarFile[] => [jar, ...(jar.companions ?? [])];

/** The maximum download size, which is several times the size of the largest jar so far. */
export const MAX_JAR_BYTES: number = 32 * 1024 * 1024;

/** Matches the paths at which TLC looks for modules in a jar. */
export const JAR_MODULE_PATH: RegExp = /^(?:tla2sany\/StandardModules\/)?(\w+)\.tla$/;

/** The class that identifies a TLC jar. */
export const TLC_CLASS = "tlc2/TLC.class";

/** Returns one file of a jar, or undefined if the jar does not have it. */
export const readJarEntry = async (jar: string, entry: string): Promise<Buffer | undefined> =>
  (await readZip(jar, { filter: (name) => name === entry, maxBytes: MAX_JAR_BYTES }))?.get(entry);

const SET_PATH_FIX = "Set TLA2TOOLS_JAR (or --tla2tools) to the path of a tla2tools.jar";

/** Opens a jar. Fails with JAR002 if the file is unreadable, is not a complete jar or has no TLC in it. */
export const openJarAt = async (jarPath: string, source: Jar["source"]): Promise<Result<Jar>> => {
  const file = path.resolve(jarPath);
  const reject = (code: string, message: string, repair: string): Result<Jar> =>
    failure({ code, message, file, repair });
  try {
    const entries = await zipEntries(file);
    if (entries === undefined) {
      const message = "this file is not a jar, or it is truncated (it has no zip central directory)";
      return reject("JAR002", message, `${SET_PATH_FIX} that was downloaded completely.`);
    }
    if (!entries.has(TLC_CLASS))
      return reject("JAR002", `this jar does not contain TLC (${TLC_CLASS} is missing)`, `${SET_PATH_FIX}.`);
    const realFile = await realpath(file);
    return success({
      path: realFile,
      sha256: await sha256OfFile(file),
      source,
      companions: await findCompanions(realFile),
    });
  } catch (error) {
    return reject("JAR002", `the TLC jar cannot be read: ${describeError(error)}`, `${SET_PATH_FIX}.`);
  }
};

/** Returns the jars that the manifest of a jar adds to the class path. */
export const findCompanions = async (jar: string): Promise<readonly JarFile[]> => {
  // A manifest wraps long lines, and starts each continuation with a space.
  const manifest = (await readJarEntry(jar, "META-INF/MANIFEST.MF"))?.toString().replaceAll(/\r?\n /g, "");
  const companions: JarFile[] = [];
  for (const name of /^Class-Path: (.*)/m.exec(manifest ?? "")?.[1]?.split(" ") ?? []) {
    const file = path.resolve(path.dirname(jar), name);
    const sha256 = await sha256OfFile(file).catch(() => undefined);
    if (sha256 !== undefined) companions.push({ path: file, sha256 });
  }
  return companions;
};

/** Describes an error together with its cause, which often is the useful part. */
export const describeError = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error);
  return error.cause instanceof Error ? `${error.message} (${error.cause.message})` : error.message;
};
