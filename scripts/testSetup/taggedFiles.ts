import { readFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";

const ROOT = path.join(import.meta.dirname, "..", "..");

/**
 * Returns the test files that have one of the tags as a whole. Vitest would import each of them, and run the bodies of
 * its groups, only to skip its tests.
 */
export const findTaggedFiles = (pattern: string, tags: readonly string[]): readonly string[] =>
  globSync(pattern, { cwd: ROOT, ignore: "**/node_modules/**" }).filter((file) =>
    tags.includes(/^\/\/ @module-tag (\w+)$/mu.exec(readFileSync(path.join(ROOT, file), "utf8"))?.[1] ?? ""),
  );
