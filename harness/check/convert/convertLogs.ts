import path from "node:path";
import { uncompressedName } from "../../../traces/files/compression.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";
import type { RunRecords } from "../../../traces/logs/grouping/runRecords.ts";
import { allOf, failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { classifyFile } from "../read/fileKind.ts";
import { INTERRUPTED, type Delivery, type LogSource, type LogText } from "../read/logSource.ts";
import { ConvertingLog, type TextSink } from "./convertingLog.ts";
import { allWithListsAsSets } from "./listsAsSets.ts";
import { BYTES, ProgressMeter, type ProgressSession } from "../read/progressMeter.ts";

export interface LogConversion {
  readonly spec: DeclaredSpec;
  /** Absent if the source has only trace files. */
  readonly fromLog: LogConverter | undefined;
  readonly records: RunRecords | undefined;
  /** Whether to read on after a record with an error. */
  readonly keepsGoing?: boolean;
  readonly session?: ProgressSession | undefined;
}

/** Takes the entries of logs while they are converted. It adds its problems to the list that it was opened with. */
export interface LogStream<Outcome> {
  readonly addLog: (log: ConvertingLog) => void;
  readonly addTraceFile: (file: string) => TextSink;
  /** Follows each delivery. Returns whether to go on reading. */
  readonly update: (delivery: Delivery) => Promise<boolean>;
  readonly finish: (isEnded: boolean) => Promise<Outcome>;
  readonly close: () => Promise<void>;
}

export type OpenStream<Outcome> = (
  logs: { readonly source: LogSource } & Pick<LogConversion, "records"> & {
      readonly checkRun: LogConverter["checkRun"];
    },
  problems: Problem[],
) => Promise<LogStream<Outcome>>;

/**
 * Reads and converts the logs of a source, finished or growing, and returns their traces. Logs that are growing, or whose
 * entries become too many to hold, continue into a stream, and the result is then that of the stream.
 */
export const convertLogs = async <Outcome = never>(
  source: LogSource,
  conversion: LogConversion,
  openStream?: OpenStream<Outcome>,
): Promise<Result<RunTraces> | { readonly streamed: Outcome }> => {
  const intake = new LogIntake(source, conversion, openStream);
  try {
    const { isEnded, problems } = await source.read((delivery) => intake.add(delivery));
    intake.problems.push(...problems);
    if (isEnded) await intake.end();
    await intake.openStreamIfNeeded();
    return intake.stream ? { streamed: await intake.stream.finish(isEnded) } : intake.toTraces(isEnded);
  } finally {
    await intake.stream?.close();
  }
};

class LogIntake<Outcome> {
  readonly problems: Problem[] = [];
  stream: LogStream<Outcome> | undefined;
  readonly #source: LogSource;
  readonly #conversion: LogConversion;
  readonly #openStream: OpenStream<Outcome> | undefined;
  /** The logs that have not ended, by name. */
  readonly #open = new Map<string, TextSink>();
  readonly #logs: ConvertingLog[] = [];
  readonly #progress: ProgressMeter | undefined;

  constructor(source: LogSource, conversion: LogConversion, openStream: OpenStream<Outcome> | undefined) {
    this.#source = source;
    this.#conversion = conversion;
    this.#openStream = openStream;
    this.#progress = conversion.session && new ProgressMeter(conversion.session, BYTES, source.bytes ?? 0);
  }

  /** Returns whether to go on reading. Without a stream, the problems of one log do not hide those of the next. */
  async add(delivery: Delivery): Promise<boolean> {
    await this.openStreamIfNeeded();
    const { problems } = this;
    const known = this.stream === undefined ? problems.length : 0;
    const { texts, isCaughtUp, endedLog } = delivery;
    for (const text of texts) {
      if (problems.length > known) return false;
      problems.push(...((await (await this.#logOf(text))?.push(text)) ?? []));
    }
    if (problems.length > known) return false;
    if (isCaughtUp) for (const log of this.#open.values()) problems.push(...(await log.flush()));
    if (endedLog !== undefined) await this.#end(endedLog);
    this.#reportProgress(delivery);
    return problems.length === known && (this.stream?.update(delivery) ?? true);
  }

  async end(): Promise<void> {
    for (const name of this.#open.keys()) await this.#end(name);
  }

  async openStreamIfNeeded(): Promise<void> {
    if (this.stream !== undefined || this.#openStream === undefined) return;
    if (!this.#source.isLive && (this.#entries < thresholds.smallLogRecords || this.problems.length > 0))
      return;
    const { records, fromLog } = this.#conversion;
    this.stream = await this.#openStream(
      { source: this.#source, records, checkRun: fromLog?.checkRun },
      this.problems,
    );
    for (const log of this.#logs) this.stream.addLog(log);
  }

  toTraces(isEnded: boolean): Result<RunTraces> {
    const { spec, records } = this.#conversion;
    const toTraces = (log: ConvertingLog): Result<readonly Trace[]> =>
      allWithListsAsSets(log.toTraces(spec.model.rootModule), spec);
    const traces = allOf(this.#logs.filter((log) => log.isEnded).map(toTraces));
    const problems = [...this.problems, ...(traces.ok ? [] : traces.problems)];
    if (!traces.ok || problems.length > 0) return failure(...problems);
    return isEnded ? success({ traces: traces.value.flat(), records }) : failure(INTERRUPTED);
  }

  get #entries(): number {
    return this.#logs.reduce((sum, log) => sum + log.entries, 0);
  }

  #reportProgress({ bytesRead, texts: [text] }: Delivery): void {
    if (bytesRead === undefined || text === undefined) return;
    // A compressed file is read at once, so only its records show how far the check is.
    const records = uncompressedName(text.file) === text.file ? "" : `, ${this.#entries} records`;
    this.#progress?.update(bytesRead, `${path.basename(text.file)}${records}`);
  }

  async #end(name: string): Promise<void> {
    const log = await this.#logOf({ log: name, file: name, text: "" });
    this.#open.delete(name);
    this.problems.push(...((await log?.end()) ?? []));
  }

  async #logOf({ log: file, text }: LogText): Promise<TextSink | undefined> {
    const known = this.#open.get(file);
    if (known !== undefined) return known;
    const { spec, fromLog, records, keepsGoing } = this.#conversion;
    // Finished files are classified before they are read.
    const kind = this.#source.isLive
      ? await classifyFile(file, fromLog !== undefined, text.toString())
      : success("log");
    if (!kind.ok) return void this.problems.push(...kind.problems);
    if (kind.value !== "log" || fromLog === undefined) {
      if (this.stream === undefined) throw new Error(`${file} is not a log`);
      return this.#open.getOrInsert(file, this.stream.addTraceFile(file));
    }
    const isComplete = spec.declarations.complete;
    const log = new ConvertingLog({ file, fromLog, onRecord: records?.addLog(), isComplete, keepsGoing });
    this.#logs.push(log);
    this.stream?.addLog(log);
    return this.#open.getOrInsert(file, log);
  }
}
