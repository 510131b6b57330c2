import { checkVectorClocks, clockEntry } from "./vectorClocks.ts";
import { traceProblem } from "../format/codes.ts";
import { groupBy } from "../groupBy.ts";
import { excerpt } from "../format/jsonValue.ts";
import type { Problem } from "../problem.ts";
import {
  orderByFileClock,
  orderByLines,
  orderByNodeClock,
  orderByRank,
  orderByWindows,
} from "./intervalRelations.ts";
import { isInitialEvent, type Process, type ProcessEvent } from "./processes.ts";
import { NO_PREDECESSORS, tabulate, type NumberedEvents, type Relation } from "./relation.ts";
import { countWhile, hasRanks, isOperation, isTimedLog } from "./times.ts";

/** In a list of predecessors, an event that is in no log. */
export const MISSING = -1;
/** Like `MISSING`, if the event may be a silent step. */
export const MISSING_SILENT = -2;

/** The happens-before relation between events of different processes. */
export interface HappensBefore extends Relation, NumberedEvents {}

/**
 * Builds the happens-before relation from message ids, event ids, `nodeSeq`, vector clocks, timestamps,
 * ranks and lines. A reference to an event that is in no log is a problem, unless `silent` lists the unlogged actions.
 * In that case it becomes a missing predecessor.
 */
export const createHappensBefore = (
  processes: readonly Process[],
  silent: readonly string[] | undefined,
  hasSkew: boolean,
): HappensBefore => {
  const allowsMissing = silent !== undefined;
  const numbered = numberEvents(processes);
  const { events } = numbered;
  // The referenced event may have been lost in a gap. An event that refers to it then stays blocked.
  const mayBeLost = allowsMissing || processes.some(({ gap }) => gap);
  const relations = [
    orderByIds(events, MESSAGE_ID_FIELDS, { mayBeLost, isSilent: isSentByAny(events, silent) }),
    orderByIds(events, EVENT_ID_FIELDS, { mayBeLost, isSilent: false }),
    orderByNodeSeq(events, processes),
    orderByVectorClocks(events, allowsMissing),
    orderByNodeClock(processes, numbered),
    orderByFileClock(processes, numbered, hasSkew),
    orderByRank(processes, numbered),
    orderByWindows(processes, numbered),
    orderByLines(processes, numbered),
  ].filter((relation) => relation !== undefined);
  return {
    ...numbered,
    problems: relations.flatMap(({ problems }) => problems),
    // This runs for every event, and most runs are ordered by only one of the relations.
    predecessorsOf: (index) => {
      let all = NO_PREDECESSORS;
      for (const { predecessorsOf } of relations) {
        const more = predecessorsOf(index);
        if (more.length > 0) all = all.length === 0 ? more : all.concat(more);
      }
      return all;
    },
    describePredecessors: (index) => relations.flatMap((relation) => relation.describePredecessors(index)),
  };
};

const numberEvents = (processes: readonly Process[]): NumberedEvents => {
  const events: ProcessEvent[] = [];
  const firstIndexes = new Map<Process, number>();
  for (const sequence of processes) {
    firstIndexes.set(sequence, events.length);
    for (const { line, event } of sequence.events)
      events.push({ index: events.length, sequence, file: sequence.file, line, event });
  }
  return { events, firstIndexOf: (process) => firstIndexes.get(process) ?? 0 };
};

/** Returns whether any message is sent by one of the named actions. */
const isSentByAny = (events: readonly ProcessEvent[], names: readonly string[] = []): boolean =>
  names.length > 0 &&
  events.some(
    ({ event: { action = "", sent = [] } }) =>
      sent.length > 0 && action.split("|").some((name) => names.includes(name.trim())),
  );

/**
 * A pair of fields through which events refer to earlier events: one defines an id, and the other refers to
 * it.
 */
interface IdFields {
  readonly defining: "sent" | "id";
  readonly referring: "received" | "after";
  readonly describe: (id: string) => string;
}

const MESSAGE_ID_FIELDS: IdFields = {
  defining: "sent",
  referring: "received",
  describe: (id) => `the send of ${excerpt(id)}`,
};
const EVENT_ID_FIELDS: IdFields = {
  defining: "id",
  referring: "after",
  describe: (id) => `the event ${excerpt(id)}`,
};

const orderByIds = (
  events: readonly ProcessEvent[],
  { defining, referring, describe }: IdFields,
  { mayBeLost, isSilent }: { readonly mayBeLost: boolean; readonly isSilent: boolean },
): Relation | undefined => {
  if (events.every(({ event }) => event[referring] === undefined && (defining === "id" || !event.sent)))
    return undefined;
  const toList = (ids: string | readonly string[] | undefined): readonly string[] =>
    typeof ids === "string" ? [ids] : (ids ?? []);
  const definitions = new Map<string, ProcessEvent>();
  const problems: Problem[] = [];
  // Programs often number each log's records from 1, so a duplicate id matters only if an event refers to it.
  const referencedIds =
    defining === "id" ? new Set(events.flatMap(({ event }) => toList(event[referring]))) : undefined;
  for (const located of events)
    for (const id of toList(located.event[defining])) {
      if (referencedIds?.has(id) === false) continue;
      const earlier = definitions.get(id);
      if (earlier === undefined) definitions.set(id, located);
      else {
        const text = `${defining}: expected a unique id, found ${excerpt(id)}, which is already used at ${earlier.file}:${earlier.line}`;
        problems.push(traceProblem("TRC054", { file: located.file, line: located.line }, text));
      }
    }
  for (const { file, line, event } of mayBeLost ? [] : events)
    for (const id of toList(event[referring]))
      if (!definitions.has(id)) {
        const text = `${referring}: expected ${describe(id)} in some file, found none`;
        problems.push(traceProblem("TRC061", { file, line }, text));
      }
  const idsOf = (index: number): readonly string[] => toList(events[index]?.event[referring]);
  const missing = isSilent ? MISSING_SILENT : MISSING;
  return {
    problems,
    predecessorsOf: (index) => idsOf(index).map((id) => definitions.get(id)?.index ?? missing),
    describePredecessors: (index) => idsOf(index).map(describe),
  };
};

/**
 * Orders the events of nodes that appear in several files, which need `nodeSeq` or clocks. A node in one file
 * has that file's order.
 */
const orderByNodeSeq = (
  events: readonly ProcessEvent[],
  processes: readonly Process[],
): Relation | undefined => {
  // The lines of a sorted export are already ordered by their ranks.
  const ranked = new Set(processes.filter((process) => hasRanks(process.events)));
  const numberedEvents = events.filter(({ sequence, event }) => !ranked.has(sequence) && !isOperation(event));
  const problems: Problem[] = [];
  const chains: (readonly number[])[] = [];
  for (const [node, nodeEvents] of groupBy(numberedEvents, ({ event }) => event.node)) {
    const nodeProcesses = [
      ...new Set(nodeEvents.map(({ sequence }): Process => sequence.late?.log ?? sequence)),
    ];
    if (
      node === undefined ||
      nodeProcesses.length === 1 ||
      isOrderedByClocks(nodeEvents) ||
      nodeProcesses.every((sequence) => isTimedLog(sequence.events, node))
    )
      continue;
    const byNodeSeq = new Map<number, number>();
    for (const { index, file, line, event } of nodeEvents) {
      const { nodeSeq } = event;
      if (nodeSeq === undefined || byNodeSeq.has(nodeSeq)) {
        const actual = nodeSeq === undefined ? "none" : `${nodeSeq} twice`;
        const text = `nodeSeq: expected a unique number because node ${excerpt(node)} appears in several files, found ${actual}`;
        problems.push(traceProblem("TRC063", { file, line }, text));
      } else byNodeSeq.set(nodeSeq, index);
    }
    chains.push([...byNodeSeq].sort(([left], [right]) => left - right).map(([, index]) => index));
  }
  if (chains.length === 0) return undefined;
  const fill = (table: (readonly number[])[]): void => {
    for (const chain of chains)
      for (const [position, index] of chain.slice(1).entries())
        table[index] = chain.slice(position, position + 1);
  };
  const describe = ({ event }: ProcessEvent): string =>
    `event ${event.nodeSeq ?? 0} of ${excerpt(event.node)}`;
  return { ...tabulate(events, fill, describe), problems };
};

const isOrderedByClocks = (events: readonly ProcessEvent[]): boolean =>
  events.some(({ event }) => event.clock !== undefined) &&
  events.every(({ event }) => event.clock !== undefined || isInitialEvent(event));

/** Orders each event after all logged events that its vector clock includes. Problems: TRC055, TRC064. */
const orderByVectorClocks = (
  events: readonly ProcessEvent[],
  allowsMissing: boolean,
): Relation | undefined => {
  if (events.every(({ event }) => event.clock === undefined)) return undefined;
  const nodes = new Set(events.map(({ event }) => event.node ?? ""));
  const clockedEvents = events
    .flatMap(({ index, event: { node = "", clock } }) =>
      clock ? { index, node, count: clockEntry(node, clock) } : [],
    )
    .sort((left, right) => left.count - right.count);
  const eventsByNode = groupBy(clockedEvents, ({ node }) => node);
  const includedEvents = (index: number): typeof clockedEvents => {
    const { node: ownNode = "", clock = {} } = events[index]?.event ?? {};
    return Object.entries(clock).flatMap(([node, count]) =>
      allowsMissing && count > 0 && !nodes.has(node)
        ? { index: MISSING, node, count }
        : (lastUpTo(eventsByNode.get(node) ?? [], node === ownNode ? count - 1 : count) ?? []),
    );
  };
  return {
    problems: checkVectorClocks(events, nodes).filter(({ code }) => !allowsMissing || code !== "TRC064"),
    predecessorsOf: (index) => includedEvents(index).map((included) => included.index),
    describePredecessors: (index) =>
      includedEvents(index).map(
        ({ index: included, node, count }) =>
          `${included === MISSING ? "any event" : `event ${count}`} of ${excerpt(node)} (included in its vector clock)`,
      ),
  };
};

const lastUpTo = <T extends { readonly count: number }>(sorted: readonly T[], count: number): T | undefined =>
  sorted[countWhile(sorted, (item) => item.count <= count) - 1];
