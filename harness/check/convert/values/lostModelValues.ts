import type { ItfValue } from "../../../../traces/format/itf.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { modelValuesOf, parseCfg } from "../../../spec/load/cfg.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { childValues, fromItf } from "../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../spec/values/valueParser.ts";
import { planMappings } from "./mappingPlan.ts";
import { typesOf, type ValueClass } from "./valueClass.ts";

// TLC can compare a model value with any value, but a string only with a string or a model value. A name that a trace
// puts in a constant is a string unless the cfg has that model value. It cannot become a model value instead, because
// a spec may treat it as a string, as in `name \o "!"`, `name \in STRING` or `name = "root"`.

/** Returns the constants to which the cfg assigns a set of model values. */
export const modelValueSets = ({ cfg }: Pick<LoadedSpec, "cfg">): readonly string[] =>
  cfg.constants.flatMap(({ name, kind, text }) => {
    const value = kind === "value" ? tryParseTlaValue(text) : null;
    return value?.kind === "set" && childValues(value).some((member) => member.kind === "model") ? name : [];
  });

/** The strings that a trace has put in the place of model values, which the spec may compare with other types. */
export interface LostModelValues {
  readonly description: string;
  readonly fix: string;
  /** Whether these other values are all integers, in which case a mapping can convert the strings. */
  readonly meetsOnlyIntegers: boolean;
}

export const findLostModelValues = (trace: Trace, spec: DeclaredSpec): LostModelValues | undefined => {
  for (const name of modelValueSets(spec)) {
    const strings = stringsIn(trace.header.constants?.[name], spec);
    const plan = strings.length === 0 ? undefined : planMappings(trace, spec);
    const elements = plan?.ok === true ? plan.value.classOfName(name)?.facts.item : undefined;
    const others = elements === undefined ? [] : otherTypesOf(elements);
    if (others.length === 0) continue;
    return {
      description: `${name} has strings such as ${excerpt(strings[0] ?? "")} in place of the cfg's model values, and TLC cannot compare a string with ${others.join(" or ")}`,
      fix: describeFix(name, strings),
      meetsOnlyIntegers: others.every((type) => type === TYPE_NAMES.number),
    };
  }
  return undefined;
};

const stringsIn = (constant: ItfValue | undefined, { modelValues }: LoadedSpec): readonly string[] =>
  (constant === undefined ? [] : childValues(fromItf(constant, modelValues))).flatMap((member) =>
    member.kind === "string" ? member.value : [],
  );

const TYPE_NAMES = { number: "an integer", boolean: "a boolean" };

const otherTypesOf = (elements: ValueClass): readonly string[] => [
  ...typesOf(elements).flatMap((type) => (type === "string" ? [] : TYPE_NAMES[type])),
  ...(elements.parts.length > 0 ? ["a collection or a record"] : []),
];

const MAX_LISTED_NAMES = 20;

const describeFix = (name: string, strings: readonly string[]): string => {
  if (!strings.every(canBeModelValue))
    return `in the spec, replace the values that are compared with elements of ${name} by model values, as with CONSTANT None = None in the cfg`;
  const names = [
    ...strings.slice(0, MAX_LISTED_NAMES),
    ...(strings.length > MAX_LISTED_NAMES ? ["..."] : []),
  ];
  return `to make them model values, add them to ${name} in the cfg: ${names.join(", ")}`;
};

/** A model value such as `n_1` has a type, and cannot be compared with everything either. */
const canBeModelValue = (text: string): boolean => {
  const cfg = /^(?![A-Za-z]_)\w+$/.test(text) ? parseCfg("", `CONSTANT Names = {${text}}`) : undefined;
  return cfg?.ok === true && modelValuesOf(cfg.value).has(text);
};
