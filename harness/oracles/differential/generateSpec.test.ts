import { expect, test } from "vitest";
import { generateSpec, WRITE_STYLES } from "./fixtures/generateSpec.ts";

const specs = Array.from({ length: 400 }, (_, seed) => generateSpec(seed));

test("generates the same spec for the same seed, and different specs for different seeds", () => {
  expect(generateSpec(7)).toEqual(specs[7]);
  expect(new Set(specs.map(({ files }) => JSON.stringify(files))).size).toBe(specs.length);
});

test.each([
  ...WRITE_STYLES,
  ...[
    "bounded increment",
    "bounded increment at a key",
    "read-only",
    "nondeterministic",
    "unused binder",
    "joint",
  ],
  ...["invariant", "[]P", "[][A]_v", "[](P => []Q)", "[]P \\/ []Q", "P => []Q"],
])("a feature occurs often among the specs of one nightly run: %s", (feature) => {
  const specsWithFeature = specs.filter(
    ({ actions, properties }) =>
      actions.some(({ traits }) => traits.includes(feature)) ||
      properties.some(({ kind }) => kind === feature),
  );
  expect(specsWithFeature.length).toBeGreaterThanOrEqual(15);
});
