import type { Trace } from "../../../traces/format/trace.ts";
import { buildLogTraces } from "../../../traces/logs/grouping/buildLogTraces.ts";
import type { FileText } from "../../../traces/logs/lineMap.ts";
import type { LogBatch, LogEntry } from "../../../traces/logs/logEntry.ts";
import { checkHeldEntries, LogReader, type ReaderOptions } from "../../../traces/logs/logReader.ts";
import type { Problem, Result } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/** Takes the text of one log. Wait for each call before the next, and make none after a problem. */
export interface TextSink {
  readonly push: (text: FileText) => Promise<readonly Problem[]>;
  /** Passes on the records that were held back, because no more text is available for now. */
  readonly flush: () => Promise<readonly Problem[]>;
  readonly end: () => Promise<readonly Problem[]>;
}

export type EntrySink = (batch: Result<LogBatch>) => readonly Problem[];

/** Converts the records of one log to entries, and holds these until `passTo` names a receiver. */
export class ConvertingLog implements TextSink {
  readonly file: string;
  readonly reader: LogReader;
  /** The number of entries so far. */
  entries = 0;
  /** Whether all entries have been converted. */
  isEnded = false;
  #held: LogEntry[] = [];
  #sink: EntrySink = (batch) => this.#hold(batch);

  constructor(options: ReaderOptions) {
    this.file = options.file;
    this.reader = new LogReader(options);
  }

  /** Passes on the entries so far, and all later ones. */
  passTo(sink: EntrySink): readonly Problem[] {
    const entries = this.#held;
    this.#held = [];
    this.#sink = sink;
    return sink({ ok: true, value: { entries, forms: this.reader.forms } });
  }

  /** Returns the traces of a log that has ended, and that holds all its entries. */
  toTraces(spec: string): Result<readonly Trace[]> {
    return buildLogTraces(this.#held, this.reader, { file: this.file, spec });
  }

  async push({ file, lineOffset, text }: FileText): Promise<readonly Problem[]> {
    const bytes = typeof text === "string" ? Buffer.from(text) : text;
    for (let start = 0; ; start += thresholds.sliceBytes) {
      const slice = bytes.subarray(start, start + thresholds.sliceBytes);
      const batch = await this.reader.push({
        file,
        lineOffset: start === 0 ? lineOffset : undefined,
        text: slice,
      });
      const problems = this.#pass(batch);
      if (problems.length > 0 || start + thresholds.sliceBytes >= bytes.length) return problems;
    }
  }

  async flush(): Promise<readonly Problem[]> {
    return this.#pass(await this.reader.flush());
  }

  async end(): Promise<readonly Problem[]> {
    const batch = await this.reader.end();
    this.isEnded = batch.ok;
    return this.#pass(batch);
  }

  #pass(batch: Result<LogBatch>): readonly Problem[] {
    if (batch.ok) this.entries += batch.value.entries.length;
    return this.#sink(batch);
  }

  #hold(batch: Result<LogBatch>): readonly Problem[] {
    if (!batch.ok) return batch.problems;
    for (const entry of batch.value.entries) this.#held.push(entry);
    const held = checkHeldEntries(this.file, this.#held);
    return held.ok ? [] : held.problems;
  }
}
