import type { RemoteInfo, Socket } from "node:dgram";
import { isIPv4 } from "node:net";
import type { Link } from "../../traces/scenario/faults.ts";
import { drawDelay, remainingDelay, type Delayed, type LinkState } from "./flow.ts";
import { HOST, isAnyAddress } from "./ports.ts";
import type { TrafficCounter } from "./trafficCounter.ts";

/** A UDP port in the network of a node, or in that of the clients if `node` is null. */
export interface Endpoint {
  readonly node: string | null;
  readonly port: number;
}

export interface DatagramNetwork {
  readonly traffic: TrafficCounter;
  /** Opens a socket in the network of a node. With port 0 the system chooses one, and the default is all addresses. */
  readonly bind: (endpoint: Endpoint, address?: string) => Promise<Socket>;
  /** Returns the addresses on which sockets are bound to a port. */
  readonly addressesOf: (endpoint: Endpoint) => readonly string[];
  readonly stateOf: (link: Link) => LinkState;
  readonly beforeSending: (node: string | null) => Promise<void> | undefined;
}

interface Datagram extends Delayed {
  readonly bytes: Buffer;
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** The sender's address in its own network. */
  readonly source: string;
  timer?: NodeJS.Timeout;
}

/** Beyond this, a delay loses datagrams, like a full queue of a router. */
const MAX_DELAYED_DATAGRAMS = 4096;
/** Beyond this, the port that has been silent for longest gets no more replies, unless it is declared. */
const MAX_SENDERS = 1024;
const CLOSE_MS = 1000;

const keyOf = (inside: string | null, { node, port }: Endpoint): string =>
  `${inside ?? ""} ${node ?? ""}:${port}`;

/**
 * Forwards UDP between networks. In each network, sockets stand for the endpoints of the others: they receive what is
 * sent to an endpoint, and send what comes from it, from its address. For a declared port they have the same number.
 * Any other port gets a temporary number, as behind a NAT, to which replies can be sent.
 */
export class DatagramRelay {
  readonly #network: DatagramNetwork;
  readonly #declared = new Map<string, Promise<Socket>>();
  /** The sockets that are bound to the address of a sender, in the order of their last use. */
  readonly #senders = new Map<string, Promise<Socket>>();
  readonly #temporaryPorts = new Set<string>();
  readonly #delayed = new Set<Datagram>();

  constructor(network: DatagramNetwork) {
    this.#network = network;
  }

  /** Makes a declared port reachable from another network. */
  async expose(endpoint: Endpoint, inside: string | null): Promise<void> {
    const key = keyOf(inside, endpoint);
    this.#declared.set(key, this.#declared.get(key) ?? this.#open(endpoint, inside, endpoint.port));
    await this.#declared.get(key);
  }

  /** Applies a change of the links to the datagrams that are on their way. */
  flush(): void {
    for (const datagram of this.#delayed) this.#advance(datagram);
  }

  async #open(endpoint: Endpoint, inside: string | null, port: number, address?: string): Promise<Socket> {
    const socket = await this.#network.bind({ node: inside, port }, address);
    if (port === 0) {
      const key = keyOf(null, { node: inside, port: socket.address().port });
      this.#temporaryPorts.add(key);
      socket.on("close", () => this.#temporaryPorts.delete(key));
    }
    return socket
      .on("error", () => undefined)
      .on("message", (bytes, sender) => this.#receive(bytes, sender, inside, endpoint));
  }

  #receive(bytes: Buffer, sender: RemoteInfo, inside: string | null, to: Endpoint): void {
    const from = { node: inside, port: sender.port };
    const link = linkOf({ from, to });
    const delay = link === undefined ? { sentAt: 0, delayMs: 0 } : drawDelay(this.#network.stateOf(link));
    const datagram = { ...delay, bytes, from, to, source: sender.address.replace(/^::ffff:/u, "") };
    const isDelayed = delay.delayMs > 0 && !this.#isCut(link);
    if (isDelayed) this.#countEffect(datagram, "delay");
    if (isDelayed && this.#delayed.size >= MAX_DELAYED_DATAGRAMS) this.#count(datagram, "lostDatagrams");
    else this.#advance(datagram);
  }

  #advance(datagram: Datagram): void {
    const link = linkOf(datagram);
    clearTimeout(datagram.timer);
    const waitMs = link === undefined ? 0 : remainingDelay(datagram, this.#network.stateOf(link));
    if (waitMs > 0 && !this.#isCut(link)) {
      this.#delayed.add(datagram);
      datagram.timer = setTimeout(() => this.#advance(datagram), waitMs);
      return;
    }
    this.#delayed.delete(datagram);
    if (this.#isCut(link)) this.#countEffect(datagram, "cut");
    else void this.#deliver(datagram);
  }

  async #deliver(datagram: Datagram): Promise<void> {
    const { bytes, from, to } = datagram;
    const address = this.#destinationOf(datagram);
    const [socket] =
      address === undefined
        ? []
        : await Promise.all([
            this.#socketFor(datagram).catch(() => undefined),
            this.#network.beforeSending(from.node),
          ]);
    if (socket === undefined) this.#count(datagram, "lostDatagrams");
    else
      socket.send(bytes, to.port, address, (error) =>
        this.#count(datagram, error ? "lostDatagrams" : "datagrams"),
      );
  }

  /** Returns the address at which the receiver gets a datagram, or undefined if its port is closed. */
  #destinationOf({ to, source }: Datagram): string | undefined {
    // After a sender has closed its port, a temporary socket may have got the same number.
    const bound = this.#temporaryPorts.has(keyOf(null, to)) ? [] : this.#network.addressesOf(to);
    if (to.node === null) return bound.length === 0 ? undefined : HOST;
    const ofFamily = bound.filter((address) => isIPv4(address) === isIPv4(source));
    // An IPv6 socket for all addresses also receives IPv4.
    const [address] =
      ofFamily.length > 0 ? ofFamily : bound.filter((other) => !isIPv4(other) && isAnyAddress(other));
    return address !== undefined && isAnyAddress(address) ? source : address;
  }

  #socketFor({ from, to: { node: inside }, source }: Datagram): Promise<Socket> {
    const declared = this.#declared.get(keyOf(inside, from));
    if (declared !== undefined && inside === null) return declared;
    const key = `${keyOf(inside, from)} ${source}`;
    const socket = this.#senders.get(key) ?? this.#open(from, inside, declared ? from.port : 0, source);
    this.#senders.delete(key);
    this.#senders.set(key, socket);
    for (const [oldKey, oldSocket] of this.#senders) {
      if (this.#senders.size <= MAX_SENDERS) break;
      this.#senders.delete(oldKey);
      // The datagrams that wait for this socket are sent first.
      void oldSocket.then((opened) => setTimeout(() => opened.close(), CLOSE_MS)).catch(() => undefined);
    }
    return socket;
  }

  #isCut(link: Link | undefined): boolean {
    return link !== undefined && this.#network.stateOf(link).isCut;
  }

  #count(datagram: Datagram, outcome: "datagrams" | "lostDatagrams"): void {
    const link = linkOf(datagram);
    if (link !== undefined) this.#network.traffic.link(link.from, link.to)[outcome] += 1;
  }

  /** A datagram for a closed port would have been lost anyway. */
  #countEffect(datagram: Datagram, kind: "cut" | "delay"): void {
    const { traffic } = this.#network;
    const link = linkOf(datagram);
    if (link === undefined) return;
    if (this.#destinationOf(datagram) !== undefined)
      for (const fault of traffic.faultsOn([link], kind)) traffic.countDatagram(fault, datagram.to.port);
    else if (kind === "cut") this.#count(datagram, "lostDatagrams");
  }
}

/** Returns undefined for the traffic of clients, to which no fault applies. */
const linkOf = ({ from, to }: Pick<Datagram, "from" | "to">): Link | undefined =>
  from.node === null || to.node === null ? undefined : { from: from.node, to: to.node };
