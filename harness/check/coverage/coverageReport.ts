/**
 * The actions and branches of a spec that the matched events took. This is the `coverage` key of a check
 * report.
 */
export interface CoverageReport {
  readonly actions: readonly CoveredAction[];
  readonly actionsTaken: number;
  readonly actionsTotal: number;
  readonly branchesTaken: number;
  readonly branchesTotal: number;
  /**
   * The number of matched events that cannot be attributed to a single action, because they matched an
   * unnamed disjunct or one of several actions.
   */
  readonly unattributed: number;
  /** Notes on what could not be distinguished or counted, and why. */
  readonly notes: readonly string[];
}

export interface CoveredAction {
  readonly action: string;
  /** The location of the action's definition. */
  readonly at: BranchLocation;
  /** The last line of the definition. */
  readonly endLine: number;
  /** The number of matched events and silent steps of this action. */
  readonly taken: number;
  /** How many of those were silent steps. Absent if none were. */
  readonly silent?: number;
  /** The action's branches. An action without choices has exactly one. */
  readonly branches: readonly CoveredBranch[];
}

export interface CoveredBranch {
  readonly at: BranchLocation;
  /** The last line of the branch. */
  readonly endLine: number;
  /**
   * The call sites of the enclosing operators, outermost first. Absent for a branch in the action's own
   * definition.
   */
  readonly calls?: readonly BranchLocation[];
  /** The comment before the branch, or its first line. It is extended if another branch has the same text. */
  readonly text: string;
  readonly taken: number;
  /**
   * The number of matched events that could have taken this branch, given the trace up to that event. Never
   * less than `taken`.
   */
  readonly possible: number;
}

export interface BranchLocation {
  readonly module: string;
  readonly line: number;
  readonly column: number;
}
