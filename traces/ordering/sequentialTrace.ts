import type { Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";

/** The fields that relate an event to others. They become invalid when events are moved or removed. */
const REFERENCES = new Set(["nodeSeq", "clock", "id", "after", "sent", "received", "late"]);

/** Returns an event without them, for a run whose happens-before relation has been computed. */
export const withoutReferences = <Event extends object>(event: Event): Event =>
  Object.fromEntries(Object.entries(event).filter(([name]) => !REFERENCES.has(name))) as Event;

/**
 * Converts an interleaving that the search has found to a trace that allows no other, so that one file can store it.
 * Timestamps are kept for deadlines, unless they would order the events or contradict their order.
 */
export const toSequentialTrace = ({ file, header, gap, events }: Trace, skew: number | undefined): Trace => {
  const steps = events.filter(({ tookEffect }) => tookEffect !== false);
  const times = steps.flatMap(({ event }) => event.at ?? []);
  const keepsTimes = skew === undefined && times.every((time, index) => time >= (times[index - 1] ?? time));
  const toStep = ({ began: _began, ended: _ended, at, ...event }: TraceEvent, seq: number): TraceEvent => ({
    ...withoutReferences(event),
    ...(keepsTimes && at !== undefined && { at }),
    seq,
  });
  return {
    file,
    header,
    gap,
    events: steps.map((located, index) => ({ ...located, event: toStep(located.event, index + 1) })),
  };
};
