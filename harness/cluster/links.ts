import { Socket } from "node:net";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import type { Link } from "../../traces/scenario/faults.ts";
import { Flow, HEALTHY, type LinkState } from "./flow.ts";
import type { Namespace } from "./gateway.ts";
import type { ProcessSet } from "./procfs.ts";
import { TrafficCounter } from "./trafficCounter.ts";

export type Ports = Readonly<Record<string, number>>;

export interface NodeAddress {
  readonly advertise: Ports;
  readonly namespace?: Namespace;
}

export interface NetworkReport extends ReturnType<TrafficCounter["report"]> {
  /** A connection between two nodes that was not forwarded. */
  readonly bypass?: (Link & { readonly port: string }) | undefined;
  /** A port on which a node used UDP, although that was not forwarded. */
  readonly udp?: { readonly node: string; readonly port: string } | undefined;
  /** The longest time for which nothing could be forwarded. */
  readonly lagMs: number;
}

/** The node that opened a connection. It is null for a client, and undefined if it is unknown. */
export type Dialer = string | null | undefined;

interface Tunnel {
  readonly from: Dialer;
  readonly to: string;
  readonly port: number;
  readonly sockets: Socket[];
  /** Each direction, with the links that it may use. They are several if the dialer is unknown. */
  readonly flows: Map<Flow, readonly Link[]>;
  /** Set if the connection was refused or disconnected. What it sends after that is no traffic. */
  isEnded: boolean;
}

/** The time for which a report waits for the connections that healing has released. */
const DIAL_MS = 1000;

const HALTED: LinkState = { ...HEALTHY, isCut: true };

/** Forwards connections to the nodes, and applies cuts and delays. A subclass is the source of the sockets. */
export abstract class Links {
  /** The ports on which each node listens. */
  protected readonly ports: Map<string, Ports> = new Map();
  protected readonly traffic: TrafficCounter = new TrafficCounter();
  readonly #links = new Map<string, LinkState>();
  readonly #tunnels = new Set<Tunnel>();
  readonly #dials = new Set<Promise<unknown>>();
  readonly #lag = monitorEventLoopDelay();
  #guesses = 0;
  #isHalted = false;

  abstract addNode(node: string, listen: Ports): Promise<NodeAddress>;

  /** Connections to a node that is down are refused. */
  abstract setUp(node: string, isUp: boolean): Promise<void>;

  /** Returns whether a node has opened a port, for TCP or for UDP. */
  abstract isListening(node: string, port: number): Promise<boolean>;

  /** Connects to a node itself. Returns undefined if it refuses. */
  protected abstract dial(node: string, port: number): Promise<Socket | undefined>;

  /** Called once, before the first link fault can occur. Returns false if this system cannot tell the links apart. */
  watch(): boolean {
    this.#lag.enable();
    return true;
  }

  setProcesses(_node: string, _processes: ProcessSet): void {}

  /** Resolves when every port that a node has opened so far can be reached. */
  async synchronize(): Promise<void> {}

  /** Returns a promise if what a node sends now has to wait, because it may invite others to a port that is not ready. */
  protected beforeSending(_node: Dialer): Promise<void> | undefined {
    return undefined;
  }

  /** `fault` is the number of the fault that makes the change, or undefined if the change heals. */
  change(links: readonly Link[], change: Partial<LinkState>, fault?: number): void {
    for (const link of links) {
      this.#links.set(`${link.from}>${link.to}`, { ...this.stateOf(link), ...change });
      if (change.isCut !== undefined) this.traffic.setFault(link, "cut", fault);
      if (change.delay !== undefined) this.traffic.setFault(link, "delay", fault);
    }
    for (const tunnel of this.#tunnels)
      for (const [flow, flowLinks] of tunnel.flows) {
        // A new cut also stops what is already on its way.
        const { heldBytes } = flow;
        if (fault !== undefined && heldBytes > 0 && this.traffic.faultsOn(flowLinks, "cut").includes(fault))
          this.#countEffect(tunnel, [fault], heldBytes);
        flow.flush();
      }
  }

  /** Delivers nothing from now on. Connections stay open, so no node can tell this from a delay. */
  halt(): void {
    this.#isHalted = true;
  }

  disconnect({ from, to }: Link, fault?: number): void {
    for (const tunnel of this.#tunnels)
      if ((tunnel.from === from && tunnel.to === to) || (tunnel.from === to && tunnel.to === from)) {
        if (fault !== undefined) this.#countEffect(tunnel, [fault], 0);
        tunnel.isEnded = true;
        for (const socket of tunnel.sockets) socket.destroy();
      }
  }

  /** Returns the number of connections whose fault depended on their dialer, although that was unknown. */
  countGuesses(): number {
    return this.#guesses;
  }

  async report(): Promise<NetworkReport> {
    await Promise.race([Promise.all(this.#dials), sleep(DIAL_MS, undefined, { ref: false })]);
    return { ...this.traffic.report(), lagMs: this.#lag.max / 1e6 };
  }

  async close(): Promise<void> {}

  protected forward(near: Socket, from: Dialer, to: string, port: number): void {
    // The bytes of an unknown dialer must not cross a cut.
    const dialers = from === undefined ? [...this.ports.keys()].filter((node) => node !== to) : [from ?? to];
    const outward = dialers.map((dialer) => ({ from: dialer, to }));
    if (new Set(outward.map((link) => JSON.stringify(this.stateOf(link)))).size > 1) this.#guesses += 1;
    const tunnel: Tunnel = { from, to, port, sockets: [], flows: new Map(), isEnded: false };
    const connect = async (): Promise<Socket> => {
      await this.beforeSending(from);
      const accepted = tunnel.isEnded ? undefined : await this.dial(to, port);
      if (accepted === undefined) tunnel.isEnded = true;
      else if (isBetweenNodes(tunnel)) {
        this.traffic.markReached(port);
        this.traffic.link(from ?? null, to).connections += 1;
      }
      const far = accepted ?? new Socket().destroy();
      const backward = dialers.map((dialer) => ({ from: to, to: dialer }));
      const back = this.#addFlow(tunnel, far, backward, [to, from]);
      back.attach(near);
      // The connection has been accepted, so a reset is the closest thing to a refusal.
      if (accepted === undefined) back.send(() => near.destroyed || near.resetAndDestroy());
      return far;
    };
    this.#tunnels.add(tunnel);
    this.#addFlow(tunnel, near, outward, [from, to]).open(() => {
      const dial: Promise<Socket> = connect().finally(() => this.#dials.delete(dial));
      this.#dials.add(dial);
      return dial;
    });
  }

  protected stateOf({ from, to }: Link): LinkState {
    return this.#isHalted ? HALTED : (this.#links.get(`${from}>${to}`) ?? HEALTHY);
  }

  #addFlow(tunnel: Tunnel, source: Socket, links: readonly Link[], [from, to]: readonly Dialer[]): Flow {
    const state = (): LinkState => {
      const states = links.map((link) => this.stateOf(link));
      return states.find(({ isCut }) => isCut) ?? states[0] ?? HEALTHY;
    };
    source.setNoDelay().allowHalfOpen = true;
    const flow = new Flow(source, state, {
      beforeData: () => this.beforeSending(from),
      onSend: (bytes) => {
        const { isCut, delay } = state();
        if (isCut) this.#countEffect(tunnel, this.traffic.faultsOn(links, "cut"), bytes);
        if (delay.max > 0) this.#countEffect(tunnel, this.traffic.faultsOn(links, "delay"), bytes);
      },
      onWrite: (bytes) => {
        if (isBetweenNodes(tunnel)) this.traffic.link(from ?? null, to ?? null).bytes += bytes;
      },
    });
    tunnel.sockets.push(source);
    tunnel.flows.set(flow, links);
    source.on("close", () => {
      if (tunnel.sockets.filter(({ destroyed }) => destroyed).length === 2) this.#tunnels.delete(tunnel);
    });
    return flow;
  }

  #countEffect(tunnel: Tunnel, faults: readonly number[], bytes: number): void {
    if (!tunnel.isEnded) for (const fault of faults) this.traffic.countConnection(fault, tunnel, bytes);
  }
}

const isBetweenNodes = ({ from, to }: Tunnel): boolean => from !== null && from !== to;
