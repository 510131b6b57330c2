import { isObject } from "../../format/jsonValue.ts";
import { matchesAt } from "../patterns/printedValues.ts";
import { DOCKER_TIME } from "../wrappers.ts";
import { JoinedLines } from "./joinedLines.ts";
import { LineClock, readNumber } from "./lineClock.ts";
import { TIME_KEYS, wrappedLineOf } from "./loggerTime.ts";
import { ZONE_STEP } from "./parseTime.ts";
import type { PrintedTime } from "./printedTime.ts";

const CONTAINER_PREFIX_END = new RegExp(` std|(?<=${DOCKER_TIME}) \\d`, "y");

/** Bounds the memory, if the keys of the records are ids. */
const MAX_KEYS = 1000;

/**
 * Reads the printed times of the records of one log, in their order. If a container or syslog has wrapped the line of a
 * program, the time in that line counts, because the outer one is only that of its arrival.
 */
export class LogClock {
  /** Whether the latest record is a line of text with a second record in it. */
  isJoined = false;
  readonly #outer = new LineClock();
  readonly #inner = new LineClock();
  readonly #outerJoins = new JoinedLines();
  readonly #innerJoins = new JoinedLines();
  /** The key of the latest time, if it is one of the surest. */
  #key: string | undefined;
  /** The index in `TIME_KEYS` of each key of an object. */
  readonly #ranks = new Map<string, number>();

  read(record: unknown): PrintedTime | undefined {
    this.isJoined = false;
    if (typeof record === "string") return this.#readLine(record);
    return isObject(record) ? this.#readObject(record) : undefined;
  }

  #readLine(line: string): PrintedTime | undefined {
    const time = this.#outer.read(line);
    if (time === undefined) {
      this.isJoined = this.#outerJoins.check(line, undefined);
      return undefined;
    }
    const { span } = this.#outer;
    const wrapped = wrappedLineOf(line, span.end);
    const inner = wrapped === undefined ? undefined : this.#readWrapped(wrapped);
    // What looks like the header of a wrapped line may be that of a second record, except after a container's prefix.
    const mayBeHeader = inner === undefined || !matchesAt(CONTAINER_PREFIX_END, line, span.end);
    if (!mayBeHeader || !this.#outerJoins.check(line, span)) return inner ? withArrival(inner, time) : time;
    this.isJoined = true;
    return time;
  }

  #readWrapped(line: string): PrintedTime | undefined {
    const time = this.#inner.read(line);
    this.isJoined = this.#innerJoins.check(line, time && this.#inner.span);
    return time && { ...time, isWrapped: true };
  }

  #readObject(record: Readonly<Record<string, unknown>>): PrintedTime | undefined {
    const { log, message = record["msg"] } = record;
    const text = typeof message === "string" && /^\W*\d/.test(message) ? message : undefined;
    // A message may begin with a number that is no time, so without a date it counts only if the record has no time.
    const line = text !== undefined && /^\W*\d{4}[./-]/.test(text) ? text : log;
    const inner = typeof line === "string" ? this.#readWrapped(line) : undefined;
    // A shipper may add its time to a message hours later, whereas Docker does so at once.
    if (inner !== undefined)
      return line === log && inner.kind !== "zoned" ? withArrival(inner, this.#findField(record)) : inner;
    return this.#findField(record) ?? (text === undefined ? undefined : this.#readWrapped(text));
  }

  #findField(record: Readonly<Record<string, unknown>>): PrintedTime | undefined {
    const known = this.#key === undefined ? undefined : this.#readField(record[this.#key]);
    if (known !== undefined) return known;
    let lessSure: unknown;
    for (const key in record) {
      const rank = this.#ranks.get(key) ?? this.#rankOf(key);
      if (rank > 0) lessSure ??= record[key];
      const time = rank === 0 ? this.#readField(record[key]) : undefined;
      if (time === undefined) continue;
      this.#key = key;
      return time;
    }
    return this.#readField(lessSure);
  }

  #rankOf(key: string): number {
    const rank = TIME_KEYS.findIndex((keys) => keys.test(key));
    if (this.#ranks.size < MAX_KEYS) this.#ranks.set(key, rank);
    return rank;
  }

  #readField(value: unknown): PrintedTime | undefined {
    if (typeof value === "string") return this.#outer.read(value);
    if (typeof value === "number" && value >= 1e12 && value < 2e12)
      return { ms: value, resolution: 0, kind: "zoned" };
    if (typeof value === "number" || typeof value === "bigint") return readNumber(String(value));
    if (!isObject(value)) return undefined;
    // MongoDB and Log4j write an object.
    const { $date: date, epochSecond: seconds, nanoOfSecond: nanoseconds = 0 } = value;
    return this.#readField(typeof seconds === "number" ? 1000 * seconds + Number(nanoseconds) / 1e6 : date);
  }
}

/** The clocks of a program and of its syslog may differ by this. */
const MAX_LEAD = 60_000;

const withArrival = (time: PrintedTime, arrival: PrintedTime | undefined): PrintedTime =>
  time.kind === "zoned" || arrival?.kind !== "zoned"
    ? time
    : { ...time, toArrival: ZONE_STEP * Math.floor((arrival.ms + MAX_LEAD - time.ms) / ZONE_STEP) };
