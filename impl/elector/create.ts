import { noRound } from "./state.ts";
import type { ElectorState, NodeId } from "./types.ts";

/** The elector's configuration. All times are in milliseconds. */
export interface ElectorConfig {
  /** The delay between the start and the first scouting round. */
  readonly initialWaitTimeoutMs: number;
  /** The upper bound of the random wait. */
  readonly maxRandomWaitTimeoutMs: number;
  /** The duration of a scouting round. */
  readonly scoutingResultTimeoutMs: number;
  /** The duration of an election. */
  readonly electionResultTimeoutMs: number;
  readonly heartbeatBroadcastPeriodMs: number;
  readonly heartbeatCheckPeriodMs: number;
  /** The leader timeout as a multiple of the broadcast period (not of the check period). */
  readonly heartbeatMissCount: number;
  /**
   * The quorum, or 0 for a majority. It may exceed the number of nodes, in which case it is never reached.
   */
  readonly quorum: number;
  /** Used only by BlazingMQ's legacy leader synchronization, which is not implemented here. */
  readonly leaderSyncDelayMs: number;
}

/** BlazingMQ's default configuration. */
export const defaultConfig: ElectorConfig = {
  initialWaitTimeoutMs: 8000,
  maxRandomWaitTimeoutMs: 3000,
  scoutingResultTimeoutMs: 4000,
  electionResultTimeoutMs: 4000,
  heartbeatBroadcastPeriodMs: 2000,
  heartbeatCheckPeriodMs: 1000,
  heartbeatMissCount: 10,
  quorum: 0,
  leaderSyncDelayMs: 80000,
};

/** Adapts a configuration to the cluster size. A single node waits neither before scouting nor for votes. */
export const configFor = (nodeCount: number, config: ElectorConfig = defaultConfig): ElectorConfig =>
  nodeCount === 1 ? { ...config, initialWaitTimeoutMs: 0, electionResultTimeoutMs: 0 } : config;

/** Returns how long a leader may be silent before a follower considers it dead. */
const leaderInactivityInterval = (config: ElectorConfig): number =>
  config.heartbeatMissCount * config.heartbeatBroadcastPeriodMs;

interface ElectorOptions {
  readonly self: NodeId;
  /** All configured nodes, including this one. */
  readonly nodes: readonly NodeId[];
  /** The term of the last ledger record, or 0 for an empty ledger. */
  readonly term?: number;
  /** Overrides `config.quorum`. A quorum of 0 means a majority. */
  readonly quorum?: number;
  readonly config?: ElectorConfig;
}

/** Creates a Dormant elector in its initial state, before start(). */
// tla: Init
export const createElector = ({
  self,
  nodes,
  term = 0,
  config = defaultConfig,
  quorum = config.quorum,
}: ElectorOptions): ElectorState => ({
  self,
  nodes,
  role: "Dormant",
  reason: "NONE",
  term,
  leaderId: null,
  tentativeLeaderId: null,
  supporters: [],
  scouting: noRound,
  lastLeaderHeartbeat: 0,
  leaderInactivityInterval: leaderInactivityInterval(config),
  quorum,
  age: 0,
});

/** A reason why start() would fail. */
interface StartProblem {
  readonly code: "ALREADY_STARTED" | "INVALID_NODE_ID" | "DUPLICATE_NODE_ID" | "SELF_NOT_CONFIGURED";
  readonly message: string;
}

/**
 * Returns the problems that prevent this elector from starting. The list is empty if start() would succeed.
 */
export const startProblems = (state: ElectorState): readonly StartProblem[] => [
  ...checkNotStarted(state),
  ...checkIdsValid(state),
  ...checkIdsUnique(state),
  ...checkSelfConfigured(state),
];

/**
 * Returns whether a quorum is a non-negative integer. 0 means a majority, and values above the cluster size
 * are allowed.
 */
export const isValidQuorum = (quorum: number): boolean => Number.isSafeInteger(quorum) && quorum >= 0;

const checkNotStarted = ({ self, role }: ElectorState): readonly StartProblem[] =>
  role === "Dormant" ? [] : [{ code: "ALREADY_STARTED", message: `${self} is already started (${role})` }];

const checkIdsValid = ({ nodes }: ElectorState): readonly StartProblem[] =>
  nodes.includes("") ? [{ code: "INVALID_NODE_ID", message: "a node id is empty" }] : [];

const checkIdsUnique = ({ nodes }: ElectorState): readonly StartProblem[] => {
  const duplicates = nodes.filter((node, index) => nodes.indexOf(node) !== index);
  return [...new Set(duplicates)].map((node) => ({
    code: "DUPLICATE_NODE_ID",
    message: `node id ${node} is configured more than once`,
  }));
};

const checkSelfConfigured = ({ self, nodes }: ElectorState): readonly StartProblem[] =>
  nodes.includes(self)
    ? []
    : [{ code: "SELF_NOT_CONFIGURED", message: `${self} is not among the configured nodes` }];
