import path from "node:path";
import { describe, expect, test } from "vitest";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { RunSession } from "./validateTraces.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import {
  loadFixtureSpec,
  withTempDir,
  isNightly,
  createTestSession,
  toolchain,
  validateRunsToReport,
} from "../fixtures/validate.ts";
import { NO_DECLARATIONS } from "../../spec/actionContext.ts";
import { createSeededRandom } from "../fixtures/randomWalks.ts";

/** A state of Workshop.tla. */
interface WorkshopState {
  readonly tool: number;
  readonly board: number;
  readonly made: readonly number[];
  readonly basket: readonly number[];
}

const INITIAL_STATE: WorkshopState = { tool: 0, board: 1, made: [0, 0, 0], basket: [] };

type Step = Pick<TraceEvent, "action" | "args">;

/** Returns the successor states that the spec and its invariant allow, computed without TLC. */
const successors = (workshop: WorkshopState, step: Step): readonly WorkshopState[] =>
  applyAction(workshop, step).filter(({ tool, board }) => tool === 0 || board !== 6);

const applyAction = (workshop: WorkshopState, { action = "", args = {} }: Step): readonly WorkshopState[] => {
  const p = args["p"] as number;
  const stepIf = (isEnabled: boolean, change: Partial<WorkshopState>) =>
    isEnabled ? [{ ...workshop, ...change }] : [];
  const { tool, board, made, basket } = workshop;
  switch (action) {
    case "Take":
      return stepIf(tool === 0, { tool: p });
    case "Return":
      return stepIf(tool === p, { tool: 0 });
    case "Add":
      return stepIf(true, { board: (board + 1) % 8 });
    case "Double":
      return stepIf(true, { board: (board * 2) % 8 });
    case "Make":
      return stepIf(true, { made: made.map((count, index) => (index === p - 1 ? count + 1 : count)) });
    case "Put": {
      const n = args["n"] as number;
      return stepIf(!basket.includes(n), { basket: [...basket, n].sort() });
    }
    case "Get":
      return basket.map((n) => ({ ...workshop, basket: basket.filter((item) => item !== n) }));
    default:
      throw new Error(`unknown action: ${action}`);
  }
};

const loggedState = (workshop: WorkshopState, names: readonly string[]): NonNullable<TraceEvent["state"]> => {
  const variables = {
    tool: workshop.tool,
    board: workshop.board,
    made: { "#map": workshop.made.map((count, index) => [index + 1, count] as const) },
    basket: { "#set": workshop.basket },
  };
  return Object.fromEntries(Object.entries(variables).filter(([name]) => names.includes(name)));
};

const ACTIONS = ["Take", "Return", "Add", "Double", "Make", "Put", "Get"];
const VARIABLES = ["tool", "board", "made", "basket"];

/** Generates a run of three processes with one log each. About half of the runs get a mutated state. */
const randomRun = (seed: number, minLength = 3): readonly Trace[] => {
  const random = createSeededRandom(seed);
  const logs: TraceEvent[][] = [[], [], []];
  const sent: string[] = [];
  let workshop = INITIAL_STATE;
  const length = minLength + random.below(10);
  for (let eventCount = 0; eventCount < length;) {
    const p = 1 + random.below(3);
    const action = random.pick(ACTIONS);
    const args = { p, ...(action === "Put" && { n: 1 + random.below(2) }) };
    const next = successors(workshop, { action, args });
    if (next.length === 0) continue;
    workshop = random.pick(next);
    eventCount += 1;
    const state = loggedState(
      workshop,
      VARIABLES.filter(() => random.below(3) === 0),
    );
    const received = random.below(3) === 0 && sent.length > 0 ? sent.pop() : undefined;
    const id = `m${eventCount}`;
    const isSent = random.below(2) === 0;
    const log = logs[p - 1];
    log?.push({
      seq: log.length + 1,
      node: `p${p}`,
      action,
      args,
      state,
      ...(received !== undefined && { received }),
      ...(isSent && { sent: [id] }),
    });
    if (isSent) sent.push(id);
  }
  if (random.below(2) === 0) mutateState(logs, random);
  return logs.flatMap((events, index) =>
    events.length === 0
      ? []
      : {
          file: `${seed}/p${index + 1}.ndjson`,
          header: { format: "tla-trace", version: 1, spec: "Workshop" } as const,
          events: events.map((event, line) => ({ line: line + 2, event })),
        },
  );
};

const mutateState = (logs: TraceEvent[][], { below, pick }: ReturnType<typeof createSeededRandom>): void => {
  const log = pick(logs.filter((events) => events.length > 0));
  const index = below(log.length);
  const event = log[index];
  if (event !== undefined)
    log[index] = { ...event, state: { ...event.state, board: below(8), tool: below(4) } };
};

/** The actions that are not logged in the test of silent steps. */
const SILENT_ACTIONS = ["Return", "Put"];

const withoutSilentEvents = (trace: Trace): readonly Trace[] => {
  const events = trace.events.filter(({ event }) => !SILENT_ACTIONS.includes(event.action ?? ""));
  const numbered = events.map(({ event, line }, index) => {
    // The message may have been sent by an event that was removed.
    const rest = Object.entries(event).filter(([name]) => name !== "received");
    return { line, event: { ...Object.fromEntries(rest), seq: index + 1 } };
  });
  return events.length === 0 ? [] : [{ ...trace, events: numbered }];
};

/** Returns all states that are reachable by silent steps. */
const silentClosure = (workshops: readonly WorkshopState[]): readonly WorkshopState[] => {
  const reachable = new Map(workshops.map((workshop) => [JSON.stringify(workshop), workshop]));
  // The iteration also visits the states that are added along the way.
  for (const workshop of reachable.values())
    for (const action of SILENT_ACTIONS)
      for (const args of [1, 2, 3].flatMap((person) => [1, 2].map((n) => ({ p: person, n }))))
        for (const next of successors(workshop, { action, args })) reachable.set(JSON.stringify(next), next);
  return [...reachable.values()];
};

/** Returns the maximum number of matching events over all interleavings that the logs allow. */
const maxMatchedEvents = (
  traces: readonly Trace[],
  expand: (workshops: readonly WorkshopState[]) => readonly WorkshopState[] = (workshops) => workshops,
): number => {
  const logs = traces.map(({ events }) => events.map(({ event }) => event));
  const seen = new Set<string>();
  let maxMatched = 0;
  const visit = (positions: readonly number[], workshop: WorkshopState): void => {
    const key = JSON.stringify([positions, workshop]);
    if (seen.has(key)) return;
    seen.add(key);
    maxMatched = Math.max(
      maxMatched,
      positions.reduce((sum, position) => sum + position, 0),
    );
    const sent = new Set(
      logs.flatMap((log, index) => log.slice(0, positions[index]).flatMap((event) => event.sent ?? [])),
    );
    for (const [index, log] of logs.entries()) {
      const event = log[positions[index] ?? 0];
      if (event === undefined || (event.received !== undefined && !sent.has(event.received))) continue;
      for (const next of expand([workshop]).flatMap((source) => successors(source, event)))
        if (
          JSON.stringify(loggedState(next, Object.keys(event.state ?? {}))) ===
          JSON.stringify(inVariableOrder(event.state))
        )
          visit(
            positions.map((position, logIndex) => (logIndex === index ? position + 1 : position)),
            next,
          );
    }
  };
  visit(
    logs.map(() => 0),
    INITIAL_STATE,
  );
  return maxMatched;
};

/**
 * Returns whether, in every interleaving, each event is allowed in at least one of the possible current
 * states.
 */
const everyOrderMatches = (traces: readonly Trace[]): boolean => {
  const logs = traces.map(({ events }) => events.map(({ event }) => event));
  const seen = new Set<string>();
  const visit = (positions: readonly number[], workshops: readonly WorkshopState[]): boolean => {
    const key = JSON.stringify([positions, workshops]);
    if (seen.has(key)) return true;
    seen.add(key);
    const sent = new Set(
      logs.flatMap((log, index) => log.slice(0, positions[index]).flatMap((event) => event.sent ?? [])),
    );
    return logs.every((log, index) => {
      const event = log[positions[index] ?? 0];
      if (event === undefined || (event.received !== undefined && !sent.has(event.received))) return true;
      const next = workshops
        .flatMap((workshop) => successors(workshop, event))
        .filter(
          (workshop) =>
            JSON.stringify(loggedState(workshop, Object.keys(event.state ?? {}))) ===
            JSON.stringify(inVariableOrder(event.state)),
        );
      const distinct = [...new Map(next.map((workshop) => [JSON.stringify(workshop), workshop])).values()];
      return (
        next.length > 0 &&
        visit(
          positions.map((position, logIndex) => (logIndex === index ? position + 1 : position)),
          distinct,
        )
      );
    });
  };
  return visit(
    logs.map(() => 0),
    [INITIAL_STATE],
  );
};

/** Generates a history with invocation and response times. Some of the operations are indeterminate. */
const randomHistory = (seed: number): Trace => {
  const { below, pick } = createSeededRandom(seed);
  let workshop = INITIAL_STATE;
  const events: TraceEvent[] = [];
  while (events.length < 8) {
    const args = { p: 1 + below(3), n: 1 + below(2) };
    const action = pick(ACTIONS);
    const next = successors(workshop, { action, args });
    if (next.length === 0) continue;
    workshop = pick(next);
    const at = 10 * events.length;
    const isIndeterminate = below(6) === 0;
    events.push({
      seq: events.length + 1,
      action,
      args: action === "Put" ? args : { p: args.p },
      began: at - below(25),
      ...(!isIndeterminate && { ended: at + below(25), state: loggedState(workshop, [pick(VARIABLES)]) }),
    });
  }
  const mutatedEvent = pick(events);
  if (below(2) === 0 && mutatedEvent.state)
    events[mutatedEvent.seq - 1] = { ...mutatedEvent, state: { board: below(8) } };
  return {
    file: `${seed}.ndjson`,
    header: { format: "tla-trace", version: 1, spec: "Workshop" },
    events: events.map((event, line) => ({ line: line + 2, event })),
  };
};

/** Checks linearizability by brute force, trying every order that respects real time. */
const isLinearizable = ({ events }: Trace): boolean => {
  const seen = new Set<string>();
  const visit = (remaining: readonly TraceEvent[], workshop: WorkshopState): boolean => {
    if (remaining.every(({ ended }) => ended === undefined)) return true;
    const key = JSON.stringify([remaining.map(({ seq }) => seq), workshop]);
    if (seen.has(key)) return false;
    seen.add(key);
    return remaining.some(
      (event) =>
        remaining.every(({ ended = Infinity }) => ended >= (event.began ?? 0)) &&
        successors(workshop, event).some(
          (next) =>
            JSON.stringify(loggedState(next, Object.keys(event.state ?? {}))) ===
              JSON.stringify(event.state ?? {}) &&
            visit(
              remaining.filter((other) => other !== event),
              next,
            ),
        ),
    );
  };
  return visit(
    events.map(({ event }) => event),
    INITIAL_STATE,
  );
};

const inVariableOrder = (state: TraceEvent["state"] = {}) =>
  Object.fromEntries(VARIABLES.flatMap((name) => (name in state ? [[name, state[name]]] : [])));

const mergeRun = (traces: readonly Trace[]): Trace => {
  const result = mergeTraces(traces);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const validate = (runs: readonly (readonly Trace[])[], reasons: "all" | "none") =>
  validateWithOptions(runs, { reasons });

const validateWithOptions = (
  runs: readonly (readonly Trace[])[],
  overrides: Partial<RunSession>,
  declarations = NO_DECLARATIONS,
) =>
  withTempDir(async (directory) => {
    const spec = { ...(await loadFixtureSpec("Workshop", directory)), declarations };
    const session = createTestSession(path.join(directory, "run"));
    return validateRunsToReport(runs.map(mergeRun), spec, {
      ...session,
      includeLikelyCauses: false,
      ...overrides,
    });
  });

const expectedResult = (run: readonly Trace[]) => {
  const [events, matched] = [run.flatMap((trace) => trace.events).length, maxMatchedEvents(run)];
  return { verdict: matched === events ? "conforms" : "diverges", matched, reason: undefined };
};

describe.skipIf(!toolchain.ok)("runs of several processes", () => {
  test.each([
    { count: isNightly ? 2000 : 100, minLength: 3 },
    ...(isNightly ? [{ count: 12, minLength: 60 }] : []),
  ])(
    "$count random runs of at least $minLength events get the same verdict as a brute-force search",
    async ({ count, minLength }) => {
      const runs = Array.from({ length: count }, (_, seed) => randomRun(seed, minLength));
      const { traces } = await validate(runs, "none");
      const actual = traces.map(({ verdict, matched, reason }) => ({ verdict, matched, reason }));
      // If one interleaving proves that none can match, the search of a long run stops without finding the
      // longest matching prefix, so only the verdicts are compared.
      const isLong = minLength > 50;
      const verdictsOf = (results: readonly { readonly verdict: string }[]) =>
        results.map(({ verdict }) => verdict);
      if (isLong) expect(verdictsOf(actual)).toEqual(verdictsOf(runs.map(expectedResult)));
      else expect(actual).toEqual(runs.map(expectedResult));
      // The sample has both verdicts, as well as runs that match further in another order than the merged
      // one.
      expect(new Set(traces.map(({ verdict }) => verdict)).size).toBe(2);
      expect(
        runs.filter((run) => maxMatchedEvents([mergeRun(run)]) < maxMatchedEvents(run)).length,
      ).toBeGreaterThan(count / 20);
    },
    600_000,
  );

  test(
    "allows silent steps at any point of an interleaving",
    { tags: "nightly", timeout: 600_000 },
    async () => {
      const runs = Array.from({ length: isNightly ? 1000 : 200 }, (_, seed) =>
        randomRun(seed, 5).flatMap(withoutSilentEvents),
      ).filter((run) => run.length > 0);
      const { traces } = await validateWithOptions(
        runs,
        { reasons: "none" },
        {
          silent: SILENT_ACTIONS,
          maxSilent: 3,
          compose: new Map(),
        },
      );
      expect(traces.map(({ verdict }) => verdict)).toEqual(
        runs.map((run) =>
          maxMatchedEvents(run, silentClosure) === run.flatMap(({ events }) => events).length
            ? "conforms"
            : "diverges",
        ),
      );
      expect(new Set(traces.map(({ verdict }) => verdict)).size).toBe(2);
    },
  );

  test("requires every interleaving to match with everyOrder", async () => {
    const runs = Array.from({ length: isNightly ? 1000 : 60 }, (_, seed) => randomRun(seed));
    const { traces } = await validateWithOptions(runs, { reasons: "none", everyOrder: true });
    const verdicts = traces.map(({ verdict }) => verdict);
    // `Get` can remove either of two items from the basket, and the verdict may depend on that choice.
    const inconclusiveCount = verdicts.filter((verdict) => verdict === "inconclusive").length;
    expect(inconclusiveCount).toBeLessThan(runs.length / 5);
    expect(verdicts).toEqual(
      runs.map((run, index) =>
        verdicts[index] === "inconclusive"
          ? "inconclusive"
          : everyOrderMatches(run)
            ? "conforms"
            : "diverges",
      ),
    );
    expect(new Set(verdicts).size).toBeGreaterThan(1);
  }, 600_000);

  test("gives the same results with everyOrder when coverage is collected", async () => {
    const runs = Array.from({ length: 5 }, (_, seed) => randomRun(seed));
    const withoutCoverage = await validateWithOptions(runs, { reasons: "none", everyOrder: true });
    const withCoverage = await validateWithOptions(runs, {
      reasons: "none",
      everyOrder: true,
      coverage: true,
    });
    expect(withCoverage.traces).toEqual(withoutCoverage.traces);
    expect(withCoverage.coverage?.actionsTaken).toBeGreaterThan(0);
  }, 600_000);

  test(
    "linearizes each operation at any time between its invocation and its response",
    { tags: "nightly", timeout: 600_000 },
    async () => {
      const runs = Array.from({ length: isNightly ? 1000 : 200 }, (_, seed) => randomHistory(seed));
      const { traces } = await validate(
        runs.map((run) => [run]),
        "none",
      );
      expect(traces.map(({ verdict }) => verdict)).toEqual(
        runs.map((run) => (isLinearizable(run) ? "conforms" : "diverges")),
      );
      expect(new Set(traces.map(({ verdict }) => verdict)).size).toBe(2);
    },
  );

  test("accepts a history in which an indeterminate operation may have prevented a property violation", async () => {
    const { traces } = await validate(
      [559, 631].map((seed) => [randomHistory(seed)]),
      "none",
    );
    expect(traces.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms"]);
  });

  const log = (p: number, events: readonly Omit<TraceEvent, "seq">[]): Trace => ({
    file: `p${p}.ndjson`,
    header: { format: "tla-trace", version: 1, spec: "Workshop" },
    events: events.map((event, index) => ({
      line: index + 2,
      event: { seq: index + 1, node: `p${p}`, ...event },
    })),
  });
  test(
    "reports the closest mismatch first, because the other events probably depend on it",
    { tags: "nightly", timeout: 120_000 },
    async () => {
      const run = [
        log(1, [{ action: "Return", args: { p: 1 } }]),
        log(2, [{ action: "Take", args: { p: 2 }, state: { tool: 3 } }]),
      ];
      const [trace] = (await validate([run], "all")).traces;
      expect(trace).toMatchObject({ divergence: { file: "p2.ndjson" }, waiting: [{ file: "p1.ndjson" }] });
    },
  );

  test("reports the blocked next event of each process if no interleaving matches", async () => {
    const run = [
      log(1, [
        { action: "Make", args: { p: 1 } },
        { action: "Return", args: { p: 1 }, sent: ["m"] },
      ]),
      log(2, [
        { action: "Take", args: { p: 2 } },
        { action: "Take", args: { p: 2 } },
      ]),
      log(3, [{ action: "Make", args: { p: 3 }, received: "m" }]),
    ];
    const [trace] = (await validate([run], "all")).traces;
    expect(trace).toMatchObject({
      verdict: "diverges",
      matched: 2,
      divergence: { file: "p1.ndjson", line: 3, action: "Return" },
      waiting: [
        { file: "p2.ndjson", line: 3, why: [{ kind: "guard", conjunct: "tool = 0" }] },
        { file: "p3.ndjson", line: 2, why: [], after: { file: "p1.ndjson", line: 3 } },
      ],
    });
  }, 120_000);

  test("does not partition operations that are related only through an invariant", async () => {
    const adds = [1, 2, 3, 4, 5, 6].map((n) => ({ action: "Add", began: 2 * n, ended: 2 * n + 1 }));
    // The board is 6 between the last two `Add` operations, and the invariant forbids holding the tool then.
    const withTake = (ended: number) => [
      log(1, [...adds, { action: "Take", args: { p: 1 }, began: 0, ended }]),
    ];
    for (const [ended, verdict] of [
      [12.5, "conforms"],
      [10.5, "diverges"],
    ] as const)
      expect((await validate([withTake(ended)], "all")).traces).toMatchObject([{ verdict }]);
  }, 120_000);

  test("ignores a property violation that another order of earlier events avoids", async () => {
    const add = { action: "Add" };
    // The board is 3 after Double and Add, and 4 after Add and Double. Three more Add steps lead to 6 or 7.
    const runWith = (first: object, second: object) => [
      log(1, [{ ...first, sent: ["a"] }]),
      log(2, [{ ...second, sent: ["b"] }]),
      log(3, [{ ...add, received: "a" }, { ...add, received: "b" }, add, { action: "Take", args: { p: 3 } }]),
    ];
    const runs = [runWith({ action: "Double" }, add), runWith(add, { action: "Double" })];
    const { traces } = await validate(runs, "all");
    expect(traces.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms"]);
  }, 120_000);

  test("reports only the next candidates among the blocked operations", async () => {
    const operation = (p: number, action: string, began: number) => ({
      node: `c${p}`,
      action,
      args: { p: 1 },
      began,
      ended: began + 1,
    });
    const laterOperations = [3, 4, 5].map((p) => operation(p, "Make", 4));
    const run = [
      log(1, [
        operation(1, "Return", 0),
        operation(2, "Return", 0),
        operation(1, "Make", 2),
        ...laterOperations,
      ]),
    ];
    const [trace] = (await validate([run], "all")).traces;
    expect(trace).toMatchObject({ divergence: { line: 2 }, waiting: [{ line: 3 }] });
  }, 120_000);

  test(
    "continues to validate a run after a property violation",
    { tags: "nightly", timeout: 120_000 },
    async () => {
      const event = (action: string) => ({ action, args: { p: 1 } });
      // The board reaches 6 while the tool is held.
      const violatingEvents = [
        event("Take"),
        event("Add"),
        event("Add"),
        event("Add"),
        event("Add"),
        event("Add"),
        event("Add"),
      ];
      const otherEvents = [{ action: "Make", args: { p: 2 }, received: "m" }];
      const runs = [
        [log(1, [...violatingEvents, { ...event("Return"), sent: ["m"] }]), log(2, otherEvents)],
        [log(1, [...violatingEvents, { ...event("Take"), sent: ["m"] }]), log(2, otherEvents)],
      ];
      const [matchesToEnd, divergesLater] = await Promise.all(
        runs.map(async (run) => (await validate([run], "all")).traces[0]),
      );
      expect(matchesToEnd).toMatchObject({
        verdict: "diverges",
        matched: 5,
        events: 9,
        broken: [{ name: "Calm", line: 7, file: "p1.ndjson" }],
        divergence: { line: 7, why: [{ kind: "law", name: "Calm" }] },
      });
      expect(divergesLater).toMatchObject({
        verdict: "diverges",
        matched: 7,
        broken: [{ name: "Calm", line: 7, file: "p1.ndjson" }],
        divergence: { line: 9, action: "Take", why: [{ kind: "guard", conjunct: "tool = 0" }] },
      });
    },
  );
});
