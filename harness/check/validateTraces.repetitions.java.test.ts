import { beforeAll, describe, expect, test } from "vitest";
import { formatCheckReport } from "../report/text/checkText.ts";
import { formatDivergence } from "../report/text/divergenceText.ts";
import type { Declarations } from "../spec/load/declarations.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateWithSpec,
  createTestSession,
  type Event,
  type FixtureReport,
} from "./fixtures/validate.ts";
import { applyDeclarations } from "./assemble/applyDeclarations.ts";

/**
 * Poll receives one to three messages, Glance up to two, and Pair exactly two. Round sends one and receives
 * up to two.
 */
const COMPOSE: Declarations["compose"] = new Map([
  ["Poll", [{ action: "Receive", args: { i: "node" }, times: [1, 3] }]],
  ["Glance", [{ action: "Receive", args: { i: "node" }, times: [0, 2] }]],
  ["Pair", [{ action: "Receive", times: [2, 2] }]],
  ["Round", [{ action: "Send" }, { action: "Receive", args: { i: "i" }, times: [0, 2] }]],
]);

const send = { action: "Send", args: { i: "a", j: "b" } };
const sends = (count: number): readonly Event[] => Array.from({ length: count }, () => send);
const receivedState = (count: number) => ({ got: { "#map": [["a", 0] as const, ["b", count] as const] } });
const event = (action: string, count?: number, node = "b"): Event => ({
  action,
  args: { node },
  ...(count !== undefined && { state: receivedState(count) }),
});
/** Returns `count` sends. The state of the last send shows that no message has been lost yet. */
const sendsWithoutLoss = (count: number): readonly Event[] => {
  const net = Array.from({ length: count }, (_, index) => ({ from: "a", to: "b", id: index + 1 }));
  return [...sends(count - 1), { ...send, state: { net: { "#set": net } } }];
};
/** Returns an event after which `count` messages have been received and the network is empty. */
const drainingEvent = (action: string, count: number): Event => ({
  ...event(action),
  state: { ...receivedState(count), net: { "#set": [] } },
});
const pair = (count: number): Event => ({ action: "Pair", state: receivedState(count) });
const round = (i: string, j: string, count: number): Event => ({
  action: "Round",
  args: { i, j },
  state: receivedState(count),
});

/** Each case has its events and, if it diverges, the number of the first event that does not match. */
const CASES: Readonly<Record<string, readonly [events: readonly Event[], divergesAt?: number]>> = {
  once: [[...sends(5), event("Poll", 1)]],
  twice: [[...sends(5), event("Poll", 2)]],
  "three times": [[...sends(5), event("Poll", 3)]],
  "not at all": [[...sends(5), event("Poll", 0)], 6],
  "four times": [[...sends(5), event("Poll", 4)], 6],
  "nothing to receive": [[event("Poll")], 1],
  "wrong node": [[...sends(5), event("Poll", undefined, "a")], 6],
  "six messages in two polls": [[...sends(6), event("Poll"), event("Poll", 6)]],
  "seven messages in two polls": [[...sends(6), event("Poll"), send, event("Poll", 7)], 9],
  "one message in two polls": [[...sends(6), event("Poll"), event("Poll", 1)], 8],
  "three polls that receive more than was sent": [
    [...sends(5), event("Poll", 2), event("Poll", 3), event("Poll", 6)],
    8,
  ],
  "a poll after all messages were received": [
    [...sends(2), event("Poll", 1), event("Poll", 2), event("Poll")],
    5,
  ],
  "zero repetitions": [[event("Glance", 0), ...sends(3), event("Glance", 0), event("Glance", 2)]],
  "too many optional repetitions": [[...sends(3), event("Glance", 3)], 4],
  "an optional receive without a message": [[event("Glance", 1)], 1],
  "exactly two": [[...sends(3), pair(2)]],
  "one of two": [[...sends(3), pair(1)], 4],
  "only one message available": [[...sends(1), { action: "Pair" }], 2],
  "sends and receives": [[...sends(2), round("b", "a", 0), round("b", "a", 2)]],
  "sends and receives too many": [[...sends(4), round("b", "a", 3)], 5],
  "a required send that is not enabled": [[...sends(2), round("b", "b", 0)], 3],
};

/** In these cases, at most one message may be lost before each event or each step of an event. */
const LOSSY_CASES: typeof CASES = {
  "one message lost before the event": [[...sendsWithoutLoss(2), drainingEvent("Poll", 1)]],
  "two messages lost before the event": [[...sendsWithoutLoss(3), drainingEvent("Poll", 1)], 4],
  "one message lost before each repetition": [[...sendsWithoutLoss(4), drainingEvent("Poll", 2)]],
  "one message lost before zero repetitions": [[...sendsWithoutLoss(1), drainingEvent("Glance", 0)]],
  "two messages lost before zero repetitions": [[...sendsWithoutLoss(2), drainingEvent("Glance", 0)], 3],
  "one message lost before one of two optional repetitions": [
    [...sendsWithoutLoss(2), drainingEvent("Glance", 1)],
  ],
  // The last event has no action and leaves the state unchanged.
  "a stuttering event": [[...sendsWithoutLoss(1), { state: sendsWithoutLoss(1)[0]?.state ?? {} }]],
};

const validateCases = async (
  cases: typeof CASES,
  declarations: Omit<Declarations, "compose">,
): Promise<FixtureReport> =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Lossy", directory);
    const loaded = applyDeclarations(
      spec,
      { ...declarations, compose: COMPOSE },
      { silentOnCommandLine: false },
    );
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
    const traces = Object.entries(cases).map(([name, [events]]) => ({ name, events }));
    const session = {
      ...createTestSession(`${directory}/run`),
      ...(declarations.silent.length === 0
        ? { includeLikelyCauses: true }
        : { includeLikelyCauses: false, coverage: true }),
    };
    return validateWithSpec(traces, loaded.value, { directory, session });
  });

const expectVerdict = (
  result: FixtureReport,
  name: string,
  [events, divergesAt]: (typeof CASES)[string],
): void => {
  expect(result.report.errors).toEqual([]);
  const { verdict, matched, divergence } = result.reportFor(name);
  expect({ verdict, matched, event: divergence?.event }).toEqual({
    verdict: divergesAt === undefined ? "conforms" : "diverges",
    matched: divergesAt === undefined ? events.length : divergesAt - 1,
    event: divergesAt,
  });
};

describe("a repeated step in a composed event", () => {
  let result: FixtureReport;
  beforeAll(async () => {
    result = await validateCases(CASES, { silent: [] });
  });

  test.each(Object.entries(CASES))("%s", (name, expected) => {
    expectVerdict(result, name, expected);
    expect(result.reportFor(name).divergence?.incomplete).toBeUndefined();
  });

  const divergenceLines = (name: string): readonly string[] => {
    const { divergence } = result.reportFor(name);
    return divergence === undefined ? [] : formatDivergence("log", divergence, { verbose: false });
  };

  const expectedValues = (name: string): readonly string[] =>
    (result.reportFor(name).divergence?.why ?? [])
      .flatMap((reason) => (reason.kind === "state" ? [reason.expected, ...(reason.others ?? [])] : []))
      .toSorted();

  test("reports a divergence with the event, the repetition range and all possible results", () => {
    expect(divergenceLines("four times")[0]).toBe(
      "  log:7: event 6, Poll, 1 to 3 times Receive(i = b) is not allowed by the spec",
    );
    expect(expectedValues("four times")).toEqual(["1", "2", "3"]);
    expect(expectedValues("too many optional repetitions")).toEqual(["0", "1", "2"]);
    expect(divergenceLines("an optional receive without a message").slice(1, 3)).toEqual([
      "    id ranges over 1..sent = {}, where sent = 0 (Lossy.tla:34:28)",
      "    got[b]: the spec expects 0, the trace has 1",
    ]);
    expect(divergenceLines("sends and receives too many")[0]).toBe(
      "  log:6: event 5, step 2 of 2 of Round, 0 to 2 times Receive(i = b) is not allowed by the spec",
    );
  });

  test("suggests likely causes in terms of whole events", () => {
    const likelyCauses = result
      .reportFor("only one message available")
      .divergence?.looksLike?.map(({ text }) => text);
    expect(likelyCauses).toEqual([
      "an event is missing before event 2 (or before line 2): Send(i = a, j = b) or Send(i = b, j = a)",
    ]);
  });
});

describe("silent steps before a repeated step", { tags: "nightly" }, () => {
  let result: FixtureReport;
  beforeAll(async () => {
    result = await validateCases(LOSSY_CASES, { silent: ["Lose"], maxSilent: 1 });
  });

  test.each(Object.entries(LOSSY_CASES))("%s", (name, expected) => {
    expectVerdict(result, name, expected);
  });

  test("does not count a stuttering step, and reports the range of each action's count in the summary", () => {
    const { actions, coverage } = result.report;
    expect(coverage?.unattributed).toBe(0);
    const { matched = 0, optional = 0 } = actions["Receive"] ?? {};
    const taken = coverage?.actions.find(({ action }) => action === "Receive")?.taken;
    expect(taken).toBeGreaterThan(matched);
    expect(taken).toBeLessThan(matched + optional);
    expect(formatCheckReport(result.report, false)).toContain(`Receive ${matched} to ${matched + optional}`);
  });
});
