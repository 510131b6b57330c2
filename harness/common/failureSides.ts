/** A line of the spec or of the code that a failure points to. */
export interface SourceLine {
  readonly file: string;
  readonly line: number;
  readonly column?: number | undefined;
  /** What the line has to do with the failure, such as `assigns term` or `implements Vote`. */
  readonly note: string;
  /** Set if the line may be a setting, like `TIMEOUT = 30`. Reports then copy nothing from its file. */
  readonly locationOnly?: true;
}

/** Where to look for the cause of a failure. The most relevant line of each side comes first. */
export interface FailureSides {
  /** The action that was performed. Null for the initial state, and for a step without a name. */
  readonly action: string | null;
  readonly spec: readonly SourceLine[];
  /** Empty if no code is linked to the action, and absent if the code was not searched. */
  readonly code?: readonly SourceLine[] | undefined;
}

type Position = { readonly module: string; readonly line: number; readonly column: number };

/** The formula that gives a variable its value in a step. Positions are in the author's files. */
export interface Assignment {
  readonly variable: string;
  readonly at: Position;
  /** Whether the formula is `UNCHANGED x` or `x' = x`. */
  readonly unchanged: boolean;
  /** The calls that lead from the action to the formula, outermost first. */
  readonly calls: readonly { readonly operator: string; readonly at: Position }[];
  /** The operators, or the expressions of record fields, that compute the differing part of the value. */
  readonly origins?: readonly {
    readonly field?: string | undefined;
    readonly operator?: string | undefined;
    readonly at: Position;
  }[];
}
