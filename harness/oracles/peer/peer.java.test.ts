// @module-tag slow
import { describe, expect, test } from "vitest";
import { isNightly } from "../../../traces/fixtures/nightly.ts";
import { scaledCount, TEST_SEED } from "../differential/fixtures/seeds.ts";
import { compareCases, isAnswer, isDisagreement, patternOf } from "./fixtures/compare.ts";
import { generateCase } from "./fixtures/generateCase.ts";
import { skipsManyan } from "./fixtures/manyan.ts";
import { countErrors, describeComparison } from "./fixtures/report.ts";
import { shrink } from "./fixtures/shrink.ts";

// The other oracles use the same TLC as the tool, and so cannot see its bugs. This test compares our evaluator with
// Manyan, an independent checker, on generated specs. Each spec also has an equivalent form, which must have the same
// states and steps.

const CASES_PER_BATCH = 500;
const BATCHES = isNightly ? scaledCount(100) : 3;
const SHRUNK_PER_BATCH = 5;

describe.skipIf(skipsManyan)("the evaluator agrees with Manyan, and with itself on equivalent specs", () => {
  const starts = Array.from({ length: BATCHES }, (_, index) => index * CASES_PER_BATCH);

  test.each(starts)("from case %i on", { timeout: 600_000 }, async (start) => {
    const cases = Array.from({ length: CASES_PER_BATCH }, (_, index) =>
      generateCase(TEST_SEED, start + index),
    );
    const comparisons = await compareCases(cases);

    const failures = comparisons.filter(isDisagreement);
    const smallest = await shrink(
      failures.slice(0, SHRUNK_PER_BATCH),
      (candidate, original) => patternOf(candidate) === patternOf(original),
    );
    const report = [...smallest, ...failures.slice(SHRUNK_PER_BATCH)].map(describeComparison).join("\n\n");
    expect(failures.length, `\n${report}\n`).toBe(0);

    // An evaluation error is a refusal, not a wrong answer, but it must stay rare.
    const compared = comparisons.filter(({ ours, manyan }) => [...ours, ...manyan].every(isAnswer));
    const errors = countErrors(comparisons.flatMap(({ ours, manyan }) => [...ours, ...manyan]));
    expect(compared.length, errors).toBeGreaterThan(0.9 * CASES_PER_BATCH);
  });
});
