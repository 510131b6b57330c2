import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { createStatsCollector, mergeStats, EMPTY_STATS } from "../assemble/traceStats.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";
import { collectVacuityInput, collectVacuityWarnings, type VacuityInput } from "./vacuity.ts";

type Shape = Pick<LoadedSpec, "shape" | "model">;

const occurrence = (name: string, parameters: readonly string[], path: readonly string[] = ["Next"]) => ({
  name,
  path,
  leaf: name !== "Net",
  args: parameters.map((parameter) => ({ parameter })),
});
// A partial spec with only the fields that the code under test reads.
const spec = {
  shape: {
    occurrences: [
      occurrence("Send", ["to"]),
      occurrence("Stop", []),
      occurrence("Net", []),
      occurrence("Lose", [], ["Next", "Net"]),
    ],
  },
  model: { variables: [{ name: "sent" }, { name: "up" }] },
} as unknown as Shape;

const statsOf = (...events: readonly Omit<TraceEvent, "seq">[]) => {
  const collector = createStatsCollector();
  events.forEach((event, index) => collector.add({ seq: index + 1, ...event }));
  return collector.stats();
};
const fullyLogged = [
  { action: "Send", args: { to: "a" }, state: { sent: 1, up: true } },
  { action: "Stop", state: { sent: 1, up: false } },
  { action: "Lose", state: { sent: 0 } },
] as const;

const inputWith = (overrides: Partial<VacuityInput> = {}): VacuityInput => ({
  stats: statsOf(...fullyLogged),
  conformingTraces: [{ file: "a", contentKey: "1", canAllStutter: false }],
  validatedCount: 1,
  matched: 3,
  ...overrides,
});
const codes = (overrides: Partial<VacuityInput>): readonly string[] =>
  collectVacuityWarnings(inputWith(overrides), spec).map(({ code }) => code);
const statsWithRepeats = (event: Omit<TraceEvent, "seq">, times = 10) =>
  statsOf(...fullyLogged, ...Array.from({ length: times }, () => event));
const trace = (file: string, content: string, idle = false) => ({
  file,
  contentKey: content,
  canAllStutter: idle,
});

describe("vacuity warnings", () => {
  test("reports nothing for a fully logged trace", () => {
    expect(codes({})).toEqual([]);
  });

  test.each<readonly [string, Partial<VacuityInput>, readonly string[]]>([
    ["a trace that only stutters", { conformingTraces: [trace("a", "1", true)] }, ["VAC001"]],
    [
      "a trace that mostly stutters",
      { conformingTraces: [{ ...trace("a", "1"), mostlyStutters: true }] },
      ["VAC013"],
    ],
    ["no logged actions", { stats: statsOf({ state: { sent: 1, up: true } }) }, ["VAC007"]],
    [
      "no logged state",
      { stats: statsOf({ action: "Send", args: { to: 1 } }, { action: "Net" }, { action: "Stop" }) },
      ["VAC006"],
    ],
    [
      "no logged arguments",
      { stats: statsOf({ ...fullyLogged[0], args: {} }, fullyLogged[1], fullyLogged[2]) },
      ["VAC011"],
    ],
    [
      "duplicate traces",
      { conformingTraces: [trace("a", "1"), trace("b", "1"), trace("c", "2")] },
      ["VAC008"],
    ],
    ["no matched events", { conformingTraces: [], validatedCount: 2, matched: 0 }, ["VAC010"]],
    ["no validated traces", { conformingTraces: [], validatedCount: 0, matched: 0 }, ["VAC010"]],
    ["only negative traces", { conformingTraces: [], validatedCount: 0, matched: 0, negativeCount: 2 }, []],
    ["matched events but no conforming trace", { conformingTraces: [], validatedCount: 1, matched: 1 }, []],
    ["exactly half of the steps are silent", { silentSteps: 3 }, []],
    ["more than half of the steps are silent", { silentSteps: 4 }, ["VAC009"]],
    [
      "an argument that never changes",
      { stats: statsWithRepeats({ action: "Send", args: { to: "a" } }, 9) },
      ["VAC005"],
    ],
    [
      "a constant argument in too few events",
      { stats: statsWithRepeats({ action: "Send", args: { to: "a" } }, 8) },
      [],
    ],
  ])("reports the expected codes for: %s", (_name, overrides, expected) => {
    expect(codes(overrides)).toEqual(expected);
  });

  test("calls a constant definition a definition, and accepts a predicate that always holds", () => {
    const events = Array.from({ length: 10 }, () => ({ ...fullyLogged[1], state: { Sane: true, Size: 1 } }));
    const warning = collectVacuityWarnings(inputWith({ stats: statsOf(...events) }), spec).find(
      ({ code }) => code === "VAC004",
    );
    expect(warning?.message).toBe(
      "these definitions have the same value in every event that logs them: Size",
    );
  });

  test("does not warn about a value that only state assertions repeat", () => {
    const codesWith = (fields: Partial<TraceEvent>) => {
      const collector = createStatsCollector();
      for (let seq = 1; seq <= 10; seq += 1)
        collector.addLoggedEvent({ line: seq, event: { seq, before: { sent: 0 }, ...fields } }, undefined);
      return codes({ stats: collector.stats() });
    };
    expect(codesWith({})).not.toContain("VAC004");
    expect(codesWith({ action: "Stop" })).toContain("VAC004");
    expect(codesWith({ began: 1, ended: 2 })).toContain("VAC004");
  });

  test("warns about a constant variable once ten events log it", () => {
    const events = [fullyLogged[0], fullyLogged[2], ...Array.from({ length: 8 }, () => fullyLogged[1])];
    const constantEvents = events.map((event) => ({ ...event, state: { sent: 1, up: true } }));
    expect(codes({ stats: statsOf(...constantEvents.slice(0, 9)) })).toEqual([]);
    expect(codes({ stats: statsOf(...constantEvents) })).toEqual(["VAC004"]);
    const changingEvents = events.map((event) => ({
      ...event,
      state: { sent: { "#appended": [1] }, up: true },
    }));
    const [warning, ...others] = collectVacuityWarnings(
      inputWith({ stats: statsOf(...changingEvents) }),
      spec,
    );
    expect(warning?.message).toMatch(/in every event that logs them: up$/);
    expect(others).toEqual([]);
  });

  test("lists unlogged variables and unmatched actions", () => {
    const [unloggedWarning, unmatchedWarning] = collectVacuityWarnings(
      inputWith({ stats: statsOf({ ...fullyLogged[0], state: { sent: 1 } }) }),
      spec,
    );
    expect(unloggedWarning).toMatchObject({
      code: "VAC002",
      message: "1 of 2 variables is never logged: up",
    });
    expect(unmatchedWarning).toMatchObject({
      code: "VAC003",
      message: "2 of 3 actions were never matched: Stop, Lose",
    });
  });

  test("assumes that an event with a combined action may have matched any of its actions", () => {
    expect(
      codes({ stats: statsOf(fullyLogged[0], fullyLogged[1], { action: "Net", state: { sent: 0 } }) }),
    ).toEqual([]);
  });

  test("attributes an event that names an operator inside an action to that action", () => {
    const nestedOperator = { ...occurrence("Ping", [], ["Next", "Send"]), leaf: false };
    const shape = { occurrences: [...spec.shape.occurrences, nestedOperator] } as unknown as Shape["shape"];
    const facts = statsOf({ action: "Ping", state: { sent: 1, up: true } }, fullyLogged[1], fullyLogged[2]);
    expect(
      collectVacuityWarnings(inputWith({ stats: facts }), { ...spec, shape }).map(({ code }) => code),
    ).toEqual([]);
  });

  test("does not attribute an event without an action, unless coverage or silent steps identify the action", () => {
    const facts = statsOf(fullyLogged[0], fullyLogged[1], { state: { sent: 0 } });
    const [unmatchedWarning] = collectVacuityWarnings(inputWith({ stats: facts }), spec);
    expect(unmatchedWarning?.message).toBe("1 of 3 actions was never matched by name: Lose");
    const taken = new Map([
      ["Send", 1],
      ["Stop", 1],
      ["Lose", 1],
    ]);
    expect(codes({ stats: facts, actionCounts: taken })).toEqual([]);
    expect(codes({ stats: facts, silentActions: new Set(["Lose"]) })).toEqual([]);
    expect(codes({ actionCounts: new Map([["Send", 3]]) })).toEqual(["VAC003"]);
  });

  test("reports many traces in one truncated warning", () => {
    const passed = Array.from({ length: 100 }, (_, index) => trace(`t${index}`, String(index), true));
    const warnings = collectVacuityWarnings(inputWith({ conformingTraces: passed }), spec);
    expect(warnings).toHaveLength(1);
    expect(warnings[0]?.message).toMatch(/^all 100 traces .*t7 and 92 more$/);
  });

  test("suggests a fix in every warning", () => {
    const facts = mergeStats(EMPTY_STATS, statsWithRepeats({ action: "Send", args: { to: "a" } }));
    const warnings = collectVacuityWarnings(
      inputWith({
        stats: facts,
        silentSteps: 99,
        conformingTraces: [trace("a", "1", true), trace("b", "1")],
      }),
      spec,
    );
    expect(warnings.map(({ code }) => code)).toEqual(["VAC001", "VAC005", "VAC008", "VAC009"]);
    for (const { repair } of warnings) expect(repair).toMatch(/\.$/);
  });
});

test.each<readonly [string, Omit<TraceEvent, "seq">, boolean]>([
  ["an operation with its result", { action: "Get", args: { k: 1, v: 2 }, began: 1, ended: 2 }, false],
  ["an operation without its result", { action: "Get", args: { k: 1 }, began: 1, ended: 2 }, true],
  ["an operation that has no result", { action: "Put", args: { k: 1, v: 2 }, began: 1, ended: 2 }, true],
  ["a step, whose state could be logged", { action: "Get", args: { k: 1, v: 2 } }, true],
])("VAC006 for %s", (_, event, isReported) => {
  const collector = createStatsCollector();
  collector.addLoggedEvent({ line: 2, event: { seq: 1, ...event } }, undefined);
  const stats = mergeStats(EMPTY_STATS, collector.stats());
  const occurrences = [
    { ...occurrence("Get", ["k", "v"]), checkedArguments: [["k", "v"]] },
    occurrence("Put", ["k", "v"]),
  ];
  const warnings = collectVacuityWarnings(inputWith({ stats }), { ...spec, shape: { occurrences } });
  expect(warnings.map(({ code }) => code).filter((code) => /VAC00[26]/u.test(code))).toEqual(
    isReported ? ["VAC006"] : [],
  );
});

test.each([
  ["once at each key", 12, false],
  ["repeatedly at two keys", 2, true],
])("VAC004 for different values that are logged %s", (_, keys, isReported) => {
  const events = Array.from({ length: 12 }, (_, index) => ({
    state: { sent: { "#at": [[index % keys, index % 2]] } } as const,
  }));
  const trace = statsOf(...events);
  expect(codes({ stats: mergeStats(trace, trace) }).includes("VAC004")).toBe(isReported);
});

test.each<readonly [string, readonly TraceEvent["state"][], boolean]>([
  ["is always logged", [{ sent: 1 }, { sent: { "#added": [2] } }], false],
  ["is sometimes logged", [{ sent: 1 }, { up: true }], true],
  ["is logged by its size", [{ sent: { "#size": 1 } }], true],
])("VAC011 for an argument that is stored in a variable which %s", (_, states, isReported) => {
  const stats = statsOf(...states.map((state) => ({ action: "Send", state })));
  const occurrences = [{ ...occurrence("Send", ["to"]), storedArguments: { to: ["sent"] } }];
  const warnings = collectVacuityWarnings(inputWith({ stats }), { ...spec, shape: { occurrences } });
  expect(warnings.some(({ code }) => code === "VAC011")).toBe(isReported);
});

test.each([
  [["timeout"], false],
  [["memory", "interrupted", "tool-failure", "evaluation"], false],
  [["timeout", undefined], true],
])("VAC010 for the causes %j suspects the initial state: %s", (causes, isSuspected) => {
  const traces = causes.map((cause) => {
    const report = { verdict: cause === undefined ? "diverges" : "inconclusive", cause, matched: 0 };
    return { file: "a", outcome: { report, expected: false } } as ValidatedTrace;
  });
  const [warning] = collectVacuityWarnings(collectVacuityInput(traces), spec);
  expect([warning?.code, warning?.repair?.includes("initial state")]).toEqual(["VAC010", isSuspected]);
});
