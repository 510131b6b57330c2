import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { groupBy } from "../../traces/groupBy.ts";
import type { Link } from "../../traces/scenario/faults.ts";
import { DatagramRelay, type Endpoint } from "./datagrams.ts";
import { Entrances } from "./entrances.ts";
import type { LinkState } from "./flow.ts";
import { Gateway } from "./gateway.ts";
import { Links, type Dialer, type NodeAddress, type Ports } from "./links.ts";
import { HOST } from "./ports.ts";
import { listUdpSockets, type SocketEntry } from "./procfs.ts";

/** The time for which a UDP port that was open counts as open. */
const UDP_CACHE_MS = 20;

/** The default holds only some 250 datagrams while this process is busy. Linux limits it to `net.core.rmem_max`. */
const UDP_BUFFER_BYTES = 4 * 2 ** 20;

/**
 * Gives each node its own 127.0.0.1. There, the ports of the other nodes lead to this class, which therefore knows who
 * dialed. On the 127.0.0.1 of the clients, the ports of all nodes lead here.
 */
export class PrivateNetwork extends Links {
  readonly #gateways = new Map<string, Gateway>();
  readonly #entrances = new Map<string, Entrances>();
  /** The UDP sockets of each network by port. */
  readonly #udpPorts = new Map<string | null, ReadonlyMap<number, readonly SocketEntry[]>>();
  readonly #datagrams = new DatagramRelay({
    traffic: this.traffic,
    bind: (endpoint, address) => this.#bind(endpoint, address),
    addressesOf: (endpoint) => this.#udpAddressesOf(endpoint),
    stateOf: (link) => this.stateOf(link),
    beforeSending: (node) => this.beforeSending(node),
  });
  #udpPortsAt = 0;

  override async addNode(node: string, listen: Ports): Promise<NodeAddress> {
    const gateway = new Gateway();
    const ports = Object.values(listen);
    this.ports.set(node, listen);
    this.#gateways.set(node, gateway);
    // These sockets also keep other runs from choosing the same ports.
    await Promise.all(ports.map((port) => this.#datagrams.expose({ node, port }, null)));
    const namespace = await gateway.open();
    this.#entrances.set(node, new Entrances(gateway, ports, (port) => this.#openEntrances(node, port)));
    return { advertise: listen, namespace };
  }

  override async setUp(node: string, isUp: boolean): Promise<void> {
    const entrances = this.#entrances.get(node);
    if (!isUp) return entrances?.stop();
    entrances?.start(this.ports.size);
    const others = [...this.ports].filter(([other]) => other !== node);
    await Promise.all(
      others.flatMap(([other, ports]) =>
        Object.values(ports).map((port) => this.#datagrams.expose({ node: other, port }, node)),
      ),
    );
  }

  override async isListening(node: string, port: number): Promise<boolean> {
    const entrances = this.#entrances.get(node);
    await entrances?.refresh();
    return entrances?.addressOf(port) !== undefined || this.#udpAddressesOf({ node, port }).length > 0;
  }

  override async synchronize(): Promise<void> {
    await Promise.all([...this.#entrances.values()].map(async (entrances) => entrances.refresh()));
  }

  override change(links: readonly Link[], change: Partial<LinkState>, fault?: number): void {
    super.change(links, change, fault);
    this.#datagrams.flush();
  }

  override async close(): Promise<void> {
    await Promise.all([...this.#entrances.values()].map((entrances) => entrances.stop()));
    await Promise.all([...this.#gateways.values()].map((gateway) => gateway.close()));
  }

  protected override beforeSending(node: Dialer): Promise<void> | undefined {
    return this.#entrances.get(node ?? "")?.beforeSending();
  }

  protected override async dial(node: string, port: number): Promise<Socket | undefined> {
    return this.#gateways.get(node)?.connect(port, this.#entrances.get(node)?.addressOf(port));
  }

  #openEntrances(node: string, port: number): Promise<readonly Server[]> {
    const dialers = [null, ...this.#gateways.keys()].filter((from) => from !== node);
    return Promise.all(
      dialers.map(async (from) => {
        const server =
          (await this.#gateways.get(from ?? "")?.listen(port)) ?? createServer().listen(port, HOST);
        server.on("connection", (near) => this.forward(near, from, node, port));
        if (!server.listening) await once(server, "listening");
        return server;
      }),
    );
  }

  async #bind({ node, port }: Endpoint, address: string | undefined): Promise<UdpSocket> {
    const gateway = this.#gateways.get(node ?? "");
    const socket = gateway === undefined ? createSocket("udp4") : await gateway.bind(port, address);
    if (gateway === undefined) await once(socket.bind(port, HOST), "listening");
    socket.setRecvBufferSize(UDP_BUFFER_BYTES);
    return socket;
  }

  #udpAddressesOf({ node, port }: Endpoint): readonly string[] {
    if (performance.now() - this.#udpPortsAt > UDP_CACHE_MS) {
      this.#udpPorts.clear();
      this.#udpPortsAt = performance.now();
    }
    if (this.#udpPorts.get(node)?.has(port) !== true) {
      const sockets = listUdpSockets(this.#gateways.get(node ?? "")?.pid ?? process.pid);
      this.#udpPorts.set(
        node,
        groupBy(sockets, ({ localPort }) => localPort),
      );
    }
    return (this.#udpPorts.get(node)?.get(port) ?? []).map(({ address }) => address);
  }
}
