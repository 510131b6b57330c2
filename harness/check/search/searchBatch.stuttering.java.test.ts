// @module-tag nightly
import { beforeAll, describe, expect, test } from "vitest";
import { validateFixture, type FixtureReport, type TestTrace } from "../fixtures/validate.ts";

const initialState = { n: 0, last: "none", seen: { "#set": [0, 1] } };
const stateAfterStep = { n: 1, last: { value: 0 } };
const step = { action: "Step" };

const traces: readonly TestTrace[] = [
  {
    name: "repeats",
    events: [
      step,
      { state: stateAfterStep },
      { state: stateAfterStep },
      { action: "Fill", args: { k: 2 } },
      { state: { n: 1 } },
    ],
  },
  {
    name: "a real step",
    events: [step, { state: stateAfterStep }, { state: { n: 2 } }, { ...step, state: { n: 3 } }],
  },
  { name: "changes", events: [step, { state: stateAfterStep }, { state: { n: 3 } }] },
  { name: "names an action", events: [step, { ...step, state: stateAfterStep }] },
  {
    name: "initial",
    events: [
      { action: "Init", state: initialState },
      { ...step, state: stateAfterStep },
    ],
  },
  { name: "initial, without a name", events: [{ state: initialState }, { ...step, state: stateAfterStep }] },
  { name: "a first step", events: [{ state: stateAfterStep }, { ...step, state: { n: 2 } }] },
  { name: "not Init", events: [{ action: "initial", state: stateAfterStep }, step] },
  { name: "late", events: [step, { action: "Init" }] },
  { name: "neither", events: [{ state: { ...initialState, n: 3 } }, step] },
  { name: "outside", events: [{ state: { ...initialState, aux: 7 } }, { ...step, state: { aux: 7 } }] },
];

describe("a stuttering event", () => {
  let result: FixtureReport;
  let initNextResult: FixtureReport;
  beforeAll(async () => {
    const overrides = { includeLikelyCauses: false, coverage: true };
    result = await validateFixture(traces, "Stutters", overrides);
    initNextResult = await validateFixture(traces, "Stutters", { ...overrides, cfg: "Stutters.next.cfg" });
  });

  test("matches if it names no action, is counted, and can cause a vacuity warning", () => {
    expect(result.reportFor("repeats")).toMatchObject({ verdict: "conforms", matched: 5, stuttering: 3 });
    expect(result.reportFor("a real step")).toMatchObject({ verdict: "conforms", matched: 4, stuttering: 1 });
    expect(result.report.warnings).toContainEqual(
      expect.objectContaining({
        code: "VAC013",
        message: expect.stringContaining("1 of 6 traces") as string,
      }),
    );
  });

  test("cannot change the state, and does not match an action that it names", () => {
    expect(result.reportFor("changes")).toMatchObject({
      verdict: "diverges",
      matched: 2,
      divergence: { event: 3, why: [{ kind: "state", path: "n", expected: "2", logged: "3" }] },
    });
    expect(result.reportFor("names an action").divergence).toMatchObject({
      event: 2,
      why: [{ path: "n" }, {}],
    });
  });

  test("may give the initial state if it is the first event", () => {
    expect(result.reportFor("initial")).toMatchObject({ verdict: "conforms", matched: 2 });
    expect(result.reportFor("initial")).not.toHaveProperty("stuttering");
    expect(result.reportFor("initial, without a name")).toMatchObject({ verdict: "conforms", matched: 2 });
    expect(result.reportFor("a first step")).toMatchObject({ verdict: "conforms", matched: 2 });
    expect(result.reportFor("not Init").divergence).toMatchObject({
      event: 1,
      line: 2,
      initial: true,
      summary: expect.stringContaining("initial state has") as string,
      why: [
        { kind: "state", path: "n", expected: "0", logged: "1" },
        { kind: "state", path: "last", expected: '"none"', logged: "[value |-> 0]" },
      ],
    });
    expect(result.reportFor("neither").divergence).toMatchObject({
      event: 1,
      initial: true,
      summary: "the initial state has n = 0, the trace has 3",
      why: [{ path: "n" }],
    });
  });

  test("cannot give the initial state later in the trace", () => {
    expect(result.report.errors).toMatchObject([{ code: "TRC023", line: 3 }]);
  });

  test("may change variables outside the subscript of [][Next]_v, but none with INIT and NEXT", () => {
    expect(result.reportFor("outside").verdict).toBe("conforms");
    expect(result.report.warnings).toContainEqual(expect.objectContaining({ code: "CFG044" }));
    expect(initNextResult.reportFor("outside")).toMatchObject({
      divergence: { event: 1, why: [{ path: "aux", expected: "0", logged: "7" }] },
    });
    expect(initNextResult.report.warnings).not.toContainEqual(expect.objectContaining({ code: "CFG044" }));
    for (const { name } of traces.slice(0, 4))
      expect(initNextResult.reportFor(name)).toMatchObject({ verdict: result.reportFor(name).verdict });
  });
});
