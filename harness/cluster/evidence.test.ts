import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { readTrace } from "../../traces/format/decode.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { describeEffect, idleFaultWarnings, NO_TRAFFIC, type FaultEvidence } from "./evidence.ts";
import { REGISTER, registerCluster } from "./fixtures/registerCluster.ts";
import type { ClusterNode, ClusterOptions } from "./options.ts";
import { ClusterRecordings } from "./recordings.ts";
import { TrafficCounter } from "./trafficCounter.ts";

const fault = (fields: Partial<FaultEvidence>): FaultEvidence => ({
  ...{ step: "isolate c", kind: "cut", at: 0, programs: 0, hadEffect: true, ...NO_TRAFFIC },
  ...fields,
});

test.for<readonly [Partial<FaultEvidence>, string]>([
  [{ connections: 2, bytes: 10, datagrams: 1 }, "held back 2 connections (10 bytes), dropped 1 datagram"],
  [{ kind: "delay", datagrams: 3 }, "delayed 3 datagrams"],
  [{ kind: "disconnect", connections: 1 }, "closed 1 connection"],
  [{ kind: "kill", programs: 2 }, "ended 2 programs"],
  [{ hadEffect: false }, "no effect"],
  [{ kind: "custom", hadEffect: null }, "effect unknown"],
])("describeEffect(%o)", ([fields, text]) => expect(describeEffect(fault(fields))).toBe(text));

test("each step without an effect gets one warning, unless it was drawn at random", () => {
  const idle = fault({ hadEffect: false });
  const runs = [
    { directory: "random-1", isRandom: true, faults: [{ ...idle, step: "isolate b" }] },
    { directory: "aimed-1", isRandom: false, faults: [idle, idle, fault({ step: "crash a" })] },
    { directory: "aimed-2", isRandom: false, faults: [idle, fault({ step: "flip a", hadEffect: null })] },
  ];
  expect(idleFaultWarnings(runs.map((run) => ({ ...run, links: [] })))).toMatchObject([
    { code: "VAC018", message: 'the fault "isolate c" had no effect in aimed-1 and 1 other run' },
  ]);
});

test("a fault counts each connection once, and none to a port that was never open", () => {
  const counter = new TrafficCounter();
  const [open, closed] = [{ port: 1 }, { port: 2 }];
  for (const connection of [open, open, closed]) counter.countConnection(0, connection, 5);
  counter.markReached(1);
  expect(counter.report().faults.get(0)).toEqual({ connections: 1, bytes: 10, datagrams: 0 });
});

test("cuts of a link accumulate until it is healed, and a delay replaces another", () => {
  const counter = new TrafficCounter();
  const link = { from: "a", to: "b" };
  for (const [number, kind] of (["cut", "cut", "delay", "delay"] as const).entries())
    counter.setFault(link, kind, number);
  expect([counter.faultsOn([link], "cut"), counter.faultsOn([link], "delay")]).toEqual([[0, 1], [3]]);
  counter.setFault(link, "cut", undefined);
  expect([counter.faultsOn([link], "cut"), counter.faultsOn([link], "delay")]).toEqual([[], [3]]);
});

describe.skipIf(!existsSync("/proc/net/tcp"))("the runs of a cluster", { timeout: 120_000 }, () => {
  /** Node b replicates from a, and c is connected to nobody. */
  const withLoneNode = (options: Partial<ClusterOptions<"main">>) =>
    new ClusterRecordings({
      ...registerCluster,
      nodes: ["a", "b", "c"],
      clients: 1,
      command: (node: ClusterNode<"main">, nodes: readonly ClusterNode<"main">[]) =>
        node.name === "c" ? [...REGISTER, node.listen.main] : registerCluster.command(node, nodes),
      ...options,
    });
  const request = (project = "first", spec = "Register") => ({
    ...{ seed: 1, all: false, args: [], folder: directoryForTest(), project, spec },
    ...{ signal: new AbortController().signal, progress: () => undefined },
  });
  const gapOf = async (file = "") => {
    const trace = await readTrace(file);
    return trace.ok ? [trace.value.header.spec, trace.value.gap?.reason] : trace.problems;
  };
  const WRITES = "await written; await written";

  test("each fault has its own evidence", async () => {
    const steps = [
      ...["isolate c", "cut a>b", "delay b 10", "disconnect a c", "delay 0", "pause c"],
      ...["crash c", "crash c", "restart c", "restart c", "disconnect a b"],
    ];
    const schedule = steps
      .map((step) => `${step}; ${WRITES}`)
      .join("; ")
      .replace("delay b", "heal; delay b");
    const recordings = withLoneNode({ schedules: { all: schedule }, network: "proxies" });
    const { clusterRuns, inconclusive } = await recordings.record(request(), "history");
    const [{ faults, links, directory } = { faults: [], links: [], directory: "" }] = clusterRuns;
    expect(inconclusive).toEqual([]);
    expect(faults.map((evidence) => `${evidence.step}: ${describeEffect(evidence)}`)).toEqual([
      "isolate c: no effect",
      expect.stringMatching(/^cut a>b: held back 1 connection \([1-9]\d* bytes\)$/u),
      expect.stringMatching(/^delay b 10: delayed 1 connection \([1-9]\d* bytes\)$/u),
      "disconnect a c: no effect",
      "pause c: paused 1 program",
      "crash c: ended 1 program",
      "crash c: no effect",
      "restart c: ended 1 program",
      "disconnect a b: closed 1 connection",
    ]);
    expect(links.filter(({ bytes }) => bytes > 0).map(({ from, to }) => `${from}>${to}`)).toEqual([
      "a>b",
      "b>a",
    ]);
    expect(readFileSync(path.join(directory, "timeline.txt"), "utf8")).toMatch(
      /Z isolate c: no effect$[^]*^link a>b: delivered 0 connections, [1-9]\d* bytes$/mu,
    );
  });

  test(
    "if no fault had an effect, each system that shares the runs is inconclusive",
    { tags: "slow" },
    async () => {
      const recordings = withLoneNode({ schedules: { idle: `isolate c; ${WRITES}` } });
      const logs = await recordings.record(request("logs"), "logs");
      const first = await recordings.record(request("first", "One"), "history");
      const second = await recordings.record(request("second", "Two"), "history");
      const [reason] = logs.inconclusive;
      expect(reason).toContain("no fault of any run had an effect");
      for (const { clusterRuns, inconclusive } of [first, second])
        expect({ clusterRuns, inconclusive }).toEqual({
          clusterRuns: logs.clusterRuns,
          inconclusive: [reason],
        });
      expect(await gapOf(first.tracePaths[0])).toEqual(["One", reason]);
      expect(await gapOf(second.tracePaths[0])).toEqual(["Two", reason]);
      const again = await recordings.record(request("logs"), "logs");
      expect(again.tracePaths).not.toEqual(logs.tracePaths);
    },
  );

  test.for([
    ["another run has an effect", { idle: `isolate c; ${WRITES}`, crash: `crash c; ${WRITES}` }],
    ["a step of the user may have had one", { idle: `isolate c; flip c; ${WRITES}` }],
    ["there is no fault", { calm: WRITES }],
  ] as const)("a check can pass if %s", { tags: "nightly" }, async ([, schedules]) => {
    const recordings = withLoneNode({ schedules, steps: { flip: () => undefined } });
    expect((await recordings.record(request(), "history")).inconclusive).toEqual([]);
  });

  test("connections that the proxies reset are no traffic", { tags: "nightly" }, async () => {
    const dial = `setInterval(() => net.connect(process.argv[1]).on("error", () => {}).write("x"), 20); console.log("up")`;
    const recordings = withLoneNode({
      command: (_, [a]) => [process.execPath, "--eval", dial, a?.advertise.main ?? 0],
      ready: /up/u,
      operation: undefined,
      network: "proxies",
      schedules: { cut: "run 300; isolate a; run 300" },
    });
    const { inconclusive, clusterRuns } = await recordings.record(request(), "logs");
    expect(inconclusive[0]).toContain("no traffic between the nodes");
    expect(clusterRuns).toMatchObject([{ links: [], faults: [{ hadEffect: false }] }]);
  });
});
