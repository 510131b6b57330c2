import { readdirSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { MAVEN_RELEASE } from "../harness/tlc/install/releases.ts";
import { withScratch } from "../harness/tlc/shutdown.ts";
import { writeZip } from "../harness/tlc/zip.ts";
import { findDefaultJar } from "./defaultJar.ts";

// Rebuilds own.jar from the Java sources in harness/tlc. Run it with `npm run jar`.

const SOURCE_DIRECTORY = path.join(import.meta.dirname, "..", "harness", "tlc");
export const OWN_JAR: string = path.join(SOURCE_DIRECTORY, "own.jar");

/** Returns the TLC jar to compile against, or null if this machine would produce different class files. */
export const findCompileTarget = async (): Promise<string | null> => {
  const tlcJar = await findDefaultJar();
  const { stdout: version } = await execa("javac", ["-version"], { reject: false });
  return tlcJar?.endsWith(MAVEN_RELEASE.fileName) === true && /^javac 17\b/.test(version) ? tlcJar : null;
};

const listFiles = (directory: string, extension: string): readonly string[] =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(extension))
    .toSorted();

/** Returns the class files, keyed by their names in the jar. */
export const compileOwnClasses = (tlcJar: string): Promise<ReadonlyMap<string, Buffer>> =>
  withScratch(async (directory) => {
    const options = ["--release", "11", "-g:none", "-XDstringConcat=inline", "-cp", tlcJar, "-d", directory];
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

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const tlcJar = await findCompileTarget();
  if (tlcJar === null)
    throw new Error("rebuilding own.jar requires JDK 17, and TLC 2.18 from Maven as the default build");
  await writeFile(OWN_JAR, writeZip(await compileOwnClasses(tlcJar), 9));
}
