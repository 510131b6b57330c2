import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../fixtures/temporaryDirectory.ts";
import { listClusterLogs, runDirectoryOf, SCHEDULE_FILE } from "./clusterRun.ts";

test("only the logs next to a schedule are one run, at any depth", () => {
  const root = path.relative(".", directoryForTest());
  const inRoot = (name: string): string => path.join(root, name);
  mkdirSync(inRoot("run"));
  writeFileSync(inRoot(`run/${SCHEDULE_FILE}`), "");
  const files = ["run/logs/a.log", "run/logs/b/logs/x.log", "run/c1/x.log", "other/logs/b/x.log"].map(inRoot);
  expect(files.map(runDirectoryOf)).toEqual(["run/logs", "run/logs", "run/c1", "other/logs/b"].map(inRoot));
  expect(listClusterLogs(files)).toEqual([inRoot("run/logs")]);
});
