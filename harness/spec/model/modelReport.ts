import type { Problem } from "../../../traces/problem.ts";
import type { Verdict } from "../../common/verdict.ts";

/** The outcome and statistics of model checking one cfg, as they appear in the JSON report. */
export interface ModelResult {
  readonly name: string;
  /** The path of the spec file. */
  readonly spec: string;
  readonly cfg: string;
  readonly verdict: Verdict | null;
  /** Set if the model diverges only because its state counts differ from `figures`. */
  readonly outdated?: true | undefined;
  readonly generated: number;
  readonly distinct: number;
  readonly depth: number;
  readonly actions: Readonly<Record<string, { readonly generated: number; readonly distinct: number }>>;
  /**
   * False if TLC did not count the steps to the end of the search. `actions` is then empty or has only lower bounds.
   * A blob may lack this field.
   */
  readonly actionsKnown?: boolean;
  /** The name of the violated invariant or property, "deadlock", or null. */
  readonly violated: string | null;
  readonly counterexample: readonly CounterexampleStep[];
  /** Set if the states of the counterexample have the fields of the cfg's ALIAS instead of the variables. */
  readonly aliased?: true | undefined;
  /**
   * The 1-based number of the state to which the counterexample loops back, or "stuttering" if it ends by
   * stuttering forever.
   */
  readonly lassoTo?: number | "stuttering";
  /** The saved counterexample, and the command that runs it against the implementation. */
  readonly replay?: { readonly file: string; readonly command: string };
  /** The reason why the verdict is inconclusive, or why the result is not the expected one. */
  readonly reason?: string;
  /** The result that the target expects, unless it expects everything to hold. */
  readonly expectation?: string;
  /** Set if only the states within this many steps of an initial state were checked. */
  readonly maxSteps?: number | undefined;
  /** Absent if the model could not be checked. A blob may lack it too. */
  readonly checked?: ModelChecks | undefined;
  readonly durationMs: number;
}

/** What TLC was asked to check, by the author's names. */
export interface ModelChecks {
  readonly invariants: readonly string[];
  /** The temporal properties, postconditions and predicates under _POSSIBLE. */
  readonly properties: readonly string[];
  readonly deadlock: boolean;
  /** For a Quint spec: the Boolean `val`s of the state that were not checked, and that no action uses. */
  readonly uncheckedVals?: readonly string[] | undefined;
}

export interface CounterexampleStep {
  readonly action: string;
  /** The arguments in TLA+ syntax, by parameter name. Absent if TLC does not report them. */
  readonly args?: Readonly<Record<string, string>>;
  /** The value of each variable, in TLA+ syntax. */
  readonly state: Readonly<Record<string, string>>;
}

/** The report for one or more cfgs. The top-level statistics are those of the first model. */
export interface ModelReport extends ModelResult {
  readonly command: "model";
  readonly models: readonly ModelResult[];
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
  readonly tlc: { readonly version: string; readonly runs: number };
  readonly runDir: string;
}
