import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Result } from "../../../traces/problem.ts";
import { coverage } from "../../cli/commands/coverage.ts";
import {
  type CoverageDocument,
  mergeIntoCoverageFile,
  serializeCoverage,
  findCoverageFiles,
  readCoverageFiles,
  readCoverage,
  createEmptyCoverageDocument,
} from "./coverageFiles.ts";

let directory = "";
beforeEach(() => {
  directory = directoryForTest();
});

const spec = { module: "M", version: "0".repeat(64), modules: [] };
const at = { module: "M", line: 3, column: 1 };
const document: CoverageDocument = {
  ...createEmptyCoverageDocument(spec),
  checks: 1,
  traces: 2,
  actions: [
    {
      action: "A",
      at,
      endLine: 4,
      taken: 1,
      branches: [{ at, endLine: 4, text: "x' = 1", taken: 1, possible: 1 }],
    },
  ],
};
const write = (name: string, text: string): string => {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
};
const codes = (result: Result<unknown>): readonly string[] =>
  result.ok ? [] : result.problems.map(({ code }) => code);

describe("readCoverage", () => {
  test("reads back a serialized document", async () => {
    expect(await readCoverage(write("c.json", serializeCoverage(document)))).toEqual({
      ok: true,
      value: document,
    });
  });

  const serializeWith = (changes: object): string => JSON.stringify({ ...document, ...changes });
  const action = document.actions[0];
  test.each<readonly [string, string]>([
    ["invalid JSON", "{"],
    ["a JSON array", "[]"],
    ["a different format", serializeWith({ format: "lcov" })],
    ["a newer version", serializeWith({ version: 2 })],
    ["an unknown field", serializeWith({ more: 1 })],
    ["a negative count", serializeWith({ traces: -1 })],
    ["a fractional count", serializeWith({ traces: 0.5 })],
    [
      "a terminal escape sequence in a name",
      serializeWith({ actions: [{ ...action, action: "\u001b[2J" }] }),
    ],
    ["a line break in a note", serializeWith({ notes: ["a\nb"] })],
    ["a spec version that is not a hash", serializeWith({ spec: { ...spec, version: "latest" } })],
    ["deep nesting", `${"[".repeat(100_000)}${"]".repeat(100_000)}`],
  ])("rejects a file with %s", async (_name, text) => {
    const result = await readCoverage(write("c.json", text));
    expect(codes(result)).toEqual(["COV001"]);
    expect(JSON.stringify(result)).not.toMatch(/\\u001b|\\n/);
  });

  test("rejects a missing file, a directory and an oversized file", async () => {
    expect(codes(await readCoverage(path.join(directory, "none")))).toEqual(["COV001"]);
    expect(codes(await readCoverage(directory))).toEqual(["COV001"]);
    expect(codes(await readCoverage(write("c.json", serializeCoverage(document)), 10))).toEqual(["COV001"]);
  });
});

describe("merging coverage files", () => {
  test("creates the file, merges into it and leaves no temporary files", async () => {
    const file = path.join(directory, "all.json");
    expect(await mergeIntoCoverageFile(file, document)).toEqual([]);
    expect(await mergeIntoCoverageFile(file, document)).toEqual([]);
    expect(await readCoverage(file)).toMatchObject({
      ok: true,
      value: { checks: 2, traces: 4, actions: [{ taken: 2 }] },
    });
    expect(readdirSync(directory)).toEqual(["all.json"]);
  });

  test("rejects a file for another spec version or without coverage, and leaves it unchanged", async () => {
    const otherVersion = write(
      "other.json",
      serializeCoverage({ ...document, spec: { ...spec, version: "1".repeat(64) } }),
    );
    const unrelated = write("wrong.json", "my notes");
    const before = [otherVersion, unrelated].map((file) => readFileSync(file, "utf8"));
    expect((await mergeIntoCoverageFile(otherVersion, document)).map(({ code }) => code)).toEqual(["COV004"]);
    expect((await mergeIntoCoverageFile(unrelated, document)).map(({ code }) => code)).toEqual(["COV001"]);
    expect([otherVersion, unrelated].map((file) => readFileSync(file, "utf8"))).toEqual(before);
    expect(
      (await mergeIntoCoverageFile(path.join(directory, "none", "c.json"), document)).map(({ code }) => code),
    ).toEqual(["COV006"]);
  });

  test("loses no updates when called concurrently", async () => {
    const file = write("many.json", serializeCoverage(document));
    write("many.json.lock", "");
    const unlock = new Promise((resolve) => setTimeout(resolve, 50)).then(() => rmSync(`${file}.lock`));
    const results = await Promise.all(
      Array.from({ length: 20 }, () => mergeIntoCoverageFile(file, document)),
    );
    await unlock;
    expect(results.flat()).toEqual([]);
    expect(await readCoverage(file)).toMatchObject({ ok: true, value: { checks: 21 } });
    expect(existsSync(`${file}.lock`)).toBe(false);
  });

  test("reports every incompatible or unreadable file", async () => {
    const good = write("good.json", serializeCoverage(document));
    const bad = write("bad.json", serializeCoverage({ ...document, spec: { ...spec, module: "N" } }));
    expect(codes(await readCoverageFiles([good, bad, path.join(directory, "none")]))).toEqual([
      "COV004",
      "COV001",
    ]);
  });
});

describe("tla-conformance coverage", () => {
  test("merges files, run directories and their parent directories, counting each file once", async () => {
    write("runs/1/coverage.json", serializeCoverage(document));
    write("runs/2/coverage.json", serializeCoverage(document));
    mkdirSync(path.join(directory, "runs", "3"));
    const [runs, firstRun] = [path.join(directory, "runs"), path.join(directory, "runs", "1")];
    const [lcov, out] = [path.join(directory, "spec.info"), path.join(directory, "all.json")];
    const result = await coverage([runs, firstRun], { lcov, out });
    expect(result.json).toMatchObject({
      command: "coverage",
      checks: 2,
      traces: 4,
      errors: [],
      coverage: { actionsTaken: 1 },
    });
    expect(result.text.split("\n")[0]).toBe("M: 2 checks, 4 traces");
    expect(result.exitCode).toBe(0);
    expect(existsSync(lcov)).toBe(true);
    expect(await readCoverage(out)).toMatchObject({ ok: true, value: { checks: 2 } });
  });

  test("refuses to overwrite a file that is not an lcov file", async () => {
    const [file, lcov] = [write("c.json", serializeCoverage(document)), write("M.tla", "---- MODULE M ----")];
    const result = await coverage([file], { lcov });
    expect(result.json).toMatchObject({ errors: [{ code: "USE023", file: lcov }] });
    expect(result.exitCode).toBe(64);
    expect(readFileSync(lcov, "utf8")).toBe("---- MODULE M ----");
  });

  test("skips a copy of a run's coverage file, but uses a differing top-level file instead of the runs", async () => {
    const runs = path.join(directory, "runs");
    const writeInRuns = (name: string, text: string): string => {
      mkdirSync(path.dirname(path.join(runs, name)), { recursive: true });
      writeFileSync(path.join(runs, name), text);
      return path.join(runs, name);
    };
    const runFiles = [
      writeInRuns("1-check/coverage.json", "{}"),
      writeInRuns("2-check/coverage.json", "{ }"),
    ];
    expect(await findCoverageFiles([runs])).toEqual({ ok: true, value: runFiles });
    writeInRuns("coverage.json", "{ }");
    expect(await findCoverageFiles([runs])).toEqual({ ok: true, value: runFiles });
    // These are the paths that a shell expands "runs/*" to.
    const globPaths = [
      runs + "/1-check",
      runs + "/2-check",
      runs + "/coverage.json",
      writeInRuns("verdicts.ndjson", "{}"),
    ];
    expect(await findCoverageFiles(globPaths)).toEqual({ ok: true, value: runFiles });
    const explicitFile = write("coverage.json", "{ }");
    expect(await findCoverageFiles([explicitFile, ...globPaths])).toEqual({
      ok: true,
      value: [explicitFile, ...runFiles],
    });
    const mergedFile = writeInRuns("coverage.json", "[]");
    expect(await findCoverageFiles([runs])).toEqual({ ok: true, value: [mergedFile] });
  });

  test("rejects a directory without coverage files", async () => {
    expect(codes(await findCoverageFiles([directory]))).toEqual(["COV005"]);
    expect((await coverage([directory], {})).exitCode).toBe(65);
  });
});
