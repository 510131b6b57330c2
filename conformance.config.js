// @ts-check
import path from "node:path";
import { defineConfig } from "tla-conformance";
import { buildSystems } from "./scripts/buildSystems.js";

// The drivers and recorders are written in TypeScript, and are compiled into this directory if they have changed.
const SYSTEMS = "dist/systems";
await buildSystems();

const { default: brokers } = await import("./dist/systems/broker/logs.js");
const { everyMutant } = await import("./dist/systems/election/mutants.js");
const { ledgerMutants, statusMutants } = await import("./dist/systems/ledger/mutants.js");

/**
 * Expects every property of a model to hold, with these numbers of states and this search depth.
 * `npm run conformance:update` rewrites the numbers.
 */
const holds = (generated, distinct, depth) => ({
  figures: { generated, distinct, ...(depth && { depth }) },
});

/** Expects a property to be violated, by a counterexample that contains these actions. */
const violates = (property, ...through) => ({ violates: property, through });

/** Returns the `models` entry for the cfg files in a directory. Only `run --all` checks the slow ones. */
const modelsIn = (directory, { quick, slow }) => {
  const entriesOf = (models, extra) =>
    Object.entries(models).map(([name, { spec, ...model }]) => [
      `${directory}/${name}.cfg`,
      { ...model, ...extra, ...(spec && { spec: `${directory}/${spec}.tla` }) },
    ]);
  return Object.fromEntries([...entriesOf(quick, {}), ...entriesOf(slow, { slow: true })]);
};

// Each cfg file describes its purpose in a comment.

const electionModels = modelsIn("spec/election", {
  quick: {
    "two-servers": { ...holds(5527, 2557, 21), replay: true },
    "one-server": holds(5, 5, 5),
    "simulate-three-servers-faults": { simulate: 30, depth: 300 },
    "quorum-one-two-leaders": violates("OneLeaderPerTerm", "RequestVote", "BecomeLeader"),
  },
  slow: {
    "reach-late-yes": {
      ...violates("NeverCountsLateYes", "StartScouting", "ApplyScoutingResponseEvent"),
      spec: "Reachable",
    },
    "raised-quorum-keeps-leader": violates("LeaderHadQuorum", "SetQuorum"),
    "quorum-one-never-scouts": { ...holds(263, 157, 14), spec: "Reachable" },
    "unreachable-quorum": { ...holds(6841, 1771, 13), spec: "Reachable" },
    "two-servers-quick": holds(509, 303, 15),
    "three-servers": holds(730647, 190682, 41),
    "three-servers-heartbeats": holds(110612, 29802, 29),
    "three-servers-successor": holds(62214, 19858, 33),
    "four-servers": holds(38547, 9131, 26),
    "five-servers-successor": holds(7190, 1685, 26),
    "two-servers-links": { ...holds(11287, 3516, 18), replay: true },
    "two-servers-restarts": { ...holds(8459, 2894, 18), replay: true },
    "two-servers-quorums": { ...holds(13327, 4744, 17), replay: true },
    "two-servers-quorum-one": { ...holds(12065, 5676, 24), replay: true },
    "three-servers-faults": { ...holds(13048, 3987, 16), replay: true },
    "three-servers-links": holds(114268, 27541, 27),
    "three-servers-links-successor": holds(80478, 19601, 22),
    "durable-term": holds(119774, 32615, 31),
    "three-servers-stops": holds(96211, 28765, 32),
    "three-servers-full-quorum": holds(18442, 5012, 27),
    "three-servers-raised-quorum": holds(11373, 2880, 16),
    "three-servers-forced-leader": holds(31702, 8360, 20),
    "volatile-term-two-leaders": violates("OneLeaderPerTerm", "Crash", "Start"),
    "ledger-term-two-leaders": violates("OneLeaderPerTerm", "Crash", "Start"),
    "stopped-elector-two-leaders": violates("OneLeaderPerTerm", "Stop", "Start"),
    "forced-leader-two-leaders": violates("OneLeaderPerTerm", "SetQuorum", "RequestVote", "BecomeLeader"),
    "reach-win-on-timer": {
      ...violates("NeverWaitsWithQuorum", "StartScouting", "ApplyElectionResponseEvent", "SetQuorum"),
      spec: "Reachable",
    },
    "reach-round-ends-early": {
      ...violates("NeverEndsRoundEarly", "StartScouting", "ApplyScoutingResponseEvent"),
      spec: "Reachable",
    },
    "reach-deserted-in-term": {
      ...violates("NeverDesertedInTerm", "ApplyNodeUnavailable", "ApplyLeadershipCessionEvent"),
      spec: "Reachable",
    },
    "reach-regained-follower": {
      ...violates(
        "NeverRegainsFollower",
        "ApplyNodeUnavailable",
        "ApplyNodeAvailable",
        "ApplyLeaderHeartbeatEvent",
        "ApplyElectionResponseEvent",
      ),
      spec: "Reachable",
    },
    "reach-forced-takeover": {
      ...violates(
        "NeverChangesOver",
        "SetQuorum",
        "RequestVote",
        "BecomeLeader",
        "ApplyLeaderHeartbeatEvent",
      ),
      spec: "Reachable",
    },
    "reach-gives-up-followed": {
      ...violates("NeverGivesUpFollowed", "ApplyLeaderHeartbeatEvent", "ApplyNodeUnavailable"),
      spec: "Reachable",
    },
    "reach-old-round-won": {
      ...violates("NeverWinsOldRound", "Stop", "Start", "ApplyScoutingResponseEvent"),
      spec: "Reachable",
    },
    "proposal-to-one-no-leader": { ...holds(110, 37, 12), spec: "ProposalToOnePeer" },
    "proposal-to-all-leader": {
      ...violates("NoLeader", "StartScouting", "ApplyElectionProposalEvent", "ApplyElectionResponseEvent"),
      spec: "ProposalToOnePeer",
    },
    "eventually-led-two-servers": { ...holds(11489, 3683), spec: "Liveness" },
    "eventually-led-three-servers": { ...holds(13454, 3620), spec: "Liveness" },
    "nobody-clings": { ...holds(3974, 1584), spec: "Liveness" },
    "equal-terms-never-quiet": {
      ...violates("QuietAgain", "RequestVote", "BecomeLeader", "ApplyLeaderHeartbeatEvent"),
      spec: "Liveness",
      lasso: true,
    },
  },
});

const publishedModels = modelsIn("spec/published", {
  quick: {
    "two-servers": { ...holds(571, 340, 19), replay: true },
  },
  slow: {
    "two-servers-restart-unavailable": holds(73451, 20238, 28),
  },
});

// Set BLAZINGMQ_DIR to a checkout of BlazingMQ to check against Bloomberg's own file.
const checkout = process.env["BLAZINGMQ_DIR"];
const publishedSpec = checkout
  ? { title: "Bloomberg's spec", file: path.resolve(checkout, "etc/tlaplus/BlazingMQElection.tla") }
  : { title: "our restatement of Bloomberg's spec", file: "spec/published/BlazingMQLeaderElection.tla" };

const ledgerModels = modelsIn("spec/ledger", {
  quick: {
    "two-servers": { ...holds(2327, 1116, 17), replay: true },
    "two-servers-unequal-logs": { ...holds(1306, 726, 19), replay: true },
    "simulate-three-servers-faults": { simulate: 40, depth: 300 },
    "simulate-diverged-logs": { simulate: 12, depth: 1000 },
    "s1-switch-ends-process": violates("NoUnexpectedCommit", "SetQuorum", "Lead", "Follow", "ApplyCommit"),
    "s12-forced-leader-loses-queue": violates("NothingLost", "AssignQueue", "SetQuorum", "Lead"),
  },
  slow: {
    "rollover-ends-leader": violates("NoUnexpectedTerm", "Rollover", "ApplyStateResponse"),
    "two-servers-two-terms": { ...holds(8353, 3335, 19), replay: true },
    "two-servers-operators": { ...holds(8791, 3264, 18), replay: true },
    "two-servers-faults": { ...holds(7047, 1843, 13), replay: true },
    "three-servers": holds(21910, 8518, 31),
    "s1-switch-unnoticed": violates("StateFitsLeader", "SetQuorum", "Lead", "Follow"),
    "s2-gap-loses-queue": violates("NothingLost", "AssignQueue", "ApplyUpdate", "Follow", "Crash", "Lead"),
    "s2-pause-loses-queue": {
      ...violates("NothingLost", "HeartbeatTimeout", "AssignQueue", "Follow", "Crash", "Lead"),
      spec: "Pauses",
    },
    "s3-term-used-twice": violates("NoUnexpectedTerm", "Crash", "Start", "Lead", "ApplyStateResponse"),
    "s4-old-entry-ends-process": violates("NoUnexpectedCommit", "Lead", "SetQuorum"),
    "s4-old-snapshot-after-rollover": violates("NothingLost", "Lead", "AssignQueue", "Rollover"),
    "s5-acknowledged-once": holds(28179, 14375, 33),
    "s6-source-gone": violates("NoSourceGone", "ApplyNodeUnavailable", "RequestTimeout"),
    "s9-nobody-waits": holds(80877, 37641, 36),
    "s10-lsn-goes-back": violates("LogsOnlyGrow", "Rollover"),
    "s11-removed-queue-returns": violates("HealedKnowsNoMore", "UnassignQueue", "Lead", "ApplyCommit"),
    "late-commit-undoes-newer": violates("MemoryFitsLog", "AssignQueue", "UnassignQueue", "ApplyAck"),
    "late-acknowledgement-ends-process": violates("NoUnexpectedCommit", "WatchdogTimeout", "ApplyAck"),
    "power-failure-loses-queue": violates("NothingLost", "AssignQueue", "PowerFailure", "Lead"),
    "older-three-servers": { ...holds(30328, 10348, 32), spec: "OlderProtocol" },
    "older-follower-waits": {
      ...violates("NobodyWaitsInVain", "Lead", "ApplyNodeAvailable", "Follow", "ApplyAck"),
      spec: "OlderProtocol",
    },
    "older-late-join-loses-queue": {
      ...violates("NothingLost", "AssignQueue", "Follow", "ApplyUpdate", "Crash", "Lead"),
      spec: "OlderProtocol",
    },
    "older-late-join-gated": { ...holds(80604, 20678, 46), spec: "OlderProtocol" },
    "late-join": { ...holds(48380, 13018, 45), spec: "OlderProtocol" },
    "eventually-served": { ...holds(34673, 23670, 53), spec: "Liveness" },
    "s1-never-served": { ...violates("EventuallyServed", "SetQuorum", "Lead", "Follow"), spec: "Liveness" },
    "repaired-connections": holds(1967, 1443, 32),
    "repaired-crashes": holds(6053, 2730, 30),
    "repaired-operators": holds(3063, 1637, 24),
    "repaired-pauses": { ...holds(17464, 6372, 36), spec: "Pauses" },
    "repaired-three-servers": holds(3883, 1556, 20),
  },
});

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
  edition: 2027,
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
      description: "the electors of the same servers",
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
      silent: ["Crash"],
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
            "Only one short run without faults is recorded. docs/blazingmq/findings.md lists where BlazingMQ differs from this spec.",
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
          code: "VAC019",
          reason: "As in the installed package, incomplete logs get a verdict on their elections.",
        },
        {
          code: "VAC003",
          reason: "The example logs are one short simulated run. They only show that the converter works.",
        },
      ],
    })),
  ],
});
