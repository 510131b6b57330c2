import type { Random } from "../../../harness/oracles/differential/fixtures/random.ts";
import type { Subject } from "./subjects.ts";

export type Fields = Record<string, unknown>;

/** The output format of a logging library. */
interface Logger {
  /** The fields of every record, apart from its message. */
  readonly envelope: (time: Date, level: "info" | "error") => Fields;
  readonly messageField: string;
  readonly isCamelCase?: boolean;
  readonly encode: (record: Fields) => string;
  /** What the container runtime makes of a line. */
  readonly wrap?: (line: string, time: Date) => string;
}

/** Writes nested objects with dotted keys, and lists as JSON. */
const logfmt = (record: object, prefix = ""): string =>
  Object.entries(record)
    .map(([key, value]: [string, unknown]) => {
      if (typeof value === "object" && value !== null && !Array.isArray(value))
        return logfmt(value, `${prefix}${key}.`);
      const text = typeof value === "string" ? value : JSON.stringify(value);
      return `${prefix}${key}=${/^[^\s"=]+$/u.test(text) ? text : JSON.stringify(text)}`;
    })
    .filter((pairs) => pairs !== "")
    .join(" ");

const pino: Logger = {
  envelope: (time, level) => ({ level: level === "info" ? 30 : 50, time: +time, pid: 41, hostname: "app-0" }),
  messageField: "msg",
  isCamelCase: true,
  encode: JSON.stringify,
};

const zap: Logger = {
  envelope: (time, level) => ({ level, ts: +time / 1000, logger: "app", caller: "app/service.go:88" }),
  messageField: "msg",
  encode: JSON.stringify,
};

const slog: Logger = {
  envelope: (time, level) => ({ time: time.toISOString(), level: level.toUpperCase() }),
  messageField: "msg",
  encode: JSON.stringify,
};

export const LOGGERS = {
  pino,
  zap,
  slog,
  structlog: {
    envelope: (time, level) => ({ timestamp: time.toISOString(), level, logger: "app.service" }),
    messageField: "event",
    encode: JSON.stringify,
  },
  logfmt: { ...slog, encode: logfmt },
  docker: { ...pino, wrap: (line, time) => JSON.stringify({ log: `${line}\n`, stream: "stdout", time }) },
  kubectl: { ...zap, wrap: (line) => `[pod/app-6d5f9c7b8-x2kqp/app] ${line}` },
} satisfies Record<string, Logger> as Readonly<Record<string, Logger>>;

/** The conventions of one application, which all its logs share. */
export type Style = ReturnType<typeof drawStyle>;

export const drawStyle = (logger: Logger, { nodes, none, run }: Subject, { pick, chance }: Random) => ({
  logger,
  /** `RequestVote` is request_vote, requestVote, requested, vote_requested or "vote requested". */
  names: pick(["snake", "camel", "verb", "event", "message", "message"] as const),
  /** The argument `c` is c, client, client_id, args.c or client.id. */
  args: pick(["parameter", "noun", "noun", "id", "nested", "object"] as const),
  state: pick(
    nodes?.variables
      ? (["all", "changed", "acting", "acting", "rows"] as const)
      : (["all", "changed"] as const),
  ),
  stateField: chance(0.4) ? pick(["state", "after"]) : undefined,
  /** If present, a collection is logged as its size, with this suffix. */
  sizeSuffix: chance(0.3) ? pick(["count", "size", "len"]) : undefined,
  hasNull: none !== undefined && chance(0.7),
  ids: nodes?.isRenamable ? pick(["cfg", "numbered", "hex", "uuid"] as const) : "cfg",
  /** What a run is called, if the log interleaves several. */
  run: run ?? (chance(0.2) ? pick(["tenant", "session"]) : undefined),
});

export const describeStyle = ({
  names,
  args,
  state,
  stateField,
  sizeSuffix,
  hasNull,
  ids,
  run,
}: Style): string =>
  [
    `names:${names}`,
    `args:${args}`,
    `state:${state}`,
    stateField && "nested",
    sizeSuffix && "sizes",
    hasNull && "null",
    ids !== "cfg" && `ids:${ids}`,
    run && "runs",
  ]
    .filter(Boolean)
    .join(" ");
