import { traceProblem } from "../format/codes.ts";
import { parseEdnLine, isEdnMapAt } from "../histories/edn.ts";
import { convertRecord, isMapped, isStep, withoutNulls, type Conversion } from "./fromLog.ts";
import { isObject } from "../format/jsonValue.ts";
import { createRepeatCounter } from "../format/repeatedProblems.ts";
import type { LogConverter, LogEvent, LogPlace } from "./logEvent.ts";
import {
  containsObject,
  isObjectTail,
  parseLogRecords,
  findTruncatedObject,
  type LogRecord,
} from "./logRecords.ts";
import { REPORTED_LOST, buildTraces, type LogEntry } from "./logRuns.ts";
import { isUntimed, takePendingOperations, tracksPendingOperations } from "../histories/pendingOperations.ts";
import { withDeferredResults, runExclusively } from "./deferredResults.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { callUserFunction } from "./callUserFunction.ts";
import { readRegularFile, requireUnchanged } from "../files/regularFile.ts";
import { findEncodingError } from "../files/textEncoding.ts";
import { joinContainerLines, type PartialLines } from "./containerLines.ts";
import type { Trace } from "../format/trace.ts";
import { checkEvent, hasOnlyUndefinedValues } from "./eventFields.ts";
import { unsuccessfulHistory } from "../histories/failedOperations.ts";
import { takeEntryNotes } from "../histories/entryNotes.ts";
import { createRecordCounter, type RecordCounter, type RecordPlace } from "./recordCounts.ts";
import type { RecordListener } from "./runRecords.ts";

/** Returns whether a text starts with a trace header. */
export const isTraceStart = (text: string): boolean => /^\s*\{[^\n]*"format"\s*:\s*"tla-trace"/.test(text);

export interface LogOptions {
  readonly file: string;
  readonly spec: string;
  readonly fromLog: LogConverter;
  readonly earlierFiles?: EarlierFiles;
  readonly onRecord?: RecordListener | undefined;
  /** A counter that several files or batches of lines share. The traces then have no counts of their own. */
  readonly counter?: RecordCounter | undefined;
}

/** The state carried over from the earlier files of a rotated log. Reading a file updates it. */
export interface EarlierFiles {
  readonly ids: Set<string>;
  /** The entries that name a run or define its constants. */
  readonly runEntries: LogEntry[];
}

/**
 * Reads the log of any program and returns one trace per run. The log may contain JSON lines, a JSON document
 * or lines of text, and `fromLog` converts each record. Reports the problems of a trace with the log's line
 * numbers, CFG073 if `fromLog` throws, CFG074 if it returns no event, and CFG095 for a record that must not be skipped.
 */
export const readLog = async (
  file: string,
  options: Omit<LogOptions, "file">,
): Promise<Result<readonly Trace[]>> => {
  const text = await readLogText(file);
  if (!text.ok) return text;
  const log = createLogState({ ...options, file }, false);
  const traces = await convertText(text.value, log);
  if (!traces.ok) return traces;
  const runs =
    traces.value.length > 0 ? traces.value : [unsuccessfulHistory(log.earlierRecords, log) ?? []].flat();
  if (runs.length === 0) return failure(noEventsProblem(file, text.value));
  return success(options.counter === undefined ? log.counter.attachTo(runs) : runs);
};

const noEventsProblem = (file: string, text: string): Problem =>
  text.trim() === ""
    ? { code: "CFG074", file, message: "the log is empty", repair: "Check that the program writes to it." }
    : {
        code: "CFG074",
        file,
        message: "fromLog in the config file returned no event for any record of this log",
        repair: "Compare the patterns in fromLog with a line of the log.",
      };

/**
 * Creates a reader for a growing log. Call it with each batch of complete new lines, and set `isNewFile` if
 * they start a new file under the log's name.
 */
export const createLogReader = (options: LogOptions) => {
  const log = createLogState(options, true);
  return (text: string, isNewFile: boolean): Promise<Result<readonly Trace[]>> => {
    evictOldRecords(log);
    if (isNewFile) log.linesRead = 0;
    return convertText(text, log);
  };
};

/** Creates the state for reading a log. `isGrowing` means that more lines will follow. */
const createLogState = (options: LogOptions, isGrowing: boolean) => ({
  ...options,
  isGrowing,
  counter: options.counter ?? createRecordCounter(options.fromLog),
  /** The run that the latest event named. */
  run: options.earlierFiles?.runEntries.at(-1)?.event?.run?.toString(),
  earlierRecords: [] as unknown[],
  /** The ids of the log's events. */
  ids: options.earlierFiles?.ids ?? new Set<string>(),
  forms: new Set<EventForm>(),
  partialLines: new Map() as PartialLines,
  linesRead: 0,
  /** The line of the record that is being converted. */
  line: 1,
});

type LogState = ReturnType<typeof createLogState>;

/** The number of records and ids kept for a growing log. */
const MAX_KEPT_RECORDS = 10_000;

const evictOldRecords = ({ earlierRecords, ids }: LogState): void => {
  earlierRecords.splice(0, earlierRecords.length - MAX_KEPT_RECORDS);
  for (const id of ids) {
    if (ids.size <= MAX_KEPT_RECORDS) return;
    ids.delete(id);
  }
};

// Stage 1: decode the file to text.

const MAX_LOG_BYTES = 256 * 1024 * 1024;

/**
 * Reads the text of a log. Reports CFG073 if the log is too large, and the usual problems if it is not a text
 * file.
 */
export const readLogText = async (file: string): Promise<Result<string>> =>
  requireUnchanged(await readRegularFile(file, (source) => decodeText(file, source)));

const decodeText = async (file: string, source: AsyncIterable<Buffer>): Promise<Result<string>> => {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of source) {
    size += chunk.length;
    if (size > MAX_LOG_BYTES)
      return failure({
        // CFG073: fromLog or fromRun threw or returned an invalid event, records contradict each other, or the log is too large
        code: "CFG073",
        file,
        message: "the log is larger than 256 MiB",
        repair: "Keep only the lines that fromLog uses, for example with grep.",
      });
    // Copy the chunk, because the reader reuses its buffer.
    chunks.push(Buffer.from(chunk));
  }
  const rawBytes = Buffer.concat(chunks);
  const bytes = findEncodingError(rawBytes) === undefined ? rawBytes : markIncompleteCharacters(rawBytes);
  const error = findEncodingError(bytes);
  return error === undefined
    ? success(bytes.toString())
    : failure(traceProblem("TRC013", { file, line: error.line }, error.message));
};

/**
 * Replaces incomplete UTF-8 sequences that a crash left at the end of a line with a NUL byte, which marks the
 * record as truncated.
 */
const markIncompleteCharacters = (text: Buffer): Buffer =>
  Buffer.from(text.toString("latin1").replace(INCOMPLETE_CHARACTER, "\0"), "latin1");

const INCOMPLETE_CHARACTER =
  /(?:[\xc2-\xdf]|[\xe0-\xef][\x80-\xbf]?|[\xf0-\xf4][\x80-\xbf]{0,2})(?=\r?\n|$|\0|\{\s*")/g;

/**
 * Returns the number of the log's last line if it is plain text without a newline, and so may be truncated.
 */
export const findUnterminatedLine = async (file: string): Promise<number | undefined> => {
  const result = await readLogText(file);
  if (!result.ok || isTraceStart(result.value) || /[\r\n]$/.test(result.value)) return undefined;
  const [last] = parseLogRecords(result.value.slice(result.value.lastIndexOf("\n") + 1));
  return last === undefined || typeof last.value === "object" ? undefined : result.value.split("\n").length;
};

// Stage 2: split the text into records, convert them to events with `fromLog`, and build traces (logRuns.ts).

const convertRecords = async (text: string, log: LogState): Promise<Result<readonly CandidateEntry[]>> => {
  const candidates: CandidateEntry[] = [];
  const invalid = createRepeatCounter();
  const doubtfulRecords: { value: unknown; place: RecordPlace; entries: readonly CandidateEntry[] }[] = [];
  for (const [record, position] of recordsWithPositions(text, log)) {
    const { file, line } = position;
    log.line = line;
    const result = withDeferredResults(log.fromLog, (fromLog) => convertRecord(record, fromLog, position));
    const conversions = result instanceof Promise ? await result : result;
    if (typeof conversions === "string")
      return failure(...invalid.problems(), recordProblem({ file, line }, conversions, log.earlierRecords));
    const checkedEvents: LogEvent[] = [];
    for (const event of conversions.flatMap(({ events }) => events)) {
      const checked = checkEvent(event, { callback: "fromLog", file, line, text: record.text });
      if (checked.ok) checkedEvents.push(checked.value);
      else for (const problem of checked.problems) invalid.add(problem);
    }
    log.onRecord?.(record, checkedEvents);
    const entries = candidatesIn(record, checkedEvents, log.forms);
    candidates.push(...entries);
    const isDoubtful =
      entries.some(({ gapReason, isRelevant }) => (gapReason ?? isRelevant) !== undefined) &&
      conversions.every(({ notes }) => notes.length === 0);
    if (isDoubtful) doubtfulRecords.push({ value: record.value, place: placeOf(line, log), entries });
    else for (const conversion of conversions) countConversion(conversion, line, log);
  }
  // Only the rest of the log shows whether a damaged record is an event, a gap or neither (stage 3).
  for (const { value, place, entries } of doubtfulRecords) {
    const kept = entries.filter(({ isRelevant }) => isRelevant?.(log.forms) !== false);
    log.counter.add(
      value,
      kept.some(({ event }) => event === undefined || isMapped(event)),
      place,
    );
  }
  return invalid.problems().length > 0 ? failure(...invalid.problems()) : success(candidates);
};

const placeOf = (line: number, { file, run, isGrowing }: LogState): RecordPlace => ({
  file,
  line,
  // A growing log may name any number of runs, so its records are counted together.
  run: isGrowing ? undefined : run,
});

const countConversion = ({ value, events, notes }: Conversion, line: number, log: LogState): void => {
  const previousRun = log.run;
  const named = events.findLast(({ run }) => run !== undefined);
  if (named !== undefined) log.run = String(named.run);
  const startsRun = named !== undefined && !("action" in named) && log.run !== previousRun;
  if (notes.length > 0) log.counter.addEntries(notes, placeOf(line, log));
  else log.counter.add(value, startsRun || events.some(isMapped), placeOf(line, log));
};

const convertText = async (text: string, log: LogState): Promise<Result<readonly Trace[]>> => {
  const result = await runExclusively(() =>
    convertRecords(text, log).catch((error: unknown) => {
      // A stack overflow.
      if (!(error instanceof RangeError)) throw error;
      const location = { file: log.file, line: log.line };
      return failure({
        ...recordProblem(location, "it is too long or too deeply nested", []),
        repair: undefined,
      });
    }),
  );
  if (!result.ok) return result;
  const candidates = result.value;
  log.linesRead += text.split("\n").length - 1;
  const pending = log.isGrowing ? success([]) : pendingOperationsIn(log);
  if (!pending.ok) return pending;
  log.counter.addEntries(takeEntryNotes(log.earlierRecords), placeOf(1, log));
  const skipProblems = log.counter.takeProblems();
  if (skipProblems.length > 0) return failure(...skipProblems);
  const entries = [...candidates, ...pending.value]
    .flatMap(({ isRelevant, ...entry }) => (isRelevant?.(log.forms) === false ? [] : entry))
    .toSorted((left, right) => (pending.value.length === 0 ? 0 : left.location.line - right.location.line));
  const firstLoss = candidates.find((candidate) => candidate.gapReason !== undefined);
  // A log with no readable step at all is an error rather than a gap.
  return log.isGrowing ||
    firstLoss?.gapReason === undefined ||
    entries.some(({ event }) => event && isStep(event))
    ? buildTraces(withCarriedOverEntries(entries, log), {
        ...log,
        isUntimed: isUntimed(log.earlierRecords),
        logsInvocations: tracksPendingOperations(log.earlierRecords),
      })
    : failure(traceProblem("TRC018", { file: log.file, ...firstLoss.location }, firstLoss.gapReason));
};

/** Prepends the run name and constants from earlier files, so that a run continues across a rotation. */
const withCarriedOverEntries = (
  entries: readonly LogEntry[],
  { file, earlierFiles }: LogState,
): readonly LogEntry[] => {
  if (earlierFiles === undefined) return entries;
  const allEntries = [...earlierFiles.runEntries, ...entries];
  for (const { location, gapReason, event: { run, constants } = {} } of entries) {
    const latest = earlierFiles.runEntries.at(-1)?.event;
    // A lost record may belong to a run that starts in a later file.
    if (gapReason !== undefined && latest?.run !== undefined)
      earlierFiles.runEntries.push({ location: { file, ...location }, gapReason });
    const hasNewConstant = Object.keys(constants ?? {}).some(
      (name) => latest?.constants?.[name] === undefined,
    );
    if (hasNewConstant || (run !== undefined && run !== latest?.run))
      earlierFiles.runEntries.push({ location: { file, ...location }, event: { run, constants } });
  }
  return allEntries;
};

/** Returns the operations that have no response at the end of the log. */
const pendingOperationsIn = ({ file, earlierRecords }: LogState): Result<readonly CandidateEntry[]> => {
  const pending = callUserFunction(takePendingOperations, earlierRecords);
  if (!pending.ok)
    return failure(
      recordProblem({ file }, `an operation has no response: ${pending.reason}`, earlierRecords),
    );
  const entries: CandidateEntry[] = [];
  for (const { line, event } of pending.value) {
    const checked = checkEvent(withoutNulls(event), { callback: "fromLog", file, line });
    if (!checked.ok) return checked;
    entries.push({ location: { line }, event: checked.value });
  }
  return success(entries);
};

const recordProblem = (
  location: Pick<Problem, "file" | "line">,
  reason: string,
  earlierRecords: readonly unknown[],
): Problem => ({
  code: "CFG073",
  ...location,
  message: `cannot convert a record to an event: ${reason}`,
  repair: tracksPendingOperations(earlierRecords)
    ? undefined
    : "For a record that is not a step, return nothing from a fromLog function, or print null from a fromLog program.",
});

/**
 * Yields each record with its position. Earlier records are kept only if `fromLog` has a parameter for the
 * position.
 */
function* recordsWithPositions(text: string, log: LogState): Generator<readonly [LogRecord, LogPlace]> {
  const { file, fromLog, earlierRecords, partialLines, isGrowing } = log;
  const retainRecord = ({ value }: LogRecord): void => {
    if (fromLog.length !== 1) earlierRecords.push(value);
  };
  let previousRecord: LogRecord | undefined;
  for (const record of joinContainerLines(parseLogRecords(text, log.linesRead + 1), {
    partialLines,
    isGrowing,
  })) {
    if (previousRecord !== undefined) {
      yield [previousRecord, { file, line: previousRecord.line, earlier: earlierRecords, isLast: false }];
      retainRecord(previousRecord);
    }
    previousRecord = record;
  }
  if (previousRecord === undefined) return;
  yield [previousRecord, { file, line: previousRecord.line, earlier: earlierRecords, isLast: !isGrowing }];
  if (isGrowing) retainRecord(previousRecord);
}

// Stage 3: handle records that were truncated because a program was killed or a disk was full. Only the rest
// of the log shows whether such a record was an event, or whether a fragment that looks like an event really
// is one.

/**
 * A form in which events occur in the log: as objects, as lines of text, or in a string field of an object.
 */
type EventForm =
  | "containsJson"
  | "jsonRecord"
  | "textLine"
  | "embeddedInText"
  | `embeddedInField:${string}`
  /** Some line of text is not an event, which shows that `fromLog` does not accept arbitrary text. */
  | "nonEventText";

/** An entry that is kept only if `isRelevant` holds for the forms found in the whole log. */
interface CandidateEntry extends LogEntry {
  readonly isRelevant?: RelevanceTest | undefined;
}

type RelevanceTest = (forms: ReadonlySet<EventForm>) => boolean;

const hasForm =
  (form: EventForm): RelevanceTest =>
  (forms) =>
    forms.has(form);

/**
 * Holds if events occur only as plain text. Otherwise `fromLog` may have mistaken the fragment of an object
 * for a step.
 */
const isPlainText: RelevanceTest = (forms) => forms.has("textLine") && !forms.has("jsonRecord");

const candidatesIn = (
  record: LogRecord,
  events: readonly LogEvent[],
  forms: Set<EventForm>,
): readonly CandidateEntry[] => {
  const { line, value } = record;
  // A function written for objects finds no fields in a banner or stack trace, but may still return an
  // action.
  const isEmpty = (event: LogEvent): boolean => !isObject(value) && hasOnlyUndefinedValues(event);
  const isTruncated = truncationReason(record) !== undefined;
  const isEvent = events.some((event) => isStep(event) && !isEmpty(event));
  if (isEvent && !isTruncated) for (const form of formsOf(record)) forms.add(form);
  if (typeof value === "string" && !events.some(isStep)) forms.add("nonEventText");
  const mayBeLost = (!isEvent || isTruncated) && events.every(({ lost }) => lost !== false);
  return [
    ...(mayBeLost ? gapCandidates(record, isEvent) : []),
    ...events.flatMap((event): readonly CandidateEntry[] => {
      const isRelevant = isEmpty(event)
        ? hasForm("nonEventText")
        : isTruncated && isStep(event)
          ? isPlainText
          : undefined;
      const candidate: CandidateEntry = { location: { line }, event, isRelevant };
      return event.lost === true
        ? [{ location: { line }, gapReason: REPORTED_LOST }, candidate]
        : [candidate];
    }),
  ];
};

/** Returns the possible gaps for a record that is not an event, or that is truncated but looks like one. */
const gapCandidates = (record: LogRecord, isEvent: boolean): readonly CandidateEntry[] => {
  const { line, parseError, value } = record;
  const gapCandidate = (reason: string, isRelevant?: RelevanceTest): CandidateEntry => ({
    location: { line },
    gapReason: `this record is incomplete: ${reason}. If it is not a step, return { lost: false } for it in fromLog`,
    isRelevant,
  });
  // NUL bytes may have replaced anything.
  if (String(value).includes("\0")) return [gapCandidate(parseError ?? "")];
  const truncation = truncationReason(record);
  if (truncation !== undefined && isEvent) return [gapCandidate(truncation, (forms) => !isPlainText(forms))];
  if (parseError !== undefined) return [gapCandidate(parseError, hasForm("containsJson"))];
  if (truncation !== undefined) return [gapCandidate(truncation, hasForm("jsonRecord"))];
  return embeddedStrings(record).flatMap(([form, text]) => {
    const reason = findTruncatedObject(text);
    return reason === undefined || isEdn(text) ? [] : [gapCandidate(reason, hasForm(form))];
  });
};

/**
 * Returns the reason why a text is a fragment of an object, whose start or end is missing. `{"ann"} takes 1`
 * is not a fragment.
 */
export const truncationReason = ({ value, parseError }: LogRecord): string | undefined => {
  if (typeof value !== "string") return undefined;
  if (parseError !== undefined)
    return value.includes("\0") ? parseError : findTruncatedObject(value) && parseError;
  return isObjectTail(value) && !isEdn(value) ? "its beginning is missing" : undefined;
};

/**
 * Returns whether a text is a complete EDN map. Its brackets cannot be counted as in JSON, because `\}` is a
 * character literal.
 */
const isEdn = (text: string): boolean => isEdnMapAt(text, 0) && parseEdnLine(text, 0).end !== undefined;

const formsOf = (record: LogRecord): readonly EventForm[] => {
  const embeddedForms = embeddedStrings(record).flatMap(([form, text]) =>
    containsObject(text) ? [form] : [],
  );
  if (isObject(record.value) || record.parts !== undefined)
    return ["containsJson", "jsonRecord", ...embeddedForms];
  return embeddedForms.length > 0 ? ["containsJson", "textLine", ...embeddedForms] : ["textLine"];
};

/** Returns the strings in a record that may contain an embedded object. */
const embeddedStrings = ({ value }: LogRecord): readonly (readonly [form: EventForm, text: string])[] => {
  if (typeof value === "string") return [["embeddedInText", value]];
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([name, text]) =>
    typeof text === "string" && /^\s*\{\s*"/.test(text) ? [[`embeddedInField:${name}`, text] as const] : [],
  );
};
