import type { Broker } from "../../broker/core.ts";
import type { NodeId } from "../../cluster/core.ts";
import { channelKey, diskOf, isCrashed, stateOf, type Transition } from "../../cluster/world.ts";
import { type BrokerStep, createBrokerLog, createTimestamper } from "./brokerLog.ts";

/** The timestamp at which virtual time starts. */
const EPOCH = Date.UTC(2026, 0, 1);

/** Returns, for each node of a simulated run, the log that a BlazingMQ broker would have written. */
export const renderBrokerLogs = (transitions: readonly Transition<Broker>[]): ReadonlyMap<NodeId, string> => {
  const [first] = transitions;
  if (first === undefined) return new Map();
  const { before: world } = first;
  const formatTimestamp = createTimestamper();
  let pid = 1200;
  const nextPid = (): number => (pid += 1);
  const logs = world.nodes.map((self) => {
    const lines: string[] = [];
    const write = (line: string): void => void lines.push(line);
    return {
      self,
      lines,
      log: createBrokerLog({ nodes: world.nodes, self, nextPid, formatTimestamp, write }),
    };
  });
  // The initial start of a simulated cluster is not a transition, so it is logged here.
  const runningLogs = logs.filter(({ self }) => !isCrashed(world, self));
  for (const { self, log } of runningLogs)
    log.start({ after: stateOf(world, self), config: diskOf(world, self).config, at: EPOCH });
  for (const { self, log } of runningLogs)
    for (const peer of world.connected[self] ?? []) log.connect(peer, EPOCH);
  const logByNode = new Map(logs.map(({ self, log }) => [self, log]));
  for (const transition of transitions) {
    const step = toBrokerStep(transition);
    if (step !== undefined) logByNode.get(transition.node)?.logStep(step);
  }
  return new Map(logs.map(({ self, lines }) => [self, lines.map((line) => `${line}\n`).join("")]));
};

/** Returns undefined for injected faults, which brokers do not log. */
const toBrokerStep = ({
  node,
  action,
  before,
  after,
  received,
  at,
}: Transition<Broker>): BrokerStep | undefined => {
  if (!("ledger" in action)) return undefined;
  const channel = before.channels[channelKey(action.args.j ?? "", node)] ?? [];
  return {
    action,
    before: stateOf(before, node),
    after: stateOf(after, node),
    message: channel.find(({ id }) => id === received)?.message,
    config: diskOf(before, node).config,
    at: EPOCH + at,
  };
};
