import {
  CHANGE_KEYS,
  excludedValues,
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
  diffValues,
  sameValue,
  seq,
  set,
  string,
  type TlaValue,
  entriesOf,
} from "../../spec/values/value.ts";
import { isSet } from "../../../traces/format/jsonValue.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { formatLoggedValue } from "../../spec/values/valueDisplay.ts";
import { truncateText } from "../../common/text.ts";
import { findUnpaired, type Unpaired } from "./partialChange.ts";
import { diffByElements, type ValueDifference } from "./valueDifference.ts";

// Describes how the spec's values differ from logged ones, for reports. Verdicts come from Patterns.java, and
// requiredValue.java.test.ts checks that the two agree.

/**
 * The spec's values that correspond to a logged value: the value after the step and, for logged changes, the
 * value before it.
 */
interface SpecValues {
  readonly after: TlaValue | undefined;
  readonly before: TlaValue | undefined;
  readonly modelValues: ReadonlySet<string>;
}

/** Returns the same object for the same logged value, so that `diffByElements` can remember its comparisons. */
const decoderFor = memoizeByIdentity((modelValues: ReadonlySet<string>) =>
  memoizeByIdentity((logged: ItfValue & object): TlaValue => fromItf(logged, modelValues)),
);

/**
 * Returns the complete value that a logged value requires. Parts that are not logged are copied from the
 * spec's value, so that the two differ only in logged parts.
 */
export const requiredValue = (logged: LoggedValue, specValues: SpecValues): TlaValue => {
  const decode = (value: ItfValue): TlaValue => fromItf(value, specValues.modelValues);
  if (isCompleteValue(logged))
    return typeof logged === "object" ? decoderFor(specValues.modelValues)(logged) : decode(logged);
  const change = asChange(logged);
  if (change !== null) {
    // A change cannot be checked without the value before the step.
    if (specValues.before === undefined && specValues.after !== undefined) return specValues.after;
    const { before = placeholderBefore(change), modelValues } = specValues;
    return canChange(change, before)
      ? applyChange(change, before, specValues)
      : model(formatLoggedValue(logged, modelValues));
  }
  const excluded = excludedValues(logged);
  if (excluded !== undefined) {
    const { after, modelValues } = specValues;
    return after === undefined || excluded.some((value) => sameValue(decode(value), after))
      ? model(formatLoggedValue(logged, modelValues))
      : after;
  }
  if (typeof logged === "object" && "#size" in logged) {
    const { after, modelValues } = specValues;
    return after !== undefined && sizeOf(after) === Number(logged["#size"])
      ? after
      : model(formatLoggedValue(logged, modelValues));
  }
  if (typeof logged === "object" && isSet(logged)) return requiredSet(logged["#set"], specValues);
  const { entries, isComplete } = loggedEntries(logged, decode);
  if (entries.length === 0 && specValues.after !== undefined) return specValues.after;
  const requiredEntries = entries.map(
    ([key, image]) => [key, requiredValue(image, entryValuesAt(specValues, key))] as const,
  );
  return fn([
    ...(isComplete || specValues.after === undefined ? [] : entriesOf(specValues.after)),
    ...requiredEntries,
  ]);
};

/** A set with partial elements is what adding them to the empty set yields. */
const requiredSet = (items: readonly ItfValue[], { after, modelValues }: SpecValues): TlaValue => {
  const { added } = findUnpaired(
    { added: items, removed: [] },
    set([]),
    after?.kind === "set" ? after : set([]),
    elementMatcher(modelValues),
  );
  return set([
    ...(after?.kind === "set" ? after.elements : []).filter((element) => !added.actual.includes(element)),
    ...added.logged.map((item) => model(formatLoggedValue(item, modelValues))),
  ]);
};

const elementMatcher =
  (modelValues: ReadonlySet<string>) =>
  (logged: ItfValue, element: TlaValue): boolean =>
    sameValue(requiredValue(logged, { after: element, before: element, modelValues }), element);

/** Returns the leaves at which a value of the spec differs from a complete or partial value. */
export const partialDifferences = (
  path: string,
  logged: LoggedValue,
  value: TlaValue,
  modelValues: ReadonlySet<string>,
): readonly ValueDifference[] =>
  diffValues(path, value, requiredValue(logged, { after: value, before: value, modelValues }));

/** A key that the previous value lacks gets a placeholder, to which no change applies. */
const entryValuesAt = ({ after, before, modelValues }: SpecValues, key: TlaValue): SpecValues => ({
  after: valueAt(after, key),
  before: before && (valueAt(before, key) ?? ELLIPSIS),
  modelValues,
});

const isFunction = ({ kind }: TlaValue): boolean =>
  kind === "seq" || kind === "record" || kind === "function";

const isBag = (value: TlaValue): boolean =>
  isFunction(value) && entriesOf(value).every(([, count]) => count.kind === "int");

export const sizeOf = (value: TlaValue): number | undefined => {
  if (value.kind === "set") return value.elements.length;
  return isFunction(value) ? entriesOf(value).length : undefined;
};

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

/** Returns whether a value has a type to which the change applies. */
const canChange = (change: Change, value: TlaValue): boolean => {
  const { "#added": added = [], "#removed": removed = [] } = change;
  if (change["#appended"] !== undefined) return value.kind === "seq";
  if (change["#changed"] !== undefined) return isFunction(value);
  return value.kind === "set" || (added.length + removed.length === 0 ? isFunction(value) : isBag(value));
};

const applyChange = (change: Change, before: TlaValue, { after, modelValues }: SpecValues): TlaValue => {
  const {
    "#appended": appended,
    "#changed": changed,
    "#added": added = [],
    "#removed": removed = [],
  } = change;
  const decode = (value: ItfValue): TlaValue =>
    isCompleteValue(value) ? fromItf(value, modelValues) : model(formatLoggedValue(value, modelValues));
  const requiredAt = (key: TlaValue, image: ItfValue): TlaValue => {
    const actual = valueAt(after, key);
    return actual === undefined
      ? decode(image)
      : requiredValue(image, { after: actual, before: undefined, modelValues });
  };
  if (appended !== undefined) {
    const prefix = before.kind === "seq" ? before.elements : [];
    return seq([
      ...prefix,
      ...appended.map((item, index) => requiredAt(int(prefix.length + index + 1), item)),
    ]);
  }
  if (changed !== undefined)
    return fn([
      ...entriesOf(before),
      ...changed.map(([key, image]) => [decode(key), requiredAt(decode(key), image)] as const),
    ]);
  if (after && partialChangeDifferences("", change, { before, after, modelValues })?.length === 0)
    return after;
  if (isFunction(before) && !isBag(before)) return before;
  const [addedValues, removedValues] = [added.map(decode), removed.map(decode)];
  if (before.kind !== "set") return applyBagChange(before, addedValues, removedValues, after);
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
  after: TlaValue | undefined,
): TlaValue => {
  const counts = new Map<string, { key: TlaValue; count: bigint }>();
  const add = (key: TlaValue, delta: bigint): void => {
    const text = canonicalText(key);
    counts.set(text, { key, count: (counts.get(text)?.count ?? 0n) + delta });
  };
  for (const [key, count] of entriesOf(before)) add(key, count.kind === "int" ? BigInt(count.value) : 0n);
  for (const [key] of entriesOf(after ?? ELLIPSIS)) add(key, 0n);
  for (const key of added) add(key, 1n);
  for (const key of removed) add(key, -1n);
  // Some specs keep an element with a count of 0.
  return fn(
    [...counts.values()]
      .filter(({ key, count }) => count !== 0n || sameValue(valueAt(after, key) ?? ELLIPSIS, int(0)))
      .map(({ key, count }) => [key, int(count)]),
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
  const hasModelKeys = decode(Object.fromEntries(fields.map(([name]) => [name, 0]))).kind === "function";
  return {
    entries: fields.map(([name, field]) => [hasModelKeys ? model(name) : string(name), field]),
    isComplete: true,
  };
};

/** Returns whether a step has all the arguments that an event logs. */
export const argumentsMatch = (
  args: Readonly<Record<string, ItfValue>>,
  loggedArgs: Readonly<Record<string, ItfValue>>,
  { modelValues }: Pick<StateShape, "modelValues">,
): boolean =>
  Object.entries(loggedArgs).every(([name, value]) => {
    const actual = args[name];
    return (
      actual !== undefined &&
      partialDifferences(name, value, fromItf(actual, modelValues), modelValues).length === 0
    );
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
  { before, after: state }: Record<"before" | "after", readonly (TlaValue | undefined)[]>,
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
  const { before, after, modelValues } = specValues;
  if (typeof logged !== "object" || before === undefined) return compareWithLogged(path, logged, specValues);
  const known = knownDifferences(modelValues)(logged)(before)(after);
  const differences = known.get(path) ?? compareWithLogged(path, logged, specValues);
  known.set(path, differences);
  return differences;
};

/** A change yields a new required value in each comparison, so `diffByElements` cannot recognize a repeated one. */
const knownDifferences = memoizeByIdentity((_modelValues: ReadonlySet<string>) =>
  memoizeByIdentity((_logged: object) =>
    memoizeByIdentity((_before: TlaValue) =>
      memoizeByIdentity((_after: TlaValue) => new Map<string, readonly ValueDifference[]>()),
    ),
  ),
);

const compareWithLogged: typeof loggedDifferences = (path, logged, specValues) => {
  if (!isPartialFunction(logged))
    return (
      partialChangeDifferences(path, asChange(logged) ?? {}, specValues) ??
      diffByElements(path, specValues.after, requiredValue(logged, specValues))
    );
  return logged["#at"].flatMap(([key, image]) => {
    const point = fromItf(key, specValues.modelValues);
    const entryPath = `${path}[${canonicalText(point)}]`;
    const entryValues = entryValuesAt(specValues, point);
    const { after } = entryValues;
    if (after !== undefined) return loggedDifferences(entryPath, image, { ...entryValues, after });
    return [
      { path: entryPath, expected: "absent", logged: canonicalText(requiredValue(image, entryValues)) },
    ];
  });
};

/** Returns undefined unless the change adds or removes a partial element, and the previous value is known. */
const partialChangeDifferences = (
  path: string,
  { "#added": added = [], "#removed": removed = [] }: Change,
  { before, after, modelValues }: SpecValues & { readonly after: TlaValue },
): readonly ValueDifference[] | undefined => {
  if (before === undefined || [...added, ...removed].every(isCompleteValue)) return undefined;
  if (!(before.kind === "set" ? after.kind === "set" : isBag(before) && isBag(after))) return undefined;
  const unpaired = findUnpaired({ added, removed }, before, after, elementMatcher(modelValues));
  return [
    ...unpairedDifferences(`added to ${path}`, unpaired.added, modelValues),
    ...unpairedDifferences(`removed from ${path}`, unpaired.removed, modelValues),
  ];
};

/** Compares each logged element with the closest remaining element of the step. */
const unpairedDifferences = (
  path: string,
  { logged, actual }: Unpaired,
  modelValues: ReadonlySet<string>,
): readonly ValueDifference[] => {
  const remaining = [...actual];
  const differences = logged.flatMap((item) => {
    const [closest] = remaining
      .map((element, index) => ({
        index,
        leaves: partialDifferences(
          `(${truncateText(canonicalText(element))} ${path})`,
          item,
          element,
          modelValues,
        ),
      }))
      .toSorted((left, right) => left.leaves.length - right.leaves.length);
    if (closest === undefined)
      return [{ path, expected: NO_ELEMENT, logged: formatLoggedValue(item, modelValues) }];
    remaining.splice(closest.index, 1);
    return closest.leaves;
  });
  return [
    ...differences,
    ...remaining.map((element) => ({ path, expected: canonicalText(element), logged: NO_ELEMENT })),
  ];
};

const NO_ELEMENT = "no such element";
