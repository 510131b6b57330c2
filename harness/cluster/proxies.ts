import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import type { Link } from "../../traces/scenario/faults.ts";
import type { LinkState } from "./flow.ts";
import { Links, type Dialer, type NetworkReport, type NodeAddress, type Ports } from "./links.ts";
import { HOST, listenOnFreePort } from "./ports.ts";
import { listConnections, listProcesses, listSockets, listUdpSockets, type ProcessSet } from "./procfs.ts";

/** A connection whose dialer has not been looked up yet. */
interface Arrival {
  readonly near: Socket;
  readonly to: string;
  readonly port: number;
}

const SCAN_INTERVAL_MS = 1000;
/** A lookup in /proc takes tens of milliseconds, so the connections that arrive within this time share one. */
const BATCH_MS = 5;

/**
 * One proxy for each port of each node. Servers such as etcd tell all peers the same address, so a proxy finds the
 * node that dialed through the owner of the other socket.
 */
export class Proxies extends Links {
  readonly #listenPorts = new Map<number, { readonly to: string; readonly port: string }>();
  /** The proxies of the nodes that are up. */
  readonly #servers = new Map<string, readonly Server[]>();
  readonly #processes = new Map<string, ProcessSet>();
  readonly #pids = new Map<string, readonly number[]>();
  readonly #advertised = new Map<string, Ports>();
  /** The direct connections to the nodes whose owners have been looked up. */
  #scanned: ReadonlySet<string> = new Set();
  readonly #arrivals: Arrival[] = [];
  #bypass: NetworkReport["bypass"];
  #udp: NetworkReport["udp"];

  override async addNode(node: string, listen: Ports): Promise<NodeAddress> {
    const advertise: Record<string, number> = {};
    const servers: Server[] = [];
    this.ports.set(node, listen);
    for (const [port, number] of Object.entries(listen)) {
      this.#listenPorts.set(number, { to: node, port });
      const server = this.#createProxy(node, number);
      servers.push(server);
      advertise[port] = await listenOnFreePort(server);
    }
    this.#advertised.set(node, advertise);
    this.#servers.set(node, servers);
    return { advertise };
  }

  /** Starts looking for traffic that bypasses the proxies. */
  override watch(): boolean {
    super.watch();
    setInterval(() => this.#scan(), SCAN_INTERVAL_MS);
    const own = listSockets([process.pid]);
    return listConnections().some(({ inode }) => own.includes(inode));
  }

  override setProcesses(node: string, processes: ProcessSet): void {
    this.#processes.set(node, processes);
    this.#pids.delete(node);
  }

  override async setUp(node: string, isUp: boolean): Promise<void> {
    if (isUp) this.#servers.set(node, this.#servers.get(node) ?? (await this.#openProxies(node)));
    else {
      for (const server of this.#servers.get(node) ?? []) server.close();
      this.#servers.delete(node);
    }
  }

  override async isListening(node: string, port: number): Promise<boolean> {
    const accepts = (await this.dial(node, port))?.destroy() !== undefined;
    return accepts || listUdpSockets(process.pid).some(({ localPort }) => localPort === port);
  }

  override change(links: readonly Link[], change: Partial<LinkState>, fault?: number): void {
    super.change(links, change, fault);
    this.#scanUdp();
  }

  override async report(): Promise<NetworkReport> {
    this.#scan();
    return { ...(await super.report()), bypass: this.#bypass, udp: this.#udp };
  }

  protected override dial(_: string, port: number): Promise<Socket | undefined> {
    const socket = connect(port, HOST);
    return once(socket, "connect").then(
      () => socket,
      () => undefined,
    );
  }

  #openProxies(node: string): Promise<readonly Server[]> {
    return Promise.all(
      Object.entries(this.ports.get(node) ?? {}).map(async ([port, number]) => {
        const server = this.#createProxy(node, number);
        await once(server.listen(this.#advertised.get(node)?.[port], HOST), "listening");
        return server;
      }),
    );
  }

  #createProxy(to: string, port: number): Server {
    return createServer({ pauseOnConnect: true }, (near) => {
      if (this.#arrivals.push({ near, to, port }) === 1) setTimeout(() => this.#acceptArrivals(), BATCH_MS);
    });
  }

  #acceptArrivals(): void {
    const arrivals = this.#arrivals.splice(0);
    const dialers = this.#findDialers(arrivals.map(({ near }) => near));
    for (const [index, { near, to, port }] of arrivals.entries())
      this.forward(near, dialers[index], to, port);
  }

  /** A dialer that has already closed its socket is unknown: the kernel keeps no trace of the owner. */
  #findDialers(sockets: readonly Socket[]): readonly Dialer[] {
    const findInodes = (): readonly (string | undefined)[] => {
      const connections = listConnections();
      return sockets.map(
        ({ localPort, remotePort }) =>
          connections.find((other) => other.localPort === remotePort && other.remotePort === localPort)
            ?.inode,
      );
    };
    const inodes = findInodes();
    const owners = this.#ownersOf(inodes);
    // A socket without an owner belongs to a client only if it was still open when the owners were listed.
    const remaining = inodes.some((inode) => inode !== undefined && !owners.has(inode)) ? findInodes() : [];
    return inodes.map(
      (inode, index) => owners.get(inode ?? "") ?? (remaining[index] === undefined ? undefined : null),
    );
  }

  /** Listing all processes is slow, so it is only repeated if those of the last time lack a socket. */
  #ownersOf(inodes: readonly (string | undefined)[]): ReadonlyMap<string, string> {
    const listOwners = (): ReadonlyMap<string, string> =>
      new Map(
        [...this.#pids].flatMap(([node, pids]) => listSockets(pids).map((inode) => [inode, node] as const)),
      );
    const known = listOwners();
    if (inodes.every((inode) => inode === undefined || known.has(inode))) return known;
    const pids = listProcesses([...this.#processes.values()]);
    for (const [index, node] of [...this.#processes.keys()].entries())
      this.#pids.set(node, pids[index] ?? []);
    return listOwners();
  }

  /** A declared port was free for UDP when it was chosen. */
  #scanUdp(): void {
    for (const { localPort } of listUdpSockets(process.pid)) {
      const target = this.#listenPorts.get(localPort);
      if (target !== undefined) this.#udp ??= { node: target.to, port: target.port };
    }
  }

  #scan(): void {
    this.#scanUdp();
    const direct = listConnections().filter(({ remotePort }) => this.#listenPorts.has(remotePort));
    const own = new Set(listSockets([process.pid]));
    const unknown = direct.filter(({ inode }) => !this.#scanned.has(inode) && !own.has(inode));
    this.#scanned = new Set(direct.map(({ inode }) => inode));
    const owners = unknown.length === 0 ? undefined : this.#ownersOf(unknown.map(({ inode }) => inode));
    for (const { inode, remotePort } of unknown) {
      const from = owners?.get(inode);
      const target = this.#listenPorts.get(remotePort);
      if (from !== undefined && target !== undefined && from !== target.to)
        this.#bypass ??= { from, ...target };
    }
  }
}
