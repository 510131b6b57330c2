import type { ItfValue } from "../../traces/itf.ts";
import type { StoryLine } from "../../traces/logEvent.ts";
import type { Problem } from "../../traces/problem.ts";
import type { Verdict } from "../verdict.ts";
import type { Fault } from "../spec/fault.ts";
import type { CoverageReport } from "./result/coverageReport.ts";

/** Result of `tla-conformance check`: the JSON document. */
export interface CheckReport {
  readonly command: "check";
  /** Null when no trace could be judged. */
  readonly verdict: Verdict | null;
  readonly durationMs: number;
  readonly traces: readonly TraceReport[];
  readonly actions: Readonly<Record<string, ActionCount>>;
  /** Steps without an event in all traces, if actions are declared silent. */
  readonly silentSteps?: number;
  /** If requested. */
  readonly coverage?: CoverageReport;
  readonly warnings: readonly Problem[];
  /** `2/5`: these are only one machine's share of the traces. */
  readonly shard?: string;
  /** With `--strict` only: warnings count as a divergence. */
  readonly strict?: boolean;
  readonly errors: readonly Problem[];
  readonly tlc: { readonly version: string; readonly runs: number };
  readonly spec: SpecFiles;
  /** The command that explains one of these traces, without its name; absent for a function's result. */
  readonly explain?: string;
  readonly runDir: string;
  /** Files with a cached verdict, and others; absent without a cache. */
  readonly cache?: { readonly hits: number; readonly misses: number };
}

/** The paths of a spec and its configuration. */
export interface SpecFiles {
  readonly file: string;
  readonly cfg: string;
}

/** How many events, or steps of events, an action matched. */
export interface ActionCount {
  readonly matched: number;
  /** Further steps that may have happened, where a declared event allows up to so many of them. */
  readonly optional?: number;
  /** How often it happened without an event. */
  readonly silent?: number;
}

export interface TraceReport {
  /** The file or folder of the run, or a short name for several files. */
  readonly file: string;
  /** What a command must name to read the run, if `file` is no path. */
  readonly files?: readonly string[];
  readonly verdict: Verdict;
  readonly events: number;
  readonly matched: number;
  readonly divergence?: Divergence;
  /** What the other processes of a merged run would have done next, where no order of their events leads further. */
  readonly waiting?: readonly WaitingEvent[];
  /** Properties that the run breaks. If `divergence` names none of them, the spec also forbids the event there. */
  readonly broken?: readonly BrokenLaw[];
  /** What happened, in the words of the project file. */
  readonly story?: readonly StoryLine[];
  /** If actions are declared silent. */
  readonly silent?: SilentReport;
  /** Matched events that name no action and can be stuttering steps; absent when there are none. */
  readonly stuttering?: number;
  /** How many calls never ended: each may have happened or not. Absent if all calls ended. */
  readonly unanswered?: number;
  /** How the search arrived at the verdict. */
  readonly search?: SearchReport;
  /** Why the verdict is inconclusive: for programs, and in words. */
  readonly cause?: Cause;
  readonly reason?: string;
  /** The part of the spec that could not be evaluated, if that is why. */
  readonly fault?: TraceFault;
  /** What the header expects; present in traces that must be rejected. */
  readonly expected?: { readonly line: number; readonly mistake: string; readonly met: boolean };
  /** Of a conforming run, with `--witness`. */
  readonly witness?: WitnessReport;
}

/** The files of a witness. Without `reason`, all other keys are present. */
export interface WitnessReport {
  readonly itf?: string;
  /** The module that plain TLC checks, the module with the states, and the cfg. */
  readonly module?: string;
  readonly data?: string;
  readonly cfg?: string;
  /** Checks the module with plain TLC; a line for a POSIX shell in the current folder. */
  readonly command?: string;
  /** What TLC does not show by accepting the module. */
  readonly notCovered?: readonly string[];
  /** Why there is no module. */
  readonly reason?: string;
}

export interface SearchReport {
  /** `exhaustive` has no reductions. */
  readonly mode: "default" | "exhaustive";
  /** A behaviour that matches, or a search that ran to its end without one. Null if the verdict is inconclusive. */
  readonly decidedBy: "witness" | "refutation" | null;
  /** The reductions that omitted part of the search. A refutation relies on them; a witness does not. */
  readonly reductions: readonly (
    "partial-order" | "partitioning" | "read-only" | "relaxation" | "subsumption" | "symmetry"
  )[];
  /** How often the search tried an event, or the silent steps, in some state. */
  readonly moves: number;
}

/** docs/verdicts.md explains each of them. */
export type Cause =
  | "timeout"
  | "memory"
  | "interrupted"
  | "silent-bound"
  | "evaluation"
  | "gap"
  | "impure-spec"
  | "open-initial-state"
  | "open-state"
  | "state-too-large"
  | "tool-failure";

/** An event of a trace, and where it stands. */
interface EventAt {
  readonly line: number;
  /** The file of `line` if it is not the trace's own, as in a merged trace. */
  readonly file?: string;
  /** Number of the event in its trace, from 1 (`seq`). */
  readonly event: number;
  readonly action: string | null;
  readonly args: Readonly<Record<string, ItfValue>>;
}

/** The part of the spec that has no value in a state that the trace reached, and the event for which TLC needed it. */
export interface TraceFault extends Fault, EventAt {}

/** Steps that no event logs, on one path to the last matched event. */
export interface SilentReport {
  readonly steps: number;
  /** Whether the bound cut off further states before the event that could not happen. */
  readonly boundReached: boolean;
  /** The first 1000. `before`: the number (`seq`) of the event that follows the step; `line` is that event's line. */
  readonly taken: readonly {
    readonly before: number;
    readonly line: number;
    readonly file?: string;
    readonly action: string;
    readonly args: Readonly<Record<string, ItfValue>>;
  }[];
}

/** Where and why a trace is not a behaviour of the spec. Values in text fields are in TLA+ syntax. */
export interface Divergence extends EventAt {
  /** Further lines of the file that tell of the event. */
  readonly also?: readonly number[];
  /** The event gives the initial state, and the spec has a different one. */
  readonly initial?: true;
  /** The event says what the state was before it, and the spec has another one. */
  readonly before?: true;
  /** Which step of a composed event could not happen; `action` and `args` are the step's own. */
  readonly part?: EventPart;
  /** Silent steps that were allowed before each event, if any are declared. */
  readonly silent?: { readonly max: number; readonly boundReached: boolean };
  /** States that match everything before the event: variable -> value. */
  readonly frontier: readonly Readonly<Record<string, string>>[];
  /** Number of frontier states; `frontier` shows the first few. */
  readonly frontierStates: number;
  readonly why: readonly Why[];
  /** Steps that were possible instead, without those that a property of the configuration forbids. */
  readonly enabled: readonly EnabledAction[];
  /** Steps that only properties forbid; absent when there are none. */
  readonly forbidden?: readonly ForbiddenAction[];
  /** What is missing here, and why; absent when nothing is. */
  readonly incomplete?: readonly Incomplete[];
  /** Strings in `args`, here and in `enabled` and `forbidden`, that are model values; absent when there are none. */
  readonly modelValues?: readonly string[];
  /** Edits that would repair the trace, the likeliest first; absent when none were tried. */
  readonly looksLike?: readonly LooksLike[];
  readonly summary: string;
}

/** A property that does not hold in a run, and the event from which on it does not. */
export interface BrokenLaw {
  readonly name: string;
  readonly line: number;
  readonly file?: string;
}

/** The next event of a process that cannot go on. */
export interface WaitingEvent extends Omit<EventAt, "event">, Pick<Divergence, "modelValues" | "why"> {
  /** An event of another process that must come first, and could not happen either. */
  readonly after?: { readonly line: number; readonly file?: string };
}

/** Which step of which composition it is, from 1, and how often it may happen if that is declared. */
export interface EventPart {
  readonly event: string;
  readonly step: number;
  readonly of: number;
  readonly times?: readonly [least: number, most: number];
}

/** A mistake that would explain a divergence: without it the trace matches further. */
export interface LooksLike {
  /**
   * An event is missing before this one (missing); this one should not be there (extra), should come later (early) or
   * earlier (late), should have other arguments, should be another action, or logs a wrong state (value).
   */
  readonly kind: "missing" | "extra" | "early" | "late" | "argument" | "action" | "value";
  /** Number of the event in its trace (`seq`), and its line. */
  readonly event: number;
  readonly line: number;
  readonly text: string;
  /** The missing event, or the one that should be there instead. */
  readonly action?: string;
  readonly args?: Readonly<Record<string, ItfValue>>;
  /** Other events that would fit as well. */
  readonly others?: readonly EnabledAction[];
  /** Other events to which this applies, by number: two that are swapped, or places of a missing event. */
  readonly events?: readonly number[];
  /** What the spec has instead of the logged values. */
  readonly leaves?: readonly { readonly path: string; readonly expected: string; readonly logged: string }[];
  /** Events after the diverging one that then match. */
  readonly rest: number;
  /** Whether these are all the remaining events. */
  readonly whole: boolean;
}

/** One reason, the nearest miss first. */
export type Why =
  | {
      readonly kind: "guard";
      readonly action: string;
      readonly args: Readonly<Record<string, string>>;
      readonly conjunct: string;
      readonly at: { readonly module: string; readonly line: number; readonly column: number };
      readonly values: Readonly<Record<string, string>>;
      /** Conjuncts of the same instance that hold before this one. */
      readonly held?: number;
    }
  | {
      readonly kind: "state";
      readonly path: string;
      readonly expected: string;
      readonly logged: string;
      /** Values that other, equally near steps have instead of `expected`. */
      readonly others?: readonly string[];
    }
  | {
      readonly kind: "law";
      readonly name: string;
      /** The part that is false, if known: of the step, or of the state after it. */
      readonly broken?: {
        readonly of: "step" | "state";
        readonly args: Readonly<Record<string, string>>;
        readonly conjunct: string;
        readonly at: { readonly module: string; readonly line: number; readonly column: number };
        readonly values: Readonly<Record<string, string>>;
      };
    }
  | {
      readonly kind: "disabled";
      readonly action: string;
      readonly message: string;
      /** The set from which a parameter is taken, and its value with those of its parts. */
      readonly at?: { readonly module: string; readonly line: number; readonly column: number };
      readonly values?: Readonly<Record<string, string>>;
    }
  | { readonly kind: "evaluation"; readonly message: string };

export interface EnabledAction {
  readonly action: string;
  readonly args: Readonly<Record<string, ItfValue>>;
}

export interface ForbiddenAction extends EnabledAction {
  /** Names of the properties that it would violate. */
  readonly violates: readonly string[];
}

export interface Incomplete {
  /**
   * Further states that match everything before; conditions that forbid the event; successors that may be nearer to the
   * log; further steps that were possible.
   */
  readonly what: "states" | "guards" | "successors" | "enabled";
  readonly reason: string;
}
