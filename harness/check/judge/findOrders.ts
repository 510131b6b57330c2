import path from "node:path";
import { isTotal } from "../../../traces/runOrder.ts";
import { isOpen, isOperation } from "../../../traces/times.ts";
import type { LocatedEvent, RunOrder, Trace } from "../../../traces/trace.ts";
import { NOTHING_DECLARED } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { inParallel, type TlcSession } from "../../tlc/job.ts";
import { constantsKey } from "../input/batching.ts";
import { expandTrace, type Segment } from "../input/composition.ts";
import { followSilently } from "../follow/attempts.ts";
import type { SegmentResult } from "../follow/follow.ts";
import { createTypeClashes } from "../module/typeClashes.ts";
import { createCertainty, createFixed, readyEvents } from "../module/laneOrder.ts";
import { createFootprints } from "../module/footprint.ts";
import { inOtherOrder, otherOrders } from "../input/otherOrders.ts";
import { setUnansweredApart } from "../module/unanswered.ts";
import type { Orders } from "../module/laneModule.ts";

/** Whether the events of a run may have happened in another order. */
export const hasOrders = ({ order }: Trace): boolean => order !== undefined && !isTotal(order);

/** A run in the order that was found. */
export interface OrderedRun {
  readonly trace: Trace;
  /** The index that each of its events had in the merged run. */
  readonly places: readonly number[];
  /** How many of them happened, if no order leads further. */
  readonly stopped?: number;
}

/**
 * Finds an order in which each run fits the spec. If no order fits, it takes the one that gets furthest. Runs that have
 * only one order are left out.
 */
export const findOrders = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{ readonly orders: ReadonlyMap<Trace, OrderedRun>; readonly runs: number }> => {
  const segmentOf = (trace: Trace): Segment =>
    setUnansweredApart(expandTrace(trace, spec.declarations ?? NOTHING_DECLARED));
  const segments = new Map(traces.filter(hasOrders).map((trace) => [trace, segmentOf(trace)] as const));
  const { silent } = spec.declarations ?? NOTHING_DECLARED;
  const footprint = silent.length > 0 ? null : createFootprints(spec);
  const tried = new Map<Segment, Tried>();
  let runs = 0;
  for (const orders of ["first", "apart", "all"] as const) {
    const open = [...segments.values()].filter((segment) =>
      isWorthTrying(orders, segment, { tried: tried.get(segment), isSilent: silent.length > 0 }),
    );
    // A habit is quickly tried: most runs fit in one of them.
    const ways = [...segments].flatMap(([trace, segment]) =>
      orders === "first" && open.includes(segment)
        ? habitsOf(trace).map((way) => ({ ...way, of: segment, way: segmentOf(way.trace) }))
        : [],
    );
    const { found, runs: more } = await search([...open, ...ways.map(({ way }) => way)], orders, {
      spec,
      session,
    });
    runs += more;
    for (const [trace, segment] of segments) {
      if (!open.includes(segment)) continue;
      const fitting = ways.find((one) => one.of === segment && found.get(one.way)?.ended === "accepted");
      const one = found.get(fitting?.way ?? segment);
      const taken = (one === undefined ? [] : placesOf(one)).map((place) => fitting?.places[place] ?? place);
      tried.set(segment, {
        orders,
        found: one,
        taken,
        culprit: one && culpritOf(trace, one, { taken, footprint }),
      });
    }
  }
  const orders = [...segments].map(
    ([trace, segment]) => [trace, ordered(trace, tried.get(segment))] as const,
  );
  return { orders: new Map(orders), runs };
};

/** A run in the orders of some habits of its processes, and the events that stand at each place. */
const habitsOf = (trace: Trace) =>
  trace.order === undefined || trace.events.length > MOST_EVENTS
    ? []
    : otherOrders(trace.order).map((places) => ({ places, trace: inOtherOrder(trace, places) }));

/**
 * Looks for an order that does not fit, up to the event that could not happen. Runs of which every order fits are left
 * out; if TLC could not try all of them, the run says why.
 */
export const findMisfits = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{ readonly misfits: ReadonlyMap<Trace, Trace>; readonly runs: number }> => {
  const declared = spec.declarations ?? NOTHING_DECLARED;
  const runs = traces.filter(hasOrders).map((trace) => [trace, expandTrace(trace, declared)] as const);
  const segments = runs.map(([, segment]) => segment);
  const { found, runs: more } = await search(segments, "every", { spec, session });
  const misfits = runs.flatMap(([trace, segment]) => {
    const one = found.get(segment);
    return one?.ended === "accepted" && one.forbidden !== true
      ? []
      : [
          [
            trace,
            ordered(trace, {
              ...{ orders: "every", found: one, culprit: undefined },
              taken: one === undefined ? [] : placesOf(one),
            }).trace,
          ] as const,
        ];
  });
  return { misfits: new Map(misfits), runs: more };
};

/** An event that could not happen, and would not in any other order. A silent step may change what it depends on. */
const culpritOf = (
  trace: Trace,
  found: SegmentResult,
  {
    taken: places,
    footprint,
  }: Pick<Tried, "taken"> & {
    readonly footprint: ReturnType<typeof createFootprints> | null;
  },
): number | undefined => {
  if (found.ended !== "rejected" || found.forbidden === true || footprint === null) return undefined;
  const taken = new Set(places);
  const isCertain = createCertainty(trace, footprint);
  const ready = readyEvents(trace.order ?? { lanes: [], needs: [] }, taken);
  return ready.find((event) => !isUnanswered(trace, event) && isCertain(event));
};

/** One that need not happen stops nothing. */
export const isUnanswered = ({ events }: Trace, place: number): boolean =>
  isOpen(events[place]?.event ?? { seq: 0 });

/** The latest search for a run; without a result TLC has refused it. */
interface Tried {
  readonly orders: Orders;
  readonly found: SegmentResult | undefined;
  /** The places of the events that it has taken, in their order. */
  readonly taken: readonly number[];
  /** The place of an event that fits in no order, if it is known without trying all. */
  readonly culprit: number | undefined;
}

/** Whether a search can say more than the one before. */
const isWorthTrying = (
  orders: Orders,
  { events, order }: Segment,
  { tried, isSilent }: { readonly tried: Tried | undefined; readonly isSilent: boolean },
): boolean => {
  if (tried?.found?.ended === "accepted" || tried?.culprit !== undefined) return false;
  // Of calls that overlap, the first that is possible is often not the right one.
  if (orders === "first")
    return events.length > SHORT && !events.some(({ event }) => isOperation(event)) && !hasFewOrders(order);
  // A silent step may have to do with any event.
  if (orders === "apart") return !isSilent;
  // A property may forbid a state that another order avoids.
  return tried?.orders !== "apart" || (tried.found?.ended === "rejected" && tried.found.forbidden === true);
};

/** TLC tries all orders of so few events as fast as one. */
const SHORT = 50;

/** In how many ways the next events can be left open, at most: that many states are worth no shorter search first. */
const FEW = 20_000;

const hasFewOrders = (order: RunOrder | undefined): boolean => {
  if (order === undefined) return true;
  const isFixed = createFixed(order);
  const laneOf = new Map(order.lanes.flatMap((lane, index) => lane.map((event) => [event, index] as const)));
  let open = order.lanes.map(() => 1);
  let states = 0;
  for (const event of order.needs.keys()) {
    const lane = laneOf.get(event) ?? 0;
    open[lane] = (open[lane] ?? 1) + 1;
    if (!isFixed(event)) continue;
    states += open.reduce((all, one) => all * one, 1);
    open = order.lanes.map(() => 1);
    if (states > FEW) return false;
  }
  return states + open.reduce((all, one) => all * one, 1) <= FEW;
};

/** Events that TLC gets at once. */
const MOST_EVENTS = 20_000;

const search = async (
  segments: readonly Segment[],
  orders: Orders,
  { spec, session }: { readonly spec: LoadedSpec; readonly session: TlcSession },
): Promise<{ readonly found: ReadonlyMap<Segment, SegmentResult>; readonly runs: number }> => {
  const found = new Map<Segment, SegmentResult>();
  let runs = 0;
  const follow = async (batch: readonly Segment[], name: string): Promise<void> => {
    const clashes = createTypeClashes(spec.modelValues);
    const runDir = path.join(session.runDir, `orders-${orders}-${name}`);
    const result = await followSilently(batch, spec, { ...session, runDir, clashes, orders });
    const { followed, aside, problems } = result;
    runs += result.runs;
    // The verdict only says that no order was found.
    for (const { message } of problems) session.progress(`TLC refused a search for an order: ${message}`);
    for (const one of followed) found.set(one.trace, one);
    for (const [index, one] of aside.entries()) await follow([one], `${name}-${index + 1}`);
  };
  await inParallel(batchesOf(segments, spec, session.jobs), session.jobs, (batch, index) =>
    follow(batch, `${index + 1}`),
  );
  return { found, runs };
};

/** With fewer events a second run of TLC costs more than it saves. */
const LEAST_EVENTS = 1000;

/** Those with the same constants together, and a share for each job. */
const batchesOf = (
  segments: readonly Segment[],
  spec: LoadedSpec,
  jobs: number,
): readonly (readonly Segment[])[] => {
  const all = segments.reduce((sum, { events }) => sum + events.length, 0);
  const share = Math.max(LEAST_EVENTS, all / jobs);
  const batches = new Map<string, { events: number; readonly segments: Segment[] }[]>();
  for (const segment of segments) {
    const key = constantsKey(segment.header, spec);
    const some = batches.get(key) ?? [];
    batches.set(key, some);
    const last = some.at(-1);
    if (last === undefined || last.events >= share || last.events + segment.events.length > MOST_EVENTS)
      some.push({ events: segment.events.length, segments: [segment] });
    else {
      last.events += segment.events.length;
      last.segments.push(segment);
    }
  }
  return [...batches.values()].flat().map((batch) => batch.segments);
};

/** Without a result TLC has refused the search: then nothing counts against the run. */
const ordered = ({ file, header, events, gap }: Trace, tried: Tried | undefined): OrderedRun => {
  const { found, culprit, taken = [] } = tried ?? {};
  const isKnown = found?.ended === "accepted" || found?.ended === "rejected";
  const undecided = `not all orders of its events were tried (${found?.reason ?? "TLC refused the search"}): log messages, clocks or times, and there are fewer, or set a longer --timeout`;
  const places = new Set([...taken, ...(culprit === undefined ? [] : [culprit]), ...events.keys()]);
  return {
    trace: {
      ...{ file, header, events: inOrder(events, [...places]) },
      ...(gap && { gap }),
      ...(!isKnown && { undecided }),
    },
    places: [...places],
    ...(found?.ended === "rejected" && { stopped: taken.length }),
  };
};

/** The events at some places, with new numbers. */
export const inOrder = (
  events: readonly LocatedEvent[],
  places: readonly number[],
): readonly LocatedEvent[] =>
  places.flatMap((place, index) => {
    const located = events[place];
    return located === undefined ? [] : [{ ...located, event: { ...located.event, seq: index + 1 } }];
  });

/** Where the events were that were taken; `took` has the numbers of their steps, from 1. */
const placesOf = ({ trace, took = [] }: SegmentResult): readonly number[] => {
  const ends = trace.events.flatMap(({ goesOn }, index) => (goesOn === true ? [] : [index + 1]));
  const places = new Map(ends.map((number, place) => [number, place]));
  return took.flatMap((number) => places.get(number) ?? []);
};
