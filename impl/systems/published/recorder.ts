import type { RecordRequest as ProjectRequest } from "tla-conformance";
import { runSimulation, type Simulation, selectElectorStep, unwrapParsed } from "../election/record.ts";
import { parseSimulationRequest, type SimulationRequest } from "../election/requests.ts";
import { repositoryFile } from "../repository.ts";
import { type Run, writeRun } from "../runs.ts";
import { type Bridge, BRIDGES, isBridge } from "./differences.ts";
import { translate, type TranslatedStep } from "./translate.ts";

/** A random run would often reach a difference that has no bridge. */
export const DEFAULT_ARGS: readonly string[] = [
  `--scenario=${repositoryFile("impl", "systems", "published", "bridged.scenario")}`,
  `--bridge=${Object.keys(BRIDGES).join(",")}`,
];

/**
 * Records a run of the elector, translated to the published spec. `--bridge` names the differences to bridge.
 * Without arguments, the run is a behaviour of the published spec.
 */
export const recordRuns = ({ args, seed, mutant, folder: directory }: ProjectRequest) => {
  const effectiveArgs = args.length === 0 ? DEFAULT_ARGS : args;
  writeRun(directory, publishedRun(parseSimulationRequest(effectiveArgs, seed), mutant));
  return {};
};

/**
 * Simulates the cluster and translates the run to the published spec. Without bridges, that spec rejects the
 * run at the first step that differs, which is usually the first candidacy.
 */
export const publishedRun = (request: SimulationRequest, mutant?: string): Run => {
  const { bridge: names = [] } = request;
  const bridges = names.filter(isBridge);
  if (bridges.length < names.length)
    throw new Error(`unknown bridge; the bridges are ${Object.keys(BRIDGES).join(", ")}`);
  const simulation = unwrapParsed(runSimulation(request, selectElectorStep(mutant)));
  return translatedRun(simulation, translate(simulation.transitions, new Set(bridges)), bridges);
};

/** Builds a run from the translated events. */
export const translatedRun = (
  { name, nodes, seed }: Simulation,
  translated: readonly TranslatedStep[],
  bridges: readonly Bridge[],
): Run => ({
  file: `${name}.published.ndjson`,
  spec: "BlazingMQLeaderElection",
  constants: { Server: { "#set": nodes } },
  purpose: [
    `${name}, translated to the published spec`,
    ...bridges.map((bridge) => `bridging ${bridge}`),
  ].join(", "),
  seed,
  events: translated.map(({ event }) => event),
});
