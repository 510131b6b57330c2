import { readFile } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import {
  type CoverageDocument,
  mergeIntoCoverageFile,
  COVERAGE_FILE,
  toCoverageDocument,
  serializeCoverage,
  findCoverageFiles,
  tryHashFile,
  readCoverageFiles,
  toCoverageReport,
  computeSpecVersion,
  writeFileAtomically,
} from "../../check/coverage/coverageFiles.ts";
import { formatCoverageReport } from "../../report/text/coverageText.ts";
import { formatLcov } from "../../report/text/lcovText.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { findOutputConflicts } from "../../common/outputFiles.ts";
import { exitCode } from "../../common/verdict.ts";
import { defineCommand, orFail } from "../session/command.ts";
import { LCOV } from "../session/outputKinds.ts";
import { totalCoverage } from "../../check/decide/checkWarnings.ts";
import type { ValidationResult } from "../../check/decide/validationResult.ts";

/** Runs `tla-conformance coverage FILE|DIR ...`, which combines the coverage of several checks. */
export const coverage = defineCommand(
  "coverage",
  async (paths: readonly string[], { lcov, out }: CoverageCommandOptions) => {
    const files = orFail(await findCoverageFiles(paths));
    const combined = orFail(await readCoverageFiles(files));
    const { spec, checks, traces } = combined;
    const errors = await writeFiles(combined, { lcov, out });
    const report = {
      command: "coverage" as const,
      spec,
      files,
      checks,
      traces,
      coverage: toCoverageReport(combined),
      errors,
      warnings: [],
    };
    return {
      json: report,
      text: formatCoverageReport(report, errors),
      exitCode: exitCode(["conforms"], errors),
    };
  },
);

type CoverageCommandOptions = Pick<CoverageOptions, "lcov"> & { readonly out?: string };

/** The options that write coverage to files in addition to the report. */
export interface CoverageOptions {
  readonly coverage?: boolean;
  /** A file to write in lcov format. */
  readonly lcov?: string;
}

/**
 * Writes the coverage of a check to its run directory and to the requested files. Returns any write errors.
 */
export const writeCoverage = async (
  result: ValidationResult,
  spec: LoadedSpec,
  options: CoverageOptions,
): Promise<readonly Problem[]> => {
  const total = totalCoverage(result);
  if (total === undefined) return [];
  const version = await computeSpecVersion(spec);
  const document = toCoverageDocument(total, { spec: version, traces: result.traces.length });
  return [
    ...(await writeFileAtomically(
      path.join(result.report.runDir, COVERAGE_FILE),
      serializeCoverage(document),
    )),
    ...(await writeFiles(document, { lcov: options.lcov })),
  ];
};

const writeFiles = async (
  document: CoverageDocument,
  { lcov, out }: CoverageCommandOptions,
): Promise<readonly Problem[]> => [
  ...(out === undefined ? [] : await mergeIntoCoverageFile(out, document)),
  ...(lcov === undefined ? [] : await writeLcov(lcov, document)),
];

/**
 * Writes an lcov file. A module's source is used to find the lines with formulas only if the module is
 * unchanged.
 */
const writeLcov = async (file: string, document: CoverageDocument): Promise<readonly Problem[]> => {
  const conflicts = await findOutputConflicts([{ file, kind: LCOV }]);
  if (conflicts.length > 0) return conflicts;
  const lines = new Map<string, readonly string[]>();
  for (const module of document.spec.modules)
    if ((await tryHashFile(module.file)) === module.sha256)
      lines.set(module.name, (await readFile(module.file, "utf8")).split(/\r?\n/));
  return writeFileAtomically(
    file,
    formatLcov(document, (module) => lines.get(module) ?? null),
  );
};
