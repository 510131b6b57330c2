import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { completeTraces } from "./runProcesses.ts";

test("all traces get the constants of the run, and a crash if they have a step", () => {
  const start = { seq: 1, node: "a", nodeSeq: 1, action: "Start", args: { i: 1 } };
  const assign = { ...start, seq: 2, nodeSeq: 2, action: "AssignQueue", args: { i: 1, queue: "extra" } };
  const toText = (...lines: object[]) => lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const directory = mkdtempSync(path.join(tmpdir(), "ledger-traces-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [withSteps, withoutSteps] = [path.join(directory, "a.ndjson"), path.join(directory, "b.ndjson")];
  writeFileSync(withSteps, toText({}, start, assign));
  writeFileSync(withoutSteps, toText({}));
  completeTraces(directory, { nodes: ["a", "b"] });
  const [a = [], b] = [withSteps, withoutSteps].map((file) =>
    readFileSync(file, "utf8").trimEnd().split("\n"),
  );
  expect(a[0]).toContain("extra");
  expect(JSON.parse(a[3] ?? "")).toEqual({ ...start, seq: 3, nodeSeq: 3, action: "Crash" });
  expect(b).toEqual([a[0]]);
});
