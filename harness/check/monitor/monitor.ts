import { TRACE_FORMAT, TRACE_VERSION } from "../../../traces/format/itf.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import type { HoldReason, PendingObligation } from "../checkReport.ts";
import type { Segment } from "../convert/composition.ts";
import type { LocatedCycle } from "../matcher/silentSteps.ts";
import type { Vocabulary } from "../matcher/vocabulary.ts";
import { toPendingObligations } from "../search/obligationOutput.ts";
import { elementsOf } from "../search/states.ts";
import { AdvanceClient, type MonitorSession } from "./advanceRequest.ts";
import { AnswerCache } from "./answerCache.ts";
import { firstDeadline } from "./deadlines.ts";
import { IdRenamer } from "./idRenamer.ts";
import { RunGroup, type MonitorParts } from "./runGroup.ts";
import { RunState, type MonitoredRun } from "./runState.ts";
import { restoreInstance } from "./slots.ts";
import { FactTable, type Counts, type StepTotals } from "./stepCounts.ts";

export type { MonitoredRun, MonitorSession };

export interface RunEvents {
  readonly run: MonitoredRun;
  readonly events: readonly LocatedEvent[];
}

export interface MonitorTotals extends StepTotals {
  /** The number of runs whose events can all be stuttering steps. */
  readonly idle: number;
  /** The number of runs whose logged start is an initial state of the spec. */
  readonly isStartInitial: number;
}

/**
 * Validates many sequential runs while their events arrive. It keeps the set of possible states of each run, and
 * remembers the answers of the search. docs/maintainers/search.md explains why that is sound. Calls must not overlap.
 */
export class Monitor {
  /** Whether events may be passed as they are logged, despite `values` in the config file. */
  readonly mapsValues: boolean;

  readonly #parts: MonitorParts;
  readonly #groups: RunGroup[] = [];
  /** The index of each group, by the JSON of its constants. */
  readonly #groupNumbers = new Map<string, number>();

  /** Returns false if the monitor would be unsure about every run. */
  static supports(spec: DeclaredSpec): boolean {
    return !isImpure(spec) && mapsValues(spec);
  }

  constructor(spec: DeclaredSpec, session: MonitorSession) {
    const cache = new AnswerCache(thresholds.answerCacheBytes);
    const facts = new FactTable();
    this.#parts = { spec, session, cache, facts, client: new AdvanceClient(spec, session, cache, facts) };
    this.mapsValues = mapsValues(spec);
  }

  /** With this vocabulary, a search or an explanation uses the module that the monitor has loaded. */
  get vocabulary(): Vocabulary | undefined {
    return this.#parts.client.vocabulary;
  }

  get cycles(): readonly LocatedCycle[] {
    return [...this.#parts.client.cycles.values()];
  }

  start(header: TraceHeader): MonitoredRun {
    const key = header.constants === undefined ? "{}" : JSON.stringify(header.constants);
    if (!this.#groupNumbers.has(key) && this.#groups.length < thresholds.monitorModules) {
      this.#groupNumbers.set(key, this.#groups.length);
      this.#groups.push(new RunGroup(this.#groups.length, header, this.#parts));
    }
    const run = new RunState(this.#groupNumbers.get(key) ?? -1);
    if (run.group < 0) run.stop = "unsure";
    return run;
  }

  /** Matches the next event of a run at once if the answer is in the cache. Otherwise it must be passed to `advance`. */
  takeKnown(monitored: MonitoredRun, located: LocatedEvent): boolean {
    const run = stateOf(monitored);
    return run.stop === undefined && this.#groups[run.group]?.takeKnown(run, located) === true;
  }

  /** Matches the next events of some runs, whose names must have been checked. Each run may occur once. */
  async advance(work: readonly RunEvents[]): Promise<void> {
    const cursors = work.map(({ run, events }) => ({
      run: stateOf(run),
      events,
      position: 0,
      limit: thresholds.questionEvents,
    }));
    for (const [group, members] of groupBy(cursors, ({ run }) => run.group))
      await this.#groups[group]?.advance(members);
  }

  /** Ends runs. Those that have not stopped afterward conform. */
  async end(runs: readonly MonitoredRun[], isComplete: boolean): Promise<void> {
    for (const [group, members] of groupBy(runs.map(stateOf), (run) => run.group))
      await this.#groups[group]?.end(members, isComplete);
  }

  /** Returns the time until which a run may have no further event, without a search. */
  firstDeadlineOf(run: MonitoredRun): number {
    return firstDeadline(stateOf(run), -Infinity);
  }

  /** Returns why the monitor has left a run to the search without rejecting it. */
  whyUnsure(monitored: MonitoredRun): HoldReason {
    if (isImpure(this.#parts.spec)) return "impure";
    return stateOf(monitored).group < 0 ? "manyConstants" : "undecided";
  }

  /** Returns the counts for one behaviour of each run that matches its first `matched` events. */
  totalsOf(runs: Iterable<MonitoredRun>): MonitorTotals {
    const counts: Counts = [];
    let idle = 0;
    let isStartInitial = 0;
    for (const monitored of runs) {
      const run = stateOf(monitored);
      run.addCountsTo(counts, this.#parts.facts);
      idle += Number(run.states.isIdle);
      isStartInitial += Number(run.isStartInitial);
    }
    return { ...this.#parts.facts.totals(counts, this.#parts.session.coverage), idle, isStartInitial };
  }

  /** Returns the obligations that are pending in a run that has ended. */
  pendingOf(run: MonitoredRun): readonly PendingObligation[] {
    const { ending, slots } = stateOf(run);
    const instances = elementsOf(elementsOf(ending?.[0]).at(-1));
    return toPendingObligations(
      instances.map((instance) => restoreInstance(instance, slots)),
      this.#parts.spec,
    );
  }

  /** Returns the states after `matched` events, from which a search can continue, or null if not all are known. */
  async statesOf(monitored: MonitoredRun): Promise<Segment["start"] | null> {
    const run = stateOf(monitored);
    if (run.matched === 0) return undefined;
    if (run.isBounded || run.states.timers.length > 0) return null;
    // The search would need the same mapping of values for the states and for the events.
    if (this.#parts.spec.declarations.values !== undefined) return null;
    return (await this.#groups[run.group]?.statesOf(run)) ?? null;
  }
}

const mapsValues = (spec: DeclaredSpec): boolean =>
  spec.declarations.values === undefined ||
  new IdRenamer(spec, { format: TRACE_FORMAT, version: TRACE_VERSION, spec: spec.model.rootModule })
    .mapsValues;

const stateOf = (run: MonitoredRun): RunState => {
  if (run instanceof RunState) return run;
  throw new Error("the run was not started by a monitor");
};
