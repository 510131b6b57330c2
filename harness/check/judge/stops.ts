import path from "node:path";
import { isOperation } from "../../../traces/times.ts";
import type { LocatedEvent, Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { judgeInOrder, type MeteredSession } from "./inOrder.ts";
import type { WaitingEvent } from "../checkReport.ts";
import { modelValuesIn } from "../explain/divergence.ts";
import { WINDOW } from "../explain/repairs/variant.ts";
import { expandEvent } from "../input/composition.ts";
import type { TraceOutcome } from "../result/traceOutcome.ts";
import { inOrder, isUnanswered, type OrderedRun } from "./findOrders.ts";

/** The next event of a process that cannot go on. */
interface Next {
  readonly located: LocatedEvent;
  /** What must come before it, and has not happened either. */
  readonly after: LocatedEvent | undefined;
  /** Makes the run that ends with this event; with `isWhole`, all other events follow it. */
  readonly run: (isWhole: boolean) => Trace;
}

/** TLC follows runs again for at most this many waiting events, in all runs together. */
const MOST_ASKED = 50;

/** A run that can go no further, with the event first whose log is nearest to what is possible. */
export interface Stop {
  readonly trace: Trace;
  /** TLC judges this copy of the run. Its failed event may carry a `deadEnd`. */
  readonly toJudge: Trace;
  /** Lists the next events of the other processes, given the outcome of `toJudge`. */
  readonly waiting: (outcome: TraceOutcome) => readonly WaitingEvent[];
  /** What there is to say of the first event, if it was asked in full. */
  readonly outcome?: TraceOutcome;
}

/**
 * Where a run can go no further in any order, each process has a next event. TLC says why none of them can happen: the
 * nearest miss is the likeliest mistake, and the others probably wait for it.
 */
export const findStops = async (
  orders: ReadonlyMap<Trace, OrderedRun>,
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<ReadonlyMap<Trace, Stop>> => {
  const stops = new Map<Trace, Stop>();
  const unranked = new Map<Trace, readonly Next[]>();
  for (const [run, ordered] of (session.reasons ?? "all") === "all" ? orders : []) {
    if (ordered.stopped === undefined) continue;
    const next = nextOf(run, ordered, ordered.stopped);
    const stop = knownStop(next, ordered, spec);
    if (stop === undefined) unranked.set(run, next);
    else stops.set(run, stop);
  }
  return new Map([...stops, ...(await rankedStops(unranked, spec, session))]);
};

/**
 * Events that log no state are all equally far from what is possible. If we also know the states before them, TLC needs
 * no runs of its own for them: it explains them together with the first one.
 */
const knownStop = (
  next: readonly Next[],
  { deadEnd: known, stopped = 0 }: OrderedRun,
  spec: LoadedSpec,
): Stop | undefined => {
  const [first, ...others] = next;
  const isPlain = (located: LocatedEvent): boolean =>
    located.event.state === undefined && expandEvent(located, spec.declarations)[0] === located;
  if (first === undefined || known === undefined) return undefined;
  // The first event of a run may be its initial state, and needs other questions.
  if (stopped === 0 || hasSilent(spec) || !next.every(({ located }) => isPlain(located))) return undefined;
  const ready = others.filter(({ after }) => after === undefined);
  const trace = first.run(true);
  // If a call fails, we only try to leave out the plain events before it. The table has tried that already.
  const isSimple =
    isOperation(first.located.event) &&
    trace.events.slice(Math.max(0, stopped - WINDOW - 1), stopped).every(isPlain);
  const earlier = isSimple ? known.earlier : undefined;
  const deadEnd = { states: known.states, earlier, others: ready.map(({ located }) => located) };
  return {
    trace,
    toJudge: {
      ...trace,
      events: trace.events.map((one, at) => (at === stopped ? { ...one, deadEnd } : one)),
    },
    waiting: ({ whyOthers = [] }) =>
      others.map((one) => waitingEvent(one, whyOthers[ready.indexOf(one)] ?? [], spec)),
  };
};

const hasSilent = ({ declarations }: LoadedSpec): boolean => (declarations?.silent.length ?? 0) > 0;

/** Has TLC follow each run up to each of its next events, and puts the nearest miss first. */
const rankedStops = async (
  next: ReadonlyMap<Trace, readonly Next[]>,
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<ReadonlyMap<Trace, Stop>> => {
  const asked = [...next.values()]
    .flatMap((some) => (some.length > 1 ? some : []))
    .filter(({ after }) => after === undefined)
    .slice(0, MOST_ASKED);
  // Where every search is long, because of silent steps, one answer has to do.
  const isWhole = hasSilent(spec);
  const questions = new Map(asked.map((one) => [one, one.run(isWhole)]));
  const answers =
    asked.length === 0
      ? undefined
      : await judgeInOrder([...questions.values()], spec, {
          ...{ ...session, runDir: path.join(session.runDir, "waiting"), search: "thorough" },
          ...{ looksLike: false, reasons: isWhole ? "all" : "own" },
        });
  const outcomeOf = (one: Next): TraceOutcome | undefined => {
    const question = questions.get(one);
    return question && answers?.outcomes.get(question);
  };
  const whyOf = (one: Next): WaitingEvent["why"] => outcomeOf(one)?.report.divergence?.why ?? [];
  const stops = new Map<Trace, Stop>();
  for (const [run, some] of next) {
    const [nearest, ...others] = some.toSorted((left, right) => missBy(whyOf(left)) - missBy(whyOf(right)));
    if (nearest === undefined) continue;
    const trace = nearest.run(true);
    const waiting = () => others.map((one) => waitingEvent(one, whyOf(one), spec));
    stops.set(run, { trace, toJudge: trace, waiting, outcome: isWhole ? outcomeOf(nearest) : undefined });
  }
  return stops;
};

/** How many values differ; an event that is not possible at all is further away. */
const missBy = (why: WaitingEvent["why"]): number =>
  why.length > 0 && why.every(({ kind }) => kind === "state") ? why.length : Infinity;

/** The next event of each process; the first one is that of the order that was found. */
const nextOf = (run: Trace, { trace, places, among }: OrderedRun, stopped: number): readonly Next[] => {
  const { lanes = [], needs = [] } = run.order ?? {};
  const before = places.slice(0, stopped);
  // These say which unanswered calls have happened.
  const all: LocatedEvent[] = [];
  for (const [index, located] of trace.events.entries()) all[places[index] ?? 0] = located;
  const taken = new Set(before);
  const heads = new Set(lanes.flatMap((lane) => lane.find((one) => !taken.has(one)) ?? []));
  const isConcerned = (place: number): boolean => heads.has(place) && among?.includes(place) !== false;
  const isReady = (place: number): boolean =>
    taken.has(place) || (heads.has(place) && (needs[place] ?? []).every((one) => taken.has(one)));
  // A client that comes much later has nothing to do with it.
  const isLate = (place: number): boolean =>
    isOperation(run.events[place]?.event ?? { seq: 0 }) && !(needs[place] ?? []).every(isReady);
  return places
    .filter((place) => isConcerned(place) && !isUnanswered(run, place) && !isLate(place))
    .flatMap((place) => {
      const located = all[place];
      if (located === undefined) return [];
      const first = needs[place]?.find((one) => !taken.has(one));
      const after = first === undefined ? undefined : run.events[first];
      const withIt = (isWhole: boolean): Trace => ({
        ...trace,
        events: inOrder(all, [...new Set([...before, place, ...(isWhole ? places : [])])]),
      });
      return [{ located, after, run: withIt }];
    });
};

const waitingEvent = ({ located, after }: Next, why: WaitingEvent["why"], spec: LoadedSpec): WaitingEvent => {
  const { line, file, event } = located;
  const args = event.args ?? {};
  const names = modelValuesIn([{ args }], spec);
  return {
    line,
    ...(file !== undefined && { file }),
    ...{ action: event.action ?? null, args, why },
    ...(names.length > 0 && { modelValues: names }),
    ...(after && { after: { line: after.line, ...(after.file !== undefined && { file: after.file }) } }),
  };
};
