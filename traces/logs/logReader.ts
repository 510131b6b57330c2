import { traceProblem } from "../format/codes.ts";
import { createRepeatCounter } from "../format/repeatedProblems.ts";
import type { Trace } from "../format/trace.ts";
import { takeEntryNotes } from "../histories/entryNotes.ts";
import { unsuccessfulHistory } from "../histories/failedOperations.ts";
import { PRINTED_TIME } from "../histories/historyClock.ts";
import {
  isUntimed,
  peekPendingOperations,
  takePendingOperations,
  tracksPendingOperations,
} from "../histories/pendingOperations.ts";
import { FallCounter } from "../ordering/fallCounter.ts";
import { CUT_WITHIN_RUN, LATE_LOSS, NEWEST_FIRST } from "../ordering/readingDoubts.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { splitBatch, type Unit } from "./converters/batches.ts";
import { callUserFunction } from "./converters/callUserFunction.ts";
import { entriesOfRecord, truncationReason } from "./damagedRecords.ts";
import { ArrayLines } from "./arrayLines.ts";
import { withDeferredResult } from "./converters/deferredResults.ts";
import { checkEvent, hasOnlyUndefinedValues } from "./converters/eventFields.ts";
import { unparsedLine } from "./converters/textLines.ts";
import {
  convertRecord,
  hasOnlyTime,
  isMapped,
  isStep,
  normalizeEvent,
  type Conversion,
} from "./converters/fromLog.ts";
import { snapshotEvents } from "./converters/snapshot.ts";
import { SeamCheck } from "./fileSeams.ts";
import type { LineMap, FileText } from "./lineMap.ts";
import {
  detached,
  isRelevant,
  type Condition,
  type EventForm,
  type LogBatch,
  type LogEntry,
} from "./logEntry.ts";
import { LogEndWatch } from "./logEnd.ts";
import type { LogEvent, LogLine, LogPlace, ReturnedEvent } from "./logEvent.ts";
import { beginLog, type LogConverter } from "./converters/converter.ts";
import type { Convert } from "./converters/convertResult.ts";
import { isCutRecord, type LogRecord } from "./logRecords.ts";
import type { RecordCounter } from "./recordCounts.ts";
import { RecordLedger } from "./recordLedger.ts";
import { overflowProblem, RecordStream, type FileRecords } from "./recordStream.ts";
import { RepeatFinder } from "./repeatFinder.ts";
import { PartClock } from "./times/partClock.ts";
import type { PrintedTime } from "./times/printedTime.ts";
import { RunNameCheck } from "./grouping/runNames.ts";
import type { RecordListener } from "./grouping/runRecords.ts";
import {
  doubtOfFlaw,
  DROPPED_RECORD,
  mayLoseStep,
  UNDECLARED_LATE,
  withCutLineAdvice,
} from "./readerWarnings.ts";
import { initCommandFor } from "../format/initCommand.ts";
import { quoteSource } from "../format/sourceLine.ts";
import { BIGINT_FIX } from "./converters/callUserFunction.ts";

export interface ReaderOptions {
  /** The name of the log, which is that of its newest file. */
  readonly file: string;
  readonly fromLog: LogConverter;
  readonly onRecord?: RecordListener | undefined;
  /** Whether the runs must have met their obligations at the end of the log. */
  readonly isComplete?: boolean | undefined;
  /** Whether to read on after a record with an error. The run that such a record names gets a gap. */
  readonly keepsGoing?: boolean | undefined;
}

/** What the reader has found out about the whole log. */
export interface ReaderContext {
  /** Whether a record that is lost may have been late. Undefined if nothing says so. */
  readonly mayBeLate: () => boolean | undefined;
  readonly isUntimed: boolean;
  readonly logsInvocations: boolean;
  /** Whether operations without a response were delivered after the entries of later lines. */
  readonly hasLateEntries?: boolean;
}

/** Up to this size of a log, `earlier` has all its records. */
const MAX_COMPLETE_EARLIER_BYTES = 256 * 1024 * 1024;

/** The least number of records in `earlier` for a larger or a growing log. */
const KEPT_RECORDS = 10_000;

const MAX_HELD_ENTRIES = 5_000_000;

/** Refuses a log whose entries must all be in memory, if there are too many. */
export const checkHeldEntries = (file: string, entries: readonly LogEntry[]): Result<void> =>
  entries.length <= MAX_HELD_ENTRIES
    ? success(undefined)
    : failure({
        code: "CFG073",
        file,
        message: "this log must be held in memory, and has more than 5,000,000 events",
        repair: "Split it into several logs with complete runs, and check them separately.",
      });

/**
 * Converts a log, finished or growing, to entries. `fromLog` is called once for each record, in order. The entries do not
 * depend on where the chunks end. Their lines are numbered through all files of a rotated log, and `lines` translates
 * those numbers. Wait for each call before the next, and make none after a failure.
 */
export class LogReader {
  readonly counter: RecordCounter;
  readonly lines: LineMap;
  readonly #options: ReaderOptions;
  /** An example for the error that the log has no step. */
  #firstRecord: string | undefined;
  /** The last line, if it has no newline and may be the step of any run. */
  readonly cutLines: LogLine[] = [];
  /** Set if a deadline is in milliseconds. */
  readonly endWatch: LogEndWatch | undefined;
  readonly #records: RecordStream;
  /** The file that is being read. */
  #file: string;
  readonly #forms = new Set<EventForm>();
  readonly #earlier: unknown[];
  readonly #keepsEarlier: boolean;
  readonly #ledger: RecordLedger;
  readonly #names: RunNameCheck;
  readonly #falls: FallCounter;
  readonly #seams: SeamCheck;
  readonly #partClock = new PartClock();
  readonly #repeats = new RepeatFinder();
  readonly #arrays: ArrayLines;
  /** The conditions under which the log has a step. Undefined stands for a step without a condition. */
  readonly #stepConditions = new Set<Condition | undefined>();
  #invalidEvents = createRepeatCounter();
  /** The records that are not converted yet. The newest record waits until it is known whether it is the last. */
  #waiting: readonly LogRecord[] = [];
  #entries: LogEntry[] = [];
  #firstLoss: LogEntry | undefined;
  #hasLateField = false;
  #bytes = 0;
  #wasFlushed = false;
  #hasLateEntries = false;
  /** The number of a line in the log, minus its number in the current file. */
  #lineShift = 0;
  #lastLine = 1;
  /** Whether `fromLog` has read `isLast` of the newest record while that was still unknown. */
  #hasGuessedIsLast = false;
  #lossReason: string | undefined;

  constructor(options: ReaderOptions) {
    const { file, fromLog } = options;
    this.#options = options;
    this.#ledger = new RecordLedger(fromLog);
    this.counter = this.#ledger.counter;
    this.#names = new RunNameCheck((problem) => this.#invalidEvents.add(problem));
    this.#falls = new FallCounter(fromLog.hasSkew);
    this.#seams = new SeamCheck(file, (problem, place) => this.#ledger.warn(problem, place));
    this.endWatch =
      fromLog.hasDeadlines === true
        ? new LogEndWatch(this.#forms, this.mayBeLate, fromLog.declaresSkew)
        : undefined;
    this.#records = new RecordStream(file, {
      allowsLine: this.counter.allowsLine,
      hasPatterns: fromLog.patterns !== undefined,
    });
    this.#arrays = new ArrayLines(fromLog, file);
    this.lines = this.#records.lines;
    this.#file = file;
    this.#keepsEarlier = fromLog.keepsEarlier;
    this.#earlier = beginLog(fromLog);
  }

  get forms(): LogBatch["forms"] {
    return this.#forms;
  }

  /** Why events may be missing anywhere in a growing log. */
  get lossReason(): string | undefined {
    return this.#lossReason;
  }

  get context(): ReaderContext {
    return {
      mayBeLate: this.mayBeLate,
      isUntimed: isUntimed(this.#earlier),
      logsInvocations: tracksPendingOperations(this.#earlier),
      hasLateEntries: this.#hasLateEntries,
    };
  }

  readonly mayBeLate = (): boolean | undefined => this.#hasLateField || this.#options.fromLog.lateEvents;

  /** Reads a chunk of UTF-8. Reports CFG073 if `fromLog` throws or a record is too large, and TRC013. */
  async push(text: FileText): Promise<Result<LogBatch>> {
    this.#bytes += text.text.length;
    const read = await this.#read(this.#records.push(text));
    if (!read.ok) return read;
    if (!tracksPendingOperations(this.#earlier) || this.#wasFlushed) return success(this.#takeBatch());
    // An operation without a response belongs at its invocation, so the entries of a history wait for its end.
    const held = checkHeldEntries(this.#options.file, this.#entries);
    return held.ok ? success({ entries: [], forms: this.#forms }) : held;
  }

  /** For a growing log that has no more data for now, returns all entries but those of an unfinished line or object. */
  async flush(): Promise<Result<LogBatch>> {
    const read = await this.#read(this.#records.flush());
    if (!read.ok) return read;
    this.#wasFlushed = true;
    // A live check may be interrupted before the log ends.
    this.#checkDirection();
    this.#ledger.flush();
    return success(this.#takeBatch());
  }

  /** Returns the remaining entries, or the problems of the log that `problems` has not returned. */
  async end(): Promise<Result<LogBatch>> {
    const read = await this.#read(this.#records.end());
    if (!read.ok) return read;
    const pending = this.#addPendingOperations();
    this.counter.addEntries(
      takeEntryNotes(this.#earlier),
      this.#ledger.placeOf({ file: this.#file, line: 1 }),
    );
    this.#checkDirection();
    this.#ledger.end();
    if (!pending.ok) return failure(...this.#invalidEvents.problems(), ...pending.problems);
    const problems = this.#options.keepsGoing === true ? [] : this.problems();
    if (problems.length > 0) return failure(...problems);
    const loss = this.#firstLoss;
    const hasStep = [...this.#stepConditions].some((relevantIf) => isRelevant({ relevantIf }, this.#forms));
    // A log with no readable step at all is an error rather than a gap.
    return hasStep || loss?.gapReason === undefined
      ? success(this.#takeBatch())
      : failure(
          traceProblem(
            "TRC018",
            this.lines.locate({ file: this.#options.file, ...loss.location }),
            loss.gapReason,
          ),
        );
  }

  /** Returns the operations that have no response so far, as indeterminate ones. */
  pendingEntries(listPending = peekPendingOperations): Result<readonly LogEntry[]> {
    const { file } = this.#options;
    const pending = callUserFunction(listPending, this.#earlier);
    if (!pending.ok)
      return failure(this.#recordProblem({ file }, `an operation has no response: ${pending.reason}`));
    const entries: LogEntry[] = [];
    for (const { line: invocationLine, event } of pending.value) {
      // The invocation may be in any file of a rotated log.
      const line = this.lines.files.length > 1 ? this.#lastLine : invocationLine;
      const checked = checkEvent(normalizeEvent(event), { callback: "fromLog", file, line: invocationLine });
      if (!checked.ok) return checked;
      entries.push({ location: { line }, event: checked.value });
    }
    return success(entries);
  }

  /** Returns the invalid events (CFG073) and the records that must not be skipped (CFG095), since the last call. */
  problems(): readonly Problem[] {
    const invalidEvents = this.#invalidEvents.problems();
    this.#invalidEvents = createRepeatCounter();
    return [...invalidEvents, ...this.counter.takeProblems()];
  }

  /** Returns the result for a log that has ended without a step or a gap. Reports CFG074, except for a history. */
  withoutSteps(spec: string): Result<readonly Trace[]> {
    const { file, fromLog } = this.#options;
    const history = unsuccessfulHistory(this.#earlier, { file, spec });
    if (history !== undefined) return success([history]);
    return failure(
      this.#records.isBlank
        ? {
            code: "CFG074",
            file,
            message: "the log is empty",
            repair: "Check that the program writes to it.",
          }
        : {
            code: "CFG074",
            file,
            message: fromLog.patterns
              ? "no record of this log matches a row of patterns that has an action"
              : "fromLog in the config file returned no event for any record of this log",
            source: this.#firstRecord,
            repair: fromLog.patterns
              ? `If its process took no step, leave it out. To get a row for each kind of line: ${initCommandFor(file)}`
              : 'Make fromLog return an event, such as { action: "NAME" }, for each record that is a step.',
          },
    );
  }

  #checkDirection(): void {
    if (this.#falls.hidesReversedRuns) this.#ledger.warn(NEWEST_FIRST, { file: this.#file, line: 1 });
  }

  #takeBatch(): LogBatch {
    const entries = this.#entries;
    this.#entries = [];
    return { entries, forms: this.#forms };
  }

  async #read(parts: Result<readonly FileRecords[]>): Promise<Result<void>> {
    if (!parts.ok) return parts;
    for (const part of parts.value) {
      const records = await this.#arrays.toRecords(part.records, part.file);
      const converted = records.ok ? await this.#convert({ ...part, records: records.value }) : records;
      if (!converted.ok) return converted;
    }
    return success(undefined);
  }

  async #convert({
    file,
    lineShift,
    records: parsed,
    continuation,
    hasNextFile,
  }: FileRecords): Promise<Result<void>> {
    this.#file = file;
    this.#lineShift = lineShift;
    const isEarlierBounded = this.#wasFlushed || this.#bytes > MAX_COMPLETE_EARLIER_BYTES;
    if (isEarlierBounded && this.#keepsEarlier) this.#earlier.splice(0, this.#earlier.length - KEPT_RECORDS);
    const records = this.#waiting.concat(parsed);
    this.#waiting = continuation === "follows" ? records.splice(-1) : [];
    const last = continuation === "none" ? records.at(-1) : undefined;
    const { file: log } = this.#options;
    for (const record of records) {
      const { line } = record;
      const place = {
        file: log,
        line,
        earlier: this.#earlier,
        isLast: record === last,
        [PRINTED_TIME]: record.printed,
      };
      this.counter.beginRecord(file, record);
      this.#firstRecord ??= detached(quoteSource(record.text));
      this.#lastLine = line + this.#lineShift;
      this.#hasGuessedIsLast = false;
      const mayBeLast = continuation === "paused" && record === records.at(-1);
      try {
        const pending = this.#convertRecord(record, place, mayBeLast);
        const result = pending instanceof Promise ? await pending : pending;
        const conversion = typeof result === "string" ? result : result.conversion;
        if (typeof conversion === "string") {
          const problem = this.#atRecord(this.#recordProblem({ file, line }, conversion), record);
          // A program that has ended, and a history whose operations cannot be paired, give no further events.
          const isFinal = typeof result === "string" || tracksPendingOperations(this.#earlier);
          if (isFinal || this.#options.keepsGoing !== true)
            return failure(...this.#invalidEvents.problems(), problem);
          this.#invalidEvents.add(problem);
          this.#ledger.addInvalid({ file, line });
          this.#addGapFor([], { file, line });
        } else this.#addRecord(record, conversion, place.isLast);
      } catch (error) {
        return failure(overflowProblem(error, { file, line }));
      }
      if (this.#keepsEarlier && (hasNextFile || record !== last)) this.#earlier.push(record.value);
    }
    if (hasNextFile) this.#seams.endFile(file);
    const mayMissEvents = hasNextFile || (continuation === "none" && this.#options.isComplete === true);
    if (mayMissEvents && this.#hasGuessedIsLast)
      this.#lossReason ??= `the last record of ${file} was converted before fromLog could be told isLast`;
    return success(undefined);
  }

  #convertRecord(record: LogRecord, place: LogPlace, mayBeLast: boolean) {
    const { convert: fromLog, patterns } = this.#options.fromLog;
    // Patterns build new objects for each record.
    const snapshot = patterns ? unchanged : snapshotEvents;
    return withDeferredResult(fromLog, (convert) => ({
      conversion: convertRecord(record, mayBeLast ? this.#watchIsLast(convert) : convert, place, snapshot),
    }));
  }

  #atRecord(problem: Problem, record: LogRecord): Problem {
    return this.counter.withSource(withCutLineAdvice(problem, record));
  }

  #watchIsLast(convert: Convert): Convert {
    const get = (): boolean => {
      this.#hasGuessedIsLast = true;
      return false;
    };
    return (record, place) => convert(record, Object.defineProperty({ ...place }, "isLast", { get }));
  }

  #addRecord(record: LogRecord, conversion: Conversion, isLast: boolean): void {
    const file = this.#file;
    const { line, text } = record;
    const { events, notes, doubts } = conversion;
    const place = { file, line };
    // A history reader has parsed the line in which it found entries.
    const unparsed = notes.length === 0 ? unparsedLine(record.value, place) : undefined;
    if (record.list !== undefined) this.#ledger.noteList();
    const units = unitsOf(record.value, conversion, isLast);
    const partTimes = this.#timesOfParts(record, units);
    const repeatedParts = partTimes && this.#findRepeatedParts(record, units, partTimes);
    const checked = events.map((event) => {
      const result = checkEvent(event, { callback: "fromLog", file, line, text });
      if (!result.ok) {
        for (const problem of result.problems) this.#invalidEvents.add(this.#atRecord(problem, record));
        return undefined;
      }
      partTimes?.set(result.value, partTimes.get(event));
      repeatedParts?.set(result.value, repeatedParts.get(event));
      return result.value;
    });
    const isValid = checked.every((event) => event !== undefined);
    const checkedEvents = isValid ? checked : checked.filter((event) => event !== undefined);
    const invalidEvents = isValid ? NO_EVENTS : events.filter((_, index) => checked[index] === undefined);
    this.#options.onRecord?.(record, checkedEvents);
    const entries = entriesOfRecord(
      this.#lineShift === 0 ? record : { ...record, line: this.#lastLine },
      checkedEvents,
      this.#forms,
      partTimes,
    );
    const isDamaged = entries.some(isDoubtful) && notes.length === 0;
    let { run } = this.#ledger;
    if (isDamaged) this.#countDamaged(record.value, entries, place);
    const hasRuns = isDamaged || this.#count(conversion, units, invalidEvents, place);
    if (doubts) this.#ledger.addDoubts(doubts, place);
    // A fragment of a record lacks values, but is a gap.
    if (truncationReason(record) === undefined)
      for (const event of checkedEvents) {
        // A batch may have the events of several runs.
        run = event.run?.toString() ?? run;
        const refused = this.#ledger.checkUndefined(event, { file, line, run }, unparsed);
        if (refused === undefined || this.#options.keepsGoing !== true) continue;
        // The run of an earlier event is not known any more.
        this.#addGapFor(refused.file === file && refused.line === line ? [{ run }] : [], refused);
      }
    if (this.#options.fromLog.lateEvents !== true && checkedEvents.some(({ late }) => late !== undefined))
      this.#ledger.warn(UNDECLARED_LATE, place);
    const firstStep = checkedEvents.find(isStep);
    this.#seams.add(file, record, firstStep);
    if (record.flaw !== undefined && !(isDamaged && entries.some(this.#isGap)))
      this.#noteFlaw(record, checkedEvents);
    const ofRecord = repeatedParts
      ? undefined
      : this.#repeats.add(record, firstStep ? checkedEvents : NO_EVENTS);
    if (this.endWatch !== undefined) this.#watchEnd(this.endWatch, record, entries);
    for (const entry of entries) {
      const isRepeat = ofRecord ?? (entry.event && repeatedParts?.get(entry.event));
      if (entry.event?.run !== undefined || (hasRuns && !hasOnlyTime(entry.event)))
        this.#addEntry(isRepeat ? { ...entry, isRepeat } : entry);
    }
  }

  /** Returns the events of a batch whose items may be copies, or undefined if its items are unknown. */
  #findRepeatedParts(
    { line }: LogRecord,
    units: readonly Unit[],
    times: ReadonlyMap<object, PrintedTime | undefined>,
  ) {
    if (units.some(({ isUnknownPart }) => isUnknownPart)) return undefined;
    const repeats = new Map<object, LogEntry["isRepeat"]>();
    for (const { events, part, record } of units) {
      const item = {
        line,
        text: "",
        value: part ? part.value : record,
        printed: events[0] && times.get(events[0]),
      };
      const isRepeat = this.#repeats.add(item, events.some(isStep) ? events : []);
      if (isRepeat) for (const event of events) repeats.set(event, isRepeat);
    }
    return repeats;
  }

  #watchEnd(watch: LogEndWatch, record: LogRecord, entries: readonly LogEntry[]): void {
    const events = entries.flatMap(({ event }) => event ?? []);
    // A loss that names its run is a gap in that run.
    const isNamed = events.some(({ lost, run }) => lost === true && run !== undefined);
    for (const { gapReason, relevantIf } of entries)
      if (gapReason !== undefined && !isNamed) watch.addLoss(relevantIf);
    if (isCutRecord(record) !== undefined) watch.addLoss();
    watch.add({ events, printed: record.printed }, { file: this.#file, line: record.line });
  }

  /** Returns the printed time of each event, if the record has parts. */
  #timesOfParts(record: LogRecord, units: readonly Unit[]): Map<object, PrintedTime | undefined> | undefined {
    if (units[0]?.part === undefined) return undefined;
    return new Map(
      units.flatMap((unit) => unit.events.map((event) => [event, this.#partClock.read(unit, record)])),
    );
  }

  readonly #isGap = (entry: LogEntry): boolean =>
    entry.gapReason !== undefined && isRelevant(entry, this.#forms);

  #noteFlaw(record: LogRecord, returned: readonly LogEvent[]): void {
    // An event without any value may yet be skipped.
    const events = returned.filter((event) => isMapped(event) && !hasOnlyUndefinedValues(event));
    const place = { file: this.#file, line: record.line };
    const doubt = doubtOfFlaw(record, { events, hasPatterns: this.#options.fromLog.patterns !== undefined });
    if (doubt !== undefined) this.#ledger.warn(doubt, place);
    if (record.flaw !== "cut" || !mayLoseStep(events)) return;
    // In a log that is out of order, the lost step need not be the last of its run.
    if (this.#falls.isBehind) this.#ledger.warn(CUT_WITHIN_RUN, place);
    else this.cutLines.push(place);
  }

  /** Returns whether the run of each event is known. */
  #count(
    conversion: Conversion,
    units: readonly Unit[],
    invalidEvents: readonly ReturnedEvent[],
    place: LogLine,
  ): boolean {
    const isHistory = conversion.notes.length > 0;
    let hasRuns = true;
    for (const unit of units) {
      const isValid =
        invalidEvents.length === 0 || !unit.events.some((event) => invalidEvents.includes(event));
      const hasRun = !isValid || this.#names.add(unit.events, place);
      hasRuns &&= hasRun;
      if (!isHistory && !(isValid && hasRun)) this.#ledger.addInvalid(place, unit.events);
      const isAccepted = isValid && hasRun && (isHistory || this.#ledger.add(unit, place));
      if (!isAccepted && this.#options.keepsGoing === true) this.#addGapFor(unit.events, place);
    }
    if (isHistory) this.counter.addEntries(conversion.notes, this.#ledger.placeOf(place, conversion.events));
    return hasRuns;
  }

  /** Only the rest of the log shows whether the entries count, and so whether they need the name of a run. */
  #countDamaged(record: unknown, entries: readonly LogEntry[], place: LogLine): void {
    const eventsOf = (selected: readonly LogEntry[]): LogEvent[] =>
      selected.flatMap(({ event }) => event ?? []);
    const isNamed = eventsOf(entries).some(({ run }) => run !== undefined);
    if (isNamed) this.#names.add(eventsOf(entries), place);
    this.#ledger.addDamaged({ record, events: eventsOf(entries) }, place, () => {
      const relevant = entries.filter((entry) => isRelevant(entry, this.#forms));
      if (!isNamed) this.#names.add(eventsOf(relevant), place);
      return relevant.some(({ event }) => event === undefined || isMapped(event));
    });
  }

  /** A record with an error may be a step, so the later events of its run cannot be validated. */
  #addGapFor(events: Unit["events"], place: LogLine): void {
    if (events.every(({ run }) => run === undefined)) this.#ledger.warn(DROPPED_RECORD, place);
    for (const { run } of events)
      if (run !== undefined)
        this.#addEntry({
          location: { line: this.#lastLine },
          event: { run: String(run), lost: true },
          gapReason: "this record has an error",
        });
  }

  #addEntry(entry: LogEntry): void {
    this.#entries.push(this.#falls.count(entry, this.#file));
    if (this.#falls.isBehind && this.#isGap(entry) && this.mayBeLate() !== true)
      this.#ledger.warn(LATE_LOSS, { file: this.#file, line: entry.location.line - this.#lineShift });
    this.#hasLateField ||= entry.event?.late !== undefined;
    if (entry.gapReason !== undefined) this.#firstLoss ??= entry;
    else if (entry.event !== undefined && isStep(entry.event)) this.#stepConditions.add(entry.relevantIf);
  }

  /** Adds the operations that have no response at the end of the log. */
  #addPendingOperations(): Result<void> {
    const pending = this.pendingEntries(takePendingOperations);
    if (!pending.ok) return pending;
    for (const entry of pending.value) {
      const place = this.lines.locate({ file: this.#options.file, ...entry.location });
      if (!this.#names.add([entry.event ?? {}], place)) continue;
      this.#ledger.checkUndefined(entry.event ?? {}, {
        ...place,
        run: entry.event?.run?.toString() ?? this.#ledger.run,
      });
      if (this.#wasFlushed && this.#ledger.run !== undefined && entry.event?.run === undefined)
        return failure({
          code: "CFG073",
          ...place,
          message: "this operation has no response and names no run, so its run is unknown in a growing log",
          repair: "Return run with each operation, or check the log without --follow.",
        });
      this.#addEntry(entry);
      this.#hasLateEntries = this.#wasFlushed;
    }
    if (pending.value.length > 0)
      this.#entries.sort((left, right) => left.location.line - right.location.line);
    return success(undefined);
  }

  #recordProblem(location: Pick<Problem, "file" | "line">, reason: string): Problem {
    const repair = this.#options.fromLog.patterns
      ? "Correct the pattern, or add a row for this kind of line above it."
      : "If this record is not a step, make fromLog return null for it.";
    return {
      code: "CFG073",
      ...location,
      message: `cannot convert a record to an event: ${reason}`,
      repair: tracksPendingOperations(this.#earlier) || reason.includes(BIGINT_FIX) ? undefined : repair,
    };
  }
}

const NO_EVENTS: readonly LogEvent[] = [];

const unchanged = (events: unknown): unknown => events;

const isDoubtful = ({ gapReason, relevantIf }: LogEntry): boolean => (gapReason ?? relevantIf) !== undefined;

/** The events of a history are checked one by one, but its reader counts the entries. */
const unitsOf = (
  record: unknown,
  { events, results, notes }: Conversion,
  isLast: boolean,
): readonly Unit[] => {
  if (notes.length > 0) return events.map((event) => ({ record, events: [event] }));
  return results === undefined ? [{ record, events }] : splitBatch(record, results, isLast);
};
