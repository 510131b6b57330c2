import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import { symbolsUsedBy } from "../../spec/syntax/expression.ts";
import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { outcomeOfProblem, overallVerdict } from "../../common/verdict.ts";
import { openErrors } from "../../common/acceptableErrors.ts";
import { applyAcknowledgements } from "../../common/warnings.ts";
import type { CheckReport, HoldReason, StreamingReport, TraceReport } from "../checkReport.ts";
import { loggableOperators } from "../../spec/syntax/loggableOperators.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import { describeHeldRuns, sumStreaming } from "../input/heldRuns.ts";
import { planSilentSteps } from "../module/silentSteps.ts";
import { literalsOf } from "./causeKey.ts";
import { countRuns, listCauses } from "./causes.ts";
import { createEmptyCoverage } from "./coverage.ts";
import { combineRequirements, unmetRequirementProblems } from "./requirements.ts";
import { collectSpecWarnings } from "./specWarnings.ts";
import { timeSettingsOf } from "./timeWarnings.ts";
import { sumActions, type ValidatedTrace } from "./traceOutcome.ts";
import { findCheckedArguments, findStoredArguments } from "../module/analysis/checkedArguments.ts";
import { findUncheckedChoices } from "./uncheckedChoices.ts";
import { collectWarnings, totalCoverage, type WarningSources } from "./checkWarnings.ts";
import { faultsOf, finalVerdicts, unvalidatedRunProblems, type FinalTrace } from "./doubtedRuns.ts";
import { memoize, memoizeByIdentity } from "../../common/collections.ts";
import { combineQuotes, restoreQuotes, type StoredQuotes } from "./storedQuotes.ts";

/** Returns whether a trace diverges. */
export const isDiverging = ({ outcome }: ValidatedTrace): boolean => outcome.report.verdict === "diverges";

/**
 * The results of validating a set of traces, before doubts are applied. Shards store it as JSON. Its verdicts are
 * not final: every output takes them from `finalVerdicts`, or from the report that `buildCheckReport` builds with it.
 */
export interface ValidationResult extends WarningSources, StoredQuotes {
  readonly spec: SpecSummary;
  /** The fields of the report that are not derived from the traces. */
  readonly report: Pick<
    CheckReport,
    | "durationMs"
    | "warnings"
    | "errors"
    | "tlc"
    | "spec"
    | "explain"
    | "runDir"
    | "cache"
    | "mustReach"
    | "streaming"
  >;
}

/** The cost of a check so far. Code that starts TLC for the check increments `runs`. */
export interface CostMeter {
  /** The start time, from `performance.now()`. */
  readonly started: number;
  runs: number;
}

export const createCostMeter = (): CostMeter => ({ started: performance.now(), runs: 0 });

export const createReportMetadata = (
  { warnings, errors }: Pick<CheckReport, "warnings" | "errors">,
  { specFile, cfgFile }: LoadedSpec,
  { toolchain, runDir, meter: { started, runs } }: TlcSession & { readonly meter: CostMeter },
): ValidationResult["report"] => ({
  durationMs: Math.round(performance.now() - started),
  warnings,
  errors,
  tlc: { version: toolchain.jar.version ?? "unknown", runs },
  spec: { file: specFile, cfg: cfgFile },
  runDir,
});

/** The information about the spec that the report needs. */
export type SpecSummary = WarningSources["spec"] & {
  /** Whether any actions are declared silent. */
  readonly isSilent: boolean;
  /** The strings and field names in the spec, if they are known. */
  readonly literals?: readonly string[];
};

export const summarizeSpec = (spec: LoadedSpec, coverage?: CoveragePlan): SpecSummary => ({
  ...analyzeSpec(spec),
  acknowledge: spec.declarations?.acknowledge,
  ...(coverage && { coverage: createEmptyCoverage(coverage, spec) }),
});

const analyzeSpec = memoizeByIdentity((spec: LoadedSpec): SpecSummary => ({
  specFile: spec.specFile,
  warnings: collectSpecWarnings(spec),
  isSilent: planSilentSteps(spec) !== undefined,
  times: timeSettingsOf(spec.declarations),
  uncheckedChoices: findUncheckedChoices(spec),
  literals: [...literalsOf(spec.model)],
  ...(spec.declarations?.fromRun && { usesFromRun: true }),
  shape: summarizeShape(spec),
  model: { variables: summarizeVariables(spec) },
}));

const summarizeShape = ({ shape, model }: LoadedSpec): SpecSummary["shape"] => {
  const describeArguments = (occurrence: ActionOccurrence) => ({
    checkedArguments: findCheckedArguments(occurrence, model),
    storedArguments: findStoredArguments(occurrence, model),
  });
  // A helper has many calls, and only warnings depend on the guards around each.
  const ofAlias = memoize(describeArguments, ({ definition }) => definition.uid);
  // An event that has a step of its own is no sign that another action with a call of it was taken.
  const listed = new Set(shape.occurrences.flatMap(({ name, isAlias }) => (isAlias ? [] : name)));
  return {
    occurrences: shape.occurrences.map((occurrence) => ({
      name: occurrence.name,
      path: occurrence.isAlias && listed.has(occurrence.name) ? [] : occurrence.path,
      leaf: occurrence.leaf,
      args: occurrence.args.map(({ parameter }) => ({ parameter })),
      ...(occurrence.isAlias ? ofAlias : describeArguments)(occurrence),
    })),
  };
};

const summarizeVariables = (spec: LoadedSpec): SpecSummary["model"]["variables"] => {
  const dependencies = [...loggableOperators(spec.model)].map(([name, { body }]) => ({
    name,
    usedSymbols: symbolsUsedBy(body, spec.model),
  }));
  return spec.model.variables.map(({ name, uid }) => {
    const definitions = dependencies
      .filter(({ usedSymbols }) => usedSymbols.has(uid))
      .map((definition) => definition.name);
    return { name, ...(definitions.length > 0 && { definitions }) };
  });
};

/**
 * Builds the report of a check from the results of the individual traces, adding totals and warnings about
 * the whole set. A shard does not fail for `mustReach`, because another shard may have the evidence. The
 * variants that mutation and shrinking make of a run may lose their verdict, but are no faults of the user.
 */
export const buildCheckReport = (
  result: ValidationResult,
  { isShard = false, ofVariants = false } = {},
): CheckReport => {
  const { spec, totals = [], report } = result;
  const { traces } = finalVerdicts(result);
  const counted = result.traces.concat(totals);
  const coverage = totalCoverage(result);
  const silent = (spec.isSilent || traces.some(({ outcome }) => outcome.report.silent)) && {
    silentSteps: sum(counted.map(({ outcome }) => outcome.silentSteps)),
  };
  const verdict = overallVerdict(traces.map(({ outcome }) => outcome.report.verdict));
  const unmet = isShard || verdict === null ? [] : unmetRequirementProblems(report.mustReach);
  const acceptedNegatives = traces.flatMap(acceptedNegativeProblems);
  const unvalidated = unvalidatedRunProblems(result, isShard);
  // After an interruption or an invalid file, not every trace has been validated.
  const isIncomplete =
    unmet.length > 0 ||
    unvalidated.length > 0 ||
    report.errors.some(
      (error) => error.code === "INC061" || (verdict === "conforms" && outcomeOfProblem(error) !== "usage"),
    );
  const faults = ofVariants ? [] : faultsOf(result, isShard);
  const listed = collectWarnings(result).flatMap(({ problem, isRepeated }) =>
    isRepeated || faults.includes(problem) ? [] : problem,
  );
  const errors = [
    ...report.errors,
    ...openErrors(faults, []),
    ...unmet,
    ...unvalidated,
    ...acceptedNegatives,
  ];
  const traceReports = traces.map(toTraceReport);
  const streaming = withRunsReadWhole(report.streaming, traces, spec.usesFromRun ? "fromRun" : "smallLog");
  return {
    command: "check",
    verdict:
      verdict === "diverges" || acceptedNegatives.length > 0
        ? "diverges"
        : isIncomplete
          ? "inconclusive"
          : verdict,
    counts: countRuns(traceReports),
    causes: listCauses(traces, spec.literals),
    traces: traceReports,
    actions: sumActions(counted.map(({ outcome }) => outcome.actions)),
    ...silent,
    ...(coverage && { coverage }),
    ...report,
    ...(streaming && { streaming }),
    errors: restoreQuotes(errors, result),
    warnings: applyAcknowledgements(restoreQuotes(listed, result), spec.acknowledge),
  };
};

/** Adds the runs of the logs that did not pass through a stream. */
const withRunsReadWhole = (
  streaming: StreamingReport | undefined,
  traces: readonly ValidatedTrace[],
  reason: HoldReason,
): StreamingReport | undefined => {
  const fromLogs = traces
    .filter(({ outcome }) => outcome.facts.records !== undefined)
    .map(({ file }) => file);
  const { streamed = 0, held = 0, reasons = [] } = streaming ?? {};
  const count = fromLogs.length - streamed - held;
  if (count <= 0) return streaming;
  return sumStreaming([{ streamed, reasons: [...reasons, describeHeldRuns(reason, count, fromLogs)] }]);
};

/** A negative trace that conforms is an error, whether `mustReject` or its own header says that it must not. */
const acceptedNegativeProblems = (trace: FinalTrace): readonly Problem[] => {
  const { expected, verdict } = trace.outcome.report;
  if (expected === undefined || verdict !== "conforms") return [];
  const { file, line } = expected;
  return [
    file === undefined
      ? {
          code: "VAC012",
          file: trace.file,
          message: "this negative trace conforms, but its header expects a divergence",
          repair: "Correct `expect` in the header, or find out why the spec allows the faulty behaviour.",
        }
      : {
          code: "VAC014",
          file,
          line,
          message: "this line must be rejected according to mustReject, but the run conforms",
          repair: "Find out whether the line is skipped, or why the spec allows the faulty behaviour.",
        },
  ];
};

const withoutWarnings = (counts: RecordCounts): RecordCounts =>
  counts.warnings ? { ...counts, warnings: undefined } : counts;

const toTraceReport = ({ file, outcome: { report, facts } }: FinalTrace): TraceReport => ({
  file,
  ...report,
  ...(facts.records && { records: withoutWarnings(facts.records) }),
});

/**
 * Combines partial results, such as those of shards on different machines. `names` lists all traces in report
 * order.
 */
export const combineResults = (
  partialResults: readonly ValidationResult[],
  names: readonly string[],
): ValidationResult => {
  const [first] = partialResults;
  if (first === undefined) throw new Error("there are no results to combine");
  const indexOf = createNameLookup(names);
  const traces = partialResults
    .flatMap((result) => result.traces)
    .map((trace) => ({ trace, index: indexOf(trace.file) }))
    .sort(
      (left, right) => left.index - right.index || (left.trace.position ?? 0) - (right.trace.position ?? 0),
    )
    .map(({ trace }) => trace);
  const totals = partialResults.flatMap((result) => result.totals ?? []);
  const reports = partialResults.map(({ report }) => report);
  const caches = reports.flatMap(({ cache }) => cache ?? []);
  const streaming = sumStreaming(reports.flatMap((report) => report.streaming ?? []));
  const mustReach = combineRequirements(
    reports.flatMap((report) => report.mustReach ?? []),
    (name) => traces.findIndex(({ file }) => file === name),
  );
  return {
    spec: first.spec,
    traces,
    ...(totals.length > 0 && { totals }),
    ...combineQuotes(partialResults),
    report: {
      ...first.report,
      durationMs: Math.max(...reports.map(({ durationMs }) => durationMs)),
      warnings: distinctProblems(reports.flatMap(({ warnings }) => warnings)),
      errors: distinctProblems(reports.flatMap(({ errors }) => errors)).toSorted(
        (left, right) => indexOf(left.file) - indexOf(right.file),
      ),
      tlc: { ...first.report.tlc, runs: sum(reports.map(({ tlc }) => tlc.runs)) },
      ...(mustReach.length > 0 && { mustReach }),
      ...(streaming && { streaming }),
      ...(caches.length > 0 && {
        cache: { hits: sum(caches.map(({ hits }) => hits)), misses: sum(caches.map(({ misses }) => misses)) },
      }),
    },
  };
};

/** Finds the index of an input by the name of one of its runs, such as `app.log (r1)`. Both may have parentheses. */
export const createNameLookup = (names: readonly string[]): ((name?: string) => number) => {
  const indexes = new Map(names.map((name, index) => [name, index]));
  return (name = "") => {
    for (let end = name.length; end > 0; end = name.lastIndexOf(" (", end - 1)) {
      const index = indexes.get(name.slice(0, end));
      if (index !== undefined) return index;
    }
    return names.length;
  };
};

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
