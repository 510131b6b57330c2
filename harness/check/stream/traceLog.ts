import {
  createLineSplitter,
  isBlank,
  MAX_LINE_BYTES,
  type RawLine,
} from "../../../traces/files/lineSplitter.ts";
import { createProblemList, traceProblem } from "../../../traces/format/codes.ts";
import {
  OMITTED_HEADER,
  TraceReader,
  type DecodedEvents,
  type EventOptions,
} from "../../../traces/format/decode.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { isFromRecorder } from "../../../traces/histories/operations.ts";
import { LineMap } from "../../../traces/logs/lineMap.ts";
import { LineOrder, needsOtherLines } from "../../../traces/ordering/lineOrder.ts";
import { isOrderedByLine } from "../../../traces/ordering/printedTimes.ts";
import { ReadingWatch } from "../../../traces/ordering/readingWatch.ts";
import { isOperation } from "../../../traces/ordering/times.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { isTraceStart } from "../../../traces/files/fileStart.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { fromAuthoredEvent } from "../convert/authoredForms.ts";
import { timeUseOf } from "../assemble/timeStats.ts";
import { withHeader } from "../assemble/traceSource.ts";
import type { Payload } from "./journal.ts";
import type { FileText } from "../../../traces/logs/lineMap.ts";
import type { TextSink } from "../convert/convertingLog.ts";
import { hasTrace, type Continuation, type LogRun, type RunListener, type SplitLog } from "./splitLog.ts";

const createReader = (
  problems: ReturnType<typeof createProblemList>,
  spec: DeclaredSpec,
  { onEvent, onEventAfterLeadingGap, ...options }: EventOptions,
): TraceReader =>
  new TraceReader(problems, {
    ...options,
    onEvent: (located) => onEvent?.(fromAuthoredEvent(located, spec)),
    onEventAfterLeadingGap:
      onEventAfterLeadingGap && ((located) => onEventAfterLeadingGap(fromAuthoredEvent(located, spec))),
  });

/** One trace in a file that is rotated whenever its program restarts. */
class Incarnation implements LogRun {
  readonly name = undefined;
  /** A trace with a gap is held. */
  readonly gap = undefined;
  readonly lossBefore = undefined;
  readonly index: number;
  readonly reader: TraceReader;
  header: TraceHeader = OMITTED_HEADER;
  isHeld = false;
  steps = 0;
  readonly lineOrder: LineOrder;
  readonly watch: ReadingWatch;
  /** Whether `seq` has skipped a number, or a line was no event. */
  isIrregular = false;
  /** The event on the line that was read last. */
  latest: LocatedEvent | undefined;
  headerRecord: string | undefined;

  constructor(index: number, file: string, spec: DeclaredSpec) {
    this.index = index;
    this.lineOrder = new LineOrder(spec.declarations.skew);
    this.watch = new ReadingWatch(timeUseOf(spec.declarations));
    this.reader = createReader(createProblemList(file), spec, {
      maxEvents: Infinity,
      onHeader: (header) => (this.header = header),
      onEvent: (located) => (this.latest = located),
    });
  }
}

/** A growing file in the trace format. Its records are its lines, each preceded by its number. */
export class TraceLog implements SplitLog, TextSink {
  readonly file: string;
  readonly hasPlainLists = false;
  readonly cutLines = [];
  readonly warnings = [];
  readonly lines: LineMap;
  readonly #spec: DeclaredSpec;
  readonly #splitter = createLineSplitter(MAX_LINE_BYTES);
  readonly #incarnations: Incarnation[] = [];
  readonly #refusals: Problem[] = [];
  #listener: RunListener;

  constructor(file: string, spec: DeclaredSpec, listener: RunListener) {
    this.file = file;
    this.lines = new LineMap(file);
    this.#spec = spec;
    this.#listener = listener;
  }

  push(text: FileText): Promise<readonly Problem[]> {
    const { isInLine } = this.lines;
    const { bytes, started } = this.lines.add(text);
    const chunk = started !== undefined && isInLine ? Buffer.concat([Buffer.from("\n"), bytes]) : bytes;
    return Promise.resolve(this.#readLines(this.#splitter.push(chunk)));
  }

  flush(): Promise<readonly Problem[]> {
    return Promise.resolve([]);
  }

  end(): Promise<readonly Problem[]> {
    return Promise.resolve(this.#readLines(this.#splitter.end()));
  }

  build({ index }: LogRun, records: readonly Payload[]): Result<readonly Trace[]> {
    const events: LocatedEvent[] = [];
    const laterEvents: LocatedEvent[] = [];
    const decoded = this.#decode(records, {
      onEvent: (located) => events.push(located),
      onEventAfterLeadingGap: (located) => laterEvents.push(located),
    });
    if (!decoded.ok) return failure(...decoded.problems.map((problem) => this.lines.locate(problem)));
    const { header, gap, secondGap } = decoded.value;
    const file = index === this.#incarnations.length - 1 ? this.file : `${this.file}.${index + 1}`;
    const afterLeadingGap = laterEvents.length > 0 ? { events: laterEvents, gap: secondGap } : undefined;
    return success([
      withHeader(this.lines.locateTrace({ file, header, events, gap, afterLeadingGap }), this.#spec),
    ]);
  }

  buildContinuation({ index, header }: LogRun, records: readonly Payload[]): Continuation {
    const { headerRecord, isIrregular } = this.#incarnations[index] ?? {};
    if (isIrregular === true) return `${this.file} has a gap`;
    const events: LocatedEvent[] = [];
    // The lines have been checked in their context, so only their numbering can be wrong here.
    const lacksHeader = headerRecord !== undefined && records[0] !== headerRecord;
    this.#decode(lacksHeader ? [headerRecord, ...records] : records, {
      onEvent: (located) => events.push(located),
    });
    // The events of an earlier incarnation can no longer be told from those of the latest one.
    const traces = [withHeader(this.lines.locateTrace({ file: this.file, header, events }), this.#spec)];
    return index === 0 ? { traces, commit: () => undefined } : `${this.file} has several incarnations`;
  }

  *steps(records: Iterable<Payload>): Generator<LocatedEvent> {
    const steps: LocatedEvent[] = [];
    const options = { maxEvents: Infinity, onEvent: (located: LocatedEvent) => steps.push(located) };
    const reader = createReader(createProblemList(this.file), this.#spec, options);
    for (const record of records) {
      reader.readLine(toRawLine(record));
      yield* steps.splice(0);
    }
  }

  isConfirmed(): boolean {
    return true;
  }

  splitAgain(records: Iterable<Payload>, listener: RunListener): readonly (readonly Problem[])[] {
    this.#listener = listener;
    this.#incarnations.length = 0;
    for (const record of records) this.#readLine(toRawLine(record));
    return [];
  }

  countsOf(): undefined {}

  lossReason(): undefined {}

  unassignedLoss(): undefined {}

  hasPendingOperation(): boolean {
    return false;
  }

  countRuns(): number {
    return Number(this.#incarnations.some(hasTrace));
  }

  withoutEvents(): Result<readonly Trace[]> {
    return failure(traceProblem("TRC011", { file: this.file }, "expected events, found none"));
  }

  #decode(records: readonly Payload[], options: EventOptions): Result<DecodedEvents> {
    const reader = createReader(createProblemList(this.file), this.#spec, {
      ...options,
      allowNoEvents: true,
    });
    records.every((record) => reader.readLine(toRawLine(record)));
    return reader.end();
  }

  #readLines(lines: readonly RawLine[]): readonly Problem[] {
    for (const line of lines) if (line.tooLong || !isBlank(line.bytes)) this.#readLine(line);
    return [
      ...this.#refusals.slice(0, 1),
      ...this.#incarnations.flatMap(({ reader }) => reader.problems()),
    ].map((problem) => this.lines.locate(problem));
  }

  #readLine(line: RawLine): void {
    const text = line.bytes.toString();
    const isHeader = isTraceStart(text);
    let run = this.#incarnations.at(-1);
    if (run === undefined || (isHeader && this.lines.locate({ line: line.number }).line === 1))
      this.#incarnations.push((run = new Incarnation(this.#incarnations.length, this.file, this.#spec)));
    const record = `${line.number} ${text}`;
    const isOwnHeader = isHeader && run.steps === 0 && run.headerRecord === undefined;
    if (isOwnHeader) run.headerRecord = record;
    run.latest = undefined;
    run.reader.readLine(line);
    this.#listener.record(record, run);
    if (!isOwnHeader) this.#advance(run);
  }

  #advance(run: Incarnation): void {
    const { latest: located } = run;
    run.steps += 1;
    run.isIrregular ||= located?.event.seq !== run.steps;
    if (located !== undefined && isOperation(located.event) && isFromRecorder(run))
      this.#refusals.push(recordedOperationProblem(this.file, located.line));
    if (run.isHeld) return;
    if (located !== undefined) run.lineOrder.add(located);
    if (located !== undefined && !isFromRecorder(run)) run.watch.add(located, isOrderedByLine(located.event));
    run.isHeld =
      located === undefined ||
      run.isIrregular ||
      needsOtherLines(located.event) ||
      run.lineOrder.kindOf(run, true) !== "only";
    if (located === undefined || run.isHeld) this.#listener.hold(run, "unordered");
    else this.#listener.step(run, located);
  }
}

const toRawLine = (record: Payload): RawLine => {
  const text = record as string;
  const space = text.indexOf(" ");
  const bytes = Buffer.from(text.slice(space + 1));
  return { number: Number(text.slice(0, space)), bytes, terminated: true, tooLong: false };
};

/** A response would arrive too late for the events between it and its invocation. */
const recordedOperationProblem = (file: string, line: number): Problem => ({
  ...traceProblem(
    "TRC067",
    { file, line },
    "--follow cannot check operations recorded with begin() and end()",
  ),
  repair: "Omit --follow, and check the file again when it has grown.",
});
