import { formatPlace } from "../../../traces/formatPlace.ts";
import { showLoggedValue } from "../../check/explain/differenceText.ts";
import type {
  CauseReport,
  CheckReport,
  RequirementReport,
  SilentReport,
  TraceReport,
} from "../../check/checkReport.ts";
import { hasOnlyPropertyViolations } from "../../check/decide/propertyViolations.ts";
import { FEW_FAILURES } from "../../check/decide/causes.ts";
import { MANY_RUNS } from "../../check/decide/shownRuns.ts";
import { describeHangs } from "../hangs.ts";
import type { MultiSpecReport } from "../report.ts";
import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { groupItems } from "../../common/collections.ts";
import { formatCoverage } from "./coverageText.ts";
import {
  formatDivergence,
  formatDivergenceSides,
  formatFalseCondition,
  formatReasons,
  formatEventStep,
  formatBlockedEvents,
  type DetailOptions,
} from "./divergenceText.ts";
import { strictWarnings } from "../../common/verdict.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import { pluralize, joinNames, formatSeconds, quoteCommand, truncateText } from "../../common/text.ts";
import { isAcceptedViolation } from "../../common/warnings.ts";
import { warningLines } from "../../common/warningText.ts";
import {
  flattenLines,
  joinLines,
  linesOfReport,
  formatBindings,
  formatErrors,
  type Lines,
  formatListLine,
} from "../lines.ts";
import { formatAdvice, formatOrderDependence } from "./adviceText.ts";
import { isExplainedByAnomaly } from "./anomalyText.ts";
import { formatHeldRuns } from "./heldRunsText.ts";
import { formatPending } from "./obligationText.ts";
import { formatPatternCounts, formatRecordCounts } from "./recordsText.ts";
import { describeOtherRuns, formatRunList } from "./runListText.ts";
import { formatStuck } from "./stuckText.ts";
import { formatWitnesses } from "./witnessText.ts";
import { sortNumerically } from "../../common/numericOrder.ts";
import { displaying } from "../display.ts";
import { scopeOf } from "../../check/decide/warningScope.ts";
import { GUESS } from "../../common/doubts.ts";

/**
 * Formats the text report of `tla-conformance check`. With `verbose`, it includes conforming traces and
 * frontier states.
 */
export const formatCheckReport = displaying((report: CheckReport, verbose: boolean): string => {
  const { errors, warnings, coverage } = report;
  // The summary has the counts of a single log.
  const traces = report.traces.map((trace) =>
    withoutDoubtText(report.traces.length > 1 ? trace : { ...trace, records: undefined }, warnings),
  );
  return joinLines(
    traces.flatMap((trace) => (trace.story?.length ? [trace.file, ...formatTimeline(trace), ""] : [])),
    formatTraces({ ...report, traces }, verbose),
    formatWitnesses(traces, verbose),
    formatErrors(errors),
    warningLines(warnings, verbose),
    formatSummary(report, verbose),
    report.strict === true && formatStrictResult(strictWarnings(warnings).length),
    coverage && formatCoverage(coverage),
  );
});

/** Returns the conforming runs if more runs diverge. In a batch of falsified logs, these are the undetected ones. */
export const fewConforming = (traces: readonly TraceReport[]): readonly TraceReport[] => {
  const conforming = traces.filter(({ verdict }) => verdict === "conforms");
  return conforming.length < traces.filter(({ verdict }) => verdict === "diverges").length ? conforming : [];
};

const formatFewConforming = (traces: readonly TraceReport[]): Lines => {
  const files = fewConforming(traces).map(({ file }) => file);
  return files.length > 0 && `conforming: ${joinNames(files)}`;
};

/** A doubt is described once, among the warnings, however many runs it concerns. */
const withoutDoubtText = (trace: TraceReport, warnings: readonly Problem[]): TraceReport => {
  const { doubt, reason = "" } = trace;
  if (doubt === undefined || !warnings.some(({ code }) => code === doubt)) return trace;
  return {
    ...trace,
    reason: `${reason.split(`${GUESS}: `, 1).join("")}${GUESS}: see warning ${doubt} below`,
  };
};

/**
 * Formats the report for runs that were validated against several specs: each run's timeline, then its result
 * for each spec. Many runs are summarized for each spec instead.
 */
export const formatMultiSpecReport = displaying(
  ({ checks, errors, warnings, durationMs }: MultiSpecReport, verbose: boolean): string => {
    if (!verbose && checks.some(({ traces }) => traces.length > MANY_RUNS))
      return joinLines(
        checks.flatMap((check) => [
          `${check.name}:`,
          ...linesOfReport(formatCheckReport({ ...check, errors: [] }, false)),
          "",
        ]),
        formatErrors(distinctProblems(errors)),
      ).trimEnd();
    const results = checks.flatMap((check) =>
      check.traces.map((trace) => ({ check, trace: withoutDoubtText(trace, warnings) })),
    );
    const runs = groupItems(results, ({ trace }) => trace.file);
    return joinLines(
      runs.flatMap((run) => {
        const resultWithTimeline = run.findLast(({ trace }) => trace.story !== undefined);
        const specLines = run.flatMap(({ check, trace }) => formatSpecResult(check, trace));
        return flattenLines(
          run[0].trace.file,
          resultWithTimeline && formatTimeline(resultWithTimeline.trace),
          specLines,
          "",
        );
      }),
      checks.flatMap(({ name, traces }) => formatWitnesses(traces, verbose, `${name}: `)),
      formatErrors(distinctProblems(errors)),
      warningLines(
        verbose
          ? warnings
          : warnings.filter((warning) => isAcceptedViolation(warning) || scopeOf(warning) !== undefined),
        verbose,
      ),
      describeHangs(checks.flatMap(({ traces }) => traces)),
      `${pluralize(runs.length, "run")}, ${formatSeconds(durationMs)}`,
    );
  },
);

const formatSpecResult = (
  { name, explain: explainCommand }: MultiSpecReport["checks"][number],
  trace: TraceReport,
): readonly string[] => {
  const { verdict, events, matched } = trace;
  const matchedPrefix = verdict === "conforms" ? "" : `${matched} of `;
  return [
    `${verdict.padEnd(12)} ${name}: ${describeViolations(trace) ?? matchedPrefix + pluralize(events, "event")}`,
    ...formatRecordCounts([trace], "  "),
    ...formatTrace({ ...trace, records: undefined }, { verbose: false, explain: explainCommand }).slice(1),
  ];
};

/** If there are more than `MANY_CAUSES`, only the most frequent ones are explained. */
const MANY_CAUSES = 50;
const FREQUENT_CAUSES = 20;

/** If more than `MANY_FAILURES` runs do not conform, only `--verbose` lists more than a few of each cause. */
const MANY_FAILURES = 200;
const LISTED_PER_CAUSE = 10;

const formatTraces = (report: CheckReport, verbose: boolean): readonly string[] => {
  const failures = report.traces.filter(({ verdict }) => verdict !== "conforms");
  const detail = verbose ? { verbose, isBrief: failures.length > 1 } : { verbose, explain: report.explain };
  const limit = verbose || failures.length <= MANY_FAILURES ? Infinity : LISTED_PER_CAUSE;
  return flattenLines(
    verbose && failures.length <= FEW_FAILURES
      ? report.traces.flatMap((trace) => formatTrace(trace, detail))
      : formatGroupedTraces(report, detail, limit),
    detail.isBrief === true &&
      failures.some(({ divergence }) => divergence?.frontier.length) &&
      "the states are abridged; to see more, check one run alone, or use --json",
  );
};

/**
 * Explains the example of each cause, and lists its other runs. Without `verbose`, conforming traces appear only in
 * the summary, except for the first few with pending obligations.
 */
const formatGroupedTraces = (
  { traces, causes }: CheckReport,
  detail: TraceFormatOptions,
  limit: number,
): readonly string[] => {
  const byName = new Map(traces.map((trace) => [trace.file, trace]));
  const list = (names: readonly string[]): readonly string[] =>
    formatRunList(
      names.flatMap((name) => byName.get(name) ?? []),
      limit,
    );
  const positive = causes.filter(({ example }) => byName.get(example)?.expected === undefined);
  const omitted = positive.length > MANY_CAUSES ? positive.slice(FREQUENT_CAUSES) : [];
  const byExample = new Map(causes.map((cause) => [cause.example, cause]));
  for (const { example } of omitted) byExample.delete(example);
  const conforming = traces.filter(({ verdict }) => verdict === "conforms");
  const shown = new Set(
    detail.verbose ? conforming : conforming.filter(({ pending }) => pending).slice(0, MAX_FILES),
  );
  const omittedRuns = omitted.flatMap(({ example, others }) => [example, ...others]);
  return flattenLines(
    traces.flatMap((trace) => {
      const cause = byExample.get(trace.file);
      if (cause === undefined) return shown.has(trace) ? formatTrace(trace, detail) : [];
      const { others } = cause;
      return flattenLines(
        formatTrace(trace, detail),
        others.length > 0 && `${describeOtherRuns(cause)}:`,
        list(others),
      );
    }),
    omitted.length > 0 && `${pluralize(omittedRuns.length, "other trace")} in ${omitted.length} more groups:`,
    list(omittedRuns),
    traces.some(({ abridged }) => abridged) && `to explain a run that is only listed, ${CHECK_ALONE}`,
  );
};

/** The maximum number of additional files listed for a cause. */
const MAX_FILES = 3;

export const abridgedFiles = (traces: readonly TraceReport[]): ReadonlySet<string> =>
  new Set(traces.flatMap(({ file, abridged }) => (abridged ? file : [])));

/** No option explains an abridged run, because checking the same log again would abridge it again. */
const CHECK_ALONE = "check a file with only its lines";

/** Names the runs that have the same cause as its example. */
export const formatOtherRuns = (
  cause: CauseReport | undefined,
  abridged: ReadonlySet<string>,
): string | undefined => {
  if (cause === undefined || cause.others.length === 0) return undefined;
  const { others } = cause;
  const hint = others.some((file) => abridged.has(file))
    ? `use --verbose to list them; to explain one, ${CHECK_ALONE}`
    : "use --verbose for details";
  return `  ${describeOtherRuns(cause)}: ${joinNames(others, MAX_FILES)} (${hint})`;
};

/** Returns the command that explains a trace, or null if it is abridged or was not validated by a command. */
export const buildExplainCommand = (
  { file, files, abridged }: TraceReport,
  explainCommand: CheckReport["explain"],
): string | null => {
  if (explainCommand === undefined || abridged) return null;
  const paths = files ?? [file];
  return `${explainCommand} ${quoteCommand(paths.map((name) => toDisplayPath(name).replace(/^-/, "./-")))}`;
};

type TraceFormatOptions = Pick<CheckReport, "explain"> & Pick<DetailOptions, "verbose" | "isBrief">;

/** Formats the result of one trace. */
export const formatTrace = (
  trace: TraceReport,
  { verbose, isBrief, explain: explainCommand }: TraceFormatOptions,
): readonly string[] => {
  const { file, verdict, events, matched, expected, divergence, waiting: blockedEvents = [] } = trace;
  // Value merging can refute a history long before the search has ordered the events up to the conflict.
  const extent =
    divergence?.merged?.isReached === false
      ? `${pluralize(events, "event")}, with a conflict`
      : `${matched} of ${pluralize(events, "event")} matched`;
  const heading = `${verdict.padEnd(12)} ${file}: ${describeViolations(trace) ?? extent}`;
  const pending = formatPending(trace, verbose);
  const records = formatRecordCounts([trace], "  ");
  if (verdict === "conforms" && verbose)
    return flattenLines(heading, pending, records, formatSilentSteps(trace), formatSearch(trace));
  if (verdict === "conforms") return flattenLines(pending.length > 0 && heading, pending);
  const command = buildExplainCommand(trace, explainCommand);
  return flattenLines(
    heading,
    formatInconclusiveReason(trace),
    formatStuck(trace, verbose),
    trace.mismatch && formatReasons(trace.mismatch, { verbose, isBrief, command }, file),
    pending,
    divergence &&
      !hasOnlyPropertyViolations(trace) &&
      formatDivergence(file, divergence, { verbose, isBrief, command }),
    !hasOnlyPropertyViolations(trace) &&
      (verbose || !isExplainedByAnomaly(divergence)) &&
      formatBlockedEvents(file, blockedEvents),
    formatViolations(trace),
    divergence && hasOnlyPropertyViolations(trace) && formatDivergenceSides(divergence),
    trace.findings?.map(
      ({ property, mayIndicate }) => `  ${property} may indicate: ${mayIndicate.join(", ")}`,
    ),
    formatAdvice(trace),
    trace.abridged && `  to explain this run in full, ${CHECK_ALONE}`,
    records,
    verbose && formatSilentSteps(trace),
    verbose && formatSearch(trace),
    expected && `  ${describeExpectation(expected)}`,
  );
};

/** Describes where a negative trace must be rejected, and whether it was. */
export const describeExpectation = ({
  file,
  line,
  mistake,
  met,
}: NonNullable<TraceReport["expected"]>): string => {
  const [source, location] =
    file === undefined ? ["the trace header", `line ${line}`] : ["the config file", `${file}:${line}`];
  return `${met ? `as expected by ${source}` : `${source} expects a divergence at ${location}`}: ${mistake}`;
};

/** Describes how the search decided the verdict. A blob may lack this information. */
const formatSearch = ({ search, cause }: TraceReport): Lines => {
  if (search === undefined) return [];
  const { mode, decidedBy, reductions, moves } = search;
  const effort = `${mode} search, ${pluralize(moves, "move")}`;
  if (decidedBy === "witness") return `  decided by a witness (${effort})`;
  if (decidedBy === null) return `  undecided, cause: ${cause ?? "unknown"} (${effort})`;
  return `  decided by a complete search (${effort}, reductions: ${reductions.join(", ") || "none"})`;
};

const formatStrictResult = (warningCount: number): string =>
  warningCount === 0
    ? "strict: no warnings"
    : `strict: ${pluralize(warningCount, "warning")} treated as ${warningCount === 1 ? "a failure" : "failures"}`;

export const describeRequirement = ({ name, reachedBy }: RequirementReport): string =>
  `${name} (${reachedBy === null ? "not reached" : toDisplayPath(reachedBy)})`;

const formatSummary = (report: CheckReport, verbose: boolean): readonly string[] => {
  const { traces, actions, cache = { hits: 0, misses: 0 } } = report;
  const count = (verdict: string): number => traces.filter((trace) => trace.verdict === verdict).length;
  const sum = (key: "matched" | "events" | "stuttering" | "unanswered"): number =>
    traces.reduce((total, trace) => total + (trace[key] ?? 0), 0);
  const pendingCount = traces.filter(({ pending }) => pending?.obligations.length).length;
  const causeCount = report.causes.filter(({ verdict }) => verdict === "diverges").length;
  const causeText = causeCount < count("diverges") ? ` in ${pluralize(causeCount, "group")}` : "";
  const cacheText = `; ${cache.hits} of ${pluralize(cache.hits + cache.misses, "verdict")} from the cache`;
  const actionCounts = Object.entries(actions).flatMap(([name, { matched, optional = 0 }]) =>
    matched + optional === 0 ? [] : `${name} ${matched}${optional === 0 ? "" : ` to ${matched + optional}`}`,
  );
  const silentCounts = Object.entries(actions).flatMap(([name, counts]) =>
    counts.silent ? [`${name} ${counts.silent}`] : [],
  );
  return flattenLines(
    describeHangs(traces),
    `${pluralize(traces.length, "trace")}: ${count("conforms")} conform, ${count("diverges")} diverge${causeText}, ` +
      `${count("inconclusive")} inconclusive; ${sum("matched")} of ${pluralize(sum("events"), "event")} matched ` +
      `in ${pluralize(report.tlc.runs, "TLC run")}, ${formatSeconds(report.durationMs)}${cache.hits === 0 ? "" : cacheText}`,
    !verbose && formatFewConforming(traces),
    formatListLine("events matched by", sortNumerically(actionCounts)),
    formatRecordCounts(traces),
    formatPatternCounts(traces, verbose),
    formatHeldRuns(report),
    formatListLine("must reach", report.mustReach?.map(describeRequirement) ?? []),
    report.silentSteps !== undefined &&
      `silent: ${pluralize(report.silentSteps, "step")} in addition to ${pluralize(sum("matched"), "matched event")}` +
        (silentCounts.length === 0 ? "" : `: ${sortNumerically(silentCounts).join(", ")}`),
    // An event that only repeats the state matches, but proves nothing.
    sum("stuttering") > 0 &&
      `stuttering: ${pluralize(sum("stuttering"), "matched event")} without an action may have left the state unchanged`,
    // Report indeterminate operations, because an implementation that hung or crashed may still conform.
    sum("unanswered") > 0 &&
      `indeterminate: ${pluralize(sum("unanswered"), "operation")} had no response and may or may not have taken effect`,
    formatOrderDependence(traces),
    pendingCount > 0 &&
      `pending: ${pluralize(pendingCount, "trace")} ended with a liveness property not yet met`,
    count("inconclusive") > 0 &&
      "inconclusive: see docs/reference/results.md for the possible causes and how to fix them",
  );
};

/**
 * Formats the reason for an inconclusive verdict. It is one line, except for an evaluation error, which
 * includes the event, values and state.
 */
const formatInconclusiveReason = ({
  file,
  reason,
  fault: evaluationError,
}: TraceReport): readonly string[] => {
  if (reason === undefined) return [];
  if (evaluationError === undefined) return [`  ${reason}`];
  return flattenLines(
    `  ${evaluationError.file ?? file}:${evaluationError.line}: event ${evaluationError.event}, ${formatEventStep(evaluationError)}, could not be evaluated`,
    `    ${reason}`,
    formatListLine("    where", formatBindings(evaluationError.values ?? {})),
    formatListLine("    in state", formatBindings(evaluationError.state)),
    evaluationError.kind === "assertion" &&
      "    try: An assertion of the spec has failed, so check this event and the preceding ones. To make that a divergence, make the assertion a conjunct of an action, or write its condition, without the assertion, as an invariant.",
    // For the other kinds, the reason has its own advice.
    evaluationError.kind === undefined &&
      "    try: Guard the expression in the spec so that it is only evaluated where it is defined. If the system should never reach this state, check the preceding events.",
  );
};

/** The maximum number of silent steps listed per trace. */
const MAX_SILENT_STEPS = 20;

/** Lists the silent steps of a trace, one per line, for verbose output. */
const formatSilentSteps = ({ silent }: TraceReport): readonly string[] => {
  if (silent === undefined || silent.steps === 0) return [];
  const omittedCount = silent.taken.length - MAX_SILENT_STEPS;
  return flattenLines(
    `  with ${pluralize(silent.steps, "silent step")}:`,
    silent.taken.slice(0, MAX_SILENT_STEPS).map((step) => `    ${formatSilentStep(step)}`),
    omittedCount > 0 && `    and ${omittedCount} more`,
  );
};

const formatSilentStep = ({ action, args, before, line, file }: SilentReport["taken"][number]): string => {
  const values = Object.entries(args).map(
    ([name, value]) => `${name} = ${truncateText(showLoggedValue(value, new Set()))}`,
  );
  const location = formatPlace({ file, line });
  return `${action}${values.length === 0 ? "" : `(${values.join(", ")})`} before event ${before} (${location})`;
};

/**
 * Formats the timeline of a run, as defined in the config file. Entries that report a problem are marked with
 * `!` and list their locations.
 */
export const formatTimeline = ({ file: run, story: timeline = [] }: TraceReport): readonly string[] =>
  timeline.flatMap(({ text, isWrong = false, at }) => {
    const locations = at.map(({ file, line }) => `${relativeToRun(run, file)}:${line}`);
    return flattenLines(
      `${isWrong ? "!" : " "} ${text}`,
      isWrong && at.length > 0 && `    ${locations.join(", ")}`,
    );
  });

/** Returns a file's path relative to the run's directory, which the report has already printed. */
const relativeToRun = (run: string, file: string): string => {
  const directory = run.replace(/\/*$/, "/");
  return file.startsWith(directory) ? file.slice(directory.length) : file;
};

/** Replaces the number of matched events in a heading, if all events match. */
const describeViolations = (trace: TraceReport): string | undefined =>
  hasOnlyPropertyViolations(trace)
    ? `violates ${joinNames((trace.broken ?? []).map(({ name }) => name))}`
    : undefined;

/** Lists the properties that a run violates. */
const formatViolations = (trace: TraceReport): readonly string[] => {
  const { file, events, divergence, broken: violations = [] } = trace;
  if (violations.length === 0) return [];
  const allMatchText = `${events === 1 ? "the event matches" : `all ${pluralize(events, "event")} match`} the spec, but`;
  return [
    `  ${hasOnlyPropertyViolations(trace) ? allMatchText : "earlier in the trace,"} ${violations.length === 1 ? "a property is" : "properties are"} violated:`,
    ...violations.flatMap(({ name, line, file: violationFile = file }) => {
      const propertyReason = divergence?.why.find((reason) => reason.kind === "law" && reason.name === name);
      const reason =
        propertyReason?.kind === "law" && propertyReason.broken !== undefined
          ? `: ${formatFalseCondition(propertyReason.broken)}`
          : "";
      return `  ${violationFile}:${line}: ${name}${reason}`;
    }),
  ];
};
