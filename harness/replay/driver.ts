import type { LeafDifference, TlaValue } from "../spec/value.ts";

/** A state of the spec, or the part of one that is compared: variable -> value. */
export type SpecState = ReadonlyMap<string, TlaValue>;

/** An action and its arguments by parameter name. */
export interface SpecAction {
  readonly action: string;
  readonly args: Readonly<Record<string, TlaValue>>;
  /**
   * Parameters whose values the spec takes from the state, as in `\E m \in msgs : Receive(m)`. An implementation need not
   * name them in what it says it did.
   */
  readonly chosen?: readonly string[];
  /** The same for what an action chooses in its own definition. Only a step that the spec has can have such arguments. */
  readonly own?: readonly string[];
}

/** A step that the implementation is asked to take. */
export interface SpecStep extends SpecAction {
  readonly before: SpecState;
  /** Absent when the spec has no such step: the implementation is asked only to refuse. */
  readonly after?: SpecState;
}

/** The step of an edge of the graph. */
export type EdgeStep = SpecStep & { readonly after: SpecState };

/** What a system is asked, one thing after the other: to begin in an initial state, or to take a step. */
export type SystemRequest = { readonly start: SpecState } | { readonly step: SpecStep };

/** What the implementation did; worlds are immutable values, so a refused step costs nothing. */
export type Performed<World> =
  | (SpecAction & {
      readonly kind: "taken";
      readonly world: World;
      /** What it claims, where that is not what it did: "it refused, and changed its state". */
      readonly claims?: string;
      /** Why it may differ from the spec at this step, as the driver says. */
      readonly deviation?: Deviation;
    })
  | { readonly kind: "refused"; readonly reason: string }
  /** It threw, ended or did not answer: a bug, whether the spec has the step or not. */
  | { readonly kind: "failed"; readonly reason: string };

/**
 * Thrown in place of an answer by a driver whose system has failed too often, or that is to stop: what was found before that
 * counts.
 */
export class GivenUp extends Error {}

/** What it did when it did not refuse. */
export type TakenStep<World> = Extract<Performed<World>, { kind: "taken" }>;

/** What a single system did at a step, or why it refused. What it shows then is asked separately. */
export type SystemAnswer =
  Omit<TakenStep<never>, "world" | "claims"> | Extract<Performed<never>, { kind: "refused" }>;

/** How the engine drives one implementation through the states of one spec. */
export interface ReplayDriver<World> {
  /** The implementation as it starts, for an initial state of the spec. */
  readonly initial: (state: SpecState) => World;
  readonly perform: (world: World, step: SpecStep) => Performed<World>;
  /**
   * For random behaviour, in place of `perform`: everything that the implementation may do. The spec must allow each
   * outcome there under that label, and an edge is taken when one of them leads to its target.
   */
  readonly outcomes?: (world: World, step: SpecStep) => readonly Performed<World>[];
  /**
   * Actions whose outcome is the implementation's own choice: it need not show every one that the spec allows. Their
   * edges that it never takes are counted; those of other actions leave the verdict open.
   */
  readonly chooses?: ReadonlySet<string>;
  /**
   * Gets the next requests in advance, so that a slow connection can send many at once. A difference changes what comes
   * next, except where `isSure` is set.
   */
  readonly foresee?: (requests: () => Iterable<SystemRequest>, isSure?: boolean) => void;
  /** Has the next `initial` begin in a new process or thread, as another command would. */
  readonly renew?: () => void;
  /**
   * For a driver that runs in this process, and so cannot be renewed: stops it for good, and uses a copy that can.
   * Returns null if the driver has no file to load a copy from.
   */
  readonly withCopy?: <R>(use: <Copy>(copy: ReplayDriver<Copy>) => R) => R | null;
  /** After the last step: how the system has failed since it answered, in words; null if it has not. */
  readonly lateFailure?: () => string | null;
  /** The compared variables only, by the mapping that records traces. */
  readonly project: (world: World) => SpecState;
  /** Checks properties that the spec cannot express (on timers, say); returns what is violated, in words. */
  readonly violations?: (world: World) => readonly string[];
  /** A world in a state of the spec; needed where deviations are declared. */
  readonly load?: (state: SpecState) => World;
  readonly deviations: readonly Deviation[];
  /** Whether a step that the spec forbids may be taken as long as it changes nothing that is compared. */
  readonly ignores?: (action: string, args: SpecAction["args"]) => boolean;
  /** Why the implementation may take a step that the spec forbids there (a budget of the model), or null. */
  readonly exempt?: (action: string, args: SpecAction["args"], state: SpecState) => string | null;
}

/** A way in which spec and implementation differ by design. It must occur, or the replay fails. */
export interface Deviation {
  readonly id: string;
  readonly reason: string;
  /** The row of the page that states it. */
  readonly where: string;
  /** The action without which it cannot occur. */
  readonly needs?: string;
  /** Whether it fully explains what was seen on an edge of the graph. */
  readonly matches: (difference: StepDifference) => boolean;
  /** Whether it explains a step that the spec forbids and the implementation took; default: it explains none. */
  readonly allows?: (forbidden: ForbiddenStep) => boolean;
}

/** An edge on which the implementation did not do what the spec says. */
export interface StepDifference {
  readonly step: EdgeStep;
  /** The compared part of the state after the step. */
  readonly expected: SpecState;
  /** What the implementation shows instead; null: it refused. */
  readonly actual: SpecState | null;
  /** What it says it did; null: it refused. */
  readonly performed: SpecAction | null;
  /** Leaf by leaf; path `(action)` when it did something else. Empty only when it refused. */
  readonly differences: readonly LeafDifference[];
}

/** A step that the spec does not have in `step.before`, and the implementation took. */
export interface ForbiddenStep {
  readonly step: SpecStep;
  readonly actual: SpecState;
  /** From the compared part of `step.before` (`expected`) to `actual` (`logged`). */
  readonly changes: readonly LeafDifference[];
}
