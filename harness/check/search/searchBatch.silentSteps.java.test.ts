import { beforeAll, describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Declarations, DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateWithSpec,
  createTestSession,
  type Event,
  type FixtureReport,
  type TestTrace,
} from "../fixtures/validate.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { SegmentResult } from "./segmentResult.ts";
import { validateBatch } from "../schedule/batches.ts";
import type { Segment } from "../convert/composition.ts";
import { applyDeclarations } from "../assemble/applyDeclarations.ts";

const withDeclarations = (spec: DeclaredSpec, overrides: Partial<Declarations>): DeclaredSpec => {
  const declarations = { silent: [], compose: new Map(), ...overrides };
  const result = applyDeclarations(spec, declarations, { silentOnCommandLine: false });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const send = (i: string, j: string) => ({ action: "Send", args: { i, j } });
const receive = (i: string, id: number) => ({ action: "Receive", args: { i, id } });
const rest = { action: "Rest" };
const message = (from: string, to: string, id: number) => ({ from, to, id });
const net = (...messages: readonly ReturnType<typeof message>[]) => ({ net: { "#set": messages } });

/** Builds events that send `count` messages without losing any. */
const inFlight = (count: number): readonly Event[] =>
  Array.from({ length: count }, (_, last) => ({
    ...send("a", "b"),
    state: net(...Array.from({ length: last + 1 }, (__, index) => message("a", "b", index + 1))),
  }));

/** Returns the verdict of a trace and all other results that must not depend on the other traces. */
const stableResult = ({ reportFor }: FixtureReport, { name }: TestTrace) => {
  const { verdict, matched, divergence, silent, reason } = reportFor(name);
  const { event, why, enabled, frontierStates } = divergence ?? {};
  return { name, verdict, matched, event, why, enabled, frontierStates, silent, reason };
};

/**
 * Validates two `Send` events, and then a `Rest` event in its own segment, which requires both messages to be
 * lost.
 */
const validateInSegments = async (
  spec: DeclaredSpec,
  session: TlcSession,
): Promise<readonly SegmentResult[]> => {
  const header = { format: "tla-trace", version: 1, spec: "Lossy" } as const;
  const trace = (...events: readonly Omit<TraceEvent, "seq">[]): Segment => ({
    file: "segments.ndjson",
    header,
    events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
  });
  const first = { ...trace(send("a", "b"), send("a", "b")), hasNextSegment: true };
  const { results: firstResults } = await validateBatch([first], spec, session);
  const finalStates = firstResults[0]?.finalStates ?? [];
  const { results: secondResults } = await validateBatch(
    [{ ...trace(rest), start: finalStates }],
    spec,
    session,
  );
  return [...firstResults, ...secondResults];
};

type StableResult = ReturnType<typeof stableResult>;

describe("a channel that silently loses messages", () => {
  const LOGGED = [
    { ...send("a", "b"), state: net(message("a", "b", 1)) },
    { ...send("a", "b"), state: net(message("a", "b", 1), message("a", "b", 2)) },
    { ...send("b", "a"), state: net(message("a", "b", 1), message("a", "b", 2), message("b", "a", 3)) },
  ];
  const traces: readonly TestTrace[] = [
    { name: "nothing lost", events: [send("a", "b"), receive("b", 1), rest] },
    { name: "one lost", events: [send("a", "b"), send("a", "b"), receive("b", 2), rest] },
    { name: "lost one by one", events: [send("a", "b"), rest, send("b", "a"), rest] },
    { name: "three at once", events: [...LOGGED, rest] },
    { name: "lost twice", events: [send("a", "b"), rest, receive("b", 1)] },
    { name: "never sent", events: [send("a", "b"), receive("b", 2)] },
    // All messages are logged as in flight, and then all are lost.
    { name: "four at once", events: [...inFlight(4), rest] },
    {
      name: "received after loss",
      events: [
        send("a", "b"),
        { ...send("a", "b"), state: { ...net(message("a", "b", 2)), sent: 2 } },
        receive("b", 1),
      ],
    },
  ];
  let batchResult: FixtureReport;
  let otherResults: readonly (readonly StableResult[])[];
  let coverageResult: FixtureReport;
  let segmentResults: readonly SegmentResult[];
  beforeAll(async () => {
    await withTempDir(async (directory) => {
      const spec = withDeclarations(await loadFixtureSpec("Lossy", directory), { silent: ["Lose"] });
      const validate = (selectedTraces: readonly TestTrace[], name: string, coverage = false) =>
        validateWithSpec(selectedTraces, spec, {
          directory: `${directory}/${name}`,
          session: {
            ...createTestSession(`${directory}/${name}/run`),
            includeLikelyCauses: name === "together",
            coverage,
          },
        });
      batchResult = await validate(traces, "together");
      coverageResult = await validate(traces.toReversed(), "covered", true);
      const soloResults = new Map<string, StableResult>();
      for (const trace of traces.filter(({ name }) => ["three at once", "four at once"].includes(name)))
        soloResults.set(trace.name, stableResult(await validate([trace], trace.name), trace));
      segmentResults = await validateInSegments(spec, createTestSession(`${directory}/segments`));
      const stableResults = traces.map((trace) => stableResult(batchResult, trace));
      otherResults = [
        traces.map((trace) => stableResult(coverageResult, trace)),
        stableResults.map((result) => soloResults.get(result.name) ?? result),
      ];
    });
  }, 120_000);

  test("traces conform with the fewest losses that explain them, and each loss is reported", () => {
    expect(batchResult.report.errors).toEqual([]);
    const { silent } = batchResult.reportFor("one lost");
    expect(batchResult.reportFor("one lost").verdict).toBe("conforms");
    expect(silent?.steps).toBe(1);
    expect(silent?.taken).toMatchObject([{ action: "Lose", args: { id: 1 } }]);
    expect(batchResult.reportFor("three at once").silent).toEqual({
      steps: 3,
      boundReached: false,
      taken: [1, 2, 3].map((id) => ({ before: 4, line: 5, action: "Lose", args: { id } })),
    });
    expect(batchResult.reportFor("nothing lost").silent).toEqual({
      steps: 0,
      boundReached: false,
      taken: [],
    });
  });

  test("an impossible event diverges, and the candidate states include those reached by losses", () => {
    const { verdict, matched, divergence } = batchResult.reportFor("lost twice");
    expect({ verdict, matched }).toEqual({ verdict: "diverges", matched: 2 });
    expect(divergence).toMatchObject({ event: 3, line: 4, silent: { max: 3, boundReached: false } });
    const neverSent = batchResult.reportFor("never sent").divergence;
    expect(neverSent).toMatchObject({ event: 2, frontierStates: 2 });
    const enabledActions = neverSent?.enabled.map(({ action }) => action) ?? [];
    expect([...new Set(enabledActions)].sort()).toEqual(["Lose", "Receive", "Rest", "Send"]);
    expect(batchResult.reportFor("received after loss").divergence).toMatchObject({ event: 3 });
  });

  test("without an explicit bound, an event is preceded by as many silent steps as it needs", () => {
    expect(batchResult.reportFor("four at once")).toMatchObject({
      verdict: "conforms",
      silent: { steps: 4 },
    });
  });

  test("the result is the same in a batch, alone, in a different order and with coverage", () => {
    const stableResults = traces.map((trace) => stableResult(batchResult, trace));
    for (const run of otherResults) expect(run).toEqual(stableResults);
  });

  test("a segment starts where the previous segment ended, before any silent step", () => {
    expect(segmentResults.map(({ outcome }) => outcome)).toEqual(["accepted", "accepted"]);
    // There are two final states, because the first message may be lost before the second is sent.
    expect(segmentResults[0]?.finalStates).toHaveLength(2);
    expect(segmentResults[1]?.silent).toMatchObject([{ before: 1, action: "Lose", args: { id: 2 } }]);
  });

  test("silent steps are counted separately from events, and are included in coverage", () => {
    const { actions, silentSteps, coverage } = coverageResult.report;
    const steps = traces.reduce(
      (sum, { name }) => sum + (coverageResult.reportFor(name).silent?.steps ?? 0),
      0,
    );
    expect(silentSteps).toBe(steps);
    expect(actions["Lose"]).toEqual({ matched: 0, silent: steps });
    const lose = coverage?.actions.find(({ action }) => action === "Lose");
    expect(lose).toMatchObject({ taken: steps, silent: steps });
    expect(coverage?.unattributed).toBe(0);
  });
});

describe("infinite sequences of silent steps", { tags: "nightly" }, () => {
  const see = (light: string) => ({ action: "See", args: { light } });
  const wipe = (amount: number) => ({ action: "Wipe", args: { amount } });
  const traces: readonly TestTrace[] = [
    { name: "cycle", events: [see("off"), see("on"), see("on"), see("off")] },
    { name: "dust", events: [wipe(0), wipe(3), wipe(2)] },
    { name: "both", events: [wipe(2), see("on"), see("off"), wipe(1)] },
    { name: "never", events: [see("on"), see("dim")] },
    { name: "late", events: [see("on"), wipe(7)] },
    { name: "deep", events: [wipe(3), wipe(5)] },
    { name: "forbidden", events: [wipe(1), wipe(7)] },
  ];
  const resultsByBound = new Map<number | undefined, FixtureReport>();
  beforeAll(async () => {
    await withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Lamp", directory);
      for (const maxSilent of [undefined, 4, 20]) {
        const bound = maxSilent === undefined ? {} : { maxSilent };
        const boundedSpec = withDeclarations(spec, { silent: ["Toggle", "Grow"], ...bound });
        const runDirectory = `${directory}/${maxSilent ?? "standard"}`;
        resultsByBound.set(
          maxSilent,
          await validateWithSpec(traces, boundedSpec, {
            directory: runDirectory,
            session: { ...createTestSession(`${runDirectory}/run`), includeLikelyCauses: false },
          }),
        );
      }
    });
  }, 120_000);
  const verdicts = (maxSilent: number | undefined) =>
    Object.fromEntries(
      traces.map(({ name }) => [name, resultsByBound.get(maxSilent)?.reportFor(name).verdict]),
    );

  test("are explored up to the bound, and an explicit bound is part of the verdict", () => {
    const alwaysConforming = { cycle: "conforms", dust: "conforms", both: "conforms" };
    // Dust grows until a property stops it. Only the silent steps that an event needs are explored beyond the
    // default bound and reach that limit.
    expect(verdicts(undefined)).toEqual({
      ...alwaysConforming,
      never: "diverges",
      late: "inconclusive",
      deep: "conforms",
      forbidden: "diverges",
    });
    expect(verdicts(4)).toEqual({
      ...alwaysConforming,
      never: "diverges",
      late: "diverges",
      deep: "diverges",
      forbidden: "diverges",
    });
    expect(verdicts(20)).toEqual({
      ...alwaysConforming,
      never: "diverges",
      late: "diverges",
      deep: "conforms",
      forbidden: "diverges",
    });
    expect(resultsByBound.get(4)?.reportFor("deep").divergence?.silent).toEqual({
      max: 4,
      boundReached: true,
    });
  });

  test("the default bound is inconclusive if more silent steps would reach new states", () => {
    const { matched, reason, divergence, silent } = resultsByBound.get(undefined)?.reportFor("late") ?? {};
    expect({ matched, divergence }).toEqual({ matched: 1 });
    expect(reason).toMatch(/event 2 \(line 3\), Wipe, .* within 3 silent steps.*--max-silent/);
    expect(silent?.boundReached).toBe(true);
  });

  test("a property violation ends a sequence of silent steps, and is not attributed to an event", () => {
    const { divergence } = resultsByBound.get(20)?.reportFor("forbidden") ?? {};
    expect(divergence?.silent).toEqual({ max: 20, boundReached: false });
    expect(divergence?.why.map(({ kind }) => kind)).not.toContain("law");
    // The dust ranges from 0 to 6, and the light is on or off.
    expect(divergence?.frontierStates).toBe(14);
  });

  test("a cycle is skipped and reported once", () => {
    for (const [, { report }] of resultsByBound) {
      const cycleWarnings = report.warnings.filter(({ code }) => code === "CFG063");
      expect(cycleWarnings.map(({ message }) => message)).toEqual([
        "the silent actions Off, On can form a cycle (seen before event 1, line 2)",
      ]);
    }
    expect(resultsByBound.get(20)?.reportFor("cycle").silent?.steps).toBe(2);
  });
});

describe("silent steps that the bound truncated before an earlier event", { tags: "nightly" }, () => {
  const traces: readonly TestTrace[] = [2, 5, 9].map((k) => ({
    name: String(k),
    events: [{ action: "Seal" }, { action: "Use", args: { k } }],
  }));
  test.each([
    // No more silent steps are enabled before `Use`, but more could have occurred before `Seal`.
    [undefined, ["conforms", "inconclusive", "inconclusive"]],
    [3, ["conforms", "diverges", "diverges"]],
    [6, ["conforms", "conforms", "diverges"]],
  ])("affect the verdicts with a bound of %s", async (maxSilent, verdicts) => {
    await withTempDir(async (directory) => {
      const bound = maxSilent === undefined ? {} : { maxSilent };
      const spec = withDeclarations(await loadFixtureSpec("Patience", directory), {
        silent: ["Grow"],
        ...bound,
      });
      // Use either one segment or one segment per event. A search that was truncated in one segment still
      // counts as truncated in the next.
      const session = {
        ...createTestSession(`${directory}/run`),
        segmentEvents: maxSilent === undefined ? 1 : 100,
      };
      const result = await validateWithSpec(traces, spec, { directory, session });
      expect(traces.map(({ name }) => result.reportFor(name).verdict)).toEqual(verdicts);
    });
  });

  test("are inconclusive even if no new states lie beyond the last event, because every path to it could have continued", async () => {
    await withTempDir(async (directory) => {
      const spec = withDeclarations(await loadFixtureSpec("Ring", directory), {
        silent: ["Grow", "Leap", "Turn"],
      });
      const session = { ...createTestSession(`${directory}/run`), includeLikelyCauses: false };
      const result = await validateWithSpec(traces, spec, { directory, session });
      const verdicts = traces.map(({ name }) => result.reportFor(name).verdict);
      expect(verdicts).toEqual(["conforms", "inconclusive", "inconclusive"]);
    });
  });
});
