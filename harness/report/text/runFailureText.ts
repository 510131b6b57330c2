import type { ReplayResult } from "../../replay/replayReport.ts";
import { hangingLines, pluralize } from "../../common/text.ts";
import { selectDistinctFailures } from "../cases/case.ts";
import { toComparisonCases } from "../cases/cases.ts";
import { flattenLines, linesOfReport } from "../lines.ts";
import { survivingMutants, type MutantReport, type ProjectReport } from "../report.ts";
import { formatActionGroups } from "./actionGroupText.ts";
import { formatCheckReport } from "./checkText.ts";
import { formatModelReport } from "./modelText.ts";
import { formatPathReport } from "./pathText.ts";
import { formatReplayFailure, formatReplayReport } from "./replayText.ts";
import { formatRunList } from "./runListText.ts";
import { formatSimulatedReplayReport } from "./simulationText.ts";

/** Formats the failures of `run`. With `verbose`, each failed check has its own report, and nothing is grouped. */
export const formatRunFailures = (
  projects: readonly ProjectReport[],
  verbose: boolean,
): readonly string[] => {
  const groups = verbose ? [] : formatActionGroups(projects);
  const maxRecorded = groups.length > 0 ? 1 : MAX_RECORDING_FAILURES;
  return flattenLines(
    groups,
    projects.flatMap((project) => formatProjectFailures(project, verbose, maxRecorded)),
  );
};

/** One bug may make every recorded run fail. After an explained failure, one example is enough. */
const MAX_RECORDING_FAILURES = 3;

const formatProjectFailures = (
  project: ProjectReport,
  verbose: boolean,
  maxRecorded: number,
): readonly string[] => {
  const { name, model, selfTest, failures, recording } = project;
  const omittedCount = verbose ? 0 : failures.length - maxRecorded;
  return flattenLines(
    model.models.some(({ verdict }) => verdict !== "conforms") &&
      linesOfReport(formatModelReport(model, false)),
    formatTraces(project, verbose),
    [
      ...(verbose ? [...(recording?.notes ?? []), ...failures] : failures.slice(0, maxRecorded)),
      ...(omittedCount > 0
        ? [`and ${pluralize(omittedCount, "more failure")} (use --verbose to list them)`]
        : []),
    ].flatMap((text) => hangingLines(`${name}: recording: ${text}`)),
    recording?.shrink.map((command) => `Shrink the schedule: ${command}`),
    formatTests(project, verbose),
    selfTest.badTraces?.missed?.map((text) => `${name}: ${text}`),
    (verbose ? (selfTest.mutants ?? []) : survivingMutants(project)).flatMap((mutant) =>
      hangingLines(`${name}: mutant ${mutant.name} (${mutant.description}) ${formatMutantResult(mutant)}`),
    ),
  );
};

/** The group of an action explains only one of its traces, although they may show different bugs. */
const MAX_LISTED_TRACES = 10;

/** The warnings of a check appear in the summary instead. */
const formatTraces = ({ name, check }: ProjectReport, verbose: boolean): readonly string[] => {
  if (check === null || check.verdict === "conforms") return [];
  if (verbose) return linesOfReport(formatCheckReport({ ...check, warnings: [] }, false));
  if (check.verdict !== "diverges")
    return linesOfReport(formatCheckReport({ ...check, warnings: [], coverage: undefined }, false));
  const diverging = check.traces.filter(({ verdict, divergence }) => verdict === "diverges" && divergence);
  return flattenLines(
    diverging.length > 1 && [`${name}: diverging traces:`, ...formatRunList(diverging, MAX_LISTED_TRACES)],
    selectDistinctFailures(toComparisonCases({ name, check })).flatMap(({ verdict, details }) =>
      verdict === "inconclusive" ? details : [],
    ),
  );
};

const formatTests = (project: ProjectReport, verbose: boolean): readonly string[] => {
  const { replays, simulations = [], regressions = [] } = project;
  const isShown = ({ verdict, failures }: ReplayResult): boolean =>
    verdict !== "conforms" && (verbose || failures.length === 0);
  return [
    ...replays
      .filter(isShown)
      .flatMap((replay) => linesOfReport(formatReplayReport({ ...replay, warnings: [] }))),
    ...simulations
      .filter(isShown)
      .flatMap((report) =>
        linesOfReport(formatSimulatedReplayReport({ ...report, warnings: [], errors: [] })),
      ),
    ...regressions
      .filter(isShown)
      .flatMap((report) => [
        `${report.file}:`,
        ...(report.failures.length > 0
          ? report.failures.flatMap(formatReplayFailure)
          : linesOfReport(formatPathReport(report))),
      ]),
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
