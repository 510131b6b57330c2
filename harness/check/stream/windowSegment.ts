import path from "node:path";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import { idsOf, keepReferences } from "../../../traces/ordering/unloggedPredecessors.ts";
import { success, type Problem, type Result } from "../../../traces/problem.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { expandTrace, type Segment } from "../convert/composition.ts";
import { mergeOptionsFor } from "../assemble/mergedRuns.ts";
import type { CostMeter } from "../decide/validationResult.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { validateBatch, type BatchSession } from "../schedule/batches.ts";
import type { ReadLogs } from "../read/run.ts";

/**
 * A batch of events from the logs of a run, with its start states. Without `start`, it starts in the initial
 * states.
 */
export interface WindowSegment {
  /** The events, in the chunks in which they were read. Each chunk comes from one log, and has no gap. */
  readonly chunks: readonly Trace[];
  readonly start: Segment["start"];
  /** The number of events that precede the segment. */
  readonly eventOffset: number;
}

/**
 * The context from earlier segments: the header of each log, and the ids of events that are already
 * validated.
 */
interface SegmentContext extends Pick<ReadLogs, "checkRun"> {
  readonly headers: ReadonlyMap<string, TraceHeader>;
  readonly ids: ReadonlySet<string>;
}

interface WindowSegmentResult {
  /** Undefined if the events cannot be merged into a causal order. */
  readonly segmentResult: SegmentResult | undefined;
  readonly problems: readonly Problem[];
  /** Set if some event follows one that is in no log yet. */
  readonly gap?: Trace["gap"];
}

/**
 * Validates a segment in an interleaving that matches, or else in the one with the longest matching prefix.
 */
export const validateWindowSegment = async (
  windowSegment: WindowSegment,
  context: SegmentContext,
  spec: DeclaredSpec,
  session: BatchSession & { readonly meter: CostMeter },
): Promise<WindowSegmentResult> => {
  const merged = mergeChunks(windowSegment, context, spec);
  if (!merged.ok) return { segmentResult: undefined, problems: merged.problems };
  const { gap } = merged.value;
  if (gap !== undefined) return { segmentResult: undefined, problems: [], gap };
  const { declarations } = spec;
  // A segment may have events of one log only, but its deadlines compare them with the clocks of the others.
  const hasUnrelatedClocks = context.headers.size > 1 && declarations.skew === undefined;
  const searchSpec = hasUnrelatedClocks
    ? { ...spec, declarations: { ...declarations, skew: Infinity } }
    : spec;
  const runDir = path.join(session.runDir, "window");
  const validate = async (segment: Segment): Promise<WindowSegmentResult> => {
    const { results, problems, runs } = await validateBatch([segment], searchSpec, { ...session, runDir });
    session.meter.runs += runs;
    return { segmentResult: results[0], problems };
  };
  const run = { ...expandTrace(merged.value, spec), start: windowSegment.start };
  if (run.order === undefined || isTotalOrder(run.order))
    return validate({ ...run, order: undefined, hasNextSegment: true });
  // The next segment starts from the end states of one matching interleaving.
  const interleaved = await validate(run);
  if (interleaved.segmentResult?.outcome !== "accepted") return interleaved;
  const { trace, swapped } = interleaved.segmentResult;
  const { segmentResult, problems } = await validate({ ...trace, hasNextSegment: true });
  return { segmentResult: segmentResult && { ...segmentResult, swapped }, problems };
};

/** Merges the chunks of all logs into one trace, dropping references to events that are already validated. */
const mergeChunks = (
  { chunks, eventOffset }: WindowSegment,
  { headers, ids, checkRun }: SegmentContext,
  spec: DeclaredSpec,
): Result<Trace> => {
  const allEvents = chunks.flatMap((chunk) => chunk.events);
  const localIds = new Set(allEvents.flatMap(({ event }) => idsOf(event)));
  const nodes = new Set(allEvents.map(({ event }) => event.node));
  const isUnvalidated = (id: string): boolean => localIds.has(id) || !ids.has(id);
  const dropOldReferences = (located: LocatedEvent): LocatedEvent =>
    keepReferences(located, isUnvalidated, nodes);
  const logs = [...headers].flatMap(([file, header]) => {
    const logChunks = chunks.filter((chunk) => chunk.file === file);
    const events = logChunks.flatMap((chunk) => chunk.events).map(dropOldReferences);
    return logChunks.length === 0 ? [] : { file, header, events };
  });
  const merged = mergeTraces(logs, spec.declarations.skew, undefined, {
    ...mergeOptionsFor(spec),
    checkRun,
  });
  if (!merged.ok) return merged;
  const renumbered = merged.value.events.map((located) => ({
    ...located,
    event: { ...located.event, seq: located.event.seq + eventOffset },
  }));
  return success({ ...merged.value, events: renumbered });
};
