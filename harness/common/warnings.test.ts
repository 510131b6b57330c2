import { describe, expect, test } from "vitest";
import type { Problem } from "../../traces/problem.ts";
import { strictVerdicts } from "./verdict.ts";
import { applyAcknowledgements, type Acknowledgement } from "./warnings.ts";
import { warningLines } from "./warningText.ts";

const unlogged: Problem = {
  code: "VAC002",
  message: "never logged: a, b",
  repair: "Log them.",
  about: ["a", "b"],
};
const noState: Problem = { code: "VAC006", message: "no state" };

const reasonFor = (warning: Problem, ...entries: readonly Acknowledgement[]) =>
  applyAcknowledgements([warning], entries)[0]?.acknowledged;

describe("applyAcknowledgements", () => {
  test("matches by code", () => {
    expect(reasonFor(unlogged, { code: "VAC002", reason: "Why." })).toBe("Why.");
    expect(reasonFor(noState, { code: "VAC006", reason: "Why." })).toBe("Why.");
    expect(reasonFor(unlogged, { code: "VAC003", reason: "Why." })).toBeUndefined();
  });

  test("does not hide a warning that names more than was acknowledged", () => {
    expect(reasonFor(unlogged, { code: "VAC002", about: ["a"], reason: "Why." })).toBeUndefined();
    expect(reasonFor(unlogged, { code: "VAC002", about: ["a", "b", "c"], reason: "Why." })).toBe("Why.");
  });

  test("combines entries that cover different names", () => {
    const entry = (name: string) => ({ code: "VAC002", about: [name], reason: `Because of ${name}.` });
    expect(reasonFor(unlogged, entry("b"), entry("c"), entry("a"))).toBe("Because of a. Because of b.");
  });

  test("does not apply an entry with names to a warning without any", () => {
    expect(reasonFor(noState, { code: "VAC006", about: ["a"], reason: "Why." })).toBeUndefined();
  });
});

describe("an acknowledged warning", () => {
  const warnings = applyAcknowledgements([unlogged, noState], [{ code: "VAC002", reason: "Why." }]);

  test("is counted, or printed with its reason in verbose mode", () => {
    expect(warningLines(warnings)).toEqual(["warning VAC006: no state", "1 warning acknowledged: VAC002"]);
    expect(warningLines(warnings, true)[0]).toBe("acknowledged VAC002: never logged: a, b. Reason: Why.");
  });

  test("does not fail --strict, whereas any other warning does", () => {
    expect(strictVerdicts(true, warnings.slice(0, 1))).toEqual([]);
    expect(strictVerdicts(true, warnings)).toEqual(["diverges"]);
  });
});
