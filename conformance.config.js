// @ts-check
import path from "node:path";
import { defineConfig } from "tla-conformance";
import { buildSystems } from "./scripts/buildSystems.js";
import { electionModels } from "./spec/election/models.js";
import { ledgerModels } from "./spec/ledger/models.js";
import { publishedModels } from "./spec/published/models.js";

// The drivers and recorders are written in TypeScript, and are compiled into this directory if they have changed.
const SYSTEMS = "dist/systems";
await buildSystems();

const { default: brokers } = await import("./dist/systems/broker/logs.js");
const { everyMutant } = await import("./dist/systems/election/mutants.js");
const { ledgerMutants, statusMutants } = await import("./dist/systems/ledger/mutants.js");

// Set BLAZINGMQ_DIR to a checkout of BlazingMQ to check against Bloomberg's own file.
const checkout = process.env["BLAZINGMQ_DIR"];
const publishedSpec = checkout
  ? { title: "Bloomberg's spec", file: path.resolve(checkout, "etc/tlaplus/BlazingMQElection.tla") }
  : { title: "our restatement of Bloomberg's spec", file: "spec/published/BlazingMQLeaderElection.tla" };

const describe = (mutants) => Object.fromEntries(mutants.map(({ name, description }) => [name, description]));

/** The simulated network implements the faults. */
const NETWORK = "impl/cluster/world.ts";

const election = {
  spec: "spec/election/BlazingMQLeaderElection.tla",
  cfg: "spec/election/trace.cfg",
  code: ["impl/elector", NETWORK],
};

/** Acknowledges that neither the traces (VAC002) nor the driver (VAC023) report these variables. */
const notObservable = (about, reason) => ["VAC002", "VAC023"].map((code) => ({ code, about, reason }));

const ledger = {
  spec: "spec/ledger/BlazingMQLedger.tla",
  cfg: "spec/ledger/trace.cfg",
  code: ["impl/ledger", NETWORK],
};

const ledgerAuxiliaries = notObservable(
  ["committed", "left", "older", "vote"],
  "These are auxiliary variables of the spec, for its invariants, its fault budgets and its abstract election.",
);

/** The simulator of servers implements their faults, and the steps that stand for their past. */
const SERVERS = ["impl/systems/servers/brokerServers.ts", "impl/cluster/virtual/network.ts"];

const ofServers = (unlogged) => [
  {
    code: "VAC002",
    about: unlogged,
    reason: "The network carries only bytes, and the other variables exist only in the spec.",
  },
  ...["VAC003", "VAC004", "VAC005"].map((code) => ({
    code,
    reason: "Rare actions depend on the seed. The projects election and ledger take every action.",
  })),
];

export default defineConfig({
  projects: [
    {
      name: "election",
      description: "our implementation of BlazingMQ's leader election, against our spec",
      ...election,
      models: electionModels,
      traces: ["traces/valid", "traces/invalid"],
      record: async (request) => (await import("./dist/systems/election/recorder.js")).recordRuns(request),
      witnesses: 1,
      driver: `${SYSTEMS}/election/replayDriver.js`,
      // Connections deliver messages in order, so no test can observe the excluded mutant.
      mutants: describe(everyMutant.filter(({ name }) => name !== "obeys-old-cession")),
      acknowledge: [
        ...notObservable(["spent"], "The fault budgets exist only in the spec, to bound the model."),
        {
          code: "VAC002",
          about: ["durableTerm"],
          reason: "It shows in the term that a node logs after a restart, and replays compare it directly.",
        },
      ],
    },
    {
      name: "election/processes",
      description: "our elector on its own, as real processes that communicate over TCP",
      ...election,
      // By default, ledger/processes covers the real timers and sockets.
      slow: true,
      models: {},
      record: async (request) => (await import("./dist/systems/election/processes.js")).recordRuns(request),
      merge: true,
      // A killed process cannot record its own crash.
      silent: ["Crash"],
      acknowledge: [
        {
          code: "VAC002",
          about: ["durableTerm", "links", "messages", "spent"],
          reason:
            "A process cannot observe the network or the fault budgets, and logs its term when it restarts.",
        },
        { code: "VAC003", reason: "The runs are short. The simulated runs cover the other actions." },
        {
          code: "VAC004",
          about: ["scoutingRefusals"],
          reason:
            "Whether a node refuses a scouting request depends on timing. The simulated runs cover refusals.",
        },
        {
          code: "VAC005",
          about: ["ApplyHeartbeatResponseEvent.i", "ApplyHeartbeatResponseEvent.j"],
          reason:
            "Only a deposed leader gets responses to its heartbeats, and timing decides who sends them. The simulated runs cover other nodes.",
        },
      ],
    },
    {
      name: "ledger",
      description: "our implementation of BlazingMQ's replicated cluster state, against our spec",
      ...ledger,
      models: ledgerModels,
      record: async (request) => (await import("./dist/systems/ledger/recorder.js")).recordRuns(request),
      witnesses: 1,
      driver: `${SYSTEMS}/ledger/replayDriver.js`,
      mutants: describe(ledgerMutants),
      acknowledge: ledgerAuxiliaries,
    },
    {
      name: "ledger/servers",
      description: "our complete nodes as servers with simulated sockets and disks, in clusters of 1 to 7",
      spec: "spec/ledger/SimulatedLedger.tla",
      cfg: "spec/ledger/servers.cfg",
      code: ["impl/ledger", ...SERVERS],
      models: {},
      record: async (request) => (await import("./dist/systems/servers/recorder.js")).recordLedgers(request),
      acknowledge: ofServers(["committed", "left", "links", "messages", "older", "vote"]),
    },
    {
      name: "election/servers",
      description: "the electors of our complete nodes, as servers with simulated sockets and disks",
      spec: "spec/election/SimulatedElection.tla",
      cfg: "spec/election/servers.cfg",
      code: ["impl/elector", ...SERVERS],
      models: {},
      record: async (request) => (await import("./dist/systems/servers/recorder.js")).recordElectors(request),
      acknowledge: ofServers(["links", "messages", "spent"]),
    },
    {
      name: "ledger/repaired",
      description:
        "the same implementation with our fixes to the protocol, against our spec with the same fixes",
      ...ledger,
      // By default, the project ledger validates traces of the repaired variant.
      slow: true,
      models: { "spec/ledger/simulate-repaired.cfg": { simulate: 200 } },
      driver: `${SYSTEMS}/ledger/repairedDriver.js`,
      acknowledge: ledgerAuxiliaries,
    },
    {
      name: "ledger/statuses",
      description:
        "our ledger with statuses and failed acknowledgements, which complete nodes do not produce",
      spec: "spec/ledger/PrimaryStatuses.tla",
      cfg: "spec/ledger/simulate-statuses.cfg",
      code: ledger.code,
      slow: true,
      models: { "spec/ledger/simulate-statuses.cfg": { simulate: 100, depth: 300 } },
      driver: `${SYSTEMS}/ledger/replayDriver.js`,
      mutants: describe(statusMutants),
      acknowledge: ledgerAuxiliaries,
    },
    {
      name: "ledger/processes",
      description: "our complete nodes in a failover, as real processes that communicate over TCP",
      ...ledger,
      // cluster() does not support Windows.
      slow: process.platform === "win32",
      models: {},
      record: async (request) => (await import("./dist/systems/ledger/processes.js")).recordRuns(request),
      merge: true,
      mustReach: ["Lead", "AssignQueue", "QueueSurvivesFailover"],
      acknowledge: [
        {
          code: "VAC002",
          about: ["committed", "left", "links", "messages", "older", "vote"],
          reason: "A process cannot observe the network or the auxiliary variables of the spec.",
        },
        {
          code: "TRC005",
          reason: "The nodes also write traces of their electors, which belong to the other spec.",
        },
        ...["VAC003", "VAC004", "VAC005"].map((code) => ({
          code,
          reason: "This is one failover with one queue. The project ledger takes every action.",
        })),
      ],
    },
    {
      name: "published",
      description: `our implementation of the election, against ${publishedSpec.title}`,
      spec: publishedSpec.file,
      cfg: "spec/published/trace.cfg",
      code: election.code,
      models: publishedModels,
      record: async (request) => (await import("./dist/systems/published/recorder.js")).recordRuns(request),
      witnesses: 1,
      driver: `${SYSTEMS}/published/replayDriver.js`,
      acknowledge: [
        ...notObservable(
          ["restartCounter", "scoutingCounter", "unavailableCounter"],
          "The counters exist only in the spec, to bound the model.",
        ),
        {
          code: "VAC003",
          reason:
            "Only one short run is recorded. docs/blazingmq/findings.md lists where BlazingMQ differs from this spec.",
        },
      ],
    },
    // To validate the logs of real brokers, run `check --project broker DIRECTORY`.
    ...brokers.projects.map((project) => ({
      ...project,
      // The logs are stored, so they test the converter and not the implementation.
      slow: true,
      description: `logs that our own implementation wrote in BlazingMQ's format, against ${project.spec}`,
      traces: ["docs/example/brokers/*.log"],
      // The code of a broker is not in this repository.
      code: [],
      acknowledge: [
        ...project.acknowledge,
        {
          code: "VAC003",
          reason: "The example logs are one short simulated run. They only show that the converter works.",
        },
      ],
    })),
  ],
});
