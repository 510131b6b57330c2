import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { FILE_ENCODINGS } from "../../../traces/fixtures/fileEncodings.ts";
import { EMPTY_SPEC } from "../../check/fixtures/emptySpec.ts";
import { expandGlobs, readReportText } from "./userFiles.ts";
import { readRuns } from "../../check/assemble/runReader.ts";

const tempDir = directoryForSuite();

test.each(FILE_ENCODINGS)("readReportText decodes a module saved as: %s", (_encoding, encode) => {
  const file = path.join(tempDir, "Spec.tla");
  const text = '---- MODULE Spec ----\nx == "é"\n====\n';
  writeFileSync(file, encode(text));
  expect(readReportText(file)?.replaceAll("\r", "").trim()).toBe(text.trim());
});

test.each([
  ["sequential operations", [1, 2], [3, 4], ["Put", "Take"]],
  ["overlapping operations, by response time", [1, 4], [2, 3], ["Take", "Put"]],
])("readRuns orders operations as validation does: %s", async (_, put, take, actions) => {
  const file = path.join(tempDir, "calls.ndjson");
  const timeOf = ({ began = 0, ended = began }: { began?: number; ended?: number }): number => ended;
  const events = [
    { action: "Put", id: "a", began: put[0] },
    { action: "Put", id: "a", began: put[0], ended: put[1] },
    { action: "Take", id: "b", began: take[0] },
    { action: "Take", id: "b", began: take[0], ended: take[1] },
  ]
    .toSorted((left, right) => timeOf(left) - timeOf(right))
    .map((event, index) => ({ seq: index + 1, ...event }));
  const records = [{ format: "tla-trace", version: 1, spec: "Queue" }, ...events];
  writeFileSync(file, records.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const [trace] = (await readRuns([{ files: [file] }], EMPTY_SPEC)).traces;
  expect(trace?.events.map(({ event }) => [event.seq, event.action])).toEqual(
    actions.map((action, index) => [index + 1, action]),
  );
});

test("expandGlobs matches directories if a pattern matches no file", async () => {
  const logs = mkdtempSync(path.join(os.tmpdir(), "globs-"));
  const [first = "", second = ""] = ["1", "2"].map((name) => path.join(logs, name));
  for (const run of [first, second]) mkdirSync(run);
  writeFileSync(path.join(first, "a.log"), "");
  const patterns = ["*", "*/*.log", "*.log"].map((pattern) => path.join(logs, pattern));
  const matches = await Promise.all(patterns.map((pattern) => expandGlobs([pattern])));
  rmSync(logs, { recursive: true });
  expect(matches).toEqual([[first, second], [path.join(first, "a.log")], [patterns[2]]]);
});
