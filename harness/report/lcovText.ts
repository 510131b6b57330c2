import type { CoverageDocument } from "../check/result/coverageFiles.ts";
import type { CoveredAction, CoveredBranch } from "../check/result/coverageReport.ts";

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
  const counts = [...countLines(module, actions)]
    .filter(([line]) => lines === null || isFormula(file, lines[line - 1]))
    .toSorted(([left], [right]) => left - right);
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

const countLines = (module: string, actions: readonly CoveredAction[]): ReadonlyMap<number, number> => {
  const counts = new Map<number, number>();
  for (const [line, count] of actions.flatMap((action) => [...countActionLines(module, action)]))
    counts.set(line, (counts.get(line) ?? 0) + count);
  return counts;
};

/**
 * The maximum number of lines per action or branch, because an untrusted coverage file may claim any number.
 */
const MAX_LINES = 20_000;

/**
 * Returns an action's count for each of its lines. Branches on one line may be alternatives or consecutive,
 * so their sum is capped at the action's count.
 */
const countActionLines = (module: string, action: CoveredAction): ReadonlyMap<number, number> => {
  const counts = new Map<number, number>();
  const branchCounts = new Map<number, number>();
  if (action.at.module === module) for (const line of lineRange(action)) counts.set(line, action.taken);
  for (const branch of action.branches.length === 1 ? [] : action.branches)
    if (branch.at.module === module)
      for (const line of lineRange(branch))
        branchCounts.set(line, (branchCounts.get(line) ?? 0) + branch.taken);
  for (const [line, count] of branchCounts) counts.set(line, Math.min(count, action.taken));
  return counts;
};

const lineRange = ({ at, endLine }: Pick<CoveredBranch, "at" | "endLine">): readonly number[] => {
  const length = Math.min(Math.max(1, endLine - at.line + 1), MAX_LINES);
  return Array.from({ length }, (_, index) => at.line + index);
};

/** Returns whether a line is neither blank nor only a comment. */
const isFormula = (file: string, line = ""): boolean =>
  !(file.endsWith(".qnt") ? /^\s*(?:\/\/.*|\/\*.*\*\/\s*)?$/ : /^\s*(?:\\\*.*|\(\*.*\*\)\s*)?$/).test(line);
