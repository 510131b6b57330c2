// @module-tag nightly
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";
import { bugsBenchmark } from "../bench/bugs/benchmark.ts";
import { downloadEtcdSpec } from "../bench/etcd.ts";
import { runBenchmark } from "../bench/runner.ts";

// Go downloads the library from its module proxy.

const outDir = directoryForSuite();

const exampleDir = packageFile("docs", "example", "etcd");
const TIMEOUT_MS = 900_000;

const runCli = (args: readonly string[], env: Readonly<Record<string, string>> = {}) => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [packageFile("dist", "cli.js"), ...args, "--out-dir", outDir],
    { cwd: exampleDir, encoding: "utf8", timeout: TIMEOUT_MS, env: { ...process.env, ...env } },
  );
  return { status, text: `${stdout}\n${stderr}` };
};

const hasGo = spawnSync("go", ["version"]).status === 0;

test.skipIf(!hasGo)(
  "etcd's Raft library conforms to its own spec, apart from the known deviations",
  () => {
    const { status, text } = runCli(["run", "--verbose"]);
    expect(status, text).toBe(0);
    expect(text).toMatch(/conforms +model TwoServers: .* 3 known deviations/u);
    expect(text).toMatch(/conforms +model ThreeServers: .* 2 known deviations/u);
    const strict = runCli(["replay", "--cfg", "ThreeServers.cfg"], { STRICT: "1" });
    expect(strict.status, strict.text).toBe(1);
    expect(strict.text).toContain("votedFor[3]: the spec expects 1, the implementation has 0");
  },
  TIMEOUT_MS,
);

test.skipIf(!hasGo).each(["Large.cfg", "Five.cfg"])(
  "the library conforms on deep random behaviours of %s",
  (cfg) => {
    const { status, text } = runCli(["replay", "--cfg", cfg, "--simulate", "100", "--depth", "300"]);
    expect(status, text).toBe(0);
  },
  TIMEOUT_MS,
);

test.skipIf(!hasGo || process.platform !== "linux")(
  "the benchmark finds one seeded bug by simulation, and another in the library's log",
  async () => {
    const printed: string[] = [];
    const benchmark = bugsBenchmark(["--bugs", "2,11", "--seeds", "1", "--budget", "400"]);
    await runBenchmark(benchmark, [], (line) => printed.push(line));
    expect(printed[1]).toMatch(/^ {2}2 .* shrunk to \d+ steps/u);
    expect(printed[2]).toMatch(/^ {2}11 .*: [\d.]+ s$/u);
  },
  TIMEOUT_MS,
);

test.skipIf(!hasGo)(
  "TLC cannot evaluate the spec's Restart after a follower has removed a persisted entry",
  async () => {
    const libraries = ["--library", "library", "--library", (await downloadEtcdSpec()) ?? ""];
    const { text } = runCli(["model", "--spec", "Truncation.tla", "--cfg", "Truncation.cfg", ...libraries]);
    expect(text).toContain("SubSeq(@, 1, durableState[i].log) cannot be evaluated");
  },
  TIMEOUT_MS,
);

test.skipIf(!hasGo)(
  "the library's trace log conforms to its spec, apart from the known deviations",
  () => {
    const recordAndCheck = (STRICT: string) => {
      const logs = ["116", "5"].map((SEED) => {
        const { stdout } = spawnSync("go", ["run", "-tags", "with_tla", "./log"], {
          cwd: exampleDir,
          env: { ...process.env, SEED, STRICT },
        });
        const log = path.join(outDir, `${SEED}.log`);
        writeFileSync(log, stdout);
        return log;
      });
      return runCli(["check", ...logs, "--config", "log.config.mjs"]);
    };
    const conforming = recordAndCheck("");
    expect(conforming.status, conforming.text).toBe(0);
    const strict = recordAndCheck("1");
    expect(strict.text).toContain("0 conform, 2 diverge");
    expect(strict.text).toMatch(/commitIndex\["\d"\]: the spec expects 0, the trace has/u);
  },
  TIMEOUT_MS,
);

test.skipIf(!hasGo)(
  "the library's published log conforms, but diverges if it receives an entry that was never sent",
  async () => {
    const publishedLog = path.join((await downloadEtcdSpec()) ?? "", "example.ndjson");
    const lines = readFileSync(publishedLog, "utf8").split("\n");
    const checkRecords = (records: readonly string[]) => {
      writeFileSync(path.join(outDir, "published.log"), records.join("\n"));
      return runCli(["check", path.join(outDir, "published.log"), "--config", "published.config.mjs"]);
    };
    const original = checkRecords(lines);
    expect(original.status, original.text).toBe(0);
    const receiveIndex = lines.findIndex((line) => /ReceiveAppendEntriesRequest.*"entries":1/u.test(line));
    const changed = lines.with(
      receiveIndex,
      lines[receiveIndex]?.replace('"entries":1', '"entries":2') ?? "",
    );
    const mutated = checkRecords(changed.slice(0, 300));
    expect(mutated.status, mutated.text).toBe(1);
    expect(mutated.text).toContain(`published.log:${receiveIndex + 1}: `);
  },
  TIMEOUT_MS,
);
