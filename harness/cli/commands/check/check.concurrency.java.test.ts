// @module-tag slow
import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { installedToolchain as toolchain } from "../../../tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { fixtureFile } from "../../../check/fixtures/validate.ts";
import { check } from "./check.ts";

const root = directoryForSuite();

const HEADER = '{"format":"tla-trace","version":1,"spec":"Lossy"}';

/**
 * Writes a trace that sends and receives `messageCount` messages. If `shouldDiverge` is set, the trace ends
 * by receiving a message that was never sent.
 */
const writeTrace = (name: string, messageCount: number, shouldDiverge: boolean): string => {
  const pairs = Array.from({ length: messageCount }, (_, index) => [
    { action: "Send", args: { i: "a", j: "b" } },
    { action: "Receive", args: { i: "b", id: index + 1 } },
  ]).flat();
  const events = shouldDiverge
    ? [...pairs, { action: "Receive", args: { i: "b", id: messageCount + 1 } }]
    : pairs;
  const lines = [HEADER, ...events.map((event, index) => JSON.stringify({ seq: index + 1, ...event }))];
  const file = path.join(root, `${name}.ndjson`);
  writeFileSync(file, lines.map((line) => `${line}\n`).join(""));
  return file;
};

const runCheck = async (file: string) => {
  const jar = toolchain.ok ? toolchain.value.jar.path : "";
  const env = { ...process.env, XDG_CACHE_HOME: path.join(root, "cache"), TLA2TOOLS_JAR: jar };
  const context = { env, progress: () => undefined, signal: new AbortController().signal };
  const files = { spec: fixtureFile("Lossy.tla"), cfg: fixtureFile("Lossy.cfg") };
  const outputPaths = { outDir: path.join(root, "runs") };
  const { json, text } = await check([file], { ...files, ...outputPaths, jobs: "1" }, context);
  const { traces, runDir, cache } = json as CheckReport;
  return { verdicts: traces.map(({ verdict, matched }) => [verdict, matched]), runDir, cache, text };
};

test("concurrent checks can share an --out-dir and a cache", async () => {
  const traces = [1, 2, 3].map((messageCount) => {
    const shouldDiverge = messageCount % 2 === 0;
    const expected = [[shouldDiverge ? "diverges" : "conforms", messageCount * 2]];
    return { file: writeTrace(`t${messageCount}`, messageCount, shouldDiverge), expected };
  });
  const expected = traces.map((trace) => trace.expected);
  const firstResults = await Promise.all(traces.map(({ file }) => runCheck(file)));
  expect(firstResults.map(({ verdicts }) => verdicts)).toEqual(expected);
  const runDirNames = firstResults.map(({ runDir }) => path.basename(runDir));
  expect(readdirSync(path.join(root, "runs")).sort()).toEqual(runDirNames.sort());
  // The concurrently written cache entries are correct too.
  const cachedResults = await Promise.all(traces.map(({ file }) => runCheck(file)));
  expect(cachedResults.map(({ verdicts }) => verdicts)).toEqual(expected);
  expect(cachedResults.map(({ cache }) => cache?.hits)).toEqual([1, 1, 1]);
});
