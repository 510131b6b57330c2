// @module-tag nightly
import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { ModelReport } from "../../../spec/model/modelReport.ts";
import { model } from "../model.ts";
import { run } from "../run/run.ts";
import { context, createVault } from "./fixtures/vault.ts";

describe("a saved failure", () => {
  test("fails `run` until the bug is fixed, and follows changes to the spec", async () => {
    const vault = createVault(["overflows"]);
    await vault.simulate();
    await vault.simulate();
    expect(readdirSync(vault.file("regressions"))).toHaveLength(1);
    const expectRun = async (code: number, pattern: RegExp) => {
      const { exitCode, text } = await run(vault.options, context);
      expect(text).toMatch(pattern);
      expect(exitCode).toBe(code);
    };
    await expectRun(1, /the spec expects 9, the implementation has 0/);
    vault.setTraits([]);
    await expectRun(0, / conforms .* 1 regression test$/m);
    vault.edit("Vault.tla", "balance + m.amount", "balance + 2 * m.amount");
    await expectRun(1, /the spec expects 6, the implementation has 3/);
    vault.edit("Vault.tla", "{1, 3}", "{1}");
    await expectRun(65, /RPL011.*does not allow step 1, Send\(amount = 3\)/);
    vault.edit("Vault.tla", /Send/g, "Post");
    await expectRun(65, /RPL011.*has no action Send/);
  });

  test("is refused once the spec enables its negative test", async () => {
    const vault = createVault(["ignores the lock"]);
    const [failure] = (await vault.simulate()).json.failures;
    vault.edit("Vault.tla", "/\\ ~locked", "");
    expect((await vault.repeat(failure?.command)).text).toMatch(/RPL011.*now enables Book/);
  });
});

describe("a counterexample of the spec", () => {
  const findCounterexample = async (vault: ReturnType<typeof createVault>) => {
    const { json, text } = await model({ ...vault.options, all: true }, context);
    const command = (json as ModelReport).replay?.command;
    expect(text).toContain(`has this bug: ${command}`);
    return command;
  };

  test("is reproduced by a faithful implementation, and not by another one", async () => {
    const vault = createVault([], "CONSTRAINT Few Poor INVARIANT Poor");
    const command = await findCounterexample(vault);
    const faithful = await vault.repeat(command);
    expect(faithful.exitCode).toBe(1);
    expect(faithful.text).toMatch(/\nreproduced: .* violates Poor too$/);
    vault.setTraits(["overflows"]);
    expect((await vault.repeat(command)).json.violation).toMatchObject({ outcome: "departs", step: 6 });
    vault.edit("Vault.tla", "< 9", "< 10");
    expect((await vault.repeat(command)).text).toMatch(/RPL011.*no longer a counterexample to Poor/);
  });

  test.each([
    ["INVARIANT", "sent < 2", { outcome: "reproduced", uncompared: ["sent"] }],
    ["INVARIANT", "locked", { outcome: "reproduced", uncompared: [] }],
    ["PROPERTY", "[][balance' # balance - 1]_balance", { outcome: "undecided", step: 3 }],
    ["PROPERTY", "<>[]locked \\/ <>[]~locked \\/ <>(sent > 0)", { outcome: "reproduced", isLasso: true }],
  ])("to %s %s claims no more than was seen", async (keyword, formula, expected) => {
    const vault = createVault(["chooses"], `CONSTRAINT Few ${keyword} Wanted`);
    vault.edit("Vault.tla", /Few == .*/, `Few == sent <= 2\nWanted == ${formula}`);
    const { json, text } = await vault.repeat(await findCounterexample(vault));
    expect(json.violation, text).toMatchObject(expected);
    expect(json.verdict).toBe(expected.outcome === "undecided" ? "inconclusive" : "diverges");
  });
});
