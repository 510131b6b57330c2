import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { encodeTrace } from "../../../traces/format/encode.ts";
import { fill, makeTrace, turn } from "../../check/mutate/fixtures/traces.ts";
import { VALVE } from "../../check/mutate/fixtures/valve.ts";
import type { MutateReport } from "../../check/mutate/mutate.ts";
import type { ShrinkReport } from "../../check/shrink/phases.ts";
import { mutate } from "./mutate.ts";
import { shrink } from "./shrink.ts";

const INVALID_TRACES_DIR = path.resolve(import.meta.dirname, "../..", "..", "traces", "invalid");
const electionDir = path.resolve(import.meta.dirname, "../..", "..", "spec", "election");
const ELECTION = {
  spec: path.join(electionDir, "BlazingMQLeaderElection.tla"),
  cfg: path.join(electionDir, "trace.cfg"),
};
const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const root = directoryForSuite();

describe("tla-conformance mutate and shrink", () => {
  test("mutate exits with 1 if the score is below --min-score, and writes the survivors as traces", async () => {
    const trace = path.join(root, "blind.ndjson");
    writeFileSync(trace, encodeTrace(makeTrace([turn(true), fill(2)])));
    const out = path.join(root, "survivors");
    const options = { ...VALVE, operators: "argument, value,delete", minScore: "99", out };
    const { json, text, exitCode } = await mutate(
      [trace],
      { ...options, outDir: path.join(root, "m1") },
      context,
    );
    const report = json as MutateReport;
    expect(exitCode).toBe(1);
    expect(report.total).toMatchObject({ killed: 2, survived: 2, score: 0.5 });
    expect(report.survivors.map(({ written }) => path.basename(written ?? "")).toSorted()).toEqual(
      readdirSync(out).toSorted(),
    );
    const [firstSurvivor] = readdirSync(out);
    expect(readFileSync(path.join(out, firstSurvivor ?? ""), "utf8")).toContain(
      '"purpose":"a mutant: event 2',
    );
    expect(text).toContain("score 50.0 %");
    expect(text).toContain("a wrong argument n of Fill is not detected");
  });

  test("mutate says that a duplicate changes the states only if it has compared them", async () => {
    const write = (name: string, events: Parameters<typeof makeTrace>[0]): string => {
      writeFileSync(path.join(root, name), encodeTrace(makeTrace(events)));
      return path.join(root, name);
    };
    // The states of overlapping operations are not compared.
    const operations = [turn(true), fill(1)].map((event, index) => ({
      ...event,
      began: index,
      ended: 5,
    }));
    const traces = [write("steps.ndjson", [turn(true), fill(1)]), write("history.ndjson", operations)];
    const options = { ...VALVE, operators: "duplicate", outDir: path.join(root, "m3") };
    const { survivors } = (await mutate(traces, options, context)).json as MutateReport;
    const claims = survivors.map(({ meaning, means }) => `${meaning} ${means.includes("changes")}`);
    expect(new Set(claims)).toEqual(new Set(["different true", "unknown false"]));
  });

  test("mutate generates no mutants for a trace that diverges", async () => {
    const trace = path.join(INVALID_TRACES_DIR, "bumps-term-when-scouting.ndjson");
    const { json, exitCode } = await mutate([trace], { ...ELECTION, outDir: path.join(root, "m2") }, context);
    expect(exitCode).toBe(1);
    expect(json).toMatchObject({ verdict: "diverges", total: { mutants: 0, score: null }, survivors: [] });
  });

  test("shrink reduces an election trace to the one wrong event and value", { tags: "nightly" }, async () => {
    const trace = path.join(INVALID_TRACES_DIR, "bumps-term-when-scouting.ndjson");
    const { json, exitCode } = await shrink([trace], { ...ELECTION, outDir: path.join(root, "s1") }, context);
    const { original, shrunk } = json as ShrinkReport;
    expect(exitCode).toBe(1);
    expect(original).toMatchObject({ events: 5, facts: 73 });
    expect(shrunk).toMatchObject({ events: 1, facts: 2, checkedAgain: true, shortestWay: true });
    expect(shrunk?.divergence.why[0]).toMatchObject({ kind: "state", path: "currentTerm[S2]" });
    const [header, event, ...remainingLines] = readFileSync(shrunk?.file ?? "", "utf8")
      .trimEnd()
      .split("\n");
    expect(JSON.parse(header ?? "")).toMatchObject({ expect: { line: 2, seq: 1 } });
    expect(JSON.parse(event ?? "")).toMatchObject({ action: "StartScouting", state: { currentTerm: {} } });
    expect(remainingLines).toEqual([]);
  });
});
