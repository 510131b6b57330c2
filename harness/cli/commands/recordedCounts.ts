import { isObject } from "../../../traces/format/jsonValue.ts";
import { parseExactJson } from "../../../traces/format/exactJson.ts";
import { isTraceStart } from "../../../traces/files/fileStart.ts";
import { pluralize } from "../../common/text.ts";

/** The size of what a recorder has written. */
export interface RecordedCounts {
  /** The number of lines, without the header of a trace. */
  readonly events: number;
  /** The number of operations. An invocation and its response are two lines, but one operation. */
  readonly operations: number;
  /** The number of events that belong to no operation. Both this and `operations` are 0 for a log in another format. */
  readonly otherEvents: number;
}

/** Counts the contents of the files of one program. They are not validated here, so they may contain anything. */
export const countRecorded = (texts: readonly string[]): RecordedCounts => {
  const counts = { events: 0, operations: 0, otherEvents: 0 };
  for (const text of texts) {
    const isTrace = isTraceStart(text);
    const lines = text.split("\n").filter((line) => line.trim() !== "");
    counts.events += lines.length - (isTrace ? 1 : 0);
    const pendingIds = new Set<unknown>();
    for (const line of isTrace ? lines.slice(1) : []) {
      const { id, began, ended } = parseOperation(line);
      if (began === undefined && ended === undefined) counts.otherEvents += 1;
      else if (ended === undefined || !pendingIds.delete(id)) counts.operations += 1;
      if (id !== undefined && began !== undefined && ended === undefined) pendingIds.add(id);
    }
  }
  return counts;
};

const parseOperation = (line: string): Readonly<Record<string, unknown>> => {
  if (!/"(?:began|ended)"/.test(line)) return {};
  try {
    const event = parseExactJson(line);
    return isObject(event) ? event : {};
  } catch {
    return {};
  }
};

export const describeRecorded = ({ events, operations, otherEvents }: RecordedCounts): string => {
  if (operations === 0) return pluralize(events, events === otherEvents ? "event" : "line");
  const others = otherEvents === 0 ? "" : ` and ${pluralize(otherEvents, "other event")}`;
  return `${pluralize(operations, "operation")}${others}`;
};
