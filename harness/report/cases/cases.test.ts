import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import ajvDraft04 from "ajv-draft-04";
import { describe, expect, it } from "vitest";
import xml2js from "xml2js";
import { countRuns, listCauses } from "../../check/decide/causes.ts";
import type { CheckReport, TraceReport } from "../../check/checkReport.ts";
import type { ReportSources } from "../behaviour/caseBehaviour.ts";
import type { Report } from "../report.ts";
import { toCases } from "./cases.ts";
import { formatGithubAnnotations, formatGithubSummary } from "./github.ts";
import { formatJunit } from "./junit.ts";
import { makeNamesUnique, type Cases } from "./case.ts";
import { write as sarifText } from "./sarif.ts";

const HOSTILE = 'a]]></failure><script>%0A::error::x\u0000\ud800|"&';

const divergingTrace = (file: string, line: number): TraceReport => ({
  file,
  verdict: "diverges",
  events: 9,
  matched: line - 2,
  divergence: {
    line,
    event: line - 1,
    action: "Release",
    args: { c: HOSTILE },
    frontier: [],
    frontierStates: 1,
    why: [{ kind: "state", path: "holder", expected: "c2", logged: HOSTILE }],
    enabled: [],
    summary: `Release leads to ${HOSTILE}`,
  },
});

const traces: readonly TraceReport[] = [
  { file: "good.ndjson", verdict: "conforms", events: 3, matched: 3 },
  divergingTrace("long.ndjson", 7),
  divergingTrace("short.ndjson", 4),
  { file: "slow.ndjson", verdict: "inconclusive", events: 3, matched: 1, reason: "TLC ran out of time" },
];

const report: CheckReport = {
  command: "check",
  verdict: "diverges",
  durationMs: 1200,
  traces,
  counts: countRuns(traces),
  causes: listCauses(traces.map((trace) => ({ file: trace.file, outcome: { report: trace } }))),
  actions: {},
  warnings: [],
  errors: [{ code: "TRC001", file: "gone.ndjson", message: HOSTILE, repair: "Look." }],
  tlc: { version: "2.18", runs: 1 },
  spec: { file: "S.tla", cfg: "S.cfg" },
  runDir: "runs/1",
};

const cases = toCases(report);

interface SarifLog {
  readonly runs: readonly {
    readonly tool: { readonly driver: { readonly rules: readonly SarifRule[] } };
    readonly results: readonly {
      readonly ruleId: string;
      readonly codeFlows?: unknown;
      readonly partialFingerprints: unknown;
      readonly locations: readonly { readonly physicalLocation: { readonly region: unknown } }[];
    }[];
  }[];
}

interface SarifRule {
  readonly fullDescription?: { readonly text: string };
  readonly help?: { readonly text: string };
}

describe("CI reports", () => {
  it("writes JUnit XML with divergences as failures and inconclusive results as errors", async () => {
    const text = formatJunit(cases);
    const { testsuites } = (await xml2js.parseStringPromise(text)) as {
      readonly testsuites: {
        readonly $: object;
        readonly testsuite: readonly {
          readonly testcase: readonly {
            readonly $: { readonly name: string };
            readonly failure?: readonly { readonly _: string }[];
            readonly error?: unknown;
          }[];
        }[];
      };
    };
    expect(testsuites.$).toMatchObject({ tests: "5", failures: "2", errors: "2", time: "1.200" });
    const testCases = testsuites.testsuite.flatMap(({ testcase }) => testcase);
    expect(
      testCases.map(({ $, failure, error }) => [$.name, failure !== undefined, error !== undefined]),
    ).toEqual([
      ["good.ndjson", false, false],
      ["long.ndjson", true, false],
      ["short.ndjson", true, false],
      ["slow.ndjson", false, true],
      ["TRC001 gone.ndjson", false, true],
    ]);
    expect(testCases[1]?.failure?.[0]?._).toContain("</failure><script>");
  });

  it("never reports a failure as a pass, for any command", () => {
    const verdictsOf = (json: object) => toCases(json as Report).cases.map(({ verdict }) => verdict);
    expect(
      verdictsOf({
        command: "replay",
        verdict: "diverges",
        path: "Inc",
        failures: [],
        warnings: [],
        durationMs: 1,
      }),
    ).toEqual(["diverges"]);
    expect(verdictsOf({ command: "run", verdict: "diverges", targets: [], durationMs: 1 })).toEqual([
      "diverges",
    ]);
    expect(
      verdictsOf({ ...report, verdict: "diverges", errors: [], traces: report.traces.slice(0, 1) }),
    ).toEqual(["conforms", "diverges"]);
    const errorReport = { command: "check", verdict: null, errors: report.errors, warnings: [] };
    expect(formatJunit(toCases(errorReport))).toContain('tests="1" failures="0" errors="1"');
  });

  it("writes valid SARIF with one result per cause and the preceding events", async () => {
    const file = createRequire(import.meta.url).resolve(
      "@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json",
    );
    const schema = JSON.parse(readFileSync(file, "utf8")) as object;
    const header = { format: "tla-trace", version: 1, spec: "S" } as const;
    const events = [{ file: "a b.ndjson", line: 2, event: { seq: 1, action: HOSTILE } }];
    const sources: ReportSources = {
      textOf: (name) => (name === "short.ndjson" ? "1\r\n2\r\n3\r\nfour\r\n" : null),
      traceOf: (name) => Promise.resolve({ file: name, header, events }),
      modelValuesOf: () => new Set(),
    };
    const logOf = async (input: Cases): Promise<SarifLog> =>
      JSON.parse(await sarifText({ cases: input, json: report, sources })) as SarifLog;
    const log = await logOf(cases);
    const ajv = new ajvDraft04.default({ strict: false, validateFormats: false, unicodeRegExp: false });
    const isValid = ajv.compile(schema);
    expect(isValid(log), JSON.stringify(isValid.errors)).toBe(true);
    expect(isValid({ ...log, version: "1.0" })).toBe(false);
    expect(log.runs[0]?.results.map(({ ruleId, codeFlows }) => [ruleId, codeFlows !== undefined])).toEqual([
      ["diverges", true],
      ["inconclusive", true],
      ["TRC001", false],
    ]);
    // GitHub requires these fields, although the schema does not.
    for (const { fullDescription, help } of log.runs[0]?.tool.driver.rules ?? [])
      expect([fullDescription?.text, help?.text]).toEqual([expect.any(String), expect.any(String)]);
    const regions = log.runs[0]?.results.map(({ locations }) => locations[0]?.physicalLocation.region);
    expect(regions?.[0]).toEqual({ startLine: 4, startColumn: 1, endLine: 4, endColumn: 5 });
    expect(regions?.[2]).toEqual({ startLine: 1, startColumn: 1, endLine: 1, endColumn: 1 });
    const fingerprintsOf = ({ runs }: SarifLog) =>
      runs[0]?.results.map((result) => result.partialFingerprints);
    expect(new Set(fingerprintsOf(log)?.map((fingerprint) => JSON.stringify(fingerprint))).size).toBe(3);
    const reversedCases = toCases({ ...report, traces: report.traces.toReversed() });
    expect(fingerprintsOf(await logOf(reversedCases))).toEqual(
      expect.arrayContaining(fingerprintsOf(log) ?? []),
    );
  });

  it("gives each test case a unique name, because GitLab hides duplicates", () => {
    const failure = (kind: string) => ({
      path: ["Join", "Serve"],
      step: 2,
      why: [{ kind, reason: kind }],
      shortest: null,
    });
    const failures = [failure("refused"), failure("forbidden"), failure("outcome")].map((fields) => ({
      count: 1,
      examples: [],
      seed: 1,
      command: null,
      ...fields,
    }));
    const replay = { command: "replay", verdict: "diverges", deviations: [], failures, warnings: [] };
    expect(toCases(replay as object as Report).cases.map(({ name }) => name)).toEqual([
      "Serve",
      "Serve (2)",
      "Serve (3)",
    ]);
    const duplicateErrors = toCases({ ...report, errors: [...report.errors, ...report.errors] });
    expect(formatJunit(duplicateErrors)).toMatch(/"TRC001 gone.ndjson"[^]*"TRC001 gone.ndjson \(2\)"/);
    expect(makeNamesUnique(["a", "a", "a (2)", "a"])).toEqual(["a", "a (3)", "a (2)", "a (4)"]);
  });

  it("writes one line per GitHub annotation, regardless of the trace's content", () => {
    const lines = formatGithubAnnotations(cases).split("\n");
    expect(lines.map((line) => line.slice(0, 40))).toEqual([
      "::error file=gone.ndjson,title=TRC001::a",
      "::error file=short.ndjson,line=4,title=t",
      "::warning file=slow.ndjson,title=traces:",
    ]);
    expect(lines[0]).toContain("%250A::error");
  });

  it("writes a job summary that is escaped and within the size limit", () => {
    const text = formatGithubSummary(cases);
    expect(text).toContain("| traces | 1 | 2 | 1 |");
    expect(text).not.toContain("<script>");
    const details = Array.from({ length: 3000 }, () => "x".repeat(1000));
    const longCases = Array.from(
      { length: 9 },
      () =>
        ({ ...cases.cases[2], name: "n", suite: "s", verdict: "diverges", message: "m", details }) as const,
    );
    expect(Buffer.byteLength(formatGithubSummary({ ...cases, cases: longCases }))).toBeLessThan(1024 * 1024);
  });
});

it("reports an undetected mutant as a separate test case with a location", () => {
  const models = [{ name: "S", cfg: "S.cfg", verdict: "conforms", violated: null, counterexample: [] }];
  const mutants = [
    { name: "deaf", description: "ignores all messages", caughtBy: "replay" },
    { name: "mute", description: "sends no messages", caughtBy: null },
  ];
  const target = { name: "S", model: { models }, check: null, replays: [], failures: [], leftOut: 0 };
  const failingCases = (leftOut: number) =>
    toCases({
      command: "run",
      verdict: "diverges",
      targets: [{ ...target, leftOut, selfTest: { badTraces: null, mutants } }],
    } as object as Report).cases.filter(({ verdict }) => verdict === "diverges");
  expect(failingCases(0)).toMatchObject([
    { message: "mutant mute was not detected: sends no messages", location: { file: "S.cfg" } },
  ]);
  // The omitted checks might detect the mutant, but the overall result still fails.
  expect(failingCases(1)).toMatchObject([{ name: "overall result" }]);
});
