import { isTimeField } from "../../../ordering/exactTimes.ts";
import type { Call } from "./exactCallbacks.ts";
import type { Rounding } from "../snapshot.ts";

// Rounding a timestamp must change nothing but times. Every call is therefore repeated with probes, which round in
// other ways, and the results are compared.

/** Six weeks. A time that is moved by this period keeps its weekday, its time of day and its last 17 bits. */
const PERIOD_SECONDS = 3_628_800;
const PERIOD = BigInt(PERIOD_SECONDS) * 1_000_000_000n;

/**
 * The first probe moves all timestamps to 1970, where a number holds their digits, so differences and remainders are
 * exact. Each further probe rounds one field in the other direction, which changes any comparison that is too close.
 */
export const createProbes = (names: readonly string[]): readonly Rounding[] => {
  let origin: bigint | undefined;
  const move = (value: bigint): number =>
    Number((value - (origin ??= ((value - PERIOD / 2n) / PERIOD) * PERIOD)) % (2n * PERIOD));
  return [
    // A field with the same value moves too, because a number is never `===` a bigint.
    (name, value, record) =>
      names.some((other) => other === name || partOf(record, other) === value) ? move(BigInt(value)) : value,
    ...names.map((probed): Rounding => (name, value) => {
      if (!names.includes(name)) return value;
      const nearest = Number(value);
      const direction = name === probed ? Number(value > nearest) - Number(value < nearest) : 0;
      return nearest + direction * Math.abs(nearest) * Number.EPSILON * 0.75;
    }),
  ];
};

/** What a function returns: events, the records for `fromRun`, or values of the spec. */
export type Output = "events" | "records" | "values";

/** The fields whose values only connect events, so they may be random. */
export const LABELS: readonly string[] = ["id", "needs", "after", "step", "sent", "received", "run"];

/** Returns the names of the fields in which the results of two calls differ, or "" for a whole result. */
export const findDifferences = (call: Call, probe: Call, output: Output): readonly string[] => {
  const fields = new Set<string>();
  let visited: Set<unknown> | undefined;
  const compare = (left: unknown, right: unknown, field: string, depth: number): void => {
    if (Object.is(left, right) || isSameTime(left, right, output === "records")) return;
    if (!isContainer(left) || !isContainer(right)) return void fields.add(field);
    // A record may contain itself.
    if (depth > 3 && (visited ??= new Set()).size === visited.add(left).size) return;
    const [leftParts, rightParts] = [partsOf(left), partsOf(right)];
    const names = Object.keys(leftParts);
    if (names.length !== Object.keys(rightParts).length) fields.add(field);
    for (const name of names) {
      const isField = field === "" && !Array.isArray(left) && name !== "events";
      if (isField && output === "events" && (isTimeField(name) || UNCOMPARED.includes(name))) continue;
      if (!Object.hasOwn(rightParts, name)) fields.add(field);
      compare(partOf(leftParts, name), partOf(rightParts, name), isField ? name : field, depth + 1);
    }
  };
  compare(call.value, probe.value, "", 0);
  return probe.failure === undefined ? [...fields] : [""];
};

const UNCOMPARED = ["order", "timeline", "story"];

/** Whether two numbers are a time and its moved form, in any unit. A record may have a time under any name. */
const isSameTime = (left: unknown, right: unknown, mayBeRounded: boolean): boolean => {
  if (typeof right !== "number" || (typeof left !== "number" && typeof left !== "bigint")) return false;
  if (typeof left === "bigint" && Number.isSafeInteger(right)) return (left - BigInt(right)) % PERIOD === 0n;
  const [size, difference] = [Math.abs(Number(left)), Number(left) - right];
  const error = Math.abs(difference - Math.round(difference / PERIOD_SECONDS) * PERIOD_SECONDS);
  if (!mayBeRounded) return error === 0 && size > 1e9;
  // `restoreDigits` has made this bigint.
  if (typeof left === "bigint") return error <= 4 * size * Number.EPSILON;
  return error <= 1 && (size > 1e9 || !Number.isInteger(difference));
};

/** Gives the timestamps that `fromLog` passes on to `fromRun` their last digits back, from the first probe's result. */
export const restoreDigits = (records: unknown, moved: unknown): void => {
  const pairs = new Map([[records, moved]]);
  for (const [target, source] of pairs) {
    if (!isContainer(target) || !isContainer(source)) continue;
    for (const name of Object.keys(target)) {
      const [value, digits] = [partOf(target, name), partOf(source, name)];
      if (isContainer(value)) pairs.set(value, digits);
      if (!Number.isInteger(value) || Number.isSafeInteger(value) || !Number.isSafeInteger(digits)) continue;
      const periods = Math.round((Number(value) - Number(digits)) / Number(PERIOD));
      const exact = BigInt(periods) * PERIOD + BigInt(Number(digits));
      if (Number(exact) === value) Reflect.set(target, name, exact);
    }
  }
};

const isContainer = (value: unknown): value is object => typeof value === "object" && value !== null;

const partsOf = (value: object): object => {
  if (value instanceof Date) return [value.getTime()];
  return value instanceof Set || value instanceof Map ? [...value] : value;
};

/** Getters guard duplicate keys, and are not called. */
const partOf = (value: object, name: string): unknown => Object.getOwnPropertyDescriptor(value, name)?.value;
