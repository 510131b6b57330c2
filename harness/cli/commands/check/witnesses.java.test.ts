import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import * as recheck from "../../../check/witness/recheck.ts";
import { packageFile } from "../../../common/files.ts";
import { checkReportsIn, type Report } from "../../../report/report.ts";
import { check, type CheckOptions } from "./check.ts";
import { run } from "../run/run.ts";

const root = directoryForSuite();

const NIGHTLY = { tags: "nightly" };
const example = (name: string): string => packageFile("docs", "example", name);
const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
const LOCK = { spec: example("Lock.tla"), cfg: example("Lock.cfg") };
const outDir = path.join(root, "out");
const witness = path.join(root, "the witnesses");

const copyExample = (name: string, directory: string): string => {
  mkdirSync(path.join(root, directory), { recursive: true });
  cpSync(example(name), path.join(root, directory, "run.ndjson"));
  return path.join(root, directory, "run.ndjson");
};

const writeConfig = (content: object): string => {
  const file = path.join(root, "conformance.config.json");
  writeFileSync(file, JSON.stringify(content));
  return file;
};

const runCheck = (traces: readonly string[], options: CheckOptions = LOCK) =>
  check(traces, { outDir, witness, ...options }, context);

const witnessModules = (report: Report): readonly string[] =>
  checkReportsIn(report).flatMap(({ traces }) => traces.flatMap((trace) => trace.witness?.module ?? []));

describe("check --witness", () => {
  test("prints a command that makes plain TLC accept the witness", async () => {
    // Use a directory under the working directory, so that the printed paths are relative.
    const relativeDir = path.join("runs", path.basename(root));
    onTestFinished(() => rmSync(relativeDir, { recursive: true, force: true }));
    const { json, text, exitCode } = await runCheck([example("good.ndjson")], {
      ...LOCK,
      witness: relativeDir,
    });
    const { command = "none" } = (json as CheckReport).traces[0]?.witness ?? {};
    expect([exitCode, text]).toEqual([0, expect.stringContaining(command)]);
    const { status, stdout } = spawnSync("sh", ["-c", command], { encoding: "utf8" });
    expect([status, stdout]).toEqual([0, expect.stringContaining("7 distinct states found")]);
  });

  test(
    "writes witnesses for cached verdicts, and removes the witness of a run that now diverges",
    NIGHTLY,
    async () => {
      const traces = [copyExample("good.ndjson", "a"), copyExample("good.ndjson", "b")];
      await check(traces, { ...LOCK, outDir }, context);
      const modules = witnessModules((await runCheck(traces)).json);
      expect([new Set(modules).size, modules.map(existsSync)]).toEqual([2, [true, true]]);
      copyExample("broken.ndjson", "a");
      const { json, exitCode } = await runCheck(traces);
      expect([exitCode, witnessModules(json), modules.map(existsSync)]).toEqual([
        1,
        modules.slice(1),
        [false, true],
      ]);
    },
  );

  test("lets shards and the projects of a group share the witness directory", NIGHTLY, async () => {
    const traces = [copyExample("good.ndjson", "c"), copyExample("good.ndjson", "d")];
    const config = writeConfig({ projects: ["lock/a", "lock/b"].map((name) => ({ name, ...LOCK })) });
    const shards = [1, 2].map((index) => ({ config, project: "lock", shard: { index, of: 2 } }));
    const modules: string[] = [];
    for (const options of shards) modules.push(...witnessModules((await runCheck(traces, options)).json));
    expect([new Set(modules).size, modules.every(existsSync)]).toEqual([4, true]);
  });

  test("reports an error if the witness directory cannot be written", NIGHTLY, async () => {
    const { json, exitCode } = await runCheck([example("good.ndjson")], {
      ...LOCK,
      witness: copyExample("good.ndjson", "e"),
    });
    expect([exitCode, json.verdict, json.errors.map(({ code }) => code)]).toEqual([
      64,
      "conforms",
      ["USE002"],
    ]);
  });
});

describe("the `run` command with a sample of witnesses", NIGHTLY, () => {
  const runWithSample = ({
    cache = false,
    verbose = true,
    files = LOCK,
    trace = example("good.ndjson"),
  } = {}) =>
    run(
      {
        outDir,
        cache,
        verbose,
        config: writeConfig({ ...files, models: {}, traces: [trace], witnesses: 2 }),
      },
      context,
    );

  test("asks plain TLC again only if the witness or a file that TLC reads has changed", async () => {
    const files = { ...LOCK, spec: path.join(root, "changing", "Lock.tla") };
    const first = copyExample("good.ndjson", "changing");
    // The unique comment keeps earlier test runs out of the cache.
    const text = `${readFileSync(LOCK.spec, "utf8")}\\* ${root}\n`;
    writeFileSync(files.spec, text);
    const spy = vi.spyOn(recheck, "recheckWitness");
    onTestFinished(() => spy.mockRestore());
    const isRechecked = async (trace: string): Promise<boolean> => {
      spy.mockClear();
      expect((await runWithSample({ cache: true, files, trace })).text).toContain("accepted 1 of 1");
      return spy.mock.calls.length > 0;
    };
    expect(await isRechecked(first)).toBe(true);
    const moved = copyExample("good.ndjson", "another place");
    expect(await isRechecked(moved)).toBe(false);
    writeFileSync(moved, readFileSync(moved, "utf8").replace(/.*\n$/, ""));
    expect(await isRechecked(moved)).toBe(true);
    writeFileSync(files.spec, `${text} `);
    expect(await isRechecked(first)).toBe(true);
  });

  test("reports that plain TLC accepts the witnesses", async () => {
    const { text, exitCode } = await runWithSample();
    expect([exitCode, text]).toEqual([
      0,
      expect.stringMatching(/recheck +accepted +plain TLC accepted 1 of 1 sampled/),
    ]);
  });

  test.each([
    ["rejected", 70, /BUG010[^]*failed: independent recheck/],
    ["unevaluated", 0, /could not evaluate 1/],
  ] as const)("a witness that is %s gives exit code %i", async (result, code, expectedText) => {
    vi.spyOn(recheck, "recheckWitness").mockResolvedValueOnce({ result, output: "", isFinished: true });
    if (result === "rejected") vi.spyOn(recheck, "isAcceptedWithPatches").mockResolvedValueOnce(false);
    const { text, exitCode } = await runWithSample({ verbose: false });
    expect([exitCode, text]).toEqual([code, expect.stringMatching(expectedText)]);
  });
});
