import type { Trace } from "../format/trace.ts";
import { lineOrderOf } from "./lineOrder.ts";

/** The fields that relate an event to others. They become invalid when events are moved or removed. */
export const REFERENCES: ReadonlySet<string> = new Set([
  "nodeSeq",
  "clock",
  "id",
  "after",
  "sent",
  "received",
  "late",
]);

/** Returns an event without them, for a run whose happens-before relation has been computed. */
export const withoutReferences = <Event extends object>(event: Event): Event =>
  Object.fromEntries(Object.entries(event).filter(([name]) => !REFERENCES.has(name))) as Event;

/**
 * Converts an interleaving that the search has found to a trace that allows no other, so that one file can store it.
 * Timestamps are kept for deadlines, unless they would allow or require another order.
 */
export const toSequentialTrace = ({ file, header, gap, events }: Trace, skew: number | undefined): Trace => {
  const steps = events
    .filter(({ tookEffect }) => tookEffect !== false)
    .map(({ event: { began: _began, ended: _ended, ...event }, rank: _rank, ...place }, index) => ({
      ...place,
      event: { ...withoutReferences(event), seq: index + 1 },
    }));
  const timed = { file, header, gap, events: steps };
  const times = steps.flatMap(({ event }) => event.at ?? []);
  if (times.every((time, index) => time >= (times[index - 1] ?? time)) && lineOrderOf(timed, skew) === "only")
    return timed;
  return {
    ...timed,
    events: steps.map(({ event: { at: _at, ...event }, ...place }) => ({ ...place, event })),
  };
};
