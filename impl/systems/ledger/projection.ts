import type { LogEvent } from "tla-conformance";
import { type Broker, type BrokerWorld, isElectorMessage } from "../../broker/core.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { NodeTransition } from "../../cluster/tcp/node.ts";
import { channelKey, isUp, peersOf, stateOf, type Transition } from "../../cluster/world.ts";
import { emptyLog, emptyState } from "../../ledger/log.ts";
import type {
  Advisory,
  ClusterState,
  LedgerAction,
  LedgerMessage,
  LedgerState,
  Log,
  Lsn,
  Partition,
} from "../../ledger/types.ts";
import { nodeEvent } from "../election/projection.ts";
import type { Value } from "../values.ts";

// Projects the implementation's state onto `spec/ledger`. Servers are numbers in that spec, because ties
// between equal logs go to the lowest number.

/** Maps a node to its number in the spec. */
type NodeNumbering = (node: NodeId | null) => number;

/** Numbers the nodes from 1 in the configured order. No node maps to 0. */
export const numbering =
  (nodes: readonly NodeId[]): NodeNumbering =>
  (node) =>
    node === null ? 0 : nodes.indexOf(node) + 1;

const tuple = (lsn: Lsn): Value => ({ "#tup": [...lsn] });

const partitionsValue = (partitions: readonly Partition[], toNumber: NodeNumbering): Value => ({
  "#map": partitions.map(({ primary, lease }, index) => [index, { primary: toNumber(primary), lease }]),
});

const stateValue = ({ queues, partitions }: ClusterState, toNumber: NodeNumbering): Value => ({
  queues: { "#set": queues.map(([queue, apps]) => ({ queue, apps: { "#set": apps } })) },
  partitions: partitionsValue(partitions, toNumber),
});

const advisoryValue = (advisory: Advisory, toNumber: NodeNumbering): Value => {
  const { kind } = advisory;
  switch (advisory.kind) {
    case "snapshot":
      return { kind, state: stateValue(advisory.state, toNumber) };
    case "queue":
      return { kind, queue: advisory.queue, apps: { "#set": advisory.apps } };
    case "unassign":
      return { kind, queue: advisory.queue };
    case "primaries":
      return { kind, partitions: partitionsValue(advisory.partitions, toNumber) };
  }
};

/** Returns the spec's value for a message in flight. */
export const messageValue = (message: LedgerMessage, toNumber: NodeNumbering): Value => {
  const { kind } = message;
  switch (message.kind) {
    case "LsnRequest":
    case "StateRequest":
    case "RegistrationResponse":
      return { kind, session: message.session };
    case "RegistrationRequest":
      return { kind, session: message.session, lsn: tuple(message.lsn) };
    case "LsnResponse":
      return { kind, session: message.session, ok: message.ok, lsn: tuple(message.lsn) };
    case "StateResponse": {
      const { session, ok, lsn, state } = message;
      return { kind, session, ok, lsn: tuple(lsn), state: stateValue(state, toNumber) };
    }
    case "Snapshot":
    case "Update":
      return { kind, lsn: tuple(message.lsn), advisory: advisoryValue(message.advisory, toNumber) };
    case "Commit":
      return { kind, lsn: tuple(message.lsn), committed: tuple(message.committed) };
    case "Ack":
      return { kind, lsn: tuple(message.lsn) };
  }
};

/** Returns the spec's record for one server. */
export const nodeValue = (ledger: LedgerState, toNumber: NodeNumbering): Readonly<Record<string, Value>> => {
  const { fsm, term, status, session, retries, quorum, snapshotTerm, log, statuses } = ledger;
  return {
    fsm,
    term,
    status,
    session,
    retries,
    quorum,
    snapshotTerm,
    leader: toNumber(ledger.leader),
    source: toNumber(ledger.source),
    lsns: {
      "#set": Object.entries(ledger.lsns).map(([node, lsn]) => ({ "#tup": [toNumber(node), tuple(lsn)] })),
    },
    lsn: tuple(ledger.lsn),
    uncommitted: ledger.uncommitted.map(({ lsn, advisory, acks }) => ({
      lsn: tuple(lsn),
      advisory: advisoryValue(advisory, toNumber),
      acks,
    })),
    gated: { "#set": ledger.gated.map(tuple) },
    memory: stateValue(ledger.memory, toNumber),
    log: logValue(log, toNumber),
    ...(statuses && {
      statuses: {
        available: { "#set": statuses.available.map(toNumber) },
        passive: { "#set": statuses.passive },
      },
    }),
  };
};

/** Returns the spec's value for a server's log. */
const logValue = ({ lsn, state }: Log, toNumber: NodeNumbering): Value => ({
  lsn: tuple(lsn),
  state: stateValue(state, toNumber),
});

/** Returns an action's arguments, keyed by the spec's parameter names. */
export const actionArguments = (
  { args: { i, j, term, queue, apps, ...scalars } }: Pick<LedgerAction, "args">,
  toNumber: NodeNumbering,
): Readonly<Record<string, Value>> => ({
  i: toNumber(i),
  ...(j !== undefined && { j: toNumber(j) }),
  ...(term !== undefined && { term }),
  ...(queue !== undefined && { queue }),
  ...(apps && { apps: { "#set": apps } }),
  ...scalars,
});

/**
 * Returns the `spec/ledger` events for one step of a broker. There are none if only the elector acted without
 * notifying the ledger, and several if the elector's callback followed another action. Only the last event
 * logs the channels.
 */
export const ledgerTransitionEvents = (transition: Transition<Broker>): readonly LogEvent[] => {
  const { node, action, after, at } = transition;
  const toNumber = numbering(after.nodes);
  if (!("ledger" in action)) {
    const { name, args } = faultAction(transition);
    const state = {
      ...partialNodeState(stateOf(after, node).ledger, toNumber),
      ...networkState(transition, toNumber),
    };
    return [{ node, action: name, args: faultArguments(args, toNumber), state, at }];
  }
  return action.ledger.map(({ action: ledgerAction, state: ledger }, index) => ({
    node,
    action: ledgerAction.name,
    args: actionArguments(ledgerAction, toNumber),
    state: {
      ...partialNodeState(ledger, toNumber),
      ...(index === action.ledger.length - 1 ? networkState(transition, toNumber) : {}),
    },
    at,
  }));
};

/** Returns the action for an injected fault. A crash that lost records was a power failure. */
const faultAction = ({ node, action, before, after }: Transition<Broker>) => {
  const { name, args } = action;
  const records = (world: BrokerWorld): number => stateOf(world, node).ledger.log.records;
  const lost = name === "Crash" ? records(before) - records(after) : 0;
  return lost > 0 ? { name: "PowerFailure", args: { ...args, lost } } : { name, args };
};

const faultArguments = (
  { i, j, lost }: { readonly i: NodeId; readonly j?: NodeId; readonly lost?: number },
  toNumber: NodeNumbering,
): Readonly<Record<string, Value>> => ({
  i: toNumber(i),
  ...(j !== undefined && { j: toNumber(j) }),
  ...(lost !== undefined && { lost }),
});

const partialNodeState = (ledger: LedgerState, toNumber: NodeNumbering): Readonly<Record<string, Value>> => ({
  node: { "#at": [[toNumber(ledger.self), nodeValue(ledger, toNumber)]] },
});

/**
 * Returns the node's connections, its outgoing channels, the channel it read from, and any other channel or
 * link that changed.
 */
const networkState = (
  { node, action, before, after }: Transition<Broker>,
  toNumber: NodeNumbering,
): Readonly<Record<string, Value>> => {
  const pairs = after.nodes.flatMap((from) => peersOf(after, from).map((to) => [from, to] as const));
  const tuple = ([from, to]: readonly [NodeId, NodeId]): Value => ({
    "#tup": [toNumber(from), toNumber(to)],
  });
  const isChanged = (part: "channels" | "links", [from, to]: readonly [NodeId, NodeId]): boolean =>
    before[part][channelKey(from, to)] !== after[part][channelKey(from, to)];
  const touched = pairs.filter(
    (pair) =>
      pair[0] === node || (pair[0] === action.args.j && pair[1] === node) || isChanged("channels", pair),
  );
  const links = pairs.filter((pair) => isChanged("links", pair));
  const connected = { "#set": (after.connected[node] ?? []).map(toNumber) };
  return {
    connected: { "#at": [[toNumber(node), connected]] },
    ...(touched.length > 0 && {
      messages: { "#at": touched.map((pair) => [tuple(pair), inFlight(after, pair, toNumber)]) },
    }),
    ...(links.length > 0 && { links: { "#at": links.map((pair) => [tuple(pair), isUp(after, ...pair)]) } }),
  };
};

const inFlight = (
  world: BrokerWorld,
  [from, to]: readonly [NodeId, NodeId],
  toNumber: NodeNumbering,
): Value =>
  (world.channels[channelKey(from, to)] ?? []).flatMap(({ message }) =>
    isElectorMessage(message) ? [] : [messageValue(message, toNumber)],
  );

/** Of more queues than this, a process logs only the number, so that its events do not grow with the cluster. */
export const MAX_LOGGED_QUEUES = 100;

const isLarge = ({ queues }: ClusterState): boolean => queues.length > MAX_LOGGED_QUEUES;

const someFields = (fields: Readonly<Record<string, Value>>): Value => ({ "#at": Object.entries(fields) });

const abridgedState = ({ queues, partitions }: ClusterState, toNumber: NodeNumbering): Value =>
  someFields({ queues: { "#size": queues.length }, partitions: partitionsValue(partitions, toNumber) });

const processLogValue = (log: Log, toNumber: NodeNumbering): Value =>
  isLarge(log.state)
    ? someFields({ lsn: tuple(log.lsn), state: abridgedState(log.state, toNumber) })
    : logValue(log, toNumber);

/** Returns what a process logs of the spec's record for its server. */
export const processNodeValue = (ledger: LedgerState, toNumber: NodeNumbering): Value => {
  const { memory, log, uncommitted } = ledger;
  if (!isLarge(memory) && !isLarge(log.state)) return nodeValue(ledger, toNumber);
  return someFields({
    ...nodeValue({ ...ledger, memory: emptyState(0), log: emptyLog(0), uncommitted: [] }, toNumber),
    memory: abridgedState(memory, toNumber),
    log: processLogValue(log, toNumber),
    uncommitted: { "#size": uncommitted.length },
  });
};

/**
 * Returns the events that a process records for its own step, for each spec. They omit channels and links,
 * which no process can observe.
 */
export const processEvents = (
  { action, state, connected }: NodeTransition<Broker>,
  nodes: readonly NodeId[],
): { readonly ledger: readonly LogEvent[]; readonly election: readonly LogEvent[] } => {
  const toNumber = numbering(nodes);
  const last = action.ledger.length - 1;
  const ledger = action.ledger.map(({ action: ledgerAction, state: after }, index) => ({
    action: ledgerAction.name,
    args: actionArguments(ledgerAction, toNumber),
    state: {
      node: { "#at": [[toNumber(after.self), processNodeValue(after, toNumber)]] },
      ...(index === last && {
        connected: { "#at": [[toNumber(after.self), { "#set": connected.map(toNumber) }]] },
      }),
    },
  }));
  const { elector } = action;
  const election = elector === null ? [] : [nodeEvent({ action: elector, state: state.elector, connected })];
  return { ledger, election };
};
