import { canonicalText } from "../../../traces/format/jsonValue.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { idsOf } from "../../../traces/ordering/unloggedPredecessors.ts";
import { REPEATED_LINE, UNCOMPARED_CLOCKS } from "../../../traces/ordering/readingDoubts.ts";
import { ReadingWatch } from "../../../traces/ordering/readingWatch.ts";
import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { countCompleteEvents } from "../convert/composition.ts";
import { checkRun, setsInitialState, startEvents, startWarnings } from "../convert/loggedStart.ts";
import { timeUseOf } from "../assemble/timeStats.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import {
  addDoubt,
  createTraceAccumulator,
  type TraceAccumulator,
  type TraceOutcome,
  type TraceSummary,
} from "../decide/traceOutcome.ts";
import type { CostMeter } from "../decide/validationResult.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import type { BatchSession } from "../schedule/batches.ts";
import { mismatchOf } from "../schedule/confirm/confirmReading.ts";
import { addRecent, OrderSummary } from "./windowOrder.ts";
import { validateWindowSegment, type WindowSegment } from "./windowSegment.ts";
import { checkLogClocks, CausalLinks } from "../assemble/logClocks.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { ReadLogs } from "../read/run.ts";

/** The number of events beyond which the window is not searched again for an event that must come earlier. */
const MAX_REORDERED_EVENTS = 5000;

export interface Location {
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

export type Attempt =
  | { readonly status: "matches" }
  /** Some events do not match, but a line that enables them may still arrive. */
  | { readonly status: "blocked"; readonly locations: readonly Location[] }
  /** The new events cannot be validated after the old ones. */
  | { readonly status: "unordered"; readonly reason: string };

type WindowSession = Omit<BatchSession, "coverage"> & { readonly meter: CostMeter };

interface MatchedSegment extends WindowSegment {
  readonly result: SegmentResult;
}

/**
 * Extends the witness of a long held run while the run grows, in bounded memory. New events are validated from the
 * states in which the earlier ones ended, or else together with the most recent ones in any order. If there is no
 * such extension, another order of older events may still match, so the caller validates the whole run.
 */
export class RunWindow {
  readonly #spec: DeclaredSpec;
  readonly #checkLogs: ReadLogs["checkRun"];
  readonly #segments: MatchedSegment[] = [];
  readonly #headers = new Map<string, TraceHeader>();
  readonly #ids = new Set<string>();
  readonly #start: LocatedEvent[] = [];
  readonly #stats = createStatsCollector();
  readonly #matched: OrderSummary;
  readonly #evicted: OrderSummary;
  readonly #summary: { -readonly [Key in keyof TraceSummary]: TraceSummary[Key] };
  readonly #accumulator: TraceAccumulator;
  readonly #watch: ReadingWatch;
  readonly #latestChunks = new Map<string, Trace>();
  readonly #links = new CausalLinks();

  constructor(spec: DeclaredSpec, checkLogs?: ReadLogs["checkRun"]) {
    this.#spec = spec;
    this.#checkLogs = checkLogs;
    this.#matched = new OrderSummary(spec.declarations.skew);
    this.#evicted = new OrderSummary(spec.declarations.skew);
    this.#watch = new ReadingWatch(timeUseOf(spec.declarations));
    const header = { format: "tla-trace", version: 1, spec: spec.model.rootModule } as const;
    this.#summary = { file: "", header, events: 0, stats: this.#stats.stats() };
    this.#accumulator = createTraceAccumulator(this.#summary, spec);
  }

  /** The number of events that have been matched. */
  get events(): number {
    return this.#summary.events;
  }

  /** Validates all events that have not been matched yet. Each chunk has those of one log. */
  async advance(chunks: readonly Trace[], session: WindowSession): Promise<Attempt> {
    const reason = this.#findObstacle(chunks);
    if (reason !== undefined) return { status: "unordered", reason };
    if (chunks.length === 0) return { status: "matches" };
    let locations: readonly Location[] = [];
    for (const segment of this.#segmentsFor(chunks)) {
      const { segmentResult: result, problems, gap } = await this.#validate(segment, session);
      if (result?.outcome === "accepted") {
        this.#commit(chunks, { ...segment, result });
        return { status: "matches" };
      }
      locations = result?.trace.events.slice(Math.max(0, result.matched)) ?? (gap ? [gap] : problems);
    }
    return { status: "blocked", locations };
  }

  /**
   * Adds events that are blocked, with an explanation, if the run has only one order. The window then has all states
   * that the run can be in, so a mismatch is a divergence. Returns whether it did.
   */
  async reject(chunks: readonly Trace[], session: WindowSession): Promise<boolean> {
    const segment = this.#findObstacle(chunks) === undefined ? this.#segmentsFor(chunks).at(-1) : undefined;
    for (const chunk of chunks) this.#matched.add(chunk);
    if (segment === undefined || this.#matched.hasOtherOrders()) return false;
    const { segmentResult: result } = await this.#validate(segment, session);
    if (result !== undefined) this.#commit(chunks, { ...segment, result });
    return result !== undefined;
  }

  /** Returns why the matched events are no witness for the logs as they are. */
  findDoubt(): string | undefined {
    const node = this.#matched.findMissingNode();
    return node && `no log has the events of ${JSON.stringify(node)} that vector clocks include`;
  }

  /** Returns the outcome of the events that were added, if there are any. The window cannot be used afterwards. */
  finish(): { readonly outcome: TraceOutcome; readonly warnings: readonly Problem[] } | undefined {
    if (this.#segments.length === 0) return undefined;
    for (const { result } of this.#segments.splice(0)) this.#accumulate(result);
    this.#summary.stats = this.#stats.stats();
    const searched = this.#accumulator.outcome();
    const hasSeveralLogs = this.#headers.size > 1;
    const comparesLogs = !hasSeveralLogs || this.#spec.declarations.skew !== undefined;
    const outcome = this.#watch
      .doubts(mismatchOf(searched))
      .map((doubt) =>
        comparesLogs || doubt.message === REPEATED_LINE.message ? doubt : { ...doubt, ...UNCOMPARED_CLOCKS },
      )
      .reduce(addDoubt, searched);
    return { outcome, warnings: outcome.isStartInitial ? [] : startWarnings(this.#start, this.#spec) };
  }

  #accumulate(result: SegmentResult): void {
    this.#accumulator.add(result);
    for (const step of result.trace.events)
      this.#watch.add(step, step.tookEffect !== false && step.isSorted !== true);
  }

  #findObstacle(chunks: readonly Trace[]): string | undefined {
    for (const chunk of chunks) if (chunk.events.length > 0) this.#latestChunks.set(chunk.file, chunk);
    this.#links.addTraces(chunks);
    const { declarations } = this.#spec;
    const [refusal] = checkLogClocks([...this.#latestChunks.values()], declarations, this.#links);
    if (refusal !== undefined) return refusal.message;
    for (const chunk of chunks) {
      const [problem] = checkRun(chunk, this.#spec);
      const earlier = this.#headers.get(chunk.file);
      if (problem !== undefined || chunk.gap !== undefined) return problem?.message ?? chunk.gap?.reason;
      if (earlier !== undefined && chunk.events.some((located) => setsInitialState(located, this.#spec)))
        return "a log sets the initial state again";
      if (earlier !== undefined && hasOtherConstants(chunk.header, earlier))
        return "a log gave a constant after its first events";
      if (chunk.events.some(({ event }) => event.nodeSeq !== undefined) && this.#hasSplitNode(chunks))
        return "nodeSeq orders the events of several files";
    }
    const fixed =
      this.events - (this.#segments[0]?.eventOffset ?? 0) > MAX_REORDERED_EVENTS
        ? this.#matched
        : this.#evicted;
    return chunks.some((chunk) => fixed.isPrecededBy(chunk))
      ? "a line was read long after a later step"
      : undefined;
  }

  /** The first segment is validated whole, so it may have such a node. */
  #hasSplitNode(chunks: readonly Trace[]): boolean {
    return this.#segments.length > 0 && this.#matched.hasSplitNode(chunks);
  }

  /** Returns the segments to try: the new events alone if they may come last, and then together with the window. */
  #segmentsFor(chunks: readonly Trace[]): readonly WindowSegment[] {
    const alone = { chunks, start: this.#segments.at(-1)?.result.finalStates, eventOffset: this.events };
    const [first] = this.#segments;
    if (first === undefined) return [alone];
    const together = {
      chunks: [...this.#segments.flatMap((segment) => segment.chunks), ...chunks],
      start: first.start,
      eventOffset: first.eventOffset,
    };
    return chunks.some((chunk) => this.#matched.isPrecededBy(chunk)) ? [together] : [alone, together];
  }

  #validate(segment: WindowSegment, session: WindowSession) {
    const headers = new Map(this.#headers);
    for (const { file, header } of segment.chunks) if (!headers.has(file)) headers.set(file, header);
    return validateWindowSegment(
      segment,
      { headers, ids: this.#ids, checkRun: this.#checkLogs },
      this.#spec,
      {
        ...session,
        coverage: undefined,
      },
    );
  }

  #commit(chunks: readonly Trace[], segment: MatchedSegment): void {
    const segments = this.#segments;
    if (segment.chunks.length > chunks.length) segments.length = 0;
    segments.push(segment);
    this.#summary.events = segment.eventOffset + countCompleteEvents(segment.result.trace.events);
    for (const chunk of chunks) {
      if (!this.#headers.has(chunk.file)) this.#headers.set(chunk.file, chunk.header);
      this.#matched.add(chunk);
      this.#start.push(...startEvents(chunk.events, this.#spec));
      for (const located of chunk.events) this.#stats.addLoggedEvent(located, this.#spec.declarations);
      addRecent(
        this.#ids,
        chunk.events.flatMap(({ event }) => idsOf(event)),
      );
    }
    while (
      segments.length > 1 &&
      segment.eventOffset - (segments[1]?.eventOffset ?? 0) > thresholds.windowEvents
    )
      for (const evicted of segments.splice(0, 1)) {
        this.#accumulate(evicted.result);
        for (const chunk of evicted.chunks) this.#evicted.add(chunk);
      }
  }
}

const hasOtherConstants = (
  { constants = {} }: TraceHeader,
  { constants: earlier = {} }: TraceHeader,
): boolean => canonicalText({ ...earlier, ...constants }) !== canonicalText(earlier);
