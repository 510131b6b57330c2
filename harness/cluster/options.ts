import type { TraceRecorder } from "../../traces/recorder/record.ts";
import type { SpecTypes } from "../../traces/recorder/specTypes.ts";

/** A program and its arguments. No shell is involved. */
export type Command = readonly (string | number)[];

export interface ClusterNode<Port extends string = string> {
  readonly name: string;
  /** The working directory of the node's programs. It survives a restart. */
  readonly dir: string;
  /** The ports on 127.0.0.1 on which the node must listen. Clients connect to these. */
  readonly listen: Readonly<Record<Port, number>>;
  /** The ports to which other nodes must connect: those of the node's proxies, or `listen` in a private network. */
  readonly advertise: Readonly<Record<Port, number>>;
}

export interface Client<Port extends string = string> {
  /** `c1`, `c2` and so on. */
  readonly name: string;
  /** The clients are assigned to the nodes in turn. */
  readonly node: ClusterNode<Port>;
  readonly nodes: readonly ClusterNode<Port>[];
}

export interface OperationContext<
  Port extends string = string,
  Spec extends SpecTypes = SpecTypes,
> extends Client<Port> {
  /** Records the history. A response that arrives after the timeout is ignored. */
  readonly trace: Pick<TraceRecorder<Spec>, "begin">;
  /** A number that no other call in this run has, counting from 1. */
  readonly id: number;
  /** Returns a number from 0 up to 1, which depends only on the seed and the client. */
  readonly random: () => number;
  /** Reports one of the `clientEvents` for the client's node. It is ignored if its operation began before the latest fault. */
  readonly emit: (event: string) => void;
  /** Aborted after `timeout`. */
  readonly signal: AbortSignal;
}

/** The steps of a schedule, separated by newlines or semicolons, or the path of a `.scenario` or `.path.json` file. */
export type ScheduleSource<Port extends string = string> =
  | string
  | readonly string[]
  | ((step: (text: string) => Promise<void>, nodes: readonly ClusterNode<Port>[]) => Promise<void>);

export type RandomFault = "isolate" | "cut" | "delay" | "pause" | "crash";

type OfNode<Port extends string, Value> = (
  node: ClusterNode<Port>,
  nodes: readonly ClusterNode<Port>[],
) => Value;

export interface ClusterOptions<Port extends string = string, Spec extends SpecTypes = SpecTypes> {
  /** The names of the nodes. */
  readonly nodes: readonly string[];
  /** The names of the ports that each node needs. Each is free for TCP and UDP. */
  readonly ports: readonly Port[];
  /**
   * With `private`, each node has a network of its own, and the nodes use each other's `listen` ports. With `proxies`,
   * they must use the `advertise` ports. Default: proxies, unless these cannot tell which node dialed.
   */
  readonly network?: "private" | "proxies";
  /** Prepares a node's directory once. It may return commands, which are run to completion. */
  readonly setup?: OfNode<Port, readonly Command[] | Promise<readonly Command[]>> | OfNode<Port, void>;
  /** Returns the command of a node's server, or several commands, at each start. They must stay in the foreground. */
  readonly command: OfNode<Port, Command | readonly Command[]>;
  /** The exit codes after which a node's program is started again. Any other exit makes the run inconclusive. */
  readonly restartOn?: readonly number[];
  /** Returns further environment variables for a node's programs. An undefined value removes a variable. */
  readonly env?: OfNode<Port, Readonly<Record<string, string | number | undefined>>>;
  /** The user who runs the servers if the tool runs as root, for servers that refuse to run as root. */
  readonly user?: { readonly uid: number; readonly gid: number };
  /**
   * A line that every node logs when it is ready, or a function that is repeated while it throws or returns false or
   * null. By default, the cluster is ready when all ports are open.
   */
  readonly ready?: RegExp | ((nodes: readonly ClusterNode<Port>[]) => unknown);
  /** Patterns for the output of servers and client programs. A schedule can await an event, and aim at its node. */
  readonly events?: Readonly<Record<string, RegExp>>;
  /** The events that `operation` emits. */
  readonly clientEvents?: readonly string[];
  /** Functions that find the node with a role. By default, `leader` is the node of the latest `elected` event. */
  readonly roles?: Readonly<
    Record<string, (nodes: readonly ClusterNode<Port>[]) => RoleHolder | Promise<RoleHolder>>
  >;
  /** The number of concurrent clients. Default: one for each node. */
  readonly clients?: number;
  /** Performs and records one operation. Each client repeats it. If it throws, its operation is indeterminate, but a mistake such as a TypeError makes the run inconclusive. */
  readonly operation?: (client: OperationContext<Port, Spec>) => unknown;
  /** Instead of `operation`, returns the command of a client program, which records to `CONFORMANCE_FOLDER`. */
  readonly client?: (client: Client<Port>) => Command;
  /** Reads the final state after all faults are healed. It is repeated while it throws or returns false or null. */
  readonly finish?: (client: OperationContext<Port, Spec>) => unknown;
  /** Closes the connections of the clients at the end of each run, before the servers are killed. */
  readonly close?: (nodes: readonly ClusterNode<Port>[]) => unknown;
  /** Whether each run keeps the directories of its nodes. By default, only the first run that fails or is inconclusive does. */
  readonly keepData?: boolean;
  /** The time limit for a call of `operation`, `ready` or another function, in milliseconds. Default: 5,000. */
  readonly timeout?: number;
  /** The time limit for `stop` and for each of `steps`, in milliseconds. Default: `timeout`. */
  readonly stepTimeout?: number;
  /** The time limit for a call of `finish`, in milliseconds. Default: `timeout`. */
  readonly finishTimeout?: number;
  /** The time limit for setting up and starting the cluster, and for `finish`, in milliseconds. Default: 60,000. */
  readonly readyTimeout?: number;
  /** The pause between the operations of a client, in milliseconds. Default: 50. */
  readonly pace?: number;
  /** A run in which fewer operations have a response is inconclusive. With 0, the clients only make load, and the run has no history. Default: 10. */
  readonly minOperations?: number;
  /** The schedules to run, by name. */
  readonly schedules?: Readonly<Record<string, ScheduleSource<Port>>>;
  /** The number of runs with a random schedule, or five times as many with `--all`. Default: 0 with `schedules`, otherwise 3. */
  readonly randomRuns?: number;
  /** The faults of random schedules. Without `isolate`, `cut` and `delay`, the nodes need not use the proxies. */
  readonly faults?: readonly RandomFault[];
  /** Further verbs for schedules, written `VERB NODE [ARGUMENT ...]`. */
  readonly steps?: Readonly<
    Record<
      string,
      (node: ClusterNode<Port>, nodes: readonly ClusterNode<Port>[], args: readonly string[]) => unknown
    >
  >;
  /** Converts the actions of a counterexample to steps of a schedule. Other actions are skipped. */
  readonly fromAction?: Readonly<
    Record<string, (args: Readonly<Record<string, string>>) => string | readonly string[]>
  >;
}

type RoleHolder = { readonly name: string } | string | undefined;
