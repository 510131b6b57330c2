// @ts-check
import { holds, modelsIn, violates } from "../expectations.js";

// The expected result of each model. Its cfg file describes its purpose in a comment.
// The numbers are its `figures`, which `npm run conformance:update -- --all` rewrites.

export const electionModels = modelsIn("spec/election", {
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
    "three-servers-replay": holds(168802, 50412, 26),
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
