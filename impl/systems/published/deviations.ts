import { isDeepStrictEqual } from "node:util";
import type { PlainDriver, PlainState } from "tla-conformance";
import { serversOf } from "../election/driver.ts";
import { entriesOf, textOf, type Value, valueAt } from "../values.ts";
import {
  type Bag,
  bagOf,
  adjustCount,
  type Envelope,
  type ModelMessage,
  modelMessage,
  dropMessagesOf,
} from "./world.ts";

// Declares the known deviations in the "Differences" table of docs/blazingmq/findings.md that can occur with
// two or three servers. Each has a predicate that matches only BlazingMQ's behaviour.

type Deviation = NonNullable<PlainDriver<never>["deviations"]>[number];
type Difference = Parameters<Deviation["matches"]>[0];
type DisabledStep = Parameters<NonNullable<Deviation["allows"]>>[0];

const NO_ROUND: Value = { term: "Nil", responses: { "#set": [] } };

/** Bloomberg's handlers have no parameters, and a negative test chooses no message, so the bag shows which was taken. */
const takenMessage = ({ step, actual }: Difference | DisabledStep): ModelMessage | undefined =>
  sentSince(step.after ?? actual ?? step.before, step.before)[0];

const serverOf = (result: Difference | DisabledStep): string =>
  textOf(result.step.args["i"] ?? takenMessage(result)?.mdest);

const senderOf = (result: Difference | DisabledStep): string =>
  textOf(result.step.args["j"] ?? takenMessage(result)?.msource);

const serverValue = (state: PlainState, variable: string, server: string): Value | undefined =>
  valueAt(state[variable], server);

const termOf = (state: PlainState, server: string): number =>
  Number(serverValue(state, "currentTerm", server));

const broadcastFrom = (state: PlainState, from: string, message: Envelope["message"]): readonly Envelope[] =>
  serversOf(state).flatMap((to) => (to === from ? [] : [{ from, to, message }]));

/**
 * In BlazingMQ, the deciding scouting response makes the node a candidate and sends its proposal in the same
 * step.
 */
const isImmediateCandidacy = (difference: Difference): boolean => {
  const { step, expected, actual } = difference;
  if (step.action === "RequestVote") return actual === null;
  if (step.action !== "ApplyScoutingResponseEvent" || actual === null) return false;
  const server = serverOf(difference);
  const term = Number(valueAt(serverValue(expected, "scoutingInfo", server), "term"));
  const values = {
    state: "Candidate",
    currentTerm: term,
    supporters: { "#set": [server] },
    scoutingInfo: NO_ROUND,
  };
  const sent = broadcastFrom(expected, server, { kind: "ElectionProposal", term });
  return isPredicted(expected, actual, { update: { server, values }, sent });
};

/**
 * In BlazingMQ, the deciding vote or the election timer makes the node leader and sends its first heartbeat.
 */
const isImmediateLeadership = (difference: Difference): boolean => {
  const { step, expected, actual } = difference;
  if (actual === null || !["ApplyElectionResponseEvent", "BecomeLeader"].includes(step.action)) return false;
  const server = serverOf(difference);
  const values = { state: "Leader", leaderId: server };
  const sent = broadcastFrom(expected, server, { kind: "LeaderHeartbeat", term: termOf(expected, server) });
  return isPredicted(expected, actual, { update: { server, values }, sent });
};

/**
 * A leader that steps down notifies all peers. In the published spec, it notifies only the node that reported
 * the higher term.
 */
const isBroadcastCession = (difference: Difference): boolean => {
  const { step, expected, actual } = difference;
  const server = serverOf(difference);
  if (actual === null || serverValue(step.before, "state", server) !== "Leader") return false;
  const [cession, ...rest] = sentSince(step.before, expected);
  if (cession?.mtype !== "LeadershipCession" || rest.length > 0) return false;
  const cessions = broadcastFrom(expected, server, { kind: "LeadershipCession", term: cession.mterm ?? 0 });
  return isPredicted(expected, actual, { sent: cessions.filter(({ to }) => to !== cession.mdest) });
};

const isMessageLossOnRestart = (difference: Difference): boolean => {
  const { step, expected, actual } = difference;
  return (
    step.action === "Restart" &&
    actual !== null &&
    isPredicted(expected, actual, { disconnectedServer: serverOf(difference) })
  );
};

/** The third case in the published spec lets a follower keep a leader that has become unavailable. */
const isLeaderForgotten = (difference: Difference): boolean => {
  const { step, expected, actual } = difference;
  const server = serverOf(difference);
  if (step.action !== "ApplyAvailability" || actual === null) return false;
  const leaderVariables = ["leaderId", "tentativeLeaderId"].filter(
    (name) => serverValue(expected, name, server) === senderOf(difference),
  );
  // BlazingMQ forgets the leader and keeps the scouting round. The published spec does the opposite.
  const round = serverValue(step.before, "scoutingInfo", server);
  if (leaderVariables.length === 0 || round === undefined) return false;
  const values = { ...Object.fromEntries(leaderVariables.map((name) => [name, "Nil"])), scoutingInfo: round };
  return isPredicted(expected, actual, { update: { server, values } });
};

const isIgnoredMessage = ({ step, actual }: DisabledStep): boolean => isOnlyConsumed(step.before, actual);

const isNegativeScoutingResponse = ({ step, actual }: DisabledStep): boolean => {
  const [response, ...rest] = sentSince(step.before, actual);
  return step.action === "ApplyScoutingRequestEvent" && response?.mvote === false && rest.length === 0;
};

/**
 * The published spec can leave a decided round open. BlazingMQ never reaches that state, and its timer ends
 * the round.
 */
const endsDecidedRound = (disabledStep: DisabledStep): boolean =>
  disabledStep.step.action === "ScoutingTimeout" &&
  isDeepStrictEqual(serverValue(disabledStep.actual, "scoutingInfo", serverOf(disabledStep)), NO_ROUND);

const isStepDownBelowQuorum = (disabledStep: DisabledStep): boolean => {
  const { step, actual } = disabledStep;
  const server = serverOf(disabledStep);
  return (
    step.action === "ApplyAvailability" &&
    serverValue(step.before, "state", server) === "Leader" &&
    serverValue(actual, "state", server) === "Follower" &&
    sentSince(step.before, actual).every(({ mtype }) => mtype === "LeadershipCession")
  );
};

/** A leader answers a cession with a heartbeat. */
const respondsToCession = (disabledStep: DisabledStep): boolean => {
  const { step, actual } = disabledStep;
  const from = serverOf(disabledStep);
  if (step.action !== "ApplyLeadershipCessionEvent" || serverValue(step.before, "state", from) !== "Leader")
    return false;
  const message = { kind: "LeaderHeartbeat", term: termOf(step.before, from) } as const;
  const heartbeat = modelMessage({ from, to: senderOf(disabledStep), message });
  return isOnlyConsumed(step.before, actual, adjustCount(bagOf(actual), heartbeat, -1));
};

const never = (): boolean => false;

/** A known deviation, and the minimum number of servers with which it occurs. */
interface PublishedDeviation extends Deviation {
  readonly minServers?: number;
}

/**
 * The deviations that model-based tests with two or three servers encounter. differences.ts has a recorded run for
 * every row of the table.
 */
export const DEVIATIONS: readonly PublishedDeviation[] = [
  {
    id: "candidate-at-once",
    reason:
      "in BlazingMQ, the deciding scouting response makes the node a candidate and broadcasts its proposal in the same step; RequestVote is not a separate step",
    where: "election proposal",
    matches: isImmediateCandidacy,
    allows: endsDecidedRound,
  },
  {
    id: "leader-at-once",
    reason:
      "in BlazingMQ, the deciding vote makes the node leader and broadcasts its first heartbeat in the same step",
    where: "becoming leader, first heartbeat",
    matches: isImmediateLeadership,
  },
  {
    id: "ignored-messages-consumed",
    reason:
      "BlazingMQ consumes every message on arrival; in the published spec, a message that no case handles stays pending",
    where: "ignored messages; own leader's repeated heartbeat",
    matches: never,
    allows: isIgnoredMessage,
  },
  {
    id: "scouting-refused",
    reason:
      "BlazingMQ answers every scouting request, with yes or no; the published spec answers yes or not at all",
    where: "scouting answer",
    matches: never,
    allows: isNegativeScoutingResponse,
  },
  {
    id: "restart-loses-links",
    reason:
      "messages to and from a restarting node are lost with its connections; in the published spec they survive",
    where: "restart",
    matches: isMessageLossOnRestart,
    needs: "Restart",
  },
  {
    id: "unavailability-is-local",
    reason:
      "unavailability is a local event at each end of a link; a running node never announces that it is unavailable",
    where: "node unavailable",
    matches: ({ step, actual }) => step.action === "MakeUnavailable" && actual === null,
    needs: "MakeUnavailable",
  },
  {
    id: "unavailable-leader-forgotten",
    reason:
      "a follower forgets a leader that becomes unavailable; one case of the published spec lets the follower keep it",
    where: "node unavailable",
    matches: isLeaderForgotten,
    needs: "MakeUnavailable",
  },
  {
    id: "leader-cedes-below-quorum",
    reason:
      "a leader that loses its quorum steps down and sends a cession; the published spec's case for this is never enabled",
    where: "leader losing quorum",
    matches: never,
    allows: isStepDownBelowQuorum,
    needs: "MakeUnavailable",
  },
  {
    id: "cession-to-all",
    reason:
      "a leader that steps down notifies all peers; in the published spec it notifies only the node that reported the higher term",
    where: "cession",
    matches: isBroadcastCession,
    minServers: 3,
  },
  {
    id: "cession-answered",
    reason: "a leader answers a cession with a heartbeat; the published spec has no case for this",
    where: "leader receiving a cession",
    matches: never,
    allows: respondsToCession,
    minServers: 3,
  },
];

/** The changes to the expected state that a deviation predicts for BlazingMQ. */
interface Prediction {
  /** The new values at one server, by variable. */
  readonly update?: { readonly server: string; readonly values: Readonly<Record<string, Value>> };
  readonly sent?: readonly Envelope[];
  /** The server whose links lose their messages. */
  readonly disconnectedServer?: string;
}

/**
 * Returns whether `actual` equals `expected` with the predicted changes, in all variables that `actual`
 * contains.
 */
const isPredicted = (
  expected: PlainState,
  actual: PlainState,
  { update: { server, values } = { server: "", values: {} }, sent = [], disconnectedServer }: Prediction,
): boolean => {
  const withSent = sent.reduce<Bag>(
    (bag, envelope) => adjustCount(bag, modelMessage(envelope), 1),
    bagOf(expected),
  );
  const predictedBag =
    disconnectedServer === undefined ? withSent : dropMessagesOf(withSent, disconnectedServer);
  const isAsPredicted = ([name, value]: readonly [string, Value]): boolean =>
    entriesOf(value).every(([key, image]) => {
      const predictedValue = key === server ? values[name] : undefined;
      return isDeepStrictEqual(image, predictedValue ?? valueAt(expected[name], key));
    });
  return isDeepStrictEqual(bagOf(actual), predictedBag) && perServerVariables(actual).every(isAsPredicted);
};

/** Returns the per-server variables, which are all variables except the message bag. */
const perServerVariables = (state: PlainState): readonly (readonly [string, Value])[] =>
  Object.entries(state).filter(([name]) => name !== "messages");

/** Returns whether the only change is that one pending message was consumed without effect. */
const isOnlyConsumed = (before: PlainState, actual: PlainState, newBag = bagOf(actual)): boolean => {
  const oldBag = bagOf(before);
  const changes = [...new Set([...oldBag.keys(), ...newBag.keys()])]
    .map((key) => (newBag.get(key)?.count ?? 0) - (oldBag.get(key)?.count ?? 0))
    .filter((change) => change !== 0);
  return (
    isDeepStrictEqual(changes, [-1]) &&
    [...newBag.values()].every(({ count }) => count >= 0) &&
    perServerVariables(actual).every(([name, value]) => isDeepStrictEqual(value, before[name]))
  );
};

/** Returns the messages whose count is higher in `actual` than in `before`. */
const sentSince = (before: PlainState, actual: PlainState): readonly ModelMessage[] => {
  const oldBag = bagOf(before);
  return [...bagOf(actual)]
    .filter(([key, { count }]) => count > (oldBag.get(key)?.count ?? 0))
    .map(([, { message }]) => message);
};
