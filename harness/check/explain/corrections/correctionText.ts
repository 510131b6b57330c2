import { isPartialFunction, type LoggedValue } from "../../../../traces/format/itf.ts";
import { pathSegment, fromItf } from "../../../spec/value.ts";
import { formatLoggedValue } from "../../../spec/valueDisplay.ts";
import { truncateText } from "../../../text.ts";
import type { EnabledAction } from "../../checkReport.ts";
import type { Move } from "./variant.ts";

/** The maximum number of alternative steps listed in one sentence. */
const MAX_LISTED = 3;

/**
 * Formats an action and its arguments, such as `Take(id = 2, by = S1, m.how = "fast")`. Values use TLA+
 * syntax, which distinguishes strings from model values.
 */
export const formatActionCall = (
  { action, args }: EnabledAction,
  modelValues: ReadonlySet<string>,
): string => {
  const texts = Object.entries(args).flatMap(([name, value]) => formatArgument(name, value, modelValues));
  return texts.length === 0 ? action : `${action}(${texts.join(", ")})`;
};

/** Formats one argument. A partially logged argument produces one entry per logged part. */
const formatArgument = (
  path: string,
  value: LoggedValue,
  modelValues: ReadonlySet<string>,
): readonly string[] =>
  isPartialFunction(value)
    ? value["#at"].flatMap(([key, part]) =>
        formatArgument(path + pathSegment(fromItf(key, modelValues)), part, modelValues),
      )
    : [`${path} = ${formatLoggedValue(value, modelValues)}`];

/**
 * Describes a move, such as `events 13 and 14 are swapped`. `seqAt` maps an index to the event's sequence
 * number.
 */
export const formatMove = ({ at, to }: Move, seqAt: (at: number) => number): string => {
  if (to === at - 1) return `events ${seqAt(to)} and ${seqAt(at)} are swapped`;
  if (to === at + 2) return `events ${seqAt(at)} and ${seqAt(at + 1)} are swapped`;
  return to < at
    ? `event ${seqAt(at)} is logged too late: it would match before event ${seqAt(to)}`
    : `event ${seqAt(at)} is logged too early: it would match after event ${seqAt(to - 1)}`;
};

/** Formats the other events before which the missing event could be inserted. */
export const formatOtherPositions = (events: readonly number[]): string =>
  events.length === 0
    ? ""
    : ` (or ${events.slice(0, MAX_LISTED).join(", ")}${events.length > MAX_LISTED ? ", ..." : ""})`;

export const formatAlternatives = (
  steps: readonly EnabledAction[],
  modelValues: ReadonlySet<string>,
): string => {
  const texts = steps.slice(0, MAX_LISTED).map((step) => truncateText(formatActionCall(step, modelValues)));
  return texts.join(" or ") + (steps.length > MAX_LISTED ? ` or ${steps.length - MAX_LISTED} more` : "");
};
