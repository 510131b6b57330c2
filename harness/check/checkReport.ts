import type { ItfValue, LoggedValue } from "../../traces/format/itf.ts";
import type { RecordCounts, SkippedKind, TimelineEntry } from "../../traces/logs/logEvent.ts";
import type { SplitReason } from "../../traces/logs/grouping/splitReason.ts";
import type { Problem } from "../../traces/problem.ts";
import type { Deadline } from "../spec/properties/deadline.ts";
import type { Assignment, FailureSides } from "../common/failureSides.ts";
import type { Verdict } from "../common/verdict.ts";
import type { EvaluationError } from "../spec/generate/evaluationError.ts";
import type { CoverageReport } from "./coverage/coverageReport.ts";

/** The result of `tla-conformance check`, as printed by `--json`. */
export interface CheckReport {
  readonly command: "check";
  /** Null if no trace could be validated. */
  readonly verdict: Verdict | null;
  readonly durationMs: number;
  readonly counts: RunCounts;
  /** The traces that do not conform, grouped by cause. Divergences come first, and then the most frequent causes. */
  readonly causes: readonly CauseReport[];
  /** With `--compact`, only the example of each cause. */
  readonly traces: readonly TraceReport[];
  readonly actions: Readonly<Record<string, ActionCount>>;
  /** The total number of silent steps in all traces. Present only if silent actions are declared. */
  readonly silentSteps?: number;
  /** Present only if some runs come from logs. */
  readonly streaming?: StreamingReport;
  /** Present only if coverage was requested. */
  readonly coverage?: CoverageReport;
  /** Present only if the config file sets `mustReach`. */
  readonly mustReach?: readonly RequirementReport[];
  readonly warnings: readonly Problem[];
  /** The shard that this report covers, such as `2/5`. */
  readonly shard?: string;
  /** Set by `--strict`, which treats warnings as a divergence. */
  readonly strict?: boolean;
  readonly errors: readonly Problem[];
  readonly tlc: { readonly version: string; readonly runs: number };
  readonly spec: SpecFiles;
  /**
   * The command that explains one of these traces, minus the trace's name. Absent in results returned by the
   * API.
   */
  readonly explain?: string;
  readonly runDir: string;
  /** The number of files with and without a cached verdict. Absent if no cache is used. */
  readonly cache?: { readonly hits: number; readonly misses: number };
}

/** The number of traces, in total and by verdict, and the sums of their `events` and `matched`. */
export type RunCounts = Readonly<Record<"traces" | Verdict | "events" | "matched", number>>;

/** The number of runs that were validated while their logs were read, and of those that were searched as a whole. */
export interface StreamingReport {
  readonly streamed: number;
  readonly held: number;
  /** The most frequent reason comes first. A run counts only for the first reason that was found. */
  readonly reasons: readonly HeldRuns[];
}

export type HoldReason =
  | SplitReason
  | "severalLogs"
  | "unordered"
  | "setup"
  | "values"
  | "search"
  | "manyConstants"
  | "impure"
  | "undecided"
  | "fromRun"
  | "smallLog";

/** The runs that were held for the same reason. */
export interface HeldRuns {
  readonly reason: HoldReason;
  readonly count: number;
  /** The `file` of one of the traces. Absent for small logs. */
  readonly example?: string;
  /** Why such a run is held. */
  readonly message: string;
  /** What would avoid it, if anything does. */
  readonly repair?: string;
}

/** Traces that diverge, or are inconclusive, for the same reason. */
export interface CauseReport {
  readonly verdict: Verdict;
  /** The summary of the example's divergence, or the reason why the example is inconclusive. */
  readonly summary: string;
  readonly count: number;
  /** The `file` of the trace that reports explain. */
  readonly example: string;
  /** The `file` of each other trace. With `--compact`, only the first ten. */
  readonly others: readonly string[];
}

/** A state predicate or action that some run must reach. */
export interface RequirementReport {
  readonly name: string;
  /** A conforming run that cannot be matched without reaching it, or null if none was found. */
  readonly reachedBy: string | null;
  /** Why one of the runs may reach it although `reachedBy` is null. */
  readonly undecided?: string;
}

/** The paths of a spec and its cfg file. */
export interface SpecFiles {
  readonly file: string;
  readonly cfg: string;
}

/** The number of events, or steps of composed events, that an action matched. */
export interface ActionCount {
  readonly matched: number;
  /**
   * The number of additional steps that may have happened because a composed event allows optional
   * repetitions.
   */
  readonly optional?: number;
  /** The number of times the action was taken as a silent step. */
  readonly silent?: number;
}

/** The verdict for one trace or run, with its explanation. */
export interface TraceReport {
  /** The run's file or directory, or a short name for a set of files. */
  readonly file: string;
  /** The paths to pass to a command to read this run. Present only if `file` is not a path. */
  readonly files?: readonly string[];
  readonly verdict: Verdict;
  readonly events: number;
  readonly matched: number;
  /** The records of the run's logs. Absent for a trace file, in which every line is an event. */
  readonly records?: RecordCounts;
  readonly divergence?: Divergence;
  /** A change of the config file with which more events match. It is only tried for a few runs of a check. */
  readonly advice?: ConfigAdvice;
  /**
   * Set if the run conforms, but its logs also allow an interleaving that does not match. Only one other interleaving
   * of a few runs is tried, so the absence of this key proves nothing.
   */
  readonly dependsOnOrder?: true;
  /** Set for most of many diverging runs of a large log. The divergence then has only its event, and at most one reason. */
  readonly abridged?: true;
  /**
   * The next event of each other process of a merged run, at the point where no interleaving can continue.
   */
  readonly waiting?: readonly BlockedEvent[];
  /**
   * The properties that the run violates. If `divergence` names none of them, the spec itself also disallows
   * the diverging event.
   */
  readonly broken?: readonly PropertyViolation[];
  /** The `findings` of the config file for the properties that the run violates. Absent if there are none. */
  readonly findings?: readonly { readonly property: string; readonly mayIndicate: readonly string[] }[];
  /** The liveness properties that are pending at the end of a run that does not diverge. Absent if there are none. */
  readonly pending?: {
    readonly obligations: readonly PendingObligation[];
    /** Whether the logs allow other orders of the events, in which other obligations may be pending. */
    readonly hasOtherOrders: boolean;
    /** The reasons why `obligations` may be incomplete. */
    readonly untracked?: readonly string[];
  };
  /** The timeline of the run, as returned by `fromRun` in the config file. */
  readonly story?: readonly TimelineEntry[];
  /** Present only if silent actions are declared. */
  readonly silent?: SilentReport;
  /**
   * The number of matched events that name no action and may be stuttering steps. Absent if there are none.
   */
  readonly stuttering?: number;
  /**
   * The number of indeterminate operations, each of which may or may not have taken effect. Absent if there
   * are none.
   */
  readonly unanswered?: number;
  /** The number of operations, except those that are known to have had no effect. Present with `unanswered`. */
  readonly operations?: number;
  /**
   * Set if all events match, but each is an Init event, a state assertion, an indeterminate operation, or an event
   * without an action that may only repeat the state.
   */
  readonly stepless?: true;
  /** How the search arrived at the verdict. */
  readonly search?: SearchReport;
  /** Why the verdict is inconclusive. `cause` is machine-readable, and `reason` is a message. */
  readonly cause?: InconclusiveCause;
  readonly reason?: string;
  /** If the cause is `doubt`, the code of its warning. */
  readonly doubt?: string;
  /** If the cause is `silent-bound`, `value-mapping`, `ids`, `doubt` or `error`, why the event does not match. */
  readonly mismatch?: Divergence;
  /** Where the search was when it reached a limit or was interrupted. */
  readonly stuck?: StuckReport;
  /** The part of the spec that could not be evaluated, if an evaluation error is the cause. */
  readonly fault?: TraceEvaluationError;
  /**
   * The divergence that the header or `mustReject` expects. Present only for negative traces. `mistake`
   * describes the error in the trace, and `met` is whether the trace diverged as expected. Only `mustReject`
   * sets `file`.
   */
  readonly expected?: {
    readonly file?: string;
    readonly line: number;
    readonly mistake: string;
    readonly met: boolean;
  };
  /** Present for a conforming run if `--witness` is set. */
  readonly witness?: WitnessReport;
}

/** The furthest point of an unfinished search. It is provisional: a state or an order that was not tried may match. */
export interface StuckReport {
  /**
   * The events that may follow the `matched` ones, closest to matching first, and then the next event of each other log.
   * `why` is about a sample of the states there. It is empty if one of them allows the event, or none was examined.
   */
  readonly next: readonly BlockedEvent[];
  /** The number of states that the search had visited when it last reported its counts. */
  readonly states: number;
  /** What accounts for a large share of these states, largest first. */
  readonly multipliers: readonly StateMultiplier[];
  /** The variables in which a sample of the states there differs, those with the most values first. */
  readonly variables?: readonly string[];
}

/** Something that the logs leave open, so that the search has to try alternatives. */
export interface StateMultiplier {
  /** docs/reference/results.md explains each value. */
  readonly kind: "silent" | "choice" | "initial" | "order" | "late" | "indeterminate";
  /** The estimated number of states that are due to it. */
  readonly states: number;
  /** The silent action, or else the action and location of the event that contributes most. */
  readonly action?: string | undefined;
  readonly file?: string | undefined;
  readonly line?: number;
  readonly repair: string;
}

/** A change of the config file that was tried on a diverging run. The divergence may still be a real bug. */
export interface ConfigAdvice {
  /** The keys to set. `silent` includes the actions that are already silent. */
  readonly config: { readonly silent?: readonly string[]; readonly start?: "logged" };
  /**
   * With `start`, where the variables of the first state come from:
   * - `init`: the Init events that the run already has.
   * - `before`: an additional Init event, whose `state` is the `before` of the first event.
   * - `state`: the first event, with Init as its action. The step of that event is then not checked.
   */
  readonly startFrom?: "init" | "before" | "state";
  /** The result of the run with this change. Unless it conforms, more events match than without the change. */
  readonly verdict: Verdict;
  readonly matched: number;
  readonly events: number;
  /** Set if the run is long, and only its first `events` events were tried. */
  readonly isPrefix?: true;
  /** Skipped records that have the name of an action which would become silent. They may be its steps. */
  readonly skipped?: readonly SkippedStep[];
}

export interface SkippedStep extends SkippedKind {
  readonly action: string;
}

/** An instance of a liveness property whose goal has not been reached. */
export interface PendingObligation {
  /** The name of the PROPERTY in the cfg. */
  readonly name: string;
  /** The condition that has to become true, as written in the spec. */
  readonly goal: string;
  /** The values of the quantified symbols, in TLA+ syntax. */
  readonly args: Readonly<Record<string, string>>;
  /** The event since which it is pending, or null if it is pending from the start. */
  readonly since: Omit<EventLocation, "args"> | null;
  readonly deadline?: Deadline;
}

/** The obligations that are not met by their deadline, or by the end of a complete run. */
export interface UnmetObligations {
  readonly by: "deadline" | "end";
  /** Set if the deadline passes after the last event of the run: the record whose time shows that. */
  readonly passedAt?: { readonly file: string; readonly line: number };
  readonly obligations: readonly PendingObligation[];
}

/** The files of a witness. If `reason` is absent, all other keys are present. */
export interface WitnessReport {
  readonly itf?: string;
  /**
   * The module that plain TLC checks. `data` is the module that holds the states, and `cfg` is the cfg file.
   */
  readonly module?: string;
  readonly data?: string;
  readonly cfg?: string;
  /** A POSIX shell command, to be run in the current directory, that checks the module with plain TLC. */
  readonly command?: string;
  /** Present if the witness leaves 32 bits: the jar that `command` puts before TLC, with only exact integers. */
  readonly integerJar?: string;
  /** The claims that TLC's acceptance of the module does not prove. */
  readonly notCovered?: readonly string[];
  /** Present if `values` in the config file replaced or rounded values. It is also one of `notCovered`. */
  readonly mappedValues?: string;
  /** Why no module was generated. */
  readonly reason?: string;
}

export interface SearchReport {
  /** The `exhaustive` mode disables all reductions. */
  readonly mode: "default" | "exhaustive";
  /**
   * `witness` if a matching behaviour was found, or `refutation` if the search finished without finding one.
   * Null if the verdict is inconclusive.
   */
  readonly decidedBy: "witness" | "refutation" | null;
  /**
   * The reductions that pruned part of the search. A refutation relies on their soundness; a witness does
   * not.
   */
  readonly reductions: readonly (
    | "clock-limits"
    | "counting"
    | "eager"
    | "partial-order"
    | "partitioning"
    | "postponement"
    | "projection"
    | "read-only"
    | "relaxation"
    | "subsumption"
    | "symmetry"
    | "value-merging"
  )[];
  /** The number of times the search tried an event, or the silent steps, in some state. */
  readonly moves: number;
}

/** The cause of an inconclusive verdict. docs/reference/results.md explains each value. */
export type InconclusiveCause =
  | "timeout"
  | "memory"
  | "interrupted"
  | "silent-bound"
  | "evaluation"
  | "gap"
  | "doubt"
  | "ids"
  | "impure-spec"
  | "clock-skew"
  | "live-order"
  | "error"
  | "missing-times"
  | "open-initial-state"
  | "open-state"
  | "state-too-large"
  | "tool-failure"
  | "value-mapping";

/** An event of a trace and its location. */
interface EventLocation {
  readonly line: number;
  /** The file that `line` refers to, if it differs from the trace's file, as in a merged trace. */
  readonly file?: string;
  /** The 1-based number of the event in its trace (`seq`). */
  readonly event: number;
  readonly action: string | null;
  readonly args: Readonly<Record<string, ItfValue>>;
  /** Set if the event takes no step, and only asserts the current state. */
  readonly assertion?: true;
}

/**
 * An expression of the spec that TLC could not evaluate in a state reached by the trace, and the event being
 * matched at the time.
 */
export interface TraceEvaluationError extends EvaluationError, EventLocation {}

/** The silent steps on one path to the last matched event. */
export interface SilentReport {
  readonly steps: number;
  /** Whether the bound on silent steps pruned any states before the diverging event. */
  readonly boundReached: boolean;
  /**
   * The first 1000 silent steps. `before` is the number (`seq`) of the event that follows the step, and
   * `line` is that event's line.
   */
  readonly taken: readonly {
    readonly before: number;
    readonly line: number;
    readonly file?: string;
    readonly action: string;
    readonly args: Readonly<Record<string, ItfValue>>;
  }[];
}

/** Where and why a trace is not a behaviour of the spec. Values in text fields are in TLA+ syntax. */
export interface Divergence extends EventLocation {
  /** Absent for a negative trace. */
  readonly sides?: FailureSides | undefined;
  /** Where the closest step assigns the variables that differ. A variable is omitted if that is unknown. */
  readonly assignments?: readonly Assignment[];
  /** Other lines of the file that contribute to the event. */
  readonly also?: readonly number[];
  /** The line of the invocation, if the event is the response of an operation. */
  readonly invoked?: number;
  /** Set if the event logs an initial state that the spec does not allow. */
  readonly initial?: true;
  /** Set if the state that the event logs before its step differs from the spec's state. */
  readonly before?: true;
  /** For a history, the operations that cannot be ordered. Absent if they were not found within the time limit. */
  readonly anomaly?: Anomaly;
  /**
   * Set if the history was refuted with all values merged except `values`, which are in TLA+ syntax. Unless
   * `isReached`, the search stopped before it had ordered the earlier operations, so there are no reasons or states.
   */
  readonly merged?: { readonly values: readonly string[]; readonly isReached: boolean };
  /** Set if the event matches, but a deadline has passed at this event, or the run must not end with it. */
  readonly unmet?: UnmetObligations;
  /** The step of a composed event that did not match. `action` and `args` then describe that step. */
  readonly part?: EventPart;
  /** The bound on silent steps before each event. Present only if silent actions are declared. */
  readonly silent?: { readonly max: number; readonly boundReached: boolean };
  /** The states that match the trace up to the event, each as a map from variable to value. */
  readonly frontier: readonly Readonly<Record<string, string>>[];
  /** The total number of frontier states. `frontier` lists only the first few. */
  readonly frontierStates: number;
  /** The reasons for the divergence, nearest miss first. */
  readonly why: readonly DivergenceReason[];
  /**
   * Set if an order was found in which the event comes earlier, and more of its conditions hold. `summary`, `sides`
   * and `looksLike` then describe that order.
   */
  readonly earlier?: EarlierReasons;
  /** Why no silent steps lead to a state in which the event matches. Absent if nothing was found. */
  readonly silentObstacles?: readonly SilentObstacle[] | undefined;
  /** The steps that were enabled instead, excluding those that would violate a property in the cfg. */
  readonly enabled: readonly EnabledAction[];
  /** The steps that the spec allows but that would violate a property. Absent if there are none. */
  readonly forbidden?: readonly ForbiddenAction[];
  /** The parts of this explanation that are incomplete, and why. Absent if it is complete. */
  readonly incomplete?: readonly IncompletePart[];
  /**
   * The strings in `args`, here and in `enabled` and `forbidden`, that are model values. Absent if there are
   * none.
   */
  readonly modelValues?: readonly string[];
  /** Suggested corrections of the trace, most likely first. Absent if none were tried. */
  readonly looksLike?: readonly LikelyCause[];
  readonly summary: string;
  /** The constants whose values in the cfg exclude a value that the event logs. */
  readonly limitingConstants?: readonly string[];
  /** The sets of `"ids"`, with their first members, from which the action chooses an argument that is not logged. */
  readonly unloggedIds?: readonly {
    readonly constant: string;
    readonly set: string;
    readonly argument: string;
  }[];
  /** Names a logged value whose type is not the spec's, such as "3" for 3, and says how to correct it. */
  readonly typeHint?: string;
}

/** A small set of operations that shows why a history is not linearizable. */
export interface Anomaly {
  /** The conflicting operations, and a few related ones. */
  readonly operations: readonly AnomalyOperation[];
  /**
   * The number of other operations that were taken as recorded. The conflict holds whether or not any of the
   * remaining operations took effect.
   */
  readonly assumed: number;
  /** The strings in the operations that are model values. */
  readonly modelValues: readonly string[];
}

/** An operation of an anomaly. It refers to the others by their `event`. */
export interface AnomalyOperation extends EventLocation, Pick<Divergence, "also"> {
  readonly node?: string;
  /** The node of a `cluster()` to which this client was assigned. */
  readonly server?: string;
  readonly before?: Readonly<Record<string, LoggedValue>>;
  readonly state?: Readonly<Record<string, LoggedValue>>;
  /** Whether the operation is part of the conflict: without it, the other conflicting operations have a valid order. */
  readonly conflicts: boolean;
  /** The operations that happen before this one, as their times, their process or their references show. */
  readonly after: readonly number[];
  /** The conflicting operations that need the state which this operation produces. */
  readonly enables: readonly number[];
  /** Why the operation cannot follow `event`, which is normally the last of the other conflicting operations. */
  readonly blockedAfter?: { readonly event: number; readonly why: DivergenceReason };
  /** The values in the operation's arguments in which the diverging event differs from the spec, in TLA+ syntax. */
  readonly values?: readonly string[];
  readonly indeterminate?: true;
}

/** A property that a run violates, and the location of the first event that violates it. */
export interface PropertyViolation {
  readonly name: string;
  readonly line: number;
  readonly file?: string;
}

/** The next event of a blocked process. */
export interface BlockedEvent extends Omit<EventLocation, "event">, Pick<Divergence, "modelValues" | "why"> {
  /** An event of another process that must happen first and did not match either. */
  readonly after?: { readonly line: number; readonly file?: string };
}

/**
 * Identifies a step within a composed event. `step` is 1-based, and `times` is the declared range of
 * repetitions.
 */
export interface EventPart {
  readonly event: string;
  readonly step: number;
  readonly of: number;
  readonly times?: readonly [min: number, max: number];
}

/** A likely cause of a divergence: a correction of the trace that lets more events match. */
export interface LikelyCause {
  /**
   * The kind of error in the trace:
   * - `missing`: an event is missing before this event.
   * - `extra`: this event should not be in the trace.
   * - `early`, `late`: this event should come later, or earlier.
   * - `argument`, `action`, `value`: this event has the wrong arguments, action, or state or predicates.
   */
  readonly kind: "missing" | "extra" | "early" | "late" | "argument" | "action" | "value";
  /** The number of the event in its trace (`seq`). */
  readonly event: number;
  readonly line: number;
  /** The file that `line` refers to, if it differs from the trace's file, as in a merged trace. */
  readonly file?: string;
  readonly text: string;
  /** The action of the missing event, or of the event that should replace this one. */
  readonly action?: string;
  readonly args?: Readonly<Record<string, ItfValue>>;
  /** Alternative events that would also match. */
  readonly others?: readonly EnabledAction[];
  /**
   * The numbers of other events involved: the swapped event, or other possible positions of a missing event.
   */
  readonly events?: readonly number[];
  /** The logged values that differ from the spec's, each at a path within a variable. */
  readonly leaves?: readonly { readonly path: string; readonly expected: string; readonly logged: string }[];
  /** The number of events after the diverging event that match once the trace is corrected. */
  readonly rest: number;
  /** Whether all remaining events match once the trace is corrected. */
  readonly whole: boolean;
}

/** One of the calls that lead from an action or a property to a false condition. They are listed outermost first. */
export interface OperatorCall {
  readonly expression: string;
  readonly at: { readonly module: string; readonly line: number; readonly column: number };
}

/** Why the diverging event is not allowed either if it precedes a matched event of another process. */
export interface EarlierReasons extends Pick<Divergence, "why"> {
  readonly precedes: Omit<BlockedEvent, "why" | "after">;
}

/** Silent steps that the spec or the config file does not allow before a diverging event. */
export interface SilentObstacle extends Pick<Divergence, "modelValues" | "why"> {
  /**
   * - `condition`: the event would match after the steps, if the conditions in `why` were true.
   * - `bound`: the event would match after the steps, but they exceed `maxSilent` or `times`.
   * - `disabled`: the step changes what the event depends on, but is not enabled. It might not suffice.
   */
  readonly kind: "condition" | "bound" | "disabled";
  /** They may omit arguments. */
  readonly steps: readonly EnabledAction[];
  /** The last event that took the step, or that follows it if it was silent. */
  readonly lastTaken?: { readonly file: string; readonly line: number; readonly isSilent: boolean };
  /** Why no other silent steps enable the first of these steps. */
  readonly silentObstacles?: readonly SilentObstacle[] | undefined;
}

/** A reason for a divergence. Reasons are listed nearest miss first. */
export type DivergenceReason =
  | {
      readonly kind: "guard";
      readonly action: string;
      readonly args: Readonly<Record<string, string>>;
      readonly conjunct: string;
      readonly at: { readonly module: string; readonly line: number; readonly column: number };
      readonly values: Readonly<Record<string, string>>;
      /** The number of preceding conjuncts of the same action instance that hold. */
      readonly held?: number;
      readonly calls?: readonly OperatorCall[];
      readonly comparison?: OperandComparison;
    }
  | {
      readonly kind: "state";
      readonly path: string;
      readonly expected: string;
      readonly logged: string;
      /** The values that other, equally close steps produce instead of `expected`. */
      readonly others?: readonly string[];
      /** Set for a large collection. The other fields then describe its first differing leaf. */
      readonly elements?: ElementDifference;
    }
  | {
      /** A property violation. `name` is the invariant or property in the cfg. */
      readonly kind: "law";
      readonly name: string;
      /** The false conjunct, if known, and whether it applies to the step or to the resulting state. */
      readonly broken?: {
        readonly of: "step" | "state";
        readonly args: Readonly<Record<string, string>>;
        readonly conjunct: string;
        readonly at: { readonly module: string; readonly line: number; readonly column: number };
        readonly values: Readonly<Record<string, string>>;
        readonly calls?: readonly OperatorCall[];
        readonly comparison?: OperandComparison;
      };
    }
  | {
      readonly kind: "disabled";
      readonly action: string;
      readonly message: string;
      /**
       * The location of the set that a parameter ranges over. `values` holds the values of the set and its
       * subexpressions.
       */
      readonly at?: { readonly module: string; readonly line: number; readonly column: number };
      readonly values?: Readonly<Record<string, string>>;
    }
  | { readonly kind: "evaluation"; readonly message: string };

/**
 * The elements in which a logged set, sequence or function differs from the spec's, in TLA+ syntax. An entry
 * of a function or record has the form `key :> value`.
 */
export interface ElementDifference {
  /** The path to the collection, such as `lists[3]`. */
  readonly path: string;
  /** The elements that only the spec's value has. */
  readonly missing: readonly string[];
  /** The elements that only the logged value has. */
  readonly extra: readonly string[];
  /** The elements that both sequences have, but in a different order. */
  readonly moved?: readonly string[];
  /** The first index at which two sequences differ, starting at 1. */
  readonly firstIndex?: number;
}

/** How the two collections in a false `=` or `\subseteq` differ. */
export interface OperandComparison {
  /** The text of the operand that depends only on arguments, or else of the left operand. */
  readonly logged: string;
  /** The text of the other operand. */
  readonly expected: string;
  readonly differences: readonly Difference[];
}

/** The differing elements of a collection, or a single differing value. */
export type Difference =
  ElementDifference | { readonly path: string; readonly expected: string; readonly logged: string };

export interface EnabledAction {
  readonly action: string;
  readonly args: Readonly<Record<string, ItfValue>>;
}

export interface ForbiddenAction extends EnabledAction {
  /** The names of the properties that the step would violate. */
  readonly violates: readonly string[];
}

export interface IncompletePart {
  /**
   * The list that may have missing entries: the frontier states, the false guards, the successor states
   * closest to the logged state, or the enabled steps.
   */
  readonly what: "states" | "guards" | "successors" | "enabled";
  readonly reason: string;
}
