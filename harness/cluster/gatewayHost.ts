import { connect, createServer, type Server, type Socket } from "node:net";
import { HOST } from "./ports.ts";

// The process in a node's network namespace. A socket stays in the namespace in which it was created, so this process
// only creates sockets, and hands them to the runner.

export interface GatewayRequest {
  readonly id: number;
  readonly kind: "listen" | "connect";
  readonly port: number;
}

/** A reply without a socket means that the request failed. */
const reply = (id: number, socket?: Server | Socket, onSent = (): void => undefined): void =>
  void process.send?.(id, socket, {}, onSent);

// oxlint-disable-next-line no-restricted-properties -- This is a program of its own.
const exit = (): never => process.exit();

process.on("message", (request: GatewayRequest | "exit") => {
  if (request === "exit") return exit();
  const { id, kind, port } = request;
  if (kind === "connect") {
    // Bytes that this process read would be lost.
    const socket = connect(port, HOST).pause();
    socket.on("connect", () => reply(id, socket)).on("error", () => reply(id));
  } else {
    // Until the runner has the socket, the node behind this port has not been started.
    const server = createServer((early) => early.resetAndDestroy()).on("error", () => reply(id));
    server.listen(port, HOST, () => reply(id, server, () => void server.close()));
  }
});
process.on("disconnect", exit);
reply(0);
