// The placeholders with which a header may read a time.
import type { TextMatch } from "../../../traces/logs/patterns/matchPattern.ts";
import { DATE_ORDERS, TIME_TARGET, type Placeholder } from "../../../traces/logs/patterns/parsePattern.ts";
import { fieldOf, fieldSourcesOf } from "../../../traces/logs/patterns/recordText.ts";
import { parseLoggedTime } from "../../../traces/logs/times/parseTime.ts";
import { findTime } from "../../../traces/logs/times/timeScanner.ts";
import { LineError } from "../../../traces/logs/patterns/printedValues.ts";

export const isTime = ({ targets }: Placeholder): boolean =>
  targets.some((target) => [TIME_TARGET, "@seconds", "@ms"].includes(target));

/** Returns the ways in which a text may have a time, the simplest first. Only the user can choose within a group. */
export const findTimeTargets = (text: string): readonly (readonly string[])[] =>
  findTime(text) === undefined ? [] : [[TIME_TARGET], DATE_ORDERS.map((order) => `${TIME_TARGET}:${order}`)];

/** Reads the time of a placeholder of a row or header. Returns undefined if that fails. */
export const readTimeOf = (
  time: Placeholder,
  { placeholders }: { readonly placeholders: readonly Placeholder[] },
  match: TextMatch | undefined,
  record: unknown,
): { readonly hasZone: boolean } | undefined => {
  const { field } = time;
  const value: unknown =
    field === undefined
      ? match?.values[placeholders.indexOf(time)]
      : fieldSourcesOf(record).flatMap((source) => fieldOf(source, field) ?? [])[0];
  if (typeof value !== "string" && typeof value !== "number" && typeof value !== "bigint") return undefined;
  try {
    if (!time.targets.includes(TIME_TARGET)) return { hasZone: true };
    return time.timeLayout?.parse(String(value)) ?? parseLoggedTime(String(value), time.dateOrder);
  } catch (error) {
    if (error instanceof LineError) return undefined;
    throw error;
  }
};
