import { isPoints, type LoggedValue } from "../../../traces/itf.ts";
import type { TraceEvent } from "../../../traces/schema.ts";
import type { Trace } from "../../../traces/trace.ts";
import { fromItf, type TlaValue } from "../../spec/value.ts";

export interface Risks {
  /** Whether a logged value must be compared with care; `place` is a variable, or `Action(parameter)`. */
  readonly isRisky: (place: string, logged: LoggedValue) => boolean;
}

/**
 * TLC stops when it compares values of different types. Until that happens it compares exactly, which is fast; then
 * values of the types that may have caused it are compared with care (patterns.ts).
 */
export interface TypeClashes extends Risks {
  /** Learns from an event that TLC could not evaluate; false if comparing with care would not help. */
  readonly learn: (failure: FailedEvent) => boolean;
}

/** Compares nothing with care, and everything. */
export const NO_CLASHES: Risks = { isRisky: () => false };
export const ALL_CLASH: Risks = { isRisky: () => true };

interface FailedEvent {
  readonly trace: Trace;
  /** Number of the event, from 1. */
  readonly event: number;
  /** The number of events in each trace that TLC compared without trouble. */
  readonly matched: ReadonlyMap<Trace, number>;
}

export const createTypeClashes = (modelValues: ReadonlySet<string>): TypeClashes => {
  const risky = new Set<string>();
  const typesIn = ({ action = "", args = {}, state = {} }: TraceEvent): readonly string[] => [
    ...Object.entries(args).flatMap(([name, one]) => typesOf(argumentPlace(action, name), one, modelValues)),
    ...Object.entries(state).flatMap(([name, one]) => typesOf(name, one, modelValues)),
  ];
  return {
    isRisky: (place, logged) =>
      risky.size > 0 && typesOf(place, logged, modelValues).some((type) => risky.has(type)),
    learn: (failure) => {
      const failed = failure.trace.events[failure.event - 1];
      const own = failed === undefined ? [] : typesIn(failed.event);
      const likely = [...rareTypes(failure, typesIn, own)].filter((type) => !risky.has(type));
      const found = likely.length > 0 ? likely : own.filter((type) => !risky.has(type));
      for (const type of found) risky.add(type);
      return found.length > 0;
    },
  };
};

export const argumentPlace = (action: string, parameter: string): string => `${action}(${parameter})`;

/** Types that are in the minority at their place, and those of the failed event, without those that matched before. */
const rareTypes = (
  { matched }: FailedEvent,
  typesIn: (event: TraceEvent) => readonly string[],
  own: readonly string[],
): ReadonlySet<string> => {
  const counts = new Map<string, number>();
  const harmless = new Set<string>();
  for (const [followed, count] of matched)
    for (const [index, { event }] of followed.events.entries())
      for (const type of typesIn(event)) {
        counts.set(type, (counts.get(type) ?? 0) + 1);
        if (index < count) harmless.add(type);
      }
  const most = new Map<string, number>();
  for (const [type, count] of counts) most.set(placeOf(type), Math.max(count, most.get(placeOf(type)) ?? 0));
  const rare = [...counts].flatMap(([type, count]) => (count < (most.get(placeOf(type)) ?? 0) ? [type] : []));
  return new Set([...rare, ...own].filter((type) => !harmless.has(type)));
};

/**
 * The types of a logged value by place (`x[].term:int`), to predict a comparison at which TLC would stop. Model values
 * can be compared with everything, so they are left out.
 */
export const typesOf = (
  place: string,
  logged: LoggedValue,
  modelValues: ReadonlySet<string>,
): readonly string[] => {
  const found = new Set<string>();
  if (!isPoints(logged)) collect(fromItf(logged, modelValues), place, found);
  else
    for (const [key, image] of logged["#at"]) {
      collect(fromItf(key, modelValues), `${place}[key]`, found);
      collect(fromItf(image, modelValues), `${place}[]`, found);
    }
  return [...found];
};

/** `x[].term` of `x[].term:int` */
const placeOf = (type: string): string => type.slice(0, type.lastIndexOf(":"));

const collect = (value: TlaValue, place: string, found: Set<string>): void => {
  if (value.kind === "model") return;
  const isFunction = value.kind === "seq" || value.kind === "record" || value.kind === "function";
  found.add(`${place}:${isFunction ? "function" : value.kind}`);
  if (value.kind === "set") for (const element of value.elements) collect(element, `${place}{}`, found);
  if (value.kind === "seq") for (const element of value.elements) collect(element, `${place}[]`, found);
  if (value.kind === "record")
    for (const [name, field] of value.fields) collect(field, `${place}.${name}`, found);
  if (value.kind === "function")
    for (const [key, image] of value.entries) {
      collect(key, `${place}[key]`, found);
      collect(image, `${place}[]`, found);
    }
};
