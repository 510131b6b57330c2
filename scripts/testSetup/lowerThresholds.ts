import { createRandom } from "../../harness/oracles/differential/fixtures/random.ts";
import { MINIMUM_THRESHOLDS, randomThresholds, withoutCostly } from "../../traces/fixtures/thresholds.ts";
import { thresholds } from "../../traces/thresholds.ts";

// TEST_THRESHOLDS=lowest, or a seed for random values, runs any test with the code paths of large inputs.
const choice = process.env["TEST_THRESHOLDS"];
if (choice !== undefined) {
  if (!/^(?:lowest|\d+)$/u.test(choice)) throw new Error("TEST_THRESHOLDS must be lowest or a seed");
  const values = choice === "lowest" ? MINIMUM_THRESHOLDS : randomThresholds(createRandom(Number(choice)));
  Object.assign(thresholds, withoutCostly(values));
}
