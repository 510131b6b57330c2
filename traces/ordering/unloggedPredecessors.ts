import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";

/** Returns the ids by which other events may refer to an event. */
export const idsOf = ({ id, sent = [] }: TraceEvent): readonly string[] =>
  id === undefined ? sent : [id, ...sent];

/** Returns the event without its references to other ids and nodes than these, or the same object if it has none. */
export const keepReferences = (
  located: LocatedEvent,
  isKeptId: (id: string) => boolean,
  nodes: ReadonlySet<string | undefined>,
): LocatedEvent => {
  const { received, after, clock } = located.event;
  const counts = Object.entries(clock ?? {});
  const keptCounts = counts.filter(([node, count]) => count === 0 || nodes.has(node));
  const keepsMessage = received === undefined || isKeptId(received);
  if (keepsMessage && after?.every(isKeptId) !== false && keptCounts.length === counts.length) return located;
  const event = {
    ...located.event,
    ...(after && { after: after.filter(isKeptId) }),
    ...(clock && { clock: Object.fromEntries(keptCounts) }),
  };
  if (!keepsMessage) delete event.received;
  return { ...located, event };
};

/**
 * Prepares a log that is checked on its own for the merge. Such a log may refer to events outside it, as it may if it
 * is validated in line order. Those events could explain a mismatch, which is therefore inconclusive.
 */
export const withoutUnloggedPredecessors = (trace: Trace): Trace => {
  if (trace.events.every(({ event }) => (event.received ?? event.after ?? event.clock) === undefined))
    return trace;
  const ids = new Set(trace.events.flatMap(({ event }) => idsOf(event)));
  const nodes = new Set(trace.events.map(({ event }) => event.node));
  const events = trace.events.map((located) => keepReferences(located, (id) => ids.has(id), nodes));
  const first = events.find((located, index) => located !== trace.events[index]);
  if (first === undefined) return trace;
  const missingPredecessor = `${first.file ?? trace.file}:${first.line} follows an event that is not in the log`;
  return { ...trace, events: events.map((located) => ({ missingPredecessor, ...located })) };
};
