import { existsSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { textOf } from "../language.ts";
import { JUNIT_4, JUPITER, TEST_NG, USUAL, type Build, type Sources } from "./build.ts";

// A build of Gradle is a program. Only its plain forms are read.

export const GRADLE_SETTINGS = ["settings.gradle", "settings.gradle.kts"];
export const GRADLE_SCRIPTS = ["build.gradle", "build.gradle.kts"];

const scriptOf = (folder: string): string =>
  GRADLE_SCRIPTS.map((file) => textOf(path.join(folder, file)))
    .join("\n")
    .replace(/(?<=^|\s)(?:\/\/.*|\/\*[^]*?\*\/)/g, "");

/** The folder with the settings. */
const topOf = (folder: string): string => {
  for (let above = path.resolve(folder); above !== path.dirname(above); above = path.dirname(above))
    if (GRADLE_SETTINGS.some((file) => existsSync(path.join(above, file)))) return above;
  return path.resolve(folder);
};

/** All that is built together with the current folder. */
export const gradleModules = (): readonly string[] => {
  const options = { cwd: topOf("."), ignore: "**/{build,src,node_modules}/**", followSymbolicLinks: false };
  const scripts = globSync("**/build.gradle{,.kts}", options);
  return scripts.map((file) => path.resolve(options.cwd, path.dirname(file))).toSorted();
};

/** A statement about folders of Java. */
interface Setting {
  /** The words that lead to it, also those of the blocks around it: sourceSets, main, java. */
  readonly words: readonly string[];
  /** What replaces the usual folder; null if it only adds others. */
  readonly value: string | null;
}

const settingsIn = (script: string): readonly Setting[] =>
  [...script.matchAll(/\b(?:(?:srcDirs\s*=|setSrcDirs\b)\s*([^\n[(]*(?:[[(][^\])]*)?.*)|srcDirs?\b)/g)]
    .map((found) => {
      let before = script.slice(0, found.index);
      const closed = /[^\n;{}]*\{[^{}]*\}/g;
      while (before.search(closed) >= 0) before = before.replace(closed, "");
      const leading = before.match(/[^\n;{]*(?:\{|$)/g) ?? [];
      return { words: leading.join(" ").match(/\w+/g) ?? [], value: found[1]?.split(/[;}]/)[0] ?? null };
    })
    .filter(({ words }: Setting) => words.includes("java"));

const foldersIn = (value: string): readonly string[] =>
  /^(?:[\s,()[\]]|listOf|setOf|files?|"[^"$]*"|'[^']*')*$/.test(value)
    ? [...value.matchAll(/["']([^"']+)["']/g)].map(([, name = ""]) => path.posix.join(name, "."))
    : [];

const GENERATED = /^build\/|\bgen(?:erated)?\b/;

export const gradleBuild = (folder: string): Build => {
  const own = scriptOf(folder);
  const top = topOf(folder) === path.resolve(folder) ? "" : scriptOf(topOf(folder));
  const settings = [
    ...settingsIn(top).filter(({ words }) => words.includes("subprojects") || words.includes("allprojects")),
    ...settingsIn(own),
  ];
  const about = (set: string) => settings.filter(({ words }) => words.includes(set));
  const valueOf = (set: string) => about(set).findLast(({ value }) => value !== null)?.value ?? null;
  const sources = (set: keyof typeof USUAL): Sources => {
    // What is generated may be deleted.
    const named = foldersIn(valueOf(set) ?? "").toSorted(
      (a, b) => Number(GENERATED.test(a)) - Number(GENERATED.test(b)),
    );
    return {
      folder: named.includes(USUAL[set]) ? USUAL[set] : (named[0] ?? USUAL[set]),
      isGuess: about(set).length === 0,
    };
  };
  const open = ["main", "test"].find(
    (set) => valueOf(set) !== null && foldersIn(valueOf(set) ?? "").length === 0,
  );
  return {
    main: sources("main"),
    test: sources("test"),
    classes: "build/classes/java/main:build/classes/java/test",
    output: "build",
    annotation: annotationIn(own) ?? annotationIn(top),
    dependsOn: (other) =>
      [...own.matchAll(/\bproject\([^)]*?([\w.-]+)["']|\bprojects(?:\.(\w+))+/g)].some(
        ([, quoted, accessor]) => letters(quoted ?? accessor ?? "") === letters(path.basename(other)),
      ),
    obstacle:
      open === undefined
        ? null
        : {
            message: `the build of Gradle does not plainly name the folder of the source set ${open}`,
            repair: `End its script with sourceSets["${open}"].java.setSrcDirs(["FOLDER"]) (in Kotlin: listOf("FOLDER")), init again, and take it out afterwards.`,
          },
  };
};

/** `projects.myCore` is my-core. */
const letters = (name: string): string => name.replace(/[-_]/g, "").toLowerCase();

const annotationIn = (script: string): string | null => {
  if (script.includes("useTestNG")) return TEST_NG;
  if (/jupiter|junit-?5/i.test(script)) return JUPITER;
  if (script.includes("useJUnitPlatform")) return script.includes("vintage") ? JUNIT_4 : JUPITER;
  if (/junit:junit|["']junit["']|useJUnit\(|libs\.junit4?\b/.test(script)) return JUNIT_4;
  return script.includes("testng") ? TEST_NG : null;
};
