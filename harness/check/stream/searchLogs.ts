import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import type { HoldReason } from "../checkReport.ts";
import type { FileGroup } from "../read/run.ts";
import { heldRunProblem } from "../assemble/heldRuns.ts";
import { Monitor } from "../monitor/monitor.ts";
import type { MeteredSession, ValidationSession } from "../schedule/session.ts";
import type { Findings } from "../schedule/searchRuns.ts";
import { ConvertedLog } from "./convertedLog.ts";
import { RemainingRuns, type Stages } from "./remainingRuns.ts";
import { Journal, type Payload } from "./journal.ts";
import { LiveVerdicts } from "./liveVerdicts.ts";
import { INTERRUPTED, type Delivery, type LogSource } from "../read/logSource.ts";
import type { ConvertingLog, TextSink } from "../convert/convertingLog.ts";
import type { LogStream } from "../convert/convertLogs.ts";
import { MonitoredRuns } from "./monitoredRuns.ts";
import { RunTable, type RunPart, type StreamRun } from "./runTable.ts";
import { type RunListener, type SplitLog } from "./splitLog.ts";
import { StreamResults } from "./streamResults.ts";
import { ToleratedErrors } from "./toleratedErrors.ts";
import { TraceLog } from "./traceLog.ts";
import { SplitLogs, WholeRuns } from "./wholeRuns.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

export interface StreamSession extends ValidationSession {
  /** For growing logs, whether the other runs are still validated after one has diverged or has had an error. */
  readonly keepGoing?: boolean | undefined;
}

export interface StreamInput extends Pick<SplitLogs, "records" | "checkRun"> {
  /** Absent if the logs have already been read. */
  readonly source?: LogSource;
  /** What reports call the logs: a file that is not merged, or the files of a run. By default, the logs that were read. */
  readonly run: string | FileGroup | undefined;
  /** Receives the logs after they have been read to their end and validated. */
  readonly keep?: ((logs: SplitLogs) => void) | undefined;
}

/** The disk space for the journal of growing logs. */
const LIVE_JOURNAL_BYTES = 2 ** 30;

/** The number of gaps that live checking announces. */
const MAX_ANNOUNCED_GAPS = 10;

/** Searches the runs of logs again, from the journal of an earlier search. */
export const searchLogsAgain = async (
  run: string | FileGroup,
  logs: SplitLogs,
  spec: DeclaredSpec,
  session: StreamSession & MeteredSession,
): Promise<Findings> => {
  const search = new LogSearch({ run, records: logs.records, checkRun: logs.checkRun }, spec, session, []);
  try {
    return await search.finish(await search.copy(logs));
  } finally {
    await search.close();
  }
};

/** The stages after splitting. They are replaced if the logs must be split again. */
interface Pass extends Stages {
  readonly remaining: RemainingRuns;
  readonly live: LiveVerdicts | undefined;
}

/**
 * Searches all runs in some logs, finished or growing, while they are converted and split. Sequential runs go to the
 * monitor at once. The others, and those that it does not accept, go from the journal to the search.
 */
export class LogSearch implements LogStream<Findings> {
  readonly #input: StreamInput;
  readonly #isLive: boolean;
  readonly #spec: DeclaredSpec;
  /** The spec for logs that have not ended, and are therefore not complete. */
  readonly #openSpec: DeclaredSpec;
  readonly #session: StreamSession & MeteredSession;
  readonly #logs = new Map<string, SplitLog>();
  readonly #problems: Problem[];
  readonly #tolerated: ToleratedErrors | undefined;
  readonly #announcedGaps = new Set<string>();
  #isEnded = false;
  #passCount = 0;
  #pass: Pass;

  constructor(
    input: StreamInput,
    spec: DeclaredSpec,
    session: StreamSession & MeteredSession,
    problems: Problem[],
  ) {
    const { declarations } = spec;
    this.#input = input;
    this.#problems = problems;
    this.#isLive = input.source?.isLive === true;
    this.#spec = spec;
    this.#openSpec = declarations.complete
      ? { ...spec, declarations: { ...declarations, complete: false } }
      : spec;
    this.#session = session;
    const keepsGoing = this.#isLive && session.keepGoing === true;
    this.#tolerated = keepsGoing ? new ToleratedErrors(session.progress) : undefined;
    this.#pass = this.#createPass();
  }

  addLog(converting: ConvertingLog): void {
    const onRecordErrors = this.#tolerated?.add.bind(this.#tolerated);
    const conversion = { spec: this.#spec, isLive: this.#isLive, onRecordErrors };
    const log: ConvertedLog = new ConvertedLog(
      converting,
      conversion,
      this.#listenTo(() => log),
    );
    this.#logs.set(log.file, log);
    this.#problems.push(...converting.passTo((batch) => log.add(batch)));
  }

  addTraceFile(file: string): TextSink {
    const log: TraceLog = new TraceLog(
      file,
      this.#spec,
      this.#listenTo(() => log),
    );
    this.#logs.set(file, log);
    return log;
  }

  async update(delivery: Delivery): Promise<boolean> {
    if (this.#pass.live !== undefined) await this.#confirmSplit();
    const { live, monitored } = this.#pass;
    if (live !== undefined) return live.update(delivery);
    if (monitored.waitingSteps > thresholds.smallLogRecords) await monitored.advance();
    return true;
  }

  async finish(isEnded: boolean): Promise<Findings> {
    this.#isEnded = isEnded;
    await this.#confirmSplit();
    const { results } = this.#pass;
    if (isEnded && this.#problems.length === 0) await this.#checkEmptyLogs();
    // A finished log with an error has no verdicts, but those that live checking has reached still count.
    if (this.#isLive || (isEnded && this.#problems.length === 0)) await this.#searchOpenRuns(isEnded);
    if (this.#session.signal?.aborted === true) this.#problems.push(INTERRUPTED);
    // A doubt about a line concerns all runs of its log, but is counted for one. That run may be in another shard, or
    // live checking may have decided it before the line was read.
    if (this.#isLive || this.#pass.context.table.isShard)
      for (const { file, warnings } of this.#logs.values())
        results.warnings = [
          ...results.warnings,
          ...warnings.map((warning) => ({ ...warning, files: [file] })),
        ];
    return results.toFindings([...(this.#tolerated?.problems() ?? []), ...this.#problems]);
  }

  async close(): Promise<void> {
    const { context } = this.#pass;
    const { keep } = this.#input;
    if (keep !== undefined && this.#isEnded) {
      context.table.keep();
      keep(context);
    } else context.table.journal.close();
    if (!this.#isLive) return;
    // The loaded modules have their files in that directory.
    await this.#session.evaluators?.close();
    await removeTemporary(path.join(this.#session.runDir, "provisional"));
  }

  /** Takes the entries of logs from the journal of an earlier search. Returns whether it has got them all. */
  async copy({ table, logs }: SplitLogs): Promise<boolean> {
    const { failure } = table.journal;
    if (failure !== undefined) {
      this.#problems.push(failure);
      return false;
    }
    for (const [file, original] of logs) {
      if (!(original instanceof ConvertedLog)) throw new Error(`${file} was not converted`);
      const listener = this.#listenTo(() => log);
      const log: SplitLog = original.copy(listener);
      this.#logs.set(file, log);
      await this.#splitAgain(log, table.scan(original), listener);
    }
    return this.#session.signal?.aborted !== true;
  }

  #listenTo(getLog: () => SplitLog): RunListener {
    return this.#pass.context.table.listenTo(getLog);
  }

  async #splitAgain(log: SplitLog, records: Iterable<Payload>, listener: RunListener): Promise<void> {
    const { live, monitored } = this.#pass;
    for (const problems of log.splitAgain(records, listener)) {
      this.#problems.push(...problems);
      if (live === undefined && monitored.waitingSteps > thresholds.smallLogRecords)
        await monitored.advance();
    }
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
          this.#listenTo(() => log),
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

  async #searchOpenRuns(isEnded: boolean): Promise<void> {
    const { context, monitored, results, remaining, live, whole } = this.#pass;
    const spec = isEnded ? this.#spec : this.#openSpec;
    const isComplete = spec.declarations.complete === true;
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
    const unavailable = await remaining.search(searched, spec, (decision) =>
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

  #createPass(): Pass {
    const spec = this.#spec;
    const session = this.#session;

    const directory = path.join(session.runDir, `pass-${(this.#passCount += 1)}`);
    const journal = new Journal(directory, this.#isLive ? LIVE_JOURNAL_BYTES : Infinity);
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
      ...this.#input,
      table,
      logs: this.#logs,
      tolerated: this.#tolerated,
    });
    const whole = new WholeRuns(context);
    const stages = {
      context,
      monitored,
      whole,
      results: new StreamResults({ context, monitored, whole }, spec),
    };
    const remaining = new RemainingRuns(stages, session);
    const liveSession = { ...session, keepGoing: session.keepGoing === true };
    const live = this.#isLive ? new LiveVerdicts(stages, remaining, this.#openSpec, liveSession) : undefined;
    return { ...stages, remaining, live };
  }

  #reasonToHoldAll(): HoldReason | undefined {
    const { onWitness, search } = this.#session;
    if (this.#input.records !== undefined) return "setup";
    if (onWitness !== undefined || search === "exhaustive") return "search";
    if (this.#spec.declarations.values === undefined || Monitor.supports(this.#spec)) return undefined;
    return isImpure(this.#spec) ? "impure" : "values";
  }

  #announceGap({ log, split: { gap } }: RunPart): void {
    if (gap === undefined || !this.#isLive || this.#announcedGaps.size >= MAX_ANNOUNCED_GAPS) return;
    const { file = log.file, line, reason } = log.lines.locate(gap);
    const text = `${file}:${line}: ${reason}; later events of the runs that this may concern are not validated`;
    if (!this.#announcedGaps.has(text)) this.#session.progress(text);
    this.#announcedGaps.add(text);
  }
}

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
