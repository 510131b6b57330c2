import { formatDelay } from "../../cluster/core.ts";
import { isCrashed, stateOf } from "../../cluster/world.ts";
import { type EventOutcome, isRecurring, type Outcome, type World } from "../../election/core.ts";
import type {
  ElectorState,
  ElectorStep,
  NodeId,
  Reason,
  Role,
  StepFunction,
  TimerKind,
} from "../../elector/types.ts";
import { locate } from "../repository.ts";
import { expectedTimer } from "../timeouts/durations.ts";
import { checkLeaderTimeout } from "../timeouts/leaderTimeout.ts";

// Checks the protocol requirements that the spec cannot express because it has no clock: the elector's
// timers, how long its leader may be silent, and the notifications to its listeners. Model-based tests run
// this monitor alongside the spec. Section numbers in messages refer to docs/blazingmq/protocol.md.

/** What the driver has observed about one node. */
export interface NodeMonitor {
  /** The running timers. */
  readonly runningTimers: readonly TimerKind[];
  /** Whether the heartbeat check may run without a leader, as it does after the loss of a tentative leader's node. */
  readonly mayKeepCheck: boolean;
  /**
   * When the node last received a message that keeps its leader or tentative leader alive, in milliseconds on
   * the driver's clock.
   */
  readonly lastContact: number;
  /** The last notification to the listeners. */
  readonly notification: Notification;
  /** Whether the last notification repeated the one before it. */
  readonly isRedundant: boolean;
  /** The number of notifications so far. */
  readonly age: number;
  /** The expected reason for the current role. */
  readonly reason: Reason;
}

type Notification = Pick<ElectorState, "role" | "leaderId" | "term">;

export type Monitor = Readonly<Record<NodeId, NodeMonitor>>;

/** The state of a cluster together with the state of its monitor. */
export interface MonitoredWorld {
  readonly world: World;
  readonly monitor: Monitor;
}

/** One observed step. `firedTimer` is set if the input was a timer. */
export interface Observation {
  readonly outcome: Outcome & Partial<EventOutcome>;
  readonly firedTimer?: TimerKind;
  readonly now: number;
}

/**
 * Returns the monitor for a cluster in which every node has just started, so that its INITIAL_WAIT timer is
 * running.
 */
export const initialMonitor = (world: World): Monitor =>
  Object.fromEntries(
    Object.values(world.states).map((elector) => [
      elector.self,
      {
        ...NOT_STARTED,
        runningTimers: ["INITIAL_WAIT"],
        notification: elector,
        age: 1,
        reason: "STARTED",
      } satisfies NodeMonitor,
    ]),
  );

/**
 * Updates the monitor after a step of `node`. It uses the step's input and output, never the elector's own
 * bookkeeping.
 */
export const updateMonitor = (
  { world: before, monitor }: MonitoredWorld,
  node: NodeId,
  observation: Observation,
): Monitor => {
  const { outcome } = observation;
  const after = stateOf(outcome.world, node);
  const previous = monitor[node];
  if (previous === undefined) throw new Error(`${node} has no monitor`);
  if (outcome.action?.name === "Crash")
    return { ...monitor, [node]: { ...NOT_STARTED, notification: after } };
  const output = outcome.output;
  if (output === undefined) return monitor;
  const { stateChanged, cancelAllTimers, timer } = output;
  const isRefreshed = keepsLeaderAlive(stateOf(before, node), after, outcome);
  const reason = expectedReason(stateOf(before, node), after, { previous, outcome });
  const isRelevant =
    stateChanged || cancelAllTimers || timer !== null || isRefreshed || observation.firedTimer !== undefined;
  if (!isRelevant && reason === previous.reason && !previous.isRedundant) return monitor;
  return {
    ...monitor,
    [node]: {
      runningTimers: runningTimersAfter(previous, observation),
      mayKeepCheck:
        stateOf(before, node).tentativeLeaderId === null
          ? previous.mayKeepCheck && !cancelAllTimers
          : isPeerLoss(outcome),
      lastContact: isRefreshed ? observation.now : previous.lastContact,
      notification: stateChanged ? after : previous.notification,
      isRedundant: stateChanged && isSameNotification(previous.notification, after),
      age: previous.age + (stateChanged ? 1 : 0),
      reason,
    },
  };
};

/** The monitor state of a process that has not started. */
const NOT_STARTED = {
  runningTimers: [],
  mayKeepCheck: false,
  lastContact: 0,
  isRedundant: false,
  age: 0,
  reason: "NONE",
} as const;

/**
 * Returns the expected `reason`: why the node became a follower or lost its leader. Other roles have no
 * reason.
 */
const expectedReason = (
  before: ElectorState,
  after: ElectorState,
  { previous, outcome }: { readonly previous: NodeMonitor; readonly outcome: Observation["outcome"] },
): Reason => {
  const name = outcome.action?.name;
  if (after.role !== "Follower" || after.leaderId !== null) return "NONE";
  const isPeerLost = isPeerLoss(outcome);
  switch (before.role) {
    case "Dormant":
      return "STARTED";
    case "Candidate":
      return name === "ElectionTimeout" ? "QUORUM_NOT_ACHIEVED" : "ELECTION_PREEMPTED";
    case "Leader":
      return isPeerLost ? "QUORUM_NOT_ACHIEVED" : "LEADER_PREEMPTED";
    case "Follower":
      if (before.leaderId !== null) return isPeerLost ? "LEADER_UNAVAILABLE" : "LEADER_NO_HEARTBEAT";
      // Losing a tentative leader clears the reason, unless the connection to it closed, which keeps the old
      // reason.
      return name === "StartScouting" ||
        (!isPeerLost && before.tentativeLeaderId !== null && !hasLeader(after))
        ? "NONE"
        : previous.reason;
  }
};

const isPeerLoss = ({ action }: Observation["outcome"]): boolean =>
  action?.name === "ApplyNodeUnavailable" || action?.name === "ApplyNodeStatusEvent";

const runningTimersAfter = (
  { runningTimers }: NodeMonitor,
  { outcome, firedTimer }: Observation,
): readonly TimerKind[] => {
  const { cancelAllTimers = false, timer = null } = outcome.output ?? {};
  const running = runningTimers.filter(
    (kind) => !cancelAllTimers && (kind !== firedTimer || isRecurring(kind)) && kind !== timer,
  );
  return timer === null ? running : [...running, timer].sort();
};

/**
 * Returns whether the step received a heartbeat from the node's leader in the current term, or a proposal
 * that it voted for.
 */
const keepsLeaderAlive = (
  before: ElectorState,
  after: ElectorState,
  { received, action }: Observation["outcome"],
): boolean => {
  if (received === undefined) return false;
  const { kind, term } = received.message;
  const isFromLeader = [after.leaderId, after.tentativeLeaderId].includes(action?.args.j ?? null);
  if (after.role !== "Follower" || !isFromLeader || term !== after.term) return false;
  return kind === "LeaderHeartbeat" || (kind === "ElectionProposal" && before.term < term);
};

/** Returns a description of each monitored property that is violated in this state. */
export const findViolations = (monitored: MonitoredWorld, step: StepFunction): readonly string[] =>
  Object.values(monitored.world.states).flatMap((elector) =>
    isCrashed(monitored.world, elector.self)
      ? []
      : nodeViolations(elector, monitored.monitor[elector.self], step),
  );

const nodeViolations = (
  elector: ElectorState,
  monitor: NodeMonitor | undefined,
  step: StepFunction,
): readonly string[] =>
  monitor === undefined
    ? []
    : [
        ...timerViolations(elector, monitor),
        ...timeoutViolations(elector, monitor, step),
        ...staleNotificationViolations(elector, monitor),
        ...notificationViolations(elector, monitor),
      ].map((violation) => `${elector.self}: ${violation}`);

const WAIT_TIMERS: readonly TimerKind[] = ["INITIAL_WAIT", "RANDOM_WAIT"];

/** Returns whether an open round is from before the last stop(), so that it has no timer (protocol 1.10, E6). */
export const isRoundOrphaned = ({ reason }: Pick<NodeMonitor, "reason">): boolean => reason === "STARTED";

/** Returns the timers of which at least one must be running. Otherwise the elector would wait forever. */
const requiredTimers = (elector: ElectorState, reason: Reason): readonly TimerKind[] => {
  switch (elector.role) {
    case "Dormant":
      return [];
    case "Candidate":
      return ["ELECTION_RESULT"];
    case "Leader":
      return ["HEARTBEAT_BROADCAST"];
    case "Follower":
      if (hasLeader(elector)) return ["HEARTBEAT_CHECK"];
      return elector.scouting.term === 0 || isRoundOrphaned({ reason }) ? WAIT_TIMERS : ["SCOUTING_RESULT"];
  }
};

/** Checks that a step arms the timer of its new state. Only a start arms the longer of the two waits. */
export const armingViolations = ({ action, state, output: { timer } }: ElectorStep): readonly string[] => {
  if (action === null || timer === null) return [];
  const required = action.name === "Start" ? WAIT_TIMERS.slice(0, 1) : requiredTimers(state, "NONE");
  const expected = required.at(-1);
  if (expected === undefined || expected === timer) return [];
  const describe = (kind: TimerKind): string => `${kind} (${formatDelay(expectedTimer(kind).delay)})`;
  const place = locate("impl/elector/actions.ts", `const ${action.name}`);
  return [
    `${state.self}: arms ${describe(timer)}, expected ${describe(expected)} (protocol 1.5, see ${place})`,
  ];
};

export const timerViolations = (
  elector: ElectorState,
  { runningTimers, reason, mayKeepCheck }: Pick<NodeMonitor, "runningTimers" | "reason" | "mayKeepCheck">,
): readonly string[] => {
  const required = requiredTimers(elector, reason);
  const subject =
    hasLeader(elector) && elector.role === "Follower" ? "a Follower with a leader" : `a ${elector.role}`;
  const isMissing = required.length > 0 && !required.some((timer) => runningTimers.includes(timer));
  const staleTimers = runningTimers.filter(
    (timer) =>
      !required.includes(timer) &&
      !(timer === "HEARTBEAT_CHECK" && elector.role === "Follower" && mayKeepCheck),
  );
  return [
    ...(isMissing ? [`${subject} has no ${required.join(" or ")} timer running (protocol 1.5)`] : []),
    ...(staleTimers.length > 0
      ? [`${subject} did not cancel its ${staleTimers.join(", ")} timer (protocol 1.3, 1.5)`]
      : []),
  ];
};

/**
 * Checks that a follower times out on its leader at the first check after the inactivity interval, and not
 * before.
 */
const timeoutViolations = (
  elector: ElectorState,
  { lastContact }: NodeMonitor,
  step: StepFunction,
): readonly string[] => {
  if (elector.role !== "Follower" || !hasLeader(elector)) return [];
  const event = { kind: "timer", timer: "HEARTBEAT_CHECK" } as const;
  const timesOutAfter = (ms: number): boolean =>
    step(elector, { event, now: lastContact + ms }).action !== null;
  const violation = checkLeaderTimeout(timesOutAfter, elector.leaderInactivityInterval);
  if (violation === undefined) return [];
  const place =
    elector.lastLeaderHeartbeat === lastContact
      ? locate("impl/elector/step.ts", "const isLeaderSilent")
      : "lastLeaderHeartbeat in impl/elector/actions.ts and state.ts";
  return [`the leader timeout ${violation} (protocol 1.6, see ${place})`];
};

/**
 * Checks that the listeners know the current role and leader, and the term if there is a leader or a
 * candidacy.
 */
const staleNotificationViolations = (
  { role, leaderId, term }: ElectorState,
  { notification }: NodeMonitor,
): readonly string[] => {
  const text = (state: { role: Role; leaderId: NodeId | null; term: number }): string =>
    `${state.role} with leader ${state.leaderId ?? "Nil"} in term ${state.term}`;
  return isSameNotification(notification, { role, leaderId, term })
    ? []
    : [
        `last reported ${text(notification)} to its listeners, but is ${text({ role, leaderId, term })} (protocol 1.2)`,
      ];
};

/** Compares two notifications. The term matters only if there is a leader or the node is a candidate. */
const isSameNotification = (notification: Notification, { role, leaderId, term }: Notification): boolean =>
  notification.role === role &&
  notification.leaderId === leaderId &&
  ((leaderId === null && role !== "Candidate") || notification.term === term);

/** Checks that the listeners are notified exactly once of each change, with the correct reason. */
const notificationViolations = (
  elector: ElectorState,
  { isRedundant, age, reason }: NodeMonitor,
): readonly string[] => [
  ...(isRedundant ? ["notifies its listeners although its state has not changed (protocol 1.2)"] : []),
  ...(elector.age === age
    ? []
    : [`its age is ${elector.age} after ${age} state change notifications (protocol 1.2)`]),
  ...(elector.reason === reason
    ? []
    : [`reports the reason ${elector.reason}, expected ${reason} (protocol 1.1, 1.5)`]),
];

const hasLeader = ({ leaderId, tentativeLeaderId }: ElectorState): boolean =>
  leaderId !== null || tentativeLeaderId !== null;
