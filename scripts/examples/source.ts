import { readFileSync } from "node:fs";
import { packageFile } from "../../harness/common/files.ts";
import {
  electionRun,
  runSimulation,
  selectElectorStep,
  unwrapParsed,
} from "../../impl/systems/election/record.ts";
import type { SimulationRequest } from "../../impl/systems/election/requests.ts";
import type { Trace } from "../../traces/format/trace.ts";
import { toTrace } from "./toTrace.ts";

/** The run from which an example is created. */
export type Source =
  | { readonly scenario: string; readonly mutant?: string }
  | { readonly nodes: number; readonly seed: number; readonly steps: number; readonly mutant?: string };

/**
 * Simulates the run. Throws if the scenario's expectations are not met, because the example would no longer
 * show what it was written for.
 */
export const recordSource = (source: Source): Trace => {
  const { mutant } = source;
  const simulation = unwrapParsed(runSimulation(toRequest(source), selectElectorStep(mutant)));
  // A mutant need not meet the expectations that the scenario has of the correct implementation.
  if (mutant === undefined && simulation.unmetExpectations.length > 0)
    throw new Error(simulation.unmetExpectations.join("\n"));
  return toTrace(electionRun(simulation), simulation, {
    mutant,
    scenario: "scenario" in source ? simulation.name : undefined,
  });
};

const toRequest = (source: Source): SimulationRequest => {
  if (!("scenario" in source))
    return { kind: "random", nodes: source.nodes, seed: source.seed, steps: source.steps };
  const file = packageFile(...source.scenario.split("/"));
  return { kind: "scenario", file, text: readFileSync(file, "utf8") };
};

/** Returns the path of one of the cluster's scenarios. The two below are used only by the examples. */
export const scenario = (name: string): string => `impl/election/scenarios/${name}.scenario`;
export const JUMPING_FOLLOWER = scenario("follower-jumps-three");
export const CEDING_LEADER = "scripts/examples/ceding-leader.scenario";
