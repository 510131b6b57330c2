import { expect, test } from "vitest";
import { generateSpec, WRITE_STYLES } from "./fixtures/generateSpec.ts";

const specs = Array.from({ length: 400 }, (_, seed) => generateSpec(seed));

test("a seed always gives the same spec, and other seeds give other specs", () => {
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
])("the specs of one night have it often: %s", (feature) => {
  const having = specs.filter(
    ({ actions, properties }) =>
      actions.some(({ traits }) => traits.includes(feature)) ||
      properties.some(({ kind }) => kind === feature),
  );
  expect(having.length).toBeGreaterThanOrEqual(15);
});
