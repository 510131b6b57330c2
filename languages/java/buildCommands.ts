import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { readFileOrEmpty } from "../language.ts";
import { filesInRepository } from "../repository.ts";
import { findBuildRoot, GRADLE_SCRIPTS, GRADLE_SETTINGS } from "./gradle.ts";
import { findAggregators } from "./maven.ts";

// The command lines of Maven and Gradle. Each command runs in the directory of a module.

export const usesGradle = (directory: string): boolean =>
  [...GRADLE_SCRIPTS, ...GRADLE_SETTINGS].some((file) => existsSync(path.join(directory, file))) &&
  !existsSync(path.join(directory, "pom.xml"));

const WINDOWS_WRAPPERS = { mvn: "mvnw.cmd", gradle: "gradlew.bat" };

/** Prefers the project's wrapper script, which pins the version of the build tool. */
const buildTool = (
  name: "mvn" | "gradle",
  directory: string,
  platform: NodeJS.Platform,
): readonly string[] => {
  const [wrapper] = filesInRepository(directory, [
    platform === "win32" ? WINDOWS_WRAPPERS[name] : `${name}w`,
  ]);
  if (wrapper === undefined) return [name];
  const parts = path.relative(directory, wrapper).split(path.sep);
  if (parts.length === 1) parts.unshift(".");
  if (platform === "win32") return [parts.join("\\")];
  // A wrapper that was committed on Windows is not executable.
  return [...((statSync(wrapper).mode & 0o111) === 0 ? ["sh"] : []), parts.join("/")];
};

/** Maven resolves sibling modules only if it builds them too, from the root POM. */
export const mavenCommand = (
  directory: string,
  args: readonly string[],
  platform = process.platform,
): readonly string[] => {
  const root = findAggregators(directory).at(-1) ?? ".";
  const module = path.relative(path.resolve(directory, root), directory).split(path.sep).join("/");
  const extensions = readFileOrEmpty(path.join(directory, root, ".mvn", "extensions.xml"));
  return [
    ...buildTool("mvn", directory, platform),
    "-q",
    ...args,
    ...(module === "" ? [] : ["-f", `${root}/pom.xml`, "-pl", module, "-am"]),
    // The build cache does not know that the test reads the spec and its graph.
    ...(extensions.includes("maven-build-cache-extension") ? ["-Dmaven.build.cache.enabled=false"] : []),
  ];
};

export const gradleCommand = (
  directory: string,
  args: readonly string[],
  platform = process.platform,
): readonly string[] => [...buildTool("gradle", directory, platform), ...args];

/** Returns the version that the Gradle wrapper pins, as 706 for 7.6, or null without a wrapper. */
export const gradleVersion = (): number | null => {
  const properties = readFileOrEmpty(
    path.join(findBuildRoot("."), "gradle/wrapper/gradle-wrapper.properties"),
  );
  const [, major, minor] = /gradle-(\d+)\.(\d+)/.exec(properties) ?? [];
  return major === undefined ? null : Number(major) * 100 + Number(minor);
};

/**
 * Returns the test command for the current directory. Gradle does not know that the test reads the spec and
 * its graph, and would reuse an earlier result. `--rerun` spares the compilation, but needs Gradle 7.6.
 */
export const testCommand = (platform: NodeJS.Platform): readonly string[] =>
  usesGradle(".")
    ? gradleCommand(".", ["test", (gradleVersion() ?? 0) >= 706 ? "--rerun" : "--rerun-tasks"], platform)
    : mavenCommand(".", ["test"], platform);
