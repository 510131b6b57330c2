import { hasFields } from "../eventFields.ts";
import type { Call } from "./exactCallbacks.ts";
import type { Rounding } from "../snapshot.ts";

/** With more sets of fields to try, the converter is refused. */
const MAX_CANDIDATES = 40;

export const toNumbers =
  (names: readonly string[]): Rounding =>
  (name, value) =>
    names.includes(name) ? Number(value) : value;

/**
 * Finds the fewest fields that a failed call needs as numbers, including the `known` ones. It yields the rounding for
 * each trial, and returns the trial that succeeded, or undefined if the trials do not identify the fields.
 */
export function* findTimestamps<Trial extends { readonly call: Call }>(
  known: readonly string[],
): Generator<Rounding, (Trial & { readonly names: readonly string[] }) | undefined, Trial | undefined> {
  const seen = new Set<string>();
  const candidates = new Map([["", known]]);
  const withoutEvents: (Trial & { readonly names: readonly string[] })[] = [];
  let trials = 0;
  // The map grows during the iteration, so smaller sets are tried first.
  for (const names of candidates.values()) {
    if (withoutEvents.some((subset) => subset.names.every((name) => names.includes(name)))) continue;
    if ((trials += 1) > MAX_CANDIDATES) return undefined;
    const round = toNumbers(names);
    const trial = yield (name, value, record) => {
      seen.add(name);
      return round(name, value, record);
    };
    if (trial === undefined || trial.call.hasMixedTypes) {
      const larger = [...seen].filter((name) => !names.includes(name)).map((name) => [...names, name].sort());
      for (const set of larger) candidates.set(JSON.stringify(set), set);
      continue;
    }
    // The error did not come from the records alone.
    if (names === known) return undefined;
    // Rounding an id may make the converter ignore the record before it reaches the timestamp.
    if ([trial.call.value].flat().some((event) => hasFields(event) && event["lost"] === undefined))
      return { ...trial, names };
    withoutEvents.push({ ...trial, names });
  }
  return withoutEvents.length === 1 ? withoutEvents[0] : undefined;
}
