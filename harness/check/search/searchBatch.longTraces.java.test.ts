import { expect, test } from "vitest";
import { validateFixture, type Event } from "../fixtures/validate.ts";

/** Builds guesses that are consistent with two secrets, followed by a `Reveal` that neither secret allows. */
const guesses = (count: number): readonly Event[] => [
  ...Array.from({ length: count }, (_, index) => ({ action: "Guess", state: { shown: 1 + (index % 2) } })),
  { action: "Guess" },
  { action: "Reveal", state: { shown: 14 } },
  { action: "Guess" },
];

test("a late divergence gets the same explanation as an early one, based on all candidate states", async () => {
  const [short, long] = [20, 600];
  const traces = [short, long].map((count) => ({ name: String(count), events: guesses(count) }));
  const result = await validateFixture(traces, "Hidden");
  const [early, late] = traces.map(({ name }) => result.reportFor(name).divergence);
  expect(late).toMatchObject({ event: long + 2, line: long + 3, frontierStates: early?.frontierStates });
  expect(early?.frontierStates).toBeGreaterThan(1);
  expect(late?.why).toEqual(early?.why);
  expect(late?.enabled).toEqual(early?.enabled);
  expect(late?.looksLike?.map(({ kind }) => kind)).toEqual(early?.looksLike?.map(({ kind }) => kind));
});

test.for([
  { Size: 3, segmentedVerdict: "conforms" },
  { Size: 100_001, segmentedVerdict: "inconclusive" },
])(
  "a state with sets that TLC does not enumerate never causes a wrong verdict: $Size",
  async ({ Size, segmentedVerdict }) => {
    const read = (v: number): Event => ({ action: "Read", args: { v } });
    const validEvents = [{ action: "Write", args: { v: 1 } }, ...Array.from({ length: 280 }, () => read(1))];
    const concurrentReads = [1, 2].map((v) => ({ ...read(v), began: 3, ended: 4 }));
    const constants = { Size };
    const unsegmentedResult = await validateFixture(
      [
        { name: "late", constants, events: [...validEvents, read(2)] },
        {
          name: "history",
          constants,
          events: [{ action: "Write", args: { v: 1 }, began: 1, ended: 2 }, ...concurrentReads],
        },
      ],
      "Pool",
    );
    expect(unsegmentedResult.reportFor("late").divergence?.event).toBe(282);
    expect(unsegmentedResult.reportFor("history").divergence?.args).toEqual({ v: 2 });
    const segmentedResult = await validateFixture(
      [{ name: "valid", constants, events: validEvents.slice(0, 9) }],
      "Pool",
      {
        segmentEvents: 5,
      },
    );
    expect(segmentedResult.reportFor("valid").verdict).toBe(segmentedVerdict);
  },
);
