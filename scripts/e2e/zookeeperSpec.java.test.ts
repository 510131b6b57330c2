// @module-tag nightly
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { hasNamespaces } from "../../harness/cluster/fixtures/namespaces.ts";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { hasZooKeeperServer, ZOOKEEPER_DIR } from "./fixtures/zookeeper.ts";

// Runs docs/example/zookeeper-spec on real servers, against the spec in ZOOKEEPER_DIR.

const CONFIG = packageFile("docs", "example", "zookeeper-spec", "conformance.config.mjs");

const runCommand = (cwd: string, args: readonly string[], checkout = path.resolve(ZOOKEEPER_DIR)) =>
  execa(process.execPath, [packageFile("dist", "cli.js"), ...args, "--config", CONFIG], {
    cwd,
    env: { ZOOKEEPER_DIR: checkout },
    reject: false,
    all: true,
  });

/** Each replacement is applied to all logs, and changes lines that every run with a commit has. */
const FALSIFICATIONS: Readonly<Record<string, readonly [RegExp, string]>> = {
  "two-leaders": [/changed: following$/mu, "changed: leading"],
  "vote-not-received": [/^.*Notification: my state.*\n/mu, ""],
  "invented-vote": [/n\.peerEpoch:0x0/u, "n.peerEpoch:0x9"],
  "skipped-epoch": [/(UNKNOWN17|NEWLEADER) 100000000/gu, "$1 900000000"],
  "commit-without-ack": [/^.*LearnerHandler.* - (?:i ACK|Ack zxid).*\n/gmu, ""],
  "lost-proposal": [/^.* - i PROPOSAL .*\n/mu, ""],
  "commit-twice": [/^.* - i COMMIT .*\n/mu, "$&$&"],
  "commit-at-proposal": [/^(.* - )Proposing(.*\n)/mu, "$&$1Committing request$2"],
  "phase-back": [/^(.* - )broadcast\n/mu, "$&$1discovery\n"],
};

test("a missing checkout or spec is named", async () => {
  const cwd = directoryForTest();
  expect((await runCommand(cwd, ["run"], "")).all).toContain("Set ZOOKEEPER_DIR");
  expect((await runCommand(cwd, ["run"], cwd)).all).toContain("has no ZkV3_7_0.tla");
});

// About one run in twenty hits a bug of ZooKeeper 3.8.0 (see the example's README), so a test is tried again.
describe.skipIf(ZOOKEEPER_DIR === "" || !hasZooKeeperServer || !hasNamespaces)(
  "ZooKeeper's logs",
  { timeout: 600_000, retry: 2 },
  () => {
    test.for([
      {
        name: "a failover",
        options: ["--schedule", "failover"],
        falsifications: Object.entries(FALSIFICATIONS),
      },
      { name: "random faults", options: ["--seed", "1"], falsifications: [] },
    ])("conform under $name, unless they are falsified", async ({ options, falsifications }) => {
      const cwd = directoryForTest();
      const recording = await runCommand(cwd, ["record", ...options, "--runs", "1", "--out", "real"]);
      expect(recording.exitCode, recording.all).toBe(0);
      for (const [name, [pattern, replacement]] of falsifications) {
        mkdirSync(path.join(cwd, name));
        for (const file of ["1.log", "2.log", "3.log"]) {
          const log = readFileSync(path.join(cwd, "real", file), "utf8");
          writeFileSync(path.join(cwd, name, file), log.replace(pattern, replacement));
        }
      }
      const names = falsifications.map(([name]) => name);
      const { all } = await runCommand(cwd, ["check", "real", ...names, "--verbose", "--jobs", "1"]);
      expect(all).toMatch(/^conforms +real:/mu);
      for (const name of names) expect(all).toMatch(new RegExp(`^diverges +${name}:`, "mu"));
    });
  },
);
