import type { LocatedEvent, LocatedGap, Trace } from "../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { toTraceSource } from "./traceSource.ts";

/** What precedes the validated events of a log that starts mid-run. */
export interface LeadIn {
  readonly gap: LocatedGap;
  /** The event that gives the complete state. */
  readonly start: LocatedEvent;
}

/** The events that a report counts as matched or not. Apply `joinLeadIn` before validating or encoding them. */
export interface ValidatedPart extends Trace {
  readonly leadIn?: LeadIn | undefined;
}

export const validatedPartOf = (trace: Trace, spec: DeclaredSpec): ValidatedPart => {
  const source = trace.afterLeadingGap && toTraceSource(trace, spec);
  const midRunStart = source?.ok === true ? source.value.midRunStart : undefined;
  return midRunStart ? splitLeadIn(trace, midRunStart.gap.skipped) : trace;
};

/** `length` counts the events up to the complete state. By default, this is the inverse of `joinLeadIn`. */
export const splitLeadIn = (trace: Trace, length = 1): ValidatedPart => {
  const { file, header, gap, afterLeadingGap: rest } = trace;
  const start = rest?.events[length - 1];
  if (gap === undefined || rest === undefined || start === undefined) return trace;
  return { file, header, events: rest.events.slice(length), gap: rest.gap, leadIn: { gap, start } };
};

export const joinLeadIn = ({ leadIn, ...trace }: ValidatedPart): Trace =>
  leadIn === undefined
    ? trace
    : {
        ...trace,
        events: [],
        gap: leadIn.gap,
        afterLeadingGap: { events: [leadIn.start, ...trace.events], gap: trace.gap },
      };

/** Returns the number of the first validated event. */
export const firstSeqAfter = (leadIn: LeadIn | undefined): number => (leadIn?.start.event.seq ?? 0) + 1;
