import { excerpt } from "../../format/jsonValue.ts";
import { describeValue, hasFields } from "./eventFields.ts";
import type { LogEvent, RunEvent, TimelineEntry } from "../logEvent.ts";

export interface RunResult extends Pick<LogEvent, "constants"> {
  readonly events: readonly RunEvent[];
  readonly timeline?: readonly TimelineEntry[] | undefined;
}

/** Checks the structure of what `fromRun` returned. Returns an error message if any part would be ignored. */
export const parseRunResult = (returned: unknown): RunResult | string => {
  const result: unknown = Array.isArray(returned) ? { events: returned } : returned;
  if (!hasFields(result))
    return `it returned ${describeValue(returned)}, not an array of events or { events }`;
  const { events, constants, timeline, ...others } = result;
  const unknownField = Object.keys(others).find((name) => others[name] !== undefined);
  if (unknownField !== undefined)
    return `it returned an unknown field ${excerpt(unknownField)}; the fields are events, constants and timeline`;
  if (constants != null && !hasFields(constants))
    return `constants is ${describeValue(constants)}, not an object that maps names to values`;
  return (
    findInvalidItem("events", events, isEvent, 'an event such as { action: "Acquire", file, line }') ??
    findInvalidItem(
      "timeline",
      timeline ?? [],
      isTimelineEntry,
      "an entry such as { text, at: [{ file, line }] }",
    ) ??
    ({ events, constants: constants ?? undefined, timeline: timeline ?? undefined } as RunResult)
  );
};

const isEvent = (event: unknown): boolean =>
  event === false ||
  (hasFields(event) && Array.isArray(event["also"] ?? []) && typeof event["line"] !== "bigint");

const isTimelineEntry = (entry: unknown): boolean =>
  hasFields(entry) && typeof entry["text"] === "string" && Array.isArray(entry["at"]);

const findInvalidItem = (
  name: string,
  items: unknown,
  isValid: (item: unknown) => boolean,
  expected: string,
): string | undefined => {
  if (!Array.isArray(items)) return `${name} is ${describeValue(items)}, not an array`;
  const index = items.findIndex((item) => !isValid(item));
  return index < 0 ? undefined : `${name}[${index}] is ${describeValue(items[index])}, not ${expected}`;
};
