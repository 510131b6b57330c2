import { setImmediate } from "node:timers/promises";
import type { RunOrder } from "../../../../traces/trace.ts";
import { pastsOf } from "../../module/laneOrder.ts";

/** What an event does. Events that do the same share one object. */
export interface Effect {
  /** For each state the next ones. */
  readonly next: readonly (readonly number[])[];
  /** If it only looks: the states in which it sees what it saw. */
  readonly sees?: ReadonlySet<number> | undefined;
}

/** What a step sees, unless it changes some state. */
export const seenIn = (next: Effect["next"]): Effect["sees"] =>
  next.every((states, state) => states.every((one) => one === state)) ? new Set(next.flat()) : undefined;

export interface TableRun {
  readonly order: RunOrder;
  /** The lanes after so many have one call each that nobody heard the answer to (unanswered.ts). */
  readonly due: number;
  /** For each event, by its place. */
  readonly effects: readonly Effect[];
  readonly initial: readonly number[];
}

export interface TableOrder {
  /** The events that happen, by their places: all that must, or as many as any order allows. */
  readonly taken: readonly number[];
  /** How many of them are events that must happen. */
  readonly matched: number;
}

/**
 * Looks for an order in which the events of a run can happen. Undefined if there are too many orders, or if the
 * search must stop.
 *
 * Most orders of a wrong run differ only in which unanswered calls they have used up. So the first search lets each of
 * these happen any number of times. No real order gets further than that, and the second search ends when it gets as far.
 */
export const searchTable = async (run: TableRun, mustStop = () => false): Promise<TableOrder | undefined> => {
  const rules = rulesOf(run);
  const all = run.order.lanes.slice(0, run.due).flat().length;
  const bound = await search(createWalk(rules, false), all, mustStop);
  const usesOneTwice = bound !== undefined && new Set(bound.taken).size < bound.taken.length;
  return usesOneTwice ? search(createWalk(rules, true), bound.matched, mustStop) : bound;
};

/** An event, and the state after it. An initial state has no event. */
type Move = readonly [place: number | undefined, state: number];

/** Points that a search remembers, in about 400 MiB. */
const MOST_POINTS = 2_000_000;

/** Moves between two pauses, in which an interrupt can arrive. */
const BREATH = 10_000;

/** Where a search is. */
interface Point {
  /** The events that wait for nothing. They also say which events have happened. */
  readonly ready: readonly number[];
  readonly matched: number;
  /** The unanswered calls that have happened, as bits. */
  readonly used: bigint;
  /** The event that led here, and the point before it. */
  readonly place?: number | undefined;
  readonly from?: Point;
}

/** Searches depth first, until `goal` of the events that must happen have happened. */
const search = async (
  walk: ReturnType<typeof createWalk>,
  goal: number,
  mustStop: () => boolean,
): Promise<TableOrder | undefined> => {
  let best = walk.start;
  /** The points on the way, with the moves that are left to try there, the next one last. */
  const way = [{ point: best, moves: walk.initial }];
  for (let turn = 1, last = way.at(-1); last !== undefined && best.matched < goal; last = way.at(-1)) {
    if ((turn += 1) % BREATH === 0) {
      await setImmediate();
      if (mustStop() || walk.points() > MOST_POINTS) return undefined;
    }
    const move = last.moves.pop();
    if (move === undefined) {
      walk.leave(last.point);
      way.pop();
      continue;
    }
    const next = walk.take(last.point, move);
    way.push(next);
    if (next.point.matched > best.matched) best = next.point;
  }
  const taken: number[] = [];
  for (let point = best; point.from !== undefined; point = point.from)
    if (point.place !== undefined) taken.push(point.place);
  return { taken: taken.reverse(), matched: best.matched };
};

/** Takes moves, and remembers where they have led. Without `usesUp`, an unanswered call can happen again. */
const createWalk = (rules: Rules, usesUp: boolean) => {
  const { initial, before, waiting, isDue, bitOf, byUrgency, movesIn } = rules;
  const isTaken = new Uint8Array(before.length);
  const isReady = (place: number): boolean => before[place]?.every((one) => isTaken[one] === 1) === true;
  const start: Point = { ready: [...before.keys()].filter(isReady).sort(byUrgency), matched: 0, used: 0n };
  /** For each state and its ready events, the sets of unanswered calls with which the search was there. */
  const seen = new Map<string, readonly bigint[]>();
  const after = (from: Point, place: number | undefined): Point => {
    const { ready, matched, used } = from;
    if (place === undefined || !(isDue(place) || usesUp)) return { ready, matched, used, place, from };
    isTaken[place] = 1;
    const freed = waiting[place]?.filter(isReady) ?? [];
    const rest = ready.filter((one) => one !== place);
    return {
      ready: freed.length === 0 ? rest : [...rest, ...freed].sort(byUrgency),
      matched: isDue(place) ? matched + 1 : matched,
      used: isDue(place) ? used : used | bitOf(place),
      place,
      from,
    };
  };
  /** A search that was here with fewer unanswered calls could do all that this one can. */
  const isNew = (state: number, { ready, used }: Point): boolean => {
    const key = [state, ...ready.filter(isDue)].join();
    const earlier = seen.get(key) ?? [];
    if (earlier.some((some) => (some & used) === some)) return false;
    seen.set(key, [...earlier.filter((some) => (some & used) !== used), used]);
    return true;
  };
  return {
    start,
    initial: initial.map((state): Move => [undefined, state]).reverse(),
    points: () => seen.size,
    take: (from: Point, [place, state]: Move) => {
      const point = after(from, place);
      return { point, moves: movesIn(state, point.ready, () => isNew(state, point)).reverse() };
    },
    leave: ({ place }: Point): void => {
      if (place !== undefined) isTaken[place] = 0;
    },
  };
};

type Rules = ReturnType<typeof rulesOf>;

/** What waits for what, and which moves are worth trying. */
const rulesOf = ({ order, due, effects, initial }: TableRun) => {
  const { isBefore, placeOf } = pastsOf(order);
  const before = order.needs.map((needs, place) => {
    const { lane, index } = placeOf(place);
    const previous = index === 0 ? undefined : order.lanes[lane]?.[index - 1];
    return [...new Set(previous === undefined ? needs : [...needs, previous])];
  });
  const waiting = before.map((): number[] => []);
  for (const [place, others] of before.entries()) for (const other of others) waiting[other]?.push(place);
  const lanes = before.map((_, place) => placeOf(place).lane);
  const isDue = (place: number): boolean => (lanes[place] ?? 0) < due;
  // First the event that others need soonest; unanswered calls last.
  const urgency = waiting.map(([first = waiting.length], place) =>
    isDue(place) ? first : waiting.length + 1,
  );
  /** Of two events that do the same, one can come first if all that wait for the other wait for it, too. */
  const replaces = (one: number, other: number): boolean =>
    effects[one] === effects[other] &&
    isDue(one) === isDue(other) &&
    waiting[other]?.every((later) => isBefore(one, later)) === true;
  const movesIn = (state: number, ready: readonly number[], isNew: () => boolean): Move[] => {
    // It is never too early to look.
    const looking = ready.find((one) => isDue(one) && effects[one]?.sees?.has(state));
    if (looking !== undefined) return [[looking, state]];
    const moves: [number, number][] = [];
    for (const place of isNew() ? ready : []) {
      const states = effects[place]?.next[state] ?? [];
      if (states.length === 0 || moves.some(([other]) => replaces(other, place))) continue;
      for (const next of states) if (isDue(place) || next !== state) moves.push([place, next]);
    }
    return moves;
  };
  return {
    ...{ initial, before, waiting, isDue, movesIn },
    bitOf: (place: number): bigint => 1n << BigInt((lanes[place] ?? 0) - due),
    byUrgency: (left: number, right: number): number =>
      (urgency[left] ?? 0) - (urgency[right] ?? 0) || left - right,
  };
};
