import type { Problem } from "../../../traces/problem.ts";
import type { Fault } from "../../spec/fault.ts";
import type { Cause, Divergence, SearchReport, WaitingEvent } from "../checkReport.ts";
import type { Segment } from "../input/composition.ts";
import type { SilentCircle, SilentStep } from "../module/silentSteps.ts";
import type { State } from "./states.ts";
import type { WitnessStep } from "./witness.ts";

/** What the search has found for a run, or for a piece of a long trace. */
export interface SegmentResult {
  /** The segment as it was given. */
  readonly given: Segment;
  /** The segment with its events in the order that was found. The first `matched` steps match. */
  readonly trace: Segment;
  /** -1 if there is no initial state. */
  readonly matched: number;
  /**
   * `accepted`: there is a witness. `rejected`: the search ran to its end without one, though perhaps within a bound on
   * silent steps (`cut`). `failed`: the same, except that TLC could not evaluate the next step. `unknown`: see `cause`.
   */
  readonly ended: "accepted" | "rejected" | "failed" | "unknown";
  /** Whether the default bound on silent steps kept the search from some states. */
  readonly cut: boolean;
  /** With `everyOrder`: the next step is not enabled in some state that this order leads to. */
  readonly isMismatch?: boolean;
  /** What no log has, and may make the run match although it was refuted. */
  readonly lacks?: string;
  readonly cause?: Cause;
  readonly reason?: string;
  /** What TLC could not evaluate, and the number of that step in `trace`, from 1. */
  readonly fault?: Fault & { readonly event: number };
  readonly search: Omit<SearchReport, "decidedBy">;

  /** For each event of `trace`, its index among the given events, and whether it takes effect if it is indeterminate. */
  readonly order: readonly OrderedEvent[];
  readonly silent: readonly SilentStep[];
  readonly circles: readonly SilentCircle[];
  /** How many of the matched events name no action and can be stuttering steps. */
  readonly stuttering: number;
  /** Whether every event can be a stuttering step. */
  readonly idle: boolean;
  /** If the trace continues: all states in which the piece can end. */
  readonly end: readonly State[];
  /** If requested: the behaviour that matches. It is empty if a state is too large to read. */
  readonly witness?: readonly WitnessStep[];
  /** If requested: the branches of the spec that the matched steps take. */
  readonly branches?: readonly EventBranches[];
  /** What the log leaves open (INC071), if that made the search slow. */
  readonly slow?: Problem;

  /** The properties that rule out the first step that does not match. */
  readonly laws: readonly string[];
  /** The properties that ruled out any step of the search. */
  readonly violated?: readonly string[];
  /** The states before that step, as TLC prints them. There are `count`; of very many, these are a sample. */
  readonly frontier?: { readonly count: number; readonly states: readonly string[] };
  /** The states after fewer steps. Repairs start there. */
  readonly earlier?: { readonly matched: number; readonly states: readonly string[] };
  /** For each other event that could be next and is not enabled: the same result with that event next. */
  readonly alternatives?: readonly (() => SegmentResult)[];
  /** The next events of other processes that wait for an unmatched event. */
  readonly behind?: readonly WaitingEvent[];
  readonly explained?: Explanation;
}

/** The branches of one step on the path, by number. */
export interface EventBranches {
  /** Those that the path takes; empty for a step that is not an action. */
  readonly taken: readonly number[];
  /** All branches by which the step leads on from a matching state that the search has visited. */
  readonly possible: readonly number[];
  /** The step is not an event, but a silent step before the next one. */
  readonly silent?: boolean;
}

export interface OrderedEvent {
  readonly index: number;
  readonly happened?: boolean;
}

export interface Explanation {
  /** Null if TLC knows no reason against the event. */
  readonly divergence: Divergence | null;
  /** Whether more silent steps than allowed would lead to further states before the event. */
  readonly boundReached: boolean;
  /** Whether TLC answered all questions. */
  readonly answered: boolean;
  /** Why it is unknown what the trace looks like, if that was requested. */
  readonly untried?: string;
  /** The next events of the other processes, and why they cannot happen either. */
  readonly waiting?: readonly WaitingEvent[];
}

export interface BatchResult {
  readonly followed: readonly SegmentResult[];
  /** Segments that took too much time or memory next to others. Each gets its own run, after all others. */
  readonly aside: readonly Segment[];
  /** How often TLC was started. */
  readonly runs: number;
  readonly problems: readonly Problem[];
}
