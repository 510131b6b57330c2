import { LEDGER_TIMEOUTS_MS } from "../../broker/core.ts";
import type { BrokerOptions } from "../../broker/simulate.ts";
import type { NodeId } from "../../cluster/core.ts";
import { Random } from "../../cluster/prng.ts";
import { serverNames } from "../../cluster/world.ts";
import type { Lsn } from "../../ledger/types.ts";

/** The size and the variant of one simulated cluster. */
export interface Dimensions extends Required<
  Pick<BrokerOptions, "nodes" | "seed" | "partitions" | "repaired" | "losesPower">
> {
  /** The names that clients use. */
  readonly queues: readonly string[];
  /** What each node has on its disk from an earlier life of the cluster. A node without an entry is new. */
  readonly histories: Readonly<Record<NodeId, History>>;
  /** The sequence number to which a serving leader skips, which stands for that many earlier requests. */
  readonly sequence: number;
  /** The number of records for which a process's first ledger file has room, if it is nearly full. */
  readonly room: number | undefined;
  /** Short timeouts expire while a node heals over a slow link. */
  readonly timeouts: typeof LEDGER_TIMEOUTS_MS;
  /** How far a follower may lag when its leader crashes. */
  readonly maxLagMs: number;
}

export interface History {
  readonly lsn: Lsn;
  readonly votedIn: number;
  readonly lease: number;
  readonly queues: readonly string[];
}

export const MAX_NODES = 7;

/** The first numbers that need another digit, or more than a signed 32-bit integer. */
export const BOUNDARIES: readonly number[] = [10, 100, 2 ** 31];

/** These sort differently as text, as numbers and by locale, have more bytes than characters, or name a property. */
export const QUEUES: readonly string[] = [
  "orders",
  "Orders",
  "orders.eu",
  "9",
  "10",
  "größe",
  "注文",
  "__proto__",
];
export const APPS: readonly string[] = ["billing", "audit", "Audit"];

/**
 * Draws the dimensions for a seed. Those with few values take them in turn, so that a few consecutive seeds cover each
 * value, and many seeds each combination.
 */
export const drawDimensions = (seed: number): Dimensions => {
  const random = new Random(seed + 2_000_003);
  const index = Math.abs(seed - 1);
  const nodes = serverNames(1 + (index % MAX_NODES));
  // The variant is a constant of the spec. Two runs of each size have the same one, and so share a run of TLC.
  const variant = nodes.length + Math.floor(index / (2 * MAX_NODES));
  const repaired = variant % 2 === 0;
  const [term, sequence = 0] = [BOUNDARIES[index % 4], BOUNDARIES[index % 3]];
  const queues = QUEUES.filter(() => !random.oneIn(4));
  return {
    nodes,
    seed,
    repaired,
    partitions: [1, 2, 4][variant % 3] ?? 1,
    // Not even the repaired protocol survives power failures.
    losesPower: variant % 8 === 3,
    queues: queues.length === 0 ? QUEUES : queues,
    histories: term === undefined ? {} : drawHistories(random, nodes, [term, sequence], queues),
    sequence: sequence - random.integer(2, 5),
    room: random.oneIn(3) ? random.oneOf([0, 3, 10]) : undefined,
    timeouts: random.oneOf([
      LEDGER_TIMEOUTS_MS,
      { REQUEST: 1000, WATCHDOG: 2500 },
      { REQUEST: 100, WATCHDOG: 250 },
    ]),
    maxLagMs: random.oneOf([20, 300, 3000]),
  };
};

/** Draws logs that end on both sides of a boundary. The further a node lags, the fewer queues it knows. */
const drawHistories = (
  random: Random,
  nodes: readonly NodeId[],
  [termBoundary, sequenceBoundary]: Lsn,
  queues: readonly string[],
): Dimensions["histories"] => {
  const votedIn = termBoundary - random.integer(1, 2);
  const drawHistory = (): History => {
    const lag = random.integer(0, 4);
    // The log of an earlier term may have a higher sequence number.
    const lsn: Lsn = lag === 4 ? [votedIn - 1, sequenceBoundary + 5] : [votedIn, sequenceBoundary + 1 - lag];
    return { lsn, votedIn, lease: termBoundary - 2, queues: queues.slice(lag) };
  };
  return Object.fromEntries(nodes.map((node) => [node, drawHistory()]));
};
