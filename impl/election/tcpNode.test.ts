import { connect, type Socket } from "node:net";
import { afterEach, describe, expect, test, vi } from "vitest";
import {
  createFrameReader,
  encodeFrame,
  encodeWire,
  type Hello,
  type RejectionKind,
  type WireFrame,
} from "../cluster/tcp/channel.ts";
import { SERVER_LIMITS } from "../cluster/tcp/limits.ts";
import { createTcpNode, type NodeTransition, type TcpNode } from "../cluster/tcp/node.ts";
import { helloProof } from "../cluster/tcp/handshake.ts";
import { realPlatform } from "../cluster/tcp/platform.ts";
import { configFor, defaultConfig } from "../elector/create.ts";
import { election, type Election, type ElectionDisk } from "./core.ts";

// Runs three nodes in this process over real sockets, with a client that sends invalid data to one of them.

const nodes = ["S1", "S2", "S3"];
const token = "test token";
const config = configFor(3, {
  ...defaultConfig,
  initialWaitTimeoutMs: 60,
  maxRandomWaitTimeoutMs: 50,
  scoutingResultTimeoutMs: 200,
  electionResultTimeoutMs: 200,
  heartbeatBroadcastPeriodMs: 50,
  heartbeatCheckPeriodMs: 25,
  heartbeatMissCount: 40,
});

interface RunningNode {
  readonly node: TcpNode<Election>;
  readonly transitions: NodeTransition<Election>[];
  readonly port: number;
}

const resources: { close: () => void }[] = [];
/** The nodes for which recording fails. They are closed, as if their processes had exited. */
const failingRecorders = new Set<string>();
afterEach(() => {
  failingRecorders.clear();
  for (const resource of resources.splice(0)) resource.close();
});

const disk: ElectionDisk = { config, term: 0, memory: "durable" };

const start = async (self: string, port = 0, maxEvents = 10_000): Promise<RunningNode> => {
  const transitions: NodeTransition<Election>[] = [];
  const identity = { self, nodes, token, incarnation: 1, disk, seed: nodes.indexOf(self), port };
  const node = createTcpNode(
    election,
    { ...identity, platform: realPlatform, limits: SERVER_LIMITS, maxEvents },
    (transition) => {
      if (!failingRecorders.has(self)) return `${self}.${transitions.push(transition)}`;
      node.close();
      return "";
    },
  );
  resources.push(node);
  const listenResult = await node.listen();
  if (!("port" in listenResult)) throw new Error(listenResult.reason);
  return { node, transitions, port: listenResult.port };
};

const startAll = async (names: readonly string[] = nodes): Promise<ReadonlyMap<string, RunningNode>> => {
  const running = new Map<string, RunningNode>();
  for (const name of names) running.set(name, await start(name));
  const ports = Object.fromEntries([...running].map(([name, { port }]) => [name, port]));
  for (const { node } of running.values()) node.begin(ports);
  return running;
};

const getNode = (running: ReadonlyMap<string, RunningNode>, name: string): RunningNode => {
  const runningNode = running.get(name);
  if (runningNode === undefined) throw new Error(name);
  return runningNode;
};

const waitForLeader = (running: ReadonlyMap<string, RunningNode>) =>
  vi.waitFor(
    () => {
      const states = [...running.values()].map(({ node }) => node.state());
      expect(new Set(states.map(({ leaderId }) => leaderId)).size).toBe(1);
      expect(states.filter(({ role }) => role === "Leader")).toHaveLength(1);
    },
    { timeout: 8000 },
  );

/**
 * Connects to a node. Returns the socket, the frames received, and a promise that resolves when the
 * connection closes.
 */
const openConnection = (port: number): { socket: Socket; closed: Promise<void>; frames: WireFrame[] } => {
  const socket = connect({ host: "127.0.0.1", port });
  resources.push({ close: () => socket.destroy() });
  socket.on("error", () => undefined);
  const reader = createFrameReader();
  const frames: WireFrame[] = [];
  socket.on("data", (chunk) => {
    for (const frame of reader.push(Buffer.from(chunk)).frames)
      frames.push(JSON.parse(frame.toString()) as WireFrame);
  });
  return { socket, frames, closed: new Promise((resolve) => socket.once("close", () => resolve())) };
};

/** Returns a hello frame with a valid proof, by default from S1 to S3. */
const hello = (port: number, overrides: Partial<Hello> = {}): Hello => {
  const fields = { from: "S1", to: "S3", incarnation: 1, attempt: 1, id: "S1.1.1", ...overrides };
  return { proof: helloProof(token, fields, port), ...fields, kind: "hello" };
};
const encodeFrames = (...frames: readonly WireFrame[]): Buffer =>
  Buffer.concat(frames.map((frame) => encodeFrame(encodeWire(frame))));
const textFrame = (payload: string): Buffer => encodeFrame(Buffer.from(payload));
const heartbeat = {
  kind: "message",
  from: "S1",
  id: "S1.1.9",
  message: { kind: "LeaderHeartbeat", term: 7 },
} as const;

const invalidInputs: readonly (readonly [string, Buffer | ((port: number) => Buffer), RejectionKind])[] = [
  ["a length of 1 GiB", Buffer.from([0x40, 0, 0, 0, 1, 2, 3]), "oversized"],
  ["a length of 0", Buffer.from([0, 0, 0, 0]), "empty"],
  ["an HTTP request", Buffer.from("GET / HTTP/1.1\r\n\r\n"), "oversized"],
  ["invalid JSON", textFrame("nothing"), "malformed"],
  ["JSON that is not an object", textFrame("[1]"), "malformed"],
  ["an unknown kind", textFrame('{"kind":"attach"}'), "unknownKind"],
  ["a message before a hello", encodeFrames(heartbeat), "unexpected"],
  [
    "a term out of range",
    textFrame(
      '{"kind":"message","from":"S1","id":"x","message":{"kind":"LeaderHeartbeat","term":9007199254740992}}',
    ),
    "badValue",
  ],
  ["a wrong token", (port) => encodeFrames(hello(port, { proof: "wrong proof" })), "wrongToken"],
  ["a hello made for another port", (port) => encodeFrames(hello(port + 1)), "wrongToken"],
  [
    "a hello with the proof of another attempt",
    (port) => encodeFrames(hello(port, { attempt: 9, proof: hello(port).proof })),
    "wrongToken",
  ],
  ["an unknown node", (port) => encodeFrames(hello(port, { from: "S9" })), "wrongNode"],
  ["the node's own name", (port) => encodeFrames(hello(port, { from: "S3" })), "wrongNode"],
  ["a hello for another node", (port) => encodeFrames(hello(port, { to: "S2" })), "wrongTarget"],
];

const bytesFor = (bytes: Buffer | ((port: number) => Buffer), port: number): Buffer =>
  typeof bytes === "function" ? bytes(port) : bytes;

describe("three nodes", () => {
  test("elect a leader, and record each message before sending it", async () => {
    const running = await startAll();
    await waitForLeader(running);
    const all = [...running.values()].flatMap(({ transitions }) => transitions);
    const steps = [...running].flatMap(([name, { transitions }]) =>
      transitions.map((_, index) => `${name}.${index + 1}`),
    );
    for (const { received } of all) if (received !== undefined) expect(steps).toContain(received);
    expect(all.filter(({ action }) => action.name === "ApplyNodeAvailable")).toHaveLength(6);
  });

  test("keep their connections and their leader when invalid clients connect", async () => {
    const running = await startAll();
    await waitForLeader(running);
    const { node, port } = getNode(running, "S3");
    for (const [, bytes] of invalidInputs) {
      const { socket, closed, frames } = openConnection(port);
      socket.write(bytesFor(bytes, port));
      await closed;
      expect(frames).toEqual([]);
    }
    const partialClient = openConnection(port);
    partialClient.socket.end(encodeFrames(hello(port)).subarray(0, 20));
    await partialClient.closed;
    const expected: Partial<Record<RejectionKind, number>> = { truncatedFrame: 1 };
    for (const [, , kind] of invalidInputs) expected[kind] = (expected[kind] ?? 0) + 1;
    await vi.waitFor(() => expect(node.rejections()).toEqual(expected));
    const disconnects = [...running.values()].flatMap(({ transitions }) =>
      transitions.filter(({ action }) => action.name === "ApplyNodeUnavailable"),
    );
    expect(disconnects).toEqual([]);
    await waitForLeader(running);
    expect(node.state().term).toBeLessThan(7);
  });
});

describe("a single node", () => {
  test.each(invalidInputs)("rejects %s, and counts the rejection", async (_, bytes, kind) => {
    const running = await startAll(["S3"]);
    const { node, port, transitions } = getNode(running, "S3");
    const { socket, closed } = openConnection(port);
    socket.write(bytesFor(bytes, port));
    await closed;
    expect(node.rejections()).toEqual({ [kind]: 1 });
    expect(transitions.map(({ action }) => action.name)).not.toContain("ApplyNodeAvailable");
  });

  test("rejects a stale connection attempt from a peer, and keeps the newer connection", async () => {
    const { node, port, transitions } = getNode(await startAll(["S3"]), "S3");
    const newer = openConnection(port);
    newer.socket.write(encodeFrames(hello(port, { incarnation: 2, attempt: 3 })));
    await vi.waitFor(() => expect(newer.frames).not.toHaveLength(0));
    for (const staleHello of [
      hello(port, { incarnation: 2, attempt: 3 }),
      hello(port, { incarnation: 1, attempt: 9 }),
    ]) {
      const { socket, closed } = openConnection(port);
      socket.write(encodeFrames(staleHello));
      await closed;
    }
    expect(node.rejections()).toEqual({ stale: 2 });
    newer.socket.write(encodeFrames(heartbeat));
    await vi.waitFor(() => expect(transitions.map(({ received }) => received)).toContain("S1.1.9"));
  });

  test("closes a peer's old connection before it accepts a new one", async () => {
    const { port, transitions } = getNode(await startAll(["S3"]), "S3");
    const first = openConnection(port);
    first.socket.write(encodeFrames(hello(port)));
    await vi.waitFor(() => expect(first.frames).not.toHaveLength(0));
    const second = openConnection(port);
    second.socket.write(encodeFrames(hello(port, { attempt: 2, id: "S1.1.2" })));
    await first.closed;
    await vi.waitFor(() => expect(second.frames).not.toHaveLength(0));
    const peerTransitions = transitions.filter(({ action }) => action.args.j === "S1");
    expect(peerTransitions.map(({ action, received }) => [action.name, received])).toEqual([
      ["ApplyNodeAvailable", "S1.1.1"],
      ["ApplyNodeUnavailable", undefined],
      ["ApplyNodeAvailable", "S1.1.2"],
    ]);
    expect(peerTransitions.map(({ connected }) => connected)).toEqual([["S1"], [], ["S1"]]);
  });

  test.each([
    ["a second hello", encodeFrames(hello(1, { attempt: 2 })), "unexpected"],
    ["another node's message", encodeFrames({ ...heartbeat, from: "S2" }), "wrongNode"],
    [
      "an invalid term",
      textFrame('{"kind":"message","from":"S1","id":"x","message":{"kind":"LeaderHeartbeat","term":0}}'),
      "badValue",
    ],
  ] as const)("closes a peer's connection on %s", async (_, bytes, kind) => {
    const { node, port, transitions } = getNode(await startAll(["S3"]), "S3");
    const { socket, closed, frames } = openConnection(port);
    socket.write(encodeFrames(hello(port)));
    await vi.waitFor(() => expect(frames).not.toHaveLength(0));
    socket.write(bytes);
    await closed;
    expect(node.rejections()).toEqual({ [kind]: 1 });
    // A timer may have fired in between.
    const peerTransitions = transitions.filter(({ action }) => action.args.j === "S1");
    expect(peerTransitions.at(-1)?.action.name).toBe("ApplyNodeUnavailable");
  });

  test("accepts no connection before its first step", async () => {
    const { node, port, transitions } = await start("S3");
    const { socket, closed } = openConnection(port);
    socket.write(encodeFrames(hello(port)));
    await closed;
    expect([transitions, node.rejections()]).toEqual([[], {}]);
  });

  test(
    "closes connections that send no hello in time, and limits their number",
    { tags: "slow" },
    async () => {
      const { node, port } = await start("S3");
      node.begin({});
      const silent = Array.from({ length: 64 }, () => openConnection(port));
      await vi.waitFor(() => expect(silent.every(({ socket }) => !socket.connecting)).toBe(true));
      await openConnection(port).closed;
      await vi.waitFor(() => expect(node.rejections()).toEqual({ tooManyPendingHandshakes: 1 }));
      await Promise.all(silent.map(({ closed }) => closed));
      expect(node.rejections()).toEqual({ tooManyPendingHandshakes: 1, helloTimeout: 64 });
    },
  );

  test("sends nothing for a step that could not be recorded", async () => {
    const { node, port } = await start("S3");
    node.begin({});
    const { socket, closed, frames } = openConnection(port);
    failingRecorders.add("S3");
    socket.write(encodeFrames(hello(port)));
    await closed;
    expect([frames, node.state().role]).toEqual([[], "Follower"]);
  });

  test("reports that its port is in use", async () => {
    const { port } = await start("S3");
    await expect(start("S2", port)).rejects.toThrow("EADDRINUSE");
  });

  test("handles stop, start and setQuorum requests", async () => {
    const { node, transitions } = getNode(await startAll(["S3"]), "S3");
    node.handleRequest({ kind: "setQuorum", quorum: 3 });
    node.handleRequest({ kind: "setQuorum", quorum: 3 });
    node.handleRequest({ kind: "stop" });
    node.handleRequest({ kind: "start" });
    expect(transitions.map(({ action }) => action.name)).toEqual(["Start", "SetQuorum", "Stop", "Start"]);
  });

  test("stops taking steps when it reaches its event limit", async () => {
    const { node, transitions } = await start("S3", 0, 2);
    node.begin({});
    for (const quorum of [1, 2, 3]) node.handleRequest({ kind: "setQuorum", quorum });
    expect([transitions.length, node.events()]).toEqual([2, 2]);
  });
});
