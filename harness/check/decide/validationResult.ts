import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { symbolsUsedBy } from "../../spec/syntax/expression.ts";
import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { wrappersOfLeaves } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { CheckReport } from "../checkReport.ts";
import { loggableOperators } from "../../spec/syntax/loggableOperators.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import { sumStreaming } from "../assemble/heldRuns.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import { literalsOf } from "./causeKey.ts";
import { createEmptyCoverage } from "../coverage/coverage.ts";
import { combineRequirements } from "./requirements.ts";
import { collectSpecWarnings } from "./specWarnings.ts";
import { timeSettingsOf } from "./timeWarnings.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";
import { findCheckedArguments, findStoredArguments } from "../matcher/analysis/checkedArguments.ts";
import { findUncheckedChoices } from "./uncheckedChoices.ts";
import type { WarningSources } from "./checkWarnings.ts";
import { memoize, memoizeByIdentity } from "../../common/collections.ts";
import { combineQuotes, type StoredQuotes } from "./storedQuotes.ts";

/** Returns whether a trace diverges. */
export const isDiverging = ({ outcome }: ValidatedTrace): boolean => outcome.report.verdict === "diverges";

/**
 * The results of validating a set of traces, before doubts are applied. Shards store it as JSON. Its verdicts are
 * not final: every output takes them from decide.ts.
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

export const summarizeSpec = (spec: DeclaredSpec, coverage?: CoveragePlan): SpecSummary => ({
  ...analyzeSpec(spec),
  acknowledge: spec.declarations.acknowledge,
  ...(coverage && { coverage: createEmptyCoverage(coverage, spec) }),
});

const analyzeSpec = memoizeByIdentity((spec: DeclaredSpec): SpecSummary => ({
  specFile: spec.specFile,
  warnings: collectSpecWarnings(spec),
  isSilent: planSilentSteps(spec) !== undefined,
  times: timeSettingsOf(spec.declarations),
  uncheckedChoices: findUncheckedChoices(spec),
  literals: [...literalsOf(spec.model)],
  ...(spec.declarations.conversion === "fromRun" && { usesFromRun: true }),
  shape: summarizeShape(spec),
  model: { variables: summarizeVariables(spec) },
}));

const summarizeShape = (spec: LoadedSpec): SpecSummary["shape"] => {
  const { shape, model } = spec;
  const wrappers = wrappersOfLeaves(spec);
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
      ...(wrappers.has(occurrence) && { outerName: wrappers.get(occurrence)?.name }),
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
  const traces = inInputOrder(
    partialResults.flatMap((result) => result.traces),
    indexOf,
  );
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

/** Sorts runs by the index of their input, and by their position in it. */
export const inInputOrder = (
  traces: readonly ValidatedTrace[],
  indexOf: (name: string) => number,
): ValidatedTrace[] =>
  traces
    .map((trace) => ({ trace, index: indexOf(trace.file) }))
    .sort(
      (left, right) => left.index - right.index || (left.trace.position ?? 0) - (right.trace.position ?? 0),
    )
    .map(({ trace }) => trace);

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

export const withInputWarnings = (
  result: ValidationResult,
  warnings: readonly Problem[],
): ValidationResult => ({
  ...result,
  report: { ...result.report, warnings: [...warnings, ...result.report.warnings] },
});
