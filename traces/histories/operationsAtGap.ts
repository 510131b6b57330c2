import type { LogEvent } from "../logs/logEvent.ts";
import type { LocatedEvent } from "../format/trace.ts";

// An operation that was pending at a gap may explain what other clients observed before the gap. In a log
// with the operations of all clients, it is treated as indeterminate, wherever its line is.

type Operation = Pick<LogEvent, "node" | "began" | "ended" | "id">;

/**
 * Returns whether the events are the operations of several clients, one line each. An operation with an id
 * may have a separate invocation line.
 */
const isHistory = (events: readonly Operation[]): boolean =>
  events.every(({ began, id }) => began !== undefined && id === undefined) &&
  new Set(events.map(({ node }) => node)).size > 1;

interface Entry {
  readonly event?: LogEvent;
  readonly location: Pick<LocatedEvent, "line" | "file" | "also">;
}

const asIndeterminate = <T extends Entry>(entry: T): T => ({
  ...entry,
  event: { ...entry.event, ended: undefined },
});

/**
 * Moves the operations that were pending at the first gap to before the gap, and makes them indeterminate.
 */
export const movePendingBeforeGap = <T extends Entry>(
  entries: readonly T[],
  isGap: (entry: T) => boolean,
): readonly T[] => {
  const index = entries.some(({ event }) => event?.began !== undefined) ? entries.findIndex(isGap) : -1;
  const gap = entries[index];
  if (gap === undefined) return entries;
  // An operation with two records has the position of the first.
  const returnsAfterGap = ({ event, location: { file, also = [] } }: T): boolean =>
    event?.began !== undefined && file === gap.location.file && also.some((line) => line > gap.location.line);
  const before = entries
    .slice(0, index)
    .map((entry) => (returnsAfterGap(entry) ? asIndeterminate(entry) : entry));
  const after = entries.slice(index + 1);
  const latestResponseTime = before.reduce(
    (max, { event }) => Math.max(max, event?.ended ?? -Infinity),
    -Infinity,
  );
  const isSingleHistory = isHistory(entries.flatMap(({ event }) => event ?? []));
  const wasPending = ({ event }: T): boolean =>
    isSingleHistory && (event?.began ?? Infinity) <= latestResponseTime;
  return [
    ...before,
    ...after.filter(wasPending).map(asIndeterminate),
    gap,
    ...after.filter((entry) => !wasPending(entry)),
  ];
};
