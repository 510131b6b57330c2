import { MIN_JAVA_VERSION } from "../../harness/tlc/java.ts";
import type { SetupError } from "../language.ts";
import { gradleVersion, usesGradle } from "./buildCommands.ts";
import { findBuildRoot, readBuildScript } from "./gradle.ts";
import { readPomChain } from "./maven.ts";

const MIN_VERSION = 11;

const MAVEN_SETTING =
  /<(?:maven\.compiler\.(?:release|source)|java\.version|release|source)>\s*(?:1\.)?(\d+)\s*</;
const GRADLE_SETTING =
  /(?:JavaLanguageVersion\.of|jvmToolchain|options\.release(?:\.set)?|sourceCompatibility)[\s=("']*(?:JavaVersion\.VERSION_)?(?:1[._])?(\d+)/g;

/** Reads only local POMs, because a downloaded parent supplies a default that can be overridden in many ways. */
const mavenTarget = (): number =>
  Number(MAVEN_SETTING.exec(readPomChain(".", { withDownloaded: false }).join("\n"))?.[1] ?? MIN_VERSION);

const gradleTargets = (): readonly number[] =>
  [...`${readBuildScript(".")}\n${readBuildScript(findBuildRoot("."))}`.matchAll(GRADLE_SETTING)].map(
    ([, version]) => Number(version),
  );

const tooOld = (version: number): string =>
  `the project targets Java ${version}, but Tla.java requires ${MIN_VERSION}`;

export const checkMavenTarget = (): SetupError | null =>
  mavenTarget() >= MIN_VERSION
    ? null
    : {
        message: tooOld(mavenTarget()),
        repair: `Set maven.compiler.release to ${MIN_VERSION} or later in pom.xml, then run init again.`,
      };

/** Only a hint, because a setting in a Gradle script need not apply to this module. */
export const gradleTargetHints = (): readonly string[] => {
  const oldest = Math.min(...gradleTargets());
  return oldest < MIN_VERSION ? [`Build script: ${tooOld(oldest)}`] : [];
};

/** Returns a JDK that runs the build tool and, if possible, compiles the project. */
export const workflowJavaVersion = (): number => {
  if (!usesGradle(".")) return Math.max(MIN_JAVA_VERSION, mavenTarget());
  // Gradle runs on Java 17 since 7.3, on 21 since 8.5, and on 25 since 9.1.
  const version = gradleVersion() ?? Infinity;
  if (version < 805) return version < 703 ? 11 : 17;
  return version < 901 ? 21 : Math.max(MIN_JAVA_VERSION, ...gradleTargets());
};
