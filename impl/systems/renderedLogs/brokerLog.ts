import { type Broker, type BrokerState, isElectorMessage } from "../../broker/core.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { ElectorConfig } from "../../elector/create.ts";
import type { ElectorState } from "../../elector/types.ts";
import { hashKey, lsnText, brokerName, nodeNumber, peerText } from "./notation.ts";
import { electorLines } from "./electorLines.ts";
import { fsmLine, ledgerLines } from "./ledgerLines.ts";

/** One step of a broker, which consists of an elector and a ledger. */
export interface BrokerStep {
  readonly action: Broker["action"];
  readonly before: BrokerState;
  readonly after: BrokerState;
  /** The message that the step received. */
  readonly message: Broker["message"] | undefined;
  readonly config: ElectorConfig;
  /** Milliseconds since the epoch. */
  readonly at: number;
}

interface BrokerLog {
  /** Logs the first lines of a new process. */
  readonly start: (step: Pick<BrokerStep, "after" | "config" | "at">) => void;
  /** Logs a new connection to a peer. */
  readonly connect: (peer: NodeId, at: number) => void;
  readonly logStep: (step: BrokerStep) => void;
}

interface BrokerLogOptions {
  readonly nodes: readonly NodeId[];
  readonly self: NodeId;
  /** Returns the id of the next process. */
  readonly nextPid: () => number;
  /** Formats a timestamp as brokers do. No two lines get the same timestamp. */
  readonly formatTimestamp: (at: number) => string;
  readonly write: (line: string) => void;
}

/**
 * Creates a formatter for strictly increasing microsecond timestamps, so that the lines sort in the order of
 * the run.
 */
export const createTimestamper = (): ((at: number) => string) => {
  let last = 0;
  return (at) => {
    last = Math.max(last + 1, Math.round(at * 1000));
    const micros = String(last % 1000).padStart(3, "0");
    return `${new Date(Math.floor(last / 1000)).toISOString().slice(0, -1)}${micros}Z`;
  };
};

const CLUSTER = "demo";

/** Creates the log writer of one node, shared by all of its incarnations. */
export const createBrokerLog = (options: BrokerLogOptions): BrokerLog => {
  const { nodes, self, nextPid, formatTimestamp, write } = options;
  const membership = { nodes };
  let pid = 0;
  /** The last announced state, which brokers log as the old state of the next change. */
  let announcedState: ElectorState | undefined;
  const rollovers = createRolloverTracker(self);
  const writeLines = (at: number, lines: readonly string[]): void => {
    for (const line of lines) write(`${formatTimestamp(at)} ${pid} (${THREAD_ID_OFFSET + pid}) ${line}`);
  };
  const announce = (state: ElectorState): string => {
    const old = announcedState ?? { ...state, role: "Dormant" };
    announcedState = state;
    return orchestratorLine(
      130,
      `ElectorStateChangeCb ${changeText("new", state)}, ${changeText("old", old)}`,
    );
  };
  const connect = (peer: NodeId, at: number): void => {
    const address = `127.0.0.1~localhost:${30_000 + nodeNumber(membership, peer)}`;
    writeLines(at, [
      `INFO MQBNET.CHANNEL mqbnet_channel.cpp:342 Connected ${brokerName(membership, peer)} - ${address}`,
      connectionLine(peerText(membership, peer), "available"),
    ]);
  };
  const start: BrokerLog["start"] = ({ after, config, at }) => {
    pid = nextPid();
    announcedState = undefined;
    writeLines(at, [
      ...startupLines(after, config),
      announce(after.elector),
      fsmLine("RST_UNKNOWN", "UNKNOWN", "UNKNOWN"),
    ]);
  };
  return {
    start,
    connect,
    logStep: (step) => {
      const { action, before, after, at } = step;
      if (action.ledger.some((substep) => substep.action.name === "Start")) {
        start(step);
        return;
      }
      if (action.name === "ApplyNodeAvailable" && action.args.j !== undefined) connect(action.args.j, at);
      if (action.ledger.some((substep) => substep.action.name === "Rollover")) rollovers.request();
      const { ownLines, leaderChangeLines } = ledgerStepLines(step);
      const isChanged = after.elector.age !== before.elector.age;
      writeLines(at, [
        ...externalInputLines(step),
        ...rollovers.insertInto(ownLines),
        ...electorStepLines(step),
        ...(isChanged ? [announce(after.elector)] : []),
        ...rollovers.insertInto(leaderChangeLines),
      ]);
    },
  };
};

/** Tracks pending rollovers. A broker starts a new ledger file when it writes the next record. */
const createRolloverTracker = (self: NodeId) => {
  let count = 0;
  let isDue = false;
  return {
    request: (): void => {
      isDue = true;
    },
    insertInto: (lines: readonly string[]): readonly string[] => {
      const sendIndex = lines.findIndex((line) => line.includes(" Broadcasted "));
      const receiveIndex = lines.findIndex((line) => RECEIVED_RECORD.test(line));
      const index = receiveIndex >= 0 ? receiveIndex + 1 : sendIndex;
      if (!isDue || index < 0) return lines;
      isDue = false;
      count += 1;
      return lines.toSpliced(index, 0, rolloverLine(self, count));
    },
  };
};

/** The offset that turns a process id into a plausible thread id. */
const THREAD_ID_OFFSET = 140_000_000_000_000;

const RECEIVED_RECORD = / Applying cluster message with type = (?:SNAPSHOT|UPDATE|COMMIT) /;

const orchestratorLine = (sourceLine: number, text: string): string =>
  `INFO MQBBLP.CLUSTERORCHESTRATOR mqbblp_clusterorchestrator.cpp:${sourceLine} Cluster (${CLUSTER}): ${text}`;

const connectionLine = (peer: string, status: string): string =>
  orchestratorLine(1174, `received node state change notification for node ${peer}. Status: ${status}`);

const rolloverLine = (self: NodeId, count: number): string => {
  const [old, next] = [count - 1, count].map((number) => hashKey(`${self} ${number}`));
  return `INFO MQBC.INCORECLUSTERSTATELEDGER mqbc_incoreclusterstateledger.cpp:258 IncoreClusterStateLedger (cluster: ${CLUSTER}): Rolling over from log with logId [${old}] to new log with logId [${next}]`;
};

/** Formats a state as `new state: LEADER, new code: NONE, new leaderNodeId: 1, new term: 1`. */
const changeText = (which: "new" | "old", state: ElectorState): string => {
  const code = which === "new" ? `, new code: ${state.reason}` : "";
  return `${which} state: ${state.role.toUpperCase()}${code}, ${which} leaderNodeId: ${nodeNumber(state, state.leaderId)}, ${which} term: ${state.term}`;
};

const startupLines = ({ elector, ledger }: BrokerState, config: ElectorConfig): readonly string[] => {
  const { nodes, self } = elector;
  const members = nodes.map((node) => {
    const nodeId = nodeNumber(elector, node);
    const endpoint = `endpoint = "tcp://127.0.0.1:${30_000 + nodeId}"`;
    return `[ id = ${nodeId} name = "${brokerName(elector, node)}" dataCenter = "dc" transport = [ tcp = [ ${endpoint} ] ] ]`;
  });
  const settings = Object.entries(config).map(([name, value]) => `${name} = ${value}`);
  return [
    `INFO MQBNET.TRANSPORTMANAGER mqbnet_transportmanager.cpp:494 Creating new cluster '${CLUSTER}' (selfNodeId: ${nodeNumber(elector, self)}), using mode 1 and config: [${members.join(", ")}]`,
    orchestratorLine(679, `Latest LSN fetched from the cluster state ledger: ${lsnText(ledger.log.lsn)}`),
    `INFO MQBNET.ELECTOR mqbnet_elector.cpp:2311 Elector Configuration: [ ${settings.join(" ")} ]`,
  ];
};

/** Returns the lines for external inputs other than messages. */
const externalInputLines = ({ action, before }: BrokerStep): readonly string[] => {
  const { name, args } = action;
  if (name === "ApplyNodeUnavailable" && args.j !== undefined)
    return [connectionLine(peerText(before.elector, args.j), "unavailable")];
  const quorum = [action.elector, ...action.ledger.map((substep) => substep.action)].find(
    (substep) => substep?.name === "SetQuorum",
  )?.args.quorum;
  return quorum === undefined
    ? []
    : [
        `INFO MQBA.APPLICATION mqba_application.cpp:906 Received command 'CLUSTERS CLUSTER ${CLUSTER} STATE ELECTOR SET quorum ${quorum}' [source: MTRAP]`,
      ];
};

const electorStepLines = ({ action, before, after, message }: BrokerStep): readonly string[] =>
  action.elector === null
    ? []
    : electorLines({
        action: action.elector,
        before: before.elector,
        after: after.elector,
        message: message !== undefined && isElectorMessage(message) ? message : undefined,
      });

/**
 * Returns the lines for the ledger's own steps (`ownLines`) and for the steps caused by an elector state change
 * (`leaderChangeLines`).
 */
const ledgerStepLines = ({ action, before, message }: BrokerStep) => {
  const ownLines: string[] = [];
  const leaderChangeLines: string[] = [];
  let last = before.ledger;
  for (const { action: ledgerAction, state } of action.ledger) {
    const isLeaderChange =
      ledgerAction.name === "Lead" || ledgerAction.name === "Follow" || ledgerAction.name === "NoLeader";
    const ledgerMessage = message === undefined || isElectorMessage(message) ? undefined : message;
    const step = {
      action: ledgerAction,
      before: last,
      after: state,
      message: ledgerMessage,
      cluster: CLUSTER,
    };
    (isLeaderChange ? leaderChangeLines : ownLines).push(...ledgerLines(step));
    last = state;
  }
  return { ownLines, leaderChangeLines };
};
