import { expect, test } from "vitest";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { checkRuns, type Line, type Options } from "../../check/fixtures/runs.ts";
import { createRandom, itemAt, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "./fixtures/seeds.ts";
import {
  describeChange,
  drawChoice,
  generateAction,
  initialTable,
  takeStep,
  updateModule,
} from "./fixtures/updateSpec.ts";

type Actions = readonly ReturnType<typeof generateAction>[];

/** After each step, `Look` reveals its choice, so the search must have kept every state that matches the change. */
const generateRun = (random: Random, actions: Actions, isRight: boolean): readonly Line[] => {
  let table = initialTable();
  return Array.from({ length: 3 }, (_, position): readonly Line[] => {
    const [index, choice] = [random.between(0, actions.length - 1), drawChoice(random)];
    const isFalsified = !isRight && position === 2;
    const before = table;
    table = takeStep(table, isFalsified ? random.pick(actions) : itemAt(actions, index), choice);
    const state = random.chance(0.9) ? { g: describeChange(before, table, random) } : undefined;
    const { i, j, v } = isFalsified && random.chance(0.5) ? drawChoice(random) : choice;
    return [
      { action: state === undefined || random.chance(0.5) ? `A${index}` : undefined, state },
      { action: "Look", state: { last: [i, j, v], g: describeChange(table, table, random) } },
    ];
  }).flat();
};

const compare = async (seed: number, length: number): Promise<void> => {
  const random = createRandom(seed);
  const actions = Array.from({ length: 3 }, () => generateAction(random));
  const logs = Array.from({ length }, (_, index) => generateRun(random, actions, index % 2 === 0));
  const module = updateModule(actions);
  const matchedWith = async (options: Options) => {
    const reports = await checkRuns(Object.fromEntries(logs.map((log, index) => [index, [log]])), {
      module,
      ...options,
    });
    return logs.map((log, index) => ({
      log,
      verdict: reports[index]?.verdict,
      matched: reports[index]?.matched,
    }));
  };
  const expected = await matchedWith({ search: "exhaustive" });
  expect(
    expected.filter(({ verdict }, index) => index % 2 === 0 && verdict !== "conforms"),
    module,
  ).toEqual([]);
  expect(expected.filter(({ verdict }) => verdict === "diverges").length).toBeGreaterThan(0);
  expect(await matchedWith({}), module).toEqual(expected);
  const lowered = { splitSetSize: 2, quantifierValues: 1, firstSuccessors: 1 };
  expect(await withThresholds(lowered, () => matchedWith({})), module).toEqual(expected);
};

test("choices that are narrowed by a logged change agree with the exhaustive search", () => compare(1, 12));

const first = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

test.each(Array.from({ length: scaledCount(30) }, (_, index) => first + index))(
  "so do those of seed %i",
  { tags: "nightly" },
  (seed) => compare(seed, 60),
);
