import { isObject } from "../../traces/format/jsonValue.ts";
import { inNumericOrder, sortLeaves, sortValueText } from "../common/numericOrder.ts";
import {
  BINDING_KEYS,
  ELEMENT_KEYS,
  hasLoggedValues,
  isVerbatim,
  LEAF_KEYS,
  VERBATIM_KEYS,
  type Field,
  type Fields,
} from "./reportFields.ts";

/** The keys of steps, and of the sentences in which model-based testing shows values. */
const STEP_KEYS: ReadonlySet<string> = new Set(
  "label path shortest examples performed done fromState action text reason".split(" "),
);

const originals = new WeakMap<object, object>();

/** Returns the object of which a part of a report is the sorted copy, or else the part itself. */
export const unsortedOf = <Part extends object>(part: Part): Part => (originals.get(part) ?? part) as Part;

/**
 * Returns a report, or a part of one, with its sets, functions and lists of differences in numeric order. Only the
 * objects that change are copied, and the parts for which `isDone` holds are skipped.
 */
export const withSortedValues = <Part>(report: Part, isDone: (part: object) => boolean): Part => {
  const sortPart = (part: unknown, ownerKey: string, hasValues: boolean): unknown => {
    if (typeof part === "string") return hasValues ? sortValueText(part) : part;
    if (Array.isArray(part)) {
      const items = part.map((item) => sortPart(item, ownerKey, hasValues));
      const sorted =
        items.length > 1 && items.every(isLeaf) && !items.some(isDone) ? sortLeaves(items) : items;
      return sorted.every((item, index) => item === part[index]) ? part : sorted;
    }
    if (!isObject(part) || isDone(part)) return part;
    // In the debugger, a state has its variables in a field.
    const isTable = hasValues && BINDING_KEYS.has(ownerKey) && !isObject(part["variables"]);
    let copy: Fields = part;
    for (const key of Object.keys(part)) {
      const value = isTable ? sortPart(part[key], "", true) : sortField({ owner: part, ownerKey, key });
      if (!Object.is(value, part[key])) copy = { ...copy, [key]: value };
    }
    if (copy !== part) originals.set(copy, part);
    return copy;
  };
  const sortField = (field: Field): unknown => {
    const { owner, key } = field;
    const part = owner[key];
    if (VERBATIM_KEYS.has(key) || (BINDING_KEYS.has(key) && hasLoggedValues(field))) return part;
    const isElements = ELEMENT_KEYS.has(key);
    const hasValues = isElements || LEAF_KEYS.has(key) || BINDING_KEYS.has(key) || isStep(field);
    const sorted = sortPart(part, key, hasValues);
    // The elements of a sequence are listed in its order.
    return isElements && !("firstIndex" in owner) && Array.isArray(sorted) && sorted.every(isText)
      ? inNumericOrder(sorted)
      : sorted;
  };
  return sortPart(report, "", false) as Part;
};

const isText = (item: unknown): item is string => typeof item === "string";

const isLeaf = (item: unknown): item is { readonly path: string } =>
  isObject(item) && isText(item["path"]) && ("logged" in item || "after" in item || "model" in item);

/** Only the debugger's steps, which have `changes`, keep their label in `text`. */
const isStep = (field: Field): boolean =>
  STEP_KEYS.has(field.key) && !isVerbatim(field) && (field.key !== "text" || "changes" in field.owner);
