import { describe, expect, test } from "vitest";
import { type BrokerState, createBrokerCore } from "../../broker/core.ts";
import { type BrokerProgram, openBroker } from "../../broker/openBroker.ts";
import type { FileSystem } from "../../cluster/tcp/platform.ts";
import { rules } from "../../ledger/rules.ts";
import { createLedgerStep } from "../../ledger/step.ts";
import { BOUNDARIES, drawDimensions } from "./dimensions.ts";
import { FULL_SIZE, simulateFullSize } from "./fullSize.ts";
import { simulateOverload } from "./overload.ts";
import { simulateServers } from "./simulateServers.ts";

const seeds = (length: number) => Array.from({ length }, (_, index) => index + 1);

test("the default seeds have every number of nodes, every boundary and both variants", () => {
  const drawn = seeds(14).map(drawDimensions);
  expect(new Set(drawn.map(({ nodes }) => nodes.length))).toEqual(new Set(seeds(7)));
  expect(new Set(drawn.map(({ repaired, losesPower }) => `${repaired} ${losesPower}`)).size).toBe(3);
  for (const boundary of BOUNDARIES) {
    expect(drawn.some(({ histories }) => [1, 2].includes(boundary - (histories["S2"]?.votedIn ?? 0)))).toBe(
      true,
    );
    expect(drawn.some(({ sequence }) => sequence < boundary && sequence > boundary - 6)).toBe(true);
  }
});

test("a run depends only on its seed, tears a write, and crosses 2^31 in its term and its sequence number", async () => {
  const [servers, again] = [
    await simulateServers(drawDimensions(3)),
    await simulateServers(drawDimensions(3)),
  ];
  expect(servers.cluster.violations).toEqual([]);
  expect(JSON.stringify(again.events)).toBe(JSON.stringify(servers.events));
  expect(servers.cluster.counts.tornWrites).toBeGreaterThan(0);
  const lsns = [...JSON.stringify(servers.events.ledger).matchAll(/"lsn":\{"#tup":\[(\d+),(\d+)/gu)];
  for (const part of [1, 2])
    expect(lsns.map((lsn) => Number(lsn[part]))).toEqual(expect.arrayContaining([2 ** 31 - 1, 2 ** 31]));
});

test("correct servers violate nothing in many schedules", { tags: "nightly" }, async () => {
  for (const seed of seeds(500))
    expect((await simulateServers(drawDimensions(seed))).cluster.violations, `seed ${seed}`).toEqual([]);
});

const inProgram =
  (change: (program: BrokerProgram) => Partial<BrokerProgram>): typeof openBroker =>
  (...args) => {
    const program = openBroker(...args);
    return { ...program, ...change(program) };
  };

const inFiles =
  (change: (files: FileSystem) => Partial<FileSystem>): typeof openBroker =>
  (disk, { files, ...options }) => {
    const get = (target: FileSystem, name: keyof FileSystem) =>
      change(target)[name] ?? target[name].bind(target);
    return openBroker(disk, { ...options, files: files && new Proxy(files, { get }) });
  };

const writesOneStepLate = inProgram(({ persist }) => {
  let previous: BrokerState | undefined;
  return {
    persist: (state) => {
      if (previous !== undefined) persist(previous);
      previous = state;
    },
  };
});

test.each<[string, RegExp, typeof openBroker]>([
  ["sends before it writes", /in its log, but .* on its disk/u, writesOneStepLate],
  [
    "does not write its vote",
    /with term \d+, but \d+ on its disk/u,
    inProgram(({ persist }) => ({
      persist: (state) => persist({ ...state, elector: { ...state.elector, term: 0 } }),
    })),
  ],
  [
    "ignores a short write",
    /on its disk|LedgerFileError/u,
    inFiles((files) => ({
      writeSync: (file, bytes, offset) => files.writeSync(file, bytes, offset) && bytes.length,
    })),
  ],
  [
    "appends to a torn entry",
    /on its disk|LedgerFileError/u,
    inFiles(() => ({ truncateSync: () => undefined })),
  ],
  ["never closes a file", /leaves an old ledger file open/u, inFiles(() => ({ closeSync: () => undefined }))],
])("reports a server that %s", async (_, expected, open) => {
  let violation: string | undefined;
  for (const seed of seeds(14))
    violation ??= (await simulateServers(drawDimensions(seed), open)).cluster.violations[0];
  expect(violation).toMatch(expected);
});

test("five servers that count only one acknowledgement never commit", { tags: "nightly" }, async () => {
  const step = createLedgerStep({
    ...rules,
    hasCommitQuorum: (acks, quorum) => Math.min(acks, 2) === quorum,
  });
  const { cluster } = await simulateServers(
    drawDimensions(5),
    inProgram(() => ({ core: createBrokerCore(step) })),
  );
  expect(cluster.violations[0]).toContain("no leader commits");
});

test("the trace has the log that is on the disk", async () => {
  const { events } = await simulateServers(
    { ...drawDimensions(1), histories: {}, room: undefined },
    writesOneStepLate,
  );
  expect(events.ledger.at(-1)?.state).toMatchObject({
    node: { "#at": [[1, { lsn: { "#tup": [1, 2] }, log: { lsn: { "#tup": [0, 0] } } }]] },
  });
});

describe("a large cluster", () => {
  const violationsOf = async (open?: typeof openBroker) =>
    (await simulateFullSize(1, { ...FULL_SIZE, nodes: 2, queues: 200 }, open)).cluster.violations;

  test("keeps its queues through a failover, and refuses what exceeds a limit", async () => {
    expect(await violationsOf()).toEqual([]);
  });

  test("is reported if it has no limits", async () => {
    expect(
      await violationsOf(inProgram(({ core }) => ({ core: { ...core, admit: () => "now" } }))),
    ).not.toEqual([]);
  });

  test("is reported if a snapshot loses queues", async () => {
    const step = createLedgerStep({
      ...rules,
      localState: ({ log }) => ({ ...log.state, queues: log.state.queues.slice(0, 150) }),
    });
    const [violation] = await violationsOf(inProgram(() => ({ core: createBrokerCore(step) })));
    expect(violation).toMatch(/has 150 queues .*, expected 202/u);
  });
});

test("an overloaded cluster is reported if its operator waits behind the clients", async () => {
  const open = inProgram(({ core }) => ({
    core: { ...core, admit: (state) => core.admit?.(state, { kind: "unassign", queue: "" }) ?? "now" },
  }));
  expect((await simulateOverload(1, false, open)).cluster.violations[0]).toContain("no leader commits");
});
