import { isObject } from "../format/jsonValue.ts";
import { parseRecordJson } from "../format/exactJson.ts";

// The kind of a record is its message with `*` in place of ids and numbers. A kind is also a pattern that matches
// the message, so an error can suggest it for `maySkip`. It may have any word of the record, so only a failure may
// show it. Other reports show the shape (lineShape.ts).

/** The fields that say what a JSON record is about, in the order of preference that `maySkip` has always accepted. */
const BASIC_FIELDS = "event action op fields msg message MESSAGE type kind name log body".split(" ");

/** With the fields of Serilog, .NET, GELF, Google Cloud, loguru, Jaeger and OTLP. A template is the best kind. */
export const MESSAGE_FIELDS: readonly string[] = [
  "@mt MessageTemplate messageTemplate event action op fields msg message MESSAGE",
  "@m @message RenderedMessage Message Msg _msg short_message textPayload jsonPayload record",
  "type kind name log body Body stringValue operationName Event EventName eventName event_name eventType event_type text",
].flatMap((names) => names.split(" "));

/** Only the start of a message is examined, which bounds the time spent on each record. */
const MAX_MESSAGE_LENGTH = 1000;
const MAX_KIND_LENGTH = 120;

/** Returns the message of a record. For an object that has none, returns the names of its fields. */
export const messageOf = (record: unknown, fields: readonly string[] = MESSAGE_FIELDS): string => {
  const message =
    findMessage(record, fields, 0) ??
    (isObject(record) ? `{${Object.keys(record).join(", ")}}` : Array.isArray(record) ? "[]" : "null");
  return message
    .slice(0, MAX_MESSAGE_LENGTH)
    .replaceAll(/\s\s+|[^\S ]/g, " ")
    .trim();
};

/** Returns the message under which existing config files may list a record in `maySkip`. */
const basicMessageOf = (record: unknown): string => messageOf(record, BASIC_FIELDS);

/** Returns whether an object says what it is about. JSON in one of its strings is not a message, unless it has one. */
export const hasMessage = (value: object): boolean => {
  const message = findMessage(value, MESSAGE_FIELDS, 0);
  return message !== undefined && findEmbeddedJson(message) === undefined;
};

const findMessage = (value: unknown, fields: readonly string[], depth: number): string | undefined => {
  if (typeof value === "string") return findEmbeddedMessage(value, fields, depth) ?? value;
  if (["number", "bigint", "boolean"].includes(typeof value)) return String(value);
  if (!isObject(value) || depth > 3) return undefined;
  // The `kind` of a span in OTLP is a number that most spans share.
  if ("spanId" in value && typeof value["name"] === "string") return value["name"];
  for (const field of fields) {
    const message = field in value ? findMessage(value[field], fields, depth + 1) : undefined;
    if (message !== undefined && message !== "") return message;
  }
  return undefined;
};

/** Finds the message in a line of logfmt, or in embedded JSON. */
const findEmbeddedMessage = (text: string, fields: readonly string[], depth: number): string | undefined => {
  const [, json] = findEmbeddedJson(text) ?? [];
  if (json !== undefined) return findMessage(json, fields, depth + 1);
  const [, quoted, word] = LOGFMT_MESSAGE.exec(text.slice(0, MAX_MESSAGE_LENGTH)) ?? [];
  return quoted ?? word;
};

/** Parses the JSON object at the end of a text, after a prefix such as that of a container. */
export const findEmbeddedJson = (text: string): readonly [prefix: string, json: unknown] | undefined => {
  const start = text.indexOf('{"');
  if (start < 0 || !text.trimEnd().endsWith("}")) return undefined;
  try {
    return [text.slice(0, start), parseRecordJson(text.slice(start))];
  } catch {
    return undefined;
  }
};

const LOGFMT_MESSAGE = /^\w+=(?:.* )?(?:msg|message|event)=(?:"((?:[^"\\]|\\.)*)"|(\S+))/;

/** Returns the kind of a message. A short name such as `Phase1a`, or a small code, is its own kind. */
export const kindOf = (message: string): string => {
  if (message.length <= 32 && /^[\w.:-]*$/.test(message) && !/\d{4}/.test(message)) return message;
  const kind = message
    .replaceAll(/(?<=:\/\/)\S+/g, "*")
    .replaceAll(/\b[A-Za-z_]*\d\w*/g, (word) => (isId(word) ? "*" : word.replaceAll(/\d+/g, "*")))
    .replaceAll(/\*(?:(?:[-+:.,/_ T]|-[a-f]{4}-)*\*)+(?:Z\b)?/g, "*")
    // The time, process and thread with which a line begins.
    .replace(/^[^\p{L}*]*\*\P{L}* /u, "* ");
  return kind.length > MAX_KIND_LENGTH ? `${kind.slice(0, MAX_KIND_LENGTH - 1)}*` : kind;
};

/** Returns whether a kind has more than a level. An entry such as `* INFO *` would allow every step that is reworded. */
export const hasOwnWord = (kind: string): boolean =>
  /\p{L}/u.test(kind.replaceAll(/\b(?:trace|debug|info|notice|warn(?:ing)?|error|fatal|[TDIWEF])\b/gi, ""));

/** Recognizes hexadecimal numbers, and long words in which letters and digits alternate. */
const isId = (word: string): boolean =>
  /^(?:0x)?(?=.*\d)[\da-f]{4,}$/i.test(word) ||
  (word.length >= 12 && /^[^T]*\d[a-z]+\d|\d[a-z]+\d+[a-y]/i.test(word));

/** Returns whether a whole message matches a pattern in which `*` stands for any text. */
export const matchesKind = (message: string, pattern: string): boolean => {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined) return message === first;
  if (!message.startsWith(first)) return false;
  let position = first.length;
  for (const part of parts) {
    const index = message.indexOf(part, position);
    if (index < 0) return false;
    position = index + part.length;
  }
  return message.slice(position).endsWith(last);
};

/** Returns whether a list of `maySkip` has the kind of a record. */
export const listsKindOf = (maySkip: readonly string[], record: unknown): boolean =>
  [basicMessageOf(record), messageOf(record)].some((text) =>
    maySkip.some((kinds) => matchesKind(text, kinds)),
  );
