import { inspect } from "node:util";
import { compareDecimals, decimal, formatDecimal, parseDecimal, type Decimal } from "../../format/decimal.ts";
import {
  isRounded,
  longNumerals,
  NUMERAL,
  roundedNumerals,
  toBigIntOrNumber,
} from "../../format/exactJson.ts";
import { isExactInteger } from "../../format/itf.ts";
import { excerpt } from "../../format/jsonValue.ts";
import {
  isTimeField,
  TIME_FIELDS,
  withExactTimes,
  type ExactTimes,
  type TimeField,
} from "../../ordering/exactTimes.ts";
import { failure, closeName, success, type Problem, type Result } from "../../problem.ts";
import type { LogEvent, ReturnedEvent } from "../logEvent.ts";
import { isId } from "../eventIds.ts";

export interface EventOrigin extends Pick<Problem, "file" | "line"> {
  readonly callback: "fromLog" | "fromRun";
  /** The text of the record that the event was made from, which has the digits of its numbers. */
  readonly text?: string | undefined;
}

/**
 * Checks every field of an event that a function of the config file returned. A misspelled or mistyped field would
 * constrain nothing, and the trace would pass. Problems: CFG073.
 */
export const checkEvent = (event: ReturnedEvent, origin: EventOrigin): Result<LogEvent> => {
  // Only the long numbers of the text matter, and most records have none.
  const text = longNumerals(origin.text ?? "").length === 0 ? "" : (origin.text ?? "");
  const error = findFieldError(event) ?? (text === "" ? undefined : findRoundedNumber(event, text));
  if (error !== undefined) return refuse(error, origin);
  const exact = withExactOrder(withNumericTimes(event, text), text);
  return exact.order !== undefined && hasRoundedKey(exact.order, text)
    ? refuse(ROUNDED_ORDER, origin)
    : success(exact);
};

const refuse = (error: FieldError, { callback, file, line }: EventOrigin): Result<never> =>
  failure({ code: "CFG073", file, line, ...error, message: `${callback} returned ${error.message}` });

const hasRoundedKey = (order: NonNullable<LogEvent["order"]>, text: string): boolean =>
  typeof order === "object" ? order.some((part) => isRoundedKey(part, text)) : isRoundedKey(order, text);

/**
 * Rounding can make two keys equal, and events with equal keys keep the order of their lines. A record may have the key
 * itself too, such as milliseconds next to nanoseconds.
 */
const isRoundedKey = (part: number | bigint, text: string): boolean =>
  typeof part === "number" &&
  (Math.abs(part) > Number.MAX_SAFE_INTEGER ||
    findSources(part, roundedNumerals(text).filter(isInteger)).some(
      (source) =>
        formatDecimal(source) !== String(part) && text.match(NUMERAL)?.includes(String(part)) !== true,
    ));

const isInteger = (numeral: string): boolean => /^-?\d+$/.test(numeral);

const ROUNDED_ORDER: FieldError = {
  message: "an event whose order is rounded, because it comes from an integer beyond 2^53",
  repair:
    "Return the bigint itself, without converting its unit. Read JSON inside a record with parseExactJson.",
};

type FieldError = Pick<Problem, "message" | "repair">;
type FieldRule = readonly [isValid: (value: unknown) => boolean, expected: string];

/** Returns whether a value keeps its content in its fields, unlike an array, a Map or a promise. */
export const hasFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object.prototype.toString.call(value) === "[object Object]";

export const describeValue = (value: unknown): string =>
  typeof value === "string"
    ? excerpt(value)
    : inspect(value, { depth: 1, breakLength: Infinity }).slice(0, 80);

const isNumber = (value: unknown): boolean => typeof value === "bigint" || Number.isFinite(value);

const isTime = (value: unknown): boolean =>
  isNumber(value instanceof Date ? value.getTime() : value) ||
  (typeof value === "string" && parseDecimal(value) !== undefined);

const isSilentRule = (rule: unknown): boolean =>
  hasFields(rule) &&
  (["args", "state", "where"] as const).every(
    (name) => rule[name] === undefined || RULES[name][0](rule[name]),
  );

const ID: FieldRule = [isId, "a string, a bigint, or a number that is not rounded"];
const VALUES: FieldRule = [hasFields, "an object that maps names to values"];
const TIME: FieldRule = [isTime, "a number, a bigint or a Date, and omit a time that is unknown"];
const isText = (value: unknown): boolean => typeof value !== "function" && typeof value !== "symbol";
/** The decoder checks the type, but never sees what JSON omits. */
const TEXT: FieldRule = [isText, "a string"];

const RULES: Readonly<Record<keyof ReturnedEvent, FieldRule>> = {
  action: TEXT,
  args: VALUES,
  state: VALUES,
  where: [
    (where) =>
      hasFields(where) && Object.values(where).every((args) => args === undefined || hasFields(args)),
    "an object such as { Sent: { term: 2 } }",
  ],
  silent: [
    (rules) => Array.isArray(rules) && rules.every(isSilentRule),
    'an array such as [{ action: "Tick", args: { n: 1 }, times: [0, 3] }]',
  ],
  late: [(late) => Number.isFinite(late) || hasFields(late), "a number of events, or { ms: 20 }"],
  node: TEXT,
  sent: [Array.isArray, "an array of message ids"],
  received: TEXT,
  clock: [
    (clock) => hasFields(clock) && Object.values(clock).every((count) => typeof count !== "bigint"),
    "an object that maps each node to a number of events, below 2^31",
  ],
  at: TIME,
  id: ID,
  needs: ID,
  lost: [(lost) => lost === true || !lost, "true or false"],
  order: [
    (order) => (Array.isArray(order) ? order.every(isNumber) : isNumber(order)),
    "a number, a bigint, or an array of them, for example BigInt(span.endTimeUnixNano)",
  ],
  before: VALUES,
  began: TIME,
  ended: TIME,
  after: [(ids) => Array.isArray(ids) && ids.every(isId), "an array of ids"],
  step: ID,
  run: ID,
  constants: VALUES,
};

const RULES_BY_NAME: ReadonlyMap<string, FieldRule> = new Map(Object.entries(RULES));

/** The fields that have an effect even if the record is not a step. */
const STRUCTURE_FIELDS: ReadonlySet<string> = new Set(["order", "lost", "run", "step", "constants"]);

const findFieldError = (event: ReturnedEvent): FieldError | undefined => {
  const { action, args, state, before, step } = event;
  const mayBeStep = (action ?? step ?? (args === undefined ? (state ?? before) : undefined)) !== undefined;
  for (const name in event) {
    const value: unknown = event[name as keyof ReturnedEvent];
    const rule = RULES_BY_NAME.get(name);
    if (rule === undefined && Object.hasOwn(event, name)) return unknownFieldError(name);
    if (rule === undefined) continue;
    const { 0: isValid, 1: expected } = rule;
    if (value === undefined || isValid(value) || !(mayBeStep || STRUCTURE_FIELDS.has(name))) continue;
    // `condition && { ... }` and an empty array hold no values that could be lost.
    if (rule === VALUES && (!value || (Array.isArray(value) && value.length === 0))) continue;
    // A line of text has no fields, so a function for JSON records computes NaN from it.
    if (Number.isNaN(value) && !STRUCTURE_FIELDS.has(name) && hasOnlyUndefinedValues(event)) continue;
    return { message: `an event whose ${name} is ${describeValue(value)}`, repair: `Return ${expected}.` };
  }
  return undefined;
};

const unknownFieldError = (name: string): FieldError => {
  const names = Object.keys(RULES);
  // A field may also be written out, as in `arguments`.
  const similar = closeName(name, names) ?? names.find((field) => field.slice(0, 3) === name.slice(0, 3));
  return {
    message: `an event with an unknown field ${excerpt(name)}`,
    repair:
      similar === undefined
        ? `If it is an argument or a variable, move ${excerpt(name)} into args or state.`
        : `Did you mean ${similar}?`,
  };
};

/** Returns whether an event has fields in its arguments or state, and all of them are undefined. */
export const hasOnlyUndefinedValues = ({ args, state, before }: ReturnedEvent): boolean => {
  let hasName = false;
  for (const fields of [args, state, before])
    for (const name in fields) {
      if (fields[name] !== undefined) return false;
      hasName = true;
    }
  return hasName;
};

/** Finds a number of the record that the event contains in its rounded form, as after `Number(id)`. */
const findRoundedNumber = (event: ReturnedEvent, text: string): FieldError | undefined => {
  const fields = Object.keys(event).filter((name) => !isTimeField(name) && name !== "order");
  const numerals = numeralsIn(fields.map((name) => event[name as keyof ReturnedEvent]));
  // The rounded form of a long integer is long too, unless it has an exponent.
  if (
    numerals.every((numeral) => /^-?\d{1,15}$/.test(numeral)) &&
    longNumerals(text).every((numeral) => /^-?[1-9]\d*$/.test(numeral))
  )
    return undefined;
  const [used, numbers] = [new Set(numerals), new Set(numerals.map(Number))];
  const suspects = longNumerals(text).filter((numeral) => {
    if (used.has(numeral) || !isRounded(numeral)) return false;
    const parsed = toBigIntOrNumber(numeral);
    // An integer may be written with a point or an exponent.
    return typeof parsed === "bigint"
      ? !used.has(String(parsed)) && numbers.has(Number(parsed))
      : numbers.has(parsed);
  });
  if (suspects.length === 0) return undefined;
  const logged = new Set(text.match(NUMERAL));
  const rounded = suspects.find((numeral) => {
    const number = Number(toBigIntOrNumber(numeral));
    const forms = [String(number), ...(Number.isInteger(number) ? [String(BigInt(number))] : [])];
    return forms.some((form) => used.has(form) && !logged.has(form));
  });
  if (rounded === undefined) return undefined;
  return {
    message: `an event in which the number ${rounded.slice(0, 80)} loses precision`,
    repair:
      "Pass a large integer as a bigint or a string, read JSON inside a record with parseExactJson, and convert only times, as in Number(ts) / 1e6. Log a fraction that is this long or this small as a string.",
  };
};

const numeralsIn = (values: readonly unknown[]): readonly string[] => {
  const parts = new Set(values);
  let text = "";
  for (const part of parts) {
    if (typeof part !== "object" || part === null) text += ` ${String(part)}`;
    else if (Array.isArray(part) || part instanceof Set || part instanceof Map)
      for (const inner of part) parts.add(inner);
    else for (const name of Object.keys(part)) parts.add(name).add(Reflect.get(part, name));
  }
  return text.match(NUMERAL) ?? [];
};

const isPlainTime = (time: unknown = 0): boolean =>
  typeof time === "number" && Math.abs(time) <= Number.MAX_SAFE_INTEGER;

const withNumericTimes = (event: ReturnedEvent, text: string): LogEvent => {
  if (text === "" && isPlainTime(event.at) && isPlainTime(event.began) && isPlainTime(event.ended))
    return event as LogEvent;
  const times: Partial<Record<TimeField, number>> = {};
  const exact: ExactTimes = {};
  for (const field of TIME_FIELDS) {
    const time = event[field];
    if (time === undefined || !isTime(time)) continue;
    times[field] = Number(time);
    if (time instanceof Date) continue;
    const numeral = typeof time === "number" ? recoverTime(time, field, event, text) : String(time);
    if (numeral !== undefined && numeral !== String(times[field])) exact[field] = numeral;
  }
  // A spread would give each event a hidden class of its own (see copyWith.ts).
  return Object.assign({}, event, times, withExactTimes({}, exact)) as LogEvent;
};

/** The powers of ten between seconds, milliseconds, microseconds and nanoseconds. */
const UNITS = [0, -3, -6, -9, 3].map((exponent) => ({
  exponent,
  divisor: 10 ** -exponent,
  factor: Number(`1e${exponent}`),
}));

/** Returns the exact value, in the unit of `value`, of each numeral from which it may have been converted. */
const findSources = (value: number, numerals: readonly string[]): Decimal[] => {
  const sources: Decimal[] = [];
  for (const numeral of numerals) {
    const number = Number(numeral);
    const unit = UNITS.find(({ divisor, factor }) => value === number / divisor || value === number * factor);
    const exact = unit && parseDecimal(numeral);
    if (unit && exact) sources.push(decimal(exact.digits, exact.exponent + unit.exponent));
  }
  return sources;
};

/**
 * Returns the digits of a time that is a long number of the record, possibly in another unit. Returns null if the
 * time is rounded and its digits are unknown, and undefined if nothing suggests that it is rounded.
 */
const recoverTime = (
  time: number,
  field: TimeField,
  event: ReturnedEvent,
  text: string,
): string | null | undefined => {
  const candidates = findSources(time, longNumerals(text));
  // If several numbers are rounded to this time, the operation gets the widest interval.
  const chosen = candidates.sort(compareDecimals).at(field === "ended" ? -1 : 0);
  if (chosen === undefined)
    return Math.abs(time) > Number.MAX_SAFE_INTEGER &&
      !(isExactInteger(time) && roundedNumerals(text).length === 0)
      ? null
      : undefined;
  // One number does not determine both ends of an operation.
  const isShared = field !== "at" && event.began === event.ended && candidates.length === 1;
  return isShared && formatDecimal(chosen) !== String(time) ? null : formatDecimal(chosen);
};

/** Replaces the rounded integers in a sort key with the record's own. */
const withExactOrder = (event: LogEvent, text: string): LogEvent => {
  if (event.order === undefined || text === "") return event;
  const integers = longNumerals(text).filter(isInteger);
  if (integers.length === 0) return event;
  const order = [event.order ?? []].flat().map((part) => {
    const [numeral, ...others] = new Set(integers.filter((candidate) => Number(candidate) === part));
    return numeral === undefined || others.length > 0 ? part : BigInt(numeral);
  });
  return { ...event, order };
};
