import path from "node:path";
import { packageFile } from "../common/files.ts";
import type { ChildRequest } from "./childProcess.ts";
import type { Child, ChildExit } from "./supervise.ts";

/** The output and exit status of a short-lived program. */
export interface ProgramRun extends ChildExit {
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * The maximum output to collect, which is more than any of these programs prints. The excess is discarded.
 */
const OUTPUT_LIMIT = 256 * 1024 * 1024;

/**
 * Runs a program to completion and returns its output as text. It never rejects, whatever the program does.
 */
export const runProgram = async (request: ChildRequest): Promise<ProgramRun> =>
  collectOutput(await startProcess(request));

/**
 * Spawns a process. The code for that is imported lazily, because loading it takes longer than a check that
 * spawns nothing.
 */
export const startProcess = async (request: ChildRequest): Promise<Child> =>
  (await import("./childProcess.ts")).startChild(request);

export const collectOutput = async (child: Child): Promise<ProgramRun> => {
  const [stdout, stderr, exit] = await Promise.all([
    collect(child.stdout),
    collect(child.stderr),
    child.ended,
  ]);
  return { ...exit, stdout, stderr };
};

const collect = async (stream: AsyncIterable<unknown>): Promise<string> => {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    if (!Buffer.isBuffer(chunk) || size >= OUTPUT_LIMIT) continue;
    chunks.push(chunk);
    size += chunk.length;
  }
  return Buffer.concat(chunks).toString("utf8");
};

/**
 * Returns the options for every JVM. JVM warnings go to stderr, so that stdout contains only TLC's output,
 * and formatting does not depend on the user's locale. TLC unpacks its standard modules into java.io.tmpdir,
 * so each run gets its own directory and cannot read another run's half-written files.
 */
export const commonJavaArguments = (java: JavaRelease, scratch: string): readonly string[] => [
  "-XX:+DisplayVMOutputToStderr",
  ...["-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8"],
  ...["-Duser.language=en", "-Duser.country=US"],
  `-Djava.io.tmpdir=${scratch}`,
  noStatisticsOption(),
  NO_HOST_LOOKUP,
  ...finalFieldOptions(java),
];

/** Without this, RMI resolves the machine's own name, which takes seconds on many Macs. Distributed mode overrides it. */
export const NO_HOST_LOOKUP = "-Djava.rmi.server.hostname=127.0.0.1";

interface JavaRelease {
  readonly major: number;
}

/**
 * Allows our classes to write final fields of TLC's objects, which Java 26 warns about (JEP 500). Java 25
 * rejects that option, and a launcher may select it in another directory.
 */
export const finalFieldOptions = ({ major }: JavaRelease): readonly string[] =>
  major < 26 ? [] : ["-XX:+IgnoreUnrecognizedVMOptions", "--enable-final-field-mutation=ALL-UNNAMED"];

/** The main class that runs a TLC without our patches, but keeps it from listening on the network. */
export const TLC_WITHOUT_PORTS = "tlc2.tool.fp.Conf_NoPorts";

/**
 * Returns the option that stops TLC from sending usage statistics, and from looking for a server for them.
 * TLC's only switch for that is a file in the home directory.
 */
export const noStatisticsOption = (): string => `-Duser.home=${packageFile("dist", "tlc-home")}`;

/** The paths of TLC's jar and of its support jar. */
interface JarPaths {
  readonly path: string;
  readonly support: { readonly path: string };
}

interface JavaAndJar {
  readonly java: JavaRelease;
  readonly jar: JarPaths;
}

/**
 * Returns the JVM options for a short run of a class in a jar, which starts faster with less JIT compilation.
 */
export const shortRunJavaArguments = ({ java, jar }: JavaAndJar, scratch: string): readonly string[] => [
  ...["-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1"],
  ...commonJavaArguments(java, scratch),
  ...["-cp", classPathOf(jar)],
];

interface TlcJvmOptions {
  readonly toolchain: JavaAndJar;
  readonly memoryMiB: number;
  readonly isShortRun: boolean;
  readonly classPath?: readonly string[];
}

/**
 * Disables the common pool. Otherwise TLC wakes a second thread to add two numbers whenever a module calls
 * `TLCGet("distinct")`.
 */
const NO_COMMON_POOL = "-Djava.util.concurrent.ForkJoinPool.common.parallelism=0";

/** The main method of SANY's lexer is so long that the JVM would otherwise only interpret it. */
const COMPILE_HUGE_METHODS = "-XX:-DontCompileHugeMethods";

/** TLC and SANY recurse over operators and long conjunctions, and the default stack overflows at a depth of about 500. */
const LARGE_STACK = "-Xss64m";

/** The options for SANY in a JVM of its own. Its XML export needs up to 800 times the size of the modules. */
export const SANY_JAVA_OPTIONS: readonly string[] = [
  LARGE_STACK,
  COMPILE_HUGE_METHODS,
  "-XX:MaxRAMPercentage=50",
];

/** Selects the default fingerprint set, whatever the environment says. The off-heap one has tlaplus#1112. */
const HEAP_FINGERPRINT_SET = "-Dtlc2.tool.fp.FPSet.impl=tlc2.tool.fp.MSBDiskFPSet";

/** Returns the JVM options for TLC, ending with the class path. */
export const tlcJavaArguments = (options: TlcJvmOptions, scratch: string): readonly string[] => [
  "-XX:+UseParallelGC",
  `-Xmx${Math.max(1, Math.floor(options.memoryMiB))}m`,
  LARGE_STACK,
  HEAP_FINGERPRINT_SET,
  ...(options.isShortRun ? ["-XX:TieredStopAtLevel=1", COMPILE_HUGE_METHODS, NO_COMMON_POOL] : []),
  ...commonJavaArguments(options.toolchain.java, scratch),
  ...["-cp", classPathOf(options.toolchain.jar, options.classPath)],
];

/** Returns the path of the jar with this tool's own Java classes, from which support jars are built. */
export const bundledJarPath = (): string => packageFile("dist", "own.jar");

/** Returns the path of a small spec that makes the JVM load most of TLC's classes. */
export const trainingSpec = (): string => packageFile("dist", "tla", "Training.tla");

/**
 * Builds the class path. A class archive is only valid if the class path starts with the entries that it was
 * built with.
 */
export const classPathOf = (jar: JarPaths, extraEntries: readonly string[] = []): string =>
  [jar.support.path, jar.path, ...extraEntries].join(path.delimiter);

/**
 * The arguments that start Resident.java and allow it to disable the JVM's management beans. It needs no locale data,
 * which is slow to load: TLC formats only numbers and numeric dates, and the root locale does that like `en-US`.
 */
export const RESIDENT_ARGUMENTS: readonly string[] = [
  "--add-opens=java.management/java.lang.management=ALL-UNNAMED",
  "-Djava.locale.providers=SPI",
  "conformance.resident.Resident",
];

/** Returns the main class and arguments that check one of this tool's own specs. */
export const bundledSpecProgram = (
  spec: string,
  metadir: string,
  noGenerateSpecTE = false,
): readonly string[] => [
  ...["tlc2.TLC", "-tool", "-deadlock", "-metadir", metadir],
  ...(noGenerateSpecTE ? ["-noGenerateSpecTE"] : []),
  spec,
];

/** Encodes a request for Resident.java: the working directory, the main class and its arguments. */
export const residentRequest = (directory: string, program: readonly string[]): string =>
  `${[directory, ...program].join("\0")}\0\0`;

/** Encodes a text without NUL characters for the standard input of the current run of Resident.java. */
export const residentInput = (text: string): string => `\x01\0${text}\0\0`;
