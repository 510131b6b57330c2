import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { Acknowledgement } from "../../common/warnings.ts";
import { cycleWarnings } from "../matcher/silentSteps.ts";
import { sumCoverage } from "../coverage/coverage.ts";
import type { CoverageReport } from "../coverage/coverageReport.ts";
import { runsOfUnknownUnit, timeWarnings, type TimeSettings } from "./timeWarnings.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";
import { uncheckedChoiceWarnings, type UncheckedChoice } from "./uncheckedChoices.ts";
import { collectVacuityInput, collectVacuityWarnings, compareByFile, type SpecShape } from "./vacuity.ts";
import { scopeOf } from "./warningScope.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { pluralize } from "../../common/text.ts";

/** The parts of a `ValidationResult` that warnings come from. */
export interface WarningSources {
  readonly spec: SpecShape & {
    readonly specFile: string;
    /** The warnings about the spec itself. */
    readonly warnings: readonly Problem[];
    readonly times: TimeSettings;
    readonly uncheckedChoices: readonly UncheckedChoice[];
    /** The empty coverage report, if coverage was requested. */
    readonly coverage?: CoverageReport;
    /** Set if logs are read through `fromRun`, and so never streamed. */
    readonly usesFromRun?: true;
    /** The warnings that the user acknowledges. */
    readonly acknowledge?: readonly Acknowledgement[] | undefined;
  };
  readonly traces: readonly ValidatedTrace[];
  /** The statistics that were moved out of the outcomes of many runs (see outcomeFolder.ts). */
  readonly totals?: readonly ValidatedTrace[] | undefined;
  readonly report: { readonly warnings: readonly Problem[] };
}

export const WHOLE_CHECK = Symbol("all runs");

/** A run, all runs of the input with this name, or all runs of the check. */
export type Target = ValidatedTrace | string | typeof WHOLE_CHECK;

export interface ScopedWarning {
  readonly problem: Problem;
  /** What the warning concerns, if it is a doubt or an error. It is empty if no such run has a verdict. */
  readonly scope: readonly Target[];
  /** Set if reports list another warning in its place, which stands for many runs or logs. */
  readonly isRepeated?: boolean;
  /** Set if it only stands for others in the list, which have the scopes. */
  readonly isSummary?: boolean;
}

export const inputOf = ({ file, input = file }: ValidatedTrace): string => input;

/** Collects all warnings of a check. The warnings of its report, and its final verdicts, both come from this list. */
export const collectWarnings = memoizeByIdentity((result: WarningSources): readonly ScopedWarning[] => {
  const { spec, traces, totals = [], report } = result;
  const counted = traces.concat(totals);
  const targetOf = (trace: ValidatedTrace): Target => (totals.includes(trace) ? trace.file : trace);
  let targetsOfFile: ReturnType<typeof createFileLookup> | undefined;
  const byTable = (problem: Problem): ScopedWarning => {
    const { file, files = file === undefined ? undefined : [file], about } = problem;
    const kind = scopeOf(problem);
    const logsVariable = ({ outcome }: ValidatedTrace): boolean =>
      about?.some((name) => Object.hasOwn(outcome.facts.variables, name)) !== false;
    if (kind === undefined) return { problem, scope: [] };
    if (kind === "variables") return { problem, scope: counted.filter(logsVariable).map(targetOf) };
    if (kind === "undated") return { problem, scope: runsOfUnknownUnit(counted).map(inputOf) };
    if (kind === "check" || files === undefined) return { problem, scope: [WHOLE_CHECK] };
    const lookup = (targetsOfFile ??= createFileLookup(traces));
    return { problem, scope: files.flatMap((name) => lookup(name, kind === "directory")) };
  };
  /** For a function that returns one warning for all runs that have the same fault. */
  const byRun = (find: (runs: readonly ValidatedTrace[]) => readonly Problem[]): readonly ScopedWarning[] => {
    const isOfRun = (problem: Problem): boolean => (scopeOf(problem) ?? "undated") !== "undated";
    const all = find(counted);
    const ofRun = (trace: ValidatedTrace): readonly ScopedWarning[] =>
      find([trace])
        .filter(isOfRun)
        .map((problem) => ({ problem, scope: [targetOf(trace)], isRepeated: true }));
    return [
      ...all.map((problem) =>
        isOfRun(problem) ? { problem, scope: [], isSummary: true } : byTable(problem),
      ),
      ...(all.some(isOfRun) ? counted.flatMap(ofRun) : []),
    ];
  };
  const cycles = counted.flatMap(({ file, outcome: { circles } }) =>
    circles.length === 0 ? [] : { file, cycles: circles },
  );
  const ofReaders = markRepeated(traces.flatMap(readerWarnings), ({ message }) => message);
  const failureReasons = traces.flatMap(({ outcome }) => outcome.untried ?? []);
  const warnings = [
    ...[
      ...spec.warnings.filter(({ code }) => code !== "CFG042" || !areHistories(counted)),
      ...cycleWarnings(cycles.toSorted(compareByFile)),
      ...collectVacuityWarnings(collectVacuityInput(traces, totalCoverage(result), totals), spec),
    ].map(byTable),
    ...byRun((runs) => timeWarnings(runs, spec.times)),
    ...byRun(swappedOperationWarnings),
    ...byRun((runs) => uncheckedChoiceWarnings(runs, spec.uncheckedChoices)),
    ...createLikelyCauseWarnings(failureReasons, spec).map(byTable),
    ...ofReaders,
    ...markRepeated(traces.flatMap(runWarnings), ({ code, about, file, line }) =>
      JSON.stringify([code, about, line && file]),
    ),
    // A shard also stores the warnings about lines that another one counts.
    ...report.warnings.map((problem) => ({
      ...byTable(problem),
      isRepeated: ofReaders.some((other) => other.problem.message === problem.message),
    })),
  ];
  return warnings;
});

export const totalCoverage = memoizeByIdentity(
  ({ spec, traces, totals = [] }: WarningSources): CoverageReport | undefined =>
    spec.coverage &&
    sumCoverage(
      spec.coverage,
      traces.concat(totals).flatMap(({ outcome }) => outcome.coverage ?? []),
    ),
);

/** Creates a function that finds the run with a name, the inputs that have a file, or those in a directory. */
const createFileLookup = (traces: readonly ValidatedTrace[]) => {
  const [inputsAt, inputsBelow] = [new Map<string, Set<string>>(), new Map<string, Set<string>>()];
  const add = (inputs: typeof inputsAt, name: string, input: string): unknown =>
    inputs.set(name, (inputs.get(name) ?? new Set<string>()).add(input));
  for (const [input, { outcome }] of new Map(traces.map((trace) => [inputOf(trace), trace])))
    for (const name of [input, ...(outcome.report.files ?? [])]) {
      add(inputsAt, path.resolve(name), input);
      for (const parent of parentsOf(path.resolve(name))) add(inputsBelow, parent, input);
    }
  let runs: ReadonlyMap<string, ValidatedTrace> | undefined;
  return (name: string, isDirectory: boolean): readonly Target[] => {
    const file = path.resolve(name);
    const run = inputsAt.has(file)
      ? undefined
      : (runs ??= new Map(traces.map((trace) => [trace.file, trace]))).get(name);
    if (run !== undefined) return [run];
    // An input may be named after its directory, in which other inputs may have their own.
    const nearest = [file, ...parentsOf(file)].find((candidate) => inputsAt.has(candidate)) ?? file;
    return [...(inputsAt.get(nearest) ?? []), ...((isDirectory ? inputsBelow.get(file) : undefined) ?? [])];
  };
};

const parentsOf = (file: string): readonly string[] => {
  const parent = path.dirname(file);
  return parent === file ? [] : [parent, ...parentsOf(parent)];
};

const markRepeated = (
  warnings: readonly ScopedWarning[],
  keyOf: (problem: Problem) => string,
): readonly ScopedWarning[] => {
  const keys = new Set<string>();
  return warnings.map((warning) => ({
    ...warning,
    isRepeated: keys.size === keys.add(keyOf(warning.problem)).size,
  }));
};

/** The line in doubt could belong to any run of its log. */
const readerWarnings = (trace: ValidatedTrace): readonly ScopedWarning[] =>
  trace.outcome.facts.records?.warnings?.map((problem) => ({ problem, scope: [inputOf(trace)] })) ?? [];

const runWarnings = (trace: ValidatedTrace): readonly ScopedWarning[] =>
  (trace.outcome.doubts ?? []).map((doubt) => ({
    problem: { ...doubt, file: doubt.file ?? trace.file },
    scope: [trace],
  }));

/** The spec of a history describes a sequential object by its actions alone, so it needs no invariant (CFG042). */
const areHistories = (traces: readonly ValidatedTrace[]): boolean => {
  const stats = traces.map(({ outcome }) => outcome.facts);
  return stats.reduce((excess, { operations = 0, events }) => excess + operations - events / 2, 0) > 0;
};

/**
 * Returns a single warning (INC070) for all diverging traces on which no corrections could be tried, with the
 * reason for one of them.
 */
export const createLikelyCauseWarnings = (
  reasons: readonly string[],
  { specFile }: { readonly specFile: string },
): readonly Problem[] => {
  const [reason] = reasons.toSorted();
  if (reason === undefined) return [];
  const traces = reasons.length === 1 ? "1 diverging trace" : `${reasons.length} diverging traces`;
  const message = `could not determine the possible cause for ${traces}: ${reason}`;
  const suggestedFix =
    "Verdicts and reasons are not affected. For details, see tlc.out under batch-* in the run directory.";
  return [{ code: "INC070", file: specFile, message, repair: suggestedFix }];
};

/** Warns about the first trace that conforms only if events of one node are swapped, for equal and for missing times. */
const swappedOperationWarnings = (traces: readonly ValidatedTrace[]): readonly Problem[] => {
  const swaps = traces
    .flatMap(({ file, outcome: { swapped, report } }) =>
      swapped && report.verdict === "conforms" ? { file, ...swapped } : [],
    )
    .toSorted((left, right) => (left.file < right.file ? -1 : 1));
  return [...groupBy(swaps, ({ time }) => time === undefined).values()].map(([swap, ...others]) => {
    const { file, node, time, first, second, isNeeded } = swap;
    const suffix = others.length === 0 ? "" : ` (likewise in ${pluralize(others.length, "other trace")})`;
    const earlier = first.file === second.file ? `line ${first.line}` : `${first.file ?? file}:${first.line}`;
    const claim = isNeeded ? "conforms only" : "may conform only";
    const event = `this event of the node ${JSON.stringify(node)}`;
    const [cause, remedy] =
      time === undefined
        ? [
            `${event} was ordered before ${earlier}, which a step without a time allows`,
            "give each step its time in at",
          ]
        : [
            `${event} was ordered before ${earlier}, which ends at the same time (${time}) as this one begins`,
            "log the times with a finer clock",
          ];
    return {
      code: "VAC017",
      file: second.file ?? file,
      line: second.line,
      message: `the run ${claim} because ${cause}${suffix}`,
      repair: `If each node is one thread, ${remedy}.`,
    };
  });
};
