import { expect, test } from "vitest";
import type { Stop } from "../../evaluator/answer.ts";
import { describeStop } from "./tlcFailure.ts";
import { createLikelyCauseWarnings } from "../decide/checkWarnings.ts";

const spec = { specFile: "specs/Spec.tla" };

test.each<readonly [string, Stop, string]>([
  [
    "uses the first line of SANY's first message as the reason",
    {
      cause: "input",
      problems: [
        { code: "SPC034", message: "Unknown operator: `Conf_x'.\nand more" },
        { code: "SPC034", message: "another" },
      ],
    },
    "Unknown operator: `Conf_x'.",
  ],
  [
    "uses the first line of an evaluation error as the reason",
    {
      cause: "evaluation",
      error: { message: "Attempted to apply Head to the empty sequence.\n at", state: {} },
    },
    "TLC cannot evaluate the spec: Attempted to apply Head to the empty sequence.",
  ],
  ["treats a timeout as transient", { cause: "timeout", reason: "timed out" }, "timed out"],
  [
    "falls back to a default reason if there is no message",
    { cause: "input", problems: [] },
    "TLC did not report a reason",
  ],
])("%s", (_, stop, reason) => {
  expect(describeStop(stop)).toEqual({ reason, isTransient: stop.cause === "timeout" });
});

test("creates a single warning, regardless of the number and order of traces", () => {
  expect(createLikelyCauseWarnings([], spec)).toEqual([]);
  const [warning, ...others] = createLikelyCauseWarnings(["timed out"], spec);
  expect(others).toEqual([]);
  expect(warning).toMatchObject({ code: "INC070", file: "specs/Spec.tla" });
  expect(warning?.message).toBe("could not determine the possible cause for 1 diverging trace: timed out");
  const warnings = createLikelyCauseWarnings(["timed out", "b", "a"], spec);
  expect(warnings).toHaveLength(1);
  expect(warnings[0]?.message).toBe("could not determine the possible cause for 3 diverging traces: a");
  expect(createLikelyCauseWarnings(["a", "timed out", "b"], spec)).toEqual(warnings);
});
