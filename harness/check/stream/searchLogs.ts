import path from "node:path";
import { uncompressedName } from "../../../traces/files/compression.ts";
import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import type { HoldReason } from "../checkReport.ts";
import type { FileGroup } from "../read/run.ts";
import { collectRecordsFor } from "../assemble/runSetup.ts";
import { heldRunProblem } from "../assemble/heldRuns.ts";
import { Monitor } from "../monitor/monitor.ts";
import type { MeteredSession, ValidationSession } from "../schedule/session.ts";
import type { Findings } from "../schedule/searchRuns.ts";
import { ConvertedLog } from "./convertedLog.ts";
import { FinalVerdicts, type Stages } from "./remainingRuns.ts";
import { Journal, type Payload } from "./journal.ts";
import { LiveVerdicts } from "./liveVerdicts.ts";
import type { Delivery, LogSource, LogText, SourceEnd } from "../read/logSource.ts";
import { MonitoredRuns } from "./monitoredRuns.ts";
import { BYTES, ProgressMeter } from "./progressMeter.ts";
import { RunTable, type RunPart, type StreamRun } from "./runTable.ts";
import { type RunListener, type SplitLog } from "./splitLog.ts";
import { StreamResults } from "./streamResults.ts";
import { ToleratedErrors } from "./toleratedErrors.ts";
import { TraceLog } from "./traceLog.ts";
import { SplitLogs, WholeRuns } from "./wholeRuns.ts";
import { classifyFile } from "../read/fileKind.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

export interface StreamSession extends ValidationSession {
  /** For growing logs, whether the other runs are still validated after one has diverged or has had an error. */
  readonly keepGoing?: boolean | undefined;
}

export interface StreamInput {
  /** The logs to read, or those that an earlier call has read. */
  readonly source: LogSource | SplitLogs;
  /** What reports call the logs: a file that is not merged, or the files of a run. By default, the logs that were read. */
  readonly run?: string | FileGroup;
  /** Receives the logs after they have been read to their end and validated. */
  readonly keep?: ((logs: SplitLogs) => void) | undefined;
}

/** The disk space for the journal of growing logs. */
const LIVE_JOURNAL_BYTES = 2 ** 30;

/** The number of gaps that live checking announces. */
const MAX_ANNOUNCED_GAPS = 10;

/**
 * Searches all runs in some logs, finished or growing, while they are read, converted and split. Sequential runs go
 * to the monitor as they are read. The others, and those that it does not accept, go from the journal to the search.
 */
export const searchLogs = async (
  input: StreamInput,
  spec: LoadedSpec,
  session: StreamSession & MeteredSession,
): Promise<Findings> => {
  const check = new StreamCheck(input, spec, session);
  try {
    return await check.run();
  } finally {
    check.close();
    if (check.isLive) {
      // The loaded modules have their files in that directory.
      await session.evaluators?.close();
      await removeTemporary(path.join(session.runDir, "provisional"));
    }
  }
};

/** The stages after splitting. They are replaced if the logs must be split again. */
interface Pass extends Stages {
  readonly final: FinalVerdicts;
  readonly live: LiveVerdicts | undefined;
}

class StreamCheck {
  readonly #input: StreamInput;
  /** Undefined if the logs have already been read. */
  readonly #source: LogSource | undefined;
  readonly isLive: boolean;
  readonly #spec: LoadedSpec;
  /** The spec for logs that have not ended, and are therefore not complete. */
  readonly #openSpec: LoadedSpec;
  readonly #session: StreamSession & MeteredSession;
  readonly #records: ReturnType<typeof collectRecordsFor>;
  readonly #logs = new Map<string, SplitLog>();
  readonly #endedLogs = new Set<SplitLog>();
  readonly #problems: Problem[] = [];
  readonly #tolerated: ToleratedErrors | undefined;
  readonly #announcedGaps = new Set<string>();
  readonly #progress: ProgressMeter;
  #isEnded = false;
  #passCount = 0;
  #pass: Pass;

  constructor(input: StreamInput, spec: LoadedSpec, session: StreamSession & MeteredSession) {
    const { declarations } = spec;
    const { source } = input;
    this.#input = input;
    this.#source = source instanceof SplitLogs ? undefined : source;
    this.isLive = this.#source?.isLive === true;
    this.#spec = spec;
    this.#openSpec = declarations?.complete
      ? { ...spec, declarations: { ...declarations, complete: false } }
      : spec;
    this.#session = session;
    const keepsGoing = this.isLive && session.keepGoing === true;
    this.#tolerated = keepsGoing ? new ToleratedErrors(session.progress) : undefined;
    this.#records = source instanceof SplitLogs ? source.records : collectRecordsFor(spec);
    this.#progress = new ProgressMeter(session, BYTES, this.#source?.bytes ?? 0);
    this.#pass = this.#createPass();
  }

  async run(): Promise<Findings> {
    const { source } = this.#input;
    const { isEnded, problems } =
      source instanceof SplitLogs
        ? await this.#copy(source)
        : await source.read((delivery) => this.#consume(delivery));
    this.#isEnded = isEnded;
    this.#problems.push(...problems);
    if (isEnded) for (const log of this.#logs.values()) await this.#end(log);
    await this.#confirmSplit();
    const { results } = this.#pass;
    if (isEnded && this.#problems.length === 0) await this.#checkEmptyLogs();
    // A finished log with an error has no verdicts, but those that live checking has reached still count.
    if (this.isLive || (isEnded && this.#problems.length === 0)) await this.#finish(isEnded);
    if (this.#session.signal?.aborted === true) this.#problems.push(INTERRUPTED);
    // A doubt about a line concerns all runs of its log, but is counted for one. That run may be in another shard, or
    // live checking may have decided it before the line was read.
    if (this.isLive || this.#pass.context.table.isShard)
      for (const { file, warnings } of this.#logs.values())
        results.warnings = [
          ...results.warnings,
          ...warnings.map((warning) => ({ ...warning, files: [file] })),
        ];
    return results.toFindings([...(this.#tolerated?.problems() ?? []), ...this.#problems]);
  }

  close(): void {
    const { context } = this.#pass;
    const { keep } = this.#input;
    if (keep !== undefined && this.#source !== undefined && this.#isEnded) {
      context.table.keep();
      keep(context);
    } else context.table.journal.close();
  }

  /** Takes the entries of logs from the journal of an earlier check. */
  async #copy({ table, logs }: SplitLogs): Promise<SourceEnd> {
    const { failure } = table.journal;
    if (failure !== undefined) return { isEnded: false, problems: [failure] };
    for (const [file, original] of logs) {
      if (!(original instanceof ConvertedLog)) throw new Error(`${file} was not converted`);
      const listener = this.#pass.context.table.listenTo(() => log);
      const log: SplitLog = original.copy(listener);
      this.#logs.set(file, log);
      this.#endedLogs.add(log);
      await this.#splitAgain(log, table.scan(original), listener);
    }
    return { isEnded: this.#session.signal?.aborted !== true, problems: [] };
  }

  async #splitAgain(log: SplitLog, records: Iterable<Payload>, listener: RunListener): Promise<void> {
    const { live, monitored } = this.#pass;
    for (const problems of log.splitAgain(records, listener)) {
      this.#problems.push(...problems);
      if (live === undefined && monitored.waitingSteps > thresholds.smallLogRecords)
        await monitored.advance();
    }
  }

  async #consume(delivery: Delivery): Promise<boolean> {
    const { texts, isCaughtUp, endedLog } = delivery;
    for (const text of texts) {
      const log = this.#logs.get(text.log) ?? (await this.#open(text));
      if (log !== undefined) this.#problems.push(...(await log.push(text)));
      if (this.#problems.length > 0) return false;
    }
    if (isCaughtUp) for (const log of this.#logs.values()) this.#problems.push(...(await log.flush()));
    if (endedLog !== undefined)
      await this.#end(
        this.#logs.get(endedLog) ?? (await this.#open({ log: endedLog, file: endedLog, text: "" })),
      );
    if (this.#problems.length > 0) return false;
    if (this.#pass.live !== undefined) await this.#confirmSplit();
    const { live, monitored } = this.#pass;
    if (live !== undefined) return live.update(delivery);
    if (monitored.waitingSteps > thresholds.smallLogRecords) await monitored.advance();
    this.#reportProgress(delivery);
    return true;
  }

  async #open({ log: file, text }: LogText): Promise<SplitLog | undefined> {
    const spec = this.#spec;
    const isLive = this.isLive;
    const kind = await classifyFile(file, spec, isLive ? text.toString() : undefined);
    if (!kind.ok) return void this.#problems.push(...kind.problems);
    const listener = this.#pass.context.table.listenTo(() => log);
    const onRecordErrors = this.#tolerated?.add.bind(this.#tolerated);
    const log: SplitLog =
      typeof kind.value === "object"
        ? new ConvertedLog(
            file,
            { spec, fromLog: kind.value, onRecord: this.#records?.addLog(), isLive, onRecordErrors },
            listener,
          )
        : new TraceLog(file, spec, listener);
    this.#logs.set(file, log);
    return log;
  }

  async #end(log: SplitLog | undefined): Promise<void> {
    if (log === undefined || this.#endedLogs.has(log)) return;
    this.#endedLogs.add(log);
    this.#problems.push(...(await log.end()));
  }

  /** Starts again from the journal while later lines have changed the meaning of earlier ones. */
  async #confirmSplit(): Promise<void> {
    const logs = [...this.#logs.values()];
    while (this.#problems.length === 0 && !logs.every((log) => log.isConfirmed())) {
      const { table } = this.#pass.context;
      if (table.journal.start > 0)
        return void this.#problems.push(table.journal.failure ?? cannotSplitAgainProblem(logs));
      this.#pass = this.#createPass();
      for (const log of logs)
        await this.#splitAgain(
          log,
          table.scan(log),
          this.#pass.context.table.listenTo(() => log),
        );
      table.journal.close();
    }
  }

  /** A log without events is an error, except for a history in which no operation succeeded. */
  async #checkEmptyLogs(): Promise<void> {
    const logs = [...this.#logs.values()];
    const results = logs.filter((log) => log.countRuns() === 0).map((log) => log.withoutEvents());
    if (logs.length === 0) this.#problems.push(EMPTY_INPUT);
    for (const result of results) if (!result.ok) this.#problems.push(...result.problems);
    const traces = results.flatMap((result) => (result.ok ? result.value : []));
    if (traces.length > 0 && results.length === logs.length && this.#problems.length === 0)
      await this.#pass.results.addEmptyHistories(traces, this.#session);
  }

  async #finish(isEnded: boolean): Promise<void> {
    const { context, monitored, results, final, live, whole } = this.#pass;
    const spec = isEnded ? this.#spec : this.#openSpec;
    const isComplete = spec.declarations?.complete === true;
    const openRuns = context.table.runs.filter((run) => results.reportOf(run) === undefined && !run.hasError);
    const isSmall = context.table.records <= thresholds.smallLogRecords && context.table.journal.start === 0;
    results.isSmall = isSmall;
    if (!isSmall) await monitored.advance();
    const mayBeOverdue = (run: StreamRun): boolean => {
      const deadline = monitored.firstDeadlineOf(run);
      return deadline < Infinity && deadline < (whole.logEndOf(run)?.possible?.at ?? -Infinity);
    };
    const sequential = openRuns.filter((run) => !whole.isNeededFor(run) && !mayBeOverdue(run));
    const accepted = isSmall ? [] : await monitored.end(sequential, isComplete);
    results.addMonitored(accepted);
    if (results.errors.length > 0 || this.#problems.length > 0) return;
    const acceptedSet = new Set(accepted);
    const otherRuns = openRuns.filter((run) => !acceptedSet.has(run));
    const searched =
      live === undefined || isSmall ? otherRuns : await live.finishWindows(otherRuns, isComplete);
    const unavailable = await final.decide(searched, spec, (decision) =>
      whole.omitted.has(decision.run) && decision.outcome.report.verdict === "diverges"
        ? results.addUndecided(decision.run, "the check was stopped while some events did not match yet")
        : results.add(decision),
    );
    const { failure } = context.table.journal;
    if (failure !== undefined && live === undefined && unavailable.length > 0)
      return void this.#problems.push(failure);
    for (const run of unavailable)
      if (live !== undefined) await live.finishWithoutJournal(run, isComplete);
      else this.#problems.push(heldRunProblem(whole.nameOf(run), run.hold ?? "values"));
  }

  #reportProgress({ bytesRead, texts: [text] }: Delivery): void {
    if (bytesRead === undefined || text === undefined) return;
    // A compressed file is read at once, so only its records show how far the check is.
    const records =
      uncompressedName(text.file) === text.file ? "" : `, ${this.#pass.context.table.records} records`;
    this.#progress.update(bytesRead, `${path.basename(text.file)}${records}`);
  }

  #createPass(): Pass {
    const spec = this.#spec;
    const session = this.#session;

    const directory = path.join(session.runDir, `pass-${(this.#passCount += 1)}`);
    const journal = new Journal(directory, this.isLive ? LIVE_JOURNAL_BYTES : Infinity);
    const coverage = session.coverage === true ? planCoverage(spec) : undefined;
    const monitored = new MonitoredRuns(spec, { ...session, coverage });
    const table = new RunTable({
      journal,
      holdAll: this.#reasonToHoldAll(),
      ownsRun: session.ownsRun,
      onStep: (part, located) => monitored.add(part, located),
      onGap: (part) => this.#announceGap(part),
      onChange: (run: StreamRun) => live?.onChange(run),
    });
    const context = new SplitLogs({
      table,
      logs: this.#logs,
      records: this.#records,
      tolerated: this.#tolerated,
      run: this.#input.run,
      source: this.#source,
    });
    const whole = new WholeRuns(context);
    const stages = {
      context,
      monitored,
      whole,
      results: new StreamResults({ context, monitored, whole }, spec),
    };
    const final = new FinalVerdicts(stages, session);
    const liveSession = { ...session, keepGoing: session.keepGoing === true };
    const live = this.isLive ? new LiveVerdicts(stages, final, this.#openSpec, liveSession) : undefined;
    return { ...stages, final, live };
  }

  #reasonToHoldAll(): HoldReason | undefined {
    const { onWitness, search } = this.#session;
    if (this.#records !== undefined) return "setup";
    if (onWitness !== undefined || search === "exhaustive") return "search";
    if (this.#spec.declarations?.values === undefined || Monitor.supports(this.#spec)) return undefined;
    return isImpure(this.#spec) ? "impure" : "values";
  }

  #announceGap({ log, split: { gap } }: RunPart): void {
    if (gap === undefined || !this.isLive || this.#announcedGaps.size >= MAX_ANNOUNCED_GAPS) return;
    const { file = log.file, line, reason } = log.lines.locate(gap);
    const text = `${file}:${line}: ${reason}; later events of the runs that this may concern are not validated`;
    if (!this.#announcedGaps.has(text)) this.#session.progress(text);
    this.#announcedGaps.add(text);
  }
}

const INTERRUPTED: Problem = {
  code: "INC061",
  message: "the check was interrupted before all runs of the log were validated",
  repair: "Run it again.",
};

const EMPTY_INPUT: Problem = {
  code: "CFG074",
  message: "the input ended without a line",
  repair: "Check that the program writes to it.",
};

const cannotSplitAgainProblem = (logs: readonly SplitLog[]): Problem => ({
  code: "CFG073",
  file: logs.find((log) => !log.isConfirmed())?.file,
  message:
    "later lines change which runs a damaged or lost record affects, and live checking no longer has all lines",
  repair: "Check the log without --follow.",
});
