import type { ItfValue } from "../../../traces/format/itf.ts";
import type { ActionOf, ObservedState, SpecTypes } from "../../../traces/recorder/specTypes.ts";

// The types of a driver file (docs/reference/drivers.md). The engine passes values in the ITF encoding that traces use,
// and accepts that encoding or a JavaScript Set, Map or bigint. `Spec` is the type that
// `tla-conformance types` generates.

/**
 * Values by variable or parameter name. The object is frozen. An integer from 2^53 on is a bigint, which only the
 * generated types declare, so that drivers for small numbers need not handle it.
 */
export type PlainState = Readonly<Record<string, ItfValue>>;

interface AnySpec {
  readonly actions: { readonly [action: string]: PlainState };
  readonly variables: PlainState;
}

/** A step that the implementation is asked to take. */
export type PlainStep<Spec extends SpecTypes = AnySpec> = {
  readonly [Action in ActionOf<Spec>]: {
    readonly action: Action;
    readonly args: Spec["actions"][Action];
    /** The values that the action chooses with its own quantifiers. Absent if it has none, or is disabled. */
    readonly choices?: PlainState;
    readonly before: Spec["variables"];
    /** The expected next state, or null if the step is disabled and the implementation must reject it. */
    readonly after: Spec["variables"] | null;
  };
}[ActionOf<Spec>];

/** A step that was performed. `action` and `args` default to those of the requested step. */
export interface PlainTaken {
  readonly action?: string;
  readonly args?: Readonly<Record<string, unknown>>;
}

export interface PlainDeviation {
  readonly id: string;
  readonly reason: string;
  readonly where: string;
  /**
   * An action without which the deviation cannot occur. The deviation need not occur in a model without that
   * action.
   */
  readonly needs?: string;
  readonly matches: (difference: {
    readonly step: PlainStep;
    readonly expected: PlainState;
    readonly actual: PlainState | null;
  }) => boolean;
  readonly allows?: (disabled: { readonly step: PlainStep; readonly actual: PlainState }) => boolean;
}

interface DriverDeclarations {
  /** The actions for which the implementation picks one of the outcomes that the spec allows. */
  readonly chooses?: readonly string[];
  /** Returns whether a disabled step may be accepted, provided that it changes no compared variable. */
  readonly ignores?: (action: string, args: PlainState) => boolean;
  /** Returns the reason why the implementation may take a disabled step, or null if it may not. */
  readonly exempt?: (action: string, args: PlainState, state: PlainState) => string | null;
  readonly deviations?: readonly PlainDeviation[];
}

/**
 * A driver for an implementation with immutable states. No function may modify the world that it receives.
 */
export interface PlainDriver<World, Spec extends SpecTypes = AnySpec> extends DriverDeclarations {
  readonly kind?: "immutable";
  readonly initial: (state: Spec["variables"]) => World;
  /**
   * Returns the world after the step, or the reason for rejecting it. Provide either `perform` or `outcomes`.
   */
  readonly perform?: (
    world: World,
    step: PlainStep<Spec>,
  ) => (PlainTaken & { readonly world: World }) | string;
  /** Returns every possible result of the step, for a nondeterministic implementation. */
  readonly outcomes?: (
    world: World,
    step: PlainStep<Spec>,
  ) => readonly ((PlainTaken & { readonly world: World }) | string)[];
  readonly project: (world: World) => ObservedState<Spec>;
  readonly load?: (state: Spec["variables"]) => World;
}

/**
 * A driver for a single system with mutable state, which is restarted for every test path. Its functions may
 * be asynchronous.
 */
export interface StatefulDriver<Spec extends SpecTypes = AnySpec> extends DriverDeclarations {
  readonly kind: "stateful";
  /** The timeout for an asynchronous function, in milliseconds (default: 10,000). */
  readonly timeout?: number;
  /** Resets the system to an initial state. */
  readonly start: (state: Spec["variables"]) => void | Promise<void>;
  /**
   * Returns true (or the action actually performed) if the step was taken, or the reason for rejecting it.
   */
  readonly perform: (step: PlainStep<Spec>) => PerformResult | Promise<PerformResult>;
  readonly project: () => ObservedState<Spec> | Promise<ObservedState<Spec>>;
  /** Puts the system into any given state of the spec. */
  readonly load?: (state: Spec["variables"]) => void | Promise<void>;
  /** Called at the end of the replay, and before the driver is reloaded. */
  readonly stop?: () => void | Promise<void>;
}

type PerformResult = PlainTaken | true | string;
