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
  /**
   * Learns from events that TLC could not evaluate; false if comparing with care would not help. `matched`: the number of
   * events in each trace that TLC compared without trouble.
   */
  readonly learn: (failed: readonly TraceEvent[], matched: ReadonlyMap<Trace, number>) => boolean;
}

/** Compares nothing with care, and everything. */
export const NO_CLASHES: Risks = { isRisky: () => false };
export const ALL_CLASH: Risks = { isRisky: () => true };

export const createTypeClashes = (modelValues: ReadonlySet<string>): TypeClashes => {
  const risky = new Set<string>();
  const typesIn = ({ action = "", args = {}, state = {} }: TraceEvent): readonly string[] => [
    ...Object.entries(args).flatMap(([name, one]) => typesOf(argumentPlace(action, name), one, modelValues)),
    ...Object.entries(state).flatMap(([name, one]) => typesOf(name, one, modelValues)),
  ];
  return {
    isRisky: (place, logged) =>
      risky.size > 0 && typesOf(place, logged, modelValues).some((type) => risky.has(type)),
    learn: (failed, matched) => {
      const { rare, harmless } = surveyTypes(matched, typesIn);
      const isNew = (type: string): boolean => !risky.has(type);
      const suspects = rare.filter((type) => isNew(type) && !harmless.has(type));
      const own = failed.flatMap((event) => {
        const types = typesIn(event).filter(isNew);
        const likely = types.filter((type) => !harmless.has(type));
        return likely.length > 0 || suspects.length > 0 ? likely : types;
      });
      for (const type of [...suspects, ...own]) risky.add(type);
      return suspects.length + own.length > 0;
    },
  };
};

export const argumentPlace = (action: string, parameter: string): string => `${action}(${parameter})`;

/** The types that are in the minority at their place, and those that have matched. */
const surveyTypes = (
  matched: ReadonlyMap<Trace, number>,
  typesIn: (event: TraceEvent) => readonly string[],
) => {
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
  return { rare, harmless };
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
