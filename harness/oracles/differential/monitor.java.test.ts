import path from "node:path";
import { describe, expect, test } from "vitest";
import { readTrace } from "../../../traces/format/decode.ts";
import type { ItfRecord, ItfValue } from "../../../traces/format/itf.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { TraceEvent, TraceHeader } from "../../../traces/format/traceTypes.ts";
import { MINIMUM_THRESHOLDS, withoutCostly, withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { type Thresholds } from "../../../traces/thresholds.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { NO_DECLARATIONS, type Declarations, type DeclaredSpec } from "../../spec/load/declarations.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import { int, set } from "../../spec/values/value.ts";
import { createTestSession, SPEC_CACHE, withTempDir } from "../../check/fixtures/validate.ts";
import { countCompleteEvents, expandTrace, type Segment } from "../../check/convert/composition.ts";
import { mapValues } from "../../check/convert/values/mapValues.ts";
import { completeVocabulary } from "../../check/matcher/vocabulary.ts";
import { Monitor, type MonitoredRun, type MonitorSession } from "../../check/monitor/monitor.ts";
import { numberPlaceholder } from "../../check/monitor/slots.ts";
import { createTraceCoverage } from "../../check/coverage/coverage.ts";
import { createCostMeter } from "../../check/decide/validationResult.ts";
import { searchBatch } from "../../check/search/searchBatch.ts";
import type { SegmentResult } from "../../check/search/segmentResult.ts";
import { loadGeneratedSpec, withSettings, writeFiles } from "./fixtures/compare.ts";
import { generateRuns } from "./fixtures/generateRuns.ts";
import { ID_CFG, ID_EVENTS, ID_SPEC } from "./fixtures/idRuns.ts";
import { createRandom, itemAt } from "./fixtures/random.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "./fixtures/seeds.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";
import { loadPlainSpec } from "../../check/fixtures/testSpec.ts";

/** The ways in which the monitor is run, with the number of events that it gets from a run at once. */
const VARIANTS = {
  default: { window: 3 },
  "tiny cache": { window: 1, answerCacheBytes: 3000 },
  ...(isNightly && {
    "lowest thresholds": { window: 3, ...withoutCostly(MINIMUM_THRESHOLDS), monitorModules: undefined },
  }),
  "no cache": { window: Infinity, search: "exhaustive" },
} as const;

const runMonitor = async (
  traces: readonly Trace[],
  spec: DeclaredSpec,
  session: MonitorSession,
  window: number,
) => {
  const monitor = new Monitor(spec, session);
  const runs = traces.map(({ header }) => monitor.start(header));
  for (let start = 0; traces.some(({ events }) => events.length > start); start += window) {
    const work = runs.map((run, index) => {
      const events = itemAt(traces, index).events.slice(start, start + window);
      const unknown = events.findIndex((located) => !monitor.takeKnown(run, located));
      return { run, events: unknown < 0 ? [] : events.slice(unknown) };
    });
    await monitor.advance(work);
  }
  await monitor.end(runs, spec.declarations.complete === true);
  return { monitor, runs };
};

const search = async (segments: readonly Segment[], spec: DeclaredSpec, session: MonitorSession) =>
  (await searchBatch(segments, spec, { ...session, search: "exhaustive" })).results;

const toSegment = (trace: Trace, spec: DeclaredSpec): Segment => {
  const mapped = mapValues(trace, spec);
  if (!mapped.ok) throw new Error(JSON.stringify(mapped.problems));
  return { ...expandTrace(mapped.value.trace, spec), isComplete: spec.declarations.complete };
};

const expectSameResult = (
  monitor: Monitor,
  run: MonitoredRun,
  result: SegmentResult,
  label: string,
): void => {
  expect(run.stop ?? "accepted", label).toBe(result.outcome);
  const matched = countCompleteEvents(result.trace.events.slice(0, Math.max(0, result.matched)));
  // The search blames the last event for what is pending at the end.
  if (result.unmet?.by !== "end") expect(run.matched, label).toBe(matched);
  if (run.stop !== undefined) return;
  const { idle, silentSteps } = monitor.totalsOf([run]);
  expect(idle, label).toBe(Number(result.canAllStutter));
  // With silent steps, two witnesses may differ in what they leave pending, and since when.
  if (silentSteps === 0) expect(monitor.pendingOf(run), label).toEqual(result.pending ?? []);
  else expect(monitor.pendingOf(run).length, label).toBeLessThanOrEqual(result.pending?.length ?? 0);
};

interface Comparison {
  readonly monitor: Monitor;
  readonly runs: readonly MonitoredRun[];
  readonly results: readonly SegmentResult[];
}

/** Compares each variant with the exhaustive search, wherever the monitor is sure. Returns the default variant. */
const compare = async (
  traces: readonly Trace[],
  spec: DeclaredSpec,
  session: MonitorSession,
): Promise<Comparison> => {
  const segments = traces.map((trace) => toSegment(trace, spec));
  const shared = { ...session, vocabulary: completeVocabulary(segments, spec, session.vocabulary) };
  const results = await search(segments, spec, shared);
  const comparisons: Comparison[] = [];
  for (const [name, { window, ...options }] of Object.entries(VARIANTS)) {
    const { monitor, runs } = await withThresholds(options as Partial<Thresholds>, () =>
      runMonitor(traces, spec, { ...shared, ...options }, window),
    );
    for (const [index, run] of runs.entries()) {
      const label = `${name}: ${JSON.stringify(itemAt(traces, index).events.map(({ event }) => event))}`;
      if (run.stop !== "unsure") expectSameResult(monitor, run, itemAt(results, index), label);
    }
    comparisons.push({ monitor, runs, results });
  }
  return itemAt(comparisons, 0);
};

const countStops = (runs: readonly MonitoredRun[], stop: MonitoredRun["stop"]): number =>
  runs.filter((run) => run.stop === stop).length;

const compareGenerated = (seed: number, count: number, isCached: boolean): Promise<readonly MonitoredRun[]> =>
  withTempDir(async (directory) => {
    const { spec, graph, loaded, session } = await loadGeneratedSpec(seed, directory, isCached);
    const monitored: MonitoredRun[] = [];
    for (const { settings, runs } of generateRuns(spec, graph, count)) {
      const traces: Trace[] = [];
      for (const { number, files } of runs.filter(({ features }) => features.includes("single trace"))) {
        const trace = await readTrace(itemAt(writeFiles(path.join(directory, `run${number}`), files), 0));
        if (trace.ok) traces.push(trace.value);
      }
      const comparison = await withEvaluatorPool({ ...session, meter: createCostMeter() }, (pooled) =>
        compare(traces, withSettings(loaded, settings), pooled),
      );
      monitored.push(...comparison.runs);
    }
    return monitored;
  });

const withIdSpec = (
  declarations: Partial<Declarations>,
  use: (spec: DeclaredSpec, session: MonitorSession) => Promise<void>,
): Promise<void> =>
  withTempDir(async (directory) => {
    const [specFile = "", cfgFile = ""] = writeFiles(directory, { "Ids.tla": ID_SPEC, "Ids.cfg": ID_CFG });
    const session = { ...createTestSession(path.join(directory, "tlc")), meter: createCostMeter() };
    const loaded = await loadPlainSpec({ specFile, cfgFile, ...session, ...SPEC_CACHE });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    const spec = { ...loaded.value, declarations: { ...NO_DECLARATIONS, ...declarations } };
    await withEvaluatorPool(session, (pooled) => use(spec, pooled));
  });

const toTrace = (
  file: string,
  events: readonly Omit<TraceEvent, "seq">[],
  constants?: TraceHeader["constants"],
): Trace => ({
  file,
  header: { format: "tla-trace", version: 1, spec: "Ids", constants },
  events: events.map((event, index) => ({ line: index + 2, event: { ...event, seq: index + 1 } })),
});

const idTraces = (variables: readonly string[], count: number): readonly Trace[] =>
  Object.entries(ID_EVENTS)
    .filter(([variable]) => variables.includes(variable))
    .flatMap(([variable, createEvent], stream) => {
      const random = createRandom(1, stream);
      const createEvents = () => Array.from({ length: random.between(1, 6) }, () => createEvent(random));
      return Array.from({ length: count }, () => toTrace(variable, createEvents()));
    });

/** A composed event that triggers the obligation `Drains`. */
const RESTART: Declarations["compose"] = new Map([
  ["Restart", ["Finish", "Start"].map((action) => ({ action, args: { c: "c" } }))],
]);

/** Returns runs about `jobs` in which a few times are missing or go backward. */
const irregularlyTimedTraces = (
  actions: readonly string[],
  count: number,
  constants?: ItfRecord,
): Trace[] => {
  const random = createRandom(3);
  const createEvent = (_: unknown, index: number): Omit<TraceEvent, "seq"> => {
    const action = random.pick(actions);
    const at = 10 * index + random.between(0, 9) - (random.chance(0.1) ? 30 : 0);
    return {
      action,
      ...(action !== "Reap" && { args: { c: random.pick([3, 3, 7]) } }),
      ...(random.chance(0.9) && { at }),
    };
  };
  const createEvents = () => [
    ...(random.chance(0.3) ? [{ action: "Init" }] : []),
    ...Array.from({ length: random.between(1, 6) }, createEvent),
  ];
  return Array.from({ length: count }, () => toTrace("jobs", createEvents(), constants));
};

describe("the monitor agrees with the exhaustive search", () => {
  test("on a generated spec", async () => {
    const runs = await compareGenerated(45738, 400, true);
    expect(countStops(runs, undefined)).toBeGreaterThan(10);
    expect(countStops(runs, "rejected")).toBeGreaterThan(10);
    expect(countStops(runs, "unsure")).toBeLessThan(runs.length / 10);
  });

  const firstSeed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
  const seeds = Array.from(
    { length: readIntegerEnv("DIFFERENTIAL_SPECS") ?? scaledCount(30) },
    (_, index) => firstSeed + index,
  );
  test.each(seeds)("on the spec of seed %i", { tags: "nightly" }, async (seed) => {
    expect((await compareGenerated(seed, 600, false)).length).toBeGreaterThan(0);
  });

  test("on a spec that copies some ids and inspects others", { tags: "slow" }, () =>
    withIdSpec({ deadlines: { Drains: { steps: 3 } } }, async (spec, baseSession) => {
      const coverage = planCoverage(spec);
      const traces = idTraces(Object.keys(ID_EVENTS), 25);
      const vocabulary = completeVocabulary(traces, spec);
      const session = { ...baseSession, coverage, vocabulary };
      const { monitor, runs, results } = await compare(traces, spec, session);
      const runsOf = (variable: string) => runs.filter((_, index) => itemAt(traces, index).file === variable);
      for (const variable of Object.keys(ID_EVENTS)) {
        expect(countStops(runsOf(variable), undefined), variable).toBeGreaterThan(0);
        expect(countStops(runsOf(variable), "rejected"), variable).toBeGreaterThan(0);
      }

      // A later event decides which side a coin has shown, and a last toss may show either.
      const isDecided = (index: number) =>
        itemAt(runs, index).stop === undefined &&
        itemAt(traces, index).events.every(
          ({ event }, position, all) => event.action !== "Toss" || all[position + 1]?.event.action === "Look",
        );
      const expected = createTraceCoverage(coverage);
      for (const { matched, branches = [] } of results.filter((_, index) => isDecided(index)))
        expected.add({ matched, branches });
      const totals = monitor.totalsOf(runs.filter((_, index) => isDecided(index)));
      expect(new Map(totals.coverage?.taken)).toEqual(new Map(expected.counts().taken));
      expect(new Map(totals.coverage?.possible)).toEqual(new Map(expected.counts().possible));

      // A predicate that inspects an id is only logged after that id has been renamed.
      const first = { action: "Test", args: { c: 4 } };
      const late = toTrace("tested", [first, { action: "Toss", where: { IsOdd: { n: 0 } } }]);
      expect((await runMonitor([late], spec, session, 1)).runs).toMatchObject([
        { matched: 1, stop: "unsure" },
      ]);

      // The search continues from the states of a run, which have the real ids again.
      const prefixes = idTraces(["owner", "open", "table", "queue", "jobs"], 8);
      const prefixMonitor = new Monitor(spec, session);
      const segments: Segment[] = [];
      for (const trace of prefixes) {
        const run = prefixMonitor.start(trace.header);
        await prefixMonitor.advance([
          { run, events: trace.events.slice(0, Math.min(2, trace.events.length - 1)) },
        ]);
        const start = (await prefixMonitor.statesOf(run)) ?? undefined;
        segments.push({ ...trace, start, events: trace.events.slice(run.matched) });
      }
      const outcomesOf = async (some: readonly Segment[]) =>
        (await search(some, spec, session)).map(({ outcome }) => outcome);
      expect(await outcomesOf(segments)).toEqual(await outcomesOf(prefixes));

      // A number that equals the placeholder of an id must not be taken for that id.
      const statesAfter = async (last: number) => {
        const events = [
          { action: "Open", args: { c: 2 ** 40 } },
          { action: "Later", args: { c: last } },
        ];
        const {
          monitor: other,
          runs: [run],
        } = await runMonitor([toTrace("", events)], spec, session, 2);
        return run && other.statesOf(run);
      };
      expect((await statesAfter(5))?.[0]).toContainEqual(set([int(2 ** 40)]));
      expect(await statesAfter(numberPlaceholder(0))).toBeNull();
    }),
  );

  test("on 64-bit ids, deadlines in milliseconds and complete runs", () =>
    withIdSpec(
      {
        values: { "Start.c": "id", "Later.c": "order" },
        deadlines: { Drains: { ms: 25 } },
        complete: true,
        compose: RESTART,
      },
      async (spec, session) => {
        const constants = { Ranks: ["first", "second"], Admins: { "#set": [40] } };
        const random = createRandom(2);
        const ids = [{ "#bigint": "9007199254740993" }, "9007199254740993", 5];
        const createEvent = (_: unknown, index: number) => ({
          action: random.pick(["Start", "Restart", "Finish", "Finish", "Finish"]),
          args: { c: random.pick(ids) },
          at: 10 * index + random.between(0, 9),
        });
        const traces = Array.from({ length: 60 }, () =>
          toTrace("jobs", Array.from({ length: 5 }, createEvent), constants),
        );
        const { runs, results } = await compare(traces, spec, session);
        expect(runs.map(({ stop }) => stop === "unsure")).toEqual(
          results.map(({ unmet }) => unmet?.by === "deadline"),
        );
        expect(new Set(results.map(({ unmet }) => unmet?.by))).toEqual(
          new Set([undefined, "deadline", "end"]),
        );

        await compare(irregularlyTimedTraces(["Start", "Restart", "Finish"], 150, constants), spec, session);

        const stopsOf = async (...samples: readonly (readonly Omit<TraceEvent, "seq">[])[]) => {
          const sampleTraces = samples.map((events) => toTrace("", events, constants));
          return (await compare(sampleTraces, spec, session)).runs.map(({ stop }) => stop ?? "accepted");
        };
        const step = (action: string, c: number, at = 0) => ({ action, args: { c }, at });
        // The deadline is met exactly, missed by a millisecond, or follows a time that goes backward.
        const job = (end: number) => [step("Start", 3, 10), step("Finish", 3, end)];
        expect(await stopsOf(job(35), job(36), job(9))).toEqual(["accepted", "unsure", "unsure"]);
        // Ids meet the atoms of the logged constants, and also the keys of their sequences, which are not logged.
        expect(await stopsOf([step("Admin", 40)], [step("Admin", 41)])).toEqual(["accepted", "rejected"]);
        expect(await stopsOf([step("Unranked", 3)], [step("Unranked", 2)])).toEqual(["accepted", "rejected"]);
        // An order takes integers as they are, and leaves any value that depends on the others to the search.
        const later = (...values: readonly ItfValue[]) =>
          values.map((c) => ({ action: "Later", args: { c }, at: 0 }));
        expect(
          await stopsOf(
            later(2 ** 40, "9007199254740993"),
            later("9007199254740993", 2 ** 40),
            later(1, 1.5),
          ),
        ).toEqual(["accepted", "rejected", "unsure"]);
      },
    ));

  test("on dates, which must not meet numbers of an unknown unit", { tags: "nightly" }, () =>
    withIdSpec({ values: { "Later.c": "offset" } }, async (loaded, session) => {
      const spec = { ...loaded, cfg: { ...loaded.cfg, properties: [] } };
      const [early, late] = ["2026-01-01T02:00:00+02:00", "2026-01-01T01:00:00.001Z"];
      const traces = [
        [early, late],
        [late, early],
        [early, 2 ** 41],
        [early, "2026-01-01T03:00:00.0005Z"],
      ].map((times) =>
        toTrace(
          "last",
          times.map((c) => ({ action: "Later", args: { c } })),
        ),
      );
      const { runs } = await compare(traces, spec, session);
      expect(runs.map(({ stop }) => stop)).toEqual([undefined, "rejected", "unsure", "unsure"]);
    }),
  );

  test("on a mismatch that the default bound on silent steps has caused earlier", { tags: "nightly" }, () =>
    withIdSpec({ silent: ["Tick"] }, async (spec, session) => {
      const take = { action: "Take", args: { c: "a1" } };
      const traces = [3, 5].map((c) => toTrace("coin", [take, { action: "Look", args: { c } }]));
      expect((await compare(traces, spec, session)).runs).toMatchObject([
        { stop: undefined },
        { stop: "unsure" },
      ]);
    }),
  );

  test("on deadlines that silent steps trigger", { tags: "nightly" }, () =>
    withIdSpec(
      { deadlines: { Drains: { ms: 15 } }, silent: ["Spawn"], maxSilent: 1, compose: RESTART },
      async (spec, session) => {
        const traces = irregularlyTimedTraces(["Start", "Restart", "Finish", "Finish", "Reap"], 1000);
        const { runs, results } = await compare(traces, spec, session);
        expect(countStops(runs, undefined)).toBeGreaterThan(100);
        expect(results.filter(({ unmet }) => unmet?.by === "deadline").length).toBeGreaterThan(100);
      },
    ),
  );
});
