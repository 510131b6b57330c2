import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { createTestSession, SPEC_CACHE } from "../../check/fixtures/validate.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { SCENARIOS, type Scenario } from "./fixtures/shapes/scenarios.ts";
import { withGenerator, type BehaviourGenerator } from "./generator.ts";

const SHAPES = path.join(import.meta.dirname, "fixtures", "shapes");

const withShape = async (name: string, use: (generator: BehaviourGenerator) => Promise<void>) => {
  const runDir = mkdtempSync(path.join(os.tmpdir(), "strategies-"));
  onTestFinished(() => rmSync(runDir, { recursive: true, force: true }));
  const session = { ...createTestSession(runDir), seed: 1 };
  const files = { specFile: path.join(SHAPES, `${name}.tla`), cfgFile: path.join(SHAPES, "Shape.cfg") };
  const spec = await loadSpec({ ...files, ...session, ...SPEC_CACHE });
  expect(spec.ok ? await withGenerator(spec.value, session, use) : spec).toMatchObject({ ok: true });
};

/** Returns the names of the scenarios that 1,000 behaviours do not reach. The rarest takes about 90. */
const findMissed = async (
  { walk }: BehaviourGenerator,
  scenarios: Readonly<Record<string, Scenario>>,
  first: number,
): Promise<readonly string[]> => {
  let missed = Object.entries(scenarios);
  for (let number = first; number < first + 1000 && missed.length > 0; number += 1) {
    const behaviour = await walk({ number, length: 100 });
    missed = missed.filter(([, isReached]) => !isReached(behaviour));
  }
  return missed.map(([name]) => name);
};

const SYMBOLS: Readonly<Record<string, string>> = { Put: "+", Take: "-", Peek: ".", Clear: "0" };

/** Creates a scenario for Buffer.tla from a condition on its actions, written as symbols, and their counts. */
const withActions =
  (condition: (text: string, count: (symbol: string) => number) => boolean): Scenario =>
  ({ transitions }) => {
    const text = transitions.map(({ step }) => SYMBOLS[step.named.action]).join("");
    return condition(text, (symbol) => text.split(symbol).length - 1);
  };

/** For each strategy, a scenario that is typical of it, and how many of 51 behaviours must reach the scenario. */
const SIGNATURES: readonly (readonly [strategy: string, minimum: number, scenario: Scenario])[] = [
  ["repeating", 1, SCENARIOS.Buffer["is filled and drained"]],
  ["same arguments", 3, SCENARIOS.Buffer["holds 20 equal items"]],
  ["least used", 1, withActions((_, count) => Math.min(count("-"), count("."), count("0")) >= 19)],
  ["skewed or subset", 5, withActions((_, count) => count("-") === 0 || count("0") === 0)],
  [
    "by steps",
    1,
    withActions(
      (text, count) => count("+") >= 75 && Math.min(count("."), count("0")) >= 3 && !text.includes("--"),
    ),
  ],
  [
    "reactions",
    6,
    withActions((text, count) => {
      const [rarer, commoner] = [Math.min(count("-"), count("0")), Math.max(count("-"), count("0"))];
      return count("+") <= 50 && !/\.{2}|\+{4}/u.test(text) && rarer > 0 && commoner >= 1.8 * rarer;
    }),
  ],
];

describe("the strategies of a simulation", () => {
  test("all have a share of the first behaviours of a shard", { tags: "slow" }, () =>
    withShape("Buffer", async ({ walk }) => {
      const behaviours = await Promise.all(
        Array.from({ length: 4 * 51 }, (_, index) => walk({ number: index + 1, length: 100 })),
      );
      for (const shards of [1, 2, 3, 4]) {
        const shard = behaviours.filter((_, index) => (index + 1) % shards === 0).slice(0, 51);
        for (const [strategy, minimum, scenario] of SIGNATURES)
          expect(shard.filter(scenario).length, `${strategy}, ${shards} shards`).toBeGreaterThanOrEqual(
            minimum,
          );
      }
    }),
  );

  // Behaviours with different numbers are as independent as those of different seeds.
  test.each(Object.entries(SCENARIOS))(
    "reach the scenarios of %s in each of ten simulations",
    { tags: "nightly" },
    (name, scenarios) =>
      withShape(name, async (generator) => {
        for (let first = 1; first < 10_000; first += 1000)
          expect(await findMissed(generator, scenarios, first)).toEqual([]);
      }),
  );
});
