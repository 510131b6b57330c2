import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Core, CoreTypes } from "../../cluster/core.ts";
import type { Platform } from "../../cluster/tcp/platform.ts";
import { repositoryFile } from "../repository.ts";
import { findWrongTimeouts, IMPLEMENTATION } from "./findWrongTimeouts.ts";

type Bug = Partial<typeof IMPLEMENTATION>;

const { defaultConfig, LEDGER_TIMEOUTS_MS, configFor, createElector, election, broker, createTcpNode } =
  IMPLEMENTATION;

/** Returns the first failure, with the text of the line that it names in place of the line's number. */
const firstFailure = (bug: Bug): string => {
  const [failure = ""] = findWrongTimeouts("ledger", { ...IMPLEMENTATION, ...bug });
  return failure.replace(/^(\S+):(\d+)/u, (_, file: string, line: string) => {
    const text = readFileSync(repositoryFile(file), "utf8").split("\n")[Number(line) - 1];
    return `${file} [${text?.trim()}]`;
  });
};

const withDoubleClock = <T extends CoreTypes>(core: Core<T>): Core<T> => ({
  ...core,
  step: (state, input) => core.step(state, { ...input, now: 2 * input.now }),
});

const withDelays = (change: (ms: number) => number): Bug => ({
  createTcpNode: (core, setup, sink) => {
    const setTimer: Platform["setTimer"] = (fire, ms) => setup.platform.setTimer(fire, change(ms));
    return createTcpNode(core, { ...setup, platform: { ...setup.platform, setTimer } }, sink);
  },
});

test("the implementation has the durations of the protocol", () => {
  expect([...findWrongTimeouts("election"), ...findWrongTimeouts("ledger")]).toEqual([]);
});

test("a wrong leader timeout is named once, with its constant", () => {
  const bug = { ...IMPLEMENTATION, defaultConfig: { ...defaultConfig, heartbeatMissCount: 5 } };
  expect(findWrongTimeouts("election", bug)).toHaveLength(1);
  expect(firstFailure(bug).replace(/:\d+\.$/u, "")).toBe(
    "impl/elector/create.ts [heartbeatMissCount: 10,]: the leader timeout is 10000 ms, expected 20000 ms\n" +
      "  Set heartbeatMissCount to 10, or change the protocol in impl/systems/timeouts/durations.ts",
  );
});

test.each([
  ["initialWaitTimeoutMs", "INITIAL_WAIT timer fires after 7 ms, expected after 8000 ms"],
  ["maxRandomWaitTimeoutMs", "RANDOM_WAIT timer fires after 0 to 7 ms, expected after 0 to 3000 ms"],
  ["scoutingResultTimeoutMs", "SCOUTING_RESULT timer fires after 7 ms, expected after 4000 ms"],
  ["electionResultTimeoutMs", "ELECTION_RESULT timer fires after 7 ms, expected after 4000 ms"],
  ["heartbeatBroadcastPeriodMs", "HEARTBEAT_BROADCAST timer fires every 7 ms, expected every 2000 ms"],
  ["heartbeatCheckPeriodMs", "HEARTBEAT_CHECK timer fires every 7 ms, expected every 1000 ms"],
  ["REQUEST", "REQUEST timer fires after 7 ms, expected after 10000 ms"],
  ["WATCHDOG", "WATCHDOG timer fires after 7 ms, expected after 300000 ms"],
])("a wrong constant %s is named", (name, text) => {
  const bug = {
    defaultConfig: { ...defaultConfig, [name]: 7 },
    LEDGER_TIMEOUTS_MS: { ...LEDGER_TIMEOUTS_MS, [name]: 7 },
  };
  expect(firstFailure(bug)).toMatch(new RegExp(`^\\S+ \\[${name}: [\\d_]+,\\]: the ${text}\\n`, "u"));
});

test.each<[RegExp, Bug]>([
  [
    /configFor.*: in a cluster of 2, the INITIAL_WAIT timer fires after 0 ms/u,
    { configFor: (size) => configFor(size - 1 || 1) },
  ],
  [
    /const leaderInactivityInterval.*: the leader timeout is 10000 ms, expected 20000 ms$/u,
    { createElector: (options) => ({ ...createElector(options), leaderInactivityInterval: 10_000 }) },
  ],
  [
    /const isLeaderSilent.*: the leader timeout is 10000 ms, expected 20000 ms$/u,
    { election: withDoubleClock(election) },
  ],
  [/stepElector.*: the leader timeout is 10000 ms, expected 20000 ms$/u, { broker: withDoubleClock(broker) }],
  [
    /case "SCOUTING_RESULT".* fires after 4003 ms, expected after 4001 ms, with settings that all differ$/u,
    {
      election: {
        ...election,
        timer: (timer, disk) => election.timer(timer === "SCOUTING_RESULT" ? "ELECTION_RESULT" : timer, disk),
      },
    },
  ],
  [
    /const isRecurring.* fires after \d+ ms, expected every \d+ ms$/u,
    { election: { ...election, timer: (...args) => ({ ...election.timer(...args), isRecurring: false }) } },
  ],
  [
    /broker.core.ts \[timer:.*: the REQUEST timer fires after 300000 ms, expected after 10000 ms$/u,
    {
      broker: {
        ...broker,
        timer: (timer, disk) => broker.timer(timer === "REQUEST" ? "WATCHDOG" : timer, disk),
      },
    },
  ],
  [
    /const arm.*: a server waits 60000 ms for the WATCHDOG timer, expected 300000 ms$/u,
    withDelays((ms) => Math.min(ms, 60_000)),
  ],
  [
    /const arm.*: a server waits 1000 to \d+ ms for the RANDOM_WAIT timer/u,
    withDelays((ms) => Math.max(ms, 1000)),
  ],
])("code that changes a duration is named: %s", (pattern, bug) => {
  expect(firstFailure(bug)).toMatch(pattern);
});
