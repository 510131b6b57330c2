import { traceProblem } from "../format/codes.ts";
import { excerpt } from "../format/jsonValue.ts";
import { groupBy } from "../groupBy.ts";
import {
  HAS_AFTER,
  HAS_CLOCK,
  HAS_MESSAGE,
  HAS_RANK,
  NO_NODE,
  OPERATION,
  type Columns,
  type Rows,
} from "./columns.ts";
import { orderByFileClock, orderByNodeClock, orderByRank, orderByWindows } from "./intervalRelations.ts";
import { orderByPlaces } from "./linePlaces.ts";
import { isInitialEvent, type Process } from "./processes.ts";
import { MISSING, MISSING_SILENT, Relation } from "./relation.ts";
import { concatenate } from "./runOrder.ts";
import { isTimedBy } from "./times.ts";
import { orderByVectorClocks } from "./vectorClocks.ts";

export type HappensBefore = Relation<Process>;

/**
 * Builds the happens-before relation from message ids, event ids, `nodeSeq`, vector clocks, timestamps,
 * ranks and lines. A reference to an event that is in no log is a problem, unless `silent` lists the unlogged actions.
 * In that case it becomes a missing predecessor.
 */
export const createHappensBefore = (
  columns: Columns,
  processes: readonly Process[],
  silent: readonly string[] | undefined,
  hasSkew: boolean,
): HappensBefore => {
  const relation = new Relation(columns, processes);
  const allowsMissing = silent !== undefined;
  // The referenced event may have been lost in a gap. An event that refers to it then stays blocked.
  const mayBeLost = allowsMissing || processes.some(({ gap }) => gap);
  if (columns.isUsed(HAS_MESSAGE))
    orderByIds(relation, MESSAGE_IDS, mayBeLost, isSentByAny(columns, silent) ? MISSING_SILENT : MISSING);
  if (columns.isUsed(HAS_AFTER)) orderByIds(relation, EVENT_IDS, mayBeLost, MISSING);
  orderByNodeSeq(relation);
  if (columns.isUsed(HAS_CLOCK)) orderByVectorClocks(relation, allowsMissing);
  relation.startRule();
  orderByNodeClock(relation);
  orderByFileClock(relation, hasSkew);
  orderByRank(relation);
  orderByWindows(relation);
  for (const [places, ofLog] of groupBy(processes, (process) => process.places))
    if (places !== undefined) orderByPlaces(relation, ofLog, places);
  return relation;
};

/** Returns whether any message is sent by one of the named actions. */
const isSentByAny = ({ events }: Columns, names: readonly string[] = []): boolean => {
  const senders = new Set<string>();
  for (const { event } of names.length === 0 ? [] : events)
    if ((event.sent?.length ?? 0) > 0) senders.add(event.action ?? "");
  return senders.values().some((action) => action.split("|").some((name) => names.includes(name.trim())));
};

/**
 * A pair of fields through which events refer to earlier events: one defines an id, and the other refers to
 * it.
 */
interface IdFields {
  readonly defining: "sent" | "id";
  readonly referring: "received" | "after";
  readonly describe: (id: string) => string;
}

const MESSAGE_IDS: IdFields = {
  defining: "sent",
  referring: "received",
  describe: (id) => `the send of ${excerpt(id)}`,
};
const EVENT_IDS: IdFields = {
  defining: "id",
  referring: "after",
  describe: (id) => `the event ${excerpt(id)}`,
};

const orderByIds = (
  relation: HappensBefore,
  { defining, referring, describe }: IdFields,
  mayBeLost: boolean,
  missing: number,
): void => {
  const { columns, problems } = relation;
  const forEachId = (
    field: typeof defining | typeof referring,
    visit: (id: string, row: number) => void,
  ): void => {
    for (const row of relation.rows) {
      const ids = columns.eventAt(row).event[field];
      if (typeof ids === "string") visit(ids, row);
      else if (ids !== undefined) for (const id of ids) visit(id, row);
    }
  };
  // Programs often number each log's records from 1, so a duplicate id matters only if an event refers to it.
  const referencedIds = defining === "id" ? new Set<string>() : undefined;
  if (referencedIds !== undefined) forEachId(referring, (id) => referencedIds.add(id));
  const definitions = new Map<string, number>();
  forEachId(defining, (id, row) => {
    if (referencedIds?.has(id) === false) return;
    const earlier = definitions.get(id);
    if (earlier === undefined) return void definitions.set(id, row);
    const { file, line } = relation.locate(earlier);
    const text = `${defining}: expected a unique id, found ${excerpt(id)}, which is already used at ${file}:${line}`;
    problems.push(traceProblem("TRC054", relation.locate(row), text));
  });
  relation.startRule((_, row, position) =>
    describe([columns.eventAt(row).event[referring]].flat()[position] ?? ""),
  );
  forEachId(referring, (id, row) => {
    const source = definitions.get(id);
    relation.add(source ?? missing, row);
    if (source !== undefined || mayBeLost) return;
    const text = `${referring}: expected ${describe(id)} in some file, found none`;
    problems.push(traceProblem("TRC061", relation.locate(row), text));
  });
};

/**
 * Orders the events of nodes that appear in several files, which need `nodeSeq` or clocks. A node in one file
 * has that file's order.
 */
const orderByNodeSeq = (relation: HappensBefore): void => {
  const { columns, processes } = relation;
  const eventAt = (row: number) => columns.eventAt(row).event;
  relation.startRule((source) => `event ${eventAt(source).nodeSeq ?? 0} of ${excerpt(eventAt(source).node)}`);
  const byNode = new Map<number, { readonly logs: Set<Process>; readonly parts: Rows[] }>();
  // The lines of a sorted export are already ordered by their ranks.
  for (const process of processes.filter(({ rows }) => !columns.some(rows, HAS_RANK)))
    for (const [node, rows] of columns.byNode(columns.rowsWithout(process.rows, OPERATION))) {
      const { logs, parts } = byNode.get(node) ?? { logs: new Set<Process>(), parts: [] };
      parts.push(rows);
      byNode.set(node, { logs: logs.add(process.lateLog ?? process), parts });
    }
  for (const [number, { logs, parts }] of byNode) {
    if (number === NO_NODE || logs.size === 1) continue;
    const rows = concatenate(parts);
    const { node } = eventAt(rows[0] ?? 0);
    const isOrderedByClocks =
      columns.some(rows, HAS_CLOCK) &&
      rows.every((row) => columns.has(row, HAS_CLOCK) || isInitialEvent(eventAt(row)));
    if (
      isOrderedByClocks ||
      logs.values().every((log) => log.rows.every((row) => isTimedBy(eventAt(row), node)))
    )
      continue;
    const byNodeSeq = new Map<number, number>();
    for (const row of rows) {
      const { nodeSeq } = eventAt(row);
      if (nodeSeq === undefined || byNodeSeq.has(nodeSeq)) {
        const actual = nodeSeq === undefined ? "none" : `${nodeSeq} twice`;
        const text = `nodeSeq: expected a unique number because node ${excerpt(node)} appears in several files, found ${actual}`;
        relation.problems.push(traceProblem("TRC063", relation.locate(row), text));
      } else byNodeSeq.set(nodeSeq, row);
    }
    let previous: number | undefined;
    for (const nodeSeq of Float64Array.from(byNodeSeq.keys()).sort()) {
      const row = byNodeSeq.get(nodeSeq) as number;
      if (previous !== undefined) relation.add(previous, row);
      previous = row;
    }
  }
};
