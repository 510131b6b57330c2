import { isItfFile, isItfStart, isTraceStart } from "../../../traces/files/fileStart.ts";
import { isUnchangedSince, readLines, type ReadBudget } from "../../../traces/files/readLines.ts";
import { readTextPrefix } from "../../../traces/files/regularFile.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { hasUntranslatedAlgorithm } from "../../spec/load/plusCal.ts";
import { isConfigFile } from "../config/configFiles.ts";

export type LocatedProblem = Problem & { readonly file: string; readonly line: number };

const MAX_FILES = 50;
const BUDGET: Readonly<ReadBudget> = { bytes: 32 * 1024 * 1024, lines: 1_000_000 };
const MAX_SPEC_BYTES = 4 * 1024 * 1024;

/** Reads the lines of problems from their files. Specs come first, because a large log may use up the budget. */
export const findSources = async (
  problems: readonly LocatedProblem[],
  readAfter: Readonly<Record<"specs" | "traces", number>>,
): Promise<ReadonlyMap<Problem, string>> => {
  const files = [...groupBy(problems.filter(mayBeQuoted), ({ file }) => file)]
    .toSorted(([left], [right]) => Number(isSpecFile(right)) - Number(isSpecFile(left)))
    .slice(0, MAX_FILES);
  const budget = { ...BUDGET };
  const sources = new Map<Problem, string>();
  for (const [file, ofFile] of files) {
    if (budget.bytes <= 0 || budget.lines <= 0) break;
    const since = isSpecFile(file) ? readAfter.specs : readAfter.traces;
    if (!isUnchangedSince(file, since)) continue;
    const exact = await selectExactLines(file, ofFile);
    if (exact.length === 0) continue;
    const lines = await readLines(file, new Set(exact.map(({ line }) => line)), { since, budget });
    for (const problem of exact) {
      const text = lines.get(problem.line) ?? "";
      if (text !== "" && !text.includes("\0")) sources.set(problem, text);
    }
  }
  return sources;
};

/** Config files and code, such as a driver or a module that the config file imports, may contain secrets. */
const mayBeQuoted = ({ code, file }: LocatedProblem): boolean =>
  !isConfigFile(file) && !/\.[cm]?[jt]sx?$/.test(file) && !/^(?:DRV|MRG|VAC04|CFG060)/.test(code);

const isSpecFile = (file: string): boolean => /\.(?:tla|cfg)$/.test(file) || isQuintFile(file);

/** Keeps the problems whose `line` counts the lines of the file itself. */
const selectExactLines = async (
  file: string,
  problems: readonly LocatedProblem[],
): Promise<readonly LocatedProblem[]> => {
  if (isSpecFile(file)) {
    const text = (await readTextPrefix(file, { bytes: MAX_SPEC_BYTES })) ?? "";
    // SANY also ends a line at a carriage return, and reads a PlusCal algorithm with its translation inserted.
    if (/\r(?!\n)/.test(text) || hasUntranslatedAlgorithm(text)) return [];
    // The cfg of a Quint spec is generated.
    return problems.filter(({ code }) => !(isQuintFile(file) && code.startsWith("CFG")));
  }
  const start = (await readTextPrefix(file)) ?? "";
  if (isTraceStart(start)) return problems;
  // The lines of an ITF file count its states, and line 1 of a log also stands for the whole log.
  if (isItfFile(file) || isItfStart(start)) return [];
  return problems.filter(({ code, line }) => line > 1 || RECORD_CODES.test(code));
};

/** The problems of the text, the fields, the names, the values or the time of one record. */
const RECORD_CODES = /^(?:SCN|TRC0[1-3]|TRC04[0-27]|TRC071|CFG10[0-2]|CFG12[2-9]|VAC01[57])/;
