import { expect, test } from "vitest";
import { EMPTY_SPEC } from "../check/fixtures/emptySpec.ts";
import { int } from "../spec/values/value.ts";
import { TraceNavigator, type StateFinder } from "./traceNavigator.ts";

const traceOf = (length: number) => ({
  file: "long.ndjson",
  header: { format: "tla-trace", version: 1, spec: "Counter" } as const,
  events: Array.from({ length }, (_, index) => ({
    line: index + 2,
    event: { seq: index + 1, action: "Inc" },
  })),
});

/** Creates a navigator over a counter that starts at 0, and records the positions that each request connects. */
const navigateCounter = (length: number, isTruncated = false, stuckAt?: number) => {
  const requests: (readonly [from: number, to: number, end: number])[] = [];
  const findStates: StateFinder = ({ events, start }, position) => {
    const [value] = start?.[0] ?? [];
    const from = value?.kind === "int" ? Number(value.value) : 0;
    requests.push([from, from + position, from + events.length]);
    const matches = [{ state: [int(from + position)], steps: [] }];
    return Promise.resolve({ ok: true, value: { matches, isTruncated, error: undefined } });
  };
  return { navigator: new TraceNavigator(traceOf(length), EMPTY_SPEC, findStates, stuckAt), requests };
};

test("passes some later events, which decide the order of the states", async () => {
  const { navigator, requests } = navigateCounter(100);
  expect(await navigator.statesAt(40)).toEqual({ matches: [{ state: [int(40)], steps: [] }] });
  expect(await navigator.statesAfter(90, [int(90)])).toMatchObject({ matches: [{ state: [int(91)] }] });
  expect(requests).toEqual([
    [0, 40, 65],
    [90, 91, 100],
  ]);
});

test("does not look past the event at which validation was stuck", async () => {
  const { navigator, requests } = navigateCounter(100, false, 50);
  await navigator.statesAt(40);
  await navigator.statesAt(50);
  await navigator.statesAfter(50, [int(50)]);
  expect(requests.map(([, , end]) => end)).toEqual([50, 50, 51]);
});

test("matches a long trace in segments, and goes back without starting again", async () => {
  const { navigator, requests } = navigateCounter(25_000);
  for (const position of [24_002, 24_001, 24_000])
    expect(await navigator.statesAt(position)).toMatchObject({ matches: [{ state: [int(position)] }] });
  expect(requests.map(([from, to]) => [from, to])).toEqual([
    [0, 10_000],
    [10_000, 20_000],
    [20_000, 24_000],
    [24_000, 24_002],
    [24_000, 24_001],
    [24_000, 24_000],
  ]);
});

test("does not resume from an incomplete list of states", async () => {
  const { navigator, requests } = navigateCounter(25_000, true);
  expect(await navigator.statesAt(24_000)).toMatchObject({
    matches: [{ state: [int(24_000)] }],
    incompleteReason: expect.stringContaining("more states than are shown") as string,
  });
  expect(requests.map(([from]) => from)).toEqual([0, 0]);
});
