// @module-tag slow
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { packageFile } from "../../../common/files.ts";
import { toCases } from "../../../report/cases/cases.ts";
import { formatGithubAnnotations } from "../../../report/cases/github.ts";
import { formatCheckReport } from "../../../report/text/checkText.ts";
import { selectCases } from "../../../report/html/caseSelection.ts";
import { toCompactReport } from "../../../report/text/jsonText.ts";
import { writeReports } from "../../program/reporters.ts";
import type { CommandResult } from "../../session/options.ts";
import { merge } from "../merge.ts";
import { check } from "./check.ts";

const directory = directoryForSuite();
const log = path.join(directory, "orders.log");
const config = packageFile("docs", "example", "orders", "conformance.config.mjs");
const options = { config, outDir: directory, coverage: true, cache: false };
const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const STATUS = { Create: "open", Pay: "open", Ship: "shipped", Cancel: "canceled" } as const;

/** The number of orders with each sequence of events. The last one lacks its start, and is inconclusive. */
const ORDERS: readonly (readonly [number, readonly (keyof typeof STATUS)[]])[] = [
  [7000, ["Create", "Pay", "Ship"]],
  [60, ["Create", "Pay", "Cancel", "Ship"]],
  [30, ["Create", "Pay", "Pay"]],
  [1, ["Create", "Ship"]],
  [5, ["Pay"]],
];

const writeLog = (): void => {
  const lines = ORDERS.flatMap(([count, events], kind) =>
    events.flatMap((event) =>
      Array.from({ length: count }, (_, id) => ({
        order: `order-${kind}-${id}`,
        event,
        status: STATUS[event],
      })),
    ),
  );
  writeFileSync(log, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
};

describe("the reports for a large log with many runs", () => {
  let result: CommandResult;
  let report: CheckReport;
  beforeAll(async () => {
    writeLog();
    result = await check([log], options, context);
    report = result.json as CheckReport;
  }, 120_000);

  it("count the runs, and explain one example of each cause", () => {
    expect(report.counts).toMatchObject({ traces: 7096, conforms: 7000, diverges: 91, inconclusive: 5 });
    expect(report.traces).toHaveLength(7096);
    expect(report.causes.map(({ count }) => count)).toEqual([60, 30, 1, 5]);
    const explained = report.traces.filter(({ divergence, abridged }) => divergence && !abridged);
    expect(explained.map(({ file }) => file)).toEqual([1, 2, 3].map((kind) => `${log} (order-${kind}-0)`));
    expect(explained[0]?.divergence?.enabled).toMatchObject([{ action: "Refund" }]);
    expect(result.text).toMatch(/59 more traces diverge[^]*4 more traces are inconclusive[^]*in 3 groups/);
    expect(result.text.split("\n").length).toBeLessThan(100 + 96);
  });

  it("give every diverging run a line with its place, and say how to explain an abridged one", () => {
    for (const text of [result.text, formatCheckReport(report, true)]) {
      expect(text.match(/^ {2}\S+:\d+: event \d of run order-\d-\d+, /gm)).toHaveLength(59 + 29);
      expect(text).toContain("to explain a run that is only listed, check a file with only its lines");
    }
  });

  it("locate the event of each run that shares its rejection with many others", () => {
    const lines = readFileSync(log, "utf8").split("\n");
    const shared = report.traces.filter(({ divergence }) => divergence?.why.length === 0);
    expect(shared).toHaveLength(59 + 29);
    for (const { file, events, matched, divergence } of shared) {
      const { order, event } = JSON.parse(lines[(divergence?.line ?? 0) - 1] ?? "") as Record<string, string>;
      expect([file, divergence?.action, divergence?.file]).toEqual([`${log} (${order})`, event, log]);
      expect([events, matched, divergence?.event]).toEqual(event === "Ship" ? [4, 3, 4] : [3, 2, 3]);
    }
  });

  it("have the totals of all runs", () => {
    expect(report.actions).toEqual({
      Cancel: { matched: 60 },
      Create: { matched: 7091 },
      Pay: { matched: 7090 },
      Ship: { matched: 7000 },
    });
    const taken = report.coverage?.actions.map(({ action, taken: count }) => [action, count]);
    expect(Object.fromEntries(taken ?? [])).toMatchObject({ Ship: 7000, Refund: 0 });
    expect(report.warnings.map(({ message }) => message).join()).toContain("Refund");
  });

  it("list a selection, and keep its events", async () => {
    const compact = toCompactReport(report) as CheckReport;
    expect([compact.traces.length, compact.counts]).toEqual([4, report.counts]);
    expect(formatGithubAnnotations(toCases(report)).match(/^::(?!notice)/gm)).toHaveLength(4);
    const { cases, unlisted = {} } = selectCases(toCases(report).cases, [report]);
    expect([cases.length, Object.values(unlisted)]).toEqual([48, [{ conforms: 6980, diverges: 68 }]]);
    expect((await result.traceOf?.(`${log} (order-1-3)`))?.events).toHaveLength(4);
    const file = path.join(directory, "junit.xml");
    await writeReports(result, { reporter: [{ name: "junit", file }] });
    expect(readFileSync(file, "utf8")).toContain('tests="7096" failures="91" errors="5"');
  });

  it("are the same after merging shards", { tags: "nightly" }, async () => {
    for (const index of [1, 2, 3])
      await writeReports(await check([log], { ...options, shard: { index, of: 3 } }, context), {
        reporter: [],
      });
    const merged = (await merge([path.join(directory, "shards")], {})).json as CheckReport;
    for (const key of ["counts", "causes", "actions", "coverage", "warnings"] as const)
      expect(merged[key], key).toEqual(report[key]);
    expect(merged.traces.map(({ file }) => file)).toEqual(report.traces.map(({ file }) => file));
  });
});
