import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { CUT_LINE } from "../../../traces/ordering/readingDoubts.ts";
import type { Mismatch } from "../../../traces/ordering/readingWatch.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { HoldReason, TraceReport } from "../checkReport.ts";
import type { MonitoredRun } from "../monitor/monitor.ts";
import type { RunFilter } from "../../common/shard.ts";
import { NO_RECORD, type Journal, type Payload, type Position } from "./journal.ts";
import type { LogRun, RunListener, SplitLog } from "./splitLog.ts";

/** The records of one run in one log, which form a chain in the journal. */
export class RunPart {
  readonly run: StreamRun;
  readonly log: SplitLog;
  readonly split: LogRun;
  readonly chain: number;
  last: Position = NO_RECORD;

  constructor(run: StreamRun, log: SplitLog, split: LogRun, chain: number) {
    this.run = run;
    this.log = log;
    this.split = split;
    this.chain = chain;
  }

  /** Returns the doubts about the verdict of a sequential run that has had no second reading. */
  doubts(mismatch?: Mismatch): readonly Problem[] {
    const { file, lines, cutLines } = this.log;
    // The watch has the line numbers of the whole log.
    const locate = <Place extends { readonly line?: number | undefined }>(place: Place): Place =>
      lines.locate({ ...place, file });
    const { watch } = this.split;
    const ofEnd =
      mismatch && (!mismatch.isAtStep || watch?.mayBeOvertaken)
        ? cutLines.map((place) => ({ ...CUT_LINE, ...place }))
        : [];
    return [...(watch?.doubts(mismatch).map(locate) ?? []), ...ofEnd];
  }
}

/** All that stays in memory of a run. A log may have millions, so fields are added with care. */
export class StreamRun {
  readonly name: string | undefined;
  parts: readonly RunPart[] = [];
  records = 0;
  /** The position of its first record in the journal. */
  readonly firstPosition: Position;
  /** In live checking, the number of events that match so far. */
  matched = 0;
  /** Set if the monitor is not, or no longer, responsible for the run. */
  hold: HoldReason | undefined;
  monitored: MonitoredRun | undefined;
  /** The steps that wait for the monitor. After it has stopped, the step at which it did and a few more. */
  steps: LocatedEvent[] | undefined;
  /** Whether later records are ignored. */
  isClosed = false;
  /** Set if an error has taken the place of its verdict, and the check goes on. */
  declare hasError?: true;
  /** The time of its first step, if it has one. */
  declare firstTime?: number;
  /** In live checking, the doubts that its latest search has left. */
  declare doubts?: readonly Problem[] | undefined;
  /** In live checking, what its latest search has shown to be missing from a pass. */
  declare limits?: Pick<TraceReport, "stepless" | "unanswered" | "operations">;

  constructor(name: string | undefined, hold: HoldReason | undefined, firstPosition: Position) {
    this.firstPosition = firstPosition;
    this.name = name;
    this.hold = hold;
  }
}

export interface TableOptions {
  readonly journal: Journal;
  /** Set if no run can be monitored. */
  readonly holdAll: HoldReason | undefined;
  readonly ownsRun: RunFilter | undefined;
  readonly onStep: (part: RunPart, located: LocatedEvent) => void;
  readonly onGap: (part: RunPart) => void;
  /** Called whenever an open run has grown, or has become held. */
  readonly onChange: (run: StreamRun) => void;
}

const ignore = (): void => undefined;

/** Joins the runs of several logs by name, and writes their records to the journal. */
export class RunTable {
  /** In the order of their first records. */
  readonly runs: StreamRun[] = [];
  readonly journal: Journal;
  /** The number of records of all runs. */
  records = 0;
  /** Whether the runs that start from now on are ignored. */
  isClosed = false;
  #options: TableOptions;
  /** Whether another shard has some of the runs. */
  isShard = false;
  readonly #runsByName = new Map<string | undefined, StreamRun>();
  /** The log of each chain. Each log also has a chain for the records that belong to no open run. */
  readonly #logByChain: (() => SplitLog)[] = [];

  constructor(options: TableOptions) {
    this.#options = options;
    this.journal = options.journal;
  }

  /** Returns the listener for one more log, which may not exist yet. */
  listenTo(getLog: () => SplitLog): RunListener {
    const { journal } = this;
    /** Null for a run that is ignored. */
    const parts: (RunPart | null)[] = [];
    const otherChain = this.#logByChain.push(getLog) - 1;
    const openPart = (split: LogRun): RunPart | null => {
      let part = parts[split.index];
      if (part === undefined) parts[split.index] = part = this.#addPart(getLog, split);
      return part?.run.isClosed === false ? part : null;
    };
    return {
      record: (payload, split) => {
        const part = split && openPart(split);
        // The records of ignored runs are still needed if the log must be split again.
        if (!part) return void journal.append(otherChain, NO_RECORD, payload);
        part.last = journal.append(part.chain, part.last, payload);
        part.run.records += 1;
        this.records += 1;
        this.#options.onChange(part.run);
      },
      step: (split, located) => {
        const part = openPart(split);
        if (part === null || part.run.hold !== undefined) return;
        this.#options.onStep(part, located);
        this.#options.onChange(part.run);
      },
      gap: (split) => {
        const part = openPart(split);
        if (part !== null) this.#options.onGap(part);
      },
      hold: (split, reason) => {
        const run = openPart(split)?.run;
        if (run === undefined) return;
        run.hold ??= reason;
        this.#options.onChange(run);
      },
    };
  }

  /** Keeps the records for the rest of the command, and lets go of the monitor. No record may follow. */
  keep(): void {
    this.journal.keep();
    this.#options = { ...this.#options, onStep: ignore, onGap: ignore, onChange: ignore };
    for (const run of this.runs) run.monitored = run.steps = undefined;
  }

  runNamed(name: string | undefined): StreamRun | undefined {
    return this.#runsByName.get(name);
  }

  /** Returns the records of a part from a position on, or undefined if the journal has dropped some. */
  recordsOf({ last }: RunPart, from?: Position): readonly Payload[] | undefined {
    return this.journal.readChain(last, from);
  }

  /** Yields the records of a part or of a whole log, without keeping them in memory. */
  *scan(owner: RunPart | SplitLog): Generator<Payload> {
    const isSelected = (chain: number): boolean =>
      owner instanceof RunPart ? chain === owner.chain : this.#logByChain[chain]?.() === owner;
    for (const { payload } of this.journal.scan(isSelected)) yield payload;
  }

  #addPart(getLog: () => SplitLog, split: LogRun): RunPart | null {
    const log = getLog();
    let run = this.#runsByName.get(split.name);
    if (run === undefined) {
      const file = log.lines.files[0] ?? log.file;
      if (this.isClosed) return null;
      const isOwn = this.#options.ownsRun?.(split.name, file) !== false;
      this.isShard ||= !isOwn;
      if (!isOwn) return null;
      run = new StreamRun(split.name, this.#options.holdAll, this.journal.end);
      this.#runsByName.set(run.name, run);
      this.runs.push(run);
    }
    if (run.isClosed) return null;
    const part = new RunPart(run, log, split, this.#logByChain.push(getLog) - 1);
    run.parts = run.parts.concat(part);
    if (run.parts.length > 1) run.hold ??= "severalLogs";
    return part;
  }
}
