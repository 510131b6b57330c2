import fc from "fast-check";
import { expect, test } from "vitest";
import { searchTable, seenIn, type Effect, type TableRun } from "./searchTable.ts";

const STATES = 4;

const effectOf = (next: readonly (readonly number[])[]): Effect => ({
  next,
  sees: seenIn(next),
});

const ALL = [...Array(STATES).keys()];
const perState = <T>(one: fc.Arbitrary<T>) => fc.array(one, { minLength: STATES, maxLength: STATES });
const effects = fc.oneof(
  perState(fc.subarray(ALL, { maxLength: 2 })),
  perState(fc.boolean()).map((fits) => fits.map((isSo, state) => (isSo ? [state] : []))),
);

/** Any order, not only one that times can give. Lanes from 3 on are calls without an answer. */
const runs: fc.Arbitrary<TableRun> = fc
  .record({
    kinds: fc.array(effects.map(effectOf), { minLength: 1, maxLength: 5 }),
    initial: fc.subarray(ALL, { minLength: 1, maxLength: 2 }),
    events: fc.array(
      fc.record({ kind: fc.nat(), lane: fc.nat(3), after: fc.array(fc.nat(30), { maxLength: 3 }) }),
      {
        maxLength: 12,
        size: "max",
      },
    ),
  })
  .map(({ kinds, initial, events }) => {
    const inLane = (lane: number) => [...events.keys()].filter((place) => events[place]?.lane === lane);
    const needs = events.map(({ after }, place) =>
      after.filter((one) => one < place && events[one]?.lane !== 3),
    );
    return {
      order: { lanes: [inLane(0), inLane(1), inLane(2), ...inLane(3).map((place) => [place])], needs },
      due: 3,
      effects: events.flatMap(({ kind }) => kinds[kind % kinds.length] ?? []),
      initial,
    };
  });

const readyIn = ({ order: { lanes, needs } }: TableRun, taken: readonly number[]): readonly number[] =>
  lanes
    .flatMap((lane) => lane.find((place) => !taken.includes(place)) ?? [])
    .filter((place) => needs[place]?.every((one) => taken.includes(one)));

const countDue = ({ order, due }: TableRun, taken: readonly number[]): number =>
  order.lanes
    .slice(0, due)
    .flat()
    .filter((place) => taken.includes(place)).length;

/** Tries every order, without any of the shortcuts. */
const furthestIn = (run: TableRun): number => {
  const points = new Map(run.initial.map((state) => [`${state}`, { state, taken: [] as number[] }]));
  for (const { state, taken } of points.values())
    for (const place of readyIn(run, taken))
      for (const next of run.effects[place]?.next[state] ?? [])
        points.set([next, ...[...taken, place].sort()].join(), { state: next, taken: [...taken, place] });
  return Math.max(...[...points.values()].map(({ taken }) => countDue(run, taken)));
};

test("finds an order that is possible, and gets as far as any", async () => {
  const ends = new Set<boolean>();
  const property = fc.asyncProperty(runs, async (run) => {
    const { taken = [], matched } = (await searchTable(run)) ?? {};
    let states = run.initial;
    for (const [index, place] of taken.entries()) {
      expect(readyIn(run, taken.slice(0, index))).toContain(place);
      states = [...new Set(states.flatMap((state) => run.effects[place]?.next[state] ?? []))];
    }
    expect(states).not.toEqual([]);
    expect([matched, countDue(run, taken)]).toEqual(Array(2).fill(furthestIn(run)));
    ends.add(matched === countDue(run, [...run.effects.keys()]));
  });
  await fc.assert(property, { numRuns: 1000 });
  expect(ends.size).toBe(2);
});

const write = (value: number): Effect => effectOf(ALL.map(() => [value]));
const read = (value: number): Effect => effectOf(ALL.map((state) => (state === value ? [state] : [])));

test("a call without an answer happens once at most", async () => {
  const order = { lanes: [[1, 2, 3], [0]], needs: [[], [], [], []] };
  const run = { order, due: 1, effects: [write(1), read(1), write(0), read(1)], initial: [0] };
  expect(await searchTable(run)).toMatchObject({ matched: 2 });
});

test("an interrupt ends a search through too many orders", async () => {
  const places = [...Array(41).keys()];
  const order = { lanes: places.map((place) => [place]), needs: places.map(() => []) };
  const all = places.map((place) => (place === 40 ? read(3) : write(place % 3)));
  expect(await searchTable({ order, due: 41, effects: all, initial: [0] }, () => true)).toBeUndefined();
});
