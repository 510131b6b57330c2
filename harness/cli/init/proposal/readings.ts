import { isObject } from "../../../../traces/format/jsonValue.ts";
import type { LogRecord } from "../../../../traces/logs/logRecords.ts";
import { tryOrNull } from "../../../common/files.ts";
import { compile, type Use } from "./code.ts";

/** A record, or one item of a batch. */
export interface Entry {
  readonly record: unknown;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** One way to get the fields of the records of a log. */
export interface Reading {
  readonly format: string;
  readonly entries: readonly Entry[];
  /** Defines `fieldsOf(record)`, and for batches `itemsOf(record)`. Absent if a record is its own fields. */
  readonly declarations?: (use: Use) => readonly string[];
  readonly isBatch?: true;
  /** The field by which the entries must be sorted. */
  readonly order?: string;
}

type Format = Omit<Reading, "entries">;

/** Returns the readings that are plausible for a log, the simplest first. The caller chooses by the names in them. */
export const findReadings = (records: readonly LogRecord[]): readonly Reading[] => {
  const values = records.map(({ value }) => value);
  const mayHaveFields = (text: unknown): boolean =>
    Array.isArray(text) || (typeof text === "string" && /[={]/.test(text));
  const wrappers = WRAPPERS.filter(({ field }) =>
    values.some((value) => mayHaveFields(field === undefined ? value : isObject(value) && value[field])),
  );
  const plain = values.some(Array.isArray) ? ARRAYS : { format: "JSON" };
  return [...OTLP, plain, ...wrappers.flatMap(formatsIn)]
    .map((format) => ({ ...format, entries: readEntries(values, format) }))
    .filter(({ entries }) => entries.some(({ fields }) => Object.keys(fields).length > 0));
};

const readEntries = (records: readonly unknown[], { declarations, isBatch }: Format): readonly Entry[] => {
  const fieldsOf = declarations ? compile("fieldsOf", declarations(String)) : (record: unknown) => record;
  const itemsOf = isBatch ? compile("itemsOf", declarations?.(String)) : (record: unknown) => [record];
  return records
    .flatMap((record) => tryOrNull(() => itemsOf(record)))
    .map((record) => {
      const fields = tryOrNull(() => fieldsOf(record));
      return { record, fields: isObject(fields) ? fields : {} };
    });
};

const ARRAYS: Format = {
  format: "JSON arrays",
  isBatch: true,
  declarations: () => [
    "const itemsOf = (record) => [record].flat();",
    "const fieldsOf = (item) => item ?? {};",
  ],
};

/** Where a record has the text that the program wrote. */
interface Wrapper {
  readonly name: string;
  readonly field?: string;
  readonly code?: string;
}

/** journald writes a message with colors as an array of bytes. */
const JOURNALD = String.raw`Array.isArray(record.MESSAGE) ? Buffer.from(record.MESSAGE).toString().replaceAll(/\x1b\[[\d;:]*m/g, "") : record.MESSAGE`;

/** Next to one of these fields, the other fields of the record are the program's too. */
const MESSAGE_FIELDS = ["textPayload", "msg", "message", "event"];

const WRAPPERS: readonly Wrapper[] = [
  { name: "", code: "record" },
  { name: " in a container's log", field: "log" },
  { name: " in journald", field: "MESSAGE", code: JOURNALD },
  ...MESSAGE_FIELDS.map((field): Wrapper => ({ name: ` in the field ${field}`, field })),
];

const formatsIn = ({ name, field = "", code = `record.${field}` }: Wrapper): readonly Format[] =>
  Object.entries({ JSON: "parseJson", logfmt: "parseLogfmt" } as const).map(([payload, parser]) => ({
    format: `${payload}${name}`,
    declarations: (use) => {
      const parsed = `${use(parser)}(${code}${parser === "parseLogfmt" ? ", { printed: true }" : ""})`;
      const merged = `({ ...(typeof record === "object" && record), ...${parsed} })`;
      return [`const fieldsOf = (record) => ${MESSAGE_FIELDS.includes(field) ? merged : parsed};`];
    },
  }));

/** `lists` are the nested lists in an export of OpenTelemetry, and `order` is the field with the time of an item. */
const OTLP = [
  { lists: ["resourceSpans", "scopeSpans", "spans"], order: "endTimeUnixNano" },
  { lists: ["resourceLogs", "scopeLogs", "logRecords"], order: "timeUnixNano" },
].map(({ lists, order }): Format => ({
  format: "OTLP",
  isBatch: true,
  order,
  declarations: () => [
    "const fromPairs = (pairs = []) => Object.fromEntries(pairs.map(({ key, value }) => [key, fromOtlp(value)]));",
    "const fromOtlp = ({ arrayValue, kvlistValue, ...scalar } = {}) =>",
    "  arrayValue ? (arrayValue.values ?? []).map(fromOtlp) : kvlistValue ? fromPairs(kvlistValue.values) : (Object.values(scalar)[0] ?? null);",
    `const fieldsOf = ({ name, body, ${order}, attributes }) => ({ name, body: fromOtlp(body), ${order}, ...fromPairs(attributes) });`,
    `const itemsOf = (record) => [record]${lists.map((name) => `\n  .flatMap(({ ${name} = [] }) => ${name})`).join("")};`,
  ],
}));
