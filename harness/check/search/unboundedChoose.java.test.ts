// @module-tag nightly
import { describe, expect, test } from "vitest";
import { checkRuns, log } from "../fixtures/runs.ts";

const check = async (init: string, next: string, cfg = "") => {
  const module = String.raw`VARIABLE x
None == CHOOSE v : v \notin {1}
Outside(S) == CHOOSE v : v \notin S
Init == x = ${init}
Step == x' = ${next}
Next == Step`;
  return (await checkRuns({ run: [log("Step")] }, { module, cfg }))["run"];
};

describe("an unbounded CHOOSE", () => {
  test.for([
    ["None", "1"],
    ["1", "<<None>>"],
  ] as const)("names the line of the cfg that replaces it, from %s to %s", async ([init, next]) => {
    expect((await check(init, next))?.reason).toContain("CONSTANT None = None");
    expect((await check(init, next, "CONSTANT None = None"))?.verdict).toBe("conforms");
  });

  test.for(["Outside({1})", "LET Local == CHOOSE v : v # 1 IN Local"])(
    "keeps TLC's message for %s, which no model value can replace",
    async (init) => expect((await check(init, "1"))?.reason).toContain("TLC attempted"),
  );
});
