import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readTrace } from "../../traces/format/decode.ts";
import { encodeTrace } from "../../traces/format/encode.ts";
import type { TraceReport } from "../check/checkReport.ts";
import { saveTrace } from "./save.ts";

let directory = "";
beforeEach(async () => {
  directory = await mkdtemp(path.join(os.tmpdir(), "conf-save-"));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const trace = {
  file: "run.ndjson",
  header: { format: "tla-trace", version: 1, spec: "Lock" } as const,
  events: [{ line: 2, event: { seq: 1, action: "Acquire", args: { c: "c1" } } }],
};
const report: TraceReport = { file: "run.ndjson", verdict: "conforms", events: 1, matched: 1 };

const save = (name: string, overrides: Partial<TraceReport> = {}) =>
  saveTrace({
    file: path.join(directory, name),
    text: encodeTrace(trace),
    report: { ...report, ...overrides },
    options: {
      files: { config: path.join(directory, "..", "conformance.config.json") },
      values: { maxSilent: 2 },
    },
    path: 'Say(text = "a")',
  });

test("saves a readable trace and never overwrites it", async () => {
  expect(await save("new/run.ndjson")).toEqual({ ok: true, value: [path.join(directory, "new/run.ndjson")] });
  expect(await readTrace(path.join(directory, "new/run.ndjson"))).toMatchObject({
    ok: true,
    value: { events: trace.events },
  });
  expect(await save("new/run.ndjson")).toMatchObject({ ok: false, problems: [{ code: "USE023" }] });
  expect(await save("new/run.test.ts")).toMatchObject({ ok: false, problems: [{ code: "USE023" }] });
  expect(await readdir(path.join(directory, "new"))).toEqual(["run.ndjson"]);
});

test("saves a test next to its trace, with paths relative to the test's directory", async () => {
  expect(await save("lock.test.ts")).toMatchObject({ ok: true });
  expect((await readdir(directory)).toSorted()).toEqual(["lock.ndjson", "lock.test.ts"]);
  const text = await readFile(path.join(directory, "lock.test.ts"), "utf8");
  expect(text).toContain('path.join(import.meta.dirname, "../conformance.config.json")');
  expect(text).toContain('path.join(import.meta.dirname, "./lock.ndjson")');
  expect(text).toContain('toMatchObject([{ verdict: "conforms", matched: 1 }])');
  expect(text).toContain('path: "Say(text = \\"a\\")"');
});

test("rejects other file names, and a test for an inconclusive trace", async () => {
  for (const name of ["run.json", "run.ts", ".test.ts", ".ndjson", "package.json"])
    expect(await save(name), name).toMatchObject({ ok: false, problems: [{ code: "USE063" }] });
  expect(await save("a.test.ts", { verdict: "inconclusive", reason: "TLC was stopped" })).toMatchObject({
    ok: false,
    problems: [{ code: "USE063", message: expect.stringContaining("TLC was stopped") as string }],
  });
  expect(await readdir(directory)).toEqual([]);
});
