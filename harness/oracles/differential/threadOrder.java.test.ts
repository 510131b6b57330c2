import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { event, loadTestSpec, traceText } from "../../check/fixtures/runs.ts";
import { createTestSession, withTempDir } from "../../check/fixtures/validate.ts";
import { decide } from "../../check/decide/decide.ts";
import { validateTraces } from "../../check/validateTraces.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

interface Operation {
  readonly node: string;
  readonly isWrite: boolean;
  readonly value: number;
  readonly began: number;
  readonly ended: number | undefined;
}

/** Returns the operations of two threads on a register, with a coarse clock. */
const generateHistory = (random: Random): readonly Operation[] =>
  ["a", "b"].flatMap((node) => {
    let time = random.between(1, 3);
    return Array.from({ length: random.between(1, 3) }, (): Operation => {
      const [began, isWrite] = [time, random.chance(0.6)];
      const ended = isWrite && random.chance(0.15) ? undefined : began + random.between(0, 2);
      time = (ended ?? began + 1) + random.pick([0, 0, 1]);
      return { node, isWrite, value: random.between(0, 2), began, ended };
    });
  });

const isLinearizable = (pending: readonly Operation[], keepsThreads: boolean, value = 0): boolean =>
  pending.every(({ ended }) => ended === undefined) ||
  pending.some((next, index) => {
    const isEarlier = ({ ended, node }: Operation, position: number): boolean =>
      ended !== undefined && (ended < next.began || (keepsThreads && node === next.node && position < index));
    if (pending.some(isEarlier) || (!next.isWrite && next.value !== value)) return false;
    return isLinearizable(pending.toSpliced(index, 1), keepsThreads, next.value);
  });

const seed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

test(`a pass is flagged if and only if it reorders a thread (seed ${seed})`, { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const random = createRandom(seed);
    const histories = Array.from({ length: 600 }, () => generateHistory(random));
    const files = histories.map((operations, index) => {
      const file = path.join(directory, `${index}.ndjson`);
      const lines = operations.map(({ isWrite, value, ...fields }) => {
        // State assertions and silent rules add steps that have no times.
        if (!isWrite && index % 3 === 1) return { ...fields, before: { x: value } };
        const silent = index % 3 === 2 ? [{ action: "IncY", times: [0, 1] }] : undefined;
        return event(isWrite ? "SetX" : "GetX", { ...fields, args: { v: value }, silent });
      });
      writeFileSync(file, traceText(lines));
      return file;
    });
    const session = { ...createTestSession(path.join(directory, "out")), reasons: "conforms" } as const;
    const result = await validateTraces(files, await loadTestSpec(directory, {}), session);
    const outcomes = new Map(result.traces.map(({ file, outcome }) => [file, outcome]));
    const found = files.map((file) =>
      outcomes.get(file)?.swapped?.isNeeded === true ? "flagged" : outcomes.get(file)?.report.verdict,
    );
    const expected = histories.map((operations) => {
      if (isLinearizable(operations, true)) return "conforms";
      return isLinearizable(operations, false) ? "flagged" : "diverges";
    });
    expect(found).toEqual(expected);
    expect(decide(result).warnings.map(({ code }) => code)).toContain("VAC017");
  }),
);

test("a pass that moves a step without a time past its node's operation is doubted", () =>
  withTempDir(async (directory) => {
    const files = [0, 1].map((v) => {
      const file = path.join(directory, `${v}.ndjson`);
      const lines = [
        event("GetX", { node: "b", args: { v: 0 }, began: 5, ended: 15 }),
        event("SetX", { node: "a", args: { v: 1 }, began: 10, ended: 20 }),
        event("GetX", { node: "a", args: { v } }),
      ];
      writeFileSync(file, traceText(lines));
      return file;
    });
    const session = createTestSession(path.join(directory, "out"));
    const result = await validateTraces(files, await loadTestSpec(directory, {}), session);
    expect(result.traces.map(({ outcome }) => outcome.swapped?.isNeeded)).toEqual([true, undefined]);
    expect(decide(result).warnings.filter(({ code }) => code === "VAC017")).toMatchObject([
      { file: files[0] },
    ]);
  }));
