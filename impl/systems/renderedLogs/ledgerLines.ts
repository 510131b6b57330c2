import { recordsAfter } from "../../ledger/log.ts";
import type { NodeId } from "../../cluster/core.ts";
import type {
  Advisory,
  ExitReason,
  LedgerAction,
  LedgerMessage,
  LedgerRecord,
  LedgerState,
  Lsn,
} from "../../ledger/types.ts";
import { ackText, advisoryText, commitText, lsnText, peerText, pendingAdvisory } from "./notation.ts";

/** One step of a ledger. */
export interface LedgerStep {
  readonly action: LedgerAction;
  readonly before: LedgerState;
  readonly after: LedgerState;
  readonly message: LedgerMessage | undefined;
  /** The name of the cluster. */
  readonly cluster: string;
}

/**
 * Returns the lines that the state machine and the ledger log for a step. The source line numbers come from
 * real logs, or are approximate.
 */
export const ledgerLines = (step: LedgerStep): readonly string[] => {
  const { action, before, after, message } = step;
  const { j } = action.args;
  if (before.fsm === "STOPPED") return [];
  if (isExitState(after.fsm)) return EXIT_LINES[after.fsm](step);
  if (j !== undefined && message !== undefined) return messageLines(step, j, message);
  return LOCAL_STEP_LINES[action.name]?.(step) ?? [];
};

type Lines = (step: LedgerStep) => readonly string[];

/**
 * The lines for actions that no message triggers. The state machine is not notified of a direct change from
 * one leader to another.
 */
const LOCAL_STEP_LINES: Readonly<Partial<Record<LedgerAction["name"], Lines>>> = {
  NoLeader: ({ before }) => [fsmLine("RST_UNKNOWN", before.fsm, "UNKNOWN")],
  Lead: (step) =>
    step.before.leader === null
      ? [
          fsmLine("SLCT_LDR", step.before.fsm, "LDR_HEALING_STG1"),
          ...sourceSelectionLines(step, "LDR_HEALING_STG1"),
        ]
      : [],
  Follow: ({ before }) => (before.leader === null ? [fsmLine("SLCT_FOL", before.fsm, "FOL_WAITING")] : []),
  Stop: ({ before }) => [fsmLine("STOP_NODE", before.fsm, "STOPPED")],
  RequestTimeout: (step) => timeoutLines(step),
  WatchdogTimeout: (step) => watchdogLines(step),
  AssignQueue: (step) => broadcastLines(step, step.before.fsm),
  UpdateQueue: (step) => broadcastLines(step, step.before.fsm),
  UnassignQueue: (step) => broadcastLines(step, step.before.fsm),
  SetQuorum: (step) => broadcastLines(step, step.before.fsm),
  ApplyNodeUnavailable: (step) => broadcastLines(step, step.before.fsm),
};

export const fsmLine = (event: string, from: string, to: string): string =>
  `INFO MQBC.CLUSTERFSM mqbc_clusterfsm.cpp:65 Cluster FSM on Event '${event}', transition: State '${from}' =>  State '${to}'`;

const managerLine = (sourceLine: number, text: string, severity = "INFO"): string =>
  `${severity} MQBC.CLUSTERSTATEMANAGER mqbc_clusterstatemanager.cpp:${sourceLine} ${text}`;

const ledgerLine = (sourceLine: number, text: string, severity = "INFO"): string =>
  `${severity} MQBC.INCORECLUSTERSTATELEDGER mqbc_incoreclusterstateledger.cpp:${sourceLine} ${text}`;

const messageLines = (step: LedgerStep, j: NodeId, message: LedgerMessage): readonly string[] => {
  const { before, cluster } = step;
  const { fsm } = before;
  const peer = peerText(before, j);
  const dropsRecords = before.leader !== before.self && before.leader !== j;
  const receivedLine = (sourceLine: number, description: string): string =>
    managerLine(sourceLine, `Cluster (${cluster}): Received ${description}`);
  switch (message.kind) {
    case "LsnRequest":
      return [
        receivedLine(1891, `Follower LSN Request: ${requestText("followerLSNRequest = ")} from ${peer}`),
        fsmLine("FOL_LSN_RQST", fsm, fsm),
      ];
    case "StateRequest":
      return [
        receivedLine(
          1917,
          `follower cluster state request: ${requestText("followerClusterStateRequest = ")} from ${peer}`,
        ),
        fsmLine("FOL_CSL_RQST", fsm, fsm),
      ];
    case "RegistrationRequest":
      return [
        receivedLine(
          1943,
          `Registration Request: ${requestText(`registrationRequest = [ sequenceNumber = ${lsnText(message.lsn)} ]`)} from ${peer}`,
        ),
        fsmLine("REGISTRATION_RQST", fsm, fsm),
        ...sourceSelectionLines(step, fsm),
      ];
    // A node that has canceled a request does not log its response.
    case "RegistrationResponse":
      return message.session === before.session
        ? [
            receivedLine(1556, `registration response from ${peer} for request with rId = 1`),
            fsmLine("REGISTRATION_RSPN", fsm, step.after.fsm),
          ]
        : [];
    case "LsnResponse":
    case "StateResponse":
      return message.session === before.session ? responseLines(step, peer, message) : [];
    case "Ack":
      return dropsRecords ? [droppedLine(step, peer)] : ackLines(step, peer, message.lsn);
    case "Snapshot":
    case "Update":
    case "Commit":
      return dropsRecords ? [droppedLine(step, peer)] : recordLines(step, j, message);
  }
};

const requestText = (description: string): string =>
  `[ rId = 1 choice = [ clusterMessage = [ choice = [ clusterStateFSMMessage = [ choice = [ ${description} ] ] ] ] ] ]`;

type StateMachineResponse = Extract<LedgerMessage, { kind: "LsnResponse" | "StateResponse" }>;

const responseLines = (step: LedgerStep, peer: string, message: StateMachineResponse): readonly string[] => {
  const { before, cluster } = step;
  const { fsm } = before;
  const prefix = `Cluster (${cluster}): Received`;
  const isLsnResponse = message.kind === "LsnResponse";
  const [description, event] = isLsnResponse ? ["LSN", "FOL_LSN_RSPN"] : ["cluster state", "FOL_CSL_RSPN"];
  if (!message.ok)
    return [
      managerLine(
        1473,
        `${prefix} failed follower ${description} response [ rId = 1 choice = [ status = [ category = E_REFUSED code = -206 message = "Not a follower" ] ] ] from ${peer}. Skipping this node's response.`,
        "WARN",
      ),
      fsmLine(`FAIL_${event}`, fsm, fsm),
      ...(isLsnResponse ? [] : sourceSelectionLines(step, fsm)),
    ];
  const field = isLsnResponse ? "followerLSNResponse" : "followerClusterStateResponse";
  const content = requestText(`${field} = [ sequenceNumber = ${lsnText(message.lsn)} ]`);
  return [
    managerLine(1490, `${prefix} follower ${description} response ${content} from ${peer}`),
    fsmLine(event, fsm, isLsnResponse ? fsm : "LDR_HEALING_STG3"),
    ...(isLsnResponse ? sourceSelectionLines(step, fsm) : broadcastLines(step, "LDR_HEALING_STG3")),
  ];
};

/**
 * Returns the lines for choosing the source state. Once a leader knows enough LSNs, it uses its own state or
 * requests the state of the follower with the highest LSN.
 */
const sourceSelectionLines = (step: LedgerStep, from: string): readonly string[] => {
  const { after, before } = step;
  const isHealing = from === "LDR_HEALING_STG1" || from === "LDR_HEALING_STG2";
  const quorumLine = fsmLine("QUORUM_LSN", from, from);
  if (isHealing && after.fsm === "LDR_HEALING_STG2" && after.source !== before.source)
    return [quorumLine, fsmLine("FOL_HIGHEST_LSN", from, "LDR_HEALING_STG2")];
  if (from === "LDR_HEALING_STG2" && after.fsm === "LDR_HEALING_STG1")
    return [fsmLine("LOST_QUORUM_LSN", from, after.fsm)];
  if (after.log === before.log) return [];
  return isHealing
    ? [
        quorumLine,
        fsmLine("SELF_HIGHEST_LSN", from, "LDR_HEALING_STG3"),
        ...broadcastLines(step, "LDR_HEALING_STG3"),
      ]
    : broadcastLines(step, from);
};

/** Returns the lines for the records that a leader wrote in this step, all of which it also broadcasts. */
const broadcastLines = (step: LedgerStep, from: string): readonly string[] => {
  const { before, after } = step;
  let fsm = from;
  return recordsAfter(before.log, after.log).records.flatMap((record) => {
    if (record.kind !== "Commit")
      return [
        ledgerLine(
          549,
          `Broadcasted message '${advisoryText(record.lsn, record.advisory, before)}' to all cluster nodes`,
        ),
      ];
    const { lsn, committed } = record;
    const next = fsm === "LDR_HEALING_STG3" ? "LDR_HEALED" : fsm;
    const lines = [
      ledgerLine(674, `Broadcasted commit message '${commitText(lsn, committed)}' to all cluster nodes`),
      ...commitLines(step, committed, [fsm, next]),
    ];
    fsm = next;
    return lines;
  });
};

/** Returns the lines of the commit callback. */
const commitLines = (
  step: LedgerStep,
  committed: Lsn,
  [from, to]: readonly [from: string, to: string],
): readonly string[] => {
  const { before, cluster } = step;
  const advisory = pendingAdvisory(before, committed) ?? findNewAdvisory(step, committed);
  const text = advisory === undefined ? "" : advisoryText(committed, advisory, before);
  return [
    managerLine(
      1318,
      `Cluster (${cluster}): Committed advisory: [ rId = NULL choice = [ clusterMessage = ${text} ] ], with status 'SUCCESS'`,
    ),
    fsmLine("CSL_CMT_SUCCESS", from, to),
  ];
};

/**
 * Finds an advisory that this step wrote. With a quorum of 1, a record is committed in the step that writes
 * it.
 */
const findNewAdvisory = ({ before, after }: LedgerStep, lsn: Lsn): Advisory | undefined => {
  const record = recordsAfter(before.log, after.log).records.find((candidate) => candidate.lsn === lsn);
  return record === undefined || record.kind === "Commit" ? undefined : record.advisory;
};

const ledgerPrefix = ({ cluster }: LedgerStep): string => `IncoreClusterStateLedger (cluster: ${cluster}):`;

const droppedLine = (step: LedgerStep, peer: string): string =>
  ledgerLine(
    943,
    `${ledgerPrefix(step)} Ignoring cluster state record event from '${peer}'. Reason: Source node is not the leader.`,
    "ERROR",
  );

/** Returns the lines for an acknowledgement, which counts only while its record is uncommitted. */
const ackLines = (step: LedgerStep, peer: string, lsn: Lsn): readonly string[] => {
  const { before } = step;
  const prefix = ledgerPrefix(step);
  if (before.leader !== before.self || pendingAdvisory(before, lsn) === undefined)
    return [
      ledgerLine(
        1037,
        `${prefix} Ignoring cluster state record ack with LSN = ${lsnText(lsn)} from '${peer}', as quorum of acks has already been reached.`,
      ),
    ];
  return [
    ledgerLine(
      1114,
      `${prefix} Applying cluster message with type = ACK and LSN = ${lsnText(lsn)} from '${peer}': ${ackText(lsn)}`,
    ),
    ...broadcastLines(step, before.fsm),
  ];
};

/** Returns the lines for a record that a leader receives, or that a follower receives from its leader. */
const recordLines = (step: LedgerStep, j: NodeId, record: LedgerRecord): readonly string[] => {
  const { before, after } = step;
  const prefix = ledgerPrefix(step);
  const peer = peerText(before, j);
  const lsn = lsnText(record.lsn);
  const type = record.kind.toUpperCase();
  if (before.leader !== j)
    return [
      ledgerLine(
        1022,
        `${prefix} Ignoring cluster state record event with LSN = ${lsn} from '${peer}'. Reason: Leader should only receive Acks, but we received record of type: ${type}`,
        "ERROR",
      ),
    ];
  // Rule F3: an update that arrives before the first snapshot of its term is ignored, and so is its commit.
  if (record.kind === "Update" && before.snapshotTerm !== record.lsn[0])
    return [
      ledgerLine(
        1084,
        `${prefix} Ignoring e_UPDATE record with LSN = ${lsn} from '${peer}' because self follower has not applied a snapshot for term ${record.lsn[0]}.`,
        "WARN",
      ),
    ];
  const content =
    record.kind === "Commit"
      ? commitText(record.lsn, record.committed)
      : advisoryText(record.lsn, record.advisory, before);
  const applyLine = ledgerLine(
    1114,
    `${prefix} Applying cluster message with type = ${type} and LSN = ${lsn} from '${peer}': ${content}`,
  );
  if (record.kind === "Commit" && after.gated.length < before.gated.length)
    return [
      applyLine,
      ledgerLine(
        625,
        `${prefix} Ignoring 'LeaderAdvisoryCommit': [ sequenceNumber = ${lsn} sequenceNumberCommitted = ${lsnText(record.committed)} ]. Reason: it commits an e_UPDATE that was ignored while self follower was not healed.`,
      ),
    ];
  if (after.log === before.log)
    return [
      applyLine,
      ledgerLine(
        1249,
        `${prefix} Failed to apply record from '${peer}' [LSN: ${lsn}, self LSN: ${lsnText(before.lsn)}]. rc: -36`,
        "WARN",
      ),
    ];
  return record.kind === "Commit"
    ? [applyLine, ...commitLines(step, record.committed, [before.fsm, after.fsm])]
    : [applyLine];
};

/** Returns the lines for a request that timed out. */
const timeoutLines = (step: LedgerStep): readonly string[] => {
  const { before, after, cluster } = step;
  const { fsm, leader, source } = before;
  const prefix = `Cluster (${cluster}): Received failed`;
  if (fsm === "FOL_WAITING")
    return [
      managerLine(
        1560,
        `${prefix} registration response from ${peerText(before, leader ?? "")} for request with rId = 1, rc = TIMEOUT`,
        "WARN",
      ),
      fsmLine("FAIL_REGISTRATION_RSPN", fsm, after.fsm),
    ];
  return [
    managerLine(
      1473,
      `${prefix} follower cluster state response [ rId = 1 choice = [ status = [ category = E_TIMEOUT code = -5 message = "The request timedout" ] ] ] from ${peerText(before, source ?? "")}.`,
      "WARN",
    ),
    fsmLine("FAIL_FOL_CSL_RSPN", fsm, fsm),
    ...sourceSelectionLines(step, fsm),
  ];
};

const watchdogLine = (cluster: string, retries: number): string =>
  managerLine(
    1436,
    `ALARM [RECOVERY] Cluster (${cluster}): Watchdog triggered because cluster startup healing sequence was not completed in the configured time of 300 seconds. Retries remaining: ${retries} of 1`,
    "ERROR",
  );

/** Returns the lines for the watchdog restarting the healing sequence. */
const watchdogLines = (step: LedgerStep): readonly string[] => {
  const { fsm } = step.before;
  const isLeader = fsm.startsWith("LDR_");
  const [event, initialState] = isLeader
    ? ["REAPPLY_LDR", "LDR_HEALING_STG1"]
    : ["REAPPLY_FOL", "FOL_WAITING"];
  return [
    watchdogLine(step.cluster, 1),
    fsmLine("WATCHDOG", fsm, fsm),
    fsmLine(event, fsm, "UNKNOWN"),
    fsmLine(event, "UNKNOWN", initialState),
    ...(isLeader ? sourceSelectionLines(step, initialState) : []),
  ];
};

const exitLine = (reason: string): string =>
  `ERROR MQBU.EXIT mqbu_exit.cpp:123 #EXIT Terminating BMQBRKR with error '${reason}'`;

/**
 * The lines of a broker that terminates itself. Only the reason survives, because its other recent lines are
 * lost.
 */
const EXIT_LINES: Readonly<Record<ExitReason, Lines>> = {
  UNEXPECTED_COMMIT: ({ before, cluster }) => [
    managerLine(
      1342,
      `ALARM [CLUSTER_STATE] Cluster (${cluster}): Cluster FSM received unexpected event: CSL_CMT_SUCCESS while in ${before.fsm} state, aborting.`,
      "ERROR",
    ),
  ],
  DEPOSED: ({ cluster }) => [
    ledgerLine(
      1172,
      `ALARM [CLUSTER] Cluster (${cluster}): self node views self as active/available primary, but a different node is proposed as primary in the partition/primary mapping. This downgrade from primary to replica is currently not supported, and self node will exit.`,
      "ERROR",
    ),
    exitLine("UNSUPPORTED_SCENARIO"),
  ],
  SOURCE_GONE: ({ cluster }) => [
    managerLine(880, `Cluster (${cluster}): Failed to send follower cluster state request`, "ERROR"),
  ],
  UNEXPECTED_TERM: () => [
    managerLine(890, "Assertion failed: latestLSN.electorTerm() < electorTerm", "FATAL"),
  ],
  NEVER_HEALED: ({ cluster }) => [watchdogLine(cluster, 0), exitLine("RECOVERY_FAILURE")],
};

const isExitState = (fsm: LedgerState["fsm"]): fsm is ExitReason => Object.hasOwn(EXIT_LINES, fsm);
