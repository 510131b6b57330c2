import type { FailureSides } from "../common/failureSides.ts";
import type { Verdict } from "../common/verdict.ts";
import type { Problem } from "../../traces/problem.ts";
import type { SpecFiles } from "../check/checkReport.ts";
import type { CounterexampleStep } from "../spec/model/modelReport.ts";
import type { LeafDifference } from "../spec/values/value.ts";

/** The innermost line of user code in a stack trace, relative to the current directory. */
export type CrashSite = { readonly file: string; readonly line: number };

/** The parts of the text in `performed` or `done`, with values in TLA+ syntax. A stored report may lack them. */
export interface Substitute {
  readonly action: string;
  readonly args: Readonly<Record<string, string>>;
}

/** One reason why a step counts as a difference. */
export type DifferenceReason =
  /** A leaf of the state differs after the step. Values are in TLA+ syntax. */
  | ({ readonly kind: "state" } & LeafDifference)
  /** The implementation performed a different action, or used different arguments. */
  | {
      readonly kind: "action";
      readonly reason: string;
      readonly expected: string;
      readonly performed: string;
      readonly substitute?: Substitute;
    }
  /** The implementation rejected an enabled step. `acted` is set if it changed its state nevertheless. */
  | { readonly kind: "refused"; readonly reason: string; readonly acted?: true }
  /**
   * The implementation did not reject a disabled step. `done` is the step that it performed, if not the
   * requested one, and `paths` lists the leaves that changed. `failed` is set if it crashed instead.
   */
  | {
      readonly kind: "forbidden";
      readonly reason: string;
      readonly paths: readonly string[];
      readonly done?: string;
      readonly substitute?: Substitute;
      readonly failed?: true;
      readonly at?: CrashSite;
    }
  /** The implementation threw, exited or timed out. The first line says which, and the rest is its output. */
  | {
      readonly kind: "failed";
      readonly reason: string;
      readonly at?: CrashSite;
    }
  /** The implementation has a possible outcome that the spec does not allow. */
  | { readonly kind: "outcome"; readonly reason: string }
  /** The implementation violated a property that the spec cannot express, such as one about its timers. */
  | { readonly kind: "promise"; readonly reason: string }
  /** The implementation matches the spec, but the step or its target violates a property of the cfg. */
  | { readonly kind: "property"; readonly reason: string; readonly name: string }
  /** A known deviation never occurred. */
  | { readonly kind: "deviation"; readonly reason: string; readonly id: string };

/** The start of a definition in a file of the spec. */
export interface DefinitionLocation {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** One failure, which may occur on many paths. */
export interface ReplayFailure {
  /** The steps from an initial state up to and including the difference. */
  readonly path: readonly string[];
  /** The 1-based number of the initial state from which the failure is reproduced. Absent for the first. */
  readonly initial?: number;
  /** The position in `path`, from 1; 0 for the initial state and for a failure that belongs to no step. */
  readonly step: number;
  readonly why: readonly DifferenceReason[];
  /**
   * The definition of the last action of `shortest`, or else of `path`, or of the initial predicate if there is no
   * step. If that action is disabled and the implementation performed another one, it is the definition of the latter.
   * Absent for an unused deviation, and for a graph that was read without its spec.
   */
  readonly location?: DefinitionLocation | undefined;
  readonly sides?: FailureSides | undefined;
  /** The shortest path that was confirmed to reproduce the failure, or null if none was. */
  readonly shortest: readonly string[] | null;
  /**
   * Set if the path passed in isolation. The failure then depends on randomness or on state from before the
   * last `start`.
   */
  readonly passesAlone?: true;
  /** The spec's states along `shortest`, or else along `path`, in the form of a TLC counterexample. */
  readonly counterexample: readonly CounterexampleStep[];
  /** The number of edges, disabled steps and initial states that fail in this way. */
  readonly count: number;
  /** Shortest paths to up to three of these failures, starting with this one. */
  readonly examples: readonly (readonly string[])[];
  readonly seed: number;
  /**
   * The command that replays the path and prints every step, or that repeats the whole replay if the path
   * passes in isolation. Null if there is nothing to replay.
   */
  readonly command: string | null;
}

export interface DeviationReport {
  readonly id: string;
  readonly reason: string;
  readonly where: string;
  /** The number of edges that the deviation excuses. */
  readonly edges: number;
  /** The number of disabled steps that the deviation excuses. */
  readonly pairs: number;
}

/** The results of the negative tests, which request disabled steps. */
export interface NegativeReport {
  /** The number of pairs of a state and a label that is disabled in it. */
  readonly pairs: number;
  readonly checked: number;
  /** The number of tests that failed. Absent for random behaviours. */
  readonly failed?: number;
  /** The fraction of the pairs to test, where 1 is all. The seed determines which are sampled. */
  readonly rate: number;
  readonly seed: number;
  /** The tested steps that were taken, counted by the reason that the driver's `exempt` returned. */
  readonly exempt: Readonly<Record<string, number>>;
  /** The number of tested steps that were taken and are excused by a deviation. */
  readonly excused: number;
  /** The number of tested steps that were accepted without effect, as the driver's `ignores` allows. */
  readonly ignored: number;
}

/** The random walks that follow the cover. No other count in a report includes their steps. */
export interface WalksReport {
  readonly count: number;
  /** The number of requests, including starts and negative tests. */
  readonly steps: number;
  readonly seed: number;
  /** Whether a walk failed. Its failure is the first in `failures`. */
  readonly failed: boolean;
}

/** Edges that the implementation never takes, because it always chooses another outcome that the spec allows. */
export interface UnobservedReport {
  readonly edges: number;
  /** The number of these edges whose action is listed in the driver's `chooses`. */
  readonly chosen: number;
  /** The number of edges by action. */
  readonly actions: Readonly<Record<string, number>>;
}

/** The result of every mode of `tla-conformance replay`. Each mode adds its own statistics. */
export interface ReplayResult {
  readonly command: "replay";
  /** See `decideVerdict`. */
  readonly verdict: Verdict;
  /** The spec's files. Absent for a graph that was not built from a spec. */
  readonly spec?: SpecFiles;
  /** The first failures, each of which represents a group of similar ones. */
  readonly failures: readonly ReplayFailure[];
  /** The number of failures, including similar ones and unused deviations. */
  readonly failuresTotal: number;
  /** Warnings about what the verdict does not cover. */
  readonly warnings: readonly Problem[];
  /** The problems that kept the replay from finishing. */
  readonly errors?: readonly Problem[];
  readonly durationMs: number;
}

/** The JSON document of an exhaustive replay. */
export interface ReplayReport extends ReplayResult {
  /** The shard, such as `2/5`, if only part of the negative tests ran on this machine. */
  readonly shard?: string;
  readonly states: number;
  readonly edges: number;
  /** The number of edges on which the implementation matched the spec or a known deviation. */
  readonly edgesCovered: number;
  /**
   * The number of steps that were not tested because they leave the model's constraint. They are not edges.
   */
  readonly outside?: number;
  /** The actions with state-dependent arguments. They are tested only with values that occur in the state. */
  readonly fromState?: readonly string[];
  readonly tests: number;
  /** The total number of steps in all test paths. */
  readonly steps: number;
  /** A copy of `tests` and `steps`, in the form that the `graph` report uses. */
  readonly cover?: { readonly tests: number; readonly steps: number };
  /**
   * The number of steps requested from the implementation. A common prefix of several test paths counts once.
   */
  readonly performed: number;
  readonly negative: NegativeReport;
  /** Absent if the walks are turned off, or if the cover has found a reproducible failure. */
  readonly walks?: WalksReport;
  readonly unobserved: UnobservedReport;
  readonly deviations: readonly DeviationReport[];
  /** The number of groups of similar failures. */
  readonly failureKinds: number;
  /** For each action, its number of edges and how many of them are covered. */
  readonly actions: Readonly<Record<string, { readonly edges: number; readonly covered: number }>>;
  /** The variables that were compared after every step. */
  readonly compared: readonly string[];
  readonly seed: number;
  /** For an incomplete graph, the command that explores the rest at random. */
  readonly further?: string;
  /** The two files of the suite, if `--emit` was given. */
  readonly suite?: { readonly files: readonly string[]; readonly bytes: number };
}
