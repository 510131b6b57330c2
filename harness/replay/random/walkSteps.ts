import type { StateGraph } from "../graph/stateGraph.ts";
import type { Sample } from "../sample.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";

// The number of steps in the random walks after the cover. The clients in languages/ use the same rules.

const STEPS_PER_TEST = 50;
const MAX_DEFAULT_STEPS = 10_000;

/**
 * Returns the default for a graph and its negative tests. It is a bounded multiple of the cover,
 * so that slow drivers stay usable, and never depends on time, so that the result is reproducible.
 */
export const defaultWalkSteps = ({ edges }: StateGraph, { pairs, rate }: Sample): number =>
  Math.min(MAX_DEFAULT_STEPS, STEPS_PER_TEST * (edges + Math.round(pairs * rate)));

/** Returns the number that CONFORMANCE_WALK_STEPS sets, if any. Problems: USE001. */
export const walkStepsFromEnvironment = (
  env: Readonly<Record<string, string | undefined>>,
): Result<number | undefined> => {
  const text = env["CONFORMANCE_WALK_STEPS"] ?? "";
  if (/^\d{0,9}$/.test(text)) return success(text === "" ? undefined : Number(text));
  return failure({
    code: "USE001",
    message: `CONFORMANCE_WALK_STEPS is not a number of steps: ${text}`,
    repair: "Set it to an integer such as 10000, or to 0 for no random walks.",
  });
};
