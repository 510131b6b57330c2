import type { Broker, Cluster, TimedLine } from "../processes/cluster.ts";
import type { Step } from "../steps/steps.ts";

/** How many milliseconds a thread may take to log that it has opened a channel. */
const MAX_LOGGING_DELAY_MS = 100;

/**
 * A broadcast can go out on a new connection before the sender logs that connection. Marks such connections as late
 * events, so that the receiver's log decides which broadcasts they carried.
 */
export const markLateConnections = (
  i: number,
  steps: readonly Step[],
  lines: readonly TimedLine[],
  cluster: Cluster,
): readonly Step[] => {
  const openedAt = openingTimes(i, lines, cluster);
  return steps.map((step, index) => {
    const earliest = openedAt.get(step.source) ?? Infinity;
    let late = 0;
    for (let distance = 1; (steps[index - distance]?.source.at ?? -Infinity) >= earliest; distance += 1)
      if (steps[index - distance]?.sends.some(isBroadcast)) late = distance;
    // The state before a late event is not that before its line.
    const { before: _, ...event } = step.event;
    return late === 0 ? step : { ...step, event: { ...event, late } };
  });
};

const isBroadcast = (messageKey: string): boolean => /^(?:advisory|commit|lead) /.test(messageKey);

/** Returns, for each notification of a new connection, the earliest time at which that connection could be used. */
const openingTimes = (
  i: number,
  lines: readonly TimedLine[],
  { brokers }: Cluster,
): ReadonlyMap<TimedLine, number> => {
  const times = new Map<TimedLine, number>();
  for (const peer of brokers) {
    // Each further order slows the search, so the delay is allowed only where it can explain a line.
    const delay = hasIgnoredRecords(peer, i) ? MAX_LOGGING_DELAY_MS : 0;
    let openedAt: number | undefined;
    for (const line of lines) {
      const { entry, at } = line;
      if (entry.kind === "channelOpened" && entry.peer === peer.name) openedAt = at;
      if (entry.kind !== "connection" || !entry.isUp || entry.node !== peer.id) continue;
      times.set(line, (openedAt ?? at) - delay);
      openedAt = undefined;
    }
  }
  return times;
};

/** An early record precedes the leader's first heartbeat on the connection, so its receiver ignores it. */
const hasIgnoredRecords = ({ incarnations }: Broker, sender: number): boolean =>
  incarnations.some(({ lines }) =>
    lines.some(
      ({ entry }) =>
        (entry.kind === "recordDropped" ||
          (entry.kind === "record" && entry.isIgnored && entry.type !== "ACK")) &&
        entry.from === sender,
    ),
  );
