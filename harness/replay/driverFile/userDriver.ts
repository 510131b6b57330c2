import type { ItfValue } from "../../../traces/itf.ts";
import type { ActionOf, Shown, SpecTypes } from "../../../traces/specTypes.ts";

// The types of a driver file (docs/replay.md). Values are plain: the engine passes the ITF encoding of traces, and
// accepts that or a Set, a Map or a bigint of JavaScript. `Spec` is what `tla-conformance types` has written.

/** Variable, parameter -> value. Frozen; not to be changed. */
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
    readonly before: Spec["variables"];
    /** Null when the spec has no such step in this state: the implementation must refuse it. */
    readonly after: Spec["variables"] | null;
  };
}[ActionOf<Spec>];

/** A step that was taken; without `action` and `args` it is the requested one. */
export interface PlainTaken {
  readonly action?: string;
  readonly args?: Readonly<Record<string, unknown>>;
}

export interface PlainDeviation {
  readonly id: string;
  readonly reason: string;
  readonly where: string;
  /** The action without which it cannot occur: a model that never takes that one need not show it. */
  readonly needs?: string;
  readonly matches: (difference: {
    readonly step: PlainStep;
    readonly expected: PlainState;
    readonly actual: PlainState | null;
  }) => boolean;
  readonly allows?: (forbidden: { readonly step: PlainStep; readonly actual: PlainState }) => boolean;
}

interface Declared {
  /** Actions whose outcome the implementation chooses itself, among those that the spec allows. */
  readonly chooses?: readonly string[];
  /** Whether a step that the spec forbids may be taken as long as it changes nothing that is compared. */
  readonly ignores?: (action: string, args: PlainState) => boolean;
  /** Why the implementation may take a step that the spec forbids there; null: it may not. */
  readonly exempt?: (action: string, args: PlainState, state: PlainState) => string | null;
  readonly deviations?: readonly PlainDeviation[];
}

/** A driver of an implementation whose states are values: no function changes the world that it gets. */
export interface PlainDriver<World, Spec extends SpecTypes = AnySpec> extends Declared {
  readonly kind?: "immutable";
  readonly initial: (state: Spec["variables"]) => World;
  /** The world after the step, or why it cannot be taken. One of `perform` and `outcomes` is needed. */
  readonly perform?: (
    world: World,
    step: PlainStep<Spec>,
  ) => (PlainTaken & { readonly world: World }) | string;
  /** For random behaviour: everything that the implementation may do. */
  readonly outcomes?: (
    world: World,
    step: PlainStep<Spec>,
  ) => readonly ((PlainTaken & { readonly world: World }) | string)[];
  readonly project: (world: World) => Shown<Spec>;
  readonly load?: (state: Spec["variables"]) => World;
}

/** A driver of a single system that steps change: it is restarted for every path. Its functions may be asynchronous. */
export interface StatefulDriver<Spec extends SpecTypes = AnySpec> extends Declared {
  readonly kind: "stateful";
  /** Milliseconds in which an asynchronous function must answer; default: 10,000. */
  readonly timeout?: number;
  /** Puts the system into an initial state, whatever it was doing. */
  readonly start: (state: Spec["variables"]) => void | Promise<void>;
  /** True, or what was done, when the step was taken; the reason when it was refused. */
  readonly perform: (step: PlainStep<Spec>) => StepAnswer | Promise<StepAnswer>;
  readonly project: () => Shown<Spec> | Promise<Shown<Spec>>;
  /** Puts the system into any state of the spec. */
  readonly load?: (state: Spec["variables"]) => void | Promise<void>;
  /** Called at the end, and before the driver is loaded anew. */
  readonly stop?: () => void | Promise<void>;
}

type StepAnswer = PlainTaken | true | string;
