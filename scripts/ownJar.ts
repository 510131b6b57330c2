import { readdirSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { cacheDirectory } from "../harness/common/files.ts";
import { DOWNLOADS, downloadToCache, findCachedJar, MAVEN_RELEASE } from "../harness/tlc/install/releases.ts";
import { withScratch } from "../harness/tlc/shutdown.ts";
import { writeZip } from "../harness/tlc/zip.ts";

// Rebuilds own.jar from the Java sources in harness/java/src. Run it with `npm run jar`.

const SOURCE_DIRECTORY = path.join(import.meta.dirname, "..", "harness", "java", "src");
export const OWN_JAR: string = path.join(SOURCE_DIRECTORY, "..", "own.jar");

/**
 * Returns TLC 2.18, whichever build is the default, because another build or compiler produces different class files.
 * Rejects with the reason if this machine cannot reproduce own.jar.
 */
export const findCompileTarget = async (installed?: {
  readonly path: string;
  readonly sha256: string;
}): Promise<string> => {
  const { stdout: version } = await execa("javac", ["-version"], { reject: false });
  if (!/^javac 25\b/.test(version))
    throw new Error(`own.jar is compiled with JDK 25, but the PATH has ${version || "no javac"}`);
  if (installed?.sha256 === MAVEN_RELEASE.sha256) return installed.path;
  // In the tool's own cache, this jar would keep the tool from downloading its default build.
  const directory = path.join(cacheDirectory(process.env), "compile-target");
  const cache = { directory, downloads: DOWNLOADS, env: process.env, progress: () => undefined };
  try {
    return ((await findCachedJar(cache)) ?? (await downloadToCache(cache, MAVEN_RELEASE))).path;
  } catch (cause) {
    throw new Error(`own.jar is compiled against ${MAVEN_RELEASE.origin}, which Maven must download`, {
      cause,
    });
  }
};

const listFiles = (directory: string, extension: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(extension))
    .toSorted();

const COMPILER_OPTIONS = [
  ...["--release", "25"],
  // Stack traces in bug reports need files and lines.
  "-g:source,lines",
  // The default form of concatenation is linked at run time, which slows down a short run.
  "-XDstringConcat=inline",
  // Our subclasses of TLC's evaluator inherit Serializable, but none of our classes is ever serialized.
  ...["-Xlint:all,-serial", "-Werror"],
];

/** Returns the class files, keyed by their names in the jar. Rejects on any warning of the compiler. */
export const compileOwnClasses = (tlcJar: string): Promise<ReadonlyMap<string, Buffer>> =>
  withScratch(async (directory) => {
    const options = [...COMPILER_OPTIONS, "-cp", tlcJar, "-d", directory];
    await execa("javac", ["-J-XX:TieredStopAtLevel=1", ...options, ...listFiles(SOURCE_DIRECTORY, ".java")], {
      cwd: SOURCE_DIRECTORY,
    });
    return new Map(
      listFiles(directory, ".class").map((name) => [
        name.replaceAll(path.sep, "/"),
        readFileSync(path.join(directory, name)),
      ]),
    );
  });

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href)
  await writeFile(OWN_JAR, writeZip(await compileOwnClasses(await findCompileTarget()), 9));
