import { TRACE_FORMAT, TRACE_VERSION } from "../format/itf.ts";
import type { TraceEvent, TraceHeader } from "../format/traceTypes.ts";
import { isTraceEvent, isTraceHeader } from "../format/validateLine.ts";
import { exactTimesOf, withExactTimes } from "../ordering/exactTimes.ts";
import { fieldsToItf } from "../recorder/recordLine.ts";
import type { LogEvent } from "./logEvent.ts";
import { buildTrace, toName } from "./logRuns.ts";

// `buildTrace` writes each event as a line of JSON and decodes that line. For nearly all events, this returns the
// values that went in, so they are used directly. Any other event takes the long way.

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the event that `buildTrace` makes of a step, or undefined if it rejects the step. The step must have no
 * messages, vector clock, `after`, `late`, `began` or `ended`.
 */
export const toTraceEvent = (step: LogEvent, seq: number): TraceEvent | undefined => {
  const event = convertDirectly(step, seq);
  if (event !== undefined) return isTraceEvent(event) ? withExactTimes(event, exactTimesOf(step)) : undefined;
  const run = { name: undefined, constants: {}, entries: [{ location: { line: 1 }, event: step }] };
  const traces = buildTrace(run, { file: "", spec: "Spec", ids: new Set() });
  const decoded = traces.ok ? traces.value[0]?.events[0]?.event : undefined;
  return decoded && { ...decoded, seq };
};

/** Returns the header that `buildTrace` makes for these constants, or undefined if it may reject them. */
export const toTraceHeader = (spec: string, constants?: Fields): TraceHeader | undefined => {
  const values = constants && { constants: toJsonFields(constants) };
  if (values !== undefined && values.constants === undefined) return undefined;
  const header = { format: TRACE_FORMAT, version: TRACE_VERSION, spec, ...values };
  return isTraceHeader(header) ? header : undefined;
};

const convertDirectly = (step: LogEvent, seq: number): object | undefined => {
  const { node, action, args, state, before, where, at, id } = step;
  if (step.silent !== undefined) return undefined;
  const event: { -readonly [Field in keyof TraceEvent]: unknown } = { seq };
  if (node !== undefined && !isShortText((event.node = toName(node)))) return undefined;
  if (action !== undefined && !isShortText((event.action = action))) return undefined;
  if (args !== undefined && (event.args = toJsonFields(args)) === undefined) return undefined;
  if (state !== undefined && (event.state = toJsonFields(state)) === undefined) return undefined;
  if (at !== undefined && !isJsonNumber((event.at = at))) return undefined;
  if (id !== undefined && !isShortText((event.id = String(id)))) return undefined;
  if (before !== undefined && (event.before = toJsonFields(before)) === undefined) return undefined;
  if (where !== undefined && jsonSize((event.where = where), MAX_DEPTH) > MAX_SIZE) return undefined;
  return event;
};

/** The size limit of each field of an event. With every character escaped, all fields still fit in a line of a trace. */
const MAX_SIZE = 150_000;
/** Less than the limit of a trace. */
const MAX_DEPTH = 50;

const isShortText = (value: unknown): boolean => typeof value === "string" && value.length <= MAX_SIZE;

const isJsonNumber = (value: unknown): boolean => Number.isFinite(value) && !Object.is(value, -0);

/** Converts arguments or variables to ITF. Returns undefined if JSON might not keep the result as it is. */
const toJsonFields = (fields: Fields): Fields | undefined => {
  if (jsonSize(fields, MAX_DEPTH) <= MAX_SIZE) return fields;
  try {
    if (!isPlainObject(fields)) return undefined;
    const entries = Object.entries(fieldsToItf(fields)).filter(([, value]) => value !== undefined);
    const converted = Object.fromEntries(entries);
    return jsonSize(converted, MAX_DEPTH) <= MAX_SIZE ? converted : undefined;
  } catch {
    return undefined;
  }
};

export const isPlainObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/**
 * Returns at least a sixth of the number of bytes in the JSON of a value. Returns more than `MAX_SIZE` if JSON or ITF
 * might change the value.
 */
const jsonSize = (value: unknown, depth: number): number => {
  if (typeof value === "string") return value.length + 1;
  if (typeof value === "boolean") return 1;
  if (typeof value === "number")
    return isJsonNumber(value) && Math.abs(value) <= Number.MAX_SAFE_INTEGER ? 5 : Infinity;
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
