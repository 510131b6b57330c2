import type { TraceEvent, TraceHeader } from "../../../traces/format/traceTypes.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import {
  canonicalText,
  childValues,
  entriesOf,
  fn,
  fromItf,
  set,
  toItf,
  type TlaValue,
} from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { asIdClass } from "../convert/values/idClasses.ts";
import { planMappings, type MappingPlan } from "../convert/values/mappingPlan.ts";
import type { ValueClass } from "../convert/values/valueClass.ts";

// "Interchangeable names" in docs/maintainers/search.md has the argument.

/** Strings or model values that may be permuted freely wherever a state has a value of one class. */
interface Group {
  readonly root: ValueClass;
  readonly names: readonly TlaValue[];
}

type Constants = ReadonlyMap<string, TlaValue>;

/** Returns the groups of names that neither the spec, nor its constants, nor any of the events tell apart. */
export const findSymmetry = (
  header: TraceHeader,
  events: readonly TraceEvent[],
  spec: DeclaredSpec,
): (Pick<MappingPlan, "classOfName"> & { readonly groups: readonly Group[] }) | undefined => {
  const constants = constantsOf(header, spec);
  const candidates = unmentionedMembers(constants, events);
  // Most runs end here, before the spec is analyzed.
  if (candidates.length === 0) return undefined;
  // The state of a temporal property has no classes.
  if (isImpure(spec) || checkedProperties(spec).some(({ kind }) => kind === "monitor")) return undefined;
  // The analysis takes the members of a constant for literals, unless the constant is logged.
  const logged = Object.fromEntries([...constants].map(([name, value]) => [name, toItf(value)]));
  const samples = events.map((event) => ({ line: 0, event }));
  const planned = planMappings({ file: "", header: { ...header, constants: logged }, events: samples }, spec);
  if (!planned.ok || planned.value.flow.isTruncated) return undefined;
  const { classOfName } = planned.value;
  const groups = candidates.flatMap(([constant, members]): readonly Group[] => {
    const root = classOfName(constant)?.facts.item?.root;
    if (root === undefined || asIdClass(root, planned.value, spec) === undefined) return [];
    const { literals, modelValues } = root.facts;
    const names = members.filter((name) => !literals.has(textOf(name)) && !modelValues.has(textOf(name)));
    // A swap and a rotation generate all permutations.
    const isSymmetric = [names.slice(0, 2), names].every((cycle) =>
      [...constants].every(([name, value]) => isInvariant(value, classOfName(name), { root, names: cycle })),
    );
    return names.length > 1 && isSymmetric ? [{ root, names }] : [];
  });
  return { groups, classOfName };
};

/** Returns the logged constants and the sets in the cfg, or none if the analysis might miss a use of a name. */
const constantsOf = (header: TraceHeader, { cfg, model, modelValues }: DeclaredSpec): Constants => {
  const isDeclared = (name: string): boolean => model.constants.some((constant) => constant.name === name);
  const constants = new Map<string, TlaValue>();
  for (const { name, kind, text, module } of cfg.constants) {
    const value = kind === "value" ? tryParseTlaValue(text) : undefined;
    if (value === null || module !== null || constants.has(name)) return new Map();
    if (value?.kind === "set" && isDeclared(name)) constants.set(name, value);
  }
  for (const [name, value] of Object.entries(header.constants ?? {})) {
    if (!isDeclared(name)) return new Map();
    constants.set(name, fromItf(value, modelValues));
  }
  return constants;
};

const isName = ({ kind }: TlaValue): boolean => kind === "string" || kind === "model";

const textOf = (value: TlaValue): string =>
  value.kind === "model" ? value.name : value.kind === "string" ? value.value : "";

const namesIn = (value: TlaValue): readonly TlaValue[] =>
  isName(value)
    ? [value]
    : (value.kind === "set" ? childValues(value) : entriesOf(value).flat()).flatMap(namesIn);

/**
 * Returns disjoint lists of at least two names that occur in the same constants and in no event, each with a constant
 * set of which they are members.
 */
const unmentionedMembers = (
  constants: Constants,
  events: readonly TraceEvent[],
): readonly (readonly [constant: string, names: readonly TlaValue[]])[] => {
  const members = new Map<string, readonly [constant: string, name: TlaValue]>();
  for (const [constant, value] of constants)
    if (value.kind === "set")
      for (const name of value.elements.filter(isName)) members.set(textOf(name), [constant, name]);
  const characters = new Set<string>();
  const mention = (logged: unknown): void => {
    if (typeof logged === "string") members.delete(logged);
    if (typeof logged === "string" && logged.length === 1) characters.add(logged);
    if (Array.isArray(logged)) logged.forEach(mention);
    else if (typeof logged === "object" && logged !== null) mention(Object.entries(logged));
  };
  for (const { args = {}, state = {}, where = {} } of events) {
    if (members.size < 2) return [];
    mention([Object.values(args), Object.values(state), Object.values(where).map(Object.values)]);
  }
  const owners = new Map<string, Set<string>>();
  for (const [constant, value] of constants)
    for (const name of namesIn(value))
      owners.getOrInsertComputed(textOf(name), () => new Set()).add(constant);
  const lists = new Map<string, readonly [constant: string, names: TlaValue[]]>();
  for (const [text, [constant, name]] of members) {
    // TLC may equate a logged sequence of characters with a string.
    if (text.split("").every((character) => characters.has(character))) continue;
    lists.getOrInsert([name.kind, ...(owners.get(text) ?? [])].join(), [constant, []])[1].push(name);
  }
  return [...lists.values()].filter(([, names]) => names.length > 1);
};

/** Returns whether a constant stays the same if each name of a cycle is replaced by the next, in one class. */
const isInvariant = (
  constant: TlaValue,
  valueClass: ValueClass | undefined,
  { root, names }: Group,
): boolean => {
  const next = new Map(names.map((name, index) => [canonicalText(name), names[(index + 1) % names.length]]));
  let hasCompoundId = false;
  const rotate = (value: TlaValue, values: ValueClass | undefined): TlaValue => {
    if (values === undefined) return value;
    const { item, key, fields } = values.facts;
    const parts = childValues(value);
    // It may be the sequence of a name's characters.
    hasCompoundId ||= values.root === root && parts.length > 0;
    if (parts.length === 0)
      return (values.root === root ? next.get(canonicalText(value)) : undefined) ?? value;
    if (value.kind === "set") return set(parts.map((element) => rotate(element, item)));
    const classAt = (at: TlaValue): ValueClass | undefined =>
      item ?? (at.kind === "string" || at.kind === "int" ? fields.get(at.value) : undefined);
    return fn(entriesOf(value).map(([at, image]) => [rotate(at, key), rotate(image, classAt(at))]));
  };
  return canonicalText(rotate(constant, valueClass)) === canonicalText(constant) && !hasCompoundId;
};
