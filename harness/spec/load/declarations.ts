import { memoizeByIdentity } from "../../common/collections.ts";
import type { Acknowledgement } from "../../common/warnings.ts";
import type { Deadline } from "../properties/deadline.ts";
import type { LoadedSpec } from "./loadSpec.ts";

/** A spec that can validate traces. Models, graphs and drivers need only the loaded spec. */
export interface DeclaredSpec extends LoadedSpec {
  readonly declarations: Declarations;
}

/** The user's declarations of how the events of a trace correspond to steps of the spec. */
export interface Declarations {
  /** How logged values are mapped to values that TLC can represent (check/convert/values). */
  readonly values?: Readonly<Record<string, string>> | undefined;
  /** The actions that may occur without an event. */
  readonly silent: readonly string[];
  /** The maximum number of silent steps before one event. If it is absent, a default applies. */
  readonly maxSilent?: number;
  /** The composite events by name, each with its sequence of actions. */
  readonly compose: ReadonlyMap<string, readonly CompositionStep[]>;
  /**
   * The maximum clock skew between processes, in milliseconds. If it is absent, timestamps do not order their
   * events.
   */
  readonly skew?: number | undefined;
  /** Set if `skew` is declared to be unknown, so that the clocks of different logs cannot be compared. */
  readonly isSkewUnknown?: true | undefined;
  /** The zone of the times that `patterns` read without one. */
  readonly timeZone?: string | undefined;
  /** Whose clock gave the times of operations, if `acknowledge` says so. */
  readonly clockOwner?: "file" | "node" | undefined;
  /** TLA+ definitions that extend the spec. */
  readonly definitions?: string;
  /** Whether nothing happens after the last event of a run, so that a pending obligation is never met. */
  readonly complete?: boolean;
  /** The deadlines of liveness properties, by their names in the cfg. */
  readonly deadlines?: Readonly<Record<string, Deadline>>;
  /** The state predicates and actions that some conforming run of a command must reach. */
  readonly mustReach?: readonly string[] | undefined;
  /** Set if the spec is restricted to the behaviours that avoid this predicate or action (avoidance.ts). */
  readonly avoids?: string;
  /** Whether the files in each directory are the logs of a single run. */
  readonly merge?: boolean;
  /** What turns logs into events, if anything does. */
  readonly conversion?: "patterns" | "fromLog" | "fromRun" | undefined;
  /** Set if the variables of a run's Init events replace those of the spec's initial states. */
  readonly start?: "logged";
  /** Whether a function computes the constants or the start of a run from its records. */
  readonly computesSetup?: boolean | undefined;
  /** The constants that are the sets of ids in the events of a run. */
  readonly idConstants?: readonly string[] | undefined;
  /** The warnings that the user accepts. The search does not read them. */
  readonly acknowledge?: readonly Acknowledgement[] | undefined;
}

/** One action in a composite event. */
export interface CompositionStep {
  readonly action: string;
  /** Maps parameters of the action to arguments of the event. By default they are matched by name. */
  readonly args?: Readonly<Record<string, string>>;
  /** If `args` were filled in by name: the picks of the action, which that does not include. */
  readonly omittedPicks?: readonly string[];
  /** The minimum and maximum number of consecutive repetitions. The default is exactly one. */
  readonly times?: readonly [min: number, max: number];
}

/** The default declarations: every event is exactly one step, and every step has an event. */
export const NO_DECLARATIONS: Declarations = { silent: [], compose: new Map() };

/** Returns a spec for which every event is exactly one step, whatever the config file declares. */
export const withoutDeclarations = memoizeByIdentity((spec: LoadedSpec): DeclaredSpec => ({
  ...spec,
  declarations: NO_DECLARATIONS,
}));

/** The default maximum number of silent steps before an event. */
export const DEFAULT_MAX_SILENT = 3;

/** Returns whether all records of a run must be read before its first event can be validated. */
export const needsRunRecords = ({ computesSetup, idConstants }: Declarations = NO_DECLARATIONS): boolean =>
  computesSetup === true || idConstants !== undefined;
