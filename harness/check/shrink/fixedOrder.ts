import path from "node:path";
import type { Trace } from "../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { validateTraces } from "../validateTraces.ts";
import type { ShrinkSession } from "./candidates.ts";
import { isDiverging } from "../result/validationResult.ts";

/**
 * Puts the events of a log that allows several orders in the one with the longest matching prefix. Otherwise
 * removing an event would change how far the others can move.
 */
export const withFixedOrder = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  { total, ...session }: ShrinkSession,
): Promise<readonly Trace[]> => {
  const unordered = traces.filter(({ needsMerge }) => needsMerge);
  if (unordered.length === 0) return traces;
  const runDir = path.join(session.runDir, "order");
  const result = await validateTraces(unordered, spec, { ...session, runDir, includeLikelyCauses: false });
  total.runs += result.report.tlc.runs;
  // A run with an unmet obligation is not shrunk, and may need its times.
  const mismatches = result.traces.filter(
    (trace) => isDiverging(trace) && !trace.outcome.report.divergence?.unmet,
  );
  const diverging = new Set(mismatches.map(({ file }) => file));
  return traces.map((trace) => {
    const ordered = result.reordered.get(trace.file);
    if (ordered === undefined || !diverging.has(trace.file)) return trace;
    // `nodeSeq` numbers the lines, so it contradicts the new order. Clocks and times would allow others again.
    const events = ordered.events.map((located) => {
      const event = { ...located.event };
      delete event.nodeSeq;
      delete event.clock;
      if (spec.declarations?.skew !== undefined) delete event.at;
      return { ...located, event };
    });
    return { ...ordered, events };
  });
};
