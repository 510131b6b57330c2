// Finds out which member wrote each log, and refuses logs that cannot show a whole run.
import { refuse } from "./logLines.mjs";
import { compareOpTimes } from "./oplog.mjs";

/** @typedef {import("./logLines.mjs").Fact} Fact */

/** @type {(facts: Fact[], kind: string) => Fact[]} */
export const ofKind = (facts, kind) => facts.filter((fact) => fact.kind === kind);

/** @type {(log: Fact[], facts: Fact[]) => void} */
const requireCompleteLog = (log, facts) => {
  const [first] = log;
  if (first.kind !== "started" || ofKind(log, "configInstalled")[0]?.config.term !== 0) {
    refuse(first, "The log must begin with the server's first start, before the first election.");
  }
  let isVerbose = false;
  for (const fact of log) {
    if (fact.kind === "started" || fact.kind === "verbose") isVerbose = fact.kind === "verbose";
    if (fact.kind === "configInstalled" && !isVerbose)
      refuse(fact, "Start mongod with replication verbosity 3.");
  }
  if (!ofKind(log, "committed").some(({ op }) => op.term > 0)) {
    refuse(log.at(-1), "This server never saw a committed entry, so the run shows too little.");
  }

  // A log that was cut short would otherwise look like a crash, which the other two servers survive.
  const newest = ofKind(log, "fetched")
    .map(({ op }) => op)
    .toSorted(compareOpTimes)
    .at(-1);
  const ownTerms = ofKind(log, "elected").map(({ term }) => term);
  for (const report of ofKind(facts, "progressReceived")) {
    const { member, op } = report;
    if (member !== first.server || op.term <= 0 || ownTerms.includes(op.term)) continue;
    if (!newest || compareOpTimes(op, newest) > 0) {
      refuse(report, `Member ${member} has an entry that it never fetched. Is ${first.file} incomplete?`);
    }
  }
};

/**
 * A vote names its candidate by position in the config. A candidate votes for itself.
 * @type {(facts: Fact[]) => void}
 */
const addCandidates = (facts) => {
  const members = new Map();
  for (const fact of facts) {
    if (fact.kind === "configInstalled") members.set(fact.server, fact.config.members);
    if (fact.kind === "candidate") fact.candidate = fact.server;
    if (fact.kind !== "voteGranted") continue;
    fact.candidate =
      members.get(fact.server)?.[fact.candidateIndex]?.id ??
      refuse(fact, "The voter's config lacks the candidate.");
  }
};

/**
 * Sorts the facts by time. Adds the member id of their log as `server`, and that of their `host` as `peer`.
 * Adds `candidate` to each vote.
 * @param {Fact[]} lines
 * @returns {{ facts: Fact[], servers: number[] }}
 */
export const identifyMembers = (lines) => {
  const members = ofKind(lines, "configInstalled").flatMap(({ config }) => config.members);
  if (members.length === 0) throw new Error("No log has a replica set config, so the run shows too little.");
  const ids = new Map(members.map(({ host, id }) => [host, id]));
  const idOf = (fact) => ids.get(fact.host) ?? refuse(fact, `No config has the member ${fact.host}.`);

  const writers = new Map();
  for (const fact of ofKind(lines, "foundSelf")) {
    if (!writers.has(fact.file)) writers.set(fact.file, idOf(fact));
    if (writers.get(fact.file) !== idOf(fact)) refuse(fact, "The log has lines of two members.");
  }
  const facts = lines
    .map((fact) => ({
      ...fact,
      server: writers.get(fact.file) ?? refuse(fact, "This server never joined the replica set."),
      ...(fact.host !== undefined && { peer: idOf(fact) }),
    }))
    .toSorted((a, b) => a.at - b.at);

  for (const [host, id] of ids) {
    const count = [...writers.values()].filter((writer) => writer === id).length;
    if (count !== 1) throw new Error(`Expected one log of member ${id} (${host}), but found ${count}.`);
    requireCompleteLog(
      facts.filter(({ server }) => server === id),
      facts,
    );
  }
  const [firstWrite] = ofKind(facts, "writable");
  const lateSync = firstWrite && ofKind(facts, "initialSyncDone").find(({ at }) => at > firstWrite.at);
  if (lateSync) refuse(lateSync, "The specs have no initial sync, so it must end before the first election.");
  addCandidates(facts);
  return { facts, servers: [...ids.values()] };
};
