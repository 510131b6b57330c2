import { isDeepStrictEqual } from "node:util";
import { upTo } from "./edits.ts";
import type { InvalidExample } from "./invalidExample.ts";
import { CEDING_LEADER, JUMPING_FOLLOWER, recordSource, scenario, type Source } from "./source.ts";

// Implementation bugs: each example is a run of a mutant, truncated shortly after the bug shows.

interface MutantExample extends Pick<InvalidExample, "name" | "source" | "mistake"> {
  /** The action in which the bug shows. */
  readonly action: string;
  readonly eventsAfter?: number;
}

/**
 * Returns the negative traces of mutants. Each must be rejected at the first event of its action that differs from
 * the run of the correct code, so the line follows a change of the protocol without asking the tool.
 */
export const mutantExamples = (): readonly InvalidExample[] =>
  EXAMPLES.map(({ action, eventsAfter = 3, ...example }) => {
    for (const source of withLaterSeeds(example.source)) {
      const correct = recordSource({ ...source, mutant: undefined }).events;
      const line = recordSource(source).events.find(
        ({ event }, index) => event.action === action && !isDeepStrictEqual(event, correct[index]?.event),
      )?.line;
      if (line !== undefined)
        return { ...example, source, edit: upTo(line + eventsAfter), rejectedAt: { line, action } };
    }
    throw new Error(`${example.name}: the mutant changes no ${action} of this run`);
  });

const MAX_SEEDS = 10_000;

/** After a change of the protocol, a random run may need another seed to reach its bug. */
const withLaterSeeds = (source: Source): readonly Source[] =>
  "seed" in source
    ? Array.from({ length: MAX_SEEDS }, (_, index) => ({ ...source, seed: source.seed + index }))
    : [source];

const EXAMPLES: readonly MutantExample[] = [
  {
    name: "votes-twice",
    source: { scenario: scenario("preempted-candidate"), mutant: "votes-twice" },
    action: "ApplyElectionProposalEvent",
    eventsAfter: 4,
    mistake: "S3 voted for S1 in term 1 and votes for S2 in the same term",
  },
  {
    name: "accepts-stale-proposal",
    source: { nodes: 3, seed: 131, steps: 40, mutant: "votes-in-the-past" },
    action: "ApplyElectionProposalEvent",
    mistake: "a follower votes for a proposal of an older term and reverts to that term",
  },
  {
    name: "keeps-term-as-candidate",
    source: { scenario: scenario("three-nodes"), mutant: "keeps-term-as-candidate" },
    action: "ApplyScoutingResponseEvent",
    mistake: "S2 becomes a candidate without incrementing its term, and proposes term 0",
  },
  {
    name: "counts-own-vote-twice",
    source: { scenario: scenario("three-nodes"), mutant: "counts-own-vote-twice" },
    action: "ApplyElectionResponseEvent",
    eventsAfter: 4,
    mistake:
      "S2 counts its own vote twice, so it treats S3's vote as the third vote instead of the deciding second",
  },
  {
    name: "elected-by-too-few",
    source: { scenario: scenario("preempted-candidate"), mutant: "elected-by-too-few" },
    action: "BecomeLeader",
    mistake: "S2 becomes leader with only its own vote, although the quorum is two of three",
  },
  {
    name: "ignores-higher-heartbeat",
    source: { scenario: JUMPING_FOLLOWER, mutant: "ignores-higher-heartbeat" },
    action: "ApplyLeaderHeartbeatEvent",
    mistake: "S3 follows S1 in term 1 and ignores the heartbeat of S2, the leader of term 3",
  },
  {
    name: "cedes-silently",
    source: { scenario: scenario("stale-leader"), mutant: "cedes-silently" },
    action: "ApplyHeartbeatResponseEvent",
    mistake: "S1 learns of term 2 and steps down, but does not broadcast a cession",
  },
  {
    name: "welcomes-scouts-despite-leader",
    source: { scenario: scenario("stale-leader"), mutant: "welcomes-scouts-despite-leader" },
    action: "ApplyScoutingRequestEvent",
    eventsAfter: 2,
    mistake: "S2 is leader, but answers yes to S1's scouting request",
  },
  {
    name: "keeps-supporters",
    source: { scenario: scenario("split-vote"), mutant: "keeps-supporters" },
    action: "ElectionTimeout",
    mistake: "a candidate abandons its candidacy but keeps itself as a supporter",
  },
  {
    name: "keeps-round-when-voting",
    source: { nodes: 3, seed: 162, steps: 60, mutant: "keeps-round-when-voting" },
    action: "ApplyElectionProposalEvent",
    mistake: "a follower votes in the middle of its own scouting round and leaves the round open",
  },
  {
    name: "obeys-higher-proposal",
    source: { scenario: scenario("tentative-timeout"), mutant: "obeys-higher-proposal" },
    action: "ApplyElectionProposalEvent",
    mistake: "S1 is leader, but votes for a proposal of a higher term",
  },
  {
    name: "spares-stale-leader",
    source: { scenario: scenario("stale-leader"), mutant: "spares-stale-leader" },
    action: "ApplyLeaderHeartbeatEvent",
    mistake: "S3 is in term 2 and does not answer the heartbeat that S1 sends in term 1",
  },
  {
    name: "adopts-term-of-cession",
    source: { scenario: CEDING_LEADER, mutant: "adopts-term-of-cession" },
    action: "ApplyLeadershipCessionEvent",
    eventsAfter: 0,
    mistake: "S3 adopts the term in the cession from S1, which it followed in term 1",
  },
  {
    name: "takes-no-for-yes",
    source: { scenario: scenario("slow-link"), mutant: "takes-no-for-yes" },
    action: "ApplyScoutingResponseEvent",
    mistake: "S3 counts a negative scouting response from S2 as support and becomes a candidate",
  },
  {
    name: "bumps-term-when-scouting",
    source: { scenario: scenario("three-nodes"), mutant: "bumps-term-when-scouting" },
    action: "StartScouting",
    eventsAfter: 4,
    mistake: "S2 increments its term when it starts scouting",
  },
];
