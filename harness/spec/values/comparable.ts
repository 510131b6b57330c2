import { childValues, type TlaValue } from "./value.ts";

/** The rank of each of the spec's names in TLC's internal order. See `nameOrder`. */
type NameRanks = ReadonlyMap<string, number>;

/**
 * Returns whether TLC can represent a value. TLC sorts the elements of sets and the domains of functions, and
 * fails if two elements are incomparable, such as an integer and a string, or two records whose first
 * differing field has values of different types. When in doubt, this function returns false.
 */
export const isRepresentable = (value: TlaValue, ranks: NameRanks): boolean => {
  if (value.kind === "model") return value.mayBeString !== true;
  if (!childValues(value).every((part) => isRepresentable(part, ranks))) return false;
  if (value.kind === "set") return canSort(value.elements, ranks);
  return value.kind !== "function" || canSort(keysOf(value.entries), ranks);
};

type Entries = Extract<TlaValue, { kind: "function" }>["entries"];

const keysOf = (entries: Entries): readonly TlaValue[] => entries.map(([key]) => key);
const imagesOf = (entries: Entries): readonly TlaValue[] => entries.map(([, image]) => image);

/** The maximum number of values of mixed types to compare pairwise. */
const MAX_MIXED_VALUES = 1000;

const canSort = (values: readonly TlaValue[], ranks: NameRanks): boolean => {
  const types = new Set(values.map(typeSignature));
  const [firstType] = types;
  if (types.size <= 1 && firstType?.includes("?") !== true) return true;
  return (
    values.length <= MAX_MIXED_VALUES &&
    values.every((left, index) =>
      values.slice(index + 1).every((right) => compare(left, right, ranks) !== "incomparable"),
    )
  );
};

/**
 * Returns a type signature. Values with equal signatures are comparable, unless the signature contains `?`,
 * which marks a part of mixed types.
 */
const typeSignature = (value: TlaValue): string => {
  const commonSignature = (values: readonly TlaValue[]): string => {
    const types = new Set(values.map(typeSignature));
    return types.size > 1 ? "?" : [...types].join("");
  };
  switch (value.kind) {
    case "int":
    case "bool":
    case "string":
      return value.kind;
    case "model":
      return `model ${typeOfModelValue(value.name)}`;
    case "set":
      return `{${commonSignature(value.elements)}}`;
    case "seq":
      return `<${value.elements.map(typeSignature).join(" ")}>`;
    case "record":
      return `[${value.fields.map(([name, field]) => `${name}:${typeSignature(field)}`).join(" ")}]`;
    case "function":
      return `(${commonSignature(keysOf(value.entries))}:${commonSignature(imagesOf(value.entries))})`;
  }
};

/**
 * Returns the type prefix of a typed model value. TLC can compare `a_1` only with model values such as `a_2`.
 */
const typeOfModelValue = (name: string): string => /^([A-Za-z])_/.exec(name)?.[1] ?? "";

type Comparison = "equal" | "unequal" | "incomparable";

/**
 * Compares two values as TLC does. TLC stops at the first difference, so later parts may have different
 * types.
 */
const compare = (left: TlaValue, right: TlaValue, ranks: NameRanks): Comparison => {
  if (left.kind === "model" || right.kind === "model") return compareModelValues(left, right);
  if (left.kind === "seq" && right.kind === "seq")
    return compareSequences(left.elements, right.elements, ranks);
  if (left.kind === "record" && right.kind === "record")
    return compareRecords(left.fields, right.fields, ranks);
  // The order of set elements and function arguments is internal to TLC, so every pair must be comparable.
  if (left.kind === "set" && right.kind === "set") {
    if (left.elements.length !== right.elements.length) return "unequal";
    return canSort([...left.elements, ...right.elements], ranks) ? "unequal" : "incomparable";
  }
  if (left.kind === "function" && right.kind === "function") {
    if (left.entries.length !== right.entries.length) return "unequal";
    const entries = [...left.entries, ...right.entries];
    return canSort(keysOf(entries), ranks) && canSort(imagesOf(entries), ranks) ? "unequal" : "incomparable";
  }
  if (left.kind !== right.kind) return "incomparable";
  return "value" in left && "value" in right && left.value === right.value ? "equal" : "unequal";
};

const compareModelValues = (left: TlaValue, right: TlaValue): Comparison => {
  const types = [left, right].map((value) => (value.kind === "model" ? typeOfModelValue(value.name) : ""));
  if (types[0] !== types[1]) return "incomparable";
  return left.kind === "model" && right.kind === "model" && left.name === right.name ? "equal" : "unequal";
};

const compareSequences = (
  left: readonly TlaValue[],
  right: readonly TlaValue[],
  ranks: NameRanks,
): Comparison => {
  if (left.length !== right.length) return "unequal";
  for (const [index, value] of left.entries()) {
    const rightValue = right[index];
    const comparison = rightValue === undefined ? "unequal" : compare(value, rightValue, ranks);
    if (comparison !== "equal") return comparison;
  }
  return "equal";
};

type Fields = readonly (readonly [string, TlaValue])[];

const compareRecords = (left: Fields, right: Fields, ranks: NameRanks): Comparison => {
  if (left.length !== right.length) return "unequal";
  if ([...left, ...right].some(([name]) => !ranks.has(name))) return "incomparable";
  const sortByRank = (fields: Fields): Fields =>
    fields.toSorted(([leftName], [rightName]) => (ranks.get(leftName) ?? 0) - (ranks.get(rightName) ?? 0));
  const rightFields = sortByRank(right);
  for (const [index, [name, value]] of sortByRank(left).entries()) {
    const [rightName, rightValue] = rightFields[index] ?? [];
    const comparison =
      rightValue === undefined || name !== rightName ? "unequal" : compare(value, rightValue, ranks);
    if (comparison !== "equal") return comparison;
  }
  return "equal";
};
