import type { Fault, Link } from "../../traces/scenario/faults.ts";
import type { CoreTypes, NodeId } from "./core.ts";
import type { Endpoint, World } from "./world.ts";

/** An external command that is applied to the cluster at a scheduled time. */
export type ScriptCommand<T extends CoreTypes = CoreTypes> = Fault | RequestCommand<T> | Macro<T>;

/** A core-specific request to one node or to all nodes. */
export interface RequestCommand<T extends CoreTypes = CoreTypes> {
  readonly kind: "request";
  readonly request: T["request"];
  readonly node?: NodeId;
}

/** A sequence of commands that is computed from the current state of the cluster and executed atomically. */
export interface Macro<T extends CoreTypes = CoreTypes> {
  readonly kind: "macro";
  readonly name: string;
  readonly node: NodeId;
  readonly commands: (world: Pick<World<T>, "nodes" | "crashed" | "states">) => readonly ScriptCommand<T>[];
}

/** The fields of one kind of fault. */
export type FaultFields<Kind extends Fault["kind"]> = Omit<Extract<Fault, { kind: Kind }>, "kind">;

export interface ScriptEntry<T extends CoreTypes = CoreTypes> {
  /** The virtual time in milliseconds. */
  readonly at: number;
  readonly command: ScriptCommand<T>;
}

/** Two nodes, in configuration order or script order. */
export type Pair = readonly [NodeId, NodeId];

/** Returns every unordered pair of nodes. */
export const pairsAmong = (nodes: readonly NodeId[]): readonly Pair[] =>
  nodes.flatMap((first, index) => nodes.slice(index + 1).map((second) => [first, second] as const));

/** Returns the distinct pairs that the directed links belong to. */
export const pairsOf = (links: readonly Link[]): readonly Pair[] => {
  const pairs = links.map(({ from, to }) => [from, to] as const);
  return pairs.filter((pair, index) => pairs.findIndex((candidate) => isSamePair(pair, candidate)) === index);
};

/** Returns both endpoints of a pair's connection. */
export const endpointsOf = ([first, second]: Pair): readonly Endpoint[] => [
  { node: first, peer: second },
  { node: second, peer: first },
];

/** Returns whether two pairs contain the same nodes, in either order. */
export const isSamePair = ([first, second]: Pair, [otherFirst, otherSecond]: Pair): boolean =>
  (first === otherFirst && second === otherSecond) || (first === otherSecond && second === otherFirst);
