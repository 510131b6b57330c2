import { parseLine } from "../../traces/format/decode.ts";
import { eventErrors, isTraceEvent } from "../../traces/format/validateLine.ts";
import { isObject } from "../../traces/format/jsonValue.ts";
import type { TraceEvent } from "../../traces/format/traceTypes.ts";
import { failure, success, type Result } from "../../traces/problem.ts";
import type { DebuggedTrace, EventChange, EventOrStep, TraceEdit } from "./protocol.ts";

/** Converts the page's changes to an edit. The untouched events come from the trace, and never from the page. */
export const toTraceEdit = (
  { number, events }: Pick<DebuggedTrace, "number" | "events">,
  changes: readonly EventChange[],
): Result<TraceEdit> => {
  const parts: (readonly EventOrStep[])[] = [];
  let position = 0;
  let dropsRest = false;
  for (const change of changes.toSorted((left, right) => left.position - right.position)) {
    parts.push(events.slice(position, change.position).map(({ event }) => event));
    position = change.position;
    const event = events[position]?.event;
    const seq = event?.seq ?? (events.at(-1)?.event.seq ?? 0) + 1;
    parts.push(change.steps ?? []);
    if (change.inserted !== undefined) {
      const inserted = parseEvent(change.inserted, seq, `the event inserted before event ${seq}`);
      if (!inserted.ok) return inserted;
      // Only an event that takes the place of a logged one has a `seq`.
      const { seq: _seq, ...draft } = inserted.value;
      parts.push([draft]);
    }
    dropsRest = change.dropsRest === true;
    if (dropsRest) break;
    if (change.isSkipped === true) position += 1;
    else if (change.edited !== undefined) {
      const edited = parseEvent(change.edited, seq, `event ${seq}`);
      if (!edited.ok) return edited;
      parts.push([edited.value]);
      position += 1;
    }
  }
  return success({ at: { trace: number, position }, prefix: parts.flat(), dropsRest });
};

/** Reads an event that the user has typed like a line of a trace, so that large integers keep their digits. */
const parseEvent = (text: string, seq: number, name: string): Result<TraceEvent> => {
  const line = parseLine({ bytes: Buffer.from(text), terminated: true, tooLong: false });
  const event = line.ok && isObject(line.value) ? { ...line.value, seq } : line.ok && line.value;
  if (isTraceEvent(event)) return success(event);
  const errors = line.ok ? eventErrors(event) : [{ ...line, repair: undefined }];
  return failure(...errors.map(({ code, text, repair }) => ({ code, message: `${name}: ${text}`, repair })));
};
