import { writeFile } from "node:fs/promises";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { encodeTrace } from "../../../traces/format/encode.ts";
import { withTempDir, createTestSession } from "../fixtures/validate.ts";
import { fill, note, makeTrace, turn, type DraftEvent } from "./fixtures/traces.ts";
import { loadValve } from "./fixtures/valve.ts";
import { validateChunk, mutate, type MutateReport } from "./mutate.ts";
import { generateMutants } from "./generateMutants.ts";
import { OPERATORS } from "./mutant.ts";
import { collectValues } from "./valueChanges.ts";

/** A trace that logs every variable that changes. */
const FULLY_LOGGED = [
  turn(true),
  note("a", ["a"]),
  fill(2, 2),
  note("b", ["a", "b"]),
  fill(1, 3),
  turn(false),
];
/** A trace whose Fill events do not log the level. */
const WITHOUT_LEVEL = [turn(true), fill(2), turn(false)];
const DIVERGING = [fill(1, 1)];

const mutateAll = (lists: readonly (readonly DraftEvent[])[], seed = 1): Promise<MutateReport> =>
  withTempDir(async (directory) => {
    const files = lists.map((_, index) => path.join(directory, `${index}.ndjson`));
    for (const [index, file] of files.entries())
      await writeFile(file, encodeTrace(makeTrace(lists[index] ?? [])));
    const spec = await loadValve(directory);
    const session = createTestSession(path.join(directory, "run"));
    const report = await mutate({ runs: files }, spec, { session, operators: OPERATORS, limit: 200, seed });
    const baseName = ({ file }: { readonly file: string }): string => path.basename(file);
    return {
      ...report,
      originals: report.originals.map((original) => ({ ...original, file: baseName(original) })),
      survivors: report.survivors.map((survivor) => ({ ...survivor, file: baseName(survivor) })),
    };
  });

test("counts a mutant without a verdict as inconclusive, not as a survivor", async () => {
  const original = makeTrace(FULLY_LOGGED);
  const context = {
    observedValues: collectValues([original]),
    siblings: () => [],
    domains: [],
    traces: [original],
  };
  const options = { operators: ["truncate"], limit: 1, seed: 1 } as const;
  const [mutant] = [...generateMutants([original], { ...context, actions: new Map() }, options)];
  if (mutant === undefined) throw new Error("no mutant was generated");
  await withTempDir(async (directory) => {
    const accumulator = { results: [], survivors: [], problems: [], runs: 0 };
    const session = createTestSession(path.join(directory, "run"), { memoryMiB: 2 });
    await validateChunk([mutant], await loadValve(directory), { session }, accumulator);
    expect(accumulator.results).toMatchObject([{ name: mutant.name, outcome: "inconclusive" }]);
  });
});

describe("trace mutation on the Valve spec", { tags: "nightly" }, () => {
  let report: MutateReport;
  beforeAll(async () => {
    report = await mutateAll([FULLY_LOGGED, WITHOUT_LEVEL, DIVERGING]);
  });

  const survivors = (file: string) =>
    report.survivors
      .filter((survivor) => survivor.file === file && survivor.operator !== "splice")
      .map(({ operator, change, line, meaning }) => `${line} ${operator}: ${change} (${meaning})`)
      .toSorted();
  const operator = (name: string) => report.operators.find((counts) => counts.operator === name);

  test("skips a diverging trace, which determines the overall verdict", () => {
    expect(report.originals.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms", "diverges"]);
    expect(report.verdict).toBe("diverges");
    expect(report.survivors.filter(({ file }) => file === "2.ndjson")).toEqual([]);
    expect(report.errors).toEqual([]);
  });

  test("finds a real weakness: a wrong amount is accepted if the level is not logged", () => {
    expect(survivors("1.ndjson").filter((line) => line.includes("argument:"))).toEqual([
      "3 argument: event 2, Fill(n = 2): n 2 -> 1 (different)",
      "3 argument: event 2, Fill(n = 2): n 2 -> 3 (different)",
    ]);
    expect(survivors("1.ndjson")).toContain("3 delete: event 2, Fill(n = 2) is deleted (different)");
    expect(survivors("1.ndjson")).toContain("3 duplicate: event 2, Fill(n = 2) is duplicated (different)");
  });

  test("kills every wrong value, argument, name and action if everything is logged", () => {
    for (const name of ["value", "argument", "rename", "misspell"])
      expect(survivors("0.ndjson").filter((line) => line.includes(` ${name}:`))).toEqual([]);
    expect(operator("value")?.survived).toBe(0);
    expect(operator("misspell")?.score).toBe(1);
  });

  test("recognizes equivalent mutants: prefixes, stuttering steps, commuting steps and redundant fields", () => {
    expect(operator("truncate")).toMatchObject({ equivalent: operator("truncate")?.mutants, score: null });
    // A second identical Note changes nothing.
    expect(report.equivalentBy.stutter).toBe(2);
    expect(report.equivalentBy.commuting).toBeGreaterThanOrEqual(3);
    expect(report.equivalentBy.same).toBeGreaterThan(0);
    expect(survivors("0.ndjson").filter((line) => line.includes("without argument"))).toEqual([]);
  });

  test("reports a mutant that constrains the spec less as different", () => {
    expect(survivors("1.ndjson")).toContain("3 drop: event 2, Fill(n = 2): without argument n (different)");
  });

  test("reports consistent totals, and excludes equivalent mutants from the score", () => {
    const { total, operators, withoutDrop } = report;
    for (const counts of [total, withoutDrop, ...operators]) {
      expect(counts.killed).toBe(counts.refused + counts.there + counts.later);
      expect(counts.mutants).toBe(counts.killed + counts.equivalent + counts.survived + counts.inconclusive);
    }
    expect(total.mutants).toBe(operators.reduce((sum, { mutants }) => sum + mutants, 0));
    expect(total.inconclusive).toBe(0);
    expect(total.score).toBe(total.killed / (total.killed + total.survived));
    expect(withoutDrop.score).toBeGreaterThan(total.score ?? 1);
    expect(Object.values(report.refusedBy).reduce((sum, count) => sum + count, 0)).toBe(total.refused);
  });
});
