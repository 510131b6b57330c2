import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { isHistoryOperation } from "../histories/failedOperations.ts";
import { isFromRecorder } from "../histories/operations.ts";
import { withEventObjects, type ListedTrace } from "../table/eventTable.ts";
import { hasOperations, hasTimestamp } from "./times.ts";

// The nodes of a file with operations may be the threads of one host, which share a clock, or hosts whose lines a
// collector has joined, and whose clocks differ by up to `skew`. Most files do not say which is the case.

/** Whether each file or each node has a clock of its own. The second allows every order that the first allows. */
export type ClockOwner = "file" | "node";

/** The `producer` of a trace that was written from a Jepsen history. */
export const HISTORY_PRODUCER = "tla-conformance/history";

/** A recorder takes all times itself, and so does the control node of Jepsen. */
export const hasOneClock = (trace: Pick<Trace, "header" | "events">): boolean =>
  isFromRecorder(trace) ||
  trace.header.producer?.name === HISTORY_PRODUCER ||
  trace.events.some(isHistoryOperation);

/** Returns the nodes of the events that have times. The events without a node count as one more. */
const timedNodesOf = (events: readonly LocatedEvent[]): ReadonlySet<string | undefined> => {
  const nodes = new Set<string | undefined>();
  for (const { event } of events) if (hasTimestamp(event)) nodes.add(event.node);
  return nodes;
};

/** Returns whether a log has operations, and times of several nodes. Those after its gap count too. */
export const hasOperationsAmongNodes = ({ events, gap }: Pick<Trace, "events" | "gap">): boolean =>
  gap?.unread?.includes("clients") === true || (hasOperations(events) && timedNodesOf(events).size > 1);

/** Returns false if the order of a run is the same for both kinds of `ClockOwner`. */
export const mayDependOnClockOwner = (traces: readonly ListedTrace[], skew = 0): boolean => {
  const unknown = skew === 0 ? [] : traces.map(withEventObjects).filter((trace) => !hasOneClock(trace));
  if (unknown.some(hasOperationsAmongNodes)) return true;
  if (!unknown.some(({ events }) => hasOperations(events))) return false;
  // A rotated log has a trace for each part, and `fromRun` gives one for each node.
  const parts = unknown.flatMap(({ file, events }) => [
    ...groupBy(events, (located) => located.log ?? located.file ?? file),
  ]);
  const partsByFile = groupBy(parts, ([file]) => file);
  const eventsOf = (file: string): readonly LocatedEvent[] =>
    partsByFile.get(file)?.flatMap(([, events]) => events) ?? [];
  const { logs, ambiguous } = groupRotatedFiles([...partsByFile.keys()]);
  return [...logs, ...ambiguous].some((files) =>
    hasOperationsAmongNodes({ events: files.flatMap(eventsOf) }),
  );
};
