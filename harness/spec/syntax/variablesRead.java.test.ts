import { beforeAll, describe, expect, test } from "vitest";
import { makeCall } from "./expression.ts";
import { applyOverrides, type LoadedSpec } from "../load/loadSpec.ts";
import { loadFixtureSpec, withTempDir } from "../../check/fixtures/validate.ts";
import { isImpure, variablesRead } from "./variablesRead.ts";

describe("the dependencies of a formula", () => {
  let spec: LoadedSpec;
  beforeAll(async () => {
    spec = await withTempDir((directory) => loadFixtureSpec("Reads", directory));
  });

  test.each([
    ["Constant", ""],
    ["Direct", "a"],
    ["Action", "a b"],
    ["ThroughConstant", "b"],
    ["ThroughDefinition", "a c"],
    ["ThroughInstance", "b"],
    ["ThroughModuleOverride", "c"],
    ["ThroughEnabled", "a b"],
    ["ThroughRecursion", "c"],
    ["ThroughLambda", "b"],
    ["ThroughTheorem", "a b c"],
    ["ThroughRegister", "a b c"],
  ])("%s reads: %s", (name, expected) => {
    const definition = spec.model.exported.get(name);
    expect(definition && variablesRead(makeCall(definition), spec).toSorted().join(" ")).toBe(expected);
  });

  test("a spec is impure only if it uses an impure operator", () => {
    expect(isImpure(spec)).toBe(false);
    expect(isImpure({ ...spec, cfg: { ...spec.cfg, invariants: ["ThroughRegister"] } })).toBe(true);
  });

  test("an override in the cfg can make a spec impure", () => {
    const override = { name: "Pick", kind: "operator", text: "RandomPick", module: null, line: 1 } as const;
    const cfg = { ...spec.cfg, constants: [override] };
    expect(isImpure({ ...spec, cfg, model: applyOverrides(spec.model, cfg) })).toBe(true);
  });

  test.each([
    ["/lib/overrides.jar", true],
    ["/lib/CommunityModules-deps.jar", false],
  ])("with %s on the class path, isImpure returns %s", (library, expected) => {
    expect(isImpure({ ...spec, modules: { ...spec.modules, classPath: [library] } })).toBe(expected);
  });
});
