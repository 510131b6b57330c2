import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import { decodeEntry, encodeEntry } from "../../../traces/logs/grouping/entryBytes.ts";
import type { LineMap } from "../../../traces/logs/lineMap.ts";
import type { LogBatch, LogEntry } from "../../../traces/logs/logEntry.ts";
import type { LogLine, RecordCounts } from "../../../traces/logs/logEvent.ts";
import type { LogReader } from "../../../traces/logs/logReader.ts";
import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import type { LogFacts } from "../../../traces/logs/grouping/runAssigner.ts";
import { RunSplitter, type SplitListener } from "../../../traces/logs/grouping/runSplitter.ts";
import { success, type Problem, type Result } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { allWithListsAsSets, eventWithListsAsSets } from "../convert/listsAsSets.ts";
import { timeUseOf } from "../assemble/timeStats.ts";
import type { Payload } from "./journal.ts";
import type { ConvertingLog } from "../convert/convertingLog.ts";
import { hasTrace, type Continuation, type LogRun, type RunListener, type SplitLog } from "./splitLog.ts";
import type { RecordSummary } from "./windowOrder.ts";

export interface Conversion {
  readonly spec: DeclaredSpec;
  /** Whether invalid records are reported at once. Otherwise they are counted up to the end of the log. */
  readonly isLive: boolean;
  /** If set, it receives the errors of single records, and the log is read on. */
  readonly onRecordErrors?: ((problems: readonly Problem[]) => void) | undefined;
}

/** Splits the entries of a converted log. */
export class ConvertedLog implements SplitLog {
  readonly file: string;
  readonly hasPlainLists = true;
  readonly lines: LineMap;
  readonly cutLines: readonly LogLine[];
  readonly endWatch: SplitLog["endWatch"];
  readonly warnings: readonly Problem[];
  readonly #conversion: Conversion;
  readonly #log: ConvertingLog;
  readonly #reader: LogReader;
  #splitter: RunSplitter;
  /** The operations that have no response yet, or undefined if the reader must be asked again. */
  #pending: Result<readonly LogEntry[]> | undefined;

  constructor(log: ConvertingLog, conversion: Conversion, listener: RunListener) {
    this.file = log.file;
    this.#conversion = conversion;
    this.#log = log;
    this.#reader = log.reader;
    this.lines = this.#reader.lines;
    this.cutLines = this.#reader.cutLines;
    this.endWatch = this.#reader.endWatch;
    this.warnings = this.#reader.counter.warnings;
    this.#splitter = this.#createSplitter(forwardTo(listener));
  }

  /** Returns this finished log for another table, which gets its records from `splitAgain`. */
  copy(listener: RunListener): ConvertedLog {
    const copy = new ConvertedLog(this.#log, this.#conversion, listener);
    copy.#splitter = this.#splitter;
    return copy;
  }

  add(batch: Result<LogBatch>): readonly Problem[] {
    const { isLive, onRecordErrors } = this.#conversion;
    onRecordErrors?.(this.#reader.problems());
    if (!batch.ok) return batch.problems;
    this.#pending = undefined;
    this.#splitter.push(batch.value);
    if (isLive) return [...this.#reader.problems(), ...this.#splitProblems()];
    return this.#log.isEnded || this.#splitter.isFull ? this.#splitProblems() : [];
  }

  build(run: LogRun, records: readonly Payload[]): Result<readonly Trace[]> {
    // An event may have observed an operation whose response is still to come.
    const pending = this.#pendingOf(run);
    if (!pending.ok) return pending;
    return this.#build(run, [...records.map(toEntry), ...pending.value], pending.value.length > 0);
  }

  hasPendingOperation(run: LogRun): boolean {
    const pending = this.#pendingOf(run);
    return !pending.ok || pending.value.length > 0;
  }

  buildContinuation(run: LogRun, records: readonly Payload[], earlier: RecordSummary): Continuation {
    const entries = records.map(toEntry);
    const events = entries.flatMap(({ event }) => event ?? []);
    const overlap = earlier.findOverlap(events);
    if (overlap !== undefined) return overlap;
    const traces = this.#build(
      run,
      entries.map((entry) =>
        entry.event ? { ...entry, event: earlier.withoutMetNeed(entry.event) } : entry,
      ),
    );
    if (!traces.ok) return traces.problems.map(({ message }) => message).join("; ");
    return { traces: traces.value, commit: () => earlier.add(events) };
  }

  *steps(records: Iterable<Payload>): Generator<LocatedEvent> {
    const steps: LocatedEvent[] = [];
    const ignore = (): void => undefined;
    const step: SplitListener["step"] = (_, located) => void steps.push(located);
    const splitter = this.#createSplitter({ entry: ignore, gap: ignore, hold: ignore, step });
    for (const batch of this.#toBatches(records)) {
      splitter.push(batch);
      yield* steps.splice(0);
    }
  }

  isConfirmed(): boolean {
    return this.#splitter.isConfirmed();
  }

  *splitAgain(records: Iterable<Payload>, listener: RunListener): Generator<readonly Problem[]> {
    const end = this.#splitter.end();
    const facts = end.ok ? end.value.facts : undefined;
    this.#splitter = this.#createSplitter(forwardTo(listener), facts);
    for (const batch of this.#toBatches(records)) {
      this.#splitter.push(batch);
      yield [];
    }
    yield this.#splitProblems();
  }

  countsOf({ name, index }: LogRun): RecordCounts | undefined {
    const { counter } = this.#reader;
    const { runs } = this.#splitter;
    if (index !== runs.findIndex(hasTrace)) return counter.of(name);
    const names = new Set([name, ...runs.flatMap((run) => (hasTrace(run) ? [] : [run.name]))]);
    if (!runs.some((run) => run.name === undefined)) names.add(undefined);
    return sumRecordCounts([...names].map((other) => counter.of(other)));
  }

  lossReason(): string | undefined {
    return this.#reader.lossReason;
  }

  unassignedLoss(): string | undefined {
    return this.#splitter.unassignedLoss;
  }

  countRuns(): number {
    return this.#splitter.runs.filter(hasTrace).length;
  }

  withoutEvents(): Result<readonly Trace[]> {
    return this.#reader.withoutSteps(this.#conversion.spec.model.rootModule);
  }

  #pendingOf({ name }: LogRun): Result<readonly LogEntry[]> {
    const pending = this.#log.isEnded ? success([]) : (this.#pending ??= this.#reader.pendingEntries());
    if (!pending.ok) return pending;
    return success(pending.value.filter(({ event }) => (event?.run?.toString() ?? name) === name));
  }

  #splitProblems(): readonly Problem[] {
    const end = this.#splitter.end();
    return end.ok ? [] : end.problems;
  }

  #build({ index }: LogRun, entries: readonly LogEntry[], isUnsorted = false): Result<readonly Trace[]> {
    const run = this.#splitter.runs[index];
    if (run === undefined) throw new Error(`${this.file} has no run ${index}`);
    const context = { ...this.#reader.context, ...(isUnsorted && { hasLateEntries: true }) };
    return allWithListsAsSets(this.#splitter.buildRun(run, entries, context), this.#conversion.spec);
  }

  #createSplitter(listener: SplitListener, facts?: LogFacts): RunSplitter {
    const { spec } = this.#conversion;
    const { model, declarations } = spec;
    const step: SplitListener["step"] = (run, logged) =>
      listener.step(run, eventWithListsAsSets(logged, run.header, spec));
    const options = {
      file: this.file,
      spec: model.rootModule,
      times: timeUseOf(declarations),
      isLive: this.#conversion.isLive,
      lines: this.lines,
      mayBeLate: this.#reader.mayBeLate,
      facts,
    };
    return new RunSplitter(options, { ...listener, step });
  }

  *#toBatches(records: Iterable<Payload>): Generator<LogBatch> {
    const { forms } = this.#reader;
    const entries: LogEntry[] = [];
    for (const record of records)
      if (entries.push(toEntry(record)) === thresholds.journalBatchEntries)
        yield { entries: entries.splice(0), forms };
    yield { entries, forms };
  }
}

const toEntry = (record: Payload): LogEntry =>
  record instanceof Uint8Array ? decodeEntry(record) : (record as LogEntry);

const forwardTo = ({ record, step, gap, hold }: RunListener): SplitListener => ({
  entry: (entry, run) => record(encodeEntry(entry) ?? entry, run),
  step,
  gap,
  hold,
});
