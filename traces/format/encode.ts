import { jsonText } from "./jsonValue.ts";
import { gapLine } from "../recorder/recordLine.ts";
import type { TraceEvent, TraceHeader } from "./traceTypes.ts";
import { eventErrors, headerErrors, isTraceEvent, type LineError } from "./validateLine.ts";
import jsonSchema from "../trace.schema.json" with { type: "json" };
import type { Trace } from "./trace.ts";

/**
 * Encodes a header as one line, without the newline. Top-level fields are in the order of the schema and nested keys are
 * sorted, so equal headers have equal encodings. Throws a TypeError if the header is invalid, which is a caller's bug.
 */
export const encodeHeader = (header: TraceHeader): string => {
  const errors = headerErrors(header);
  if (errors.length > 0) throw encodingError("header", errors);
  return encodeFields(header, HEADER_KEYS);
};

/**
 * Encodes an event in the same way as `encodeHeader`. Throws a TypeError if the event is invalid. That includes a record
 * field that starts with `#`, because the format has no escape syntax for such fields.
 */
export const encodeEvent = (event: TraceEvent): string => {
  if (!isTraceEvent(event)) throw encodingError("event", eventErrors(event));
  return encodeFields(event, EVENT_KEYS);
};

/** Encodes a complete trace file. Every line ends with a newline. */
export const encodeTrace = (trace: Pick<Trace, "header"> & TraceBody): string =>
  [encodeHeader(trace.header), ...encodeBody(trace), ""].join("\n");

type TraceBody = Pick<Trace, "events" | "gap" | "afterLeadingGap">;

const encodeBody = ({ events, gap, afterLeadingGap }: TraceBody): readonly string[] => [
  ...events.map(({ event }) => encodeEvent(event)),
  ...(gap === undefined ? [] : [gapLine((events.at(-1)?.event.seq ?? 0) + 1, gap.reason)]),
  ...(afterLeadingGap === undefined ? [] : encodeBody(afterLeadingGap)),
];

const HEADER_KEYS = Object.keys(jsonSchema.$defs.TraceHeader.properties);
const EVENT_KEYS = Object.keys(jsonSchema.$defs.TraceEvent.properties);

/** Encodes the named fields in the given order, and omits undefined fields. */
const encodeFields = (fields: object, names: readonly string[]): string => {
  const values = new Map<string, unknown>(Object.entries(fields));
  const present = names.filter((name) => values.get(name) !== undefined);
  return `{${present.map((name) => `${sortedJson(name)}:${sortedJson(values.get(name))}`).join(",")}}`;
};

/** Serializes a value as JSON, with the keys of every object sorted. */
export const sortedJson = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(sortedJson).join(",")}]`;
  if (typeof value !== "object" || value === null) return jsonText(value);
  return encodeFields(value, Object.keys(value).sort());
};

const encodingError = (kind: string, errors: readonly LineError[]): TypeError =>
  new TypeError(`invalid trace ${kind}: ${errors.map(({ code, text }) => `${code} ${text}`).join("; ")}`);
