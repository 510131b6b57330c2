import { DECIMAL, MAX_DIGITS, type ItfValue } from "../../format/itf.ts";
import { isObject } from "../../format/jsonValue.ts";
import type { LocatedEvent } from "../../format/trace.ts";
import { convertItfValue, type ItfConventions } from "./itfValues.ts";

/** An event of an ITF file that Quint wrote with `--mbt`. */
export interface PickedEvent extends LocatedEvent {
  /** The values of the step's `nondet` choices. The search tries them first, but no verdict depends on them. */
  readonly picks?: readonly ItfValue[] | undefined;
}

/** Converts the values of choices, and omits those that are malformed or that TLC cannot hold. */
export const convertPicks = (picks: Iterable<unknown>, spec: ItfConventions): readonly ItfValue[] =>
  [...picks].flatMap((pick) => {
    try {
      const value = convertItfValue(pick, undefined, spec);
      return isUsable(value) ? [value as ItfValue] : [];
    } catch {
      return [];
    }
  });

const isPair = (value: unknown): boolean => Array.isArray(value) && value.length === 2;

const isUsable = (value: unknown): boolean => {
  if (typeof value === "string") return /^[ -~]*$/.test(value);
  if (Array.isArray(value)) return value.every(isUsable);
  if (!isObject(value)) return true;
  const fields = Object.entries(value);
  const [tag, content] = fields.length === 1 ? (fields[0] ?? []) : [];
  if (tag === "#bigint")
    return typeof content === "string" && DECIMAL.test(content) && content.length <= MAX_DIGITS;
  if (tag === "#set" || tag === "#tup" || tag === "#map")
    return Array.isArray(content) && (tag !== "#map" || content.every(isPair)) && isUsable(content);
  return fields.every(([name, field]) => /^\w+$/.test(name) && isUsable(field));
};
