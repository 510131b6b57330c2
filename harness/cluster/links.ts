import { Socket, type Server } from "node:net";
import { monitorEventLoopDelay } from "node:perf_hooks";
import type { Link } from "../../traces/scenario/faults.ts";
import { Flow, HEALTHY, type LinkState } from "./flow.ts";
import type { Namespace } from "./gateway.ts";
import type { ProcessSet } from "./procfs.ts";

export type Ports = Readonly<Record<string, number>>;

export interface NodeAddress {
  readonly advertise: Ports;
  readonly namespace?: Namespace;
}

export interface NetworkReport {
  /** The number of connections between two nodes that were forwarded. */
  readonly forwarded: number;
  /** A connection between two nodes that was not. */
  readonly bypass?: (Link & { readonly port: string }) | undefined;
  /** The longest time for which nothing could be forwarded. */
  readonly lagMs: number;
}

/** The node that opened a connection. It is null for a client, and undefined if it is unknown. */
export type Dialer = string | null | undefined;

interface Tunnel {
  readonly from: Dialer;
  readonly to: string;
  readonly sockets: Socket[];
  readonly flows: Flow[];
  isDisconnected: boolean;
}

/** Forwards connections to the nodes, and applies cuts and delays. A subclass is the source of the sockets. */
export abstract class Links {
  /** The ports on which each node listens. */
  protected readonly ports: Map<string, Ports> = new Map();
  /** The sockets that accept connections on behalf of each node. */
  protected readonly entrances: Map<string, readonly Server[]> = new Map();
  readonly #links = new Map<string, LinkState>();
  readonly #tunnels = new Set<Tunnel>();
  readonly #lag = monitorEventLoopDelay();
  #forwarded = 0;
  #guesses = 0;

  abstract addNode(node: string, listen: Ports): Promise<NodeAddress>;

  /** Connects to a node itself. Returns undefined if it refuses. */
  protected abstract dial(node: string, port: number): Promise<Socket | undefined>;

  protected abstract openEntrances(node: string): Promise<readonly Server[]>;

  /** Called once, before the first link fault can occur. Returns false if this system cannot tell the links apart. */
  watch(): boolean {
    this.#lag.enable();
    return true;
  }

  setProcesses(_node: string, _processes: ProcessSet): void {}

  /** Connections to a node that is down are refused. */
  async setUp(node: string, isUp: boolean): Promise<void> {
    if (isUp) this.entrances.set(node, this.entrances.get(node) ?? (await this.openEntrances(node)));
    else {
      for (const server of this.entrances.get(node) ?? []) server.close();
      this.entrances.delete(node);
    }
  }

  async isListening(node: string, port: number): Promise<boolean> {
    return (await this.dial(node, port))?.destroy() !== undefined;
  }

  change(links: readonly Link[], change: Partial<LinkState>): void {
    for (const { from, to } of links)
      this.#links.set(`${from}>${to}`, { ...this.#stateOf(from, to), ...change });
    for (const { flows } of this.#tunnels) for (const flow of flows) flow.flush();
  }

  disconnect({ from, to }: Link): void {
    for (const tunnel of this.#tunnels)
      if ((tunnel.from === from && tunnel.to === to) || (tunnel.from === to && tunnel.to === from)) {
        tunnel.isDisconnected = true;
        for (const socket of tunnel.sockets) socket.destroy();
      }
  }

  /** Returns the number of connections whose fault depended on their dialer, although that was unknown. */
  countGuesses(): number {
    return this.#guesses;
  }

  report(): NetworkReport {
    return { forwarded: this.#forwarded, lagMs: this.#lag.max / 1e6 };
  }

  async close(): Promise<void> {}

  protected forward(near: Socket, from: Dialer, to: string, port: number): void {
    if (from !== null && from !== to) this.#forwarded += 1;
    // The bytes of an unknown dialer must not cross a cut.
    const dialers = from === undefined ? [...this.ports.keys()].filter((node) => node !== to) : [from ?? to];
    if (new Set(dialers.map((dialer) => JSON.stringify(this.#stateOf(dialer, to)))).size > 1)
      this.#guesses += 1;
    const worstOf = (states: readonly LinkState[]): LinkState =>
      states.find(({ isCut }) => isCut) ?? states[0] ?? HEALTHY;
    const tunnel: Tunnel = { from, to, sockets: [], flows: [], isDisconnected: false };
    const addFlow = (source: Socket, stateOf: (dialer: string) => LinkState): Flow => {
      source.setNoDelay().allowHalfOpen = true;
      const flow = new Flow(source, () => worstOf(dialers.map(stateOf)));
      tunnel.sockets.push(source);
      tunnel.flows.push(flow);
      source.on("close", () => {
        if (tunnel.sockets.filter(({ destroyed }) => destroyed).length === 2) this.#tunnels.delete(tunnel);
      });
      return flow;
    };
    this.#tunnels.add(tunnel);
    addFlow(near, (dialer) => this.#stateOf(dialer, to)).open(async () => {
      const accepted = tunnel.isDisconnected ? undefined : await this.dial(to, port);
      const far = accepted ?? new Socket().destroy();
      const back = addFlow(far, (dialer) => this.#stateOf(to, dialer));
      back.attach(near);
      // The connection has been accepted, so a reset is the closest thing to a refusal.
      if (accepted === undefined) back.send(() => near.destroyed || near.resetAndDestroy());
      return far;
    });
  }

  #stateOf(from: string, to: string): LinkState {
    return this.#links.get(`${from}>${to}`) ?? HEALTHY;
  }
}
