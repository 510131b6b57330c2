import type { Verdict } from "../verdict.ts";
import type { Problem } from "../../traces/problem.ts";
import type { SpecFiles } from "../check/checkReport.ts";
import type { CounterexampleStep } from "../spec/model/modelReport.ts";
import type { LeafDifference } from "../spec/value.ts";

/** One reason why a step is a difference. */
export type ReplayWhy =
  /** A leaf of the state after the step; values in TLA+ syntax. */
  | ({ readonly kind: "state" } & LeafDifference)
  /** It did something else, or with other arguments. */
  | {
      readonly kind: "action";
      readonly reason: string;
      readonly expected: string;
      readonly performed: string;
    }
  /** `acted`: it claimed to refuse, but acted. */
  | { readonly kind: "refused"; readonly reason: string; readonly acted?: true }
  /**
   * It took a step that the spec does not have there; `done`: which, if not the requested one; `paths`: what it
   * changed; `failed`: it did not take it, but did not refuse it either.
   */
  | {
      readonly kind: "forbidden";
      readonly reason: string;
      readonly paths: readonly string[];
      readonly done?: string;
      readonly failed?: true;
    }
  /** It threw, ended or did not answer. The first line says which, the others what it printed. */
  | { readonly kind: "failed"; readonly reason: string }
  /** It may do something there that the spec does not allow. */
  | { readonly kind: "outcome"; readonly reason: string }
  /** It violated a property that the spec cannot express, such as one about its timers. */
  | { readonly kind: "promise"; readonly reason: string }
  /** A declared deviation that occurred nowhere. */
  | { readonly kind: "deviation"; readonly reason: string; readonly id: string };

/** One failure, however many paths show it. */
export interface ReplayFailure {
  /** The steps from an initial state up to and including the difference. */
  readonly path: readonly string[];
  /** Position in `path`, from 1; 0 for the initial state and for what belongs to no step. */
  readonly step: number;
  readonly why: readonly ReplayWhy[];
  /** The shortest path found that shows the same, confirmed by following it; null if no such path was found. */
  readonly shortest: readonly string[] | null;
  /** The path was followed on its own, and nothing failed: it takes what happened before the last `start`, or chance. */
  readonly passesAlone?: true;
  /** The spec's states along that path, or along `path`, in the form of a counterexample of TLC. */
  readonly counterexample: readonly CounterexampleStep[];
  /** Edges, forbidden steps and initial states that fail in this way. */
  readonly count: number;
  /** Shortest paths to some of them, at most three, this one first. */
  readonly examples: readonly (readonly string[])[];
  readonly seed: number;
  /** Follows that path and prints every step, or repeats all where it passes alone; null where there is nothing to follow. */
  readonly command: string | null;
}

export interface ReplayedDeviation {
  readonly id: string;
  readonly reason: string;
  readonly where: string;
  /** Edges that it excuses. */
  readonly edges: number;
  /** Forbidden steps that it excuses. */
  readonly pairs: number;
}

/** Results of requesting steps that the spec does not have. */
export interface NegativeReport {
  /** States times labels that the spec does not have there. */
  readonly pairs: number;
  readonly checked: number;
  /** Share of the pairs to request: 1 is all; the seed determines which. */
  readonly rate: number;
  readonly seed: number;
  /** Of those checked: taken, for a reason that the target gives. */
  readonly exempt: Readonly<Record<string, number>>;
  /** Of those checked: taken, and excused by a deviation. */
  readonly excused: number;
  /** Of those checked: taken without any effect, as the target declares. */
  readonly ignored: number;
}

/** Edges that the implementation never takes, because it always chooses another outcome that the spec allows. */
export interface UnobservedReport {
  readonly edges: number;
  /** Of those: of actions whose choice the target leaves to the implementation. */
  readonly chosen: number;
  /** By action. */
  readonly actions: Readonly<Record<string, number>>;
}

/** The JSON document of `tla-conformance replay`. */
export interface ReplayReport {
  readonly command: "replay";
  /** Absent for a graph that was built by hand. */
  readonly spec?: SpecFiles;
  /** `2/5`: only one machine's share of the forbidden steps was requested. */
  readonly shard?: string;
  readonly verdict: Verdict;
  readonly states: number;
  readonly edges: number;
  /** Edges on which the implementation did what the spec says, or what a deviation excuses. */
  readonly edgesCovered: number;
  /** Steps that were not tried, because they leave the constraint of the model. They are not edges. */
  readonly outside?: number;
  /** Actions with arguments from the state. They are not tried with values that the state does not have. */
  readonly fromState?: readonly string[];
  readonly tests: number;
  /** Total steps of all tests. */
  readonly steps: number;
  /** Tests and steps again, as the report of `graph` has them. */
  readonly cover?: { readonly tests: number; readonly steps: number };
  /** Steps requested from the implementation; a common beginning of several tests counts once. */
  readonly performed: number;
  readonly negative: NegativeReport;
  readonly unobserved: UnobservedReport;
  readonly deviations: readonly ReplayedDeviation[];
  /** The first ones; each represents all similar ones. */
  readonly failures: readonly ReplayFailure[];
  /** All failing edges, forbidden steps, initial states and deviations, including similar ones. */
  readonly failuresTotal: number;
  /** Kinds of failures. */
  readonly failureKinds: number;
  /** Edges by action, and how many of them are covered. */
  readonly actions: Readonly<Record<string, { readonly edges: number; readonly covered: number }>>;
  /** Variables that were compared after every step. */
  readonly compared: readonly string[];
  readonly seed: number;
  /** What the verdict does not cover. */
  readonly warnings: readonly Problem[];
  /** Why the graph is incomplete. */
  readonly errors?: readonly Problem[];
  /** For an incomplete graph: the command that explores the rest at random. */
  readonly further?: string;
  /** With `--emit`: the suite's two files. */
  readonly suite?: { readonly files: readonly string[]; readonly bytes: number };
  readonly durationMs: number;
}
