import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { fromHistory } from "../../../traces/histories/fromHistory.ts";
import type { FromLog, LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import type { Thresholds } from "../../../traces/thresholds.ts";
import type { CheckReport } from "../checkReport.ts";
import { createRandom, type Random } from "../../oracles/differential/fixtures/random.ts";
import { loadTestSpec } from "../fixtures/runs.ts";
import {
  createTestSession,
  withTempDir,
  validateRunsToReport,
  type TestSession,
} from "../fixtures/validate.ts";
import { GRACE_PERIOD_MS } from "./liveVerdicts.ts";
import type { LogSource } from "../read/logSource.ts";
import type { TestSettings } from "../fixtures/testSpec.ts";

/**
 * Client 1 may close any lease, so not all ids are alike. A stalled lease exceeds every bound on silent steps, and an
 * overdue one may do anything, so that more steps might matter.
 */
const LEASE = String.raw`
EXTENDS Naturals
VARIABLES phase, owner, ticks
Init == phase = "new" /\ owner = 0 /\ ticks = 0
IsOverdue == ticks > 5000
Move(from, to) == (phase = from \/ IsOverdue) /\ phase' = to /\ ticks' = IF IsOverdue THEN ticks ELSE 0
Open(c) == Move("new", "open") /\ owner' = c
Use(c) == Move("open", "open") /\ owner = c /\ UNCHANGED owner
Close(c) == Move("open", "closed") /\ (owner = c \/ c = 1 \/ IsOverdue) /\ UNCHANGED owner
Stall(c) == Move("open", "stalled") /\ owner = c /\ UNCHANGED owner
Resume(c) == Move("stalled", "open") /\ owner = c /\ UNCHANGED owner
Tick == phase = "stalled" /\ ticks' = ticks + 1 /\ UNCHANGED <<phase, owner>>
Next == Tick \/ \E c \in Nat : Open(c) \/ Use(c) \/ Close(c) \/ Stall(c) \/ Resume(c)`;

const loadLease = (directory: string, declarations: TestSettings) =>
  loadTestSpec(directory, { module: LEASE, declarations: { silent: ["Tick"], ...declarations } });

/** A record of the first log, unless it names another. */
type LogRecord = LogEvent & { readonly log?: number };

/** Each changes a run whose last two steps may be in the wrong order, mostly so that it no longer diverges. */
type Variation = (steps: readonly LogRecord[], random: Random) => readonly LogRecord[];

const withLast =
  (fields: Partial<LogRecord>): Variation =>
  (steps) =>
    steps.map((step, index) => (index === steps.length - 1 ? { ...step, ...fields } : step));

/** Adds a step that precedes all others, but whose line follows the rejected one. */
const withOpenLast =
  (fields: (index: number) => Partial<LogRecord>): Variation =>
  (steps) => {
    const numbered = steps.map((step, index) => ({ ...step, ...fields(index) }));
    return [...numbered.slice(1), ...numbered.slice(0, 1)];
  };

const VARIATIONS = {
  none: (steps) => steps,
  late: withLast({ late: 1 }),
  lateOpen: withOpenLast((index) => (index === 0 ? { late: 9 } : {})),
  sorted: withOpenLast((order) => ({ order })),
  withoutOpen: (steps) => steps.slice(1),
  lost: (steps, random) => steps.toSpliced(random.between(1, steps.length), 0, { lost: true }),
  needs: withLast({ needs: "missing" }),
  stalled: (steps) =>
    steps.toSpliced(1, 0, { ...steps[0], action: "Stall" }, { ...steps[0], action: "Resume" }),
  operation: (steps) =>
    steps.map((step, at) => (at < steps.length - 1 ? { ...step, at } : { ...step, began: 0.5, ended: 9 })),
  otherLog: withLast({ log: 1 }),
} satisfies Record<string, Variation>;

const generateSteps = (random: Random): readonly LogRecord[] => {
  const owner = random.between(2, 1000);
  const other = random.pick([1, owner + 1, owner + 2]);
  const step = (action: string, c = owner): LogRecord => ({ action, args: { c } });
  const ending = random.pick([
    [step("Close")],
    [step("Close"), step("Use")],
    [step("Close"), step("Use")],
    [step("Close", other)],
    [step("Close", other), step("Use")],
  ]);
  return [step("Open"), ...Array.from({ length: random.between(0, 2) }, () => step("Use")), ...ending];
};

interface Scenario {
  readonly seed: number;
  readonly variations: readonly (keyof typeof VARIATIONS)[];
  /** Whether the runs follow each other, with a truncated record after half of them. Otherwise they are interleaved. */
  readonly isDamaged?: boolean;
  readonly declarations?: TestSettings;
}

const RUNS = 500;

const writeLogs = (directory: string, { seed, variations, isDamaged }: Scenario): readonly string[] => {
  const random = createRandom(seed);
  const lines = Array.from({ length: RUNS }, (_, index) => {
    const variation: Variation = VARIATIONS[random.chance(0.5) ? "none" : random.pick(variations)];
    let time = isDamaged ? 10 * index : 0;
    return variation(generateSteps(random), random).map(({ log = 0, ...event }) => {
      time += isDamaged ? 1 : random.between(1, 100);
      return { log, time, text: JSON.stringify({ run: `lease-${index}`, ...event }) };
    });
  }).flat();
  if (isDamaged) lines.push({ log: 0, time: 5 * RUNS, text: '{"run":"lea' });
  lines.sort((left, right) => left.time - right.time);
  return [...new Set(lines.map(({ log }) => log))].map((number) => {
    const file = path.join(directory, `node${number}.log`);
    writeFileSync(file, lines.flatMap(({ log, text }) => (log === number ? `${text}\n` : [])).join(""));
    return file;
  });
};

const fromLog: FromLog = (record) => (typeof record === "object" ? record : undefined);

const verdictsOf = ({ traces }: CheckReport): Record<string, unknown> =>
  Object.fromEntries(
    traces.map(({ file, verdict, cause, events, divergence }) => [
      file,
      [verdict, cause, events, divergence?.file, divergence?.line, divergence?.silent?.max],
    ]),
  );

/** Only a run that was not searched lacks reasons. */
const countShared = ({ traces }: CheckReport): number =>
  traces.filter(({ abridged, divergence }) => abridged && divergence?.why.length === 0).length;

/** Returns the report for the streamed logs, which must agree with an exhaustive search of the whole logs. */
const validateBothWays = (scenario: Scenario, otherLog?: string): Promise<CheckReport> =>
  withTempDir(async (directory) => {
    const spec = await loadLease(directory, {
      fromLog: toConverter(fromLog),
      isSkewUnknown: true,
      ...scenario.declarations,
    });
    const files = [...writeLogs(directory, scenario)];
    if (otherLog !== undefined) {
      files.push(path.join(directory, "other.log"));
      writeFileSync(path.join(directory, "other.log"), otherLog);
    }
    const validate = (name: string, options: Partial<TestSession>): Promise<CheckReport> => {
      const session = { ...createTestSession(path.join(directory, name)), ...options };
      return validateRunsToReport([{ files }], spec, session);
    };
    const streamed = await validate("streamed", { smallLogRecords: 100 });
    const exhaustive = await validate("exhaustive", { search: "exhaustive", reasons: "conforms" });
    expect([...streamed.errors, ...exhaustive.errors]).toEqual([]);
    expect(exhaustive.traces).toHaveLength(RUNS);
    expect(verdictsOf(streamed)).toEqual(verdictsOf(exhaustive));
    return streamed;
  });

const compareWithExhaustiveSearch = async (scenario: Scenario): Promise<void> =>
  expect(countShared(await validateBothWays(scenario))).toBeGreaterThan(RUNS / 20);

/** Follows a log whose runs are rejected at the same event, but of which some have an operation that excuses it. */
const followWithPendingOperations = (runs: number, limits: Partial<Thresholds>): Promise<CheckReport> =>
  withTempDir(async (directory) => {
    const history = fromHistory({
      open: ({ process }) => ({ run: `lease-${process}`, action: "Open", args: { c: 5 } }),
    });
    const spec = await loadLease(directory, {
      fromLog: toConverter((record, place) =>
        ("type" in (record as object) ? history : fromLog)(record, place),
      ),
    });
    const records = Array.from({ length: runs }, (_, process) => [
      ...(process % 2 === 1 ? [{ type: "invoke", f: "open", process, time: process }] : []),
      { run: `lease-${process}`, action: "Use", args: { c: 5 }, at: 1000 },
    ]).flat();
    const text = records.map((record) => `${JSON.stringify(record)}\n`).join("");
    const read: LogSource["read"] = async (consume) => {
      await consume({
        texts: [{ log: "a.log", file: "a.log", text, lineOffset: 0 }],
        isCaughtUp: true,
        waitedMs: 0,
      });
      await consume({ texts: [], isCaughtUp: true, waitedMs: GRACE_PERIOD_MS, isStopping: true });
      return { isEnded: false, problems: [] };
    };
    const source = { isLive: true, read, lossReason: () => undefined };
    const session = createTestSession(path.join(directory, "run"));
    return validateRunsToReport(source, spec, { ...session, ...limits });
  });

describe("runs that share a rejection", { timeout: 240_000 }, () => {
  const variations = ["late", "lateOpen", "sorted", "withoutOpen", "lost", "needs", "stalled"] as const;

  test("have the verdicts and lines of the exhaustive search, and the others are reported as held", async () => {
    const report = await validateBothWays({ seed: 1, variations });
    expect(countShared(report)).toBeGreaterThan(RUNS / 20);
    const { streamed = 0, held = 0, reasons = [] } = report.streaming ?? {};
    expect(streamed + held).toBe(RUNS);
    expect(reasons.map(({ reason }) => reason).sort()).toEqual(["late", "needs", "order", "undecided"]);
  });

  test(
    "are searched if their first event may be a step from an omitted initial state",
    { tags: "nightly" },
    () =>
      withTempDir(async (directory) => {
        const module = String.raw`EXTENDS Naturals
VARIABLES x, r
Init == x \in 1..2000 /\ r = [a |-> 0, b |-> 0]
Set == r.b = 0 /\ r' = [r EXCEPT !.b = 1] /\ x' = x + 1
Use == r.b = 1 /\ x = 5 /\ UNCHANGED <<x, r>>
Next == Set \/ Use`;
        const spec = await loadTestSpec(directory, {
          module,
          declarations: { fromLog: toConverter(fromLog) },
        });
        // Both first events match the same initial state, but only the one with `a` may also be a step of Set.
        const fields = Array.from({ length: 400 }, (_, index) => (index % 2 === 0 ? "b" : "a"));
        const records = fields.flatMap((field, index) => [
          { run: `r${index}`, state: { x: 5, r: { "#at": [[field, 0]] } } },
          { run: `r${index}`, action: "Use" },
        ]);
        const file = path.join(directory, "runs.log");
        writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
        const session = {
          ...createTestSession(path.join(directory, "run")),
          smallLogRecords: 100,
        };
        const { traces } = await validateRunsToReport([{ files: [file] }], spec, session);
        expect(traces.map(({ verdict }) => verdict)).toEqual(
          fields.map((field) => (field === "a" ? "conforms" : "diverges")),
        );
      }),
  );

  test.for<readonly [string, Scenario]>([
    ["operations and several logs", { seed: 2, variations: ["operation", "otherLog", "needs"] }],
    ["a damaged record", { seed: 3, variations: ["late", "needs"], isDamaged: true }],
    ["an explicit bound on silent steps", { seed: 4, variations, declarations: { maxSilent: 2 } }],
  ])("have them with %s", { tags: "nightly" }, ([, scenario]) => compareWithExhaustiveSearch(scenario));

  test(
    "are inconclusive if another log has lost a record of an unknown run",
    { tags: "nightly" },
    async () => {
      const otherLog = '{"run":"lease-0","action":"Use","args":{"c":1}}\n{"run":"lea\n';
      const { traces } = await validateBothWays(
        {
          seed: 5,
          variations: ["none"],
          declarations: { fromLog: toConverter(fromLog, { lateEvents: false }) },
        },
        otherLog,
      );
      // Only the line above the loss is known to precede it.
      const blamed = traces.flatMap(({ divergence }) => divergence ?? []);
      expect(blamed.map(({ file = "", line }) => [path.basename(file), line])).toEqual([["other.log", 1]]);
      const excused = traces.filter(({ reason }) =>
        reason?.endsWith("other.log:2 may have belonged to this run"),
      );
      expect(excused.length).toBeGreaterThan(RUNS / 2);
    },
  );

  test.for<readonly [string, number, Partial<Thresholds>]>([
    ["many runs", 60, { smallLogRecords: 0 }],
    ["long runs", 2, { smallLogRecords: 0, longRunRecords: 1 }],
  ])("may be excused by a pending operation in %s", { tags: "nightly" }, async ([, runs, limits]) => {
    const { errors, traces } = await followWithPendingOperations(runs, limits);
    expect(errors).toEqual([]);
    expect(traces.map(({ verdict }) => verdict)).toEqual(
      Array.from({ length: runs }, (_, index) => (index % 2 === 1 ? "conforms" : "diverges")),
    );
  });
});
