import { expect, test } from "vitest";
import { System } from "../../cli/config/configDefinition.ts";
import { generateSettings } from "../differential/fixtures/generateRuns.ts";
import { generateSpec } from "../differential/fixtures/generateSpec.ts";
import { createRandom } from "../differential/fixtures/random.ts";
import { configEntries, sharedLogConfig } from "./fixtures/config.ts";
import { generateConfig, generatePlan } from "./fixtures/project.ts";

/** The config keys that the generator does not use, by the reason why they cannot change the verdict on a run. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  "selects the system, its modules or its traces": ["name", "slow", "libraries", "traces", "record", "quint"],
  "is only displayed": ["description", "findings", "code"],
  "belongs to model checking or model-based testing": ["models", "driver", "types", "mutants"],
  "only names the steps (rearranged.java.test.ts)": ["actionNames"],
  "decides about the command, once each run has its verdict": ["witnesses", "mustReach", "mustReject"],
  "hides warnings, or removes properties from the cfg (knownWeaknesses.java.test.ts)": ["acknowledge"],
  "has a generator of its own (patterns.java.test.ts)": ["patterns"],
  "is generated from the truth (truth.java.test.ts)": ["header", "timeZone"],
  "can only turn a log into an error": ["maySkip"],
  "declares what the source of a converter shows by itself (lateSources.test.ts)": ["lateEvents"],
};

test("each config key is either generated or a known exception", () => {
  const generated = new Set<string>();
  for (let seed = 1; seed <= 40; seed += 1) {
    const [spec, random] = [generateSpec(seed), createRandom(seed)];
    const settings = generateSettings(spec, seed % 2 === 0, random);
    const config = sharedLogConfig(
      generateConfig(settings, generatePlan(spec, settings, random), random),
      random,
    );
    for (const [key] of configEntries(config)) generated.add(key);
  }
  expect([...generated, ...Object.values(EXCEPTIONS).flat()].sort()).toEqual(
    Object.keys(System.fields).sort(),
  );
});
