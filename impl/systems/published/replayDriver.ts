import { selectElectorStep } from "../election/record.ts";
import { DEVIATIONS } from "./deviations.ts";
import { publishedDriver } from "./driver.ts";

interface Request {
  readonly modelValues: readonly string[];
  readonly mutant?: string;
}

/**
 * Creates the driver that tests the elector against our restatement of Bloomberg's spec, with the known deviations
 * declared.
 */
export default ({ modelValues, mutant }: Request) => {
  const servers = modelValues.filter((name) => /^S\d+$/u.test(name)).length;
  // A deviation that needs three servers cannot occur in a model with two.
  const deviations = DEVIATIONS.filter(({ minServers = 0 }) => servers >= minServers);
  return publishedDriver(selectElectorStep(mutant), deviations);
};
