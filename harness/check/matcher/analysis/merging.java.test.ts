import { beforeAll, describe, expect, test } from "vitest";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import {
  HEADER_CONSTANTS,
  MERGING_SPEC,
  PROBES,
} from "../../../oracles/differential/fixtures/mergingSpec.ts";
import { loadTestSpec } from "../../fixtures/runs.ts";
import { withTempDir } from "../../fixtures/validate.ts";
import { planMerging } from "./merging.ts";

/** Describes the plan for some actions as `Probe.expected` does. The first action has the argument `v`. */
const describePlan = (actions: readonly [string, ...string[]], spec: DeclaredSpec): string => {
  const plan = planMerging(actions, spec, HEADER_CONSTANTS);
  if (plan === undefined) return "refused";
  const v = plan.actions.get(actions[0])?.get("v");
  if (v === undefined) return "dropped";
  const variables = spec.model.variables.map(({ name }) => [name, plan.variable(name)] as const);
  return [...variables, ["v", v] as const]
    .filter(([, values]) =>
      [values, values.facts.item, ...values.facts.fields.values()].some((part) => part && plan.isRigid(part)),
    )
    .map(([name]) => name)
    .join(" ");
};

describe("the static check for value merging", () => {
  let spec: DeclaredSpec;
  beforeAll(async () => {
    spec = await withTempDir((directory) => loadTestSpec(directory, MERGING_SPEC));
  });

  test("finds the values that each action tells apart", () => {
    const names = Object.keys(PROBES);
    expect(Object.fromEntries(names.map((name) => [name, describePlan([name], spec)]))).toEqual(
      Object.fromEntries(names.map((name) => [name, PROBES[name]?.expected])),
    );
  });

  test("follows values from one action to another", () => {
    expect(describePlan(["Write", "Read"], spec)).toBe("");
    expect(describePlan(["Write", "Less"], spec)).toBe("r v");
    expect(describePlan(["Add", "Member", "Size"], spec)).toBe("s v");
    expect(describePlan(["Write", "Lambda"], spec)).toBe("refused");
  });

  test("keeps a read-only action whose values a writing action tells apart anyway", () => {
    expect(describePlan(["FailedCompare", "Write"], spec)).toBe("dropped");
    expect(describePlan(["FailedCompare", "Less"], spec)).toBe("r v");
  });

  test("does not take a standard set for granted if it has been given a value", () => {
    expect(planMerging(["Natural"], spec, { Nat: { "#set": [1, 2] } })).toBeUndefined();
  });

  test("refuses a standard set that the cfg replaces by another", { tags: "nightly" }, async () => {
    const cfg = `${MERGING_SPEC.cfg ?? ""}\nCONSTANT Int <- Nat`;
    const replaced = await withTempDir((directory) => loadTestSpec(directory, { ...MERGING_SPEC, cfg }));
    expect(describePlan(["Write"], replaced)).toBe("refused");
  });

  test("refuses a spec that may be impure", { tags: "nightly" }, async () => {
    const module = String.raw`EXTENDS Naturals, TLC
      VARIABLE r
      Init == r = 0
      Write(v) == r' = v
      Remember == TLCSet(1, r) /\ UNCHANGED r
      Next == Remember \/ \E v \in Nat : Write(v)`;
    const impure = await withTempDir((directory) => loadTestSpec(directory, { module }));
    expect(describePlan(["Write"], impure)).toBe("refused");
  });
});
