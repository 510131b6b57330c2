import type { Obstacle } from "../language.ts";

/** What the files of Maven or Gradle say of one module. Paths are relative to its folder. */
export interface Build {
  readonly main: Sources;
  readonly test: Sources;
  /** The class path of both, once they are compiled. */
  readonly classes: string;
  /** Where the build writes. */
  readonly output: string;
  /** The annotation of the framework for tests, if one is named. */
  readonly annotation: string | null;
  /** Whether it names the module in that folder as a dependency. */
  readonly dependsOn: (folder: string) => boolean;
  /** Why a folder of sources cannot be told. */
  readonly obstacle: Obstacle | null;
}

export interface Sources {
  readonly folder: string;
  /** It is the usual one, and a part of the build that was not read may name another. */
  readonly isGuess: boolean;
}

export const USUAL = { main: "src/main/java", test: "src/test/java" };

export const JUPITER = "org.junit.jupiter.api.Test";
export const JUNIT_4 = "org.junit.Test";
export const TEST_NG = "org.testng.annotations.Test";
