import type { Problem } from "../../../traces/problem.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import type {
  InconclusiveCause,
  Divergence,
  SearchReport,
  StuckReport,
  BlockedEvent,
  PendingObligation,
  UnmetObligations,
} from "../checkReport.ts";
import type { Segment } from "../convert/composition.ts";
import type { SilentCycle, SilentStep } from "../matcher/silentSteps.ts";
import type { MergedRefutation } from "./mergedRefutation.ts";
import type { LazyState, State } from "./states.ts";
import type { WitnessStep } from "./witness.ts";

/** A reason why a search proves nothing about a run. `classifyFinding` turns it into an inconclusive verdict. */
export interface InconclusiveReason {
  readonly cause: InconclusiveCause;
  readonly reason: string;
}

/** The result of the search for a run, or for one segment of a long trace. */
export interface SegmentResult {
  /** The segment that was passed to the search. */
  readonly input: Segment;
  /**
   * The segment with its events in the order that the search found. The first `matched` steps match the spec.
   */
  readonly trace: Segment;
  /** The number of matched steps, or -1 if there is no initial state. */
  readonly matched: number;
  /**
   * How the search ended:
   * - `accepted`: it found a witness.
   * - `rejected`: it completed without a witness, possibly within a bound on silent steps (see
   *   `hitSilentBound`).
   * - `unknown`: see `doubt`.
   */
  readonly outcome: "accepted" | "rejected" | "unknown";
  /** Whether the default bound on silent steps hid any states from the search. */
  readonly hitSilentBound: boolean;
  /** Whether `finalStates` lacks the states after silent steps that the next segment can take instead. */
  readonly hasPostponed?: true | undefined;
  /** Whether a witness may need silent steps that an earlier segment has postponed to happen in that segment. */
  readonly needsEarlySteps?: true | undefined;
  /** With `everyOrder`, whether the next step is disabled in some state that this interleaving leads to. */
  readonly hasMismatchingInterleaving?: boolean;
  /** Whether the logged start is an initial state of the spec, so that nothing is assumed. */
  readonly isStartInitial?: boolean;
  /** Describes an event that is missing from all logs and that might make the rejected run match. */
  readonly missingEvent?: string;
  /**
   * Why the outcome is `unknown`. If it is `accepted`, why an obligation that the user enforces could not be
   * checked.
   */
  readonly doubt?: InconclusiveReason | undefined;
  /** The error if TLC could not evaluate a step, with the number of that step in `trace`, starting at 1. */
  readonly evaluationError?: EvaluationError & { readonly event: number };
  readonly search: Omit<SearchReport, "decidedBy">;
  readonly searchSeconds?: number | undefined;

  /**
   * For each event of `trace`, its index in the input and, if it is indeterminate, whether it takes effect.
   */
  readonly order: readonly OrderedEvent[];
  readonly silent: readonly SilentStep[];
  readonly cycles: readonly SilentCycle[];
  /** The number of matched events that name no action and can be stuttering steps. */
  readonly stuttering: number;
  /** Whether every event can be a stuttering step. */
  readonly canAllStutter: boolean;
  /** All states in which the segment can end. Only computed if the trace continues. */
  readonly finalStates: readonly State[];
  /** The matching behaviour, if requested. It is empty if a state is too large to list. */
  readonly witness?: readonly WitnessStep[];
  /** An order of logged names in which plain TLC makes the same choices as the matched steps, as far as possible. */
  readonly nameOrder?: readonly string[];
  /** The branches of the spec that the matched steps take, if requested. */
  readonly branches?: readonly EventBranches[];
  /** The warning (INC071) that lists the unlogged values, if they made the search slow. */
  readonly slowSearchWarning?: Problem;

  /** Set if no witness was found that keeps the operations of each node in order. */
  readonly swapped?: SwappedOperations | undefined;
  /** Set if the segment is accepted, but another interleaving that its logs allow is not. */
  readonly dependsOnOrder?: true;

  /** The obligations that are pending after the last event. */
  readonly pending?: readonly PendingObligation[];
  /** The reasons why `pending` may be incomplete. */
  readonly untracked?: readonly string[];
  /** Set if the segment is rejected only because of its obligations. */
  readonly unmet?: UnmetObligations;

  /** The properties that rule out the first unmatched step. */
  readonly blockingProperties: readonly string[];
  /** The properties that ruled out any step during the search. */
  readonly violated?: readonly string[];
  /**
   * The states before the first unmatched step. `count` is their total number; if it
   * is very large, `states` is a sample.
   */
  readonly frontier?: {
    readonly count: number;
    readonly states: readonly LazyState[];
    /** Whether the states have been reached with TLC's own open choices, which they do not record. */
    readonly hasOmittedChoices?: boolean;
    /** Whether the search has followed a clock to the event, so that the states are those after the silent steps. */
    readonly hasSilentSteps?: boolean;
  };
  /** The states after a shorter prefix, from which the search for suggested corrections starts. */
  readonly prefixStates?: { readonly matched: number; readonly states: readonly LazyState[] };
  /**
   * For each other candidate next event that is not enabled, a function that returns this result with that
   * event next.
   */
  readonly alternatives?: readonly (() => SegmentResult)[];
  /** The next events of the other processes that are waiting for an unmatched event. */
  readonly waitingEvents?: readonly BlockedEvent[];
  /** Set if the search was stopped after it had found an initial state. */
  readonly stuck?: StuckReport | undefined;
  /** Set if the search has refuted one partition of the run. */
  readonly partition?: RefutedPartition | undefined;
  /** Set if value merging has refuted the history. */
  readonly merged?: MergedRefutation;
  readonly explanation?: Explanation;
}

/** Events are identified by their index in the input. */
export interface RefutedPartition {
  readonly events: readonly number[];
  /** For each of these, its direct predecessors in the other processes of the partition. */
  readonly predecessors: readonly (readonly number[])[];
}

/** Two events of one node that a witness has swapped. */
export interface SwappedOperations {
  readonly node: string;
  /** When the first ends and the second begins. Absent if the pass depends on a step without a time. */
  readonly time?: number;
  readonly first: { readonly file?: string; readonly line: number };
  readonly second: SwappedOperations["first"];
  /** False if the search for a witness without such a swap did not run to its end. */
  readonly isNeeded: boolean;
}

/** The branch numbers of one step on the path. */
export interface EventBranches {
  /** The branches that the path takes. Empty for a step that is not an action. */
  readonly taken: readonly number[];
  /** All branches that the step can take from any matching state that the search visited. */
  readonly possible: readonly number[];
  /** Whether this is a silent step before the next event, instead of an event. */
  readonly silent?: boolean;
  /** How often the silent step is taken in a row, if more than once. */
  readonly times?: number;
}

export interface OrderedEvent {
  readonly index: number;
  readonly tookEffect?: boolean;
}

export interface Explanation {
  /** The divergence, or null if TLC found no reason why the event is not allowed. */
  readonly divergence: Divergence | null;
  /** Whether exceeding the bound on silent steps would reach further states before the event. */
  readonly boundReached: boolean;
  /** Whether TLC evaluated all queries. */
  readonly isComplete: boolean;
  /** The reason why no likely cause could be determined, if one was requested. */
  readonly likelyCauseFailure?: string;
  /** The next events of the other processes, with the reasons why they are not allowed either. */
  readonly waiting?: readonly BlockedEvent[];
}

export interface BatchResult {
  readonly results: readonly SegmentResult[];
  /**
   * The segments that took too much time or memory in a shared TLC run. Each gets its own TLC run after all
   * the others.
   */
  readonly deferred: readonly Segment[];
  /** The number of TLC runs. */
  readonly runs: number;
  readonly problems: readonly Problem[];
}
