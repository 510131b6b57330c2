import type { CoverageDocument } from "../../check/coverage/coverageFiles.ts";
import type { CoveredAction } from "../../check/coverage/coverageReport.ts";
import { countLines } from "../lineCounts.ts";

/**
 * Returns the lines of a module, or null if its file is missing. They are used to exclude blank lines and
 * comments.
 */
export type ModuleLines = (module: string) => readonly string[] | null;

/**
 * Formats coverage for lcov and genhtml, with one record per module. An action is reported as a function, and
 * each path through its choices as a branch. A line's count is the number of steps that took a branch on that
 * line, or else the count of the whole action. docs/reference/results.md has the rules.
 */
export const formatLcov = (document: CoverageDocument, linesOf: ModuleLines): string =>
  document.spec.modules
    .flatMap(({ name, file }) => formatRecord(name, file, document.actions, linesOf(name)))
    .map((line) => `${line}\n`)
    .join("");

/** Formats the record of a module. A module without actions or branches has no record. */
const formatRecord = (
  module: string,
  file: string,
  actions: readonly CoveredAction[],
  lines: readonly string[] | null,
): readonly string[] => {
  const functions = actions.filter(({ at }) => at.module === module);
  const branches = formatBranchLines(module, actions);
  const counts = countLines({ module, file, lines }, actions);
  if (functions.length === 0 && branches.length === 0) return [];
  return [
    "TN:",
    `SF:${file.replace(/\p{Cc}/gu, "?")}`,
    ...functions.map(({ at, action }) => `FN:${at.line},${action}`),
    ...functions.map(({ taken, action }) => `FNDA:${taken},${action}`),
    `FNF:${functions.length}`,
    `FNH:${functions.filter(({ taken }) => taken > 0).length}`,
    ...branches.map(({ text }) => text),
    `BRF:${branches.length}`,
    `BRH:${branches.filter(({ taken }) => taken > 0).length}`,
    ...counts.map(([line, count]) => `DA:${line},${count}`),
    `LF:${counts.length}`,
    `LH:${counts.filter(([, count]) => count > 0).length}`,
    "end_of_record",
  ];
};

/**
 * Formats the `BRDA:line,block,branch,taken` lines, with one block per action. The count is `-` if the action
 * was never taken.
 */
const formatBranchLines = (module: string, actions: readonly CoveredAction[]) =>
  actions.flatMap((action, block) =>
    action.branches.length === 1
      ? []
      : action.branches.flatMap(({ at, taken }, branch) => {
          if (at.module !== module) return [];
          const times = action.taken === 0 ? "-" : String(taken);
          return [{ taken, text: `BRDA:${at.line},${block},${branch},${times}` }];
        }),
  );
