import { isDeepStrictEqual } from "node:util";
import type { LogEvent } from "tla-conformance";
import { channelKey, isCrashed, stateOf } from "../../cluster/world.ts";
import type { InFlight, Transition, World } from "../../election/core.ts";
import type { ElectorMessage, ElectorState, NodeId } from "../../elector/types.ts";
import type { Value } from "../values.ts";
import type { Bridge } from "./differences.ts";
import {
  type Bag,
  bagValue,
  adjustCount,
  MESSAGE_BY_ACTION,
  type ModelMessage,
  modelMessage,
  NODE_VARIABLES,
} from "./world.ts";

/** An event of the published spec, and the 0-based index of its transition in the run. */
export interface TranslatedStep {
  readonly event: LogEvent;
  readonly transitionIndex: number;
}

/**
 * Translates a run of our BlazingMQ elector to the published spec. A difference that is not bridged is
 * translated as it happened, so the published spec rejects it.
 */
export const translate = (
  transitions: readonly Transition[],
  bridges: ReadonlySet<Bridge>,
): readonly TranslatedStep[] => {
  const translated: TranslatedStep[] = [];
  let translation = EMPTY_TRANSLATION;
  for (const [transitionIndex, transition] of transitions.entries()) {
    const laterTransitions = transitions.slice(transitionIndex + 1);
    const isBridged = (bridge: Bridge): boolean => bridges.has(bridge);
    const {
      steps,
      omitted = [],
      lost,
    } = planTransition(createContext({ transition, translation, isBridged, laterTransitions }));
    let { bag } = translation;
    for (const specStep of steps) {
      const next = applySpecStep(bag, specStep, transition);
      bag = next.bag;
      translated.push({ event: next.event, transitionIndex });
    }
    translation = {
      bag,
      omitted: new Set([...translation.omitted, ...omitted.map(({ id }) => id)]),
      lost: { ...translation.lost, ...lost },
    };
  }
  return translated;
};

/**
 * Plans the translation of one transition. SetQuorum is omitted, because the published spec has no quorum
 * variable.
 */
const planTransition = (context: TransitionContext): Plan => {
  const { transition, isBridged, before, after } = context;
  const becomes = (role: typeof after.role): boolean => before.role !== role && after.role === role;
  switch (transition.action.name) {
    case "SetQuorum":
      return OMITTED;
    case "LinkDown":
      return translateLinkDown(context);
    case "Crash":
    case "Start":
    case "Stop":
      return translateLifecycle(context);
    case "ApplyNodeAvailable":
      return translateConnection(context);
    case "ApplyNodeUnavailable":
    case "ApplyNodeStatusEvent":
      return translateUnavailability(context);
    case "StartScouting":
      return translateScouting(context);
    case "RequestVote":
      return translateCandidacy(context);
    case "SendHeartbeat":
      return translateHeartbeat(context);
    case "BecomeLeader":
    case "ScoutingTimeout":
    case "ElectionTimeout":
    case "HeartbeatTimeout":
      return becomes("Leader") && isBridged("leader-at-once")
        ? translateLeadership(context)
        : translateDirectly(context);
    case "ApplyElectionResponseEvent":
      return becomes("Leader") && isBridged("leader-at-once")
        ? translateLeadership(context)
        : translateReceipt(context);
    case "ApplyScoutingResponseEvent":
      return becomes("Candidate") && isBridged("candidate-at-once")
        ? translateCandidacy(context)
        : translateReceipt(context);
    case "ApplyScoutingRequestEvent":
    case "ApplyElectionProposalEvent":
    case "ApplyLeaderHeartbeatEvent":
    case "ApplyHeartbeatResponseEvent":
    case "ApplyLeadershipCessionEvent":
      return translateReceipt(context);
  }
};

/** A transition, with the context needed to translate it. */
interface TransitionContext {
  readonly transition: Transition;
  readonly translation: Translation;
  readonly isBridged: (bridge: Bridge) => boolean;
  readonly laterTransitions: readonly Transition[];
  readonly i: NodeId;
  readonly j: NodeId | undefined;
  readonly args: Readonly<Record<string, Value>>;
  /** The acting node's elector before and after the step. */
  readonly before: ElectorState;
  readonly after: ElectorState;
  readonly sent: readonly TranslatedMessage[];
  /** Whether the step changes any of the node's variables in the published spec. */
  readonly changesState: boolean;
  /** The message that triggered the step, if its send was translated. */
  readonly consumed: readonly ModelMessage[];
  readonly isOmitted: boolean;
}

/** The translation of a transition into zero or more steps of the published spec. */
interface Plan {
  readonly steps: readonly SpecStep[];
  /** The sent messages that are not translated. */
  readonly omitted?: readonly TranslatedMessage[];
  readonly lost?: Translation["lost"];
}

const OMITTED: Plan = { steps: [] };

const createContext = (
  base: Pick<TransitionContext, "transition" | "translation" | "isBridged" | "laterTransitions">,
): TransitionContext => {
  const { transition, translation } = base;
  const { node, action, before, after } = transition;
  const { i, j } = action.args;
  const received = receivedIn(transition);
  const isOmitted = received !== undefined && translation.omitted.has(received.id);
  return {
    ...base,
    i,
    j,
    args: { i, ...(j === undefined ? {} : { j }) },
    before: stateOf(before, node),
    after: stateOf(after, node),
    sent: sentBy(transition),
    changesState: changesSpecState(transition),
    consumed: received === undefined || isOmitted ? [] : [received.record],
    isOmitted,
  };
};

/** Translates a step one to one, optionally with another action name or with other sent messages. */
const translateDirectly = (
  { transition, args, after, consumed, sent }: TransitionContext,
  overrides: { readonly action?: string; readonly produced?: readonly ModelMessage[] } = {},
): Plan => {
  const action = overrides.action ?? transition.action.name;
  const produced = overrides.produced ?? sent.map(({ record }) => record);
  return { steps: [{ action, args, elector: after, consumed, produced }] };
};

/**
 * Returns the messages of a broadcast: those actually sent or, if message loss is bridged, one to every peer.
 */
const broadcast = (
  { isBridged, sent, after }: TransitionContext,
  kind: "ScoutingRequest" | "LeaderHeartbeat",
): readonly ModelMessage[] => {
  if (!isBridged("network-loses")) return sent.map(({ record }) => record);
  const term = kind === "ScoutingRequest" ? after.scouting.term : after.term;
  return peersOf(after).map((to) => modelMessage({ from: after.self, to, message: { kind, term } }));
};

const peersOf = ({ self, nodes }: ElectorState): readonly NodeId[] => nodes.filter((node) => node !== self);

/** Translates StartScouting. */
const translateScouting = (context: TransitionContext): Plan =>
  translateDirectly(context, { produced: broadcast(context, "ScoutingRequest") });

/**
 * Translates a candidacy to RequestVote. It follows the deciding scouting response or, with a quorum of 1,
 * the wait timer.
 */
const translateCandidacy = (context: TransitionContext): Plan => {
  const { transition, args, after, sent, j, isBridged } = context;
  const firstProposal = sent.find(({ to }) => to === firstVoter(context)) ?? sent[0];
  const includedMessages =
    isBridged("proposal-to-all") && firstProposal !== undefined ? [firstProposal] : sent;
  const requestVote: SpecStep = {
    action: "RequestVote",
    args: { ...args, ...(firstProposal === undefined ? {} : { j: firstProposal.to }) },
    elector: after,
    produced: includedMessages.map(({ record }) => record),
  };
  const followsScouting = transition.action.name !== "RequestVote" && j !== undefined;
  return {
    steps: followsScouting ? [decidingResponse(context, j), requestVote] : [requestVote],
    omitted: sent.filter((proposal) => !includedMessages.includes(proposal)),
  };
};

/**
 * Translates winning an election, after the deciding vote or the election timer, together with the first
 * heartbeat.
 */
const translateLeadership = (context: TransitionContext): Plan => {
  const { i, j, args, before, after, consumed } = context;
  const becomeLeader: SpecStep = { action: "BecomeLeader", args: { i }, elector: after };
  const produced = broadcast(context, "LeaderHeartbeat");
  const sendHeartbeat: SpecStep = { action: "SendHeartbeat", args: { i }, elector: after, produced };
  if (j === undefined) return { steps: [becomeLeader, sendHeartbeat] };
  const elector = { ...before, supporters: after.supporters };
  return {
    steps: [{ action: "ApplyElectionResponseEvent", args, elector, consumed }, becomeLeader, sendHeartbeat],
  };
};

/** Translates SendHeartbeat. */
const translateHeartbeat = (context: TransitionContext): Plan => {
  const { translation, after, sent, isBridged } = context;
  const message = { kind: "LeaderHeartbeat", term: after.term } as const;
  const wasSent = peersOf(after)
    .map((to) => JSON.stringify(modelMessage({ from: after.self, to, message })))
    .some((key) => translation.bag.has(key));
  return wasSent && isBridged("heartbeat-repeated")
    ? { steps: [], omitted: sent }
    : translateDirectly(context, { produced: broadcast(context, "LeaderHeartbeat") });
};

/** Returns the step that receives the deciding scouting response, without its consequences. */
const decidingResponse = ({ before, args, consumed }: TransitionContext, j: NodeId): SpecStep => {
  const responses = { ...before.scouting.responses, [j]: true };
  const elector = { ...before, scouting: { ...before.scouting, responses } };
  return { action: "ApplyScoutingResponseEvent", args, elector, consumed };
};

/**
 * Returns the first peer to vote. BlazingMQ sends its proposal to all peers, so the published spec must send
 * it to this one.
 */
const firstVoter = ({ transition, laterTransitions }: TransitionContext): NodeId | undefined =>
  laterTransitions.find(
    (next) =>
      next.action.name === "ApplyElectionProposalEvent" &&
      next.received !== undefined &&
      transition.sent.includes(next.received) &&
      changesSpecState(next),
  )?.node;

/**
 * Translates Crash, Start and Stop. The published spec cannot express a missing process, so lost messages are
 * removed when the node returns. Starting a new process or a stopped elector becomes Restart, and stopping
 * becomes MakeUnavailable.
 */
const translateLifecycle = (context: TransitionContext): Plan => {
  const { transition, i, args, after, translation, isBridged } = context;
  if (transition.action.name === "Crash") return deferLoss(context, i);
  if (transition.action.name === "Stop") return translateDirectly(context, { action: "MakeUnavailable" });
  const consumed = isBridged("restart-loses-links") ? [] : (translation.lost[i] ?? []);
  return { steps: [{ action: "Restart", args, elector: after, consumed }], lost: { [i]: [] } };
};

/** Translates LinkDown, which loses the messages in flight without notifying either node. */
const translateLinkDown = (context: TransitionContext): Plan => {
  const consumed = lostMessages(context);
  return consumed.length === 0 ? OMITTED : { steps: [{ consumed }] };
};

/**
 * Translates ApplyNodeAvailable. The published spec has no such action, so only the sent messages are
 * visible.
 */
const translateConnection = ({ sent, isBridged }: TransitionContext): Plan => {
  if (sent.length === 0) return OMITTED;
  if (isBridged("available-again")) return { steps: [], omitted: sent };
  return { steps: [{ produced: sent.map(({ record }) => record) }] };
};

/** Translates ApplyNodeUnavailable, and the receipt of a stopping elector's status message. */
const translateUnavailability = (context: TransitionContext): Plan => {
  const { transition, j, changesState, sent, consumed, isBridged } = context;
  if (j === undefined) throw new Error(`${transition.action.name} has no peer argument`);
  // Earlier messages from a crashed peer count as lost with its process, not by the network.
  const isPeerCrashed = isCrashed(transition.after, j);
  const lostByNetwork = isPeerCrashed ? [] : lostMessages(context);
  const deferredLoss = isPeerCrashed ? deferLoss(context, j) : OMITTED;
  if (!isBridged("unavailability-is-local"))
    return { ...deferredLoss, ...planAvailability(context, [...consumed, ...lostByNetwork], []) };
  if (!changesState && sent.length === 0)
    return { ...deferredLoss, steps: lostByNetwork.length === 0 ? [] : [{ consumed: lostByNetwork }] };
  const { i, notices } = unavailabilityNotices(context, j);
  const [ownNotice] = notices.filter(({ to }) => to === i);
  const makeUnavailable: SpecStep = {
    action: "MakeUnavailable",
    args: { i: j },
    produced: notices.map(({ record }) => record),
  };
  return {
    ...deferredLoss,
    ...planAvailability(
      context,
      [...lostByNetwork, ...(ownNotice === undefined ? [] : [ownNotice.record])],
      [makeUnavailable],
    ),
  };
};

const planAvailability = (
  context: TransitionContext,
  consumed: readonly ModelMessage[],
  precedingSteps: readonly SpecStep[],
): Plan => {
  const [specStep] = translateDirectly(context, { action: "ApplyAvailability" }).steps;
  return { steps: [...precedingSteps, { ...specStep, consumed }] };
};

/**
 * Returns the notices that the peer would send in the published spec, where a node can only announce its own
 * unavailability.
 */
const unavailabilityNotices = ({ i, after }: TransitionContext, from: NodeId) => ({
  i,
  notices: [i, ...peersOf(after)]
    .filter((to) => to !== from)
    .map((to) => ({ to, record: modelMessage({ from, to, message: "NodeUnavailable" }) })),
});

const deferLoss = (context: TransitionContext, node: NodeId): Plan => {
  const alreadyLost = context.translation.lost[node] ?? [];
  return { steps: [], lost: { [node]: [...alreadyLost, ...lostMessages(context)] } };
};

/** Returns the translated messages that were in flight and are lost in this step. */
const lostMessages = ({ transition, translation, isBridged }: TransitionContext): readonly ModelMessage[] =>
  isBridged("network-loses")
    ? []
    : lostIn(transition)
        .filter(({ id }) => !translation.omitted.has(id))
        .map(({ record }) => record);

/** Translates a step that received a message. */
const translateReceipt = (context: TransitionContext): Plan => {
  const { changesState, isOmitted: isSendOmitted, sent } = context;
  if (changesState) return translateWithCession(context);
  if (isSendOmitted || isOmittedByBridge(context)) return { ...OMITTED, omitted: sent };
  return translateDirectly(context);
};

/**
 * Returns whether a bridge omits this step, which does not change the state and has no case in the published
 * spec.
 */
const isOmittedByBridge = ({ transition, sent, isBridged }: TransitionContext): boolean => {
  const { name } = transition.action;
  if (sent.length === 0) return isBridged("ignored-messages-consumed");
  if (name === "ApplyLeadershipCessionEvent") return isBridged("cession-answered");
  return sent.some(({ isRefusal }) => isRefusal) && isBridged("scouting-refused");
};

const translateWithCession = (context: TransitionContext): Plan => {
  const { sent, j, isBridged } = context;
  const omitted = sent.filter(({ kind, to }) => kind === "LeadershipCession" && to !== j);
  if (omitted.length === 0 || !isBridged("cession-to-all")) return translateDirectly(context);
  const includedMessages = sent.filter((message) => !omitted.includes(message));
  return {
    ...translateDirectly(context, { produced: includedMessages.map(({ record }) => record) }),
    omitted,
  };
};

/** The state of the translation so far. */
interface Translation {
  readonly bag: Bag;
  /** The ids of the messages that a bridge omitted. Their later effects are omitted too. */
  readonly omitted: ReadonlySet<string>;
  /** The messages that were lost with each node. The loss is translated when the node returns. */
  readonly lost: Readonly<Record<NodeId, readonly ModelMessage[]>>;
}

const EMPTY_TRANSLATION: Translation = { bag: new Map(), omitted: new Set(), lost: {} };

/** One step of the published spec. Without an action, it matches any step that produces these values. */
interface SpecStep {
  readonly action?: string;
  readonly args?: Readonly<Record<string, Value>>;
  /** The node's state after the step, if the step changes a node. */
  readonly elector?: ElectorState;
  readonly consumed?: readonly ModelMessage[];
  readonly produced?: readonly ModelMessage[];
}

/** A message that a step sent or lost. */
interface TranslatedMessage {
  readonly id: string;
  readonly to: NodeId;
  readonly kind: ElectorMessage["kind"];
  /** Whether this is a negative scouting response, which the published spec does not have. */
  readonly isRefusal: boolean;
  readonly record: ModelMessage;
}

/** Returns the event for a step, and the message bag after it. */
const applySpecStep = (
  bag: Bag,
  specStep: SpecStep,
  { node, at }: Transition,
): { readonly bag: Bag; readonly event: LogEvent } => {
  const { action, args, elector, consumed = [], produced = [] } = specStep;
  const afterReceipt = consumed.reduce((current, record) => adjustCount(current, record, -1), bag);
  const after = produced.reduce((current, record) => adjustCount(current, record, 1), afterReceipt);
  // In the published spec, the acting node may differ from the node that took the step.
  const actor = args?.["i"];
  const state = { ...(elector && nodeState(elector)), messages: bagValue(after) };
  return {
    bag: after,
    event: {
      node: typeof actor === "string" ? actor : node,
      action,
      args: loggedArguments(specStep),
      state,
      at,
    },
  };
};

/** A handler is logged with the message that it chooses, because Bloomberg's own handlers have no parameters. */
const loggedArguments = ({ action = "", args, consumed = [] }: SpecStep): LogEvent["args"] => {
  const kind = MESSAGE_BY_ACTION[action];
  if (kind === undefined) return args;
  const known = { mdest: args?.["i"], msource: args?.["j"], mtype: kind };
  const message = consumed.find(({ mdest, msource, mtype }) =>
    isDeepStrictEqual({ mdest, msource, mtype }, known),
  );
  // The published spec may never have sent the message.
  return { m: message ?? { "#at": Object.entries(known) } };
};

/** Returns whether a transition changes any of the node's variables in the published spec. */
const changesSpecState = ({ node, before, after }: Transition): boolean =>
  !isDeepStrictEqual(nodeState(stateOf(before, node)), nodeState(stateOf(after, node)));

/** Returns the messages that the step sent. */
const sentBy = ({ node, sent, after }: Transition): readonly TranslatedMessage[] => {
  const outgoing = inFlight(after).filter(({ from }) => from === node);
  return sent
    .flatMap((id) => outgoing.find((candidate) => candidate.message.id === id) ?? [])
    .map(translateMessage);
};

/** Returns the messages that were in a channel before the step and were lost in it. */
const lostIn = ({ before, after, received }: Transition): readonly TranslatedMessage[] => {
  if (before.channels === after.channels) return [];
  const remainingIds = new Set(inFlight(after).map(({ message }) => message.id));
  return inFlight(before)
    .filter(({ message: { id } }) => id !== received && !remainingIds.has(id))
    .map(translateMessage);
};

/** Returns the message that triggered the step. */
const receivedIn = ({ before, received }: Transition): TranslatedMessage | undefined =>
  received === undefined
    ? undefined
    : inFlight(before)
        .filter(({ message }) => message.id === received)
        .map(translateMessage)[0];

interface RoutedMessage {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: InFlight;
}

const inFlight = ({ nodes, channels }: World): readonly RoutedMessage[] =>
  nodes.flatMap((from) =>
    nodes.flatMap((to) => (channels[channelKey(from, to)] ?? []).map((message) => ({ from, to, message }))),
  );

/**
 * Translates a message. A stopping elector's status message is BlazingMQ's closest equivalent of an
 * unavailability notice.
 */
const translateMessage = ({ from, to, message: { id, message } }: RoutedMessage): TranslatedMessage => {
  const payload = message.kind === "NodeStatus" ? "NodeUnavailable" : message;
  const isRefusal = message.willVote === false;
  return { id, to, kind: message.kind, isRefusal, record: modelMessage({ from, to, message: payload }) };
};

const nodeState = (elector: ElectorState): Readonly<Record<string, Value>> =>
  Object.fromEntries(
    Object.entries(NODE_VARIABLES).map(([name, valueOf]) => [
      name,
      { "#at": [[elector.self, valueOf(elector)]] },
    ]),
  );
