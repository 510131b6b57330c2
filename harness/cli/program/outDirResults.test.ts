import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CommandResult } from "../session/options.ts";
import { copyResultsToOutDir, removeStaleVerdicts } from "./outDirResults.ts";

const verdicts = (file: string): string => `{"file":"${file}","verdict":"conforms"}\n`;
const coverage = (spec: string): string => `{\n "format": "tla-coverage",\n "spec": "${spec}"\n}\n`;

/** Runs the steps around a command that writes `result`, in an `--out-dir` that already has `existing`. */
const copyOver = async (name: string, existing: string, result: string) => {
  const outDir = directoryForTest();
  const [file, runDir] = [path.join(outDir, name), path.join(outDir, "run")];
  writeFileSync(file, existing);
  await removeStaleVerdicts("check", { outDir });
  const isRemoved = !existsSync(file);
  mkdirSync(runDir);
  writeFileSync(path.join(runDir, name), result);
  const command = { json: { command: "coverage", runDir } } as unknown as CommandResult;
  const problems = await copyResultsToOutDir(command, { outDir });
  return {
    isRemoved,
    text: readFileSync(file, "utf8"),
    warnings: problems.map(({ code, advisory }) => advisory && code),
  };
};

test.each([
  ["verdicts.ndjson", verdicts, true],
  ["coverage.json", coverage, false],
])("replaces the %s of an earlier command", async (name, render, isRemoved) => {
  expect(await copyOver(name, render("a"), render("b"))).toEqual({
    isRemoved,
    text: render("b"),
    warnings: [],
  });
});

test.each([
  ["verdicts.ndjson", '{"file":"a.log","expected":"fails"}\n', verdicts("b")],
  ["coverage.json", '{"meta": {"format": 3}}', coverage("b")],
])("keeps a %s of another tool", async (name, text, result) => {
  expect(await copyOver(name, text, result)).toEqual({ isRemoved: false, text, warnings: ["TLC003"] });
});
