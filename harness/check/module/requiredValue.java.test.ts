import { expect, test } from "vitest";
import { isRepresentable } from "../../spec/comparable.ts";
import { canonicalText } from "../../spec/value.ts";
import { generateLoggedCase } from "../differential/fixtures/loggedForms.ts";
import { createRandom } from "../differential/fixtures/random.ts";
import {
  createTestSession,
  isNightly,
  loadFixtureSpec,
  toolchain,
  withTempDir,
} from "../fixtures/validate.ts";
import { listSteps } from "../search/steps.ts";
import { stateDifferences } from "./requiredValue.ts";

const header = { format: "tla-trace", version: 1, spec: "Becomes" } as const;

test.runIf(toolchain.ok)("reports find a difference exactly if the search rejects a logged value", () =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Becomes", directory);
    const ranks = new Map(spec.order.map((name, rank) => [name, rank]));
    const cases = Array.from({ length: isNightly ? 12_000 : 1500 }, (_, seed) =>
      generateLoggedCase(createRandom(seed)),
    )
      .filter(({ before, after }) => isRepresentable(before, ranks) && isRepresentable(after, ranks))
      .map((values) => ({ ...values, event: { seq: 1, action: "Step", state: { x: values.logged } } }));
    const queries = cases.map(({ before, after, event }) => ({
      from: [before, after],
      step: { line: 1, event },
    }));
    const answer = await listSteps({ header, queries, limit: 10 }, spec, createTestSession(directory));
    if (!answer.ok) throw new Error(JSON.stringify(answer.stop));

    const shape = { variables: ["x"], modelValues: spec.modelValues };
    const disagreements = cases.flatMap(({ before, after, logged, event }, index) => {
      const { steps = [], error } = answer.value[index] ?? {};
      const differences = stateDifferences(event, { before: [before], after: [after] }, shape);
      if (error === undefined && steps.length > 0 === (differences.length === 0)) return [];
      return `${canonicalText(before)} to ${canonicalText(after)}: ${JSON.stringify([logged, steps.length, error])}`;
    });
    expect(disagreements).toEqual([]);
    const matched = answer.value.filter(({ steps }) => steps.length > 0).length;
    expect(Math.min(matched, cases.length - matched)).toBeGreaterThan(cases.length / 4);
  }),
);
