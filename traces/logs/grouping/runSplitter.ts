import type { LocatedEvent, LocatedGap, Trace } from "../../format/trace.ts";
import type { TraceEvent, TraceHeader } from "../../format/traceTypes.ts";
import { LineOrder, needsOtherLines } from "../../ordering/lineOrder.ts";
import { isInitialEvent } from "../../ordering/processes.ts";
import type { TimeUse } from "../../ordering/readingDoubts.ts";
import { ReadingWatch } from "../../ordering/readingWatch.ts";
import { unreadFeaturesOf } from "../../ordering/unreadEvents.ts";
import { failure, success, type Result } from "../../problem.ts";
import { MAX_REASON_LENGTH } from "../../recorder/recordLine.ts";
import { buildRunTraces } from "./buildRunTraces.ts";
import { isEqualValue } from "../eventValues.ts";
import { isStep, sortKeyOf, type SortKey } from "../converters/fromLog.ts";
import type { LineMap } from "../lineMap.ts";
import { detached, type EntryLocation, type LogBatch, type LogEntry } from "../logEntry.ts";
import type { LogEvent } from "../logEvent.ts";
import type { ReaderContext } from "../logReader.ts";
import { describeLossBefore, isNumericId } from "./logRuns.ts";
import { RunAssigner, type AssignedRun, type AssignerOptions, type LogFacts } from "./runAssigner.ts";
import { compareKeys } from "./sortEntries.ts";
import type { SplitReason } from "./splitReason.ts";
import { toTraceEvent, toTraceHeader } from "../toTraceEvent.ts";

// A run is *sequential* if `buildTraces` and `mergeTraces` keep its steps in the order of their lines, as one process,
// up to at most one gap. Its steps can then be passed on and forgotten. Each rule in `#accept` holds the run if one of
// the stages of those functions could do anything else:
//
// - Sorting moves nothing if the sort keys never decrease, and entries without a key precede all that have one.
// - No gap is inserted if each `needs` is the id of the previous record, and the record does not repeat a number.
// - Without `step`, no records are joined. Without operations, clocks, `late`, `after` and messages, only the line order
//   relates the events, unless `skew` is set. `LineOrder` then decides.
// - A gap leaves the steps above it in place, unless the lost record may have been late.
// - After a leading gap, only a logged state can start the validation.
// - A later `Init` is an error or, at the start of a rotated file, the state after a restart.

export interface SplitRun extends AssignedRun {
  /** The position in `RunSplitter.runs`. */
  readonly index: number;
  /** Whether the run must be built from all its entries. The other fields then have no meaning. */
  readonly isHeld: boolean;
  /** Does not change after the first step. */
  readonly header: TraceHeader;
  /** The number of steps before the gap. A sequential run without steps or a gap has no trace. */
  readonly steps: number;
  readonly gap: LocatedGap | undefined;
  /** Absent until a step has a time or a cut line. */
  readonly watch: ReadingWatch | undefined;
}

export interface SplitListener {
  /** Receives every entry in order. There is no run for a loss that all runs share, and for an irrelevant entry. */
  readonly entry: (entry: LogEntry, run: SplitRun | undefined) => void;
  /** Receives the next step of a sequential run, after its entry. It may have a `missingPredecessor`. */
  readonly step: (run: SplitRun, located: LocatedEvent) => void;
  /** A gap has ended the steps of a sequential run. The run may still be held later. */
  readonly gap: (run: SplitRun) => void;
  /** The run has turned out not to be sequential. Its earlier steps and its gap no longer count. */
  readonly hold: (run: SplitRun, reason: SplitReason) => void;
}

export interface SplitOptions extends AssignerOptions {
  readonly lines: LineMap;
  readonly spec: string;
  readonly times?: TimeUse;
  /** Whether the log is still growing. */
  readonly isLive?: boolean;
  readonly mayBeLate?: ReaderContext["mayBeLate"];
}

class RunState implements SplitRun {
  readonly index: number;
  readonly name: string | undefined;
  readonly lossBefore: EntryLocation | undefined;
  firstImplicit: EntryLocation | undefined;
  isHeld = false;
  header: TraceHeader;
  steps = 0;
  gap: { -readonly [Field in keyof LocatedGap]: LocatedGap[Field] } | undefined;
  /** The number of the run's own entries before the loss that all runs share. */
  entriesBeforeLoss = 0;
  firstNode: string | undefined;
  /** Only `skew` can reorder the steps that get this far, so other runs save the memory. */
  lineOrder: LineOrder | undefined;
  watch: ReadingWatch | undefined;
  lastKey: SortKey | undefined;
  lastId: LogEvent["id"];
  highestId = -1;

  constructor(index: number, { name, lossBefore }: AssignedRun, header: TraceHeader) {
    this.index = index;
    this.name = name;
    this.lossBefore = lossBefore;
    this.header = header;
  }
}

/** Splits a log into runs while it is read, and converts the entries of sequential runs to events. */
export class RunSplitter {
  readonly #options: SplitOptions;
  readonly #listener: SplitListener;
  readonly #assigner: RunAssigner<RunState>;
  /** Runs with the same constants share a header. */
  readonly #headers = new Map<string, TraceHeader>();
  #mayBeLate = false;

  constructor(options: SplitOptions, listener: SplitListener) {
    this.#options = options;
    this.#listener = listener;
    const header = toTraceHeader(options.spec);
    if (header === undefined) throw new Error(`invalid name of a spec: ${options.spec}`);
    this.#assigner = new RunAssigner<RunState>(options, {
      create: (name, lossBefore) => new RunState(this.runs.length, { name, lossBefore }, header),
      add: (entry, run) => {
        listener.entry(entry, run);
        if (run === undefined) return;
        if (this.#assigner.sharedLoss === undefined) run.entriesBeforeLoss += 1;
        this.#advance(entry, run);
      },
      addSharedLoss: (loss, run) => this.#advance(loss, run),
    });
  }

  get runs(): readonly SplitRun[] {
    return this.#assigner.runs;
  }

  /** Whether the log has too many runs, which `end` reports. */
  get isFull(): boolean {
    return this.#assigner.isFull;
  }

  get unassignedLoss(): string | undefined {
    return this.#assigner.unassignedLoss;
  }

  push(batch: LogBatch): void {
    // A late record of any run shows that the records lost earlier may have been late too.
    if (!this.#mayBeLate && (this.#mayBeLate = this.#options.mayBeLate?.() === true))
      for (const run of this.#assigner.runs)
        if (run.gap !== undefined && !run.isHeld) this.#hold(run, "late");
    this.#assigner.push(batch);
  }

  /** Returns whether everything reported so far is right for a log that ends here. */
  isConfirmed(): boolean {
    return this.#assigner.isConfirmed();
  }

  /**
   * Checks what was assumed about the whole log. If it is not confirmed, discard all results and pass the same entries
   * to a new splitter with these `facts`. The third pass, at the latest, is confirmed. Problems: CFG073.
   */
  end(): Result<{ readonly facts: LogFacts; readonly isConfirmed: boolean }> {
    const { problems } = this.#assigner;
    const isConfirmed = this.isConfirmed();
    if ((isConfirmed || this.isFull) && problems.length > 0) return failure(...problems);
    return success({ facts: this.#assigner.facts(), isConfirmed });
  }

  /** Builds the traces of any run, one for each file in which it has steps, from the entries that the listener has received for it. */
  buildRun(
    run: SplitRun,
    ownEntries: readonly LogEntry[],
    context?: ReaderContext,
  ): Result<readonly Trace[]> {
    const { sharedLoss, runs } = this.#assigner;
    const position = runs[run.index]?.entriesBeforeLoss ?? 0;
    const all = sharedLoss === undefined ? ownEntries : ownEntries.toSpliced(position, 0, sharedLoss);
    const entries =
      context?.hasLateEntries === true
        ? all.toSorted((left, right) => left.location.line - right.location.line)
        : all;
    const { file, spec, lines } = this.#options;
    return buildRunTraces(
      { name: run.name, lossBefore: run.lossBefore, entries },
      { ...context, file, spec, lines },
    );
  }

  #advance(entry: LogEntry, run: RunState): void {
    const reason = run.isHeld ? undefined : this.#accept(entry, run);
    if (reason !== undefined) this.#hold(run, reason);
  }

  #hold(run: RunState, reason: SplitReason): void {
    run.isHeld = true;
    this.#listener.hold(run, reason);
  }

  /** Passes on the step or gap of an entry, or returns why the run must be held. */
  #accept(entry: LogEntry, run: RunState): SplitReason | undefined {
    const { event = NO_EVENT, gapReason, location } = entry;
    if (needsOtherLines(event) || (event.step ?? event.sent ?? event.late ?? location.file) !== undefined)
      return reasonOfFields(event);
    const isTraceLine = gapReason !== undefined || isStep(event);
    if (!acceptOrder(event, isTraceLine, run)) return "order";
    if (!acceptId(event, run)) return "needs";
    if (event.constants !== undefined && !this.#acceptConstants(event.constants, run)) return "lateConstants";
    if (gapReason === undefined) return isTraceLine ? this.#acceptStep(entry, run) : undefined;
    if (this.#options.mayBeLate?.() === true) return "late";
    if (run.gap !== undefined) return undefined;
    const gap = { line: location.line, reason: gapReason.slice(0, MAX_REASON_LENGTH), skipped: 0 };
    run.gap = run.name === undefined ? gap : { file: this.#options.file, ...gap };
    if (!this.#isInLineOrder(run)) return "skew";
    this.#listener.gap(run);
    return undefined;
  }

  #acceptStep(
    { event: step = NO_EVENT, location: { line }, printed, fallsAbove, isCut, isRepeat }: LogEntry,
    run: RunState,
  ): SplitReason | undefined {
    const { file, times = NO_TIME_USE } = this.#options;
    const { skew } = times;
    const event = toTraceEvent(step, run.steps + 1);
    if (event === undefined) return "invalid";
    if (run.steps > 0 && isInitialEvent(event)) return "restart";
    if ((printed ?? isCut ?? isRepeat ?? event.at) !== undefined)
      (run.watch ??= new ReadingWatch(times)).add(
        { line, event, printed, fallsAbove, isCut, isRepeat },
        step.order === undefined,
      );
    if (event.node !== undefined) run.firstNode ??= detached(event.node);
    if (run.gap !== undefined) {
      if (!skipAfterGap(event, run.gap, run)) return "restart";
      return this.#isInLineOrder(run) ? undefined : "skew";
    }
    if (skew !== undefined) (run.lineOrder ??= new LineOrder(skew)).add({ event });
    if (!this.#isInLineOrder(run)) return "skew";
    run.steps += 1;
    const located: LocatedEvent = run.name === undefined ? { line, event } : { file, line, event };
    const missingPredecessor = run.lossBefore && describeLossBefore(run.lossBefore, file);
    this.#listener.step(run, missingPredecessor === undefined ? located : { ...located, missingPredecessor });
    return undefined;
  }

  #isInLineOrder(run: RunState): boolean {
    return run.lineOrder === undefined || run.lineOrder.kindOf(run, this.#options.isLive) === "only";
  }

  #acceptConstants(constants: NonNullable<LogEvent["constants"]>, run: RunState): boolean {
    const known = run.header.constants ?? {};
    const added: [string, unknown][] = [];
    for (const [name, value] of Object.entries(constants)) {
      if (Object.hasOwn(known, name)) {
        if (!isEqualValue(known[name], value)) return false;
      } else if (value !== undefined) added.push([name, value]);
    }
    if (added.length === 0) return true;
    const header = toTraceHeader(this.#options.spec, { ...known, ...Object.fromEntries(added) });
    if (header === undefined || run.steps > 0) return false;
    const text = JSON.stringify(header);
    run.header = this.#headers.get(text) ?? structuredClone(header);
    this.#headers.set(text, run.header);
    return true;
  }
}

const NO_EVENT: LogEvent = {};
const NO_TIME_USE: TimeUse = { skew: undefined, hasDeadlines: false };

const reasonOfFields = ({ began, ended, step, late }: LogEvent): SplitReason => {
  if ((began ?? ended) !== undefined) return "operations";
  if (step !== undefined) return "step";
  return late === undefined ? "causality" : "late";
};

const acceptOrder = (event: LogEvent, isTraceLine: boolean, run: RunState): boolean => {
  const key = event.order === undefined ? undefined : sortKeyOf(event);
  // Sorting moves an entry without a key to the front, which matters unless the entry has no effect.
  if (key === undefined || key.length === 0)
    return run.lastKey === undefined || (!isTraceLine && (event.id ?? event.needs) === undefined);
  const isInOrder = run.lastKey === undefined || compareKeys(run.lastKey, key) <= 0;
  run.lastKey = key;
  return isInOrder;
};

const acceptId = ({ id, needs }: LogEvent, run: RunState): boolean => {
  if (needs !== undefined && needs !== run.lastId) return false;
  if (id === undefined) return true;
  run.lastId = typeof id === "string" ? detached(id) : id;
  if (!isNumericId(id)) return true;
  const mayRepeat = Number(id) <= run.highestId;
  run.highestId = Math.max(run.highestId, Number(id));
  return needs === undefined || !mayRepeat;
};

const skipAfterGap = (event: TraceEvent, gap: NonNullable<RunState["gap"]>, run: RunState): boolean => {
  gap.skipped += 1;
  for (const feature of unreadFeaturesOf(event, run.firstNode))
    if (gap.unread?.includes(feature) !== true) gap.unread = [...(gap.unread ?? []), feature];
  return run.steps > 0 || event.state === undefined;
};
