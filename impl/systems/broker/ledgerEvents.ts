import type { LogEvent, RunEvent } from "tla-conformance";
import type { Cluster, TimedLine } from "./cluster.ts";
import { markLateConnections } from "./lateConnections.ts";
import { finalSteps, possibleLosses } from "./ledgerEndings.ts";
import {
  isSnapshot,
  logAfter,
  lsnKey,
  nextMessage,
  nodeState,
  partial,
  tuple,
  type ValueSettings,
} from "./ledgerValues.ts";
import type { Lsn, LogEntry } from "./logEntry.ts";
import { findLsnBatches, isLsnResponseTransition, type LsnBatch } from "./lsnBatches.ts";
import type { Protocol } from "./protocolVersion.ts";
import {
  toRunEvents,
  monotonicLines,
  loggedQuorums,
  addSourceLine,
  loggedTerms,
  mergePartialStates,
  dropRedundantQuorums,
  type Step,
} from "./steps.ts";
import { insertStatusSteps } from "./statusSteps.ts";
import { markUnwrittenRecords } from "./unwrittenRecords.ts";

/** A replication step to which later log lines may add information. */
interface PartialStep {
  event: { -readonly [Field in keyof LogEvent]: LogEvent[Field] };
  sends: string[];
  readonly receives?: Step["receives"];
}

type LocatedStep = PartialStep & { readonly source: TimedLine };

type Message = Extract<LogEntry, { kind: "message" }>;

/** Converts the cluster state entries in the brokers' logs to events of `spec/ledger`. */
export const ledgerEvents = (cluster: Cluster, protocol: Protocol): readonly RunEvent[] => {
  const lines = cluster.brokers.flatMap(({ incarnations }) =>
    incarnations.flatMap((incarnation) => incarnation.lines),
  );
  const advisories = lines.flatMap(({ entry }) => ("advisory" in entry ? (entry.advisory ?? []) : []));
  // Apps are included only if a queue's apps change, because TLC would otherwise enumerate all sets of apps.
  const hasQueueUpdates = advisories.some(({ type }) => type === "queueUpdateAdvisory");
  const constants = {
    Protocol: protocol,
    App: new Set(
      hasQueueUpdates ? advisories.flatMap(({ queues }) => queues.flatMap(({ apps }) => apps)) : [],
    ),
    Server: new Set(cluster.nodes.keys()),
    Queue: new Set(advisories.flatMap(({ queues }) => queues.map(({ uri }) => uri))),
    Terms: loggedTerms(lines),
    Losses: possibleLosses(cluster),
    QuorumChoices: loggedQuorums(lines),
    Partition: new Set(advisories.flatMap(({ partitions }) => partitions.map(({ id }) => id))),
  };
  const primaries = new Set(advisories.flatMap(({ partitions }) => partitions.map(({ primary }) => primary)));
  const settings = {
    nobody: cluster.nodes.has(0) ? -1 : 0,
    knowsAllQueues: advisories.every((advisory) => isSnapshot(advisory) || advisory.queues.length < 2),
  };
  return toRunEvents(cluster.brokers, constants, (i, incarnation, next) => {
    const ownLines = monotonicLines(markUnwrittenRecords(dropRedundantQuorums(incarnation, 0)));
    const steps = insertStatusSteps(
      i,
      toSteps(i, ownLines, settings, protocol === "0.95" ? findLsnBatches(ownLines) : undefined),
      { ...incarnation, lines: ownLines },
      primaries,
    );
    return [...markLateConnections(i, steps, ownLines, cluster), ...finalSteps(i, incarnation, next)];
  });
};

/** `batches` is undefined if the protocol handles LSN responses one by one. */
const toSteps = (
  i: number,
  lines: readonly TimedLine[],
  settings: ValueSettings,
  batches: ReadonlyMap<TimedLine, LsnBatch> | undefined,
): readonly Step[] => {
  const steps: LocatedStep[] = [];
  /** Steps without effects that are logged in the middle of another step, and follow it. */
  const deferred: LocatedStep[] = [];
  let message: Message | undefined;
  let previous: LastTransition = { fsm: "UNKNOWN" };
  let committed: Lsn | undefined;
  let log: Lsn | undefined;
  let rolloverLine: TimedLine | undefined;
  for (const line of lines) {
    const { entry } = line;
    if (entry.kind === "nodeStatus" || entry.kind === "primaryStatus") continue;
    if (entry.kind === "message") message = entry;
    if (entry.kind === "latestLsn") log = entry.lsn;
    if (entry.kind === "rollover") {
      rolloverLine = line;
      continue;
    }
    if ("advisory" in entry && entry.kind !== "advisoryCommitted")
      committed = entry.kind === "record" && entry.isIgnored ? undefined : entry.advisory?.committed;
    const context = { message, log, committed, last: steps.at(-1), settings };
    const { step, passiveStep } =
      batches !== undefined && isLsnResponseTransition(entry)
        ? lsnBatchSteps(i, entry, batches.get(line))
        : { step: toStep(i, entry, context), passiveStep: undefined };
    if (passiveStep !== undefined) deferred.push({ ...passiveStep, source: line });
    if (step !== undefined) steps.push(...deferred.splice(0));
    // The rollover precedes the step that writes to the new file: either the previous step or the one this
    // line starts.
    if (rolloverLine !== undefined && steps.length > 0) {
      const rollover = { event: { action: "Rollover", args: { i } }, sends: [], source: rolloverLine };
      steps.splice(step === undefined ? -1 : steps.length, 0, rollover);
    }
    rolloverLine = undefined;
    if (step !== undefined) steps.push(...lsnMismatchSteps(i, entry, line), { ...step, source: line });
    else {
      if (EFFECT_KINDS.has(entry.kind)) addSourceLine(context.last, line);
      const conflict = mergeEffect(i, entry, context);
      if (conflict !== undefined) steps.splice(-1, 0, { event: conflict, sends: [], source: line });
    }
    if (entry.kind !== "fsm") continue;
    checkContinuity(i, steps, previous, entry.from);
    previous = { fsm: entry.to, owner: steps.at(-1) };
    message = undefined;
  }
  return [...withOpenEnd(i, steps, lines.at(-1)?.entry), ...deferred];
};

/** The state after a transition, and the step to which the transition belongs. */
interface LastTransition {
  readonly fsm: string;
  readonly owner?: LocatedStep;
}

/**
 * If a transition does not start where the previous one has ended, compares its start with the state of the spec. If
 * both belong to one step, compares that end too, and at most one of the two can match.
 */
const checkContinuity = (i: number, steps: LocatedStep[], previous: LastTransition, from: string): void => {
  const owner = steps.at(-1);
  if (from === previous.fsm || owner === undefined) return;
  owner.event.before = { ...owner.event.before, ...nodeState(i, { fsm: from }) };
  if (owner === previous.owner)
    steps.splice(-1, 0, {
      event: { before: nodeState(i, { fsm: previous.fsm }) },
      sends: [],
      source: owner.source,
    });
};

/** A log may end in the middle of the step in which a leader reaches its quorum of LSNs, and so leaves STG1. */
const withOpenEnd = (
  i: number,
  steps: readonly LocatedStep[],
  lastEntry: LogEntry | undefined,
): readonly LocatedStep[] => {
  const last = steps.at(-1);
  if (last !== undefined && lastEntry?.kind === "fsm" && lastEntry.to === "LDR_HEALING_STG1")
    addNodeState(i, last, { fsm: { "#noneOf": ["UNKNOWN", "FOL_WAITING", "FOL_HEALING", "FOL_HEALED"] } });
  return steps;
};

/**
 * A batch has effects only if it brings LSNs to a leader that collects them. Any other batch must not take the effects
 * of the step that has completed it, such as the new primaries after a disconnect.
 */
const lsnBatchSteps = (
  i: number,
  { event, from, to }: Extract<LogEntry, { kind: "fsm" }>,
  outcomes: LsnBatch | undefined,
): { readonly step?: PartialStep; readonly passiveStep?: PartialStep } => {
  if (outcomes === undefined) return {};
  return event === "FOL_LSN_RSPN" && from === "LDR_HEALING_STG1"
    ? { step: createStep(i, "ApplyLsnBatch", { outcomes }, { fsm: to }) }
    : { passiveStep: createStep(i, "ApplyLsnBatch", { outcomes }) };
};

/**
 * A log line about a record contains its LSN twice. Returns an extra step that exposes a mismatch between the
 * two.
 */
const lsnMismatchSteps = (i: number, entry: LogEntry, line: TimedLine): readonly LocatedStep[] =>
  entry.kind !== "record" || entry.advisory === null || lsnKey(entry.advisory.lsn) === lsnKey(entry.lsn)
    ? []
    : [
        {
          event: { before: nextMessage(i, entry.from, { lsn: entry.advisory.lsn }) },
          sends: [],
          source: line,
        },
      ];

const EFFECT_KINDS: ReadonlySet<string> = new Set([
  "recordNotApplied",
  "ackNotSent",
  "fsm",
  "advisoryBroadcast",
] satisfies LogEntry["kind"][]);

/**
 * Merges a later log entry into the previous step. Returns a separate event if the entry contradicts that
 * step.
 */
const mergeEffect = (i: number, entry: LogEntry, { last, settings }: LineContext): LogEvent | undefined => {
  if (last === undefined) return undefined;
  if (entry.kind === "ackNotSent" && last.source.entry.kind === "record") {
    last.event.action = "FailsToAcknowledge";
    last.sends = [];
  }
  if (entry.kind === "fsm") addNodeState(i, last, { fsm: entry.to });
  if (entry.kind !== "advisoryBroadcast") return undefined;
  const { type, lsn, committed } = entry.advisory;
  last.sends.push(`${type === "leaderAdvisoryCommit" ? "commit" : "advisory"} ${lsnKey(lsn)}`);
  addNodeState(i, last, logAfter(entry.advisory, settings));
  if (committed === undefined || last.event.action !== "ApplyAck") return undefined;
  // The committed LSN must be the acknowledged one. Otherwise this line contradicts the previous line.
  const acked = nextMessage(i, last.event.args?.["j"], { lsn: committed });
  const { conflicts } = mergePartialStates(last.event.before, acked);
  return Object.keys(conflicts).length === 0 ? undefined : { before: conflicts };
};

/** Adds fields to the node's state after the step. Values from later lines take precedence. */
const addNodeState = (i: number, { event }: PartialStep, fields: Readonly<Record<string, unknown>>): void => {
  const before = event.state?.["node"] as
    { readonly "#at": readonly [[number, { "#at": [string, unknown][] }]] } | undefined;
  const knownFields = before?.["#at"][0][1]["#at"] ?? [];
  event.state = nodeState(i, { ...Object.fromEntries(knownFields), ...fields });
};

/**
 * Context from earlier lines: the sender of the message that is handled next, the ledger's last LSN and the
 * last step.
 */
interface LineContext {
  readonly message: Message | undefined;
  readonly log: Lsn | undefined;
  /** What the last record has committed, if it is a COMMIT. */
  readonly committed: Lsn | undefined;
  readonly last: LocatedStep | undefined;
  readonly settings: ValueSettings;
}

const createStep = (i: number, action: string, args: Fields = {}, fields: Fields = {}): PartialStep => ({
  event: {
    action,
    args: { i, ...args },
    ...(Object.keys(fields).length > 0 && { state: nodeState(i, fields) }),
  },
  sends: [],
});

type Fields = Readonly<Record<string, unknown>>;

/**
 * The step for each kind of log entry that can start one. A handler returns undefined if the entry is the
 * effect of another step.
 */
const STEP_BY_ENTRY_KIND: {
  readonly [Kind in LogEntry["kind"]]?: (
    i: number,
    entry: Extract<LogEntry, { kind: Kind }>,
    context: LineContext,
  ) => PartialStep | undefined;
} = {
  connection: (i, { isUp, node }) =>
    createStep(i, isUp ? "ApplyNodeAvailable" : "ApplyNodeUnavailable", { j: node }),
  quorum: (i, { quorum }) => createStep(i, "SetQuorum", { quorum }),
  state: (i, { role, code, leader, term }, { log, settings }) => {
    // The state machine has already stopped.
    if (role === "DORMANT") return undefined;
    if (code === "STARTED")
      return createStep(i, "Start", {}, { term, ...(log && { log: partial({ lsn: tuple(log) }) }) });
    if (leader === null) return createStep(i, "NoLeader", { term }, { leader: settings.nobody, term });
    return leader === i
      ? { ...createStep(i, "Lead", { term }, { leader, term }), sends: [`lead ${i}`] }
      : {
          ...createStep(i, "Follow", { j: leader, term }, { leader, term }),
          sends: [`register ${i} ${leader}`],
        };
  },
  advisoryBroadcast: (i, { advisory }, { last, settings }) => {
    const { type, queues, lsn } = advisory;
    const sends = [`advisory ${lsnKey(lsn)}`];
    // After ApplyNodeUnavailable, the leader is instead assigning new primaries because it has lost the old
    // one.
    if (type === "partitionPrimaryAdvisory" && last?.event.action !== "ApplyNodeUnavailable")
      return { ...createStep(i, "HearsOfStop", {}, logAfter(advisory, settings)), sends };
    const action = ACTION_BY_ADVISORY[type];
    return action === undefined
      ? undefined
      : { ...createStep(i, action, { queue: queues[0]?.uri }, logAfter(advisory, settings)), sends };
  },
  // The callback is an effect of its COMMIT. Without one, it claims a commit that writes no record, which the spec rejects.
  advisoryCommitted: (i, { advisory }, { committed }) =>
    committed !== undefined && lsnKey(committed) === lsnKey(advisory.lsn)
      ? undefined
      : createStep(i, "ApplyCommit", {}, { log: partial({ lsn: tuple(advisory.lsn) }) }),
  recordDropped: (i, { from }) => createStep(i, "DropsRecord", { j: from }),
  record: (i, { type, from, lsn, advisory, isIgnored }, { settings }) => {
    const isAck = type === "ACK";
    const fields = isAck || isIgnored || advisory === null ? {} : logAfter(advisory, settings);
    const kind = isAck ? `ack ${from}` : type === "COMMIT" ? "commit" : "advisory";
    const committed = isAck ? undefined : advisory?.committed;
    const queue = type === "UPDATE" ? advisory?.queues[0]?.uri : undefined;
    return {
      event: {
        ...createStep(i, ACTION_BY_RECORD_TYPE[type], { j: from }, fields).event,
        before: nextMessage(i, from, { lsn, committed, queue }),
      },
      receives: { key: `${kind} ${lsnKey(lsn)}` },
      sends: kind === "advisory" ? [`ack ${i} ${lsnKey(lsn)}`] : [],
    };
  },
  fsm: (i, { event, from, to }, { message: lastMessage }) => {
    const action = ACTION_BY_FSM_EVENT[event];
    if (action === undefined) return undefined;
    if (action === "RequestTimeout" && !/WAITING|STG2/.test(from)) return undefined;
    // A request that could not be sent, or that timed out, has no effect.
    if (event === "FAIL_FOL_LSN_RSPN" && lastMessage?.isResponse !== true) return undefined;
    if (lastMessage?.isResponse !== true) return createStep(i, action, {}, { fsm: to });
    // A rejection counts as a response.
    if (event === "FAIL_FOL_CSL_RSPN")
      return createStep(i, "ApplyStateResponse", { j: lastMessage.from }, { fsm: to });
    const { from: j, lsn } = lastMessage;
    const step = { ...createStep(i, action, { j }, { fsm: to }), ...messageKeys(i, j, action) };
    if (lsn !== undefined) step.event.before = nextMessage(i, j, { lsn });
    return step;
  },
};

const toStep = (i: number, entry: LogEntry, context: LineContext): PartialStep | undefined => {
  // TypeScript cannot infer that the handler matches the entry's kind.
  const handler = STEP_BY_ENTRY_KIND[entry.kind] as
    ((i: number, entry: LogEntry, context: LineContext) => PartialStep | undefined) | undefined;
  return handler?.(i, entry, context);
};

const ACTION_BY_RECORD_TYPE = {
  SNAPSHOT: "ApplySnapshot",
  UPDATE: "ApplyUpdate",
  COMMIT: "ApplyCommit",
  ACK: "ApplyAck",
};

/** Returns the keys of the requests and responses that an action receives and sends. */
const messageKeys = (
  i: number,
  j: number,
  action: string,
): Partial<Pick<PartialStep, "sends" | "receives">> => {
  switch (action) {
    case "ApplyLsnRequest":
      return { receives: { key: `lead ${j}` }, sends: [`lsn ${i} ${j}`] };
    case "ApplyLsnResponse":
      return { receives: { key: `lsn ${j} ${i}` } };
    case "ApplyRegistrationRequest":
      return { receives: { key: `register ${j} ${i}` }, sends: [`registered ${i} ${j}`] };
    case "ApplyRegistrationResponse":
      return { receives: { key: `registered ${j} ${i}` } };
    default:
      return {};
  }
};

/** The action that a leader takes for a client or an operator, by the type of advisory that it sends. */
const ACTION_BY_ADVISORY: Readonly<Record<string, string>> = {
  queueAssignmentAdvisory: "AssignQueue",
  queueUpdateAdvisory: "UpdateQueue",
  queueUnAssignmentAdvisory: "UnassignQueue",
};

/** The action for each external event of the state machine. */
const ACTION_BY_FSM_EVENT: Readonly<Record<string, string>> = {
  FOL_LSN_RQST: "ApplyLsnRequest",
  FOL_LSN_RSPN: "ApplyLsnResponse",
  FAIL_FOL_LSN_RSPN: "ApplyLsnResponse",
  REGISTRATION_RQST: "ApplyRegistrationRequest",
  REGISTRATION_RSPN: "ApplyRegistrationResponse",
  FAIL_REGISTRATION_RSPN: "RequestTimeout",
  FOL_CSL_RQST: "ApplyStateRequest",
  FOL_CSL_RSPN: "ApplyStateResponse",
  FAIL_FOL_CSL_RSPN: "RequestTimeout",
  WATCHDOG: "WatchdogTimeout",
  STOP_NODE: "Stop",
};
