// @ts-check
import { holds, modelsIn, violates } from "../expectations.js";

// The expected result of each model. Its cfg file describes its purpose in a comment.
// The numbers are its `figures`, which `npm run conformance:update -- --all` rewrites.

export const ledgerModels = modelsIn("spec/ledger", {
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
    "s2-gap-stalls-majority": violates(
      "ConnectedQuorumHeals",
      "ApplyNodeUnavailable",
      "UnassignQueue",
      "ApplyUpdate",
      "Crash",
      "Lead",
      "ApplySnapshot",
    ),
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
    "lowered-quorum-stalls-leader": violates(
      "ConnectedQuorumHeals",
      "Lead",
      "SetQuorum",
      "ApplyRegistrationRequest",
    ),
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
    "repaired-gap": holds(350392, 90854, 79),
    "repaired-operators": holds(3063, 1637, 24),
    "repaired-pauses": { ...holds(17464, 6372, 36), spec: "Pauses" },
    "repaired-three-servers": holds(3883, 1556, 20),
  },
});
