import { expect, test } from "vitest";
import {
  mutations,
  schemaAccepts,
  SEED,
  unsampledFields,
  validSamples,
} from "../../../traces/fixtures/schemaSamples.ts";
import jsonSchema from "./config.schema.json" with { type: "json" };
import { ConfigFile } from "./configDefinition.ts";
import { validateConfig } from "./readConfig.ts";

const samples = validSamples(ConfigFile, 2000);
const isValid = (config: unknown): boolean => validateConfig(config).length === 0;

test("the samples contain every key", () => {
  expect(unsampledFields(samples, jsonSchema), `seed ${SEED}`).toEqual([]);
});

test("the fast validator and Schema accept the same configs", { tags: "slow" }, () => {
  const accepts = schemaAccepts(ConfigFile);
  const mutants = [...mutations(samples, jsonSchema)];
  expect(
    samples.find((sample) => !isValid(sample)),
    `seed ${SEED}`,
  ).toBeUndefined();
  expect(mutants.filter((mutant) => isValid(mutant) !== accepts(mutant)).slice(0, 1), `seed ${SEED}`).toEqual(
    [],
  );
  expect(new Set(mutants.map(isValid))).toEqual(new Set([true, false]));
});
