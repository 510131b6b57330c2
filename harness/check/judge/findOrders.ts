import path from "node:path";
import { isTotal, laneNumbers } from "../../../traces/runOrder.ts";
import { hasCalls, isOpen } from "../../../traces/times.ts";
import type { LocatedEvent, RunOrder, Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { inParallel, type TlcSession } from "../../tlc/job.ts";
import { constantsKey } from "../input/batching.ts";
import { expandEvent, expandTrace, type Segment } from "../input/composition.ts";
import { followSilently } from "../follow/attempts.ts";
import type { FollowResult, Found, SegmentResult } from "../follow/follow.ts";
import type { FollowSession } from "../follow/runFollow.ts";
import { grouped } from "../../distinct.ts";
import { createTypeClashes } from "../module/typeClashes.ts";
import { createCertainty, createFixed, readyEvents } from "../module/laneOrder.ts";
import { createFootprints, type Footprint } from "../module/footprint.ts";
import { independentParts, interleaved } from "../module/independentParts.ts";
import { inOtherOrder, otherOrders } from "../input/otherOrders.ts";
import { setUnansweredApart, uncertainCalls } from "../module/unanswered.ts";
import { ordersInTables } from "./table/ordersInTables.ts";
import type { Orders } from "../module/laneModule.ts";
import type { Meter } from "../result/judged.ts";

export interface SearchSession extends TlcSession, Pick<FollowSession, "orders" | "goesOn"> {
  readonly meter: Meter;
}

/** Has TLC follow some traces, in a subfolder of the session. */
export const followIn = async (
  folder: string,
  segments: readonly Segment[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<FollowResult> => {
  const own = { runDir: path.join(session.runDir, folder), clashes: createTypeClashes(spec.modelValues) };
  const result = await followSilently(segments, spec, { ...session, ...own });
  session.meter.runs += result.runs;
  return result;
};

/** Whether the events of a run may have happened in another order, or some of them not at all. */
export const hasOrders = (trace: Trace): boolean =>
  trace.order !== undefined && (!isTotal(trace.order) || uncertainCalls(trace).length > 0);

/** A run in the order that was found. */
export interface OrderedRun {
  readonly trace: Trace;
  /** The index that each of its events had in the merged run. */
  readonly places: readonly number[];
  /** How many of them happened, if no order leads further. */
  readonly stopped?: number;
  readonly deadEnd?: Found["deadEnd"];
  /** The places of those that cannot go on, if the others have nothing to do with them. */
  readonly among?: readonly number[];
}

/** The same as `findOrders`, but only for those runs of calls that a table of their steps decides, which is much faster. */
export const findOrdersInTables = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<ReadonlyMap<Trace, OrderedRun>> => {
  const calls = traces.filter((trace) => hasOrders(trace) && hasCalls(trace.events));
  if (calls.length === 0) return new Map();
  const runs = withParts(calls, spec);
  const wholes = runs.flatMap(({ trace, parts }) =>
    parts.length > 0 ? [] : { trace, segment: segmentOf(trace, spec) },
  );
  const segments = [...runs.flatMap(({ parts }) => parts), ...wholes].map(({ segment }) => segment);
  const all = await ordersInTables(segments, spec, session);
  const decided = new Map(await decidedByParts(runs, all, spec, session));
  for (const { trace, segment } of wholes)
    if (all.has(segment)) decided.set(trace, ordered(trace, { found: all.get(segment) }));
  return decided;
};

/**
 * Finds an order in which each run fits the spec. If no order fits, it takes the one that gets furthest. Runs that have
 * only one order are left out.
 */
export const findOrders = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<ReadonlyMap<Trace, OrderedRun>> => {
  const isSilent = (spec.declarations?.silent.length ?? 0) > 0;
  const footprint = isSilent ? null : createFootprints(spec);
  const unordered = traces.filter(hasOrders);
  const inParts = await findInParts(isSilent ? [] : unordered, spec, session);
  const whole = unordered.filter((trace) => !inParts.has(trace));
  const runs = whole.map((trace) => ({ trace, segment: segmentOf(trace, spec) }));
  const tried = new Map<Trace, Tried>();
  for (const orders of ["first", "apart", "all"] as const) {
    const open = runs.filter((run) => isWorthTrying(orders, run.segment, tried.get(run.trace), isSilent));
    // A habit is quickly tried: most runs fit in one of them.
    const ways = (orders === "first" ? open : []).flatMap(({ trace }) =>
      habitsOf(trace).map((places) => ({
        trace,
        places,
        segment: segmentOf(inOtherOrder(trace, places), spec),
      })),
    );
    const segments = [...open, ...ways].map(({ segment }) => segment);
    const all = await search(segments, orders, spec, session);
    for (const { trace, segment } of open) {
      const fitting = ways.find((way) => way.trace === trace && all.get(way.segment)?.ended === "accepted");
      const own = all.get(fitting?.segment ?? segment);
      const found = own && { ...own, taken: own.taken.map((place) => fitting?.places[place] ?? place) };
      tried.set(trace, { orders, found, culprit: culpritOf(trace, found, footprint) });
    }
  }
  return new Map([...inParts, ...whole.map((trace) => [trace, ordered(trace, tried.get(trace))] as const)]);
};

const segmentOf = (trace: Trace, spec: LoadedSpec): Segment => setUnansweredApart(trace, spec.declarations);

const withParts = (traces: readonly Trace[], spec: LoadedSpec) => {
  const footprint = createFootprints(spec);
  const footprintOf = (located: LocatedEvent): Footprint => {
    const steps = expandEvent(located, spec.declarations).map(({ event }) => footprint(event));
    return (steps.length === 1 ? steps[0] : undefined) ?? steps.flat();
  };
  const silent = spec.declarations?.silent.map((action) => footprint({ seq: 0, action }));
  return traces.map((trace) => ({
    trace,
    parts: independentParts(trace, footprintOf, silent).map((part) => ({
      ...part,
      segment: segmentOf(part.trace, spec),
    })),
  }));
};

/** The runs that can be decided by searching each of their independent parts alone. */
const findInParts = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  given: SearchSession,
): Promise<ReadonlyMap<Trace, OrderedRun>> => {
  const session = { ...given, runDir: path.join(given.runDir, "parts") };
  const runs = withParts(traces, spec);
  const segments = runs.flatMap(({ parts }) => parts.map(({ segment }) => segment));
  return decidedByParts(runs, await search(segments, "apart", spec, session), spec, session);
};

const decidedByParts = async (
  runs: ReturnType<typeof withParts>,
  all: ReadonlyMap<Segment, Found>,
  spec: LoadedSpec,
  session: SearchSession,
): Promise<ReadonlyMap<Trace, OrderedRun>> => {
  const decided = new Map<Trace, OrderedRun>();
  const fitting = new Map<Segment, readonly [Trace, OrderedRun]>();
  for (const { trace, parts } of runs) {
    const results = parts.map(({ places, segment }) => ({ places, found: all.get(segment) }));
    const run = joinedParts(trace, results);
    if (run === undefined) continue;
    if (run.stopped !== undefined || run.trace.undecided !== undefined) decided.set(trace, run);
    else fitting.set(expandTrace(run.trace, spec.declarations), [trace, run]);
  }
  // A property or the initial state may tie the parts together: then another order may have to be found.
  const followed = await search([...fitting.keys()], undefined, spec, session);
  for (const [segment, [trace, run]] of fitting)
    if (followed.get(segment)?.ended === "accepted") decided.set(trace, run);
  return decided;
};

/** A run in the orders that were found for its parts; undefined if only a search through all of it can tell. */
const joinedParts = (
  trace: Trace,
  results: readonly { readonly places: readonly number[]; readonly found: Found | undefined }[],
): OrderedRun | undefined => {
  const { order } = trace;
  if (order === undefined || results.length === 0) return undefined;
  const parts = results.map(({ places, found }) => ({
    ...{ places, found },
    own: found?.taken.flatMap((place) => places[place] ?? []) ?? [],
  }));
  const taken = interleaved(
    order,
    parts.map(({ own }) => own),
  );
  const done = new Set(taken);
  const ready = readyEvents(order, done).filter((place) => !isUnanswered(trace, place));
  const ended = parts.filter(({ own }) => own.every((place) => done.has(place)));
  for (const { places, found } of ended) {
    const culprit = ready.find((place) => places.includes(place));
    // A property may only be broken because the other parts are missing.
    if (found?.ended === "rejected" && found.forbidden !== true && culprit !== undefined)
      return { ...ordered(trace, { found: { ended: "rejected", taken }, culprit }), among: places };
  }
  const isFitting = ended.filter(({ found }) => found?.ended === "accepted").length === parts.length;
  // What was too much for a part is too much for the whole.
  const { found } = (isFitting ? parts[0] : parts.find((part) => part.found?.ended === "unknown")) ?? {};
  return found && ordered(trace, { found: { ...found, taken } });
};

/** For some habits of the processes of a run, the events that stand at each place. */
const habitsOf = ({ order, events }: Trace) =>
  order === undefined || events.length > MOST_EVENTS ? [] : otherOrders(order);

/**
 * Looks for an order that does not fit, up to the event that could not happen. Runs of which every order fits are left
 * out; if TLC could not try all of them, the run says why.
 */
export const findMisfits = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<ReadonlyMap<Trace, Trace>> => {
  const runs = new Map(traces.filter(hasOrders).map((one) => [one, expandTrace(one, spec.declarations)]));
  const all = await search([...runs.values()], "every", spec, session);
  const misfits = new Map<Trace, Trace>();
  for (const [trace, segment] of runs) {
    const found = all.get(segment);
    if (found?.ended !== "accepted" || found.forbidden === true)
      misfits.set(trace, ordered(trace, { found, orders: "every" }).trace);
  }
  return misfits;
};

/** An event that could not happen, and would not in any other order. A silent step may change what it depends on. */
const culpritOf = (
  trace: Trace,
  found: Found | undefined,
  footprint: ReturnType<typeof createFootprints> | null,
): number | undefined => {
  if (found?.ended !== "rejected" || found.forbidden === true || footprint === null) return undefined;
  const taken = new Set(found.taken);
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
  readonly found: Found | undefined;
  /** The place of an event that fits in no order, if it is known without trying all. */
  readonly culprit: number | undefined;
}

/** Whether a search can say more than the one before. */
const isWorthTrying = (
  orders: Orders,
  { events, order }: Segment,
  tried: Tried | undefined,
  isSilent: boolean,
): boolean => {
  if (tried?.found?.ended === "accepted" || tried?.culprit !== undefined) return false;
  // Of calls that overlap, the first that is possible is often not the right one.
  if (orders === "first") return events.length > SHORT && !hasCalls(events) && !hasFewOrders(order);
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
  const laneOf = laneNumbers(order.lanes);
  let open = order.lanes.map(() => 1);
  let states = 0;
  for (const event of order.needs.keys()) {
    const lane = laneOf[event] ?? 0;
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

/** If `orders` is undefined, TLC follows the events in their given order. */
const search = async (
  segments: readonly Segment[],
  orders: Orders | undefined,
  spec: LoadedSpec,
  session: SearchSession,
): Promise<ReadonlyMap<Segment, Found>> => {
  const found = new Map<Segment, Found>();
  const follow = async (batch: readonly Segment[], folder: string): Promise<void> => {
    const { followed, aside, problems } = await followIn(folder, batch, spec, { ...session, orders });
    // The verdict only says that no order was found.
    for (const { message } of problems) session.progress(`TLC refused a search for an order: ${message}`);
    for (const one of followed) found.set(one.trace, { ...one, taken: placesOf(one) });
    for (const [index, one] of aside.entries()) await follow([one], `${folder}-${index + 1}`);
  };
  await inParallel(batchesOf(segments, spec, session.jobs), session.jobs, (batch, index) =>
    follow(batch, `orders-${orders ?? "found"}-${index + 1}`),
  );
  return found;
};

/** With fewer events a second run of TLC costs more than it saves. */
const LEAST_EVENTS = 1000;

/** Those with the same constants together, and a share for each job. */
const batchesOf = (segments: readonly Segment[], spec: LoadedSpec, jobs: number): readonly Segment[][] => {
  const all = segments.reduce((sum, { events }) => sum + events.length, 0);
  const share = Math.max(LEAST_EVENTS, all / jobs);
  const batches: Segment[][] = [];
  for (const same of grouped(segments, ({ header }) => constantsKey(header, spec))) {
    let events = Infinity;
    for (const segment of same) {
      if (events >= share || events + segment.events.length > MOST_EVENTS) {
        batches.push([]);
        events = 0;
      }
      batches.at(-1)?.push(segment);
      events += segment.events.length;
    }
  }
  return batches;
};

/** Without a result TLC has refused the search: then nothing counts against the run. */
const ordered = (trace: Trace, { found, culprit, orders }: Partial<Tried> = {}): OrderedRun => {
  const { file, header, gap } = trace;
  const taken = new Set(found?.taken);
  const isKnown = found?.ended === "accepted" || found?.ended === "rejected";
  const uncertain = new Set(isKnown && orders !== "every" ? uncertainCalls(trace) : []);
  const events = trace.events.map((located, place) =>
    uncertain.has(place) ? { ...located, happened: taken.has(place) } : located,
  );
  const places = [...new Set([...taken, ...(culprit === undefined ? [] : [culprit]), ...events.keys()])];
  return {
    trace: {
      file,
      header,
      events: inOrder(events, places),
      gap,
      ...(!isKnown && { undecided: undecidedText(trace, found) }),
    },
    places,
    ...(found?.ended === "rejected" && { stopped: taken.size, deadEnd: found.deadEnd }),
  };
};

const undecidedText = ({ events }: Trace, found: Found | undefined): string => {
  const text = `not all orders of its events were tried (${found?.reason ?? "TLC refused the search"})`;
  // More time does not help TLC to evaluate an action.
  if (found?.fault !== undefined) return text;
  const fewer = hasCalls(events) ? "record fewer calls at the same time" : "log messages, clocks or times";
  return `${text}: ${fewer}, and there are fewer, or set a longer --timeout`;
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
