import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { HeldRuns, CheckReport, RequirementReport } from "../../check/checkReport.ts";
import type { Tally } from "../../check/mutate/mutate.ts";
import type { ModelReport } from "../../spec/model/modelReport.ts";
import { formatSeconds, formatTable, pluralize } from "../../text.ts";
import { flattenLines, formatErrors } from "../lines.ts";
import { isAcknowledged, isOnlyCounted, warningLine } from "../../warnings.ts";
import { describeRequirement } from "./checkText.ts";
import { formatProjectCoverage, summarizeProjectCoverage } from "./coverageText.ts";
import { formatDriftSummary } from "./driftText.ts";
import { describeMissingChecks } from "./modelText.ts";
import type { PathFileReport } from "../../replay/simulation/replayPathFile.ts";
import { overallVerdict } from "../../verdict.ts";
import { costlyHeldRuns, describeHeld } from "./heldRunsText.ts";
import { describeSkippedKind, describeUnusedPatterns } from "./recordsText.ts";
import { failureLines } from "./runFailureText.ts";
import {
  declaresNoTraces,
  survivingMutants,
  type DriftReport,
  type NamedSimulation,
  type ProjectReport,
  type RunReport,
  type WitnessTally,
} from "../report.ts";
import { displaying, originalOf } from "../display.ts";
import { formatPassedTimelines } from "../runTimelines.ts";
import { describeUncheckedCode } from "../uncheckedCode.ts";

/** One line of the summary. */
type Row = readonly [check: string, result: string, details: string];

/** The part of the summary that belongs to one system. */
interface Section {
  readonly heading: string;
  readonly rows: readonly Row[];
  /** The lines that only `--verbose` shows. */
  readonly details?: readonly string[] | undefined;
  readonly warnings: readonly Problem[];
}

/** Formats the text report of `run`: first the failures, then a summary for each system, and last the verdict. */
export const formatRunReport = displaying((report: RunReport, verbose: boolean): string => {
  const { targets: projects, drift, errors, since = [] } = report;
  const isShard = report.shard !== undefined;
  const sections = [
    ...projects.map((project) => projectSection(project, isShard)),
    ...(drift === undefined ? [] : [driftSection(drift)]),
  ];
  // Warnings that belong to no section, such as those about the cache. Compare by value, because a report
  // that was combined from shards has been through JSON.
  const sectionWarnings = new Set(
    sections.flatMap(({ warnings }) => warnings.map((warning) => JSON.stringify(originalOf(warning)))),
  );
  const otherWarnings = report.warnings.filter((warning) => !sectionWarnings.has(JSON.stringify(warning)));
  // A single table aligns the columns of all sections.
  const table = [...formatTable(sections.flatMap(({ rows }) => rows))];
  const paragraphs = [
    formatPassedTimelines(projects, verbose),
    [...projects.flatMap((project) => failureLines(project, verbose)), ...formatErrors(errors)],
    ...sections
      .filter(({ rows }) => rows.length > 0)
      .map(({ heading, rows, details = [], warnings }) => [
        heading,
        ...[
          ...table.splice(0, rows.length),
          ...(verbose ? details : []),
          ...summarizeWarnings(warnings, verbose),
        ].map((line) => `  ${line}`),
      ]),
    summarizeWarnings(otherWarnings, verbose),
    undetectedMutationsNote(projects),
    since,
    [toolchainLine(report), verdictLine(report)],
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
});

/** Unlike `warningLines`, does not list the codes of acknowledged warnings, which say nothing without the manual. */
const summarizeWarnings = (warnings: readonly Problem[], verbose: boolean): readonly string[] => {
  const shown = warnings.filter((warning) => verbose || !isOnlyCounted(warning));
  const hiddenCount = warnings.length - shown.length;
  return flattenLines(
    shown.map(warningLine),
    hiddenCount > 0 &&
      `${pluralize(hiddenCount, "warning")} acknowledged in the config file (use --verbose for the reasons)`,
  );
};

/** Explains why undetected trace mutations do not fail the run. They do if none at all was detected. */
const undetectedMutationsNote = (projects: readonly ProjectReport[]): readonly string[] => {
  const tallies = projects.flatMap(({ selfTest: { mistakes: tally } }) => (tally?.killed ? tally : []));
  const reasons = flattenLines(
    tallies.some(({ survived }) => survived > 0) && [
      "An undetected trace mutation is not a failure: the mutated trace is another run that the spec allows.",
      "It shows what the traces leave unconstrained. The mutate command lists such mutations.",
    ],
    tallies.some(({ inconclusive }) => inconclusive > 0) &&
      "A trace mutation that TLC could not decide is not a failure: the mutated trace was neither accepted nor rejected.",
  );
  return reasons.length === 0
    ? []
    : [
        "Trace mutations are errors inserted into copies of your traces, to test the check itself.",
        ...reasons,
      ];
};

/** Returns the warnings of a system's recording, trace validation, replays and simulations. */
export const projectWarnings = ({
  recording,
  check,
  replays,
  simulations = [],
}: ProjectReport): readonly Problem[] =>
  [recording, check, ...replays, ...simulations].flatMap((report) => report?.warnings ?? []);

const verdictLine = (report: RunReport): string => {
  const { verdict, shard, durationMs, seed, runDir, targets, errors } = report;
  const unchecked = verdict === null ? undefined : describeUncheckedCode(report);
  const result = verdict ?? (shard === undefined ? "nothing could be checked" : "nothing to do");
  const errorCount = errors.length === 0 ? "" : `; ${pluralize(errors.length, "error")}, shown above`;
  const hasSlowChecks = targets.some(({ leftOut, selfTest }) => leftOut + selfTest.untried > 0);
  const hint = hasSlowChecks ? "; run --all includes the slow checks" : "";
  const skipped = report.mutation === false ? "; mutation testing was skipped" : "";
  return `${result} in ${formatSeconds(durationMs)} (seed ${seed}, ${runDir})${unchecked === undefined ? "" : `; ${unchecked}`}${errorCount}${skipped}${hint}`;
};

const toolchainLine = ({ doctor }: RunReport): string => {
  const version = (name: string): string => doctor.find((check) => check.name === name)?.found ?? "unknown";
  const hint = doctor.some(({ state }) => state === "failure")
    ? "; a toolchain check FAILED, see the doctor command"
    : "";
  return `Java ${version("java").replace(/ \(.*$/, "")}, TLC ${version("tlc")}${hint}`;
};

const driftSection = (drift: DriftReport): Section => {
  const { length } = drift.warnings.filter((warning) => !isAcknowledged(warning));
  return {
    heading: "source code",
    rows: [
      [
        "drift from the spec",
        length === 0 ? "none" : pluralize(length, "warning"),
        formatDriftSummary(drift),
      ],
    ],
    warnings: drift.warnings,
  };
};

const projectSection = (project: ProjectReport, isShard: boolean): Section => {
  // Other shards compare other actions, so only `merge` shows the coverage.
  const coverage = isShard ? undefined : project.coverage;
  const { name, model, check, failures, replays, regressions = [], notDeclared, mustReach } = project;
  const rows: readonly (Row | false)[] = [
    model.models.length > 0 && modelRow(model),
    failures.length > 0 && ["recording", "FAILED", pluralize(failures.length, "failure")],
    check !== null && validationRow(check),
    mustReach !== undefined && requirementsRow(mustReach),
    ...recordsRows(check?.traces ?? []),
    ...(check === null ? [] : costlyHeldRuns(check).map(heldRow)),
    declaresNoTraces(project) && [
      "trace validation",
      "skipped",
      "the config file sets neither traces nor record",
    ],
    ...replays.map(replayRow),
    ...(project.simulations ?? []).map(simulationRow),
    regressions.length > 0 && regressionRow(regressions),
    notDeclared.includes("driver") && ["model-based testing", "skipped", "the config file sets no driver"],
    coverage !== undefined && ["actions compared", ...summarizeProjectCoverage(coverage, project)],
    ...selfTestRows(project),
    project.stopped === true && ["remaining checks", "skipped", "--bail stopped the run"],
  ];
  return {
    heading: project.description === undefined ? name : `${name}: ${project.description}`,
    rows: rows.filter((row) => row !== false),
    details: coverage && formatProjectCoverage(coverage),
    warnings: projectWarnings(project),
  };
};

const modelRow = ({ models }: ModelReport): Row => {
  const failed = models.filter(({ verdict }) => verdict !== "conforms");
  if (failed.length > 0) {
    const details = failed.map(({ name, violated, verdict }) =>
      violated === null ? `${name} ${verdict ?? "could not be checked"}` : `${name} violates ${violated}`,
    );
    const isInconclusive = failed.every(({ verdict }) => verdict === "inconclusive");
    return [
      "model checking",
      isInconclusive ? "inconclusive" : `${failed.length} FAILED`,
      details.join("; "),
    ];
  }
  const states = models.reduce((sum, { distinct }) => sum + distinct, 0);
  const violations = models.filter(({ violated }) => violated !== null).length;
  const details = [
    `${pluralize(models.length, "model")}, ${pluralize(states, "state")}`,
    ...models.flatMap(({ name, maxSteps }) =>
      maxSteps === undefined ? [] : `${name}: only up to step ${maxSteps}`,
    ),
    ...describeUncheckedModels(models),
    ...(violations === 0 ? [] : [`${pluralize(violations, "model")} with an intended property violation`]),
  ];
  return ["model checking", "as expected", details.join("; ")];
};

const describeUncheckedModels = (models: ModelReport["models"]): readonly string[] =>
  models.flatMap(({ name, violated, checked }) => {
    const text = violated === null && checked ? describeMissingChecks(checked) : undefined;
    if (text === undefined) return [];
    const hint = checked?.uncheckedVals?.length ? " (`model` lists candidates)" : "";
    return `${models.length === 1 ? "" : `in model ${name}, `}${text}${hint}`;
  });

const validationRow = ({ traces, verdict }: CheckReport): Row => {
  const sum = (key: "matched" | "events"): number => traces.reduce((total, trace) => total + trace[key], 0);
  const pendingCount = traces.filter(({ pending }) => pending?.obligations.length).length;
  const details = [
    `${pluralize(traces.length, "trace")}, ${sum("matched")} of ${sum("events")} events matched`,
    ...(pendingCount > 0 ? [`${pendingCount} with pending obligations`] : []),
  ];
  return ["trace validation", verdict ?? "not checked", details.join("; ")];
};

const requirementsRow = (requirements: readonly RequirementReport[]): Row => {
  const { length } = requirements.filter(({ reachedBy }) => reachedBy === null);
  return [
    "must reach",
    length === 0 ? "reached" : `${length} MISSING`,
    requirements.map(describeRequirement).join(", "),
  ];
};

const recordsRows = (traces: CheckReport["traces"]): readonly Row[] => {
  const counts = sumRecordCounts(traces.map(({ records }) => records));
  if (counts === undefined) return [];
  const { read, mapped, skipped, skippedKinds } = counts;
  const details = [
    `${mapped} of ${pluralize(read, "record")} converted to events`,
    ...skippedKinds.slice(0, 1).map((kind) => `most often skipped: ${describeSkippedKind(kind, "like ")}`),
    ...describeUnusedPatterns(counts, 3),
  ];
  return [["log records", skipped === 0 ? "all converted" : `${skipped} skipped`, details.join("; ")]];
};

const heldRow = (held: HeldRuns): Row => [
  "held runs",
  `${held.count} held`,
  `${describeHeld(held)}. ${held.repair ?? ""}`.trim(),
];

const regressionRow = (regressions: readonly PathFileReport[]): Row => {
  const verdicts = regressions.map(({ verdict }) => verdict);
  const passed = verdicts.filter((verdict) => verdict === "conforms").length;
  return [
    "regression tests",
    overallVerdict(verdicts) ?? "",
    `${passed} of ${pluralize(verdicts.length, "saved path")} passed`,
  ];
};

const replayRow = (replay: ProjectReport["replays"][number]): Row => {
  const { name, verdict, edgesCovered, edges, outside: outOfBoundsCount, negative, deviations } = replay;
  const details = [
    `model ${name}: ${edgesCovered} of ${pluralize(edges, "transition")}, ${pluralize(negative.checked, "test")} of disabled actions`,
    ...(replay.failuresTotal > 0 ? [pluralize(replay.failuresTotal, "failure")] : []),
    ...(deviations.length === 0 ? [] : [`${pluralize(deviations.length, "known deviation")} from the spec`]),
    ...(outOfBoundsCount === undefined
      ? []
      : [`${pluralize(outOfBoundsCount, "transition")} outside the model not tested`]),
  ];
  return ["model-based testing", verdict, details.join("; ")];
};

const simulationRow = ({
  name,
  verdict,
  tests,
  steps,
  edgesCovered,
  negative,
  failuresTotal,
}: NamedSimulation): Row => [
  "simulation",
  verdict,
  `model ${name}: ${pluralize(tests, "behaviour")}, ${edgesCovered} of ${pluralize(steps, "step")} matched, ${pluralize(negative.checked, "test")} of disabled actions` +
    (failuresTotal > 0 ? `; ${pluralize(failuresTotal, "failure")}` : ""),
];

const witnessRow = ({ accepted, rejected, unevaluated }: WitnessTally): Row => [
  "independent recheck",
  rejected > 0 ? `${rejected} REJECTED` : accepted > 0 ? "accepted" : "not checked",
  `plain TLC accepted ${accepted} of ${pluralize(accepted + rejected + unevaluated, "sampled trace")}` +
    (unevaluated === 0 ? "" : `, and could not evaluate ${unevaluated}`),
];

const traceMutationRow = ({ mutants, killed, survived, inconclusive, equivalent }: Tally): Row => {
  const total = mutants - equivalent;
  const result =
    killed === total ? "detected" : killed === 0 ? `${total} MISSED` : `${total - killed} undetected`;
  const details = [
    `${killed} of ${pluralize(total, "inserted error")} detected`,
    ...(survived === 0 ? [] : [`${survived} allowed by the spec`]),
    ...(inconclusive === 0 ? [] : [`${inconclusive} that TLC could not decide`]),
    ...(equivalent === 0 ? [] : [`${pluralize(equivalent, "harmless edit")} not counted`]),
  ];
  return ["trace mutations", result, details.join("; ")];
};

/** Returns the rows that show whether the checks are able to fail. */
const selfTestRows = (project: ProjectReport): readonly Row[] => {
  const {
    badTraces: negativeTraces,
    mistakes: traceMutations,
    mutants,
    untried: skippedMutantCount,
    witnesses,
  } = project.selfTest;
  const rows: Row[] = witnesses === undefined ? [] : [witnessRow(witnesses)];
  if (negativeTraces !== null) {
    const { refused: rejectedCount, total } = negativeTraces;
    const result = rejectedCount === total ? "rejected" : `${total - rejectedCount} MISSED`;
    rows.push([
      "negative traces",
      result,
      `${rejectedCount} of ${pluralize(total, "deliberately wrong trace")} rejected`,
    ]);
  }
  if (traceMutations !== null) rows.push(traceMutationRow(traceMutations));
  if (mutants !== null) {
    const survivors = mutants.filter(({ caughtBy: killedBy }) => killedBy === null).length;
    const result =
      survivors === 0
        ? "detected"
        : `${survivors} ${survivingMutants(project).length > 0 ? "MISSED" : "need --all"}`;
    const remainder = skippedMutantCount === 0 ? "" : `; ${skippedMutantCount} more with --all`;
    rows.push([
      "mutants",
      result,
      `${mutants.length - survivors} of ${pluralize(mutants.length, "seeded bug")} detected${remainder}`,
    ]);
  }
  return rows;
};
