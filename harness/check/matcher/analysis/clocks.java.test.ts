import { beforeAll, describe, expect, test } from "vitest";
import { NO_DECLARATIONS, type DeclaredSpec } from "../../../spec/load/declarations.ts";
import { loadTestSpec } from "../../fixtures/runs.ts";
import { withTempDir } from "../../fixtures/validate.ts";
import { clocksOf, TREND } from "./clocks.ts";

/** For each place, an action that makes it a clock, and then formulas by the trend that they must have. */
const FORMULAS = {
  x: {
    rising: [
      "x' = x + 1",
      "x' = Step + x",
      "x' = x + 2 * Step",
      "\\E d \\in Steps : x' = x + d",
      "\\E d \\in Nat \\ {0} : x' = x + d",
      "\\E t \\in 0..9 : t > x /\\ x' = t",
      "x' \\in (x + 1)..(x + 5)",
      "x' \\in 0..9 /\\ x <= x'",
      "x' = Max(x, f[1]) + 1",
      "x' = x + 1 \\/ UNCHANGED x",
    ],
    unchanged: ["UNCHANGED <<f, x>>", "x' = IF x > 0 THEN x ELSE x"],
    unknown: [
      "x' = x - 1",
      "x' = x + Back",
      "x' = x + f[1]",
      "x' = x * 2",
      "x' = (x + 1) % 60",
      "\\E d \\in -1..1 : x' = x + d",
      "\\E d \\in Steps \\cup {-1} : x' = x + d",
      "\\E t \\in 0..9 : t < x /\\ x' = t",
      "\\E t \\in 0..9 : (t > x \\/ t = 0) /\\ x' = t",
      "\\E t, u \\in 0..9 : t > x /\\ x' = u",
      "\\E t \\in 0..9 : t >= t * 2 /\\ x' = x + (t - 1)",
      "x' = IF x > f[1] THEN f[1] ELSE x",
      "x' \\in 0..9 /\\ ~(x' > x)",
      "x' = x + 1 \\/ x' = 0",
      "TRUE",
    ],
  },
  "f.*": {
    rising: [
      "f' = [f EXCEPT ![1] = @ + 1]",
      "\\E k \\in 1..2 : f' = [f EXCEPT ![k] = Max(f[k], x)]",
      "f' = [k \\in 1..2 |-> f[k] + 1]",
      "f' = (1 :> f[1] + 1) @@ f",
      "f' = SetBy(f, 1, LAMBDA t : t + 1)",
    ],
    unchanged: ["f' = [k \\in 1..2 |-> f[k]]"],
    unknown: [
      "f' = [f EXCEPT ![1] = f[2] + 1]",
      "\\E j, k \\in 1..2 : f' = [f EXCEPT ![k] = f[j] + 1]",
      "f' = [f EXCEPT ![1] = 0, ![1] = @ + 1]",
      "f' = [[k \\in 1..2 |-> 0] EXCEPT ![1] = @ + 1]",
      "f' = [f EXCEPT ![1] = [<<0>> EXCEPT ![1] = @ + 1][1]]",
      "f' = (1 :> 0) @@ f",
      "f' = SetBy(f, 1, LAMBDA t : t - 1)",
      "f' = <<f[2], f[1]>>",
    ],
  },
  "r.*.time": {
    rising: [
      "r' = [r EXCEPT ![1].time = @ + 1]",
      "r' = [r EXCEPT ![1] = [time |-> @.time + 1, other |-> 0]]",
    ],
    unchanged: ["r' = [r EXCEPT ![1].other = 0]"],
    unknown: [
      "r' = [r EXCEPT ![1].time = r[1].other + 1]",
      "\\E k \\in DOMAIN r[1] : r' = [r EXCEPT ![1][k] = 0]",
    ],
  },
};

const CASES = Object.entries(FORMULAS)
  .flatMap(([place, byTrend]) =>
    Object.entries(byTrend).flatMap(([trend, formulas]) =>
      formulas.map((formula) => ({ place, trend, formula })),
    ),
  )
  .map((entry, index) => ({ ...entry, action: `A${index}` }));

const MODULE = String.raw`
EXTENDS Integers, TLC
CONSTANTS Step, Steps, Back
VARIABLES x, f, r, y
Max(a, b) == IF a > b THEN a ELSE b
SetBy(g, k, Op(_)) == IF k \in DOMAIN g THEN [g EXCEPT ![k] = Op(g[k])] ELSE IF Assert(FALSE, "") THEN 0 ELSE 0
Init == x = 0 /\ y = 0 /\ f = <<0, 0>> /\ r = <<[time |-> 0, other |-> 0]>>
Tick == x' = x + Step /\ f' = [f EXCEPT ![1] = @ + 1] /\ r' = [r EXCEPT ![1].time = @ + 1] /\ y' = y
${CASES.map(({ action, formula }) => `${action} == y' = y /\\ (${formula})`).join("\n")}
Next == Tick \/ ${CASES.map(({ action }) => action).join(" \\/ ")}
`;

describe("the analysis of clocks", () => {
  let spec: DeclaredSpec;
  beforeAll(async () => {
    const cfg = "CONSTANTS Step = 2 Steps = {1, 5} Back <- Minus";
    const module = `${MODULE}Minus == -1`;
    spec = await withTempDir((directory) =>
      loadTestSpec(directory, { module, cfg, declarations: { silent: ["Tick"] } }),
    );
  });
  const clockAt = (place: string, constants = {}) =>
    clocksOf(spec)(constants)?.find(
      ({ variable, path }) => [variable, ...path.map((field) => field ?? "*")].join(".") === place,
    );

  test.each(CASES)("$formula is $trend", ({ place, trend, action }) => {
    expect(clockAt(place)?.trendOf(action)).toBe(TREND[trend as keyof typeof TREND]);
  });

  test("finds only what silent steps change, with the constants of the header", () => {
    expect(Object.keys(FORMULAS).map((place) => clockAt(place)?.silentTrend)).toEqual(
      Array(3).fill(TREND.rising),
    );
    expect(clockAt("y")).toBeUndefined();
    expect(clockAt("x", { Step: -2 })?.silentTrend).toBe(TREND.unknown);
    expect(clockAt("x")?.trendOf(undefined)).toBe(TREND.unknown);
  });

  test("proves nothing if the user has set a bound", () => {
    const declarations = { ...NO_DECLARATIONS, silent: ["Tick"], maxSilent: 3 };
    expect(clocksOf({ ...spec, declarations })({})).toBeUndefined();
  });
});
