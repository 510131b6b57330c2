import { type ItfValue } from "../../../traces/format/itf.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { success, type Result } from "../../../traces/problem.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { replaceAtoms, type AtomVisitor } from "./values/loggedAtoms.ts";
import { planMappings } from "./values/mappingPlan.ts";
import type { ValueClass } from "./values/valueClass.ts";
import { fromAuthoredEvent, fromAuthoredTrace } from "./authoredForms.ts";

/**
 * Converts the arrays that `fromLog` returned to sets wherever the spec has a set, because JSON has none. The
 * result is an ordinary trace. The elements of an array may be partial.
 */
export const withListsAsSets = (logged: Trace, spec: DeclaredSpec): Trace => {
  const trace = fromAuthoredTrace(logged, spec);
  // The types of a Quint spec say exactly where its sets are.
  if (spec.modules.quint !== undefined) return trace;
  const events = [...trace.events, ...(trace.afterLeadingGap?.events ?? [])];
  if (!hasArray(trace.header.constants) && !events.some(({ event }) => hasArray(event))) return trace;
  const plan = planMappings(trace, spec);
  // `mapValues` reports the problems of the plan.
  if (!plan.ok) return trace;
  return replaceAtoms(trace, plan.value, TO_SETS);
};

/** Like `withListsAsSets`, for one event of a run with this header. */
export const eventWithListsAsSets = (
  logged: LocatedEvent,
  header: TraceHeader,
  spec: DeclaredSpec,
): LocatedEvent => {
  const located = fromAuthoredEvent(logged, spec);
  if (spec.modules.quint !== undefined) return located;
  const { args, state, before, where, silent } = located.event;
  if (!(hasArray(args) || hasArray(state) || hasArray(before) || hasArray(where) || silent)) return located;
  const events = [located];
  const plan = planMappings({ file: "", header, events }, spec);
  const withoutConstants = { file: "", header: { ...header, constants: undefined }, events };
  return (plan.ok ? replaceAtoms(withoutConstants, plan.value, TO_SETS).events[0] : undefined) ?? located;
};

const TO_SETS: AtomVisitor = {
  replace: (atom) => atom,
  replaceList: (list, { valueClass }): ItfValue =>
    valueClass !== undefined && isSetClass(valueClass) ? { "#set": list } : list,
};

export const allWithListsAsSets = (
  traces: Result<readonly Trace[]>,
  spec: DeclaredSpec,
): Result<readonly Trace[]> =>
  traces.ok ? success(traces.value.map((trace) => withListsAsSets(trace, spec))) : traces;

/** Returns the place of an array that may only be a sequence because the spec is too large to find all of its sets. */
export const findUntypedList = (trace: Trace, spec: DeclaredSpec): string | undefined => {
  if (spec.modules.quint !== undefined) return undefined;
  if (!hasArray(trace.header.constants) && !trace.events.some(({ event }) => hasArray(event)))
    return undefined;
  const plan = planMappings(trace, spec);
  if (!plan.ok || !plan.value.flow.isTruncated) return undefined;
  let untyped: string | undefined;
  replaceAtoms(trace, plan.value, {
    replace: (atom) => atom,
    replaceList: (list, { valueClass, place }) => {
      if (valueClass === undefined || !hasSequences(valueClass)) untyped ??= place;
      return list;
    },
  });
  return untyped;
};

const hasArray = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null) return false;
  if (Array.isArray(value)) return true;
  for (const name in value) if (hasArray((value as Readonly<Record<string, unknown>>)[name])) return true;
  return false;
};

const isSetClass = (valueClass: ValueClass): boolean =>
  valueClass.facts.item !== undefined && !hasSequences(valueClass);

/** Sequences, tuples and functions have keys or positions, or are used by Len. If the class includes any, an array stays a sequence. */
const hasSequences = ({ facts: { key, fields, uses } }: ValueClass): boolean =>
  key !== undefined || uses.has("length") || [...fields.keys()].some((name) => typeof name !== "string");
