import { MAX_LINE_BYTES } from "../files/lineSplitter.ts";
import { parseLine, type JsonLine } from "../format/decode.ts";
import { TRACE_FORMAT, TRACE_VERSION } from "../format/itf.ts";
import type { TraceEvent, TraceHeader } from "../format/traceTypes.ts";
import { isTraceEvent, isTraceHeader } from "../format/validateLine.ts";
import { exactTimesOf, withExactTimes } from "../ordering/exactTimes.ts";
import { TIME_WIDTH, timeWidthOf } from "../ordering/times.ts";
import { checkLength, fieldsToItf } from "../recorder/recordLine.ts";
import type { LogEvent } from "./logEvent.ts";

// The only conversion from what `fromLog` returns to the lines of a trace, for logs of any size.

type Fields = Readonly<Record<string, unknown>>;

/** Converts a step to a line, which may still be invalid. Throws for a value that TLA+ cannot represent. */
export const toEventLine = (step: LogEvent, seq: number): JsonLine => {
  const {
    node,
    action,
    args,
    state,
    received,
    sent,
    at,
    id,
    began,
    ended,
    clock,
    before,
    after,
    where,
    silent,
    late,
  } = step;
  const event: { -readonly [Field in keyof TraceEvent]: unknown } = { seq };
  if (node !== undefined) event.node = toName(node);
  if (action !== undefined) event.action = action;
  if (args !== undefined) event.args = toItfFields(args);
  if (state !== undefined) event.state = toItfFields(state);
  if (received !== undefined && received !== "") event.received = toName(received);
  if (sent !== undefined) event.sent = sent.map(toName);
  if (at !== undefined) event.at = at;
  // The id is often a number that serves only to detect missing records.
  if (id !== undefined) event.id = String(id);
  if (began !== undefined) event.began = began;
  if (ended !== undefined) event.ended = ended;
  if (clock !== undefined) event.clock = clock;
  if (before !== undefined) event.before = toItfFields(before);
  if (after !== undefined) event.after = after.map(String);
  if (where !== undefined) event.where = mapFields(where, toItfFields);
  if (silent !== undefined) event.silent = silent.map((rule) => mapFields(rule, toRuleField));
  if (late !== undefined) event.late = late;
  const line = toLine(event);
  const width = timeWidthOf(step);
  if (line.ok && width !== undefined) (line.value as Record<symbol, unknown>)[TIME_WIDTH] = width;
  const times = exactTimesOf(step);
  return line.ok && times ? { ok: true, value: withExactTimes(line.value as object, times) } : line;
};

/** Throws like `toEventLine`. */
export const toHeaderLine = (spec: string, constants: Fields = {}): JsonLine => {
  const values = Object.keys(constants).length > 0 && { constants: toItfFields(constants) };
  return toLine({ format: TRACE_FORMAT, version: TRACE_VERSION, spec, ...values });
};

/** Returns the event of a step, or undefined if it is invalid. */
export const toTraceEvent = (step: LogEvent, seq: number): TraceEvent | undefined =>
  validValueOf(() => toEventLine(step, seq), isTraceEvent);

export const toTraceHeader = (spec: string, constants?: Fields): TraceHeader | undefined =>
  validValueOf(() => toHeaderLine(spec, constants), isTraceHeader);

const validValueOf = <Value>(
  convert: () => JsonLine,
  isValid: (value: unknown) => value is Value,
): Value | undefined => {
  let line: JsonLine;
  try {
    line = convert();
  } catch {
    // The run is then held, and `buildTrace` reports the reason.
    return undefined;
  }
  return line.ok && isValid(line.value) ? line.value : undefined;
};

/** Logs often identify nodes and messages by integers. */
const toName = (name: unknown): unknown =>
  typeof name === "bigint" || Number.isSafeInteger(name) ? String(name) : name;

const toItfFields = (fields: unknown): unknown => {
  if (!fields) return fields;
  const converted = fieldsToItf(fields);
  for (const name in converted)
    if (converted[name] === undefined) return mapFields(converted, (value) => value);
  return converted;
};

const toRuleField = (value: unknown, name: string): unknown => {
  if (name === "where") return mapFields(value as Fields, toItfFields);
  return name === "args" || name === "state" ? toItfFields(value) : value;
};

/** Omits the fields that are undefined. */
const mapFields = (fields: object, convert: (value: unknown, name: string) => unknown): Fields =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, convert(value, name)]],
    ),
  );

/** A date or an instance of a class means what JSON makes of it, and the decoder knows the limits of a line. */
const toLine = (value: object): JsonLine => {
  if (jsonSize(value, MAX_DEPTH) <= MAX_SIZE) return { ok: true, value };
  const bytes = Buffer.from(checkLength(JSON.stringify(value)));
  return parseLine({ bytes, terminated: true, tooLong: bytes.length > MAX_LINE_BYTES });
};

/** With every character escaped, a value of this size still fits in a line of a trace. */
const MAX_SIZE = 1_000_000;
/** Less than the limit of a trace. */
const MAX_DEPTH = 50;

export const isPlainObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/**
 * Returns at least a sixth of the number of bytes in the JSON of a value. Returns more than `MAX_SIZE` if JSON might
 * change the value.
 */
const jsonSize = (value: unknown, depth: number): number => {
  if (typeof value === "string") return value.length + 1;
  if (typeof value === "boolean") return 1;
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0) ? 5 : Infinity;
  if (depth === 0) return Infinity;
  let size = 1;
  if (Array.isArray(value)) {
    for (const item of value) if ((size += jsonSize(item, depth - 1)) > MAX_SIZE) break;
    return size;
  }
  if (!isPlainObject(value)) return Infinity;
  for (const name in value)
    if ((size += name.length + 1 + jsonSize(value[name], depth - 1)) > MAX_SIZE) break;
  return size;
};
