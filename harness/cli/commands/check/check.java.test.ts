import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { spawnSync } from "node:child_process";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { packageFile } from "../../../common/files.ts";
import { toCases } from "../../../report/cases/cases.ts";
import { check } from "./check.ts";
import type { CommonOptions } from "../../session/options.ts";

const EXAMPLE = path.resolve(import.meta.dirname, "../../..", "..", "docs", "example");

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

const electionDir = path.resolve(import.meta.dirname, "../../..", "..", "spec", "election");
const ELECTION: CommonOptions = {
  spec: path.join(electionDir, "BlazingMQLeaderElection.tla"),
  cfg: path.join(electionDir, "trace.cfg"),
};

const runCheck = async (paths: readonly string[], options: CommonOptions) => {
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  const result = await check(paths, { outDir: path.join(root, "out"), cache: false, ...options }, context);
  return { ...result, report: result.json as CheckReport };
};

const lockOptions = (directory: string): CommonOptions => ({
  spec: path.join(directory, "Lock.tla"),
  cfg: path.join(directory, "Lock.cfg"),
});

const HEADER = '{"format":"tla-trace","version":1,"spec":"Lock","producer":{"name":"test"}}';
const traceText = (events: readonly object[]): string =>
  `${[HEADER, ...events.map((event, index) => JSON.stringify({ seq: index + 1, ...event }))].join("\n")}\n`;

/** Names with characters that are special in a shell, a TLA+ string or a Java argument file. */
const SPECIAL_NAMES = [
  "it's",
  '"quoted"',
  "$(touch pwned)",
  "back\\slash",
  "; touch pwned",
  "<b>&amp;",
  "-metadir",
  "naïve 名",
];

describe("tla-conformance check on hostile input", () => {
  it("treats file and directory names literally", async () => {
    const directory = path.join(root, SPECIAL_NAMES.join(" "));
    mkdirSync(directory);
    for (const file of ["Lock.tla", "Lock.cfg"]) cpSync(path.join(EXAMPLE, file), path.join(directory, file));
    const files = SPECIAL_NAMES.map((name) => path.join(directory, `${name}.ndjson`));
    for (const file of files) cpSync(path.join(EXAMPLE, "good.ndjson"), file);
    const { report, exitCode } = await runCheck([directory], {
      ...lockOptions(directory),
      outDir: path.join(directory, "runs of it"),
    });
    expect(report.errors).toEqual([]);
    expect(report.traces.map(({ file, verdict }) => [file, verdict]).sort()).toEqual(
      files.map((file) => [file, "conforms"]).sort(),
    );
    expect(exitCode).toBe(0);
    const entries = [process.cwd(), root, directory].flatMap((parent) => readdirSync(parent));
    expect(entries.filter((name) => name === "pwned")).toEqual([]);
  });

  it("never evaluates an argument or a value as a TLA+ formula", async () => {
    const events = [
      { action: "Acquire", args: { c: "c1) \\/ TRUE \\/ (c1" } },
      { action: "Acquire", state: { holder: 'c1" \\/ "a" = "a' } },
      { action: "Acquire", state: { holder: "c1\n====\n---- MODULE Other ----" } },
    ];
    const files = events.map((_, index) => path.join(root, `hostile${index}.ndjson`));
    for (const [index, file] of files.entries())
      writeFileSync(file, traceText(events.slice(index, index + 1)));
    const { report, exitCode } = await runCheck(files, lockOptions(EXAMPLE));
    const rejected = { verdict: "diverges", matched: 0, divergence: { line: 2 } };
    expect(report.traces).toMatchObject([rejected, rejected, rejected]);
    expect(exitCode).toBe(1);
  });
});

describe("tla-conformance check with constants that violate an assumption of the spec", () => {
  it("reports the false assumption as bad input", async () => {
    const file = path.join(root, "forgetful.ndjson");
    const header =
      '{"format":"tla-trace","version":1,"spec":"BlazingMQLeaderElection","constants":{"TermMemory":"none"}}';
    writeFileSync(file, `${header}\n{"seq":1,"action":"StartScouting","args":{"i":"S1"}}\n`);
    const { report, exitCode } = await runCheck([file], ELECTION);
    expect(report.errors).toMatchObject([{ code: "SPC052" }]);
    expect(exitCode).toBe(65);
  });
});

describe("the command that a report prints for more details", () => {
  const jobsDir = path.join(EXAMPLE, "jobs");
  const logs = ["ann", "ben", "customer", "eva"].map((name) => path.join("it's wrong", `${name}.log`));
  it.each([
    ["a directory", ["it's wrong"], "it's wrong: 10 of 12"],
    ["several files", logs, `${logs.at(-1)}: 10 of 12`],
  ])("explains the same run, given %s", { tags: "slow" }, async (_, paths, expectedText) => {
    cpSync(jobsDir, root, { recursive: true });
    cpSync(path.join(jobsDir, "wrong"), path.join(root, "it's wrong"), { recursive: true });
    const config = path.join(root, "conformance.config.mjs");
    const { report, text } = await runCheck(
      paths.map((name) => path.join(root, name)),
      { config },
    );
    expect(text).toContain(expectedText);
    const [firstCase] = toCases(report).cases;
    const command = firstCase?.subject?.kind === "trace" ? (firstCase.subject.command ?? "") : "";
    expect(text).toContain(`to see all, run: ${command}`);
    expect(command).toMatch(/^npx tla-conformance check --verbose /);
    expect(report.explain).toMatch(/^npx tla-conformance check --verbose /);
    const shellCommand = `"$NODE" "$CLI"${command.replace("npx tla-conformance", "")}`;
    const env = { ...process.env, NODE: process.execPath, CLI: packageFile("dist", "cli.js") };
    const rerun = spawnSync("sh", ["-c", shellCommand], { cwd: root, env, encoding: "utf8" });
    expect(rerun.stdout).toContain(expectedText);
    expect(rerun.status).toBe(1);
  });
});

describe("tla-conformance check when TLC is killed", () => {
  it("is inconclusive, and reports that TLC was killed", async () => {
    const file = path.join(root, "long.ndjson");
    const pairs = Array.from({ length: 4000 }, () => [
      { action: "Acquire", args: { c: "c1" } },
      { action: "Release", args: { c: "c1" } },
    ]);
    writeFileSync(file, traceText(pairs.flat()));
    const pendingResult = runCheck([file], lockOptions(EXAMPLE));
    await expect.poll(() => killTlc(path.join(root, "out")), { timeout: 60_000, interval: 5 }).toBe(true);
    const { report, exitCode, text } = await pendingResult;
    expect(report.verdict).toBe("inconclusive");
    expect(report.traces).toMatchObject([{ verdict: "inconclusive", events: 8000 }]);
    expect(text).toMatch(/killed|SIGKILL/);
    expect(exitCode).toBe(2);
  });
});

/**
 * Kills the JVM whose process ID appears in a TLC output file under `directory`. Returns false if there is no
 * such file yet.
 */
const killTlc = (directory: string): boolean => {
  if (!existsSync(directory)) return false;
  const outputs = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith("tlc.out"),
  );
  const pid = outputs
    .map((name) => /\[pid: (\d+)\]/.exec(readFileSync(path.join(directory, name), "utf8"))?.[1])
    .find((candidate) => candidate !== undefined);
  return pid !== undefined && process.kill(Number(pid), "SIGKILL");
};
