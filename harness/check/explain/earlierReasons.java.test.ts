import { beforeAll, describe, expect, test } from "vitest";
import { formatTrace } from "../../report/text/checkText.ts";
import { checkRuns, log, type Log, type Reports } from "../fixtures/runs.ts";

const module = String.raw`EXTENDS Naturals
VARIABLES up, open, stock
Init == up = TRUE /\ open = TRUE /\ stock = 0
Put == up /\ stock' = stock + 1 /\ UNCHANGED <<up, open>>
Take == up /\ open /\ stock > 0 /\ stock' = stock - 1 /\ UNCHANGED <<up, open>>
Close == open' = FALSE /\ UNCHANGED <<up, stock>>
Crash == up' = FALSE /\ UNCHANGED <<open, stock>>
Spoil == stock > 0 /\ up' = FALSE /\ UNCHANGED <<open, stock>>
Idle == UNCHANGED <<up, open, stock>>
Next == Put \/ Take \/ Close \/ Crash \/ Spoil \/ Idle`;

const idle = (length: number): Log => log(...Array.from({ length }, () => "Idle"));

/** Each run has the action before which the event comes closer, and the reason there. */
const CASES: readonly (readonly [
  name: string,
  logs: readonly Log[],
  expected?: readonly [string, object],
])[] = [
  ["a crash", [log("Take", "Take"), log("Put", "Crash")], ["Crash", { conjunct: "stock > 0" }]],
  ["events around the crash", [log("Take"), log(idle(5), "Crash", idle(9))], ["Crash", { held: 2 }]],
  ["own events after the crash", [log("Crash"), log(idle(3), "Take")], ["Crash", { held: 2 }]],
  ["a missing event", [log("Crash"), log("Take", "Put", "Take", "Put")], ["Crash", { held: 2 }]],
  ["two faults", [log("Take"), log("Close", "Idle", "Crash")], ["Close", { conjunct: "stock > 0" }]],
  [
    "a wrong state",
    [log({ action: "Put", state: { stock: 7 } }), log("Crash")],
    ["Crash", { path: "stock" }],
  ],
  [
    "a logged state before",
    [log({ action: "Take", before: { up: true } }), log("Crash")],
    ["Crash", { held: 2 }],
  ],
  ["a crash in the same log", [log("Crash", "Take"), idle(2)]],
  ["a crash that happens before", [log({ action: "Take", after: ["c"] }), log({ action: "Crash", id: "c" })]],
  ["unrelated events", [log("Take"), idle(4)]],
  ["events that disable each other", [log("Take"), log("Put", "Spoil", "Idle")]],
];

describe("the reasons in an earlier order", () => {
  const runs = Object.fromEntries(CASES.map(([name, logs]) => [name, logs]));
  let reports: Reports;
  beforeAll(async () => {
    reports = await checkRuns(runs, { module, reasons: "all", includeLikelyCauses: true });
  });

  test.for(CASES)("with %s", ([name, , expected]) => {
    const { verdict, divergence } = reports[name] ?? {};
    expect({ verdict, earlier: divergence?.earlier }).toMatchObject({
      verdict: "diverges",
      earlier: expected && { precedes: { action: expected[0] }, why: [expected[1]] },
    });
  });

  test("come first in the report, and give its summary", () => {
    const report = reports["a crash"];
    expect(report && formatTrace(report, { verbose: false }).join("\n")).toMatch(
      /by the spec\n.*false: stock > 0.*\n +that is the reason before Crash \(.*1\.ndjson:3\).*\n.*false: up/,
    );
    expect(report?.divergence?.summary).toBe("Take is not enabled: stock > 0 is false");
  });

  test("have possible causes that the crash does not hide", () => {
    const causes = reports["a missing event"]?.divergence?.looksLike;
    expect(causes).toContainEqual(expect.objectContaining({ kind: "missing", action: "Put", whole: true }));
  });

  test("are the same with the exhaustive search", { tags: "nightly" }, async () => {
    const exhaustive = await checkRuns(runs, {
      module,
      reasons: "all",
      includeLikelyCauses: true,
      search: "exhaustive",
    });
    const reasonsOf = (all: Reports) => Object.values(all).map(({ divergence }) => divergence?.earlier?.why);
    expect(reasonsOf(exhaustive)).toEqual(reasonsOf(reports));
  });
});
