import { parseArgs } from "node:util";
import type { RecordRequest } from "tla-conformance";
import type { ScenarioSource } from "../../../traces/scenario/syntax.ts";
import type { BrokerOptions } from "../../broker/simulate.ts";
import { serverNames } from "../../cluster/world.ts";
import { readScenario, parseIntegerOption } from "../arguments.ts";
import { findDifference, unwrapParsed, writeEarliestDifferences } from "../election/record.ts";
import { listScenarios } from "../repository.ts";
import { catchingErrors, eventTexts, scenarioArguments, withCommand, writeRun } from "../runs.ts";
import { orWrongTimeouts } from "../timeouts/findWrongTimeouts.ts";
import { recordBrokers, recordScenario } from "./record.ts";

/**
 * Records the run given on the command line, or all scenarios for `tla-conformance run`, whose random
 * schedules are in ../servers.
 */
export const recordRuns = ({ args, mutant, folder: directory, seed }: RecordRequest) => {
  const hasArgs = args.length > 0;
  if (!hasArgs && mutant !== undefined) {
    recordMutant(mutant, directory);
    return {};
  }
  const record = (request: ScenarioSource | BrokerOptions): readonly string[] => {
    const run =
      "file" in request ? unwrapParsed(recordScenario(request, mutant)) : recordBrokers(request, mutant);
    writeRun(directory, run.ledger);
    return run.failures;
  };
  const tryRecord = (request: ScenarioSource | BrokerOptions): readonly string[] =>
    catchingErrors("file" in request ? request.file : `seed ${seed}`, () => record(request));
  if (hasArgs) return { failures: tryRecord(parseRequest(args, seed)) };
  const failures = readScenarios().flatMap((source) =>
    withCommand(tryRecord(source), `record --project ledger ${scenarioArguments(source.file)}`),
  );
  return { failures: orWrongTimeouts("ledger", failures) };
};

const readScenarios = (): readonly ScenarioSource[] =>
  listScenarios("impl", "broker", "scenarios").map((file) => readScenario(file));

const OPTIONS = {
  random: { type: "boolean" },
  scenario: { type: "string" },
  nodes: { type: "string" },
  steps: { type: "string" },
  faults: { type: "boolean" },
  power: { type: "boolean" },
  repaired: { type: "boolean" },
} as const;

/**
 * Parses `--scenario FILE` or `--random [--nodes N] [--steps N] [--faults] [--power] [--repaired]`. Throws on
 * invalid arguments.
 */
const parseRequest = (args: readonly string[], seed: number): ScenarioSource | BrokerOptions => {
  const { scenario, ...runOptions } = parseArgs({ args: [...args], options: OPTIONS }).values;
  if (scenario !== undefined) return readScenario(scenario, runOptions);
  const { nodes = "3", steps = "120", faults = false, power = false, repaired = false } = runOptions;
  return {
    nodes: serverNames(parseIntegerOption("--nodes", nodes, 9)),
    seed,
    steps: parseIntegerOption("--steps", steps, 1_000_000),
    faults: faults || power,
    losesPower: power,
    repaired,
  };
};

/**
 * Records runs in which a mutant behaves differently from the correct ledger, up to a few events after the
 * first difference.
 */
const recordMutant = (mutant: string, directory: string): void =>
  writeEarliestDifferences(
    directory,
    baselineRuns().flatMap(
      ({ options, events }) => findDifference(events, recordBrokers(options, mutant).ledger) ?? [],
    ),
  );

interface BaselineRun {
  readonly options: BrokerOptions;
  readonly events: readonly string[];
}

let cachedBaselines: readonly BaselineRun[] | undefined;

/**
 * Every mutant that trace validation can detect differs in one of these runs. The seeds are fixed so that the
 * self-test does not depend on the seed.
 */
const SEEDS = [847, 759, 858, 601, 616, 593];

const baselineRuns = (): readonly BaselineRun[] => {
  cachedBaselines ??= SEEDS.map((seed) => {
    const options = { nodes: serverNames(3), seed, steps: 160, faults: true };
    return { options, events: eventTexts(recordBrokers(options).ledger) };
  });
  return cachedBaselines;
};
