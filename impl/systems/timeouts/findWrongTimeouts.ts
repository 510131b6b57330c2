import { broker, type Broker, type BrokerDisk, LEDGER_TIMEOUTS_MS } from "../../broker/core.ts";
import { type Core, type CoreEvent, type CoreTypes, formatDelay } from "../../cluster/core.ts";
import { SERVER_LIMITS } from "../../cluster/tcp/limits.ts";
import { createTcpNode } from "../../cluster/tcp/node.ts";
import { realPlatform } from "../../cluster/tcp/platform.ts";
import { election, type Election } from "../../election/core.ts";
import { configFor, createElector, defaultConfig, type ElectorConfig } from "../../elector/create.ts";
import { TIMER_KINDS } from "../../elector/types.ts";
import { emptyLog } from "../../ledger/log.ts";
import { LEDGER_TIMERS } from "../ledger/timers.ts";
import { locate } from "../repository.ts";
import {
  checkTimer,
  compareLeaderTimeout,
  expectedLeaderTimeout,
  expectedTimer,
  PROTOCOL_SETTINGS,
  type Setting,
  SETTING_OF,
  type Settings,
  type Timer,
} from "./durations.ts";
import { checkLeaderTimeout } from "./leaderTimeout.ts";

// Follows each duration from its constant to the timer of a server. Only the first stage with a wrong duration is reported,
// because the later stages inherit it.

/** The code under test. */
export const IMPLEMENTATION = {
  defaultConfig,
  LEDGER_TIMEOUTS_MS,
  configFor,
  createElector,
  election,
  broker,
  createTcpNode,
};

type Implementation = typeof IMPLEMENTATION;
type Stage = (code: Implementation) => readonly string[];

const CREATE = "impl/elector/create.ts";
const BROKER = "impl/broker/core.ts";
const NODES = ["S1", "S2", "S3"];
const CONTEXT = { self: "S1", nodes: NODES, peers: ["S2", "S3"] };

/** No two of these are equal or multiples of each other, so that one cannot be used in place of another. */
const DISTINCT_SETTINGS: Settings = {
  initialWaitTimeoutMs: 8009,
  maxRandomWaitTimeoutMs: 3001,
  scoutingResultTimeoutMs: 4001,
  electionResultTimeoutMs: 4003,
  heartbeatBroadcastPeriodMs: 2003,
  heartbeatCheckPeriodMs: 1009,
  heartbeatMissCount: 7,
  REQUEST: 10_007,
  WATCHDOG: 300_007,
};

const configOf = (settings: Settings): ElectorConfig => ({ ...defaultConfig, ...settings });

const diskOf = (settings: Settings): BrokerDisk => ({
  config: configOf(settings),
  timeouts: settings,
  log: emptyLog(1),
  losesPower: false,
});

const electionDiskOf = (settings: Settings): Election["disk"] => ({
  config: configOf(settings),
  term: 0,
  memory: "durable",
});

const at = (file: string, anchor: string, violation: string | undefined): readonly string[] =>
  violation === undefined ? [] : [`${locate(file, anchor)}: ${violation}`];

/** Describes a setting that is not as expected by the duration that it determines. */
const checkSetting = (setting: Setting, actual: number, expected: Settings): string | undefined => {
  if (actual === expected[setting]) return undefined;
  const changed = { ...expected, [setting]: actual };
  const timer = [...TIMER_KINDS, ...LEDGER_TIMERS].find((name) => SETTING_OF[name] === setting);
  return timer === undefined
    ? compareLeaderTimeout(expectedLeaderTimeout(changed), expected)
    : checkTimer(timer, expectedTimer(timer, changed), expected);
};

const checkConstants = <Name extends Setting>(
  file: string,
  names: readonly Name[],
  constants: Readonly<Record<Name, number>>,
): readonly string[] =>
  names.flatMap((name) =>
    at(file, `  ${name}:`, checkSetting(name, constants[name], PROTOCOL_SETTINGS)).map(
      (failure) =>
        `${failure}\n  Set ${name} to ${PROTOCOL_SETTINGS[name]}, or change the protocol in ${locate("impl/systems/timeouts/durations.ts", `  ${name}:`)}.`,
    ),
  );

const ELECTOR_SETTINGS = [
  ...TIMER_KINDS.map((timer) => SETTING_OF[timer]),
  "heartbeatMissCount",
] as readonly (Setting & keyof ElectorConfig)[];

/** A single node waits neither before it scouts nor for votes. */
const checkClusterSizes: Stage = (code) =>
  ELECTOR_SETTINGS.flatMap((setting) => {
    const violations = [1, 2, 3, 4, 5, 6, 7, 8, 9].flatMap((size) => {
      const expected = {
        ...PROTOCOL_SETTINGS,
        ...(size === 1 && { initialWaitTimeoutMs: 0, electionResultTimeoutMs: 0 }),
      };
      const violation = checkSetting(setting, code.configFor(size)[setting], expected);
      return violation === undefined ? [] : `in a cluster of ${size}, ${violation}`;
    });
    return at(CREATE, "export const configFor", violations[0]);
  });

/** Checks with the protocol's settings, and then with distinct ones. */
const withSettings =
  (check: (code: Implementation, settings: Settings) => readonly string[]): Stage =>
  (code) => {
    const failures = check(code, PROTOCOL_SETTINGS);
    return failures.length > 0
      ? failures
      : check(code, DISTINCT_SETTINGS).map((failure) => `${failure}, with settings that all differ`);
  };

const checkInactivityInterval = withSettings((code, settings) => {
  const { leaderInactivityInterval } = code.createElector({ ...CONTEXT, config: configOf(settings) });
  const violation = checkLeaderTimeout(
    (ms) => ms >= leaderInactivityInterval,
    expectedLeaderTimeout(settings),
  );
  return at(CREATE, "const leaderInactivityInterval", violation && `the leader timeout ${violation}`);
});

/** Lets a new node follow a leader, which then falls silent. */
const checkFollower = <T extends CoreTypes>(
  core: Core<T>,
  disk: T["disk"],
  settings: Settings,
): string | undefined => {
  const heardAt = 1_000_000;
  const events: readonly CoreEvent<T>[] = [
    { kind: "start" },
    { kind: "message", from: "S2", message: { kind: "LeaderHeartbeat", term: 1 } },
  ];
  const follower = events.reduce(
    (state, event) => core.step(state, { event, now: heardAt }).state,
    core.create(CONTEXT, disk),
  );
  const event = { kind: "timer", timer: "HEARTBEAT_CHECK" } as const;
  const timesOutAfter = (ms: number): boolean =>
    core.step(follower, { event, now: heardAt + ms }).action !== null;
  const violation = checkLeaderTimeout(timesOutAfter, expectedLeaderTimeout(settings));
  return violation && `the leader timeout ${violation}`;
};

const checkElectionCore = withSettings(({ election: core }, settings) => [
  ...TIMER_KINDS.flatMap((timer) => {
    const actual = core.timer(timer, electionDiskOf(settings));
    const isSameKind = actual.isRecurring === expectedTimer(timer).isRecurring;
    const anchor = isSameKind ? `case "${timer}"` : "export const isRecurring";
    return at("impl/election/core.ts", anchor, checkTimer(timer, actual, settings));
  }),
  ...at(
    "impl/elector/step.ts",
    "const isLeaderSilent",
    checkFollower(core, electionDiskOf(settings), settings),
  ),
]);

const checkBrokerCore = withSettings(({ broker: core }, settings) => [
  ...[...TIMER_KINDS, ...LEDGER_TIMERS].flatMap((timer) =>
    at(BROKER, "  timer: (", checkTimer(timer, core.timer(timer, diskOf(settings)), settings)),
  ),
  ...at(BROKER, "stepElector(", checkFollower(core, diskOf(settings), settings)),
]);

/** So many draws of a random wait span most of its range. */
const DRAWS = 100;

/** Returns the delays that a server asks of its platform, as its core arms a timer and the timer fires. */
const sampleDelays = (code: Implementation, timer: Timer): readonly number[] => {
  const armed: { readonly fire: () => void; readonly ms: number }[] = [];
  const setTimer = (fire: () => void, ms: number): (() => void) => {
    armed.push({ fire, ms });
    return () => undefined;
  };
  const step: Core<Broker>["step"] = (state, { event }) => ({
    state,
    action: null,
    output: { cancelledTimers: [], timers: event.kind === "start" ? [timer] : [], messages: [] },
  });
  const setup = {
    ...{
      ...CONTEXT,
      token: "",
      incarnation: 1,
      seed: 1,
      port: 0,
      maxEvents: Infinity,
      limits: SERVER_LIMITS,
    },
    disk: diskOf(PROTOCOL_SETTINGS),
    platform: { ...realPlatform, setTimer },
  };
  const node = code.createTcpNode({ ...code.broker, step }, setup, () => "");
  for (let draws = 0; draws < DRAWS; draws++) {
    node.handleRequest({ kind: "start" });
    armed.at(-1)?.fire();
  }
  return armed.map(({ ms }) => ms);
};

const checkServer: Stage = (code) =>
  [...TIMER_KINDS, ...LEDGER_TIMERS].flatMap((timer) => {
    const delays = sampleDelays(code, timer);
    const [actual, { delay }] = [
      { min: Math.min(...delays), max: Math.max(...delays) },
      expectedTimer(timer),
    ];
    const isWithin = actual.min >= delay.min && actual.max <= delay.max;
    if (isWithin && actual.max - actual.min >= 0.9 * (delay.max - delay.min)) return [];
    const found = delays.length === 0 ? "does not arm the" : `waits ${formatDelay(actual)} for the`;
    return at(
      "impl/cluster/tcp/node.ts",
      "const arm =",
      `a server ${found} ${timer} timer, expected ${formatDelay(delay)}`,
    );
  });

const ELECTOR_STAGES: readonly Stage[] = [
  (code) => checkConstants(CREATE, ELECTOR_SETTINGS, code.defaultConfig),
  checkClusterSizes,
  checkInactivityInterval,
  checkElectionCore,
];

const STAGES = {
  election: ELECTOR_STAGES,
  ledger: [
    ...ELECTOR_STAGES,
    (code) => checkConstants(BROKER, LEDGER_TIMERS, code.LEDGER_TIMEOUTS_MS),
    checkBrokerCore,
    checkServer,
  ],
} satisfies Readonly<Record<string, readonly Stage[]>>;

/** Returns each wrong duration of an elector, or of a complete node, with its place in the code. */
export const findWrongTimeouts = (project: keyof typeof STAGES, code = IMPLEMENTATION): readonly string[] =>
  Iterator.from(STAGES[project])
    .map((stage) => stage(code))
    .find((failures) => failures.length > 0) ?? [];

/** A wrong duration takes the place of a project's other failures, because it makes most scenarios miss an expectation. */
export const orWrongTimeouts = (
  project: keyof typeof STAGES,
  failures: readonly string[],
): readonly string[] => {
  const wrong = findWrongTimeouts(project);
  return wrong.length > 0 ? wrong : failures;
};
