import { jsonText } from "./jsonValue.ts";
import { gapLine } from "./recordLine.ts";
import type { TraceEvent, TraceHeader } from "./schema.ts";
import { eventFindings, headerFindings, isTraceEvent, type Finding } from "./shape.ts";
import definition from "./trace.schema.json" with { type: "json" };
import type { Trace } from "./trace.ts";

/**
 * The header as one line without its newline. Keys of the format have a fixed order, all others are sorted: equal
 * headers give equal text. Throws a TypeError for anything the decoder would refuse, which is a bug of the producer.
 */
export const encodeHeader = (header: TraceHeader): string => {
  const findings = headerFindings(header);
  if (findings.length > 0) throw notEncodable("header", findings);
  return fieldsText(header, HEADER_KEYS);
};

/**
 * One event as one line without its newline, in the same fixed order. Throws a TypeError for anything the decoder would
 * refuse, including a record field that starts with `#`: escaping it would be a second format.
 */
export const encodeEvent = (event: TraceEvent): string => {
  if (!isTraceEvent(event)) throw notEncodable("event", eventFindings(event));
  return fieldsText(event, EVENT_KEYS);
};

/** A whole file: the header and every event, a newline after each. */
export const encodeTrace = ({ header, events, gap }: Pick<Trace, "header" | "events" | "gap">): string =>
  [
    encodeHeader(header),
    ...events.map(({ event }) => encodeEvent(event)),
    ...(gap === undefined ? [] : [gapLine((events.at(-1)?.event.seq ?? 0) + 1, gap.reason)]),
    "",
  ].join("\n");

const HEADER_KEYS = Object.keys(definition.$defs.TraceHeader.properties);

/** Not in the order of the schema, which has `before` behind `state`. */
const EVENT_KEYS = [
  "seq",
  "node",
  "nodeSeq",
  "action",
  "args",
  "before",
  "state",
  "received",
  "sent",
  "clock",
  "id",
  "after",
  "at",
  "began",
  "ended",
] as const satisfies readonly (keyof TraceEvent)[];

/** The given fields in the given order; absent ones are left out. */
const fieldsText = (fields: object, names: readonly string[]): string => {
  const values = new Map<string, unknown>(Object.entries(fields));
  const present = names.filter((name) => values.get(name) !== undefined);
  return `{${present.map((name) => `${orderedText(name)}:${orderedText(values.get(name))}`).join(",")}}`;
};

/** JSON with the fields of every object sorted; everything else keeps its order. */
export const orderedText = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(orderedText).join(",")}]`;
  if (typeof value !== "object" || value === null) return jsonText(value);
  return fieldsText(value, Object.keys(value).sort());
};

const notEncodable = (what: string, findings: readonly Finding[]): TypeError =>
  new TypeError(`not a trace ${what}: ${findings.map(({ code, text: why }) => `${code} ${why}`).join("; ")}`);
