import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { emptyCacheEnv } from "../../tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { packageFile } from "../../common/files.ts";
import { check, type CheckOptions } from "./check/check.ts";
import { writeReports } from "../program/reporters.ts";
import { merge } from "./merge.ts";
import { replay } from "./replay/replay.ts";
import type { CommandResult } from "../session/options.ts";

const root = directoryForSuite();

const EXAMPLE = packageFile("docs", "example");
const env = { ...process.env, ...emptyCacheEnv(path.join(root, "cache")) };
const context = { env, progress: () => undefined, signal: new AbortController().signal };
const outDir = path.join(root, "runs");

/** Validates the traces in `directory` one shard at a time, then combines the shard results. */
const checkInShards = async (
  directory: string,
  options: CheckOptions,
  shardCount: number,
): Promise<CommandResult> => {
  for (let index = 1; index <= shardCount; index += 1)
    await writeReports(
      await check([directory], { outDir, ...options, shard: { index, of: shardCount } }, context),
      {
        reporter: [],
      },
    );
  return merge([path.join(outDir, "shards")], {});
};

/** Strips the parts of a result that depend on the machine, timing or the cache. */
const normalizeResult = ({ json, text, exitCode }: CommandResult) => ({
  json: { ...(json as object), durationMs: 0, tlc: {}, runDir: "", cache: {} },
  text: text.replace(/ in \d+ TLC runs?, .*/, ""),
  exitCode,
});

describe("a check split into five shards", () => {
  const traces = path.join(root, "traces");
  mkdirSync(traces);
  const [good, stolen] = ["good", "stolen"].map((name) =>
    readFileSync(path.join(EXAMPLE, `${name}.ndjson`), "utf8"),
  );
  const expectDivergence = '"version":1,"expect":{"verdict":"diverges","line":3,"seq":2,"mistake":"none"}';
  // The traces include two duplicates, a negative trace that conforms, and a truncated trace.
  const texts = [good, good, stolen, good?.replace('"version":1', expectDivergence), good?.slice(0, -9)];
  for (const [index, text = ""] of texts.entries()) writeFileSync(path.join(traces, `${index}.ndjson`), text);
  cpSync(path.join(EXAMPLE, "broken.ndjson"), path.join(traces, "broken.ndjson"));

  it("produces the same reports as an unsharded check, even after the traces are deleted", async () => {
    const options = { config: path.join(EXAMPLE, "conformance.config.json"), coverage: true, strict: true };
    const merged = await checkInShards(traces, options, 5);
    const unsharded = await check([traces], { outDir, ...options }, context);
    expect(normalizeResult(merged)).toEqual(normalizeResult(unsharded));
    expect(unsharded.exitCode).toBe(65);
    expect(unsharded.text).toMatch(/error TRC[^]*VAC012[^]*VAC008/);
    const sarif = path.join(root, "unsharded.sarif");
    await writeReports(unsharded, { reporter: [{ name: "sarif", file: sarif }] });
    rmSync(traces, { recursive: true });
    const mergedSarif = path.join(root, "merged.sarif");
    await writeReports(merged, { reporter: [{ name: "sarif", file: mergedSarif }] });
    expect(readFileSync(mergedSarif, "utf8")).toBe(readFileSync(sarif, "utf8"));
    expect(readFileSync(sarif, "utf8")).toContain("codeFlows");
  });
});

describe("a merged report", () => {
  it("shows operations as they were validated: one event per invocation and response pair", async () => {
    const records = ["Acquire", "Wait"].flatMap((action, id) => {
      const invocation = { action, args: { c: "c1" }, id: `operation ${id}`, began: id };
      return [invocation, { ...invocation, ended: id + 0.5 }];
    });
    const header = { format: "tla-trace", version: 1, spec: "Lock" };
    const lines = [header, ...records.map((record, index) => ({ seq: index + 1, ...record }))];
    const file = path.join(root, "history.ndjson");
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    const options = {
      config: path.join(EXAMPLE, "conformance.config.json"),
      outDir: path.join(root, "history-runs"),
    };
    const blob = path.join(root, "history.blob");
    const reporter = [{ name: "blob", file: blob }] as const;
    await writeReports(await check([file], { ...options, reporter }, context), { reporter });
    rmSync(file);
    const sarif = path.join(root, "history.sarif");
    await writeReports(await merge([blob], {}), { reporter: [{ name: "sarif", file: sarif }] });
    const [, flow = ""] = readFileSync(sarif, "utf8").split('"codeFlows"');
    const steps = flow.matchAll(/"startLine": (\d+)[^]*?"text": "([^"]*)"/g);
    expect([...steps].map(([, line, text]) => `${line} ${text}`)).toEqual([
      "3 Acquire(c = c1)",
      "5 Wait(c = c1)",
    ]);
  });
});

describe("sharding with --merge", { tags: "nightly" }, () => {
  it("keeps the logs of a run in one shard, and an empty shard does not fail", async () => {
    const mail = path.join(root, "mail");
    for (const name of ["monday/home", "monday/office", "tuesday/home", "tuesday/office"])
      cpSync(path.join(EXAMPLE, "mail", `${path.basename(name)}.ndjson`), path.join(mail, `${name}.ndjson`));
    const options = {
      config: path.join(EXAMPLE, "mail", "conformance.config.json"),
      merge: true,
      outDir: path.join(root, "mail-runs"),
    };
    const traceCounts: number[] = [];
    for (const index of [1, 2, 3]) {
      const result = await check([mail], { ...options, shard: { index, of: 3 } }, context);
      await writeReports(result, { reporter: [] });
      expect(result.exitCode).toBe(0);
      traceCounts.push((result.json as CheckReport).traces.length);
    }
    expect(traceCounts).toEqual([1, 1, 0]);
    const merged = await merge([path.join(options.outDir, "shards")], {});
    expect(normalizeResult(merged)).toEqual(normalizeResult(await check([mail], options, context)));
    expect(merged.exitCode).toBe(0);
  });
});

it("keeps the acknowledgements of a replay's warnings", async () => {
  const files = {
    "Dial.tla":
      "---- MODULE Dial ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nSet(to) == to = n + 1 /\\ n' = to\nNext == \\E to \\in 1..5 : Set(to)\n====",
    "Dial.cfg": "INIT Init\nNEXT Next",
    "driver.mjs": `let n;
      const perform = ({ args }) => (args.to === n + 1 ? ((n += 1), true) : "too far");
      export default { kind: "stateful", start: () => void (n = 0), perform, project: () => ({ n }) };`,
    "dial.json": JSON.stringify({
      spec: "Dial.tla",
      cfg: "Dial.cfg",
      acknowledge: [{ code: "VAC020", reason: "A sample will do." }],
    }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), text);
  const options = {
    config: path.join(root, "dial.json"),
    driver: path.join(root, "driver.mjs"),
    negative: 0.5,
    outDir: path.join(root, "replay"),
  };
  for (const index of [1, 2])
    await writeReports(await replay({ ...options, shard: { index, of: 2 } }, context), { reporter: [] });
  const { json } = await merge([path.join(options.outDir, "shards")], {});
  expect(json.warnings).toContainEqual(
    expect.objectContaining({ code: "VAC020", acknowledged: "A sample will do." }),
  );
});
