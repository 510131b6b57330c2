import { excerpt } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { atomText, replaceAtoms, type Atom, type Site } from "./loggedAtoms.ts";
import { describeMapping, planMappings, type MappingPlan } from "./mappingPlan.ts";
import { suggestRule } from "./mappingProblems.ts";
import { typesOf, type AtomType, type ValueClass } from "./valueClass.ts";

/** A logged value of a type that the spec does not have in its place. */
export interface TypeMismatch {
  /** Whether the value is in the event at which validation stopped. */
  readonly isInEvent: boolean;
  /** Whether it is only written as another type, like "3" for 3, as opposed to a UUID where the spec has 0. */
  readonly isConvertible: boolean;
  /** Whether the spec has the value's type there too, which is an error only if TLC compares the two. */
  readonly isMixed: boolean;
  readonly isKey: boolean;
  /** Names the value, and says how to correct it. */
  readonly hint: string;
}

interface LoggedAtom {
  readonly value: Atom | boolean;
  readonly site: Site;
}

/**
 * Returns the first mismatch at each place: in the event with the given index, then in the other events, and then in
 * the constants. An earlier event can match and still put such a value into the state.
 */
export const findTypeMismatches = (
  { file, header, events }: Trace,
  index: number,
  spec: DeclaredSpec,
): readonly TypeMismatch[] => {
  const plan = planMappings({ file, header, events }, spec);
  if (!plan.ok) return [];
  const atomsOf = (
    part: Trace["events"],
    constants: Trace["header"]["constants"] = {},
  ): readonly LoggedAtom[] => {
    const atoms = new Map<string, LoggedAtom>();
    const add = <Value extends Atom | boolean>(value: Value, site: Site): Value => {
      const key = `${site.place} ${typeOf(value)} ${String(readingsOf(value))}`;
      if (!atoms.has(key) && !(typeof value === "string" && spec.modelValues.has(value)))
        atoms.set(key, { value, site });
      return value;
    };
    replaceAtoms({ file, header: { ...header, constants }, events: part }, plan.value, {
      replace: add,
      onBoolean: add,
    });
    return [...atoms.values()];
  };
  const [inEvent, inConstants] = [atomsOf(events.slice(index, index + 1)), atomsOf([], header.constants)];
  const expectedTypes = (valueClass: ValueClass): readonly AtomType[] => {
    const types = typesOf(valueClass);
    const constants = inConstants.filter(({ site }) => site.valueClass?.root === valueClass.root);
    return types.length > 0 ? types : constants.map(({ value }) => typeOf(value));
  };
  return [...inEvent, ...atomsOf(events), ...inConstants].flatMap((logged) => {
    const { value, site } = logged;
    const types = site.valueClass ? expectedTypes(site.valueClass) : [];
    // With `\E id \in STRING` and 0 for "none", the spec itself has both types.
    const isMixed = typeof value === "string" && types.includes("string") && types.includes("number");
    if (types[0] === undefined || (types.includes(typeOf(value)) && !isMixed)) return [];
    const reading = isMixed ? undefined : readingsOf(value).find((type) => types.includes(type));
    const text =
      typeof value === "string"
        ? excerpt(value)
        : typeof value === "boolean"
          ? String(value)
          : atomText(value);
    const where = inConstants.includes(logged)
      ? ""
      : ` at ${site.file === file ? "line " : `${site.file}:`}${site.line}`;
    const advice = reading ? CONVERSIONS[reading] : adviceForIds(site, types, plan.value);
    return {
      isInEvent: inEvent.includes(logged),
      isConvertible: reading !== undefined,
      isMixed,
      isKey: site.place.endsWith("[key]"),
      hint: `${site.place}${where} is the ${typeOf(value)} ${text}, but the spec has a ${reading ?? types[0]} there. ${advice}`,
    };
  });
};

const typeOf = (value: Atom | boolean): AtomType =>
  typeof value === "string" ? "string" : typeof value === "boolean" ? "boolean" : "number";

/** Returns the other types that a value may have been meant as. */
const readingsOf = (value: Atom | boolean): readonly AtomType[] => {
  if (typeof value === "boolean") return ["string", "number"];
  if (typeof value !== "string") return value === 0 || value === 1 ? ["string", "boolean"] : ["string"];
  return [
    ...(value.trim() === "" || Number.isNaN(Number(value)) ? [] : ["number" as const]),
    ...(/^\s*(?:true|false|0|1)\s*$/i.test(value) ? ["boolean" as const] : []),
  ];
};

const CONVERSIONS: Readonly<Record<AtomType, string>> = {
  number:
    "Log numbers without quotes, or convert the value in fromLog with Number(value), or BigInt(value) if it is large.",
  boolean: 'Log true and false without quotes, or convert the value in fromLog, as in value === "true".',
  string: "Log it in quotes, or convert it in fromLog with String(value).",
};

const adviceForIds = (
  { place, valueClass }: Site,
  expected: readonly AtomType[],
  { mappings }: MappingPlan,
): string => {
  if (!expected.includes("number")) return "Convert it in the program or in fromLog.";
  return expected.includes("string") || (valueClass && mappings.has(valueClass.root))
    ? 'In the spec, use a model value for "none" in place of a number.'
    : `If it is an id, add this to the config file (see docs/reference/values.md): "values": { ${describeMapping({ place, rule: suggestRule(valueClass) })} }`;
};
