import type { Server } from "node:net";
import type { Gateway } from "./gateway.ts";
import { countTcpSockets, listListeners } from "./procfs.ts";

/**
 * The waits between two looks at a node's ports, for each node of the cluster. They are short while a node starts,
 * because others may try to join it only once.
 */
const [STARTING_POLL_MS, POLL_MS] = [0.5, 3];
const STARTING_MS = 10_000;
/** The same for a search of the machine's table: if the node's number of sockets has changed, and otherwise. */
const [CHANGED_SEARCH_MS, SEARCH_MS] = [10, 100];

/**
 * The sockets that accept connections on behalf of one node, in all other networks. The kernel completes a connection
 * before a program can refuse it, so they listen only while the node itself listens on that port.
 */
export class Entrances {
  readonly #gateway: Pick<Gateway, "pid" | "hasOwnSocketTable">;
  readonly #ports: readonly number[];
  readonly #open: (port: number) => Promise<readonly Server[]>;
  readonly #servers = new Map<number, readonly Server[]>();
  /** The address on which the node listens, for each of its open ports. */
  #addresses: ReadonlyMap<number, string> = new Map();
  #update: Promise<void> | undefined;
  #lastLook = { at: 0, sockets: 0 };
  /** Undefined while the node is down. */
  #timer: NodeJS.Timeout | undefined;

  constructor(
    gateway: Pick<Gateway, "pid" | "hasOwnSocketTable">,
    ports: readonly number[],
    open: (port: number) => Promise<readonly Server[]>,
  ) {
    this.#gateway = gateway;
    this.#ports = ports;
    this.#open = open;
  }

  /** Follows the ports of a node that is about to start. */
  start(nodeCount: number): void {
    const startedAt = performance.now();
    const poll = (): void => {
      const isStarting = this.#isIncomplete && performance.now() - startedAt < STARTING_MS;
      this.#timer = setTimeout(poll, nodeCount * (isStarting ? STARTING_POLL_MS : POLL_MS));
      if (this.#gateway.hasOwnSocketTable || this.#isSearchDue(nodeCount)) void this.refresh();
    };
    clearTimeout(this.#timer);
    poll();
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.refresh();
  }

  /** A node may open a port and tell another node at once. Returns a promise if its message has to wait. */
  beforeSending(): Promise<void> | undefined {
    return this.#gateway.hasOwnSocketTable && this.#isIncomplete ? this.refresh() : this.#update;
  }

  addressOf(port: number): string | undefined {
    return this.#addresses.get(port);
  }

  /** Looks at the node's ports. Returns a promise if sockets have to be opened or closed. */
  refresh(): Promise<void> | undefined {
    const { pid, hasOwnSocketTable } = this.#gateway;
    if (!hasOwnSocketTable) this.#lastLook = { at: performance.now(), sockets: countTcpSockets(pid) };
    const listeners = this.#timer === undefined || this.#ports.length === 0 ? [] : listListeners(pid);
    const previous = this.#addresses;
    this.#addresses = new Map(
      listeners.flatMap(({ localPort, address }) =>
        this.#ports.includes(localPort) ? [[localPort, address]] : [],
      ),
    );
    if (this.#ports.every((port) => previous.has(port) === this.#addresses.has(port))) return this.#update;
    const update: Promise<void> = this.#applyAfter(this.#update).finally(() => {
      if (this.#update === update) this.#update = undefined;
    });
    this.#update = update;
    return update;
  }

  get #isIncomplete(): boolean {
    return this.#addresses.size < this.#ports.length;
  }

  #isSearchDue(nodeCount: number): boolean {
    const ageMs = (performance.now() - this.#lastLook.at) / nodeCount;
    if (ageMs > SEARCH_MS) return true;
    return (
      this.#isIncomplete &&
      ageMs > CHANGED_SEARCH_MS &&
      countTcpSockets(this.#gateway.pid) !== this.#lastLook.sockets
    );
  }

  async #applyAfter(earlier: Promise<void> | undefined): Promise<void> {
    await earlier;
    await Promise.all(
      this.#ports.map(async (port) => {
        const servers = this.#servers.get(port);
        if (this.#addresses.has(port)) this.#servers.set(port, servers ?? (await this.#open(port)));
        else if (this.#servers.delete(port)) for (const server of servers ?? []) server.close();
      }),
    );
  }
}
