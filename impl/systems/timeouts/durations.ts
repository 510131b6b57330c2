import type { Broker } from "../../broker/core.ts";
import { formatDelay, type TimerConfig } from "../../cluster/core.ts";
import type { ElectorConfig } from "../../elector/create.ts";
import type { LedgerTimer } from "../../ledger/types.ts";

// The specs have no clock, so this states the durations of docs/blazingmq/protocol.md (1.6, 1.7, 3.3 and 3.4). It does not
// use the code's own constants, whose bugs it would share.

export type Timer = Broker["timer"];
export type Setting = Exclude<keyof ElectorConfig, "quorum" | "leaderSyncDelayMs"> | LedgerTimer;
export type Settings = Readonly<Record<Setting, number>>;

export const PROTOCOL_SETTINGS: Settings = {
  initialWaitTimeoutMs: 8000,
  maxRandomWaitTimeoutMs: 3000,
  scoutingResultTimeoutMs: 4000,
  electionResultTimeoutMs: 4000,
  heartbeatBroadcastPeriodMs: 2000,
  heartbeatCheckPeriodMs: 1000,
  heartbeatMissCount: 10,
  REQUEST: 10_000,
  WATCHDOG: 300_000,
};

export const SETTING_OF: Readonly<Record<Timer, Setting>> = {
  INITIAL_WAIT: "initialWaitTimeoutMs",
  RANDOM_WAIT: "maxRandomWaitTimeoutMs",
  SCOUTING_RESULT: "scoutingResultTimeoutMs",
  ELECTION_RESULT: "electionResultTimeoutMs",
  HEARTBEAT_BROADCAST: "heartbeatBroadcastPeriodMs",
  HEARTBEAT_CHECK: "heartbeatCheckPeriodMs",
  REQUEST: "REQUEST",
  WATCHDOG: "WATCHDOG",
};

export const expectedTimer = (timer: Timer, settings: Settings = PROTOCOL_SETTINGS): TimerConfig => {
  const max = settings[SETTING_OF[timer]];
  return {
    delay: { min: timer === "RANDOM_WAIT" ? 0 : max, max },
    isRecurring: timer === "HEARTBEAT_BROADCAST" || timer === "HEARTBEAT_CHECK",
  };
};

export const expectedLeaderTimeout = (settings: Settings): number =>
  settings.heartbeatMissCount * settings.heartbeatBroadcastPeriodMs;

export const compareLeaderTimeout = (actualMs: number, settings: Settings): string | undefined => {
  const expectedMs = expectedLeaderTimeout(settings);
  return actualMs === expectedMs
    ? undefined
    : `the leader timeout is ${actualMs} ms, expected ${expectedMs} ms`;
};

/** Compares a timer with the settings that it must follow. */
export const checkTimer = (timer: Timer, actual: TimerConfig, settings: Settings): string | undefined => {
  const format = ({ delay, isRecurring }: TimerConfig): string =>
    `${isRecurring ? "every" : "after"} ${formatDelay(delay)}`;
  const [found, expected] = [format(actual), format(expectedTimer(timer, settings))];
  return found === expected ? undefined : `the ${timer} timer fires ${found}, expected ${expected}`;
};
