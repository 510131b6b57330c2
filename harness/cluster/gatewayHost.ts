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

/** A server that listens on `localhost` may have bound only the second. */
const LOOPBACK_ADDRESSES = [HOST, "::1"];

const dial = (id: number, port: number, [host = HOST, ...others]: readonly string[]): void => {
  // Bytes that this process read would be lost.
  const socket = connect(port, host).pause();
  const tryNext = (): void => (others.length === 0 ? reply(id) : dial(id, port, others));
  socket.once("error", tryNext).on("error", () => undefined);
  socket.on("connect", () => reply(id, socket.off("error", tryNext)));
};

process.on("message", (request: GatewayRequest | "exit") => {
  if (request === "exit") return exit();
  const { id, kind, port } = request;
  if (kind === "connect") {
    dial(id, port, LOOPBACK_ADDRESSES);
  } else {
    // Until the runner has the socket, the node behind this port has not been started.
    const server = createServer((early) => early.resetAndDestroy()).on("error", () => reply(id));
    // The namespace has only a loopback interface, and the other node may have announced any of its addresses.
    server.listen(port, () => reply(id, server, () => void server.close()));
  }
});
process.on("disconnect", exit);
reply(0);
