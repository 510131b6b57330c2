import type { CoveredAction, CoveredBranch } from "../check/coverage/coverageReport.ts";

// The line coverage of a spec, which lcov and the HTML report share.

interface CountedModule {
  readonly module: string;
  readonly file: string;
  readonly lines: readonly string[] | null;
}

/** Returns the count of each line that has a formula, summed over all actions. */
export const countLines = (
  { module, file, lines }: CountedModule,
  actions: readonly CoveredAction[],
): readonly (readonly [line: number, count: number])[] => {
  const counts = new Map<number, number>();
  for (const [line, count] of actions.flatMap((action) => [...countActionLines(module, action)]))
    counts.set(line, (counts.get(line) ?? 0) + count);
  return [...counts]
    .filter(([line]) => lines === null || isFormula(file, lines[line - 1]))
    .toSorted(([left], [right]) => left - right);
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
