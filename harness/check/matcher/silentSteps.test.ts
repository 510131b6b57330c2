import { describe, expect, test } from "vitest";
import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { Divergence } from "../checkReport.ts";
import { toSilentCycle, withRequiredSteps, planSilentSteps, type SilentPlan } from "./silentSteps.ts";

const occurrence = (name: string, path: readonly string[], parameters: readonly string[] = []) =>
  ({
    name,
    path,
    leaf: name !== "Network",
    args: parameters.map((parameter) => ({ parameter, text: parameter, constant: true })),
  }) as unknown as ActionOccurrence;

const OCCURRENCES = [
  occurrence("Network", ["Next"]),
  occurrence("Lose", ["Next", "Network"], ["id"]),
  occurrence("Copy", ["Next", "Network"], ["id", "to"]),
  occurrence("Send", ["Next"]),
  occurrence("Lose", ["Next"], ["id"]),
];

const planOf = (silent: readonly string[], maxSilent?: number): SilentPlan | undefined =>
  planSilentSteps({
    shape: { occurrences: OCCURRENCES },
    declarations: { silent, compose: new Map(), ...(maxSilent === undefined ? {} : { maxSilent }) },
  });

describe("silent actions", () => {
  test("include every occurrence of an action, and expand a compound action into its subactions", () => {
    expect(planOf(["Lose"])?.occurrences).toEqual([OCCURRENCES[1], OCCURRENCES[4]]);
    expect(planOf(["Network"])?.occurrences).toEqual([OCCURRENCES[1], OCCURRENCES[2]]);
    expect(planOf(["Next"])?.occurrences).toEqual(OCCURRENCES.filter(({ leaf }) => leaf));
  });

  test("have no plan if none are declared, and distinguish an explicit bound from the default", () => {
    expect(planOf([])).toBeUndefined();
    expect(planOf(["Lose"])).toMatchObject({ max: 3, isExplicit: false });
    expect(planOf(["Lose"], 3)).toMatchObject({ max: 3, isExplicit: true });
  });
});

test("a cycle lists each of its actions once, in sorted order", () => {
  expect(toSilentCycle(4, [1, 2, 3], planOf(["Lose", "Network"]))).toEqual({
    before: 4,
    actions: ["Copy", "Lose"],
  });
});

test("lists no enabled actions if the silent steps that an event requires cannot be taken", () => {
  const divergence = {
    action: "Flush",
    why: [],
    enabled: [{ action: "Flush", args: {} }],
  } as unknown as Divergence;
  expect(withRequiredSteps(divergence, [{ action: "Send", times: [7, 7] }])).toMatchObject({
    enabled: [],
    incomplete: [{ what: "enabled" }],
  });
  expect(withRequiredSteps(divergence, [{ action: "Send", times: [0, 7] }])).toBe(divergence);
});
