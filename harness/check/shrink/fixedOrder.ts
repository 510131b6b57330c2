import path from "node:path";
import type { Trace } from "../../../traces/format/trace.ts";
import { hasLateEvents } from "../../../traces/ordering/lateEvents.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { validateTraces } from "../validateTraces.ts";
import type { ShrinkSession } from "./candidates.ts";
import { isDiverging } from "../result/validationResult.ts";

/**
 * Moves late events to their positions in the order with the longest matching prefix. Otherwise removing an event
 * would change how far the others can move.
 */
export const withFixedOrder = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  { total, ...session }: ShrinkSession,
): Promise<readonly Trace[]> => {
  const late = traces.filter(({ events, order }) => order === undefined && hasLateEvents(events));
  if (late.length === 0) return traces;
  const runDir = path.join(session.runDir, "order");
  const result = await validateTraces(late, spec, { ...session, runDir, includeLikelyCauses: false });
  total.runs += result.report.tlc.runs;
  const diverging = new Set(result.traces.filter(isDiverging).map(({ file }) => file));
  return traces.map((trace) => {
    const ordered = result.reordered.get(trace.file);
    if (ordered === undefined || !diverging.has(trace.file)) return trace;
    // `nodeSeq` numbers the lines, so it contradicts the new order.
    const events = ordered.events.map((located) => {
      const { nodeSeq: _, ...event } = located.event;
      return { ...located, event };
    });
    return { ...ordered, events };
  });
};
