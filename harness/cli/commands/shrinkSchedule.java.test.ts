import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import type { RunReport, ScheduleShrinkReport } from "../../report/report.ts";
import { run } from "./run/run.ts";
import { shrink } from "./shrink.ts";

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const SPEC = String.raw`---- MODULE Register ----
EXTENDS Naturals
VARIABLE value
Init == value = 0
Write(v) == value' = v
Read(v) == value = v /\ UNCHANGED value
Next == \E v \in Nat : Write(v) \/ Read(v)
====`;

const moduleUrl = (file: string): string => JSON.stringify(pathToFileURL(packageFile("harness", file)));

const createProject = () => {
  const directory = directoryForTest();
  const write = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  write("Register.tla", SPEC);
  write("Register.cfg", "INIT Init NEXT Next");
  const config = write(
    "conformance.config.mjs",
    `import { cluster } from ${moduleUrl("cli/api/cluster.ts")};
    import { registerCluster } from ${moduleUrl("cluster/fixtures/registerCluster.ts")};
    const system = { spec: "Register.tla", cfg: "Register.cfg", models: {} };
    export default { projects: [
      { ...system, name: "servers", record: cluster({ ...registerCluster, randomRuns: 0 }) },
      { ...system, name: "other", record: "exit 1" },
    ] };`,
  );
  return { directory, write, options: { config, project: "servers", outDir: path.join(directory, "runs") } };
};

describe.skipIf(process.platform !== "linux")("shrink with a schedule", () => {
  it("refuses a system without a cluster, an invalid schedule, and its options for a trace", async () => {
    const { write, options } = createProject();
    const file = write("bad.scenario", "isolate z");
    const errorOf = async (name: string, extra: object): Promise<string> =>
      (await shrink([name], { ...options, ...extra }, context)).text;
    expect(await errorOf(file, { project: "other" })).toContain("other has no cluster");
    expect(await errorOf(file, {})).toContain('there is no node "z"');
    expect(await errorOf("missing.scenario", {})).toContain("does not exist");
    expect(await errorOf("a.ndjson", { timeLimit: "1m" })).toContain("USE025");
  });

  it("saves a regression that `run` repeats", { tags: "nightly", timeout: 600_000 }, async () => {
    const { directory, write, options } = createProject();
    const file = write("stale.scenario", "delay 1; cut a b; run 199; heal");
    const { json, exitCode } = await shrink([file], options, context);
    const { shrunk, saved } = json as ScheduleShrinkReport;
    expect(exitCode).toBe(1);
    expect(shrunk?.steps.length).toBeLessThan(4);
    expect(path.resolve(saved ?? "")).toBe(path.join(directory, "regressions/servers/stale.shrunk.scenario"));
    expect(readFileSync(saved ?? "", "utf8")).toMatch(
      /^# This schedule diverged in \d+ of 10 runs.*\nrepeat \d+\n/u,
    );

    const result = await run({ ...options, verbose: true }, context);
    expect(result.exitCode).toBe(1);
    expect((result.json as RunReport).targets[0]?.check?.traces).toHaveLength(shrunk?.repeat ?? 0);
    expect(result.text).toMatch(/recording: \S+regression-stale.shrunk-1: \d+ operations with a response/u);
    const schedules = [
      ...result.text.matchAll(/Shrink the schedule: npx tla-conformance shrink .* (\S+)$/gmu),
    ];
    expect(schedules.map(([, name = ""]) => readFileSync(name, "utf8").trim())).toEqual([
      shrunk?.steps.join("\n"),
    ]);
  });
});
