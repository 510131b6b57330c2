import { copyFileSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { packageFile } from "../../../common/files.ts";
import { check } from "./check.ts";
import { run as runCommand } from "../run/run.ts";
import { callCommand } from "../../fixtures/callCommand.ts";

const root = directoryForSuite();

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const createProject = (logs: Readonly<Record<string, string>>, extraConfig: string) => {
  const directory = mkdtempSync(path.join(root, "logs-"));
  for (const [name, text] of Object.entries(logs)) writeFileSync(path.join(directory, name), text);
  const [spec, cfg] = ["tla", "cfg"].map((extension) =>
    JSON.stringify(packageFile("docs", "example", `Lock.${extension}`)),
  );
  const config = path.join(directory, "conformance.config.mjs");
  const fromLog = '(line) => ({ action: "Acquire", args: { c: line } })';
  writeFileSync(
    config,
    `export default { spec: ${spec}, cfg: ${cfg}, fromLog: ${fromLog}, ${extraConfig} };`,
  );
  return { config, outDir: path.join(root, "out") };
};

const checkLogs = async (logs: Readonly<Record<string, string>>, extraConfig = "") => {
  const options = createProject(logs, extraConfig);
  const { json } = await check([path.dirname(options.config)], options, context);
  const { traces, warnings } = json as CheckReport;
  const traceWarnings = warnings.filter(({ code }) => code.startsWith("TRC"));
  return {
    verdicts: traces.map(({ verdict }) => verdict),
    warnings: [...new Set(traceWarnings.map(({ code, file = "" }) => `${code} ${path.basename(file)}`))],
  };
};

describe("tla-conformance check on log files", () => {
  it("reads logs for fromRun while SANY parses a spec whose file name differs from its module name", async () => {
    const spec = path.join(root, "Lock_v2.tla");
    copyFileSync(packageFile("docs", "example", "Lock.tla"), spec);
    const options = createProject({}, `spec: ${JSON.stringify(spec)}, fromRun: (events) => events`);
    writeFileSync(path.join(root, "run.log"), "c1\n");
    const { json } = await check([path.join(root, "run.log")], { ...options, cache: false }, context);
    expect(json).toMatchObject({ verdict: "conforms" });
  });

  it("reads a log of overlapping operations only once", async () => {
    // If the log were read twice, `fromLog` would return a client that is not in the spec.
    const acquire =
      '{ action: "Acquire", args: { c: (globalThis.reads = (globalThis.reads ?? 0) + 1) > 1 ? "c9" : "c1" } }';
    const fromLog = `(line) => ({ began: 1, ended: 2, ...(line === "in" ? ${acquire} : { action: "Release" }) })`;
    expect(await checkLogs({ "a.log": "out\nin\n" }, `fromLog: ${fromLog}`)).toMatchObject({
      verdicts: ["conforms"],
    });
  });

  it("validates a rotated log as the config file says or the command line, and otherwise refuses it", async () => {
    const logs = { "a.log.1": "c1\n", "a.log": "c2\n" };
    const directory = path.dirname(createProject(logs, "").config);
    const run = (...flags: readonly string[]) =>
      callCommand(["check", ".", "--json", "--no-advice", ...flags], directory);
    const refused = await run();
    expect([refused.status, JSON.parse(refused.stdout)]).toMatchObject([
      65,
      { errors: [{ code: "CFG133", choices: [{ options: { length: 2 } }] }] },
    ]);
    expect([(await run("--merge")).status, (await run("--no-merge")).status]).toEqual([1, 0]);
    expect(await checkLogs(logs, "merge: true")).toMatchObject({ verdicts: ["diverges"] });
    expect(await checkLogs(logs, "merge: false")).toEqual({
      verdicts: ["conforms", "conforms"],
      warnings: [],
    });
  });

  it.each([{ merge: true }, { follow: true }])(
    "refuses a rotated log that lacks a file: %j",
    async (flags) => {
      const options = createProject({ "a.log.2": "c1\n", "a.log": "c2\n" }, 'traces: ["a.log*"]');
      expect(await check([], { ...options, ...flags }, context)).toMatchObject({
        exitCode: 65,
        json: { errors: [{ code: "TRC065" }] },
      });
    },
  );

  it("merges a rotated log in the `run` command too", { tags: "slow" }, async () => {
    const options = createProject({ "a.log.1": "c1\n", "a.log": "c2\n" }, 'traces: ["a.log*"], merge: true');
    const { json } = await runCommand(options, context);
    expect(json).toMatchObject({ targets: [{ check: { traces: [{ verdict: "diverges" }] } }] });
  });

  it("proposes all declarations at once, in `run` too", async () => {
    const keys =
      'traces: ["*.log"], fromLog: (line) => line !== "started" && { action: "Acquire", args: { c: line } }';
    const { json, text } = await runCommand(
      createProject({ "a.log": "started\nc1\n", "b.log": "c2\n" }, keys),
      context,
    );
    expect(json.errors).toMatchObject([
      { code: "CFG133", declarations: { maySkip: ["started"] }, choices: { length: 2 } },
    ]);
    expect(text).toContain('"skew": "unknown"');
  });

  it("doubts a rejected event that comes from a last line without a newline", async () => {
    const logs = { "a.log": "c1\nc", "b.log": "c1\nc2\nc1", "c.log": "c1" };
    expect(await checkLogs(logs, "merge: false")).toEqual({
      verdicts: ["inconclusive", "diverges", "conforms"],
      warnings: ["TRC019 a.log"],
    });
    const { text } = await runCommand(createProject(logs, 'traces: ["*.log"], merge: false'), context);
    expect(text.match(/(?<=warning )TRC019 \S+/g)).toEqual([expect.stringMatching(/a\.log:2:$/)]);
  });
});
