// Follows each server through its log, and finds the steps of the protocol. A mapping turns them into the events of
// one spec. Whether a step is allowed is left to the spec and to rules.mjs.
import { isDeepStrictEqual } from "node:util";
import { findElections, startOfTerm } from "./elections.mjs";
import { refuse } from "./logLines.mjs";
import { identifyMembers } from "./members.mjs";
import { NO_ENTRY, reconstructOplog } from "./oplog.mjs";
import { createRuleChecker } from "./rules.mjs";

/**
 * @typedef {import("./logLines.mjs").Fact} Fact
 * @typedef {import("./logLines.mjs").Config} Config
 * @typedef {import("./oplog.mjs").Entry} Entry
 * @typedef {import("tla-conformance").LogEvent} LogEvent
 *
 * @typedef {object} Server What a server's log has said so far.
 * @property {number} id
 * @property {Entry} last The end of its oplog.
 * @property {number} durable The index that it last reported as durable.
 * @property {number} votedIn The last term in which its vote elected a primary.
 * @property {Fact[]} toRollBack The entries that its current rollback removes.
 * @property {Record<string, Fact>} latest Its latest line of each kind.
 * @property {Config} [config]
 * @property {boolean} [isPrimary]
 * @property {boolean} [isRestarting]
 *
 * @typedef {{ kind: string, since?: number, [field: string]: any }} Step
 *   A step happened between the time `since` and its line. `HANDLERS` shows the fields of each kind.
 * @typedef {Record<string, (i: number, step: Step, server: Server) => LogEvent | LogEvent[]>} Mapping
 *   Has a function for each kind of step. `i` is the server's id.
 *
 * @typedef {object} Run
 * @property {Fact[]} facts
 * @property {Server[]} servers
 * @property {import("./elections.mjs").Election[]} elections
 * @property {Config[]} configs The configs that any server has installed so far.
 * @property {(op: import("./logLines.mjs").OpTime) => Entry} entryOf
 */

/** @type {(server: Server, kind: string, fact: Fact) => Fact} */
const preceding = (server, kind, fact) =>
  server.latest[kind] ?? refuse(fact, `The log lacks the line of kind ${kind} that precedes this line.`);

/** @type {(server: Server, term: number, run: Run) => boolean} */
const isVoter = ({ id }, term, { elections }) =>
  elections.some((election) => election.term === term && election.voters.includes(id));

/** @type {(server: Server, term: number, run: Run) => import("./elections.mjs").Election | undefined} */
const electionWon = ({ id }, term, { elections }) =>
  elections.find((election) => election.term === term && election.winner === id);

/** @type {Record<string, (fact: Fact, server: Server, run: Run) => Step | Step[] | void>} */
const HANDLERS = {
  started(_, server) {
    // A config that was stored just before a crash is first logged after the restart.
    const latest = { reconfigStarted: server.latest.reconfigStarted };
    Object.assign(server, { latest, isPrimary: false, isRestarting: Boolean(server.config), toRollBack: [] });
  },
  termRecovered(fact, server, { entryOf }) {
    server.isRestarting = false;
    server.last = entryOf(preceding(server, "oplogRecovered", fact).op);
    const restart = { kind: "restart", term: fact.term };
    // A heartbeat may bring a newer term before the stored one is logged.
    const term = server.latest.termChanged?.term ?? 0;
    return term > fact.term ? [restart, { kind: "learnTerm", term }] : restart;
  },

  termChanged({ oldTerm, term }, server, run) {
    // A server without a config has term -1.
    if ((oldTerm === -1 && term === 0) || server.isRestarting) return;
    if (server.latest.candidate?.term === term) {
      return electionWon(server, term, run) ? [] : { kind: "loseElection", term };
    }
    return { kind: isVoter(server, term, run) ? "learnTermAsVoter" : "learnTerm", term };
  },
  voteGranted({ term }, server, run) {
    if (isVoter(server, term, run)) server.votedIn = term;
  },
  elected({ term }, server, run) {
    Object.assign(server, { isPrimary: true, votedIn: term });
    const { voters } = electionWon(server, term, run);
    return { kind: "winElection", term, voters, since: startOfTerm(run.facts, term) };
  },
  stateChanged(fact, server) {
    if (server.isRestarting && fact.to === "SECONDARY") preceding(server, "termRecovered", fact);
    if (fact.to === "PRIMARY") return { kind: "isPrimary" };
    if (fact.from !== "PRIMARY") return;
    server.isPrimary = false;
    return { kind: "stepDown" };
  },

  written({ op }, server, { entryOf }) {
    server.last = entryOf(op);
    return { kind: "write", entry: server.last };
  },
  fetcherStarted({ op }, server, { entryOf }) {
    server.toRollBack = [];
    return { kind: "endsWith", entry: entryOf(op) };
  },
  fetched(fact, server, { entryOf }) {
    const entry = entryOf(fact.op);
    const count = entry.index - server.last.index;
    server.last = entry;
    const source = preceding(server, "fetcherStarted", fact).peer;
    return { kind: "fetch", source, entry, count, since: preceding(server, "batchReceived", fact).at };
  },
  applied: ({ ops }, _, { entryOf }) => ops.map((op) => ({ kind: "has", entry: entryOf(op) })),
  progressSent(fact, server, { entryOf }) {
    // Until its rollback is complete, a server repeats its old position, even after removing that entry.
    if (server.latest.stateChanged?.to === "ROLLBACK") return;
    const report =
      fact.durable.find(({ id }) => id === server.id) ?? refuse(fact, "The report lacks its sender.");
    const entry = entryOf(report.op);
    if (entry.index === server.durable) return;
    server.durable = entry.index;
    return { kind: "has", entry };
  },
  committed({ op }, server, { entryOf, facts }) {
    const entry = entryOf(op);
    if (entry === NO_ENTRY) return { kind: "hasCommitPoint", entry };
    if (!server.isPrimary) return { kind: "learnCommitPoint", entry };
    // The specs read the terms of the other servers at the commit, but these may have voted since they acknowledged.
    return { kind: "commit", entry, since: startOfTerm(facts, entry.term + 1) };
  },

  toRollBack(fact, server) {
    server.toRollBack.push(fact);
  },
  commonPoint({ op }, server, { entryOf }) {
    // If the server crashes now, its restart may complete the rollback.
    server.durable = Math.min(server.durable, entryOf(op).index);
  },
  truncated(fact, server, { entryOf }) {
    if (server.isRestarting) return;
    const source = preceding(server, "fetcherStarted", fact).peer;
    server.last = entryOf(preceding(server, "commonPoint", fact).op);
    server.durable = Math.min(server.durable, server.last.index);
    const removals = server.toRollBack.splice(0);
    return [
      ...removals.map(({ op, line }) => ({ kind: "rollBack", source, entry: entryOf(op), line })),
      { kind: "endsWith", entry: server.last },
    ];
  },
  oplogRecovered({ op }, server, { entryOf }) {
    if (!server.isRestarting) return { kind: "endsWith", entry: entryOf(op) };
  },

  configInstalled({ config }, server, { configs, servers }) {
    const isSame = (other) => isDeepStrictEqual(other, config);
    const previous = server.config ?? config;
    const isNew = !configs.some(isSame);
    const isSuperseded = !servers.some((other) => isSame(other.config));
    configs.push(config);
    server.config = config;
    if (isSame(previous)) return { kind: "hasConfig", config };
    if (isNew) return { kind: "createConfig", config, previous, since: server.latest.reconfigStarted?.at };
    return { kind: "receiveConfig", config, isSuperseded };
  },
};

/**
 * Returns the `fromRun` for one spec.
 * @param {Mapping} mapping
 */
export const convertWith = (mapping) => (/** @type {Fact[]} */ lines) => {
  const { facts, servers: ids } = identifyMembers(lines);
  const { writes, entryOf } = reconstructOplog(facts);
  /** @type {Server[]} */
  const servers = ids.map((id) => ({
    id,
    last: NO_ENTRY,
    durable: 0,
    votedIn: 0,
    toRollBack: [],
    latest: {},
  }));
  const run = { facts, servers, entryOf, elections: findElections(facts), configs: [] };

  const rulesBrokenBy = createRuleChecker(facts);
  const events = [];
  // The sort is stable, so a write precedes the line that dates it.
  for (const fact of [...writes, ...facts].toSorted((a, b) => a.at - b.at)) {
    const { kind, at, file } = fact;
    const server = servers.find(({ id }) => id === fact.server);
    server.latest[kind] = fact;
    const violations = rulesBrokenBy(fact).map((rule) => ({ kind: "breakRule", rule }));
    for (const step of [HANDLERS[kind]?.(fact, server, run) ?? [], violations].flat()) {
      const { since = at, line = fact.line } = step;
      const place = {
        node: `n${server.id}`,
        file,
        line,
        at,
        ...(since < at && { late: { ms: at - since } }),
      };
      for (const event of [mapping[step.kind](server.id, step, server)].flat())
        events.push({ ...event, ...place });
    }
  }
  return { events, constants: { Server: new Set(ids) } };
};
