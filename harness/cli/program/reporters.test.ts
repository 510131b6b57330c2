import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Report } from "../../report/report.ts";
import { writeReports } from "./reporters.ts";

const reportText = async (...input: Parameters<typeof writeReports>): Promise<string> =>
  (await writeReports(...input)).text;

const tempDir = directoryForSuite();
afterEach(() => vi.unstubAllEnvs());

const trace = path.join(tempDir, "run.ndjson");
writeFileSync(
  trace,
  '{"format":"tla-trace","version":1,"spec":"Lock"}\n{"seq":1,"action":"Acquire","args":{"c":"c1"}}\n{"seq":2,"action":"Acquire"}\n',
);

const divergence = {
  line: 3,
  event: 2,
  action: "Acquire",
  args: {},
  frontier: [],
  frontierStates: 1,
  why: [],
  enabled: [],
  summary: "held",
};
const checkResult = {
  json: {
    command: "check",
    causes: [],
    verdict: "diverges",
    durationMs: 5,
    traces: [{ file: trace, verdict: "diverges", events: 2, matched: 1, divergence }],
    errors: [],
    spec: { file: "Lock.tla", cfg: "Lock.cfg" },
  } as object as Report,
  text: "diverges",
  exitCode: 1,
};

describe("reporters", () => {
  it("write to stdout or to a file, and create missing directories", async () => {
    vi.stubEnv("GITHUB_ACTIONS", "");
    const file = path.join(tempDir, "reports", "a.sarif");
    expect(await reportText(checkResult, { reporter: [] })).toBe("diverges");
    expect(await reportText(checkResult, { reporter: [{ name: "sarif", file }] })).toBe("diverges");
    expect(readFileSync(file, "utf8")).toContain('"text": "Acquire(c = \\"c1\\")"');
    expect(await reportText(checkResult, { reporter: [{ name: "junit" }] })).toMatch(/^<\?xml/);
  });

  it("still print the result when a report file cannot be written", async () => {
    const { text, writeErrors } = await writeReports(checkResult, {
      reporter: [{ name: "html", file: path.join(trace, "x.html") }],
    });
    expect(writeErrors).toMatchObject([{ code: "TLC003" }]);
    expect(text).toMatch(/^diverges\nerror TLC003 .*x\.html: the report cannot be written/);
  });

  it("add annotations and a job summary in GitHub Actions, only for commands that have a verdict", async () => {
    const summary = path.join(tempDir, "summary.md");
    writeFileSync(summary, "");
    vi.stubEnv("GITHUB_ACTIONS", "true");
    vi.stubEnv("GITHUB_STEP_SUMMARY", summary);
    expect(
      await reportText(
        { json: { command: "init", written: [], kept: [] }, text: "wrote", exitCode: 0 },
        { reporter: [] },
      ),
    ).toBe("wrote");
    expect(readFileSync(summary, "utf8")).toBe("");
    expect(await reportText(checkResult, { reporter: [] })).toMatch(
      /^diverges\n::error file=.*run\.ndjson,line=3,title=traces::held/,
    );
    expect(readFileSync(summary, "utf8")).toContain("| traces | 0 | 1 | 0 |");
  });
});
