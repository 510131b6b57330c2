import { readFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";

const ROOT = path.join(import.meta.dirname, "..", "..");

/**
 * Returns the test files that are nightly as a whole. Vitest would import each of them, and run the bodies of its
 * groups, only to skip its tests.
 */
export const findNightlyFiles = (pattern: string): readonly string[] =>
  globSync(pattern, { cwd: ROOT, ignore: "**/node_modules/**" }).filter((file) =>
    /^\/\/ @module-tag nightly$/mu.test(readFileSync(path.join(ROOT, file), "utf8")),
  );
