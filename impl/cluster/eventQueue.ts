import type { Range, Link } from "../../traces/scenario/faults.ts";
import type { Core, CoreTypes, NodeId } from "./core.ts";
import { drawInteger, type Prng } from "./prng.ts";
import type { ScriptCommand, ScriptEntry } from "./script.ts";
import {
  channelKey,
  type ClusterAction,
  type ClusterNodes,
  diskOf,
  type EventOutcome,
  hasSink,
  type Outcome,
  type StepContext,
  type Transition,
  type TransitionSink,
  type World,
} from "./world.ts";

/**
 * When to stop a simulation: at a virtual time (after at most `maxEvents` inputs), after a number of inputs,
 * or after a number of transitions. A command with several transitions, such as a cut, always completes.
 */
export type StopCondition =
  | { readonly ms: number; readonly maxEvents?: number }
  | { readonly events: number }
  | { readonly steps: number };

/** The inputs of a simulation. Together with the seed, they determine every transition. */
export interface Schedule<T extends CoreTypes> extends ClusterNodes<T> {
  readonly seed: number;
  readonly delays?: DelayConfig;
  readonly script?: readonly ScriptEntry<T>[];
  readonly until: StopCondition;
}

export interface SimulationResult<T extends CoreTypes> {
  readonly world: World<T>;
  /** The virtual time in milliseconds. */
  readonly now: number;
  /** The number of inputs delivered to the nodes. */
  readonly events: number;
  /**
   * The number of inputs that resulted in an action, which equals the number of transitions sent to the sink.
   */
  readonly steps: number;
}

/** The core that computes the steps and the sink that observes them. */
export interface Runtime<T extends CoreTypes> {
  readonly core: Core<T>;
  readonly sink: TransitionSink<T>;
}

/**
 * The state of a simulated cluster between two events. It is immutable, so a simulation can be resumed from
 * it repeatedly.
 */
export interface Simulation<T extends CoreTypes> extends SimulationResult<T> {
  readonly queue: readonly ScheduledEvent<T>[];
  /** The number of events scheduled so far. */
  readonly scheduledCount: number;
  readonly random: Prng;
  readonly pauses: Pauses;
  readonly delays: DelayConfig;
  /** The arrival time of the newest message in each channel. Later messages must not arrive earlier. */
  readonly lastArrival: Readonly<Record<string, number>>;
  /**
   * The directed links that are cut, by `channelKey`. Two nodes cannot reconnect while either direction is
   * cut.
   */
  readonly cuts: readonly string[];
  readonly clocks: Clocks;
  /** The nodes whose process has just exited by itself. */
  readonly exitedNodes: readonly NodeId[];
  /**
   * The commands that could not be executed. A random schedule may contain such commands, but a scenario may
   * not.
   */
  readonly failedCommands: readonly FailedCommand[];
}

/** A script command that could not be executed, with the reason. */
export interface FailedCommand {
  readonly at: number;
  readonly reason: string;
  /** The line in the scenario file, if the command came from one. */
  readonly line?: number;
}

/** The reason why a command cannot be executed, such as restarting a node that is running. */
interface CommandFailure {
  readonly failureReason: string;
}

/** The outcome of a command. */
export type CommandResult<T extends CoreTypes> = Simulation<T> | CommandFailure;

export const isCommandFailure = <T extends CoreTypes>(result: CommandResult<T>): result is CommandFailure =>
  "failureReason" in result;

export const commandFailure = (reason: string): CommandFailure => ({ failureReason: reason });

/**
 * Applies the output of a core as a driver does: cancels timers, reports the transition, arms timers, then
 * sends messages.
 */
export const applyOutput = <T extends CoreTypes>(
  sim: Simulation<T>,
  outcome: EventOutcome<T>,
  runtime: Runtime<T>,
): Simulation<T> => {
  const { node, tasks } = outcome;
  const { cancelledTimers } = tasks;
  const afterReport = applyOutcome(
    cancelledTimers.length === 0 ? sim : cancelTimers(sim, node, cancelledTimers),
    outcome,
    runtime,
  );
  const afterTimers = tasks.timers.reduce(
    (current, timer) => armTimer(current, { node, timer }, runtime.core),
    afterReport,
  );
  const afterSends = outcome.sent.reduce(
    (current, { to }) => scheduleArrival(current, { from: node, to }),
    afterTimers,
  );
  const exitedNodes = tasks.exits === true ? [...afterSends.exitedNodes, node] : afterSends.exitedNodes;
  return { ...afterSends, events: afterSends.events + 1, exitedNodes };
};

/**
 * Applies an outcome to the simulation and, if the outcome has an action, reports the transition to the sink.
 */
export const applyOutcome = <T extends CoreTypes>(
  sim: Simulation<T>,
  outcome: Outcome<T> & Partial<EventOutcome<T>>,
  { sink }: Pick<Runtime<T>, "sink">,
): Simulation<T> => {
  const { action, world } = outcome;
  if (action === null) return { ...sim, world };
  if (hasSink(sink)) sink(toTransition(sim, outcome, action));
  return { ...sim, world, steps: sim.steps + 1 };
};

const toTransition = <T extends CoreTypes>(
  { world: before, now: at }: Simulation<T>,
  { world: after, received, sent }: Outcome<T> & Partial<EventOutcome<T>>,
  action: ClusterAction<T>,
): Transition<T> => ({
  node: action.args.i,
  action,
  before,
  after,
  ...(received === undefined ? {} : { received: received.id }),
  sent: sent.map(({ id }) => id),
  at,
});

/** Returns the context for a step of `node`, using the node's local clock. */
export const stepContext = <T extends CoreTypes>(
  sim: Simulation<T>,
  node: NodeId,
  { core }: Runtime<T>,
): StepContext<T> => ({ now: localTime(sim, node), core });

// The following functions add events to the simulation's event queue or remove them.

export const scheduleEvent = <T extends CoreTypes>(
  sim: Simulation<T>,
  time: number,
  event: SimulationEvent<T>,
): Simulation<T> => ({
  ...sim,
  queue: [...sim.queue, { at: time, sequence: sim.scheduledCount, event }],
  scheduledCount: sim.scheduledCount + 1,
});

/** Removes an event that is about to be processed from the queue. */
export const dequeue = <T extends CoreTypes>(
  sim: Simulation<T>,
  target: ScheduledEvent<T>,
): Simulation<T> => ({
  ...sim,
  queue: sim.queue.filter((entry) => entry !== target),
});

/**
 * Arms a timer, or reschedules it if it is already armed. The delay is measured on the node's local clock.
 */
export const armTimer = <T extends CoreTypes>(
  sim: Simulation<T>,
  { node, timer }: { readonly node: NodeId; readonly timer: T["timer"] },
  core: Core<T>,
): Simulation<T> => {
  const range = core.timer(timer, diskOf(sim.world, node)).delay;
  const { value: delay, random } = drawInteger(sim.random, range);
  const withoutTimer = cancelEvents(
    { ...sim, random },
    (event) => event.kind === "timer" && event.node === node && event.timer === timer,
  );
  return scheduleEvent(withoutTimer, sim.now + virtualDelay(sim, node, delay), {
    kind: "timer",
    node,
    timer,
  });
};

/** Cancels the given timers of a node, or all of its timers by default. */
export const cancelTimers = <T extends CoreTypes>(
  sim: Simulation<T>,
  node: NodeId,
  timers?: readonly T["timer"][],
): Simulation<T> =>
  cancelEvents(
    sim,
    (event) => event.kind === "timer" && event.node === node && (timers?.includes(event.timer) ?? true),
  );

/** Removes the scheduled events that match the predicate. */
export const cancelEvents = <T extends CoreTypes>(
  sim: Simulation<T>,
  shouldCancel: (event: SimulationEvent<T>) => boolean,
): Simulation<T> => ({
  ...sim,
  queue: sim.queue.filter(({ event }) => !shouldCancel(event)),
});

/** Drops the messages in flight on one directed link, so that the next message does not wait for them. */
export const cancelArrivals = <T extends CoreTypes>(
  sim: Simulation<T>,
  { from, to }: Link,
): Simulation<T> => ({
  ...cancelEvents(sim, (event) => event.kind === "arrival" && event.from === from && event.to === to),
  lastArrival: { ...sim.lastArrival, [channelKey(from, to)]: 0 },
});

/** Schedules the arrival of a message that was just sent. Each link delivers in FIFO order. */
const scheduleArrival = <T extends CoreTypes>(sim: Simulation<T>, link: Link): Simulation<T> => {
  const key = channelKey(link.from, link.to);
  const { value: delay, random } = drawInteger(sim.random, delayOf(sim.delays, link));
  const time = Math.max(sim.now + delay, sim.lastArrival[key] ?? 0);
  const lastArrival = { ...sim.lastArrival, [key]: time };
  return scheduleEvent({ ...sim, random, lastArrival }, time, {
    kind: "arrival",
    from: link.from,
    to: link.to,
  });
};

/**
 * A simulation event: a timer fires, the oldest message in a channel arrives, a node detects a closed or a
 * new connection, or a script command runs.
 */
export type SimulationEvent<T extends CoreTypes = CoreTypes> =
  | { readonly kind: "timer"; readonly node: NodeId; readonly timer: T["timer"] }
  | { readonly kind: "arrival"; readonly from: NodeId; readonly to: NodeId }
  | { readonly kind: "detectDisconnect" | "connect"; readonly node: NodeId; readonly peer: NodeId }
  /** `line` is the line in the scenario file, if the command came from one. */
  | { readonly kind: "command"; readonly command: ScriptCommand<T>; readonly line?: number };

/** A simulation event and its virtual time. */
export interface ScheduledEvent<T extends CoreTypes = CoreTypes> {
  /** The scheduled time in milliseconds. */
  readonly at: number;
  /** Breaks ties between events at the same time in scheduling order, which keeps runs deterministic. */
  readonly sequence: number;
  readonly event: SimulationEvent<T>;
}

/** A scheduled event and its effective time, which a pause may have postponed. */
export interface DueEvent<T extends CoreTypes = CoreTypes> {
  readonly at: number;
  readonly entry: ScheduledEvent<T>;
}

/** The time at which each node's pause ends. Infinity means that the node is paused until it is resumed. */
type Pauses = Readonly<Record<NodeId, number>>;

/**
 * Returns the next event to process, or undefined if no event can ever become due. The events of a paused
 * node wait until the pause ends and keep their order.
 */
export const nextDue = <T extends CoreTypes>(
  queue: readonly ScheduledEvent<T>[],
  pauses: Pauses,
): DueEvent<T> | undefined => {
  let first: DueEvent<T> | undefined;
  for (const entry of queue) {
    const time = Math.max(entry.at, pausedUntil(entry, pauses));
    if (time !== Infinity && (first === undefined || isBefore({ at: time, entry }, first)))
      first = { at: time, entry };
  }
  return first;
};

const pausedUntil = <T extends CoreTypes>({ event }: ScheduledEvent<T>, pauses: Pauses): number => {
  switch (event.kind) {
    case "timer":
    case "detectDisconnect":
    case "connect":
      return pauses[event.node] ?? 0;
    case "arrival":
      return pauses[event.to] ?? 0;
    case "command":
      return 0;
  }
};

/**
 * Orders due events. Events postponed by the same pause keep their original order, so messages are never
 * reordered.
 */
const isBefore = <T extends CoreTypes>(left: DueEvent<T>, right: DueEvent<T>): boolean => {
  if (left.at !== right.at) return left.at < right.at;
  if (left.entry.at !== right.entry.at) return left.entry.at < right.entry.at;
  return left.entry.sequence < right.entry.sequence;
};

/** The message delays in milliseconds. */
export interface DelayConfig {
  readonly defaultRange: Range;
  /** Per-link overrides, by `channelKey`. */
  readonly links: Readonly<Record<string, Range>>;
}

/** The delays of a local network. */
export const defaultDelays: DelayConfig = { defaultRange: { min: 1, max: 5 }, links: {} };

export const delayOf = (delays: DelayConfig, { from, to }: Link): Range =>
  delays.links[channelKey(from, to)] ?? delays.defaultRange;

/** Sets the delay of one link, or the default delay if no link is given. */
export const withDelay = (delays: DelayConfig, range: Range, link?: Link): DelayConfig =>
  link === undefined
    ? { ...delays, defaultRange: range }
    : { ...delays, links: { ...delays.links, [channelKey(link.from, link.to)]: range } };

/** A clock that runs at `rate` and read `reading` at virtual time `since`. */
interface Clock {
  readonly since: number;
  readonly reading: number;
  readonly rate: number;
}

/** The skewed clocks by node. A node without an entry uses virtual time. */
export type Clocks = Readonly<Record<NodeId, Clock>>;

interface ClockState {
  readonly now: number;
  readonly clocks: Clocks;
}

/** Returns the current reading of the node's clock, which is monotonic. */
export const localTime = ({ now, clocks }: ClockState, node: NodeId): number => {
  const clock = clocks[node];
  return clock === undefined ? now : clock.reading + Math.floor((now - clock.since) * clock.rate);
};

/** Converts a duration on the node's clock to virtual time. */
export const virtualDelay = ({ clocks }: Pick<ClockState, "clocks">, node: NodeId, ms: number): number =>
  Math.ceil(ms / clockRate(clocks, node));

/** Sets the rate of the node's clock from now on. */
export const withRate = (clockState: ClockState, node: NodeId, rate: number): Clocks => ({
  ...clockState.clocks,
  [node]: { since: clockState.now, reading: localTime(clockState, node), rate },
});

/** Returns the rate of the node's clock, which is 1 if it is not skewed. */
export const clockRate = (clocks: Clocks, node: NodeId): number => clocks[node]?.rate ?? 1;
