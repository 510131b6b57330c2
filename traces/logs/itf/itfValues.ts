import { isInt32, type ItfValue } from "../../format/itf.ts";
import { excerpt, isObject } from "../../format/jsonValue.ts";
import type { ItfType } from "./itfTypes.ts";

/** How a spec represents the values and names that Apalache and Quint write in their own way. */
export interface ItfConventions {
  /** For each name that INSTANCE defines, the variables and constants of the spec that it is given. */
  readonly instances?: ReadonlyMap<string, ReadonlySet<string>>;
  /** The model values of the cfg, by the string that Apalache writes for each. */
  readonly modelValues?: ReadonlyMap<string, string>;
  /** Set if the spec's `Variant` builds a function from the tag to the value, rather than a record. */
  readonly functionVariants?: {
    readonly mayBeVariant: (tag: string) => boolean;
    /** Whether the spec may also build a record with only this `tag` and a `value`. */
    readonly mayBeRecord: (tag: string) => boolean;
  };
  /** The spec's placeholder for each variant that has no value, by tag. Quint writes an empty tuple. */
  readonly units?: ReadonlyMap<string, ItfValue>;
}

/**
 * Converts a value of an ITF file to the value that it is in the spec. Throws if there is none. Malformed tags
 * are left to the trace decoder.
 */
export const convertItfValue = (value: unknown, type: ItfType | undefined, spec: ItfConventions): unknown => {
  const convert = (part: unknown, name: string): unknown =>
    convertItfValue(
      part,
      type?.parts.get(name) ?? (/^\d/.test(name) ? type?.parts.get("element") : undefined),
      spec,
    );
  if (typeof value === "string") return spec.modelValues?.get(value) ?? value;
  if (typeof value === "boolean") return value;
  if (typeof value === "number" && Number.isSafeInteger(value))
    return isInt32(value) ? value : { "#bigint": String(value) };
  if (Array.isArray(value)) return value.map((item, index) => convert(item, String(index)));
  if (!isObject(value)) throw new Error(`${excerpt(value)} is not a value of ITF`);
  if ("#unserializable" in value)
    throw new Error(`the tool that wrote the file could not serialize ${excerpt(value["#unserializable"])}`);
  const { tag, value: content } = value;
  if (
    typeof tag === "string" &&
    content !== undefined &&
    Object.keys(value).length === 2 &&
    type?.kind !== "record"
  ) {
    const converted = (isEmptyTuple(content) ? spec.units?.get(tag) : undefined) ?? convert(content, tag);
    return isFunctionVariant(tag, type, spec)
      ? { "#map": [[tag, converted]] }
      : { tag: convert(tag, "tag"), value: converted };
  }
  const convertPair = (pair: unknown): unknown =>
    Array.isArray(pair) ? pair.map((part, index) => convert(part, index === 0 ? "key" : "value")) : pair;
  const convertField = (name: string, field: unknown): unknown => {
    if (name === "#map" && Array.isArray(field)) return field.map(convertPair);
    return name.startsWith("#") ? convertItfValue(field, type, spec) : convert(field, name);
  };
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, convertField(name, field)]));
};

const isEmptyTuple = (value: unknown): boolean =>
  isObject(value) && Array.isArray(value["#tup"]) && value["#tup"].length === 0;

const isFunctionVariant = (
  tag: string,
  type: ItfType | undefined,
  { functionVariants }: ItfConventions,
): boolean => {
  if (functionVariants === undefined) return false;
  if (type?.kind === "variant") return true;
  if (!functionVariants.mayBeVariant(tag)) return false;
  if (!functionVariants.mayBeRecord(tag)) return true;
  throw new Error(
    `the spec has both a variant and a record with the tag ${excerpt(tag)}, and #meta.varTypes does not say which one this is`,
  );
};
