// In both specs an election is one step. This module collects its lines from the logs of all servers.
import { ofKind } from "./members.mjs";

/**
 * @typedef {import("./logLines.mjs").Fact} Fact
 * @typedef {{ term: number, winner: number, voters: number[] }} Election
 */

/**
 * Returns the elections that were won. A vote counts if the winner has received it, and the voter has granted it.
 * @type {(facts: Fact[]) => Election[]}
 */
export const findElections = (facts) =>
  ofKind(facts, "elected").map(({ server: winner, term, at }) => {
    const earlier = facts.filter((fact) => fact.at <= at);
    const linesOf = (server, kind) => ofKind(earlier, kind).filter((fact) => fact.server === server);
    const inTerm = (server, kind) => linesOf(server, kind).filter((fact) => fact.term === term);
    const hasGranted = (voter) => inTerm(voter, "voteGranted").some(({ candidate }) => candidate === winner);
    const others = inTerm(winner, "voteReceived")
      .map(({ peer }) => peer)
      .filter(hasGranted);
    return { term, winner, voters: inTerm(winner, "candidate").length > 0 ? [winner, ...others] : others };
  });

/**
 * Returns the time at which the first server ran for this term or a later one.
 * @type {(facts: Fact[], term: number) => number}
 */
export const startOfTerm = (facts, term) =>
  facts.find((fact) => fact.kind === "candidate" && fact.term >= term)?.at ?? Infinity;
