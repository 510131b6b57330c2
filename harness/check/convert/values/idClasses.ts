import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { unitOf } from "./conversions.ts";
import type { MappingPlan } from "./mappingPlan.ts";
import { contains, isSmall, numbersOf, typesOf, type Use, type ValueClass } from "./valueClass.ts";

/** A class of values that the spec only copies and tests for equality. docs/maintainers/search.md has the argument. */
export interface IdClass {
  /** The spec can tell apart the numbers from `low` to `high`, which are therefore not renamed. */
  readonly low: number;
  readonly high: number;
  /** The strings that the spec has in this class. */
  readonly strings: readonly string[];
  /** Set if `values` declares the class as "id". A number then equals its digits, and TLC sees ids of this type. */
  readonly mappedTo: "number" | "string" | undefined;
}

/** A class that `values` maps, but that is not renamed. The monitor converts the values that need no other value for it. */
export interface ConvertedClass extends Pick<IdClass, "strings"> {
  /** The key of the entry in `values`. */
  readonly entry: string;
  /** What a string may denote. If it is undefined, the meaning of a string depends on the other values. */
  readonly reading: "quantity" | "integer" | undefined;
}

export type MonitoredClass = IdClass | ConvertedClass;

const stringsOf = (
  { facts }: ValueClass,
  { modelValues }: Pick<LoadedSpec, "modelValues">,
): readonly string[] => [
  ...[...facts.literals].filter((literal) => typeof literal === "string"),
  ...modelValues,
];

/** Returns undefined for a class without a mapping, or whose mapping may change an integer. */
export const asConvertedClass = (
  { root }: ValueClass,
  { mappings }: MappingPlan,
  spec: Pick<LoadedSpec, "modelValues">,
): ConvertedClass | undefined => {
  const mapping = mappings.get(root);
  if (mapping === undefined || unitOf(mapping.rule) !== undefined) return undefined;
  const common = { entry: mapping.place, strings: stringsOf(root, spec) };
  if (mapping.rule !== "id") return { ...common, reading: "quantity" };
  if (typesOf(root).includes("string")) return undefined;
  return { ...common, reading: root.facts.uses.has("number") ? "integer" : undefined };
};

const INSPECTIONS: readonly Use[] = ["distance", "other", "computed"];

/** Returns undefined if the spec may do more with the values of a class than to copy them and test them for equality. */
export const asIdClass = (
  { root }: ValueClass,
  { flow, mappings }: MappingPlan,
  spec: Pick<LoadedSpec, "modelValues">,
): IdClass | undefined => {
  const { uses } = root.facts;
  const numbers = [0, ...numbersOf(root).map(Number)];
  // All renamed numbers of one sign compare alike with a literal, as in `id > 0`.
  const isOrdered = flow.comparisons.some(
    (operands) =>
      operands[0]?.root === root && operands.filter(({ constant }) => constant === undefined).length > 1,
  );
  if (
    isOrdered ||
    root.parts.length > 0 ||
    INSPECTIONS.some((use) => uses.has(use)) ||
    !numbers.every(isSmall) ||
    flow.choices.some(({ element }) => contains(element, root))
  )
    return undefined;
  const rule = mappings.get(root)?.rule;
  const types = typesOf(root).filter((type) => type !== "boolean");
  if (rule !== undefined && (rule !== "id" || uses.has("order") || types.length > 1)) return undefined;
  return {
    low: numbers.reduce((left, right) => Math.min(left, right)),
    high: numbers.reduce((left, right) => Math.max(left, right)),
    strings: stringsOf(root, spec),
    mappedTo: rule === undefined ? undefined : (types[0] ?? "number"),
  };
};

/** Lists the places in a value that have ids, in a form that is equal for two plans if they rename the value alike. */
export const describeIdPlaces = (
  valueClass: ValueClass | undefined,
  idClassOf: (valueClass: ValueClass) => MonitoredClass | undefined,
  enclosing: readonly ValueClass[] = [],
): readonly string[] => {
  if (valueClass === undefined) return [];
  const { root, facts } = valueClass;
  if (enclosing.includes(root)) return [` repeats ${enclosing.indexOf(root)}`];
  const idClass = idClassOf(root);
  if (idClass !== undefined) return [JSON.stringify({ ...idClass, strings: idClass.strings.toSorted() })];
  const inPart = (step: string, part: ValueClass | undefined): readonly string[] =>
    describeIdPlaces(part, idClassOf, [...enclosing, root]).map((place) => step + place);
  const fields = facts.item === undefined ? [...facts.fields] : [];
  return [
    ...fields.flatMap(([name, field]) =>
      inPart(`.${typeof name === "string" ? JSON.stringify(name) : name}`, field),
    ),
    ...inPart("[]", facts.item),
    ...inPart("[key]", facts.key),
  ].sort();
};
