import { beforeAll, describe, expect, test } from "vitest";
import { validateFixture, type Event, type FixtureReport, type TestTrace } from "../fixtures/validate.ts";
import { change } from "../fixtures/mutate.ts";
import type { VerdictStore } from "../decide/traceOutcome.ts";

const increments = (count: number): readonly Event[] =>
  Array.from({ length: count }, (_, index) => ({ action: "Up", state: { n: index + 1 } }));
const createTraces = (
  count: number,
  createEvents: (index: number) => readonly Event[],
): readonly TestTrace[] =>
  Array.from({ length: count }, (_, index) => ({ name: String(index), events: createEvents(index) }));
const verdicts = ({ reportFor }: FixtureReport, traces: readonly TestTrace[]) =>
  traces.map(({ name }) => `${reportFor(name).verdict} ${reportFor(name).matched}`);

describe("values that TLC cannot compare", () => {
  test("make only the affected trace diverge in a batch of thirty", async () => {
    const traces = createTraces(30, (index) =>
      index === 14 ? change(increments(6), 4, { state: { n: "4" } }) : increments(6),
    );
    const result = await validateFixture(traces, "Ticks");
    const expected = traces.map((_, index) => (index === 14 ? "diverges 3" : "conforms 6"));
    expect(verdicts(result, traces)).toEqual(expected);
    expect(result.reportFor("14").divergence?.why).toEqual([
      { kind: "state", path: "n", expected: "4", logged: '"4"' },
    ]);
    expect(result.report.tlc.runs).toBeLessThanOrEqual(4);
  });

  test("need no more TLC runs in many traces than in one", { tags: "nightly" }, async () => {
    const wrongValues = ["x", true, { "#set": [1] }, [1, 2], { a: 1 }, { "#set": [1, "a"] }];
    const traces = createTraces(40, (index) =>
      index % 2 === 0
        ? increments(5)
        : change(increments(5), 1 + (index % 5), {
            state: { n: wrongValues[index % wrongValues.length] ?? "" },
          }),
    );
    const result = await validateFixture(traces, "Ticks");
    const expected = traces.map((_, index) => (index % 2 === 0 ? "conforms 5" : `diverges ${index % 5}`));
    expect(verdicts(result, traces)).toEqual(expected);
    expect(result.report.tlc.runs).toBeLessThanOrEqual(4);
  });

  test("are handled when every trace contains one", { tags: "nightly" }, async () => {
    const traces = createTraces(20, () => change(increments(3), 2, { state: { n: "2" } }));
    const result = await validateFixture(traces, "Ticks");
    expect(new Set(verdicts(result, traces))).toEqual(new Set(["diverges 1"]));
    expect(result.report.tlc.runs).toBeLessThanOrEqual(4);
  });
});

describe("TLC runs that do not finish", { tags: "nightly" }, () => {
  const traces: readonly TestTrace[] = [
    { name: "before", events: increments(5) },
    { name: "spins", events: [...increments(2), { action: "Spin" }] },
    { name: "fails", events: [...increments(1), { action: "Fail" }, ...increments(1)] },
    { name: "claims", events: [...increments(2), { action: "Claim" }] },
    { name: "valid claim", events: [...increments(4), { action: "Claim" }] },
    { name: "after", events: increments(5) },
    { name: "wrong", events: change(increments(5), 5, { state: { n: 0 } }) },
  ];
  let timedResult: FixtureReport;
  beforeAll(async () => {
    timedResult = await validateFixture(traces, "Endless", { timeoutSeconds: 8 });
  });

  test("an action whose evaluation never ends is inconclusive, and the matched prefix is reported", () => {
    const { verdict, matched, reason } = timedResult.reportFor("spins");
    expect({ verdict, matched }).toEqual({ verdict: "inconclusive", matched: 2 });
    expect(reason).toMatch(/did not finish in time.* while evaluating .*Endless\.tla:9\b/);
  });

  test("the other traces are still validated", () => {
    const others = traces.filter(({ name }) => !["spins", "fails", "claims"].includes(name));
    expect(verdicts(timedResult, others)).toEqual(["conforms 5", "conforms 5", "conforms 5", "diverges 4"]);
    expect(timedResult.reportFor("wrong").divergence?.why).toEqual([
      { kind: "state", path: "n", expected: "5", logged: "0" },
    ]);
  });

  test("an action that cannot be evaluated is inconclusive", () => {
    const { verdict, matched, reason, fault } = timedResult.reportFor("fails");
    expect({ verdict, matched }).toEqual({ verdict: "inconclusive", matched: 1 });
    expect(reason).toMatch(/^Endless\.tla:\d+:\d+: Head.* in Fail cannot be evaluated: .*Head/);
    expect(fault).toMatchObject({ line: 3, event: 2, action: "Fail", state: { n: "1" } });
  });

  test("a failed assertion in the spec is a divergence", () => {
    const { verdict, matched, divergence } = timedResult.reportFor("claims");
    expect({ verdict, matched }).toEqual({ verdict: "diverges", matched: 2 });
    expect(JSON.stringify(divergence)).toMatch(/n is small/);
  });

  test("a divergence that TLC could not fully explain is not cached", async () => {
    const cachedEntries: string[] = [];
    const store: VerdictStore = {
      find: () => Promise.resolve(undefined),
      save: (_, { report }) => void cachedEntries.push(report.divergence?.action ?? report.verdict),
    };
    const cacheTraces = [
      { name: "odd", events: [{ action: "Odd", state: { n: 7 } }] },
      { name: "valid", events: increments(1) },
    ];
    const result = await validateFixture(cacheTraces, "Endless", {
      verdicts: store,
      includeLikelyCauses: false,
    });
    expect(verdicts(result, cacheTraces)).toEqual(["diverges 0", "conforms 1"]);
    expect(cachedEntries).toEqual(["conforms"]);
  });

  test("running out of memory is inconclusive", async () => {
    const result = await validateFixture(traces.slice(0, 1), "Endless", { memoryMiB: 2 });
    expect(verdicts(result, traces.slice(0, 1))).toEqual(["inconclusive 0"]);
    expect(result.reportFor("before").reason).toBeTruthy();
  });
});
