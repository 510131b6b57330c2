import { afterEach, expect, test, vi } from "vitest";
import type { Core, CoreTypes } from "../core.ts";
import { VirtualCluster } from "./cluster.ts";
import { VirtualSocket } from "./socket.ts";
import { connectStrangers, VISIT_MS } from "./strangers.ts";

/** Sends many messages to each new peer. */
const greeter: Core<CoreTypes> = {
  create: () => null,
  step: (state, { event }) => ({ state, action: { name: event.kind, args: { i: "" } }, output: event.kind }),
  tasks: (kind) => ({
    cancelledTimers: [],
    timers: [],
    messages: Array.from({ length: kind === "nodeAvailable" ? 20 : 0 }, (_, index) => ({
      to: { kind: "all" },
      message: { index },
    })),
  }),
  decode: (message) => message as object,
  survivalRange: () => ({ min: 0, max: 0, description: "" }),
  save: () => null,
  timer: () => ({ delay: { min: 0, max: 0 }, isRecurring: false }),
};

const run = async (core = greeter) => {
  const program = { open: () => ({ core, disk: null }), onStep: () => undefined, onCrash: () => undefined };
  const cluster = new VirtualCluster(["S1", "S2"], 1, program);
  cluster.recover();
  await cluster.runFor(5000, 1000);
  return cluster;
};

afterEach(() => void vi.restoreAllMocks());

test("every message arrives, although reads split and join the frames", async () => {
  const emit = vi.spyOn(VirtualSocket.prototype, "emit");
  const { violations, counts } = await run();
  expect([violations, counts.steps]).toEqual([[], 2 * 22]);
  const chunks = emit.mock.calls.flatMap(([event, chunk]) => (event === "data" ? [String(chunk)] : []));
  expect(chunks.some((chunk) => chunk.length < 4)).toBe(true);
  expect(chunks.some((chunk) => chunk.split("index").length > 2)).toBe(true);
});

test("reports a lost message", async () => {
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its socket.
  const { write } = VirtualSocket.prototype;
  vi.spyOn(VirtualSocket.prototype, "write").mockImplementation(function (this: VirtualSocket, bytes) {
    if (!bytes.includes('"index":19')) write.call(this, bytes);
  });
  expect((await run()).violations[0]).toContain("has received 19 of its 20 messages");
});

test("reports a server that closes a healthy connection", async () => {
  expect((await run({ ...greeter, decode: () => "malformed" })).violations[0]).toContain(
    "which has no fault",
  );
});

test("reports strangers that are still connected", async () => {
  const cluster = await run();
  const violations = connectStrangers(cluster.network, cluster.portOf("S2"));
  expect(violations()).toContain("does not reject a connection that sends a copy of a hello");
  await cluster.runFor(VISIT_MS, 1000);
  expect(violations()).toEqual([]);
});
