import { describe, expect, test } from "vitest";
import { formatTrace } from "../../report/text/checkText.ts";
import type { TraceReport } from "../checkReport.ts";
import { linearizations, randomHistories, type Operation } from "../fixtures/linearizations.ts";
import {
  NO_LOOKAHEAD,
  checkRuns,
  log,
  operation,
  sequential,
  type Options,
  type Reports,
} from "../fixtures/runs.ts";

const NIGHTLY = { tags: "nightly" };
const EXPLAIN: Options = { reasons: "all", includeLikelyCauses: false };

/** Lists the lines of the conflicting operations, and those of the related operations in parentheses. */
const linesOf = (report: TraceReport | undefined) =>
  report?.divergence?.anomaly?.operations
    .map(({ line, conflicts }) => (conflicts ? line : `(${line})`))
    .join(" ");

const repeat = (count: number, text: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => text(index));

const isValid = (order: readonly Operation[]) => {
  const registers = new Map<string | undefined, number>();
  return order.every(({ text }) => {
    const [register, value] = [text[3], Number(text[5])];
    const current = registers.get(register) ?? 0;
    if (text.startsWith("Get")) return current === value;
    return registers.set(register, text.startsWith("Inc") ? current + 1 : value);
  });
};

describe("the anomaly of a history", () => {
  test("names the operations that cannot be ordered", async () => {
    const reports = await checkRuns(
      {
        stale: [sequential(1, "SetX 1", "SetX 2", "SetY 1", "GetX 2", "SetX 3", "GetX 1")],
        // Deleting the second write of 1 would make the write of 2 look responsible.
        rewritten: [sequential(1, "SetX 1", "SetX 2", "SetX 1", "SetX 3", "GetX 1")],
        longAgo: [sequential(1, "SetX 1", ...repeat(200, (index) => `SetX ${2 + (index % 9)}`), "GetX 1")],
        flickering: [log(operation("SetX 1", 1), sequential(2, "GetX 1", "GetX 0"))],
        duplicate: [log(operation("Put 1", 1, 2), operation("Take 1", 3, 5), operation("Take 1", 4, 6))],
        neverWritten: [sequential(1, "SetY 1", "GetX 7")],
        plainTrace: [log("SetX 1", "GetX 0")],
      },
      EXPLAIN,
    );
    const { stale, flickering, ...others } = reports;
    expect(Object.values(others).map(linesOf)).toEqual(["(4) 5 6", "(2) 3 203", "(2) 3 4", "3", undefined]);
    expect(linesOf(flickering)?.split(" ").toSorted()).toEqual(["(2)", "3", "4"]);
    expect(stale && formatTrace({ ...stale, file: "h" }, { verbose: false }).slice(1, 10)).toEqual([
      "  not linearizable: no valid order includes both of these operations",
      "    h:3: SetX(v = 2)",
      "      happened after line 2",
      "    h:7: GetX(v = 1)",
      "      happened after line 3",
      expect.stringContaining("after line 3, this condition is false: x = v, where x = 2"),
      "  related operations:",
      "    h:2: SetX(v = 1)",
      "      produces the state needed by line 7",
    ]);
  });

  test("is the same if the search has refuted only its partition", async () => {
    const others = sequential(
      1,
      ...repeat(12, (index) => `${index % 2 === 0 ? "SetY" : "GetY"} ${index >> 1}`),
    );
    const runs = {
      stale: [log(others, sequential(2, "SetX 1", "SetX 2", "GetX 2", "SetX 3", "GetX 1"))],
      flickering: [log(others, operation("SetX 1", 1), sequential(2, "GetX 1", "GetX 0"))],
      duplicate: [
        log(others, operation("Put 1", 1, 2), operation("Take 1", 3, 5), operation("Take 1", 4, 6)),
      ],
    };
    const describeAll = (reports: Reports): readonly object[] =>
      Object.values(reports).map(({ search, divergence }) => ({
        isPartitioned: search?.reductions.includes("partitioning"),
        // The numbers of the events depend on the order that the search has found.
        operations: divergence?.anomaly?.operations.map(
          ({ line, conflicts, after, enables, blockedAfter }) => [
            line,
            conflicts,
            after.length,
            enables.length,
            blockedAfter?.why,
          ],
        ),
      }));
    const ofWhole = describeAll(await checkRuns(runs, EXPLAIN));
    expect(ofWhole).toMatchObject(
      Array(3).fill({ isPartitioned: false, operations: expect.any(Array) as unknown }),
    );
    expect(describeAll(await checkRuns(runs, { ...EXPLAIN, firstPassBudget: 1 }))).toEqual(
      ofWhole.map((description) => ({ ...description, isPartitioned: true })),
    );
  });

  test(
    "shows the previous read of a counter if there are too many subsets to prove a conflict",
    NIGHTLY,
    async () => {
      const module = String.raw`EXTENDS Naturals
      VARIABLE count
      Init == count = 0
      Add(v) == count' = count + v
      Read(v) == count = v /\ UNCHANGED count
      Next == \E v \in Nat : Add(v) \/ Read(v)`;
      const { run } = await checkRuns(
        {
          run: [
            sequential(
              1,
              ...repeat(60, (index) => `Add ${2 * (index + 1) ** 3}`),
              "Read 6697800",
              "Add 2",
              "Read 7",
            ),
          ],
        },
        { ...EXPLAIN, ...NO_LOOKAHEAD, module },
      );
      expect(linesOf(run)).toBe("(62) 64");
      expect(run && formatTrace(run, { verbose: false }).join("\n")).toContain(
        "after line 62, this condition is false: count = v, where count = 6697800 and v = 7",
      );
    },
  );

  test("names the operations that together violate an invariant", NIGHTLY, async () => {
    const { run } = await checkRuns(
      { run: [sequential(1, "SetX 1", "Put 1", "SetY 1")] },
      { ...EXPLAIN, cfg: "INVARIANT Exclusive" },
    );
    expect(linesOf(run)).toBe("2 4");
  });

  test(
    "points to the writer of a lost element if there are too many subsets to prove a conflict",
    NIGHTLY,
    async () => {
      const { run } = await checkRuns(
        { run: [sequential(1, ...repeat(100, (index) => `Put ${index + 1}`), "Take 2")] },
        { ...EXPLAIN, ...NO_LOOKAHEAD },
      );
      expect(linesOf(run)).toBe("(2) (3) 102");
      expect(run?.divergence?.anomaly?.assumed).toBeGreaterThan(0);
    },
  );

  test.for([2000, 1])(
    "is a minimal conflict according to the enumeration of all orders and subsets, with a first pass of %i moves",
    NIGHTLY,
    async (firstPassBudget) => {
      const texts = ["SetX 1", "SetX 2", "SetX 0", "IncX", "GetX 0", "GetX 1", "GetX 2", "SetY 1", "GetY 0"];
      const histories = (await randomHistories(texts, 600)).filter(
        (history) => !linearizations(history).some(isValid),
      );
      const runs = histories.map(
        (history, index) =>
          [index, [history.map(({ text, began, ended }) => operation(text, began, ended))]] as const,
      );
      const reports = await checkRuns(Object.fromEntries(runs), { ...EXPLAIN, firstPassBudget });
      const sizes = histories.map((history, index) => {
        const { operations = [] } = reports[index]?.divergence?.anomaly ?? {};
        const conflict = operations.flatMap(({ line, conflicts }) => (conflicts && history[line - 2]) || []);
        const canOrder = (dropped?: Operation) =>
          linearizations(
            history,
            history.filter((other) => other === dropped || !conflict.includes(other)),
          ).some(isValid);
        expect({ history, isConflict: !canOrder(), isMinimal: conflict.every(canOrder) }).toEqual({
          history,
          isConflict: true,
          isMinimal: true,
        });
        return conflict.length;
      });
      expect(sizes.filter((size) => size > 1).length).toBeGreaterThan(30);
    },
  );
});
