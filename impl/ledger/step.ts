import type { NodeId } from "../elector/types.ts";
import { hasQueue, emptyState } from "./log.ts";
import { appsOf } from "./queues.ts";
import {
  handleAck,
  updateState,
  handleCommit,
  handleSnapshot,
  handleUpdate,
  issueAdvisory,
  type NodeContext,
  initialLedgerState,
  raiseEvent,
  rollOver,
  send,
  reassignPartitions,
  setQuorum,
  type LedgerContext,
} from "./records.ts";
import { rules as referenceRules, type Rules } from "./rules.ts";
import {
  dropSource,
  isHealing,
  isLeading,
  handleFollowerLsn,
  restartHealing,
  drainEvents,
  handleStateResponse,
} from "./stateMachine.ts";
import { withNodeStatus, withPrimaryStatus } from "./statuses.ts";
import type {
  LedgerAction,
  LedgerEvent,
  LedgerMessage,
  LedgerState,
  LedgerStepFunction,
  LedgerTimer,
  Log,
} from "./types.ts";

/** An action and its effect. Handlers return undefined instead if an event has no observable effect. */
interface ActionResult {
  readonly name: LedgerAction["name"];
  readonly args?: Omit<LedgerAction["args"], "i">;
  readonly context: LedgerContext;
}

/**
 * Creates the ledger's transition function for the given rules. The function is pure and never throws on
 * input from a peer.
 */
export const createLedgerStep =
  (rules: Rules): LedgerStepFunction =>
  (state, event) => {
    const result = isRunning(state) || event.kind === "start" ? handleEvent(state, event, rules) : undefined;
    if (result === undefined) return { state, action: null, messages: [] };
    const { name, args, context } = result;
    const finalContext = drainEvents(context);
    return {
      state: finalContext.state,
      action: { name, args: { i: state.self, ...args } },
      messages: finalContext.outbox,
    };
  };

export const step: LedgerStepFunction = createLedgerStep(referenceRules);

/** Returns whether the node has a process. A stopped process still reads messages but ignores them. */
export const isRunning = ({ fsm }: LedgerState): boolean => fsm === "STOPPED" || isLive(fsm);

const isLive = (fsm: LedgerState["fsm"]): boolean =>
  fsm === "UNKNOWN" || fsm === "FOL_HEALED" || fsm === "LDR_HEALED" || isHealing(fsm);

const handleEvent = (state: LedgerState, event: LedgerEvent, rules: Rules): ActionResult | undefined => {
  const context: LedgerContext = { rules, state, outbox: [], pendingEvents: [] };
  const isStopped = state.fsm === "STOPPED";
  switch (event.kind) {
    // tla: Start
    case "start":
      return state.fsm === "CRASHED"
        ? { name: "Start", context: { ...context, state: initialLedgerState(state, state.log) } }
        : undefined;
    // tla: Stop
    case "stop":
      return isStopped
        ? undefined
        : { name: "Stop", context: { ...context, state: initialLedgerState(state, state.log, "STOPPED") } };
    case "leader":
      return isStopped ? undefined : handleLeaderChange(context, event);
    case "message": {
      const { from, message } = event;
      const effect = isStopped ? context : handleMessage(context, from, message);
      return { name: `Apply${message.kind}`, args: { j: from }, context: effect };
    }
    case "advisoryAfterClose":
      return handleAdvisoryAfterClose(context, event);
    case "nodeStatus":
    case "primaryStatus":
      return handleStatus(context, event);
    case "timer":
      return handleTimer(context, event.timer);
    // tla: ApplyNodeAvailable
    case "nodeAvailable": {
      const peers = state.nodes.filter((node) => node === event.node || state.peers.includes(node));
      return {
        name: "ApplyNodeAvailable",
        args: { j: event.node },
        context: updateState(context, { peers }),
      };
    }
    // tla: ApplyNodeUnavailable
    case "nodeUnavailable": {
      const peers = state.peers.filter((node) => node !== event.node);
      const statuses = state.statuses && withNodeStatus(state.statuses, event.node, false);
      const afterLoss = reassignPartitions(updateState(context, { peers, statuses }), event.node);
      return { name: "ApplyNodeUnavailable", args: { j: event.node }, context: afterLoss };
    }
    case "assign":
    case "unassign":
      return handleClientRequest(context, event);
    case "setQuorum":
      return state.quorum === event.quorum
        ? undefined
        : { name: "SetQuorum", args: { quorum: event.quorum }, context: setQuorum(context, event.quorum) };
    case "rollover":
      return isStopped ? undefined : { name: "Rollover", context: rollOver(context) };
  }
};

/** Handles the elector's callback, which resets the LSN and the status. */
// tla: Lead, Follow, NoLeader
const handleLeaderChange = (
  context: LedgerContext,
  { leader, term }: Extract<LedgerEvent, { kind: "leader" }>,
): ActionResult => {
  const { state, rules } = context;
  const withLeader = updateState(context, {
    ...rules.stateToReset(state),
    leader,
    term,
    lsn: [term, 0],
    status: leader === null ? "UNDEFINED" : "PASSIVE",
  });
  if (leader === null)
    return { name: "NoLeader", args: { term }, context: raiseEvent(withLeader, "RST_UNKNOWN") };
  const afterReset = state.leader === null ? withLeader : raiseEvent(withLeader, "RST_UNKNOWN");
  const after = rules.notifiesLeaderChange(state.leader, leader)
    ? raiseEvent(afterReset, "SLCT")
    : withLeader;
  return leader === state.self
    ? { name: "Lead", args: { term }, context: after }
    : { name: "Follow", args: { j: leader, term }, context: after };
};

const handleMessage = (context: LedgerContext, from: NodeId, message: LedgerMessage): LedgerContext => {
  const { state, rules } = context;
  switch (message.kind) {
    // tla: ApplyLsnRequest
    case "LsnRequest": {
      const ok = rules.servesRequestFrom(state, from);
      const { session } = message;
      return send(context, from, { kind: "LsnResponse", session, ok, lsn: ok ? state.log.lsn : [0, 0] });
    }
    // tla: ApplyLsnResponse
    case "LsnResponse":
      return rules.isCurrentSession(state, message.session) && message.ok
        ? handleFollowerLsn(context, from, message.lsn)
        : context;
    // tla: ApplyRegistrationRequest
    case "RegistrationRequest": {
      // A rejected registration has the same effect as an accepted one.
      const afterReply = send(context, from, { kind: "RegistrationResponse", session: message.session });
      if (isLeading(state.fsm)) return handleFollowerLsn(afterReply, from, message.lsn);
      return state.fsm === "UNKNOWN" || state.fsm === "FOL_WAITING" ? afterReply : context;
    }
    // tla: ApplyRegistrationResponse
    case "RegistrationResponse":
      return rules.isCurrentSession(state, message.session) && state.fsm === "FOL_WAITING"
        ? updateState(context, { fsm: "FOL_HEALING" })
        : context;
    // tla: ApplyStateRequest
    case "StateRequest": {
      const ok = rules.servesRequestFrom(state, from);
      const { lsn, state: clusterState } = ok ? state.log : emptyLsnAndState(state);
      return send(context, from, {
        kind: "StateResponse",
        session: message.session,
        ok,
        lsn,
        state: clusterState,
      });
    }
    // tla: ApplyStateResponse
    case "StateResponse":
      return rules.isCurrentSession(state, message.session) && state.source === from
        ? handleStateResponse(context, message)
        : context;
    case "Snapshot":
      return handleSnapshot(context, from, message);
    case "Update":
      return handleUpdate(context, from, message);
    case "Commit":
      return handleCommit(context, from, message);
    case "Ack":
      return handleAck(context, from, message.lsn);
  }
};

/** F7: an accepted advisory stays written, but a snapshot does not count as the first snapshot of its term. */
// tla: FailsToAcknowledge
const handleAdvisoryAfterClose = (
  context: LedgerContext,
  { from, message }: Extract<LedgerEvent, { kind: "advisoryAfterClose" }>,
): ActionResult => {
  const args = { j: from };
  const handled = handleMessage(context, from, message);
  const isAccepted = handled.outbox.length > 0;
  if (!isAccepted) return { name: `Apply${message.kind}`, args, context: handled };
  const { snapshotTerm, gated } = context.state;
  return {
    name: "FailsToAcknowledge",
    args,
    context: updateState({ ...handled, outbox: [] }, { snapshotTerm, gated }),
  };
};

// tla: LearnsNodeStatus, ChangesPrimaryStatus
const handleStatus = (
  context: LedgerContext,
  event: Extract<LedgerEvent, { kind: "nodeStatus" | "primaryStatus" }>,
): ActionResult => {
  const { statuses } = context.state;
  return event.kind === "nodeStatus"
    ? {
        name: "LearnsNodeStatus",
        args: { j: event.node, isAvailable: event.isAvailable },
        context: updateState(context, { statuses: withNodeStatus(statuses, event.node, event.isAvailable) }),
      }
    : {
        name: "ChangesPrimaryStatus",
        args: { p: event.partition, isActive: event.isActive },
        context: updateState(context, {
          statuses: withPrimaryStatus(statuses, event.partition, event.isActive),
        }),
      };
};

const emptyLsnAndState = ({ log }: LedgerState) => ({
  lsn: [0, 0] as const,
  state: emptyState(log.state.partitions.length),
});

// tla: RequestTimeout, WatchdogTimeout
const handleTimer = (context: LedgerContext, timer: "REQUEST" | "WATCHDOG"): ActionResult | undefined => {
  const { fsm } = context.state;
  if (timer === "WATCHDOG")
    return isHealing(fsm) ? { name: "WatchdogTimeout", context: restartHealing(context) } : undefined;
  if (fsm === "FOL_WAITING")
    return { name: "RequestTimeout", context: updateState(context, { fsm: "FOL_HEALING" }) };
  return fsm === "LDR_HEALING_STG2" ? { name: "RequestTimeout", context: dropSource(context) } : undefined;
};

/** Handles a client request. A leader rejects requests until it has healed. */
// tla: AssignQueue, UpdateQueue, UnassignQueue
const handleClientRequest = (
  context: LedgerContext,
  request: Extract<LedgerEvent, { kind: "assign" | "unassign" }>,
): ActionResult | undefined => {
  const { leader, self, status, memory } = context.state;
  if (leader !== self || status !== "ACTIVE") return undefined;
  const { queue } = request;
  const queueExists = hasQueue(memory, queue);
  if (request.kind === "unassign")
    return queueExists
      ? {
          name: "UnassignQueue",
          args: { queue },
          context: issueAdvisory(context, { kind: "unassign", queue }),
        }
      : undefined;
  const apps = [...new Set(request.apps)].sort();
  if (queueExists && JSON.stringify(appsOf(memory.queues, queue)) === JSON.stringify(apps)) return undefined;
  const name = queueExists ? "UpdateQueue" : "AssignQueue";
  return { name, args: { queue, apps }, context: issueAdvisory(context, { kind: "queue", queue, apps }) };
};

/** Creates a ledger whose process has not started yet. `log` is the log on its disk. */
export const createLedger = (nodeContext: NodeContext, log: Log): LedgerState =>
  initialLedgerState(nodeContext, log, "CRASHED");

/** The timers that a step cancels and arms. */
interface TimerChange {
  readonly cancelled: readonly LedgerTimer[];
  readonly armed: readonly LedgerTimer[];
}

/**
 * Returns the timer changes for a step. The watchdog runs while a server is healing and restarts when healing
 * restarts. Each request has its own timeout.
 */
export const timerChange = (before: LedgerState, after: LedgerState): TimerChange => {
  if (!isHealing(after.fsm)) return isHealing(before.fsm) ? CANCEL_ALL : NO_CHANGE;
  const startsHealing = !isHealing(before.fsm) || after.session !== before.session;
  const sendsRequest =
    isWaiting(after) && (startsHealing || before.fsm !== after.fsm || before.source !== after.source);
  return startsHealing || sendsRequest
    ? { cancelled: [], armed: [...(startsHealing ? WATCHDOG : []), ...(sendsRequest ? REQUEST : [])] }
    : NO_CHANGE;
};

const WATCHDOG = ["WATCHDOG"] as const;
const REQUEST = ["REQUEST"] as const;
const NO_CHANGE: TimerChange = { cancelled: [], armed: [] };
const CANCEL_ALL: TimerChange = { cancelled: ["REQUEST", "WATCHDOG"], armed: [] };

const isWaiting = ({ fsm }: LedgerState): boolean => fsm === "FOL_WAITING" || fsm === "LDR_HEALING_STG2";
