import { expect, test } from "vitest";
import type { ProjectReport } from "../report.ts";
import { formatRunFailures } from "./runFailureText.ts";

const SHOP = { name: "shop", model: { models: [] }, check: null, replays: [], failures: [], selfTest: {} };

const format = (fields: object, verbose = false) =>
  formatRunFailures([{ ...SHOP, ...fields } as unknown as ProjectReport], verbose).join("\n");

const crash = (action: string, handlerLine: number, crashLine: number) => ({
  path: [action],
  why: [{ kind: "failed", reason: "no such order", at: { file: "orders.js", line: crashLine } }],
  sides: { action, spec: [], code: [{ file: "shop.js", line: handlerLine, note: `implements ${action}` }] },
  count: 1,
  command: null,
});

const replaysWith = (...failures: object[]) => [
  { verdict: "diverges", failures, failuresTotal: failures.length },
];

test.for([
  { shared: "nothing", refund: crash("Refund", 2, 20), explained: 2 },
  { shared: "the handler", refund: crash("Refund", 1, 20), explained: 1 },
  { shared: "the line that threw", refund: crash("Refund", 2, 10), explained: 1 },
])("explains $explained of two actions that share $shared", ({ refund, explained }) => {
  const text = format({ replays: replaysWith(crash("Pay", 1, 10), refund) });
  expect(text.match(/no such order/g)).toHaveLength(explained);
  expect(text).toContain("1 failed test in Refund");
});

test("lists fewer failed recordings after an explained failure, and counts the others", () => {
  const failures = ["run 1", "run 2", "run 3", "run 4"];
  expect(format({ failures })).toContain("run 3\nshop: recording: and 1 more failure ");
  expect(format({ failures, replays: replaysWith(crash("Pay", 1, 10)) })).toContain(
    "run 1\nshop: recording: and 3 more failures ",
  );
  expect(format({ failures }, true)).toMatch(/run 4$/);
});

test("gives each diverging trace of an action a line with its place and values", () => {
  const traces = [1, 2].map((total) => ({
    file: `${total}.ndjson`,
    verdict: "diverges",
    events: 9,
    matched: total,
    divergence: {
      line: total + 2,
      event: total + 1,
      action: "Pay",
      args: {},
      why: [{ kind: "state", path: "total", expected: "0", logged: `${total}` }],
      enabled: [],
      frontier: [],
      frontierStates: 1,
    },
  }));
  const text = format({ check: { verdict: "diverges", traces, causes: [], errors: [] } });
  expect(text).toMatch(/^ {2}1\.ndjson:3: event 2, Pay.* has 1\n {2}2\.ndjson:4: event 3, Pay.* has 2$/mu);
});

test("prints the coverage of an inconclusive check only with --verbose", () => {
  const trace = { file: "run.ndjson", verdict: "inconclusive", events: 3, matched: 2, cause: "timeout" };
  const coverage = {
    actions: [{ action: "Refund", taken: 0, branches: [] }],
    actionsTaken: 0,
    actionsTotal: 1,
    notes: [],
  };
  const check = {
    verdict: "inconclusive",
    traces: [trace],
    causes: [{ verdict: "inconclusive", summary: "", count: 1, example: trace.file, others: [] }],
    errors: [],
    actions: {},
    tlc: { runs: 1, durationMs: 1000 },
    cache: { hits: 0, misses: 0 },
    coverage,
  };
  expect(format({ check })).toContain("run.ndjson");
  expect(format({ check })).not.toContain("Refund");
  expect(format({ check }, true)).toContain("Refund");
});
