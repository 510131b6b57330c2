import path from "node:path";
import {
  initialTerm,
  linesOf,
  type Broker,
  type Cluster,
  type Incarnation,
  type TimedLine,
} from "./cluster.ts";
import { endsEarly, requireLogsAfterExit, startsLate } from "./incompleteLogs.ts";
import type { LogEntry } from "../lines/logEntry.ts";
import type { BrokerLine } from "../lines/logLine.ts";
import { endIncarnation } from "./termination.ts";
import { requireAttributedAlarms } from "./unattributedExits.ts";
import { settleLastLine } from "./unfinishedLines.ts";

/** The lines that one process wrote to one file. */
interface LogSection {
  readonly file: string;
  readonly writer: string | undefined;
  readonly lines: BrokerLine[];
  pid: number | null;
  self?: number;
}

/**
 * Groups the log lines of a cluster by node and process. Throws if the broker that wrote a log cannot be
 * determined.
 */
export const buildCluster = (lines: readonly BrokerLine[]): Cluster => {
  const clusterEntries = lines.flatMap(({ entry }) => (entry.kind === "clusterCreated" ? [entry] : []));
  const isAboutOtherCluster = (entry: LogEntry): boolean =>
    entry.kind === "quorum" &&
    entry.cluster !== undefined &&
    clusterEntries.every(({ name }) => name !== entry.cluster);
  const sections = splitIntoSections(
    lines.filter(({ entry }) => entry.kind !== "unknownWarning" && !isAboutOtherCluster(entry)),
  );
  const nodes = new Map(clusterEntries.flatMap((entry) => [...entry.nodes]));
  if (nodes.size === 0)
    throw new Error(
      'no log contains the line "Creating new cluster", which lists the nodes: include the logs written since a broker last started',
    );
  for (const section of sections) section.self ??= inferNodeId(section, sections, nodes);
  const logsAcks = lines.some(({ entry }) => entry.kind === "ackSent");
  const brokers = [...nodes]
    .map(([id, name]) => ({
      id,
      name,
      incarnations: splitIntoIncarnations(sections.filter(({ self }) => self === id)).map((incarnation) =>
        settleLastLine(incarnation, logsAcks),
      ),
    }))
    .filter(({ incarnations }) => incarnations.length > 0)
    .toSorted((left, right) => left.id - right.id);
  brokers.forEach(requireOrderedProcesses);
  const allBrokers = brokers.map((broker) => inferCrashes(broker, brokers));
  const completeBrokers = allBrokers.filter(
    (broker) => !startsLate(broker, allBrokers) && !endsEarly(broker, allBrokers),
  );
  const truncated = allBrokers.filter((broker) => !completeBrokers.includes(broker));
  for (const broker of truncated) requireLogsAfterExit(broker, completeBrokers);
  if (completeBrokers.length === 0)
    throw new Error(
      `the logs of ${truncated.map(({ name }) => name).join(", ")} start after their broker last started, or end before the other logs: add the earlier or later log files`,
    );
  const unknownWarnings = lines.filter(({ entry }) => entry.kind === "unknownWarning");
  return { nodes, brokers: completeBrokers, truncated, unknownWarnings };
};

/**
 * Processes are ordered by their start. That order is wrong if a later process also ends first, or if it precedes in
 * its file a first process that has found a ledger.
 */
const requireOrderedProcesses = (broker: Broker): void => {
  const ends = broker.incarnations.flatMap(({ lines }) =>
    lines.some(({ entry }) => entry.kind === "state") ? lines.slice(-1) : [],
  );
  const first = initialTerm(broker) > 0 ? ends[0] : undefined;
  const early = ends.find(
    ({ at, file, line }, index) =>
      at < (ends[index - 1]?.at ?? -Infinity) || (file === first?.file && line < first.line),
  );
  if (early !== undefined)
    throw new Error(
      `the times of the process of ${broker.name} that ends at ${early.file}:${early.line} contradict those of another: if its clock was set back, correct them`,
    );
};

/**
 * Infers when each process of a broker died. A process may log nothing for a long time before it is killed,
 * but its peers log when they lose the connection.
 */
const inferCrashes = (broker: Broker, brokers: readonly Broker[]): Broker => {
  const connectionEvents = brokers
    .filter((peer) => peer !== broker)
    .flatMap(linesOf)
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
    // If the peers died too, they logged no disconnect, but may have connected after the last line.
    const wasConnectedLater =
      kind === "crashed" && connectionEvents.some((link) => link.at > at && link.at < until);
    return disconnectTimes.length === 0 && !wasConnectedLater
      ? incarnation
      : { ...incarnation, end: { kind: "crashed", line, at: crashTime } };
  });
  return { ...broker, incarnations };
};

/** How many milliseconds after a restart the peers may still report the crash. */
const DETECTION_DELAY_MS = 100;

/**
 * Splits the lines by file, writer and process. A new process starts where the process id changes or a start is
 * logged.
 */
const splitIntoSections = (lines: readonly BrokerLine[]): readonly LogSection[] => {
  const sections: LogSection[] = [];
  const lastByWriter = new Map<string | undefined, LogSection>();
  for (const line of lines) {
    const { entry, file, pid, writer } = line;
    let last = lastByWriter.get(writer);
    const isNewProcess =
      last?.file !== file ||
      (pid !== null && last.pid !== null && pid !== last.pid) ||
      entry.kind === "processStarted" ||
      (entry.kind === "clusterCreated" && last.self !== undefined);
    if (isNewProcess || last === undefined)
      sections.push((last = { file, writer, lines: [], pid: pidFromFileName(file) }));
    lastByWriter.set(writer, last);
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
  // The brokers of different containers may share a file and a process id.
  const identifiedSections = sections.filter(
    ({ self, writer = section.writer }) => self !== undefined && writer === (section.writer ?? writer),
  );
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
  const words = `${section.file} ${section.writer ?? ""}`.split(/[^\w-]+/);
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
  const result = incarnations.map((lines, index) => {
    const stdoutSection = findStdout(index, incarnations, stdoutSections);
    return endIncarnation(lines, stdoutSection?.lines ?? [], index < incarnations.length - 1);
  });
  requireAttributedAlarms(
    result,
    stdoutSections.flatMap(({ lines }) => lines),
  );
  return result;
};

/** Finds the standard output of a process by its unique id, by the time of a line, or by its position in a single file. */
const findStdout = (
  index: number,
  incarnations: readonly (readonly TimedLine[])[],
  sections: readonly LogSection[],
): LogSection | undefined => {
  const lines = incarnations[index] ?? [];
  const pid = lines[0]?.pid ?? null;
  const withPid = sections.filter((section) => pid !== null && section.pid === pid);
  if (withPid.length === 1 && incarnations.filter(([first]) => first?.pid === pid).length === 1)
    return withPid[0];
  const [start, end] = [lines[0]?.at ?? 0, lines.at(-1)?.at ?? 0];
  const byTime = sections.filter((section) =>
    section.lines.some(({ at }) => at !== null && start <= at && at <= end),
  );
  if (byTime.length === 1) return byTime[0];
  const isOrdered =
    sections.length === incarnations.length && sections.every(({ file }) => file === sections[0]?.file);
  return isOrdered ? sections[index] : undefined;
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
