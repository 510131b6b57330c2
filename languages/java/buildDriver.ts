import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { execa } from "execa";
import { packageFile } from "../../harness/common/files.ts";
import { runAtExit } from "../../harness/tlc/leftovers.ts";
import { readFileOrEmpty } from "../language.ts";
import { gradleCommand, mavenCommand, usesGradle } from "./buildCommands.ts";
import { readMavenBuild, readPom } from "./maven.ts";

/** The version is pinned because the default depends on the version of Maven. */
const BUILD_CLASSPATH = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath";

const MAX_OUTPUT_LINES = 20;

/**
 * Compiles a Maven or Gradle module with its tests. Returns the `java` command with the class path of the
 * tests, or the build's error. Without a build file, the user compiles into Maven's directories.
 */
export const buildDriver = async (
  directory: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly command: readonly string[] } | { readonly error: string }> => {
  const isGradle = usesGradle(directory);
  const classes = isGradle ? [] : readMavenBuild(directory).classDirectories;
  if (!isGradle && !readPom(directory).includes("<artifactId>")) return javaCommand(classes, "");
  const file = path.join(os.tmpdir(), `tla-classpath-${randomUUID()}`);
  try {
    // Each module of a Maven build overwrites the file. This module is the last, as it depends on the others.
    const [tool = "", ...args] = isGradle
      ? gradleCommand(directory, [
          "-q",
          "-I",
          packageFile("languages", "java", "classpath.gradle"),
          "tlaClasspath",
        ])
      : mavenCommand(directory, [
          "-B",
          "test-compile",
          BUILD_CLASSPATH,
          `-Dmdep.outputFile=${file}`,
          "-DoutputEncoding=UTF-8",
        ]);
    const child = execa(tool, args, {
      cwd: directory,
      env: { TLA_CLASSPATH_FILE: file },
      stdin: "ignore",
      all: true,
      reject: false,
      ...(signal && { cancelSignal: signal }),
    });
    const build = await child.finally(runAtExit('kill_tree "$1"', child.pid));
    if (build.failed) {
      const output = build.exitCode === undefined ? (build.originalMessage ?? "") : build.all;
      const lines = output.split(/\r?\n/).filter((line) => line.trim() !== "");
      return {
        error: [
          `${isGradle ? "Gradle" : "Maven"} could not compile the driver:`,
          ...lines.slice(0, MAX_OUTPUT_LINES),
        ].join("\n    "),
      };
    }
    const [classPath = "", java = ""] = readFileOrEmpty(file).split("\n");
    return javaCommand(
      [...classes, classPath].filter((entry) => entry !== ""),
      java,
    );
  } finally {
    await rm(file, { force: true });
  }
};

/** Unless the build names its `java`, prefers JAVA_HOME to PATH as the build tools do. */
const javaCommand = (classPath: readonly string[], java: string) => {
  const home = process.env["JAVA_HOME"] ?? "";
  const defaultJava = existsSync(home) ? path.join(home, "bin", "java") : "java";
  return { command: [java || defaultJava, "-cp", classPath.join(path.delimiter)] };
};
