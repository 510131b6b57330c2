import { isCompleteValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import {
  canonicalText,
  entriesOf,
  fn,
  int,
  sameValue,
  seq,
  set,
  fromItf,
  toItf,
  type ModelValues,
  type TlaValue,
  variablesOfPaths,
} from "../../spec/values/value.ts";
import type { Divergence } from "../checkReport.ts";

// The last event of a trace describes the state after a long history, so most of it would be wrong after another path.

/** Returns the diverging event without the parts that play no role in its first reason, or null if those are unknown. */
export const focusOnReason = (event: TraceEvent, divergence: Divergence): TraceEvent | null => {
  const { seq: number, node, action, args, state = {}, where = {} } = event;
  const { why, before, initial, part } = divergence;
  const [reason] = why;
  if (reason === undefined || action === undefined || (before ?? initial ?? part) !== undefined) return null;
  const step = { seq: number, ...(node !== undefined && { node }), action, ...(args && { args }) };
  if (reason.kind === "guard" && Object.hasOwn(where, reason.action)) return { ...step, where };
  if (reason.kind !== "state") return step;
  const [name = ""] = variablesOfPaths([reason.path]);
  const logged = state[name];
  return logged === undefined ? null : { ...step, state: { [name]: logged } };
};

/** Reduces a logged function or record to the entry in which the first reason lies. */
export const focusOnEntry = (
  event: TraceEvent,
  { why: [reason] }: Divergence,
  modelValues: ModelValues,
): TraceEvent => {
  const [name, logged] = Object.entries(event.state ?? {})[0] ?? [];
  if (reason?.kind !== "state" || name === undefined || logged === undefined || !isCompleteValue(logged))
    return event;
  const value = fromItf(logged, modelValues);
  const isOnPath = (key: TlaValue): boolean =>
    reason.path.startsWith(`${name}[${canonicalText(key)}]`) ||
    (key.kind === "string" && reason.path.split(/[.[]/, 2)[1] === key.value);
  const entry = value.kind === "seq" ? undefined : entriesOf(value).find(([key]) => isOnPath(key));
  return entry ? { ...event, state: { [name]: { "#at": [[toItf(entry[0]), toItf(entry[1])]] } } } : event;
};

export type NamedValues = ReadonlyMap<string, TlaValue>;

/** Returns an event that changes the variables in the state `to` as the given one changes them in the state `from`. */
export const moveEvent = (
  event: TraceEvent,
  { from, to }: Readonly<Record<"from" | "to", NamedValues>>,
  modelValues: ModelValues,
): TraceEvent => {
  const entries = Object.entries(event.state ?? {}).map(([name, logged]) => {
    const [before, base] = [from.get(name), to.get(name)];
    return before === undefined || base === undefined || !isCompleteValue(logged)
      ? ([name, logged] as const)
      : ([name, toItf(applyChange(before, fromItf(logged, modelValues), base))] as const);
  });
  return { ...event, state: Object.fromEntries(entries) };
};

/** Applies the change from `before` to `after` to another value. Any change that has no simpler form is an assignment. */
export const applyChange = (before: TlaValue, after: TlaValue, base: TlaValue): TlaValue => {
  if (sameValue(before, after)) return base;
  if (before.kind === "int" && after.kind === "int" && base.kind === "int") {
    const sum = BigInt(base.value) + BigInt(after.value) - BigInt(before.value);
    // A change to zero that would give a counter a negative value is more likely a reset.
    return sum < 0 && after.value === 0 ? after : int(sum);
  }
  if (before.kind === "set" && after.kind === "set" && base.kind === "set") {
    const removed = without(before.elements, after.elements);
    return set([...without(base.elements, removed), ...without(after.elements, before.elements)]);
  }
  if (before.kind === "seq" && after.kind === "seq" && base.kind === "seq") {
    const resized = applyResizing(before.elements, after.elements, base.elements);
    if (resized !== null) return resized;
  }
  return [before, after, base].every(isFunction) ? applyToEntries(before, after, base) : after;
};

const isFunction = ({ kind }: TlaValue): boolean =>
  kind === "seq" || kind === "record" || kind === "function";

type Values = readonly TlaValue[];

const without = (values: Values, removed: Values): Values => {
  const texts = new Set(removed.map(canonicalText));
  return values.filter((value) => !texts.has(canonicalText(value)));
};

/** Repeats the addition or removal of elements at one end of a sequence. Returns null if the length is unchanged. */
const applyResizing = (before: Values, after: Values, base: Values): TlaValue | null => {
  const growth = after.length - before.length;
  if (growth === 0) return null;
  const [short, long] = growth > 0 ? [before, after] : [after, before];
  const isAt = (start: number): boolean =>
    sameValue(seq(short), seq(long.slice(start, start + short.length)));
  if (isAt(0)) return seq(growth > 0 ? [...base, ...after.slice(-growth)] : base.slice(0, growth));
  if (!isAt(Math.abs(growth))) return seq(after);
  return seq(growth > 0 ? [...after.slice(0, growth), ...base] : base.slice(-growth));
};

const applyToEntries = (before: TlaValue, after: TlaValue, base: TlaValue): TlaValue => {
  const byKey = (value: TlaValue) =>
    new Map(entriesOf(value).map((entry) => [canonicalText(entry[0]), entry]));
  const [old, changed, result] = [byKey(before), byKey(after), byKey(base)];
  for (const text of old.keys()) if (!changed.has(text)) result.delete(text);
  for (const [text, [key, image]] of changed) {
    const [oldImage, baseImage] = [old.get(text)?.[1], result.get(text)?.[1]];
    if (oldImage !== undefined && sameValue(oldImage, image)) continue;
    result.set(text, [key, oldImage && baseImage ? applyChange(oldImage, image, baseImage) : image]);
  }
  return fn([...result.values()]);
};
