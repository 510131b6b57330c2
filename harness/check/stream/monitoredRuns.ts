import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { Problem } from "../../../traces/problem.ts";
import { limitHeapGrowth, setV8Flag } from "../../common/heapGrowth.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { checkEventNames, checkHeaderNames } from "../convert/checkNames.ts";
import { withListsAsSets } from "../convert/listsAsSets.ts";
import { checkStart, startWarnings } from "../convert/loggedStart.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import { Monitor, type MonitorSession, type RunEvents } from "../monitor/monitor.ts";
import type { RunPart, StreamRun } from "./runTable.ts";

/** The number of steps from a rejected one on that are kept, so that the explanation can try corrections. */
const KEPT_STEPS = 20;

const LARGE_BATCH_STEPS = 2000;

/** Only the first steps of a log wait for the monitor, but V8 would conclude from them that all steps live long. */
const keepHeapSmall = (): void => {
  setV8Flag("--no-allocation-site-pretenuring");
  limitHeapGrowth();
};

/** Passes the steps of sequential runs to the monitor: at once if it knows the answer, and otherwise in batches. */
export class MonitoredRuns {
  readonly monitor: Monitor;
  /** The statistics of all steps that were added. */
  readonly stats = createStatsCollector();
  /** What the logged starts assume, by its text. */
  readonly assumptions = new Map<string, Problem>();
  /** The number of steps that wait for `advance`. */
  waitingSteps = 0;
  /** The longest time from the first step of a run to another. It is only measured for deadlines. */
  longestRun = 0;
  readonly #spec: DeclaredSpec;
  readonly #hasDeadlines: boolean;
  /** The header for the monitor, or null if it is invalid. */
  readonly #headers = new WeakMap<TraceHeader, TraceHeader | null>();
  #hasRun = false;
  #waiting: StreamRun[] = [];
  /** The runs that have advanced since the last call of `advance`, if its caller wants to know them. */
  #advanced: Set<StreamRun> | undefined;

  constructor(spec: DeclaredSpec, session: MonitorSession) {
    this.#spec = spec;
    this.#hasDeadlines = spec.declarations.deadlines !== undefined;
    this.monitor = new Monitor(spec, session);
  }

  /** Holds the run instead if the step is invalid, so that validating the whole run reports the problem. */
  add(part: RunPart, located: LocatedEvent): void {
    const { run, log } = part;
    run.monitored ??= this.#start(part, located);
    if (run.monitored === undefined || checkEventNames(log, located, this.#spec).length > 0) {
      run.hold = "invalid";
      return;
    }
    this.stats.addLoggedEvent(located, this.#spec.declarations);
    const { at } = located.event;
    if (at !== undefined && this.#hasDeadlines)
      this.longestRun = Math.max(this.longestRun, at - (run.firstTime ??= at));
    if (run.monitored.stop !== undefined) return;
    // A step that waits is likely to outlive the young generation of the heap, which costs time and memory.
    if (run.steps === undefined && this.monitor.takeKnown(run.monitored, located)) {
      this.#advanced?.add(run);
      return;
    }
    if (run.steps === undefined) this.#waiting.push(run);
    (run.steps ??= []).push(located);
    this.waitingSteps += 1;
    if (this.waitingSteps === LARGE_BATCH_STEPS) keepHeapSmall();
  }

  /** Validates the waiting steps. Calls `onAdvanced` for each run that has had steps since the last call. */
  async advance(onAdvanced?: (run: StreamRun) => void): Promise<void> {
    const advanced = this.#advanced;
    this.#advanced = onAdvanced && new Set();
    const work: (RunEvents & { readonly owner: StreamRun; readonly matched: number })[] = [];
    for (const owner of this.#waiting) {
      const { monitored: run, steps: events = [], hold } = owner;
      owner.steps = undefined;
      if (run !== undefined && hold === undefined) work.push({ owner, run, events, matched: run.matched });
    }
    this.#waiting = [];
    this.waitingSteps = 0;
    if (work.length > 0) await this.monitor.advance(work);
    for (const { owner, run, events, matched } of work) {
      const index = run.matched - matched;
      if (run.stop === "rejected" && index >= 0) owner.steps = events.slice(index, index + KEPT_STEPS);
      advanced?.delete(owner);
      onAdvanced?.(owner);
    }
    for (const run of advanced ?? []) if (run.hold === undefined) onAdvanced?.(run);
  }

  /** Returns Infinity unless the monitor has matched all steps of the run, and a deadline is running. */
  firstDeadlineOf({ monitored, hold }: StreamRun): number {
    const isMatched = monitored !== undefined && (hold ?? monitored.stop) === undefined;
    return isMatched ? this.monitor.firstDeadlineOf(monitored) : Infinity;
  }

  /** Ends those of the runs that the monitor has, and returns the ones that it accepts. */
  async end(runs: readonly StreamRun[], isComplete: boolean): Promise<readonly StreamRun[]> {
    await this.advance();
    const sequential = runs.filter(({ hold }) => hold === undefined);
    for (const hasGap of [false, true]) {
      const selected = sequential.filter(({ parts }) => (parts[0]?.split.gap !== undefined) === hasGap);
      const monitored = selected.flatMap((run) => run.monitored ?? []);
      await this.monitor.end(monitored, isComplete && !hasGap);
    }
    // A run that starts with a gap has nothing to match.
    const isEmptyGap = ({ parts: [part] }: StreamRun): boolean =>
      part?.split.gap !== undefined && this.headerOf(part) !== null;
    return sequential.filter((run) => (run.monitored ? run.monitored.stop === undefined : isEmptyGap(run)));
  }

  /** Returns the header of a sequential run as the search needs it, or null if it is invalid. */
  headerOf({ log, split: { header } }: RunPart): TraceHeader | null {
    if (!this.#headers.has(header)) {
      const trace = { file: log.file, header, events: [] };
      const converted = log.hasPlainLists ? withListsAsSets(trace, this.#spec).header : header;
      this.#headers.set(header, checkHeaderNames(trace, this.#spec).length === 0 ? converted : null);
    }
    return this.#headers.get(header) ?? null;
  }

  #start(part: RunPart, first: LocatedEvent): StreamRun["monitored"] {
    const header = this.headerOf(part);
    if (header === null) return undefined;
    if (this.#spec.declarations.start !== undefined) {
      if (checkStart({ file: part.log.file, events: [first] }, this.#spec).length > 0) return undefined;
      for (const warning of startWarnings([first], this.#spec))
        this.assumptions.set(warning.message, warning);
    }
    if (this.#hasRun) this.stats.dropContent();
    this.#hasRun = true;
    return this.monitor.start(header);
  }
}
