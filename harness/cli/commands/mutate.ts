import { readdir } from "node:fs/promises";
import path from "node:path";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { mutate as mutateTraces, type MutateReport } from "../../check/mutate/mutate.ts";
import { OPERATORS, type Mutant, type OperatorName } from "../../check/mutate/mutant.ts";
import { EXIT_CODES, exitCode } from "../../common/verdict.ts";
import { formatMutateReport } from "../../report/text/mutateText.ts";
import { allOrFail, catchProblems, defineCommand } from "../session/command.ts";
import { openInput, type InputOptions } from "./check/findInput.ts";
import { parsePositiveInteger, usageProblem, type CommandContext } from "../session/options.ts";
import { parseLimits } from "../session/session.ts";
import { NEW_FILE } from "../session/outputKinds.ts";
import { writeText } from "../session/userFiles.ts";
import { splitLeadIn } from "../../check/assemble/leadIn.ts";
import { encodeForSaving } from "../../check/storedTrace.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { toDisplayed } from "../../report/display.ts";

export interface MutateCommandOptions extends InputOptions {
  readonly limit?: string;
  readonly operators?: string;
  readonly out?: string;
  readonly minScore?: string;
}

/** Runs `tla-conformance mutate TRACE|DIR ...`. */
export const mutate = defineCommand(
  "mutate",
  async (paths: readonly string[], options: MutateCommandOptions, context: CommandContext) => {
    const { out, verbose = false } = options;
    const { minScore, ...mutantOptions } = await parseMutateOptions(options);
    const { session, spec, input } = await openInput("mutate", paths, options, context);
    const saveSurvivor = out === undefined ? undefined : createSurvivorWriter(out, spec);
    const report = await mutateTraces(input, spec, {
      ...mutantOptions,
      seed: session.seed,
      session,
      saveSurvivor,
    });
    return {
      json: report,
      text: formatMutateReport(toDisplayed(report, { specFile: spec.specFile }), verbose),
      exitCode: computeExitCode(report, minScore),
    };
  },
);

/**
 * Computes the exit code. Surviving mutants are only informational, but a score below `--min-score` is a
 * failure.
 */
const computeExitCode = ({ originals, total, errors }: MutateReport, minScore: number | null): number => {
  const verdicts = originals.map(({ verdict }) => verdict);
  const isBelowMinimum = minScore !== null && (total.score === null || total.score * 100 < minScore);
  if (isBelowMinimum && errors.length === 0) verdicts.push("diverges");
  if (total.inconclusive > 0) verdicts.push("inconclusive");
  return verdicts.length === 0 && errors.length === 0 ? EXIT_CODES.input : exitCode(verdicts, errors);
};

const DEFAULT_LIMIT = 10;
const MAX_LIMIT = 100_000;

/** Parses the options, and reports all invalid ones together. */
const parseMutateOptions = async (options: MutateCommandOptions) => {
  const { limit, operators, minScore } = allOrFail({
    limits: await catchProblems(() => parseLimits(options)),
    limit: parsePositiveInteger("--limit", options.limit, DEFAULT_LIMIT, MAX_LIMIT),
    operators: parseOperators(options.operators),
    minScore: parseMinScore(options.minScore),
    out: await requireEmptyDirectory(options.out),
  });
  return { limit, operators, minScore };
};

const parseOperators = (text: string | undefined): Result<readonly OperatorName[]> => {
  if (text === undefined) return success(OPERATORS);
  const names = text.split(",").map((name) => name.trim());
  const unknownNames = names.filter((name) => !OPERATORS.some((operator) => operator === name));
  if (unknownNames.length === 0) return success(OPERATORS.filter((operator) => names.includes(operator)));
  const repair = `Operators: ${OPERATORS.join(", ")}.`;
  return failure(usageProblem("USE020", `unknown mutation operator ${unknownNames.join(", ")}`, repair));
};

const parseMinScore = (text: string | undefined): Result<number | null> => {
  if (text === undefined) return success(null);
  const score = Number(text);
  return /^\d+(\.\d+)?$/.test(text) && score <= 100
    ? success(score)
    : // USE001: a numeric option is invalid or out of range
      failure(usageProblem("USE001", `--min-score expects a percentage from 0 to 100, found "${text}"`));
};

/**
 * Requires the output directory to be empty, so that mutants from an earlier run are not mixed with the new
 * ones.
 */
const requireEmptyDirectory = async (directory: string | undefined): Promise<Result<string | undefined>> =>
  directory === undefined || (await readdir(directory).catch(() => [])).length === 0
    ? success(directory)
    : failure(
        usageProblem(
          "USE023",
          `${directory} is not empty`,
          "Pass a different directory to --out, or empty this one.",
        ),
      );

/**
 * Returns a function that writes a survivor as `name.operator-3.ndjson`. It adds a counter if the file
 * exists, because two traces may have the same name.
 */
const createSurvivorWriter =
  (directory: string, spec: DeclaredSpec) =>
  async ({ name, edit: { change } }: Mutant, trace: Trace): Promise<string | Problem> => {
    const base = path
      .basename(name)
      .replace(/\.ndjson#/u, ".")
      .replace("#", ".");
    const purpose = `a mutant: ${toDisplayed({ change }, { specFile: spec.specFile }).change}`;
    const text = encodeForSaving(splitLeadIn({ ...trace, header: { ...trace.header, purpose } }), spec);
    for (let copy = 1; ; copy += 1) {
      const file = path.join(directory, copy === 1 ? `${base}.ndjson` : `${base}.${copy}.ndjson`);
      const problem = await writeText(file, text, NEW_FILE);
      if (problem === null) return file;
      if (problem.code !== "USE023") return problem;
    }
  };
