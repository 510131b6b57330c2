import { describe, expect, test } from "vitest";
import { formatTrace } from "../../report/text/checkText.ts";
import type { TraceReport } from "../checkReport.ts";
import { linearizations, randomHistories, type Operation } from "../fixtures/linearizations.ts";
import {
  checkRuns,
  log,
  operation,
  sequential,
  type Line,
  type Log,
  type Options,
} from "../fixtures/runs.ts";

const NIGHTLY = { tags: "nightly" };

const OPTIONS: Options = {
  module: String.raw`EXTENDS Naturals, Sequences
    VARIABLES x, queue, set
    Init == x = 0 /\ queue = <<>> /\ set = {}
    Write(v) == x' = v /\ UNCHANGED <<queue, set>>
    Read(v) == x = v /\ UNCHANGED <<x, queue, set>>
    Put(v) == queue' = Append(queue, v) /\ UNCHANGED <<x, set>>
    Take(v) == queue # <<>> /\ Head(queue) = v /\ queue' = Tail(queue) /\ UNCHANGED <<x, set>>
    Size(v) == Len(queue) = v /\ UNCHANGED <<x, queue, set>>
    Add(v) == set' = set \cup {v} /\ UNCHANGED <<x, queue>>
    List(vs) == set = vs /\ UNCHANGED <<x, queue, set>>
    Next == \/ \E v \in Nat : Write(v) \/ Read(v) \/ Put(v) \/ Take(v) \/ Size(v) \/ Add(v)
            \/ \E vs \in SUBSET Nat : List(vs)`,
  reasons: "all",
  includeLikelyCauses: false,
};

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index);

/** Returns operations on the given values that start at time `from`. Each overlaps its neighbours. */
const overlapping = (action: string, values: readonly number[], from: number): Log =>
  values.map((value, index) => operation(`${action} ${value}`, from + 2 * index, from + 2 * index + 5));

/** The 40 items have millions of orders. Item 30 is taken first. */
const OVERTAKING = log(
  overlapping("Put", range(1, 40), 0),
  overlapping("Take", [30, ...range(1, 29), ...range(31, 40)], 100),
);

const describeConflict = (report: TraceReport | undefined): readonly string[] | undefined =>
  report?.divergence?.anomaly?.operations
    .filter(({ conflicts }) => conflicts)
    .map(({ action, args }) => `${action} ${JSON.stringify(args["v"] ?? "all")}`);

const isValid = (order: readonly Operation[]): boolean => {
  const queue: string[] = [];
  let register = "0";
  return order.every(({ text }) => {
    const [action, value = ""] = text.split(" ");
    if (action === "Write") register = value;
    if (action === "Put") queue.push(value);
    if (action === "Take") return queue.shift() === value;
    return action === "Read" ? register === value : action !== "Size" || queue.length === Number(value);
  });
};

describe("value merging", () => {
  test("names the conflicting operations with their original values", async () => {
    const list = (values: readonly number[], began: number) =>
      ({ action: "List", args: { vs: { "#set": values } }, began, ended: began + 1 }) as const;
    const reports = await checkRuns(
      {
        overtaking: [OVERTAKING],
        stale: [log(overlapping("Write", range(1, 9), 0), sequential(50, "Write 10", "Read 9"))],
        lost: [
          log(overlapping("Add", range(1, 12), 0), list(range(1, 12), 40), list([1, 2, ...range(4, 12)], 50)),
        ],
        miscounted: [log(overlapping("Put", range(1, 5), 0), sequential(20, "Size 4"))],
        correct: [log(overlapping("Put", range(1, 5), 0), sequential(20, "Size 5", "Take 2", "Take 1"))],
      },
      { ...OPTIONS, firstPassBudget: 0 },
    );
    const { overtaking, stale, lost, miscounted, correct } = reports;
    expect(correct?.verdict).toBe("conforms");
    expect([overtaking, lost, miscounted].map(describeConflict)).toEqual([
      [expect.stringMatching(/^Put \d+$/u), "Take 30"],
      ["Add 3", 'List "all"'],
      ["Size 4"],
    ]);
    expect(lost?.divergence?.merged?.values).toEqual(["3"]);
    expect(lost && formatTrace(lost, { verbose: false })).toContain("      does not contain 3");
    const lines =
      stale && formatTrace(stale, { verbose: false }).map((line) => line.replace(stale.file, "h"));
    expect(lines?.slice(1)).toEqual([
      "  not linearizable: no valid order includes both of these operations",
      "    h:11: Write(v = 10)",
      "      happened after line 10",
      "    h:12: Read(v = 9)",
      "      happened after line 11",
      expect.stringContaining("after line 11, this condition is false: x = v, where x = 10 and v = 9"),
      "  related operations:",
      "    h:10: Write(v = 9)",
      "      produces the state needed by line 12",
      "  no order is valid even if all values other than 9 and 10 count as equal",
      "  the search stopped early, so the number of matched events does not locate the conflict",
    ]);
  });

  test("refutes a history whose orders cannot be exhausted", NIGHTLY, async () => {
    const { run } = await checkRuns({ run: [OVERTAKING] }, OPTIONS);
    expect(run?.verdict).toBe("diverges");
    expect(run?.search?.reductions).toContain("value-merging");
    expect(run?.divergence).toMatchObject({ args: { v: 30 }, merged: { isReached: true } });
  });

  test("merges integers outside 32 bits", NIGHTLY, async () => {
    const shift = (line: Line): Line => {
      const { v } = line["args"] as { v: number };
      return { ...line, args: { v: { "#bigint": String(2n ** 64n + BigInt(v)) } } };
    };
    const { run } = await checkRuns({ run: [OVERTAKING.map(shift)] }, OPTIONS);
    expect(run?.verdict).toBe("diverges");
    expect(run?.search?.reductions).toContain("value-merging");
  });

  test("reports verdicts and conflicts that the enumeration of all orders confirms", NIGHTLY, async () => {
    const historiesOf = (...actions: readonly string[]) =>
      randomHistories(
        actions.flatMap((action) => range(1, 4).map((value) => `${action} ${value}`)),
        150,
      );
    const histories = [
      ...(await historiesOf("Write", "Write", "Read")),
      ...(await historiesOf("Put", "Put", "Put", "Take", "Size")),
    ];
    const runs = histories.map(
      (history, index) =>
        [index, [history.map(({ text, began, ended }) => operation(text, began, ended))]] as const,
    );
    const reports = await checkRuns(Object.fromEntries(runs), { ...OPTIONS, firstPassBudget: 0 });
    const proven = histories.filter((history, index) => {
      const { verdict, divergence } = reports[index] ?? {};
      expect(verdict, JSON.stringify(history)).toBe(
        linearizations(history).some(isValid) ? "conforms" : "diverges",
      );
      if (divergence?.merged === undefined || divergence.anomaly?.assumed !== 0) return false;
      const lines = divergence.anomaly.operations.flatMap(({ line, conflicts }) => (conflicts ? line : []));
      const others = history.filter((_, position) => !lines.includes(position + 2));
      expect(linearizations(history, others).some(isValid), JSON.stringify(history)).toBe(false);
      return true;
    });
    expect(proven.length).toBeGreaterThan(50);
  });
});
