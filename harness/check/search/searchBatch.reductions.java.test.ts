import { beforeAll, describe, expect, test } from "vitest";
import { createRandom } from "../mutate/generateMutants.ts";
import type { SearchReport } from "../checkReport.ts";
import {
  checkRuns,
  event,
  log,
  operation,
  padLogs,
  SEARCHES,
  sequential,
  work,
  wrongVerdicts,
  type Line,
  type Log,
  type Reports,
  type Runs,
} from "../fixtures/runs.ts";

const NIGHTLY = { tags: "nightly" };

type Reduction = SearchReport["reductions"][number];

/** Each round needs one of the indeterminate writes, and any of them will do. */
const rounds = (writes: number, count: number, last: string): readonly Log[] => [
  log(
    Array.from({ length: writes }, (_, index) => operation(`SetX ${index + 1}`, 1)),
    sequential(2, ...Array.from({ length: count }, () => ["Positive", "SetX 0"]).flat(), last),
  ),
];

/**
 * Either indeterminate operation explains the first read. The later reads determine which operation must be
 * saved for them.
 */
const ambiguousHistory = (...laterEvents: readonly string[]): readonly Log[] => [
  log(operation("SetX 1", 1), operation("IncX", 1), sequential(2, "GetX 1", "SetX 5", ...laterEvents)),
];

/** `Clear` conflicts with all writers, so the run has a single partition. */
const race = (read: string): readonly Log[] => padLogs([log("SetX 1"), log("SetX 2")], log(read, "Clear"));

const keyedRun = (logs: readonly Log[], ...last: readonly string[]): readonly Log[] =>
  padLogs(logs, log(...last));

/**
 * In each group, the refutation of the first run relies on the reduction, and an unsound version of the
 * reduction gives a wrong verdict for one of the other runs. Runs come in mirrored pairs where the heuristics
 * might guess the correct order for one of them.
 */
const RUNS: Readonly<
  Record<
    Exclude<
      Reduction,
      "relaxation" | "counting" | "eager" | "value-merging" | "clock-limits" | "postponement" | "projection"
    >,
    Runs
  >
> = {
  "read-only": {
    "diverges: a stale read": [log("GetX 0"), log("SetX 1", "GetX 0")],
    "conforms: a write that would change nothing now is needed later": [
      log("SetX 0"),
      log("SetX 1", "GetX 0"),
    ],
    "conforms: a read that is not enabled yet": [log("GetX 1"), log("SetX 1", "GetX 1")],
    "diverges: an indeterminate read explains nothing": [
      log(operation("GetX 1", 1), sequential(2, "GetX 1")),
    ],
    "conforms: an indeterminate write explains a read": [
      log(operation("SetX 1", 1), sequential(2, "GetX 1")),
    ],
  },
  symmetry: {
    "diverges: three increments do not make 4": [log("IncX"), log("IncX"), log("IncX", "GetX 4")],
    "conforms: the increment with a successor is first": [log("IncX"), log("IncX"), log("IncX", "GetX 1")],
    "conforms: the increment with a successor is last": [log("IncX", "GetX 3"), log("IncX"), log("IncX")],
    "conforms: increments that log different states": [3, 2, 1].map((x) =>
      log(event("IncX", { state: { x } })),
    ),
    "conforms: all of three equal indeterminate increments": [
      log(
        [1, 2, 3].map((began) => operation("IncX", began)),
        sequential(4, "GetX 3"),
      ),
    ],
  },
  subsumption: {
    "diverges: two indeterminate operations for three reads": ambiguousHistory("GetX 6", "SetX 5", "GetX 1"),
    "conforms: the increment must be saved for later": ambiguousHistory("GetX 6"),
    "conforms: the write must be saved for later": ambiguousHistory("GetX 1"),
  },
  "partial-order": {
    "diverges: the value was never written": race("GetX 3"),
    "conforms: the first writer wins": race("GetX 1"),
    "conforms: the second writer wins": race("GetX 2"),
    "conforms: the conflicting write is not ready yet": padLogs(
      [log("SetX 1"), log(work(2, 3), "SetX 2")],
      log("GetX 1", "Clear"),
    ),
    "conforms: the conflicting write waits for a third process": padLogs(
      [
        log("SetX 1"),
        log(event("SetX 2", { after: ["go"] })),
        log(work(3, 2), event("SetY 1", { id: "go" })),
      ],
      log("GetX 1", "Clear"),
    ),
  },
  partitioning: {
    "diverges: the value was never written to the key": keyedRun(
      [log("Write 1 1"), log("Write 1 2"), log("Write 2 3")],
      "Read 1 3",
    ),
    "conforms: the value is copied from another key": keyedRun(
      [log("Copy 1 2"), log("Write 1 2"), log("Write 2 3")],
      "Read 1 3",
    ),
    "conforms: a read of two keys": keyedRun([log("Write 1 1"), log("Write 1 2"), log("Write 2 3")], "Sum 4"),
    "diverges: a wrong read of two keys": keyedRun(
      [log("Write 1 1"), log("Write 1 2"), log("Write 2 3")],
      "Sum 6",
    ),
    "diverges: each key has a witness, but the run has none": keyedRun(
      [log("Write 1 1", "Read 2 0"), log("Write 2 1", "Read 1 0")],
      "Ping",
    ),
  },
};

const relaxation = (writes: number): Runs => ({
  "diverges: no indeterminate write has the value": rounds(writes, writes - 1, "GetX 20"),
  "conforms: the first write must be saved for the end": rounds(writes, writes - 1, "GetX 1"),
  "conforms: the last write must be saved for the end": rounds(writes, writes - 1, `GetX ${writes}`),
  "diverges: a write would have to take effect twice": rounds(writes, writes, "GetX 1"),
});

const expectRefutedWith = (reduction: string, reports: Reports): void => {
  expect(wrongVerdicts(reports)).toEqual([]);
  const { search } = Object.values(reports)[0] ?? {};
  expect(search).toMatchObject({ mode: "default", decidedBy: "refutation" });
  expect(search?.reductions).toContain(reduction);
};

const combineRuns = (groups: readonly Runs[]): Runs =>
  Object.fromEntries(groups.flatMap((runs) => Object.entries(runs)));

describe("reductions", () => {
  let reports: Reports = {};
  beforeAll(async () => {
    reports = await checkRuns(combineRuns(Object.values(RUNS)), { firstPassBudget: 1 });
  });

  test.for(Object.entries(RUNS))(
    "%s is reported in a refutation and does not change any verdict",
    ([reduction, runs]) => {
      const groupReports = Object.entries(reports).filter(([name]) => name in runs);
      expectRefutedWith(reduction, Object.fromEntries(groupReports));
    },
  );

  // With fewer writes, the regular search finishes before the relaxed search is first scheduled.
  test("relaxation is reported in a refutation and does not change any verdict", NIGHTLY, async () =>
    expectRefutedWith("relaxation", await checkRuns(relaxation(10), { firstPassBudget: 1 })),
  );

  test("the exhaustive search gives the same verdicts without any reductions", NIGHTLY, async () => {
    const exhaustiveReports = await checkRuns(combineRuns([...Object.values(RUNS), relaxation(6)]), {
      search: "exhaustive",
    });
    expect(wrongVerdicts(exhaustiveReports)).toEqual([]);
    for (const { search } of Object.values(exhaustiveReports))
      expect(search).toMatchObject({ mode: "exhaustive", reductions: [] });
  });
});

test("a search that has forgotten its first choice does not refute the run, but makes the choice again", async () => {
  const forgotten = (read: string): readonly Log[] =>
    padLogs([log("SetX 1"), log("SetX 2")], log(work(1, 12), read, "Clear"), 2, 1);
  const runs = {
    "conforms: the first write is last": forgotten("GetX 1"),
    "conforms: the second write is last": forgotten("GetX 2"),
    "diverges: no write has the value": forgotten("GetX 3"),
  };
  const reports = await checkRuns(runs, { firstPassBudget: 3 });
  expect(wrongVerdicts(reports)).toEqual([]);
  expect(Object.values(reports).map(({ matched }) => matched)).toEqual([18, 18, 16]);
});

describe("partial-order reduction preserves", NIGHTLY, () => {
  // The writes to x and y commute, but x stays 1 until y is 0 again. The write to x must therefore be delayed
  // although it is ready.
  const x = log(event("SetX 1", { id: "x is 1" }), event("SetX 0", { after: ["y is 0"] }));
  const y = log("SetY 1", event("SetY 0", { id: "y is 0" }));
  const overlapping = log("SetY 1", event("SetY 0", { id: "y is 0", after: ["x is 1"] }));
  const runs = {
    "conforms: x is in the first log": padLogs([x, y], log("Clear"), 5),
    "conforms: x is in the second log": padLogs([y, x], log("Clear"), 5),
    "conforms: y is not ready at first": padLogs([x, log(work(2, 3), y)], log("Clear"), 5),
    "conforms: x and y are in different partitions": padLogs([x, y], log("Ping"), 5),
    "diverges: x and y overlap in every interleaving": padLogs([x, overlapping], log("Clear"), 5),
    "diverges: the partitions overlap in every interleaving": padLogs([x, overlapping], log("Ping"), 5),
  };

  test.for(["INVARIANT Exclusive", "PROPERTY ExclusiveStep", "PROPERTY ExclusiveForEver"])(
    "%s",
    async (cfg) => {
      const reducedReports = await checkRuns(runs, { cfg, firstPassBudget: 1 });
      expect(wrongVerdicts(reducedReports)).toEqual([]);
      for (const name of [
        "conforms: x is in the first log",
        "diverges: x and y overlap in every interleaving",
      ])
        expect(reducedReports[name]?.search?.reductions, name).toContain("partial-order");
      expect(wrongVerdicts(await checkRuns(runs, { cfg, search: "exhaustive" }))).toEqual([]);
    },
  );
});

describe("after partitioning", NIGHTLY, () => {
  test.for(SEARCHES)("reports the event that no interleaving reaches: %s", async ([, options]) => {
    // `IsStrict` matches in only one of the two initial states. A search that starts in the other state is
    // blocked at that event.
    const lateFailureRun = (first: string, last: string): readonly Log[] => [
      log(work(1, 2), first, work(1, 15), last),
      work(2, 15),
      work(3, 15),
    ];
    const reports = await checkRuns(
      {
        strict: lateFailureRun("IsStrict", "GetX 2"),
        lax: lateFailureRun("IsLax", "GetX 2"),
        both: lateFailureRun("IsStrict", "IsLax"),
      },
      { ...options, init: "OpenInit", reasons: "none" },
    );
    for (const report of Object.values(reports))
      expect(report).toMatchObject({
        verdict: "diverges",
        events: 49,
        matched: 48,
        divergence: { line: 20 },
      });
  });
});

interface Workload {
  readonly remove: "Take" | "Pop";
  /** The number of values that are inserted before the first removal. */
  readonly backlog: number;
  readonly isDrained: boolean;
  /** The fraction of `Put` operations that get no response. Half of those take effect. */
  readonly indeterminate?: number;
}

/**
 * Generates a linearizable history of 300 operations, plus any operations that drain the container. About six
 * operations overlap at any time.
 */
const history = ({ remove, backlog, isDrained, indeterminate = 0 }: Workload, seed: number): Log => {
  const random = createRandom(`${seed}`);
  const items: number[] = [];
  const operations: Line[] = [];
  for (let step = 1; step <= 300 || (isDrained && items.length > 0); step++) {
    const [began, ended] = [
      100 + 10 * step - Math.floor(60 * random()),
      101 + 10 * step + Math.floor(60 * random()),
    ];
    if (step <= 300 && (step <= backlog || items.length === 0 || random() < 0.5)) {
      const isIndeterminate = random() < indeterminate;
      if (!isIndeterminate || random() < 0.5) items.push(step);
      operations.push(operation(`Put ${step}`, began, isIndeterminate ? undefined : ended));
    } else
      operations.push(
        operation(`${remove} ${remove === "Take" ? items.shift() : items.pop()}`, began, ended),
      );
  }
  return operations.toSorted((left, right) => Number(left["began"]) - Number(right["began"]));
};

describe("the ordering heuristics find a linearization in few moves", NIGHTLY, () => {
  // Each ordering heuristic that is tried before the successful one wastes a trial of about 20,000 moves.
  const WORKLOADS: readonly (readonly [name: string, workload: Workload, mostMoves: number])[] = [
    ["a queue with a backlog", { remove: "Take", backlog: 60, isDrained: true }, 1500],
    [
      "a queue with indeterminate Puts",
      { remove: "Take", backlog: 60, isDrained: true, indeterminate: 0.1 },
      1500,
    ],
    ["a queue that is not drained", { remove: "Take", backlog: 60, isDrained: false }, 30_000],
    [
      "a queue that is not drained, with indeterminate Puts",
      { remove: "Take", backlog: 60, isDrained: false, indeterminate: 0.1 },
      // The relaxed search, which looks for a refutation, uses the first 20,000 moves.
      50_000,
    ],
    ["a stack", { remove: "Pop", backlog: 0, isDrained: true }, 60_000],
    ["a stack that is not drained", { remove: "Pop", backlog: 60, isDrained: false }, 60_000],
  ];

  test.for(WORKLOADS)("%s", async ([, workload, maxMoves]) => {
    const runs = Object.fromEntries(
      [1, 2].map((seed) => [`conforms: seed ${seed}`, [history(workload, seed)]]),
    );
    // The long queues of the relaxed search need the default heap, not the smaller one of the tests.
    const reports = await checkRuns(runs, { memoryMiB: 2048 });
    expect(wrongVerdicts(reports)).toEqual([]);
    for (const { search } of Object.values(reports)) expect(search?.moves).toBeLessThan(maxMoves);
  });
});
