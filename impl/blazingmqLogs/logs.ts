// The config file for validating the logs of real BlazingMQ brokers. It ships with the package, and this
// repository's config file imports it.
import type { SystemConfig } from "tla-conformance";
import { electionEvents } from "./events/electionEvents.ts";
import { ledgerEvents } from "./events/ledgerEvents.ts";
import { maySkipLine, parseLogLine, type BrokerLine } from "./lines/logLine.ts";
import { buildCluster } from "./processes/buildCluster.ts";
import { isLegacy } from "./processes/cluster.ts";
import { LEGACY_MODE, planStateCheck } from "./plan/stateCheck.ts";
import { buildTimeline } from "./timeline/timeline.ts";

const commonConfig = {
  fromLog: parseLogLine,
  maySkip: maySkipLine,
  merge: true,
  // The skew that remains after the clocks are aligned: a state change may be logged this many milliseconds
  // late.
  skew: 100,
  maxSilent: 4,
};

/**
 * Returns optional steps for `compose`, each with a maximum count. They are unlogged, or share a single log
 * line.
 */
const optionalSteps = (maxCounts: Readonly<Record<string, number>>) =>
  Object.entries(maxCounts).map(([action, times]) => ({
    action,
    args: { i: "i" },
    times: [0, times] as const,
  }));

/** Leader election, validated against `spec/election`. */
const electionConfig = {
  ...commonConfig,
  // The findings of both systems have the names in docs/blazingmq/findings.md.
  findings: { OneLeaderPerTerm: ["s3-term-used-twice", "quorum-one-two-leaders"] },
  fromRun: ((lines) => {
    const cluster = buildCluster(lines as readonly BrokerLine[]);
    return { events: electionEvents(cluster), timeline: buildTimeline(cluster) };
  }) satisfies SystemConfig["fromRun"],
  silent: ["HearsAnswer", "Overhears"],
  compose: {
    // A node does not log that the candidate it voted for failed to become leader.
    Scouts: [...optionalSteps({ ForgetsVote: 1 }), "StartScouting"],
    StandsAlone: [...optionalSteps({ ForgetsVote: 1 }), "RequestVote"],
    HearsLeaderAgain: [
      { action: "HeartbeatArrives", args: { i: "i", j: "j", term: "term" }, times: [0, 1] as const },
      "HearsLeader",
    ],
    MayAnswer: [{ action: "Answers", args: { i: "i", j: "j" }, times: [0, 1] as const }],
  },
};

/** The replicated cluster state, validated against `spec/ledger`. */
const clusterStateConfig = {
  ...commonConfig,
  findings: {
    StateFitsLeader: ["s1-switch-unnoticed"],
    NoUnexpectedCommit: [
      "s1-switch-ends-process",
      "s4-old-entry-ends-process",
      "late-acknowledgement-ends-process",
    ],
    NothingLost: [
      "s2-gap-loses-queue",
      "s2-pause-loses-queue",
      "s4-old-snapshot-after-rollover",
      "s12-forced-leader-loses-queue",
      "power-failure-loses-queue",
    ],
    NoUnexpectedTerm: ["s3-term-used-twice", "rollover-ends-leader"],
    NoSourceGone: ["s6-source-gone"],
    HealedKnowsNoMore: ["s11-removed-queue-returns"],
    MemoryFitsLog: ["late-commit-undoes-newer"],
  },
  fromRun: ((lines) => {
    const cluster = buildCluster(lines as readonly BrokerLine[]);
    const stateCheck = planStateCheck(cluster);
    // The timeline of the elections describes the run. This one is the subject of the warning VAC019.
    const text = isLegacy(cluster) ? LEGACY_MODE : stateCheck.description;
    if (stateCheck.protocol === undefined) return { events: [], timeline: [{ text, at: [] }] };
    return { events: ledgerEvents(cluster, stateCheck), timeline: buildTimeline(cluster, stateCheck) };
  }) satisfies SystemConfig["fromRun"],
  lateEvents: true,
  silent: ["ApplyRegistrationResponse", "ApplyLsnResponse"],
  compose: {
    // The last log lines of a broker that terminates itself may be missing.
    Unseen: optionalSteps({
      ApplyLsnResponse: 3,
      ApplyLsnRequest: 3,
      Follow: 1,
      ApplyRegistrationRequest: 2,
      ApplySnapshot: 3,
      ApplyUpdate: 2,
      ApplyAck: 2,
      ApplyCommit: 2,
      RequestTimeout: 1,
    }),
  },
};

/** Acknowledges the warnings that follow from what brokers log. */
const notLogged = (variables: readonly string[]) => [
  { code: "VAC002", about: variables, reason: "BlazingMQ does not log these variables." },
  {
    code: "VAC011",
    about: ["ApplyScoutingResponseEvent.j"],
    reason: "The events derived from the log do not name the sender of a scouting response.",
  },
  {
    code: "VAC005",
    about: [
      "ChangesPrimaryStatus.i",
      "ChangesPrimaryStatus.p",
      "ChangesPrimaryStatus.isActive",
      "LearnsNodeStatus.i",
      "LearnsNodeStatus.j",
      "LearnsNodeStatus.isAvailable",
      "DropsRecord.i",
      "DropsRecord.j",
      "FailsToAcknowledge.i",
      "FailsToAcknowledge.j",
      "HasLedger.i",
      "HasLedger.term",
      "DisconnectsWhileUnavailable.i",
      "DisconnectsWhileUnavailable.j",
      "SelectsQueue.i",
      "UnassignsSelected.i",
      "ApplyLsnBatch.i",
      "ApplyLsnBatch.outcomes",
    ],
    reason: "A run often has a single leader, partition or faulty connection.",
  },
];

export default {
  projects: [
    {
      name: "broker/election",
      description: "logs in BlazingMQ's format, against our spec of the election",
      spec: "spec/election/Logged.tla",
      cfg: "spec/election/logs.cfg",
      models: {},
      acknowledge: [
        ...notLogged([
          "connected",
          "durableTerm",
          "links",
          "messages",
          "quorumSetting",
          "scoutingRefusals",
          "spent",
        ]),
        { code: "VAC003", about: ["HasLedger"], reason: "A new cluster starts without ledgers." },
      ],
      ...electionConfig,
    },
    {
      name: "broker/state",
      description: "logs in BlazingMQ's format, against our spec of the cluster state",
      spec: "spec/ledger/BlazingMQLedger.tla",
      cfg: "spec/ledger/logs.cfg",
      models: {},
      acknowledge: [
        ...notLogged(["committed", "connected", "left", "links", "messages", "older", "vote"]),
        { code: "VAC003", about: ["ApplyLsnBatch"], reason: "Only the older protocol has this step." },
        {
          code: "VAC003",
          about: ["SelectsQueue", "UnassignsSelected"],
          reason: "Few runs remove several queues at once.",
        },
        { code: "VAC003", about: ["DisconnectsWhileUnavailable"], reason: "Few runs stop a leader." },
        { code: "VAC003", about: ["ViolatesLineRule"], reason: "Only a wrong log has this event." },
        { code: "VAC019", about: [LEGACY_MODE], reason: "Legacy mode has no cluster state machine." },
      ],
      ...clusterStateConfig,
    },
  ],
};
