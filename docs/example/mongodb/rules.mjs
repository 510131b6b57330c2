// Rules for what the specs cannot see. They have no single votes, an election changes the terms of all its voters at
// once, and MongoReplReconfig has no commit points. So these rules compare a line with earlier lines.
import { ofKind } from "./members.mjs";
import { compareOpTimes } from "./oplog.mjs";

/**
 * @typedef {import("./logLines.mjs").Fact} Fact
 * @typedef {import("./logLines.mjs").OpTime} OpTime
 *
 * @typedef {object} Memory What a server has logged since its last start.
 * @property {number} term
 * @property {string} state
 * @property {Fact[]} votes Includes its votes for itself, and those that it stored before this start.
 * @property {OpTime} [written] The newest entry that is certainly in its oplog. A fetched one may be in a buffer.
 * @property {OpTime} [commitPoint]
 * @property {import("./logLines.mjs").Config} [config]
 * @property {boolean} [isRecovering] Whether it has yet to load its stored term.
 */

/** @type {(op: OpTime, bound?: OpTime) => boolean} */
const isAtLeast = (op, bound) => !bound || compareOpTimes(op, bound) >= 0;

/** @type {(vote: Fact, receipt: Fact) => boolean} */
const isReceiptOf = ({ term, server, candidate }, receipt) =>
  receipt.term === term && receipt.peer === server && receipt.server === candidate;

/**
 * A server logs a vote, stores it, and only then tells others. A crash may lose a vote that nobody has heard of.
 * @type {(vote: Fact, facts: Fact[]) => boolean}
 */
const wasStored = (vote, facts) =>
  vote.candidate === vote.server
    ? ofKind(facts, "voteGranted").some(
        ({ term, candidate }) => term === vote.term && candidate === vote.server,
      )
    : ofKind(facts, "voteReceived").some((receipt) => isReceiptOf(vote, receipt));

/** @type {(vote: Fact, memory: Memory) => boolean} */
const isOnlyVote = ({ term, candidate }, { votes }) =>
  votes.every((vote) => vote.term !== term || vote.candidate === candidate);

/** @type {(server: number, op: OpTime, facts: Fact[]) => boolean} */
const everHad = (server, op, facts) => {
  const log = facts.filter((fact) => fact.server === server);
  return (
    op.term === -1 ||
    ofKind(log, "elected").some(({ term }) => term === op.term) ||
    ofKind(log, "fetched").some((fetched) => isAtLeast(fetched.op, op))
  );
};

/**
 * The rules for each kind of line. `past` has the lines of all servers up to the time of the line.
 * @type {Record<string, (fact: Fact, memory: Memory, past: Fact[]) => Record<string, boolean>>}
 */
const RULES = {
  candidate: (fact, memory) => ({ "one vote in a term": isOnlyVote(fact, memory) }),
  voteGranted: (fact, memory, past) => ({
    "one vote in a term": isOnlyVote(fact, memory),
    "a vote is for the current term": fact.term === memory.term,
    "a vote is for a candidate": ofKind(past, "candidate").some(
      ({ server, term }) => server === fact.candidate && term === fact.term,
    ),
    "no vote for an older oplog": isAtLeast(fact.lastWritten, memory.written),
    "no vote for an older config":
      (fact.configTerm - memory.config.term || fact.configVersion - memory.config.version) >= 0,
    "a candidate has the entry that it claims": everHad(fact.candidate, fact.lastWritten, past),
  }),
  voteReceived: (fact, _, past) => ({
    "a received vote was granted": ofKind(past, "voteGranted").some((vote) => isReceiptOf(vote, fact)),
  }),
  elected: (fact, { term }) => ({ "a victory is in the current term": fact.term === term }),
  termChanged: (fact, { term, isRecovering }) => ({
    // The term is -1 at a start, and loading the config sets it to 0 without a line.
    "the old term is the last logged one":
      Math.max(fact.oldTerm, 0) === term || (isRecovering && fact.oldTerm === 0),
    "a term only rises": fact.term > fact.oldTerm,
  }),
  termRecovered: ({ term }, { votes }) => ({
    "a restart keeps the term of a vote": votes.every((vote) => vote.term <= term),
  }),
  stateChanged: ({ from }, { state }) => ({ "the old state is the last logged one": from === state }),
  writable: (_, { state }) => ({ "only a primary accepts writes": state === "PRIMARY" }),
  fetched: ({ op }, { term, state }) => ({
    // A primary adopts a term only after it has stepped down.
    "a secondary learns a term before its entries": op.term <= term || state === "PRIMARY",
  }),
  applied: ({ ops }, { written, state }) => ({
    "recovery applies only recovered entries":
      state !== "STARTUP" || ops.every((op) => written && isAtLeast(written, op)),
  }),
  committed: ({ op }, { commitPoint }) => ({ "a commit point never moves back": isAtLeast(op, commitPoint) }),
};

/** @type {(ops: OpTime[], memory: Memory) => Partial<Memory>} */
const withWritten = (ops, { written }) => ({
  written: [...ops, ...(written ? [written] : [])].toSorted(compareOpTimes).at(-1),
});

/** @type {Record<string, (fact: Fact, memory: Memory, past: Fact[]) => Partial<Memory>>} */
const UPDATES = {
  started: (_, { votes = [], config }, past) => ({
    term: 0,
    state: "STARTUP",
    votes: votes.filter((vote) => wasStored(vote, past)),
    written: undefined,
    commitPoint: undefined,
    isRecovering: Boolean(config),
  }),
  termRecovered: () => ({ isRecovering: false }),
  termChanged: ({ term }) => ({ term }),
  stateChanged: ({ to }) => ({ state: to }),
  configInstalled: ({ config }) => ({ config }),
  candidate: (fact, { votes }) => ({ votes: [...votes, fact] }),
  voteGranted: (fact, { votes }) => ({ votes: [...votes, fact] }),
  committed: ({ op }) => ({ commitPoint: op }),
  commonPoint: ({ op }) => ({ written: op }),
  oplogRecovered: ({ op }) => ({ written: op }),
  written: ({ op }, memory) => withWritten([op], memory),
  applied: ({ ops }, memory) => withWritten(ops, memory),
  progressSent({ durable, server }, memory) {
    const ops = durable.filter(({ id }) => id === server).map(({ op }) => op);
    // During a rollback, a server repeats its old position.
    return memory.state === "ROLLBACK" ? {} : withWritten(ops, memory);
  },
};

/**
 * Returns a function that takes each line in turn, and returns the rules that the line breaks.
 * @type {(facts: Fact[]) => (fact: Fact) => string[]}
 */
export const createRuleChecker = (facts) => {
  const memories = new Map();
  const past = [];
  return (fact) => {
    while (facts[past.length]?.at <= fact.at) past.push(facts[past.length]);
    const memory = memories.get(fact.server) ?? {};
    const results = RULES[fact.kind]?.(fact, memory, past) ?? {};
    memories.set(fact.server, { ...memory, ...UPDATES[fact.kind]?.(fact, memory, past) });
    return Object.keys(results).filter((rule) => !results[rule]);
  };
};
