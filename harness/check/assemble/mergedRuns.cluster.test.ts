import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { findRunsForFromRun } from "./mergedRuns.ts";

test("fromRun gets every text file of a cluster's run, and each run by itself", async () => {
  const root = directoryForTest();
  const names = ["c1.output.log", "logs/a/server.log", "logs/b.log", "schedule.scenario", "timeline.txt"];
  const runOf = (name: string) => ({
    directory: path.join(root, name),
    files: names.map((file) => path.join(root, name, file)),
  });
  const runs = [runOf("calm-1"), runOf("calm-10")];
  for (const file of runs.flatMap(({ files }) => files)) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, "text\n");
  }
  expect(await findRunsForFromRun([path.join(root, "calm-1")])).toEqual({ ok: true, value: [runs[0]] });
  expect(await findRunsForFromRun([root])).toEqual({ ok: true, value: runs });
});
