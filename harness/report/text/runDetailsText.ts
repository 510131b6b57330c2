import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import type { HeldRuns, CheckReport, RequirementReport } from "../../check/checkReport.ts";
import type { Tally } from "../../check/mutate/mutate.ts";
import type { ModelReport } from "../../spec/model/modelReport.ts";
import { formatTable, pluralize } from "../../common/text.ts";
import { flattenLines } from "../lines.ts";
import { isAcknowledged } from "../../common/warnings.ts";
import { describeRequirement } from "./checkText.ts";
import { formatProjectCoverage, summarizeProjectCoverage } from "./coverageText.ts";
import { formatDriftSummary } from "./driftText.ts";
import { describeMissingChecks } from "./modelText.ts";
import type { PathFileReport } from "../../replay/simulation/replayPathFile.ts";
import { overallVerdict } from "../../common/verdict.ts";
import { costlyHeldRuns, describeHeld } from "./heldRunsText.ts";
import { describeSkippedKind, describeUnusedPatterns } from "./recordsText.ts";
import {
  declaresNoTraces,
  survivingMutants,
  type DriftReport,
  type NamedSimulation,
  type ProjectReport,
  type RunReport,
  type WitnessTally,
} from "../report.ts";
import { displaying } from "../display.ts";

type Row = readonly [check: string, result: string, details: string];

/** The rows that belong to one system. */
interface Section {
  readonly heading: string;
  readonly rows: readonly Row[];
  readonly details?: readonly string[] | undefined;
}

/** Formats the paragraphs that `run --verbose` adds, with a row for each check of each system. */
export const formatRunDetails = displaying(({ targets, drift, shard }: RunReport): readonly string[] => {
  const sections = [
    ...targets.map((project) => projectSection(project, shard !== undefined)),
    ...(drift === undefined ? [] : [driftSection(drift)]),
  ].filter(({ rows }) => rows.length > 0);
  // A single table aligns the columns of all sections.
  const table = [...formatTable(sections.flatMap(({ rows }) => rows))];
  return [
    ...sections.map(({ heading, rows, details = [] }) =>
      [heading, ...table.splice(0, rows.length), ...details].join("\n  "),
    ),
    undetectedMutationsNote(targets).join("\n"),
  ].filter((paragraph) => paragraph !== "");
});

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
