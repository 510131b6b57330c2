import { survivingMutants, type MutantReport, type ProjectReport } from "../report.ts";
import { formatCheckReport } from "./checkText.ts";
import { formatModelReport } from "./modelText.ts";
import { formatPathReport } from "./pathText.ts";
import { formatReplayFailure, formatReplayReport } from "./replayText.ts";
import { formatSimulatedReplayReport } from "./simulationText.ts";

/** Formats the full reports of a system's failed checks. Their warnings appear in the summary instead. */
export const failureLines = (project: ProjectReport, verbose: boolean): readonly string[] => {
  const { name, model, check, replays, selfTest, failures, recording } = project;
  return [
    ...(model.models.every(({ verdict }) => verdict === "conforms") ? [] : [formatModelReport(model, false)]),
    ...[...(verbose ? (recording?.notes ?? []) : []), ...failures].map(
      (text) => `${name}: recording: ${text}`,
    ),
    ...(check === null || check.verdict === "conforms"
      ? []
      : [formatCheckReport({ ...check, warnings: [] }, false)]),
    ...(recording?.shrink ?? []).map((command) => `Shrink the schedule: ${command}`),
    ...replays
      .filter(({ verdict }) => verdict !== "conforms")
      .map((replay) => formatReplayReport({ ...replay, warnings: [] })),
    ...(project.simulations ?? [])
      .filter(({ verdict }) => verdict !== "conforms")
      .map((report) => formatSimulatedReplayReport({ ...report, warnings: [], errors: [] })),
    ...(project.regressions ?? [])
      .filter(({ verdict }) => verdict !== "conforms")
      .flatMap((report) => [
        `${report.file}:`,
        ...(report.failures.length > 0
          ? report.failures.flatMap(formatReplayFailure)
          : [formatPathReport(report)]),
      ]),
    ...(selfTest.badTraces?.missed ?? []).map((text) => `${name}: ${text}`),
    ...(verbose ? (selfTest.mutants ?? []) : survivingMutants(project)).map(
      (mutant) => `${name}: mutant ${mutant.name} (${mutant.description}) ${formatMutantResult(mutant)}`,
    ),
  ];
};

const TECHNIQUE_NAMES: Readonly<Record<NonNullable<MutantReport["caughtBy"]>, string>> = {
  replay: "model-based testing",
  "forbidden step": "a negative test",
  trace: "trace validation",
  simulation: "simulation",
};

const formatMutantResult = ({ caughtBy: killedBy, where }: MutantReport): string =>
  killedBy === null ? "survived" : `was killed by ${TECHNIQUE_NAMES[killedBy]}: ${where ?? ""}`;
