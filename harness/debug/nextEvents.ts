import type { RunOrder, Trace } from "../../traces/format/trace.ts";
import type { NextEvent } from "./protocol.ts";

/**
 * Returns the events that the logs allow at a position. For a node without such an event, it returns the node's first
 * remaining event, and the event that this one waits for.
 */
export const findNextEvents = (
  events: Trace["events"],
  { processes, predecessors }: RunOrder,
  position: number,
): readonly Pick<NextEvent, "index" | "waitsFor">[] => {
  const heads = processes
    .flatMap((process) => process.find((index) => index >= position) ?? [])
    .toSorted((left, right) => left - right)
    .map((index) => ({ index, waitsFor: predecessors[index]?.find((earlier) => earlier >= position) }));
  // Late events and operations split one log into many processes.
  const logOf = (index: number): string => JSON.stringify([events[index]?.file, events[index]?.event.node]);
  const ready = heads.filter(({ waitsFor }) => waitsFor === undefined);
  const listed = new Set(ready.map(({ index }) => logOf(index)));
  const waiting = heads.filter(({ index }) => listed.size < listed.add(logOf(index)).size);
  return [...ready, ...waiting];
};
