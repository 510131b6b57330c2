import { existsSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { decompressSync } from "../../../traces/files/compression.ts";
import { normalizeText } from "../../../traces/files/textEncoding.ts";
import { tryOrNull } from "../../common/files.ts";
import { writeOutputs, type OutputKind } from "../../common/outputFiles.ts";
import { errorReason, usageProblem, type ReadFile } from "./options.ts";

/** The name of the HTML report that the `run` command writes to its run directory. */
export const HTML_REPORT_FILE = "report.html";

/** The size limit for files that are read again for a report. */
const MAX_REPORT_FILE_BYTES = 64 * 1024 * 1024;

export const isPattern = (text: string): boolean => /[*?{[]/.test(text) && !existsSync(text);

/**
 * Expands glob patterns such as `logs/*.log`, because not every shell does. A pattern without matches is
 * returned unchanged.
 */
export const expandGlobs = async (patterns: readonly string[]): Promise<readonly string[]> => {
  if (!patterns.some(isPattern)) return patterns;
  const globbing = await import("tinyglobby");
  const files = await Promise.all(
    patterns.map(async (pattern) => {
      if (!isPattern(pattern)) return [pattern];
      const glob = (onlyDirectories: boolean) =>
        globbing.glob(pattern.replaceAll(path.sep, "/"), {
          absolute: path.isAbsolute(pattern),
          onlyDirectories,
        });
      const fileMatches = await glob(false);
      // A pattern such as logs/* may match only directories, one for each run.
      const matches =
        fileMatches.length > 0
          ? fileMatches
          : (await glob(true)).map((directory) => directory.replace(/\/$/u, ""));
      return matches.length === 0 ? [pattern] : matches.toSorted();
    }),
  );
  return files.flat();
};

/** Reads a file for a report, decompressing it and converting it to UTF-8 if necessary. */
export const readReportFile: ReadFile = (file) =>
  tryOrNull(() => {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > MAX_REPORT_FILE_BYTES) return null;
    return normalizeText(decompressSync(readFileSync(file)));
  });

export const readReportText = (file: string): string | null => readReportFile(file)?.toString() ?? null;

/** Writes a file atomically, so that it appears under its name only when it is complete. */
export const writeText = (file: string, content: string, kind: OutputKind): Promise<Problem | null> =>
  writeOutputs([{ file, content, kind }]).catch((error: unknown) =>
    usageProblem("USE002", `${file} cannot be written (${errorReason(error)})`),
  );
