import { afterEach, describe, expect, test, vi } from "vitest";
import { type BrokerState, createBrokerCore, LEDGER_TIMEOUTS_MS } from "../../broker/core.ts";
import { BROKER_LIMITS } from "../../broker/limits.ts";
import { type BrokerProgram, LEDGER_FILE, openBroker } from "../../broker/openBroker.ts";
import type { ServerLimits } from "../../cluster/tcp/limits.ts";
import type { FileSystem } from "../../cluster/tcp/platform.ts";
import { VirtualProcess } from "../../cluster/virtual/process.ts";
import { rules } from "../../ledger/rules.ts";
import { createLedgerStep } from "../../ledger/step.ts";
import { serverNames } from "../../cluster/world.ts";
import { CORPUS } from "./corpus.ts";
import { drawDimensions } from "./dimensions.ts";
import { FULL_SIZE, simulateFullSize } from "./fullSize.ts";
import { refusalOf } from "./ledgerMonitor.ts";
import { simulateServers } from "./simulateServers.ts";

afterEach(() => void vi.restoreAllMocks());

/** Returns the first violation in the corpus. Its small clusters come first, because they are fastest. */
const firstViolation = async (open?: typeof openBroker): Promise<string | undefined> => {
  const schedules = [...CORPUS.validated, ...CORPUS.monitored].map(drawDimensions);
  for (const dimensions of schedules.toSorted((left, right) => left.nodes.length - right.nodes.length)) {
    const [violation] = (await simulateServers(dimensions, open)).cluster.violations;
    if (violation !== undefined) return violation;
  }
  return undefined;
};

test("a run depends only on its seed", async () => {
  const [servers, again] = [
    await simulateServers(drawDimensions(3)),
    await simulateServers(drawDimensions(3)),
  ];
  expect(servers.cluster.violations).toEqual([]);
  expect(JSON.stringify(again.events())).toBe(JSON.stringify(servers.events()));
});

test(
  "the validated traces cross 2^31 in their terms and their sequence numbers",
  { tags: "nightly" },
  async () => {
    let text = "";
    for (const seed of CORPUS.validated)
      text += JSON.stringify((await simulateServers(drawDimensions(seed))).events().ledger);
    const lsns = [...text.matchAll(/"lsn":\{"#tup":\[(\d+),(\d+)/gu)];
    for (const part of [1, 2])
      expect(lsns.map((lsn) => Number(lsn[part]))).toEqual(expect.arrayContaining([2 ** 31 - 1, 2 ** 31]));
  },
);

test("correct servers violate nothing in many schedules", { tags: "nightly", timeout: 600_000 }, async () => {
  for (let seed = 1; seed <= 500; seed++)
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

const withCore = (
  change: (core: BrokerProgram["core"]) => Partial<BrokerProgram["core"]>,
): typeof openBroker => inProgram(({ core }) => ({ core: { ...core, ...change(core) } }));

const replacesUnreadableFile: typeof openBroker = (disk, options) => {
  let program: BrokerProgram | undefined;
  if (refusalOf(() => (program = openBroker(disk, options))) !== undefined)
    options.files?.rmSync(LEDGER_FILE, { force: true });
  return program ?? openBroker(disk, options);
};

type Case = [name: string, violation: RegExp, open: typeof openBroker];

const expectViolation = async (...[, violation, open]: Case) =>
  expect(await firstViolation(open)).toMatch(violation);

test.each<Case>([
  ["sends before it writes", /ends its step or sends while .*, but its disk has/u, writesOneStepLate],
  [
    "does not write its vote",
    /its term is \d+, but its disk has a vote in term/u,
    inProgram(({ persist }) => ({
      persist: (state) => persist({ ...state, elector: { ...state.elector, term: 0 } }),
    })),
  ],
  [
    "ignores a short write",
    /its disk has|LedgerFileError/u,
    inFiles((files) => ({
      writeSync: (file, bytes, offset) => files.writeSync(file, bytes, offset) && bytes.length,
    })),
  ],
  [
    "appends to a torn entry",
    /without removing the torn end/u,
    inFiles(() => ({ truncateSync: () => undefined })),
  ],
  ["never closes a file", /has \d+ files open/u, inFiles(() => ({ closeSync: () => undefined }))],
  ["never syncs a file", /has not synced/u, inFiles(() => ({ fdatasyncSync: () => undefined }))],
  ["never syncs its directory", /has not synced/u, inFiles(() => ({ syncDirectory: () => undefined }))],
  [
    "ignores `flushes`",
    /that it has flushed/u,
    (disk, options) => openBroker(disk, { ...options, flushes: false }),
  ],
  [
    "starts as a new node after a refusal",
    /starts with a ledger file that|does not refuse/u,
    replacesUnreadableFile,
  ],
  ["forgets its log", /recovers 0 records/u, (disk, options) => ({ ...openBroker(disk, options), disk })],
  ["ignores its limits", /but its limits require/u, withCore(() => ({ admit: () => "now" }))],
])("reports a server that %s", expectViolation);

describe("reports a server", { tags: "nightly" }, () => {
  test.each<Case>([
    [
      "keeps a temporary file",
      /leaves the file ledger.new behind/u,
      inFiles(() => ({ rmSync: () => undefined })),
    ],
    [
      "does not roll over",
      /does not start a new ledger file/u,
      (disk, options) =>
        openBroker(
          {
            ...disk,
            limits: disk.limits && { ...disk.limits, recordsPerFile: BROKER_LIMITS.recordsPerFile },
          },
          options,
        ),
    ],
    [
      "accepts invalid messages",
      /accepts a frame that is invalid/u,
      withCore(() => ({ decode: (message) => message as never })),
    ],
  ])("that %s", expectViolation);

  test.each<[keyof ServerLimits, change: number, RegExp]>([
    ["pendingHandshakes", 1, /connections without a hello after/u],
    ["helloTimeoutMs", 1, /at their timeout/u],
    ["helloTimeoutMs", -1, /just before their timeout|has no fault/u],
    ["welcomeTimeoutMs", 1, /accepts a welcome after its timeout/u],
    ["welcomeTimeoutMs", -1, /has no fault/u],
    ["handshakeBytes", 1, /above the limit|exceeds the limit/u],
    ["handshakeBytes", -1, /as malformed|has no fault/u],
    ["frameBytes", 1, /accepts a message that exceeds the limit/u],
    ["frameBytes", -1, /has no fault/u],
    ["unsentBytes", 1000, /beyond the limit of unsent bytes/u],
    ["redialDelayMs", -149, /again \d+ ms after a refusal/u],
  ])("whose %s is off by %i", async (limit, change, violation) => {
    // oxlint-disable-next-line typescript/unbound-method -- It is called with its process.
    const { start } = VirtualProcess.prototype;
    vi.spyOn(VirtualProcess.prototype, "start").mockImplementation(function (this: unknown, options, open) {
      return start.call(
        this,
        { ...options, limits: { ...options.limits, [limit]: options.limits[limit] + change } },
        open,
      );
    });
    expect(await firstViolation()).toMatch(violation);
  });
});

test("a calm period that fails says what each node waits for, and what it has rejected", async () => {
  const step = createLedgerStep({ ...rules, isNewRecord: () => false });
  const { cluster } = await simulateServers(
    { ...drawDimensions(1), nodes: serverNames(2), histories: {}, faultsMs: 0, timeouts: LEDGER_TIMEOUTS_MS },
    inProgram(() => ({ core: createBrokerCore(step) })),
  );
  const [violation] = cluster.violations;
  expect(violation).toMatch(/no leader has committed a request.*ended itself.*NEVER_HEALED/su);
  expect(violation).toMatch(/LDR_HEALING_STG3.* waits for acknowledgements of \d+\.\d+ \(it counts 1\)/u);
  expect(violation).toMatch(/waits for a snapshot from S\d\n +it has last rejected \{"kind":"Snapshot"/u);
});

test("a stall is reported, also if the watchdog ends it", async () => {
  const step = createLedgerStep({
    ...rules,
    isNewRecord: (state, from, lsn) =>
      (state.retries > 0 || state.fsm === "FOL_HEALED") && rules.isNewRecord(state, from, lsn),
  });
  const { cluster } = await simulateServers(
    { ...drawDimensions(1), nodes: serverNames(2), histories: {}, faultsMs: 0, timeouts: LEDGER_TIMEOUTS_MS },
    inProgram(() => ({ core: createBrokerCore(step) })),
  );
  expect(cluster.violations[0]).toMatch(/the cluster stalled until 3\d{5} ms.*waits for a snapshot from/su);
});

test("the trace of a cluster that holds elections forever ends within the terms that the specs know", async () => {
  const step = createLedgerStep({ ...rules, isNewRecord: () => false });
  const servers = await simulateServers(
    {
      ...drawDimensions(1),
      nodes: serverNames(2),
      histories: {},
      faultsMs: 0,
      timeouts: { REQUEST: 100, WATCHDOG: 250 },
    },
    inProgram(() => ({ core: createBrokerCore(step) })),
  );
  const terms = servers.events().ledger.map(({ args }) => Number(args?.["term"] ?? 0));
  expect([Math.max(...terms), servers.cluster.violations.length]).toEqual([45, 1]);
});

test("the trace has the log that is on the disk", async () => {
  const servers = await simulateServers(
    { ...drawDimensions(1), nodes: ["S1"], repaired: false, histories: {}, faultsMs: 0 },
    writesOneStepLate,
  );
  expect(servers.events().ledger.at(-1)?.state).toMatchObject({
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
