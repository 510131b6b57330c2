import { type ItfValue, isWhole, TRACE_FORMAT, TRACE_VERSION } from "../../../traces/itf.ts";
import type { TraceEvent, TraceHeader } from "../../../traces/schema.ts";
import type { LocatedEvent } from "../../../traces/trace.ts";
import type { CounterexampleStep } from "../../spec/model/modelReport.ts";
import { toItf, modelNames, type TlaValue } from "../../spec/value.ts";
import { readTlaValue } from "../../spec/valueParser.ts";
import { stepText } from "../../check/explain/repairs/looksLikeText.ts";
import { demandedValue } from "../../check/module/demandedValue.ts";

/** A run in the form in which reports show it: a trace, whether a program or TLC has made it. */
export interface Behaviour {
  readonly header: TraceHeader;
  readonly events: readonly LocatedEvent[];
  /** Strings in it that are model values of the spec. */
  readonly modelValues: readonly string[];
  /** The first event is an initial state, to which no step has led. */
  readonly isFromStart?: true;
  /** The position of the state to which the last one returns, for ever. */
  readonly loop?: number;
  /** Events are missing after the last one. */
  readonly gap?: { readonly reason: string };
}

/** A counterexample of TLC, or the way to a failed replay, as a trace of the spec. */
export const behaviourOf = (
  steps: readonly CounterexampleStep[],
  spec: string,
  purpose: string,
): Behaviour => {
  const names = new Set<string>();
  const read = (text: string): ItfValue => {
    // What TLC cannot print as a value, such as a lambda, stays text.
    const value = readTlaValue(text) ?? { kind: "string", value: text };
    for (const name of modelNames(value)) names.add(name);
    return toItf(value);
  };
  const events = steps.map(({ action, args, state }, index) => ({
    line: index + 2,
    event: {
      seq: index + 1,
      ...(index > 0 && { action }),
      ...(args && index > 0 && { args: mapped(args, read) }),
      state: mapped(state, read),
    } satisfies TraceEvent,
  }));
  const header = { format: TRACE_FORMAT, version: TRACE_VERSION, spec, purpose } as const;
  return { header, events, modelValues: [...names].sort(), isFromStart: true };
};

/** The same names, each with what is read from its value. */
export const mapped = <T>(values: Readonly<Record<string, T>>, read: (value: T) => ItfValue) =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, read(value)]));

/** `Vote(i = S1)`; `unnamed` for an event that names no action. */
export const eventText = (
  { action, args = {} }: Pick<TraceEvent, "action" | "args">,
  modelValues: ReadonlySet<string>,
  unnamed: string,
): string => (action === undefined ? unnamed : stepText({ action, args }, modelValues));

/** What each event of a behaviour does, by position. */
export const createEventTexts = (run: Pick<Behaviour, "events" | "modelValues" | "isFromStart">) => {
  const models = new Set(run.modelValues);
  return (index: number): string => {
    const unnamed = run.isFromStart === true && index === 0 ? "initial state" : "state";
    return eventText(run.events[index]?.event ?? {}, models, unnamed);
  };
};

/** A message between two events, by their position; `to` is null for one that nobody received. */
export interface Message {
  readonly id: string;
  readonly from: number;
  readonly to: number | null;
}

/**
 * In the order in which they were sent. One that several nodes received is listed for each. The recorder gives every
 * step an id, whether it sends something or not: there, only what was received is known to be a message.
 */
export const messagesOf = (
  events: readonly TraceEvent[],
  producer?: TraceHeader["producer"],
): readonly Message[] => {
  const unreceived = producer?.name === "tla-conformance/record" ? [] : [null];
  const receipts = new Map<string, number[]>();
  for (const [index, { received }] of events.entries()) {
    if (received === undefined) continue;
    const others = receipts.get(received) ?? [];
    others.push(index);
    receipts.set(received, others);
  }
  return events.flatMap(({ sent = [] }, from) =>
    sent.flatMap((id) => (receipts.get(id) ?? unreceived).map((to) => ({ id, from, to }))),
  );
};

/** What a log has said of each variable so far. */
export type KnownState = ReadonlyMap<string, KnownValue>;

interface KnownValue {
  readonly value: TlaValue;
  /** Otherwise parts that were never logged are missing in it. */
  readonly isWhole: boolean;
  /** The `seq` of the event that logged it last. */
  readonly since: number;
}

/** The state after an event, as far as the log tells. */
export const knownAfter = (
  before: KnownState,
  { seq, state = {} }: TraceEvent,
  modelValues: ReadonlySet<string>,
): KnownState => {
  const logged = Object.entries(state);
  if (logged.length === 0) return before;
  const after = new Map(before);
  for (const [name, given] of logged) {
    const { value: known, isWhole: wasWhole = false } = before.get(name) ?? {};
    after.set(name, {
      value: demandedValue(given, { after: known, before: known, modelValues }),
      isWhole: wasWhole || isWhole(given),
      since: seq,
    });
  }
  return after;
};
