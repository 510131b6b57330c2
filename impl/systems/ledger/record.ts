import path from "node:path";
import type { LogEvent } from "tla-conformance";
import type { Parsed, ScenarioSource } from "../../../traces/scenario/syntax.ts";
import { type Broker, isRepaired } from "../../broker/core.ts";
import { runBrokerScenario } from "../../broker/scenario.ts";
import {
  APPS,
  type BrokerOptions,
  type BrokerRuntime,
  QUEUES,
  randomBrokerSchedule,
  simulateBrokers,
} from "../../broker/simulate.ts";
import type { Transition } from "../../cluster/world.ts";
import { REPAIRS } from "../../ledger/repairs.ts";
import { step as correctStep } from "../../ledger/step.ts";
import type { LedgerStepFunction } from "../../ledger/types.ts";
import { ledgerMutants, statusMutants } from "../../mutants/ledger.ts";
import { firstViolation, type Run } from "../runs.ts";
import { elementsOf, type Value } from "../values.ts";
import { createNodeMonitor } from "./nodeMonitor.ts";
import { ledgerTransitionEvents } from "./projection.ts";

/** One run of complete brokers, projected onto the ledger's spec. */
export interface BrokerRun {
  readonly ledger: Run;
  /** The violations of the monitor, and the expectations of a scenario that were not met. */
  readonly failures: readonly string[];
}

/** Returns a mutant's step function, or the correct one if no mutant is given. Throws for an unknown name. */
export const selectLedgerStep = (mutant: string | undefined): LedgerStepFunction => {
  if (mutant === undefined) return correctStep;
  const match = [...ledgerMutants, ...statusMutants].find(({ name }) => name === mutant);
  if (match === undefined) throw new Error(`unknown mutant ${mutant}`);
  return match.step;
};

/** Substitutes a mutant, whose traces must fail by themselves, or else monitors the ledger that the disks select. */
const runtimeFor = (mutant: string | undefined, violations: string[]): BrokerRuntime =>
  mutant === undefined
    ? { monitor: createNodeMonitor((text) => violations.push(text)) }
    : { step: selectLedgerStep(mutant) };

/** Simulates a cluster of brokers in virtual time. */
export const recordBrokers = (options: BrokerOptions, mutant?: string): BrokerRun => {
  const transitions: Transition<Broker>[] = [];
  const sink = (transition: Transition<Broker>): void => void transitions.push(transition);
  const violations: string[] = [];
  simulateBrokers(randomBrokerSchedule(options), { ...runtimeFor(mutant, violations), sink });
  const { nodes, seed, faults = false, losesPower = false, repaired = false } = options;
  const nameParts = [repaired ? "repaired" : "", losesPower ? "power" : faults ? "faults" : "random"];
  const name = [...nameParts.filter((part) => part !== ""), nodes.length, seed].join("-");
  return { ledger: toRun(transitions, { ...options, name }), failures: firstViolation(name, violations) };
};

/** Simulates a broker scenario. */
export const recordScenario = (source: ScenarioSource, mutant?: string): Parsed<BrokerRun> => {
  const violations: string[] = [];
  const run = runBrokerScenario(source, runtimeFor(mutant, violations));
  if (!run.ok) return run;
  const { scenario, transitions, expectations } = run.value;
  const disks = Object.values(scenario.disks);
  const ledger = toRun(transitions, {
    nodes: scenario.nodes,
    seed: scenario.seed,
    losesPower: disks.some(({ losesPower }) => losesPower),
    repaired: disks.some(isRepaired),
    name: path.basename(source.file, ".scenario"),
  });
  const unmetExpectations = expectations.flatMap(({ met, line, text, actual }) =>
    met ? [] : [`${source.file}:${line}: ${text}: not met, ${actual}`],
  );
  return {
    ok: true,
    value: { ledger, failures: [...firstViolation(source.file, violations), ...unmetExpectations] },
  };
};

type ClusterSettings = Pick<BrokerOptions, "nodes" | "partitions" | "losesPower" | "repaired">;

const toRun = (
  transitions: readonly Transition<Broker>[],
  { name, seed, ...settings }: ClusterSettings & { readonly name: string; readonly seed: number },
): Run => {
  const events = transitions.flatMap(ledgerTransitionEvents);
  const header = traceHeaders(settings, events).ledger;
  return { purpose: `simulated brokers, ${name}`, seed, ...header, file: `${name}.ndjson`, events };
};

/**
 * Returns the trace headers for both specs. `events` may use queues and apps that the random clients do not.
 */
export const traceHeaders = (
  { nodes, partitions = 1, losesPower = false, repaired = false }: ClusterSettings,
  events: readonly Pick<LogEvent, "args">[] = [],
) => {
  const queues = events.flatMap(({ args }) => args?.["queue"] ?? []);
  const apps = events.flatMap(({ args }) => elementsOf(args?.["apps"] as Value | undefined));
  const terms = events.flatMap(({ args }) => args?.["term"] ?? []);
  return {
    ledger: {
      spec: "BlazingMQLedger",
      constants: {
        Server: setOf(nodes.map((_, index) => index + 1)),
        Queue: setOf([...QUEUES, ...queues]),
        App: setOf([...APPS.flat(), ...apps]),
        Partition: setOf(Array.from({ length: partitions }, (_, index) => index)),
        ...(terms.some((term) => Number(term) > MAX_TERM_OF_CFG) && { Terms: setOf(terms) }),
        ...(losesPower && { Losses: setOf(Array.from({ length: 1000 }, (_, index) => index + 1)) }),
        ...(repaired && { Repairs: setOf(REPAIRS) }),
      },
    },
    election: {
      spec: "BlazingMQLeaderElection",
      constants: { Server: setOf(nodes), TermMemory: "ledger" },
    },
  };
};

/** `UpToAHundred` in trace.cfg. */
const MAX_TERM_OF_CFG = 100;

const setOf = (elements: readonly unknown[]) => ({ "#set": [...new Set(elements)] });
