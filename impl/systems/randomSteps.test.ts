import * as fc from "fast-check";
import { expect, test } from "vitest";
import { randomSteps } from "./randomSteps.ts";

const nodes = ["S1", "S2", "S3"];
const requests = [(node: string): string => `rollover ${node}`];

test("random steps depend only on the seed, and fill the duration", async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 20_000 }), (seed, ms) => {
      const options = { seed, ms, requests, cutsLinks: true };
      const steps = randomSteps(nodes, options);
      expect(randomSteps(nodes, options)).toEqual(steps);
      expect(steps.filter((step) => typeof step === "number").reduce((sum, wait) => sum + wait)).toBe(ms);
    }),
  );
});

test.each([
  [nodes, true, "crash cut delay disconnect heal isolate pause rollover start stop"],
  [nodes, false, "crash heal pause rollover start stop"],
  [["S1"], true, "crash heal pause rollover start stop"],
])("random steps for %j with cutsLinks = %s use the verbs: %s", (names, cutsLinks, expected) => {
  const verbs = randomSteps(names, { seed: 1, ms: 120_000, requests, cutsLinks })
    .filter((step) => typeof step === "string")
    .map((step) => step.split(" ")[0] ?? "");
  expect([...new Set(verbs)].sort().join(" ")).toBe(expected);
});
