import { FileChangedError, type EventCursor } from "../../../traces/files/traceFile.ts";
import type { Problem } from "../../../traces/problem.ts";
import { type TlaValue, canonicalText, fromItf } from "../../spec/values/value.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { AuthoredSpec } from "./authoredForms.ts";
import { expandEvent, groupSteps, type ExpandedStep, type Segment, isInitialStep } from "./composition.ts";
import type { TraceSource } from "./traceSource.ts";
import type { TraceHeader, TraceEvent } from "../../../traces/format/traceTypes.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/** Segments that one TLC run can validate together, each mapped to its trace. */
export type Batch = ReadonlyMap<Segment, PendingTrace>;

/** A trace with events that have not been assigned to a segment yet. */
export interface PendingTrace {
  readonly source: TraceSource;
  /** Traces with equal keys can share a TLC run. */
  readonly key: string;
  readonly cursor: EventCursor;
  /** Events that were read but left out of the previous segment, each expanded into its steps. */
  readonly buffered: readonly EventSteps[];
  /** The start states of the next segment. Absent for a segment that starts in the initial states. */
  readonly start: Segment["start"];
  /** The maximum number of steps per segment, if this trace needs shorter segments than the default. */
  readonly maxSteps?: number;
}

type EventSteps = readonly ExpandedStep[];

/** The parts of a spec that the batcher needs. */
type BatchedSpec = AuthoredSpec & Pick<LoadedSpec, "modelValues" | "shape">;

export interface BatchLimits {
  /** The limit on the estimated size of the events, which this process and TLC keep in memory. */
  readonly maxBytes: number;
  /** The maximum number of steps per segment. Each step is one level of TLC's search. */
  readonly maxSteps: number;
  /** One job's share of the input: the total size of trace files at which a batch is closed, so that every job gets work. */
  readonly bytesPerJob: number;
}

/**
 * Groups traces into batches. A trace's next segment becomes available once its previous segment has been
 * validated.
 */
export interface Batcher {
  /**
   * Returns the next batch. Returns null if no work is left, or if all remaining work depends on batches
   * still in progress.
   */
  readonly take: () => Promise<Batch | null>;
  /** Queues the trace's next segment, which starts in the given states. */
  readonly resume: (trace: PendingTrace, start: NonNullable<PendingTrace["start"]>) => void;
  /** Requeues the events of a segment as shorter segments. Returns false if the segment is already short. */
  readonly shorten: (segment: Segment, trace: PendingTrace) => boolean;
  /** Defers the segment until no other work is left, and then gives it a batch of its own. */
  readonly postpone: (segment: Segment, trace: PendingTrace) => void;
  /** Problems for trace files that changed after they were scanned. */
  readonly changedFiles: readonly Problem[];
}

/** Creates a batcher that reads traces on demand. Traces with different constants wait for a later batch. */
export const createBatcher = (
  sources: AsyncIterator<TraceSource>,
  spec: BatchedSpec,
  limits: BatchLimits,
): Batcher => {
  const queues = createTraceQueues(sources, spec);
  const changedFiles: Problem[] = [];
  const postponed: Batch[] = [];
  const reportChangedFile = (error: unknown): undefined => {
    if (!(error instanceof FileChangedError)) throw error;
    changedFiles.push(error.problem);
  };
  const take = async (): Promise<Batch | null> => {
    const key = await queues.longestQueueKey();
    if (key === undefined) return postponed.shift() ?? null;
    const batch = new Map<Segment, PendingTrace>();
    const estimator = createSizeEstimator();
    let bytes = 0;
    for (let trace = await queues.next(key); trace !== undefined; trace = await queues.next(key)) {
      // The search for an interleaving needs all events of a run at once.
      const { maxSteps = limits.maxSteps } = trace;
      const segmentLimits =
        trace.source.order === undefined
          ? { ...limits, maxSteps }
          : { maxBytes: Infinity, maxSteps: Infinity };
      const slice = await readSegment(trace, estimator, spec, segmentLimits).catch(reportChangedFile);
      if (slice === undefined) continue;
      const { taken, remaining, isOversized } = slice;
      // A trace that makes the batch too large is split if it is the only one. Otherwise it waits for the
      // next batch.
      if (isOversized && batch.size > 0) {
        queues.requeue({ ...trace, buffered: [...taken, ...remaining] });
        break;
      }
      const segment = toSegment(trace, taken, spec);
      batch.set(remaining.length > 0 ? { ...segment, hasNextSegment: true } : segment, {
        ...trace,
        buffered: remaining,
      });
      bytes += trace.source.bytes;
      if (bytes >= limits.bytesPerJob) break;
    }
    // The batch is empty if every available trace file has changed.
    return batch.size === 0 ? take() : batch;
  };
  const resume: Batcher["resume"] = (trace, start) => queues.requeue({ ...trace, start });
  const shorten: Batcher["shorten"] = ({ events }, trace) => {
    if (events.length <= MIN_SEGMENT_STEPS) return false;
    const regrouped = groupSteps(events).map(({ steps }) => steps);
    queues.requeue({
      ...trace,
      buffered: [...regrouped, ...trace.buffered],
      maxSteps: Math.ceil(events.length / 16),
    });
    return true;
  };
  const postpone: Batcher["postpone"] = (...entry) => void postponed.push(new Map([entry]));
  return { take, resume, shorten, postpone, changedFiles };
};

const toSegment = (
  { source, start }: PendingTrace,
  events: readonly EventSteps[],
  spec: BatchedSpec,
): Segment => {
  const { file, header, order, gap, endTime } = source;
  // Anything may have happened after a gap.
  const isComplete = spec.declarations?.complete && gap === undefined;
  return {
    file,
    header,
    order,
    isComplete,
    events: events.flat(),
    start,
    ...(gap === undefined && endTime && { endTime }),
  };
};

/** If a segment with this many steps runs out of memory, a shorter one is unlikely to help. */
const MIN_SEGMENT_STEPS = 1000;

/** Creates queues of traces, one per set of constants, that are filled from the sources on demand. */
const createTraceQueues = (sources: AsyncIterator<TraceSource>, spec: BatchedSpec) => {
  const queues = new Map<string, PendingTrace[]>();
  let isExhausted = false;
  const queueOf = ({ key }: PendingTrace): PendingTrace[] => {
    const queue = queues.get(key) ?? [];
    queues.set(key, queue);
    return queue;
  };
  const count = (): number => [...queues.values()].reduce((sum, queue) => sum + queue.length, 0);
  const add = (source: TraceSource): void => {
    const key = constantsKey(source.header, spec);
    const trace: PendingTrace = {
      source,
      key,
      cursor: source.read(),
      buffered: [],
      start: source.start ?? source.midRunStart?.start,
    };
    queueOf(trace).push(trace);
  };
  const readNextSource = async (): Promise<void> => {
    const source = await sources.next();
    if (source.done === true) isExhausted = true;
    else add(source.value);
  };
  /** Returns the key of the longest queue, or undefined if no traces are left. */
  const longestQueueKey = async (): Promise<string | undefined> => {
    while (!isExhausted && count() === 0) await readNextSource();
    const [longest] = [...queues].toSorted(([, left], [, right]) => right.length - left.length);
    return longest === undefined || longest[1].length === 0 ? undefined : longest[0];
  };
  /**
   * Returns the next trace with this key. Reads more sources to find one, unless too many other traces are
   * queued.
   */
  const next = async (key: string): Promise<PendingTrace | undefined> => {
    for (;;) {
      const trace = queues.get(key)?.shift();
      if (trace !== undefined || isExhausted || count() > thresholds.queuedTraces) return trace;
      await readNextSource();
    }
  };
  return {
    longestQueueKey,
    next,
    requeue: (trace: PendingTrace) => void queueOf(trace).unshift(trace),
  };
};

interface SegmentSlice {
  readonly taken: readonly EventSteps[];
  /** The first event that exceeds the limits, and any later events that were already read. */
  readonly remaining: readonly EventSteps[];
  /** Whether the limit reached was the batch's size rather than the segment's length. */
  readonly isOversized: boolean;
}

/** Reads events up to the limits. Always takes at least one event, because an event cannot be split. */
const readSegment = async (
  { buffered, cursor, start = [] }: PendingTrace,
  estimator: SizeEstimator,
  spec: BatchedSpec,
  limits: Omit<BatchLimits, "bytesPerJob">,
): Promise<SegmentSlice> => {
  const bufferedEvents = buffered.values();
  /** Returns the buffered events first, and then the rest of the trace. */
  const next = async (): Promise<EventSteps | undefined> => {
    const bufferedEvent = bufferedEvents.next();
    if (bufferedEvent.done !== true) return bufferedEvent.value;
    const located = await cursor.next();
    return located && expandEvent(located, spec);
  };
  estimator.addStart(start);
  const taken: EventSteps[] = [];
  let stepCount = 0;
  for (let steps = await next(); steps !== undefined; steps = await next()) {
    const isOversized =
      limits.maxBytes < Infinity && steps.reduce((_, { event }) => estimator.add(event), 0) > limits.maxBytes;
    // The Init events of a logged start give one state together.
    const isStart = spec.declarations?.start !== undefined && steps.some((step) => isInitialStep(step, spec));
    if (taken.length > 0 && !isStart && (isOversized || stepCount + steps.length > limits.maxSteps))
      return { taken, remaining: [steps, ...bufferedEvents], isOversized };
    taken.push(steps);
    stepCount += steps.length;
  }
  return { taken, remaining: [], isOversized: false };
};

/** Returns a key that is equal for traces with the same constants, which can share a TLC run. */
const constantsKey = (
  { constants = {} }: TraceHeader,
  { modelValues }: Pick<LoadedSpec, "modelValues">,
): string =>
  Object.entries(constants)
    .map(([name, value]) => `${name} = ${canonicalText(fromItf(value, modelValues))}`)
    .sort()
    .join("; ");

type SizeEstimator = ReturnType<typeof createSizeEstimator>;

/**
 * Creates an estimator for the size of a batch's request. Each distinct value, argument vector and event is sent
 * once (tables.ts) and referenced by number.
 */
export const createSizeEstimator = () => {
  const idByText = new Map<string, number>();
  const rows = new Set<string>();
  let bytes = 0;
  const intern = (name: string, value: unknown): number => {
    const text = `${name} ${JSON.stringify(value)}`;
    const existingId = idByText.get(text);
    if (existingId !== undefined) return existingId;
    bytes += text.length + VALUE_BYTES;
    idByText.set(text, idByText.size);
    return idByText.size - 1;
  };
  /** Adds an event and returns the new total in bytes. */
  const add = ({ action = "", args, state = {}, where }: TraceEvent): number => {
    const valueIds = Object.entries({ ...state, ...where }).map(([name, value]) => intern(name, value));
    const row = `${action} ${args === undefined ? "" : intern(action, args)} ${valueIds.join(" ")}`;
    bytes += rows.has(row) ? REFERENCE_BYTES : EVENT_BYTES;
    rows.add(row);
    return bytes;
  };
  const addStart = (states: readonly (readonly TlaValue[])[]): void => {
    for (const value of states.flat()) bytes += canonicalText(value).length;
  };
  return { add, addStart };
};

/** The overhead in bytes of a value in a request, of a distinct event, and of a repeated event. */
const [VALUE_BYTES, EVENT_BYTES, REFERENCE_BYTES] = [24, 60, 7];
