import { traceProblem, type ProblemList } from "../format/codes.ts";
import { excerpt } from "../format/jsonValue.ts";
import type { Problem } from "../problem.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import type { LocatedEvent } from "../format/trace.ts";

/**
 * A vector clock: for each node, the number of its events that happen before this event, or are this event.
 */
type VectorClock = NonNullable<TraceEvent["clock"]>;

type FileEvent = Pick<LocatedEvent, "line" | "event"> & { readonly file: string };

/**
 * Creates a check, called for each event of a file, that vector clocks increase and that no event comes after
 * one whose clock includes it.
 */
export const createClockCheck = (problems: ProblemList) => {
  const lastClocks = new Map<string, VectorClock>();
  const maxCounts = new Map<string, number>();
  return ({ line, event: { node, clock } }: LocatedEvent): void => {
    if (clock === undefined) return;
    if (node === undefined) {
      problems.add("TRC055", "clock: expected a node on an event with a vector clock, found none", line);
      return;
    }
    const previousEntries = Object.entries(lastClocks.get(node) ?? {});
    const expected = [[node, (maxCounts.get(node) ?? 0) + 1] as const, ...previousEntries];
    const violation = expected.find(([otherNode, count]) => clockEntry(otherNode, clock) < count);
    if (violation !== undefined) problems.add("TRC055", formatViolation(violation, clock), line);
    lastClocks.set(node, clock);
    for (const [otherNode, count] of Object.entries(clock))
      maxCounts.set(otherNode, Math.max(count, maxCounts.get(otherNode) ?? 0));
  };
};

/**
 * Checks vector clocks across files. An event's clock must dominate the clocks of the events that it
 * includes, and the clock of the sender of its message.
 */
export const checkVectorClocks = (events: readonly FileEvent[], nodes: ReadonlySet<string>): Problem[] => {
  const [clockByEvent, clockByMessageId] = [new Map<string, VectorClock>(), new Map<string, VectorClock>()];
  const problems: Problem[] = [];
  const add = (code: "TRC055" | "TRC064", { file, line }: FileEvent, text: string): void =>
    void problems.push(traceProblem(code, { file, line }, text));
  const clockedEvents = events.filter(({ event }) => event.clock !== undefined);
  for (const located of clockedEvents) {
    const { node = "", sent = [], clock = {} } = located.event;
    const key = eventKey(node, clockEntry(node, clock));
    if (clockByEvent.has(key))
      add("TRC055", located, `clock: expected a unique count for each event of a node, found ${key} twice`);
    clockByEvent.set(key, clock);
    for (const id of sent) clockByMessageId.set(id, clock);
  }
  const missingNodes = new Set<string>();
  for (const located of clockedEvents) {
    const { received, clock = {} } = located.event;
    const predecessorClocks = Object.entries(clock).map(([otherNode, count]) =>
      clockByEvent.get(eventKey(otherNode, count)),
    );
    const sender = received === undefined ? undefined : clockByMessageId.get(received);
    const violation = [...predecessorClocks, sender]
      .flatMap((predecessorClock = {}) => Object.entries(predecessorClock))
      .find(([otherNode, count]) => clockEntry(otherNode, clock) < count);
    if (violation)
      add(
        "TRC055",
        located,
        `${formatViolation(violation, clock)}: an event that happens before it has a higher count`,
      );
    for (const [otherNode, count] of Object.entries(clock)) {
      if (count === 0 || nodes.has(otherNode) || missingNodes.has(otherNode)) continue;
      missingNodes.add(otherNode);
      add("TRC064", located, `clock: expected events of ${excerpt(otherNode)} in some file, found none`);
    }
  }
  return problems;
};

const eventKey = (node: string, count: number): string => `event ${count} of ${excerpt(node)}`;

const formatViolation = ([node, count]: readonly [string, number], clock: VectorClock): string =>
  `clock: expected at least ${count} for ${excerpt(node)}, found ${clockEntry(node, clock)}`;

export const clockEntry = (node: string, clock: VectorClock): number =>
  Object.hasOwn(clock, node) ? (clock[node] ?? 0) : 0;
