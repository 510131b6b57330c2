import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { createUncachedSession, loadFixtureSpec, withTempDir } from "../check/fixtures/validate.ts";
import { createModelValueNames } from "../spec/generate/moduleText.ts";
import { int } from "../spec/values/value.ts";
import { canListSockets, childProcesses, listeningAddresses } from "../tlc/fixtures/sockets.ts";
import { evaluateDefinition } from "./evaluate.ts";
import { withEvaluator, type Evaluator } from "./evaluator.ts";
import type { EvaluatorModule } from "./module.ts";

const MODULE: EvaluatorModule = {
  name: "Conf_Test",
  lines: ["Conf_Sum == a + b"],
  names: createModelValueNames(),
  init: "FALSE",
  properties: [],
  isPure: true,
  countsLevels: false,
};

/** Loads the module on top of Pairs.tla, and returns the result of the callback and all that TLC has printed. */
const ask = <Result>(use: (evaluator: Evaluator) => Promise<Result>, module = MODULE) =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Pairs", directory);
    const session = createUncachedSession(path.join(directory, "run"));
    const answer = await withEvaluator(module, spec, session, use);
    return { answer, output: readFileSync(path.join(session.runDir, "tlc.out"), "utf8") };
  });

describe("evaluate", () => {
  test("returns the value of a definition in a state", async () => {
    const { answer } = await ask((evaluator) =>
      evaluateDefinition(evaluator, "Conf_Sum", [1, 2, 0, 0].map(int)),
    );
    expect(answer).toEqual({ ok: true, value: int(3) });
  });

  test.runIf(canListSockets)("opens no port", async () => {
    const { answer } = await ask(
      async (evaluator) => (await evaluator.load()) ?? childProcesses().flatMap(listeningAddresses),
    );
    expect(answer).toEqual([]);
  });

  const [definition, state] = ["Conf_Sum", "<<1, 2, 0, 0>>"];

  test.each([
    [{ definition }, "expected the field state, but found the end of the request"],
    [{ state, definition }, "expected the field definition, but found the field state"],
    [{ definition, states: state }, "expected the field state, but found the field states"],
    [{ definition, state, given: 0, depth: 3 }, "expected the end of the request, but found the field depth"],
    [{ definition: "", state }, "expected a number, a word or a value, but found the field state"],
  ])("refuses the fields %j, with a stack trace that has lines", async (fields, message) => {
    const { answer, output } = await ask((evaluator) => evaluator.request("evaluate", fields));
    const reason = `the evaluator failed: java.lang.IllegalArgumentException: ${message}`;
    expect(answer).toEqual({ ok: false, stop: { cause: "tool-failure", reason } });
    expect(output).toMatch(/at conformance\.service\.Server\.\w+\(Server\.java:\d+\)/);
  });

  test("has no answer if `load` has an unknown field", async () => {
    const module = { ...MODULE, seed: "1 depth=3" } as unknown as EvaluatorModule;
    const { answer } = await ask((evaluator) => evaluator.request("evaluate", { definition, state }), module);
    expect(answer.ok).toBe(false);
    expect(JSON.stringify(answer)).toContain("expected the field countsLevels, but found the field depth");
  });
});
