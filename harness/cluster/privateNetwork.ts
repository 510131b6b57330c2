import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { Gateway } from "./gateway.ts";
import { Links, type NodeAddress, type Ports } from "./links.ts";
import { HOST } from "./ports.ts";

/**
 * Gives each node its own 127.0.0.1. There, the ports of the other nodes lead to this class, which therefore knows who
 * dialed. On the 127.0.0.1 of the clients, the ports of all nodes lead here.
 */
export class PrivateNetwork extends Links {
  readonly #gateways = new Map<string, Gateway>();

  override async addNode(node: string, listen: Ports): Promise<NodeAddress> {
    const gateway = new Gateway();
    this.ports.set(node, listen);
    this.#gateways.set(node, gateway);
    return { advertise: listen, namespace: await gateway.open() };
  }

  override async close(): Promise<void> {
    await Promise.all([...this.#gateways.values()].map((gateway) => gateway.close()));
  }

  protected override async dial(node: string, port: number): Promise<Socket | undefined> {
    return this.#gateways.get(node)?.connect(port);
  }

  protected override openEntrances(node: string): Promise<readonly Server[]> {
    const dialers = [null, ...this.#gateways.keys()].filter((from) => from !== node);
    const open = async (from: string | null, port: number): Promise<Server> => {
      const server =
        (await this.#gateways.get(from ?? "")?.listen(port)) ?? createServer().listen(port, HOST);
      server.on("connection", (near) => this.forward(near, from, node, port));
      if (!server.listening) await once(server, "listening");
      return server;
    };
    const ports = Object.values(this.ports.get(node) ?? {});
    return Promise.all(ports.flatMap((port) => dialers.map((from) => open(from, port))));
  }
}
