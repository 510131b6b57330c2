import { access, constants, stat, readFile, realpath } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { failure, success, type Problem, type Result } from "../../traces/problem.ts";
import {
  pathDirectories,
  type Environment,
  readFileStart,
  makeDirectory,
  replaceFile,
} from "../common/files.ts";
import { digestOf } from "./cache/store.ts";
import { inheritedJavaOptions } from "./javaEnvironment.ts";
import { runProgram, type ProgramRun } from "./program.ts";
import { installedJavaPaths } from "./install/installJava.ts";

/** A Java installation that runs and is recent enough. */
export interface Java extends JavaVersion {
  readonly path: string;
  /**
   * A fingerprint that changes when the installation is replaced or updated (see `javaIdentity`). Absent if
   * it cannot be determined.
   */
  readonly identity?: string;
}

/** The release for which own.jar is compiled. */
export const MIN_JAVA_VERSION = 25;

const VERSION_TIMEOUT_SECONDS = 20;
const EXECUTABLE = process.platform === "win32" ? "java.exe" : "java";
const INSTALL_FIX = "Download a JRE into the cache: npx tla-conformance doctor --install-java";

/**
 * Returns the first usable Java from JAVA_HOME, then the PATH, then the JRE that this tool installed. The
 * version of an installation is cached while its files are unchanged, because starting a JVM takes longer
 * than the rest of a fully cached check.
 *
 * Fails with JAV001 if Java is missing, is too old or prints no version. If several installations are
 * unusable, the first is reported, because that is the one the user intended.
 */
export const findJava = async (env: Environment, cache: JavaVersionCache): Promise<Result<Java>> => {
  const home = env["JAVA_HOME"] ?? "";
  const files = new Set([
    ...(home === "" ? [] : [path.resolve(home, "bin", EXECUTABLE)]),
    ...pathDirectories(env).map((directory) => path.resolve(directory, EXECUTABLE)),
    ...installedJavaPaths(cache.directory, EXECUTABLE),
  ]);
  const problems: Problem[] = [];
  for (const file of files) {
    if (!(await isExecutable(file))) continue;
    const result = await inspectJava(file, env, cache);
    if (result.ok) return result;
    problems.push(...result.problems);
  }
  const searchedLocations = home === "" ? "the PATH" : `JAVA_HOME (${home}) or the PATH`;
  const notFound = {
    code: "JAV001",
    message: `Java was not found in ${searchedLocations}`,
    repair: INSTALL_FIX,
  };
  return failure(problems[0] ?? notFound);
};

/** The cache of Java versions. */
interface JavaVersionCache {
  readonly directory: string;
  /** Whether to query the version even if it is cached. */
  readonly ignoreCache: boolean;
}

const isExecutable = async (file: string): Promise<boolean> => {
  try {
    await access(file, constants.X_OK);
    return (await stat(file)).isFile();
  } catch {
    return false;
  }
};

const inspectJava = async (
  file: string,
  env: Environment,
  { directory, ignoreCache }: JavaVersionCache,
): Promise<Result<Java>> => {
  const identity = await javaIdentity(file, env);
  if (identity === undefined) return inspectLauncher(file, env);
  const cacheFile = path.join(directory, `java-${identity}.json`);
  const cached = ignoreCache
    ? undefined
    : await readCachedJson<JavaVersion>(cacheFile, { major: 0, version: "" });
  if (cached !== undefined && cached.major >= MIN_JAVA_VERSION)
    return success({ path: file, identity, ...cached });
  const result = await queryVersion(file, env);
  if (!result.ok) return result;
  const { major, version } = result.value;
  await writeCachedJson(cacheFile, { major, version });
  return success({ ...result.value, identity });
};

/**
 * Inspects a program that starts a JVM, such as /usr/bin/java on macOS or the shim of a version manager. Its choice may
 * change at any time, so every command asks again. It is not bypassed, because it may add options.
 */
const inspectLauncher = async (file: string, env: Environment): Promise<Result<Java>> => {
  const run = await showProperties(file, env);
  const version = parseJavaVersion(run.stderr);
  const home = propertyIn(run, "java.home");
  if (run.status !== 0 || home === undefined || version === undefined || version.major < MIN_JAVA_VERSION)
    return queryVersion(file, env);
  const installation = await javaIdentity(path.join(home, "bin", EXECUTABLE), env);
  // No cache key covers the modules of a directory that the launcher adds.
  if (installation === undefined || propertyIn(run, "TLA-Library") !== undefined)
    return success({ path: file, ...version });
  const properties = run.stderr.split("\n").filter((line) => line.startsWith(" "));
  return success({
    path: file,
    ...version,
    identity: digestOf(installation, await fileStamp(file), properties),
  });
};

/** Starts a JVM that only prints its system properties and its version. */
export const showProperties = (
  file: string,
  env: Environment,
  options: readonly string[] = [],
): Promise<ProgramRun> =>
  printVersion(file, env, [
    ...["file", "stderr", "sun.stderr"].map((name) => `-D${name}.encoding=UTF-8`),
    ...options,
    "-XshowSettings:properties",
  ]);

export const propertyIn = ({ stderr }: ProgramRun, name: string): string | undefined => {
  const prefix = `    ${name} = `;
  return stderr
    .split(/\r?\n/)
    .find((line) => line.startsWith(prefix))
    ?.slice(prefix.length);
};

const printVersion = (file: string, env: Environment, options: readonly string[] = []): Promise<ProgramRun> =>
  runProgram({
    file,
    args: [...options, "-version"],
    cwd: os.tmpdir(),
    env,
    timeoutSeconds: VERSION_TIMEOUT_SECONDS,
  });

const queryVersion = async (file: string, env: Environment): Promise<Result<Java>> => {
  const run = await printVersion(file, env);
  const output = `${run.stderr}\n${run.stdout}`;
  const outOfMemory = run.status === 0 ? null : memoryProblem(file, output);
  if (outOfMemory !== null) return failure(outOfMemory);
  const version = parseJavaVersion(output);
  if (version === undefined || run.status !== 0)
    return failure(noVersionProblem(file, run.stderr || run.stdout));
  return version.major < MIN_JAVA_VERSION
    ? failure(tooOldProblem(file, version))
    : success({ path: file, ...version });
};

const tooOldProblem = (file: string, { version }: JavaVersion): Problem => ({
  code: "JAV001",
  message: `found Java ${version}, but version ${MIN_JAVA_VERSION} or newer is required`,
  file,
  repair: INSTALL_FIX,
});

const noVersionProblem = (file: string, output: string): Problem => ({
  code: "JAV001",
  message: `\`java -version\` did not print a version; it printed: ${output.trim().slice(0, 300) || "nothing"}`,
  file,
  repair: INSTALL_FIX,
});

/**
 * A Java version in the vendor's notation, with the feature release as a number (8 for the old "1.8.0_202").
 */
interface JavaVersion {
  readonly version: string;
  readonly major: number;
}

/**
 * Matches `openjdk version "17.0.15" 2025-04-15`, `java version "1.8.0_202"` and
 * `IBM Semeru ... version "21-ea"`.
 */
const QUOTED_VERSION = /\bversion "([^"]+)"/;
/**
 * Matches the output of `java --version`, such as `openjdk 21.0.1 2023-10-17` or `java 10.0.1 2018-04-17`.
 */
const UNQUOTED_VERSION = /^(?:openjdk|java) (\d\S*)/;

/**
 * Parses the output of any vendor's `java -version`, skipping earlier lines such as
 * `Picked up JAVA_TOOL_OPTIONS: ...` and JVM warnings. Returns undefined if the text contains no version.
 */
export const parseJavaVersion = (text: string): JavaVersion | undefined => {
  const version = text
    .split(/\r?\n/)
    .map((line) => QUOTED_VERSION.exec(line)?.[1] ?? UNQUOTED_VERSION.exec(line)?.[1])
    .find((candidate) => candidate !== undefined && /^\d/.test(candidate));
  if (version === undefined) return undefined;
  const [first = "", second = ""] = version.split(/[.\-_+]/);
  return { version, major: Number(first === "1" && second !== "" ? second : first) };
};

/**
 * Returns a hexadecimal fingerprint of a Java installation. It covers the real path, the size and
 * modification time of the executable and of the main libraries, the `release` file (which conda's Java
 * lacks), and the inherited JVM options. Returns undefined for a script, or for a launcher without
 * any of these files, because either may start a different JVM next time.
 */
export const javaIdentity = async (file: string, env: Environment): Promise<string | undefined> => {
  try {
    const realPath = await realpath(file);
    const home = path.dirname(path.dirname(realPath));
    const release = await readFile(path.join(home, "release"), "utf8").catch(() => null);
    const runtimeStamps = await Promise.all(
      RUNTIME_FILES.map((runtimeFile) => fileStamp(path.join(home, runtimeFile))),
    );
    if ((await isScript(realPath)) || (release === null && runtimeStamps.every((stamp) => stamp === null)))
      return undefined;
    return digestOf(
      realPath,
      release,
      [await fileStamp(realPath), ...runtimeStamps],
      inheritedJavaOptions(env),
    );
  } catch {
    return undefined;
  }
};

/** Returns whether a JVM property adds a directory of modules, which no cache key covers. */
export const addsModuleDirectory = (env: Environment): boolean =>
  inheritedJavaOptions(env).some((option) => option.includes("TLA-Library"));

const RUNTIME_FILES = [
  "lib/modules",
  "lib/server/libjvm.so",
  "lib/server/libjvm.dylib",
  "bin/server/jvm.dll",
];

/** Returns the size and modification time of a file, or null if it is none. /usr/lib/modules is a directory on Linux. */
const fileStamp = (file: string): Promise<string | null> =>
  stat(file, { bigint: true }).then(
    (stats) => (stats.isFile() ? `${stats.size} ${stats.mtimeNs}` : null),
    () => null,
  );

const isScript = async (file: string): Promise<boolean> => (await readFileStart(file, 2)) === "#!";

/**
 * Reads a cached JSON object. Returns undefined if the file is missing or its fields do not have the same
 * types as `example`.
 */
export const readCachedJson = async <T extends object>(file: string, example: T): Promise<T | undefined> => {
  try {
    const value = JSON.parse(await readFile(file, "utf8")) as T;
    const names = Object.keys(example) as (keyof T)[];
    return names.every((name) => typeof value[name] === typeof example[name]) ? value : undefined;
  } catch {
    return undefined;
  }
};

/** Caches a value as JSON. This is only an optimization, so an unwritable directory is not an error. */
export const writeCachedJson = async (file: string, value: unknown): Promise<void> => {
  try {
    await makeDirectory(path.dirname(file));
    await replaceFile(file, `${JSON.stringify(value)}\n`);
  } catch {
    return;
  }
};

/**
 * Matches what the JVM prints, or what Node reports when spawning it, if the system has too little memory.
 */
const SYSTEM_OUT_OF_MEMORY =
  /Could not (?:reserve enough|allocate)|insufficient memory for the Java|Not enough space|Cannot allocate memory|ENOMEM|Cannot create .*GC thread|unable to create native thread|Failed to (?:start|create) thread/i;

/**
 * Matches what the JVM prints if the maximum heap size is below the minimum or below the initial heap size.
 */
const HEAP_TOO_SMALL =
  /Too small (?:maximum|initial) heap|Initial heap size set to a larger value than the maximum heap/;

type MemoryShortage = "system" | "heap";

/**
 * Returns whether the JVM failed to start for lack of system memory or of heap, or null if the output shows
 * neither.
 */
export const detectMemoryShortage = (output: string): MemoryShortage | null => {
  if (SYSTEM_OUT_OF_MEMORY.test(output)) return "system";
  return HEAP_TOO_SMALL.test(output) ? "heap" : null;
};

/** Returns JAV004 if the output shows that the JVM had too little memory to start, and null otherwise. */
export const memoryProblem = (file: string, output: string): Problem | null => {
  const shortage = detectMemoryShortage(output);
  if (shortage === null) return null;
  const errorLine = output.split(/\r?\n/).find((line) => detectMemoryShortage(line) !== null) ?? "";
  return {
    code: "JAV004",
    file,
    message: `the JVM does not have enough memory to start: ${errorLine.trim().slice(0, 300)}`,
    repair:
      shortage === "system"
        ? "Give this machine or container more memory, or reduce the heap size (--memory)."
        : "Increase the heap size (--memory).",
  };
};
