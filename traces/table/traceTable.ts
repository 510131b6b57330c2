import { createHash } from "node:crypto";
import { readRegularFile, requireUnchanged } from "../files/regularFile.ts";
import { assembleTrace, decodeEvents, type DecodedEvents, type EventOptions } from "../format/decode.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { success, type Result } from "../problem.ts";
import { EventTable, type EventList, type ListedTrace } from "./eventTable.ts";

/** A well-formed trace file of any length. */
export interface TraceTable extends DecodedEvents {
  readonly file: string;
  /** The events before the first gap. */
  readonly table: EventList;
  /** The events between a gap at the very start and the next gap. */
  readonly afterLeadingGap?: EventList;
  readonly bytes: number;
  /** The SHA-256 of the file, in hexadecimal. */
  readonly digest: string;
}

/** Reads a trace file in one pass, and checks every event. Reports the problems of `readTrace`, except its limit. */
export const readTraceTable = async (
  file: string,
  { onHeader, onEvent }: Pick<EventOptions, "onHeader" | "onEvent"> = {},
): Promise<Result<TraceTable>> => {
  const hash = createHash("sha256");
  let bytes = 0;
  const [table, afterLeadingGap] = [new EventTable(), new EventTable()];
  const options = {
    maxEvents: Infinity,
    onHeader,
    onEvent: (located: LocatedEvent): void => {
      table.add(located);
      onEvent?.(located);
    },
    onEventAfterLeadingGap: (located: LocatedEvent): void => afterLeadingGap.add(located),
  };
  const onBytes = (chunk: Buffer): void => {
    hash.update(chunk);
    bytes += chunk.length;
  };
  const decoded = requireUnchanged(
    await readRegularFile(file, (text) => decodeEvents(file, text, options), onBytes),
  );
  if (!decoded.ok) return decoded;
  table.seal();
  return success({ file, ...decoded.value, table, afterLeadingGap, bytes, digest: hash.digest("hex") });
};

/** Returns a trace with all its events as objects. */
export const toTrace = (trace: Omit<TraceTable, "bytes" | "digest">): Trace =>
  assembleTrace(trace.file, trace, trace.table.slice(), trace.afterLeadingGap?.slice() ?? []);

/** Returns a trace whose events stay in their table. */
export const toListedTrace = (trace: Omit<TraceTable, "bytes" | "digest">): ListedTrace => ({
  ...toTrace({ ...trace, table: [] }),
  events: trace.table,
});
