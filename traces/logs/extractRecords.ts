import { longNumerals } from "../format/exactJson.ts";
import type { LocatedGap, RecordFacts } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { takeEntryNotes } from "../histories/entryNotes.ts";
import { PRINTED_TIME } from "../histories/historyClock.ts";
import { takePendingOperations } from "../histories/pendingOperations.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { splitBatch, type Unit } from "./converters/batches.ts";
import { callUserFunction } from "./converters/callUserFunction.ts";
import { damageOf, truncationReason } from "./damagedRecords.ts";
import { ArrayLines } from "./arrayLines.ts";
import { withDeferredResult } from "./converters/deferredResults.ts";
import { describeValue, hasFields } from "./converters/eventFields.ts";
import { hasOnlyTime, isMapped, isStep, type Results } from "./converters/fromLog.ts";
import { hasObject, unparsedLine, type TextLine } from "./converters/textLines.ts";
import { SeamCheck } from "./fileSeams.ts";
import type { LogLine, LogPlace, ReturnedEvent, RunEvent } from "./logEvent.ts";
import { callConverter, beginLog, type LogConverter } from "./converters/converter.ts";
import type { Convert, RecordDoubt } from "./converters/convertResult.ts";
import { RepeatFinder } from "./repeatFinder.ts";
import { followsLostStart, isCutRecord, type LogRecord } from "./logRecords.ts";
import { doubtOfFlaw, withCutLineAdvice } from "./readerWarnings.ts";
import type { RecordTime } from "./converters/runLogEnds.ts";
import { RecordLedger } from "./recordLedger.ts";
import { readLogRecords } from "./recordStream.ts";
import type { RecordListener } from "./grouping/runRecords.ts";
import { PartClock } from "./times/partClock.ts";
import type { PrintedTime } from "./times/printedTime.ts";
import { snapshotRecords } from "./converters/snapshot.ts";

/** What `fromLog` has returned for a record. */
interface Extraction {
  readonly value: unknown;
  readonly objects: readonly object[];
  /** A placeholder for each object. */
  readonly events: readonly ReturnedEvent[];
  /** If it returned an array, the placeholders at the positions of their objects. */
  readonly results: Results | undefined;
  readonly doubts: readonly RecordDoubt[] | undefined;
}

/** Stands for an object that only `fromRun` can convert. */
const KEPT: ReturnedEvent = { action: "kept" };

/** Passes the logs of a run through `fromLog`, for `fromRun`, and counts their records once it has returned. */
export class RecordExtractor {
  readonly ledger: RecordLedger;
  /** By `lineKey`, the facts of the records that `fromLog` has kept, and their text if it has long numbers. */
  readonly facts = new Map<string, RecordFacts & { readonly text: string | undefined }>();
  /** By `lineKey`, the times of the records that share a line. An event cites only the line. */
  readonly sharedLines = new Map<string, PrintedTime[]>();
  readonly #partClock = new PartClock();
  #repeats = new RepeatFinder();
  /** The lines without a newline. */
  readonly cutLines: LogLine[] = [];
  /** The first truncated record of each JSON log that `fromLog` has ignored, and the lost starts of files. */
  readonly damaged: LocatedGap[] = [];
  /** If a deadline is in milliseconds, the records of each log. */
  readonly times: RecordTime[][] = [];
  readonly #fromLog: LogConverter;
  readonly #kept: (Extraction & LogLine)[] = [];
  /** By `lineKey`, the kept lines of text that `fromLog` has not parsed, except fragments of records. */
  readonly #texts = new Map<string, TextLine>();
  /** The placeholders of the objects that share a line, until `fromRun` reads their `line`. */
  readonly #unread = new Set<ReturnedEvent>();

  constructor(fromLog: LogConverter) {
    this.#fromLog = fromLog;
    this.ledger = new RecordLedger(fromLog);
  }

  /** Returns the objects that `fromLog` extracts from a log, file by file. */
  async extract(
    log: readonly string[],
    onRecord: RecordListener | undefined,
  ): Promise<Result<readonly LogLine[]>> {
    const extracted: LogLine[] = [];
    const earlier = beginLog(this.#fromLog);
    const gaps: LocatedGap[] = [];
    const logName = log.at(-1) ?? "";
    this.#repeats = new RepeatFinder();
    const seams = new SeamCheck(logName, (problem, place) => this.ledger.warn(problem, place));
    const arrays = new ArrayLines(this.#fromLog, logName, true);
    let hasJson = false;
    const times: RecordTime[] | undefined = this.#fromLog.hasDeadlines === true ? [] : undefined;
    if (times !== undefined) this.times.push(times);
    const parts = await readLogRecords(log, { allowsLine: this.ledger.counter.allowsLine });
    if (!parts.ok) return parts;
    for (const { file, records: parsed, hasNextFile } of parts.value) {
      const records = await arrays.toRecords(parsed, file);
      if (!records.ok) return records;
      for (const [index, record] of records.value.entries()) {
        const { line, value } = record;
        onRecord?.(record, []);
        this.ledger.counter.beginRecord(file, record);
        const place = { file: logName, line, earlier, isLast: false, [PRINTED_TIME]: record.printed };
        const pending = withDeferredResult(this.#fromLog.convert, (convert) =>
          extractFrom(record, convert, place),
        );
        const extraction = pending instanceof Promise ? await pending : pending;
        if (typeof extraction === "string") return failure(this.#problemAt(file, record, extraction));
        const { objects, doubts } = extraction;
        if (record.list !== undefined) this.ledger.noteList();
        const notes = takeEntryNotes(earlier);
        if (notes.length > 0) this.ledger.counter.addEntries(notes, { file, line });
        else this.#keep(extraction, record, { file, line });
        if (doubts) this.ledger.addDoubts(doubts, { file, line });
        seams.add(file, record, objects[0] && timeAndNodeOf(objects[0]));
        hasJson ||= typeof value === "object";
        const reason = objects.length === 0 ? damageOf(record) : undefined;
        if (followsLostStart(record)) this.damaged.push(gapAt({ file, line }, record.parseError));
        else if (reason !== undefined) gaps.push(gapAt({ file, line }, reason));
        times?.push(recordTimeOf(record, file, objects));
        const sharesLine = records.value[index - 1]?.line === line || records.value[index + 1]?.line === line;
        for (const object of this.#locate(extraction, { file, line }, sharesLine)) extracted.push(object);
        this.#noteSharedLine(record, extraction, lineKey({ file, line }));
        if (reason === undefined) this.#noteFacts(record, objects, { file, line }, logName);
        if (this.#fromLog.keepsEarlier) earlier.push(value);
      }
      if (hasNextFile) seams.endFile(file);
    }
    if (hasJson) this.damaged.push(...gaps.slice(0, 1));
    const pending = callUserFunction(takePendingOperations, earlier);
    if (!pending.ok) return failure(converterProblem("fromLog", pending.reason, { file: logName }));
    this.ledger.counter.addEntries(takeEntryNotes(earlier), { file: logName, line: 1 });
    return success([
      ...extracted,
      ...pending.value.map(({ line, event }) => ({ ...event, file: logName, line })),
    ]);
  }

  /**
   * Counts each kept record as mapped if an event cites its line. An event without a location may stem from any record,
   * so if no event has one, all count as mapped. Returns the errors for records that must not be skipped.
   */
  count(events: readonly RunEvent[]): readonly Problem[] {
    const stepsWithEvent = new Set(events.filter(isStep).map(({ step }) => String(step)));
    const used = events.filter(
      (event) => isMapped(event) && (event.step === undefined || stepsWithEvent.has(String(event.step))),
    );
    const isLocated = events.length === 0 || events.some(({ line }) => typeof line === "number");
    const citations = groupBy(
      used.flatMap(({ file, line, also = [], run }) =>
        [line, ...also].map((cited) => ({ file, line: cited, run })),
      ),
      lineKey,
    );
    for (const [key, kept] of groupBy(this.#kept, lineKey)) {
      const cited = citations.get(key) ?? [];
      const units = kept.flatMap(unitsOf);
      // The events of a line cannot stand for an object whose line was not read, if that of another was.
      const isRead = ({ events: placeholders }: Unit): boolean =>
        placeholders.some((item) => !this.#unread.has(item));
      const citable =
        isLocated && units.some(isRead)
          ? units.map((unit) => (isRead(unit) ? unit : { ...unit, events: [] }))
          : units;
      for (const [index, unit] of citable.toSorted(keptFirst).entries()) {
        const isUsed = unit.events.length > 0 && (!isLocated || index < cited.length);
        // Nothing says which parts of a batch the events stand for.
        const isUnknown = unit.events.length > 0 && cited.length > 0 && unit.part !== undefined;
        const skipped: Unit = isUnknown
          ? { record: unit.record, isUnknownPart: true, events: [] }
          : { ...unit, events: [] };
        this.ledger.add(
          isUsed ? { ...unit, events: [{ ...KEPT, run: cited[index]?.run }] } : skipped,
          kept[0],
        );
      }
    }
    this.ledger.end();
    const mayHideSkips = !isLocated && !skipsAnything(this.#fromLog) && used.length < this.#kept.length;
    return [
      ...this.ledger.counter.takeProblems(),
      ...(mayHideSkips ? [unlocatedProblem(this.#kept[0])] : []),
    ];
  }

  /** Refuses the events in which `undefined` would switch off a check. One that cites no line may stem from any. */
  checkUndefined(events: readonly RunEvent[]): void {
    const ofUnlocated = strictestOf([...this.#texts.values()]);
    for (const event of events) {
      const { file, line, also = [] } = event;
      const source =
        typeof line === "number"
          ? strictestOf(
              [line, ...also].flatMap((cited) => this.#texts.get(lineKey({ file, line: cited })) ?? []),
            )
          : ofUnlocated;
      this.ledger.checkUndefined(event, this.ledger.placeOf(event, [event]), source);
    }
  }

  #locate({ objects, events }: Extraction, place: LogLine, sharesLine: boolean): readonly LogLine[] {
    return objects.map((object, index) => {
      const placeholder = sharesLine || objects.length > 1 ? events[index] : undefined;
      return withPlace(object, placeholder ? this.#watchLine(placeholder, place) : place);
    });
  }

  /** Returns the place of an object that shares its line, which notes whether `fromRun` reads it. */
  #watchLine(placeholder: ReturnedEvent, { file, line }: LogLine): LogLine {
    const unread = this.#unread.add(placeholder);
    return {
      file,
      get line(): number {
        unread.delete(placeholder);
        return line;
      },
      set line(value: number) {
        unread.delete(placeholder);
        Object.defineProperty(this, "line", { value, writable: true });
      },
    };
  }

  #problemAt(file: string, record: LogRecord, reason: string): Problem {
    const problem = converterProblem("fromLog", reason, { file, line: record.line });
    return this.ledger.counter.withSource(withCutLineAdvice(problem, record));
  }

  #noteSharedLine(record: LogRecord, extraction: Extraction, key: string): void {
    if (typeof record.value !== "object") return;
    const previous = this.facts.get(key)?.printed;
    const times = this.sharedLines.get(key) ?? (previous ? [previous] : []);
    for (const unit of unitsOf(extraction)) {
      const time = unit.events.length > 0 ? this.#partClock.read(unit, record) : undefined;
      if (time !== undefined && time.ms !== times.at(-1)?.ms) times.push(time);
    }
    if (times.length > 1) this.sharedLines.set(key, times);
  }

  #noteFacts(record: LogRecord, objects: readonly object[], place: LogLine, log: string): void {
    const { text, printed } = record;
    const isCut = isCutRecord(record);
    const doubt = doubtOfFlaw(record, { events: objects });
    if (doubt !== undefined) this.ledger.warn(doubt, place);
    if (isCut === true) this.cutLines.push(place);
    const isRepeat = this.#repeats.add(record, objects);
    // An event cites only a line, which may have several records.
    const earlierText = this.facts.get(lineKey(place))?.text;
    if (objects.length > 0)
      this.facts.set(lineKey(place), {
        log: log === place.file ? undefined : log,
        printed,
        isCut,
        isRepeat,
        text: longNumerals(text).length > 0 ? (earlierText ?? "") + text : earlierText,
      });
  }

  #keep(extraction: Extraction, record: LogRecord, place: LogLine): void {
    const text = unparsedLine(record.value, place);
    if (text !== undefined && extraction.objects.length > 0 && truncationReason(record) === undefined)
      this.#texts.set(lineKey(place), text);
    if (extraction.objects.length > 0) this.#kept.push({ ...extraction, ...place });
    else for (const unit of unitsOf(extraction)) this.ledger.add(unit, place);
  }
}

/** A line with an object has a further rule. */
const strictestOf = (lines: readonly TextLine[]): TextLine | undefined =>
  lines.find(({ text }) => hasObject(text)) ?? lines[0];

const skipsAnything = ({ maySkip }: LogConverter): boolean =>
  typeof maySkip === "object" && maySkip.includes("*");

const gapAt = (place: LogLine, reason = ""): LocatedGap => ({
  ...place,
  reason: `this record is incomplete: ${reason}`,
  skipped: 0,
});

export const lineKey = ({ file, line }: LogLine): string => `${file}:${line}`;

const unitsOf = ({ value: record, events, results }: Extraction): readonly Unit[] =>
  results === undefined ? [{ record, events }] : splitBatch(record, results);

const keptFirst = (left: Unit, right: Unit): number =>
  Math.sign(right.events.length) - Math.sign(left.events.length);

/** Calls `fromLog` with a record. Returns a reason on failure. */
const extractFrom = (record: LogRecord, fromLog: Convert, place: LogPlace): Extraction | string => {
  const result = callConverter(fromLog, record, place, snapshotRecords);
  if (typeof result === "string") return result;
  const items = [result.returned].flat();
  const objects = items.filter((item) => typeof item === "object" && item !== null);
  const invalid = objects.find((object) => !hasFields(object) && !Array.isArray(object));
  if (invalid !== undefined) return `it returned ${describeValue(invalid)}, not a plain object`;
  const results = items.map((item) => (typeof item === "object" && item !== null ? { ...KEPT } : undefined));
  return {
    value: record.value,
    objects,
    events: results.filter((placeholder) => placeholder !== undefined),
    doubts: result.doubts,
    results: Array.isArray(result.returned) ? results : undefined,
  };
};

/** Returns the time and the node of an object for `fromRun`. It skips getters, which may throw. */
const timeAndNodeOf = (object: object): { readonly at?: number; readonly node?: string } => {
  const [at, node] = ["at", "node"].map(
    (name): unknown => Object.getOwnPropertyDescriptor(object, name)?.value,
  );
  return {
    ...((typeof at === "number" || at instanceof Date) && { at: Number(at) }),
    ...(typeof node === "string" && { node }),
  };
};

/** A getter stays a getter, because it may guard a field that the record has twice. */
const withPlace = (object: object, place: LogLine): LogLine =>
  Object.defineProperties(
    {},
    { ...Object.getOwnPropertyDescriptors(object), ...Object.getOwnPropertyDescriptors(place) },
  ) as LogLine;

export const converterProblem = (
  name: "fromLog" | "fromRun",
  reason: string,
  location: Partial<LogLine>,
): Problem => ({
  code: "CFG073",
  ...location,
  message: `${name} in the config file failed: ${reason}`,
});

const unlocatedProblem = ({ file }: Partial<LogLine> = {}): Problem => ({
  code: "CFG095",
  file,
  message:
    "fromRun returned fewer events than records, and maySkip cannot be checked because no event has a line",
  repair: "Return the file and line of its record with each event, and the lines of further records in also.",
});

const recordTimeOf = (record: LogRecord, file: string, objects: readonly object[]): RecordTime => ({
  file,
  line: record.line,
  printed: record.printed,
  isCut: isCutRecord(record),
  at: (objects as readonly ReturnedEvent[]).find(hasOnlyTime)?.at,
});
