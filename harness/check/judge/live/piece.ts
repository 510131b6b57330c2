import path from "node:path";
import { mergeTraces } from "../../../../traces/merge.ts";
import { success, type Problem, type Result } from "../../../../traces/problem.ts";
import type { TraceEvent, TraceHeader } from "../../../../traces/schema.ts";
import type { LocatedEvent, LocatedGap, Trace } from "../../../../traces/trace.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { expandTrace, type Segment } from "../../input/composition.ts";
import type { SegmentResult } from "../../follow/follow.ts";
import { judgeBatch } from "../batches.ts";
import { findOrders, hasOrders, type SearchSession } from "../findOrders.ts";

/** Some events of the logs of a run, and the states in which they begin; none: the initial ones. */
export interface Piece {
  readonly parts: readonly Trace[];
  readonly start: Segment["start"];
  /** How many events came before. */
  readonly before: number;
}

/** What is known of the logs: how they began, and the ids in what was judged before. */
interface Past {
  readonly headers: ReadonlyMap<string, TraceHeader>;
  readonly ids: ReadonlySet<string>;
}

interface FollowedPiece {
  /** Undefined if the events cannot be put into an order. */
  readonly followed: SegmentResult | undefined;
  readonly problems: readonly Problem[];
  /** Where events are missing. */
  readonly gap?: LocatedGap | undefined;
}

/** Follows the events of a piece in the order in which they fit, or that leads furthest. */
export const followPiece = async (
  piece: Piece,
  past: Past,
  spec: LoadedSpec,
  { reasons, ...session }: SearchSession & { readonly reasons: "all" | "conforms" },
): Promise<FollowedPiece> => {
  const merged = merge(piece, past, spec.declarations?.skew);
  if (!merged.ok) return { followed: undefined, problems: merged.problems };
  const more = { start: piece.start, more: true };
  const run = { ...merged.value, ...more };
  const own = { ...session, runDir: path.join(session.runDir, "live") };
  const judge = async (trace: Trace, why: "all" | "conforms"): Promise<FollowedPiece> => {
    const segment = { ...expandTrace(trace, spec.declarations), ...more };
    const { followed, problems, runs } = await judgeBatch([segment], spec, { ...own, reasons: why });
    session.meter.runs += runs;
    return { followed: followed[0], problems, gap: trace.gap };
  };
  if (!hasOrders(run)) return judge(run, reasons);
  const first = await judge(run, "conforms");
  if (first.followed?.ended === "accepted") return first;
  const orders = await findOrders([run], spec, own);
  return judge(orders.get(run)?.trace ?? run, reasons);
};

/** By which other events may refer to an event. */
export const idsOf = ({ id, sent = [] }: TraceEvent): readonly string[] =>
  id === undefined ? sent : [id, ...sent];

/** One trace of the parts of all logs. What they refer to may have been judged before. */
const merge = ({ parts, before }: Piece, { headers, ids }: Past, skew: number | undefined): Result<Trace> => {
  const all = parts.flatMap((part) => part.events);
  const own = new Set(all.flatMap(({ event }) => idsOf(event)));
  const nodes = new Set(all.map(({ event }) => event.node));
  const isOpen = (id: string): boolean => own.has(id) || !ids.has(id);
  const adapt = (located: LocatedEvent): LocatedEvent => {
    const { received, after, clock, ...event } = located.event;
    return {
      ...located,
      event: {
        ...event,
        ...(received !== undefined && isOpen(received) && { received }),
        ...(after && { after: after.filter(isOpen) }),
        ...(clock && {
          clock: Object.fromEntries(Object.entries(clock).filter(([node]) => nodes.has(node))),
        }),
      },
    };
  };
  const logs = [...headers].flatMap(([file, header]) => {
    const some = parts.filter((part) => part.file === file);
    const gap = some.find((part) => part.gap)?.gap;
    const events = some.flatMap((part) => part.events.map(adapt));
    return some.length === 0 ? [] : { file, header, events, ...(gap && { gap }) };
  });
  const ordered = mergeTraces(logs, skew);
  if (!ordered.ok) return ordered;
  const numbered = ordered.value.events.map((located) => ({
    ...located,
    event: { ...located.event, seq: located.event.seq + before },
  }));
  return success({ ...ordered.value, events: numbered });
};
