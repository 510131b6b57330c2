import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import { symbolsUsedBy } from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { overallVerdict } from "../../common/verdict.ts";
import { applyAcknowledgements, type Acknowledgement } from "../../common/warnings.ts";
import type { CheckReport, HoldReason, StreamingReport, TraceReport } from "../checkReport.ts";
import { loggableOperators } from "../../spec/syntax/loggableOperators.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import { describeHeldRuns, sumStreaming } from "../input/heldRuns.ts";
import { planSilentSteps } from "../module/silentSteps.ts";
import { literalsOf } from "./causeKey.ts";
import { countRuns, listCauses } from "./causes.ts";
import { sumCoverage, createEmptyCoverage } from "./coverage.ts";
import type { CoverageReport } from "./coverageReport.ts";
import { combineRequirements, unmetRequirementProblems } from "./requirements.ts";
import { collectSpecWarnings } from "./specWarnings.ts";
import { timeSettingsOf, type TimeSettings } from "./timeWarnings.ts";
import { sumActions, type ValidatedTrace } from "./traceOutcome.ts";
import { findCheckedArguments, findStoredArguments } from "../module/analysis/checkedArguments.ts";
import { findUncheckedChoices, type UncheckedChoice } from "./uncheckedChoices.ts";
import type { SpecShape } from "./vacuity.ts";
import { isDoubt, withEditionAdvice, type Edition } from "../../common/edition.ts";
import { applyEdition, listWarnings, unvalidatedRunProblems } from "./checkWarnings.ts";
import { memoizeByIdentity } from "../../common/collections.ts";

/** Returns whether a trace diverges. */
export const isDiverging = ({ outcome }: ValidatedTrace): boolean => outcome.report.verdict === "diverges";

/**
 * The raw results of validating a set of traces, from which `buildCheckReport` builds the report. Serialized
 * as JSON.
 */
export interface ValidationResult {
  readonly spec: SpecSummary;
  readonly traces: readonly ValidatedTrace[];
  /** The statistics that were moved out of the outcomes of many runs (see outcomeFolder.ts). */
  readonly totals?: readonly ValidatedTrace[] | undefined;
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
export interface SpecSummary extends SpecShape {
  readonly specFile: string;
  /** The warnings about the spec itself. */
  readonly warnings: readonly Problem[];
  /** Whether any actions are declared silent. */
  readonly isSilent: boolean;
  /** Absent in results that older versions stored. */
  readonly times?: TimeSettings;
  /** The strings and field names in the spec. Absent in results that older versions stored. */
  readonly literals?: readonly string[];
  /** Absent in results that older versions stored. */
  readonly uncheckedChoices?: readonly UncheckedChoice[];
  /** Set if logs are read through `fromRun`, and so never streamed. */
  readonly usesFromRun?: true;
  /** The empty coverage report, if coverage was requested. */
  readonly coverage?: CoverageReport;
  /** The warnings that the config file acknowledges. */
  readonly acknowledge?: readonly Acknowledgement[];
  readonly edition?: Edition | undefined;
}

export const summarizeSpec = (spec: LoadedSpec, coverage?: CoveragePlan): SpecSummary => ({
  ...analyzeSpec(spec),
  edition: spec.declarations?.edition?.(),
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
  shape: {
    occurrences: spec.shape.occurrences.map((occurrence) => ({
      name: occurrence.name,
      path: occurrence.path,
      leaf: occurrence.leaf,
      args: occurrence.args.map(({ parameter }) => ({ parameter })),
      checkedArguments: findCheckedArguments(occurrence, spec.model),
      storedArguments: findStoredArguments(occurrence, spec.model),
    })),
  },
  model: { variables: summarizeVariables(spec) },
}));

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
 * the whole set. A shard does not fail for `mustReach`, because another shard may have the evidence.
 */
export const buildCheckReport = (result: ValidationResult, { isShard = false } = {}): CheckReport => {
  const { spec, totals = [], report } = result;
  const traces = applyEdition(result);
  const counted = result.traces.concat(totals);
  const coverageCounts = counted.flatMap(({ outcome }) => outcome.coverage ?? []);
  const coverage = spec.coverage && sumCoverage(spec.coverage, coverageCounts);
  const silent = (spec.isSilent || traces.some(({ outcome }) => outcome.report.silent)) && {
    silentSteps: sum(counted.map(({ outcome }) => outcome.silentSteps)),
  };
  const verdict = overallVerdict(traces.map(({ outcome }) => outcome.report.verdict));
  const unmet = isShard || verdict === null ? [] : unmetRequirementProblems(report.mustReach);
  const acceptedNegatives = traces.flatMap(acceptedNegativeProblems);
  const unvalidated = unvalidatedRunProblems(result);
  // An interrupted check has not validated every trace.
  const isIncomplete =
    unmet.length > 0 || unvalidated.length > 0 || report.errors.some(({ code }) => code === "INC061");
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
    errors: [...report.errors, ...unmet, ...unvalidated, ...acceptedNegatives],
    warnings: applyAcknowledgements(
      withEditionAdvice(listWarnings(result, coverage), spec.edition),
      spec.edition?.acknowledge ?? spec.acknowledge,
    ),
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

/** A run in `mustReject` that conforms is an error. For a header's `expect`, it is the warning VAC012. */
const acceptedNegativeProblems = ({ outcome: { report } }: ValidatedTrace): readonly Problem[] => {
  const { file, line } = report.expected ?? {};
  if (file === undefined || report.verdict !== "conforms") return [];
  return [
    {
      code: "VAC014",
      file,
      line,
      message: "this line must be rejected according to mustReject, but the run conforms",
      repair: "Find out whether the line is skipped, or why the spec allows the faulty behaviour.",
    },
  ];
};

const withoutWarnings = (counts: RecordCounts): RecordCounts =>
  counts.warnings === undefined ? counts : { ...counts, warnings: undefined };

const toTraceReport = ({ file, outcome: { report, facts } }: ValidatedTrace): TraceReport => ({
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
    // With `--spec`, only a part that has logs reads the config file.
    spec: (partialResults.find(({ spec }) => spec.edition) ?? first).spec,
    traces,
    ...(totals.length > 0 && { totals }),
    report: {
      ...first.report,
      durationMs: Math.max(...reports.map(({ durationMs }) => durationMs)),
      warnings: distinctProblems(
        reports
          .flatMap(({ warnings }) => warnings)
          .filter((warning) => shouldKeepWarning(warning, first.spec)),
      ),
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
const createNameLookup = (names: readonly string[]): ((name?: string) => number) => {
  const indexes = new Map(names.map((name, index) => [name, index]));
  return (name = "") => {
    for (let end = name.length; end > 0; end = name.lastIndexOf(" (", end - 1)) {
      const index = indexes.get(name.slice(0, end));
      if (index !== undefined) return index;
    }
    return names.length;
  };
};

/**
 * Returns whether a stored warning should be kept. Released versions also stored the warnings that
 * `buildCheckReport` recomputes, but based on the traces of only one shard. They had no edition.
 */
const shouldKeepWarning = (warning: Problem, { edition }: SpecSummary): boolean =>
  (edition !== undefined && isDoubt(warning)) ||
  !/^(?:CFG(?!087|110|112)|SPC|VAC(?!019)|INC070)/.test(warning.code);

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
