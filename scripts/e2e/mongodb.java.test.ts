// @module-tag nightly
import path from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, test } from "vitest";
import { hasNamespaces } from "../../harness/cluster/fixtures/namespaces.ts";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForSuite, directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { addRareSteps, editLogs, FALSIFICATIONS } from "./fixtures/mongodbFalsifications.ts";
import { missingForMongodb } from "./fixtures/mongodbSetup.ts";

// Runs docs/example/mongodb on real servers, against the specs in MONGODB_DIR.

const TIMEOUT_MS = 600_000;
const CONFIG = packageFile("docs", "example", "mongodb", "conformance.config.mjs");
const SCHEDULE = "await written; isolate leader; run 3000; heal; run 3000; crash leader; run 2000";

describe.skipIf(!hasNamespaces || missingForMongodb().length > 0)("MongoDB", { timeout: TIMEOUT_MS }, () => {
  describe.each(["raft", "reconfig"])("%s", (project) => {
    const cwd = directoryForSuite();
    const runCommand = (...args: readonly string[]) =>
      execa(
        process.execPath,
        [packageFile("dist", "cli.js"), ...args, "--config", CONFIG, "--project", project],
        {
          cwd,
          env: { MONGODB_DIR: path.resolve(process.env["MONGODB_DIR"] ?? "") },
          reject: false,
          all: true,
        },
      );

    beforeAll(async () => {
      const { failed, all } = await runCommand("record", "--schedule", SCHEDULE, "--out", "aimed");
      if (failed) throw new Error(all);
    }, TIMEOUT_MS);

    test("conforms under aimed and random faults", async () => {
      const recording = await runCommand("record", "--runs", "1", "--out", "random");
      expect(recording.exitCode, recording.all).toBe(0);
      const { exitCode, all } = await runCommand("check", "aimed", "random", "--jobs", "1");
      expect(all).toMatch(/2 traces: 2 conform[^]* Restart \d/u);
      expect(exitCode, all).toBe(0);
    });

    test.runIf(project === "reconfig")("accepts correct steps that random runs seldom have", async () => {
      editLogs(addRareSteps, path.join(cwd, "aimed"), path.join(cwd, "rare"));
      const { exitCode, all } = await runCommand("check", "rare", "--jobs", "1");
      expect(all).toMatch(/ReceiveDelayedConfig 1.* RollbackAgainstNonVoter 1/u);
      expect(exitCode, all).toBe(0);
    });

    test.for(FALSIFICATIONS.filter(({ only = project }) => only === project))(
      "rejects $name",
      async (falsification) => {
        const target = directoryForTest();
        editLogs(falsification.apply, path.join(cwd, "aimed"), target);
        const { exitCode, all } = await runCommand("check", target, "--jobs", "1");
        expect(all).toMatch(falsification.reason);
        expect(exitCode, all).toBe(1);
      },
    );
  });
});
