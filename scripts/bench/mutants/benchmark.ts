import { rmSync } from "node:fs";
import path from "node:path";
import pLimit from "p-limit";
import { groupItems } from "../../../harness/common/collections.ts";
import { digestOf } from "../../../harness/tlc/cache/store.ts";
import type { Bench, Benchmark } from "../runner.ts";
import { classify, type Outcome } from "./outcome.ts";
import { createWorkspace, runNode, type Mutant } from "./workspace.ts";

/** The seeded mutants call the mutated code, so their results would be mistaken for detections. */
const JOB = ["dist/cli.js", "run", "--bail", "--no-mutation", "--json", "--memory=1024"];

const UNIT_TESTS = [
  "node_modules/vitest/vitest.mjs",
  "run",
  "--project=unit",
  "--bail=1",
  "impl/elector/",
  "impl/ledger/",
  "impl/broker/",
];

export const mutantsBenchmark: Benchmark<"seed" | "sample" | "jobs"> = {
  sizes: { seed: 1, sample: 100, jobs: 1 },
  run: async (bench, { seed, sample, jobs }) => {
    const { print, expect, signal } = bench;
    if (![seed, sample, jobs].every((value) => Number.isSafeInteger(value) && value > 0))
      throw new Error("--seed, --sample and --jobs must be positive integers");
    const all = await createWorkspace(bench.directory);
    const mutants = drawSample(all, seed, sample);
    print(`${mutants.length} of ${all.length} mutants, seed ${seed}`);
    const control = await testMutant(undefined, bench);
    if (control.reason !== UNDETECTED) throw new Error(`without a mutant: ${control.reason}`);
    const outcomes = await pLimit(jobs)
      .map(mutants, async (mutant) => {
        const outcome = signal.aborted ? undefined : await testMutant(mutant, bench);
        if (outcome === undefined || signal.aborted) return [];
        print(`${outcome.kind.padEnd(10)}  ${mutant.description}  (${outcome.reason})`);
        return [outcome];
      })
      .then((lists) => lists.flat());
    print(
      `\nthe job detected ${outcomes.filter(({ kind }) => kind === "detected").length} of ${outcomes.length} mutants`,
    );
    for (const same of groupItems(outcomes.map(({ kind, reason }) => `${kind}: ${reason}`).sort(), String))
      print(`${String(same.length).padStart(5)} ${same[0]}`);
    expect(!signal.aborted, "interrupted");
  },
};

/** Draws without replacement. A larger sample with the same seed begins with the smaller one. */
export const drawSample = (mutants: readonly Mutant[], seed: number, size: number): readonly Mutant[] =>
  mutants
    .map((mutant) => ({ mutant, rank: digestOf(seed, mutant.id) }))
    .sort((left, right) => (left.rank < right.rank ? -1 : 1))
    .slice(0, size)
    .map(({ mutant }) => mutant);

const UNDETECTED = "the unit tests pass too";

/** Runs the job, and if it passes, the unit tests of the mutated code. */
const testMutant = async (mutant: Mutant | undefined, bench: Bench): Promise<Outcome> => {
  const outDir = path.join(bench.directory, "runs", mutant?.id ?? "control");
  const { stdout, timedOut } = await runNode([...JOB, "--out-dir", outDir], mutant, bench);
  rmSync(outDir, { recursive: true, force: true });
  const outcome = classify(timedOut ? "" : stdout);
  if (outcome.kind !== "survived") return outcome;
  const { failed } = await runNode(UNIT_TESTS, mutant, bench);
  return { ...outcome, reason: failed ? "a unit test fails" : UNDETECTED };
};
