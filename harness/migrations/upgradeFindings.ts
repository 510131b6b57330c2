import {
  FALLING_TIMES,
  IMPRECISE_DEADLINE,
  IMPRECISE_TIMES,
  LATE_LOSS,
  SHORT_DEADLINE,
} from "../../traces/ordering/readingDoubts.ts";
import type { Problem } from "../../traces/problem.ts";
import type { CheckReport } from "../check/checkReport.ts";
import { hasDates } from "../check/assemble/timeStats.ts";
import { countRuns, listCauses } from "../check/decide/causes.ts";
import { addDoubt, type TraceOutcome, type ValidatedTrace } from "../check/decide/traceOutcome.ts";
import type { TimeSettings } from "../check/decide/timeWarnings.ts";
import { createNameLookup, type ValidationResult } from "../check/decide/validationResult.ts";
import { scopeOf } from "../check/decide/warningScope.ts";
import { checkReportsIn } from "../report/report.ts";
import type { ShardFindings } from "../cli/session/options.ts";
import { mapResults } from "../cli/session/sharedOutcomes.ts";
import { applyRetiredDoubts, isRetiredDoubt } from "./retiredDoubts.ts";

// Fills in what the blobs of earlier versions lack, so that no other code needs to know about them.

export const upgradeFindings = (findings: ShardFindings): ShardFindings => {
  const report =
    findings.kind === "run" ? findings.report : findings.kind === "result" ? findings.json : null;
  // The reports have just been parsed, so nothing else refers to them.
  for (const check of report ? checkReportsIn(report) : []) Object.assign(check, upgradeReport(check));
  return mapResults(findings, upgradeResult);
};

const upgradeReport = (report: Partial<CheckReport> & Pick<CheckReport, "traces">): Partial<CheckReport> => ({
  explain: report.explain?.replace(/(?<=^npx tla-conformance )explain\b/, "check --verbose"),
  counts: report.counts ?? countRuns(report.traces),
  causes:
    report.causes ??
    listCauses(report.traces.map((trace) => ({ file: trace.file, outcome: { report: trace } }))),
  traces: report.traces.map((trace) => ({ ...trace, ...filesInName(trace.file, trace, report) })),
});

/** Blobs of earlier versions list the files of a merged run only in its name. */
const filesInName = (
  name: string,
  { files }: ValidatedTrace["outcome"]["report"],
  { explain }: Pick<CheckReport, "explain">,
): { readonly files: readonly string[] } | undefined =>
  files === undefined && explain?.endsWith(" --merge") && name.includes(" + ")
    ? { files: name.split(" + ") }
    : undefined;

interface ReleasedTimes {
  /** The first lines at which the time decreases within a trace file, and within one of its nodes. */
  readonly falls?: Partial<Record<"file" | "node", Pick<Problem, "file" | "line">>>;
  /** Whether all logs, or only some, have only whole seconds. */
  readonly wholeSeconds?: unknown;
}

/** Versions 1.3.0 and 1.4.0 stored facts about the times in place of a second reading. With `skew`, only a node's lines are ordered. */
const withTimeDoubts = (outcome: TraceOutcome, { skew, deadline }: TimeSettings): TraceOutcome => {
  const times = (outcome as Partial<TraceOutcome>).facts?.times;
  const { falls, wholeSeconds } = (times ?? {}) as ReleasedTimes;
  const place = (skew === undefined ? falls?.file : undefined) ?? falls?.node;
  if (place !== undefined) return addDoubt(outcome, { ...FALLING_TIMES, ...place });
  const isShort = (deadline ?? Infinity) < SHORT_DEADLINE;
  if (outcome.report.verdict === "conforms")
    return isShort && wholeSeconds !== undefined && times && (times.isRounded ?? hasDates(times))
      ? addDoubt(outcome, IMPRECISE_DEADLINE)
      : outcome;
  const isImprecise =
    typeof wholeSeconds === "string" && (isShort || (wholeSeconds === "some" && (skew ?? Infinity) < 1000));
  return isImprecise && outcome.report.verdict === "diverges" ? addDoubt(outcome, IMPRECISE_TIMES) : outcome;
};

/** Version 1.4.0 doubted a divergence above a gap among lines whose times go back with CFG132, which is now CFG128. */
const withLateLoss = ({ outcome }: ValidatedTrace): TraceOutcome => {
  const { facts, report } = outcome as Partial<TraceOutcome>;
  const isOutOfOrder = facts?.records?.warnings?.some(({ code }) => code === "CFG132") === true;
  return isOutOfOrder && report?.verdict === "diverges" ? addDoubt(outcome, LATE_LOSS) : outcome;
};

/** Versions 1.3.0 and 1.4.0 stored the acknowledgements here if the config file had `edition`. */
interface ReleasedSpec {
  readonly edition?: Pick<ValidationResult["spec"], "acknowledge">;
}

const upgradeResult = (result: ValidationResult, names: readonly string[]): ValidationResult => {
  const { spec, totals = [], report } = result;
  const { times = {}, uncheckedChoices, edition } = spec as Partial<typeof spec> & ReleasedSpec;
  const inputs = [...names, ...totals.map(({ file }) => file)];
  const indexOf = createNameLookup(inputs);
  const isLateLossExcluded = (edition ?? spec).acknowledge?.some(({ code }) => code === "CFG132") === true;
  const upgradeTrace = (trace: ValidatedTrace): ValidatedTrace => {
    const files = filesInName(trace.file, trace.outcome.report, report);
    const outcome = withTimeDoubts(isLateLossExcluded ? trace.outcome : withLateLoss(trace), times);
    return {
      ...trace,
      // Packed runs do not name their input, all of whose runs a doubt may concern.
      ...(totals.length > 0 && {
        input: inputs[indexOf(trace.file)] ?? trace.outcome.report.files?.join(" + "),
      }),
      outcome: files ? { ...outcome, report: { ...outcome.report, ...files } } : outcome,
    };
  };
  // Versions without `uncheckedChoices` may have stored warnings that `decide` computes from all shards.
  const warnings = report.warnings.filter(
    (warning) =>
      uncheckedChoices !== undefined ||
      isRetiredDoubt(warning) ||
      (edition !== undefined && scopeOf(warning) !== undefined) ||
      !/^(?:CFG(?!087|110|112)|SPC|VAC(?!019)|INC070)/.test(warning.code),
  );
  return applyRetiredDoubts({
    ...result,
    spec: { ...spec, times, uncheckedChoices: uncheckedChoices ?? [], ...edition },
    traces: result.traces.map(upgradeTrace),
    report: { ...report, warnings },
  });
};
