import { type ItfValue, isCompleteValue, TRACE_FORMAT, TRACE_VERSION } from "../../../traces/format/itf.ts";
import type { TraceEvent, TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { CounterexampleStep } from "../../spec/model/modelReport.ts";
import { toItf, collectModelValueNames, type TlaValue } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import { requiredValue } from "../../check/matcher/requiredValue.ts";
import type { Printer } from "../../common/notation.ts";

/**
 * A sequence of events in the form that reports display, whether it was recorded from an implementation or
 * produced by TLC.
 */
export interface DisplayedRun extends Pick<Trace, "interleaving"> {
  readonly header: TraceHeader;
  readonly events: readonly LocatedEvent[];
  /** The strings in the events that are model values of the spec. */
  readonly modelValues: readonly string[];
  /** Set if the first event is an initial state rather than a step. */
  readonly startsWithInitialState?: true | undefined;
  /** Set for a run of a translated spec. */
  readonly printer?: Printer | undefined;
  /** The index of the state to which the last state loops back. */
  readonly loop?: number;
  /** Set if events are missing after the last one. */
  readonly gap?: { readonly reason: string };
}

/** Converts a TLC counterexample or a failed test path to a trace of the spec. */
export const toBehaviour = (
  steps: readonly CounterexampleStep[],
  spec: string,
  purpose: string,
): DisplayedRun => {
  const names = new Set<string>();
  const parseValue = (text: string): ItfValue => {
    // Text that is not a parsable value, such as a lambda, is kept as a string.
    const value = tryParseTlaValue(text) ?? { kind: "string", value: text };
    for (const name of collectModelValueNames(value)) names.add(name);
    return toItf(value);
  };
  const events = steps.map(({ action, args, state }, index) => ({
    line: index + 2,
    event: {
      seq: index + 1,
      ...(index > 0 && { action }),
      ...(args && index > 0 && { args: mapToItf(args, parseValue) }),
      state: mapToItf(state, parseValue),
    } satisfies TraceEvent,
  }));
  const header = { format: TRACE_FORMAT, version: TRACE_VERSION, spec, purpose } as const;
  return { header, events, modelValues: [...names].sort(), startsWithInitialState: true };
};

/** Applies a conversion to each value of a record. */
export const mapToItf = <T>(values: Readonly<Record<string, T>>, convert: (value: T) => ItfValue) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, convert(value)]));

/** Formats an event, such as `Vote(i = S1)`. Returns `fallback` for an event without an action. */
export const formatEvent = (
  { action, args = {} }: Pick<TraceEvent, "action" | "args">,
  modelValues: ReadonlySet<string>,
  fallback: string,
): string => (action === undefined ? fallback : formatActionCall({ action, args }, modelValues));

/** Returns a function that formats the event at an index. */
export const createEventFormatter = (
  run: Pick<DisplayedRun, "events" | "modelValues" | "startsWithInitialState" | "printer">,
) => {
  const modelValueSet = new Set(run.modelValues);
  return (index: number): string => {
    const fallback = run.startsWithInitialState === true && index === 0 ? "initial state" : "state";
    const text = formatEvent(run.events[index]?.event ?? {}, modelValueSet, fallback);
    return run.printer?.sentence(text) ?? text;
  };
};

/**
 * A message between two events, identified by their indexes. `to` is null if the message was never received.
 */
export interface Message {
  readonly id: string;
  readonly from: number;
  readonly to: number | null;
}

/**
 * Returns the messages in the order in which they were sent. A message with several receivers is listed once
 * per receiver.
 *
 * The recorder assigns an id to every step, whether or not the step sends anything. In its traces, an id
 * therefore counts as a message only if it was received.
 */
export const extractMessages = (
  events: readonly TraceEvent[],
  producer?: TraceHeader["producer"],
): readonly Message[] => {
  const defaultReceivers = producer?.name === "tla-conformance/record" ? [] : [null];
  const receiversById = new Map<string, number[]>();
  for (const [index, { received }] of events.entries()) {
    if (received === undefined) continue;
    const receivers = receiversById.get(received) ?? [];
    receivers.push(index);
    receiversById.set(received, receivers);
  }
  return events.flatMap(({ sent = [] }, from) =>
    sent.flatMap((id) => (receiversById.get(id) ?? defaultReceivers).map((to) => ({ id, from, to }))),
  );
};

/** The most recently logged value of each variable. */
export type KnownState = ReadonlyMap<string, KnownValue>;

interface KnownValue {
  readonly value: TlaValue;
  /** Whether the value is complete. If not, it lacks the parts that were never logged. */
  readonly isComplete: boolean;
  /** The `seq` of the event that last logged the value. */
  readonly lastLoggedSeq: number;
}

/** Returns the known state after applying the values that an event logs. */
export const applyLoggedState = (
  before: KnownState,
  { seq, state = {} }: TraceEvent,
  modelValues: ReadonlySet<string>,
): KnownState => {
  const loggedEntries = Object.entries(state);
  if (loggedEntries.length === 0) return before;
  const after = new Map(before);
  for (const [name, loggedValue] of loggedEntries) {
    const { value: previousValue, isComplete: wasComplete = false } = before.get(name) ?? {};
    after.set(name, {
      value: requiredValue(loggedValue, { after: previousValue, before: previousValue, modelValues }),
      isComplete: wasComplete || isCompleteValue(loggedValue),
      lastLoggedSeq: seq,
    });
  }
  return after;
};
