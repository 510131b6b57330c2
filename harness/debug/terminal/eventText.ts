import { formatPlace } from "../../../traces/formatPlace.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import { formatReasons } from "../../report/text/divergenceText.ts";
import { formatTable, pluralize, truncateText } from "../../common/text.ts";
import type { Debugger } from "../debugger.ts";
import type { DebuggedTrace, EventDraft, NextEvents, NextStates } from "../protocol.ts";

/** Formats the step of an event, such as `Release(c = c1)`. */
export const formatStep = (event: EventDraft, traceDebugger: Debugger): string => {
  const { action, args = {} } = traceDebugger.display({ seq: 0, action: event.action, args: event.args });
  if (action === undefined)
    return event.before && !event.state && !event.where ? "a state assertion" : "an unnamed step";
  return truncateText(formatActionCall({ action, args }, new Set(traceDebugger.specNames.modelValues)));
};

export const formatMismatch = ({ divergence, incompleteReason }: NextStates): readonly string[] => [
  ...(divergence === undefined ? [] : formatReasons(divergence, { verbose: false })),
  ...(incompleteReason === undefined ? [] : [`    ${incompleteReason}`]),
];

const MAX_LOG_LINE_LENGTH = 400;

export const formatLogLine = (
  located: LocatedEvent,
  trace: DebuggedTrace,
  traceDebugger: Debugger,
): readonly string[] => {
  const text = traceDebugger.logLineOf(located, trace);
  return text === undefined ? [] : [`  log: ${truncateText(text, MAX_LOG_LINE_LENGTH)}`];
};

const [EVENTS_BEFORE, EVENTS_AFTER] = [12, 4];

/** Lists the events around a position, with the silent steps that the search took before them. */
export const formatEventList = (
  { events, report }: DebuggedTrace,
  position: number,
  traceDebugger: Debugger,
): readonly string[] => {
  const shown = events.slice(Math.max(0, position - EVENTS_BEFORE), position + EVENTS_AFTER + 1);
  const rows = shown.flatMap((located) => {
    const { event, tookEffect } = located;
    const silentSteps = report.silent?.taken.filter(({ before }) => before === event.seq) ?? [];
    const note = tookEffect === false && event.seq <= report.matched ? ", without effect" : "";
    return [
      ...silentSteps.map((step) => [
        "",
        "",
        "silent",
        formatStep({ action: step.action, args: step.args }, traceDebugger),
      ]),
      [
        located === events[position] ? ">" : "",
        String(event.seq),
        formatPlace(located),
        formatStep(event, traceDebugger) + note,
      ],
    ];
  });
  return formatTable(rows);
};

/** Describes the next event of each log. */
export const formatNextEvents = (
  { events, omitted }: NextEvents,
  { trace, position }: { readonly trace: DebuggedTrace; readonly position: number },
  traceDebugger: Debugger,
): readonly string[] => {
  const lines = events.flatMap(({ index, waitsFor, next }) => {
    const [located, blocker] = [trace.events[index], trace.events[waitsFor ?? -1]];
    if (located === undefined) return [];
    const status =
      blocker !== undefined
        ? `must wait for event ${blocker.event.seq} (${formatPlace(blocker)}), which happens before it`
        : next?.states[0] !== undefined
          ? `is possible${index === position ? "" : `; type first ${index + 1} to take it now`}`
          : next?.divergence === undefined
            ? "could not be matched"
            : "is not allowed by the spec";
    return [
      `event ${located.event.seq}, ${formatPlace(located)}: ${formatStep(located.event, traceDebugger)} ${status}`,
      ...(next === undefined ? [] : formatMismatch(traceDebugger.display(next))),
      ...formatLogLine(located, trace, traceDebugger),
    ];
  });
  return omitted === 0 ? lines : [...lines, `and ${pluralize(omitted, "other event")}`];
};
