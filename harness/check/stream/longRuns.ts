import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { EventTable } from "../../../traces/table/eventTable.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { startWarnings } from "../convert/loggedStart.ts";
import { EVENT_BYTES, type TraceSource } from "../assemble/traceSource.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import { eventHasFraction, hasFraction } from "../convert/values/loggedAtoms.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { RunPart, RunTable } from "./runTable.ts";

// A sequential run that the monitor has not accepted goes to the search. A long one is not built in memory for that:
// the search takes it segment by segment, like a trace file.

export interface LongRun {
  /** The name in reports. */
  readonly file: string;
  readonly part: RunPart;
  readonly header: TraceHeader;
}

/** Returns the steps from the rejected one on, which start in the states that the monitor has reached. */
export const sourceAtRejection = async (
  { file, part: { run, log, split }, header }: LongRun,
  monitor: Monitor,
): Promise<TraceSource | undefined> => {
  const { monitored, steps = [] } = run;
  const start = monitored?.stop === "rejected" && steps.length > 0 ? await monitor.statesOf(monitored) : null;
  if (start === null) return undefined;
  const events = steps.map((located) => log.lines.locate(located));
  return {
    file,
    header,
    start,
    events: split.steps,
    gap: split.gap && log.lines.locate(split.gap),
    bytes: events.length * EVENT_BYTES,
    stats: createStatsCollector().stats(),
    table: events,
  };
};

/** Returns all steps of the run from the journal, unless it lacks some, or their values must be mapped together. */
export const sourceFromJournal = (
  { file, part, header }: LongRun,
  table: RunTable,
  spec: DeclaredSpec,
): TraceSource | undefined => {
  const { log, split } = part;
  const needsMapping = spec.declarations.values !== undefined || hasFraction(header.constants);
  if (needsMapping || table.journal.start > 0 || split.lossBefore !== undefined) return undefined;
  const collector = createStatsCollector(header.constants);
  const events = new EventTable();
  for (const located of readSteps(part, table)) {
    if (eventHasFraction(located.event)) return undefined;
    events.add(located);
    collector.addLoggedEvent(located, spec.declarations);
  }
  return {
    file,
    header,
    events: events.length,
    gap: split.gap && log.lines.locate(split.gap),
    bytes: events.length * EVENT_BYTES,
    stats: { ...collector.stats(), records: log.countsOf(split) },
    assumptions: startWarnings(events.slice(0, 1), spec),
    table: events,
  };
};

function* readSteps(part: RunPart, table: RunTable): Generator<LocatedEvent, undefined> {
  const { log, split } = part;
  for (const located of log.steps(table.scan(part))) {
    // A loss that all runs share is not among the run's records.
    if (located.event.seq > split.steps) break;
    yield log.lines.locate(located);
  }
}
