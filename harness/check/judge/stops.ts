import path from "node:path";
import { isOperation } from "../../../traces/times.ts";
import type { LocatedEvent, Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { judgeInOrder, type MeteredSession } from "./inOrder.ts";
import type { WaitingEvent } from "../checkReport.ts";
import { modelValuesIn } from "../explain/divergence.ts";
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

/** For how many events TLC is asked why they cannot happen, in all runs together. */
const MOST_ASKED = 50;

/** A run that can go no further, with the event first whose log is nearest to what is possible. */
interface Stop {
  readonly trace: Trace;
  readonly waiting: readonly WaitingEvent[];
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
  const isAsked = (session.reasons ?? "all") === "all";
  const next = [...orders].flatMap(([run, ordered]) =>
    isAsked && ordered.stopped !== undefined ? [[run, nextOf(run, ordered, ordered.stopped)] as const] : [],
  );
  const asked = next
    .flatMap(([, some]) => (some.length > 1 ? some : []))
    .filter(({ after }) => after === undefined)
    .slice(0, MOST_ASKED);
  // Where every search is long, because of silent steps, one answer has to do.
  const isWhole = (spec.declarations?.silent.length ?? 0) > 0;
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
    const waiting = others.map((one) => waitingEvent(one, whyOf(one), spec));
    stops.set(run, { trace: nearest.run(true), waiting, outcome: isWhole ? outcomeOf(nearest) : undefined });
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
