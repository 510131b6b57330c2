import path from "node:path";
import { partitionResults, type Problem, type Result } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { expandTrace } from "../convert/composition.ts";
import { completeVocabulary } from "../matcher/vocabulary.ts";
import { decide, withholdPass } from "../decide/decide.ts";
import { validateTraces, type RunSession } from "../validateTraces.ts";
import type { CheckReport, TraceReport } from "../checkReport.ts";
import { openRuns, type OpenedRun, type NamedRuns } from "../openRuns.ts";
import { toOriginal, withOriginalOrder } from "./mutantOrder.ts";
import { toSequentialTrace } from "../../../traces/ordering/sequentialTrace.ts";
import { withEventObjects } from "../../../traces/table/eventTable.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { applyEdit, generateMutants, type MutantOptions, createOperatorContext } from "./generateMutants.ts";
import {
  compareWithOriginals,
  type Comparison,
  type Equivalence,
  type Survivor,
} from "./equivalence/equivalence.ts";
import { OPERATORS, type Edit, type Mutant, type OperatorName, type RawEvent } from "./mutant.ts";
import { decodeConvertedLines, parseLine, type JsonLine } from "../../../traces/format/decode.ts";
import { encodeHeader } from "../../../traces/format/encode.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { Verdict } from "../../common/verdict.ts";
import { mapKeepingDigits } from "../convert/values/mapValues.ts";

export interface MutateOptions extends MutantOptions {
  readonly session: RunSession;
  /** Saves a survivor that is not equivalent to its original, and returns the path of the file. */
  readonly saveSurvivor?: (mutant: Mutant, trace: Trace) => Promise<string | Problem>;
}

/**
 * Mutation-tests trace validation: mutates conforming traces and reports how many of the mutants are
 * rejected.
 */
export const mutate = (input: NamedRuns, spec: DeclaredSpec, options: MutateOptions): Promise<MutateReport> =>
  withEvaluatorPool(options.session, (session) => mutateInPool(input, spec, { ...options, session }));

const mutateInPool: typeof mutate = async (input, loadedSpec, options) => {
  const startTime = performance.now();
  const { session, seed, limit, operators } = options;
  const runDir = path.join(session.runDir, "originals");
  const firstSession = { ...session, runDir, includeLikelyCauses: false };
  const opened = await openRuns(input, loadedSpec, firstSession, { requiresStep: true });
  const { spec, report: originalsReport, runs } = opened;
  const { values: originals, problems } = selectOriginals(runs, spec);
  // With the names of the originals, the module that has validated them also serves their mutants.
  const segments = originals.map((trace) => expandTrace(trace, spec));
  const vocabulary = completeVocabulary(segments, spec);
  const accumulator: MutationResults = { results: [], survivors: [], problems: [], runs: 0 };
  const { results, survivors } = accumulator;
  let chunkNumber = 0;
  // Generate, validate and discard mutants one chunk at a time, to bound memory use.
  for (const mutants of splitIntoChunks(
    generateMutants(originals, createOperatorContext(originals, spec), options),
  )) {
    if (session.signal?.aborted === true || accumulator.problems.length > 0) break;
    chunkNumber += 1;
    session.progress(`validating mutated traces ${results.length + 1} to ${results.length + mutants.length}`);
    const chunkSession = {
      ...session,
      vocabulary,
      runDir: path.join(session.runDir, `mutants-${chunkNumber}`),
    };
    await validateChunk(mutants, spec, { ...options, session: chunkSession }, accumulator);
  }
  const resultsFor = (operator: OperatorName) => results.filter((result) => result.operator === operator);
  const reasons = (outcome: MutantOutcome) =>
    results.flatMap((result) => (result.outcome === outcome ? [result.reason] : []));
  const { verdict, errors } = requireMutant(originalsReport, accumulator, problems);
  return {
    command: "mutate",
    verdict,
    durationMs: Math.round(performance.now() - startTime),
    seed,
    limit,
    originals: originalsReport.traces.map(({ file, verdict, events }) => ({ file, verdict, events })),
    total: tally(results),
    withoutDrop: tally(results.filter(({ operator }) => operator !== "drop")),
    operators: OPERATORS.filter((operator) => operators.includes(operator)).map((operator) => ({
      operator,
      ...tally(resultsFor(operator)),
    })),
    refusedBy: countBy(reasons("refused")),
    equivalentBy: countBy(reasons("equivalent")),
    inconclusive: results
      .filter(({ outcome }) => outcome === "inconclusive")
      .map(({ name, change, reason, cause }) => ({ name, change, reason, cause })),
    survivors,
    warnings: originalsReport.warnings,
    errors: [...problems, ...errors, ...accumulator.problems],
    tlc: { version: originalsReport.tlc.version, runs: originalsReport.tlc.runs + accumulator.runs },
    spec: originalsReport.spec,
    runDir: session.runDir,
  };
};

/** A problem already explains why there is no mutant. */
const requireMutant = (
  report: CheckReport,
  { results, problems }: MutationResults,
  earlierProblems: readonly Problem[],
): CheckReport =>
  report.verdict === "conforms" && results.length + problems.length + earlierProblems.length === 0
    ? withholdPass(report, [NO_MUTANT])
    : report;

const NO_MUTANT: Problem = {
  code: "INC069",
  message: "no mutant was validated, so nothing was tested",
  repair: "Pass longer traces, or more operators in --operators.",
};

const selectOriginals = (runs: readonly OpenedRun[], spec: DeclaredSpec) =>
  partitionResults(
    runs
      .filter(({ report }) => report.verdict === "conforms")
      .map((run) => mapKeepingDigits(toOriginal(run), spec, "mutate")),
  );

/** Counts the results by outcome. The score excludes equivalent and inconclusive mutants. */
const tally = (results: readonly MutantResult[]): Tally => {
  const count = (outcome: MutantOutcome): number =>
    results.filter((result) => result.outcome === outcome).length;
  const [rejectedCount, killedAtMutationCount, killedLaterCount] = [
    count("refused"),
    count("there"),
    count("later"),
  ];
  const killed = rejectedCount + killedAtMutationCount + killedLaterCount;
  const survived = count("survived");
  return {
    mutants: results.length,
    killed,
    refused: rejectedCount,
    there: killedAtMutationCount,
    later: killedLaterCount,
    equivalent: count("equivalent"),
    survived,
    inconclusive: count("inconclusive"),
    score: killed + survived === 0 ? null : killed / (killed + survived),
  };
};

/** Counts how often each name occurs. */
const countBy = (names: readonly string[]): Readonly<Record<string, number>> => {
  const counts: Record<string, number> = {};
  for (const name of names.toSorted()) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
};

/**
 * The outcome for one mutant. Three outcomes count as killed:
 * - `refused`: the mutant was rejected before TLC ran, by the decoder or because of an unknown name.
 * - `there`: TLC found a divergence at the mutated event.
 * - `later`: TLC found a divergence at a later event.
 */
type MutantOutcome = "refused" | "there" | "later" | "equivalent" | "survived" | "inconclusive";

/** The result for one mutant. It does not retain the mutant's events. */
interface MutantResult
  extends Pick<Mutant, "name" | "operator">, Pick<Edit, "change">, Pick<TraceReport, "cause"> {
  readonly outcome: MutantOutcome;
  /**
   * The first problem code of a rejection, the kind of equivalence, or the reason why there is no verdict.
   */
  readonly reason: string;
}

const createResult = (
  { name, operator, edit: { change } }: Mutant,
  outcome: MutantOutcome,
  reason = "",
): MutantResult => ({
  name,
  operator,
  change,
  outcome,
  reason,
});

/** The results accumulated over all chunks so far. */
interface MutationResults {
  readonly results: MutantResult[];
  readonly survivors: SurvivorReport[];
  readonly problems: Problem[];
  runs: number;
}

/** The limits on one chunk: the number of mutants, and their total number of events. */
const MAX_CHUNK_MUTANTS = 2_000;
const MAX_CHUNK_EVENTS = 200_000;

function* splitIntoChunks(mutants: Iterable<Mutant>): Generator<readonly Mutant[]> {
  let chunk: Mutant[] = [];
  let events = 0;
  for (const mutant of mutants) {
    if (
      chunk.length === MAX_CHUNK_MUTANTS ||
      (chunk.length > 0 && events + mutant.events.length > MAX_CHUNK_EVENTS)
    ) {
      yield chunk;
      [chunk, events] = [[], 0];
    }
    chunk.push(mutant);
    events += mutant.events.length;
  }
  if (chunk.length > 0) yield chunk;
}

/**
 * Validates a chunk of mutants, compares the survivors with their originals, and appends to `accumulator`.
 */
export const validateChunk = async (
  mutants: readonly Mutant[],
  spec: DeclaredSpec,
  { session, saveSurvivor }: Pick<MutateOptions, "session" | "saveSurvivor">,
  accumulator: MutationResults,
): Promise<void> => {
  const accepted = await findSurvivors(mutants, spec, session, accumulator);
  session.progress(`comparing ${accepted.length} survivors with their originals`);
  const { comparisons, runs } = await compareWithOriginals(accepted, spec, session);
  accumulator.runs += runs;
  for (const { mutant, trace } of accepted) {
    const comparison = comparisons.get(mutant) ?? "unknown";
    if (comparison !== "different" && comparison !== "unknown") {
      accumulator.results.push(createResult(mutant, "equivalent", comparison));
      continue;
    }
    const isMerged = (trace.interleaving ?? mutant.original.interleaving) !== undefined;
    const saveResult = await saveSurvivor?.(
      mutant,
      isMerged ? toSequentialTrace(trace, spec.declarations.skew) : trace,
    );
    if (typeof saveResult === "object") accumulator.problems.push(saveResult);
    accumulator.results.push(createResult(mutant, "survived"));
    accumulator.survivors.push(
      createSurvivorReport(mutant, comparison, typeof saveResult === "string" ? saveResult : undefined),
    );
  }
};

const createSurvivorReport = (
  { original, operator, edit: { before, removed, change, means, ifDifferent = "" } }: Mutant,
  comparison: SurvivorReport["meaning"],
  savedFile: string | undefined,
): SurvivorReport => {
  // An inserted event duplicates the event before it, so report the position of that event.
  const event = removed === 0 ? before : before + 1;
  const { line = event + 1, file = original.file } = original.events[event - 1] ?? {};
  return {
    file,
    ...(file !== original.file && { run: original.file }),
    line,
    event,
    operator,
    change,
    means: comparison === "different" ? means + ifDifferent : means,
    meaning: comparison,
    written: savedFile,
  };
};

/**
 * Decodes and validates mutants as if they were files. Records the results of rejected mutants, and returns
 * the mutants that conform.
 */
const findSurvivors = async (
  mutants: readonly Mutant[],
  spec: DeclaredSpec,
  session: RunSession,
  accumulator: MutationResults,
): Promise<readonly Survivor[]> => {
  const decoded: Survivor[] = [];
  for (const mutant of mutants) {
    const trace = decodeMutant(mutant);
    if (trace.ok) decoded.push({ mutant, trace: withOriginalOrder(trace.value, mutant) });
    else accumulator.results.push(createResult(mutant, "refused", trace.problems[0]?.code));
  }
  if (decoded.length === 0) return [];
  const traces = decoded.map(({ trace }) => trace);
  // Skip the explanations, because the report does not show why a mutant was killed.
  const validation = await validateTraces(traces, spec, {
    ...session,
    includeLikelyCauses: false,
    reasons: "none",
  });
  const report = decide(validation, { ofVariants: true });
  accumulator.runs += report.tlc.runs;
  const names = new Set(decoded.map(({ mutant }) => mutant.name));
  accumulator.problems.push(...report.errors.filter(({ file = "" }) => !names.has(file)));
  const errors = new Map(report.errors.toReversed().map((problem) => [problem.file, problem]));
  const reports = new Map(report.traces.map((trace) => [trace.file, trace]));
  const accepted: Survivor[] = [];
  for (const survivor of decoded) {
    const { mutant } = survivor;
    const error = errors.get(mutant.name);
    const trace = reports.get(mutant.name);
    if (error !== undefined) accumulator.results.push(createResult(mutant, "refused", error.code));
    else if (trace?.verdict === "conforms")
      accepted.push({
        mutant,
        trace: withEventObjects(validation.reordered.get(mutant.name) ?? survivor.trace),
      });
    else accumulator.results.push(classifyNonconforming(mutant, trace));
  }
  return accepted;
};

/** Decodes a mutant as if it were a file. The header's `expect` is omitted, because it applies only to the original. */
export const decodeMutant = ({ name, original, edit, events }: Mutant): Result<Trace> => {
  const { expect, ...withoutExpectation } = original.header;
  const header = parseText(encodeHeader(expect === undefined ? original.header : withoutExpectation));
  const lines = applyEdit(original, edit).map((event, index): JsonLine => {
    const line = parseEvent(event);
    const { seq, nodeSeq } = events[index] ?? {};
    return line.ok
      ? { ok: true, value: { ...(line.value as RawEvent), seq, ...(nodeSeq !== undefined && { nodeSeq }) } }
      : line;
  });
  return decodeConvertedLines(name, [header, ...lines]);
};

const parseText = (text: string): JsonLine =>
  parseLine({ bytes: Buffer.from(text), tooLong: false, terminated: true });

/** Mutants share most of their events, apart from the numbers. */
const parseEvent = memoizeByIdentity((event: RawEvent) => parseText(JSON.stringify(event)));

/** Classifies a mutant that does not conform. It is killed if it diverges, and inconclusive otherwise. */
const classifyNonconforming = (mutant: Mutant, report: TraceReport | undefined): MutantResult => {
  if (report === undefined) return createResult(mutant, "inconclusive", "validation produced no verdict");
  const { verdict, divergence, cause, reason = "TLC did not finish" } = report;
  if (verdict !== "diverges" || divergence === undefined)
    return { ...createResult(mutant, "inconclusive", reason), cause };
  // The search renumbers the events of a concurrent run. Line 1 is the header.
  const event = mutant.original.order === undefined ? divergence.event : divergence.line - 1;
  return createResult(mutant, event <= mutant.edit.before + 1 ? "there" : "later");
};

/**
 * The result of `tla-conformance mutate`. Scores are fractions from 0 to 1, or null if there was nothing to
 * kill.
 */
export interface MutateReport extends Pick<
  CheckReport,
  "durationMs" | "warnings" | "errors" | "tlc" | "spec" | "runDir"
> {
  readonly command: "mutate";
  /**
   * The verdict on the original traces, or null if none was validated. Only conforming traces are mutated.
   */
  readonly verdict: Verdict | null;
  readonly seed: number;
  /** The maximum number of mutants per trace and operator. */
  readonly limit: number;
  readonly originals: readonly Pick<TraceReport, "file" | "verdict" | "events">[];
  readonly total: Tally;
  /**
   * The totals without the `drop` operator. Omitting information never makes a trace wrong, so those mutants
   * cannot be killed.
   */
  readonly withoutDrop: Tally;
  readonly operators: readonly (Tally & { readonly operator: OperatorName })[];
  /** The number of mutants that were rejected before TLC ran, by problem code. */
  readonly refusedBy: Readonly<Record<string, number>>;
  /** The number of equivalent mutants, by kind of equivalence. */
  readonly equivalentBy: Readonly<Partial<Record<Equivalence, number>>>;
  readonly survivors: readonly SurvivorReport[];
  readonly inconclusive: readonly {
    readonly name: string;
    readonly change: string;
    readonly reason: string;
    readonly cause?: TraceReport["cause"];
  }[];
}

/**
 * Mutant counts by outcome. `mutants` is the sum of `killed`, `equivalent`, `survived` and `inconclusive`.
 * `killed` is the sum of `refused` (rejected before TLC ran), `there` (diverged at the mutated event) and
 * `later` (diverged at a later event).
 */
export interface Tally extends Readonly<Record<MutantOutcome, number>> {
  readonly mutants: number;
  readonly killed: number;
  /** The mutation score: killed / (killed + survived). */
  readonly score: number | null;
}

/** A mutant that conforms and is not known to be equivalent to its original. */
export interface SurvivorReport {
  /** `file` and `line` locate the mutated event, and `event` is its number in the matching order of the original. */
  readonly file: string;
  /** The name of the original, if it differs from `file`. */
  readonly run?: string;
  readonly line: number;
  readonly event: number;
  readonly operator: OperatorName;
  readonly change: string;
  /** What the survival of this mutant implies, as a human-readable sentence. */
  readonly means: string;
  /**
   * The result of the comparison with the original: `different` if all states of both traces are known and
   * they differ, or `unknown` if they are not.
   */
  readonly meaning: Exclude<Comparison, Equivalence>;
  /** The file that the mutant was written to, if any. */
  readonly written?: string | undefined;
}
