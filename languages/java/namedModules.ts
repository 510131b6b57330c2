import { existsSync } from "node:fs";
import path from "node:path";
import { textOf, type Obstacle } from "../language.ts";
import type { Build } from "./build.ts";

// With module-info.java, Java refuses to start where two modules have the same package, exported or not.

const COPY = "tla/Tla.java";

/** Where Tla.java goes. */
export interface CopyPlace {
  /** Null if another module gives it to this one. */
  readonly file: string | null;
  readonly hints: readonly string[];
  readonly obstacle: Obstacle | null;
}

/** `modules`: the folders of all that is built together with the current one. */
export const copyPlace = (modules: readonly string[], buildOf: (folder: string) => Build): CopyPlace => {
  const here = path.resolve("");
  const builds = new Map([here, ...modules].map((folder) => [folder, buildOf(folder)]));
  const { main, test } = buildOf(here);
  const inMain = (folder: string, file: string): string =>
    path.relative("", path.resolve(folder, builds.get(folder)?.main.folder ?? "", file));
  const infoOf = (folder: string): string =>
    textOf(inMain(folder, "module-info.java")).replace(/\/\/.*|\/\*[^]*?\*\//g, "");
  const [forAll = "", forTests = ""] = [main, test].map(({ folder }) => path.posix.join(folder, COPY));
  const holders = modules.filter((folder) => folder !== here && existsSync(inMain(folder, COPY)));
  const [first] = holders;
  const own = [forAll, forTests].find((file) => existsSync(file));
  if (own !== undefined || first === undefined || modules.every((folder) => infoOf(folder) === ""))
    return { file: own ?? forAll, hints: [], obstacle: null };
  const needed = new Set([here]);
  for (const folder of needed)
    for (const other of modules) if (builds.get(folder)?.dependsOn(other) === true) needed.add(other);
  const holder = infoOf(here) === "" ? undefined : holders.find((folder) => needed.has(folder));
  if (holder === undefined) {
    const hint = `Tla.java is among the tests: ${path.relative("", first)} has the package tla, and only one module may`;
    return { file: forTests, hints: [hint], obstacle: null };
  }
  const [folder, info] = [path.relative("", holder), infoOf(holder)];
  // Without module-info.java a module exports everything.
  const isExported = info === "" || /\bexports\s+tla\b/.test(info);
  return {
    file: null,
    hints: [`Tla.java is that of ${folder}: module-info.java must require that module`],
    obstacle: isExported
      ? null
      : {
          message: `${folder} has the package tla, and Java allows a package in only one module`,
          repair: `Add "exports tla;" to ${inMain(holder, "module-info.java")}, and init again: both then use that copy.`,
        },
  };
};
