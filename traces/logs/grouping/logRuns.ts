import { movePendingBeforeGap } from "../../histories/operationsAtGap.ts";
import { copyObservation } from "../../histories/failedOperations.ts";
import { formatValue, isEqualValue } from "../eventValues.ts";
import { isStep } from "../converters/fromLog.ts";
import { joinSteps } from "./joinSteps.ts";
import { sortEntries } from "./sortEntries.ts";
import type { LogEvent } from "../logEvent.ts";
import {
  createConflictReporter,
  type ConflictReporter,
  type EntryLocation,
  type LogEntry,
} from "../logEntry.ts";
import { assignRuns } from "./runAssigner.ts";
import { allOf, failure, success, type Problem, type Result } from "../../problem.ts";
import { isOrderedByLine, printedEndOf, printedStartOf } from "../../ordering/printedTimes.ts";
import { withLateLoss } from "../../ordering/unreadEvents.ts";
import type { LocatedEvent, Trace } from "../../format/trace.ts";
import { countRepeats } from "../../format/repeatedProblems.ts";
import { traceProblem } from "../../format/codes.ts";
import { decodeConvertedLines, type JsonLine } from "../../format/decode.ts";
import { MAX_REASON_LENGTH } from "../../recorder/recordLine.ts";
import { toEventLine, toHeaderLine } from "../toTraceEvent.ts";

export interface LogContext {
  readonly file: string;
  /** The ids of earlier records, including those of other logs. */
  readonly ids: Set<string>;
  readonly logsInvocations?: boolean;
  readonly isUntimed?: boolean;
  /** Returns whether a lost record may have been late, or undefined if nothing says. */
  readonly mayBeLate?: () => boolean | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

/** Converts the entries of a log into one trace per run. `constants` are those defined by other logs. */
export const buildTraces = (
  entries: readonly LogEntry[],
  log: LogContext & { readonly spec: string; readonly constants?: Fields },
): Result<readonly Trace[]> => {
  const runs = splitIntoRuns(entries, log);
  if (!runs.ok) return runs;
  for (const { event } of entries) if (event?.id !== undefined) log.ids.add(String(event.id));
  const traces = allOf(
    runs.value.map((run) => buildTrace({ ...run, constants: { ...log.constants, ...run.constants } }, log)),
  );
  return traces.ok ? success(traces.value.flat()) : traces;
};

/** Returns the trace of a run, or an empty array if none of its records is a step. */
export const buildTrace = (
  { name, constants, entries, lossBefore }: LogRun,
  { file, spec, logsInvocations, isUntimed, mayBeLate }: LogContext & { readonly spec: string },
): Result<readonly Trace[]> => {
  const logged = entries.filter(
    ({ event, gapReason }) => event === undefined || gapReason !== undefined || isStep(event),
  );
  if (logged.length === 0) return success([]);
  const steps = logged.some(isGap) ? movePendingBeforeGap(logged, isGap) : logged;
  const valueProblems: Problem[] = [];
  const onInvalidValue = (error: unknown, entry = entries.find(({ event }) => event?.constants)): void => {
    const location = { file: entry?.location.file ?? file, line: entry?.location.line };
    const message = error instanceof Error ? error.message : String(error);
    const isCyclic = error instanceof RangeError;
    valueProblems.push(
      traceProblem("TRC048", location, isCyclic ? "a value contains itself, or is too large" : message),
    );
  };
  const decoded = decodeConvertedLines(file, convertLines({ spec, constants }, steps, onInvalidValue));
  if (valueProblems.length > 0) return failure(...countRepeats(valueProblems));
  const locationOf = (line: number): EntryLocation => steps[line - 2]?.location ?? { line: 1 };
  if (!decoded.ok)
    return failure(
      ...decoded.problems.map((problem) =>
        problem.line === undefined ? problem : { ...problem, ...locationOf(problem.line) },
      ),
    );
  const fileField = name === undefined ? {} : { file };
  const relocate = ({ events, gap }: Pick<Trace, "events" | "gap">): Pick<Trace, "events" | "gap"> => ({
    events: events.map(({ line, event }) => ({
      ...fileField,
      ...locationOf(line),
      ...(isUntimed && { isUntimed }),
      ...copyObservation(steps[line - 2]?.event),
      ...factsOf(steps[line - 2]),
      ...(lossBefore && {
        missingPredecessor: describeLossBefore(lossBefore, file),
      }),
      event,
    })),
    ...(gap && {
      gap: { ...fileField, ...gap, ...locationOf(gap.line), ...(logsInvocations && { logsInvocations }) },
    }),
  });
  const { afterLeadingGap, ...trace } = decoded.value;
  if (trace.gap !== undefined && mayBeLate?.() === true) trace.gap = withLateLoss(trace.gap);
  // Sorting puts a lost record first regardless of when it happened, so a leading gap does not imply a
  // mid-run start.
  const isSorted = entries.some(({ event }) => event?.order !== undefined || event?.clock !== undefined);
  return success<readonly Trace[]>([
    {
      ...trace,
      ...(name !== undefined && { run: name }),
      ...relocate(trace),
      ...(afterLeadingGap && !isSorted && { afterLeadingGap: relocate(afterLeadingGap) }),
    },
  ]);
};

const factsOf = ({
  event,
  log,
  printed,
  fallsAbove,
  isCut,
  isRepeat,
  neededPosition,
}: Partial<LogEntry> = {}): Partial<LocatedEvent> => ({
  ...(log !== undefined && { log }),
  ...(printed && { printed }),
  ...(fallsAbove !== undefined && { fallsAbove }),
  ...(isCut && { isCut }),
  ...(isRepeat && { isRepeat }),
  ...(neededPosition !== undefined && { neededPosition }),
  ...(event?.order !== undefined && { isSorted: true }),
});

export const describeLossBefore = (loss: EntryLocation, log: string): string =>
  `the record lost at ${loss.file ?? log}:${loss.line} may have been the first of this run`;

const isGap = ({ gapReason }: LogEntry): boolean => gapReason !== undefined;

/** Yields the lines of the trace, except those with a value that TLA+ cannot represent. The first step is on line 2. */
function* convertLines(
  { spec, constants }: { readonly spec: string; readonly constants: Fields },
  steps: readonly LogEntry[],
  onInvalidValue: (error: unknown, entry?: LogEntry) => void,
): Generator<JsonLine> {
  for (let seq = 0; seq <= steps.length; seq += 1) {
    const entry = seq === 0 ? undefined : steps[seq - 1];
    const gap = entry?.gapReason?.slice(0, MAX_REASON_LENGTH);
    let line: JsonLine;
    try {
      if (entry === undefined) line = toHeaderLine(spec, constants);
      else line = gap === undefined ? toEventLine(entry.event ?? {}, seq) : { ok: true, value: { seq, gap } };
    } catch (error) {
      onInvalidValue(error, entry);
      // Detecting a cycle takes too long to repeat for every line.
      if (entry === undefined || error instanceof RangeError) return;
      continue;
    }
    yield line;
  }
}

/** One run in a log. It has a name if the log contains several runs. */
interface LogRun {
  readonly name: string | undefined;
  readonly constants: Fields;
  readonly entries: readonly LogEntry[];
  /** An earlier lost record, which may have been the first of this run. */
  readonly lossBefore?: EntryLocation | undefined;
}

/** Splits all entries of a log into runs. Reports CFG073 if two records contradict each other. */
export const splitIntoRuns = (entries: readonly LogEntry[], log: LogContext): Result<readonly LogRun[]> => {
  const assigner = assignRuns({ entries, forms: new Set() }, log);
  const runs = allOf(assigner.runs.map((run) => arrangeRun(run, log)));
  const problems = [...assigner.problems, ...(runs.ok ? [] : runs.problems)];
  return problems.length > 0 ? failure(...problems) : runs;
};

/** Sorts the entries of a run, finds its missing records, joins the records of each step and collects its constants. */
export const arrangeRun = (
  { name, lossBefore, entries }: Omit<LogRun, "constants">,
  { file, ids }: LogContext,
): Result<LogRun> => {
  const problems: Problem[] = [];
  const reportConflict = createConflictReporter(file, problems);
  const constants = collectConstants(entries, reportConflict);
  const steps = joinSteps(
    insertGapsForMissingRecords(withNeededPositions(sortEntries(entries, reportConflict)), ids),
    reportConflict,
  );
  return problems.length > 0
    ? { ok: false, problems }
    : success({ name, lossBefore, constants, entries: markOvertaken(markAfterIncompleteStep(steps)) });
};

/** Collects the constants that the events of a run define. */
export const collectConstants = (entries: readonly LogEntry[], reportConflict: ConflictReporter): Fields => {
  const constants = new Map<string, readonly [value: unknown, entry: LogEntry]>();
  for (const entry of entries)
    for (const [name, value] of Object.entries(entry.event?.constants ?? {})) {
      const [firstValue = value, firstEntry = entry] = constants.get(name) ?? [];
      if (!isEqualValue(firstValue, value))
        reportConflict(
          entry,
          firstEntry,
          `the constant ${name} is ${formatValue(value)} here, but ${formatValue(firstValue)}`,
          NAME_RUNS_FIX,
        );
      if (value !== undefined) constants.set(name, [firstValue, firstEntry]);
    }
  return Object.fromEntries([...constants].map(([name, [value]]) => [name, value]));
};

const NAME_RUNS_FIX = "If the log contains several runs, give each one a name (run).";

/**
 * Inserts a gap before each event that needs a record missing from the log. Programs number their records
 * from 1 and start over after a restart, so a repeated number starts a new sequence.
 */
const insertGapsForMissingRecords = (
  entries: readonly LogEntry[],
  externalIds: ReadonlySet<string>,
): readonly LogEntry[] => {
  const ids = new Set(externalIds);
  const sequences = new Map<string | undefined, Set<string>>();
  const sequenceByEntry = new Map<LogEntry, ReadonlySet<string>>();
  const isPerNode = isNumberedPerNode(entries);
  for (const entry of entries) {
    const { id, node } = entry.event ?? {};
    if (id === undefined) continue;
    const name = String(id);
    ids.add(name);
    if (!isNumericId(id)) continue;
    const sequenceKey = isPerNode ? node : "";
    let sequence = sequences.get(sequenceKey) ?? new Set(externalIds);
    if (sequence.has(name)) sequence = new Set();
    sequences.set(sequenceKey, sequence.add(name));
    sequenceByEntry.set(entry, sequence);
  }
  const isMissing = (entry: LogEntry): boolean => {
    const requiredId = entry.event?.needs;
    const knownIds = (isNumericId(requiredId) ? sequenceByEntry.get(entry) : undefined) ?? ids;
    return requiredId !== undefined && !knownIds.has(String(requiredId));
  };
  const describe = ({ event }: LogEntry): string =>
    `record ${String(event?.needs)}, which is missing from the log`;
  const first = entries.find(isMissing);
  if (first === undefined) return entries;
  // The missing record follows those with lower numbers, but not necessarily the other lines above the gap.
  const requiredId = first.event?.needs;
  const lastBefore = entries
    .slice(0, entries.indexOf(first))
    .findLastIndex(
      (entry) =>
        isNumericId(requiredId) &&
        sequenceByEntry.has(entry) &&
        sequenceByEntry.get(entry) === sequenceByEntry.get(first) &&
        Number(entry.event?.id) < Number(requiredId),
    );
  const withGaps = entries.flatMap((entry) =>
    isMissing(entry)
      ? [{ location: entry.location, gapReason: `this record needs ${describe(entry)}` }, entry]
      : [entry],
  );
  return markUpToGap(withGaps, lastBefore + 1, `${describe(first)}, may have happened first`);
};

/** Marks the entries between an index and the next gap, if there is one, as events that a lost event may precede. */
const markUpToGap = (
  entries: readonly LogEntry[],
  start: number,
  missingPredecessor: string,
): readonly LogEntry[] => {
  const end = entries.findIndex((entry, index) => index >= start && isGap(entry));
  return entries.map((entry, index) =>
    index < start || index >= end ? entry : { ...entry, location: { missingPredecessor, ...entry.location } },
  );
};

/** A step that is not yet an event is dropped, but a gap may hold its other records. */
const markAfterIncompleteStep = (entries: readonly LogEntry[]): readonly LogEntry[] => {
  const index = entries.some(isGap)
    ? entries.findIndex(({ event }) => event?.step !== undefined && !isStep(event))
    : -1;
  const line = entries[index]?.location.line;
  return line === undefined
    ? entries
    : markUpToGap(entries, index, `the rest of the step at line ${line} may have been lost`);
};

/** The steps after a gap are not validated, but their times may show that they precede some of those above it. */
const markOvertaken = (entries: readonly LogEntry[]): readonly LogEntry[] => {
  const gap = entries.findIndex(isGap);
  if (gap < 0) return entries;
  const timeAt = ({ event, printed }: LogEntry, timeOf: typeof printedStartOf): number =>
    event && isStep(event) && isOrderedByLine(event) ? timeOf(event, printed) : NaN;
  const ends = entries.slice(gap).map((entry) => timeAt(entry, printedEndOf));
  const first = ends.reduce((min, end) => (end < min ? end : min), Infinity);
  const index = entries.slice(0, gap).findIndex((entry) => timeAt(entry, printedStartOf) > first);
  return index < 0 ? entries : markUpToGap(entries, index, "a line after the gap has an earlier time");
};

/** If a record needs one of a later line, numbers all records so that each follows the one that it needs. */
const withNeededPositions = (entries: readonly LogEntry[]): readonly LogEntry[] => {
  if (!entries.some(({ event }) => event?.needs !== undefined)) return entries;
  if (!entries.every(({ event = {} }) => isOrderedByLine(event))) return entries;
  const isPerNode = isNumberedPerNode(entries);
  const keyOf = (id: LogEvent["id"], node: string | undefined): string => `${isPerNode ? node : ""} ${id}`;
  const firstIndexes = new Map<string, number>();
  for (const [index, { event }] of [...entries.entries()].reverse())
    if (event?.id !== undefined) firstIndexes.set(keyOf(event.id, event.node), index);
  const needed = entries.map(({ event }) =>
    event?.needs === undefined ? undefined : firstIndexes.get(keyOf(event.needs, event.node)),
  );
  if (needed.every((other = 0, index) => other <= index)) return entries;
  const positions = new Map<number, number>();
  for (const start of entries.keys()) {
    const chain = new Set<number>();
    for (
      let index: number | undefined = start;
      index !== undefined && !positions.has(index) && !chain.has(index);
      index = needed[index]
    )
      chain.add(index);
    for (const index of [...chain].reverse()) positions.set(index, positions.size);
  }
  return entries.map((entry, index) => ({ ...entry, neededPosition: positions.get(index) }));
};

/** Returns whether an id is a number or a string of digits. */
export const isNumericId = (id: LogEvent["id"]): boolean => /^\d{1,15}$/.test(String(id));

/**
 * Returns whether each node numbers its own records, which is assumed if `needs` more often refers to the
 * node's previous record than to the log's.
 */
const isNumberedPerNode = (entries: readonly LogEntry[]): boolean => {
  const lastIdByNode = new Map<string | undefined, LogEvent["id"]>();
  let nodeMatches = 0;
  let logMatches = 0;
  let lastId = undefined as LogEvent["id"];
  for (const { event: { id, node, needs: requiredId } = {} } of entries) {
    if (id === undefined) continue;
    if (requiredId !== undefined && requiredId === lastIdByNode.get(node)) nodeMatches += 1;
    if (requiredId !== undefined && requiredId === lastId) logMatches += 1;
    lastIdByNode.set(node, id);
    lastId = id;
  }
  return nodeMatches > logMatches;
};
