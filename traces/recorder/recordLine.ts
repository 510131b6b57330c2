import type { TraceEvent } from "../format/traceTypes.ts";
import { isInt32, MAX_DIGITS } from "../format/itf.ts";
import { USE_MODEL_VALUE } from "../specTerms.ts";

// Serializes the lines that the recorder writes.

/** An event whose values are still native JavaScript values. */
interface Step extends Omit<
  TraceEvent,
  "args" | "state" | "before" | "clock" | "after" | "where" | "silent" | "late"
> {
  readonly args?: object | undefined;
  readonly state?: object | undefined;
}

/** Serializes an event as a line of a trace. Throws for values that TLA+ cannot represent. */
export const eventLine = (step: Step): string => {
  // List each field explicitly, because an object rest or spread would cost more than everything else here.
  const line = JSON.stringify({
    seq: step.seq,
    node: step.node,
    nodeSeq: step.nodeSeq,
    action: step.action,
    args: step.args && fieldsToItf(step.args),
    state: step.state && fieldsToItf(step.state),
    received: step.received === "" ? undefined : step.received,
    sent: step.sent,
    at: step.at,
    id: step.id,
    began: step.began,
    ended: step.ended,
  });
  return checkLength(line);
};

/**
 * Serializes the fields of an operation's line other than its number and timestamps, each with a leading
 * comma. Throws like `eventLine`.
 */
export const operationFields = (node?: string, action?: string, args?: object, state?: object): string =>
  checkLength(
    (node === undefined ? "" : `,"node":${quote(node)}`) +
      (action === undefined ? "" : `,"action":${quote(action)}`) +
      (isGiven(args) && (action !== undefined || Object.keys(byName(args)).length > 0)
        ? `,"args":${fieldsText(args)}`
        : "") +
      (isGiven(state) ? `,"state":${fieldsText(state)}` : ""),
  );

/** Untyped callers also omit fields with null or false. */
const isGiven = (fields: unknown): fields is object =>
  fields !== undefined && fields !== null && fields !== false;

/** Throws for a bare value, a function, a promise or a Map. It has no fields, so it would match any step. */
const byName = (fields: unknown): Readonly<Record<string, unknown>> => {
  if (typeof fields === "object" && fields !== null && (Array.isArray(fields) || !hidesContent(fields)))
    return fields as Readonly<Record<string, unknown>>;
  throw new Error("arguments and variables must be an object with their names in TLA+, such as { v: 1 }");
};

/**
 * Serializes arguments or variables. Most are strings and numbers, for which the overhead of calling
 * JSON.stringify dominates.
 */
const fieldsText = (fields: object): string => {
  let text = "";
  for (const name of Object.keys(byName(fields))) {
    const value = (fields as Readonly<Record<string, unknown>>)[name];
    const isPlain = typeof value === "string" || (typeof value === "number" && isInt32(value));
    if (!isPlain) return JSON.stringify(fieldsToItf(fields));
    text += `${text === "" ? "" : ","}${quote(name)}:${typeof value === "string" ? quote(value) : value}`;
  }
  return `{${text}}`;
};

const quote = (name: unknown): string => {
  // Untyped callers may pass any value.
  if (typeof name !== "string")
    return JSON.stringify(typeof name === "object" && name !== null ? name : String(name));
  for (let index = 0; index < name.length; index += 1) {
    const code = name.charCodeAt(index);
    if (code < 0x23 || code === 0x5c || code > 0x7e) return JSON.stringify(name);
  }
  return `"${name}"`;
};

export const checkLength = (line: string): string => {
  if (line.length > MAX_LINE_LENGTH) throw new Error("the step is longer than 8 MiB");
  return line;
};

/** The longest line that the trace reader accepts. */
const MAX_LINE_LENGTH = 8 * 1024 * 1024;

/**
 * Copies the arguments of an invocation that has no line of its own. Returns a function that adds them to those of the
 * response, and that throws like `eventLine`.
 */
export const inheritArguments = (invoked: object): ((args: object | undefined) => object) => {
  try {
    const copy = copyItf(fieldsToItf(invoked)) as object;
    return (args) => ({ ...copy, ...(isGiven(args) && (copyItf(fieldsToItf(args)) as object)) });
  } catch (error) {
    return () => {
      throw error;
    };
  }
};

/** Omits undefined fields, as JSON does. */
const copyItf = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(copyItf);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(fields.map(([name, field]) => [name, copyItf(field)]));
};

/** Returns a line that marks missing events. */
export const gapLine = (seq: number, reason: string): string =>
  JSON.stringify({ seq, gap: reason.slice(0, MAX_REASON_LENGTH) });

/** The maximum length of a gap's reason, in characters. */
export const MAX_REASON_LENGTH = 300;

/**
 * Converts arguments or variables to ITF. An undefined field is omitted from the trace, so it may have any
 * value.
 */
export const fieldsToItf = (input: unknown): Readonly<Record<string, unknown>> => {
  const fields = byName(input);
  let copy: Record<string, unknown> | undefined;
  for (const name of Object.keys(fields)) {
    const value = fields[name];
    const itf = value === undefined ? undefined : valueToItf(value);
    if (itf === UNREPRESENTABLE) throw new Error(describeUnrepresentable(value, name));
    if (itf !== value) (copy ??= { ...fields })[name] = itf;
  }
  return copy ?? fields;
};

/** Marks a value that TLA+ cannot represent. */
const UNREPRESENTABLE = Symbol("none");

/**
 * Converts a value to ITF, or returns `UNREPRESENTABLE`. Most values are already valid ITF and are returned
 * as is, because copying them would double the cost of a step.
 */
export const valueToItf = (value: unknown): unknown => {
  switch (typeof value) {
    case "string":
    case "boolean":
      return value;
    case "number":
      return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : UNREPRESENTABLE;
    case "bigint":
      if (Number.isSafeInteger(Number(value))) return Number(value);
      return String(value).length > MAX_DIGITS ? UNREPRESENTABLE : { "#bigint": String(value) };
    case "object":
      if (value === null) return UNREPRESENTABLE;
      if (Array.isArray(value)) return listToItf(value);
      if (value instanceof Set) return wrapList("#set", listToItf([...(value as Set<unknown>)]));
      if (value instanceof Map) return wrapList("#map", listToItf([...(value as Map<unknown, unknown>)]));
      return hidesContent(value) ? UNREPRESENTABLE : recordToItf(value);
    case "undefined":
    case "function":
    case "symbol":
      return UNREPRESENTABLE;
  }
};

/** Returns whether JSON would write an object as `{}` or null although it has content, as it does a promise. */
const hidesContent = (value: object): boolean => {
  if (Object.getPrototypeOf(value) === Object.prototype) return false;
  if (value instanceof Date) return Number.isNaN(value.getTime());
  return (
    Object.keys(value).length === 0 &&
    !("toJSON" in value) &&
    !/^(?:Object|String|Number|Boolean|\w+Array)$/.test(classOf(value))
  );
};

const classOf = (value: object): string => Object.prototype.toString.call(value).slice("[object ".length, -1);

const wrapList = (tag: string, list: unknown): unknown =>
  list === UNREPRESENTABLE ? UNREPRESENTABLE : { [tag]: list };

const listToItf = (items: readonly unknown[]): unknown => {
  let copy: unknown[] | undefined;
  for (let index = 0; index < items.length; index += 1) {
    const itf = valueToItf(items[index]);
    if (itf === UNREPRESENTABLE) return UNREPRESENTABLE;
    if (itf !== items[index]) (copy ??= [...items])[index] = itf;
  }
  return copy ?? items;
};

const recordToItf = (record: object): unknown => {
  let copy: Record<string, unknown> | undefined;
  for (const name of Object.keys(record)) {
    const value = (record as Readonly<Record<string, unknown>>)[name];
    const itf = valueToItf(value);
    if (itf === UNREPRESENTABLE) return UNREPRESENTABLE;
    if (itf !== value) (copy ??= { ...record })[name] = itf;
  }
  return copy ?? record;
};

/** Describes the first part of a value that TLA+ cannot represent. */
const describeUnrepresentable = (value: unknown, path: string): string => {
  if (typeof value === "object" && value !== null) {
    const parts: readonly (readonly [string, unknown])[] =
      value instanceof Set || value instanceof Map
        ? [...(value as Iterable<unknown>)].map((part, index) => [String(index), part])
        : Object.entries(value);
    const invalidPart = parts.find(([, part]) => valueToItf(part) === UNREPRESENTABLE);
    if (invalidPart !== undefined)
      return describeUnrepresentable(invalidPart[1], `${path}.${invalidPart[0]}`);
  }
  if (value === null || value === undefined) return `${path} is ${String(value)}: ${USE_MODEL_VALUE}`;
  if (typeof value === "bigint")
    return `${path} has more than ${MAX_DIGITS} digits, which TLA+ cannot represent`;
  if (typeof value === "number")
    return `${path} is ${value}${Number.isFinite(value) ? ", a rounded number: use a bigint" : ", which TLA+ cannot represent"}`;
  const type = typeof value === "object" ? `an object (${classOf(value)})` : `a ${typeof value}`;
  return `${path} is ${type}, which TLA+ cannot represent`;
};
