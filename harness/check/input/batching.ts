import { FileChangedError, type EventCursor } from "../../../traces/traceFile.ts";
import type { Problem } from "../../../traces/problem.ts";
import { type TlaValue, canonicalText, fromItf } from "../../spec/value.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { expandEvent, groupSteps, type ComposedEvent, type Segment } from "./composition.ts";
import type { TraceSource } from "./source.ts";
import type { TraceHeader, TraceEvent } from "../../../traces/schema.ts";

/** Segments that one TLC run can follow together, each with its trace. */
export type Batch = ReadonlyMap<Segment, OpenTrace>;

/** A trace with events that are not in a segment yet. */
export interface OpenTrace {
  readonly source: TraceSource;
  /** Equal for traces that one run can judge together. */
  readonly key: string;
  readonly cursor: EventCursor;
  /** Events that were read but did not fit, each as its steps. */
  readonly held: readonly Steps[];
  /** Where the next segment starts; absent before the first. */
  readonly start: Segment["start"];
  /** The steps in a piece, if this trace needs shorter ones than others. */
  readonly maxEvents?: number;
}

type Steps = readonly ComposedEvent[];

/** What the batcher needs to know about a spec. */
type BatchedSpec = Pick<LoadedSpec, "modelValues" | "declarations">;

export interface BatchLimits {
  /** Size of a data module that SANY can read with the memory it has. */
  readonly maxBytes: number;
  /** Steps in one piece of a trace: each is a level of TLC's search. */
  readonly maxEvents: number;
  /** Bytes of trace files after which a batch is closed, so that all jobs have work. */
  readonly share: number;
}

/** Hands out batches until nothing is left. The next piece of a trace comes after the previous one was judged. */
export interface Batcher {
  /** Null when everything left depends on batches that are still being judged, or when nothing is left. */
  readonly take: () => Promise<Batch | null>;
  /** Continues the trace in these states. */
  readonly goOn: (trace: OpenTrace, start: NonNullable<OpenTrace["start"]>) => void;
  /** Hands out the events of a segment again, in shorter pieces. Returns false if it is short already. */
  readonly shorten: (segment: Segment, trace: OpenTrace) => boolean;
  /** Gives the segment its own batch once nothing else is left. */
  readonly postpone: (segment: Segment, trace: OpenTrace) => void;
  /** Of traces whose file changed after it was found valid. */
  readonly lost: readonly Problem[];
}

/** Takes traces as they come; those with other constants wait until there are enough of their kind. */
export const createBatcher = (
  sources: AsyncIterator<TraceSource>,
  spec: BatchedSpec,
  limits: BatchLimits,
): Batcher => {
  const waiting = createWaiting(sources, spec);
  const lost: Problem[] = [];
  const postponed: Batch[] = [];
  const lose = (error: unknown): undefined => {
    if (!(error instanceof FileChangedError)) throw error;
    lost.push(error.problem);
  };
  const take = async (): Promise<Batch | null> => {
    const key = await waiting.fullest();
    if (key === undefined) return postponed.shift() ?? null;
    const batch = new Map<Segment, OpenTrace>();
    const weigher = createWeigher();
    let bytes = 0;
    for (let trace = await waiting.next(key); trace !== undefined; trace = await waiting.next(key)) {
      // The search for an order needs all events of a run at once.
      const { maxEvents = limits.maxEvents } = trace;
      const own =
        trace.source.order === undefined
          ? { ...limits, maxEvents }
          : { maxBytes: Infinity, maxEvents: Infinity };
      const piece = await readPiece(trace, weigher, spec, own).catch(lose);
      if (piece === undefined) continue;
      const { taken, left, heavy } = piece;
      // A trace that makes the batch too heavy is cut if it is alone, and otherwise has to wait.
      if (heavy && batch.size > 0) {
        waiting.first({ ...trace, held: [...taken, ...left] });
        break;
      }
      const { file, header, order } = trace.source;
      const segment = { file, header, order, events: taken.flat(), start: trace.start };
      batch.set(left.length > 0 ? { ...segment, more: true } : segment, { ...trace, held: left });
      bytes += trace.source.bytes;
      if (bytes >= limits.share) break;
    }
    // All available traces may have been lost.
    return batch.size === 0 ? take() : batch;
  };
  const goOn: Batcher["goOn"] = (trace, start) => waiting.first({ ...trace, start });
  const shorten: Batcher["shorten"] = ({ events }, trace) => {
    if (events.length <= SHORT_PIECE) return false;
    const again = groupSteps(events).map(({ steps }) => steps);
    waiting.first({ ...trace, held: [...again, ...trace.held], maxEvents: Math.ceil(events.length / 16) });
    return true;
  };
  return { take, goOn, shorten, postpone: (...one) => void postponed.push(new Map([one])), lost };
};

/** If a piece of so many steps needs too much memory, a shorter one is unlikely to help. */
const SHORT_PIECE = 1000;

/** Waiting traces with other constants; small files wait in memory. */
const MAX_WAITING = 500;

/** Traces by their constants, read from the sources on demand. */
const createWaiting = (sources: AsyncIterator<TraceSource>, spec: BatchedSpec) => {
  const queues = new Map<string, OpenTrace[]>();
  let dry = false;
  const queueOf = ({ key }: OpenTrace): OpenTrace[] => {
    const queue = queues.get(key) ?? [];
    queues.set(key, queue);
    return queue;
  };
  const count = (): number => [...queues.values()].reduce((sum, queue) => sum + queue.length, 0);
  const add = (source: TraceSource): void => {
    const key = constantsKey(source.header, spec);
    const trace = { source, key, cursor: source.read(), held: [], start: source.begun?.start };
    queueOf(trace).push(trace);
  };
  const readOn = async (): Promise<void> => {
    const source = await sources.next();
    if (source.done === true) dry = true;
    else add(source.value);
  };
  /** The kind with the most waiting traces; undefined when none are left. */
  const fullest = async (): Promise<string | undefined> => {
    while (!dry && count() === 0) await readOn();
    const [most] = [...queues].toSorted(([, left], [, right]) => right.length - left.length);
    return most === undefined || most[1].length === 0 ? undefined : most[0];
  };
  /** The next trace of a kind; reads more to find one as long as few of other kinds are waiting. */
  const next = async (key: string): Promise<OpenTrace | undefined> => {
    for (;;) {
      const trace = queues.get(key)?.shift();
      if (trace !== undefined || dry || count() > MAX_WAITING) return trace;
      await readOn();
    }
  };
  return { fullest, next, first: (trace: OpenTrace) => void queueOf(trace).unshift(trace) };
};

interface Piece {
  readonly taken: readonly Steps[];
  /** The first event that does not fit, and others that were already read. */
  readonly left: readonly Steps[];
  /** Whether the batch is too heavy, rather than the piece too long. */
  readonly heavy: boolean;
}

/** The events that fit: at least one, because an event cannot be cut. */
const readPiece = async (
  { held, cursor, start = [] }: OpenTrace,
  weigher: Weigher,
  { declarations }: BatchedSpec,
  limits: Omit<BatchLimits, "share">,
): Promise<Piece> => {
  const rest = held.values();
  /** First what was held back, then the rest of the trace. */
  const next = async (): Promise<Steps | undefined> => {
    const known = rest.next();
    if (known.done !== true) return known.value;
    const located = await cursor.next();
    return located && expandEvent(located, declarations);
  };
  weigher.addStart(start);
  const taken: Steps[] = [];
  let count = 0;
  for (let steps = await next(); steps !== undefined; steps = await next()) {
    const heavy =
      limits.maxBytes < Infinity && steps.reduce((_, { event }) => weigher.add(event), 0) > limits.maxBytes;
    if (taken.length > 0 && (heavy || count + steps.length > limits.maxEvents))
      return { taken, left: [steps, ...rest], heavy };
    taken.push(steps);
    count += steps.length;
  }
  return { taken, left: [], heavy: false };
};

/** Equal for traces that one TLC run can judge together: they have the same constants. */
const constantsKey = (
  { constants = {} }: TraceHeader,
  { modelValues }: Pick<LoadedSpec, "modelValues">,
): string =>
  Object.entries(constants)
    .map(([name, value]) => `${name} = ${canonicalText(fromItf(value, modelValues))}`)
    .sort()
    .join("; ");

type Weigher = ReturnType<typeof createWeigher>;

/**
 * Predicts the size of a batch's data module; SANY needs about 200 times as much memory to read it. Every distinct value,
 * argument vector and event is written once (tables.ts), and each use of it as a number.
 */
export const createWeigher = () => {
  const texts = new Map<string, number>();
  const rows = new Set<string>();
  let bytes = 0;
  const number = (name: string, value: unknown): number => {
    const text = `${name} ${JSON.stringify(value)}`;
    const known = texts.get(text);
    if (known !== undefined) return known;
    bytes += text.length + CELL;
    texts.set(text, texts.size);
    return texts.size - 1;
  };
  /** Returns the total bytes, including this event. */
  const add = ({ action = "", args, state = {} }: TraceEvent): number => {
    const parts = Object.entries(state).map(([name, value]) => number(name, value));
    const row = `${action} ${args === undefined ? "" : number(action, args)} ${parts.join(" ")}`;
    bytes += rows.has(row) ? NUMBER : ROW;
    rows.add(row);
    return bytes;
  };
  const addStart = (states: readonly (readonly TlaValue[])[]): void => {
    for (const value of states.flat()) bytes += canonicalText(value).length;
  };
  return { add, addStart };
};

/** Overhead of a value in a generated module, of a new event, and of another use of an event. */
const [CELL, ROW, NUMBER] = [24, 60, 7];
