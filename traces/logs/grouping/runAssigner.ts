import { getHeapStatistics } from "node:v8";
import { excerpt } from "../../format/jsonValue.ts";
import { isInitialEvent } from "../../ordering/processes.ts";
import type { Problem } from "../../problem.ts";
import { isStep } from "../converters/fromLog.ts";
import type { LineMap } from "../lineMap.ts";
import {
  createConflictReporter,
  detached,
  isRelevant,
  type Condition,
  type EntryLocation,
  type LogBatch,
  type LogEntry,
} from "../logEntry.ts";
import type { LogEvent } from "../logEvent.ts";

export interface AssignedRun {
  /** A run has a name if the log contains several runs. */
  readonly name: string | undefined;
  /** An earlier lost record, which may have been the first of this run. Its line is translated. */
  readonly lossBefore: EntryLocation | undefined;
  /** The first event that belongs to the run implicitly, by following a record with its name. */
  firstImplicit?: EntryLocation | undefined;
}

export interface RunReceiver<Run> {
  readonly create: (name: string | undefined, lossBefore: EntryLocation | undefined) => Run;
  /** Receives every entry in order. There is no run for a loss that all runs share, and for an irrelevant entry. */
  readonly add: (entry: LogEntry, run: Run | undefined) => void;
  /** Receives the first shared loss, once for each run. Later losses do not matter. */
  readonly addSharedLoss: (loss: LogEntry, run: Run) => void;
}

/**
 * Which lost records may belong to any run: all if operations name their runs, or else those that name no run if the
 * runs are interleaved.
 */
type SharedLosses = "none" | "unnamed" | "all";

/** What only the whole log shows. */
export interface LogFacts {
  readonly forms: LogBatch["forms"];
  /** Undefined if it was derived from entries that were wrongly kept or ignored. */
  readonly sharedLosses: SharedLosses | undefined;
}

export interface AssignerOptions {
  readonly file: string;
  /** Translates the lines in problems. */
  readonly lines?: LineMap | undefined;
  /** What an earlier pass over the same entries has found. */
  readonly facts?: LogFacts | undefined;
}

const MAX_RUNS = 5_000_000;
const MAX_PROBLEMS = 1000;

/** Every run stays in memory. The rest of the heap is for the results, and a full heap would crash the process. */
const MAX_HEAP_SHARE = 0.6;
const HEAP_CHECK_RUNS = 10_000;

/**
 * Assigns the entries of a log to runs. An event without a run name belongs to the same run as the previous event.
 *
 * Without `facts`, it assumes that the log up to the end of the current batch is typical of the whole, and remembers
 * which decisions relied on that. A log that is pushed as one batch is therefore always assigned correctly.
 */
export class RunAssigner<Run extends AssignedRun> {
  /** In the order of their first entries. */
  readonly runs: Run[] = [];
  /** CFG073: a run starts twice, or there are too many runs. */
  readonly problems: Problem[] = [];
  readonly #file: string;
  readonly #lines: LineMap | undefined;
  readonly #receiver: RunReceiver<Run>;
  readonly #knownFacts: LogFacts | undefined;
  readonly #runsByName = new Map<string | undefined, Run>();
  #forms: LogBatch["forms"] = new Set();
  #sharedLosses: SharedLosses;
  /** The latest run name, as seen by the assignment and by the scan that precedes it. */
  #name: string | undefined;
  #scannedName: string | undefined;
  #sharedLoss: LogEntry | undefined;
  /** A lost record that may be the first of a later run. A step without a run name shows that runs have a start record. */
  #latestLoss: EntryLocation | undefined;
  readonly #assumedTrue = new Set<Condition>();
  readonly #assumedFalse = new Set<Condition>();
  /** The kinds of losses that were assigned to a single run. */
  readonly #unsharedLosses = new Set<"named" | "unnamed">();
  #hasDoubtfulNames = false;
  #isFull = false;

  constructor(log: AssignerOptions, receiver: RunReceiver<Run>) {
    this.#file = log.file;
    this.#lines = log.lines;
    this.#receiver = receiver;
    this.#knownFacts = log.facts;
    this.#sharedLosses = log.facts?.sharedLosses ?? "none";
  }

  /** Whether a run was refused. The rest of the log need not be read. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** The first lost record that may belong to any run. */
  get sharedLoss(): LogEntry | undefined {
    return this.#sharedLoss;
  }

  /** Describes a lost record that may belong to a run of which only other logs have events. */
  get unassignedLoss(): string | undefined {
    const loss = this.#sharedLoss?.location ?? this.#latestLoss;
    if (loss === undefined) return undefined;
    const { file = this.#file, line } = this.#locate(loss).location;
    return `the record lost at ${file}:${line} may have belonged to this run`;
  }

  push({ entries, forms }: LogBatch): void {
    this.#forms = this.#knownFacts?.forms ?? forms;
    if (this.#knownFacts?.sharedLosses === undefined) this.#scan(entries);
    let index = 0;
    for (const entry of entries) {
      index += 1;
      if (!this.#assumeRelevant(entry)) this.#receiver.add(entry, undefined);
      else this.#assign(entry.isReportedLoss ? this.#withRunOf(entry, entries[index]) : entry);
    }
  }

  /** Returns whether all entries so far were assigned as they would be if the log ended here. */
  isConfirmed(): boolean {
    const isShared = (kind: "named" | "unnamed"): boolean => this.#isShared(kind === "named");
    return this.#isRelevanceConfirmed() && ![...this.#unsharedLosses].some(isShared);
  }

  facts(): LogFacts {
    const isKnown = !this.#hasDoubtfulNames || this.#isRelevanceConfirmed();
    return { forms: this.#forms, sharedLosses: isKnown ? this.#sharedLosses : undefined };
  }

  #isRelevanceConfirmed(): boolean {
    const holds = (relevantIf: Condition): boolean => isRelevant({ relevantIf }, this.#forms);
    return [...this.#assumedTrue].every(holds) && ![...this.#assumedFalse].some(holds);
  }

  #assumeRelevant(entry: LogEntry): boolean {
    if (entry.relevantIf === undefined) return true;
    const holds = isRelevant(entry, this.#forms);
    (holds ? this.#assumedTrue : this.#assumedFalse).add(entry.relevantIf);
    this.#hasDoubtfulNames ||= entry.event?.run !== undefined;
    return holds;
  }

  /** Finds out which losses are shared. Runs are interleaved if the log returns to a run that it has left. */
  #scan(entries: readonly LogEntry[]): void {
    const names = new Set<string>();
    for (const entry of entries) {
      const { event } = entry;
      if (event?.run === undefined || !isRelevant(entry, this.#forms)) continue;
      if (event.began !== undefined) this.#sharedLosses = "all";
      if (this.#sharedLosses !== "none") continue;
      const name = String(event.run);
      if (name === this.#scannedName) continue;
      if (names.has(name) || this.#runsByName.has(name)) this.#sharedLosses = "unnamed";
      names.add(name);
      this.#scannedName = name;
    }
  }

  #isShared(isNamed: boolean): boolean {
    return this.#sharedLosses === "all" || (this.#sharedLosses === "unnamed" && !isNamed);
  }

  /** A gap that `fromLog` reports precedes the event of the same record, which may name the run. */
  #withRunOf(gap: LogEntry, next: LogEntry | undefined): LogEntry {
    if (gap.event !== undefined || next === undefined || !isRelevant(next, this.#forms)) return gap;
    const { run, lost } = next.event ?? NO_EVENT;
    return run === undefined || lost !== true ? gap : { ...gap, event: { run, lost } };
  }

  #assign(entry: LogEntry): void {
    const { event = NO_EVENT, location } = entry;
    const isNamed = event.run !== undefined;
    const isLoss = (entry.gapReason !== undefined || event.lost === true) && !isStep(event);
    if (isLoss && this.#isShared(isNamed)) {
      this.#share(entry);
      return;
    }
    if (isLoss) this.#unsharedLosses.add(isNamed ? "named" : "unnamed");
    if (isNamed) this.#name = String(event.run);
    const run = this.#runsByName.get(this.#name) ?? this.#startRun(event, location);
    if (run === undefined) return;
    if (!isNamed && (isLoss || isStep(event))) this.#latestLoss = isLoss ? location : undefined;
    if (run.firstImplicit === undefined) {
      if (!isNamed && hasContent(event)) run.firstImplicit = location;
    } else if (isNamed && !hasContent(event) && this.problems.length < MAX_PROBLEMS) {
      // A record with only a run name starts that run. Other logs repeat the name in every record.
      const description = `the run ${excerpt(run.name)} starts again, but already has an event`;
      const report = createConflictReporter(this.#file, this.problems);
      report(
        this.#locate(location),
        this.#locate(run.firstImplicit),
        description,
        "Give each run a unique name.",
      );
    }
    this.#receiver.add(entry, run);
  }

  #locate(location: EntryLocation): Pick<LogEntry, "location"> {
    return { location: this.#lines?.locate(location) ?? location };
  }

  #share(loss: LogEntry): void {
    this.#receiver.add(loss, undefined);
    if (this.#sharedLoss !== undefined) return;
    this.#sharedLoss = loss;
    for (const run of this.runs) this.#receiver.addSharedLoss(loss, run);
  }

  #startRun(event: LogEvent, location: EntryLocation): Run | undefined {
    if (this.#isFull) return undefined;
    const excess = describeExcess(this.runs.length);
    if (excess !== undefined) {
      this.#isFull = true;
      this.problems.push({ code: "CFG073", file: this.#file, ...this.#locate(location).location, ...excess });
      return undefined;
    }
    const name = this.#name === undefined ? undefined : detached(this.#name);
    const mayLackStart = isStep(event) && !isInitialEvent(event);
    const run = this.#receiver.create(
      name,
      mayLackStart && this.#latestLoss ? this.#locate(this.#latestLoss).location : undefined,
    );
    this.#runsByName.set(name, run);
    this.runs.push(run);
    if (this.#sharedLoss !== undefined) this.#receiver.addSharedLoss(this.#sharedLoss, run);
    return run;
  }
}

export interface RunEntries extends AssignedRun {
  readonly entries: readonly LogEntry[];
}

/** Assigns all entries of a log to runs. */
export const assignRuns = (
  batch: LogBatch,
  log: AssignerOptions,
): Pick<RunAssigner<RunEntries>, "runs" | "problems" | "unassignedLoss"> => {
  const assigner = new RunAssigner<AssignedRun & { readonly entries: LogEntry[] }>(log, {
    create: (name, lossBefore) => ({ name, lossBefore, entries: [] }),
    add: (entry, run) => void run?.entries.push(entry),
    addSharedLoss: (loss, run) => void run.entries.push(loss),
  });
  assigner.push(batch);
  return assigner;
};

const NO_EVENT: LogEvent = {};

/** Returns why a log with this number of runs cannot have another one. */
const describeExcess = (runs: number): Pick<Problem, "message" | "repair"> | undefined => {
  const repair = "Split the log by key, and check the parts separately.";
  if (runs === MAX_RUNS) return { message: "the log has more than 5,000,000 runs", repair };
  if (runs === 0 || runs % HEAP_CHECK_RUNS !== 0) return undefined;
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  if (used < MAX_HEAP_SHARE * limit) return undefined;
  return {
    message: `the log has more than ${runs.toLocaleString("en-US")} runs, which fill Node's heap of ${Math.round(limit / 2 ** 20)} MiB`,
    repair: `${repair} Or raise the limit, for example with NODE_OPTIONS=--max-old-space-size=${2 * Math.round(limit / 2 ** 20)}.`,
  };
};

const hasContent = (event: LogEvent): boolean =>
  Object.keys(event).some((key) => key !== "run" && key !== "constants");
