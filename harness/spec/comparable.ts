import { partsOf, type TlaValue } from "./value.ts";

/** The rank of each name of a spec in TLC's order; see `nameOrder` in modules.ts. */
type NameRanks = ReadonlyMap<string, number>;

/**
 * Whether TLC can hold a value. TLC sorts the elements of sets and the arguments of functions, and fails if two of them
 * cannot be compared: an integer and a string, but also two records whose first different field has values of two
 * types. If in doubt, the answer is no.
 */
export const canHold = (value: TlaValue, ranks: NameRanks): boolean => {
  if (value.kind === "model") return value.orString !== true;
  if (!partsOf(value).every((part) => canHold(part, ranks))) return false;
  if (value.kind === "set") return canSort(value.elements, ranks);
  return value.kind !== "function" || canSort(keysOf(value.entries), ranks);
};

type Entries = Extract<TlaValue, { kind: "function" }>["entries"];

const keysOf = (entries: Entries): readonly TlaValue[] => entries.map(([key]) => key);
const imagesOf = (entries: Entries): readonly TlaValue[] => entries.map(([, image]) => image);

/** With more mixed values than this, pairs are not checked. */
const MOST_MIXED = 1000;

const canSort = (values: readonly TlaValue[], ranks: NameRanks): boolean => {
  const types = new Set(values.map(typeText));
  const [only] = types;
  if (types.size <= 1 && only?.includes("?") !== true) return true;
  return (
    values.length <= MOST_MIXED &&
    values.every((left, index) =>
      values.slice(index + 1).every((right) => compare(left, right, ranks) !== "clash"),
    )
  );
};

/** Equal for values that can all be compared with each other; `?` marks parts that may differ in type. */
const typeText = (value: TlaValue): string => {
  const common = (values: readonly TlaValue[]): string => {
    const types = new Set(values.map(typeText));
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
      return `{${common(value.elements)}}`;
    case "seq":
      return `<${value.elements.map(typeText).join(" ")}>`;
    case "record":
      return `[${value.fields.map(([name, field]) => `${name}:${typeText(field)}`).join(" ")}]`;
    case "function":
      return `(${common(keysOf(value.entries))}:${common(imagesOf(value.entries))})`;
  }
};

/** `a_1` can only be compared with names like `a_2`: TLC treats the prefix as its type. */
const typeOfModelValue = (name: string): string => /^([A-Za-z])_/.exec(name)?.[1] ?? "";

type Comparison = "same" | "differ" | "clash";

/** Compares like TLC, which stops at the first difference: parts after it may differ in type. */
const compare = (left: TlaValue, right: TlaValue, ranks: NameRanks): Comparison => {
  if (left.kind === "model" || right.kind === "model") return compareModelValues(left, right);
  if (left.kind === "seq" && right.kind === "seq")
    return firstDifference(left.elements, right.elements, ranks);
  if (left.kind === "record" && right.kind === "record")
    return compareRecords(left.fields, right.fields, ranks);
  // The order of elements and of arguments only TLC knows: no two of them may clash.
  if (left.kind === "set" && right.kind === "set") {
    if (left.elements.length !== right.elements.length) return "differ";
    return canSort([...left.elements, ...right.elements], ranks) ? "differ" : "clash";
  }
  if (left.kind === "function" && right.kind === "function") {
    if (left.entries.length !== right.entries.length) return "differ";
    const entries = [...left.entries, ...right.entries];
    return canSort(keysOf(entries), ranks) && canSort(imagesOf(entries), ranks) ? "differ" : "clash";
  }
  if (left.kind !== right.kind) return "clash";
  return "value" in left && "value" in right && left.value === right.value ? "same" : "differ";
};

const compareModelValues = (left: TlaValue, right: TlaValue): Comparison => {
  const types = [left, right].map((value) => (value.kind === "model" ? typeOfModelValue(value.name) : ""));
  if (types[0] !== types[1]) return "clash";
  return left.kind === "model" && right.kind === "model" && left.name === right.name ? "same" : "differ";
};

const firstDifference = (
  left: readonly TlaValue[],
  right: readonly TlaValue[],
  ranks: NameRanks,
): Comparison => {
  if (left.length !== right.length) return "differ";
  for (const [index, value] of left.entries()) {
    const other = right[index];
    const found = other === undefined ? "differ" : compare(value, other, ranks);
    if (found !== "same") return found;
  }
  return "same";
};

type Fields = readonly (readonly [string, TlaValue])[];

const compareRecords = (left: Fields, right: Fields, ranks: NameRanks): Comparison => {
  if (left.length !== right.length) return "differ";
  if ([...left, ...right].some(([name]) => !ranks.has(name))) return "clash";
  const inOrder = (fields: Fields): Fields =>
    fields.toSorted(([one], [other]) => (ranks.get(one) ?? 0) - (ranks.get(other) ?? 0));
  const others = inOrder(right);
  for (const [index, [name, value]] of inOrder(left).entries()) {
    const [otherName, other] = others[index] ?? [];
    const found = other === undefined || name !== otherName ? "differ" : compare(value, other, ranks);
    if (found !== "same") return found;
  }
  return "same";
};
