import { describe, expect, test } from "vitest";
import { isNightly } from "../../../traces/fixtures/nightly.ts";
import type { CheckReport, SearchReport, TraceReport } from "../../check/checkReport.ts";
import { formatCheckReport, formatTrace } from "./checkText.ts";

const traceOf = (verdict: TraceReport["verdict"], search: Partial<SearchReport>): TraceReport => ({
  file: "run.ndjson",
  verdict,
  events: 3,
  matched: verdict === "conforms" ? 3 : 2,
  search: { mode: "default", decidedBy: null, reductions: [], moves: 7, ...search },
});

const CASES: readonly (readonly [line: string, trace: TraceReport])[] = [
  [
    "decided by a witness (default search, 1 move)",
    traceOf("conforms", { decidedBy: "witness", reductions: ["symmetry"], moves: 1 }),
  ],
  [
    "decided by a complete search (default search, 7 moves, reductions: read-only, symmetry)",
    traceOf("diverges", { decidedBy: "refutation", reductions: ["read-only", "symmetry"] }),
  ],
  [
    "decided by a complete search (exhaustive search, 7 moves, reductions: none)",
    traceOf("diverges", { mode: "exhaustive", decidedBy: "refutation" }),
  ],
  [
    "undecided, cause: timeout (default search, 7 moves)",
    { ...traceOf("inconclusive", {}), cause: "timeout" },
  ],
];

describe("the search summary of a verdict", () => {
  test.for(CASES)("is printed with --verbose only: %s", ([line, trace]) => {
    expect(formatTrace(trace, { verbose: true }).at(-1)).toBe(`  ${line}`);
    expect(formatTrace(trace, { verbose: false }).join("\n")).not.toContain("decided");
  });

  test("is omitted if the result has no search report", () => {
    const trace: TraceReport = { file: "run.ndjson", verdict: "conforms", events: 3, matched: 3 };
    expect(formatTrace(trace, { verbose: true })).toEqual(["conforms     run.ndjson: 3 of 3 events matched"]);
  });
});

test("a run whose events all match leads with the property, and has no blocked events", () => {
  const event = { line: 4, event: 3, action: "Add", args: {}, frontier: [], frontierStates: 1, enabled: [] };
  const trace: TraceReport = {
    ...traceOf("diverges", {}),
    divergence: { ...event, why: [{ kind: "law", name: "Calm" }], summary: "Add violates Calm" },
    waiting: [{ line: 9, action: "Make", args: {}, why: [] }],
    broken: [{ name: "Calm", line: 4 }],
  };
  expect(formatTrace(trace, { verbose: false })).toEqual([
    "diverges     run.ndjson: violates Calm",
    "  all 3 events match the spec, but a property is violated:",
    "  run.ndjson:4: Calm",
  ]);
});

test.for<readonly [readonly TraceReport["verdict"][], string | undefined]>([
  [["diverges", "conforms", "diverges", "conforms", "diverges"], "conforming: run1, run3"],
  [["diverges", "conforms", "inconclusive"], undefined],
  [["diverges"], undefined],
])("the conforming runs are named only if more runs diverge: %j", ([verdicts, line]) => {
  const traces = verdicts.map((verdict, index) => ({ ...traceOf(verdict, {}), file: `run${index}` }));
  const report = {
    traces,
    causes: [],
    actions: {},
    errors: [],
    warnings: [],
    tlc: { runs: 1 },
    durationMs: 0,
  } as unknown as CheckReport;
  expect(/^conforming.*/m.exec(formatCheckReport(report, false))?.[0]).toBe(line);
  expect(formatCheckReport(report, true)).not.toContain("conforming");
});

describe("several diverging runs", () => {
  const LONG = `<<${"1, ".repeat(1000)}`;
  const diverging = (index: number): TraceReport => ({
    ...traceOf("diverges", {}),
    file: `run${index}.ndjson`,
    divergence: {
      line: index + 2,
      event: index + 1,
      action: "Add",
      args: { n: index },
      frontier: Array.from({ length: 8 }, (_, state) => ({ same: `${LONG}1>>`, log: `${LONG}${state}>>` })),
      frontierStates: 8,
      enabled: [],
      why: [{ kind: "state", path: "sum", expected: "1", logged: `${index + 2}` }],
      summary: "",
    },
  });
  const format = (count: number, verbose: boolean): string => {
    const traces = Array.from({ length: count }, (_, index) => diverging(index));
    const [example, ...others] = traces.map(({ file }) => file);
    const causes = [{ verdict: "diverges", summary: "", count, example, others }];
    const report = { traces, causes, actions: {}, errors: [], warnings: [], tlc: { runs: 1 }, durationMs: 0 };
    return formatCheckReport(report as unknown as CheckReport, verbose);
  };
  const countPlaces = (text: string): number | undefined =>
    text.match(/^ {2}run\d+.ndjson:\d+: event/gm)?.length;

  test("each have a line with their own place and values", () => {
    expect(countPlaces(format(9, false))).toBe(9);
    expect(format(9, false)).toContain(
      "\n  run8.ndjson:10: event 9, Add(n = 8): sum: the spec expects 1, the trace has 10\n",
    );
  });

  test("are all listed only by --verbose if they are many, which explains one of them", () => {
    const count = isNightly ? 10_000 : 300;
    const [short, verbose] = [format(count, false), format(count, true)];
    expect(countPlaces(short)).toBe(11);
    expect(short).toContain(`and ${count - 11} more (use --verbose to list them)`);
    expect(countPlaces(verbose)).toBe(count);
    expect(verbose.match(/state:/g)).toHaveLength(1);
  });

  test("have abridged states with --verbose", () => {
    const text = format(9, true);
    expect(text.match(/7 other states differ in log$/gm)).toHaveLength(9);
    expect(text.length).toBeLessThan(10_000);
  });

  test("unlike a single one, whose other states show what differs", () => {
    const text = format(1, true);
    expect(text.match(/same = .*1>>$/gm)).toHaveLength(1);
    expect(text).toMatch(/or the same state, except:\n {4}log = \.\.\..{0,200}7>>/);
  });
});
