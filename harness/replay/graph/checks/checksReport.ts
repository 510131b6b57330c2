import type { BranchLocation } from "../../../check/coverage/coverageReport.ts";

/**
 * The analysis of a state graph, reported as `checks` by `tla-conformance graph`. It covers only the explored
 * states: if `unexplored` is not 0, something reported as "never" may still happen.
 */
export interface ChecksReport {
  /** False when some states were not explored: "never", "stuck" and "closed" are then inconclusive. */
  readonly conclusive: boolean;
  /** The number of states whose successors are unknown. */
  readonly unexplored: number;
  /** Actions of Next that no edge takes. */
  readonly deadActions: readonly UntakenAction[];
  /**
   * The labels (actions with arguments) that no edge takes, although the action is taken with other
   * arguments.
   */
  readonly deadLabels: readonly UntakenAction[];
  readonly branches: BranchesReport;
  readonly deadEnds: DeadEnds;
  readonly components: ComponentsReport;
}

export interface UntakenAction {
  /** `RequestVote`, or `RequestVote(i = S1, j = S2)`. */
  readonly name: string;
  /** "outside" means enabled only in steps that leave the model's constraint, which are not edges. */
  readonly enabled: "never" | "outside";
}

/**
 * Branch coverage of the `\/`, IF and CASE expressions in actions. An action without any has a single branch.
 */
export interface BranchesReport {
  /** "inconclusive": TLC did not finish, or part of the graph is not explored; "skipped": not requested. */
  readonly verdict: "known" | "inconclusive" | "skipped";
  readonly total: number;
  readonly taken: number;
  /** The branches that are never taken, including those of actions that are never taken. */
  readonly dead: readonly DeadBranch[];
  /** The branches that are taken only by steps that leave the constraint. */
  readonly outside: readonly NamedBranch[];
  /** Explanations of branches that could not be distinguished or counted. */
  readonly notes: readonly string[];
}

export interface NamedBranch {
  readonly action: string;
  readonly at: BranchLocation;
  /** The call sites of the enclosing operators, outermost first. Absent for a branch in the action itself. */
  readonly calls?: readonly BranchLocation[];
  /** The comment above the branch, or its first line. */
  readonly text: string;
}

export interface DeadBranch extends NamedBranch {
  /**
   * The blocking conjunct. Null if all conjuncts held and a condition that Next adds disables the action. If
   * `held` is also empty, the cause is unknown.
   */
  readonly blocked: BlockingConjunct | null;
  /** The conjuncts before the blocking one, in evaluation order. */
  readonly held: readonly CountedConjunct[];
}

export interface Conjunct {
  readonly conjunct: string;
  readonly at: BranchLocation;
}

export interface CountedConjunct extends Conjunct {
  /** How often this conjunct and all earlier ones held, rounded down to a power of two. */
  readonly times: number;
}

/** The first conjunct that never held when all earlier conjuncts did. */
export interface BlockingConjunct extends Conjunct {
  /**
   * The kind of conjunct:
   * - "guard": a condition on the current state.
   * - "step": a constraint on the next state, such as a second value for a variable.
   * - "choice": an existential quantifier with no value to choose.
   * - "entry": the condition of an IF or CASE arm, or the condition under which Next applies the action.
   */
  readonly kind: "guard" | "step" | "choice" | "entry";
  /** How often all earlier conjuncts held, rounded down to a power of two. */
  readonly tried: number;
  /** The variables that this conjunct assigns although an earlier conjunct already does. */
  readonly again: readonly (Conjunct & { readonly variable: string })[];
}

export interface DeadEnds {
  /** Deadlocked states, in which no step is enabled. */
  readonly stuck: StateSummary;
  /** States with only stuttering steps. */
  readonly loopsOnly: StateSummary;
  /** States whose steps all leave the constraint, apart from any stuttering steps. */
  readonly leaving: StateSummary;
}

export interface StateSummary {
  readonly states: number;
  /** One of the states closest to an initial state. */
  readonly nearest: NearestState | null;
}

export interface NearestState {
  readonly state: number;
  /** The steps from an initial state, as actions with arguments. */
  readonly path: readonly string[];
  /** The value of each variable, in TLA+ syntax. */
  readonly values: Readonly<Record<string, string>>;
}

/** A summary of the strongly connected components. */
export interface ComponentsReport {
  readonly count: number;
  readonly largest: number;
  /** The number of components of each size, largest first. */
  readonly sizes: readonly { readonly size: number; readonly components: number }[];
  /** The terminal (bottom) components, which no edge leaves. */
  readonly closed: {
    readonly components: number;
    readonly states: number;
    readonly largest: number;
    /** The number of closed components with steps that leave the constraint. */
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
