import type { Link } from "../../traces/scenario/faults.ts";
import { NO_TRAFFIC, type LinkTraffic, type Traffic } from "./evidence.ts";

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** What a fault did to the traffic for one port. */
interface Effect extends Mutable<Traffic> {
  readonly counted: WeakSet<object>;
}

export type LinkFaultKind = "cut" | "delay";

/** Counts what each link delivers, and what each fault touches. A fault is identified by its number in the run. */
export class TrafficCounter {
  readonly #links = new Map<string, Mutable<LinkTraffic>>();
  readonly #activeFaults = new Map<string, readonly number[]>();
  readonly #effects = new Map<number, Map<number, Effect>>();
  /** The ports at which a node has accepted a connection of another node, or could have received its datagram. */
  readonly #reachedPorts = new Set<number>();

  /** Returns the counters of a link, for the caller to increase. */
  link(from: string | null, to: string | null): Mutable<LinkTraffic> {
    const key = `${from ?? ""}>${to ?? ""}`;
    const link = this.#links.get(key) ?? { from, to, ...NO_TRAFFIC, lostDatagrams: 0 };
    this.#links.set(key, link);
    return link;
  }

  markReached(port: number): void {
    this.#reachedPorts.add(port);
  }

  /** Cuts of a link accumulate, and a delay replaces the previous one. Without a fault, the link is healed. */
  setFault(link: Link, kind: LinkFaultKind, fault: number | undefined): void {
    const kept = kind === "cut" && fault !== undefined ? this.faultsOn([link], kind) : [];
    this.#activeFaults.set(`${kind} ${link.from}>${link.to}`, [
      ...kept,
      ...(fault === undefined ? [] : [fault]),
    ]);
  }

  faultsOn(links: readonly Link[], kind: LinkFaultKind): readonly number[] {
    return [
      ...new Set(links.flatMap(({ from, to }) => this.#activeFaults.get(`${kind} ${from}>${to}`) ?? [])),
    ];
  }

  countConnection(fault: number, connection: { readonly port: number }, bytes: number): void {
    const effect = this.#effectOf(fault, connection.port);
    if (!effect.counted.has(connection)) effect.connections += 1;
    effect.counted.add(connection);
    effect.bytes += bytes;
  }

  countDatagram(fault: number, port: number): void {
    this.markReached(port);
    this.#effectOf(fault, port).datagrams += 1;
  }

  /** A connection to a port that never accepted one would have been refused, so a fault did nothing to it. */
  report(): { readonly links: readonly LinkTraffic[]; readonly faults: ReadonlyMap<number, Traffic> } {
    const sum = (byPort: ReadonlyMap<number, Traffic>): Traffic =>
      [...byPort]
        .filter(([port]) => this.#reachedPorts.has(port))
        .reduce(
          (total, [, { connections, bytes, datagrams }]) => ({
            connections: total.connections + connections,
            bytes: total.bytes + bytes,
            datagrams: total.datagrams + datagrams,
          }),
          NO_TRAFFIC,
        );
    return {
      links: [...this.#links.keys()].sort().flatMap((key) => this.#links.get(key) ?? []),
      faults: new Map([...this.#effects].map(([fault, byPort]) => [fault, sum(byPort)])),
    };
  }

  #effectOf(fault: number, port: number): Effect {
    const byPort = this.#effects.get(fault) ?? new Map<number, Effect>();
    const effect = byPort.get(port) ?? { ...NO_TRAFFIC, counted: new WeakSet() };
    this.#effects.set(fault, byPort.set(port, effect));
    return effect;
  }
}
