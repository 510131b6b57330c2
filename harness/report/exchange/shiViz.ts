import { escapeLine } from "../../common/text.ts";
import { type DisplayedRun, createEventFormatter } from "../behaviour/behaviour.ts";
import { nameLogs } from "../behaviour/logNames.ts";
import { assignNodes } from "../behaviour/nodeAssignment.ts";
import type { ReportInput } from "../reportInput.ts";
import { formatSingleTrace } from "./singleTrace.ts";

export const write = (input: ReportInput): Promise<string> => formatSingleTrace(input, formatShiViz);

/**
 * Formats a behaviour for ShiViz's default parser: a line with the event, then a line with the host and its
 * vector clock.
 */
export const formatShiViz = (behaviour: DisplayedRun): string => {
  const { header, events } = behaviour;
  const formatEventAt = createEventFormatter(behaviour);
  const traceEvents = events.map(({ event }) => event);
  const { nodes, nodeIndexes } = assignNodes(events, header.nodes, nameLogs(events));
  const clocks = new Map<string, ReadonlyMap<string, number>>();
  const messageClocks = new Map<string, ReadonlyMap<string, number>>();
  const lines = traceEvents.map((event, index) => {
    const host = toHostName(nodes[nodeIndexes[index] ?? -1] ?? header.spec);
    const clock = new Map(clocks.get(host));
    for (const [otherHost, count] of messageClocks.get(event.received ?? "") ?? [])
      clock.set(otherHost, Math.max(count, clock.get(otherHost) ?? 0));
    clock.set(host, (clock.get(host) ?? 0) + 1);
    clocks.set(host, clock);
    for (const id of event.sent ?? []) messageClocks.set(id, clock);
    // A word and a brace would be read as a host and its clock.
    const text = escapeLine(formatEventAt(index).replaceAll(/\s+/g, " ")).replace(/(?<=^\S* )\{/, "\\u007b");
    return `${text}\n${host} ${JSON.stringify(Object.fromEntries(clock))}\n`;
  });
  return lines.join("");
};

/** Replaces whitespace, because ShiViz ends a host name at the first space. */
const toHostName = (node: string): string => escapeLine(node.replaceAll(/\s+/g, "_"));
