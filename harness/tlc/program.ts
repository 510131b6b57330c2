import path from "node:path";
import { packageFile } from "../files.ts";
import type { ChildRequest } from "./child.ts";
import type { Child, ChildEnd } from "./supervise.ts";

/** What a short-lived program printed and how it ended. */
export interface ProgramRun extends ChildEnd {
  readonly stdout: string;
  readonly stderr: string;
}

/** More text than any of these programs prints; the rest is dropped. */
const OUTPUT_LIMIT = 256 * 1024 * 1024;

/** Runs a program to its end and returns its output as text; never rejects, whatever the program does. */
export const runProgram = async (request: ChildRequest): Promise<ProgramRun> =>
  outputOf(await startProcess(request));

/** Loads its code on demand: that takes longer than a check that has no process to start. */
export const startProcess = async (request: ChildRequest): Promise<Child> =>
  (await import("./child.ts")).startChild(request);

export const outputOf = async (child: Child): Promise<ProgramRun> => {
  const [stdout, stderr, end] = await Promise.all([
    collect(child.stdout),
    collect(child.stderr),
    child.ended,
  ]);
  return { ...end, stdout, stderr };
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
 * The virtual machine's own warnings go to stderr, so that stdout contains only TLC's output. Text and numbers do not
 * depend on the user's locale. TLC unpacks its standard modules into java.io.tmpdir: with one folder per run, two runs
 * cannot read each other's half-written files.
 */
export const commonJavaArguments = (scratch: string): readonly string[] => [
  "-XX:+DisplayVMOutputToStderr",
  ...["-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8"],
  ...["-Duser.language=en", "-Duser.country=US"],
  `-Djava.io.tmpdir=${scratch}`,
];

/** Java's options for a run of seconds of what is in a jar: less compilation, faster start. */
export const quickJavaArguments = (jar: string, scratch: string): readonly string[] => [
  ...["-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1"],
  ...commonJavaArguments(scratch),
  ...["-cp", classPathOf(jar)],
];

interface TlcJava {
  readonly toolchain: { readonly jar: { readonly path: string } };
  readonly memoryMiB: number;
  readonly short: boolean;
  readonly classPath?: readonly string[];
}

/** TLC would wake a second thread to add up two numbers, each time that a module asks for `TLCGet("distinct")`. */
const NO_HELPERS = "-Djava.util.concurrent.ForkJoinPool.common.parallelism=0";

/** Java's options for TLC, its class path last. */
export const tlcJavaArguments = (java: TlcJava, scratch: string): readonly string[] => [
  "-XX:+UseParallelGC",
  `-Xmx${Math.max(1, Math.floor(java.memoryMiB))}m`,
  // TLC evaluates recursive operators and long lists of conjuncts by recursion; the default stack is full at about 500.
  "-Xss32m",
  ...(java.short ? ["-XX:TieredStopAtLevel=1", NO_HELPERS] : []),
  ...commonJavaArguments(scratch),
  ...["-cp", classPathOf(java.toolchain.jar.path, java.classPath)],
];

/** Our own classes: Resident and Distributed. */
export const ownJar = (): string => packageFile("dist", "own.jar");

/** The path of a small spec. Checking it makes Java load most classes of TLC. */
export const trainingSpec = (): string => packageFile("dist", "tla", "Training.tla");

/** A class archive fits only if the class path begins as it did when the archive was made. */
export const classPathOf = (jar: string, more: readonly string[] = []): string =>
  [jar, ownJar(), ...more].join(path.delimiter);

/** Starts Resident.java, and allows it to switch off Java's beans for monitors. */
export const RESIDENT: readonly string[] = [
  "--add-opens=java.management/java.lang.management=ALL-UNNAMED",
  "Resident",
];

/** What Resident.java reads: the folder of a run, a class, and its arguments. */
export const residentRequest = (folder: string, program: readonly string[]): string =>
  `${[folder, ...program].join("\0")}\0\0`;
