import { isObject } from "../../../../traces/format/jsonValue.ts";
import { parseLogfmt } from "../../../../traces/logs/logfmt.ts";
import { COLOR_CODE, type LogRecord } from "../../../../traces/logs/logRecords.ts";
import { findEmbeddedJson } from "../../../../traces/logs/recordKinds.ts";
import { literal, member, type Use } from "./code.ts";
import { findPatterns, type LinePattern, type Vocabulary } from "./linePatterns.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** A record, or one item of a batch. */
export interface Entry {
  readonly record: unknown;
  readonly fields: Fields;
}

/** One way to get the fields of the records of a log. `declarations` must do in the config file what gave `entries`. */
export interface Reading {
  readonly format: string;
  readonly entries: readonly Entry[];
  /** Defines `fieldsOf(record)`, or for batches `itemsOf(record)`. Absent if a record is its own fields. */
  readonly declarations?: (use: Use) => readonly string[];
  readonly isBatch?: true;
  /** The field by which the entries must be sorted. */
  readonly order?: string;
  /** Set if the field `kind` and others come from the text of a message. */
  readonly patterns?: readonly LinePattern[];
}

/** Returns the readings that are plausible for a log, the simplest first. The caller chooses by the names in them. */
export const findReadings = (records: readonly LogRecord[], vocabulary: Vocabulary): readonly Reading[] => {
  const values = records.map(({ value }) => value);
  const plain = values.some(Array.isArray) ? readArrays(values) : readObjects(values);
  const wrapped = WRAPPERS.flatMap((wrapper) => readTexts(values, wrapper, vocabulary));
  return [...readOtlp(values), plain, ...wrapped];
};

const readObjects = (values: readonly unknown[]): Reading => ({
  format: "JSON",
  entries: values.map((record) => ({ record, fields: isObject(record) ? record : {} })),
});

const readArrays = (values: readonly unknown[]): Reading => ({
  format: "JSON arrays",
  entries: values.flatMap((record) => readObjects([record].flat()).entries),
  isBatch: true,
  declarations: () => ["const itemsOf = (record) => [record].flat();"],
});

/** Where a record has the text that the program wrote. */
interface Wrapper {
  readonly name: string;
  readonly textOf: (record: unknown) => unknown;
  readonly code: string;
  /** Whether the other fields of the record are the program's too. */
  readonly isMessage?: true;
}

const inField = (name: string, field: string): Wrapper => ({
  name,
  textOf: (record) => (isObject(record) ? record[field] : undefined),
  code: `String(${member("record", [field])} ?? "")`,
});

const WRAPPERS: readonly Wrapper[] = [
  { name: "", textOf: (record) => record, code: "String(record)" },
  inField(" in a container's log", "log"),
  {
    name: " in journald",
    textOf: (record) => {
      const message = isObject(record) ? record["MESSAGE"] : undefined;
      return Array.isArray(message)
        ? Buffer.from(message as number[])
            .toString()
            .replaceAll(COLOR_CODE, "")
        : message;
    },
    code: 'Buffer.from(record.MESSAGE ?? "").toString().replaceAll(/\\x1b\\[[\\d;:]*m/g, "")',
  },
  ...["textPayload", "msg", "message", "event"].map((field): Wrapper => ({
    ...inField(` in the field ${field}`, field),
    isMessage: true,
  })),
];

const PAYLOADS = [
  { name: "JSON", helper: "parseJson", parse: (text: string): unknown => findEmbeddedJson(text)?.[1] },
  { name: "logfmt", helper: "parseLogfmt", parse: parseLogfmt },
] as const;

const readTexts = (
  values: readonly unknown[],
  wrapper: Wrapper,
  vocabulary: Vocabulary,
): readonly Reading[] => {
  const texts = values.map(wrapper.textOf).map((text) => (typeof text === "string" ? text : ""));
  if (texts.every((text) => text === "")) return [];
  const payloads = PAYLOADS.map((payload) => {
    const fields = texts.map(payload.parse).map((value) => (isObject(value) ? value : {}));
    return { ...payload, fields, count: fields.filter((value) => Object.keys(value).length > 0).length };
  }).filter(({ count }) => count > 0);
  const reading = (payload?: (typeof payloads)[number], message?: { readonly field?: string }): Reading => {
    const field = message?.field;
    const messages = field === undefined ? texts : (payload?.fields ?? []).map((fields) => fields[field]);
    const strings = messages.map((text) => (typeof text === "string" ? text : ""));
    const patterns =
      message && findPatterns(strings, payload !== undefined && field === undefined, vocabulary);
    return {
      format: `${[patterns && "text", payload?.name].filter((name) => name !== undefined).join(" with ")}${wrapper.name}`,
      entries: values.map((record, index) => ({
        record,
        fields: {
          ...(wrapper.isMessage && isObject(record) ? record : {}),
          ...payload?.fields[index],
          ...matchPatterns(strings[index] ?? "", patterns),
        },
      })),
      ...(patterns && { patterns }),
      declarations: (use) => {
        const parsed = payload && `${use(payload.helper)}(${wrapper.code})`;
        const text = field === undefined ? wrapper.code : `String(${member(parsed ?? "", [field])})`;
        const parts = [wrapper.isMessage && "record", parsed, patterns && `match(${text})`].filter(
          (part) => part !== undefined,
        );
        const code =
          parts.length === 1 ? parts.join("") : `({ ${parts.map((part) => `...${part}`).join(", ")} })`;
        return [...(patterns ? patternDeclarations(patterns) : []), `const fieldsOf = (record) => ${code};`];
      },
    };
  };
  return [
    ...payloads.map((payload) => reading(payload)),
    ...payloads.map((payload) => reading(payload, {})),
    reading(undefined, {}),
    ...payloads.flatMap((payload) =>
      ["msg", "message"]
        .filter((field) => payload.fields.some((fields) => field in fields))
        .map((field) => reading(payload, { field })),
    ),
  ];
};

/** Matches the thread or node that a line names in brackets after its level. */
const THREAD = /[A-Z]{4,} +\[(\S+)\]/;

const matchPatterns = (text: string, patterns: readonly LinePattern[] = []): Fields => {
  const found = patterns.find(({ pattern }) => pattern.test(text));
  return found === undefined
    ? {}
    : { ...found.pattern.exec(text)?.groups, kind: found.kind, thread: THREAD.exec(text)?.[1] };
};

const patternDeclarations = (patterns: readonly LinePattern[]): readonly string[] => [
  "// One pattern for each frequent kind of message. The named groups become fields.",
  "const PATTERNS = [",
  ...patterns.map(({ kind, pattern }) => `  [${literal(kind)}, ${String(pattern)}],`),
  "];",
  "const match = (text) => {",
  "  const [kind, pattern] = PATTERNS.find(([, pattern]) => pattern.test(text)) ?? [];",
  `  return kind ? { ...pattern.exec(text).groups, kind, thread: ${String(THREAD)}.exec(text)?.[1] } : {};`,
  "};",
];

/** The names of the nested lists in an export of OpenTelemetry, and the field with the time of an item. */
const OTLP = [
  { lists: ["resourceSpans", "scopeSpans", "spans"], order: "endTimeUnixNano" },
  { lists: ["resourceLogs", "scopeLogs", "logRecords"], order: "timeUnixNano" },
] as const;

const listAt = (value: unknown, name: string): readonly unknown[] =>
  isObject(value) && Array.isArray(value[name]) ? value[name] : [];

const readOtlp = (values: readonly unknown[]): readonly Reading[] =>
  OTLP.filter(({ lists }) => values.some((value) => listAt(value, lists[0]).length > 0)).map(
    ({ lists, order }) => ({
      format: "OTLP",
      entries: lists
        .reduce((items, name) => items.flatMap((item) => listAt(item, name)), values)
        .filter(isObject)
        .map((item) => ({
          record: item,
          fields: {
            name: item["name"],
            body: fromOtlp(item["body"]),
            [order]: item[order],
            ...fromPairs(item, "attributes"),
          },
        })),
      isBatch: true,
      order,
      declarations: () => [
        "const fromPairs = (pairs = []) => Object.fromEntries(pairs.map(({ key, value }) => [key, fromOtlp(value)]));",
        "const fromOtlp = ({ arrayValue, kvlistValue, ...scalar } = {}) =>",
        "  arrayValue ? (arrayValue.values ?? []).map(fromOtlp) : kvlistValue ? fromPairs(kvlistValue.values) : (Object.values(scalar)[0] ?? null);",
        "const itemsOf = (record) =>",
        `  (record.${lists[0]} ?? [])`,
        ...lists.slice(1).map((name) => `    .flatMap(({ ${name} = [] }) => ${name})`),
        `    .map(({ name, body, ${order}, attributes }) => ({ name, body: fromOtlp(body), ${order}, ...fromPairs(attributes) }));`,
      ],
    }),
  );

const fromPairs = (value: unknown, list: string): Fields =>
  Object.fromEntries(
    listAt(value, list)
      .filter(isObject)
      .map((pair) => [String(pair["key"]), fromOtlp(pair["value"])]),
  );

const fromOtlp = (value: unknown): unknown => {
  if (!isObject(value)) return null;
  if ("arrayValue" in value) return listAt(value["arrayValue"], "values").map(fromOtlp);
  return "kvlistValue" in value
    ? fromPairs(value["kvlistValue"], "values")
    : (Object.values(value)[0] ?? null);
};
