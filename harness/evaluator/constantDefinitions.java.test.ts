import { expect, test } from "vitest";
import { checkRuns, log } from "../check/fixtures/runs.ts";

const MODULE = String.raw`EXTENDS Naturals
VARIABLE x
Costly == {n \in 1..10000 : \A a, b, c \in 1..10000 : a > 0}
Unlogged == x \in Costly
Init == x = 0
Up == x' = x + 1
Next == Up`;

test("a definition that only the cfg's SYMMETRY and an unlogged definition use is not evaluated", async () => {
  const { run } = await checkRuns(
    { run: [log("Up")] },
    { module: MODULE, cfg: "SYMMETRY Costly", timeoutSeconds: 30 },
  );
  expect(run?.verdict).toBe("conforms");
});

test("a used definition that exhausts the memory is named", { tags: "nightly" }, async () => {
  const module = `${MODULE.replace("Naturals", "Naturals, TLC")}\nOrders == Permutations(1..12)\nOrdered == x = 0 \\/ Orders # {}`;
  const { run } = await checkRuns({ run: [log("Up")] }, { module, cfg: "INVARIANT Ordered", memoryMiB: 256 });
  expect(run).toMatchObject({
    cause: "memory",
    reason: expect.stringMatching(/Orders \(.*Own\.tla:9\)/u) as string,
  });
});
