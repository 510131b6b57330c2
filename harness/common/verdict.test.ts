import { expect, test } from "vitest";
import {
  EXIT_CODES,
  exitCode,
  outcomeOfProblem,
  overallVerdict,
  strictVerdicts,
  worstOutcome,
} from "./verdict.ts";

const problem = (code: string) => ({ code, message: "" });

test("exit codes take precedence in the order 70, 65, 1, 2, 0", () => {
  expect(exitCode(["conforms", "diverges"], [problem("TRC010"), problem("JAV001")])).toBe(70);
  expect(exitCode(["conforms", "diverges"], [problem("TRC010")])).toBe(65);
  expect(exitCode(["inconclusive", "diverges", "conforms"], [])).toBe(1);
  expect(exitCode(["inconclusive", "conforms"], [])).toBe(2);
  expect(exitCode(["conforms"], [])).toBe(0);
  expect(exitCode(["conforms"], [problem("USE001")])).toBe(64);
});

test("a warning counts as a divergence in strict mode", () => {
  const warnings = [problem("VAC001")];
  const exitCodeFor = (
    strict: boolean,
    verdicts: Parameters<typeof exitCode>[0],
    errors: readonly string[] = [],
  ) => exitCode([...verdicts, ...strictVerdicts(strict, warnings)], errors.map(problem));
  expect([
    exitCodeFor(false, ["conforms"]),
    exitCodeFor(true, ["conforms"]),
    exitCodeFor(true, ["inconclusive"]),
  ]).toEqual([0, 1, 1]);
  expect([exitCodeFor(true, [], ["TRC010"]), exitCodeFor(true, [], ["JAV001"])]).toEqual([65, 70]);
  expect(strictVerdicts(true, [])).toEqual([]);
  // Cache warnings do not count, because they are unrelated to the traces.
  expect(strictVerdicts(true, [problem("CAC001")])).toEqual([]);
  expect(strictVerdicts(true, [problem("CAC001"), problem("VAC001")])).toEqual(["diverges"]);
});

test("having no outcome is a tool failure", () => {
  expect(exitCode([], [])).toBe(70);
  expect(overallVerdict([])).toBeNull();
});

test("the prefix of a problem code determines the outcome, and an unknown prefix is a tool failure", () => {
  expect(outcomeOfProblem(problem("SPC001"))).toBe("input");
  expect(outcomeOfProblem(problem("INC001"))).toBe("inconclusive");
  expect(outcomeOfProblem(problem("XYZ001"))).toBe("tool");
});

test("the exit codes have their documented values", () => {
  expect(EXIT_CODES).toEqual({ conforms: 0, diverges: 1, inconclusive: 2, usage: 64, input: 65, tool: 70 });
  expect(worstOutcome(["conforms", "inconclusive"])).toBe("inconclusive");
});
