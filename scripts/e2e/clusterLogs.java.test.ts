// @module-tag nightly
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import type { CheckReport } from "../../harness/check/checkReport.ts";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { parseBlocks } from "./fixtures/readmeCommands.ts";

// Runs the cfg and the config file of docs/cluster-logs.md on the logs in RAFT_LOGS, with the raft.tla in RAFT_SPEC.

const { RAFT_LOGS = "", RAFT_SPEC = "" } = process.env;
const blocks = parseBlocks(readFileSync(packageFile("docs", "cluster-logs.md"), "utf8"));
const firstBlock = (language: string) =>
  blocks.find((block) => block.language === language)?.lines.join("\n") ?? "";

/** The verdict of each run, or the line at which it diverges. */
const WITH_PRE_VOTES = {
  "logs/run1": "conforms",
  "logs/run2": "conforms",
  "long/run4": "conforms",
  "long/run5": "conforms",
  "falsified/02-vote-missing": "n1.log:25",
  "falsified/03-vote-from-dead-node": "n1.log:25",
  "falsified/04-vote-counted-twice": "n3.log:42",
  "falsified/05-term-skipped": "n3.log:36",
  "falsified/06-won-old-term": "n1.log:80",
  "falsified/07-voter-never-asked": "n3.log:41",
  "falsified/08-voter-line-missing": "n1.log:25",
  "falsified/09-term-forgotten-at-restart": "n2.log:35",
  "falsified/10-leader-without-election": "n2.log:57",
  "falsified/11-vote-before-request": "n3.log:42",
  "falsified/12-rejects-up-to-date-log": "n3.log:79",
  "falsified/13-grant-after-rejection": "n1.log:79",
  "falsified/14-late-error-long-run": "n1.log:204",
};
const WITHOUT_PRE_VOTES = {
  "logs/run3-noprevote": "conforms",
  "falsified/01-second-leader-noprevote": "n1.log:28",
};

const check = async (config: string, runs: Readonly<Record<string, string>>) => {
  const cwd = directoryForTest();
  copyFileSync(RAFT_SPEC, path.join(cwd, "raft.tla"));
  writeFileSync(path.join(cwd, "raft.cfg"), firstBlock("cfg"));
  writeFileSync(path.join(cwd, "conformance.config.mjs"), config);
  const paths = Object.keys(runs).map((run) => path.resolve(RAFT_LOGS, run));
  const args = [packageFile("dist", "cli.js"), "check", ...paths, "--json", "--no-advice"];
  const { stdout } = await execa(process.execPath, args, { cwd, reject: false });
  return Object.fromEntries(
    (JSON.parse(stdout) as CheckReport).traces.map(({ file, verdict, divergence }) => [
      path.relative(RAFT_LOGS, path.resolve(cwd, file)),
      verdict === "diverges" ? `${path.basename(divergence?.file ?? "")}:${divergence?.line}` : verdict,
    ]),
  );
};

describe.skipIf(RAFT_LOGS === "" || RAFT_SPEC === "")("hashicorp/raft", { timeout: 900_000 }, () => {
  test("the correct runs conform, and each falsified copy diverges at its line", async () => {
    expect(await check(firstBlock("js"), WITH_PRE_VOTES)).toEqual(WITH_PRE_VOTES);
  });

  test("a cluster without pre-votes needs one other row", async () => {
    const config = firstBlock("js").replace(
      "pre-vote successful, starting election: term={currentTerm[i]} *",
      "entering candidate state: node={_} term={currentTerm[i]}",
    );
    expect(await check(config, WITHOUT_PRE_VOTES)).toEqual(WITHOUT_PRE_VOTES);
  });
});
