import { appendFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { fixtureFile } from "../../../check/fixtures/validate.ts";
import { check, type CheckOptions } from "./check.ts";
import { startChild } from "../../../tlc/childProcess.ts";
import { emptyCacheEnv } from "../../../tlc/fixtures/installedToolchain.ts";

vi.mock(import("../../../tlc/childProcess.ts"), async (importOriginal) => {
  const actual = await importOriginal();
  return { ...actual, startChild: vi.fn(actual.startChild) };
});

let root = "";
const inRoot = (...names: readonly string[]): string => path.join(root, ...names);
beforeEach(() => {
  root = directoryForTest();
  for (const name of ["Lossy.tla", "Lossy.cfg"]) cpSync(fixtureFile(name), inRoot(name));
  // Make the spec extend a second module in the same directory.
  writeFileSync(inRoot("Extra.tla"), "---- MODULE Extra ----\nEXTENDS Naturals\n====\n");
  writeFileSync(
    inRoot("Lossy.tla"),
    readFileSync(inRoot("Lossy.tla"), "utf8").replace(/EXTENDS .*/, (line) => `${line}, Extra`),
  );
  mkdirSync(inRoot("traces"));
});

const HEADER = '{"format":"tla-trace","version":1,"spec":"Lossy"}';
const send = (i: string, j: string) => ({ action: "Send", args: { i, j } });
const receive = (i: string, id: number) => ({ action: "Receive", args: { i, id } });
const rest = { action: "Rest" };
const writeTrace = (name: string, events: readonly object[], header = HEADER): void => {
  const lines = [header, ...events.map((event, index) => JSON.stringify({ seq: index + 1, ...event }))];
  writeFileSync(inRoot("traces", `${name}.ndjson`), lines.map((line) => `${line}\n`).join(""));
};

const runCheck = async (overrides: CheckOptions = {}) => {
  const env = { ...process.env, ...emptyCacheEnv(inRoot("cache")) };
  const context = { env, progress: () => undefined, signal: new AbortController().signal };
  const files = { spec: inRoot("Lossy.tla"), cfg: inRoot("Lossy.cfg"), outDir: inRoot("run") };
  vi.mocked(startChild).mockClear();
  const { json, text, exitCode } = await check([inRoot("traces")], { ...files, ...overrides }, context);
  const { cache, durationMs, tlc, runDir, ...report } = json as CheckReport;
  expect(durationMs).toBeGreaterThanOrEqual(0);
  expect(path.dirname(runDir)).toBe(inRoot("run"));
  const cacheEntries = readdirSync(inRoot("cache"), { recursive: true, encoding: "utf8" }).filter((name) =>
    /^tla-conformance.verdicts.*\.json$/.test(name),
  );
  const spawnCount = vi.mocked(startChild).mock.calls.length;
  return { report, cache, text, exitCode, runs: tlc.runs, starts: spawnCount, kept: cacheEntries };
};

describe("tla-conformance check with the verdict cache", () => {
  beforeEach(() => {
    writeTrace("passes", [send("a", "b"), receive("b", 1), rest]);
    writeTrace("loses", [send("a", "b"), send("a", "b"), receive("b", 2), rest]);
    writeTrace("fails", [send("a", "b"), receive("b", 2)]);
    writeTrace("fails early", [rest, receive("b", 2)]);
    writeTrace(
      "bad example",
      [send("a", "b"), receive("b", 2)],
      HEADER.replace("}", ',"expect":{"verdict":"diverges","line":3,"seq":2,"mistake":"never sent"}}'),
    );
    writeTrace("misspelled", [{ action: "Sent" }]);
  });

  it("saves no verdict after a limit has shortened an answer", { tags: "nightly" }, async () => {
    const spec = "VARIABLE x\nRECURSIVE F(_)\nF(n) == F(n)\nInit == x = 0\nRest == x' = x\nDive == x' = F(x)";
    writeFileSync(inRoot("Lossy.tla"), `---- MODULE Lossy ----\n${spec}\nNext == Rest \\/ Dive\n====\n`);
    writeFileSync(inRoot("Lossy.cfg"), "INIT Init\nNEXT Next\n");
    for (const name of readdirSync(inRoot("traces"))) rmSync(inRoot("traces", name));
    writeTrace("dives", [{ action: "Dive" }]);
    writeTrace("rests", [rest]);
    const { report, kept } = await runCheck({ jobs: "1" });
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(["inconclusive", "conforms"]);
    expect(kept).toEqual([]);
    rmSync(inRoot("traces", "dives.ndjson"));
    expect((await runCheck()).kept).toHaveLength(1);
  });

  it(
    "reports the same as without the cache, and starts no JVM when every verdict is cached",
    { tags: "nightly" },
    async () => {
      const options = { silent: "Lose", maxSilent: "3", coverage: true };
      const uncached = await runCheck({ ...options, cache: false });
      expect([uncached.cache, uncached.kept, uncached.exitCode]).toEqual([undefined, [], 65]);
      expect(uncached.report.traces.map(({ verdict }) => verdict).sort()).toEqual([
        ...["conforms", "conforms", "diverges", "diverges", "diverges"],
      ]);
      rmSync(inRoot("traces", "misspelled.ndjson"));
      const first = await runCheck(options);
      expect([first.cache, first.kept.length]).toEqual([{ hits: 0, misses: 5 }, 5]);
      expect({ ...first.report, errors: [] }).toEqual({ ...uncached.report, errors: [] });
      const second = await runCheck(options);
      expect(JSON.stringify(second.report)).toBe(JSON.stringify(first.report));
      expect(second).toMatchObject({ cache: { hits: 5, misses: 0 }, runs: 0, starts: 0, exitCode: 1 });
      expect(second.text).toContain("5 of 5 verdicts from the cache");
      // A corrupt cache entry causes a warning, and its trace is validated again.
      appendFileSync(inRoot("cache", second.kept[0] ?? ""), " ");
      const afterCorruption = await runCheck(options);
      const warnings = afterCorruption.report.warnings.filter(({ code }) => code === "CAC001");
      expect([afterCorruption.cache, warnings.length]).toEqual([{ hits: 4, misses: 1 }, 1]);
      expect(afterCorruption.report.traces).toEqual(first.report.traces);
      expect(afterCorruption.report.coverage).toEqual(first.report.coverage);
    },
  );
});

describe("cache invalidation", () => {
  it("does not reuse the verdict of a file without a header once fromLog converts it", async () => {
    const lines = [send("a", "b"), receive("b", 1)].map((event) => `${JSON.stringify(event)}\n`);
    writeFileSync(inRoot("traces", "bare.ndjson"), lines.join(""));
    const verdictOf = async (options?: CheckOptions) => {
      const { report, cache } = await runCheck(options);
      return [report.verdict, cache?.hits];
    };
    expect(await verdictOf()).toEqual(["conforms", 0]);
    expect(await verdictOf()).toEqual(["conforms", 1]);
    const config = inRoot("conformance.config.mjs");
    const fromLog = 'maySkip: ["Send"], fromLog: (record) => (record.action === "Send" ? null : record)';
    writeFileSync(config, `export default { spec: "Lossy.tla", cfg: "Lossy.cfg", ${fromLog} };`);
    expect(await verdictOf({ config, spec: undefined, cfg: undefined })).toEqual(["diverges", 0]);
    // With --spec, the config file in the current directory leaves open whether the file is a trace.
    const cwd = vi.spyOn(process, "cwd").mockReturnValue(root);
    onTestFinished(() => cwd.mockRestore());
    const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
    const { json } = await check(
      [inRoot("traces")],
      { spec: inRoot("Lossy.tla"), cfg: inRoot("Lossy.cfg") },
      context,
    );
    expect(json).toMatchObject({ errors: [{ code: "USE025" }] });
  });

  it("revalidates a trace when the trace, the spec, a module, the cfg or the silent actions change", async () => {
    writeTrace("one", [send("a", "b"), receive("b", 1), rest]);
    writeTrace("two", [send("b", "a"), receive("a", 1), rest]);
    expect((await runCheck()).cache).toEqual({ hits: 0, misses: 2 });
    writeTrace("two", [send("b", "a"), receive("a", 1)]);
    expect((await runCheck()).cache).toEqual({ hits: 1, misses: 1 });
    expect(await runCheck()).toMatchObject({ cache: { hits: 2, misses: 0 }, starts: 0 });
    const changes: readonly (() => void)[] = [
      () => appendFileSync(inRoot("Lossy.tla"), "\n"),
      () => appendFileSync(inRoot("Extra.tla"), "\n"),
      () =>
        writeFileSync(
          inRoot("Lossy.cfg"),
          `\n${readFileSync(inRoot("Lossy.cfg"), "utf8")}CHECK_DEADLOCK FALSE\n`,
        ),
    ];
    for (const change of changes) {
      change();
      expect(await runCheck()).toMatchObject({ cache: { hits: 0, misses: 2 }, exitCode: 0 });
    }
    expect((await runCheck({ silent: "Lose" })).cache).toEqual({ hits: 0, misses: 2 });
    expect(await runCheck()).toMatchObject({ cache: { hits: 2, misses: 0 }, starts: 0 });
  });
});
