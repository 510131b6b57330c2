import { expect, test } from "vitest";
import type { LocatedGap, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { lineOrderOf } from "./lineOrder.ts";
import { mergeTraces } from "./merge.ts";
import { programOrderPredecessors } from "./runOrder.ts";
import { withoutUnloggedPredecessors } from "./unloggedPredecessors.ts";

// harness/oracles/eventOrder/ generates the combinations of node, at, skew and clock. These are the other variations.

type Line = Omit<TraceEvent, "seq"> & { readonly rank?: number };

const logOf = (...lines: readonly Line[]): Trace => ({
  file: "all.log",
  header: { format: "tla-trace", version: 1, spec: "Any" },
  events: lines.map(({ rank, ...event }, index) => ({
    line: index + 1,
    rank,
    event: { seq: index + 1, ...event },
  })),
});

const step = (node: string, at: number, fields: Line = {}): Line => ({ node, at, ...fields });

/** Returns every pair of lines that the merge orders. */
const orderedPairs = (traces: readonly Trace[], skew?: number): string => {
  const merged = mergeTraces(traces, skew);
  if (!merged.ok || merged.value.order === undefined) throw new Error(JSON.stringify(merged));
  const { events, order } = merged.value;
  const previous = programOrderPredecessors(order.processes);
  const pastOf = (index: number): readonly number[] =>
    [...(order.predecessors[index] ?? []), previous.get(index) ?? []]
      .flat()
      .flatMap((other) => [other, ...pastOf(other)]);
  const pairs = events.flatMap(({ line }, index) =>
    pastOf(index).map((other) => `${events[other]?.line}<${line}`),
  );
  return [...new Set(pairs)].sort().join(" ");
};

test.each([
  [106, "only"],
  [105, "possible"],
  [95, "possible"],
  [94, "unknown"],
])("after a step at 100, with a skew of 5, another node's step at %i gives %s", (at, kind) => {
  const log = logOf(step("a", 100), step("b", at));
  expect([lineOrderOf(log, 5), lineOrderOf(log, undefined)]).toEqual([kind, "only"]);
});

test("a time that goes back matters only if it comes close to another node's", () => {
  expect(lineOrderOf(logOf(step("a", 10), step("b", 200), step("b", 100)), 5)).toBe("only");
  expect(lineOrderOf(logOf(step("a", 98), step("b", 200), step("b", 100)), 5)).toBe("possible");
});

test("the steps of a recorder keep their order", () => {
  const log = logOf(step("a", 100), step("b", 101));
  const recorded = { ...log, header: { ...log.header, producer: { name: "tla-conformance/record" } } };
  expect([lineOrderOf(recorded, 5), orderedPairs([recorded], 5)]).toEqual(["only", "1<2"]);
});

test("a lost line may precede the lines above it if there is a second node, before or after the gap", () => {
  const gap: LocatedGap = { line: 3, reason: "lost", skipped: 1 };
  const [single, several] = [logOf(step("a", 1)), logOf(step("a", 1), step("b", 100))];
  expect(lineOrderOf({ ...single, gap }, 5)).toBe("only");
  expect(lineOrderOf({ ...several, gap }, 5)).toBe("unknown");
  expect(lineOrderOf({ ...single, gap: { ...gap, unread: ["times"] } }, 5)).toBe("unknown");
  expect(lineOrderOf({ ...single, gap: { ...gap, unread: ["times"] } }, undefined)).toBe("only");
});

test("a reference to a later line needs the merge, unlike an id that is used again", () => {
  expect(lineOrderOf(logOf({ after: ["x"] }, { id: "x" }), undefined)).toBe("unknown");
  expect(lineOrderOf(logOf({ id: "x" }, { after: ["x"] }, { id: "x" }), undefined)).toBe("only");
});

test("a refusal names the line that keeps two nodes in the wrong order", () => {
  expect(mergeTraces([logOf(step("a", 900), { node: "a" }, step("b", 100))], 5)).toMatchObject({
    problems: [{ code: "TRC066", line: 3, repair: expect.stringContaining("all.log:2") as string }],
  });
});

test("sorting by order relates nodes no more than lines do, with or without ties", () => {
  const log = logOf(step("a", 1, { rank: 0 }), step("b", 2, { rank: 1 }), step("a", 2, { rank: 1 }), {
    rank: 2,
  });
  expect(orderedPairs([log], 5)).toBe("1<3 1<4 2<4 3<4");
});

test("a late step may precede a line without a node within its bound", () => {
  const logWith = (late: number) => logOf({}, step("a", 1), {}, step("b", 2, { late }));
  expect(orderedPairs([logWith(1)], 5)).toBe("1<2 1<3 1<4 2<3");
  expect(orderedPairs([logWith(0)], 5)).toBe("1<2 1<3 1<4 2<3 2<4 3<4");
});

test("a final assertion follows overlapping operations, except an indeterminate one", () => {
  const operations = [{ began: 1, ended: 3 }, { began: 2, ended: 4 }, { began: 2 }];
  expect(orderedPairs([logOf(...operations, { before: { x: 1 } })])).toBe("1<4 2<4");
});

test("skew also applies to the nodes that fromRun finds in one file", () => {
  const { events, ...log } = logOf(step("a", 1), step("b", 2));
  const traces = events.map((located) => ({
    ...log,
    file: located.event.node ?? "",
    events: [{ ...located, file: log.file }],
  }));
  expect([orderedPairs(traces), orderedPairs(traces, 0), orderedPairs(traces, 5)]).toEqual([
    "1<2",
    "1<2",
    "",
  ]);
});

test.each<Line>([{ received: "m" }, { after: ["x"] }, { clock: { b: 1, c: 1 } }])(
  "a single log may refer to an event outside it with %j, which could explain any mismatch",
  (reference) => {
    const log = withoutUnloggedPredecessors(logOf(step("a", 1), step("b", 2, reference)));
    expect(orderedPairs([log], 5)).toBe("");
    expect(log.events[0]?.missingPredecessor).toContain("all.log:2");
  },
);
