import { encodeFrame, encodeWire, type Hello } from "../tcp/channel.ts";
import type { VirtualNetwork } from "./network.ts";
import type { SocketOwner, VirtualSocket } from "./socket.ts";

/** The name of every program that is not a node of the cluster. */
export const STRANGER = "a stranger";

const owner: SocketOwner = {
  node: STRANGER,
  pausedUntil: 0,
  run: (callback) => callback(),
  beforeSend: () => undefined,
  onDrained: () => undefined,
  onNeedlessClose: () => undefined,
};

/** Time for the timeout of a hello, and then for the health checks. */
export const VISIT_MS = 3000;

/** More than the handshakes that a server allows at a time, so that it must forget those that have ended. */
const HEALTH_CHECKS = 70;

/**
 * Connects other programs to a port of a virtual network without faults. Returns a function to call after `VISIT_MS`,
 * which reports those that the server has answered or has not disconnected.
 */
export const connectStrangers = (network: VirtualNetwork, port: number): (() => readonly string[]) => {
  const connect = (): VirtualSocket => network.connect(owner, port).on("error", () => undefined);
  const strangers = Object.entries(invalidOpenings(network, port)).map(([name, bytes]) => {
    const socket = connect();
    if (bytes.length > 0) socket.write(bytes);
    return { name, socket };
  });
  const checkHealth = (remaining: number): void => {
    connect().destroy();
    if (remaining > 1) network.scheduler.after(10, () => checkHealth(remaining - 1));
  };
  // These come after the timeouts of the others, which would free room.
  network.scheduler.after(VISIT_MS - 10 * (HEALTH_CHECKS + 1), () => checkHealth(HEALTH_CHECKS));
  return () =>
    strangers.flatMap(({ name, socket }) =>
      socket.isDestroyed && socket.peer?.firstWrite === undefined
        ? []
        : `does not reject a connection that sends ${name}`,
    );
};

const invalidOpenings = (network: VirtualNetwork, port: number): Readonly<Record<string, Buffer>> => {
  const unrelated = {
    nothing: Buffer.alloc(0),
    "an HTTP request": Buffer.from("GET / HTTP/1.1\r\n\r\n"),
    "an empty frame": Buffer.alloc(4),
    "a length above 2^31": Buffer.alloc(8, 0xff),
    "invalid JSON": encodeFrame(Buffer.from("{")),
    null: encodeFrame(Buffer.from("null")),
  };
  const acceptor = network.ports.get(port)?.owner;
  const hello = [...network.sockets]
    .flatMap(({ isEstablished, peer, firstWrite }) =>
      isEstablished && peer?.owner === acceptor && firstWrite ? [firstWrite] : [],
    )
    .map((frame) => JSON.parse(frame.subarray(4).toString()) as Hello | { readonly kind: "welcome" })
    .find((frame) => frame.kind === "hello");
  if (hello === undefined) return unrelated;
  const changed = (change: Partial<Hello>): Buffer => encodeFrame(encodeWire({ ...hello, ...change }));
  return {
    ...unrelated,
    "a copy of a hello": changed({}),
    "half a hello": changed({}).subarray(0, 40),
    "a hello with the proof of an earlier attempt": changed({ attempt: hello.attempt + 1 }),
    "a hello with the proof of an earlier incarnation": changed({ incarnation: hello.incarnation + 1 }),
    "a hello with a short proof": changed({ attempt: hello.attempt + 1, proof: "x" }),
  };
};
