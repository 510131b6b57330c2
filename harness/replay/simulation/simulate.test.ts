import { afterEach, expect, test, vi } from "vitest";
import type { Behaviour } from "./behaviour.ts";
import type { BehaviourGenerator, GeneratorSession } from "./generator.ts";
import { simulate } from "./simulate.ts";

afterEach(() => vi.restoreAllMocks());

const model = { actions: [], labels: [], properties: [], coverage: { actions: [] } };
const start = { fingerprint: 1, outgoing: [], violated: [], sampled: [] };

/** Counts the behaviours of one second each that fit in a budget of 3 seconds. */
const countBehaviours = async (warmUpSeconds: number): Promise<number> => {
  let now = 0;
  let count = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now);
  const walk = () => {
    now = Math.max(now, 1000 * warmUpSeconds);
    return Promise.resolve({ start, transitions: [], end: "complete" });
  };
  const run = (behaviour: Behaviour) => {
    [now, count] = [now + 1000, count + 1];
    return Promise.resolve(behaviour);
  };
  const { problems } = await simulate(
    { model, walk } as unknown as BehaviourGenerator,
    { seconds: 3, depth: 1, seed: 1 },
    { length: 1, expansionRate: 0, openActions: [], run, isDone: () => false },
    { jobs: 1, progress: () => undefined } as unknown as GeneratorSession,
  );
  expect(problems).toEqual([]);
  return count;
};

test.each([0, 2, 20])("a warm-up of %i seconds does not use up the time budget", async (seconds) => {
  expect(await countBehaviours(seconds)).toBe(3);
});
