import { formatPlace } from "../../../../traces/formatPlace.ts";
import { isPartialFunction, type LoggedValue } from "../../../../traces/format/itf.ts";
import type { LocatedEvent } from "../../../../traces/format/trace.ts";
import { inNumericOrder } from "../../../common/numericOrder.ts";
import { pathSegment, fromItf } from "../../../spec/values/value.ts";
import { showLoggedValue } from "../differenceText.ts";
import { truncateText } from "../../../common/text.ts";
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
    : [`${path} = ${showLoggedValue(value, modelValues)}`];

/** Names an event in a sentence about another event, as in `event 13 (line 14)`. */
export const formatOtherEvent = (other: LocatedEvent): string =>
  `event ${other.event.seq} (${formatPlace(other)})`;

/** Describes a move, such as `event 14 is swapped with event 13 (line 14)`. */
export const formatMove = ({ at, to }: Move, eventAt: (index: number) => LocatedEvent): string => {
  const moved = eventAt(at);
  const other = formatOtherEvent(eventAt(to < at ? to : to - 1));
  if (to === at - 1 || to === at + 2) return `event ${moved.event.seq} is swapped with ${other}`;
  return to < at
    ? `event ${moved.event.seq} comes too late: it would match before ${other}`
    : `event ${moved.event.seq} comes too early: it would match after ${other}`;
};

/** Formats the other events before which a missing event could be inserted. */
export const formatOtherPositions = (others: readonly LocatedEvent[]): string => {
  const places = others.slice(0, MAX_LISTED).map(formatPlace);
  return others.length === 0
    ? ""
    : ` (or before ${places.join(", ")}${others.length > MAX_LISTED ? ", ..." : ""})`;
};

export const formatAlternatives = (
  steps: readonly EnabledAction[],
  modelValues: ReadonlySet<string>,
): string => {
  const texts = inNumericOrder(steps.map((step) => formatActionCall(step, modelValues)))
    .slice(0, MAX_LISTED)
    .map((text) => truncateText(text));
  return texts.join(" or ") + (steps.length > MAX_LISTED ? ` or ${steps.length - MAX_LISTED} more` : "");
};
