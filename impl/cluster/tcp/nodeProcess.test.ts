import { expect, test } from "vitest";
import { SERVER_LIMITS } from "./limits.ts";
import { readCommandLine } from "./nodeProcess.ts";

const ARGS = ["--name=S2", "--port=7002", "S1=8001", "S2=8002"];

test("a server takes its identity, its secret and its seed from the command line", () => {
  expect(readCommandLine({ CLUSTER_TOKEN: "secret", CONFORMANCE_SEED: "7" }, ARGS)).toEqual({
    self: "S2",
    nodes: ["S1", "S2"],
    token: "secret",
    port: 7002,
    ports: { S1: 8001, S2: 8002 },
    maxEvents: Infinity,
    seed: 7,
    limits: SERVER_LIMITS,
  });
});

test("a server does not start without a secret, or without its own entry in the list", () => {
  expect(() => readCommandLine({}, ARGS)).toThrow("usage:");
  expect(() => readCommandLine({ CLUSTER_TOKEN: "secret" }, ARGS.slice(0, -1))).toThrow("usage:");
});
