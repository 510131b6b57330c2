import path from "node:path";
import { isInside, packageFile } from "../../harness/common/files.ts";
import type { ProjectReport, RunReport } from "../../harness/report/report.ts";
import { listCheckOutcomes } from "../../harness/report/summary/checkOutcomes.ts";
import type { ModelResult } from "../../harness/spec/model/modelReport.ts";
import { errorToString, joinNames } from "../../harness/common/text.ts";
import { findChangedTraces, recordValidTraces, TRACE_DIRECTORIES } from "./storedTraces.ts";

interface Diagnosis {
  /** Set if nothing but stored results fail, and new recordings of the stored traces pass in their place. */
  readonly isOutdated?: true;
  readonly lines: readonly string[];
}

/** Says what to do about a failed job. `all` is whether it ran with `--all`. */
export const diagnose = async (report: RunReport, all: boolean): Promise<Diagnosis> => {
  const update = `npm run conformance:update${all ? " -- --all" : ""}`;
  const rerun = formatRerunCommands(report, all);
  if (!failsOnlyOnStoredResults(report)) return { lines: rerun };
  try {
    const changes = formatChanges(outdatedModels(report), findChangedTraces(await recordValidTraces()));
    if (changes.length === 0) return { lines: rerun };
    const lines = [
      "outdated: the specs and the code agree in the checks that ran, but these stored results no longer match:",
      ...changes,
      `If the change is intended, run \`${update}\` and review the diff.`,
    ];
    return { isOutdated: true, lines };
  } catch (error) {
    return { lines: [formatRecordingError(error), ...rerun] };
  }
};

/** The commands in the report only validate a recorded trace again, whereas these also run the code. */
export const formatRerunCommands = ({ targets, seed }: RunReport, all: boolean): readonly string[] => {
  const hasFailed = (project: ProjectReport): boolean =>
    project.hasErrors === true ||
    listCheckOutcomes(project, false).some(({ verdict }) => verdict !== "conforms");
  const selections = targets.filter(hasFailed).map(({ name }) => `--project ${name} `);
  return [
    "After a fix, build and run the code again with:",
    ...(selections.length === 0 ? [""] : selections).map(
      (selection) => `  npm run conformance -- ${selection}--seed ${seed}${all ? " --all" : ""}`,
    ),
  ];
};

export const ADVICE = "If you changed a rule on purpose, see spec/README.md#if-a-rule-contradicts-a-test";

export const formatRecordingError = (error: unknown): string =>
  `${errorToString(error)}\nNew recordings cannot replace the stored traces. ${ADVICE}`;

export const outdatedModels = ({ targets }: RunReport): readonly ModelResult[] =>
  targets.flatMap(({ model }) => model.models.filter(({ outdated }) => outdated));

/** Excuses the stored traces and their errors, and the state counts of models whose properties hold. */
export const failsOnlyOnStoredResults = ({ errors, targets }: RunReport): boolean =>
  errors.every(({ file }) => file !== undefined && isStored(file)) && targets.every(passesOtherwise);

const isStored = (file: string): boolean =>
  Object.keys(TRACE_DIRECTORIES).some((directory) => isInside(packageFile(directory), path.resolve(file)));

const passesOtherwise = (project: ProjectReport): boolean => {
  const { name, check, selfTest, stopped } = project;
  const tracesPass = check?.traces.every(({ file, verdict }) => verdict === "conforms" || isStored(file));
  const excused: ProjectReport = {
    ...project,
    check: check && tracesPass === true ? { ...check, verdict: "conforms" } : check,
    selfTest: name === TRACE_DIRECTORIES["traces/invalid"] ? { ...selfTest, badTraces: null } : selfTest,
  };
  return (
    !stopped &&
    listCheckOutcomes(excused, false).every(({ verdict, outdated }) => outdated ?? verdict === "conforms")
  );
};

export const formatChanges = (
  models: readonly ModelResult[],
  traces: readonly string[],
): readonly string[] => [
  ...models.map(
    ({ cfg, generated, distinct }) =>
      `  the state counts of ${path.relative(".", cfg)}, now ${generated} generated and ${distinct} distinct`,
  ),
  ...(traces.length === 0 ? [] : [`  ${joinNames(traces, 2)}`]),
];
