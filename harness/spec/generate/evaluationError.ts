// This type has its own file, without imports, because the browser viewer uses it and the package publishes
// it with all its dependencies. Neither should depend on the code that runs TLC.

/** An error that TLC raised while evaluating an expression of the spec, located in the user's own files. */
export interface EvaluationError {
  /** TLC's error message, on one line. */
  readonly message: string;
  /**
   * Set if an assertion of the spec has failed, if the trace leaves a choice from an infinite set open, or if it has
   * strings in place of model values that the spec compares with other types.
   */
  readonly kind?: "assertion" | "open-choice" | "lost-model-values";
  readonly at?: { readonly module: string; readonly line: number; readonly column: number };
  /** The source text of the expression. `operator` is the operator whose definition contains it. */
  readonly expression?: string;
  readonly operator?: string;
  /** The values of the subexpressions, if they were requested. */
  readonly values?: Readonly<Record<string, string>>;
  /**
   * The values of the spec's variables in the state in which the error occurred, if TLC printed that state.
   */
  readonly state: Readonly<Record<string, string>>;
}
