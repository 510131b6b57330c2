import { spawn } from "node:child_process";
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { withTempDir } from "../../../check/fixtures/validate.ts";
import { packageFile } from "../../../common/files.ts";
import { check } from "./check.ts";

const LOGS_DIR = packageFile("docs", "example", "brokers");

test.each(["a directory", "a glob pattern"])(
  "check --follow reports the timeline of a cluster's growing logs, given as %s",
  { tags: "nightly", timeout: 180_000 },
  async (pathKind) => {
    const directory = mkdtempSync(path.join(os.tmpdir(), "follow-"));
    const logs = readdirSync(LOGS_DIR).map((name) => ({
      file: path.join(directory, name),
      lines: readFileSync(path.join(LOGS_DIR, name), "utf8").split("\n").slice(0, -1),
    }));
    const appendLines = (selectLines: (lines: readonly string[]) => readonly string[]): void => {
      for (const { file, lines } of logs) appendFileSync(file, `${selectLines(lines).join("\n")}\n`);
    };
    try {
      appendLines((lines) => lines.slice(0, 10));
      const logsArg = pathKind === "a directory" ? directory : path.join(directory, "*.log");
      const args = ["check", "--project", "broker", "--follow", logsArg];
      const child = spawn(process.execPath, [packageFile("dist", "cli.js"), ...args], {
        cwd: packageFile(),
      });
      let stderr = "";
      let stdout = "";
      child.stderr.on("data", (text: Buffer) => (stderr += text.toString()));
      child.stdout.on("data", (text: Buffer) => (stdout += text.toString()));
      const closed = new Promise((resolve) => child.on("close", resolve));
      await expect.poll(() => stderr, { timeout: 60_000 }).toContain("no leader for");
      expect(stderr).not.toContain("became leader of term 1");
      appendLines((lines) => lines.slice(10));
      await expect.poll(() => stderr, { timeout: 60_000 }).toContain("became leader of term 1");
      child.kill("SIGINT");
      await closed;
      expect(stdout).toMatch(/conforms +broker\/election/u);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
);

test("check --follow gives each run of a log its own state", () =>
  withTempDir(async (directory) => {
    const [log, config] = [path.join(directory, "lock.log"), path.join(directory, "conformance.config.mjs")];
    const [spec, cfg] = ["Lock.tla", "Lock.cfg"].map((name) =>
      JSON.stringify(packageFile("docs", "example", name)),
    );
    writeFileSync(
      config,
      `export default { spec: ${spec}, cfg: ${cfg}, fromLog: ({ run, c }) => ({ run, action: "Acquire", args: { c } }) };`,
    );
    writeFileSync(log, '{"run":1,"c":"c1"}\n{"run":2,"c":"c1"}\n{"run":2,"c":"c2"}\n');
    const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
    const { json } = await check(
      [log],
      { config, follow: true, outDir: path.join(directory, "out") },
      context,
    );
    expect(json).toMatchObject({
      errors: [],
      traces: [{ verdict: "conforms" }, { divergence: { line: 3 } }],
    });
  }));

test.each([
  [{ acknowledge: [{ code: "TRC079", reason: "Known." }] }, "conforms"],
  [{}, "inconclusive"],
])("check --follow doubts a truncated log, with %j", { tags: "nightly" }, (keys, verdict) =>
  withTempDir(async (directory) => {
    const [log, config] = [path.join(directory, "lock.log"), path.join(directory, "conformance.config.json")];
    const [spec, cfg] = ["Lock.tla", "Lock.cfg"].map((name) => packageFile("docs", "example", name));
    const patterns = { "{c} acquires": "Acquire", "{c} releases": "Release" };
    writeFileSync(config, JSON.stringify({ spec, cfg, patterns, ...keys }));
    writeFileSync(log, "c1 acquires\n");
    const stop = new AbortController();
    const progress = (text: string): void => {
      if (!text.includes("so far")) return;
      writeFileSync(log, "c1 releases\n");
      stop.abort();
    };
    const options = { config, follow: true, outDir: path.join(directory, "out") };
    const { json } = await check([log], options, { env: process.env, progress, signal: stop.signal });
    expect(json).toMatchObject({ traces: [{ verdict, events: 2 }] });
    expect(json.warnings.map(({ code }) => code)).toContain("TRC079");
  }),
);

/** Starts `check --follow -` in an example's directory. */
const followStandardInput = (example: string, args: readonly string[], outDir: string) =>
  execa(
    process.execPath,
    [packageFile("dist", "cli.js"), "check", "--follow", "-", "--json", "--out-dir", outDir, ...args],
    {
      cwd: packageFile("docs", "example", example),
      reject: false,
    },
  );

test("check --follow accepts events without a header or sequence numbers", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const child = followStandardInput(".", ["--spec", "Lock.tla", "--cfg", "Lock.cfg"], directory);
    child.stdin.end('{"action":"Acquire","args":{"c":"c1"}}\n{"action":"Acquire","args":{"c":"c2"}}\n');
    expect(JSON.parse((await child).stdout)).toMatchObject({
      errors: [],
      traces: [{ divergence: { line: 2 } }],
    });
  }),
);

test("check --follow --keep-going validates the keys after a divergence", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const child = followStandardInput("orders", ["--keep-going"], directory);
    const write = (order: string, event: string, status: string) =>
      child.stdin.write(`${JSON.stringify({ order, event, status })}\n`);
    let stderr = "";
    child.stderr.on("data", (text: Buffer) => (stderr += text.toString()));
    write("first", "Create", "open");
    write("first", "Ship", "shipped");
    await expect.poll(() => stderr, { timeout: 60_000 }).toMatch(/\(first\).*diverges|diverges.*\(first\)/u);
    write("second", "Create", "open");
    write("first", "Pay", "open");
    write("third", "Create", "open");
    write("third", "Refund", "open");
    child.stdin.end();
    const { stdout, exitCode } = await child;
    expect(exitCode).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({
      traces: [{ divergence: { line: 2 } }, { verdict: "conforms" }, { divergence: { line: 6 } }],
    });
  }),
);

test(
  "check --follow --keep-going validates the keys after an invalid record, and fails in the end",
  { tags: "nightly" },
  () =>
    withTempDir(async (directory) => {
      const child = followStandardInput("orders", ["--keep-going"], directory);
      const records = [
        { order: "first", event: "Create", status: "open" },
        { order: "first", event: "Pay", status: { "#set": 1 } },
        { order: "second", event: "Create", status: "open" },
      ];
      child.stdin.end(records.map((record) => `${JSON.stringify(record)}\n`).join(""));
      const { stdout, exitCode } = await child;
      expect(exitCode).toBe(65);
      expect(JSON.parse(stdout)).toMatchObject({
        errors: [{ line: 2 }],
        traces: [{ file: "- (second)", verdict: "conforms" }],
      });
    }),
);
