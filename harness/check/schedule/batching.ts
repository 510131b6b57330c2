import { slicesOf } from "../../../traces/table/eventTable.ts";
import { canonicalText, fromItf } from "../../spec/values/value.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { AuthoredSpec } from "../convert/authoredForms.ts";
import { expandEvent, type ExpandedStep, type Segment, isInitialStep } from "../convert/composition.ts";
import { SizeEstimator } from "./sizeEstimator.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/** Segments that one TLC run can validate together, each mapped to its trace. */
export type Batch = ReadonlyMap<Segment, PendingTrace>;

/** A trace with events that have not been assigned to a segment yet. */
export interface PendingTrace {
  readonly source: TraceSource;
  /** Traces with equal keys can share a TLC run. */
  readonly key: string;
  /** The index of the first event of the segment, and of the first event after it. Before its batch, they are equal. */
  readonly from: number;
  readonly to: number;
  /** The start states of the next segment. Absent for a segment that starts in the initial states. */
  readonly start: Segment["start"];
  /** The maximum number of steps per segment, if this trace needs shorter segments than the default. */
  readonly maxSteps?: number;
}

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
}

/** Creates a batcher that reads traces on demand. Traces with different constants wait for a later batch. */
export const createBatcher = (
  sources: AsyncIterator<TraceSource>,
  spec: BatchedSpec,
  limits: BatchLimits,
): Batcher => {
  const queues = createTraceQueues(sources, spec);
  const postponed: Batch[] = [];
  const take = async (): Promise<Batch | null> => {
    const key = await queues.longestQueueKey();
    if (key === undefined) return postponed.shift() ?? null;
    const batch = new Map<Segment, PendingTrace>();
    const estimator = new SizeEstimator();
    let bytes = 0;
    for (let trace = await queues.next(key); trace !== undefined; trace = await queues.next(key)) {
      // The search for an interleaving needs all events of a run at once.
      const { maxSteps = limits.maxSteps } = trace;
      const segmentLimits =
        trace.source.order === undefined
          ? { ...limits, maxSteps }
          : { maxBytes: Infinity, maxSteps: Infinity };
      const { steps, to, isOversized } = readSegment(trace, estimator, spec, segmentLimits);
      // A trace that makes the batch too large is split if it is the only one. Otherwise it waits for the
      // next batch.
      if (isOversized && batch.size > 0) {
        queues.requeue(trace);
        break;
      }
      const segment = toSegment(trace, steps, spec);
      batch.set(to < trace.source.table.length ? { ...segment, hasNextSegment: true } : segment, {
        ...trace,
        to,
      });
      bytes += trace.source.bytes;
      if (bytes >= limits.bytesPerJob) break;
    }
    return batch;
  };
  const resume: Batcher["resume"] = (trace, start) => queues.requeue({ ...trace, from: trace.to, start });
  const shorten: Batcher["shorten"] = ({ events }, trace) => {
    if (events.length <= MIN_SEGMENT_STEPS) return false;
    queues.requeue({ ...trace, to: trace.from, maxSteps: Math.ceil(events.length / 16) });
    return true;
  };
  const postpone: Batcher["postpone"] = (...entry) => void postponed.push(new Map([entry]));
  return { take, resume, shorten, postpone };
};

const toSegment = (
  { source, start }: PendingTrace,
  events: readonly ExpandedStep[],
  spec: BatchedSpec,
): Segment => {
  const { file, header, order, gap, endTime } = source;
  // Anything may have happened after a gap.
  const isComplete = spec.declarations.complete && gap === undefined;
  return {
    file,
    header,
    order,
    isComplete,
    events,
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
      from: 0,
      to: 0,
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
  readonly steps: readonly ExpandedStep[];
  /** The index of the first event that exceeds the limits, or the length of the trace. */
  readonly to: number;
  /** Whether the limit reached was the batch's size rather than the segment's length. */
  readonly isOversized: boolean;
}

/** Reads events up to the limits. Always takes at least one event, because an event cannot be split. */
const readSegment = (
  { source, from, start = [] }: PendingTrace,
  estimator: SizeEstimator,
  spec: BatchedSpec,
  { maxBytes, maxSteps }: Omit<BatchLimits, "bytesPerJob">,
): SegmentSlice => {
  estimator.addStart(start);
  const steps: ExpandedStep[] = [];
  let to = from;
  for (const slice of slicesOf(source.table, from))
    for (const located of slice) {
      const own = expandEvent(located, spec);
      if (maxBytes < Infinity) for (const { event } of own) estimator.add(event);
      const isOversized = estimator.bytes > maxBytes;
      // The Init events of a logged start give one state together.
      const isStart = spec.declarations.start !== undefined && own.some((step) => isInitialStep(step, spec));
      if (to > from && !isStart && (isOversized || steps.length + own.length > maxSteps))
        return { steps, to, isOversized };
      for (const step of own) steps.push(step);
      to += 1;
    }
  return { steps, to, isOversized: false };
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
