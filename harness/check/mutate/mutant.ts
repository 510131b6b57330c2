import type { Trace, LocatedEvent } from "../../../traces/format/trace.ts";
import { canonicalText } from "../../../traces/format/jsonValue.ts";

/** The mutation operators, in the order in which reports list them. */
export const OPERATORS = [
  "delete",
  "duplicate",
  "swap",
  "rename",
  "value",
  "argument",
  "drop",
  "misspell",
  "truncate",
  "splice",
] as const;

export type OperatorName = (typeof OPERATORS)[number];

/** An event as it would appear in a file. It is untyped, because a mutant may violate the trace format. */
export type RawEvent = Readonly<Record<string, unknown>>;

/**
 * A possible mutation of a trace: after the first `before` events, the next `removed` events are replaced by
 * the `added` ones.
 */
export interface Edit {
  /** A human-readable description of the change. */
  readonly change: string;
  /** What it means if the mutant survives. It claims nothing but that the mutant conforms. */
  readonly means: string;
  /** The clause that is added if the states of the mutant were computed, and differ from those of the original. */
  readonly ifDifferent?: string | undefined;
  readonly before: number;
  readonly removed: number;
  /** Builds the new events. It is lazy, because most edits are never used. */
  readonly added: () => readonly RawEvent[];
  /** For a splice, the trace whose suffix is appended, and the number of events that precede the suffix. */
  readonly suffix?: { readonly trace: Trace; readonly from: number };
}

/** A trace with one mutation applied. */
export interface Mutant {
  /** A name that is unique within one command, such as `path#operator-3`. */
  readonly name: string;
  readonly original: Trace;
  readonly operator: OperatorName;
  readonly edit: Edit;
  /** The mutated events, renumbered as the trace format requires. */
  readonly events: readonly RawEvent[];
}

export const rawEvents = (events: readonly LocatedEvent[]): readonly RawEvent[] =>
  events.map(({ event }) => event);

/** Returns a key that is equal for traces whose headers set the same constants. */
export const constantsKey = ({ header }: Trace): string => canonicalText(header.constants ?? {});
