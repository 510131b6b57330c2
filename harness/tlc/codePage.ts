import os from "node:os";
import type { Problem } from "../../traces/problem.ts";
import { isInside, makeDirectory, packageRoot } from "../common/files.ts";
import { isAscii, withShortPaths } from "./asciiPaths.ts";
import { propertyIn, showProperties } from "./java.ts";
import type { Host } from "./probe.ts";

/** Returns JAV006 for each path that TLC needs, but that Java on Windows cannot receive even by its short name. */
export const codePageProblems = async (
  { java, env, directory }: Host & { readonly directory: string },
  jar: string,
): Promise<readonly Problem[]> => {
  const fixes = new Map([
    [packageRoot(), "Install tla-conformance in"],
    [directory, "Set LOCALAPPDATA to"],
    [os.tmpdir(), "Set TEMP to"],
  ]);
  if (![...fixes.keys()].some((parent) => isInside(parent, jar))) fixes.set(jar, "Move the jar to");
  // Only a directory that exists has a short name.
  await makeDirectory(directory).catch(() => undefined);
  const problems: Problem[] = [];
  for (const [file, fix] of fixes) {
    if (isAscii(withShortPaths(file))) continue;
    const received = propertyIn(await showProperties(java.path, env, [`-Dreceived=${file}`]), "received");
    if (received === undefined || received === file) continue;
    problems.push({
      code: "JAV006",
      file,
      message: `Java receives this path as ${received}, because it has characters outside the system code page (JDK-8368853), and no short (8.3) name`,
      repair: `${fix} a directory with an ASCII path, or enable UTF-8 in the system locale of Windows.`,
    });
  }
  return problems;
};
