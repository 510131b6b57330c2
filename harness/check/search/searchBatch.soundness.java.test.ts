import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { CompositionStep } from "../../spec/load/declarations.ts";
import { withTempDir } from "../fixtures/validate.ts";
import {
  checkRuns,
  event,
  log,
  operation,
  padLogs,
  SEARCHES,
  sequential,
  work,
  wrongVerdicts,
  type Line,
  type Log,
  type Options,
  type Runs,
} from "../fixtures/runs.ts";

// These tests contain runs on which a plausible but unsound optimization of the search would give a wrong
// verdict or report the wrong event.

const NIGHTLY = { tags: "nightly" };

const expectVerdicts = async (runs: Runs, options: Options): Promise<void> =>
  expect(wrongVerdicts(await checkRuns(runs, options))).toEqual([]);

const compose = new Map<string, readonly CompositionStep[]>([
  ["Move", [{ action: "IncX" }, { action: "IncY" }]],
  ["Burst", [{ action: "IncX", times: [2, 3] }, { action: "IncY" }]],
  ["OptionalFirst", [{ action: "IncX", times: [0, 2] }, { action: "IncY" }]],
  ["OptionalLast", [{ action: "IncX" }, { action: "IncY", times: [0, 2] }]],
  ["TwoPings", [{ action: "Ping" }, { action: "Ping" }]],
]);

const observe = (x: number, y: number, overrides: Line = {}): Line =>
  event("Ping", { state: { x, y }, ...overrides });
const observeAt = (began: number, x: number, y: number): Line => observe(x, y, { began, ended: began + 1 });
const indeterminate = (action: string, overrides: Line = {}): Line =>
  event(action, { began: 5, ...overrides });

const ALL_OR_NOTHING: Runs = {
  "diverges: another log sees the first step only": [log(indeterminate("Move")), log(observe(1, 0))],
  "diverges: another log sees the second step only": [log(indeterminate("Move")), log(observe(0, 1))],
  "conforms: another log sees nothing, and then both steps": [
    log(indeterminate("Move")),
    log(observe(0, 0), observe(1, 1)),
  ],
  "diverges: partial effect, in one file": [log(indeterminate("Move"), observeAt(6, 1, 0))],
  "diverges: partial effect, and the rest later": [
    log(indeterminate("Move"), observeAt(6, 1, 0), observeAt(8, 1, 1)),
  ],
  "diverges: partial effect of the last event": [
    log(observe(1, 0, { began: 1, ended: 9 }), indeterminate("Move")),
  ],
  "conforms: full effect of the last event": [
    log(observe(1, 1, { began: 1, ended: 9 }), indeterminate("Move")),
  ],
  "conforms: the operation is the only event": [log(indeterminate("Move"))],
  "conforms: the operation is last, and its second step is disabled": [
    log(sequential(1, "SetY 3"), indeterminate("Move")),
  ],
  "diverges: the second step is disabled, and the first is observed": [
    log(sequential(1, "SetY 3"), indeterminate("Move"), observeAt(6, 1, 3)),
  ],
  "diverges: partial effect, with a pre-state": [
    log(indeterminate("Move", { before: { x: 0 } }), observeAt(6, 1, 0)),
  ],
  "conforms: full effect, with a pre-state": [
    log(indeterminate("Move", { before: { x: 0 } }), observeAt(6, 1, 1)),
  ],
  "conforms: no effect, with a wrong pre-state": [
    log(indeterminate("Move", { before: { x: 7 } }), observeAt(6, 0, 0)),
  ],
  "diverges: full effect, with a wrong pre-state": [
    log(indeterminate("Move", { before: { x: 7 } }), observeAt(6, 1, 1)),
  ],
  "conforms: no effect, with a post-state": [
    log(indeterminate("Move", { state: { x: 1 } }), observeAt(6, 0, 0)),
  ],
  "diverges: partial effect, with a post-state": [
    log(indeterminate("Move", { state: { x: 1 } }), observeAt(6, 1, 0)),
  ],
  "conforms: the minimum number of repetitions": [log(indeterminate("Burst"), observeAt(6, 2, 1))],
  "conforms: the maximum number of repetitions": [log(indeterminate("Burst"), observeAt(6, 3, 1))],
  "diverges: too few repetitions": [log(indeterminate("Burst"), observeAt(6, 1, 1))],
  "diverges: only the repetitions": [log(indeterminate("Burst"), observeAt(6, 2, 0))],
  "conforms: without its optional first step": [log(indeterminate("OptionalFirst"), observeAt(6, 0, 1))],
  "diverges: only its optional first step": [log(indeterminate("OptionalFirst"), observeAt(6, 1, 0))],
  "conforms: without its optional last step": [log(indeterminate("OptionalLast"), observeAt(6, 1, 0))],
  "diverges: only its optional last step": [log(indeterminate("OptionalLast"), observeAt(6, 0, 1))],
  "conforms: the receiver of its message sees the full effect": [
    log(indeterminate("Move", { sent: ["m"] })),
    log(observe(1, 1, { received: "m" })),
  ],
  "diverges: the receiver of its message sees a partial effect": [
    log(indeterminate("Move", { sent: ["m"] })),
    log(observe(1, 0, { received: "m" })),
  ],
  "diverges: a causally later event sees a partial effect": [
    log(indeterminate("Move", { id: "m" })),
    log(observe(0, 1, { after: ["m"] })),
  ],
  "conforms: a causally later event sees no effect": [
    log(indeterminate("Move", { id: "m" })),
    log(observe(0, 0, { after: ["m"] })),
  ],
  "conforms: one of two operations takes effect": [
    log(indeterminate("Move"), indeterminate("Move"), observeAt(6, 1, 1)),
  ],
  "diverges: one and a half of two operations take effect": [
    log(indeterminate("Move"), indeterminate("Move"), observeAt(6, 2, 1)),
  ],
  "diverges: partial effect, in long logs": padLogs([log(indeterminate("Move"))], log(observe(1, 0))),
  "conforms: full effect, in long logs": padLogs([log(indeterminate("Move"))], log(observe(1, 1))),
};

/**
 * Pads the logs so that they have too many interleavings for the first search, unless its heuristics guess
 * well.
 */
const longLogs = (processes: number, ...logs: readonly Log[]): readonly Log[] =>
  Array.from({ length: processes }, (_, index) => log(logs[index] ?? [], work(index + 1, 30)));

/** `SetX 1` is ready in all other logs, but must wait for the third event of the second log. */
const earlyWriteRun = (third: Line | Log, processes = 3): readonly Log[] =>
  longLogs(
    processes,
    ...Array.from({ length: processes }, (_, index) =>
      index === 1 ? log(work(2, 2), third) : log("SetX 1"),
    ),
  );

const workEvent = (overrides: Line): Line => ({ action: "Work", args: { p: 2 }, ...overrides });

const LOGGED_STATE: Runs = {
  "conforms: the state before an unrelated action": earlyWriteRun(workEvent({ before: { x: 0 } })),
  "conforms: the state after an unrelated action": earlyWriteRun(workEvent({ state: { x: 0 } })),
  "conforms: the state before a read-only action": earlyWriteRun(event("Ping", { before: { x: 0 } })),
  "conforms: the state before a write of the same value": earlyWriteRun(
    event("SetX 1", { before: { x: 0 } }),
  ),
  "conforms: the state before a composed event": earlyWriteRun(event("TwoPings", { before: { x: 0 } })),
  "conforms: the state before an event without an action": earlyWriteRun({
    before: { x: 0 },
    state: { y: 2 },
  }),
  "diverges: a pre-state that never existed": earlyWriteRun(workEvent({ before: { x: 2 } })),
  "diverges: a pre-state that no longer exists": earlyWriteRun(
    log("GetX 1", workEvent({ before: { x: 0 } })),
  ),
  "conforms: the state before an operation": [
    log(
      operation("SetX 1", 1, 3),
      operation("SetX 1", 1, 4),
      workEvent({ before: { x: 0 }, began: 2, ended: 9 }),
    ),
  ],
  "conforms: a key in the pre-state": longLogs(
    3,
    log("Write 1 1"),
    log(work(2, 2), workEvent({ before: { store: [0, 0, 0] } })),
    log("Write 2 1"),
  ),
};

/** In strict mode, `Mark` must come before every `SetX 1`. */
const UNDETERMINED_STATE: Runs = {
  "conforms: Init chooses the mode": earlyWriteRun(log("Mark", "IsStrict")),
  "conforms: the mode is revealed by the last event": padLogs(
    [log("SetX 1"), log(work(2, 2), "Mark"), log("SetX 1")],
    log("IsStrict"),
  ),
  "conforms: a logged state reveals the mode": earlyWriteRun(
    log("Mark", workEvent({ state: { mode: "strict" } })),
  ),
  "conforms: an action chooses the mode": earlyWriteRun(log("IsLax", "PickMode", "Mark", "IsStrict")),
  "conforms: an event omits its argument": earlyWriteRun(log("SetY", "Mark", "GetY 7", "IsStrict")),
  "conforms: only the lax mode allows the order": earlyWriteRun(log("GetX 1", "Mark", "IsLax")),
  "diverges: the strict mode forbids the order": earlyWriteRun(log("GetX 1", "Mark", "IsStrict")),
  "diverges: two logs see different modes": longLogs(3, log("IsLax"), log("IsStrict")),
  "conforms: the mode is undetermined in a history": [
    log(
      operation("SetX 1", 1, 3),
      operation("Mark", 2, 8),
      operation("SetX 1", 1, 4),
      operation("IsStrict", 9, 10),
    ),
  ],
};

const MANY_PROCESSES: Runs = {
  "conforms: a pre-state, with eight processes": earlyWriteRun(workEvent({ before: { x: 0 } }), 8),
  "diverges: a wrong pre-state, with eight processes": earlyWriteRun(workEvent({ before: { x: 2 } }), 8),
  "conforms: an undetermined mode, with eight processes": earlyWriteRun(log("Mark", "IsStrict"), 8),
  "diverges: a wrong mode, with eight processes": earlyWriteRun(log("GetX 1", "Mark", "IsStrict"), 8),
};

describe("indeterminate composed operations, logged states and undetermined states", () => {
  const runs = { ...ALL_OR_NOTHING, ...LOGGED_STATE, ...UNDETERMINED_STATE };
  const options = { init: "OpenInit", declarations: { compose } };

  test("get the correct verdicts", () => expectVerdicts({ ...runs, ...MANY_PROCESSES }, options));

  test.for(SEARCHES.slice(1))("get the same verdicts from the %s", NIGHTLY, ([, search]) =>
    expectVerdicts(runs, { ...options, ...search }),
  );

  test.for<readonly [string, Options]>([
    ["silent steps", { declarations: { compose, silent: ["PickMode"], maxSilent: 1 } }],
    ["segments of one event", { declarations: { compose }, segmentEvents: 1 }],
    ["explanations", { declarations: { compose }, reasons: "eventOnly" }],
  ])("an indeterminate operation takes either all of its steps or none, with %s", NIGHTLY, ([, overrides]) =>
    expectVerdicts(ALL_OR_NOTHING, overrides),
  );
});

describe("a nested temporal property", NIGHTLY, () => {
  const cfg = "PROPERTY ExclusiveForEver";
  const RUNS: Runs = {
    "diverges: long after its condition held": [log("SetX 1", "SetX 0", work(1, 5), "SetY 1")],
    "conforms: before its condition holds": [log("SetY 1", "SetY 0", work(1, 5), "SetX 1")],
    "conforms: its condition need not have held": [log("SetX", "SetX 0", work(1, 5), "SetY 1")],
    "diverges: a later event shows that its condition held": [
      log("SetX", "IncX", "GetX 2", "SetX 0", "SetY 1"),
    ],
    "diverges: its condition held inside a composed event": [log("Burst", "SetY 0", "SetY 1")],
    "conforms: one interleaving of two logs satisfies the property": [
      log("SetX 1", "SetX 0"),
      log("SetY 1", "SetY 0"),
    ],
    "diverges: no interleaving of two logs satisfies the property": [
      log("SetX 1", event("SetX 0", { id: "a" })),
      log(event("SetY 1", { after: ["a"] })),
    ],
    "conforms: two interleavings reach the same state, and the second satisfies the property": padLogs(
      [log("Claim 1"), log("Claim 2")],
      log("SetX 0", "SetY 1"),
    ),
    "conforms: two interleavings reach the same state, and the first satisfies the property": padLogs(
      [log("Claim 2"), log("Claim 1")],
      log("SetX 0", "SetY 1"),
    ),
    "conforms: one linearization satisfies the property": [
      log(operation("SetX 1", 1, 7), sequential(2, "SetY 1"), operation("SetY 0", 6, 9)),
    ],
    "diverges: no linearization satisfies the property": [
      log(operation("SetX 1", 1, 3), operation("SetX 0", 2, 4), sequential(5, "SetY 1")),
    ],
    "conforms: an indeterminate operation need not trigger the condition": [
      log(operation("SetX 1", 1), sequential(2, "SetY 1")),
    ],
    "diverges: an indeterminate operation has triggered the condition": [
      log(operation("SetX 1", 1), sequential(2, "Positive", "SetX 0", "SetY 1")),
    ],
    "conforms: another indeterminate operation explains the read": [
      log(operation("SetX 1", 1), operation("SetX 2", 1), sequential(2, "Positive", "SetX 0", "SetY 1")),
    ],
  };

  test.for([
    ...SEARCHES,
    ...[1, 3].map((segmentEvents) => [`segments of ${segmentEvents}`, { segmentEvents }] as const),
  ])("is checked: %s", ([, options]) => expectVerdicts(RUNS, { ...options, cfg, declarations: { compose } }));

  test.for([1, 100])("is checked in silent steps, with segments of %i", (segmentEvents) =>
    expectVerdicts(
      {
        "diverges: its condition held between two events": [log("GetX 2", "SetX 0", "Ping", "SetY 1")],
        "conforms: the silent steps come later": [log("SetY 1", "SetY 0", "GetX 2")],
        "conforms: the silent steps need not happen": [log("Ping", "SetX 0", "Ping", "SetY 1")],
        "conforms: the silent steps wait for another log": [log("GetX 2"), log("SetY 1", "SetY 0")],
        "diverges: the silent steps cannot wait for another log": [log("GetX 2"), log("SetY 1")],
      },
      { cfg, segmentEvents, declarations: { silent: ["IncX"], maxSilent: 2 } },
    ),
  );
});

describe("properties that depend on the order", NIGHTLY, () => {
  const CFGS = [
    ["INVARIANTS Exclusive Small", "Small"],
    ["PROPERTIES ExclusiveStep SmallStep", "SmallStep"],
    ["PROPERTIES ExclusiveForEver SmallForEver", "SmallForEver"],
  ] as const;

  /** `SetY 1` violates the first property unless `Claim 2` has won. `SetX 9` violates the second one in every order. */
  const LAST_IS_WRONG: Runs = {
    "two logs": [
      log(event("Claim 1", { id: "a" })),
      log("Claim 2", event("SetY 1", { after: ["a"] }), "SetX 3", "SetX 9"),
    ],
    mirrored: [
      log(event("Claim 2", { id: "a" })),
      log("Claim 1", event("SetY 1", { after: ["a"] }), "SetX 3", "SetX 9"),
    ],
    "long logs": padLogs([log("Claim 1"), log("Claim 2")], log("SetY 1", "SetX 3", "SetX 9"), 5),
    "long logs in one partition": padLogs(
      [log("Claim 1"), log("Claim 2")],
      log("SetY 1", "Clear", "SetX 9"),
      5,
    ),
    history: [
      log(
        operation("Claim 1", 1, 3),
        operation("Claim 2", 2, 4),
        sequential(5, "SetY 1", "SetX 3", "SetX 9"),
      ),
    ],
  };

  test.for(CFGS)(
    "only the property that every interleaving violates is reported: %s",
    async ([cfg, name]) => {
      const reports = await checkRuns(LAST_IS_WRONG, { cfg, reasons: "all", includeLikelyCauses: false });
      for (const [run, report] of Object.entries(reports))
        expect.soft(report, run).toMatchObject({
          verdict: "diverges",
          matched: report.events - 1,
          divergence: { action: "SetX", args: { v: 9 }, why: [{ kind: "law", name }] },
          // Only the report on merged logs lists the violated properties.
          ...(run !== "history" && { broken: [{ name }] }),
        });
    },
  );

  /** The winner has the most events before its claim. All writes to the key conflict. */
  const race = (winner: number, processes: number, writes: number): readonly Log[] =>
    padLogs(
      Array.from({ length: processes }, (_, index) =>
        log(
          Array.from({ length: writes }, () => event(`Write 1 ${index}`)),
          index === winner ? log("Write 1 9", "Claim 2") : "Claim 1",
        ),
      ),
      log("SetY 1"),
      processes,
      1,
    );

  test.for(CFGS)("a run conforms if one interleaving satisfies the properties: %s", ([cfg]) =>
    expectVerdicts(
      {
        "conforms: the first of three must win": race(0, 3, 4),
        "conforms: the last of three must win": race(2, 3, 4),
        "conforms: the third of four must win": race(2, 4, 8),
        "diverges: no process can win": race(-1, 3, 4),
      },
      { cfg },
    ),
  );
});

describe("silent steps that only some interleavings allow", NIGHTLY, () => {
  /** `Claim 20` disables `Drip` permanently, unless a `Drip` step has already occurred. */
  const dripRuns = (read: string): Readonly<Record<string, readonly Log[]>> => ({
    "two logs": [log("Claim 20"), log("SetY 1", read)],
    mirrored: [log("SetY 1", read), log("Claim 20")],
    history: [log(operation("Claim 20", 1, 3), operation("SetY 1", 2, 4), operation(read, 5, 6))],
    indeterminate: [log(operation("SetY 1", 1), operation("Claim 20", 2, 3), operation(read, 5, 6))],
  });
  const verdicts = async (
    runs: Runs,
    maxSilent: number | undefined,
    options: Options,
  ): Promise<readonly string[]> => {
    const declarations = { silent: ["Drip"], ...(maxSilent !== undefined && { maxSilent }) };
    const reports = await checkRuns(runs, { ...options, declarations });
    return [...new Set(Object.values(reports).map(({ verdict, cause }) => cause ?? verdict))];
  };

  test.for(SEARCHES)("never make a run diverge under the default bound: %s", async ([, options]) => {
    const runs = {
      ...dripRuns("GetX 9"),
      long: padLogs([log("Claim 20"), log("SetY 1", "GetX 9")], log("Ping"), 3),
    };
    expect(["conforms", "silent-bound"]).toEqual(
      expect.arrayContaining([...(await verdicts(runs, undefined, options))]),
    );
  });

  test.for(SEARCHES)("count against the user's bound before each event: %s", async ([, options]) => {
    expect(await verdicts(dripRuns("GetX 4"), 2, options)).toEqual(["conforms"]);
    expect(await verdicts(dripRuns("GetX 5"), 2, options)).toEqual(["diverges"]);
  });

  test.for(SEARCHES)("may be spread over read-only events: %s", async ([, options]) => {
    const module = `EXTENDS Naturals
      VARIABLE t
      Init == t = 0
      Tick == t' = t + 1
      Ping == UNCHANGED t
      Is(v) == t = v /\\ UNCHANGED t
      Next == Tick \\/ Ping \\/ \\E v \\in 0..20 : Is(v)`;
    const pings = (last: string): readonly Log[] => [log("Ping", "Ping", "Ping", "Ping", last), log("Ping")];
    await expectVerdicts(
      { "conforms: the default bound": pings("Is 12") },
      { ...options, module, declarations: { silent: ["Tick"] } },
    );
    await expectVerdicts(
      {
        "conforms: one step before each event": pings("Is 6"),
        "diverges: one step too many": pings("Is 7"),
        "conforms: one step before an indeterminate read": [
          log(operation("Ping", 1), operation("Is 2", 2, 3)),
        ],
      },
      { ...options, module, declarations: { silent: ["Tick"], maxSilent: 1 } },
    );
  });
});

describe("the search preserves the semantics of the spec", NIGHTLY, () => {
  test("an event that names the cfg's initial predicate must match an initial state", () => {
    const start = (x: number): Log => log(event("OpenInit", { state: { x } }));
    return expectVerdicts(
      {
        "conforms: an initial state": [start(0), log("IncX")],
        "conforms: an initial state in the second log": [log("IncX"), start(0)],
        "diverges: a state that only the other log reaches": [start(1), log("IncX")],
        "diverges: a state in the second log that only the first log reaches": [log("IncX"), start(1)],
      },
      { init: "OpenInit" },
    );
  });

  test("steps that depend on TLC's level are not cached", async () => {
    const module = `EXTENDS Naturals, TLC
      VARIABLE x
      Init == x = 0
      Flip == TLCGet("level") < 4 /\\ x' = 1 - x
      Next == Flip`;
    const flips = (length: number): Log => Array.from({ length }, () => event("Flip"));
    const { short, single, merged } = await checkRuns(
      { short: [flips(3)], single: [flips(8)], merged: [flips(4), flips(4)] },
      { module },
    );
    expect(short?.verdict).toBe("conforms");
    for (const report of [single, merged])
      expect(report).toMatchObject({ verdict: "inconclusive", cause: "impure-spec", matched: 3 });
  });

  test.for(SEARCHES)("a library's Java class overrides an operator: %s", ([, options]) =>
    withTempDir((directory) => {
      writeFileSync(path.join(directory, "Trap.tla"), "---- MODULE Trap ----\nUp(n) == n\n====\n");
      writeFileSync(path.join(directory, "Trap.class"), TRAP_CLASS);
      // According to its TLA+ definition, `Reset` changes nothing. The Java override makes it set x to 0.
      const module = `EXTENDS Naturals, Trap
        VARIABLE x
        Init == x = 1
        Reset == x' = Up(x)
        Get(v) == x = v /\\ UNCHANGED x
        Next == Reset \\/ \\E v \\in 0..1 : Get(v)`;
      return expectVerdicts(
        {
          "conforms: merged logs": [log("Reset"), log("Get 1", "Get 0")],
          "diverges: merged logs": [log("Reset"), log("Get 0", "Get 1")],
          "conforms: a history": [
            log(operation("Reset", 1, 3), operation("Get 1", 2, 4), operation("Get 0", 5, 6)),
          ],
          "diverges: a history": [sequential(1, "Reset", "Get 1")],
          "conforms: an indeterminate operation": [
            log(operation("Reset", 1), sequential(2, "Get 1", "Get 0")),
          ],
        },
        { ...options, module, libraries: [directory] },
      );
    }),
  );
});

/**
 * The bytecode of a class `Trap` with the method
 * `public static Value Up(Value n) { return IntValue.ValZero; }`.
 */
const TRAP_CLASS = Buffer.from(
  "yv66vgAAADQAEgoAAgADBwAEDAAFAAYBABBqYXZhL2xhbmcvT2JqZWN0AQAGPGluaXQ+AQADKClWCQAIAAkHAAoMAAsADAEAGHRs" +
    "YzIvdmFsdWUvaW1wbC9JbnRWYWx1ZQEAB1ZhbFplcm8BABpMdGxjMi92YWx1ZS9pbXBsL0ludFZhbHVlOwcADgEABFRyYXABAARD" +
    "b2RlAQACVXABADAoTHRsYzIvdmFsdWUvaW1wbC9WYWx1ZTspTHRsYzIvdmFsdWUvaW1wbC9WYWx1ZTsAIQANAAIAAAAAAAIAAQAF" +
    "AAYAAQAPAAAAEQABAAEAAAAFKrcAAbEAAAAAAAkAEAARAAEADwAAABAAAQABAAAABLIAB7AAAAAAAAA=",
  "base64",
);
