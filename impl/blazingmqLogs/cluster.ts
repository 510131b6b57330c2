import path from "node:path";
import type { BrokerLine } from "./logLine.ts";
import { isFailedAssertion, lsnKey, type LogEntry, type Lsn } from "./logEntry.ts";

/** A log line that has a timestamp and belongs to a known process. */
export interface TimedLine extends BrokerLine {
  readonly at: number;
}

/** One process of a broker, from its start to its exit. */
export interface Incarnation {
  readonly lines: readonly TimedLine[];
  readonly end: Termination;
}

/**
 * How a process ended: it was stopped on request ("stopped"), terminated itself ("selfTerminated"), died without
 * logging a reason ("crashed"), or was still running at the end of the logs ("running").
 */
export interface Termination {
  readonly kind: "stopped" | "selfTerminated" | "crashed" | "running";
  /** The last line that the process wrote, or the line that gives its reason for exiting. */
  readonly line: BrokerLine | undefined;
  readonly at: number;
  /** The reason that the broker logged. */
  readonly reason?: string;
}

export interface Broker {
  readonly id: number;
  readonly name: string;
  readonly incarnations: readonly Incarnation[];
}

export interface Cluster {
  /** The names of all nodes in the cluster, by id. */
  readonly nodes: ReadonlyMap<number, string>;
  /** The brokers whose logs are present and complete. */
  readonly brokers: readonly Broker[];
  /** The brokers whose logs start late or end early. These logs are treated as missing. */
  readonly truncated: readonly Broker[];
  readonly unknownWarnings: readonly BrokerLine[];
}

/** The lines that one process wrote to one file. */
interface LogSection {
  readonly file: string;
  readonly lines: BrokerLine[];
  pid: number | null;
  self?: number;
}

/** Returns the ids of the nodes whose logs are missing or incomplete. */
export const unloggedNodeIds = ({ nodes, brokers }: Cluster): ReadonlySet<number> =>
  new Set([...nodes.keys()].filter((id) => !brokers.some((broker) => broker.id === id)));

/**
 * Groups the log lines of a cluster by node and process. Throws if the broker that wrote a log cannot be
 * determined.
 */
export const buildCluster = (lines: readonly BrokerLine[]): Cluster => {
  const sections = splitIntoSections(lines.filter(({ entry }) => entry.kind !== "unknownWarning"));
  const clusterEntries = lines.flatMap(({ entry }) => (entry.kind === "clusterCreated" ? [entry] : []));
  const nodes = new Map(clusterEntries.flatMap((entry) => [...entry.nodes]));
  if (nodes.size === 0)
    throw new Error(
      'no log contains the line "Creating new cluster", which lists the nodes: include the logs written since a broker last started',
    );
  for (const section of sections) section.self ??= inferNodeId(section, sections, nodes);
  const brokers = [...nodes]
    .map(([id, name]) => ({
      id,
      name,
      incarnations: splitIntoIncarnations(sections.filter(({ self }) => self === id)),
    }))
    .filter(({ incarnations }) => incarnations.length > 0)
    .toSorted((left, right) => left.id - right.id);
  const allBrokers = brokers.map((broker) => inferCrashes(broker, brokers));
  const completeBrokers = allBrokers.filter(
    (broker) => !startsLate(broker) && !endsEarly(broker, allBrokers),
  );
  const truncated = allBrokers.filter((broker) => !completeBrokers.includes(broker));
  if (completeBrokers.length === 0)
    throw new Error(
      `the logs of ${truncated.map(({ name }) => name).join(", ")} start after their broker last started, or end before the other logs: add the earlier or later log files`,
    );
  const unknownWarnings = lines.filter(({ entry }) => entry.kind === "unknownWarning");
  return { nodes, brokers: completeBrokers, truncated, unknownWarnings };
};

/** Returns whether a log lacks the first lines of a process, which identify its cluster. */
const startsLate = ({ incarnations }: Broker): boolean =>
  incarnations.some(({ lines }) => !lines.some(({ entry }) => entry.kind === "clusterCreated"));

/**
 * Returns whether a broker's log is truncated: after its last line, other brokers receive a message from it
 * in a later term, receive records or acknowledgements that its log lacks, or reconnect to it.
 */
const endsEarly = (broker: Broker, brokers: readonly Broker[]): boolean => {
  const last = broker.incarnations.at(-1);
  if (last?.end.kind !== "running") return false;
  const highestTerm = Math.max(
    ...linesOf(broker).flatMap(({ entry }) => ("term" in entry ? entry.term : [])),
  );
  // The clocks are not aligned yet, so the time alone does not show that a record came after the last line.
  const sent = new Set(
    linesOf(broker).flatMap(({ entry }) => {
      if (entry.kind === "advisoryBroadcast") return lsnKey(entry.advisory.lsn);
      return entry.kind === "record" && entry.type !== "ACK" ? ackKey(entry.lsn, entry.from) : [];
    }),
  );
  const until = (last.lines.at(-1)?.at ?? 0) + MAX_LATENCY_MS;
  return brokers.some((peer) => {
    const hasExtraConnection = connections(peer, broker).length > connections(broker, peer).length;
    return peer.incarnations.some(({ lines }) => {
      // A process that has just started may log a connection that breaks before the other end notices it.
      const first = lines.find(({ entry }) => isConnectionTo(broker, entry));
      return lines.some(
        (line) =>
          line.at > until &&
          (("term" in line.entry && line.entry.term > highestTerm && senderOf(line.entry) === broker.id) ||
            (line.entry.kind === "record" &&
              line.entry.from === broker.id &&
              !sent.has(
                line.entry.type === "ACK" ? ackKey(line.entry.lsn, peer.id) : lsnKey(line.entry.lsn),
              )) ||
            (hasExtraConnection && line !== first && isConnectionTo(broker, line.entry))),
      );
    });
  });
};

/** Two leaders of one term use the same LSNs. */
const ackKey = (lsn: Lsn, leader: number): string => `${lsnKey(lsn)} to ${leader}`;

export const linesOf = ({ incarnations }: Broker): readonly TimedLine[] =>
  incarnations.flatMap(({ lines }) => lines);

const connections = (broker: Broker, peer: Broker): readonly TimedLine[] =>
  linesOf(broker).filter(({ entry }) => isConnectionTo(peer, entry));

const isConnectionTo = ({ id }: Broker, entry: LogEntry): boolean =>
  entry.kind === "connection" && entry.isUp && entry.node === id;

/** The time in milliseconds within which a message is assumed to arrive, if the clocks agree. */
const MAX_LATENCY_MS = 1000;

/**
 * Returns the sender of the message that an entry reports, for the kinds of message that the sender also
 * logs.
 */
const senderOf = (entry: LogEntry): number | undefined => {
  if (entry.kind === "scoutingRequestReceived") return entry.by;
  if (entry.kind === "voteGranted" || entry.kind === "proposalIgnored") return entry.candidate;
  return entry.kind === "voteReceived" ? entry.from : undefined;
};

/**
 * Infers when each process of a broker died. A process may log nothing for a long time before it is killed,
 * but its peers log when they lose the connection.
 */
const inferCrashes = (broker: Broker, brokers: readonly Broker[]): Broker => {
  const connectionEvents = brokers
    .filter((peer) => peer !== broker)
    .flatMap(({ incarnations }) => incarnations.flatMap(({ lines }) => lines))
    .flatMap(({ entry, at }) =>
      entry.kind === "connection" && entry.node === broker.id ? [{ isUp: entry.isUp, at }] : [],
    );
  const disconnects = connectionEvents.filter(({ isUp }) => !isUp);
  const incarnations = broker.incarnations.map((incarnation, index): Incarnation => {
    const { kind, at, line } = incarnation.end;
    const last = incarnation.lines.at(-1)?.entry;
    // A broker that is only partitioned logs the loss of its peers too.
    const isPartitioned =
      last?.kind === "connection" ||
      last?.kind === "nodeUnavailable" ||
      (last?.kind === "state" && /UNAVAILABLE|NO_HEARTBEAT|NOT_ACHIEVED/.test(last.code));
    if (kind !== "crashed" && (kind !== "running" || isPartitioned)) return incarnation;
    const until = broker.incarnations[index + 1]?.lines[0]?.at ?? Infinity;
    // The peers may not detect the crash until the broker has restarted.
    const disconnectTimes = disconnects
      .filter((disconnect) => disconnect.at > at && disconnect.at < until + DETECTION_DELAY_MS)
      .map((disconnect) => disconnect.at);
    const crashTime = Math.min(...disconnectTimes, until);
    // A later connection shows that the process was still running.
    if (kind === "running" && connectionEvents.some((link) => link.isUp && link.at > crashTime))
      return incarnation;
    return disconnectTimes.length === 0
      ? incarnation
      : { ...incarnation, end: { kind: "crashed", line, at: crashTime } };
  });
  return { ...broker, incarnations };
};

/** How many milliseconds after a restart the peers may still report the crash. */
const DETECTION_DELAY_MS = 100;

/**
 * Splits the lines by file and process. A new process starts where the process id changes or a start is
 * logged.
 */
const splitIntoSections = (lines: readonly BrokerLine[]): readonly LogSection[] => {
  const sections: LogSection[] = [];
  let last: LogSection | undefined;
  for (const line of lines) {
    const { entry, file, pid } = line;
    const isNewProcess =
      last?.file !== file ||
      (pid !== null && last.pid !== null && pid !== last.pid) ||
      entry.kind === "processStarted" ||
      (entry.kind === "clusterCreated" && last.self !== undefined);
    if (isNewProcess || last === undefined)
      sections.push((last = { file, lines: [], pid: pidFromFileName(file) }));
    last.lines.push(line);
    last.pid ??= entry.kind === "processStarted" ? entry.pid : pid;
    if (entry.kind === "clusterCreated") last.self ??= entry.self;
  }
  return sections;
};

/** Extracts the process id from a file name such as `bmqbrkr.log.20261220_125044.17251`. */
const pidFromFileName = (file: string): number | null => {
  const pid = /\.log\.\d{8}_\d{6}\.(\d+)(?=\.|$)/.exec(path.basename(file))?.[1];
  return pid === undefined ? null : Number(pid);
};

/** Determines which node wrote a log that lacks the first lines of its process. */
const inferNodeId = (
  section: LogSection,
  sections: readonly LogSection[],
  nodes: ReadonlyMap<number, string>,
): number => {
  const identifiedSections = sections.filter(({ self }) => self !== undefined);
  const candidateGroups = [
    identifiedSections.filter(
      ({ file, pid }) =>
        path.dirname(file) === path.dirname(section.file) && pid !== null && pid === section.pid,
    ),
    identifiedSections.filter(({ file }) => stem(file) === stem(section.file)),
    identifiedSections.filter(({ pid }) => pid !== null && pid === section.pid),
  ];
  for (const group of candidateGroups) {
    const [self, otherId] = new Set(group.flatMap((member) => member.self ?? []));
    if (self !== undefined && otherId === undefined) return self;
  }
  const words = section.file.split(/[^\w-]+/);
  const namedNodes = [...nodes].filter(([, name]) => words.includes(name));
  const [id] = namedNodes.length === 1 ? (namedNodes[0] ?? []) : [];
  if (id === undefined)
    throw new Error(
      `cannot determine which broker wrote ${section.file}: put each broker's logs in a directory named after it, or include all logs written since the broker started`,
    );
  return id;
};

/** Returns `logs/node1` for `logs/node1.log`, `logs/node1.out` and `logs/node1.log.1.gz`. */
const stem = (file: string): string =>
  path.join(path.dirname(file), path.basename(file).replace(/\..*$/, ""));

/**
 * Splits a broker's lines into incarnations. A restart begins a new incarnation even if the process id is the
 * same.
 */
const splitIntoIncarnations = (sections: readonly LogSection[]): readonly Incarnation[] => {
  const incarnations: TimedLine[][] = [];
  for (const line of mergeTimedLines(sections)) {
    const incarnation = incarnations.at(-1);
    const last = incarnation?.at(-1);
    const isNewProcess =
      incarnation === undefined ||
      (line.entry.kind === "clusterCreated" &&
        incarnation.some(({ entry }) => entry.kind === "clusterCreated")) ||
      (line.pid !== null && last !== undefined && last.pid !== null && line.pid !== last.pid);
    if (isNewProcess) incarnations.push([line]);
    else incarnation.push(line);
  }
  const stdoutSections = sections.filter(isStdout);
  return incarnations.map((lines, index) => {
    const pid = lines[0]?.pid ?? null;
    const matchingSections = stdoutSections.filter((section) => pid !== null && section.pid === pid);
    const stdoutSection =
      matchingSections.length === 1
        ? matchingSections[0]
        : stdoutSections.length === incarnations.length
          ? stdoutSections[index]
          : undefined;
    return {
      lines,
      end: inferTermination(lines, stdoutSection?.lines ?? [], index < incarnations.length - 1),
    };
  });
};

/** Returns whether a section comes from standard output, where some lines have no timestamp. */
const isStdout = ({ lines }: LogSection): boolean => lines.some(({ at }) => at === null);

/**
 * Merges the timestamped lines from all files of a broker and removes duplicates. Rotated files may be
 * present next to the complete log, and errors also appear on standard output.
 */
const mergeTimedLines = (sections: readonly LogSection[]): readonly TimedLine[] => {
  const fileByKey = new Map<string, string>();
  const uniqueLines = (section: LogSection): readonly TimedLine[] =>
    section.lines.flatMap((line) => {
      if (line.at === null) return [];
      const key = `${line.at} ${JSON.stringify(line.entry)}`;
      const first = fileByKey.get(key) ?? section.file;
      fileByKey.set(key, first);
      return first === section.file ? [{ ...line, at: line.at }] : [];
    });
  const depth = ({ file }: LogSection): number => file.split(path.sep).length;
  const logs = sections
    .filter((section) => !isStdout(section))
    .toSorted((left, right) => depth(left) - depth(right))
    .map(uniqueLines)
    .toSorted((left, right) => (left[0]?.at ?? 0) - (right[0]?.at ?? 0))
    .flat();
  for (const line of sections.filter(isStdout).flatMap(uniqueLines)) {
    const next = logs.findIndex(({ at }) => at > line.at);
    logs.splice(next < 0 ? logs.length : next, 0, line);
  }
  return logs;
};

const inferTermination = (
  lines: readonly TimedLine[],
  stdoutLines: readonly BrokerLine[],
  wasRestarted: boolean,
): Termination => {
  const last = lines.at(-1);
  const at = last?.at ?? 0;
  const exitLine = lines.find(({ entry }) => entry.kind === "fatalExit");
  const alarm = lines.findLast(({ entry }) => entry.kind === "alarm");
  if (exitLine?.entry.kind === "fatalExit") {
    const reason =
      alarm?.entry.kind === "alarm" && !isFailedAssertion(exitLine.entry)
        ? alarm.entry.text
        : exitLine.entry.text;
    return { kind: "selfTerminated", line: exitLine, at: exitLine.at, reason };
  }
  const stopLine = stdoutLines.find(({ entry }) => entry.kind === "stopped");
  const isDormant = lines.some(({ entry }) => entry.kind === "state" && entry.role === "DORMANT");
  if (stopLine !== undefined || isDormant) return { kind: "stopped", line: last, at };
  if (alarm !== undefined && alarm === last && alarm.entry.kind === "alarm")
    return { kind: "selfTerminated", line: alarm, at, reason: alarm.entry.text };
  return { kind: wasRestarted ? "crashed" : "running", line: last, at };
};

/**
 * Returns whether the cluster runs in legacy mode, without the state machine that `spec/ledger` describes.
 */
export const isLegacy = ({ brokers }: Cluster): boolean =>
  !brokers.some(({ incarnations }) =>
    incarnations.some(({ lines }) => lines.some(({ entry }) => entry.kind === "fsm")),
  );
