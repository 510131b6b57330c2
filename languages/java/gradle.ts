import path from "node:path";
import { globSync } from "tinyglobby";
import { trustedFiles } from "../../harness/common/searchUpwards.ts";
import { readFileOrEmpty } from "../language.ts";
import {
  JUNIT_4,
  JUPITER,
  TEST_NG,
  DEFAULT_SOURCE_DIRECTORIES,
  type Build,
  type SourceDirectory,
} from "./build.ts";

// A Gradle build script is an arbitrary program. Only simple, literal settings are recognized.

export const GRADLE_SETTINGS = ["settings.gradle", "settings.gradle.kts"];
export const GRADLE_SCRIPTS = ["build.gradle", "build.gradle.kts"];

export const readBuildScript = (directory: string): string =>
  GRADLE_SCRIPTS.map((file) => readFileOrEmpty(path.join(directory, file)))
    .join("\n")
    .replace(/(?<=^|\s)(?:\/\/.*|\/\*[^]*?\*\/)/g, "");

/** Returns the root of the build: the nearest directory with a settings file. */
export const findBuildRoot = (directory: string): string =>
  trustedFiles(directory, GRADLE_SETTINGS).map((file) => path.dirname(file))[0] ?? path.resolve(directory);

/** Returns the directories of all projects in the build that contains the current directory. */
export const gradleModules = (): readonly string[] => {
  const options = {
    cwd: findBuildRoot("."),
    ignore: "**/{build,src,node_modules}/**",
    followSymbolicLinks: false,
  };
  const scripts = globSync("**/build.gradle{,.kts}", options);
  return scripts.map((file) => path.resolve(options.cwd, path.dirname(file))).toSorted();
};

/** A statement that configures Java source directories. */
interface SourceSetting {
  /**
   * The identifiers that precede the statement, including those of enclosing blocks: sourceSets, main, java.
   */
  readonly identifiers: readonly string[];
  /** The expression that replaces the default directory, or null if the statement only adds directories. */
  readonly value: string | null;
}

const parseSourceSettings = (script: string): readonly SourceSetting[] =>
  [...script.matchAll(/\b(?:(?:srcDirs\s*=|setSrcDirs\b)\s*([^\n[(]*(?:[[(][^\])]*)?.*)|srcDirs?\b)/g)]
    .map((match) => {
      let before = script.slice(0, match.index);
      const closedBlocks = /[^\n;{}]*\{[^{}]*\}/g;
      while (before.search(closedBlocks) >= 0) before = before.replace(closedBlocks, "");
      const enclosingHeaders = before.match(/[^\n;{]*(?:\{|$)/g) ?? [];
      return {
        identifiers: enclosingHeaders.join(" ").match(/\w+/g) ?? [],
        value: match[1]?.split(/[;}]/)[0] ?? null,
      };
    })
    .filter(({ identifiers }: SourceSetting) => identifiers.includes("java"));

const parseDirectories = (value: string): readonly string[] =>
  /^(?:[\s,()[\]]|listOf|setOf|files?|"[^"$]*"|'[^']*')*$/.test(value)
    ? [...value.matchAll(/["']([^"']+)["']/g)].map(([, name = ""]) => path.posix.join(name, "."))
    : [];

const GENERATED = /^build\/|\bgen(?:erated)?\b/;

export const readGradleBuild = (directory: string): Build => {
  const script = readBuildScript(directory);
  const rootScript =
    findBuildRoot(directory) === path.resolve(directory) ? "" : readBuildScript(findBuildRoot(directory));
  const settings = [
    ...parseSourceSettings(rootScript).filter(
      ({ identifiers }) => identifiers.includes("subprojects") || identifiers.includes("allprojects"),
    ),
    ...parseSourceSettings(script),
  ];
  const settingsFor = (sourceSet: string) =>
    settings.filter(({ identifiers }) => identifiers.includes(sourceSet));
  const valueOf = (sourceSet: string) =>
    settingsFor(sourceSet).findLast(({ value }) => value !== null)?.value ?? null;
  const sources = (sourceSet: keyof typeof DEFAULT_SOURCE_DIRECTORIES): SourceDirectory => {
    // Prefer directories that are not generated, because generated ones may be deleted.
    const directories = parseDirectories(valueOf(sourceSet) ?? "").toSorted(
      (a, b) => Number(GENERATED.test(a)) - Number(GENERATED.test(b)),
    );
    return {
      directory: directories.includes(DEFAULT_SOURCE_DIRECTORIES[sourceSet])
        ? DEFAULT_SOURCE_DIRECTORIES[sourceSet]
        : (directories[0] ?? DEFAULT_SOURCE_DIRECTORIES[sourceSet]),
      isAssumed: settingsFor(sourceSet).length === 0,
    };
  };
  const unresolved = ["main", "test"].find(
    (sourceSet) => valueOf(sourceSet) !== null && parseDirectories(valueOf(sourceSet) ?? "").length === 0,
  );
  return {
    main: sources("main"),
    test: sources("test"),
    testAnnotation: detectTestAnnotation(script) ?? detectTestAnnotation(rootScript),
    dependsOn: (other) =>
      [...script.matchAll(/\bproject\([^)]*?([\w.-]+)["']|\bprojects(?:\.(\w+))+/g)].some(
        ([, quoted, accessor]) =>
          normalizeName(quoted ?? accessor ?? "") === normalizeName(path.basename(other)),
      ),
    setupError:
      unresolved === undefined
        ? null
        : {
            message: `cannot determine the directory of the source set ${unresolved} from the Gradle build`,
            repair: `Append sourceSets["${unresolved}"].java.setSrcDirs(["DIR"]) (in Kotlin: listOf("DIR")) to the build script, run init again, and then remove the line.`,
          },
  };
};

/** Normalizes a project name, so that the accessor `projects.myCore` matches my-core. */
const normalizeName = (name: string): string => name.replace(/[-_]/g, "").toLowerCase();

const detectTestAnnotation = (script: string): string | null => {
  if (script.includes("useTestNG")) return TEST_NG;
  if (/jupiter|junit-?5/i.test(script)) return JUPITER;
  if (script.includes("useJUnitPlatform")) return script.includes("vintage") ? JUNIT_4 : JUPITER;
  if (/junit:junit|["']junit["']|useJUnit\(|libs\.junit4?\b/.test(script)) return JUNIT_4;
  return script.includes("testng") ? TEST_NG : null;
};
