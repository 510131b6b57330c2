import type { BranchPlace } from "../../../check/result/coverageReport.ts";

/**
 * Notable findings about a state graph; key `checks` of `tla-conformance graph`. They cover the explored states only: where
 * `unexplored` is not 0, what "never" happens may still happen elsewhere.
 */
export interface ChecksReport {
  /** False when some states were not explored: "never", "stuck" and "closed" are then inconclusive. */
  readonly conclusive: boolean;
  /** States whose steps are not known. */
  readonly unexplored: number;
  /** Actions of Next that no edge takes. */
  readonly deadActions: readonly NeverTaken[];
  /** Actions with arguments that no edge takes, although the action is taken with others. */
  readonly deadLabels: readonly NeverTaken[];
  readonly branches: BranchesReport;
  readonly deadEnds: DeadEnds;
  readonly components: ComponentsReport;
}

export interface NeverTaken {
  /** `RequestVote`, or `RequestVote(i = S1, j = S2)`. */
  readonly name: string;
  /** "never", or only in steps that leave the model's constraint, which are not edges. */
  readonly enabled: "never" | "outside";
}

/** Ways through `\/`, IF and CASE in actions; an action without choices has one. */
export interface BranchesReport {
  /** "inconclusive": TLC did not finish, or part of the graph is not explored; "skipped": not requested. */
  readonly verdict: "known" | "inconclusive" | "skipped";
  readonly total: number;
  readonly taken: number;
  /** Includes the branches of actions that are never taken at all. */
  readonly dead: readonly DeadBranch[];
  /** Taken only by steps that lead out of the constraint. */
  readonly outside: readonly NamedBranch[];
  /** What could not be distinguished or counted, and why. */
  readonly notes: readonly string[];
}

export interface NamedBranch {
  readonly action: string;
  readonly at: BranchPlace;
  /** Where the enclosing operators are called, outermost first; absent in the action itself. */
  readonly calls?: readonly BranchPlace[];
  /** The comment before it, or its first line. */
  readonly text: string;
}

export interface DeadBranch extends NamedBranch {
  /** Null when all its conjuncts held: what Next adds to the action forbids it. Null and `held` empty: unknown. */
  readonly blocked: Blocked | null;
  /** The conjuncts before the one that blocks, in the order of evaluation. */
  readonly held: readonly CountedConjunct[];
}

export interface Conjunct {
  readonly conjunct: string;
  readonly at: BranchPlace;
}

export interface CountedConjunct extends Conjunct {
  /** How often it held together with all before it, rounded down to a power of two. */
  readonly times: number;
}

/** The first conjunct that never held where all before it did. */
export interface Blocked extends Conjunct {
  /**
   * "guard": a condition; "step": it constrains the next state, with a second value for a variable, say; "choice":
   * there is no value to choose; "entry": the condition of that way of an IF or CASE, or of the action where Next
   * applies it, never held.
   */
  readonly kind: "guard" | "step" | "choice" | "entry";
  /** How often all before it held, rounded down to a power of two. */
  readonly tried: number;
  /** Variables whose next value it sets although earlier conjuncts already do. */
  readonly again: readonly (Conjunct & { readonly variable: string })[];
}

export interface DeadEnds {
  /** No step at all. */
  readonly stuck: FoundStates;
  /** Only steps that change nothing. */
  readonly loopsOnly: FoundStates;
  /** Only steps that leave the constraint, and perhaps some that change nothing. */
  readonly leaving: FoundStates;
}

export interface FoundStates {
  readonly states: number;
  /** One of those nearest to an initial state. */
  readonly nearest: NearestState | null;
}

export interface NearestState {
  readonly state: number;
  /** Actions with arguments, from an initial state. */
  readonly path: readonly string[];
  /** By variable, as TLA+ text. */
  readonly values: Readonly<Record<string, string>>;
}

/** Strongly connected components: states that lead to one another. */
export interface ComponentsReport {
  readonly count: number;
  readonly largest: number;
  /** How many there are of each size, largest first. */
  readonly sizes: readonly { readonly size: number; readonly components: number }[];
  /** Those that no edge leaves. */
  readonly closed: {
    readonly components: number;
    readonly states: number;
    readonly largest: number;
    /** How many of these have steps that leave the constraint. */
    readonly leaving: number;
    readonly nearest: NearestState | null;
  };
  /** States from which an initial state can be reached. */
  readonly returning: {
    readonly states: number;
    readonly all: boolean;
    readonly nearestWithout: NearestState | null;
  };
}
