// What container runtimes and system loggers put around the line that a program has written. The reader of BlazingMQ's
// logs bundles this file, so it has no imports.

/** Matches containerd's time and stream, and then P for a partial line or F for its final fragment. */
export const CRI_PREFIX: RegExp = /^(\d{4}-\d\d-\d\dT\S+ (stdout|stderr)) ([PF])(?::\S*)? /;

const ZONE = String.raw`(?:Z|[+-]\d\d:?\d\d)`;

/** The time of `docker logs -t` and `kubectl logs --timestamps`. */
export const DOCKER_TIME: string = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}${ZONE}`;

export const COLOR_CODE: RegExp = /\u001b\[[\d;:]*m/g;

const ISO_TIME = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d+)?${ZONE}`;

/** The times of syslog, and of the formats `short`, `-precise`, `-iso`, `-full`, `-monotonic` and `-unix` of journalctl. */
const SYSLOG_TIME = [
  String.raw`[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)?`,
  ISO_TIME,
  String.raw`[A-Z][a-z]{2} \d{4}-\d\d-\d\d \d\d:\d\d:\d\d \S+`,
  String.raw`\[ *\d+\.\d{6}\]`,
  String.raw`\d{10}\.\d{6}`,
].join("|");

/** The first match counts. The group `writer` tells the programs apart that share a file. */
const PREFIXES: readonly RegExp[] = [
  CRI_PREFIX,
  // docker compose logs, and kubectl logs --prefix.
  /^(?<writer>[\w.@-]+) +\|(?: |$)/,
  /^\[(?<writer>pod\/[^\s\]]+)\](?: |$)/,
  // RFC 3164 and journalctl, and RFC 5424.
  new RegExp(String.raw`^(?:<\d+>)?(?:${SYSLOG_TIME}) (?<writer>(?:[\w.-]+ )?[^\s:[]+\[\d+\]):(?: |$)`),
  new RegExp(String.raw`^(?:<\d+>)?(?:${SYSLOG_TIME}) (?<writer>(?![A-Z]+ )[\w.-]+ [\w./@-]+):(?: |$)`),
  /^<\d+>1 \S+ (?<writer>\S+ \S+ \S+) \S+ (?:-|(?:\[(?:[^\]\\]|\\.)*\])+)(?: \ufeff?|$)/,
  new RegExp(`^${DOCKER_TIME}(?: |$)`),
];

export interface ProgramLine {
  readonly text: string;
  /** The container, pod or process that the wrappers name. */
  readonly writer?: string | undefined;
}

/**
 * Returns the readings of a record as the line of a program: the line itself, and then the text inside each of its
 * wrappers. A program's own header may look like a wrapper, so a reader takes the first reading that has its format.
 */
export function* programLinesOf(record: unknown): Generator<ProgramLine> {
  let line = typeof record === "string" ? { text: record } : lineInObject(record);
  for (let depth = 0; line !== undefined && depth <= MAX_DEPTH; depth += 1) {
    yield line;
    line = withoutPrefix(line);
  }
}

const MAX_DEPTH = 4;

const withoutPrefix = ({ text, writer }: ProgramLine): ProgramLine | undefined => {
  for (const prefix of PREFIXES) {
    const match = prefix.exec(text);
    if (match !== null)
      return { text: text.slice(match[0].length), writer: joinNames(writer, match.groups?.["writer"]) };
  }
  return undefined;
};

/** Reads a record of Docker's json-file driver, of Fluent Bit, or of `journalctl -o json`. */
const lineInObject = (record: unknown): ProgramLine | undefined => {
  const fields = fieldsOf(record);
  const { log = fields["MESSAGE"], _HOSTNAME: host, _PID: pid, CONTAINER_NAME: container } = fields;
  // journald encodes colored text as bytes.
  const text = Array.isArray(log) && log.every(Number.isInteger) ? Buffer.from(log).toString() : log;
  if (typeof text !== "string") return undefined;
  const { pod_name: pod, container_name: containerInPod } = fieldsOf(fields["kubernetes"]);
  return {
    text: text.replaceAll(COLOR_CODE, "").replace(/\r?\n$/, ""),
    writer: joinNames(host, container ?? pid, fields["container_name"], pod, containerInPod),
  };
};

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};

const joinNames = (...names: readonly unknown[]): string | undefined =>
  names.filter((name) => typeof name === "string").join(" ") || undefined;
