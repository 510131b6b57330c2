import type { PlainDriver, PlainState } from "tla-conformance";
import type { Core, CoreEvent, CoreTypes, NodeId, Tasks } from "../../cluster/core.ts";
import {
  openEndpoint,
  channelKey,
  crash,
  createWorld,
  deliver,
  orderedPairs,
  handleEvent,
  isUp,
  linkDown,
  nextMessage,
  type Outcome,
  serverNames,
  start,
  stateOf,
  closeEndpoint,
  type World,
} from "../../cluster/world.ts";
import { appendRecord, truncateLog, emptyLog, toRecord } from "../../ledger/log.ts";
import { toQueues } from "../../ledger/queues.ts";
import { createLedger, isRunning, timerChange } from "../../ledger/step.ts";
import type {
  LedgerAction,
  LedgerEvent,
  LedgerMessage,
  LedgerRequest,
  LedgerState,
  LedgerStepFunction,
  LedgerTimer,
  Log,
} from "../../ledger/types.ts";
import { elementsOf, entriesOf, textOf, type Value, valueAt } from "../values.ts";
import { wireViolations } from "../wire.ts";
import { actionArguments, messageValue, nodeValue, numbering } from "./projection.ts";
import { ledgerTimerViolations, runningAfter } from "./timers.ts";

/**
 * Creates the driver that tests the ledger against `spec/ledger`. Pass a mutant's step function to test the
 * mutant.
 */
export const ledgerDriver = (step: LedgerStepFunction): PlainDriver<TimedWorld> => {
  const core = standaloneCore(step);
  return {
    initial: (state) => ({ ...initialWorld(state, core), timers: {} }),
    perform: (world, { action: specAction, args, after: expected }) => {
      const outcome = INPUTS[specAction]?.(world, parseArguments(args, world), core);
      if (outcome === undefined) return `the ledger has no input for ${specAction}`;
      const { action } = outcome;
      if (action === null) return `the ledger ignored the input for ${specAction}`;
      const { i } = action.args;
      // Only the cluster can distinguish a power failure from a crash.
      if (action.name === "Crash")
        return {
          world: { ...outcome.world, timers: { ...world.timers, [i]: [] } },
          action: specAction,
          args,
        };
      const [fired, { tasks }, armed] = [TIMERS[specAction], outcome, world.timers[i] ?? []];
      const running = tasks === undefined ? armed : runningAfter(armed, tasks, fired);
      const after = { ...outcome.world, timers: { ...world.timers, [i]: running } };
      const taken = {
        world: after,
        action: action.name,
        args: actionArguments(action, numbering(world.nodes)),
      };
      // In a negative test, taking the step is already a failure, which a rejection would hide.
      if (expected === null || tasks === undefined) return taken;
      if (fired !== undefined && !armed.includes(fired)) return `${i} has not armed its ${fired} timer`;
      const [violation] = [
        ...ledgerTimerViolations(stateOf(world, i), stateOf(after, i), tasks, running),
        ...wireViolations(tasks.messages),
      ];
      return violation === undefined ? taken : `${action.name}: ${i}: ${violation}`;
    },
    project,
    // An exhausted budget is the only guard that the implementation cannot know about.
    exempt: (action, _, state) =>
      valueAt(state["left"], BUDGETS[action] ?? "") === 0 ? `the model bounds ${action}` : null,
  };
};

interface TimedWorld extends World<StandaloneLedger> {
  /** The running timers of each node. */
  readonly timers: Readonly<Record<NodeId, ReturnType<typeof runningAfter>>>;
}

const TIMERS: Readonly<Record<string, LedgerTimer>> = {
  RequestTimeout: "REQUEST",
  WatchdogTimeout: "WATCHDOG",
};

/** The budget in the spec that bounds each action. */
const BUDGETS: Readonly<Record<string, string>> = {
  Lead: "elections",
  Follow: "elections",
  NoLeader: "elections",
  AssignQueue: "updates",
  UpdateQueue: "updates",
  UnassignQueue: "removals",
  RequestTimeout: "timeouts",
  WatchdogTimeout: "timeouts",
  ApplyNodeUnavailable: "failures",
  LinkDown: "failures",
  Crash: "crashes",
  PowerFailure: "crashes",
  Stop: "stops",
  Rollover: "rollovers",
  SetQuorum: "quorums",
};

/** Returns a cluster in which all nodes are started and connected, with the logs of the given spec state. */
const initialWorld = (state: PlainState, core: Core<StandaloneLedger>): World<StandaloneLedger> => {
  const servers = elementsOf(state["node"]);
  const nodes = serverNames(servers.length);
  const disks = Object.fromEntries(
    nodes.map((node, index) => [node, toLog(valueAt(servers[index], "log"), nodes)]),
  );
  return nodes.reduce(
    (world, node) => handleEvent(world, node, { event: { kind: "start" }, now: 0, core }).world,
    createWorld(core, { nodes, disks }),
  );
};

/** Returns a log that is empty, or has a single snapshot record that produces the spec's state. */
const toLog = (record: Value | undefined, nodes: readonly NodeId[]): Log => {
  const state = valueAt(record, "state");
  const partitions = entriesOf(valueAt(state, "partitions")).map(([, partition]) => ({
    primary: nodes[Number(valueAt(partition, "primary")) - 1] ?? null,
    lease: Number(valueAt(partition, "lease")),
  }));
  const queues = elementsOf(valueAt(state, "queues")).map(
    (queue) => [textOf(valueAt(queue, "queue")), elementsOf(valueAt(queue, "apps")).map(String)] as const,
  );
  const empty = emptyLog(partitions.length);
  const [term = 0, sequence = 0] = elementsOf(valueAt(record, "lsn")).map(Number);
  if (term === 0) return empty;
  const snapshot = { queues: toQueues(queues), partitions };
  return appendRecord(empty, toRecord([term, sequence], { kind: "snapshot", state: snapshot }));
};

interface Arguments {
  readonly i: NodeId;
  readonly j: NodeId;
  readonly term: number;
  readonly queue: string;
  readonly apps: readonly string[];
  readonly quorum: number;
  readonly lost: number;
  readonly partition: number;
  readonly isAvailable: boolean;
  readonly isActive: boolean;
}

/** Parses the arguments of a spec action. The values of missing arguments are never used. */
const parseArguments = (args: PlainState, { nodes }: World<StandaloneLedger>): Arguments => ({
  i: nodes[Number(args["i"]) - 1] ?? "",
  j: nodes[Number(args["j"]) - 1] ?? "",
  term: Number(args["term"]),
  queue: textOf(args["queue"]),
  apps: elementsOf(args["apps"]).map(String),
  quorum: Number(args["quorum"]),
  lost: Number(args["lost"]),
  partition: Number(args["p"]),
  isAvailable: args["isAvailable"] === true,
  isActive: args["isActive"] === true,
});

type Input = (
  world: World<StandaloneLedger>,
  args: Arguments,
  core: Core<StandaloneLedger>,
) => (Outcome<StandaloneLedger> & { readonly tasks?: Tasks<StandaloneLedger> }) | undefined;

/** Creates an input that triggers an action by passing an event to the acting node. */
const eventInput =
  (toEvent: (args: Arguments) => CoreEvent<StandaloneLedger>): Input =>
  (world, args, core) =>
    handleEvent(world, args.i, { event: toEvent(args), now: 0, core });

const deliverMessage =
  (kind: LedgerMessage["kind"]): Input =>
  (world, { i, j }, core) =>
    nextMessage(world, j, i)?.kind === kind ? deliver(world, { from: j, to: i, now: 0, core }) : undefined;

/** Delivers the next message, if it is an advisory, as if its connection had closed since it was read. */
const deliverAfterClose: Input = (world, { i, j }, core) => {
  const message = nextMessage(world, j, i);
  if (message?.kind !== "Snapshot" && message?.kind !== "Update") return undefined;
  const event = { kind: "advisoryAfterClose", from: j, message } as const;
  const step: typeof core.step = (state, input) => core.step(state, { ...input, event });
  return deliver(world, { from: j, to: i, now: 0, core: { ...core, step } });
};

const assign = eventInput(({ queue, apps }) => ({ kind: "assign", queue, apps }));

const INPUTS: Readonly<Record<string, Input>> = {
  Lead: eventInput(({ i, term }) => ({ kind: "leader", leader: i, term })),
  Follow: (world, args, core) =>
    args.i === args.j
      ? undefined
      : eventInput(({ j, term }) => ({ kind: "leader", leader: j, term }))(world, args, core),
  NoLeader: eventInput(({ term }) => ({ kind: "leader", leader: null, term })),
  ApplyLsnRequest: deliverMessage("LsnRequest"),
  ApplyLsnResponse: deliverMessage("LsnResponse"),
  ApplyRegistrationRequest: deliverMessage("RegistrationRequest"),
  ApplyRegistrationResponse: deliverMessage("RegistrationResponse"),
  ApplyStateRequest: deliverMessage("StateRequest"),
  ApplyStateResponse: deliverMessage("StateResponse"),
  ApplySnapshot: deliverMessage("Snapshot"),
  ApplyUpdate: deliverMessage("Update"),
  ApplyCommit: deliverMessage("Commit"),
  ApplyAck: deliverMessage("Ack"),
  FailsToAcknowledge: deliverAfterClose,
  LearnsNodeStatus: eventInput(({ j, isAvailable }) => ({ kind: "nodeStatus", node: j, isAvailable })),
  ChangesPrimaryStatus: eventInput(({ partition, isActive }) => ({
    kind: "primaryStatus",
    partition,
    isActive,
  })),
  ...Object.fromEntries(
    Object.entries(TIMERS).map(([action, timer]) => [action, eventInput(() => ({ kind: "timer", timer }))]),
  ),
  AssignQueue: assign,
  UpdateQueue: assign,
  UnassignQueue: eventInput(({ queue }) => ({ kind: "unassign", queue })),
  SetQuorum: eventInput(({ quorum }) => ({ kind: "setQuorum", quorum })),
  Rollover: eventInput(() => ({ kind: "rollover" })),
  ApplyNodeUnavailable: (world, { i, j }, core) => {
    const outcome = closeEndpoint(world, { node: i, peer: j }, { now: 0, core });
    // In the spec, the connections of a ledger that has terminated itself can close one by one before Crash.
    // Only the network takes part in that step.
    return outcome === undefined || isRunning(stateOf(world, i))
      ? outcome
      : { ...outcome, action: { name: "ApplyNodeUnavailable", args: { i, j } } };
  },
  // The simulated network does not know that a terminated ledger accepts no connections.
  ApplyNodeAvailable: (world, { i, j }, core) =>
    isRunning(stateOf(world, j)) ? openEndpoint(world, { node: i, peer: j }, { now: 0, core }) : undefined,
  LinkDown: (world, { i, j }) => (i === j ? undefined : linkDown(world, i, j)),
  Crash: (world, { i }, core) => crash(world, i, { core }),
  PowerFailure: (world, { i, lost }, core) =>
    crash(world, i, { core, surviving: stateOf(world, i).log.records - lost }),
  Stop: eventInput(() => ({ kind: "stop" })),
  Start: (world, { i }, core) => start(world, i, { now: 0, core }),
};

/** Projects the whole cluster onto the spec's variables. */
const project = (world: World<StandaloneLedger>): PlainState => {
  const { nodes, channels, connected } = world;
  const toNumber = numbering(nodes);
  const byPair = (valueOf: (from: NodeId, to: NodeId) => Value): Value => ({
    "#map": orderedPairs(nodes).map(
      ([from, to]) => [[toNumber(from), toNumber(to)], valueOf(from, to)] as const,
    ),
  });
  return {
    node: nodes.map((node) => nodeValue(stateOf(world, node), toNumber)),
    messages: byPair((from, to) =>
      (channels[channelKey(from, to)] ?? []).map(({ message }) => messageValue(message, toNumber)),
    ),
    connected: nodes.map((node) => ({ "#set": (connected[node] ?? []).map(toNumber) })),
    links: byPair((from, to) => isUp(world, from, to)),
  };
};

/** A ledger without an elector. The driver decides which node is leader. */
interface StandaloneLedger extends CoreTypes {
  readonly state: LedgerState;
  readonly message: LedgerMessage;
  readonly timer: LedgerTimer;
  readonly request:
    | LedgerRequest
    | Extract<LedgerEvent, { kind: "leader" | "advisoryAfterClose" | "nodeStatus" | "primaryStatus" }>;
  readonly action: LedgerAction;
  readonly output: Tasks<StandaloneLedger>;
  readonly disk: Log;
}

const standaloneCore = (step: LedgerStepFunction): Core<StandaloneLedger> => ({
  step: (state, { event }) => {
    const { messages, ...result } = step(state, event);
    const { cancelled, armed } = timerChange(state, result.state);
    return { ...result, output: { cancelledTimers: cancelled, timers: armed, messages } };
  },
  tasks: (output) => output,
  create: createLedger,
  survivalRange: ({ log: { records } }) => ({ min: 0, max: records, description: `${records} records` }),
  save: (_, records, { log }) => truncateLog(log, records),
  timer: () => ({ delay: { min: 0, max: 0 }, isRecurring: false }),
  decode: () => "unknownKind",
});
