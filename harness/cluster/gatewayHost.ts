import { createSocket, type RemoteInfo, type Socket as UdpSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { connect, createServer, isIPv4, type Server, type Socket } from "node:net";
import { tryOrNull } from "../common/files.ts";
import { HOST, isAnyAddress } from "./ports.ts";

// The process in a node's network namespace. A socket stays in the namespace in which it was created, so this process
// only creates sockets, and hands them to the runner.

export interface GatewayRequest {
  readonly id: number;
  readonly kind: "listen" | "connect" | "bind";
  readonly port: number;
  /** The address to connect or bind to. */
  readonly address?: string | undefined;
}

export type GatewayMessage =
  /** The first message. */
  | { readonly hasOwnSocketTable: boolean }
  /** A reply. Without a socket, it means that the request failed. */
  | { readonly id: number }
  /** A connection or a datagram that arrived before the socket of this request had been handed over. */
  | { readonly earlyFor: number; readonly datagram?: readonly [base64: string, sender: RemoteInfo] };

const send = (
  message: GatewayMessage,
  socket?: Server | Socket | UdpSocket,
  onSent = (): void => undefined,
): void => void process.send?.(message, socket, {}, onSent);

// oxlint-disable-next-line no-restricted-properties -- This is a program of its own.
const exit = (): never => process.exit();

const dial = (id: number, port: number, [host = HOST, ...others]: readonly string[]): void => {
  // Bytes that this process read would be lost.
  const socket = connect(port, host).pause();
  const tryNext = (): void => (others.length === 0 ? send({ id }) : dial(id, port, others));
  socket.once("error", tryNext).on("error", () => undefined);
  socket.on("connect", () => send({ id }, socket.off("error", tryNext)));
};

// The namespace has only a loopback interface, and the other node may have announced any of its addresses. So the
// sockets that stand for another node are bound to all addresses.

const listen = (id: number, port: number): void => {
  const server = createServer({ pauseOnConnect: true }, (early) => send({ earlyFor: id }, early));
  server.on("error", () => send({ id })).listen(port, () => send({ id }, server, () => void server.close()));
};

/** A socket for all addresses has IPv6, which includes IPv4, unless the kernel lacks it. */
const bind = (
  id: number,
  port: number,
  address: string | undefined,
  isIPv6 = !isIPv4(address ?? ""),
): void => {
  // A declared port has a socket for all addresses, and one for each address from which its node sends.
  const socket = createSocket({ type: isIPv6 ? "udp6" : "udp4", reuseAddr: port !== 0 });
  socket.once("error", ({ code }: NodeJS.ErrnoException) => {
    if (isIPv6 && address === undefined && code !== "EADDRINUSE") bind(id, port, address, false);
    else send({ id });
  });
  socket.on("message", (bytes, sender) =>
    send({ earlyFor: id, datagram: [bytes.toString("base64"), sender] }),
  );
  socket.bind(port, address, () => send({ id }, socket, () => void socket.close()));
};

process.on("message", (request: GatewayRequest | "exit") => {
  if (request === "exit") return exit();
  const { id, kind, port, address } = request;
  // A server that listens on `localhost` or on all addresses may have bound only one family.
  if (kind === "connect")
    dial(id, port, [
      ...new Set([address === undefined || isAnyAddress(address) ? HOST : address, HOST, "::1"]),
    ]);
  else if (kind === "listen") listen(id, port);
  else bind(id, port, address);
});
process.on("disconnect", exit);
// The number is negative if the namespace shares the table of the machine.
send({
  hasOwnSocketTable:
    Number(tryOrNull(() => readFileSync("/proc/sys/net/ipv4/tcp_ehash_entries", "utf8"))) > 0,
});
