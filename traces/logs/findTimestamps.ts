import { isTimeField } from "../ordering/exactTimes.ts";
import { hasEvent, type Rounding } from "./exactCallbacks.ts";

// A converter receives an integer above 2^53 as a bigint, and `ts / 1e6` then throws. Such converters must keep
// working, so trial calls find the fields that it needs as numbers. Rounding a field is accepted only if the converter
// treats it as a timestamp: its last digits reach nothing but the times of the events.

/** What a converter returned in a trial, or undefined if it still used a bigint as a number. */
export type Trial = readonly unknown[] | undefined;

/** The search yields the rounding for each trial, and returns the names of the timestamps. */
type Search = Generator<Rounding, readonly string[] | undefined, Trial>;

const MAX_CANDIDATES = 40;

/** These lie on both sides of a multiple of every power of two up to 2^40, and within the same thousand. */
const PROBES = [2 ** 40 - 50, 2 ** 40 + 49] as const;

/** The probes are closer than this after a division by 1,000 or more. */
const TOLERANCE = 0.1;

export const toNumbers =
  (names: readonly string[]): Rounding =>
  (name, value) =>
    names.includes(name) ? Number(value) : value;

/** Finds the fewest fields that must be rounded in addition to the `known` ones. */
export function* findTimestamps(known: readonly string[]): Search {
  const seen = new Set<string>();
  const candidates: (readonly string[])[] = [known];
  let withoutEvents: readonly string[] | undefined;
  // The list grows during the iteration, so smaller sets are tried first.
  for (const [index, names] of candidates.entries()) {
    if (index === MAX_CANDIDATES) break;
    const trial = yield (name, value) => {
      seen.add(name);
      return toNumbers(names)(name, value);
    };
    if (trial === undefined) {
      const isNew = (set: readonly string[]): boolean =>
        !candidates.some((other) => other.length === set.length && other.every((name) => set.includes(name)));
      candidates.push(
        ...[...seen].flatMap((name) => (names.includes(name) ? [] : [[...names, name]])).filter(isNew),
      );
      continue;
    }
    // The error did not come from the records alone.
    if (names === known) return undefined;
    const probe =
      (number: number): Rounding =>
      (name, value) =>
        names.includes(name) ? number : value;
    const [low, high] = [yield probe(PROBES[0]), yield probe(PROBES[1])];
    if (low === undefined || !areAlike(low, high)) continue;
    // Rounding an id may make the converter ignore the record before it reaches the timestamp.
    if (trial.some(hasEvent)) return names;
    withoutEvents ??= names;
  }
  return withoutEvents;
}

/** A probe that is returned unchanged counts as alike, because eventFields.ts refuses an event with a rounded number. */
const areAlike = (low: unknown, high: unknown, isValue = false): boolean => {
  if (Object.is(low, high) || (low === PROBES[0] && high === PROBES[1])) return true;
  if (typeof low === "number" && typeof high === "number") return Math.abs(low - high) < TOLERANCE;
  if (typeof low !== "object" || typeof high !== "object" || low === null || high === null) return false;
  const [lowParts, highParts] = [partsOf(low), partsOf(high)];
  return (
    lowParts.length === highParts.length &&
    lowParts.every(([name, part], index) => {
      const [otherName, otherPart] = highParts[index] ?? [];
      const isTime = !isValue && (isTimeField(name) || name === "order");
      return name === otherName && (isTime || areAlike(part, otherPart, isValue || VALUES.includes(name)));
    })
  );
};

const VALUES = ["args", "state", "before", "where", "silent", "constants"];

const partsOf = (value: object): readonly (readonly [string, unknown])[] => {
  if (value instanceof Date) return [["", value.getTime()]];
  if (value instanceof Set || value instanceof Map) return Object.entries([...value]);
  return Object.entries(Object.getOwnPropertyDescriptors(value)).map(([name, field]) => [name, field.value]);
};
