import type { Problem } from "../../../traces/problem.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { isAcceptableError, openErrors } from "../../common/acceptableErrors.ts";
import { describeDoubt, GUESS, isDoubt } from "../../common/doubts.ts";
import { applyAcknowledgements, openWarnings, uncheckedPartProblems } from "../../common/warnings.ts";
import {
  collectWarnings,
  inputOf,
  totalCoverage,
  WHOLE_CHECK,
  type Target,
  type WarningSources,
} from "./checkWarnings.ts";
import { sumActions, toInconclusive, type ValidatedTrace } from "./traceOutcome.ts";
import { affects, scopeOf } from "./warningScope.ts";
import type { CheckReport, HoldReason, StreamingReport, TraceReport } from "../checkReport.ts";
import path from "node:path";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import { outcomeOfProblem, overallVerdict } from "../../common/verdict.ts";
import { describeHeldRuns, sumStreaming } from "../assemble/heldRuns.ts";
import { countRuns, listCauses } from "./causes.ts";
import { unmetRequirementProblems } from "./requirements.ts";
import { restoreQuotes } from "./storedQuotes.ts";
import type { ValidationResult } from "./validationResult.ts";

// Turns findings into verdicts, when all doubts are known. The `verdict` in the outcome of a search only says whether it
// has a witness, a refutation or neither. The cache and the blobs of shards store these findings, and not the verdicts.

declare const IS_FINAL: unique symbol;

/** A run whose verdict no doubt can withdraw any more. Only this file creates one, and reports are built from no other. */
export type FinalTrace = ValidatedTrace & { readonly [IS_FINAL]: true };

export type FinalResult = Readonly<Record<"traces" | "totals", readonly FinalTrace[]>>;

const applyDoubts = memoizeByIdentity(
  (result: WarningSources): FinalResult & { readonly faults: ReadonlySet<Problem> } => {
    const { spec, traces, totals = [] } = result;
    const open = collectWarnings(result).flatMap(({ problem, scope }) =>
      scope.length === 0 || openWarnings([problem], spec.acknowledge).length === 0
        ? []
        : scope.map((target) => ({ target, problem })),
    );
    const faults = new Set<Problem>();
    const byTarget = groupBy(open, ({ target }) => target);
    const decideRun = (trace: ValidatedTrace): ValidatedTrace => {
      const { verdict } = trace.outcome.report;
      if (verdict === "inconclusive") return trace;
      const find = (isKind: (problem: Problem) => boolean): Problem | undefined => {
        const findFor = (target: Target): Problem | undefined =>
          byTarget.get(target)?.find(({ problem }) => isKind(problem) && affects(problem, verdict))?.problem;
        return findFor(trace) ?? findFor(inputOf(trace)) ?? findFor(WHOLE_CHECK);
      };
      const fault = find(isAcceptableError);
      const problem = fault ?? find(isDoubt);
      if (problem === undefined) return trace;
      if (fault !== undefined) faults.add(fault);
      const reason = fault
        ? { cause: "error" as const, reason: `${fault.message} (${fault.code})` }
        : { cause: "doubt" as const, doubt: problem.code, reason: `${GUESS}: ${describeDoubt(problem)}` };
      return { ...trace, outcome: toInconclusive(trace.file, trace.outcome, reason) };
    };
    const decideAll = (runs: readonly ValidatedTrace[]) =>
      (open.length === 0 ? runs : runs.map(decideRun)) as FinalTrace[];
    return { traces: decideAll(traces), totals: decideAll(totals), faults };
  },
);

/** Withholds each verdict that an open doubt or error affects. */
export const decideRuns = (result: WarningSources): FinalResult => applyDoubts(result);

/**
 * Returns the warnings that are errors, because they have withheld a verdict. They remain warnings next to a
 * divergence, whose exit code they must not replace. A longer run of another shard may settle the unit of times.
 */
export const faultsOf = (result: WarningSources, isPartial = false): readonly Problem[] => {
  const { traces, faults } = applyDoubts(result);
  if (traces.some(({ outcome }) => outcome.report.verdict === "diverges" && !outcome.expected)) return [];
  const codes = new Set(
    [...faults].flatMap((fault) => (isPartial && scopeOf(fault) === "undated" ? [] : fault.code)),
  );
  const listed = collectWarnings(result).flatMap(({ problem, isRepeated }) =>
    !isRepeated && codes.has(problem.code) && isAcceptableError(problem) ? problem : [],
  );
  return openWarnings(listed, result.spec.acknowledge);
};

/**
 * A check does not pass if a run was not validated (VAC019), or if a doubt concerns input that has no verdict. A partial
 * result, such as that of a shard, also has the doubts about files that it has left out on purpose.
 */
export const unvalidatedRunProblems = (result: WarningSources, isPartial = false): readonly Problem[] =>
  uncheckedPartProblems(
    collectWarnings(result).flatMap(({ problem, scope, isSummary = false }) => {
      const hasNoRun = !isPartial && scope.length === 0 && !isSummary;
      return problem.code === "VAC019" || (hasNoRun && isDoubt(problem) && affects(problem, "conforms"))
        ? problem
        : [];
    }),
    result.spec.acknowledge,
  );

/** Says which part of a whole check the runs are. */
export interface Scope {
  /** Other runs are in another shard, or were left out. They may meet `mustReach`. */
  readonly isShard?: boolean;
  /** No other run could take a step, so the check is inconclusive unless one of these does. */
  readonly requiresStep?: boolean;
  /** The variants that mutation and shrinking make of a run may lose their verdict, but are no faults of the user. */
  readonly ofVariants?: boolean;
  /** `run` reports negative runs, `mustReach` and the lack of a step in their own places. */
  readonly ofSystem?: boolean;
  /** Reduces the report to the run that the user has named. All runs are validated, because they share doubts. */
  readonly select?: ((report: CheckReport) => CheckReport) | undefined;
}

/** Decides the verdict of each run and of the whole check, and returns them with the totals, errors and warnings. */
export const decide = (result: ValidationResult, scope: Scope = {}): CheckReport => {
  const whole = buildReport(result, scope);
  const report = scope.select?.(whole) ?? whole;
  return scope.requiresStep === true ? withholdPass(report, missingStepProblems(report)) : report;
};

/** Adds errors that keep a check from passing. The verdicts of its runs stay as they are. */
export const withholdPass = (report: CheckReport, errors: readonly Problem[]): CheckReport => ({
  ...report,
  verdict: report.verdict === "conforms" && errors.length > 0 ? "inconclusive" : report.verdict,
  errors: [...report.errors, ...errors],
});

const buildReport = (
  result: ValidationResult,
  { isShard = false, ofVariants = false, ofSystem = false }: Scope,
): CheckReport => {
  const { spec, totals = [], report } = result;
  const { traces } = decideRuns(result);
  const counted = result.traces.concat(totals);
  const coverage = totalCoverage(result);
  const silent = (spec.isSilent || traces.some(({ outcome }) => outcome.report.silent)) && {
    silentSteps: counted.reduce((sum, { outcome }) => sum + outcome.silentSteps, 0),
  };
  const verdict = overallVerdict(traces.map(({ outcome }) => outcome.report.verdict));
  const unmet = isShard || ofSystem || verdict === null ? [] : unmetRequirementProblems(report.mustReach);
  const acceptedNegatives = ofSystem ? [] : traces.flatMap(acceptedNegativeProblems);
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
  const ofCheck =
    verdict === "diverges" || acceptedNegatives.length > 0
      ? "diverges"
      : isIncomplete
        ? "inconclusive"
        : verdict;
  const traceReports = traces.map(toTraceReport);
  const streaming = withRunsReadWhole(report.streaming, traces, spec.usesFromRun ? "fromRun" : "smallLog");
  return {
    command: "check",
    verdict: ofSystem ? verdictOfSystem(traceReports) : ofCheck,
    counts: countRuns(traceReports),
    causes: listCauses(traces, spec.literals),
    traces: traceReports,
    actions: sumActions(counted.map(({ outcome }) => outcome.actions)),
    ...silent,
    ...(coverage && { coverage }),
    ...report,
    ...(streaming && { streaming }),
    errors: restoreQuotes(errors, result),
    // The runs that `--bail` has left out might have settled a warning about the whole check.
    warnings:
      ofSystem && isShard
        ? report.warnings
        : applyAcknowledgements(restoreQuotes(listed, result), spec.acknowledge),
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

/** Returns whether there are runs, and all of them conform without a step. Negative traces do not count. */
export const conformWithoutSteps = (traces: readonly TraceReport[]): boolean => {
  const positive = traces.filter(({ expected }) => expected === undefined);
  return positive.length > 0 && positive.every(({ verdict, stepless }) => verdict === "conforms" && stepless);
};

const verdictOfSystem = (traces: readonly TraceReport[]): CheckReport["verdict"] =>
  conformWithoutSteps(traces)
    ? "inconclusive"
    : overallVerdict(traces.flatMap(({ verdict, expected }) => (expected === undefined ? verdict : [])));

/** Returns an error if no event takes a step. Call it only with the runs of all shards. */
export const missingStepProblems = (report: CheckReport): readonly Problem[] =>
  conformWithoutSteps(report.traces) ? [noStepProblem(report)] : [];

const noStepProblem = ({ traces, spec }: CheckReport): Problem => {
  const [only, other] = traces;
  const isHung = traces.some(({ unanswered }) => unanswered !== undefined);
  return {
    code: "INC066",
    ...(only !== undefined && other === undefined && { file: only.file }),
    message: `no event ${isHung ? "is known to take" : "takes"} a step of ${path.parse(spec.file).name}, so none of its actions was checked`,
    repair: isHung
      ? "Record the responses of the operations, or find out why the system gives none."
      : "Record a run that takes a step. If this run did, check the log level, and that its steps are not skipped.",
  };
};
