import { createRandom } from "../../harness/oracles/differential/fixtures/random.ts";
import { MINIMUM_THRESHOLDS, randomThresholds, withoutCostly } from "../../traces/fixtures/thresholds.ts";
import { thresholds, type Thresholds } from "../../traces/thresholds.ts";

// TEST_THRESHOLDS runs any test with the code paths of large inputs. It is `lowest`, a seed for random values, or the
// names of the thresholds to lower, separated by commas.
const choice = process.env["TEST_THRESHOLDS"];

const lowest = (name: string): readonly [string, number] => {
  if (!(name in MINIMUM_THRESHOLDS)) throw new Error(`TEST_THRESHOLDS: there is no threshold ${name}`);
  return [name, MINIMUM_THRESHOLDS[name as keyof Thresholds]];
};

if (choice === "lowest") Object.assign(thresholds, withoutCostly(MINIMUM_THRESHOLDS));
else if (Number(choice) > 0)
  Object.assign(thresholds, withoutCostly(randomThresholds(createRandom(Number(choice)))));
else if (choice !== undefined) Object.assign(thresholds, Object.fromEntries(choice.split(",").map(lowest)));
