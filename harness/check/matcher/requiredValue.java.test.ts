import { expect, test } from "vitest";
import { isRepresentable } from "../../spec/values/comparable.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { generateLoggedCase } from "../../oracles/differential/fixtures/loggedForms.ts";
import { createRandom } from "../../oracles/differential/fixtures/random.ts";
import { createTestSession, loadFixtureSpec, withTempDir } from "../fixtures/validate.ts";
import { searchBatch } from "../search/searchBatch.ts";
import { stateDifferences } from "./requiredValue.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";

const header = { format: "tla-trace", version: 1, spec: "Becomes" } as const;

test("reports find a difference exactly if the search rejects a logged value", () =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Becomes", directory);
    const ranks = new Map(spec.order.map((name, rank) => [name, rank]));
    const cases = Array.from({ length: isNightly ? 12_000 : 1500 }, (_, seed) =>
      generateLoggedCase(createRandom(seed)),
    )
      .filter(({ before, after }) => isRepresentable(before, ranks) && isRepresentable(after, ranks))
      .map((values) => ({ ...values, event: { seq: 1, action: "Step", state: { x: values.logged } } }));
    const segments = cases.map(({ before, after, event }) => ({
      file: "t",
      header,
      start: [[before, after]],
      events: [{ line: 1, event }],
    }));
    const { results } = await searchBatch(segments, spec, createTestSession(directory));

    const shape = { variables: ["x"], modelValues: spec.modelValues };
    const disagreements = cases.flatMap(({ before, after, logged, event }, index) => {
      const { outcome, doubt } = results[index] ?? {};
      const differences = stateDifferences(event, { before: [before], after: [after] }, shape);
      if (outcome === (differences.length === 0 ? "accepted" : "rejected")) return [];
      return `${canonicalText(before)} to ${canonicalText(after)}: ${JSON.stringify([logged, outcome, doubt])}`;
    });
    expect(disagreements).toEqual([]);
    const matched = results.filter(({ outcome }) => outcome === "accepted").length;
    expect(Math.min(matched, cases.length - matched)).toBeGreaterThan(cases.length / 4);
  }));
