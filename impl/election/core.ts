import type { Range } from "../../traces/scenario/faults.ts";
import type { Core, CoreTypes, DecodeError } from "../cluster/core.ts";
import { hasOnlyKeys, isObject } from "../cluster/tcp/channel.ts";
import type * as cluster from "../cluster/world.ts";
import type { Transition as ClusterTransition, TransitionSink as ClusterSink } from "../cluster/world.ts";
import { createElector, type ElectorConfig } from "../elector/create.ts";
import { noOutput } from "../elector/effect.ts";
import { step as referenceStep } from "../elector/step.ts";
import {
  type ElectorAction,
  type ElectorEvent,
  type ElectorMessage,
  type ElectorOutput,
  type ElectorState,
  type MessageKind,
  type StepFunction,
  TIMER_KINDS,
  type TimerKind,
} from "../elector/types.ts";

/** The types of the elector as a cluster core. */
export interface Election extends CoreTypes {
  readonly state: ElectorState;
  readonly message: ElectorMessage;
  readonly timer: TimerKind;
  readonly request: Extract<ElectorEvent, { kind: "setQuorum" }>;
  readonly action: ElectorAction;
  readonly output: ElectorOutput;
  readonly disk: ElectionDisk;
}

export interface ElectionDisk {
  /** The configuration that every process starts with. A quorum set at run time is not persisted. */
  readonly config: ElectorConfig;
  /** The term that survived the last stop or crash. */
  readonly term: number;
  readonly memory: TermPersistence;
}

/** How a node's term survives a crash: completely, as the term of some ledger record, or not at all. */
export type TermPersistence = "durable" | "ledger" | "volatile";

/** The `impl/cluster` world for a cluster of electors. */
export type World = cluster.World<Election>;

export type InFlight = cluster.InFlight<Election>;

export type Outcome = cluster.Outcome<Election>;

export type EventOutcome = cluster.EventOutcome<Election>;

export type Transition = ClusterTransition<Election>;

export type TransitionSink = ClusterSink<Election>;

export type ClusterActionName = ClusterAction["name"];

/** An action of the election spec: an elector action or a fault. */
export interface ClusterAction {
  readonly name: ElectorAction["name"] | cluster.FaultAction["name"];
  readonly args: ElectorAction["args"];
}

/**
 * Creates an election core with the given step function, which is the reference implementation or a mutant.
 */
export const createElectionCore = (step: StepFunction): Core<Election> => ({
  // Setting the quorum to its current value is a no-op and is not a step of the spec.
  step: (state, input) =>
    input.event.kind === "setQuorum" && input.event.quorum === state.quorum
      ? { state, action: null, output: noOutput }
      : step(state, input),
  tasks: ({ cancelAllTimers, timer, message, destination }) => ({
    cancelledTimers: cancelAllTimers ? TIMER_KINDS : [],
    timers: timer === null ? [] : [timer],
    messages: message === null || destination === null ? [] : [{ to: destination, message }],
  }),
  create: (nodeContext, { config, term }) => createElector({ ...nodeContext, term, config }),
  survivalRange: (state, disk) => {
    const { min, max } = survivingTerms(state, disk);
    const terms = min === max ? `${min}` : `${min} to ${max}`;
    return { min, max, description: `memory ${disk.memory} leaves ${state.self} term ${terms}` };
  },
  save: (disk, term) => ({ ...disk, term }),
  timer: (timer, { config }) => ({ delay: delayOf(timer, config), isRecurring: isRecurring(timer) }),
  decode: decodeMessage,
});

/** Returns the range of terms that could be on disk if the process stopped or crashed now. */
const survivingTerms = ({ term }: ElectorState, { term: oldest, memory }: ElectionDisk) => {
  const newest = Math.max(oldest, term);
  switch (memory) {
    case "durable":
      return { min: newest, max: newest };
    case "ledger":
      return { min: oldest, max: newest };
    case "volatile":
      return { min: 0, max: 0 };
  }
};

/** Returns a timer's delay in milliseconds. All delays are fixed except the random wait. */
const delayOf = (timer: TimerKind, config: ElectorConfig): Range => {
  switch (timer) {
    case "INITIAL_WAIT":
      return exactly(config.initialWaitTimeoutMs);
    case "RANDOM_WAIT":
      return { min: 0, max: config.maxRandomWaitTimeoutMs };
    case "SCOUTING_RESULT":
      return exactly(config.scoutingResultTimeoutMs);
    case "ELECTION_RESULT":
      return exactly(config.electionResultTimeoutMs);
    case "HEARTBEAT_CHECK":
      return exactly(config.heartbeatCheckPeriodMs);
    case "HEARTBEAT_BROADCAST":
      return exactly(config.heartbeatBroadcastPeriodMs);
  }
};

/** Returns whether a timer is periodic rather than one-shot. */
export const isRecurring = (timer: TimerKind): boolean =>
  timer === "HEARTBEAT_CHECK" || timer === "HEARTBEAT_BROADCAST";

const exactly = (milliseconds: number): Range => ({ min: milliseconds, max: milliseconds });

/**
 * Decodes an elector message from the network, or returns the reason it is invalid. Unknown fields are
 * errors.
 */
export const decodeMessage = (message: unknown): ElectorMessage | DecodeError => {
  if (!isObject(message)) return "malformed";
  const { kind, term } = message;
  if (typeof kind !== "string" || typeof term !== "number") return "malformed";
  if (!isKind(kind)) return "unknownKind";
  const { minTerm, flag } = MESSAGE_SCHEMAS[kind];
  if (!Number.isInteger(term) || term < minTerm || term > MAX_TERM) return "badValue";
  if (kind === "NodeStatus" && term !== 0) return "badValue";
  if (flag === null) return hasOnlyKeys(message, ["kind", "term"]) ? { kind, term } : "malformed";
  const flagValue = message[flag];
  if (typeof flagValue !== "boolean" || !hasOnlyKeys(message, ["kind", "term", flag])) return "malformed";
  return { kind, term, [flag]: flagValue };
};

/** The largest exact integer is excluded, so that a candidate can still increment its term. */
export const MAX_TERM = Number.MAX_SAFE_INTEGER - 1;

interface MessageSchema {
  readonly minTerm: number;
  readonly flag: "willVote" | "isAvailable" | null;
}

const termOnly: MessageSchema = { minTerm: 1, flag: null };

/** The minimum term and the boolean field of each message kind. */
const MESSAGE_SCHEMAS: Readonly<Record<MessageKind, MessageSchema>> = {
  ElectionProposal: termOnly,
  ElectionResponse: termOnly,
  LeaderHeartbeat: termOnly,
  HeartbeatResponse: termOnly,
  ScoutingRequest: termOnly,
  ScoutingResponse: { minTerm: 0, flag: "willVote" },
  LeadershipCession: termOnly,
  NodeStatus: { minTerm: 0, flag: "isAvailable" },
};

const isKind = (name: string): name is MessageKind => Object.hasOwn(MESSAGE_SCHEMAS, name);

/** The core of the reference elector. */
export const election = createElectionCore(referenceStep);
