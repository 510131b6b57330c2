import type { Range } from "../../traces/scenario/faults.ts";

// The interface between the cluster runtime and the protocol it runs, called a core. A core is a pure state
// machine: time and randomness are inputs.

/** The name of a configured node, such as "S1". */
export type NodeId = string;

/** The types of a core, bundled into one type parameter. */
export interface CoreTypes {
  /** The state of one node. */
  readonly state: unknown;
  /** A message between nodes. It must be serializable as JSON. */
  readonly message: object;
  readonly timer: string;
  /** A core-specific request from an operator or a client. */
  readonly request: { readonly kind: string };
  readonly action: CoreAction;
  readonly output: unknown;
  /**
   * A node's persistent state: its configuration and the data that its processes wrote. It must be
   * serializable as JSON.
   */
  readonly disk: unknown;
}

/** An action, named as in the spec. `i` is the acting node and `j` is the other node. */
export interface CoreAction {
  readonly name: string;
  readonly args: { readonly i: NodeId; readonly j?: NodeId };
}

export type CoreEvent<T extends CoreTypes> =
  | { readonly kind: "start" }
  | { readonly kind: "stop" }
  | { readonly kind: "timer"; readonly timer: T["timer"] }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: T["message"] }
  | { readonly kind: "nodeAvailable" | "nodeUnavailable"; readonly node: NodeId }
  | T["request"];

export interface CoreStep<T extends CoreTypes> {
  readonly state: T["state"];
  /** The action taken, or null if the step had no observable effect. */
  readonly action: T["action"] | null;
  readonly output: T["output"];
}

/** The tasks that a driver performs after a step, in field order. */
export interface Tasks<T extends CoreTypes> {
  /** The timers to cancel, whether or not they are armed. */
  readonly cancelledTimers: readonly T["timer"][];
  /** The timers to arm. A timer that is already armed is restarted. */
  readonly timers: readonly T["timer"][];
  readonly messages: readonly OutgoingMessage<T>[];
  /** Whether the process exits after the messages have been sent. */
  readonly exits?: boolean;
}

export interface OutgoingMessage<T extends CoreTypes> {
  /** The destination: one peer or all other nodes. */
  readonly to: { readonly kind: "all" } | { readonly kind: "node"; readonly node: NodeId };
  readonly message: T["message"];
}

/** The range of how much state can survive when a process ends. The core defines what the numbers mean. */
export interface SurvivalRange extends Range {
  /** A human-readable description, such as "memory ledger leaves S1 term 1 to 3". */
  readonly description: string;
}

export interface TimerConfig {
  /** The delay between arming and firing, in milliseconds. */
  readonly delay: Range;
  /** Whether the timer is re-armed each time it fires. */
  readonly isRecurring: boolean;
}

export const formatDelay = ({ min, max }: Range): string =>
  min === max ? `${min} ms` : `${min} to ${max} ms`;

/** The reason why a message from the network cannot be decoded. */
export type DecodeError = "malformed" | "unknownKind" | "badValue";

/** Whether a server passes a request to its core now, keeps it until the core has room, or refuses it. */
export type Admission = "now" | "later" | { readonly refusal: string };

/** A node's identity and connections when its process starts. */
export interface NodeContext {
  readonly self: NodeId;
  /** All nodes, in configuration order. */
  readonly nodes: readonly NodeId[];
  /** The nodes that are already connected. */
  readonly peers: readonly NodeId[];
}

/** The operations that a cluster requires of a core. A mutant is a core with a different `step`. */
export interface Core<T extends CoreTypes> {
  /** The pure transition function. It also handles events for a node that is not running. */
  readonly step: (
    state: T["state"],
    input: { readonly event: CoreEvent<T>; readonly now: number },
  ) => CoreStep<T>;
  /** Converts the output of a step into driver tasks. The output may already have that form. */
  readonly tasks: (output: T["output"]) => Tasks<T>;
  /** Creates the state of a new process, before its start event. */
  readonly create: (nodeContext: NodeContext, disk: T["disk"]) => T["state"];
  /** Returns how much state could survive if the process ended now. */
  readonly survivalRange: (state: T["state"], disk: T["disk"]) => SurvivalRange;
  /** Returns the disk after a process ends in `state` and the amount `surviving` is persisted. */
  readonly save: (disk: T["disk"], surviving: number, state: T["state"]) => T["disk"];
  readonly timer: (timer: T["timer"], disk: T["disk"]) => TimerConfig;
  /**
   * Reduces the state to what a process reports several times per second. By default the full state is
   * reported.
   */
  readonly summary?: (state: T["state"]) => T["state"];
  /** Applies the limits of a server to a request. By default, every request is handled at once. */
  readonly admit?: (state: T["state"], request: T["request"]) => Admission;
  /** Decodes a JSON message from the network. Never throws. */
  readonly decode: (message: unknown) => T["message"] | DecodeError;
}
