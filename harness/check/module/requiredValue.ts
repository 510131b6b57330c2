import {
  CHANGE_KEYS,
  isCompleteValue,
  type ItfRecord,
  type ItfValue,
  type LoggedValue,
  isPartialFunction,
} from "../../../traces/format/itf.ts";
import {
  fromItf,
  canonicalText,
  fn,
  int,
  model,
  sameValue,
  seq,
  set,
  string,
  type TlaValue,
  entriesOf,
} from "../../spec/value.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { diffByElements, type ValueDifference } from "./valueDifference.ts";

/**
 * The spec's values that correspond to a logged value: the value after the step and, for logged changes, the
 * value before it.
 */
interface SpecValues {
  readonly after: TlaValue | undefined;
  readonly before: TlaValue | undefined;
  readonly modelValues: ReadonlySet<string>;
}

/**
 * Returns the complete value that a logged value requires. Parts that are not logged are copied from the
 * spec's value, so that the two differ only in logged parts.
 */
export const requiredValue = (logged: LoggedValue, specValues: SpecValues): TlaValue => {
  const decode = (value: ItfValue): TlaValue => fromItf(value, specValues.modelValues);
  if (isCompleteValue(logged)) return decode(logged);
  const change = asChange(logged);
  if (change !== null) {
    // A change cannot be checked without the value before the step.
    if (specValues.before === undefined && specValues.after !== undefined) return specValues.after;
    return applyChange(change, specValues.before ?? placeholderBefore(change), decode);
  }
  if (typeof logged === "object" && "#size" in logged) {
    const count = Number(logged["#size"]);
    return specValues.after !== undefined && sizeOf(specValues.after) === count
      ? specValues.after
      : model(`${count} elements`);
  }
  const { entries, isComplete } = loggedEntries(logged, decode);
  const requiredEntries = entries.map(([key, image]) => {
    const entryValues = {
      ...specValues,
      after: valueAt(specValues.after, key),
      before: valueAt(specValues.before, key),
    };
    return [key, requiredValue(image, entryValues)] as const;
  });
  return fn([
    ...(isComplete || specValues.after === undefined ? [] : entriesOf(specValues.after)),
    ...requiredEntries,
  ]);
};

const sizeOf = (value: TlaValue): number =>
  value.kind === "set" ? value.elements.length : entriesOf(value).length;

type Pairs = readonly (readonly [ItfValue, ItfValue])[];

/** A value that is logged as a change relative to the previous state. */
export interface Change {
  readonly "#added"?: readonly ItfValue[];
  readonly "#removed"?: readonly ItfValue[];
  readonly "#appended"?: readonly ItfValue[];
  readonly "#changed"?: Pairs;
}

/** Returns the logged value as a change, or null if it is not a change at the top level. */
export const asChange = (logged: LoggedValue): Change | null =>
  typeof logged === "object" && Object.keys(logged).some((key) => CHANGE_KEYS.has(key))
    ? (logged as Change)
    : null;

/**
 * Returns a placeholder for an unknown previous value, so that a change is displayed as, for example,
 * `<<..., 3>>`.
 */
const placeholderBefore = (change: Change): TlaValue => {
  if (change["#changed"] !== undefined) return seq([]);
  return change["#appended"] === undefined ? set([ELLIPSIS]) : seq([ELLIPSIS]);
};

const ELLIPSIS = model("...");

const applyChange = (
  { "#appended": appended, "#changed": changed, "#added": added = [], "#removed": removed = [] }: Change,
  before: TlaValue,
  decode: (value: ItfValue) => TlaValue,
): TlaValue => {
  if (appended !== undefined)
    return seq([...(before.kind === "seq" ? before.elements : []), ...appended.map(decode)]);
  if (changed !== undefined)
    return fn([
      ...entriesOf(before),
      ...changed.map(([key, image]) => [decode(key), decode(image)] as const),
    ]);
  const [addedValues, removedValues] = [added.map(decode), removed.map(decode)];
  if (before.kind !== "set") return applyBagChange(before, addedValues, removedValues);
  return set([
    ...before.elements.filter((element) =>
      removedValues.every((removedValue) => !sameValue(removedValue, element)),
    ),
    ...addedValues,
  ]);
};

/** Applies additions and removals to a bag, which is a function from elements to their counts. */
const applyBagChange = (
  before: TlaValue,
  added: readonly TlaValue[],
  removed: readonly TlaValue[],
): TlaValue => {
  const counts = new Map<string, { key: TlaValue; count: number }>();
  const add = (key: TlaValue, delta: number): void => {
    const text = canonicalText(key);
    counts.set(text, { key, count: (counts.get(text)?.count ?? 0) + delta });
  };
  for (const [key, count] of entriesOf(before)) add(key, count.kind === "int" ? count.value : 0);
  for (const key of added) add(key, 1);
  for (const key of removed) add(key, -1);
  return fn(
    [...counts.values()].filter(({ count }) => count !== 0).map(({ key, count }) => [key, int(count)]),
  );
};

/**
 * Returns the value of a function, sequence or record at a key, or undefined if the key is outside its
 * domain.
 */
const valueAt = (value: TlaValue | undefined, point: TlaValue): TlaValue | undefined =>
  value && entriesOf(value).find(([key]) => sameValue(key, point))?.[1];

type FunctionEncodings = Partial<{ "#at": Pairs; "#map": Pairs; "#tup": readonly ItfValue[] }>;

/**
 * Returns the entries of a partially logged value, viewed as a function. `isComplete` is true if the function
 * has no other entries.
 */
export const loggedEntries = (
  logged: LoggedValue,
  decode: (value: ItfValue) => TlaValue,
): { readonly entries: readonly (readonly [TlaValue, ItfValue])[]; readonly isComplete: boolean } => {
  const { "#at": points, "#map": pairs = points, "#tup": elements } = logged as FunctionEncodings;
  if (pairs !== undefined)
    return { entries: pairs.map(([key, image]) => [decode(key), image]), isComplete: points === undefined };
  const items = Array.isArray(logged) ? (logged as readonly ItfValue[]) : elements;
  if (items !== undefined)
    return { entries: items.map((item, index) => [int(index + 1), item]), isComplete: true };
  const fields = Object.entries(logged as ItfRecord);
  return { entries: fields.map(([name, field]) => [string(name), field]), isComplete: true };
};

/** Returns whether a step has all the arguments that an event logs. */
export const argumentsMatch = (
  args: Readonly<Record<string, ItfValue>>,
  loggedArgs: Readonly<Record<string, ItfValue>>,
  { modelValues }: Pick<StateShape, "modelValues">,
): boolean =>
  Object.entries(loggedArgs).every(([name, value]) => {
    const actual = args[name];
    return actual !== undefined && sameValue(fromItf(actual, modelValues), fromItf(value, modelValues));
  });

/** The information needed to interpret the strings in a trace and the variables of a state. */
export interface StateShape {
  readonly variables: readonly string[];
  readonly modelValues: ReadonlySet<string>;
}

/**
 * Returns the leaf-level differences between the logged post-state of an event and the result of a step of
 * the spec.
 */
export const stateDifferences = (
  event: TraceEvent,
  { before, after: state }: Record<"before" | "after", readonly TlaValue[]>,
  { variables, modelValues }: StateShape,
): readonly ValueDifference[] =>
  Object.entries(event.state ?? {}).flatMap(([name, logged]) => {
    const index = variables.indexOf(name);
    const after = state[index];
    return after === undefined
      ? []
      : loggedDifferences(name, logged, { after, before: before[index], modelValues });
  });

/**
 * Returns the differences for one logged value. Individually logged entries are compared one by one, so that
 * a key that is missing in the spec's value is reported by name.
 */
const loggedDifferences = (
  path: string,
  logged: LoggedValue,
  specValues: SpecValues & { readonly after: TlaValue },
): readonly ValueDifference[] => {
  if (!isPartialFunction(logged))
    return diffByElements(path, specValues.after, requiredValue(logged, specValues));
  return logged["#at"].flatMap(([key, image]) => {
    const point = fromItf(key, specValues.modelValues);
    const entryPath = `${path}[${canonicalText(point)}]`;
    const after = valueAt(specValues.after, point);
    const entryValues = { ...specValues, after, before: valueAt(specValues.before, point) };
    if (after !== undefined) return loggedDifferences(entryPath, image, { ...entryValues, after });
    return [
      { path: entryPath, expected: "absent", logged: canonicalText(requiredValue(image, entryValues)) },
    ];
  });
};
