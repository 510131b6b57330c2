import * as Schema from "@effect/schema/Schema";
import type { TraceEvent, TraceHeader } from "../../traces/format/traceTypes.ts";
import type { LocatedEvent } from "../../traces/format/trace.ts";
import type { Divergence, EnabledAction, TraceReport } from "../check/checkReport.ts";

// The debugger's requests and responses. They are plain JSON so that the browser page can use them too.

export interface State {
  /** The value of each spec variable, in TLA+ syntax. */
  readonly variables: Readonly<Record<string, string>>;
  /**
   * What the search remembers about the path to this state, such as the monitors of temporal properties. It is null
   * after a step that violates a property, because no trace continues from there.
   */
  readonly history: readonly string[] | null;
}

/** A leaf that a step changes. For a large set, `added` and `removed` list the changed elements. */
export interface StateChange {
  readonly path: string;
  readonly before: string;
  readonly after: string;
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
}

/** A trace and its verdict. `number` identifies the trace in later requests. */
export interface DebuggedTrace {
  readonly number: number;
  readonly file: string;
  readonly header: TraceHeader;
  readonly events: readonly LocatedEvent[];
  readonly report: TraceReport;
  /** Whether the events come from several processes, and a search has ordered them. */
  readonly isMerged: boolean;
  /** Whether the verdict is only about the orders in which the events up to the edit keep their places. */
  readonly isOrderFixed: boolean;
}

/** The names that expressions and events may use. */
export interface SpecNames {
  /** All names, including variables and model values. */
  readonly names: readonly string[];
  readonly modelValues: readonly string[];
}

/**
 * A position in trace number `trace`, as the number of preceding events. Position 0 is before the first
 * event.
 */
export interface Position {
  readonly trace: number;
  readonly position: number;
}

/** An event without a sequence number. */
export type EventDraft = Omit<TraceEvent, "seq">;

/** The states that match a prefix of a trace. The trace continues furthest from the first one. */
export interface MatchingStates {
  readonly states: readonly State[];
  /** Why the list may be incomplete. Absent if it is complete. */
  readonly incompleteReason?: string;
}

/** A step of the spec with its text, such as `Release(c = c1)`. */
export interface NamedStep extends EnabledAction {
  readonly text: string;
}

/** A state after an event, and the steps that lead to it from the previous state. */
export interface NextState {
  readonly state: State;
  /**
   * Any silent steps, followed by the event's step (or steps, for a composed event). Empty for a stuttering
   * step.
   */
  readonly steps: readonly NamedStep[];
  readonly changes: readonly StateChange[];
}

/** The successor states of an event in a given state. */
export interface NextStates {
  readonly states: readonly NextState[];
  readonly incompleteReason?: string;
  /** Why the event has no successor state. */
  readonly divergence?: Divergence;
}

/** The first remaining event of a log. It either waits for an event of another log, or has been tried in a state. */
export interface NextEvent {
  readonly index: number;
  readonly waitsFor?: number | undefined;
  readonly next?: NextStates;
}

export interface NextEvents {
  readonly events: readonly NextEvent[];
  readonly omitted: number;
}

/** A step that is enabled in a state. */
export interface EnabledStep extends NamedStep {
  readonly after: State;
  readonly changes: readonly StateChange[];
  /** The properties in the cfg that the step would violate. No trace can take such a step. */
  readonly violates: readonly string[];
}

export interface EnabledSteps {
  readonly steps: readonly EnabledStep[];
  readonly incompleteReason?: string;
}

/** An event as logged in a trace, or a step that the user took in the debugger. */
export type EventOrStep = EventDraft | TakenStep;
export type TakenStep = Pick<EnabledStep, "action" | "args" | "after">;

/** Replaces the events before a position. In a merged run, the new events keep their order. */
export interface TraceEdit {
  readonly at: Position;
  readonly prefix: readonly EventOrStep[];
  /** Whether the trace ends after `prefix`. By default, the later events stay. */
  readonly dropsRest?: boolean | undefined;
}

/** The number and the verdict of a trace. */
export interface TraceSummary {
  readonly number: number;
  readonly verdict: TraceReport["verdict"];
}

/** All traces, and the content of the requested one if it is an edit. The page contains the opened trace. */
export interface TraceList {
  readonly traces: readonly TraceSummary[];
  readonly edit?: DebuggedTrace | undefined;
}

const StateText = Schema.Struct({
  variables: Schema.Record(Schema.String, Schema.String),
  history: Schema.NullOr(Schema.Array(Schema.String)),
});
const Count = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0));
const PositionSchema = Schema.Struct({ trace: Count, position: Count });
/** Values are not validated here, because the debugger decodes them like the lines of a trace. */
const Args = Schema.Record(Schema.String, Schema.Any);

/** What the user has changed at one position of a trace. The fields apply in this order. */
const EventChange = Schema.Struct({
  position: Count,
  /** The steps of the spec to insert. */
  steps: Schema.optional(
    Schema.Array(Schema.Struct({ action: Schema.String, args: Args, after: StateText })),
  ),
  /** The JSON text of an event to insert. */
  inserted: Schema.optional(Schema.String),
  dropsRest: Schema.optional(Schema.Boolean),
  isSkipped: Schema.optional(Schema.Boolean),
  /** The JSON text that replaces the event. */
  edited: Schema.optional(Schema.String),
});
export type EventChange = typeof EventChange.Type;

/** A request from the browser page. */
export const DebugRequest = Schema.Union([
  Schema.Struct({ kind: Schema.Literal("states"), at: PositionSchema }),
  Schema.Struct({ kind: Schema.Literal("steps"), state: StateText }),
  Schema.Struct({ kind: Schema.Literal("evaluate"), state: StateText, expression: Schema.String }),
  Schema.Struct({ kind: Schema.Literal("traces"), trace: Count }),
  Schema.Struct({ kind: Schema.Literal("validate"), trace: Count, changes: Schema.Array(EventChange) }),
  Schema.Struct({ kind: Schema.Literal("logs"), at: PositionSchema, state: StateText }),
  Schema.Struct({ kind: Schema.Literal("first"), at: PositionSchema, index: Count }),
  Schema.Struct({ kind: Schema.Literal("save"), trace: Count, file: Schema.String }),
]);
export type DebugRequest = typeof DebugRequest.Type;
